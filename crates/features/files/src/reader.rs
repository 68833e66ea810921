//! Reads a file on disk from any node. Downloads, copies and backups get their bytes here.
//!
//! Invariant: if the file has checksums, only blocks that match them are returned. Each block can come from
//! another copy.
//!
//! A *block* is the unit that has a checksum. A *chunk* is the unit that a download holds in memory, and
//! shrinks as more downloads run.

use super::{
    FileError, FileId, Files, Result,
    checksums::{Checksums, block_size},
    peers::MAX_READ,
    shares::Payer,
    source::{self, Source},
};
use bytes::Bytes;
use futures_util::{StreamExt as _, stream};
use hongyan_core::files::Stamp;
use hongyan_core::model::NodeId;
use parking_lot::Mutex;
use std::{
    fs::File,
    ops::Range,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
};

/// The chunks of all downloads have about this size together, so that slow clients cannot fill the memory.
const ALL_CHUNKS_BYTES: u64 = 16 << 20;
/// The smallest chunk is this fraction of a block. Each chunk reads its whole block to verify it, so smaller
/// ones would repeat too much work.
const CHUNKS_PER_BLOCK: u64 = 4;

/// Divides a download into chunks, and counts it while it lasts.
struct Chunks {
    rest: Range<u64>,
    block: u64,
    downloads: Arc<AtomicUsize>,
}

impl Chunks {
    fn new(rest: Range<u64>, block: u64, downloads: &Arc<AtomicUsize>) -> Self {
        downloads.fetch_add(1, Ordering::Relaxed);
        Self { rest, block, downloads: downloads.clone() }
    }
}

impl Iterator for Chunks {
    type Item = Range<u64>;

    fn next(&mut self) -> Option<Range<u64>> {
        let share = (ALL_CHUNKS_BYTES / self.downloads.load(Ordering::Relaxed).max(1) as u64).min(MAX_READ);
        let step = if share >= self.block { self.block } else { self.block / CHUNKS_PER_BLOCK };

        // A chunk ends at a multiple of `step`, so that few blocks are read twice.
        let start = self.rest.start;
        let end = ((start + share.max(step)) / step * step).min(self.rest.end);
        self.rest.start = end;
        (start < end).then_some(start..end)
    }
}

impl Drop for Chunks {
    fn drop(&mut self) {
        self.downloads.fetch_sub(1, Ordering::Relaxed);
    }
}

/// Reads one file, from this disk where possible.
pub(super) struct Reader {
    files: Arc<Files>,
    id: FileId,
    size: u64,
    checksums: Option<Arc<Checksums>>,
    /// The copy on this disk.
    local: Option<(Arc<File>, Stamp)>,
    /// The other node that has delivered last.
    holder: Mutex<Option<NodeId>>,
}

impl Files {
    pub(super) async fn reader(self: &Arc<Self>, id: FileId, size: u64) -> Result<Arc<Reader>> {
        let checksums = self.checksums(id, size).await?;
        let mut local = self.disk.open(id).await.ok();
        if let Some((_, stamp)) = local.as_ref().filter(|(_, stamp)| stamp.size != size) {
            self.note_damage(id, *stamp);
            // With checksums, the blocks that are left can be used.
            if checksums.is_none() {
                local = None;
            }
        }
        Ok(Arc::new(Reader { files: self.clone(), id, size, checksums, local, holder: Mutex::new(None) }))
    }
}

impl Reader {
    /// The bytes of a range. The next chunk is read from this disk while one is sent.
    pub fn stream(self: Arc<Self>, range: Range<u64>, payer: Payer) -> Source<'static> {
        let chunks = Chunks::new(range, block_size(self.size), &self.files.disk.downloads);
        let reader = self.clone();
        // A chunk that this disk cannot deliver is passed on as `Err(range)`.
        let here = move |chunk: Range<u64>| {
            let reader = reader.clone();
            async move { reader.read_here(chunk.clone()).await.map_err(|_| chunk) }
        };

        // Other nodes are read one chunk at a time, because a stream between nodes would stay open while the
        // client does not read.
        let anywhere = move |read: std::result::Result<Bytes, Range<u64>>| {
            let reader = self.clone();
            let payer = payer.clone();
            async move {
                match read {
                    Ok(bytes) => Ok(bytes),
                    Err(chunk) => {
                        let _share = reader.files.shares.peers.acquire(payer).await;
                        reader.read_anywhere(chunk).await
                    }
                }
            }
        };

        stream::iter(chunks).map(here).buffered(2).then(anywhere).fuse().boxed()
    }

    /// Whether the copy on this disk is whole and right. Reads all of it.
    pub async fn is_good_here(&self) -> bool {
        let step = block_size(self.size).max(MAX_READ);
        for start in (0..self.size).step_by(step as usize) {
            if self.read_here(start..self.size.min(start + step)).await.is_err() {
                return false;
            }
        }
        self.local.as_ref().is_some_and(|(_, stamp)| stamp.size == self.size)
    }

    /// Bytes from the copy on this disk. A failure marks it as damaged.
    pub async fn read_here(&self, range: Range<u64>) -> Result<Bytes> {
        let (file, stamp) = self.local.clone().ok_or_else(FileError::not_found)?;
        let blocks = self.blocks_of(&range);
        let checksums = self.checksums.clone();
        let read = source::blocking(move || {
            let bytes = source::read_now(&file, blocks.start, blocks.end - blocks.start).ok();
            Ok(bytes.and_then(|bytes| confirmed(checksums.as_deref(), blocks.start, bytes, &range)))
        });
        read.await?.ok_or_else(|| {
            self.files.note_damage(self.id, stamp);
            FileError::damaged()
        })
    }

    /// The range extended to whole blocks, if the file has checksums.
    fn blocks_of(&self, range: &Range<u64>) -> Range<u64> {
        self.checksums.as_ref().map_or_else(|| range.clone(), |checksums| checksums.blocks_of(range))
    }

    /// Reads a range that the local copy lacks. If no single node has all of it, combines the good blocks of
    /// all copies.
    async fn read_anywhere(&self, range: Range<u64>) -> Result<Bytes> {
        let whole = self.read_elsewhere(&range).await;
        let blocks = self.blocks_of(&range);
        let block = block_size(self.size);
        if whole.is_ok() || self.checksums.is_none() || blocks.end - blocks.start <= block {
            return whole;
        }

        let mut bytes = Vec::new();
        for start in blocks.step_by(block as usize) {
            let piece = start.max(range.start)..(start + block).min(range.end);
            match self.read_here(piece.clone()).await {
                Ok(read) => bytes.extend_from_slice(&read),
                Err(_) => bytes.extend_from_slice(&self.read_elsewhere(&piece).await?),
            }
        }
        Ok(bytes.into())
    }

    /// Tries each other node that has a copy.
    async fn read_elsewhere(&self, range: &Range<u64>) -> Result<Bytes> {
        let mut failed = Vec::new();
        let mut last_holder = *self.holder.lock();
        let mut error = if self.local.is_some() { FileError::damaged() } else { FileError::unreachable() };
        loop {
            let node = match last_holder.take() {
                Some(node) => node,
                None => self.files.holder(self.id, self.size, &failed).await.ok_or(error)?,
            };
            match self.read_from(node, range).await {
                Ok(bytes) => {
                    *self.holder.lock() = Some(node);
                    return Ok(bytes);
                }
                Err(refusal) if refusal == FileError::damaged() => error = refusal,
                Err(_) => error = FileError::unreachable(),
            }
            failed.push(node);
        }
    }

    /// Reads a range from another node, and verifies it.
    async fn read_from(&self, node: NodeId, range: &Range<u64>) -> Result<Bytes> {
        let blocks = self.blocks_of(range);
        let mut bytes = Vec::new();
        for start in blocks.clone().step_by(MAX_READ as usize) {
            let len = MAX_READ.min(blocks.end - start);
            self.files.read_at(node, self.id, self.size, start..start + len, &mut bytes).await?;
        }
        confirmed(self.checksums.as_deref(), blocks.start, bytes.into(), range).ok_or_else(FileError::damaged)
    }
}

/// The `range` of a file, if the blocks that were read from the offset `start` on are right.
fn confirmed(checksums: Option<&Checksums>, start: u64, blocks: Bytes, range: &Range<u64>) -> Option<Bytes> {
    if checksums.is_some_and(|checksums| !checksums.confirm(start, &blocks)) {
        return None;
    }
    let wanted = blocks.get((range.start - start) as usize..(range.end - start) as usize)?;
    // A slice would keep whole blocks in memory while a client does not read.
    Some(if wanted.len() < blocks.len() { Bytes::copy_from_slice(wanted) } else { blocks })
}
