//! What the edge and the server API use.

use super::{Files, policy::Sender, shares::Payer, source::Source, uploads::Entrance};
use async_trait::async_trait;
use axum::{http::request::Parts, response::Response};
use futures_util::TryStreamExt as _;
use hongyan_core::model::{Timestamp, UserKey};
use hongyan_interfaces::files::{
    Code, FileError, FileId, FileInfo, FilePage, FileStore, Picture, UploadToken,
};
use sha2::{Digest as _, Sha256};
use std::{net::IpAddr, sync::Arc};

#[async_trait]
impl FileStore for Files {
    fn link(&self, id: FileId, base: &str) -> String {
        Self::link(self, id, base)
    }

    async fn add(
        &self,
        owner: &UserKey,
        name: &str,
        size: Option<u64>,
        mut bytes: Source<'static>,
    ) -> Result<FileInfo, FileError> {
        let spool = self.receive_all(owner, Sender::Import, size, &mut bytes).await?;
        self.store(owner.clone(), Entrance::Plain, name, spool).await
    }

    async fn info(&self, id: FileId) -> Result<FileInfo, FileError> {
        Self::info(self, id).await
    }

    async fn known(&self, app: &str, ids: Vec<FileId>) -> Result<Vec<FileInfo>, FileError> {
        Self::known(self, app, ids).await
    }

    async fn picture(self: Arc<Self>, id: FileId) -> Result<Option<Picture>, FileError> {
        Self::picture(&self, id).await
    }

    async fn download_for_admin(
        self: Arc<Self>,
        app: &str,
        id: FileId,
        request: &Parts,
    ) -> Result<Response, FileError> {
        Self::download_for_admin(&self, app, id, request).await
    }

    async fn sha256(self: Arc<Self>, id: FileId) -> Result<[u8; 32], FileError> {
        let stored = self.live(id).await?;
        let mut bytes = self.bytes(id, &stored, 0..stored.size, Payer::Node).await?;
        let mut hash = Sha256::new();
        while let Some(chunk) = bytes.try_next().await? {
            hash.update(chunk);
        }
        Ok(hash.finalize().into())
    }

    async fn of_user(
        &self,
        user: &UserKey,
        after: Option<FileId>,
        limit: usize,
    ) -> Result<FilePage, FileError> {
        Self::of_user(self, user, after, limit).await
    }

    async fn keep(&self, id: FileId, owner: &UserKey) -> Result<(), FileError> {
        self.set_kept(id, owner, true).await
    }

    async fn stop_keeping(&self, id: FileId, owner: &UserKey) -> Result<(), FileError> {
        self.set_kept(id, owner, false).await
    }

    async fn delete_own(&self, id: FileId, owner: &UserKey) -> Result<(), FileError> {
        match self.delete(id, |uploader| uploader == owner).await {
            Err(error) if matches!(error.code, Code::NotFound | Code::NotAllowed) => Ok(()),
            result => result,
        }
    }

    async fn delete_all_of(&self, user: &UserKey) -> Result<usize, FileError> {
        Self::delete_all_of(self, user).await
    }

    async fn upload_token(
        &self,
        user: &UserKey,
        issued: Timestamp,
        address: IpAddr,
    ) -> Result<UploadToken, FileError> {
        Self::upload_token(self, user, issued, address).await
    }

    async fn link_of_key(
        &self,
        user: &UserKey,
        key: &str,
        name: Option<&str>,
        base: &str,
    ) -> Result<String, FileError> {
        Self::link_of_key(self, user, key, name, base).await
    }
}
