//! What the audit log says about the arguments of an operation: only those that are ids, and the names of settings.

use hongyan_core::model::MAX_ID;
use hongyan_support::text::shorten;
use serde_json::Value;

/// The arguments of operations that are ids.
const IDS: [&str; 13] = [
    "user", "users", "device", "group", "from", "to", "id", "key", "webhook", "path", "role", "state",
    "seconds",
];
/// The parameters of the server API that are ids.
const PARAMETERS: [&str; 7] =
    ["userId", "fromUserId", "toUserId", "groupId", "toGroupId", "chatroomId", "targetId"];
/// Longest target in characters: of a change, which has at most 1,000 ids, and of anything else.
const MAX_CHANGE: usize = 70_000;
const MAX_OTHER: usize = 300;

fn text(value: &Value) -> String {
    match value {
        Value::String(id) => shorten(id, MAX_ID),
        Value::Number(number) => number.to_string(),
        Value::Array(list) => list.iter().map(text).collect::<Vec<_>>().join(","),
        Value::Object(row) => row.get("id").map(text).unwrap_or_default(),
        Value::Null | Value::Bool(_) => String::new(),
    }
}

/// A text such as `user=ann group=club`.
pub(super) fn of(arguments: &Value, is_change: bool) -> String {
    let mut fields: Vec<_> = IDS.iter().map(|name| (*name, text(&arguments[name]))).collect();
    if arguments["role"].is_string() {
        fields.push(("name", text(&arguments["name"])));
    }
    if let Some(settings) = arguments["settings"].as_object() {
        fields.push(("settings", text(&settings.keys().cloned().collect())));
    }
    let body: Value =
        arguments["json"].as_str().and_then(|json| serde_json::from_str(json).ok()).unwrap_or_default();
    for name in PARAMETERS {
        let given = arguments["parameters"].as_array().into_iter().flatten().filter(|pair| pair[0] == name);
        fields
            .push((name, text(&given.map(|pair| pair[1].clone()).chain(body.get(name).cloned()).collect())));
    }
    let fields: Vec<_> =
        fields.iter().filter(|(_, ids)| !ids.is_empty()).map(|(name, ids)| format!("{name}={ids}")).collect();
    shorten(&fields.join(" "), if is_change { MAX_CHANGE } else { MAX_OTHER })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_target_has_ids_but_no_texts_or_values() {
        for (arguments, expected) in [
            (json!({ "from": "hr", "to": ["ann", "bo"], "text": "secret" }), "from=hr to=ann,bo"),
            (json!({ "users": [{ "id": "ann", "name": "secret" }] }), "users=ann"),
            (json!({ "group": "club", "name": "secret" }), "group=club"),
            (json!({ "role": "read", "name": "Ann" }), "role=read name=Ann"),
            (json!({ "settings": { "webhooks.messages": "secret" } }), "settings=webhooks.messages"),
            (
                json!({ "path": "a/b", "parameters": [["userId", "a"], ["content", "secret"], ["userId", "b"]] }),
                "path=a/b userId=a,b",
            ),
            (json!({ "json": r#"{"groupId":"club","content":"secret"}"# }), "groupId=club"),
            (json!({ "text": "secret", "words": ["secret"] }), ""),
        ] {
            assert_eq!(of(&arguments, true), expected);
        }
    }
}
