//! Adds the store to a backup while it is in use.
//!
//! The files are taken from a *snapshot*, a directory of hard links. It has the engine's tables, which never
//! change, and its journals, which still grow.

use crate::{Embedded, acknowledged::journal_number, check::check_copy, journal, manifest};
use hongyan_backup::{Damage, Error, Result, Writer};
use hongyan_core::store::StoreError;
use hongyan_support::disk;
use std::{
    collections::HashMap,
    path::{Path, PathBuf},
};

impl Embedded {
    /// Writes the directory `name` of a backup, and checks that a node can start with it. It contains
    /// everything that was appended before the call.
    ///
    /// # Errors
    /// [`Error::Damaged`] if a file of the store is damaged. Other errors if the backup cannot be written.
    pub fn backup(&self, writer: &Writer, name: &Path) -> Result<()> {
        let failed = |error: StoreError| Error::Refused(format!("{}: {error}", self.path.display()));
        let snapshot = self.snapshot().map_err(failed)?;
        match add_files(&snapshot.path, snapshot.batch, writer, name) {
            Err(Error::Damaged(damage)) => return Err(self.record_damage(&snapshot.path, damage).into()),
            added => added?,
        }
        drop(snapshot);

        let copy = writer.directory().join(name);
        match check_copy(&copy).map_err(failed)?.into_iter().next() {
            Some(finding) => Err(self.record_damage(&copy, finding.into()).into()),
            None => Ok(()),
        }
    }

    /// Records damage that was found in a copy of the store.
    fn record_damage(&self, copy: &Path, damage: Damage) -> Damage {
        let damage = self.in_original(copy, damage);
        self.damage.record(damage.clone());
        damage
    }
}

/// Adds the files of a snapshot to the directory `top` of the backup. Journals end with `last_batch`.
fn add_files(snapshot: &Path, last_batch: u64, writer: &Writer, top: &Path) -> Result<()> {
    let sums: HashMap<_, _> =
        manifest::all_tables(snapshot).into_iter().map(|table| (table.path, table.sum)).collect();

    for file in list_files(snapshot)? {
        let name = top.join(file.strip_prefix(snapshot).unwrap_or(&file));
        if journal_number(&file).is_some() {
            copy_journal(&file, last_batch, writer, &name)?;
            continue;
        }

        // Only tables have a checksum. They never change, so the backup can *share* them, as hard links.
        let expected = sums.get(&file).copied();
        let is_shared = expected.is_some() && writer.share(&name, &file, |_, sum| Some(sum) == expected)?;
        if !is_shared {
            writer.copy(&name, &file, expected)?;
        }
    }
    Ok(())
}

/// All files below a directory.
fn list_files(directory: &Path) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    let listed = disk::walk(directory, &mut |path| {
        if path.is_file() {
            files.push(path.to_owned());
        }
        Ok(())
    });
    listed.map_err(|error| Error::Io(directory.into(), error))?;
    Ok(files)
}

/// Copies a journal up to the end of `last_batch`. A journal is never shared, because the engine truncates
/// journals when it opens a store.
fn copy_journal(file: &Path, last_batch: u64, writer: &Writer, name: &Path) -> Result<()> {
    let damage = |error| Damage { what: disk::unreadable(&error), file: file.into() };
    let mut parts = journal::Parts::open(file).map_err(damage)?;
    let mut copy = writer.begin(name)?;
    while let Some(part) = parts.next().map_err(damage)? {
        let end = journal::end_of(part, last_batch);
        copy.write(&part[..end.unwrap_or(part.len())])?;
        if end.is_some() {
            break;
        }
    }
    writer.add(copy)
}
