//! Applies the changes of a node's files to an app that the cluster stores.
//!
//! The cluster remembers, as hashes, the *entry* that each node's files last had for the app. What differs
//! from it has been changed by the operator, and applies. An unchanged file thus undoes no command, however
//! old it is.
//!
//! Invariants: the first entry of a node changes nothing, because it can be older than the stored app. No
//! file brings back a secret that was replaced. A value that a file sets and that does not apply is *ignored*.
//! That is a problem until the file or the cluster gets another value.

use super::{stored::Stored, versions::hash};
use hongyan_config::{
    self as config,
    app_settings::{self, SETTINGS},
    webhooks::Hook,
};
use hongyan_core::model::Timestamp;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc};

/// Replaced secrets that the cluster remembers of an app that it no longer stores.
const MAX_REPLACED: usize = 64;

/// The name of the secret among the fields of an [`Entry`].
const SECRET: &str = "secret";

/// The setting whose default differs from that of release 0.6.
const CHECK_FAILURE: &str = "webhooks.before_send_failure";

/// What the files of one node say about an app.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Entry {
    /// The hash of the secret.
    secret: String,
    /// The hashes of the settings that do not have their defaults, by name.
    settings: BTreeMap<String, String>,
    /// Whether these settings were a change, which the stored app has received.
    is_applied: bool,
    /// The names of the ignored fields, each with the hash of the value that applies instead.
    pub ignored: BTreeMap<String, Option<String>>,
}

impl Entry {
    fn of(app: &config::App) -> Self {
        let settings = app_settings::non_default(app).into_iter();
        let settings = settings.map(|(name, value)| (name.to_owned(), hash(&value.to_string())));
        Self { secret: hash(&app.secret), settings: settings.collect(), ..Self::default() }
    }

    /// The hash of a field. `None` if it has its default.
    fn get(&self, name: &str) -> Option<&String> {
        if name == SECRET { Some(&self.secret) } else { self.settings.get(name) }
    }
}

/// The settings that `file` sets, and that have other values in `stored`. The display name does not count.
#[must_use]
pub fn differing_settings(file: &config::App, stored: &config::App) -> Vec<&'static str> {
    let ours = Entry::of(file);
    let theirs = Entry::of(stored);
    // A stored app can have the default of release 0.6, which lets messages pass.
    let has_check = !file.webhooks.before_send.is_empty();
    let is_set = |name: &str| ours.get(name).is_some() || (has_check && name == CHECK_FAILURE);

    let names = SETTINGS.iter().map(|setting| setting.name);
    names.filter(|name| *name != "name" && is_set(name) && ours.get(name) != theirs.get(name)).collect()
}

/// What an operator can do about a field of `file` that has another value in the stored app. `name` is that
/// of a setting, or `secret`.
#[must_use]
pub fn advice(file: &config::App, name: &str) -> String {
    let key = &file.key;
    if name == SECRET {
        format!(
            "The file's secret may be one that was replaced, and may have leaked. Write the cluster's secret \
             into the files. Only if the file's secret is new, apply it instead with: hongyan app rotate \
             {key} --overlap 0 --secret-file FILE"
        )
    } else if name == CHECK_FAILURE && Entry::of(file).get(name).is_none() {
        format!(
            "A file without this key means \"refuse\". To apply that, run: hongyan app set {key} \
             {name}=refuse. To keep the cluster's value, write {name} = \"pass\" into the files"
        )
    } else {
        format!(
            "To apply the file's value, run with that value: hongyan app set {key} {name}=VALUE. To keep the \
             cluster's value, write it into the files"
        )
    }
}

/// Identifies the apps in the files of a node, without revealing them.
#[must_use]
pub fn fingerprint(files: &[config::App]) -> String {
    hash(&serde_json::to_string(files).unwrap_or_default())
}

/// What the cluster remembers about the files with one app.
#[derive(Default)]
pub(super) struct Memory {
    /// The entry of each node and the time of its writing, by the id of the node.
    pub entries: BTreeMap<Arc<str>, (Timestamp, Entry)>,
    /// The hashes of the secrets that had been replaced when the app was removed from the cluster.
    pub replaced: Vec<String>,
}

impl Memory {
    /// Whether the app had replaced this secret when it was removed from the cluster.
    pub fn has_replaced(&self, secret: &str) -> bool {
        self.replaced.contains(&hash(secret))
    }

    /// The value of `replaced` after `stored` is removed from the cluster.
    pub fn replaced_after(&self, stored: &Stored) -> Vec<String> {
        let current = hash(&stored.app.secret);
        let mut replaced = self.replaced.clone();
        replaced.extend(stored.replaced().filter(|secret| !self.replaced.contains(secret)));
        replaced.retain(|secret| *secret != current);
        replaced.split_off(replaced.len().saturating_sub(MAX_REPLACED))
    }

    /// Applies to `stored` what has changed in `file`, the app in the files of `node`. Returns the entry to
    /// remember for this node.
    ///
    /// * `served`: the app in these files when the node last served it from there, unless the cluster
    ///   remembers something newer.
    pub fn follow(
        &self,
        node: &str,
        file: &config::App,
        served: Option<&config::App>,
        stored: &mut Stored,
        now: Timestamp,
    ) -> Entry {
        let mut entry = Entry::of(file);
        let remembered = self.entries.get(node);
        let last = served.map(Entry::of).or_else(|| remembered.map(|(_, last)| last.clone()));

        // The fields that are ignored if the stored app ends up with other values.
        let mut wanted = Vec::new();
        let place = self.place_of(&entry.secret, stored);
        if let Some(last) = &last {
            if entry.secret != last.secret {
                // A file reaches the nodes one after the other. A command may have followed its first arrival.
                let is_newer = self.place_of(&last.secret, stored).is_some_and(|old| Some(old) < place);
                if place.is_none() {
                    stored.rotate(file.secret.clone(), 0, now);
                } else if !is_newer || !self.has_accepted(&entry, SECRET) {
                    wanted.push(SECRET);
                }
            }

            entry.is_applied = last.is_applied && entry.secret == last.secret;
            if entry.settings != last.settings {
                let since = remembered.map_or(Timestamp::ZERO, |(at, _)| *at);
                let has_applied = |other: &Entry| other.is_applied && other.settings == entry.settings;
                if !self.entries.values().any(|(at, other)| *at > since && has_applied(other)) {
                    stored.edit(with_changes(&stored.app, file, last, &entry), now);
                    let names = SETTINGS.iter().map(|setting| setting.name);
                    wanted.extend(names.filter(|name| entry.get(name) != last.get(name)));
                }
                entry.is_applied = true;
            }
        } else {
            wanted.extend(place.is_none().then_some(SECRET));
            wanted.extend(differing_settings(file, &stored.app));
            wanted.retain(|name| !self.has_accepted(&entry, name));
        }

        let actual = Entry::of(&stored.app);
        let mut ignored = BTreeMap::new();
        if let Some(last) = &last {
            ignored.clone_from(&last.ignored);
            ignored.retain(|name, value| {
                value.as_ref() == actual.get(name) && last.get(name) == entry.get(name)
            });
        }
        wanted.retain(|name| entry.get(name) != actual.get(name));
        ignored.extend(wanted.into_iter().map(|name| (name.to_owned(), actual.get(name).cloned())));
        Entry { ignored, ..entry }
    }

    /// The place of a secret's hash among all that the app has had, oldest first. `None` if it is unknown.
    fn place_of(&self, secret: &str, stored: &Stored) -> Option<usize> {
        let all = self.replaced.iter().cloned().chain(stored.replaced()).chain([hash(&stored.app.secret)]);
        all.collect::<Vec<_>>().iter().rposition(|known| known == secret)
    }

    /// Whether a node has this field of `entry` in its files, and it is not ignored there.
    fn has_accepted(&self, entry: &Entry, name: &str) -> bool {
        let mut others = self.entries.values().map(|(_, other)| other);
        others.any(|other| other.get(name) == entry.get(name) && !other.ignored.contains_key(name))
    }
}

/// `stored` with those settings of `file` that differ between its entries `old` and `new`.
fn with_changes(stored: &config::App, file: &config::App, old: &Entry, new: &Entry) -> config::App {
    let mut app = stored.clone();
    for setting in SETTINGS {
        if old.settings.get(setting.name) == new.settings.get(setting.name) {
            continue;
        }
        // This cannot fail, because the value comes from the same setting.
        let _ = setting.set(&mut app, setting.get(file));

        // The URL is the operator's now, and no longer that of an app's administrator.
        if let Some(hook) = setting.webhook()
            && !file.webhooks.guarded.contains(&hook)
        {
            app.webhooks.guarded.remove(&hook);
        }
    }

    // A command may have removed what a changed setting is a part of.
    if !app.oidc.problems().is_empty() {
        app.oidc = file.oidc.clone();
    }
    // A file cannot remove the webhook that the protection of a command needs.
    if app.webhooks.missing_check(false).is_some() {
        app.webhooks.before_send.clone_from(&stored.webhooks.before_send);
        app.webhooks.guarded.extend(stored.webhooks.guarded.get(&Hook::BeforeSend).copied());
    }
    app.webhooks.reset_missing_check();
    app
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A stored app with the secret `first`, which `east` and `west` also have in their files.
    struct Cluster {
        stored: Stored,
        memory: Memory,
        now: Timestamp,
    }

    fn file(secret: &str, name: &str) -> config::App {
        config::App { key: "shop".into(), secret: secret.into(), name: name.into(), ..config::App::default() }
    }

    impl Cluster {
        fn new() -> Self {
            let stored = Stored::new(file("first", ""), Timestamp::ZERO);
            let mut cluster = Self { stored, memory: Memory::default(), now: Timestamp::ZERO };
            cluster.start("east", "first", "");
            cluster.start("west", "first", "");
            cluster
        }

        /// Starts a node with a file. Returns whether its secret is ignored.
        fn start(&mut self, node: &str, secret: &str, name: &str) -> bool {
            self.load(node, &file(secret, name)).iter().any(|name| name == SECRET)
        }

        /// Gives a node a file. Returns its ignored fields.
        fn load(&mut self, node: &str, file: &config::App) -> Vec<String> {
            self.now = self.now.next();
            let entry = self.memory.follow(node, file, None, &mut self.stored, self.now);
            let ignored = entry.ignored.keys().cloned().collect();
            if self.memory.entries.get(node).is_none_or(|(_, last)| *last != entry) {
                self.memory.entries.insert(node.into(), (self.now, entry));
            }
            ignored
        }

        fn secrets(&self) -> Vec<String> {
            self.stored.at(self.now).secrets().map(|secret| secret.reveal().to_string()).collect()
        }
    }

    #[test]
    fn only_the_changed_fields_apply_and_an_old_file_undoes_nothing() {
        let mut cluster = Cluster::new();
        cluster.stored.app.profile.name = true;
        cluster.start("east", "second", "Shop");
        cluster.start("west", "first", "");

        assert_eq!(cluster.secrets(), ["second"]);
        assert_eq!(cluster.stored.app.name, "Shop");
        assert!(cluster.stored.app.profile.name);
    }

    #[test]
    fn a_file_that_reaches_a_node_late_undoes_no_command() {
        let mut cluster = Cluster::new();
        cluster.start("east", "second", "Shop");
        cluster.stored.rotate("third".into(), 0, cluster.now);
        cluster.stored.app.name = "Store".into();
        assert!(!cluster.start("west", "second", "Shop"));

        assert_eq!(cluster.secrets(), ["third"]);
        assert_eq!(cluster.stored.app.name, "Store");
    }

    #[test]
    fn a_setting_can_be_changed_back_but_a_secret_cannot() {
        let mut cluster = Cluster::new();
        cluster.start("east", "second", "Shop");
        assert!(cluster.start("east", "first", ""));
        assert!(cluster.start("east", "first", ""));
        assert!(!cluster.start("west", "first", ""), "its file is unchanged");

        assert_eq!(cluster.secrets(), ["second"]);
        assert_eq!(cluster.stored.app.name, "");

        cluster.stored.rotate("third".into(), 0, cluster.now);
        assert!(!cluster.start("east", "first", ""));
    }

    #[test]
    fn a_setting_of_a_first_entry_is_ignored_until_the_cluster_gets_another_value() {
        let mut cluster = Cluster::new();
        let disabled = config::App { disabled: true, ..file("first", "Shop") };
        cluster.stored.app.profile.name = true;
        for node in ["north", "north", "south"] {
            assert_eq!(cluster.load(node, &disabled), ["disabled"]);
        }

        for is_disabled in [true, false] {
            cluster.stored.app.disabled = is_disabled;
            assert_eq!(cluster.load("north", &disabled), [""; 0]);
        }
        assert_eq!(cluster.load("new", &disabled), [""; 0], "a command has replaced the value of north");
    }

    #[test]
    fn the_first_entry_of_a_node_changes_nothing_and_its_unknown_secret_is_reported() {
        let mut cluster = Cluster::new();
        assert!(cluster.start("north", "other", "Shop"));
        assert!(cluster.start("north", "other", "Shop"));
        assert!(cluster.stored.app == file("first", ""));

        assert!(!cluster.start("north", "second", "Shop"));
        assert_eq!(cluster.secrets(), ["second"]);
        assert!(!cluster.start("south", "first", ""));

        cluster.start("east", "second", "Shop");
        assert_eq!(cluster.stored.app.name, "Shop");
    }
}
