//! Why an upload or download was refused.

use hongyan_api_framework::error::{ApiError, Code as ApiCode, Kind};
use hongyan_core::{replica::Refused, rights::Rule, store::StoreError};
use hongyan_hub::peer_calls::CallError;
use serde::{Deserialize, Serialize};
use std::{io, time::Duration};

/// Kinds of errors. Nodes send them to each other, so new ones are appended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Code {
    /// The request is malformed.
    BadRequest,
    /// The token is missing, invalid or revoked.
    BadToken,
    /// The token has expired.
    TokenExpired,
    /// The user is banned.
    Banned,
    /// Uploads are off, or the file belongs to somebody else.
    NotAllowed,
    /// The signature of a link is wrong.
    BadLink,
    /// A signed link has expired.
    LinkExpired,
    /// There is no such file or upload.
    NotFound,
    /// The file was deleted or has expired.
    Gone,
    /// The file has no bytes.
    Empty,
    /// More or fewer bytes have arrived than were announced.
    WrongLength,
    /// The file exceeds a limit.
    TooLarge,
    /// The user or the app has too many bytes or files.
    Quota,
    /// Parts are missing.
    Incomplete,
    /// The key is in use.
    Exists,
    /// The user begins too many uploads.
    RateLimited,
    /// The disk has no room for files.
    DiskFull,
    /// The bucket or the disk has failed.
    Unavailable,
    /// The node with the bytes is not linked.
    NodeUnreachable,
    /// The node starts or is overloaded.
    Busy,
    /// The requested range begins after the end of the file.
    BadRange,
    /// The scope of the token does not allow this.
    OutOfScope,
    /// This rule of the app's policy forbids it.
    Policy(Rule),
}

impl Code {
    /// The HTTP status, and the word that clients see.
    #[must_use]
    pub const fn http(self) -> (u16, &'static str) {
        match self {
            Self::BadRequest => (400, "bad_request"),
            Self::BadToken => (401, "bad_token"),
            Self::TokenExpired => (401, "token_expired"),
            Self::Banned => (403, "banned"),
            Self::NotAllowed => (403, "not_allowed"),
            Self::BadLink => (403, "bad_link"),
            Self::LinkExpired => (403, "link_expired"),
            Self::NotFound => (404, "not_found"),
            Self::Gone => (410, "gone"),
            Self::Empty => (400, "empty_file"),
            Self::WrongLength => (400, "wrong_length"),
            Self::TooLarge => (413, "too_large"),
            Self::Quota => (413, "quota_exceeded"),
            Self::Incomplete => (409, "incomplete"),
            Self::Exists => (409, "exists"),
            Self::RateLimited => (429, "rate_limited"),
            Self::DiskFull => (507, "disk_full"),
            Self::Unavailable => (503, "unavailable"),
            Self::NodeUnreachable => (503, "node_unreachable"),
            Self::Busy => (503, "busy"),
            Self::BadRange => (416, "bad_range"),
            Self::OutOfScope => (403, "out_of_scope"),
            Self::Policy(rule) => (403, rule.code()),
        }
    }
}

/// An error. Its message is for clients, so it contains no paths, inner addresses or secrets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{message}")]
pub struct FileError {
    /// The kind of error.
    pub code: Code,
    /// What has happened, for people.
    pub message: String,
    /// When the same request can succeed, if that is known. Nodes do not send it to each other.
    #[serde(skip)]
    pub retry_after: Option<Duration>,
}

impl FileError {
    /// An error.
    #[must_use]
    pub fn new(code: Code, message: impl Into<String>) -> Self {
        Self { code, message: message.into(), retry_after: None }
    }

    /// The same error, which ends after `wait`.
    #[must_use]
    pub fn retry_after(self, wait: Duration) -> Self {
        Self { retry_after: Some(wait), ..self }
    }

    /// There is no such file.
    #[must_use]
    pub fn not_found() -> Self {
        Self::new(Code::NotFound, "there is no such file. Check that the link is complete")
    }

    /// The file was deleted or has expired.
    #[must_use]
    pub fn gone() -> Self {
        Self::new(Code::Gone, "the file was deleted or has expired")
    }

    /// The disk has no room for files.
    #[must_use]
    pub fn disk_full() -> Self {
        Self::new(Code::DiskFull, "the server has no disk space for files (files.reserve)")
    }

    /// More or fewer bytes than `expected` have arrived.
    #[must_use]
    pub fn wrong_length(expected: u64) -> Self {
        Self::new(Code::WrongLength, format!("exactly {expected} bytes were expected"))
    }

    /// No reachable copy is good.
    #[must_use]
    pub fn damaged() -> Self {
        Self::new(Code::Unavailable, "the file is damaged, and no reachable node has a good copy")
    }

    /// No reachable node has the file.
    #[must_use]
    pub fn unreachable() -> Self {
        Self::new(Code::NodeUnreachable, "no reachable node has the file. Try again later")
    }
}

/// For errors of the disk.
impl From<io::Error> for FileError {
    fn from(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::NotFound => Self::not_found(),
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => Self::disk_full(),
            _ => {
                tracing::error!(%error, "cannot use the directory for files");
                Self::new(Code::Unavailable, "the disk of the server has failed, see its log")
            }
        }
    }
}

impl From<Refused> for FileError {
    fn from(refused: Refused) -> Self {
        let code = match refused {
            Refused::Busy(_) => Code::Busy,
            Refused::OutOfScope(_) => Code::OutOfScope,
            Refused::Policy(rule) => Code::Policy(rule),
            _ => Code::Unavailable,
        };
        Self::new(code, refused.to_string())
    }
}

impl From<StoreError> for FileError {
    fn from(error: StoreError) -> Self {
        tracing::error!(%error, "cannot read the records of files");
        Self::new(Code::Unavailable, "the store of the server cannot be read, see its log")
    }
}

impl From<CallError> for FileError {
    fn from(_: CallError) -> Self {
        Self::unreachable()
    }
}

impl From<FileError> for ApiError {
    fn from(error: FileError) -> Self {
        let (code, kind) = match error.code {
            Code::DiskFull | Code::Unavailable | Code::NodeUnreachable | Code::Busy => {
                (ApiCode::Internal, Kind::Unavailable)
            }
            Code::RateLimited => (ApiCode::RateLimited, Kind::RateLimited),
            Code::TooLarge | Code::Quota => (ApiCode::TooLong, Kind::TooLarge),
            Code::NotFound | Code::Gone => (ApiCode::Parameter, Kind::NotFound),
            Code::Incomplete | Code::Exists => (ApiCode::Parameter, Kind::Conflict),
            Code::Banned
            | Code::NotAllowed
            | Code::BadLink
            | Code::LinkExpired
            | Code::OutOfScope
            | Code::Policy(_) => (ApiCode::Parameter, Kind::NotAllowed),
            Code::BadRequest
            | Code::BadToken
            | Code::TokenExpired
            | Code::Empty
            | Code::WrongLength
            | Code::BadRange => (ApiCode::Parameter, Kind::Invalid),
        };
        Self::new(code, format!("{error}.")).with_kind(kind)
    }
}
