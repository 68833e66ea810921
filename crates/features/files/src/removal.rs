//! Deletes files: on request, and when they expire.
//!
//! Removing the record of a file deletes the file from all disks, because each node follows the records. For
//! a file in the bucket, the record stays as `Deleted` until the bucket has confirmed.
//!
//! While a moderator may need a file for a report, the file is only *hidden*: its download link ends, but its
//! bytes stay (see `hiding`).

use super::{
    Code, FileError, FileId, Files, Result,
    bucket::Removed,
    record::{Found, Place, State, Stored},
};
use futures_util::{StreamExt as _, stream};
use hongyan_core::files::{Cause, Ending, Lifetimes};
use hongyan_core::model::UserKey;
use hongyan_support::throttle::Throttle;
use std::time::Duration;

/// Deletions at a time. They share their commits.
const PARALLEL_DELETIONS: usize = 32;

/// What ends a file in this state. `kept`: it is exempt from `files.retention`.
const fn ending(state: State, kept: bool) -> Ending {
    match state {
        State::Uploading => Ending::Timeout,
        State::Complete if kept => Ending::Never,
        State::Complete => Ending::Retention,
        State::Deleted => Ending::Ended,
    }
}

/// The record that stays until the bucket has deleted a file. It keeps the id of an upload that has to be
/// aborted.
fn deleted_from_bucket(stored: Stored) -> Stored {
    let unfinished_upload = match &stored.place {
        Place::Bucket(upload) if stored.state == State::Uploading => upload.clone(),
        Place::Bucket(_) | Place::Disk(_) => String::new(),
    };
    Stored {
        state: State::Deleted,
        name: String::new(),
        key: None,
        hidden: None,
        place: Place::Bucket(unfinished_upload),
        ..stored
    }
}

impl Files {
    const fn lifetimes(&self) -> Lifetimes {
        Lifetimes { upload: self.config.upload_timeout, retention: self.config.retention }
    }

    pub(super) fn age(&self, at: u64) -> Duration {
        Duration::from_millis(self.now().saturating_sub(at))
    }

    /// Whether a file with this state and time was deleted or has expired.
    pub(super) fn has_ended(&self, state: State, at: u64, kept: bool) -> bool {
        self.lifetimes().has_ended(ending(state, kept), self.age(at))
    }

    /// Exempts a complete file of `owner` from `files.retention`, or ends the exemption.
    ///
    /// # Errors
    /// If `owner` has no such file, or the store fails.
    pub async fn set_kept(&self, id: FileId, owner: &UserKey, kept: bool) -> Result<()> {
        let _lock = self.lock(id).await;
        let stored = self.visible(id).await?;
        if stored.owner != *owner || stored.state != State::Complete {
            return Err(FileError::not_found());
        }
        if stored.kept != kept {
            self.revise(id, &Stored { kept, ..stored }).await?;
        }
        Ok(())
    }

    /// Deletes a file or an upload, if `may` accepts its owner. Deleting it again succeeds.
    ///
    /// # Errors
    /// If there has never been such a file, it belongs to somebody else, or the store fails.
    pub async fn delete(&self, id: FileId, may: impl FnOnce(&UserKey) -> bool + Send) -> Result<()> {
        match self.upload(id).await {
            Ok(stored) if may(&stored.owner) => self.withdraw(id).await,
            Ok(_) => Err(FileError::new(Code::NotAllowed, "the file belongs to somebody else")),
            Err(error) if error.code == Code::Gone => Ok(()),
            Err(error) => Err(error),
        }
    }

    /// Ends the link to a file. The bytes go at once, unless a report could need them.
    async fn withdraw(&self, id: FileId) -> Result<()> {
        let _lock = self.lock(id).await;
        let Found::Stored(stored) = self.find(id).await? else { return Ok(()) };
        if stored.state != State::Complete || !self.may_be_reported(id, &stored.owner) {
            return self.remove_stored(id, stored).await;
        }
        // The file is already hidden for good. One that is merely unused could become visible again.
        if stored.hidden.is_some_and(|hidden| hidden.cause != Cause::Unused) {
            return Ok(());
        }
        self.set_hidden(id, stored, Some(Cause::Deleted)).await
    }

    /// Deletes all files and uploads of a user, and returns their number. Other nodes delete their copies
    /// when they learn of it.
    ///
    /// # Errors
    /// If the store fails. The call can be repeated.
    pub async fn delete_all_of(&self, user: &UserKey) -> Result<usize> {
        self.wait_for_index().await?;
        self.blocks.retain(|owner, _| owner != user);
        let ids = self.index.lock().files_of(user, |_| true);
        let count = ids.len();
        self.remove_all(ids).await.map(|()| count)
    }

    pub(super) async fn remove_all(&self, ids: Vec<FileId>) -> Result<()> {
        let mut removals = stream::iter(ids).map(|id| self.remove(id)).buffer_unordered(PARALLEL_DELETIONS);
        while let Some(removed) = removals.next().await {
            removed?;
        }
        Ok(())
    }

    pub(super) async fn remove(&self, id: FileId) -> Result<()> {
        let _lock = self.lock(id).await;
        match self.find(id).await? {
            Found::Stored(stored) => self.remove_stored(id, stored).await,
            Found::Unknown | Found::Removed => Ok(()),
        }
    }

    /// Deletes the record and the bytes of a file. If the bucket is down, [`Self::expire`] tries again.
    pub(super) async fn remove_stored(&self, id: FileId, mut stored: Stored) -> Result<()> {
        if let Place::Bucket(_) = stored.place {
            if stored.state != State::Deleted {
                stored = deleted_from_bucket(stored);
                self.write(id, Some(&stored)).await?;
            }
            if !self.remove_from_bucket(id, &stored).await {
                return Ok(());
            }
        }

        self.write(id, None).await?;
        self.disk.remove(id).await?;
        // If this fails, the `Keeper`, which manages the copies, asks for it again.
        let _ = self.remove_checksums(id).await;
        // The *uses* record which messages have the file. If this fails, the next scan of them repeats it.
        let _ = self.forget_uses(id, &stored.owner).await;
        Ok(())
    }

    /// Deletes the object of a file. Returns whether the bucket has confirmed that.
    async fn remove_from_bucket(&self, id: FileId, stored: &Stored) -> bool {
        static WARNINGS: Throttle = Throttle::new();

        let (Some(bucket), Place::Bucket(upload)) = (&self.bucket, &stored.place) else { return false };
        let outcome = self.in_share(stored, bucket.remove(id, upload)).await;
        // The conversion logs the failure.
        let Ok(removed) = outcome.map_err(FileError::from) else { return false };

        if removed == Removed::Hidden && WARNINGS.try_acquire() {
            tracing::warn!(%id, "the bucket keeps a version of a deleted file. Run hongyan check");
        }
        true
    }

    /// Deletes the bytes of all deleted files from the disk of this node. Files without a record stay,
    /// because it may still arrive.
    pub async fn sweep_disk(&self) -> Result<()> {
        let mut ids = self.disk.files().await?;
        ids.extend(self.disk.uploads().await?);
        {
            let index = self.index.lock();
            ids.retain(|id| index.get(*id).is_none());
        }
        for id in ids {
            match self.find(id).await? {
                Found::Removed => self.disk.remove(id).await?,
                Found::Unknown => {
                    let path = self.disk.path(id);
                    tracing::warn!(path = %path.display(), "a file has no record, see docs/user-data.md");
                }
                Found::Stored(_) => {}
            }
        }
        Ok(())
    }

    /// Deletes the objects of all deleted files from the bucket.
    ///
    /// # Errors
    /// If one of them is left, or the store fails.
    pub async fn sweep_bucket(&self) -> Result<()> {
        if self.bucket.is_none() {
            return Ok(());
        }
        let ids = self.index.lock().select(|entry| entry.state == State::Deleted);
        for ids in ids.chunks(PARALLEL_DELETIONS) {
            self.remove_all(ids.to_vec()).await?;
            for id in ids {
                if matches!(self.find(*id).await?, Found::Stored(_)) {
                    return Err(FileError::new(Code::Unavailable, "the bucket does not delete files"));
                }
            }
        }
        Ok(())
    }

    /// Deletes expired files, uploads and blocks, hidden files that have waited long enough, and the uses of
    /// files that do not exist. Never returns.
    pub(super) async fn expire_regularly(&self) {
        let lifetimes = self.lifetimes();
        let job = self.hub.jobs().register("file_expiry").lasting(hongyan_core::time::DAY);
        let mut links = Vec::new();
        loop {
            let run = job.due(lifetimes.interval()).await;
            self.blocks.retain(|_, age| age < self.config.upload_timeout);
            self.index.lock().forget_expired_limits(self.now());
            self.guests.forget_unused(self.disk.now());
            if self.wait_for_index().await.is_err() {
                continue;
            }

            let mut result = self.expire_all(&lifetimes).await;
            let earlier_links = std::mem::replace(&mut links, self.calls.links());
            if let Err(error) = self.remove_hidden(&earlier_links).await {
                result = Err(error.to_string());
            }
            if let Err(error) = self.forget_unknown_uses().await {
                result = Err(error.to_string());
            }
            run.finish(&self.repeat_removals().await.and(result));
        }
    }

    /// Deletes the files and uploads that have expired. Continues after an error, and returns the last one.
    async fn expire_all(&self, lifetimes: &Lifetimes) -> std::result::Result<(), String> {
        // No complete file expires while the system clock has jumped.
        let clock = self.hub.check_clock(self.hub.now());
        // One node is enough to remove a record, so `removes` says whether it is this node's turn. If two
        // nodes remove it, there is no harm.
        let linked = self.calls.linked();
        let removes =
            |state, at, kept| lifetimes.removes(self.node, &linked, ending(state, kept), self.age(at));
        let ids = self.index.lock().select(|entry| match entry.state {
            // Every node stops counting an upload that has ended.
            State::Uploading => self.has_ended(entry.state, entry.at, entry.kept),
            State::Complete if clock.is_err() => false,
            State::Complete | State::Deleted => removes(entry.state, entry.at, entry.kept),
        });

        let mut result = match clock {
            Err(leap) if !lifetimes.retention.is_zero() => Err(leap.to_string()),
            _ => Ok(()),
        };
        let mut deletions = stream::iter(ids).map(|id| self.expire(id)).buffer_unordered(PARALLEL_DELETIONS);
        while let Some(deleted) = deletions.next().await {
            if let Err(error) = deleted {
                tracing::debug!(%error, "cannot delete an expired file");
                result = Err(error.to_string());
            }
        }
        result
    }

    /// Retries the deletions from the disk that have failed.
    async fn repeat_removals(&self) -> std::result::Result<(), String> {
        let Some(earlier) = self.disk.failed_removal.lock().take() else { return Ok(()) };
        let swept = self.sweep_disk().await;
        swept.map_err(|_| self.disk.failed_removal.lock().get_or_insert(earlier).clone())
    }

    /// Deletes one file or upload if it has expired. A reported file is only hidden.
    async fn expire(&self, id: FileId) -> Result<()> {
        let _lock = self.lock(id).await;
        let Found::Stored(stored) = self.find(id).await? else {
            self.index.lock().set(id, None);
            return Ok(());
        };
        if !self.has_ended(stored.state, stored.at, stored.kept) {
            return Ok(());
        }

        if stored.state == State::Complete && self.is_held(id, &stored.owner) {
            return self.set_hidden(id, stored, Some(Cause::Deleted)).await;
        }

        if stored.state == State::Uploading {
            self.index.lock().release(id);
            if !self.is_surely_unfinished(id, &stored).await? {
                return Ok(());
            }
        }
        self.remove_stored(id, stored).await
    }

    /// Whether this node may delete an expired upload. A node that is cut off must not delete one that
    /// another node has completed. For an upload to disk, only the node with the parts can know.
    async fn is_surely_unfinished(&self, id: FileId, upload: &Stored) -> Result<bool> {
        if let Place::Disk(node) = upload.place {
            return Ok(node == self.node);
        }
        let age = self.age(upload.at);
        let is_own_turn = self.lifetimes().removes(self.node, &self.calls.linked(), Ending::Timeout, age);
        Ok(is_own_turn && (self.is_alone().await || !self.bucket()?.exists(id).await?))
    }

    /// Whether the cluster has no other node.
    async fn is_alone(&self) -> bool {
        self.hub.status().await.is_some_and(|status| status.backlog.is_empty())
    }
}
