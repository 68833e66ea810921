//! The keys that pages choose for their uploads.
//!
//! The id of such a file is the signature of its key, so any node finds it without an index. The last 32 bits are the id of the node that
//! has taken the file. Two nodes that accept one key without knowing of each other thus store two files, and not one over the other.

use super::{Code, FileError, FileId, FileInfo, Files, Result, uploads::REPLICATION};
use futures_util::future;
use hongyan_core::{
    log::{FactKey, Table},
    model::UserKey,
};
use tokio::time::Instant;

/// The hexadecimal digits of an id that depend only on the key.
const SIGNED_DIGITS: usize = 24;
/// Records that are read for a key. Each node can have added one.
const MAX_FILES: usize = 64;

impl Files {
    /// The id for a new file with this key.
    pub(super) async fn id_for_key(&self, user: &UserKey, key: &str) -> Result<FileId> {
        if !self.ids_of_key(user, key).await?.is_empty() {
            return Err(FileError::new(Code::Exists, "this key has been used. Choose another one"));
        }
        let signature = self.key_signatures(user, key)?[0];
        // Versions without checksums look for the whole signature.
        if self.has_peer_without_checksums().await {
            return Ok(signature);
        }
        Ok(FileId(signature.0 >> u32::BITS << u32::BITS | u128::from(self.node.0)))
    }

    /// The files and uploads with this key in the app of `user`, including deleted ones.
    async fn ids_of_key(&self, user: &UserKey, key: &str) -> Result<Vec<FileId>> {
        let signatures = self.key_signatures(user, key)?;
        let found = self.hub.read(move |view| {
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
        Ok(found.await?)
    }

    /// The file that a page of `user`'s app has uploaded with this key, or for which it has got this hash.
    pub(super) async fn file_of_key(&self, user: &UserKey, key: &str) -> Result<FileInfo> {
        let by_key = Box::pin(self.choose_file(user, key));
        // A key can look like a hash.
        let Ok(hash) = key.parse() else { return by_key.await };
        let lookups = [future::Either::Left(by_key), future::Either::Right(Box::pin(self.info(hash)))];
        future::select_ok(lookups).await.map(|(file, _)| file)
    }

    /// Of the files with this key, the user's own or else the oldest. In a cluster, waits a moment for a record that is on its way.
    async fn choose_file(&self, user: &UserKey, key: &str) -> Result<FileInfo> {
        let deadline = Instant::now() + REPLICATION;
        let mut ids = self.ids_of_key(user, key).await?;
        while ids.is_empty() && !self.calls.linked().is_empty() && Instant::now() < deadline {
            tokio::time::sleep(REPLICATION / 20).await;
            ids = self.ids_of_key(user, key).await?;
        }
        let files = future::join_all(ids.into_iter().map(|id| self.info(id))).await;
        let rank = |file: &Result<FileInfo>| match file {
            Ok(file) => (false, file.owner != *user, file.at),
            Err(_) => (true, true, 0),
        };
        files.into_iter().min_by_key(rank).unwrap_or_else(|| Err(FileError::not_found()))
    }
}
