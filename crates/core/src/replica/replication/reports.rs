//! Reports between nodes: each one tells its peers in a [`Have`] what it has on disk.
//!
//! A peer sends only a limited number of items before they are reported as stored, so a report lets it send
//! more. Some answers to clients also wait until a peer reports that it has a second copy.
//!
//! A node is *complete* once it has caught up with the cluster. It *refuses* messages while its store is
//! full.
//!
//! Nodes that share a store also send each other their *commits*: what they have just written to it. This
//! saves the others a read of the store.

use super::{Joining, Link, Replication, checks::check};
use crate::{
    log::{Item, Vector},
    model::{NodeId, Timestamp},
    replica::{Effect, Frame, Have, Turn, writer::Writer},
    store::Appended,
};
use std::{sync::Arc, time::Duration};

/// How often this node reports new items to a peer. Items that came from that peer are reported at once.
const REPORT_EVERY: Duration = Duration::from_secs(1);
/// A known peer that has never written anything, and has not caught up this long after its link came up,
/// counts as a new node that copies the whole log.
const RESTART_TIME: Duration = Duration::from_secs(5);
/// Maximum number of nodes to remember as known.
const MAX_NODES: usize = 1_024;
/// Bytes of commits to send to a peer between two of its reports. This limits the queue of a peer that has
/// stopped.
const COMMIT_WINDOW: usize = 16 << 20;

/// What this node has told a peer in a [`Have`].
#[derive(Debug)]
pub(super) struct Report {
    sent: Timestamp,
    vector: Arc<Vector>,
    complete: bool,
    refuses: bool,
}

impl Replication {
    /// Takes the report of a peer.
    pub fn on_have(&mut self, turn: &mut Turn, peer: NodeId, have: Have, writer: &mut Writer) {
        let Some(link) = self.links.get_mut(&peer) else { return };
        let Have { vector, complete, refuses, nodes, store } = have;
        if let Err(why) = check(turn, &vector) {
            return turn.push(Effect::Disconnect(peer, why));
        }

        // Learn of further nodes, and of items that this node has written and lost.
        let free_slots = MAX_NODES.saturating_sub(self.known.len());
        link.linked =
            nodes.iter().filter(|(_, linked)| *linked).map(|(node, _)| *node).take(MAX_NODES).collect();
        self.known.extend(nodes.into_iter().map(|(node, _)| node).take(free_slots));
        writer.learn(turn, vector.items());

        link.shares_store = self.store.is_some() && store == self.store;
        link.commit_bytes = 0;
        if link.shares_store && !writer.stored.includes(&vector) {
            writer.request_read();
        }

        // Answers to clients do not wait for a new peer while it copies the log. A peer without epochs in
        // this node's vector has written nothing that this node has stored.
        let may_be_new = link.is_new || turn.steady.since(link.since) > RESTART_TIME;
        link.is_new = may_be_new && !complete && writer.stored.epochs(peer).next().is_none();

        link.missed.take_if(|missed| vector.includes(missed));
        link.have = vector;
        link.complete = complete;
        link.refuses = refuses;
        link.reported = true;
        // These are the two streams to the peer: of this node's items, and of those of other nodes.
        link.own.confirm(&link.have);
        link.others.confirm(&link.have);

        // A node that is behind has to reach the vector in the first report of any one complete peer.
        if let Joining::Behind { goals, heard, .. } = &mut self.joining
            && complete
        {
            *heard = turn.steady;
            goals.entry(peer).or_insert_with(|| link.have.clone());
        }

        if self.store.is_some() {
            self.update_requests(turn, writer);
        }
        // `release` resumes sending to peers that were held after a repair of this node's store. `join` lets
        // this node serve users if it has caught up.
        self.release(turn, writer);
        self.join(turn, writer);
    }

    /// Called after an append to the log. Reports the new items to the peers that have sent them.
    ///
    /// With a shared store, also sends the commit to the other nodes, and requests another read if they have
    /// reported newer items.
    pub fn stored(&mut self, turn: &mut Turn, new: &Appended, writer: &mut Writer) {
        self.announce_commit(turn, new, writer);
        self.follow_sharing_nodes(turn, new, writer);

        if let Joining::Behind { complete, .. } = &mut self.joining {
            *complete |= writer.is_complete();
        }
        self.join(turn, writer);

        self.report_where(turn, writer, |link| link.owes_report);
    }

    /// Marks the peers that wait for a report of these items, and sends the commit to those that share the
    /// store.
    fn announce_commit(&mut self, turn: &mut Turn, new: &Appended, writer: &Writer) {
        let items = &new.items;
        // Whether this node has written anything. `new.others` counts the items that were only read from a
        // shared store. During catch-up, those can include this node's own items.
        let wrote = new.commit.is_some()
            || items.len() > new.others
            || items.iter().any(|item| item.id.series.node == writer.node);

        for (peer, link) in &mut self.links {
            // A peer waits for the report of the items that it has sent. It also waits for that of its own
            // facts, however they came here, because it answers their requests only when all nodes have them.
            let is_awaited = |item: &Arc<Item>| {
                let series = item.id.series;
                series.node == *peer && (link.requested_own || series.facts) || link.asked.contains(&series)
            };
            link.owes_report |= wrote && link.shares_store || items.iter().any(is_awaited);

            if let Some(commit) = &new.commit
                && link.shares_store
                && link.commit_bytes < COMMIT_WINDOW
            {
                link.commit_bytes += commit.len();
                turn.send(*peer, Frame::Commit(commit.clone()));
            }
        }
    }

    /// Reads a shared store again if another node has reported more. Stops requesting from peers the series
    /// that arrive through that store: those whose author is linked to a node that shares it.
    fn follow_sharing_nodes(&mut self, turn: &mut Turn, new: &Appended, writer: &mut Writer) {
        let sharing = || self.links.values().filter(|link| link.shares_store);
        if sharing().all(|link| writer.stored.includes(&link.have)) {
            writer.cancel_read();
        } else if !new.items.is_empty() {
            // Only after progress. Otherwise, a peer that reports items that do not exist would cause endless
            // reads.
            writer.request_read();
        }

        // `new.items` begins with the items that other nodes have written to the shared store.
        let others = new.items[..new.others].iter().map(|item| item.id.series);
        let delivered = others.filter(|series| sharing().any(|link| link.linked.contains(&series.node)));
        self.withdraw(turn, &delivered.collect::<Vec<_>>(), writer);
    }

    /// Reports to the peers whose last report is outdated.
    pub(super) fn send_due_reports(&mut self, turn: &mut Turn, writer: &Writer) {
        let is_due = |link: &Link| {
            let Some(last) = &link.told else { return true };
            let has_new_status =
                last.complete != self.is_complete_for(link, writer) || last.refuses != writer.refuses();
            has_new_status || turn.steady.since(last.sent) >= REPORT_EVERY && last.vector != writer.stored
        };

        let due: Vec<_> = self.links.iter().filter(|(_, link)| is_due(link)).map(|(peer, _)| *peer).collect();
        for peer in due {
            self.report(turn, peer, writer);
        }
    }

    /// Reports to each peer whose link meets the condition.
    pub(super) fn report_where(
        &mut self,
        turn: &mut Turn,
        writer: &Writer,
        condition: impl Fn(&Link) -> bool,
    ) {
        let peers: Vec<_> =
            self.links.iter().filter(|(_, link)| condition(link)).map(|(peer, _)| *peer).collect();
        for peer in peers {
            self.report(turn, peer, writer);
        }
    }

    /// Tells a peer what this node has on disk, and which nodes it knows.
    pub(super) fn report(&mut self, turn: &mut Turn, peer: NodeId, writer: &Writer) {
        let complete = self.links.get(&peer).is_some_and(|link| self.is_complete_for(link, writer));
        let refuses = writer.refuses();

        let Some(link) = self.links.get_mut(&peer) else { return };
        link.owes_report = false;
        link.told = Some(Report { sent: turn.steady, vector: writer.stored.clone(), complete, refuses });

        let nodes = self.known.iter().map(|node| (*node, self.links.contains_key(node))).collect();
        let have =
            Have { vector: Vector::clone(&writer.stored), complete, refuses, nodes, store: self.store };
        turn.send(peer, Frame::Have(have));
    }

    /// Whether this node reports itself as complete to the peer, which can then catch up by copying from it.
    const fn is_complete_for(&self, link: &Link, writer: &Writer) -> bool {
        // A held peer gets no items for now, because a repair has dropped some here. If this node has
        // timestamps in the future, a peer whose clock has not reached them would ignore them, and so miss
        // the removals that have these timestamps.
        let may_copy = !link.is_held && (link.has_timestamps || !writer.has_future_timestamps);
        // A gap means that this node has lost items which its vector still covers.
        self.is_ready() && !writer.has_gap && !writer.doubts_clock && may_copy
    }

    /// Records whether a peer has stored timestamps as late as those of this node. Returns whether that peer
    /// is complete. Missing timestamps matter only in a complete peer, because it serves users.
    pub fn compare_timestamps(&mut self, peer: NodeId, has_timestamps: bool) -> bool {
        let Some(link) = self.links.get_mut(&peer) else { return false };
        link.has_timestamps = has_timestamps;
        link.complete
    }
}
