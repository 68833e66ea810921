//! What the masks of an app look for (`docs/masking.md`).

use serde::{Deserialize, Serialize};

/// A kind of text that an app can mask or refuse.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum MaskKind {
    /// A phone number.
    Phone,
    /// An email address.
    Email,
    /// A web address.
    Link,
    /// A match of one of the app's own patterns.
    Pattern,
}

impl MaskKind {
    /// All kinds.
    pub const ALL: [Self; 4] = [Self::Phone, Self::Email, Self::Link, Self::Pattern];

    /// Its name in the app's setting and in frames.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Phone => "phone",
            Self::Email => "email",
            Self::Link => "link",
            Self::Pattern => "pattern",
        }
    }

    /// The word of the error that refuses a text with it.
    #[must_use]
    pub const fn code(self) -> &'static str {
        match self {
            Self::Phone => "contains_phone",
            Self::Email => "contains_email",
            Self::Link => "contains_link",
            Self::Pattern => "contains_pattern",
        }
    }
}
