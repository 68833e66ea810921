//! Uploaded files.

mod error;
mod id;

pub use error::{Code, FileError};
pub use id::{FileId, PREFIX};

use async_trait::async_trait;
use axum::{http::request::Parts, response::Response};
use bytes::Bytes;
use futures_util::stream::BoxStream;
use hongyan_core::model::{Timestamp, UserKey};
use std::net::IpAddr;

/// The files of a cluster.
#[async_trait]
pub trait FileStore: Send + Sync {
    /// The link to a file. `base` is the public address at which the caller has reached this node.
    fn link(&self, id: FileId, base: &str) -> String;

    /// Stores an imported file of `owner`, within the limits of uploads. `size` is its announced size. `bytes`
    /// has to tolerate being polled again after it has ended.
    async fn add(
        &self,
        owner: &UserKey,
        name: &str,
        size: Option<u64>,
        bytes: BoxStream<'static, Result<Bytes, FileError>>,
    ) -> Result<FileInfo, FileError>;

    /// A complete file.
    async fn info(&self, id: FileId) -> Result<FileInfo, FileError>;

    /// Those of these files that belong to `app` and have not ended. Waits for no other node.
    async fn known(&self, app: &str, ids: Vec<FileId>) -> Result<Vec<FileInfo>, FileError>;

    /// What a message needs to show a complete file as a picture. `None` if it cannot be shown as one.
    async fn picture(self: std::sync::Arc<Self>, id: FileId) -> Result<Option<Picture>, FileError>;

    /// Answers a `GET` or `HEAD` request of an administrator for a file of `app`, even if the file's link no
    /// longer works and the file is kept only for a user's report.
    async fn download_for_admin(
        self: std::sync::Arc<Self>,
        app: &str,
        id: FileId,
        request: &Parts,
    ) -> Result<Response, FileError>;

    /// Reads all bytes of a file, and returns their hash.
    async fn sha256(self: std::sync::Arc<Self>, id: FileId) -> Result<[u8; 32], FileError>;

    /// Up to `limit` complete files of a user.
    async fn of_user(
        &self,
        user: &UserKey,
        after: Option<FileId>,
        limit: usize,
    ) -> Result<FilePage, FileError>;

    /// Exempts a complete file of `owner` from `files.retention`.
    async fn keep(&self, id: FileId, owner: &UserKey) -> Result<(), FileError>;

    /// Ends the exemption that [`Self::keep`] has made.
    async fn stop_keeping(&self, id: FileId, owner: &UserKey) -> Result<(), FileError>;

    /// Deletes a file if `owner` has uploaded it. Any other id has no effect.
    async fn delete_own(&self, id: FileId, owner: &UserKey) -> Result<(), FileError>;

    /// Deletes all files and uploads of a user, and returns their number.
    async fn delete_all_of(&self, user: &UserKey) -> Result<usize, FileError>;

    /// A token for RongCloud's upload script. It is valid only as long as the user's own token, which was
    /// issued at `issued`.
    async fn upload_token(
        &self,
        user: &UserKey,
        issued: Timestamp,
        address: IpAddr,
    ) -> Result<UploadToken, FileError>;

    /// The link to the file that RongCloud's upload script has uploaded under a key.
    async fn link_of_key(
        &self,
        user: &UserKey,
        key: &str,
        name: Option<&str>,
        base: &str,
    ) -> Result<String, FileError>;
}

/// A complete file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileInfo {
    /// See [`FileStore::link`].
    pub id: FileId,
    /// The uploader, or a user with an empty id for the back end.
    pub owner: UserKey,
    /// The name for downloads.
    pub name: String,
    /// In bytes.
    pub size: u64,
    /// The detected type.
    pub media_type: String,
    /// When the upload was completed, in milliseconds since 1970.
    pub at: u64,
}

/// What a message says about a picture.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Picture {
    /// A JPEG, PNG or WebP.
    Still {
        /// A small JPEG.
        thumbnail: Vec<u8>,
    },
    /// A GIF, which chats show without a thumbnail.
    Gif {
        /// In pixels.
        width: u32,
        /// In pixels.
        height: u32,
    },
}

/// A page of files, in the order of their ids.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FilePage {
    /// The files.
    pub files: Vec<FileInfo>,
    /// `after` for the next page. `None` on the last one.
    pub next: Option<FileId>,
}

/// Lets a page upload files on behalf of a user, and nothing else.
#[derive(Clone, PartialEq, Eq)]
pub struct UploadToken {
    /// The token.
    pub token: String,
    /// When it expires.
    pub expires: Timestamp,
}
