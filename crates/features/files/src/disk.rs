//! The directory `files` in the data directory.
//!
//! | path | content |
//! | --- | --- |
//! | `ab/ab…` | a complete file, named by its id |
//! | `uploads/ID/data` | an unfinished upload: a sparse file with its final size |
//! | `uploads/ID/7` | part 7 is durable. It has the checksums of its blocks as a JSON list, or is empty |
//! | `spool/…` | temporary files, deleted at a start |
//!
//! The [`Stamp`] of a complete file changes when the file is replaced or modified.
//!
//! Bytes are written on behalf of a [`Payer`], such as a user. Payers take turns at the disk.

use super::{
    Code, FileError, FileId, MIB, Result,
    checksums::{self, Checksums, block_size},
    record::{PartSpan, Stored},
    shares::Payer,
    source::{self, Source, blocking},
};
use hongyan_config::Config;
use hongyan_core::files::{CopyState, Digest, Readings, Stamp};
use hongyan_core::model::Timestamp;
pub(super) use hongyan_support::disk::create_directory;
use hongyan_support::{
    data_directory::DataDirectory,
    disk::{absent_is_ok, free, is_passing},
    permits::Permits,
};
use parking_lot::{Mutex, RwLock};
use std::{
    collections::BTreeSet,
    fs::{self, File, Metadata, OpenOptions},
    io::{self, ErrorKind},
    os::unix::fs::{FileExt as _, MetadataExt as _},
    path::{Path, PathBuf},
    str::FromStr,
    sync::{Arc, atomic::AtomicUsize},
    time::Instant,
};
use tokio::sync::Semaphore;

/// Writes and syncs that run at the same time. More would delay the commits of messages.
const MAX_CONCURRENT_WRITES: usize = 2;
const DATA: &str = "data";
/// The unit of `st_blocks`, in bytes.
const STAT_BLOCK: u64 = 512;
/// An upload of up to this size is read again when it is finished, to verify its parts. For a larger one,
/// that would take longer than the client waits.
const MAX_REREAD: u64 = 256 * MIB;

pub(super) struct Disk {
    root: PathBuf,
    /// `store.reserve` and `files.reserve`, in bytes.
    store_reserve: u64,
    reserve: u64,
    writes: Semaphore,
    /// The writes of each payer that run, or wait for `writes`.
    shares: Permits<Payer, MAX_CONCURRENT_WRITES>,
    /// Shared by writes of parts, exclusive while a part ends, and while a file appears or is discarded.
    sealing: RwLock<()>,
    /// What reads of the copies have found: which are good, and which are damaged.
    readings: Mutex<Readings>,
    started: Instant,
    /// The error of the last failed deletion, until it is retried.
    pub failed_removal: Mutex<Option<String>>,
    /// Downloads in progress.
    pub downloads: Arc<AtomicUsize>,
}

impl Disk {
    pub fn new(config: &Config) -> Self {
        Self {
            root: directory(&config.data),
            store_reserve: config.store.reserve as u64 * MIB,
            reserve: config.files.reserve * MIB,
            writes: Semaphore::new(MAX_CONCURRENT_WRITES),
            shares: Permits::default(),
            sealing: RwLock::new(()),
            readings: Mutex::default(),
            started: Instant::now(),
            failed_removal: Mutex::default(),
            downloads: Arc::default(),
        }
    }

    /// A monotonic time.
    pub fn now(&self) -> Timestamp {
        Timestamp::ZERO.plus(self.started.elapsed())
    }

    pub fn path(&self, id: FileId) -> PathBuf {
        path(&self.root, id)
    }

    fn upload(&self, id: FileId) -> PathBuf {
        self.root.join("uploads").join(id.to_string())
    }

    /// The file whose existence says that a part is durable.
    fn marker(&self, id: FileId, number: u16) -> PathBuf {
        self.upload(id).join(number.to_string())
    }

    pub fn spools(&self) -> PathBuf {
        self.root.join("spool")
    }

    pub fn remove_spools(&self) {
        if let Err(error) = absent_is_ok(fs::remove_dir_all(self.spools())) {
            tracing::warn!(%error, "cannot delete temporary files");
        }
    }

    /// Runs work that writes, when it is its turn.
    pub async fn write<T, F>(self: &Arc<Self>, work: F) -> Result<T>
    where
        T: Send + 'static,
        F: FnOnce(&Self) -> Result<T> + Send + 'static,
    {
        let _turn = self.writes.acquire().await;
        self.read(work).await
    }

    /// Like [`Self::write`], but payers take turns.
    pub async fn write_for<T, F>(self: &Arc<Self>, payer: &Payer, work: F) -> Result<T>
    where
        T: Send + 'static,
        F: FnOnce(&Self) -> Result<T> + Send + 'static,
    {
        let _share = self.shares.acquire(payer.clone()).await;
        self.write(work).await
    }

    /// Runs blocking work without waiting for a turn.
    async fn read<T, F>(self: &Arc<Self>, work: F) -> Result<T>
    where
        T: Send + 'static,
        F: FnOnce(&Self) -> Result<T> + Send + 'static,
    {
        let disk = self.clone();
        blocking(move || work(&disk)).await
    }

    /// Free bytes. Blocks.
    pub fn free(&self) -> Result<u64> {
        let existing = self.root.ancestors().find(|path| path.exists()).unwrap_or(Path::new("."));
        Ok(free(existing)?)
    }

    /// Fails if `bytes` more would take space that messages need. Blocks.
    pub fn ensure_room(&self, bytes: u64) -> Result<()> {
        let needed = bytes.saturating_add(self.store_reserve + self.reserve);
        if self.free()? < needed { Err(FileError::disk_full()) } else { Ok(()) }
    }

    pub async fn check_room(self: &Arc<Self>, bytes: u64) -> Result<()> {
        self.read(move |disk| disk.ensure_room(bytes)).await
    }

    /// Creates the file of an upload. It takes space only as its bytes arrive.
    pub async fn begin(self: &Arc<Self>, id: FileId, stored: &Stored) -> Result<()> {
        let size = stored.size;
        self.write_for(&Payer::user(&stored.owner), move |disk| {
            create_directory(&disk.upload(id))?;
            Ok(File::create(disk.upload(id).join(DATA))?.set_len(size)?)
        })
        .await
    }

    /// Fails if there is no room for `bytes` more after these uploads have got their missing bytes.
    pub async fn check_room_after(self: &Arc<Self>, uploads: Vec<FileId>, bytes: u64) -> Result<()> {
        self.read(move |disk| {
            let files = uploads.iter().filter_map(|id| fs::metadata(disk.upload(*id).join(DATA)).ok());
            let missing: u64 = files.map(|file| file.len().saturating_sub(file.blocks() * STAT_BLOCK)).sum();
            disk.ensure_room(bytes.saturating_add(missing))
        })
        .await
    }

    /// Stores a part. A part that is already stored does not change.
    pub async fn put_part(
        self: &Arc<Self>,
        id: FileId,
        stored: &Stored,
        number: u16,
        source: &mut Source<'_>,
    ) -> Result<()> {
        let part = stored.part(number);
        let payer = Payer::user(&stored.owner);

        let mut received = 0;
        while let Some(bytes) = source::batch(source).await? {
            let offset = part.start + received;
            received += bytes.len() as u64;
            if received > part.len {
                break;
            }
            self.write_for(&payer, move |disk| disk.write_to_part(id, number, offset, &bytes)).await?;
        }
        if received != part.len {
            return Err(FileError::wrong_length(part.len));
        }

        let block = block_size(stored.size);
        self.write_for(&payer, move |disk| disk.end_part(id, number, part, block)).await
    }

    /// Writes bytes of a part at this offset of the file, unless the part is already stored. Blocks.
    fn write_to_part(&self, id: FileId, number: u16, offset: u64, bytes: &[u8]) -> Result<()> {
        let _open = self.sealing.read();
        if !self.marker(id, number).exists() {
            self.ensure_room(bytes.len() as u64)?;
            self.open_upload(id)?.write_all_at(bytes, offset)?;
        }
        Ok(())
    }

    /// Makes a part durable, and writes its marker with a checksum for every `block` bytes. Blocks.
    fn end_part(&self, id: FileId, number: u16, part: PartSpan, block: u64) -> Result<()> {
        let file = self.open_upload(id)?;
        file.sync_data()?;

        // Another request may be writing the same part.
        let _sealing = self.sealing.write();
        let marker = self.marker(id, number);
        if !marker.exists() {
            let sums = checksums::compute(&file, part.range(), block)?;
            // If a crash loses the marker, the client sends the part again.
            fs::write(marker, serde_json::to_vec(&sums).unwrap_or_default())?;
        }
        Ok(())
    }

    fn open_upload(&self, id: FileId) -> io::Result<File> {
        OpenOptions::new().read(true).write(true).open(self.upload(id).join(DATA))
    }

    /// The checksums that the parts of a complete upload had on arrival. A part that has changed on disk
    /// since then is marked as missing.
    pub async fn checksums(self: &Arc<Self>, id: FileId, stored: &Stored) -> Result<Checksums> {
        let stored = stored.clone();
        self.read(move |disk| {
            let file = File::open(disk.path(id)).or_else(|_| disk.open_upload(id))?;
            let mut sums = Vec::new();
            for number in 1..=stored.parts() {
                sums.extend(disk.part_checksums(&file, id, &stored, number)?);
            }
            Ok(Checksums { size: stored.size, sums })
        })
        .await
    }

    /// The checksums in the marker of a part, or else those of its bytes in `file`. Blocks.
    fn part_checksums(&self, file: &File, id: FileId, stored: &Stored, number: u16) -> Result<Vec<u32>> {
        let block = block_size(stored.size);
        let part = stored.part(number);
        let compute = || checksums::compute(file, part.range(), block);

        let marker = self.marker(id, number);
        let noted = match serde_json::from_slice::<Vec<u32>>(&fs::read(&marker).unwrap_or_default()) {
            Ok(noted) if noted.len() as u64 == part.len.div_ceil(block) => noted,
            _ => return Ok(compute()?),
        };
        if stored.size > MAX_REREAD || compute().is_ok_and(|computed| computed == noted) {
            return Ok(noted);
        }

        fs::remove_file(marker)?;
        Err(FileError::new(Code::Incomplete, format!("part {number} is damaged. Send it again")))
    }

    /// The numbers of the parts that an upload lacks.
    pub async fn missing(self: &Arc<Self>, id: FileId, parts: u16) -> Result<Vec<u16>> {
        self.read(move |disk| {
            if disk.path(id).exists() {
                return Ok(Vec::new());
            }
            // Fails if the upload is not on this disk.
            fs::metadata(disk.upload(id).join(DATA))?;
            let stored: BTreeSet<u16> = names(&disk.upload(id))?.into_iter().collect();
            Ok((1..=parts).filter(|number| !stored.contains(number)).collect())
        })
        .await
    }

    /// *Seals* an upload that has all parts: moves it to the path of a complete file. Can be repeated.
    pub async fn seal(self: &Arc<Self>, id: FileId) -> Result<()> {
        self.write(move |disk| {
            if !disk.path(id).exists() {
                disk.adopt(&disk.upload(id).join(DATA), id)?;
            }
            Ok(absent_is_ok(fs::remove_dir_all(disk.upload(id)))?)
        })
        .await
    }

    /// Moves durable bytes to their final path. Blocks.
    pub fn adopt(&self, from: &Path, id: FileId) -> io::Result<()> {
        let shard = shard(&self.root, id.shard());
        let is_new = !shard.exists();
        create_directory(&shard)?;
        {
            let _sealing = self.sealing.write();
            fs::rename(from, self.path(id))?;
        }

        // With a new shard, the directory `files` may be new too, so both of their parents are synced.
        let changed_directories = if is_new { 3 } else { 1 };
        for directory in shard.ancestors().take(changed_directories) {
            File::open(directory)?.sync_all()?;
        }
        Ok(())
    }

    /// Opens the copy of a file, whatever its state.
    pub async fn open(self: &Arc<Self>, id: FileId) -> Result<(Arc<File>, Stamp)> {
        self.read(move |disk| {
            let file = File::open(disk.path(id)).inspect_err(|error| disk.note_failure(id, error))?;
            let stamp = stamp(&file.metadata()?);
            Ok((Arc::new(file), stamp))
        })
        .await
    }

    /// A copy that cannot be opened is damaged, unless the process lacks descriptors or memory.
    fn note_failure(&self, id: FileId, error: &io::Error) {
        if !is_passing(error)
            && let Ok(metadata) = fs::metadata(self.path(id))
        {
            self.note(id, stamp(&metadata), None, self.now());
        }
    }

    /// Records what a read of a copy has found. `digest` is `None` for damage. Returns whether this differs
    /// from the previous reading.
    pub fn note(&self, id: FileId, stamp: Stamp, digest: Option<Digest>, began: Timestamp) -> bool {
        self.readings.lock().note(id.0, stamp, digest, began)
    }

    /// Whether the copy with this stamp was replaced or deleted.
    pub async fn has_changed(&self, id: FileId, known: Stamp) -> bool {
        match tokio::fs::metadata(self.path(id)).await {
            Ok(metadata) => stamp(&metadata) != known,
            Err(error) => error.kind() == ErrorKind::NotFound,
        }
    }

    /// The state of the copy of a file of `size` bytes. Blocks.
    fn state(&self, id: FileId, size: u64) -> CopyState {
        let stamp = match fs::metadata(self.path(id)) {
            Ok(metadata) => Some(stamp(&metadata)),
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            Err(_) => return CopyState::Damaged,
        };
        self.readings.lock().state(id.0, size, stamp, self.now())
    }

    /// The states of the copies of the files with these ids and sizes.
    pub async fn states(self: &Arc<Self>, files: Vec<(FileId, u64)>) -> Result<Vec<CopyState>> {
        self.read(move |disk| Ok(files.into_iter().map(|(id, size)| disk.state(id, size)).collect())).await
    }

    /// Deletes a copy if it is in this state. Returns whether it was.
    pub async fn discard(self: &Arc<Self>, id: FileId, size: u64, state: CopyState) -> Result<bool> {
        self.write(move |disk| {
            let _sealing = disk.sealing.write();
            if disk.state(id, size) != state {
                return Ok(false);
            }
            fs::remove_file(disk.path(id))?;
            disk.readings.lock().forget(id.0);
            Ok(true)
        })
        .await
    }

    /// The complete files that are here.
    pub async fn files(self: &Arc<Self>) -> Result<Vec<FileId>> {
        self.read(|disk| Ok(list(&disk.root)?)).await
    }

    /// The unfinished uploads that are here.
    pub async fn uploads(self: &Arc<Self>) -> Result<Vec<FileId>> {
        self.read(|disk| Ok(names(&disk.root.join("uploads"))?)).await
    }

    /// Deletes a file or an upload, if it is here.
    pub async fn remove(self: &Arc<Self>, id: FileId) -> Result<()> {
        self.read(move |disk| {
            disk.readings.lock().forget(id.0);
            let remember = |path: &Path, removed| {
                absent_is_ok(removed).inspect_err(|error| {
                    *disk.failed_removal.lock() = Some(format!("cannot delete {}: {error}", path.display()));
                })
            };
            let upload = disk.upload(id);
            let file = disk.path(id);
            remember(&upload, fs::remove_dir_all(&upload))?;
            Ok(remember(&file, fs::remove_file(&file))?)
        })
        .await
    }
}

/// Renaming and linking a file keep its stamp.
pub(super) fn stamp(metadata: &Metadata) -> Stamp {
    let modified = metadata.mtime().wrapping_mul(1_000_000_000).wrapping_add(metadata.mtime_nsec());
    Stamp { size: metadata.len(), version: metadata.ino().rotate_left(32) ^ modified.cast_unsigned() }
}

/// The directory for files in a data directory.
pub(super) fn directory(data: &Path) -> PathBuf {
    DataDirectory::new(data).files()
}

/// The subdirectory for the files whose ids begin with this byte.
pub(super) fn shard(root: &Path, shard: u8) -> PathBuf {
    root.join(format!("{shard:02x}"))
}

pub(super) fn path(root: &Path, id: FileId) -> PathBuf {
    shard(root, id.shard()).join(id.to_string())
}

/// The complete files below `root`.
pub(super) fn list(root: &Path) -> io::Result<Vec<FileId>> {
    let mut ids = Vec::new();
    for number in 0..=u8::MAX {
        ids.extend(names::<FileId>(&shard(root, number))?);
    }
    Ok(ids)
}

/// The names in a directory that can be parsed. Empty if it does not exist.
fn names<T: FromStr>(directory: &Path) -> io::Result<Vec<T>> {
    let entries = match fs::read_dir(directory) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries?,
    };
    let mut names = Vec::new();
    for entry in entries {
        names.extend(entry?.file_name().to_str().and_then(|name| name.parse::<T>().ok()));
    }
    Ok(names)
}
