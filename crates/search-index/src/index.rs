//! The search index as a whole: it loads, adds, merges and removes its parts.
//!
//! A [`Part`] indexes one range of the log, and is one file in a directory. If that cannot be written, parts
//! stay in memory. A range without a part is a *gap*.
//!
//! Invariants: parts are sorted by position and do not overlap. One caller at a time adds, merges or filters
//! them.

use crate::{Builder, Error, Part, Result, Span, file::Header, merge::merge, part::Place, segment::Writer};
use hongyan_support::pace::Pace;
use parking_lot::Mutex;
use std::{
    cmp::Reverse,
    collections::BTreeSet,
    fs::{self, DirBuilder, File, OpenOptions},
    io::{self, ErrorKind, Write as _},
    os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _},
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

/// Parts are merged up to this size, in bytes. A merge needs up to twice as much memory. A search for a rare
/// word reads from each part.
const MAX_PART_BYTES: u64 = 64 << 20;
/// The numbers of adjacent parts (a *run*) that can be merged at once. Longer runs are preferred.
const RUN_LENGTHS: [usize; 9] = [64, 32, 24, 16, 12, 8, 6, 4, 3];
/// Size of the index in memory if the directory cannot be written, in bytes.
const MAX_MEMORY_BYTES: u64 = 128 << 20;
/// The extensions of parts, and of files that are being written.
const PART: &str = "part";
const UNFINISHED: &str = "new";
/// The file with the time of the last *purge*, in which the caller removes deleted messages from the index.
const PURGED: &str = "purged";

/// The parts that cover the log, and the directory of their files.
pub struct Index {
    directory: PathBuf,
    reserve: u64,
    parts: Mutex<Vec<Arc<Part>>>,
    discarded: AtomicU64,
}

fn remove(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
}

/// Whether the error means that the directory cannot be written.
fn is_read_only(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem)
}

fn overlaps(part: &Part, span: Span) -> bool {
    part.span().after < span.upto && span.after < part.span().upto
}

fn total_size(parts: &[Arc<Part>]) -> u64 {
    parts.iter().map(|part| part.size()).sum()
}

/// Whether these parts are adjacent, and their merge is much larger than each of them. A document is thus
/// merged only two or three times.
fn is_worth_merging(run: &[Arc<Part>]) -> bool {
    let total = total_size(run);
    // Less growth is enough if the result is too large to be merged again, or if the run cannot be longer.
    let min_growth = if total > MAX_PART_BYTES / 2 || run.len() == RUN_LENGTHS[0] { 2 } else { 8 };

    let is_adjacent = run.windows(2).all(|pair| pair[0].span().upto == pair[1].span().after);
    is_adjacent && total <= MAX_PART_BYTES && run.iter().all(|part| min_growth * part.size() <= total)
}

fn create(path: &Path) -> io::Result<File> {
    OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(path)
}

impl Index {
    /// An index without parts. The directory is created with the first one. Writes leave `reserve` bytes of
    /// the disk free.
    #[must_use]
    pub fn new(directory: PathBuf, reserve: u64) -> Self {
        Self { directory, reserve, parts: Mutex::default(), discarded: AtomicU64::new(0) }
    }

    /// Our files in the directory.
    fn files(&self) -> io::Result<Vec<PathBuf>> {
        if !self.directory.is_dir() {
            return Ok(Vec::new());
        }

        let entries = fs::read_dir(&self.directory)?;
        let mut paths = entries.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>()?;
        paths.retain(|path| path.extension().is_some_and(|end| end == PART || end == UNFINISHED));
        Ok(paths)
    }

    /// Where the files are.
    #[must_use]
    pub fn directory(&self) -> &Path {
        &self.directory
    }

    /// Reads the headers of the files. Deletes those that are damaged, unfinished or merged into others.
    pub fn load(&self) {
        let mut intact = Vec::new();
        for path in self.files().unwrap_or_default() {
            if let Ok(header) = Header::read(&path)
                && path == self.path(header.span)
            {
                intact.push(Part::new(header, Place::File(path)));
            }
        }

        // A merged part comes before those that it replaces, which are then skipped.
        intact.sort_by_key(|part| (part.span().after, Reverse(part.span().upto)));
        let mut parts: Vec<Arc<Part>> = Vec::new();
        for part in intact {
            if parts.last().is_none_or(|last| last.span().upto <= part.span().after) {
                parts.push(part);
            }
        }
        *self.parts.lock() = parts;
        // The next purge tries again, and reports the error.
        let _ = self.remove_unused();
    }

    /// Deletes the files that belong to no part, and makes all deletions durable.
    pub fn remove_unused(&self) -> Result<()> {
        let used: BTreeSet<_> = self
            .parts()
            .iter()
            .filter(|part| matches!(part.place, Place::File(_)))
            .map(|part| self.path(part.span()))
            .collect();
        self.files()?.iter().filter(|path| !used.contains(*path)).try_for_each(|path| remove(path))?;

        if let Ok(directory) = File::open(&self.directory) {
            directory.sync_all()?;
        }
        Ok(())
    }

    /// The parts, in the order of the log.
    #[must_use]
    pub fn parts(&self) -> Vec<Arc<Part>> {
        self.parts.lock().clone()
    }

    /// The ranges `(after, upto]` between the positions `after` and `upto` that these parts do not cover, in
    /// the order of the log.
    #[must_use]
    pub fn gaps(parts: &[Arc<Part>], mut after: u64, upto: u64) -> Vec<(u64, u64)> {
        let mut gaps = Vec::new();
        for span in parts.iter().map(|part| part.span()) {
            gaps.push((after, span.after.min(upto)));
            after = after.max(span.upto);
        }
        gaps.push((after, upto));
        gaps.retain(|(after, upto)| after < upto);
        gaps
    }

    /// Removes a part, unless it has been replaced. Its range becomes a gap.
    pub fn discard(&self, part: &Arc<Part>) {
        let mut parts = self.parts.lock();
        let Some(place) = parts.iter().position(|known| Arc::ptr_eq(known, part)) else { return };
        self.discarded.fetch_add(1, Ordering::Relaxed);
        part.retire();
        if let Place::File(path) = &parts.remove(place).place {
            // See `remove_unused`.
            let _ = remove(path);
        }
    }

    /// How many parts were discarded so far.
    #[must_use]
    pub fn discarded(&self) -> u64 {
        self.discarded.load(Ordering::Relaxed)
    }

    /// Adds the documents of a gap.
    pub fn add(&self, span: Span, documents: Builder) -> Result<()> {
        self.put(span, documents.finish())
    }

    /// The adjacent parts after a position that are most worth merging.
    #[must_use]
    pub fn mergeable(&self, after: u64) -> Option<Vec<Arc<Part>>> {
        let mut parts = self.parts();
        parts.retain(|part| part.span().after >= after && part.size() <= MAX_PART_BYTES / 2);

        let smallest_run = |count| {
            parts.windows(count).filter(|run| is_worth_merging(run)).min_by_key(|run| total_size(run))
        };
        RUN_LENGTHS.into_iter().find_map(smallest_run).map(<[_]>::to_vec)
    }

    /// Replaces adjacent parts with one.
    ///
    /// # Errors
    /// If the merged part cannot be written, or one of `parts` cannot be read. An unreadable part is
    /// discarded.
    pub fn merge(&self, parts: &[Arc<Part>]) -> Result<()> {
        let (Some(first), Some(end)) = (parts.first(), parts.last()) else { return Ok(()) };
        let last = parts.iter().rev().find_map(|part| part.span().last);
        let merged = merge(parts, |_| true).inspect_err(|_| self.discard_unreadable(parts))?;
        self.put(Span { after: first.span().after, upto: end.span().upto, last }, merged)
    }

    fn discard_unreadable(&self, parts: &[Arc<Part>]) {
        for part in parts {
            if part.verify(&Pace::default()).is_err() {
                self.discard(part);
            }
        }
    }

    /// Writes a part again without the documents at these positions. No trace of them remains in it. If that
    /// fails, it is discarded.
    pub fn remove(&self, part: &Arc<Part>, seqs: &BTreeSet<u64>) {
        let kept = merge(std::slice::from_ref(part), |seq| !seqs.contains(&seq));
        if kept.and_then(|kept| self.put(part.span(), kept)).is_err() {
            self.discard(part);
        }
    }

    /// The time that [`Self::set_purged`] has stored.
    #[must_use]
    pub fn purged(&self) -> Option<u64> {
        fs::read_to_string(self.directory.join(PURGED)).ok()?.parse().ok()
    }

    /// Stores the time of a purge, if the directory exists.
    pub fn set_purged(&self, time: u64) {
        // Without the file, the next start purges again.
        let _ = create(&self.directory.join(PURGED)).and_then(|mut file| write!(file, "{time}"));
    }

    fn path(&self, span: Span) -> PathBuf {
        self.directory.join(format!("{}-{}.{PART}", span.after + 1, span.upto))
    }

    /// Stores a part in place of those in its range.
    fn put(&self, span: Span, writer: Writer) -> Result<()> {
        let (layout, segment) = writer.finish()?;
        let header = Header::new(span, layout, &segment);

        // Open the old files for running searches before the write, because the new file can replace one of
        // them.
        for part in self.parts().into_iter().filter(|part| overlaps(part, span)) {
            part.retire();
        }

        let place = match self.write(&header, &segment) {
            Ok(path) => Place::File(path),
            Err(Error::Io(error)) if is_read_only(&error) => {
                if self.memory_outside(span) + header.size() > MAX_MEMORY_BYTES {
                    return Err(Error::ReadOnly);
                }
                Place::Memory(segment)
            }
            Err(error) => return Err(error),
        };

        for part in self.replace_parts(header, place) {
            // An old file with the same name has already been replaced by the new one.
            if let Place::File(path) = &part.place
                && *path != self.path(span)
            {
                // See `remove_unused`.
                let _ = remove(path);
            }
        }
        Ok(())
    }

    /// The size of the parts in memory that do not overlap `span`, in bytes.
    fn memory_outside(&self, span: Span) -> u64 {
        let outside = self.parts().into_iter().filter(|part| !overlaps(part, span));
        outside.filter(|part| matches!(part.place, Place::Memory(_))).map(|part| part.size()).sum()
    }

    /// Adds a new part to the list. Removes those that it overlaps, and returns them.
    fn replace_parts(&self, header: Header, place: Place) -> Vec<Arc<Part>> {
        let span = header.span;
        let mut parts = self.parts.lock();
        let replaced = parts.extract_if(.., |part| overlaps(part, span)).collect();
        let at = parts.partition_point(|part| part.span().after < span.after);
        parts.insert(at, Part::new(header, place));
        replaced
    }

    /// Writes the file of a part, and returns its path.
    fn write(&self, header: &Header, segment: &[u8]) -> Result<PathBuf> {
        DirBuilder::new().recursive(true).mode(0o700).create(&self.directory)?;
        let disk = rustix::fs::statvfs(&self.directory).map_err(io::Error::from)?;
        if disk.f_bavail.saturating_mul(disk.f_frsize) < self.reserve.saturating_add(header.size()) {
            return Err(Error::Full);
        }

        let path = self.path(header.span);
        let unfinished = path.with_extension(UNFINISHED);
        let written = create(&unfinished).and_then(|file| {
            header.write(segment, file)?;
            fs::rename(&unfinished, &path)
        });
        written.inspect_err(|_| drop(remove(&unfinished)))?;
        Ok(path)
    }
}
