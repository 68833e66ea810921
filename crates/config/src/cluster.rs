//! The settings that `hongyan node invite` and `hongyan node join` store in the data directory, and those
//! that nodes share.

use super::{
    Config,
    keys::{KEYS, Key, Kind},
    load::flatten,
};
use hongyan_support::{data_directory::ClusterDirectory, disk};
use std::{
    collections::BTreeMap,
    io,
    path::{Path, PathBuf},
};
use toml::Value;

/// The UDP port for links, unless the operator selects another one.
pub const DEFAULT_PORT: u16 = 7_400;

/// Nodes delete different data if these differ.
pub const MUST_BE_EQUAL: [&str; 3] = ["retention.messages", "retention.audit", "files.retention"];

/// The id of a cluster, as the setting `cluster` has it. The letter keeps it from being read as a number.
#[must_use]
pub fn id(cluster: u64) -> String {
    format!("c{cluster:016x}")
}

/// Values by the full name of their key.
pub type Settings = BTreeMap<String, Value>;

impl Key {
    /// Whether the nodes of a cluster should share this setting: it describes the service, and not a machine.
    #[must_use]
    pub fn is_shared(&self) -> bool {
        const SECTIONS: [&str; 13] = [
            "origins",
            "limits",
            "sessions",
            "replication",
            "retention",
            "groups",
            "tokens",
            "api",
            "search",
            "push",
            "files",
            "turn",
            "console",
        ];
        match self.name {
            "tls.accept_terms" | "tls.email" | "tls.acme_url" | "tls.acme_ca" | "store.key_file" => true,
            "files.reserve" | "limits.connections" => false,
            name => SECTIONS.contains(&name.split('.').next().unwrap_or(name)),
        }
    }

    /// Whether its value names a file or a directory.
    #[must_use]
    pub const fn is_path(&self) -> bool {
        matches!(self.kind, Kind::Path { .. })
    }
}

impl Config {
    /// The directory with the roster, the keys and the stored settings.
    #[must_use]
    pub fn cluster_directory(&self) -> PathBuf {
        self.data_directory().cluster().to_path_buf()
    }

    /// The shared settings, including secrets.
    #[must_use]
    pub fn shared(&self) -> Vec<(&'static Key, Value)> {
        let mut values = flatten(self);
        KEYS.iter()
            .filter(|key| key.is_shared())
            .filter_map(|key| Some((key, values.remove(key.name)?)))
            .collect()
    }

    /// The shared settings that a new node takes over: those that are neither defaults nor paths.
    #[must_use]
    pub fn inherited(&self) -> Settings {
        let defaults = flatten(&Self::default());
        let own = self
            .shared()
            .into_iter()
            .filter(|(key, value)| !key.is_path() && defaults.get(key.name) != Some(value));
        own.map(|(key, value)| (key.name.into(), value)).collect()
    }
}

/// Writes the stored settings to a directory.
///
/// * `is_local`: whether the node stays in [local mode](Config::local).
pub fn store(directory: &Path, settings: &Settings, is_local: bool) -> io::Result<()> {
    let directory = ClusterDirectory::new(directory);
    if is_local {
        disk::replace_private(&directory.local_mode(), &[])?;
    }
    let lines: Vec<_> = settings.iter().map(|(key, value)| format!("{key} = {value}\n")).collect();
    let text = format!(
        "# Written by hongyan node. The configuration file overrides these settings.\n{}",
        lines.concat()
    );
    disk::replace_private(&directory.settings(), text.as_bytes())
}

/// Whether the node with this file of stored settings stays in [local mode](Config::local).
pub(super) fn is_local(settings: &Path) -> bool {
    settings.with_file_name(ClusterDirectory::LOCAL_MODE).exists()
}

/// Whether a file of stored settings can be read, and names its node.
#[must_use]
pub fn is_valid(settings: &Path) -> bool {
    let parsed = crate::source::file(settings);
    parsed.problems.is_empty()
        && parsed.entries.iter().all(|entry| Key::find(&entry.key).is_some())
        && parsed.entries.iter().any(|entry| entry.key == "node")
}
