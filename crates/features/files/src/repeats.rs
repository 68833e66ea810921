//! Makes it safe to repeat `files/upload`: the same bytes under the same name return the user's earlier file.
//!
//! The hash of both is the file's [key](super::keys), so the index finds it.

use super::{
    Code, FileId, FileInfo, Files, Result, content, keys::OwnKey, source, spool::Spool, uploads::Entrance,
};
use futures_util::TryStreamExt as _;
use hongyan_core::{files::uses, model::UserKey, time::DAY};
use sha2::{Digest as _, Sha256};

/// A byte that no UTF-8 has. A page can therefore not choose a key that stands for a back end's file.
const SEPARATOR: [u8; 1] = [0xff];
/// A file that is returned again has used at most one in so many parts of `files.retention`.
const RETENTION_PARTS: u32 = 10;
/// A file in more messages is not returned again, because each of them has to be checked.
const MAX_USES: usize = 16;

impl Files {
    /// Stores a file, unless `owner` has recently uploaded it under this name.
    pub(super) async fn store_once(&self, owner: UserKey, name: &str, spool: Spool) -> Result<FileInfo> {
        let mut hash = Sha256::new_with_prefix(content::name(name)?).chain_update(SEPARATOR);
        let mut bytes = source::of_file(spool.open().await?, 0, spool.size());
        while let Some(chunk) = bytes.try_next().await? {
            hash.update(chunk);
        }
        let key = OwnKey::of_hash(hash.finalize().into());

        let _alone = self.shares.repeats.acquire((owner.clone(), key)).await;
        match self.earlier_file(&owner, key).await {
            Ok(Some(file)) => Ok(file),
            Err(error) if !matches!(error.code, Code::NotFound | Code::Gone) => Err(error),
            Ok(None) | Err(_) => self.store(owner, Entrance::WithKey(key), name, spool).await,
        }
    }

    /// The newest file with this key, if a new message can have it.
    async fn earlier_file(&self, owner: &UserKey, key: OwnKey) -> Result<Option<FileInfo>> {
        let Some(id) = self.index.lock().newest(owner, key) else { return Ok(None) };

        let retention = self.config.retention;
        let max_age = if retention.is_zero() { DAY } else { DAY.min(retention / RETENTION_PARTS) };
        if self.age(self.visible(id).await?.at) > max_age || !self.review_at_once(id, owner).await? {
            return Ok(None);
        }
        Ok(Some(self.visible(id).await?.info(id)))
    }

    /// Hides the file if its last message has just ended, which would otherwise happen after the response.
    /// Returns `false` if the file has too many uses for that.
    async fn review_at_once(&self, id: FileId, owner: &UserKey) -> Result<bool> {
        let owner = owner.clone();
        let keys = self.hub.read(move |view| uses::of_file(view, &owner, id.0)).await?;
        if keys.len() > MAX_USES {
            return Ok(false);
        }
        self.review_all(self.apply_uses(keys).await?).await?;
        Ok(true)
    }
}
