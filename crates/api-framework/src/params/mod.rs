//! The fields of a call, independent of their encoding.
//!
//! Empty texts and `null` count as missing. Unknown fields are ignored. A list is a repeated `name`, `name[]`
//! or `name[0]`, or a JSON list. A single value counts as a list with one item, and a list with one item
//! counts as a single value.
//!
//! Invariant: no value of a known field is silently dropped. A value that cannot be used is an error.

use super::error::{ApiError, Code};
use hongyan_core::model::{UserKey, check_id};
use serde_json::value::RawValue;
use std::{
    borrow::Cow,
    collections::{BTreeMap, HashMap, HashSet},
    ops::RangeInclusive,
    sync::Arc,
};

/// The default of `limits.content`.
pub const MAX_CONTENT: usize = 128 * 1024;

/// A name and its value.
pub type Field<'a> = (Cow<'a, str>, Value<'a>);

/// A value of the body.
#[derive(Clone, Debug)]
pub enum Value<'a> {
    /// From a form.
    Text(Cow<'a, str>),
    /// From JSON.
    Json(&'a RawValue),
    /// From a form, but not valid in its character set.
    NotUtf8,
}

/// The fields, in their order.
#[derive(Clone, Debug, Default)]
pub struct Params<'a> {
    fields: Vec<Field<'a>>,
    /// Whether the request had neither a query nor a body.
    blank: bool,
    /// The largest content of a message, in bytes. `None`: [`MAX_CONTENT`].
    max_content: Option<usize>,
}

impl<'a> Params<'a> {
    /// The fields of a body.
    #[must_use]
    pub const fn new(fields: Vec<Field<'a>>) -> Self {
        Self { fields, blank: false, max_content: None }
    }

    /// The fields of an empty body.
    #[must_use]
    pub(crate) const fn blank() -> Self {
        Self { fields: Vec::new(), blank: true, max_content: None }
    }

    /// Sets the largest content of a message, in bytes.
    pub fn with_max_content(self, bytes: usize) -> Self {
        Self { max_content: Some(bytes), ..self }
    }

    /// The largest content of a message, in bytes.
    pub fn max_content(&self) -> usize {
        self.max_content.unwrap_or(MAX_CONTENT)
    }

    /// Whether the body was empty.
    #[must_use]
    pub const fn is_blank(&self) -> bool {
        self.blank
    }

    /// The values of the fields `name`, `name[]`, `name[0]` and `name.0`, with any index.
    ///
    /// Fails for a field such as `name[a][b]` or `name%5B0%5D`, whose value would otherwise be dropped.
    fn values(&self, name: &str) -> Result<Vec<&Value<'a>>, ApiError> {
        let mut values = Vec::new();
        for (field, value) in &self.fields {
            let Some(rest) = field.strip_prefix(name) else { continue };
            let index = bracketed(rest).or_else(|| rest.strip_prefix('.'));
            if rest.is_empty() || index.is_some_and(is_index) {
                values.push(value);
            } else if rest.starts_with(['[', '%']) {
                let what = format!(
                    "has nested or escaped brackets. Write {name}= or {name}[0]=, and objects as JSON text"
                );
                return Err(ApiError::parameter(name, what));
            }
        }
        Ok(values)
    }

    /// The JSON text of the field with exactly this name.
    pub(crate) fn json(&self, name: &str) -> Option<&'a str> {
        self.fields.iter().find_map(|(field, value)| match *value {
            Value::Json(raw) if field == name => Some(raw.get()),
            Value::Json(_) | Value::Text(_) | Value::NotUtf8 => None,
        })
    }

    /// Whether a parameter is given as a JSON list.
    #[must_use]
    pub fn is_list(&self, name: &str) -> bool {
        self.values(name).unwrap_or_default().iter().any(|value| match value {
            Value::Text(text) => is_json_list(text),
            Value::Json(raw) => raw.get().starts_with('['),
            Value::NotUtf8 => false,
        })
    }

    /// Whether a parameter is given as an empty text.
    #[must_use]
    pub fn is_empty_text(&self, name: &str) -> bool {
        self.values(name).unwrap_or_default().iter().any(|value| match value {
            Value::Text(text) => text.is_empty(),
            Value::Json(raw) => raw.get() == r#""""#,
            Value::NotUtf8 => false,
        })
    }

    /// Checks that a parameter was left out on purpose. It is for parameters whose absence has a wide effect,
    /// such as sending a message to all members.
    ///
    /// # Errors
    /// If it is there, even without a value, or if a field looks like a misspelling of it. JSON's `null`
    /// counts as absent.
    pub fn absent(&self, name: &str) -> Result<(), ApiError> {
        let is_null = |value: &Value<'_>| matches!(value, Value::Json(raw) if raw.get() == "null");
        if !self.values(name)?.into_iter().all(is_null) {
            return Err(ApiError::parameter(name, "is empty. Give it a value, or omit it"));
        }
        self.check_spelling(name)
    }

    /// Fails if the name of a field differs from `name` only in case, punctuation, digits, or the suffix `s`
    /// or `list`.
    pub fn check_spelling(&self, name: &str) -> Result<(), ApiError> {
        let letters = |text: &str| -> String {
            text.chars().filter(char::is_ascii_alphabetic).map(|c| c.to_ascii_lowercase()).collect()
        };
        let wanted = letters(name);
        let is_similar = |stem: &str| {
            stem != name && matches!(letters(stem).strip_prefix(&wanted), Some("" | "s" | "list"))
        };
        if self.fields.iter().filter_map(|(field, _)| field.split('[').next()).any(is_similar) {
            return Err(ApiError::parameter(
                name,
                "is missing, but a field has a similar name. Check its spelling",
            ));
        }
        Ok(())
    }

    /// The text with this name. JSON numbers and booleans are returned as text.
    ///
    /// # Errors
    /// If it is not a valid text, or has several different values.
    pub fn text(&self, name: &str) -> Result<Option<Cow<'_, str>>, ApiError> {
        let mut items = Vec::new();
        for value in self.values(name)? {
            value.add_items(name, &mut items)?;
        }
        single(name, items)
    }

    /// Like [`Self::text`], for a text that may be JSON. In a JSON body, it can be written as an object
    /// instead of a string.
    ///
    /// # Errors
    /// If it is not a valid text, or has several different values.
    pub fn document(&self, name: &str) -> Result<Option<Cow<'_, str>>, ApiError> {
        let mut items = Vec::new();
        for value in self.values(name)? {
            match value {
                Value::Json(raw) if is_document(raw.get()) => items.push(raw.get().into()),
                value => value.add_items(name, &mut items)?,
            }
        }
        single(name, items)
    }

    /// A required text.
    pub fn required(&self, name: &str) -> Result<Cow<'_, str>, ApiError> {
        self.document(name)?.ok_or_else(|| ApiError::missing(name))
    }

    /// A text of at most `max` bytes.
    pub fn short(&self, name: &str, max: usize) -> Result<Option<Cow<'_, str>>, ApiError> {
        let text = self.text(name)?;
        match &text {
            Some(text) if text.len() > max => Err(ApiError::too_long(name, text.len(), max)),
            _ => Ok(text),
        }
    }

    /// All texts with this name. A field of a form can contain a JSON list.
    pub fn list(&self, name: &str, max: usize) -> Result<Vec<Cow<'_, str>>, ApiError> {
        let mut items = Vec::new();
        for value in self.values(name)? {
            match value {
                Value::Text(text) if is_json_list(text) => {
                    add_json(name, text, &mut items)?;
                }
                value => value.add_items(name, &mut items)?,
            }
        }
        if items.len() > max {
            let what = format!("is given {} times, the limit is {max}", items.len());
            return Err(ApiError::parameter(name, what));
        }
        Ok(items)
    }

    /// The items of a list in which positions matter. Empty ones are `None`. Objects are JSON text.
    ///
    /// # Errors
    /// If there are more than `max`, or one is a list or not a valid text.
    pub fn items(&self, name: &str, max: usize) -> Result<Vec<Option<Cow<'_, str>>>, ApiError> {
        let mut items = Vec::new();
        for value in self.values(name)? {
            let json = match value {
                Value::Json(raw) if matches!(raw.get(), "null" | r#""""#) => continue,
                Value::Json(raw) => raw.get(),
                Value::Text(text) if is_json_list(text) => &**text,
                Value::Text(text) => {
                    items.push((!text.is_empty()).then_some(Cow::Borrowed(&**text)));
                    continue;
                }
                Value::NotUtf8 => return Err(ApiError::not_text(name)),
            };
            for item in elements(json).unwrap_or_else(|| vec![json]) {
                // PHP encodes an empty map as an empty list.
                if item.starts_with('[') && item != "[]" {
                    return Err(ApiError::parameter(name, "contains a nested list"));
                }
                items.push(scalar(name, item)?);
            }
        }
        if items.len() > max {
            return Err(ApiError::parameter(name, format!("has {} items, the limit is {max}", items.len())));
        }
        Ok(items)
    }

    /// The pairs of a map: `name[key]=value`, or a JSON object. The key is everything between the first `[`
    /// and the last `]`. Values can be empty.
    ///
    /// # Errors
    /// If a value is not a valid text, a key has several values, or the field is not a map.
    pub fn map(&self, name: &str) -> Result<Vec<(String, String)>, ApiError> {
        let mut pairs = Vec::new();
        for (field, value) in &self.fields {
            let Some(rest) = field.strip_prefix(name) else { continue };

            if rest.is_empty() {
                pairs.extend(object_pairs(name, &value.whole_text(name)?)?);
            } else if rest.starts_with(['[', '%']) {
                let text = value.whole_text(name)?;
                let key = bracketed(rest).filter(|key| !key.is_empty() && !key.contains("]["));
                let key = key.ok_or_else(|| not_a_map(name))?;
                pairs.push((key.to_owned(), text.into_owned()));
            }
        }

        without_duplicates(name, &pairs)
    }

    /// A whole number.
    pub fn number(&self, name: &str, range: RangeInclusive<u64>) -> Result<Option<u64>, ApiError> {
        let Some(text) = self.text(name)? else {
            return Ok(None);
        };
        match text.trim().parse() {
            Ok(number) if range.contains(&number) => Ok(Some(number)),
            _ => {
                let what = format!("must be a whole number from {} to {}", range.start(), range.end());
                Err(ApiError::parameter(name, what))
            }
        }
    }

    /// `1` or `true`, `0` or `false`. The texts `undefined`, `null` and `None`, which some scripts send for
    /// missing values, count as missing.
    ///
    /// # Errors
    /// If it is something else.
    pub fn flag(&self, name: &str) -> Result<Option<bool>, ApiError> {
        match self.text(name)?.map(|text| text.trim().to_ascii_lowercase()).as_deref() {
            None | Some("undefined" | "null" | "none") => Ok(None),
            Some("1" | "true") => Ok(Some(true)),
            Some("0" | "false") => Ok(Some(false)),
            Some(_) => Err(ApiError::parameter(name, "must be 0 or 1")),
        }
    }

    /// A required id.
    pub fn id(&self, name: &str) -> Result<Arc<str>, ApiError> {
        let id = self.text(name)?.unwrap_or_default();
        check_id(&id).map_err(|why| ApiError::bad_id(name, why))?;
        Ok(id.into())
    }

    /// A required user id of `app`.
    pub fn user(&self, app: &str, name: &str) -> Result<UserKey, ApiError> {
        UserKey::new(app, &self.id(name)?).map_err(|why| ApiError::bad_id(name, why))
    }

    /// One to `max` ids in their order, without duplicates. Duplicates count towards the limit.
    pub fn ids(&self, name: &str, max: usize) -> Result<Vec<Arc<str>>, ApiError> {
        let given = self.list(name, max)?;
        if given.is_empty() {
            return Err(ApiError::missing(name));
        }
        let mut seen = HashSet::new();
        let mut ids = Vec::with_capacity(given.len());
        for id in &given {
            check_id(id).map_err(|why| ApiError::bad_id(name, why))?;
            if seen.insert(&**id) {
                ids.push(Arc::from(&**id));
            }
        }
        Ok(ids)
    }
}

impl Value<'_> {
    /// This value as one text, even if it is a JSON list. `null` is an empty text.
    fn whole_text(&self, name: &str) -> Result<Cow<'_, str>, ApiError> {
        match self {
            Self::Text(text) => Ok(Cow::Borrowed(&**text)),
            Self::Json(raw) => Ok(scalar(name, raw.get())?.unwrap_or_default()),
            Self::NotUtf8 => Err(ApiError::not_text(name)),
        }
    }

    /// Adds this value, or its items if it is a JSON list.
    fn add_items<'a>(&'a self, name: &str, items: &mut Vec<Cow<'a, str>>) -> Result<(), ApiError> {
        match self {
            Self::Text(text) => items.extend((!text.is_empty()).then_some(Cow::Borrowed(&**text))),
            Self::Json(raw) => add_json(name, raw.get(), items)?,
            Self::NotUtf8 => return Err(ApiError::not_text(name)),
        }
        Ok(())
    }
}

fn not_a_map(name: &str) -> ApiError {
    ApiError::parameter(name, format!("must be {name}[KEY]=VALUE, or a JSON object"))
}

/// The keys and values of a JSON object in the parameter `name`.
fn object_pairs(name: &str, json: &str) -> Result<Vec<(String, String)>, ApiError> {
    // PHP encodes an empty map as an empty list.
    if matches!(json, "" | "[]") {
        return Ok(Vec::new());
    }

    let object: BTreeMap<String, &RawValue> = serde_json::from_str(json).map_err(|_| not_a_map(name))?;
    let mut pairs = Vec::new();
    for (key, raw) in object {
        pairs.push((key, scalar(name, raw.get())?.unwrap_or_default().into_owned()));
    }
    Ok(pairs)
}

/// Keeps the first pair of each key. Fails if a later one has another value.
fn without_duplicates(name: &str, pairs: &[(String, String)]) -> Result<Vec<(String, String)>, ApiError> {
    let mut seen = HashMap::new();
    let mut unique = Vec::new();
    for (key, value) in pairs {
        match seen.insert(key, value) {
            None => unique.push((key.clone(), value.clone())),
            Some(earlier) if earlier == value => {}
            Some(_) => return Err(ApiError::parameter(name, "has a key with several different values")),
        }
    }
    Ok(unique)
}

/// Adds the texts of a JSON list, or a single JSON value.
fn add_json<'a>(name: &str, json: &'a str, items: &mut Vec<Cow<'a, str>>) -> Result<(), ApiError> {
    for item in elements(json).unwrap_or_else(|| vec![json]) {
        if is_nested(item) {
            return Err(ApiError::parameter(name, "contains an object or a nested list instead of a text"));
        }
        items.extend(scalar(name, item)?);
    }
    Ok(())
}

/// The items of a JSON list. PHP encodes a list with gaps as an object whose keys are the indexes.
fn elements(json: &str) -> Option<Vec<&str>> {
    let items: Vec<&RawValue> = if json.starts_with('{') {
        let by_index: BTreeMap<u64, &RawValue> = serde_json::from_str(json).ok()?;
        by_index.into_values().collect()
    } else {
        serde_json::from_str(json).ok()?
    };
    Some(items.into_iter().map(RawValue::get).collect())
}

fn is_json_list(text: &str) -> bool {
    text.starts_with('[') && elements(text).is_some()
}

fn is_nested(json: &str) -> bool {
    json.starts_with(['{', '['])
}

/// Whether a JSON value is more than a text or a list of texts.
fn is_document(json: &str) -> bool {
    json.starts_with('{') || elements(json).is_some_and(|items| items.into_iter().any(is_nested))
}

/// The one value of a parameter, which may be repeated.
fn single<'a>(name: &str, mut items: Vec<Cow<'a, str>>) -> Result<Option<Cow<'a, str>>, ApiError> {
    items.dedup();
    if items.len() > 1 {
        return Err(ApiError::parameter(name, "is given several times with different values, but takes one"));
    }
    Ok(items.pop())
}

/// A JSON value as text: a string without its quotation marks, and any other value as it is written. `None`
/// for `null` and the empty string, which count as missing.
fn scalar<'a>(name: &str, raw: &'a str) -> Result<Option<Cow<'a, str>>, ApiError> {
    let text = match raw.as_bytes().first() {
        Some(b'"') => unquote(name, raw)?,
        // `null`
        Some(b'n') => return Ok(None),
        _ => Cow::Borrowed(raw),
    };
    Ok((!text.is_empty()).then_some(text))
}

/// The text of a JSON string. Only one with escapes is copied.
fn unquote<'a>(name: &str, quoted: &'a str) -> Result<Cow<'a, str>, ApiError> {
    let inner = &quoted[1..quoted.len() - 1];
    if !inner.contains('\\') {
        return Ok(Cow::Borrowed(inner));
    }

    let not_unicode = |_| ApiError::new(Code::Parameter, format!("{name} is not Unicode text."));
    serde_json::from_str(quoted).map(Cow::Owned).map_err(not_unicode)
}

/// `key` of `[key]`.
fn bracketed(text: &str) -> Option<&str> {
    text.strip_prefix('[')?.strip_suffix(']')
}

/// Whether the text between brackets is a list index: empty, or a number.
fn is_index(key: &str) -> bool {
    key.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests;
