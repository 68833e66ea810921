//! The table `[backup]` of the configuration.

use crate::formats;
use serde::{Deserialize, Serialize};
use std::{path::PathBuf, time::Duration};

/// `[backup]`: scheduled backups.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct BackupConfig {
    /// The directory for the backups. It has to exist. Empty: there are none.
    pub to: PathBuf,
    /// Time between two backups, in days. 0..=36,500, 0: never.
    #[serde(with = "formats::days")]
    pub every: Duration,
    /// Number of backups that are kept. 1..=1,000.
    pub keep: usize,
}

impl BackupConfig {
    /// Whether the node makes backups by itself.
    #[must_use]
    pub fn is_on(&self) -> bool {
        !self.to.as_os_str().is_empty() && !self.every.is_zero()
    }
}

impl Default for BackupConfig {
    fn default() -> Self {
        Self { to: PathBuf::new(), every: hongyan_core::time::DAY, keep: 7 }
    }
}
