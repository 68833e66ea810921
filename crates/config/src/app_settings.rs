//! The settings of an app by name, such as `webhooks.messages`. `[[apps]]`, `hongyan app set` and the console
//! all use this table.

use crate::{App, keys::similar, typed::unquoted, webhooks::Hook};
use toml::{Table, Value};

/// The type of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Type {
    /// A text.
    Text,
    /// `true` or `false`.
    Flag,
    /// A number of seconds.
    Number,
    /// A whole number.
    Count,
    /// A whole number, `unlimited` or `auto`.
    Limit,
    /// A list of texts.
    List,
    /// Texts by name.
    Table,
    /// One of these words.
    Choice(&'static [&'static str]),
}

/// A setting of an app.
#[derive(Debug)]
pub struct AppSetting {
    /// Its full name.
    pub name: &'static str,
    /// The type of its values.
    pub kind: Type,
    /// Whether its value is a secret. The URL of a [`Self::webhook`] can contain one, too.
    pub is_secret: bool,
    /// Whether only an operator may change it. An app's administrator must not undo an operator's decision,
    /// or reach the node's network.
    pub needs_operator: bool,
}

const fn setting(name: &'static str, kind: Type) -> AppSetting {
    AppSetting { name, kind, is_secret: false, needs_operator: false }
}

/// The words of a switch. It also takes `true` and `false`.
const SWITCH: &[&str] = &["auto", "on", "off"];

/// All settings except the key and the secret.
pub static SETTINGS: &[AppSetting] = &[
    setting("name", Type::Text),
    setting("disabled", Type::Flag).for_operators(),
    setting("policy", Type::Choice(&["trusted", "public"])),
    setting("rules.allow", Type::List),
    setting("rules.new_chats", Type::Limit),
    setting("rules.recall_time", Type::Limit),
    setting("rules.sends_per_minute", Type::Limit),
    setting("rules.daily_writes", Type::Limit),
    setting("rules.daily_uploads", Type::Limit),
    setting("reports", Type::Choice(SWITCH)),
    setting("masks", Type::List),
    setting("link_previews", Type::Flag),
    setting("profile.name", Type::Flag),
    setting("profile.portrait", Type::Flag),
    setting("contacts.enabled", Type::Choice(SWITCH)),
    setting("contacts.directory", Type::Choice(SWITCH)),
    setting("contacts.create_groups", Type::Flag),
    setting("contacts.friends_only", Type::Flag),
    setting("contacts.visibility", Type::Choice(&["nobody", "friends", "everybody"])),
    setting("contacts.adding", Type::Choice(&["consent", "anybody", "nobody"])),
    setting("contacts.profile_keys", Type::List),
    setting("contacts.friend_keys", Type::List),
    setting("contacts.group_keys", Type::List),
    setting("calls.enabled", Type::Choice(SWITCH)),
    setting("calls.direct", Type::Choice(SWITCH)),
    setting("webhooks.messages", Type::Text),
    setting("webhooks.presence", Type::Text),
    setting("webhooks.rooms", Type::Text),
    setting("webhooks.contacts", Type::Text),
    setting("webhooks.reports", Type::Text),
    setting("webhooks.changes", Type::Text),
    setting("webhooks.cards", Type::Text),
    setting("webhooks.unread", Type::Text),
    setting("webhooks.unread_delay", Type::Number),
    setting("webhooks.before_send", Type::Text),
    setting("webhooks.before_send_timeout", Type::Number),
    setting("webhooks.before_send_failure", Type::Choice(&["pass", "refuse"])),
    setting("webhooks.before_send_texts", Type::Flag),
    setting("webhooks.server_messages", Type::Flag),
    setting("webhooks.timeout", Type::Number),
    setting("webhooks.concurrency", Type::Count),
    setting("webhooks.headers", Type::Table).secret(),
    setting("webhooks.lists", Type::Choice(&["repeated", "brackets"])),
    setting("webhooks.guarded", Type::List).for_operators(),
    setting("oidc.issuer", Type::Text).for_operators(),
    setting("oidc.client_id", Type::Text).for_operators(),
    setting("oidc.client_secret", Type::Text).secret().for_operators(),
    setting("oidc.label", Type::Text).for_operators(),
    setting("oidc.scopes", Type::List).for_operators(),
    setting("oidc.allow", Type::List).for_operators(),
    setting("oidc.register", Type::Flag).for_operators(),
    setting("oidc.user_claim", Type::Text).for_operators(),
    setting("oidc.name_claim", Type::Text).for_operators(),
    setting("oidc.picture_claim", Type::Text).for_operators(),
];

impl Type {
    /// Its name for commands and the console.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Text => "text",
            Self::Flag => "flag",
            Self::Number => "number",
            Self::Count => "count",
            Self::Limit => "limit",
            Self::List => "list",
            Self::Table => "table",
            Self::Choice(_) => "choice",
        }
    }

    /// The value in this type, if its meaning is clear. Otherwise, the value itself.
    fn normalised(self, value: Value) -> Value {
        let typed = match (self, &value) {
            (Self::Text, Value::Integer(number)) => Some(Value::String(number.to_string())),
            (Self::Flag, Value::String(text)) => {
                unquoted(text).to_ascii_lowercase().parse().ok().map(Value::Boolean)
            }

            (Self::Count, Value::String(text)) => unquoted(text).parse().ok().map(Value::Integer),
            (Self::Limit, Value::String(text)) => {
                let word = unquoted(text).to_ascii_lowercase();
                Some(word.parse().map_or(Value::String(word), Value::Integer))
            }
            (Self::Number, Value::String(text)) => unquoted(text).parse().ok().map(Value::Float),

            (Self::Choice(SWITCH), Value::Boolean(is_on)) => Some(switch(*is_on)),
            (Self::Choice(words), Value::String(text)) => {
                let word = unquoted(text).to_ascii_lowercase();
                match word.parse() {
                    Ok(is_on) if words == SWITCH => Some(switch(is_on)),
                    _ => Some(Value::String(word)),
                }
            }

            (Self::List | Self::Table, Value::String(text)) if text.trim().starts_with(['[', '{']) => {
                text.trim().parse().ok()
            }
            (Self::List, Value::String(text)) if text.trim().is_empty() => Some(Value::Array(Vec::new())),
            (Self::List, Value::String(text)) => Some(Value::Array(vec![text.trim().into()])),
            (Self::Table, Value::String(text)) if text.trim().is_empty() => Some(Value::Table(Table::new())),
            _ => None,
        };
        typed.unwrap_or(value)
    }

    fn allows(self, value: &Value) -> bool {
        match (self, value) {
            (Self::Text, Value::String(_))
            | (Self::Flag, Value::Boolean(_))
            | (Self::Count | Self::Limit, Value::Integer(0..=0xffff_ffff))
            | (Self::Number, Value::Integer(_) | Value::Float(_)) => true,
            (Self::Limit, Value::String(word)) => word == "auto" || word == "unlimited",
            (Self::List, Value::Array(list)) => list.iter().all(Value::is_str),
            (Self::Table, Value::Table(table)) => table.values().all(Value::is_str),
            (Self::Choice(words), Value::String(text)) => words.contains(&text.as_str()),
            _ => false,
        }
    }

    /// Describes the allowed values, for messages such as "must be …".
    fn allowed(self) -> String {
        match self {
            Self::Text => "a text".into(),
            Self::Flag => "true or false".into(),
            Self::Number => "a number of seconds".into(),
            Self::Count => "a whole number".into(),
            Self::Limit => "a whole number without a unit, unlimited or auto".into(),
            Self::List => "a text, or a list such as [\"a\", \"b\"]".into(),
            Self::Table => "a table such as { Authorization = \"Bearer …\" }".into(),
            Self::Choice(words) => words.join(" or "),
        }
    }
}

/// The word of [`SWITCH`] for `true` or `false`.
fn switch(is_on: bool) -> Value {
    Value::from(if is_on { "on" } else { "off" })
}

impl AppSetting {
    const fn secret(self) -> Self {
        Self { is_secret: true, ..self }
    }

    const fn for_operators(self) -> Self {
        Self { needs_operator: true, ..self }
    }

    /// The setting with this full name.
    ///
    /// # Errors
    /// A sentence with a similar name, if there is one.
    pub fn find(name: &str) -> Result<&'static Self, String> {
        SETTINGS.iter().find(|setting| setting.name == name).ok_or_else(|| {
            match similar(name, SETTINGS.iter().map(|setting| setting.name)) {
                Some(known) => format!("unknown setting {name:?}, did you mean {known}?"),
                None if name == "secret" => {
                    "the secret is no setting. Change it with: hongyan app rotate".into()
                }
                None => format!("unknown setting {name:?}. List the settings with: hongyan app show"),
            }
        })
    }

    /// The webhook whose URL this is.
    #[must_use]
    pub fn webhook(&self) -> Option<Hook> {
        Hook::ALL.into_iter().find(|hook| self.name.strip_prefix("webhooks.") == Some(hook.name()))
    }

    /// Its value in an app.
    #[must_use]
    pub fn get(&self, app: &App) -> Option<Value> {
        self.slot(&mut table(app)).cloned()
    }

    /// Changes it in an app. `None` is the default. [`App::problems`] then says whether the app is valid.
    ///
    /// The app is converted to a TOML table, changed there, and converted back.
    ///
    /// # Errors
    /// If the value has the wrong type. The sentence does not repeat it, because it can be a secret.
    pub fn set(&self, app: &mut App, value: Option<Value>) -> Result<(), String> {
        let invalid = || format!("{} must be {}", self.name, self.kind.allowed());
        let given = value.or_else(|| self.get(&App::default())).ok_or_else(invalid)?;
        let typed = self.kind.normalised(given);
        if !self.kind.allows(&typed) {
            return Err(invalid());
        }

        let mut all = table(app);
        *self.slot(&mut all).ok_or_else(invalid)? = typed;
        *app = all.try_into().map_err(|_| format!("{} has an invalid value", self.name))?;
        Ok(())
    }

    /// Its place in the [`table`] of an app.
    fn slot<'a>(&self, app: &'a mut Table) -> Option<&'a mut Value> {
        match self.name.split_once('.') {
            Some((table, key)) => app.get_mut(table)?.get_mut(key),
            None => app.get_mut(self.name),
        }
    }
}

/// The names and values of the settings that do not have their defaults in an app.
#[must_use]
pub fn non_default(app: &App) -> Vec<(&'static str, Value)> {
    let mut values = table(app);
    let mut defaults = table(&App::default());
    let differing = |setting: &AppSetting| {
        let value = setting.slot(&mut values)?.clone();
        (setting.slot(&mut defaults).as_deref() != Some(&value)).then_some((setting.name, value))
    };
    SETTINGS.iter().filter_map(differing).collect()
}

/// All values of an app.
fn table(app: &App) -> Table {
    Table::try_from(app).unwrap_or_default()
}

/// The keys of an `[[apps]]` table.
pub(super) fn fields() -> Vec<&'static str> {
    let mut fields = vec!["key", "secret"];
    fields.extend(SETTINGS.iter().filter_map(|setting| setting.name.split('.').next()));
    fields.dedup();
    fields
}

/// Converts the value of the field `name` of `[[apps]]` to the type of its setting where the meaning is
/// clear, such as `"true"` to `true`. A table is converted key by key.
pub(super) fn normalised(name: &str, value: Value) -> Value {
    match (AppSetting::find(name), value) {
        // A secret must be quoted: the parser reads `+1_000` as 1000, which is another secret.
        (Ok(setting), value @ Value::Integer(_)) if setting.is_secret => value,
        (Ok(setting), value) => setting.kind.normalised(value),
        (Err(_), Value::Table(table)) => {
            let field = |(key, value): (String, Value)| {
                let value = normalised(&format!("{name}.{key}"), value);
                (key, value)
            };
            Value::Table(table.into_iter().map(field).collect())
        }
        (Err(_), value) => value,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{collections::BTreeSet, time::Duration};

    fn set(app: &mut App, name: &str, text: &str) -> Result<(), String> {
        AppSetting::find(name)?.set(app, Some(text.into()))
    }

    #[test]
    fn the_table_has_every_field_and_each_default_can_be_set() {
        let mut names = BTreeSet::new();
        for (name, value) in table(&App::default()) {
            match value {
                Value::Table(table) => names.extend(table.keys().map(|key| format!("{name}.{key}"))),
                _ => names.extend([name]),
            }
        }
        assert_eq!(
            names,
            SETTINGS.iter().map(|of| of.name).chain(["key", "secret"]).map(String::from).collect()
        );
        for setting in SETTINGS {
            let mut app = App::default();
            setting.set(&mut app, None).unwrap();
            assert_eq!(app, App::default(), "{}", setting.name);
        }
    }

    #[test]
    fn only_operators_change_the_provider() {
        let of_provider: Vec<_> =
            SETTINGS.iter().filter(|setting| setting.name.starts_with("oidc.")).collect();
        assert!(!of_provider.is_empty());
        for setting in of_provider {
            assert!(setting.needs_operator, "{}", setting.name);
        }
    }

    #[test]
    fn each_webhook_has_a_setting() {
        let hooks: BTreeSet<_> = SETTINGS.iter().filter_map(AppSetting::webhook).collect();
        assert_eq!(hooks, BTreeSet::from(Hook::ALL));
    }

    #[test]
    fn texts_become_the_type_of_their_setting_and_others_stay() {
        let mut app = App { secret: "s3cret-value".into(), ..App::default() };
        for (name, text) in [
            ("name", "true"),
            ("profile.name", "True"),
            ("webhooks.timeout", "2.5"),
            ("webhooks.lists", "Brackets"),
            ("webhooks.headers", r#"{ X-Key = "1" }"#),
            ("oidc.allow", "groups=a,b"),
            ("oidc.scopes", r#"["email", "groups"]"#),
        ] {
            set(&mut app, name, text).unwrap();
        }
        assert_eq!(
            (app.name.as_str(), app.secret.as_str(), app.profile.name),
            ("true", "s3cret-value", true)
        );
        assert_eq!(app.webhooks.timeout, Duration::from_millis(2_500));
        assert_eq!(app.webhooks.lists, crate::webhooks::Lists::Brackets);
        assert_eq!(app.webhooks.headers["X-Key"], "1");
        assert_eq!(app.oidc.allow, ["groups=a,b"]);
        assert_eq!(app.oidc.scopes, ["email", "groups"]);
    }

    #[test]
    fn values_within_apps_can_be_in_quotes_and_a_list_of_one_needs_no_brackets() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("apps.toml");
        let text = r#"[[apps]]
            key = "shop"
            disabled = "true"
            webhooks = { before_send_timeout = "2", server_messages = "false" }
            profile = { name = "true" }
            oidc = { client_id = 123, allow = "groups=chat" }"#;
        std::fs::write(&path, text).unwrap();
        let app = crate::apps_file::settings(&path, "shop", crate::policy::Preset::Trusted).unwrap();
        assert_eq!([app.disabled, app.webhooks.server_messages, app.profile.name], [true, false, true]);
        assert_eq!(app.webhooks.before_send_timeout, Duration::from_secs(2));
        assert_eq!((app.oidc.client_id.as_str(), app.oidc.allow), ("123", vec!["groups=chat".to_owned()]));
    }

    #[test]
    fn an_error_changes_nothing_and_repeats_no_value() {
        for name in [
            "webhooks.headers",
            "webhooks.timeout",
            "webhooks.guarded",
            "disabled",
            "secret",
            "webhook.messages",
        ] {
            let mut app = App::default();
            let error = set(&mut app, name, "hunter2").unwrap_err();
            assert!(!error.contains("hunter2"), "{error}");
            assert_eq!(app, App::default());
        }
    }
}
