//! All files in memory, about 200 bytes each: for quotas, lists and expiry. This index is read from the
//! replicated records of the files after a start.
//!
//! A *hidden* file has lost its download link, but its bytes still exist. It does not count towards the
//! quotas of its owner and app, but does count towards the owner's daily limit (see `daily`). A file *ends
//! with its messages* if it is hidden because no message shows it any more, or a moderator has deleted one.

use super::{
    Code, FileError, FileId, Files, MIB, Result,
    claims::Claims,
    daily::{self, ABANDONED, Counted},
    keys::OwnKey,
    record::{Hidden, Place, State, Stored, is_back_end},
    uploads::REPLICATION,
};
use hongyan_config::FilesConfig;
use hongyan_core::{
    files::{Cause, Holds},
    model::{Timestamp, UserKey},
    time::DAY,
};
use std::{
    collections::{BTreeSet, HashMap},
    ops::Bound,
    time::Duration,
};

/// Files of a user. Back ends have no such limit.
const MAX_FILES: usize = 100_000;
/// How fast a user can begin uploads.
const RATE: Rate = Rate { interval_ms: 100, burst: 1_000 };
/// The rate under a daily limit. Each upload leaves records, even if its file is deleted at once.
const RATE_WITH_DAILY_LIMIT: Rate = Rate { interval_ms: 60_000, burst: 100 };
/// A smaller file counts as this many bytes towards a daily limit.
const MIN_DAILY: u64 = 16 << 10;
/// How long a request waits for the index after a start.
const LOAD_TIMEOUT: Duration = Duration::from_secs(10);

/// One upload per interval, and `burst` at once.
struct Rate {
    interval_ms: u64,
    burst: u64,
}

/// Whether the bytes of a new upload are already on this node.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Arrival {
    Announced,
    Arrived,
}

/// What limits an upload.
pub(super) struct Limits<'a> {
    pub config: &'a FilesConfig,
    /// The limit on the size of the user's files from the last 24 hours, in bytes.
    pub daily: Option<u64>,
    /// Milliseconds since 1970.
    pub now: u64,
}

/// A file or an unfinished upload. Fields without a comment are those of its record, [`Stored`].
#[derive(Clone)]
pub(super) struct Entry {
    pub owner: UserKey,
    pub size: u64,
    /// What counts towards the quotas: `size`, or 0 if the file is deleted, hidden or released.
    bytes: u64,
    /// Whether `bytes` count as those of an unfinished upload.
    is_unfinished: bool,
    pub at: u64,
    pub state: State,
    /// Whether the bytes are in the bucket, and not on disks.
    pub in_bucket: bool,
    pub kept: bool,
    key: Option<OwnKey>,
    pub hidden: Option<Hidden>,
    /// When an unfinished upload last made progress at this node, in milliseconds since 1970.
    pub active_at: u64,
}

impl Entry {
    fn has_ended_with_messages(&self) -> bool {
        self.hidden.is_some_and(|hidden| hidden.cause != Cause::Deleted)
    }
}

#[derive(Default)]
struct Owner {
    bytes: u64,
    files: BTreeSet<FileId>,
}

#[derive(Default)]
pub(super) struct Index {
    entries: HashMap<FileId, Entry>,
    owners: HashMap<UserKey, Owner>,
    /// Bytes by app.
    apps: HashMap<String, u64>,
    /// The bytes of unfinished uploads, for the owners who have some.
    unfinished: HashMap<UserKey, u64>,
    /// Until when each user's recent uploads have used up the rate, in milliseconds since 1970. The key also
    /// has the interval of that rate.
    rates: HashMap<(UserKey, u64), u64>,
    /// Bytes that are arriving, and have no record yet.
    pub claims: Claims,
    /// Which files the reports of users keep for moderators. `None` until the reports have been read.
    pub holds: Option<Holds>,
    /// For each file that is in a message, when the oldest of them was sent.
    sent: HashMap<FileId, Timestamp>,
    /// Removed files that still count towards the daily limit, because they have ended with their messages.
    ended: HashMap<UserKey, Vec<Counted>>,
}

impl Index {
    /// Adds or replaces the entry of a file, or removes it.
    pub fn set(&mut self, id: FileId, stored: Option<&Stored>) {
        self.release(id);
        let old = self.entries.remove(&id);
        if let Some(old) = &old {
            self.forget(id, old);
        }

        if stored.is_none_or(|stored| stored.state == State::Deleted) {
            self.sent.remove(&id);
            if let Some(old) = old.filter(Entry::has_ended_with_messages) {
                let counted = self.count(id, &old);
                self.ended.entry(old.owner).or_default().push(counted);
            }
        }

        if let Some(stored) = stored {
            self.insert(id, stored);
        }
    }

    /// Adds a file that has no entry, and counts it towards the quotas.
    fn insert(&mut self, id: FileId, stored: &Stored) {
        let bytes = if stored.state == State::Deleted || stored.hidden.is_some() { 0 } else { stored.size };

        // The files of a user share one copy of the key.
        let key = self.owners.get_key_value(&stored.owner).map_or(&stored.owner, |(key, _)| key).clone();
        let owner = self.owners.entry(key.clone()).or_default();
        owner.bytes += bytes;
        owner.files.insert(id);
        *self.apps.entry(key.app().to_owned()).or_default() += bytes;

        let entry = Entry {
            owner: key,
            size: stored.size,
            bytes,
            is_unfinished: false,
            at: stored.at,
            state: stored.state,
            in_bucket: matches!(stored.place, Place::Bucket(_)),
            kept: stored.kept,
            key: stored.key,
            hidden: stored.hidden,
            active_at: stored.at,
        };
        self.entries.insert(id, entry);
        self.count_as_unfinished(id);
    }

    /// Removes a file from the lists that its former entry was in.
    fn forget(&mut self, id: FileId, old: &Entry) {
        let Some(owner) = self.owners.get_mut(&old.owner) else { return };
        owner.files.remove(&id);
        if owner.files.is_empty() {
            self.owners.remove(&old.owner);
        }
    }

    /// Stops counting a file towards the quotas.
    pub fn release(&mut self, id: FileId) {
        self.count_as_complete(id);
        let Some(entry) = self.entries.get_mut(&id) else { return };
        let bytes = std::mem::take(&mut entry.bytes);
        if let Some(owner) = self.owners.get_mut(&entry.owner) {
            owner.bytes -= bytes;
        }
        if let Some(total) = self.apps.get_mut(entry.owner.app()) {
            *total -= bytes;
        }
    }

    /// Counts the bytes of an upload as unfinished: when it begins, or to undo [`Self::finish`] after a
    /// failure. Does nothing once the upload has become a file.
    pub fn count_as_unfinished(&mut self, id: FileId) {
        let Some(entry) = self.entries.get_mut(&id) else { return };
        if entry.state == State::Uploading && !entry.is_unfinished {
            entry.is_unfinished = true;
            *self.unfinished.entry(entry.owner.clone()).or_default() += entry.bytes;
        }
    }

    fn count_as_complete(&mut self, id: FileId) {
        let Some(entry) = self.entries.get_mut(&id).filter(|entry| entry.is_unfinished) else { return };
        entry.is_unfinished = false;

        let total = self.unfinished.remove(&entry.owner).unwrap_or(0) - entry.bytes;
        if total > 0 {
            self.unfinished.insert(entry.owner.clone(), total);
        }
    }

    /// Fails if `owner` may not add a file of this size.
    pub fn check(&self, limits: &Limits<'_>, owner: &UserKey, size: u64) -> Result<()> {
        self.check_owner(limits, owner, size)?;
        self.check_app(limits.config, owner, size)
    }

    fn check_owner(&self, limits: &Limits<'_>, owner: &UserKey, size: u64) -> Result<()> {
        let config = limits.config;
        let claimed = self.claims.of(owner);
        if let Some(limit) = limits.daily {
            daily::check(self.counted(owner, limits.now), claimed.saturating_add(size), limit, limits.now)?;
        }
        if is_back_end(owner) {
            return Ok(());
        }

        let usage = self.owners.get(owner);
        let bytes = usage.map_or(0, |usage| usage.bytes);
        check_quota("user", (bytes + claimed).saturating_add(size), config.user_quota)?;
        if usage.is_some_and(|usage| usage.files.len() >= MAX_FILES) {
            let why = format!("a user can have {MAX_FILES} files. Delete some of them");
            return Err(FileError::new(Code::Quota, why));
        }
        Ok(())
    }

    /// Fails if the app's quota has no room for `added` further bytes of `owner`.
    ///
    /// The unfinished bytes of each other owner count for at most half of what the complete files leave,
    /// because they may never arrive.
    fn check_app(&self, config: &FilesConfig, owner: &UserKey, added: u64) -> Result<()> {
        if config.app_quota == 0 {
            return Ok(());
        }
        let mut unfinished = self.claims.in_app(owner.app());
        for (other, bytes) in self.unfinished_in(owner.app()) {
            *unfinished.entry(other.clone()).or_default() += bytes;
        }

        let complete = self.complete(owner.app());
        let half = (config.app_quota * MIB).saturating_sub(complete) / 2;
        let own = unfinished.remove(owner).unwrap_or(0).saturating_add(added);
        let of_others: u64 = unfinished.into_values().map(|bytes| bytes.min(half)).sum();
        check_quota("app", own.saturating_add(complete + of_others), config.app_quota)
    }

    /// Counts an upload as complete, unless other uploads have filled the app's quota since it began.
    pub fn finish(&mut self, config: &FilesConfig, id: FileId) -> Result<()> {
        if let Some(entry) = self.get(id).filter(|entry| entry.is_unfinished) {
            check_quota("app", self.complete(entry.owner.app()) + entry.bytes, config.app_quota)?;
        }
        self.count_as_complete(id);
        Ok(())
    }

    fn unfinished_in(&self, app: &str) -> impl Iterator<Item = (&UserKey, &u64)> {
        self.unfinished.iter().filter(move |(owner, _)| owner.app() == app)
    }

    /// The size of an app's complete files.
    fn complete(&self, app: &str) -> u64 {
        self.apps.get(app).copied().unwrap_or(0)
            - self.unfinished_in(app).map(|(_, bytes)| bytes).sum::<u64>()
    }

    /// The files that an owner has begun or completed in the last 24 hours.
    pub fn counted(&self, owner: &UserKey, now: u64) -> Vec<Counted> {
        let ids = self.owners.get(owner).into_iter().flat_map(|usage| &usage.files);
        let entries = ids.filter_map(|id| Some((*id, self.get(*id)?)));
        let recent = entries.filter(|(_, entry)| entry.at + millis(DAY) > now);

        let ended = self.ended.get(owner).into_iter().flatten().filter(|file| file.until > now);
        recent.map(|(id, entry)| self.count(id, entry)).chain(ended.copied()).collect()
    }

    /// How a file counts towards the daily limit. Most count for a day. Two kinds can be removed earlier: a
    /// deleted file that no report keeps, and an upload that stops making progress.
    fn count(&self, id: FileId, entry: &Entry) -> Counted {
        let bytes = if entry.hidden.is_some() { entry.size } else { entry.bytes }.max(MIN_DAILY);
        let removable_at = match entry.hidden {
            Some(Hidden { at, cause: Cause::Deleted }) if !self.is_held(id, &entry.owner) => {
                Some(at + millis(REPLICATION))
            }
            Some(_) => None,
            None => (entry.state == State::Uploading).then(|| entry.active_at + millis(ABANDONED)),
        };
        let until = removable_at.unwrap_or(entry.at + millis(DAY));
        Counted { bytes, until, removal: removable_at.map(|_| id) }
    }

    /// Sets when an upload last made progress.
    pub fn set_active(&mut self, id: FileId, at: u64) {
        if let Some(entry) = self.entries.get_mut(&id) {
            entry.active_at = at;
        }
    }

    /// Whether a report keeps a file. Until the reports have been read, any file may be kept.
    pub fn is_held(&self, id: FileId, owner: &UserKey) -> bool {
        self.holds.as_ref().is_none_or(|holds| holds.keeps(id.0, owner))
    }

    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Notes that a message of this time has the file.
    pub fn note_sent(&mut self, id: FileId, sent: Timestamp) {
        let oldest = self.sent.entry(id).or_insert(sent);
        *oldest = sent.min(*oldest);
    }

    /// Returns and forgets the files that were noted with a time up to `until`.
    pub fn take_sent_until(&mut self, until: Timestamp) -> Vec<FileId> {
        self.sent.extract_if(|_, sent| *sent <= until).map(|(id, _)| id).collect()
    }

    /// Counts a new upload, if the limits allow it. If its bytes have arrived, [`Self::finish`] decides about
    /// the app's quota.
    pub fn admit(
        &mut self,
        limits: &Limits<'_>,
        id: FileId,
        stored: &Stored,
        arrival: Arrival,
    ) -> Result<()> {
        self.check_owner(limits, &stored.owner, stored.size)?;
        if arrival == Arrival::Announced {
            self.check_app(limits.config, &stored.owner, stored.size)?;
        }
        if !is_back_end(&stored.owner) {
            let rate = if limits.daily.is_some() { RATE_WITH_DAILY_LIMIT } else { RATE };
            self.use_rate(&stored.owner, &rate, stored.at)?;
        }

        self.set(id, Some(stored));
        Ok(())
    }

    /// Counts an upload that begins at the time `at`, unless its owner has used up the rate.
    fn use_rate(&mut self, owner: &UserKey, rate: &Rate, at: u64) -> Result<()> {
        let used_until = self.rates.entry((owner.clone(), rate.interval_ms)).or_default();
        let limit = at + rate.burst * rate.interval_ms;
        if *used_until >= limit {
            let wait = Duration::from_millis(*used_until + 1 - limit);
            return Err(
                FileError::new(Code::RateLimited, "the user begins too many uploads").retry_after(wait)
            );
        }

        *used_until = at.max(*used_until) + rate.interval_ms;
        Ok(())
    }

    pub fn get(&self, id: FileId) -> Option<&Entry> {
        self.entries.get(&id)
    }

    /// All files of an owner that are `wanted`.
    pub fn files_of(&self, owner: &UserKey, wanted: impl Fn(&Entry) -> bool) -> Vec<FileId> {
        self.page_of(owner, None, usize::MAX, wanted)
    }

    /// Up to `limit` files of an owner that are `wanted`.
    pub fn page_of(
        &self,
        owner: &UserKey,
        after: Option<FileId>,
        limit: usize,
        wanted: impl Fn(&Entry) -> bool,
    ) -> Vec<FileId> {
        let Some(owner) = self.owners.get(owner) else { return Vec::new() };
        let ids = owner.files.range((after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded));
        let is_wanted = |id: &FileId| self.get(*id).is_some_and(&wanted);
        ids.copied().filter(is_wanted).take(limit).collect()
    }

    /// The newest complete file of an owner with this key.
    pub fn newest(&self, owner: &UserKey, key: OwnKey) -> Option<FileId> {
        let entries = self.owners.get(owner)?.files.iter().filter_map(|id| Some((*id, self.get(*id)?)));
        let with_key = entries.filter(|(_, entry)| {
            entry.key == Some(key) && entry.state == State::Complete && entry.hidden.is_none()
        });
        with_key.max_by_key(|(_, entry)| entry.at).map(|(id, _)| id)
    }

    pub fn owners(&self) -> Vec<UserKey> {
        self.owners.keys().cloned().collect()
    }

    pub fn select(&self, wanted: impl Fn(&Entry) -> bool) -> Vec<FileId> {
        self.entries.iter().filter(|(_, entry)| wanted(entry)).map(|(id, _)| *id).collect()
    }

    /// The size of all files.
    pub fn bytes(&self) -> u64 {
        self.apps.values().sum()
    }

    /// Forgets the rates and the ended files that no longer count.
    pub fn forget_expired_limits(&mut self, now: u64) {
        self.rates.retain(|_, until| *until > now);
        self.ended.retain(|_, files| {
            files.retain(|file| file.until > now);
            !files.is_empty()
        });
    }
}

const fn millis(duration: Duration) -> u64 {
    duration.as_millis() as u64
}

/// `who` is `user` or `app`. `limit` is in MiB, and 0 means none.
fn check_quota(who: &str, bytes: u64, limit: u64) -> Result<()> {
    if limit == 0 || bytes <= limit * MIB {
        return Ok(());
    }
    let why =
        format!("the files of the {who} would exceed {limit} MiB (files.{who}_quota). Delete some of them");
    Err(FileError::new(Code::Quota, why))
}

impl Files {
    pub(super) async fn wait_for_index(&self) -> Result<()> {
        let mut loaded = self.loaded.subscribe();
        let is_loaded = async { loaded.wait_for(|loaded| *loaded).await.is_ok() };
        match tokio::time::timeout(LOAD_TIMEOUT, is_loaded).await {
            Ok(true) if self.hub.is_ready() => Ok(()),
            _ => Err(FileError::new(Code::Busy, "this node is starting. Try again in a moment")),
        }
    }
}
