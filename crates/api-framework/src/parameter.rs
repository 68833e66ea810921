//! Types of parameters: how they are read and checked, and what the documentation says about them.

use super::{error::ApiError, params::Params, shape::Shape};
use hongyan_core::model::{MAX_ID, UserKey};
use std::sync::Arc;

/// Longest name of a user, in characters.
pub const MAX_USER_NAME: usize = 128;
/// Longest address of a user's picture, in characters.
pub const MAX_PORTRAIT: usize = 1_024;
/// Longest name of a group, in characters.
pub const MAX_GROUP_NAME: usize = 256;

/// A parameter.
pub trait Parameter: Sized {
    /// Whether a call without it is refused.
    const REQUIRED: bool = true;

    /// Describes its values.
    fn schema() -> Schema;

    /// Reads and checks it. `None` if it is missing.
    fn find(params: &Params<'_>, app: &str, name: &str) -> Result<Option<Self>, ApiError>;

    /// Reads and checks it. Fails if it is required and missing.
    fn read(params: &Params<'_>, app: &str, name: &str) -> Result<Self, ApiError> {
        Self::find(params, app, name)?.ok_or_else(|| ApiError::missing(name))
    }
}

/// The values of a parameter, for the documentation.
#[derive(Clone, Copy, Debug)]
pub enum Schema {
    /// Text of at most this many bytes, such as an id. A plain call also accepts a whole number for it.
    Text(usize),
    /// Text of at most this many characters.
    Characters(usize),
    /// Text of at most `limits.content` bytes.
    Content,
    /// A whole number between these two, inclusive.
    Number(u64, u64),
    /// One of these numbers.
    OneOf(&'static [i64]),
    /// Texts, by free keys.
    Map,
    /// At most this many ids of users or groups.
    Users(usize),
    /// At most this many ids, with commas between them.
    Joined(usize),
    /// At most this many texts.
    Texts(usize),
    /// A JSON object of this shape, of at most this many bytes.
    Object(Shape, usize),
    /// At most this many JSON objects of this shape.
    Objects(Shape, usize),
    /// `true` or `false`. RongCloud's calls document it as 0 or 1.
    Flag,
    /// One of these texts.
    Word(&'static [&'static str]),
    /// Such a value, or `null`, which removes the stored one.
    Nullable(fn() -> Self),
    /// A JSON object with such values for at most this many ids.
    ById(fn() -> Self, usize),
    /// Any JSON object of at most `limits.content` bytes.
    AnyObject,
}

impl Schema {
    /// Whether a value is a string in JSON.
    #[must_use]
    pub fn is_text(self) -> bool {
        match self {
            Self::Text(_) | Self::Characters(_) | Self::Content | Self::Word(_) => true,
            Self::Nullable(inner) => inner().is_text(),
            Self::Number(..)
            | Self::OneOf(_)
            | Self::Flag
            | Self::Map
            | Self::Users(_)
            | Self::Joined(_)
            | Self::Texts(_)
            | Self::Object(..)
            | Self::Objects(..)
            | Self::ById(..)
            | Self::AnyObject => false,
        }
    }

    /// Whether a value is an object or a list of objects.
    pub(super) fn has_objects(self) -> bool {
        match self {
            Self::Map | Self::Object(..) | Self::Objects(..) | Self::ById(..) | Self::AnyObject => true,
            Self::Nullable(inner) => inner().has_objects(),
            Self::Text(_)
            | Self::Characters(_)
            | Self::Content
            | Self::Number(..)
            | Self::OneOf(_)
            | Self::Flag
            | Self::Word(_)
            | Self::Users(_)
            | Self::Joined(_)
            | Self::Texts(_) => false,
        }
    }
}

impl<T: Parameter> Parameter for Option<T> {
    const REQUIRED: bool = false;

    fn schema() -> Schema {
        T::schema()
    }

    fn find(params: &Params<'_>, app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        T::find(params, app, name).map(Some)
    }
}

/// An optional parameter that restricts a call, for example to some members of a group. Without it, the call
/// applies to everybody. So unlike with `Option`, an empty or misspelled field is an error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Only<T>(pub Option<T>);

impl<T: Parameter> Parameter for Only<T> {
    const REQUIRED: bool = false;

    fn schema() -> Schema {
        T::schema()
    }

    fn find(params: &Params<'_>, app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        let value = T::find(params, app, name)?;
        if value.is_none() {
            params.absent(name)?;
        }
        Ok(Some(Self(value)))
    }
}

impl Parameter for UserKey {
    fn schema() -> Schema {
        Schema::Text(MAX_ID)
    }

    fn find(params: &Params<'_>, app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        let id = params.text(name)?;
        id.map(|id| Self::new(app, &id).map_err(|why| ApiError::bad_id(name, why))).transpose()
    }
}

/// At most `MAX` users, without duplicates. Duplicates in the request count towards the limit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Users<const MAX: usize>(pub Vec<UserKey>);

impl<const MAX: usize> Parameter for Users<MAX> {
    fn schema() -> Schema {
        Schema::Users(MAX)
    }

    fn find(params: &Params<'_>, app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        if params.list(name, MAX)?.is_empty() {
            return Ok(None);
        }
        let ids = params.ids(name, MAX)?;
        let users = ids.iter().map(|id| UserKey::new(app, id).map_err(|why| ApiError::bad_id(name, why)));
        users.collect::<Result<_, _>>().map(Self).map(Some)
    }
}

/// A text of at most `MAX` characters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Text<const MAX: usize>(pub Arc<str>);

impl<const MAX: usize> Parameter for Text<MAX> {
    fn schema() -> Schema {
        Schema::Characters(MAX)
    }

    fn find(params: &Params<'_>, _app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        params.document(name)?.map(|text| Self::check(name, &text)).transpose()
    }
}

impl<const MAX: usize> Text<MAX> {
    /// Checks the length of a text in the parameter `name`.
    pub fn check(name: &str, text: &str) -> Result<Self, ApiError> {
        match text.chars().count() {
            len if len > MAX => Err(ApiError::too_many_characters(name, len, MAX)),
            _ => Ok(Self(text.into())),
        }
    }
}

/// A whole number from `MIN` to `MAX`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Number<const MIN: u64, const MAX: u64>(pub u64);

impl<const MIN: u64, const MAX: u64> Parameter for Number<MIN, MAX> {
    fn schema() -> Schema {
        Schema::Number(MIN, MAX)
    }

    fn find(params: &Params<'_>, _app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        Ok(params.number(name, MIN..=MAX)?.map(Self))
    }
}

impl Parameter for bool {
    fn schema() -> Schema {
        Schema::Flag
    }

    fn find(params: &Params<'_>, _app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        params.flag(name)
    }
}
