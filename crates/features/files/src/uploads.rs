//! The steps of an upload: begin, send the missing parts, finish. They are the same for disk and bucket, and
//! any node can do them.
//!
//! The parts of an upload to disk go to the node that has begun it. Other nodes forward them.
//!
//! Each upload has a record, [`Stored`]. A *share* limits how much work of one user runs at a time. A *claim*
//! reserves bytes in the quotas while they arrive, before they have a record.

use super::{
    Code, FileError, FileId, FileInfo, Files, MIB, Result,
    claims::Claim,
    content,
    index::{Arrival, Limits},
    keys::OwnKey,
    media::{self, SAMPLE},
    policy::Sender,
    record::{Place, State, Stored},
    shares::Payer,
    source::{self, Source},
    spool::Spool,
};
use hongyan_core::files::{Digest, Record};
use hongyan_core::{model::UserKey, rights::Policy};
use scopeguard::ScopeGuard;
use std::{collections::BTreeMap, time::Duration};
use tokio::time::Instant;

/// Most parts of an upload. This is the limit of S3.
const MAX_PARTS: u64 = 10_000;
/// The smallest part size for the disk. It passes the default body limit of nginx.
const DISK_PART: u64 = MIB;
/// The smallest part size for a bucket. It is the minimum of S3.
const BUCKET_PART: u64 = 5 * MIB;
/// How long a request waits for a record that another node may just have written.
pub(super) const REPLICATION: Duration = Duration::from_secs(2);
/// How often a request looks for the record during [`REPLICATION`].
pub(super) const REPLICATION_POLL: Duration = Duration::from_millis(REPLICATION.as_millis() as u64 / 20);

/// How a file has come to the node.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Entrance {
    /// By an import, or an upload without a key.
    Plain,
    /// Through RongCloud's upload script, under a key.
    WithKey(OwnKey),
}

/// The size of the parts of an upload to disk.
pub(super) fn disk_part_size(size: u64) -> u64 {
    size.div_ceil(MAX_PARTS).next_multiple_of(MIB).max(DISK_PART)
}

impl Files {
    pub(super) fn check_size(&self, size: u64) -> Result<()> {
        match (size, self.config.max_size) {
            (_, 0) => Err(FileError::new(Code::NotAllowed, "uploads are off (files.max_size)")),
            (0, _) => Err(FileError::new(Code::Empty, "the file is empty")),
            (size, max) if size > max * MIB => {
                Err(FileError::new(Code::TooLarge, format!("the file exceeds {max} MiB (files.max_size)")))
            }
            _ => Ok(()),
        }
    }

    /// Fails if `owner` may not add a file of this size.
    pub(super) fn check_limits(&self, owner: &UserKey, size: u64, policy: &Policy) -> Result<()> {
        self.check_size(size)?;
        self.index.lock().check(&self.limits(policy), owner, size)
    }

    /// The limits for an upload that begins now.
    pub(super) fn limits(&self, policy: &Policy) -> Limits<'_> {
        Limits { config: &self.config, daily: policy.daily_uploads, now: self.now() }
    }

    /// The record of a file or upload that has not ended. In a cluster, waits up to [`REPLICATION`] for one
    /// that is `wanted`, because another node may just have written it.
    async fn replicated(&self, id: FileId, wanted: fn(&Stored) -> bool) -> Result<Stored> {
        let deadline = Instant::now() + REPLICATION;
        loop {
            match self.live(id).await {
                Ok(stored) if wanted(&stored) => return Ok(stored),
                Err(error) if error.code != Code::NotFound => return Err(error),
                _ if !self.hub.is_ready() => return Err(FileError::new(Code::Busy, "this node is starting")),
                _ if self.calls.linked().is_empty() || Instant::now() >= deadline => {
                    return Err(FileError::not_found());
                }
                _ => tokio::time::sleep(REPLICATION_POLL).await,
            }
        }
    }

    pub(super) async fn complete_file(&self, id: FileId) -> Result<Stored> {
        let stored = self.replicated(id, |stored| stored.state == State::Complete).await?;
        if stored.hidden.is_some() { Err(FileError::gone()) } else { Ok(stored) }
    }

    /// The record of an upload, finished or not. It can be hidden.
    pub(super) async fn upload(&self, id: FileId) -> Result<Stored> {
        self.replicated(id, |_| true).await
    }

    /// Checks the limits and writes the record of a new upload. The record replaces the `claim` of its bytes.
    async fn create(
        &self,
        id: FileId,
        (owner, policy): (UserKey, &Policy),
        entrance: Entrance,
        name: &str,
        size: u64,
        claim: Option<Claim>,
    ) -> Result<Stored> {
        self.check_size(size)?;
        self.wait_for_index().await?;

        let smallest = if self.bucket.is_some() { BUCKET_PART } else { DISK_PART };
        let key = if let Entrance::WithKey(key) = entrance { Some(key) } else { None };
        let mut stored = Stored {
            owner,
            name: content::name(name)?,
            size,
            part_size: disk_part_size(size).max(smallest),
            media_type: String::new(),
            at: self.now(),
            state: State::Uploading,
            place: Place::Disk(self.node),
            kept: false,
            key,
            is_tracked: true,
            hidden: None,
        };

        {
            let mut index = self.index.lock();
            let arrival = if claim.is_some() { Arrival::Arrived } else { Arrival::Announced };
            drop(claim);
            index.admit(&self.limits(policy), id, &stored, arrival)?;
        }

        let created = self.write_new(id, &mut stored).await;
        if created.is_err() {
            self.index.lock().set(id, None);
        }
        created.map(|()| stored)
    }

    /// Writes the record of a new upload. With a bucket, begins the upload there first.
    async fn write_new(&self, id: FileId, stored: &mut Stored) -> Result<()> {
        let Some(bucket) = &self.bucket else { return self.write(id, Some(&*stored)).await };

        // Frees the quota if the client disconnects meanwhile. Not during the write, whose record can still
        // be stored.
        let admitted = scopeguard::guard(id, |id| self.index.lock().set(id, None));
        let upload = self.in_share(stored, bucket.begin(id)).await?;
        ScopeGuard::into_inner(admitted);

        stored.place = Place::Bucket(upload.clone());
        let written = self.write(id, Some(&*stored)).await;
        if written.is_err() {
            // If this fails, too, an upload without bytes remains.
            let _ = self.in_share(stored, bucket.remove(id, &upload)).await;
        }
        written
    }

    /// Deletes an upload if a step has failed. If that fails, too, the upload expires.
    pub(super) async fn or_remove<T>(&self, id: FileId, result: Result<T>) -> Result<T> {
        if result.is_err() {
            let _ = self.remove(id).await;
        }
        result
    }

    /// Begins an upload in parts.
    pub(super) async fn begin(
        &self,
        owner: UserKey,
        name: &str,
        size: u64,
        policy: &Policy,
    ) -> Result<(FileId, Stored)> {
        let id = FileId::random();
        if self.bucket.is_some() {
            return Ok((id, self.create(id, (owner, policy), Entrance::Plain, name, size, None).await?));
        }
        self.check_limits(&owner, size, policy)?;

        // The disk needs room for this upload and for the missing bytes of the same user's other uploads.
        // Those of other users do not count, so that nobody can block the disk by beginning uploads and
        // sending nothing. A user's uploads begin one at a time, so that each sees the earlier ones.
        let _alone = self.shares.announcements.acquire(owner.clone()).await;
        let unfinished = self.index.lock().files_of(&owner, |entry| entry.state == State::Uploading);
        self.disk.check_room_after(unfinished, size).await?;

        let stored = self.create(id, (owner, policy), Entrance::Plain, name, size, None).await?;
        self.or_remove(id, self.disk.begin(id, &stored).await).await?;
        Ok((id, stored))
    }

    /// The numbers of the parts that have not arrived.
    pub(super) async fn missing(&self, id: FileId, stored: &Stored) -> Result<Vec<u16>> {
        match &stored.place {
            _ if stored.state == State::Complete => Ok(Vec::new()),
            Place::Disk(node) if *node == self.node => self.disk.missing(id, stored.parts()).await,
            Place::Disk(node) => {
                let _share = self.shares.peers.acquire(Payer::user(&stored.owner)).await;
                self.missing_at(*node, id, stored.parts()).await
            }
            Place::Bucket(upload) => self.missing_in_bucket(id, stored, upload).await,
        }
    }

    async fn missing_in_bucket(&self, id: FileId, stored: &Stored, upload: &str) -> Result<Vec<u16>> {
        let bucket = self.bucket()?;
        let arrived = match self.in_share(stored, bucket.parts(id, upload, stored)).await {
            Ok(parts) => Some(parts),
            Err(failure) if failure.is_absent() => None,
            Err(failure) => return Err(failure.into()),
        };

        // Some servers list no parts, instead of failing, after the parts were joined.
        let may_be_joined = arrived.as_ref().is_none_or(BTreeMap::is_empty);
        if may_be_joined && self.in_share(stored, bucket.exists(id)).await? {
            return Ok(Vec::new());
        }

        let arrived = arrived.ok_or_else(FileError::not_found)?;
        Ok((1..=stored.parts()).filter(|number| !arrived.contains_key(number)).collect())
    }

    /// Where a client sends a part: a URL of the bucket, or a path on any node.
    pub(super) fn part_link(&self, id: FileId, stored: &Stored, number: u16) -> Result<String> {
        match &stored.place {
            Place::Disk(_) => self.part_path(&stored.owner, id, number),
            Place::Bucket(upload) => {
                Ok(self.bucket()?.part_link(id, upload, number, stored.part(number).len).into())
            }
        }
    }

    /// Stores a part of an upload to disk.
    pub(super) async fn put_part(
        &self,
        id: FileId,
        stored: &Stored,
        number: u16,
        body: &mut Source<'_>,
    ) -> Result<()> {
        match stored.place {
            Place::Disk(_) if stored.state == State::Complete => {
                Err(FileError::new(Code::Exists, "the file is complete"))
            }
            Place::Disk(node) if node == self.node => self.disk.put_part(id, stored, number, body).await,
            // A slow client must not occupy one of the few streams between two nodes.
            Place::Disk(node) => {
                let payer = Payer::user(&stored.owner);
                let spool = Spool::of(&self.disk, payer.clone(), body, stored.part(number).len).await?;
                let _share = self.shares.peers.acquire(payer).await;
                self.send_part(node, id, number, &spool).await
            }
            Place::Bucket(_) => Err(FileError::not_found()),
        }
    }

    /// Completes an upload that has all parts. Can be repeated.
    pub(super) async fn finish(&self, id: FileId, stored: &Stored) -> Result<Stored> {
        match stored.place {
            Place::Disk(node) if node != self.node && stored.state == State::Uploading => {
                let _share = self.shares.peers.acquire(Payer::user(&stored.owner)).await;
                self.finish_at(node, id).await
            }
            _ => self.finish_here(id, stored, Sender::Client).await,
        }
    }

    /// Completes an upload that is on this disk or in the bucket. One on this disk then waits for its second
    /// copy.
    pub(super) async fn finish_here(&self, id: FileId, upload: &Stored, sender: Sender) -> Result<Stored> {
        let share = match upload.place {
            Place::Disk(_) => Some(self.shares.completions.acquire(upload.owner.clone()).await),
            Place::Bucket(_) => None,
        };
        let lock = self.lock(id).await;
        let mut stored = self.live(id).await?;

        if stored.state == State::Uploading {
            if let Some(number) = self.missing(id, &stored).await?.first() {
                return Err(FileError::new(Code::Incomplete, format!("part {number} has not arrived")));
            }

            self.index.lock().finish(&self.config, id)?;
            // If a step below fails or the client disconnects, the upload counts as unfinished again. After a
            // success, this guard does nothing.
            let _counted = scopeguard::guard(id, |id| self.index.lock().count_as_unfinished(id));

            let checksum = self.join_parts(id, &stored).await?;
            stored.media_type = self.detect(id, &stored).await?;
            if let Err(error) = self.check_type(&stored, sender) {
                drop(lock);
                return self.or_remove(id, Err(error)).await;
            }

            self.mark_complete(id, &mut stored, checksum).await?;
            if sender != Sender::Import {
                self.hub.count_upload(stored.owner.app(), stored.size);
            }
        }

        drop((lock, share));
        if stored.place == Place::Disk(self.node) {
            self.await_copy(id).await;
        }
        Ok(stored)
    }

    /// Turns the parts of an upload into one file. Only a file on disk gets a checksum.
    async fn join_parts(&self, id: FileId, stored: &Stored) -> Result<Option<Digest>> {
        match &stored.place {
            Place::Disk(_) => Ok(Some(self.seal(id, stored).await?)),
            Place::Bucket(upload) => {
                self.in_share(stored, self.bucket()?.join(id, upload, stored)).await?;
                Ok(None)
            }
        }
    }

    /// Writes the record of a complete file. For a file on disk, starts the second copy.
    async fn mark_complete(&self, id: FileId, stored: &mut Stored, checksum: Option<Digest>) -> Result<()> {
        // Another node may have deleted the upload in the meantime.
        self.live(id).await?;
        stored.state = State::Complete;
        stored.at = self.now();
        self.revise(id, stored).await?;

        if checksum.is_some() {
            self.copy_new_file(id, Record { size: stored.size, checksum }, &stored.owner).await;
        }
        Ok(())
    }

    /// Stores the checksums of an upload to disk, and turns it into a file. Can be repeated.
    async fn seal(&self, id: FileId, stored: &Stored) -> Result<Digest> {
        let digest = match self.checksums(id, stored.size).await? {
            Some(checksums) => checksums.digest(),
            None => {
                let checksums = self.disk.checksums(id, stored).await?;
                self.write_checksums(id, Some(&checksums)).await?;
                checksums.digest()
            }
        };
        self.disk.seal(id).await?;
        Ok(digest)
    }

    /// Detects the media type of a file from both of its ends.
    async fn detect(&self, id: FileId, stored: &Stored) -> Result<String> {
        let size = stored.size;
        let len = stored.size.min(SAMPLE);
        let (head, tail) = match stored.place {
            Place::Disk(_) => {
                let (file, _) = self.disk.open(id).await?;
                (source::read(file.clone(), 0, len).await?, source::read(file, size - len, len).await?)
            }
            Place::Bucket(_) => {
                let bucket = self.bucket()?;
                let read = |start| self.in_share(stored, bucket.read(id, start, len));
                tokio::try_join!(read(0), read(size - len))?
            }
        };

        let detected = source::blocking(move || Ok(media::detect(&head, &tail, size))).await;
        Ok(detected.unwrap_or_else(|_| "application/octet-stream".into()))
    }

    /// Stores a file that has arrived in one request.
    pub(super) async fn store(
        &self,
        owner: UserKey,
        entrance: Entrance,
        name: &str,
        mut spool: Spool,
    ) -> Result<FileInfo> {
        let sender = spool.claim.as_ref().map_or_default(|claim| claim.sender);
        let policy = self.upload_policy(&owner, sender);
        if spool.claim.is_none() {
            self.make_room(&owner, Some(spool.size()), &policy).await?;
        }
        let id = FileId::random();
        let stored =
            self.create(id, (owner, &policy), entrance, name, spool.size(), spool.claim.take()).await?;
        let finished = self.put_whole(id, &stored, spool, sender).await;
        Ok(self.or_remove(id, finished).await?.info(id))
    }

    async fn put_whole(&self, id: FileId, stored: &Stored, spool: Spool, sender: Sender) -> Result<Stored> {
        match &stored.place {
            Place::Disk(_) => spool.keep(id).await?,
            Place::Bucket(upload) => {
                let file = spool.open().await?;
                for number in 1..=stored.parts() {
                    let put = self.bucket()?.put_part(id, upload, number, &file, stored.part(number).range());
                    self.in_share(stored, put).await?;
                }
            }
        }
        self.finish_here(id, stored, sender).await
    }
}
