//! The record of a file: everything except its bytes, replicated to all nodes.
//!
//! The record's name is the id of the file. The record does not say which nodes have the bytes, so making a
//! copy writes no record, and cannot bring back a deleted record.

use super::{Code, FileError, FileId, FileInfo, FilePage, Files, Result, index::Entry, keys::OwnKey};
use hongyan_core::{
    log::{FactKey, Table},
    model::{NodeId, UserKey},
    read::{View, records},
    store,
};
use serde::{Deserialize, Deserializer, Serialize, de::Error as _};
use std::ops::Range;

pub(super) use hongyan_core::files::{Hidden, State};

/// Where the bytes are.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Place {
    /// On the disks of nodes. Until the file is complete, only on that of this node.
    Disk(NodeId),
    /// In the bucket, by the multipart upload with this id.
    Bucket(String),
}

/// The owner of the files that an app's back end uploads for no user. Its id is empty, so no user has it.
#[must_use]
pub fn back_end(app: &str) -> UserKey {
    UserKey::before_all(app)
}

/// Whether `owner` is a [`back_end`], and not a user.
pub(super) fn is_back_end(owner: &UserKey) -> bool {
    owner.id().is_empty()
}

/// Reads a user's key, or that of a [`back_end`], which has no id after the separator.
fn owner<'de, D: Deserializer<'de>>(deserializer: D) -> std::result::Result<UserKey, D::Error> {
    let text = String::deserialize(deserializer)?;
    match text.strip_suffix('\0') {
        Some(app) => Ok(back_end(app)),
        None => UserKey::parse(&text).map_err(D::Error::custom),
    }
}

/// The record of a file or of an unfinished upload. [`hongyan_core::files::ends_link`] reads it too.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Stored {
    /// The uploader, or [`back_end`].
    #[serde(deserialize_with = "owner")]
    pub owner: UserKey,
    pub name: String,
    pub size: u64,
    /// Size of each part except the last.
    pub part_size: u64,
    /// Empty until the file is complete.
    pub media_type: String,
    /// When the file was completed, or else begun, in milliseconds since 1970.
    pub at: u64,
    pub state: State,
    pub place: Place,
    /// Whether it is exempt from `files.retention`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub kept: bool,
    /// The hash of the name that a page has chosen for the file, by which its owner finds it (see `keys`).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<OwnKey>,
    /// Whether the nodes record every message that links to the file.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_tracked: bool,
    /// Set if the link of a complete file has ended before its bytes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hidden: Option<Hidden>,
}

/// The offset and length of a part of an upload, in bytes.
#[derive(Clone, Copy)]
pub(super) struct PartSpan {
    pub start: u64,
    pub len: u64,
}

impl PartSpan {
    pub const fn range(self) -> Range<u64> {
        self.start..self.start + self.len
    }
}

impl Stored {
    /// The number of parts. They are numbered from 1.
    pub fn parts(&self) -> u16 {
        self.size.div_ceil(self.part_size) as u16
    }

    /// Where a part is in the file.
    pub fn part(&self, number: u16) -> PartSpan {
        let start = u64::from(number.saturating_sub(1)) * self.part_size;
        PartSpan { start, len: self.size.saturating_sub(start).min(self.part_size) }
    }

    /// Whether it is a complete file on the disks of nodes.
    pub fn is_on_disk(&self) -> bool {
        self.state == State::Complete && matches!(self.place, Place::Disk(_))
    }

    pub fn info(self, id: FileId) -> FileInfo {
        let Self { owner, name, size, media_type, at, .. } = self;
        FileInfo { id, owner, name, size, media_type, at }
    }
}

/// What the store knows about an id.
pub(super) enum Found {
    Unknown,
    Removed,
    Stored(Stored),
}

fn key(id: FileId) -> FactKey {
    FactKey::Record(Table::FILES, UserKey::of_cluster(), id.to_string().into())
}

/// Whether the store has a record with this id, even one that this version cannot read.
pub(super) fn exists(view: View<'_>, id: FileId) -> store::Result<bool> {
    Ok(view.store.fact(&key(id))?.is_some_and(|fact| fact.value.is_some()))
}

/// Reads what the store knows about an id.
pub(super) fn find(view: View<'_>, id: FileId) -> store::Result<Found> {
    Ok(match view.store.fact(&key(id))? {
        None => Found::Unknown,
        Some(fact) if fact.text().is_none() => Found::Removed,
        // A record of a later version must not count as removed, because its bytes would be deleted.
        Some(fact) => records::value(&fact).map_or(Found::Unknown, Found::Stored),
    })
}

impl Files {
    pub(super) async fn find(&self, id: FileId) -> Result<Found> {
        Ok(self.hub.read(move |view| find(view, id)).await?)
    }

    /// The record of a file or an upload whose bytes are still needed. It can be hidden.
    pub(super) async fn live(&self, id: FileId) -> Result<Stored> {
        let stored = match self.find(id).await? {
            Found::Stored(stored) => stored,
            Found::Unknown => return Err(FileError::not_found()),
            Found::Removed => return Err(FileError::gone()),
        };
        if self.has_ended(stored.state, stored.at, stored.kept) || self.is_erased(&stored.owner, stored.at) {
            return Err(FileError::gone());
        }
        Ok(stored)
    }

    /// The record of a file or an upload that has neither been deleted nor expired, and is not hidden.
    pub(super) async fn visible(&self, id: FileId) -> Result<Stored> {
        let stored = self.live(id).await?;
        if stored.hidden.is_some() { Err(FileError::gone()) } else { Ok(stored) }
    }

    /// Writes or removes a record.
    pub(super) async fn write(&self, id: FileId, stored: Option<&Stored>) -> Result<()> {
        self.hub.set_record(Table::FILES, &UserKey::of_cluster(), &id.to_string(), stored).await?;
        self.index.lock().set(id, stored);
        Ok(())
    }

    /// Changes a record. A deletion on another node wins, even if this one learns of it later.
    pub(super) async fn revise(&self, id: FileId, stored: &Stored) -> Result<()> {
        if !self.hub.revise_record(Table::FILES, &UserKey::of_cluster(), &id.to_string(), stored).await? {
            return Err(FileError::gone());
        }
        self.index.lock().set(id, Some(stored));
        Ok(())
    }

    /// A complete file.
    pub async fn info(&self, id: FileId) -> Result<FileInfo> {
        Ok(self.complete_file(id).await?.info(id))
    }

    /// Those of these files that belong to `app`, and whose links work.
    pub(super) async fn known(&self, app: &str, ids: Vec<FileId>) -> Result<Vec<FileInfo>> {
        let mut files = Vec::new();
        for id in ids {
            match self.visible(id).await {
                Ok(stored) if stored.state == State::Complete && stored.owner.app() == app => {
                    files.push(stored.info(id));
                }
                Err(error) if !matches!(error.code, Code::NotFound | Code::Gone) => return Err(error),
                Ok(_) | Err(_) => {}
            }
        }
        Ok(files)
    }

    /// Up to `limit` complete files of a user, or of a [`back_end`].
    pub async fn of_user(&self, user: &UserKey, after: Option<FileId>, limit: usize) -> Result<FilePage> {
        self.wait_for_index().await?;
        let _share = self.shares.lists.acquire(user.clone()).await;

        let limit = limit.max(1);
        let is_listed = |&Entry { state, at, kept, hidden, .. }: &Entry| {
            let is_visible = state == State::Complete && hidden.is_none();
            is_visible && !self.has_ended(state, at, kept) && !self.is_erased(user, at)
        };
        let mut ids = self.index.lock().page_of(user, after, limit.saturating_add(1), is_listed);
        let next = (ids.len() > limit).then(|| ids[limit - 1]);
        ids.truncate(limit);

        let files = self.hub.read(move |view| {
            let mut files = Vec::new();
            for id in ids {
                if let Found::Stored(stored) = find(view, id)? {
                    files.push(stored.info(id));
                }
            }
            Ok(files)
        });
        Ok(FilePage { files: files.await?, next })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_core::{
        files::{Cause, ends_link},
        log::{Fact, FactValue},
        model::Timestamp,
    };

    #[test]
    fn the_replica_recognises_the_records_that_end_a_link() {
        let ends = |state, hidden| {
            let stored = Stored {
                owner: back_end("app"),
                name: "photo.png".into(),
                size: 1,
                part_size: 1,
                media_type: String::new(),
                at: 1,
                state,
                place: Place::Disk(NodeId(1)),
                kept: false,
                key: None,
                is_tracked: true,
                hidden,
            };
            let value = FactValue::Text(serde_json::to_string(&stored).unwrap().into());
            ends_link(&Fact { at: Timestamp::ZERO, value: Some(value) })
        };

        assert!(!ends(State::Uploading, None));
        assert!(!ends(State::Complete, None));
        assert!(ends(State::Complete, Some(Hidden { at: 2, cause: Cause::Unused })));
        assert!(ends(State::Deleted, None));
        assert!(ends_link(&Fact { at: Timestamp::ZERO, value: None }));
    }
}
