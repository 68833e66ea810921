//! All files in memory, about 150 bytes each: for quotas, lists and expiry. It is read from the records after a start.

use super::{
    Code, FileError, FileId, Files, MIB, Result,
    record::{FILES, Found, Place, State, Stored},
};
use crate::{config::FilesConfig, hub::Change, model::UserKey, read::records};
use std::{
    collections::{BTreeSet, HashMap},
    ops::Bound,
    sync::Arc,
    time::Duration,
};

/// Files of a user. Back ends have no such limit.
const MAX_FILES: usize = 100_000;
/// A user can begin one upload in this many milliseconds, and [`BURST`] at once.
const INTERVAL: u64 = 100;
const BURST: u64 = 1_000;
/// Records per read.
const PAGE: usize = 2_000;
/// How long a request waits for the index after a start.
const LOAD_TIMEOUT: Duration = Duration::from_secs(10);
/// Pause after the store has failed.
const RETRY: Duration = Duration::from_secs(5);

#[derive(Clone)]
pub(super) struct Entry {
    owner: UserKey,
    /// What counts towards the quotas.
    bytes: u64,
    pub at: u64,
    pub state: State,
    pub in_bucket: bool,
    pub kept: bool,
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
    /// Until when each user's recent uploads have used up the rate, in milliseconds since 1970.
    rates: HashMap<UserKey, u64>,
}

impl Index {
    pub fn set(&mut self, id: FileId, stored: Option<&Stored>) {
        self.release(id);
        if let Some(old) = self.entries.remove(&id)
            && let Some(owner) = self.owners.get_mut(&old.owner)
        {
            owner.files.remove(&id);
            if owner.files.is_empty() {
                self.owners.remove(&old.owner);
            }
        }
        let Some(stored) = stored else { return };
        let bytes = if stored.state == State::Deleted { 0 } else { stored.size };
        // The files of a user share one copy of the key.
        let key = self.owners.get_key_value(&stored.owner).map_or(&stored.owner, |(key, _)| key).clone();
        let owner = self.owners.entry(key.clone()).or_default();
        owner.bytes += bytes;
        owner.files.insert(id);
        *self.apps.entry(key.app().to_owned()).or_default() += bytes;
        let in_bucket = matches!(stored.place, Place::Bucket(_));
        let Stored { at, state, kept, .. } = *stored;
        self.entries.insert(id, Entry { owner: key, bytes, at, state, in_bucket, kept });
    }

    /// Stops counting a file towards the quotas.
    pub fn release(&mut self, id: FileId) {
        let Some(entry) = self.entries.get_mut(&id) else { return };
        let bytes = std::mem::take(&mut entry.bytes);
        if let Some(owner) = self.owners.get_mut(&entry.owner) {
            owner.bytes -= bytes;
        }
        if let Some(total) = self.apps.get_mut(entry.owner.app()) {
            *total -= bytes;
        }
    }

    /// Fails if `owner` may not add a file of this size.
    pub fn check(&self, config: &FilesConfig, owner: &UserKey, size: u64) -> Result<()> {
        let exceeds = |who: &str, used: u64, limit: u64, key: &str| {
            if limit == 0 || used.saturating_add(size) <= limit * MIB {
                return Ok(());
            }
            let why = format!("the files of the {who} would exceed {limit} MiB ({key}). Delete some of them");
            Err(FileError::new(Code::Quota, why))
        };
        if !is_back_end(owner) {
            let (bytes, count) = self.owners.get(owner).map_or((0, 0), |of| (of.bytes, of.files.len()));
            exceeds("user", bytes, config.user_quota, "files.user_quota")?;
            if count >= MAX_FILES {
                let why = format!("a user can have {MAX_FILES} files. Delete some of them");
                return Err(FileError::new(Code::Quota, why));
            }
        }
        exceeds("app", self.apps.get(owner.app()).copied().unwrap_or(0), config.app_quota, "files.app_quota")
    }

    /// Counts a new upload, if the limits allow it.
    pub fn admit(&mut self, config: &FilesConfig, id: FileId, stored: &Stored) -> Result<()> {
        if self.entries.contains_key(&id) {
            return Err(FileError::new(Code::Exists, "a file with this key exists"));
        }
        self.check(config, &stored.owner, stored.size)?;
        if !is_back_end(&stored.owner) {
            let until = self.rates.entry(stored.owner.clone()).or_default();
            if *until >= stored.at + BURST * INTERVAL {
                return Err(FileError::new(Code::RateLimited, "the user begins too many uploads"));
            }
            *until = stored.at.max(*until) + INTERVAL;
        }
        self.set(id, Some(stored));
        Ok(())
    }

    pub fn get(&self, id: FileId) -> Option<&Entry> {
        self.entries.get(&id)
    }

    /// Up to `limit` files of an owner whose state, time and `kept` are `wanted`.
    pub fn of(
        &self,
        owner: &UserKey,
        after: Option<FileId>,
        limit: usize,
        wanted: impl Fn(State, u64, bool) -> bool,
    ) -> Vec<FileId> {
        let Some(owner) = self.owners.get(owner) else { return Vec::new() };
        let ids = owner.files.range((after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded));
        let is_wanted = |id: &FileId| self.get(*id).is_some_and(|of| wanted(of.state, of.at, of.kept));
        ids.copied().filter(is_wanted).take(limit).collect()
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

    pub fn forget_rates(&mut self, now: u64) {
        self.rates.retain(|_, until| *until > now);
    }
}

fn is_back_end(owner: &UserKey) -> bool {
    owner.id().is_empty()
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

    /// Keeps the index up to date, and deletes the bytes of removed records.
    pub(super) async fn follow_records(&self) {
        let mut changes = self.hub.changes(FILES);
        let mut change = Change::Unknown;
        loop {
            let applied = match &change {
                Change::Unknown => self.load().await,
                Change::Record(_, name) => match name.parse::<FileId>() {
                    Ok(id) => self.refresh(id).await,
                    Err(_) => Ok(()),
                },
            };
            if applied.is_ok() {
                self.hub.metrics().files_bytes.set(self.index.lock().bytes() as usize);
                change = changes.next().await;
            } else {
                tokio::time::sleep(RETRY).await;
                change = Change::Unknown;
            }
        }
    }

    async fn refresh(&self, id: FileId) -> Result<()> {
        match self.find(id).await? {
            Found::Stored(stored) => self.index.lock().set(id, Some(&stored)),
            Found::Unknown => self.index.lock().set(id, None),
            Found::Removed => {
                self.index.lock().set(id, None);
                // The error is logged, and the next sweep tries again.
                let _ = self.disk.remove(id).await;
            }
        }
        Ok(())
    }

    async fn load(&self) -> Result<()> {
        let mut index = Index::default();
        let mut after: Arc<str> = "".into();
        loop {
            let from = after.clone();
            let page = self.hub.read(move |view| {
                records::page::<Stored>(view, FILES, None, Some((&UserKey::of_cluster(), &*from)), PAGE)
            });
            let page = page.await?;
            for record in &page {
                if let Ok(id) = record.name.parse() {
                    index.set(id, Some(&record.value));
                }
            }
            match page.last() {
                Some(last) if page.len() == PAGE => after = last.name.clone(),
                _ => break,
            }
        }
        *self.index.lock() = index;
        self.loaded.send_replace(true);
        // As above.
        let _ = self.sweep_disk().await;
        Ok(())
    }
}
