//! The keys that web pages choose for their uploads through RongCloud's upload script. A page later asks for
//! the link to a file by its key.
//!
//! A key belongs to its user. The record of a file has the hash of its key, and the index finds the user's
//! newest one. A file of release 0.6 or earlier can have no hash, and an id that begins with the signature of
//! its key.

use super::{
    Code, FileError, FileId, FileInfo, Files, Result,
    record::State,
    spool::Spool,
    uploads::{Entrance, REPLICATION, REPLICATION_POLL},
};
use futures_util::future;
use hongyan_core::{
    log::{FactKey, Table},
    model::UserKey,
};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use tokio::time::Instant;

/// How many leading hexadecimal digits of an id depend only on the key.
const SIGNED_DIGITS: usize = 24;
/// Records that are read for a key. Each node can have added one.
const MAX_FILES: usize = 64;

/// The hash of a key that belongs to one user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct OwnKey([u32; 2]);

impl OwnKey {
    fn of(key: &str) -> Self {
        let hash = Sha256::digest(key);
        Self([0, 4].map(|start| u32::from_be_bytes(std::array::from_fn(|i| hash[start + i]))))
    }
}

impl Files {
    /// Stores the file of a page. No file is ever replaced.
    pub(super) async fn store_with_key(
        &self,
        owner: UserKey,
        key: &str,
        name: &str,
        spool: Spool,
    ) -> Result<FileInfo> {
        let file = self.store(owner, Entrance::WithKey(OwnKey::of(key)), name, spool).await?;
        // A node that lacks the record would answer the page's next request with an older file.
        self.hub.settle().await;
        Ok(file)
    }

    /// The ids in the app of `user` that begin with a signature of this key, whoever owns their files.
    async fn signed_ids(&self, user: &UserKey, key: &str) -> Result<Vec<FileId>> {
        let signatures = self.key_signatures(user, key)?;
        let ids = self.hub.read(move |view| {
            let mut ids = Vec::new();
            for signature in signatures {
                let prefix = &signature.to_string()[..SIGNED_DIGITS];
                let first = FactKey::Record(Table::FILES, UserKey::of_cluster(), prefix.into());
                ids.extend(view.store.facts(&first, MAX_FILES)?.iter().map_while(|(key, _)| match key {
                    FactKey::Record(Table::FILES, _, name) if name.starts_with(prefix) => {
                        name.parse::<FileId>().ok()
                    }
                    _ => None,
                }));
            }
            Ok(ids)
        });
        Ok(ids.await?)
    }

    /// The file that `user` has uploaded with this key, or the file whose `hash` this is. The response to an
    /// upload calls the id of the file its `hash`.
    pub(super) async fn file_of_key(&self, user: &UserKey, key: &str) -> Result<FileInfo> {
        let by_key = Box::pin(self.await_own_file(user, key));
        // A key can look like a hash.
        let Ok(hash) = key.parse() else { return by_key.await };
        let lookups = [future::Either::Left(by_key), future::Either::Right(Box::pin(self.info(hash)))];
        future::select_ok(lookups).await.map(|(file, _)| file)
    }

    /// Like [`Self::own_file`]. In a cluster, waits a moment for a record that is on its way.
    async fn await_own_file(&self, user: &UserKey, key: &str) -> Result<FileInfo> {
        self.wait_for_index().await?;
        let deadline = Instant::now() + REPLICATION;
        loop {
            if let Some(file) = self.own_file(user, key).await? {
                return Ok(file);
            }
            if self.calls.linked().is_empty() || Instant::now() >= deadline {
                return Err(FileError::not_found());
            }
            tokio::time::sleep(REPLICATION_POLL).await;
        }
    }

    /// The newest file that `user` has uploaded with this key, of those whose links work.
    async fn own_file(&self, user: &UserKey, key: &str) -> Result<Option<FileInfo>> {
        let mut ids = self.signed_ids(user, key).await?;
        ids.extend(self.index.lock().newest(user, OwnKey::of(key)));

        let mut files = Vec::new();
        for id in ids {
            let stored = match self.visible(id).await {
                Err(error) if matches!(error.code, Code::Gone | Code::NotFound) => continue,
                stored => stored?,
            };
            if stored.owner == *user && stored.state == State::Complete {
                files.push(stored.info(id));
            }
        }
        Ok(files.into_iter().max_by_key(|file| file.at))
    }
}
