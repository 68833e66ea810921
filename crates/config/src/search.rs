//! The table `[search]` of the configuration.

use serde::{Deserialize, Serialize};

/// `[search]`: the search for messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct SearchConfig {
    /// Whether users can search their messages on this node. If not, it deletes its index.
    pub enabled: bool,
}

impl Default for SearchConfig {
    fn default() -> Self {
        Self { enabled: true }
    }
}
