//! Writes the records of [uses](hongyan_core::files::uses), and hides the files whose uses have ended.
//!
//! A use ends when its message no longer shows the link, for example after a recall.
//!
//! Every step can be repeated, and any node can do it. The module `messages` decides when they run.

use super::{
    FileId, Files, Result,
    record::{self, Found, State},
};
use hongyan_core::{
    files::{
        self, Cause, Standing, Status,
        uses::{self, Revision, UseKey},
    },
    log::{Body, Item},
    model::{Timestamp, UserKey},
    read::{self, View},
    replica::{Refused, Request},
    store,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

/// Records that are read or written at a time.
pub(super) const PAGE: usize = 256;
/// Maximum number of uses of unknown files in memory. A scan finds the others again.
const MAX_UNKNOWN: usize = 100_000;

/// The records that follow from the item itself, and not from the state of its message.
fn revisions_for(view: View<'_>, item: &Item, counts_copies: bool) -> store::Result<Vec<Revision>> {
    let mut revisions = Vec::new();
    for link in uses::links(view, item)? {
        match record::find(view, FileId(link.file))? {
            Found::Stored(stored) => {
                revisions.extend(link.revisions(
                    view,
                    Some(&stored.owner),
                    counts_copies && stored.is_tracked,
                )?);
            }
            // The file can be at a node that is cut off. Links to other servers leave no records.
            Found::Unknown if FileId::in_link(&link.url).is_some() => {
                revisions.extend(link.revisions(view, None, counts_copies)?);
            }
            Found::Unknown | Found::Removed => {}
        }
    }

    if matches!(item.body, Body::Recall(_)) {
        for key in uses::of_message(view, item)? {
            revisions.extend(key.recall_expired(view)?);
        }
    }
    Ok(revisions)
}

impl Files {
    /// Records the uses that these items begin or end.
    pub(super) async fn follow_items(&self, items: Vec<Arc<Item>>) -> Result<()> {
        // First, record a use for each link in the items.
        let counts_copies = self.hub.level() >= files::COPIES_LEVEL;
        let items_to_read = items.clone();
        let revisions = self.hub.read(move |view| {
            let mut revisions = Vec::new();
            for item in &items_to_read {
                revisions.extend(revisions_for(view, item, counts_copies)?);
            }
            Ok(revisions)
        });
        self.write_revisions(revisions.await?).await?;

        // Then check the recorded uses of the messages that the items concern, such as a recalled one.
        let concerned = self.hub.read(move |view| {
            let mut keys = Vec::new();
            for item in &items {
                keys.extend(uses::of_message(view, item)?);
            }
            Ok(keys)
        });
        self.check_uses(concerned.await?).await.map(drop)
    }

    /// Writes records of uses. A revision cannot undo what another node has recorded later.
    async fn write_revisions(&self, revisions: Vec<Revision>) -> Result<()> {
        for page in revisions.chunks(PAGE) {
            let requests = page.iter().cloned().map(|Revision { key, value, replaces }| {
                (key.user().clone(), Request::Revise(key, value, replaces))
            });
            for answer in self.hub.call_all(requests.collect::<Vec<_>>()).await {
                answer?;
            }
        }
        Ok(())
    }

    /// Brings the records of uses up to date with their messages. Returns the uses that exist, and their
    /// states.
    async fn check_uses(&self, keys: Vec<UseKey>) -> Result<Vec<(UseKey, Status)>> {
        let mut states = Vec::new();
        for page in keys.chunks(PAGE) {
            let keys = page.to_vec();
            let results: Vec<_> =
                self.hub.read(move |view| keys.iter().map(|key| key.check(view)).collect()).await?;

            let mut revisions = Vec::new();
            for (key, result) in page.iter().zip(results) {
                let Some((current, revision)) = result else { continue };
                if current.status == Status::Shown {
                    self.index.lock().note_sent(FileId(key.file), current.sent);
                }
                revisions.extend(revision);
                states.push((key.clone(), current.status));
            }
            self.write_revisions(revisions).await?;
        }
        Ok(states)
    }

    /// Checks uses, and removes those of removed files. Returns the files whose fate the others can change.
    pub(super) async fn apply_uses(&self, keys: Vec<UseKey>) -> Result<BTreeSet<FileId>> {
        let mut by_file = BTreeMap::<_, Vec<_>>::new();
        for (key, status) in self.check_uses(keys).await? {
            let id = FileId(key.file);
            let is_visible = self.index.lock().get(id).is_some_and(|entry| entry.hidden.is_none());
            // A use that is shown cannot change anything for a file that is visible already.
            if status != Status::Shown || !is_visible {
                by_file.entry(id).or_default().push(key);
            }
        }

        let mut files = BTreeSet::new();
        for (id, keys) in by_file {
            match self.find(id).await? {
                Found::Stored(_) => {
                    files.insert(id);
                }
                Found::Removed => self.remove_uses(&keys).await?,
                Found::Unknown => {
                    let mut unknown = self.unknown_uses.lock();
                    let room = MAX_UNKNOWN - unknown.len();
                    unknown.extend(keys.into_iter().take(room));
                }
            }
        }
        Ok(files)
    }

    pub(super) async fn review_all(&self, files: BTreeSet<FileId>) -> Result<()> {
        for id in files {
            self.review(id).await?;
        }
        Ok(())
    }

    /// Hides a file or shows it again, as its uses demand.
    pub(super) async fn review(&self, id: FileId) -> Result<()> {
        let _lock = self.lock(id).await;
        let Found::Stored(stored) = self.find(id).await? else { return Ok(()) };
        let cause = stored.hidden.map(|hidden| hidden.cause);
        // A file that was deleted or moderated stays hidden.
        let depends_on_uses = stored.state == State::Complete && matches!(cause, None | Some(Cause::Unused));
        if !depends_on_uses {
            return Ok(());
        }

        let owner = stored.owner.clone();
        let is_kept = stored.kept;
        let is_tracked = stored.is_tracked;
        let fate = self.hub.read(move |view| {
            // A user's portrait needs no message. One that the back end has set is not marked as kept, so the
            // profile is read.
            let is_portrait = files::named_by(&read::profile(view, &owner)?.portrait) == Some(id.0);
            let standing = match (is_kept || is_portrait, is_tracked) {
                (true, _) => Standing::Picture,
                (false, true) => Standing::Tracked,
                (false, false) => Standing::Untracked,
            };
            uses::fate_of(view, standing, &owner, id.0)
        });

        let fate = fate.await?;
        // `fate` is the cause for which the file should be hidden, or `None` if it should be visible.
        if fate == cause { Ok(()) } else { self.set_hidden(id, stored, fate).await }
    }

    /// Removes the uses of a file that no longer exists.
    pub(super) async fn forget_uses(&self, id: FileId, owner: &UserKey) -> Result<()> {
        let owner = owner.clone();
        let keys = self.hub.read(move |view| uses::of_file(view, &owner, id.0)).await?;
        self.remove_uses(&keys).await
    }

    /// Removes the uses of files that no node has, such as those of invented links.
    ///
    /// The record of a file is older than any message with its link. If all nodes have stored a use, and this
    /// node has all that they had by then, its file can therefore no longer arrive.
    pub(super) async fn forget_unknown_uses(&self) -> Result<()> {
        let keys: Vec<_> = self.unknown_uses.lock().iter().cloned().collect();
        if keys.is_empty() || !self.hub.settle_with_all().await {
            return Ok(());
        }

        for page in keys.chunks(PAGE) {
            self.remove_uses(page).await?;
            let mut unknown = self.unknown_uses.lock();
            for key in page {
                unknown.remove(key);
            }
        }
        if keys.len() == MAX_UNKNOWN {
            self.scan_request.notify_one();
        }
        Ok(())
    }

    /// Removes the records of these uses, unless their file exists.
    async fn remove_uses(&self, keys: &[UseKey]) -> Result<()> {
        for page in keys.chunks(PAGE) {
            let keys = page.to_vec();
            let removals = self.hub.read(move |view| {
                let mut removals = Vec::new();
                for key in &keys {
                    if !record::exists(view, FileId(key.file))? {
                        removals.extend(key.records(view)?.into_iter().map(|record| (record, None)));
                    }
                }
                Ok(removals)
            });
            for page in removals.await?.chunks(PAGE) {
                self.hub.set(page.to_vec()).await.map_err(Refused::from)?;
            }
        }
        Ok(())
    }

    /// Checks the files whose oldest message was sent up to this time.
    pub(super) async fn check_expired(&self, until: Timestamp) -> Result<()> {
        let due = self.index.lock().take_sent_until(until);
        for id in due {
            let Found::Stored(stored) = self.find(id).await? else { continue };
            let uses = self.hub.read(move |view| uses::of_file(view, &stored.owner, id.0)).await?;
            self.check_uses(uses).await?;
        }
        Ok(())
    }
}
