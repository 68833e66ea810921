//! Looks for damage in the embedded store while it is in use, and saves what a damaged journal had.
//!
//! The rows of a journal stay in memory until they are written to tables, so a running node can still save
//! them.

use crate::{
    Embedded, Table,
    acknowledged::{self, Found},
    check::check_copy,
    format, manifest,
};
use hongyan_backup::Damage;
use hongyan_core::store::Result;
use std::{
    collections::BTreeMap,
    fs::{File, Metadata},
    os::unix::fs::MetadataExt as _,
    path::Path,
    sync::atomic::Ordering,
};

impl Embedded {
    /// Checks everything except the content of tables, as the next start would.
    pub fn verify_structure(&self) -> Result<Vec<Damage>> {
        let snapshot = self.snapshot()?;
        let findings = check_copy(&snapshot.path)?.into_iter();
        let mut damage: Vec<_> =
            findings.map(|finding| self.in_original(&snapshot.path, finding.into())).collect();

        // A snapshot has new versions of these two files, so check the originals.
        let has_record = matches!(acknowledged::read(&self.path)?, Found::Record(_));
        let has_format = format::is_current(&self.path);
        for (name, is_intact) in [(acknowledged::FILE, has_record), (format::FILE, has_format)] {
            if !is_intact {
                let what = "it is missing or unreadable; nothing is lost".into();
                damage.push(Damage { file: self.path.join(name), what });
            }
        }
        Ok(damage)
    }

    /// Returns whether a journal seems to be deleted, cut or replaced. It reads no file. After a replacement,
    /// it commits an empty batch.
    ///
    /// * `seen`: the metadata of each journal at the previous call. This call updates it.
    pub fn probe_for_lost_journal(&self, seen: &mut BTreeMap<u64, Metadata>) -> bool {
        let expected = self.db.journal_count();
        let Ok(journals) = self.journals() else { return false };
        let with_metadata = |number| Some((number, self.journal_path(number).metadata().ok()?));
        let previous = std::mem::replace(seen, journals.into_iter().filter_map(with_metadata).collect());
        let seen_twice = || seen.iter().filter_map(|(number, now)| Some((previous.get(number)?, now)));

        let is_replaced = seen_twice().any(|(before, now)| before.ino() != now.ino());
        if is_replaced {
            // The engine still writes to the replaced file. An exact copy would pass a check until it lacks a
            // batch, so write one. If this write fails, other writes fail and report it.
            let _ = self.pad(0);
            return true;
        }

        // The engine can add or delete a journal during the listing, so use the smaller of its two counts.
        let is_deleted = seen.len() < expected.min(self.db.journal_count());
        // Compares blocks, because the length of a journal includes space that is not written yet.
        let is_cut = seen_twice().any(|(before, now)| now.blocks() < before.blocks());
        is_deleted || is_cut
    }

    /// If a journal is among the damaged files, this saves its rows from memory to tables, and begins a new
    /// journal.
    ///
    /// # Errors
    /// If that fails. The store then refuses writes, because the next start might not find them.
    pub fn rescue(&self, found: &mut [Damage]) -> Result<()> {
        let is_journal = |file: &Path| acknowledged::journal_number(file).is_some();
        if !found.iter().any(|damage| is_journal(&damage.file)) {
            return Ok(());
        }

        self.create_missing_journals();
        let flush_all =
            || self.keyspaces.iter().chain([&self.meta]).try_for_each(|keyspace| self.flush(keyspace));
        if let Err(error) = flush_all().and_then(|()| self.replace_journals()) {
            self.writer.lock().fail();
            // Save what was acknowledged in the meantime.
            flush_all()?;
            return Err(error);
        }

        for damage in found.iter_mut().filter(|damage| is_journal(&damage.file)) {
            damage.what =
                "a journal was damaged or missing. The node has saved its content from memory".into();
        }
        Ok(())
    }

    /// Creates empty files in place of deleted journals. The engine fails if it cannot delete a journal.
    fn create_missing_journals(&self) {
        let newest =
            self.writer.lock().acknowledged().journal.max(self.newest_journal.load(Ordering::Relaxed));
        if self.journals().is_ok_and(|journals| journals.len() < self.db.journal_count()) {
            for number in (0..=newest).rev().take(self.db.journal_count()) {
                // This fails for those that exist.
                let _ = File::create_new(self.journal_path(number));
            }
        }
    }

    /// The current tables, in the order of their paths.
    #[must_use]
    pub fn tables(&self) -> Vec<Table> {
        manifest::all_tables(&self.path)
    }

    /// The damage that reads and backups have met since the last call. The path is that of a directory if the
    /// file is not known.
    pub fn take_damage(&self) -> Vec<Damage> {
        self.damage.take()
    }

    /// Names the file of this store for damage in a copy of it.
    pub(crate) fn in_original(&self, copy: &Path, Damage { file, what }: Damage) -> Damage {
        Damage { file: self.path.join(file.strip_prefix(copy).unwrap_or(&file)), what }
    }
}
