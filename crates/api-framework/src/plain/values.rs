//! Types of fields that only plain calls have.

use crate::{
    error::ApiError,
    objects::members,
    parameter::{Parameter, Schema},
    params::{Params, Value},
    shape::{Described, Shape},
};
use hongyan_core::{model::UserKey, read::roles::Role};
use std::sync::Arc;

/// A field that changes a stored value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change<T> {
    /// The field is omitted.
    Keep,
    /// The field is `null` or an empty text.
    Remove,
    /// The new value.
    Set(T),
}

impl<T> Change<T> {
    /// Converts the new value.
    pub fn map<U>(self, convert: impl FnOnce(T) -> U) -> Change<U> {
        match self {
            Self::Keep => Change::Keep,
            Self::Remove => Change::Remove,
            Self::Set(value) => Change::Set(convert(value)),
        }
    }

    /// The value after the change. `None` if the field is omitted.
    pub fn given(self) -> Option<Option<T>> {
        match self {
            Self::Keep => None,
            Self::Remove => Some(None),
            Self::Set(value) => Some(Some(value)),
        }
    }

    /// The value after the change, if it was `old` before.
    pub fn apply(self, old: Option<T>) -> Option<T> {
        self.given().unwrap_or(old)
    }
}

impl<T: Parameter> Parameter for Change<T> {
    const REQUIRED: bool = false;

    fn schema() -> Schema {
        Schema::Nullable(T::schema)
    }

    fn find(params: &Params<'_>, app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        if params.json(name).is_none() {
            return Ok(Some(Self::Keep));
        }
        Ok(Some(T::find(params, app, name)?.map_or(Self::Remove, Self::Set)))
    }
}

/// An object with at most `MAX` ids as its keys, sorted by id. It can be empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ById<T, const MAX: usize>(pub Vec<(UserKey, T)>);

impl<T: Parameter, const MAX: usize> Parameter for ById<T, MAX> {
    fn schema() -> Schema {
        Schema::ById(T::schema, MAX)
    }

    fn find(params: &Params<'_>, app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        let Some(json) = present(params, name) else { return Ok(None) };
        let members = members(name, json)?;
        if members.len() > MAX {
            let what = format!("has {} entries, the limit is {MAX}", members.len());
            return Err(ApiError::parameter(name, what));
        }

        let mut entries = Vec::new();
        for (id, raw) in members {
            let bad_id = |why| ApiError::parameter(name, format!("has an id that {why}"));
            let key = UserKey::new(app, &id).map_err(bad_id)?;

            let place = format!("{name}.{id}");
            let entry = Params::new(vec![(place.as_str().into(), Value::Json(raw))]);
            entries.push((key, T::read(&entry, app, &place)?));
        }
        Ok(Some(Self(entries)))
    }
}

/// A text of at most `limits.content` bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LongText(pub Arc<str>);

impl Parameter for LongText {
    fn schema() -> Schema {
        Schema::Content
    }

    fn find(params: &Params<'_>, _app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        Ok(params.short(name, params.max_content())?.map(|text| Self(text.into())))
    }
}

/// Any JSON object of at most `limits.content` bytes, as it was sent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JsonObject(pub String);

impl Parameter for JsonObject {
    fn schema() -> Schema {
        Schema::AnyObject
    }

    fn find(params: &Params<'_>, _app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        match present(params, name) {
            None => Ok(None),
            // PHP encodes an empty map as an empty list.
            Some("[]") => Ok(Some(Self("{}".into()))),
            Some(json) if json.len() > params.max_content() => {
                Err(ApiError::too_long(name, json.len(), params.max_content()))
            }
            Some(json) => Ok(Some(Self(json.into()))),
        }
    }
}

/// The JSON text of a field, unless it is omitted or `null`.
fn present<'a>(params: &Params<'a>, name: &str) -> Option<&'a str> {
    params.json(name).filter(|json| *json != "null")
}

const ROLE_WORDS: &[&str] = &[Role::Read.word(), Role::Write.word(), Role::Moderate.word()];

impl Parameter for Role {
    fn schema() -> Schema {
        Schema::Word(ROLE_WORDS)
    }

    /// An empty text is an error, not a missing value.
    fn find(params: &Params<'_>, _app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        let text = params.text(name)?;
        if text.is_none() && !params.is_empty_text(name) {
            return Ok(None);
        }

        text.as_deref().and_then(Self::from_word).map(Some).ok_or_else(|| {
            let words: Vec<_> = ROLE_WORDS.iter().map(|word| format!("{word:?}")).collect();
            ApiError::parameter(name, format!("must be one of {}", words.join(", ")))
        })
    }
}

impl Described for Role {
    const SHAPE: Shape = Shape::Text;
}
