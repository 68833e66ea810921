//! Compares the request of a plain call with its declaration: the names of its fields and their JSON types.
//!
//! The types of the fields check the values afterwards.

use crate::{
    body,
    call::ParameterDoc,
    charset::Charset,
    error::{ApiError, Code},
    objects::members,
    parameter::Schema,
    params::{Field, Params, Value},
};
use hongyan_config::keys::similar;
use serde::de::{self, Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use std::{collections::HashSet, fmt};

/// An error quotes at most this many characters of a name from the request.
const MAX_QUOTED_CHARS: usize = 64;

/// Without these fields, a call applies to all users. So `null`, such as the id of a visitor who is not signed
/// in, must not count as omitted.
const RESTRICTING_FIELDS: [&str; 2] = ["user", "from"];

/// The fields of a call whose body is a JSON object. An empty body counts as an empty object.
pub fn read_body<'a>(declared: &[ParameterDoc], query: &str, body: &'a [u8]) -> Result<Params<'a>, ApiError> {
    if let Some((name, _)) = body::form(query.as_bytes(), Charset::UTF_8).first() {
        return Err(ApiError::parameter(&quote(name), "is in the query. Send all fields in the JSON body"));
    }
    if body.trim_ascii().is_empty() {
        return Ok(Params::new(Vec::new()));
    }

    let fields = body::json(body)?;
    serde_json::from_slice::<UniqueKeys>(body)
        .map_err(|error| ApiError::new(Code::Parameter, format!("the body is invalid: {error}.")))?;
    check_fields(declared, fields)
}

/// The fields of a call whose body is a file.
pub fn read_query<'a>(declared: &[ParameterDoc], query: &'a str) -> Result<Params<'a>, ApiError> {
    check_fields(declared, body::form(query.as_bytes(), Charset::UTF_8))
}

fn check_fields<'a>(declared: &[ParameterDoc], fields: Vec<Field<'a>>) -> Result<Params<'a>, ApiError> {
    let mut seen = HashSet::new();
    for (name, value) in &fields {
        let field = declared.iter().find(|field| field.name == *name);
        let field = field.ok_or_else(|| unknown(name, declared))?;
        if !seen.insert(field.name) {
            return Err(ApiError::parameter(name, "is given twice"));
        }
        if let Value::Json(raw) = value {
            check_type(name, field.schema, raw.get())?;
        }
    }
    Ok(Params::new(fields))
}

fn unknown(name: &str, declared: &[ParameterDoc]) -> ApiError {
    let names: Vec<_> = declared.iter().map(|field| field.name).collect();
    let hint = match similar(beginning(name), names.iter().copied()) {
        Some(meant) => format!("Did you mean {meant}?"),
        None => format!("The fields are: {}.", names.join(", ")),
    };
    ApiError::new(Code::Parameter, format!("{} is not a field of this call. {hint}", quote(name)))
}

/// Checks the JSON type of the value at `place`. `null` counts as a missing value.
fn check_type(place: &str, schema: Schema, json: &str) -> Result<(), ApiError> {
    if json == "null" {
        if RESTRICTING_FIELDS.contains(&place) {
            return Err(ApiError::parameter(place, "cannot be null"));
        }
        return Ok(());
    }

    let is_string = json.starts_with('"');
    let is_integer = json.trim_start_matches('-').bytes().all(|byte| byte.is_ascii_digit());
    // PHP encodes an empty map as an empty list.
    let is_object = json.starts_with('{') || json == "[]";

    let (fits, expected) = match schema {
        Schema::Nullable(inner) => return check_type(place, inner(), json),
        // An optional id often restricts a call, which must not apply to everything because the id is empty.
        Schema::Text(_) if json == r#""""# => return Err(ApiError::parameter(place, "is empty")),
        Schema::Text(_) => (is_string || is_integer, "a string"),
        Schema::Characters(_) | Schema::Content | Schema::Word(_) | Schema::Joined(_) => {
            (is_string, "a string")
        }
        Schema::Number(..) | Schema::OneOf(_) => (is_integer, "a whole number"),
        Schema::Flag => (matches!(json, "true" | "false"), "true or false"),
        Schema::Users(_) | Schema::Texts(_) | Schema::Objects(..) => (json.starts_with('['), "a list"),
        Schema::Map | Schema::Object(..) | Schema::AnyObject | Schema::ById(..) => (is_object, "an object"),
    };
    if !fits {
        return Err(ApiError::parameter(place, format!("must be {expected}")));
    }

    if let Schema::ById(value, _) = schema {
        for (id, raw) in members(place, json)? {
            check_type(&format!("{place}.{}", beginning(&id).escape_debug()), value(), raw.get())?;
        }
    }
    Ok(())
}

fn beginning(name: &str) -> &str {
    name.char_indices().nth(MAX_QUOTED_CHARS).map_or(name, |(end, _)| &name[..end])
}

/// A name from the request, in a form that can be logged.
fn quote(name: &str) -> String {
    format!("{:?}", beginning(name))
}

/// Any JSON value in which no object has a key twice. Parsers disagree on which of the two values counts.
struct UniqueKeys;

impl<'de> Deserialize<'de> for UniqueKeys {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(Self)
    }
}

impl<'de> Visitor<'de> for UniqueKeys {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self, A::Error> {
        let mut seen = HashSet::new();
        while let Some((key, Self)) = map.next_entry::<String, Self>()? {
            if let Some(key) = seen.replace(key) {
                return Err(de::Error::custom(format!("{} is given twice", quote(&key))));
            }
        }
        Ok(self)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Self, A::Error> {
        while items.next_element::<Self>()?.is_some() {}
        Ok(self)
    }

    fn visit_str<E>(self, _: &str) -> Result<Self, E> {
        Ok(self)
    }

    fn visit_u64<E>(self, _: u64) -> Result<Self, E> {
        Ok(self)
    }

    fn visit_i64<E>(self, _: i64) -> Result<Self, E> {
        Ok(self)
    }

    fn visit_f64<E>(self, _: f64) -> Result<Self, E> {
        Ok(self)
    }

    fn visit_bool<E>(self, _: bool) -> Result<Self, E> {
        Ok(self)
    }

    fn visit_unit<E>(self) -> Result<Self, E> {
        Ok(self)
    }
}

#[cfg(test)]
mod tests;
