//! *Former keys*: the settings of release 0.6 that have only one right value.
//!
//! Every source may have them, and they have no effect. Only `api_edition = 1` is refused, because a back
//! end that relies on it would misread the answers.

use super::{Loaded, Origin, apps_file, keys, typed::unquoted};
use std::fmt;
use toml::Value;

/// From this feature level on, no node of the cluster reads these keys.
pub const LEVEL: u32 = 7;

/// The former keys of a node.
const NODE_KEYS: [&str; 3] = ["admin_require_token", "api.whole_words", "files.key_scope"];
/// The former settings of an app.
pub const APP_KEYS: [&str; 3] = ["api_edition", "files_end_with_messages", "webhooks.unread_per_sender"];

const EDITION_1: &str = "edition 1 of the server API has been removed. Adapt the back end to edition 2, \
    and then remove the setting. See docs/upgrade.md";

/// A former key that a source has set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FormerKey {
    /// The key of the app, if it is a setting of one.
    pub app: Option<String>,
    /// Its full name, such as `files.key_scope`.
    pub name: &'static str,
    /// Its value in lower case and without quotes, such as `true`, `2` or `user`.
    pub value: String,
    /// The source of the value.
    pub origin: Origin,
}

impl FormerKey {
    /// A former key without an app.
    #[must_use]
    pub fn new(name: &'static str, value: &Value, origin: Origin) -> Self {
        let text = value.as_str().map_or_else(|| value.to_string(), |text| unquoted(text).to_owned());
        Self { app: None, name, value: text.to_ascii_lowercase(), origin }
    }

    /// Why its value is refused. `None` if it is accepted.
    #[must_use]
    pub fn refusal(&self) -> Option<&'static str> {
        (self.name == "api_edition" && self.value == "1").then_some(EDITION_1)
    }
}

impl fmt::Display for FormerKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)?;
        if let Some(app) = &self.app {
            write!(f, " of the app {app}")?;
        }
        if self.origin != Origin::Default {
            write!(f, " ({})", self.origin)?;
        }
        f.write_str(" has no effect in this version")
    }
}

/// The former key of a node with this name.
pub(super) fn of_node(name: &str) -> Option<&'static str> {
    NODE_KEYS.into_iter().find(|key| *key == name)
}

/// The former key that this environment variable sets.
pub(super) fn of_variable(variable: &str) -> Option<&'static str> {
    NODE_KEYS.into_iter().find(|key| keys::variable(key) == variable)
}

/// The former setting of an app with this name.
#[must_use]
pub fn of_app(name: &str) -> Option<&'static str> {
    APP_KEYS.into_iter().find(|key| *key == name)
}

/// Splits a field of `[[apps]]` into the former key that it is or contains, and the rest of its value.
pub(super) fn split(field: &str, mut value: Value, origin: Origin) -> (Option<FormerKey>, Option<Value>) {
    if let Some(name) = of_app(field) {
        return (Some(FormerKey::new(name, &value, origin)), None);
    }

    let nested = APP_KEYS.into_iter().find_map(|name| {
        let key = name.strip_prefix(field)?.strip_prefix('.')?;
        Some((name, value.as_table_mut()?.remove(key)?))
    });
    (nested.map(|(name, value)| FormerKey::new(name, &value, origin)), Some(value))
}

impl Loaded {
    /// The former keys that the configuration and `apps.toml` set. If several sources set one, the last in
    /// the list has the highest precedence.
    #[must_use]
    pub fn former_keys(&self) -> Vec<FormerKey> {
        [apps_file::former_keys(&self.config.data), self.former.clone()].concat()
    }
}

#[cfg(test)]
mod tests {
    use crate::{Loaded, Problems, Setting, Sources, load};

    /// Loads an app from the configuration and from `apps.toml`, with a former variable and a former flag.
    fn load_app(settings: &str) -> Result<(Loaded, Vec<String>), Problems> {
        let data = tempfile::tempdir().unwrap();
        let file = crate::apps_file::path(data.path());
        std::fs::write(&file, format!("[[apps]]\nkey = 'shop'\nsecret = 'long-enough'\n{settings}")).unwrap();

        let flag = Setting { flag: "--set".into(), key: "files.key_scope".into(), value: "User".into() };
        let loaded = load(&Sources {
            file: Some(file),
            environment: vec![
                ("HONGYAN_DATA".into(), data.path().into()),
                ("HONGYAN_API_WHOLE_WORDS".into(), "false".into()),
            ],
            flags: vec![flag],
        })?;
        let former = loaded.former_keys().iter().map(|key| format!("{}={}", key.name, key.value)).collect();
        Ok((loaded, former))
    }

    #[test]
    fn former_keys_of_all_sources_are_listed_and_have_no_effect() {
        let (plain, former) = load_app("").unwrap();
        assert_eq!(former, ["api.whole_words=false", "files.key_scope=user"]);

        let settings = "api_edition = 2\nfiles_end_with_messages = false\nwebhooks.unread_per_sender = true";
        let (loaded, former) = load_app(settings).unwrap();
        assert_eq!(loaded.config.apps, plain.config.apps);
        let of_app = ["api_edition=2", "files_end_with_messages=false", "webhooks.unread_per_sender=true"];
        assert_eq!(former[..3], of_app, "apps.toml");
        assert_eq!(former[3..6], of_app, "the configuration");
    }

    #[test]
    fn edition_1_is_refused_with_its_upgrade_step() {
        for settings in ["api_edition = 1", "api_edition = '1'"] {
            let text = load_app(settings).unwrap_err().to_string();
            assert!(text.contains("apps.toml:4): edition 1 of the server API has been removed"), "{text}");
        }
    }
}
