//! What other nodes lack, for operators.
//!
//! Each node reports its version vector. The newest items are in memory, so those that a node lacks can be
//! counted. For older ones, this node keeps *samples* of its own vector over time. The first sample that
//! covers a missing item tells since when the other node has lacked it.

use crate::{
    log::{Body, Item, ItemId, Vector},
    model::{NodeId, Timestamp},
    replica::{Replica, recent::Recent},
};
use std::{sync::Arc, time::Duration};

/// Shortest time between two samples.
const SAMPLE_EVERY: Duration = Duration::from_secs(1);
/// Maximum number of samples. At this limit, the older half is merged in pairs.
const MAX_SAMPLES: usize = 256;

/// What another node lacks, according to its last report.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Backlog {
    /// The number of items that it lacks, among the newest ones that this node has in memory.
    pub items: usize,
    /// Whether it also lacks older items.
    pub more: bool,
    /// It has lacked its oldest missing item at least since this time. `None` if it lacks nothing.
    pub since: Option<Timestamp>,
}

/// The version vector of the log at the time `from`. It was unchanged up to `until`, unless the sample was
/// merged with a later one.
#[derive(Debug)]
struct Sample {
    from: Timestamp,
    until: Timestamp,
    stored: Arc<Vector>,
}

/// Samples of the log, oldest first.
#[derive(Debug, Default)]
pub(super) struct Samples(Vec<Sample>);

impl Samples {
    /// Records what is stored now.
    pub fn add(&mut self, now: Timestamp, stored: &Arc<Vector>) {
        match self.0.last_mut() {
            Some(last) if last.stored == *stored => {
                last.until = now;
                return;
            }
            Some(last) if now.since(last.from) < SAMPLE_EVERY => return,
            _ => {}
        }

        if self.0.len() == MAX_SAMPLES {
            self.merge_older_half();
        }
        self.0.push(Sample { from: now, until: now, stored: stored.clone() });
    }

    /// Merges the older half of the samples in pairs. The first of each pair stays, and covers both periods.
    fn merge_older_half(&mut self) {
        for pair in self.0[..MAX_SAMPLES / 2].as_chunks_mut::<2>().0 {
            pair[0].until = pair[1].until;
        }

        let mut place = 0;
        self.0.retain(|_| {
            let stays = place % 2 == 0 || place >= MAX_SAMPLES / 2;
            place += 1;
            stays
        });
    }

    /// When an item was accepted. Usually that is its timestamp.
    ///
    /// Facts, memberships and imported items can be backdated, which would make a backlog look old. Their
    /// time is therefore estimated: it is at least that of the last sample that lacks them.
    pub fn accepted_at(&self, item: &Item) -> Timestamp {
        if !matches!(item.body, Body::Fact(..) | Body::Membership(_) | Body::Unreadable)
            && !item.is_imported()
        {
            return item.at();
        }

        let last_without = self.0.iter().rfind(|sample| !sample.stored.covers(item.id));
        let earliest = match last_without {
            Some(sample) => sample.until,
            None => self.0.first().map_or_default(|sample| sample.from),
        };
        item.at().max(earliest)
    }

    /// The backlog of a node that lacks the items for which `lacks` is true.
    fn backlog(&self, recent: &Recent, lacks: impl Fn(ItemId) -> bool) -> Backlog {
        let mut missing = recent.iter().filter(|item| lacks(item.id));
        let first = missing.next();
        let items = first.map_or(0, |_| 1 + missing.count());

        // `items()` has only the newest item of each series. That suffices: a node that has it has all
        // earlier ones.
        let lacks_part_of = |vector: &Vector| vector.items().any(&lacks);
        let more = lacks_part_of(recent.before());

        let since_sample =
            self.0.iter().find(|sample| lacks_part_of(&sample.stored)).map(|sample| sample.from);
        let since_item = first.map(|item| self.accepted_at(item));
        Backlog { items, more, since: since_sample.into_iter().chain(since_item).min() }
    }
}

impl Replica {
    /// What each known node lacks, whether it is linked or not. `None` if it has not reported since this node
    /// started.
    #[must_use]
    pub fn backlog(&self) -> Vec<(NodeId, Option<Backlog>)> {
        let backlog_of = |node| {
            let (have, shares_store) = self.replication.last_report(node)?;
            // A node has its own items, even if its last report is older than they are.
            let lacks = |item: ItemId| !shares_store && item.series.node != node && !have.covers(item);
            Some(self.samples.backlog(&self.recent, lacks))
        };
        self.replication.other_nodes(&self.writer).into_iter().map(|node| (node, backlog_of(node))).collect()
    }

    /// Number of epochs in the log: periods in which a node has numbered its items without a break. The limit
    /// is [`MAX_ENTRIES`](crate::log::MAX_ENTRIES).
    #[must_use]
    pub fn epochs(&self) -> usize {
        self.writer.accepted().len()
    }
}
