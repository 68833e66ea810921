//! Refuses writes while little disk space is free.
//!
//! The engine does not recover from a write that fails for lack of space, neither in the journal nor in its
//! background thread. So the space is checked before each write.
//!
//! The *reserve* is the space that should stay free (`store.reserve`). Below it, the node refuses new
//! messages before they reach the store. What it has already accepted still has to be stored, so appends may
//! use a part of the reserve.

use crate::{Embedded, error::io_error};
use hongyan_core::store::{self, Result, StoreError};
use hongyan_support::data_directory::StoreDirectory;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::{
    fs::{self, File},
    io,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    sync::atomic::{AtomicU64, Ordering},
    time::{Duration, Instant},
};

/// Size of the engine's tables and journals, in bytes.
const TABLE_BYTES: u64 = 64 << 20;

/// Name of the file that [`Embedded::probe`] writes.
const PROBE: &str = StoreDirectory::PROBE;
/// After this time without an answer to the probe or to any write, the disk counts as unresponsive.
const PROBE_TIMEOUT: Duration = Duration::from_secs(5);

/// What the space is needed for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// Data that can wait, such as summaries. It leaves the whole reserve.
    Store,
    /// Items of the log. They may use half of the reserve.
    Append,
    /// Deletion of old data. It may use three quarters of the reserve, because it frees space.
    Delete,
}

#[derive(Debug)]
pub(crate) struct Space {
    directory: PathBuf,
    reserve: AtomicU64,
    /// The last result of [`Self::free`]. `u64::MAX` before the first one.
    measured: AtomicU64,
    /// When the probe began, unless it or a write has finished since then.
    probing: Mutex<Option<Instant>>,
}

impl Space {
    pub(crate) fn new(directory: &Path, reserve: u64) -> Self {
        Self {
            directory: directory.into(),
            reserve: AtomicU64::new(reserve),
            measured: AtomicU64::new(u64::MAX),
            probing: Mutex::default(),
        }
    }

    /// Free disk space in bytes.
    pub(crate) fn free(&self) -> Result<u64> {
        let free = hongyan_support::disk::free(&self.directory).map_err(io_error(&self.directory))?;
        self.measured.store(free, Ordering::Relaxed);
        Ok(free)
    }

    /// The bytes that a write has to leave free.
    fn floor(&self, purpose: Purpose) -> u64 {
        let reserve = self.reserve.load(Ordering::Relaxed);
        match purpose {
            Purpose::Store => reserve,
            Purpose::Append => reserve / 2,
            Purpose::Delete => reserve / 4,
        }
    }

    /// What was left at the last measurement.
    pub(crate) fn left(&self) -> store::Space {
        let measured = self.measured.load(Ordering::Relaxed);
        if self.probing.lock().is_some_and(|since| since.elapsed() >= PROBE_TIMEOUT) {
            return store::Space::Unresponsive;
        }

        match measured {
            free if free >= self.floor(Purpose::Store) => store::Space::Free,
            free if free >= self.floor(Purpose::Append) => store::Space::Reserve,
            _ => store::Space::Exhausted,
        }
    }

    /// The disk has finished a write.
    pub(crate) fn responded(&self) {
        *self.probing.lock() = None;
    }

    /// Whether there is too little space for a table or a journal.
    pub(crate) fn is_exhausted(&self) -> bool {
        self.free().is_ok_and(|free| free < TABLE_BYTES)
    }

    /// Fails if too little would be free after writing `bytes`.
    pub(crate) fn check(&self, bytes: u64, purpose: Purpose) -> Result<()> {
        if self.lacking(bytes, purpose)? > 0 { Err(StoreError::Full) } else { Ok(()) }
    }

    /// The number of bytes that have to be freed before `bytes` can be written.
    pub(crate) fn lacking(&self, bytes: u64, purpose: Purpose) -> Result<u64> {
        Ok(self.floor(purpose).saturating_add(bytes).saturating_sub(self.free()?))
    }

    #[cfg(test)]
    pub(crate) fn set_reserve(&self, reserve: u64) {
        self.reserve.store(reserve, Ordering::Relaxed);
    }
}

/// Disk space in bytes, and copies of a database.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Usage {
    /// Space that the store occupies.
    pub used: u64,
    /// Free space on its disk. `None` if the disk belongs to a database server.
    pub free: Option<u64>,
    /// The standbys of the database. `None` if the store consists of files, or if the user of the database
    /// may not see them.
    pub standbys: Option<Standbys>,
}

/// The standbys that are connected to a database server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Standbys {
    /// Their number.
    pub connected: u64,
    /// How many of them have to confirm each commit.
    pub synchronous: u64,
    /// How far the slowest one is behind, in milliseconds.
    pub lag_ms: u64,
}

impl Embedded {
    /// Measures the free space for [`Store::space`](store::Store::space). Each write does this, too.
    pub fn measure(&self) -> Result<()> {
        self.space.free().map(drop)
    }

    /// Writes a small file to find out whether the disk responds.
    pub fn probe(&self) -> Result<()> {
        let path = self.path.join(PROBE);
        *self.space.probing.lock() = Some(Instant::now());
        let written = File::create(&path).and_then(|file| file.sync_all());
        self.space.responded();
        written.map_err(io_error(&path))
    }

    /// The disk space of the store. Reads the sizes of all files.
    pub fn usage(&self) -> Result<Usage> {
        Ok(Usage {
            used: used(&self.path).map_err(io_error(&self.path))?,
            free: Some(self.space.free()?),
            standbys: None,
        })
    }
}

fn used(directory: &Path) -> io::Result<u64> {
    let mut total = 0;
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        total += match entry.metadata() {
            Ok(data) if data.is_dir() => used(&entry.path())?,
            // Blocks of 512 bytes. Journals are larger than what they occupy.
            Ok(data) => data.blocks() * 512,
            // The engine has just deleted it.
            Err(error) if error.kind() == io::ErrorKind::NotFound => 0,
            Err(error) => return Err(error),
        };
    }
    Ok(total)
}

#[cfg(test)]
mod tests {
    use crate::{Embedded, Options};
    use hongyan_core::{
        model::{Kind, MessageId, Timestamp, UserId},
        read::{Position, View, conversations},
        store::{
            Batch, Space, Store, StoreError,
            conformance::{Author, user},
        },
    };

    #[test]
    fn nothing_is_written_to_a_full_disk_and_later_appends_succeed() {
        let directory = tempfile::tempdir().unwrap();
        let options = Options { reserve: 0, ..Options::default() };
        let store = Embedded::open(directory.path(), &options).unwrap();
        let message = Author::new(1).message("ann", Kind::Private, "bo", 1_000, "hi");
        let batch = Batch { at: Timestamp(1), items: vec![message], ..Batch::default() };
        store.space.set_reserve(u64::MAX);
        assert!(matches!(store.append(&batch), Err(StoreError::Full)));
        assert!(store.state().unwrap().seq == 0 && store.log(0, 9, 9, 9).unwrap().is_empty());
        store.space.set_reserve(0);
        assert_eq!(store.append(&batch).unwrap().state.seq, 1);
        drop(store);
        assert_eq!(Embedded::open(directory.path(), &options).unwrap().state().unwrap().seq, 1);
    }

    #[test]
    fn appends_use_half_of_the_reserve() {
        let directory = tempfile::tempdir().unwrap();
        let store = Embedded::open(directory.path(), &Options { reserve: 0, ..Options::default() }).unwrap();
        let (free, mut east) = (store.space.free().unwrap(), Author::new(1));
        for (reserve, space) in
            [(free / 2, Space::Free), (free / 2 * 3, Space::Reserve), (free * 3, Space::Exhausted)]
        {
            store.space.set_reserve(reserve);
            assert_eq!(store.space(), space);
            let items = vec![east.message("ann", Kind::Private, "bo", 1_000, "hi")];
            assert_eq!(store.append(&Batch { items, ..Batch::default() }).is_ok(), space != Space::Exhausted);
        }
    }

    #[test]
    fn a_disk_is_unresponsive_while_a_probe_hangs() {
        let directory = tempfile::tempdir().unwrap();
        let store = Embedded::open(directory.path(), &Options { reserve: 0, ..Options::default() }).unwrap();
        *store.space.probing.lock() = std::time::Instant::now().checked_sub(super::PROBE_TIMEOUT);
        assert_eq!(store.space(), Space::Unresponsive);
        store.probe().unwrap();
        assert_eq!(store.space(), Space::Free);
    }

    #[test]
    fn conversations_are_listed_while_the_disk_is_full() {
        let directory = tempfile::tempdir().unwrap();
        let options = Options { reserve: 0, ..Options::default() };
        let store = Embedded::open(directory.path().join("data"), &options).unwrap();
        let mut east = Author::new(1);
        // Enough rows that listing conversations tries to write a summary.
        let items = (0..2_000).map(|ms| east.message("ann", Kind::Private, "bo", 1_000 + ms, "hi")).collect();
        let state = store.append(&Batch { at: Timestamp(1), items, ..Batch::default() }).unwrap().state;
        store.space.set_reserve(u64::MAX / 2);
        let end = Position { seq: state.seq, vector: state.vector.into() };
        let view = View { store: &store, end: &end };
        let (found, _) = conversations(view, &user("bo"), MessageId::MAX, 10, 1_000).unwrap();
        assert_eq!(found.iter().map(|listed| listed.unread).collect::<Vec<_>>(), [1_000]);
        assert_eq!(store.summaries(UserId::of(&user("bo"))).unwrap().0, 0);
    }
}
