//! The files with which a node replaces its store. [`super::healing`] decides when.
//!
//! | path in the data directory | meaning |
//! | --- | --- |
//! | `db/refill` | an operator has asked for a refill |
//! | `db-replaced` | the old store, until the new one is verified |
//! | `db-replaced/covered` | its version vector |
//! | `healed` | its modification time is that of the last attempt |

use anyhow::Context as _;
use hongyan_config::Config;
use hongyan_core::log::Vector;
use hongyan_support::disk;
use std::{fmt, fs, io, path::PathBuf, time::Duration};

const COVERED: &str = "covered";

fn request_file(config: &Config) -> PathBuf {
    config.store_directory().join("refill")
}

fn attempt_file(config: &Config) -> PathBuf {
    config.data.join("healed")
}

/// Asks the node to replace its store with a copy from its peers.
pub(crate) fn request(config: &Config) -> io::Result<()> {
    disk::replace(&request_file(config), &[])
}

pub(super) fn is_requested(config: &Config) -> bool {
    request_file(config).exists()
}

pub(super) fn record_attempt(config: &Config) -> io::Result<()> {
    disk::replace(&attempt_file(config), &[])
}

pub(super) fn since_last_attempt(config: &Config) -> Option<Duration> {
    attempt_file(config).metadata().ok()?.modified().ok()?.elapsed().ok()
}

pub(crate) fn old_store(config: &Config) -> PathBuf {
    config.data.join("db-replaced")
}

/// Whether the node has moved its store aside, and has not verified the new one yet.
pub(in crate::node) fn is_refilling(config: &Config) -> bool {
    old_store(config).exists()
}

/// What the old store had.
pub(in crate::node) fn old_vector(config: &Config) -> anyhow::Result<Vector> {
    let path = old_store(config).join(COVERED);
    let text = fs::read_to_string(&path).ok();
    text.and_then(|text| text.parse().ok())
        .with_context(|| format!("{} is missing or damaged", path.display()))
}

/// Deletes the old store. Its vector goes last, so that this can be repeated.
pub(super) fn finish(config: &Config) -> io::Result<()> {
    for entry in fs::read_dir(old_store(config))? {
        let path = entry?.path();
        if !path.ends_with(COVERED) {
            disk::remove(&path)?;
        }
    }
    disk::remove(&old_store(config))
}

/// The error with which a node ends in order to heal, or to accept links. The caller ends its threads, calls [`Self::prepare`], and starts it again.
#[derive(Debug, Default)]
pub struct Restart {
    /// What the store has, if a verified peer has confirmed that it has all of it.
    pub(super) confirmed: Option<Vector>,
}

impl Restart {
    /// Moves the store aside if a peer has all of it.
    ///
    /// # Errors
    /// If the data directory cannot be written. The store then stays.
    pub fn prepare(&self, config: &Config) -> io::Result<()> {
        // Each request causes at most one restart.
        disk::remove(&request_file(config))?;
        let Some(vector) = &self.confirmed else { return Ok(()) };
        let store = config.store_directory();
        disk::replace(&store.join(COVERED), vector.to_string().as_bytes())?;
        fs::rename(&store, old_store(config))?;
        disk::sync(&config.data)
    }
}

impl fmt::Display for Restart {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the node has to start again")
    }
}

impl std::error::Error for Restart {}
