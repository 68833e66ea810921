//! The files of a running store at one moment, for backups and checks.
//!
//! Tables never change and journals only grow, so a snapshot consists of hard links. While they are created,
//! nothing is appended. The journals are linked first: a batch that the engine moves to a table in the
//! meantime is then in a journal and in a table, and cannot be missed. What is damaged or missing in the
//! store is so in the snapshot, too.

use crate::{
    Embedded,
    acknowledged::{self, Acknowledged, journal_name, journal_number},
    error::io_error,
    format, keyspaces, loss, manifest, repair,
};
use hongyan_core::store::Result;
use hongyan_support::data_directory::StoreDirectory;
use hongyan_support::disk::{self, absent_is_ok};
use std::{
    fs, io,
    path::{Path, PathBuf},
    sync::atomic::{AtomicU64, Ordering},
};

/// The directory of the snapshots. A start deletes it, because their links keep erased content on the disk.
pub(crate) const SNAPSHOTS: &str = StoreDirectory::SNAPSHOTS;

/// A directory of hard links. Dropping the value deletes the directory.
pub(crate) struct Snapshot<'a> {
    pub path: PathBuf,
    /// Its last batch. The newest journal can have later ones.
    pub batch: u64,
    _delays_purges: parking_lot::RecursiveRwLockReadGuard<'a, ()>,
}

impl Drop for Snapshot<'_> {
    fn drop(&mut self) {
        // The next purge or start tries again.
        let _ = disk::remove(&self.path);
    }
}

impl Embedded {
    pub(crate) fn snapshot(&self) -> Result<Snapshot<'_>> {
        static COUNT: AtomicU64 = AtomicU64::new(0);
        let path = self.path.join(SNAPSHOTS).join(COUNT.fetch_add(1, Ordering::Relaxed).to_string());
        let mut snapshot = Snapshot { path, batch: 0, _delays_purges: self.snapshots.read() };
        snapshot.batch = self.link(&snapshot.path).map_err(io_error(&snapshot.path))?;
        Ok(snapshot)
    }

    /// Links the files of the store into the directory `to`. Returns the number of the last batch.
    ///
    /// Three steps: the small files of the store; the journals and tables, while the writer is locked; and a
    /// new acknowledgement record, which names the last batch for later checks.
    fn link(&self, to: &Path) -> io::Result<u64> {
        let keyspaces: Vec<_> = keyspaces::directories(&self.path).zip(keyspaces::directories(to)).collect();
        keyspaces.iter().try_for_each(|(_, to)| disk::create_directory(&to.join("tables")))?;
        for name in ["version", repair::LOST, loss::INCOMPLETE, loss::ACCEPTED] {
            absent_is_ok(fs::hard_link(self.path.join(name), to.join(name)))?;
        }
        fs::write(to.join(format::FILE), format::content(format::CURRENT))?;

        let writer = self.writer.lock();
        let mut journals = self.journals()?;
        // The engine deletes the oldest first, so this order leaves no hole.
        journals.sort_unstable_by(|a, b| b.cmp(a));
        for name in journals.iter().copied().map(journal_name) {
            absent_is_ok(fs::hard_link(self.path.join(&name), to.join(&name)))?;
        }
        for (from, to) in &keyspaces {
            // The engine still merges tables. If it replaces the manifest, start this keyspace again.
            while !link_keyspace(from, to)? {
                disk::remove(to)?;
                disk::create_directory(&to.join("tables"))?;
            }
        }
        let record = writer.acknowledged();
        drop(writer);

        let journal = journals.into_iter().fold(record.journal, u64::max);
        fs::write(
            to.join(acknowledged::FILE),
            acknowledged::content(&Acknowledged { journal, closed: false, ..record }),
        )?;
        Ok(record.batch.number)
    }

    pub(crate) fn journal_path(&self, number: u64) -> PathBuf {
        self.path.join(journal_name(number))
    }

    /// The numbers of the journals. Also updates `newest_journal`.
    pub(crate) fn journals(&self) -> io::Result<Vec<u64>> {
        let mut numbers = Vec::new();
        for file in fs::read_dir(&self.path)? {
            numbers.extend(journal_number(&file?.path()));
        }
        self.newest_journal.fetch_max(numbers.iter().copied().max().unwrap_or(0), Ordering::Relaxed);
        Ok(numbers)
    }
}

/// Links the current manifest of a keyspace and its tables. Returns `false` if the engine has replaced the
/// manifest in the meantime.
fn link_keyspace(from: &Path, to: &Path) -> io::Result<bool> {
    let link =
        |file: &Path| absent_is_ok(fs::hard_link(file, to.join(file.strip_prefix(from).unwrap_or(file))));

    // The engine replaces `current` after it has written a manifest, and deletes old manifests and tables
    // later.
    let current = from.join("current");
    link(&current)?;
    match manifest::parsed(from) {
        Ok(manifest) => {
            link(&manifest.path)?;
            manifest.tables().try_for_each(|table| link(&table.path))?;
        }
        // Link the damaged manifest, so that a check of the snapshot finds the same damage.
        Err(bad) if bad.file != current => link(&bad.file)?,
        Err(_) => {}
    }
    Ok(fs::read(&current).ok() == fs::read(to.join("current")).ok())
}
