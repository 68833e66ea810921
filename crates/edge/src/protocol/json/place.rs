//! The start of a page, which a client gives as a string or as a time.

use hongyan_core::model::Timestamp;
use serde::{
    Deserialize, Deserializer,
    de::{Error, Visitor},
};
use std::{fmt, ops::Deref};

/// Where a page begins: the value of the field `before` or `after`, which is a string or a number. A number
/// sets `time`, and `text` then has its digits.
#[derive(Debug, Default)]
pub(super) struct Place {
    text: String,
    pub time: Option<Timestamp>,
}

impl Deref for Place {
    type Target = str;

    fn deref(&self) -> &str {
        &self.text
    }
}

impl<'de> Deserialize<'de> for Place {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct PlaceVisitor;
        impl Visitor<'_> for PlaceVisitor {
            type Value = Place;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a string, or a time in microseconds")
            }

            fn visit_str<E: Error>(self, text: &str) -> Result<Place, E> {
                Ok(Place { text: text.into(), time: None })
            }

            fn visit_u64<E: Error>(self, time: u64) -> Result<Place, E> {
                Ok(Place { text: time.to_string(), time: Some(Timestamp(time).min(Timestamp::MAX)) })
            }
        }
        deserializer.deserialize_any(PlaceVisitor)
    }
}
