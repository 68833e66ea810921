//! The fields of a file's record that decide whether its download link works.

use super::Cause;
use crate::{log::Fact, read::records};
use serde::{Deserialize, Serialize};

/// The state of a file or an upload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum State {
    /// Parts may be missing.
    Uploading,
    /// All bytes are stored.
    Complete,
    /// The link is dead, but the bucket may still have the bytes.
    Deleted,
}

/// When and why the link to a file has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hidden {
    /// In milliseconds since 1970.
    pub at: u64,
    /// Why.
    pub cause: Cause,
}

#[derive(Deserialize)]
struct Fields {
    state: State,
    hidden: Option<Hidden>,
}

/// Whether this value of a file's record ends its link: the file is removed, deleted or hidden.
#[must_use]
pub fn ends_link(fact: &Fact) -> bool {
    records::value(fact).is_none_or(|Fields { state, hidden }| state == State::Deleted || hidden.is_some())
}
