//! Parses untrusted JSON. Never deserialize it as a [`Value`] directly.
//!
//! With the feature `raw_value`, `Value` treats the key `$serde_json::private::RawValue` as an instruction:
//! it parses that key's string as JSON again, with a new limit on the depth. A client could overflow the
//! stack, or hide a text from the checks.

use serde::{
    Deserialize, Deserializer,
    de::{MapAccess, SeqAccess, Visitor},
};
use serde_json::{Map, Value, value::RawValue};
use std::{collections::BTreeMap, fmt};

/// The value of a JSON text.
///
/// # Errors
/// If the text is not JSON, is nested too deeply, or has a number or string that Rust cannot represent.
pub fn parse(text: impl AsRef<[u8]>) -> serde_json::Result<Value> {
    serde_json::from_slice(text.as_ref()).map(|Plain(value)| value)
}

/// The value of a message's content, as a browser reads it. `null` if the text is not JSON.
///
/// Browsers accept more than [`parse`], such as the number `1e999`. A sender could hide the other fields from
/// a check behind such a value, so only that value becomes `null`.
pub fn parse_content(text: impl AsRef<[u8]>) -> Value {
    match parse(&text) {
        Ok(value) => value,
        Err(_) => {
            serde_json::from_slice(text.as_ref()).map_or(Value::Null, |raw| salvage(raw, SALVAGED_LEVELS))
        }
    }
}

/// The levels of objects and lists that [`parse_content`] looks into. The deepest field that a check reads is
/// `mentionedInfo.userIdList[0]`.
const SALVAGED_LEVELS: usize = 3;

/// What can be represented of a well-formed value.
fn salvage(raw: &RawValue, levels: usize) -> Value {
    let text = raw.get();
    if let Ok(value) = parse(text) {
        return value;
    }
    if text.starts_with('"') {
        return serde_json::from_str(text).map_or(Value::Null, |Lossy(string)| string.into());
    }
    let Some(levels) = levels.checked_sub(1) else { return Value::Null };

    if let Ok(fields) = serde_json::from_str::<BTreeMap<Lossy, &RawValue>>(text) {
        return fields.into_iter().map(|(Lossy(key), value)| (key, salvage(value, levels))).collect();
    }
    match serde_json::from_str::<Vec<&RawValue>>(text) {
        Ok(values) => values.into_iter().map(|value| salvage(value, levels)).collect(),
        Err(_) => Value::Null,
    }
}

/// The members of an object as they were written. Half of a surrogate pair in one name hides no other member.
pub(crate) fn members(object: &[u8]) -> Option<BTreeMap<String, &RawValue>> {
    let members: BTreeMap<Lossy, &RawValue> = serde_json::from_slice(object).ok()?;
    Some(members.into_iter().map(|(Lossy(name), value)| (name, value)).collect())
}

/// A JSON string in which halves of surrogate pairs are replaced.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Lossy(String);

impl<'de> Deserialize<'de> for Lossy {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let bytes = bytes::Bytes::deserialize(deserializer)?;
        Ok(Self(String::from_utf8_lossy(&bytes).into_owned()))
    }
}

/// A string or number as a text. Empty for other values.
#[must_use]
pub fn scalar(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Number(number) => number.to_string(),
        _ => String::new(),
    }
}

/// A member of a JSON object as it was written. A [`Value`] would round long numbers.
#[must_use]
pub fn member<'a>(object: &'a str, name: &str) -> Option<&'a str> {
    let members: BTreeMap<String, &RawValue> = serde_json::from_str(object).ok()?;
    members.get(name).map(|value| value.get())
}

/// Valid JSON without white space, and with its numbers as they were written. String values are cut after
/// `characters`.
#[must_use]
pub fn compact(mut text: &str, characters: usize) -> String {
    let mut compact = String::new();
    loop {
        let (unquoted, rest) = text.split_at(text.find('"').unwrap_or(text.len()));
        compact.extend(unquoted.split_ascii_whitespace());

        let mut strings = serde_json::Deserializer::from_str(rest).into_iter::<String>();
        let Some(Ok(mut string)) = strings.next() else { return compact };
        text = &rest[strings.byte_offset()..];

        let is_key = text.trim_start().starts_with(':');
        if !is_key {
            string.truncate(string.char_indices().nth(characters).map_or(string.len(), |(at, _)| at));
        }
        compact.push_str(&Value::String(string).to_string());
    }
}

/// A value in which no key has a special meaning.
#[derive(Debug, Default)]
pub struct Plain(pub Value);

impl<'de> Deserialize<'de> for Plain {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(Builder).map(Self)
    }
}

struct Builder;

impl<'de> Visitor<'de> for Builder {
    type Value = Value;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a JSON value")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_f64<E>(self, value: f64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_str<E>(self, value: &str) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut access: A) -> Result<Value, A::Error> {
        let mut values = Vec::new();
        while let Some(Plain(value)) = access.next_element()? {
            values.push(value);
        }
        Ok(Value::Array(values))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut access: A) -> Result<Value, A::Error> {
        let mut fields = Map::new();
        while let Some((key, Plain(value))) = access.next_entry()? {
            fields.insert(key, value);
        }
        Ok(Value::Object(fields))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn no_key_is_an_instruction() {
        let expected = json!([{ "$serde_json::private::RawValue": "[1]" }]);
        for text in [
            r#"[{"$serde_json::private::RawValue":"[1]"}]"#,
            r#"[{"\u0024serde_json::private::RawValue":"[1]"}]"#,
        ] {
            assert_eq!(parse(text).unwrap(), expected);
        }
    }

    #[test]
    fn no_value_hides_the_other_fields_of_a_content() {
        let deep = "[".repeat(200) + &"]".repeat(200);
        let reserved = r#"{"$serde_json::private::RawValue":1e999}"#;
        for odd in ["1e999", "[-1e999]", r#""\ud800""#, r#"{"\ud800":1}"#, &deep, reserved] {
            let text =
                format!(r#"{{"\udc00":{odd},"url":1,"url":"a","info":{{"n":{odd},"ids":["bo",{odd}]}}}}"#);
            let content = parse_content(text);
            assert_eq!(content["url"], "a", "{odd}");
            assert_eq!(content["info"]["ids"][0], "bo", "{odd}");
        }
        assert!(parse_content(r#"{"url":"a?\ud800"}"#)["url"].as_str().unwrap().starts_with("a?"));
        assert_eq!(parse_content("{"), Value::Null);
    }

    #[test]
    fn other_texts_have_their_usual_value() {
        let deep = "[".repeat(200) + &"]".repeat(200);
        for text in [
            r#"{"a":[null,true,-1,18446744073709551615,0.5,"\u5317"],"b":1,"b":{}}"#,
            "1e999",
            "{",
            "1 2",
            &deep,
        ] {
            assert_eq!(parse(text).ok(), serde_json::from_str::<Value>(text).ok(), "{text}");
        }
    }
}
