//! Hidden files: the download link no longer works, but the bytes still exist.
//!
//! The bytes stay for `files.deletion_delay`, because a report or a further message may be on its way from
//! another node. After that, they stay while a report keeps them.

use super::{
    FileId, Files, Result,
    record::{Found, Hidden, Stored},
};
use hongyan_core::{
    files::{self, Cause, Holds},
    log::{FactKey, Table},
    model::{NodeId, UserKey},
    read::records::Record,
    time::DAY,
};
use hongyan_hub::Changed;
use serde::de::IgnoredAny;
use std::{sync::Arc, time::Duration};

/// The bytes of a hidden file stay at least this long while another node is not connected.
const DELAY_FOR_ABSENT_NODE: Duration = DAY;
/// Records of reports per read. One record can have 1 MiB, because it can hold a copy of the reported
/// message.
const REPORTS_PAGE: usize = 16;

impl Files {
    /// Hides a file for this cause, or shows it again if `cause` is `None`. The caller has the lock of the
    /// file.
    pub(super) async fn set_hidden(&self, id: FileId, stored: Stored, cause: Option<Cause>) -> Result<()> {
        let at = stored.hidden.map_or_else(|| self.now(), |hidden| hidden.at);
        let stored = Stored { hidden: cause.map(|cause| Hidden { at, cause }), ..stored };
        match cause {
            // `write` wins against a concurrent `revise`, so a node that does not know of the deletion yet
            // cannot undo it. `kept` exempts the hidden bytes from `files.retention`.
            Some(Cause::Deleted) => self.write(id, Some(&Stored { kept: true, ..stored })).await,
            Some(Cause::Unused | Cause::Moderated) | None => self.revise(id, &stored).await,
        }
    }

    /// Whether a deleted file should only be hidden: a report keeps it, or its app has reports, of which
    /// one may follow.
    pub(super) fn may_be_reported(&self, id: FileId, owner: &UserKey) -> bool {
        self.policy(owner).has_reports || self.is_held(id, owner)
    }

    /// Whether a report keeps a file.
    pub(super) fn is_held(&self, id: FileId, owner: &UserKey) -> bool {
        self.index.lock().is_held(id, owner)
    }

    /// Deletes the hidden files that have waited long enough. `earlier_links`: the connections to other nodes
    /// at the previous call.
    pub(super) async fn remove_hidden(&self, earlier_links: &[(NodeId, u64)]) -> Result<()> {
        let ids = self.index.lock().select(|entry| entry.hidden.is_some());
        if ids.is_empty() {
            return Ok(());
        }

        let delay = self.config.deletion_delay;
        let delay =
            if self.has_heard_all(earlier_links).await { delay } else { delay.max(DELAY_FOR_ABSENT_NODE) };
        for id in ids {
            if self.is_spare(id, delay) {
                // A message with the file may have arrived meanwhile, which makes it visible again.
                self.review(id).await?;
                self.remove_if_spare(id, delay).await?;
            }
        }
        Ok(())
    }

    /// Whether all other nodes have been linked without a break, so that their reports and messages have
    /// arrived.
    async fn has_heard_all(&self, earlier_links: &[(NodeId, u64)]) -> bool {
        let Some(status) = self.hub.status().await else { return false };
        let links = self.calls.links();
        let is_steady =
            |node: NodeId| links.iter().any(|link| link.0 == node && earlier_links.contains(link));
        status.backlog.iter().all(|(node, _)| is_steady(*node))
    }

    /// Whether a file has been hidden for `delay`, and no report keeps it.
    fn is_spare(&self, id: FileId, delay: Duration) -> bool {
        let index = self.index.lock();
        index.get(id).is_some_and(|entry| {
            entry.hidden.is_some_and(|hidden| self.age(hidden.at) >= delay)
                && !index.is_held(id, &entry.owner)
        })
    }

    /// Deletes a file if it has been hidden for `delay`, and no report keeps it.
    pub(super) async fn remove_if_spare(&self, id: FileId, delay: Duration) -> Result<()> {
        let _lock = self.lock(id).await;
        match self.find(id).await? {
            Found::Stored(stored) if stored.hidden.is_some() && self.is_spare(id, delay) => {
                self.remove_stored(id, stored).await
            }
            Found::Stored(_) | Found::Unknown | Found::Removed => Ok(()),
        }
    }

    /// Keeps the index up to date with the reports. Never returns.
    pub(super) async fn follow_reports(&self) {
        let mut watch = self.hub.watch(&[Table::REPORTS], Duration::ZERO);
        loop {
            let result = match watch.next().await {
                Changed::All => self.load_holds().await,
                Changed::Records(records) => self.refresh_holds(records).await,
            };
            watch.done("read which files are reported", result);
        }
    }

    /// Reads which files all reports keep.
    async fn load_holds(&self) -> Result<()> {
        let mut records = Vec::new();
        let add = |record: Record<IgnoredAny>| records.push((record.owner, record.name));
        self.hub.each_record(Table::REPORTS, REPORTS_PAGE, add).await?;

        let mut holds = Holds::default();
        for (app, name) in records {
            let files = self.reported(&app, &name).await?;
            holds.set(app, name, files);
        }
        self.index.lock().holds = Some(holds);
        Ok(())
    }

    async fn refresh_holds(
        &self,
        records: impl IntoIterator<Item = (Table, UserKey, Arc<str>)>,
    ) -> Result<()> {
        for (_, app, name) in records {
            let files = self.reported(&app, &name).await?;
            if let Some(holds) = &mut self.index.lock().holds {
                holds.set(app, name, files);
            }
        }
        Ok(())
    }

    /// The files that a report keeps, with their owners.
    async fn reported(&self, app: &UserKey, name: &Arc<str>) -> Result<Vec<(files::Id, UserKey)>> {
        let key = FactKey::Record(Table::REPORTS, app.clone(), name.clone());
        let read = self.hub.read(move |view| {
            Ok(view.store.fact(&key)?.map_or_default(|fact| files::reported(key.user(), &fact)))
        });
        Ok(read.await?)
    }
}
