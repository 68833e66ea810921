//! Applies the changes of a node's files to an app that the cluster stores.
//!
//! The cluster remembers, as hashes, the *entry* that each node's files last had for the app. What differs
//! from it has been changed by the operator, and applies. An unchanged file thus undoes no command, however
//! old it is.
//!
//! Invariants: the first entry of a node changes nothing, because it can be older than the stored app. No
//! file brings back a secret that was replaced.

use super::{stored::Stored, versions::hash};
use hongyan_config::{
    self as config,
    app_settings::{self, SETTINGS},
};
use hongyan_core::model::Timestamp;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc};

/// Replaced secrets that the cluster remembers of an app that it no longer stores.
const MAX_REPLACED: usize = 64;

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
    /// Whether the cluster cannot tell if this secret is older or newer than its own.
    pub has_unknown_secret: bool,
}

impl Entry {
    fn of(app: &config::App) -> Self {
        let settings = app_settings::non_default(app).into_iter();
        let settings = settings.map(|(name, value)| (name.to_owned(), hash(&value.to_string())));
        Self { secret: hash(&app.secret), settings: settings.collect(), ..Self::default() }
    }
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
        let is_current = file.secret == stored.app.secret;
        let is_known = is_current || stored.has_replaced(&file.secret) || self.has_replaced(&file.secret);

        let remembered = self.entries.get(node);
        let Some(last) = served.map(Entry::of).or_else(|| remembered.map(|(_, last)| last.clone())) else {
            let explains = |other: &Entry| other.secret == entry.secret && !other.has_unknown_secret;
            let is_explained = is_known || self.entries.values().any(|(_, other)| explains(other));
            return Entry { has_unknown_secret: !is_explained, ..entry };
        };

        if entry.secret == last.secret {
            entry.has_unknown_secret = last.has_unknown_secret && !is_known;
            entry.is_applied = last.is_applied;
        } else if !is_known {
            stored.rotate(file.secret.clone(), 0, now);
        } else if !is_current {
            tracing::warn!(
                app = file.key,
                "the secret in the changed file stays invalid, because it was replaced"
            );
        }

        if entry.settings != last.settings {
            // A file reaches the nodes one after the other. A command may have followed its first arrival.
            let since = remembered.map_or(Timestamp::ZERO, |(at, _)| *at);
            let has_applied = |other: &Entry| other.is_applied && other.settings == entry.settings;
            if !self.entries.values().any(|(at, other)| *at > since && has_applied(other)) {
                stored.edit(with_changes(&stored.app, file, &last, &entry), now);
            }
            entry.is_applied = true;
        }
        entry
    }
}

/// `app` with those settings of `file` that differ between its entries `old` and `new`.
fn with_changes(app: &config::App, file: &config::App, old: &Entry, new: &Entry) -> config::App {
    let mut app = app.clone();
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

        /// Starts a node with a file. Returns whether its secret is unknown.
        fn start(&mut self, node: &str, secret: &str, name: &str) -> bool {
            self.now = self.now.next();
            let entry = self.memory.follow(node, &file(secret, name), None, &mut self.stored, self.now);
            let is_unknown = entry.has_unknown_secret;
            if self.memory.entries.get(node).is_none_or(|(_, last)| *last != entry) {
                self.memory.entries.insert(node.into(), (self.now, entry));
            }
            is_unknown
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
        cluster.start("west", "second", "Shop");

        assert_eq!(cluster.secrets(), ["third"]);
        assert_eq!(cluster.stored.app.name, "Store");
    }

    #[test]
    fn a_setting_can_be_changed_back_but_a_secret_cannot() {
        let mut cluster = Cluster::new();
        cluster.start("east", "second", "Shop");
        cluster.start("east", "first", "");

        assert_eq!(cluster.secrets(), ["second"]);
        assert_eq!(cluster.stored.app.name, "");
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
