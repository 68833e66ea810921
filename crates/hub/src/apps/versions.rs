//! Merges the changes of an app that nodes have made without knowing of each other.
//!
//! An app is stored as one record, and of two writes of a record only the later one is kept. Each change
//! therefore also stores the whole resulting app in a record with a new name, as a *version*, and removes the
//! versions that it has read. If several remain, each part of the app (name, settings, `disabled`, secret)
//! comes from the version that changed it last. Renaming an app at a node that is cut off thus does not undo
//! a *rotation*, a change of the secret, elsewhere.
//!
//! After a rotation, an earlier secret stays valid for a time, the *overlap*. Then it has *ended*.

use super::stored::Stored;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use hongyan_config::{
    self as config,
    app_settings::{AppSetting, SETTINGS},
};
use hongyan_core::model::Timestamp;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::collections::BTreeMap;

/// Ended secrets that an app remembers.
const MAX_ENDED: usize = 32;

/// What is needed to merge versions. The times say when each part was last changed, and are zero for values
/// from the configuration.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct History {
    pub name: Timestamp,
    /// The latest change of any setting.
    pub settings: Timestamp,
    /// When each setting was last changed, by its name. Empty if all were set together, at the time
    /// `settings`. Earlier releases ignore this field.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub single: BTreeMap<String, Timestamp>,
    pub disabled: Timestamp,
    pub secret: Timestamp,
    /// Hashes of the latest secrets that have ended.
    pub ended: Vec<String>,
}

/// One version of an app.
struct Version {
    history: History,
    stored: Stored,
}

impl History {
    /// All parts were set at this time.
    pub const fn at(time: Timestamp) -> Self {
        Self {
            name: time,
            settings: time,
            single: BTreeMap::new(),
            disabled: time,
            secret: time,
            ended: Vec::new(),
        }
    }

    fn time_of_setting(&self, setting: &AppSetting) -> Timestamp {
        self.single.get(setting.name).copied().unwrap_or(self.settings)
    }

    /// Records a change of the settings that differ between two states of an app.
    pub fn touch_settings(&mut self, old: &config::App, new: &config::App, now: Timestamp) {
        let differs = |setting: &AppSetting| {
            setting.get(old) != setting.get(new) || is_guarded(old, setting) != is_guarded(new, setting)
        };
        let has_request_change =
            single_settings().any(|setting| shapes_requests(setting) && differs(setting));
        let is_changed = |setting: &AppSetting| {
            if shapes_requests(setting) { has_request_change } else { differs(setting) }
        };
        if !single_settings().any(is_changed) {
            return;
        }

        // From now on, each setting has a time of its own. The unchanged ones keep theirs.
        let old_times: Vec<_> =
            single_settings().map(|setting| (setting, self.time_of_setting(setting))).collect();
        touch(&mut self.settings, now);
        self.single.clear();
        for (setting, old_time) in old_times {
            let time = if is_changed(setting) { self.settings } else { old_time };
            self.single.insert(setting.name.to_owned(), time);
        }
    }

    /// Records that a secret has ended.
    pub fn end(&mut self, secret: &str) {
        self.ended.push(hash(secret));
        self.ended.drain(..self.ended.len().saturating_sub(MAX_ENDED));
    }
}

/// Advances `changed`, the time of a part's last change, to `now`. The time grows even if the clock is
/// behind.
pub(super) fn touch(changed: &mut Timestamp, now: Timestamp) {
    *changed = now.max(changed.next());
}

/// The settings that have their own time in `History::single`. `name` and `disabled` are separate parts. A
/// webhook is *guarded* if it may reach only public addresses. That flag is merged together with its URL.
fn single_settings() -> impl Iterator<Item = &'static AppSetting> {
    SETTINGS.iter().filter(|setting| !matches!(setting.name, "name" | "disabled" | "webhooks.guarded"))
}

/// Whether a setting is the URL of a webhook, or the headers. A change of one dates them all, so a merge
/// takes them all from the same version. Otherwise, headers that an app's administrator has set could be sent
/// to a URL that is not guarded.
fn shapes_requests(setting: &AppSetting) -> bool {
    setting.webhook().is_some() || setting.name == "webhooks.headers"
}

fn is_guarded(app: &config::App, setting: &AppSetting) -> bool {
    setting.webhook().is_some_and(|hook| app.webhooks.guarded.contains(&hook))
}

/// Gives `app` each setting from the version that has changed it last. Returns the times of these changes, or
/// `None` if a setting cannot be copied. If no version has times for single settings, `app` stays as it is,
/// and the map is empty.
fn merge_settings(app: &mut config::App, versions: &[Version]) -> Option<BTreeMap<String, Timestamp>> {
    let mut times = BTreeMap::new();
    if versions.iter().all(|version| version.history.single.is_empty()) {
        return Some(times);
    }

    for setting in single_settings() {
        let latest = versions.iter().max_by_key(|version| version.history.time_of_setting(setting))?;
        setting.set(app, setting.get(&latest.stored.app)).ok()?;
        if let Some(hook) = setting.webhook() {
            if is_guarded(&latest.stored.app, setting) {
                app.webhooks.guarded.insert(hook);
            } else {
                app.webhooks.guarded.remove(&hook);
            }
        }
        times.insert(setting.name.to_owned(), latest.history.time_of_setting(setting));
    }

    if !app.oidc.problems().is_empty() {
        // One version has removed the OIDC provider, and another has changed a part of it. The removal wins.
        app.oidc = config::sign_in::Oidc::default();
    }
    Some(times)
}

pub(super) fn hash(text: &str) -> String {
    STANDARD.encode(Sha256::digest(text))
}

/// Merges the record of an app, which was written at `at`, with its versions. Each version comes with the
/// time of its writing, and is `None` if it cannot be decrypted. The result is `None` then, too.
pub(super) fn merge(
    at: Timestamp,
    record: Stored,
    versions: Vec<(Timestamp, Option<Stored>)>,
) -> Option<Stored> {
    let versions = in_order_of_writing(at, record, versions)?;
    // Of equal times, `max_by_key` returns the last: the version that was written last.
    let last_to_change =
        |part: fn(&History) -> Timestamp| versions.iter().max_by_key(|version| part(&version.history));
    let for_name = last_to_change(|history| history.name)?;
    let for_settings = last_to_change(|history| history.settings)?;
    let for_disabled = last_to_change(|history| history.disabled)?;
    // A node that is cut off can take a secret from its file that another node has already replaced.
    let is_outdated = |version: &Version| {
        let secret = &version.stored.app.secret;
        !version.stored.has_replaced(secret) && versions.iter().any(|other| other.stored.has_replaced(secret))
    };
    let for_secret = versions.iter().max_by_key(|version| (!is_outdated(version), version.history.secret))?;

    let previous = merge_previous_secrets(for_secret, &versions);
    let mut app = config::App {
        name: for_name.stored.app.name.clone(),
        disabled: for_disabled.stored.app.disabled,
        secret: for_secret.stored.app.secret.clone(),
        ..for_settings.stored.app.clone()
    };
    let single = merge_settings(&mut app, &versions)?;
    // Concurrent changes and earlier releases can leave these settings without their webhook.
    app.webhooks.reset_missing_check();

    let history = History {
        name: for_name.history.name,
        settings: for_settings.history.settings,
        single,
        disabled: for_disabled.history.disabled,
        ..for_secret.history.clone()
    };
    Some(Stored { app, previous, history: Some(history) })
}

/// The record, which was written at `at`, and the versions, oldest first. `None` if a version cannot be
/// decrypted.
fn in_order_of_writing(
    at: Timestamp,
    mut record: Stored,
    mut versions: Vec<(Timestamp, Option<Stored>)>,
) -> Option<Vec<Version>> {
    // A record without a history is from an older release. It replaces all versions that were written before
    // it.
    if record.history.is_none() {
        versions.retain(|(written, _)| *written > at);
        record.history = Some(History::at(at));
    }
    versions.push((at, Some(record)));
    versions.sort_by_key(|(written, _)| *written);

    let mut ordered = Vec::new();
    for (_, stored) in versions {
        let stored = stored?;
        let history = stored.history.clone()?;
        ordered.push(Version { history, stored });
    }
    Some(ordered)
}

/// The earlier secrets of `latest`, the version with the latest secret, and until when each is valid. If
/// a version with another time of rotation has a shorter overlap for one of them, or has ended it, that
/// applies.
fn merge_previous_secrets(latest: &Version, versions: &[Version]) -> Vec<(String, Timestamp)> {
    let mut previous = latest.stored.previous.clone();
    let with_other_secret = versions.iter().filter(|version| version.history.secret != latest.history.secret);

    for Version { history, stored } in with_other_secret {
        for (secret, until) in &mut previous {
            let ends = stored.previous.iter().filter(|(known, _)| known == secret).map(|(_, end)| *end);
            let has_ended = history.ended.contains(&hash(secret));
            *until = if has_ended { Timestamp::ZERO } else { ends.fold(*until, Timestamp::min) };
        }
    }
    previous
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_core::time::HOUR;

    fn second(number: u64) -> Timestamp {
        Timestamp(number * 1_000_000)
    }

    fn shop() -> Stored {
        let app = config::App { key: "shop".into(), secret: "first".into(), ..config::App::default() };
        Stored { app, previous: Vec::new(), history: Some(History::default()) }
    }

    fn rotated(mut app: Stored, secret: &str, overlap: u64, at: u64) -> Stored {
        app.rotate(secret.into(), overlap, second(at));
        app
    }

    fn renamed(mut app: Stored, at: u64) -> Stored {
        app.update(Some("Store".into()), None, None, second(at));
        app
    }

    /// Two nodes have changed the app. The record of the second one has replaced that of the first.
    fn merged(first: Stored, later: &Stored) -> Stored {
        merge(second(20), later.clone(), vec![(second(10), Some(first)), (second(20), Some(later.clone()))])
            .unwrap()
    }

    fn secrets(app: &Stored) -> Vec<String> {
        app.at(second(30)).secrets().map(|secret| secret.reveal().to_string()).collect()
    }

    #[test]
    fn changes_of_different_parts_are_all_kept() {
        let mut first = rotated(shop(), "second", 0, 10);
        let mut settings = config::App::default();
        settings.webhooks.before_send = "http://127.0.0.1/".into();
        first.update(None, Some(true), Some(settings.clone()), second(10));
        let app = merged(first, &renamed(shop(), 20));
        assert_eq!(secrets(&app), ["second"]);
        assert!(app.app.disabled && app.app.name == "Store" && app.app.webhooks == settings.webhooks);
    }

    fn edited(mut stored: Stored, at: u64, edit: impl FnOnce(&mut config::App)) -> Stored {
        let mut app = stored.app.clone();
        edit(&mut app);
        stored.edit(app, second(at));
        stored
    }

    #[test]
    fn changes_of_different_settings_are_all_kept_and_a_guard_stays_with_its_url() {
        let first = edited(shop(), 10, |app| {
            (app.oidc.issuer, app.oidc.client_id) = ("https://id.example.com".into(), "chat".into());
            app.oidc.allow = vec!["groups=staff".into()];
            app.webhooks.rooms = "https://example.com/".into();
            app.webhooks.guarded.insert(config::webhooks::Hook::Rooms);
        });
        let later = edited(shop(), 20, |app| app.profile.name = true);
        let both = merged(first.clone(), &later);
        assert_eq!(both.app, config::App { profile: later.app.profile, ..first.app.clone() });
        // The result has the times of both, so it also wins against a third change in between.
        let third = edited(shop(), 15, |app| app.profile.portrait = true);
        let all = merged(third, &both).app;
        assert_eq!((all.profile.name, all.profile.portrait, all.oidc), (true, true, first.app.oidc.clone()));

        let mut replaced = shop();
        replaced.update(None, None, Some(config::App::default()), second(20));
        assert_eq!(merged(first, &replaced).app, shop().app);
    }

    #[test]
    fn a_merged_app_is_valid_and_has_the_headers_that_belong_to_its_urls() {
        let base = edited(shop(), 1, |app| {
            (app.oidc.issuer, app.oidc.client_id) = ("https://id.example.com".into(), "chat".into());
            app.oidc.allow = vec!["*".into()];
        });
        let first = edited(base.clone(), 10, |app| {
            app.oidc = config::sign_in::Oidc::default();
            app.webhooks.rooms = "http://10.0.0.5/".into();
        });
        let later = edited(base, 20, |app| {
            app.oidc.allow = vec!["groups=staff".into()];
            app.webhooks.headers.insert("X-Original-Url".into(), "/admin".into());
        });
        let both = merged(first, &later).app;
        assert_eq!(both.oidc, config::sign_in::Oidc::default());
        assert_eq!(both.webhooks, later.app.webhooks);
    }

    #[test]
    fn of_two_rotations_the_later_secret_and_the_shorter_overlap_apply() {
        let later = rotated(shop(), "third", HOUR.as_secs(), 20);
        for (overlap, valid) in [(0, &["third"][..]), (5, &["third"]), (HOUR.as_secs(), &["third", "first"])]
        {
            assert_eq!(secrets(&merged(rotated(shop(), "second", overlap, 10), &later)), valid);
        }
    }

    #[test]
    fn a_node_that_was_cut_off_brings_back_no_replaced_secret() {
        let first = rotated(rotated(shop(), "second", 0, 5), "third", 0, 10);
        assert_eq!(secrets(&merged(first, &rotated(shop(), "second", 0, 20))), ["third"]);
    }

    #[test]
    fn a_version_that_has_missed_rotations_ends_no_overlap() {
        let first = rotated(rotated(shop(), "second", 0, 5), "third", HOUR.as_secs(), 10);
        assert_eq!(secrets(&merged(first, &renamed(shop(), 20))), ["third", "second"]);
    }

    #[test]
    fn a_change_is_later_than_the_one_it_has_read_even_if_the_clock_is_behind() {
        let first = rotated(shop(), "second", 0, 10);
        assert_eq!(secrets(&merged(rotated(first.clone(), "third", 0, 1), &first)), ["third"]);
    }

    #[test]
    fn the_change_of_an_earlier_release_replaces_earlier_versions() {
        let record = Stored { history: None, ..rotated(shop(), "third", 0, 20) };
        let versions = vec![(second(5), None), (second(10), Some(rotated(shop(), "second", 0, 10)))];
        assert_eq!(secrets(&merge(second(20), record, versions).unwrap()), ["third"]);
    }

    #[test]
    fn an_app_with_a_version_that_cannot_be_decrypted_is_refused() {
        assert!(merge(second(20), shop(), vec![(second(10), None)]).is_none());
    }
}
