//! What another process can learn about a store without opening it.

use hongyan_core::store::Result;
use std::{
    fs::{File, TryLockError},
    path::Path,
};

/// Checks that this program supports the format of the store in `directory`.
///
/// # Errors
/// If a newer version has written the store, or its version cannot be read.
pub fn check_format(directory: &Path) -> Result<()> {
    crate::format::check(directory)
}

/// Whether `directory` has a store that this program has yet to upgrade.
#[must_use]
pub fn is_outdated(directory: &Path) -> bool {
    exists(directory) && check_format(directory).is_ok() && !crate::format::is_current(directory)
}

/// Whether a process has opened the store in `directory`. This call holds the engine's lock for a moment. A
/// node that is starting is not harmed, because the engine tries again.
#[must_use]
pub fn is_open(directory: &Path) -> bool {
    let lock = File::open(directory.join("lock"));
    lock.is_ok_and(|file| matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock)))
}

/// Whether the store in `directory` is from a version whose backups have a manifest.
pub fn has_manifests(directory: &Path) -> Result<bool> {
    crate::format::has_manifests(directory)
}

/// Whether a store was created in `directory`, even if it is damaged.
#[must_use]
pub fn exists(directory: &Path) -> bool {
    let has_journal = crate::acknowledged::newest_journal(directory).is_ok_and(|newest| newest.is_some());
    has_journal || ["version", "keyspaces"].iter().any(|name| directory.join(name).exists())
}
