//! The *target* of an entry in the audit log: a text such as `user=ann group=club`, which says what an
//! operation concerns. It has only those arguments that are ids or harmless options, and the names of
//! settings.
//!
//! Invariant: the target of an operation that runs is never cut, so that no further argument can push an id
//! out of it. An operation whose target is too long is refused instead.

use super::table::Operation;
use crate::error::{Error, Result};
use hongyan_config::app_settings::AppSetting;
use hongyan_support::text::shorten;
use serde_json::Value;
use std::collections::BTreeMap;

/// The arguments of operations that are ids, or options that reveal no content.
const RECORDED_ARGUMENTS: [&str; 21] = [
    "node",
    "nodes",
    "user",
    "users",
    "device",
    "group",
    "room",
    "from",
    "to",
    "id",
    "file",
    "key",
    "webhook",
    "role",
    "state",
    "seconds",
    "on",
    "slowMode",
    "needsToken",
    "isMuted",
    "deleteMessages",
];
/// The parameters of routes that are ids.
const QUERY_IDS: [&str; 4] = ["directory", "nodes", "id", "user"];

/// Characters that are kept of the target of an operation that is refused.
const MAX_REFUSED_CHARS: usize = 300;
/// Length of the secret of a link or login.
const SECRET_HEX_DIGITS: usize = 64;

/// Which limit applies to the length of a target.
#[derive(Clone, Copy)]
pub(super) enum Limit {
    /// For a change, which has at most 1,000 ids.
    Change,
    /// For any other operation.
    Other,
}

impl Limit {
    pub const fn of(operation: &Operation) -> Self {
        if operation.is_change() { Self::Change } else { Self::Other }
    }

    const fn bytes(self) -> usize {
        match self {
            Self::Change => 70_000,
            Self::Other => 1_000,
        }
    }
}

/// The names and values of ids.
pub(super) struct Target(Vec<(String, String)>);

/// A value as it appears in a target. Of an object, that is only its `id`.
fn text(value: &Value) -> String {
    match value {
        Value::String(id) => id.clone(),
        Value::Number(_) | Value::Bool(_) => value.to_string(),
        Value::Array(list) => list.iter().map(text).collect::<Vec<_>>().join(","),
        Value::Object(row) => row.get("id").map_or_default(text),
        Value::Null => String::new(),
    }
}

fn contains_secret(id: &str) -> bool {
    id.as_bytes().windows(SECRET_HEX_DIGITS).any(|part| part.iter().all(u8::is_ascii_hexdigit))
}

impl Target {
    /// The target of an operation.
    pub fn of(arguments: &Value) -> Self {
        let mut fields: Vec<_> =
            RECORDED_ARGUMENTS.iter().map(|name| ((*name).to_owned(), text(&arguments[name]))).collect();
        // Somebody may try to revoke a console link by its secret instead of its id. The secret must not be
        // recorded.
        fields.retain(|(name, id)| name != "id" || !contains_secret(id));

        // `force` is recorded only for the removal of nodes.
        if arguments["nodes"].is_array() && arguments["force"] == true {
            fields.push(("force".into(), "true".into()));
        }

        // `name` is recorded only for a console link, which has a role. There, it names the administrator.
        if arguments["role"].is_string() {
            fields.push(("name".into(), text(&arguments["name"])));
        }

        // Of settings, only known names are recorded. The one value that is recorded is that of `disabled`.
        if let Some(settings) = arguments["settings"].as_object() {
            let known = settings.keys().filter(|name| AppSetting::find(name).is_ok());
            fields.push(("settings".into(), text(&known.cloned().collect())));
            let disabled = text(&arguments["settings"]["disabled"]).to_lowercase();
            if disabled.parse::<bool>().is_ok() {
                fields.push(("disabled".into(), disabled));
            }
        }
        Self(fields)
    }

    /// The target of a call of the server API. `parameters` is a JSON object.
    pub fn of_call(path: &str, parameters: &Value) -> Self {
        let mut target = Self(vec![("path".into(), path.into())]);
        target.add_parameters(parameters);
        target
    }

    /// The text for the query of a route, such as `directory=/backups/1`. It also has the ids that are empty.
    pub fn of_query(query: &BTreeMap<String, String>) -> String {
        let fields = QUERY_IDS.into_iter().filter_map(|name| Some(format!("{name}={}", query.get(name)?)));
        fields.collect::<Vec<_>>().join(" ")
    }

    /// Adds the parameters that are ids. It does not look into other objects, whose keys can be texts of
    /// users.
    fn add_parameters(&mut self, parameters: &Value) {
        for (name, value) in parameters.as_object().into_iter().flatten() {
            let plain = name.split('[').next().unwrap_or_default().to_lowercase();
            match plain.as_str() {
                // These are maps from ids to names, written as `group[ID]=NAME` or as an object. Only the ids
                // count.
                "group" | "chatroom" => {
                    let keys = value.as_object().into_iter().flat_map(|all| all.keys().map(String::as_str));
                    let ids = name.split(['[', ']']).nth(1).into_iter().chain(keys);
                    self.0.push((plain.clone(), text(&ids.collect())));
                }
                "audience" => self.add_parameters(value),
                // This is a map from ids to roles.
                "members" if value.is_object() => {
                    let ids = value.as_object().into_iter().flat_map(|all| all.keys().map(String::as_str));
                    self.0.push((plain.clone(), text(&ids.collect())));
                }
                "date" | "tag" | "tag_or" | "owner" | "newowner" | "user" | "conversation" | "room"
                | "from" | "to" => self.0.push((name.clone(), text(value))),
                _ if plain.ends_with("id") || plain.ends_with("ids") => {
                    self.0.push((name.clone(), text(value)));
                }
                _ => {}
            }
        }
    }

    fn joined(&self) -> String {
        let fields = self.0.iter().filter(|(_, ids)| !ids.is_empty());
        fields.map(|(name, ids)| format!("{name}={ids}")).collect::<Vec<_>>().join(" ")
    }

    /// A text such as `user=ann group=club`. Fails if it exceeds the limit.
    pub fn whole(&self, limit: Limit) -> Result<String> {
        let max = limit.bytes();
        let text = self.joined();
        if text.len() > max {
            return Err(Error::field("the ids", format_args!("exceed {max} bytes together")));
        }
        Ok(text)
    }

    /// The beginning of the target, for an operation that is refused.
    pub fn short(&self) -> String {
        shorten(&self.joined(), MAX_REFUSED_CHARS)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_target_has_ids_but_no_texts_values_or_secrets() {
        for (arguments, expected) in [
            (json!({ "from": "hr", "to": ["ann", "bo"], "text": "secret" }), "from=hr to=ann,bo"),
            (json!({ "users": [{ "id": "ann", "name": "secret" }] }), "users=ann"),
            (json!({ "group": "club", "name": "secret" }), "group=club"),
            (json!({ "role": "read", "name": "Ann" }), "role=read name=Ann"),
            (
                json!({ "settings": { "webhooks.messages": "secret", "secret": "" } }),
                "settings=webhooks.messages",
            ),
            (json!({ "id": format!("https://example.com/console/#link={}", "5e".repeat(32)) }), ""),
            (json!({ "settings": { "disabled": true } }), "settings=disabled disabled=true"),
            (json!({ "text": "secret", "words": ["secret"] }), ""),
        ] {
            assert_eq!(Target::of(&arguments).whole(Limit::Change).unwrap(), expected);
        }
    }

    #[test]
    fn the_ids_of_a_call_are_found_in_every_spelling() {
        for (parameters, expected) in [
            (json!({ "userId[]": ["a", "b"], "content": "secret" }), "userId[]=a,b"),
            (json!({ "fromuserid": 7, "audience": { "userid": ["a"] } }), "userid=a fromuserid=7"),
            (json!({ "msgUID": "M", "content": { "orderId": "secret" } }), "msgUID=M"),
            (json!({ "userId": "a", "extraKeyVal": { "paid": "secret" } }), "userId=a"),
            (json!({ "chatroom": { "madrid": "secret" } }), "chatroom=madrid"),
            (json!({ "group[club]": ["secret"] }), "group=club"),
            (json!({ "group": { "club": "secret" } }), "group=club"),
        ] {
            assert_eq!(
                Target::of_call("a/b", &parameters).whole(Limit::Change).unwrap(),
                format!("path=a/b {expected}")
            );
        }
    }

    #[test]
    fn further_arguments_cannot_hide_an_id() {
        let target = Target::of(&json!({ "users": vec!["decoy"; 500], "id": "real" }));
        assert!(target.whole(Limit::Other).is_err());
        assert!(target.whole(Limit::Change).unwrap().ends_with("id=real"));
    }
}
