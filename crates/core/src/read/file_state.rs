//! The fields of a file's record that decide whether its download link works.

use super::records;
use crate::log::Fact;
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

/// Why the link to a file has ended while its bytes still exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Cause {
    /// Its last message has ended. Only this cause can be undone, by a further message.
    Unused,
    /// One of its messages was moderated.
    Moderated,
    /// It was deleted, or has reached `files.retention`.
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
