//! The version of the data directory's format.
//!
//! A store with an older format is upgraded when it is opened. One with a newer format is not opened. An
//! upgrade that has to rewrite rows only leaves a request, which `Embedded::rebuild` carries out once the
//! store is open. The version rises first, so that older programs never open rows that are half converted.

use crate::{error::io_error, options};
use hongyan_core::store::{Result, StoreError};
use hongyan_support::{data_directory::StoreDirectory, disk};
use std::{fs, io::ErrorKind, path::Path};

/// Name of the file with the version.
pub(crate) const FILE: &str = StoreDirectory::FORMAT;

/// This file exists until `Embedded::rebuild` has finished.
const REBUILD: &str = StoreDirectory::REBUILD;

/// Upgrades a store by one version. It must be safe to repeat, because a crash can interrupt it.
type Upgrade = fn(&Path) -> Result<()>;

/// The entry at index `n` upgrades from version `n`, so the length of the list is the current version.
const UPGRADES: &[Upgrade] = &[
    // Builds before the first release had no version. Otherwise, the format is the same.
    |_| Ok(()),
    // Format 2 adds lists and notes, and separates second rows from messages.
    request_rebuild,
    // Format 3 can contain records and amendments. Those that an older version has stored are indexed like
    // all unreadable items.
    |_| Ok(()),
    // Format 4 can contain imported messages. An older version would take them for new ones.
    |_| Ok(()),
    // Format 5 can have rows of `history` and `inbox` in redo records. An older version would not find them.
    |_| Ok(()),
    // Format 6 can contain the items and facts of feature level 4. An older version would ignore revocations
    // among them.
    |_| Ok(()),
    // Format 7 has compressed tables, which an older version cannot read.
    options::compress_new_tables,
    // Format 8 can contain the facts of feature level 5, and replacements. An older version would ignore
    // policies, admit anybody to restricted chatrooms, and show recalled texts.
    options::partition_new_indexes,
    // Format 9 can contain the facts of feature level 6. An older version would serve the files of deleted
    // messages.
    |_| Ok(()),
    // Format 10 can contain the facts of feature level 7. An older version would show what was deleted, and
    // accept a replaced secret.
    |_| Ok(()),
];

/// The version that this program writes.
pub(crate) const CURRENT: usize = UPGRADES.len();

/// The first format with redo records.
const WITH_RECORDS: usize = 5;
/// The first format whose backups have a manifest.
const WITH_MANIFESTS: usize = 7;

/// The content of [`FILE`].
pub(crate) fn content(version: usize) -> String {
    format!("{version}\n")
}

/// The store will rebuild its derived rows when it is opened next.
pub(crate) fn request_rebuild(directory: &Path) -> Result<()> {
    let path = directory.join(REBUILD);
    disk::replace(&path, &[]).map_err(io_error(&path))
}

pub(crate) fn needs_rebuild(directory: &Path) -> bool {
    directory.join(REBUILD).exists()
}

/// The rebuild has finished.
pub(crate) fn rebuilt(directory: &Path) -> Result<()> {
    let path = directory.join(REBUILD);
    fs::remove_file(&path).map_err(io_error(&path))
}

/// Fails if this program cannot open the store. Changes nothing.
pub(crate) fn check(directory: &Path) -> Result<()> {
    version(directory, UPGRADES).map(drop)
}

/// Whether the file has the version that this program writes.
pub(crate) fn is_current(directory: &Path) -> bool {
    version(directory, UPGRADES).is_ok_and(|version| version == CURRENT)
}

/// Whether the store is from a version whose backups have a manifest.
pub(crate) fn has_manifests(directory: &Path) -> Result<bool> {
    Ok(version(directory, UPGRADES)? >= WITH_MANIFESTS)
}

/// Whether `meta` can contain redo records, see [`crate::pending`].
pub(crate) fn has_records(directory: &Path) -> Result<bool> {
    Ok(version(directory, UPGRADES)? >= WITH_RECORDS)
}

/// Upgrades the store if necessary.
///
/// # Errors
/// If its format is newer than this program, or files cannot be read or written.
pub(crate) fn upgrade(directory: &Path) -> Result<()> {
    upgrade_with(directory, UPGRADES)
}

/// The version of the store. 0 without the file, as in a new store. Fails if it is newer than `upgrades`.
fn version(directory: &Path, upgrades: &[Upgrade]) -> Result<usize> {
    let path = directory.join(FILE);
    let version = match fs::read(&path) {
        Ok(text) => String::from_utf8_lossy(&text).trim().parse().map_err(|_| StoreError::Damaged {
            file: path.clone(),
            what: "it does not contain the version of the format".into(),
            advice: format!(
                "If this version of Hongyan has used the store last, write {} into the file. \
                 Otherwise restore a backup",
                upgrades.len()
            ),
        })?,
        Err(error) if error.kind() == ErrorKind::NotFound => 0,
        Err(error) => return Err(io_error(&path)(error)),
    };
    if version > upgrades.len() {
        return Err(StoreError::Newer { path: directory.into(), version, supported: upgrades.len() });
    }
    Ok(version)
}

fn upgrade_with(directory: &Path, upgrades: &[Upgrade]) -> Result<()> {
    let path = directory.join(FILE);
    let version = version(directory, upgrades)?;

    for (from, upgrade) in upgrades.iter().enumerate().skip(version) {
        upgrade(directory)?;
        disk::replace(&path, content(from + 1).as_bytes()).map_err(io_error(&path))?;
        if version > 0 {
            tracing::info!(
                version = from + 1,
                "upgrading the store. Older versions of Hongyan can no longer open it"
            );
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn old_formats_are_upgraded_step_by_step_and_newer_ones_refused() {
        let directory = tempfile::tempdir().unwrap();
        let (path, version) = (directory.path(), || fs::read_to_string(directory.path().join(FILE)).unwrap());
        upgrade(path).unwrap();
        assert_eq!(version(), "10\n");
        let second: Upgrade = |path| fs::write(path.join("second"), "").map_err(io_error(path));
        let fails: Upgrade = |_| Err(StoreError::Full);
        let later = [UPGRADES, &[second, fails]].concat();
        assert!(matches!(upgrade_with(path, &later), Err(StoreError::Full)));
        // The next attempt continues with the step that has failed.
        assert_eq!((version().as_str(), path.join("second").exists()), ("11\n", true));
        let error = upgrade(path).unwrap_err().to_string();
        assert!(
            error.contains("has format 11, but this version of Hongyan supports only formats up to 10"),
            "{error}"
        );
        assert_eq!(version(), "11\n");
    }
}
