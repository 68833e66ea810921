//! The acknowledgement record: the last batch that was acknowledged, in a file of its own.
//!
//! The engine, fjall, writes each batch to a journal. When the engine opens a journal with an unreadable end,
//! it silently truncates that end. Such an end is normal after a crash if it was never acknowledged. But a
//! damaged page looks the same, and acknowledged batches may follow it. Therefore the number of each batch is
//! written to this file after its fdatasync, and compared when the store is opened.
//!
//! The file has two slots in different disk blocks. They are written in turn, each with a checksum, so a torn
//! write leaves the previous slot intact. `pwrite` is called after every batch, fdatasync only every two
//! seconds and on closing:
//!
//! * After the process was killed, the record is exact, because the kernel still has every write.
//! * After a power failure, it may be two seconds old and name an earlier batch than the last acknowledged
//!   one. This hides a loss only if the disk lost synced bytes at the very end of the journal. Damage further
//!   inside is found without the record, because later batches follow it.
//!
//! The file is locked while the store is open, so that no other process can start the engine.

use crate::codec::{BatchId, KEYSPACES, LastBatches};
use crate::error::io_error;
use hongyan_core::{
    model::Timestamp,
    store::{Result, StoreError},
};
use hongyan_support::data_directory::StoreDirectory;
use std::{
    fs::{File, OpenOptions, TryLockError},
    io,
    os::unix::fs::{FileExt, OpenOptionsExt},
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

/// Name of the file in the data directory.
pub(crate) const FILE: &str = StoreDirectory::ACKNOWLEDGED;
const MAGIC: [u8; 8] = *b"HYacked\x01";
/// The size of a slot in bytes. Its fields have eight bytes each: magic, turn (counts the writes), batch
/// number, time, end of the log, journal, closed, one batch number per keyspace, checksum.
const SLOT_LEN: usize = 8 * (8 + KEYSPACES.len());
/// Distance between the slots: a disk block.
const SLOT_DISTANCE: u64 = 4_096;
const SYNC_EVERY: Duration = Duration::from_secs(2);

/// Content of the record.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Acknowledged {
    /// The last acknowledged batch.
    pub(crate) batch: BatchId,
    /// For each keyspace, the last batch that has changed it.
    pub(crate) last: LastBatches,
    /// Number of the newest journal when the record was last synced.
    pub(crate) journal: u64,
    /// Whether the store was closed normally.
    pub(crate) closed: bool,
}

fn encode(turn: u64, record: &Acknowledged) -> [u8; SLOT_LEN] {
    let mut out = [0; SLOT_LEN];
    out[..8].copy_from_slice(&MAGIC);

    let BatchId { number, at, seq } = record.batch;
    let numbers = [turn, number, at.0, seq, record.journal, u64::from(record.closed)];
    for (place, number) in
        out[8..].as_chunks_mut::<8>().0.iter_mut().zip(numbers.into_iter().chain(record.last))
    {
        place.copy_from_slice(&number.to_be_bytes());
    }

    let sum = xxhash_rust::xxh3::xxh3_64(&out[..SLOT_LEN - 8]);
    out[SLOT_LEN - 8..].copy_from_slice(&sum.to_be_bytes());
    out
}

/// The turn and the record of a slot. `None` if its magic or checksum is wrong.
fn decode(slot: &[u8; SLOT_LEN]) -> Option<(u64, Acknowledged)> {
    let (numbers, _) = slot[8..].as_chunks::<8>();
    let mut numbers = numbers.iter().map(|number| u64::from_be_bytes(*number));
    let mut next = || numbers.next().unwrap_or_default();

    let turn = next();
    let batch = BatchId { number: next(), at: Timestamp(next()), seq: next() };
    let journal = next();
    let closed = next() == 1;
    let last = std::array::from_fn(|_| next());

    let record = Acknowledged { batch, last, journal, closed };
    // Encoding the record again checks both the magic and the checksum.
    (encode(turn, &record) == *slot).then_some((turn, record))
}

/// The content of a new file with this record.
pub(crate) fn content(record: &Acknowledged) -> Vec<u8> {
    encode(0, record).into()
}

/// The open and locked file.
pub(crate) struct AckFile {
    file: File,
    path: PathBuf,
    directory: PathBuf,
    /// Counts the writes. The slot with the higher turn is the newer one.
    turn: u64,
    record: Acknowledged,
    synced: Instant,
}

/// What the file contained when it was opened.
#[derive(Debug)]
pub(crate) enum Found {
    /// Nothing: it is new.
    New,
    /// This record.
    Record(Acknowledged),
    /// No valid record.
    Unreadable,
}

/// The turn and the content of the newest valid slot. The turn is 0 if neither slot is valid.
fn read_slots(file: &File, path: &Path) -> Result<(u64, Found)> {
    let mut newest: Option<(u64, Acknowledged)> = None;
    for slot in [0, 1] {
        let mut bytes = [0; SLOT_LEN];
        match file.read_exact_at(&mut bytes, slot * SLOT_DISTANCE) {
            Ok(()) => newest = newest.into_iter().chain(decode(&bytes)).max_by_key(|(turn, _)| *turn),
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => {}
            Err(error) => return Err(io_error(path)(error)),
        }
    }

    match newest {
        Some((turn, record)) => Ok((turn, Found::Record(record))),
        None if file.metadata().map_err(io_error(path))?.len() == 0 => Ok((0, Found::New)),
        None => Ok((0, Found::Unreadable)),
    }
}

/// Reads the record of the store in `directory` without a lock. Needs no permission to write.
pub(crate) fn read(directory: &Path) -> Result<Found> {
    let path = directory.join(FILE);
    match File::open(&path) {
        Ok(file) => read_slots(&file, &path).map(|(_, found)| found),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Found::New),
        Err(error) => Err(io_error(&path)(error)),
    }
}

impl AckFile {
    /// Opens and locks the file, and creates it if it is missing.
    pub(crate) fn open(directory: &Path) -> Result<(Self, Found)> {
        let path = directory.join(FILE);
        let mut options = OpenOptions::new();
        options.read(true).write(true).create(true).truncate(false).mode(0o600);
        let file = options.open(&path).map_err(io_error(&path))?;
        match file.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => return Err(StoreError::Locked { path: directory.into() }),
            Err(TryLockError::Error(error)) => return Err(io_error(&path)(error)),
        }

        let (turn, found) = read_slots(&file, &path)?;
        let record = if let Found::Record(record) = found { record } else { Acknowledged::default() };
        Ok((Self { file, directory: directory.into(), turn, record, synced: Instant::now(), path }, found))
    }

    pub(crate) const fn record(&self) -> &Acknowledged {
        &self.record
    }

    /// Records that `batch` was acknowledged.
    pub(crate) fn acknowledge(&mut self, batch: BatchId, last: LastBatches) -> Result<()> {
        self.record = Acknowledged { batch, last, closed: false, ..self.record };
        if self.synced.elapsed() >= SYNC_EVERY { self.write_and_sync() } else { self.write_next_slot() }
    }

    /// Records that the store is in use, and syncs the file.
    pub(crate) fn record_opening(&mut self, batch: BatchId, last: LastBatches) -> Result<()> {
        self.record = Acknowledged { batch, last, closed: false, ..self.record };
        self.write_and_sync()
    }

    /// Records that the store was closed normally, and syncs the file.
    pub(crate) fn record_closing(&mut self, batch: BatchId, last: LastBatches) -> Result<()> {
        self.record = Acknowledged { batch, last, closed: true, ..self.record };
        self.write_and_sync()
    }

    fn write_and_sync(&mut self) -> Result<()> {
        if let Some(journal) = newest_journal(&self.directory).map_err(io_error(&self.directory))? {
            self.record.journal = journal;
        }
        self.write_next_slot()?;

        self.file.sync_data().map_err(io_error(&self.path))?;
        self.synced = Instant::now();
        Ok(())
    }

    fn write_next_slot(&mut self) -> Result<()> {
        self.turn += 1;
        let slot = encode(self.turn, &self.record);
        self.file.write_all_at(&slot, (self.turn % 2) * SLOT_DISTANCE).map_err(io_error(&self.path))
    }
}

/// Number of the newest journal in the data directory.
pub(crate) fn newest_journal(directory: &Path) -> io::Result<Option<u64>> {
    let mut newest = None;
    for file in std::fs::read_dir(directory)? {
        newest = newest.max(journal_number(&file?.path()));
    }
    Ok(newest)
}

/// The file name of the journal with this number.
pub(crate) fn journal_name(number: u64) -> String {
    format!("{number}.jnl")
}

/// The number in a [`journal_name`]. `None` for any other file.
pub(crate) fn journal_number(path: &Path) -> Option<u64> {
    path.file_name()?.to_str()?.strip_suffix(".jnl")?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn id(number: u64) -> BatchId {
        BatchId { number, at: Timestamp(number * 10), seq: number * 100 }
    }

    #[test]
    fn a_torn_write_leaves_the_previous_record() {
        let directory = tempfile::tempdir().unwrap();
        let (mut acks, found) = AckFile::open(directory.path()).unwrap();
        assert!(matches!(found, Found::New));
        for number in 1..=5 {
            acks.acknowledge(id(number), [number; KEYSPACES.len()]).unwrap();
        }
        let newest = (acks.turn & 1) * SLOT_DISTANCE;
        drop(acks);
        let file = OpenOptions::new().write(true).open(directory.path().join(FILE)).unwrap();
        file.write_all_at(&[0xaa; 20], newest + 30).unwrap();
        let (acks, found) = AckFile::open(directory.path()).unwrap();
        let Found::Record(record) = found else { panic!("{found:?}") };
        assert_eq!((record.batch, record.last, record.closed), (id(4), [4; KEYSPACES.len()], false));
        drop(acks);
        file.write_all_at(&[0xaa; 20], SLOT_DISTANCE - newest + 30).unwrap();
        assert!(matches!(AckFile::open(directory.path()).unwrap().1, Found::Unreadable));
    }

    #[test]
    fn only_one_process_can_open_it() {
        let directory = tempfile::tempdir().unwrap();
        let held = AckFile::open(directory.path()).unwrap();
        assert!(matches!(AckFile::open(directory.path()), Err(StoreError::Locked { .. })));
        drop(held);
        assert!(AckFile::open(directory.path()).is_ok());
    }
}
