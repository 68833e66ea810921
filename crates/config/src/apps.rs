//! Apps in the configuration, and their validation.

pub use hongyan_support::names::is_name;

use super::{Origin, Problem};
use crate::{
    contacts::{Mode, Switch},
    policy::Preset,
    sign_in::{Editable, Oidc},
};
use hongyan_core::rights;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, fmt};

/// An app: a tenant with its own users.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct App {
    /// Public key: 1 to 64 letters, digits, `-`, `_`, `.`.
    pub key: String,
    /// Signs tokens and requests to the server API. 8 to 128 printable ASCII characters without spaces.
    pub secret: String,
    /// Display name. At most 64 bytes without control characters.
    pub name: String,
    /// Whether its users and back ends are refused.
    pub disabled: bool,
    /// Where its events are sent.
    pub webhooks: crate::webhooks::Settings,
    /// Its OpenID Connect provider.
    pub oidc: Oidc,
    /// What its users may change.
    pub profile: Editable,
    /// Its profiles, friends and hosted groups.
    pub contacts: crate::contacts::Settings,
    /// Its voice and video calls.
    pub calls: crate::calls::Settings,
    /// The preset of rules for its clients: whether its users are trusted, or strangers.
    pub policy: crate::policy::Preset,
    /// Where it differs from that preset.
    pub rules: crate::policy::Rules,
    /// Whether users can report messages. `auto`: with the preset `public`, or with the webhook `reports`.
    pub reports: Switch,
    /// What is hidden or refused in the texts of its users.
    pub masks: crate::masks::Masks,
    /// Whether nodes fetch previews of the links that its users write.
    pub link_previews: bool,
}

impl fmt::Debug for App {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("App")
            .field("key", &self.key)
            .field("name", &self.name)
            .field("disabled", &self.disabled)
            .finish_non_exhaustive()
    }
}

impl App {
    /// The sentence if a protection cannot take effect on a node in this mode.
    #[must_use]
    pub const fn idle_protection(&self, mode: Mode) -> Option<&'static str> {
        if self.contacts.friends_only && !self.contacts.is_on(mode) {
            return Some("contacts.friends_only has no effect without contacts.enabled");
        }
        None
    }

    /// One sentence for each valid setting that has no effect.
    #[must_use]
    pub fn warnings(&self, mode: Mode) -> Vec<&'static str> {
        let Self { webhooks, contacts, rules, .. } = self;
        let has_no_contacts = !contacts.is_on(mode);
        let has_directory = contacts.directory == Switch::On;
        let mut warnings = Vec::from_iter(self.idle_protection(mode));

        if has_directory && has_no_contacts {
            warnings.push("contacts.directory has no effect without contacts.enabled");
        }
        if has_directory && self.client_policy().forbids(rights::Rule::Lookup) {
            warnings.push("contacts.directory has no effect without \"lookup\" in rules.allow");
        }

        if self.calls.direct != Switch::Auto && self.calls.route(mode, &self.client_policy()).is_none() {
            warnings.push("calls.direct has no effect without calls.enabled");
        }

        if !webhooks.reports.is_empty() && self.reports == Switch::Off {
            warnings.push("webhooks.reports has no effect while reports is off");
        }

        if !rules.allow.is_empty() && self.policy != Preset::Public {
            warnings.push("rules.allow has no effect without policy = \"public\"");
        }
        warnings
    }

    /// All invalid fields and the reasons. The reasons never contain the secret.
    #[must_use]
    pub fn problems(&self) -> Vec<(&'static str, String)> {
        let mut problems = Vec::new();
        if !is_name(&self.key) {
            problems.push(("key", "must be 1 to 64 letters, digits or - _ ."));
        }
        if !(8..=128).contains(&self.secret.len()) || !self.secret.bytes().all(|b| b.is_ascii_graphic()) {
            problems.push(("secret", "must be 8 to 128 printable ASCII characters without spaces"));
        }
        if self.name.len() > 64 || self.name.chars().any(char::is_control) {
            problems.push(("name", "must be at most 64 bytes without control characters"));
        }

        problems.extend(self.webhooks.problems());
        problems.extend(self.oidc.problems());
        problems.extend(self.contacts.problems());
        problems.extend(self.rules.problems());

        let of_masks = self.masks.problems().into_iter().map(|why| ("masks", why));
        problems.into_iter().map(|(field, why)| (field, why.to_owned())).chain(of_masks).collect()
    }
}

/// All problems of a list of apps.
pub(super) fn problems<'a>(apps: impl IntoIterator<Item = (&'a App, Origin)>) -> Vec<Problem> {
    let mut problems = Vec::new();
    let mut seen: BTreeMap<&str, Origin> = BTreeMap::new();
    for (number, (app, origin)) in apps.into_iter().enumerate() {
        // In a file, the line identifies the app. Otherwise, its number does.
        let full_name = |field: &str| match origin {
            Origin::File { .. } => format!("apps.{field}"),
            _ => format!("apps[{number}].{field}"),
        };

        for (field, why) in app.problems() {
            let value = match field {
                "key" => Some(toml::Value::String(app.key.clone())),
                "name" => Some(toml::Value::String(app.name.clone())),
                _ => None,
            };
            problems.push(Problem::new(full_name(field), value.as_ref(), why).with_origin(origin.clone()));
        }

        // An empty key has been reported above.
        if app.key.is_empty() {
            continue;
        }
        if let Some(first) = seen.insert(&app.key, origin.clone()) {
            let value = toml::Value::String(app.key.clone());
            let why = match first {
                Origin::File { .. } => format!("the app at {first} has the same key"),
                _ => "another app has the same key".into(),
            };
            problems.push(Problem::new(full_name("key"), Some(&value), why).with_origin(origin));
        }
    }
    problems
}

/// One problem for each app that would lose a protection, because the source `later` has it without settings.
pub(super) fn lost_protections(
    replaced: &[(App, Origin)],
    replacing: &[(App, Origin)],
    later: &Origin,
) -> Vec<Problem> {
    let is_protected = |app: &App| {
        app.policy == Preset::Public
            || app.disabled
            || !app.webhooks.before_send.is_empty()
            || !app.masks.is_empty()
    };
    let is_lost = |app: &App| replacing.iter().any(|(other, _)| other.key == app.key && !is_protected(other));
    let problem = |(app, origin): &(App, Origin)| {
        let why = format!(
            "{later} replaces the app {} with all its settings, and leaves it unprotected. Remove one of the two",
            app.key
        );
        Problem::new("apps", None, why).with_origin(origin.clone())
    };
    replaced.iter().filter(|(app, _)| is_protected(app) && is_lost(app)).map(problem).collect()
}

/// Combines the apps of the configuration with those of `apps.toml`. The configuration takes precedence.
#[must_use]
pub fn merged(configured: &[App], file: Vec<App>) -> Vec<App> {
    let mut all = configured.to_vec();
    all.extend(file.into_iter().filter(|app| configured.iter().all(|other| other.key != app.key)));
    all
}

/// The keys of the apps in `file` whose values [`merged`] ignores. A display name does not count.
pub(super) fn shadowed(configured: &[App], file: &[App]) -> Vec<String> {
    let differs = |app: &App, other: &App| App { name: app.name.clone(), ..other.clone() } != *app;
    let is_shadowed = |app: &&App| configured.iter().any(|other| other.key == app.key && differs(app, other));
    file.iter().filter(is_shadowed).map(|app| app.key.clone()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn app(key: &str, secret: &str) -> App {
        App { key: key.into(), secret: secret.into(), ..App::default() }
    }

    #[test]
    fn all_problems_are_reported_without_secrets() {
        let list =
            [app("a b", "long-enough"), app("a", "short"), app("b", "long-enough"), app("b", "long-enough")];
        let found = problems(list.iter().map(|app| (app, Origin::Default)));
        let text: Vec<_> = found.iter().map(ToString::to_string).collect();
        assert_eq!(text.len(), 3, "{text:?}");
        assert!(text[0].starts_with("apps[0].key = \"a b\": "));
        assert!(text[1].starts_with("apps[1].secret: "));
        assert!(text[2].starts_with("apps[3].key = \"b\": another app has the same key"));
        assert!(!format!("{text:?}{list:?}").contains("short"));
    }

    #[test]
    fn an_app_is_shadowed_if_more_than_its_name_differs() {
        let file = [app("a", "file"), App { name: "Shop".into(), ..app("b", "same") }, app("c", "file")];
        assert_eq!(shadowed(&[app("a", "configured"), app("b", "same")], &file), ["a"]);
    }

    #[test]
    fn the_configuration_takes_precedence_over_the_file() {
        let both = merged(&[app("a", "configured")], vec![app("a", "file"), app("b", "file")]);
        assert_eq!(both, [app("a", "configured"), app("b", "file")]);
    }
}
