//! Explains engine errors about damaged data. The engine does not name the damaged file, so this module searches for it.

use crate::{
    Embedded, Options,
    check::{Finding, Fix, is_list},
    error::{engine_error, io_error, write_error},
    manifest::{self, BadFile},
};
use fjall::Database;
use hongyan_core::store::{Result, StoreError};
use parking_lot::Mutex;
use std::{
    panic::AssertUnwindSafe,
    path::{Path, PathBuf},
};

/// Opens the engine. It panics on some damaged files, which results in an error here.
pub(crate) fn open_engine(path: &Path, options: &Options) -> Result<Database> {
    // The engine creates its lock file only for a new database.
    let lock = path.join("lock");
    std::fs::OpenOptions::new().append(true).create(true).open(&lock).map_err(io_error(&lock))?;
    let open = AssertUnwindSafe(|| options.builder(path).open());
    match std::panic::catch_unwind(open) {
        Ok(opened) => opened.map_err(|error| explain(path, error)),
        Err(_) => Err(damaged_tables(path)
            .first()
            .map_or_else(|| unknown(path, "the engine panicked while opening the store"), Finding::error)),
    }
}

/// Whether the error is about the content of files.
fn is_damage(error: &fjall::Error) -> bool {
    use fjall::{Error, LsmError};
    match error {
        Error::Io(error) | Error::Storage(LsmError::Io(error)) => {
            matches!(error.kind(), std::io::ErrorKind::UnexpectedEof | std::io::ErrorKind::NotFound)
        }
        Error::Locked | Error::KeyspaceDeleted | Error::Poisoned => false,
        _ => true,
    }
}

/// Converts an engine error from opening or reading. If data is damaged, searches for the damaged file.
pub(crate) fn explain(path: &Path, error: fjall::Error) -> StoreError {
    if !is_damage(&error) {
        return engine_error(path, error);
    }
    damaged_tables(path).first().map_or_else(|| unknown(path, &error.to_string()), Finding::error)
}

fn unknown(path: &Path, what: &str) -> StoreError {
    StoreError::Damaged {
        file: path.into(),
        what: format!("{what}, but the checksums of all tables are correct"),
        advice: "Restart the node. If the error persists, restore a backup and report this".into(),
    }
}

/// Reads all tables of all keyspaces and returns the damaged ones.
pub(crate) fn damaged_tables(path: &Path) -> Vec<Finding> {
    let mut found = Vec::new();
    let Ok(directories) = std::fs::read_dir(path.join("keyspaces")) else {
        return found;
    };
    let mut directories: Vec<PathBuf> = directories.flatten().map(|entry| entry.path()).collect();
    directories.sort();
    for directory in directories {
        let Ok(manifest) = manifest::manifest(&directory) else {
            continue;
        };
        for BadFile { file, what } in manifest.damaged() {
            // The engine may have merged and deleted it in the meantime.
            let exists = manifest::manifest(&directory)
                .is_ok_and(|manifest| manifest.tables().any(|table| table.path == file));
            let id = file.file_name().and_then(|id| id.to_str()?.parse().ok());
            if let (true, Some(id)) = (exists, id) {
                let directory = directory.clone();
                let (fix, lost) = if is_list(&directory) {
                    (
                        Fix::Keyspace { directory },
                        "nothing, because the engine's list of keyspaces can be restored",
                    )
                } else {
                    (Fix::Table { directory, id }, "the content of this table")
                };
                found.push(Finding { file, what: format!("{what}; lost: {lost}"), lost: None, fix });
            }
        }
    }
    found
}

/// The damaged table that an open store has found.
#[derive(Default)]
pub(crate) struct Damage(Mutex<Option<Finding>>);

impl Embedded {
    /// Converts an engine error from reading. The first error about damaged data reads all tables to find the damaged file.
    /// Concurrent errors do not wait for this.
    pub(crate) fn read_error(&self, error: fjall::Error) -> StoreError {
        if !is_damage(&error) {
            return engine_error(&self.path, error);
        }
        let Some(mut known) = self.damage.0.try_lock() else {
            return StoreError::Damaged {
                file: self.path.clone(),
                what: error.to_string(),
                advice: "The node is looking for the damaged file and will name it in the next error".into(),
            };
        };
        if known.is_none() {
            *known = damaged_tables(&self.path).into_iter().next();
        }
        known.as_ref().map_or_else(|| unknown(&self.path, &error.to_string()), Finding::error)
    }

    /// Converts the error of an ingestion. It writes tables, and reads those that it merges.
    pub(crate) fn ingestion_error(&self, error: fjall::Error) -> StoreError {
        if is_damage(&error) { self.read_error(error) } else { self.write_error(error) }
    }

    /// Converts an engine error from writing.
    pub(crate) fn write_error(&self, error: fjall::Error) -> StoreError {
        write_error(&self.path, error, self.space.is_exhausted())
    }
}
