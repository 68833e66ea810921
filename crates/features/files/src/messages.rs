//! Ends files with their messages. [`hongyan_core::files`] has the rules.
//!
//! A *use* is a place that links to a file, usually a message: [`hongyan_core::files::uses`] defines it.
//! To *review* a file is to hide it if no use is left, or to show it again.
//!
//! There are three steps. A stored message adds a record for each use of a file. A recall, an edit,
//! retention or the removal of the conversation changes that record. Each change of a record makes every node
//! review the file.
//!
//! Four sources trigger these steps:
//!
//! | source | needed for |
//! | --- | --- |
//! | items as they are stored or swept | a message that is recalled before a reader of the log gets to it, and system messages to an erased user |
//! | the durable reader of the log | messages that were stored just before a crash |
//! | changes of records | uses that end at different nodes at the same time |
//! | a scan of all uses | whatever a node has missed |

use super::{Files, Result, uses::PAGE};
use futures_util::FutureExt as _;
use hongyan_core::{
    files::{
        removals,
        uses::{self, UseKey},
    },
    log::{Item, Table},
    model::{MessageId, Timestamp, UserKey},
    read::records,
};
use hongyan_hub::{Changed, follow};
use hongyan_support::throttle::Throttle;
use serde::de::IgnoredAny;
use std::{collections::BTreeSet, sync::Arc, time::Duration};
use tokio::time::sleep;

/// The name of the reader of the log.
const READER: &str = "files";
/// The pause between two checks of the index and of retention, and after a failure.
const TICK: Duration = Duration::from_secs(1);
/// The reader of the log is this much behind, so that it usually finds the records written, and reads many
/// items at a time.
const READER_DELAY: Duration = Duration::from_millis(100);
/// A node that has just caught up waits this long for the files of its cluster to reach the index, before it
/// concludes that there are none.
const RETIREMENT_DELAY: Duration = Duration::from_secs(10);

impl Files {
    /// Follows all sources of changes to the uses of files. Never returns.
    pub(super) async fn follow_messages(&self) {
        tokio::join!(
            self.follow_stored_items(),
            self.follow_log(),
            self.follow_uses(),
            self.follow_removed_conversations(),
            self.follow_retention(),
            self.scan_on_request()
        );
    }

    /// Whether the reader of the log is needed. A cluster without files saves its work.
    fn needs_reader(&self) -> bool {
        !self.index.lock().is_empty()
    }

    /// Records the uses in items as soon as they are stored.
    async fn follow_stored_items(&self) {
        let mut stored = self.hub.items_with_files();
        loop {
            let (items, has_missed_some) = stored.next().await;
            follow::ready(&self.hub).await;
            if self.follow_items(items).await.is_err() || has_missed_some {
                self.scan_request.notify_one();
            }
        }
    }

    /// Runs the reader of the log while it is needed.
    async fn follow_log(&self) {
        let until_need_is = async |wanted| {
            while self.needs_reader() != wanted {
                sleep(TICK).await;
            }
        };
        let consume = |mut items: Vec<Arc<Item>>| async move {
            // The consumer waits, because a reader with a delay reads each item about ten times until it is due.
            let age = items.last().map_or(READER_DELAY, |newest| self.hub.now().since(newest.at()));
            sleep(READER_DELAY.saturating_sub(age)).await;

            items.retain(|item| uses::is_relevant(item));
            while !items.is_empty() && warn_if_failed(self.follow_items(items.clone()).await) {
                sleep(TICK).await;
            }
        };
        // Retention keeps all items after the position of a reader, so the position of an unneeded reader is
        // removed. This never returns, so that the `select!` below ends only when it is needed.
        let retire = async || {
            while self.wait_for_index().await.is_err() {
                sleep(TICK).await;
            }
            sleep(RETIREMENT_DELAY).await;
            follow::stop(&self.hub, READER).await;
            std::future::pending::<()>().await;
        };

        loop {
            tokio::select! {
                () = retire() => {}
                () = until_need_is(true) => {}
            }
            tokio::select! {
                () = follow::run(self.hub.clone(), READER, Duration::ZERO, consume) => {}
                () = until_need_is(false) => {}
            }
        }
    }

    /// Reviews files when their records, or those of their uses, change.
    async fn follow_uses(&self) {
        let mut watch = self.hub.watch(&[Table::FILE_USES, Table::FILES], Duration::ZERO);
        loop {
            let changed = watch.next().await;
            follow::ready(&self.hub).await;
            watch.done("end files with their messages", self.apply_changes(changed).await);
        }
    }

    async fn apply_changes(&self, changed: Changed) -> Result<()> {
        let Changed::Records(records) = changed else {
            self.scan_request.notify_one();
            return Ok(());
        };

        let mut changed_uses = Vec::new();
        for (table, owner, name) in records {
            if table == Table::FILE_USES {
                changed_uses.push((owner, name));
            } else if let Ok(id) = name.parse() {
                self.review(id).await?;
            }
        }

        let keys = self.hub.read(move |view| {
            let mut keys = Vec::new();
            for (owner, name) in &changed_uses {
                keys.extend(uses::of_record(view, owner, name)?);
            }
            Ok(keys)
        });
        let files = self.apply_uses(keys.await?).await?;
        self.review_all(files).await
    }

    /// Checks the uses in removed conversations. A long one must not delay [`Self::follow_uses`].
    async fn follow_removed_conversations(&self) {
        let mut watch = self.hub.watch(&[Table::FILE_USES], Duration::ZERO);
        loop {
            let changed = watch.next().await;
            follow::ready(&self.hub).await;
            watch.done("end the files of removed conversations", self.check_removed(changed).await);
        }
    }

    async fn check_removed(&self, changed: Changed) -> Result<()> {
        let Changed::Records(records) = changed else {
            self.scan_request.notify_one();
            return Ok(());
        };

        for (_, _, name) in records {
            let Some(conversation) = removals::named(&name) else { continue };
            let mut next = Some(MessageId(0));
            while let Some(first) = next {
                let keys;
                (keys, next) =
                    self.hub.read(move |view| removals::uses_from(view, conversation, first)).await?;
                self.review_all(self.apply_uses(keys).await?).await?;
            }
        }
        Ok(())
    }

    /// Checks the files whose oldest message has expired.
    async fn follow_retention(&self) {
        let mut checked = Timestamp::ZERO;
        loop {
            sleep(TICK).await;
            if !self.hub.is_ready() || !self.needs_reader() {
                continue;
            }

            let Ok(until) = self.hub.read(uses::expired_until).await else { continue };
            if until == checked {
                continue;
            }
            checked = until;
            if warn_if_failed(self.check_expired(until).await) {
                self.scan_request.notify_one();
            }
        }
    }

    async fn scan_on_request(&self) {
        loop {
            self.scan_request.notified().await;
            if warn_if_failed(self.scan_uses().await) {
                self.scan_request.notify_one();
            }
            sleep(TICK).await;
        }
    }

    async fn scan_uses(&self) -> Result<()> {
        self.wait_for_index().await?;
        // Drop a pending request, because this scan covers it. Several tasks request a scan at a start.
        let _ = self.scan_request.notified().now_or_never();

        // The copies of one file are spread over all pages, so the reviews come last.
        let mut files = BTreeSet::new();
        let mut after: Option<(UserKey, Arc<str>)> = None;
        loop {
            let page = self.hub.read(move |view| {
                let after = after.as_ref().map(|(owner, name)| (owner, &**name));
                records::page::<IgnoredAny>(view, Table::FILE_USES, None, after, PAGE)
            });
            let page = page.await?;
            let Some(last) = page.last() else { return self.review_all(files).await };

            after = Some((last.owner.clone(), last.name.clone()));
            let keys = page.iter().filter_map(|record| UseKey::parse(&record.owner, &record.name));
            files.extend(self.apply_uses(keys.collect()).await?);
        }
    }
}

/// Logs an error. Returns whether there was one.
fn warn_if_failed(result: Result<()>) -> bool {
    static WARNINGS: Throttle = Throttle::new();
    let Err(error) = result else { return false };
    if WARNINGS.try_acquire() {
        tracing::warn!(%error, "cannot end files with their messages. The node tries again");
    }
    true
}
