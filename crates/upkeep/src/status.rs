//! What the JSON of `GET /status` says about scrubs and backups. Fields are never renamed or removed.

use serde::{Deserialize, Serialize};

/// The search for damage in the files of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScrubStatus {
    /// When the node last finished reading its whole store, in seconds since 1970.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub finished: Option<u64>,
    /// The progress of `hongyan verify`, while it runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verifying: Option<Progress>,
}

/// How much of some data was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// The bytes so far.
    pub bytes: u64,
    /// All bytes.
    pub total: u64,
}

/// The newest complete scheduled backup. Both fields are omitted until there is one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupStatus {
    /// Its time, in seconds since 1970.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<u64>,
    /// Where it is.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub directory: Option<String>,
}
