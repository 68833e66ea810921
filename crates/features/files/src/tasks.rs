//! Reads, sends, stores and deletes the copies of files on this disk. The state machine
//! [`Keeper`](hongyan_core::files::Keeper) decides which [`Task`] is due.
//!
//! The *digest* of a copy is a short hash of the checksums of its blocks. Its *stamp* changes when it is
//! replaced or modified.

use super::{
    Code, FileError, FileId, Files, MIB, Result,
    checksums::{self, Checksums, block_size},
    disk,
    shares::Payer,
    source::{Source, blocking},
    spool::Spool,
};
use hongyan_core::files::{Digest, Holding, Input, Report, Stamp, Task};
use hongyan_core::model::Timestamp;
use std::{sync::Arc, time::Duration};

/// Bytes per second at which a copy is read in the background, so that messages and downloads are not
/// delayed.
pub(super) const READ_RATE: u64 = 16 * MIB;
/// Blocks between two pauses.
const BLOCKS_PER_READ: u64 = 16;

fn changed() -> FileError {
    FileError::new(Code::Busy, "the copy has changed")
}

impl Files {
    /// Carries out a task for a file of `size` bytes.
    pub(super) async fn work(self: &Arc<Self>, id: FileId, size: u64, task: Task) -> Result<()> {
        match task {
            Task::Send(node) => self.send_copy(node, id, size).await,
            Task::Fetch => self.restore_copy(id, size).await,
            Task::Read => {
                let read = self.read_copy(id, size).await;
                self.scrub.reach(id);
                read.map(drop)
            }
            Task::Verify(node, digest) => {
                let is_same = self.digest_at(node, id, size).await? == digest;
                if is_same { Ok(()) } else { Err(changed()) }
            }
            Task::Adopt(digest) => self.adopt_checksums(id, size, digest).await,
            Task::Discard(state) => {
                let was_discarded = self.disk.discard(id, size, state).await?;
                if was_discarded { Ok(()) } else { Err(changed()) }
            }
        }
    }

    /// Builds a copy on this disk from the good blocks of all copies.
    async fn restore_copy(self: &Arc<Self>, id: FileId, size: u64) -> Result<()> {
        let mut bytes = self.reader(id, size).await?.stream(0..size, Payer::Node);
        self.keep_copy(id, size, &mut bytes).await?;

        let path = self.disk.path(id);
        tracing::info!(path = %path.display(), "a file was restored from its other copies");
        Ok(())
    }

    /// Gives a file without checksums those of the copy on this disk, if that still has this digest.
    async fn adopt_checksums(&self, id: FileId, size: u64, digest: Digest) -> Result<()> {
        let checksums = self.read_copy(id, size).await?;
        if checksums.digest() != digest || self.checksums(id, size).await?.is_some() {
            return Err(changed());
        }

        self.write_checksums(id, Some(&checksums)).await?;
        // Tell the state machine at once. It could otherwise check the file again before the changed record
        // reaches it, and still find no checksum.
        self.checksum_written(id, digest);
        Ok(())
    }

    fn checksum_written(&self, id: FileId, digest: Digest) {
        let mut keeper = self.copies.keeper.lock();
        if let Some(mut record) = keeper.record(id.0) {
            record.checksum = Some(digest);
            keeper.handle(Input::Stored(id.0, record), self.disk.now());
        }
    }

    /// What this node has of the files with these ids and sizes.
    pub(super) async fn report(&self, files: Vec<(FileId, u64)>) -> Result<Report> {
        let copies = self.disk.states(files.clone()).await?;
        let keeper = self.copies.keeper.lock();
        let holding = |((id, _), copy): ((FileId, u64), _)| Holding {
            copy,
            has_checksum: !keeper.lacks_checksum(id.0),
        };
        let holdings = files.into_iter().zip(copies).map(holding).collect();
        Ok(Report { holdings, is_leaving: self.copies.is_leaving() })
    }

    /// Notes that the copy on this disk is damaged.
    pub(super) fn note_damage(&self, id: FileId, stamp: Stamp) {
        self.note_reading(id, stamp, None, self.disk.now());
    }

    /// Notes what a read of the copy on this disk has found. `digest` is `None` if the read has failed.
    fn note_reading(&self, id: FileId, stamp: Stamp, digest: Option<Digest>, began: Timestamp) {
        let checksum = self.copies.keeper.lock().record(id.0).and_then(|record| record.checksum);
        let is_damaged = digest.is_none() || checksum.is_some_and(|checksum| digest != Some(checksum));
        if !self.disk.note(id, stamp, digest, began) {
            return;
        }

        self.scrub.note(id, is_damaged.then_some(stamp));
        if is_damaged {
            let path = self.disk.path(id);
            tracing::error!(path = %path.display(), "the copy of a file is damaged. Check the disk");
            self.tell(Input::Changed(id.0));
        }
    }

    /// Reads the whole copy on this disk at [`READ_RATE`], and notes the result.
    pub(super) async fn read_copy(&self, id: FileId, size: u64) -> Result<Checksums> {
        let began = self.disk.now();
        let (file, stamp) = self.disk.open(id).await?;

        let block = block_size(size);
        let mut sums = Vec::new();
        for start in (0..size).step_by((BLOCKS_PER_READ * block) as usize) {
            let end = size.min(start + BLOCKS_PER_READ * block);
            let file = file.clone();
            let read = blocking(move || Ok(checksums::compute(&file, start..end, block).ok())).await?;
            match read {
                Some(read) if stamp.size == size => sums.extend(read),
                _ => {
                    self.note_damage(id, stamp);
                    return Err(FileError::damaged());
                }
            }

            let paced_bytes = (end - start).max(block);
            tokio::time::sleep(Duration::from_secs_f64(paced_bytes as f64 / READ_RATE as f64)).await;
        }

        let checksums = Checksums { size, sums };
        self.note_reading(id, stamp, Some(checksums.digest()), began);
        Ok(checksums)
    }

    /// Stores a received copy, and refuses one that fails the checksums. If the file has no checksums, a good
    /// local copy is kept.
    pub(super) async fn keep_copy(&self, id: FileId, size: u64, bytes: &mut Source<'_>) -> Result<()> {
        let spool = Spool::of(&self.disk, Payer::Node, bytes, size).await?;
        let file = spool.open().await?;
        let read = blocking(move || Ok((Checksums::of(&file, size)?, disk::stamp(&file.metadata()?))));
        let (received, stamp) = read.await?;

        match self.checksums(id, size).await? {
            Some(checksums) if *checksums != received => return Err(FileError::damaged()),
            None if self.disk.states(vec![(id, size)]).await?.iter().any(|state| state.is_good(None)) => {
                return Ok(());
            }
            Some(_) | None => spool.keep(id).await?,
        }
        self.disk.note(id, stamp, Some(received.digest()), self.disk.now());
        // The file may have been deleted while its bytes were on their way.
        self.notice_removal(id).await
    }
}
