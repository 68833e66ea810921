//! Explains engine errors about damaged data. The engine does not name the damaged file, so this module
//! searches for it.

use crate::{
    Embedded, Options,
    check::Finding,
    codec::Malformed,
    embedded::malformed,
    error::{engine_error, io_error, write_error},
    manifest::{self, BadFile},
};
use fjall::{Database, Keyspace};
use hongyan_core::store::{Result, StoreError};
use hongyan_support::{disk, pace::Pace};
use parking_lot::Mutex;
use std::{
    collections::BTreeMap,
    panic::AssertUnwindSafe,
    path::{Path, PathBuf},
    sync::atomic::{AtomicBool, Ordering::Relaxed},
};

/// Opens the engine. It panics on some damaged files, which results in an error here.
pub(crate) fn open_engine(path: &Path, options: &Options) -> Result<Database> {
    // The engine creates its lock file only for a new database.
    let lock = path.join("lock");
    std::fs::OpenOptions::new().append(true).create(true).open(&lock).map_err(io_error(&lock))?;

    let open = AssertUnwindSafe(|| options.builder(path).open());
    match std::panic::catch_unwind(open) {
        Ok(opened) => opened.map_err(|error| explain(path, error)),
        Err(_) => Err(name_damage(path, "the engine panicked while opening the store")),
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
    name_damage(path, &error.to_string())
}

/// The error that names the first damaged table, or else `what` the engine has reported.
fn name_damage(path: &Path, what: &str) -> StoreError {
    match damaged_tables(path).first() {
        Some(finding) => finding.error(),
        None => unknown(path, what),
    }
}

/// The error for damage that is in no table.
fn unknown(path: &Path, what: &str) -> StoreError {
    StoreError::Damaged {
        file: path.into(),
        what: format!("{what}, but the checksums of all tables are correct"),
        advice: "Restart the node. If the error persists, restore a backup and report this".into(),
    }
}

/// Reads all tables of all keyspaces and returns the damaged ones.
pub(crate) fn damaged_tables(path: &Path) -> Vec<Finding> {
    let damage = |table: &manifest::Table| {
        let bad = table.verify(&Pace::default()).ok()??;
        Some(Finding::in_keyspace(bad, table.directory()))
    };
    manifest::all_tables(path).iter().filter_map(damage).collect()
}

/// The damage that an open store has met.
#[derive(Default)]
pub(crate) struct Damage {
    /// The damaged table that the last search has found. Later errors name it without another search.
    table: Mutex<Option<Finding>>,
    /// What is wrong with each file, until [`Embedded::take_damage`] fetches it.
    untaken: Mutex<BTreeMap<PathBuf, String>>,
    was_met: AtomicBool,
}

impl Damage {
    pub(crate) fn record(&self, BadFile { file, what }: BadFile) {
        self.untaken.lock().insert(file, what);
        self.was_met.store(true, Relaxed);
    }

    pub(crate) fn was_met(&self) -> bool {
        self.was_met.load(Relaxed)
    }

    pub(crate) fn take(&self) -> Vec<BadFile> {
        std::mem::take(&mut *self.untaken.lock())
            .into_iter()
            .map(|(file, what)| BadFile { file, what })
            .collect()
    }

    /// Records the error if it is about damage, and returns it.
    fn recorded(&self, error: StoreError) -> StoreError {
        if let StoreError::Damaged { file, what, .. } = error.clone() {
            self.record(BadFile { file, what });
        }
        error
    }
}

impl Embedded {
    /// Converts the error of a row that cannot be decoded.
    pub(crate) fn malformed(&self, keyspace: &Keyspace, error: Malformed) -> StoreError {
        self.damage.recorded(malformed(keyspace, error))
    }

    /// Converts an engine error from reading. The first error about damaged data reads all tables to find the
    /// damaged file. Concurrent errors do not wait for this.
    pub(crate) fn read_error(&self, error: fjall::Error) -> StoreError {
        if !is_damage(&error) {
            self.record_failed_read(&error);
            return engine_error(&self.path, error);
        }

        let Some(mut known) = self.damage.table.try_lock() else {
            return StoreError::Damaged {
                file: self.path.clone(),
                what: error.to_string(),
                advice: "The node is looking for the damaged file and will name it in the next error".into(),
            };
        };
        // Search again if the table that was found earlier is no longer part of the store.
        let is_current = |finding: &Finding| self.tables().iter().any(|table| table.path == finding.file);
        if !known.as_ref().is_some_and(is_current) {
            *known = damaged_tables(&self.path).into_iter().next();
        }

        let explained = match &*known {
            Some(finding) => finding.error(),
            None => unknown(&self.path, &error.to_string()),
        };
        self.damage.recorded(explained)
    }

    /// Records an I/O error as damage of an unknown file, unless the error will pass.
    fn record_failed_read(&self, error: &fjall::Error) {
        if let fjall::Error::Io(error) | fjall::Error::Storage(fjall::LsmError::Io(error)) = error
            && !disk::is_passing(error)
        {
            let what = format!("a read has failed: {error}");
            self.damage.record(BadFile { file: self.path.clone(), what });
        }
    }

    /// Converts the error of an operation that writes tables and reads those that it merges, such as an
    /// ingestion (see [`crate::pending`]).
    pub(crate) fn ingestion_error(&self, error: fjall::Error) -> StoreError {
        if is_damage(&error) { self.read_error(error) } else { self.write_error(error) }
    }

    /// Converts an engine error from writing.
    pub(crate) fn write_error(&self, error: fjall::Error) -> StoreError {
        // A merge in the background fails at a damaged table, and the engine does not say so.
        if matches!(error, fjall::Error::Poisoned)
            && !self.space.is_exhausted()
            && let Some(finding) = damaged_tables(&self.path).first()
        {
            return self.damage.recorded(finding.error());
        }
        write_error(&self.path, error, self.space.is_exhausted())
    }
}
