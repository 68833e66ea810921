//! Requests items from other nodes, reports to them what is on disk here, and decides when this node may
//! serve users.
//!
//! Each node requests a peer's own items when their link comes up. If it lacks an item that another peer has
//! had for two seconds, it requests the items of this series there as well, until the author's own stream
//! delivers them again. This covers broken and slow links, dead nodes, lost disks and new nodes.
//!
//! Several nodes can share a store. They request nothing from each other: each one reads what the others have
//! written. One of them, which rendezvous hashing selects, requests the items of a node elsewhere.
//!
//! Items leave through a [`Stream`], whose *window* limits the items in flight. Those that arrive are checked
//! in [`Replication::on_log`], and go to `writer`, which queues them for the store. [`reports`] tells peers
//! what has been stored.
//!
//! Invariant: a peer gets an item only after all facts that were stored before it here, because every stream
//! contains the facts of all nodes in the order of the log (rule 2 in ARCHITECTURE.md).

mod checks;
mod elsewhere;
mod facts_only;
mod joining;
mod known;
mod repaired;
mod reports;
mod stream;

use super::{
    Effect, Fault, Frame, Options, Source, StreamPage, Turn, presence::select, recent::Recent, writer::Writer,
};
use crate::{
    hash::{Map, map},
    log::{Item, ItemId, MAX_ENTRIES, Series, Vector},
    model::{NodeId, Timestamp},
    store::State,
};
use checks::{NewEpochs, WRONG_CLOCK, check, is_ahead};
use joining::Joining;
use reports::Report;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use stream::{Receiver, Stream, WINDOW_BYTES, WINDOW_ITEMS};

/// The number of streams that a peer can request per second, each with a [`Frame::Want`]. Each costs a read.
const MAX_WANTS: u32 = 100;
/// How long answers wait for a peer that has returned, and has yet to store what it has missed.
const CATCH_UP_WAIT: Duration = Duration::from_secs(5);

/// A link to a peer.
#[derive(Debug, Default)]
struct Link {
    /// The stream of this node's own items to the peer.
    own: Stream,
    /// The stream of other nodes' items to the peer.
    others: Stream,
    /// What the peer has on disk.
    have: Vector,
    /// Whether the peer is [complete](super::Have::complete): it has caught up with the cluster.
    complete: bool,
    /// Whether the peer [refuses](super::Have::refuses) messages, because its store is full.
    refuses: bool,
    /// Whether the peer has sent a report since the link came up.
    reported: bool,
    /// The last report to the peer about this node's disk.
    told: Option<Report>,
    /// Whether this node owes the peer a report at once, because the peer waits for it.
    owes_report: bool,
    /// Whether the peer gets no items for now, because a repair has dropped items here. See [`repaired`].
    is_held: bool,
    /// Whether the peer has said that it has stored timestamps as late as those of this node. It matters only
    /// while this node has timestamps in the future.
    has_timestamps: bool,
    /// Whether the peer is a new node that is still copying the log, which can take hours.
    is_new: bool,
    /// This node's own items at the time when the link came up, until the peer has them all.
    missed: Option<Vector>,
    /// When the link came up.
    since: Timestamp,
    /// Whether the peer uses the same store.
    shares_store: bool,
    /// Bytes of commits sent to the peer since its last report.
    commit_bytes: usize,
    /// To which nodes the peer is linked.
    linked: Vec<NodeId>,
    /// Whether this node has requested the peer's own items.
    requested_own: bool,
    /// Series of other nodes that this node has requested from the peer.
    asked: BTreeSet<Series>,
    /// Number of the last stream that this node has requested from the peer.
    last_requested: u64,
    /// The numbers of the current streams from the peer, indexed by [`Source`]. Streams are numbered from 1,
    /// so 0 means none.
    streams: [u64; 2],
    /// The second in which the peer last requested a stream.
    want_second: u64,
    /// How many streams it has requested in that second.
    wants: u32,
}

/// Whether nodes that refuse messages count among those that can store an item.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum FullNodes {
    /// They count, because they store this item in their reserved space, as they do with a ban.
    Included,
    /// They do not count.
    Excluded,
}

/// How far an item has spread among the linked nodes.
pub(super) struct Copies {
    /// The number of nodes that have the item.
    pub stored: usize,
    /// The number of nodes that have the item or can store it.
    pub possible: usize,
    /// The number of nodes that have the item, or can store it and are not far behind.
    pub soon: usize,
}

/// The links of this node, and what it knows of the other nodes.
#[derive(Debug)]
pub(super) struct Replication {
    node: NodeId,
    /// Identifies the store if other nodes use it, too.
    store: Option<u64>,
    fault: Option<Fault>,
    links: BTreeMap<NodeId, Link>,
    /// The id of the newest stream to any peer. Unlike the *number* that the peer gives a stream, an id is
    /// not used again on a later link.
    last_stream_id: u64,
    /// Nodes with which this node or its peers have been linked. Some of them may have written nothing yet.
    known: BTreeSet<NodeId>,
    /// The nodes with which this node has been linked itself. They are stored with each batch, so that an old
    /// copy of a disk contains at least the nodes with which the cluster has begun.
    met: BTreeSet<NodeId>,
    /// Nodes that an operator has removed from the cluster.
    forgotten: BTreeSet<NodeId>,
    /// For each node whose link has ended: what it had then, and whether it uses the same store.
    unlinked: BTreeMap<NodeId, (Vector, bool)>,
    joining: Joining,
    /// Number of other nodes that start a new cluster together with this one.
    founders: usize,
    /// For each series of which a peer has more: since when this node has waited, and for which item number.
    /// See [`elsewhere`].
    lacking: Map<Series, (Timestamp, u64)>,
    new_epochs: NewEpochs,
    /// Whether this node requests only facts, because it refuses messages.
    facts_only: bool,
    /// Covers the items that a repair may have dropped. See [`Options::doubtful`].
    doubtful: Vector,
}

impl Replication {
    pub fn new(options: &Options, state: &State, now: Timestamp) -> Self {
        let Options { node, store, founders, required, doubtful, fault, .. } = options.clone();
        let joining = match founders {
            None => Joining::Done,
            Some(_) => {
                let complete = state.was_complete();
                Joining::Behind { goals: BTreeMap::new(), heard: now, complete, required }
            }
        };

        Self {
            node,
            store,
            fault,
            links: BTreeMap::new(),
            last_stream_id: 0,
            known: state.nodes.clone(),
            met: state.nodes.clone(),
            forgotten: BTreeSet::new(),
            unlinked: BTreeMap::new(),
            joining,
            founders: founders.unwrap_or(0),
            lacking: map(),
            new_epochs: NewEpochs::default(),
            facts_only: false,
            doubtful,
        }
    }

    /// Whether this node may serve users.
    pub const fn is_ready(&self) -> bool {
        matches!(self.joining, Joining::Done)
    }

    /// Nodes with which this node has been linked.
    pub const fn met(&self) -> &BTreeSet<NodeId> {
        &self.met
    }

    /// The linked nodes.
    pub fn linked(&self) -> impl Iterator<Item = NodeId> {
        self.links.keys().copied()
    }

    /// Counts the linked nodes that have this item, and those that can have it.
    pub fn copies(&self, item: ItemId, now: Timestamp, full_nodes: FullNodes) -> Copies {
        let mut copies = Copies { stored: 0, possible: 0, soon: 0 };
        for link in self.links.values() {
            let has_item = link.have.covers(item);
            let is_copying_log = link.is_new && link.reported;
            let is_full = link.refuses && full_nodes == FullNodes::Excluded;
            let can_store = !is_copying_log && !is_full;

            copies.stored += usize::from(has_item);
            copies.possible += usize::from(has_item || can_store);
            copies.soon += usize::from(has_item || can_store && !link.is_far_behind(now));
        }
        copies
    }

    /// Whether linked nodes have all of these items.
    ///
    /// An author sends only items that are on its disk, so a linked, complete author has those of its
    /// latest epoch. All remaining items have to be on one and the same
    /// peer. A peer with the same store counts as having all items.
    pub fn has_copy_of(&self, items: &Vector) -> bool {
        if self.links.values().any(|link| link.shares_store) {
            return true;
        }

        let mut rest = items.clone();
        rest.retain(|item| {
            let Series { node, epoch, .. } = item.series;
            let is_latest = items.epochs(node).next_back() == Some(epoch);
            !is_latest || !self.links.get(&node).is_some_and(|author| author.complete)
        });
        self.links.values().any(|link| link.have.includes(&rest))
    }

    /// What each linked node has on disk.
    pub fn have(&self) -> impl Iterator<Item = (NodeId, &Vector)> {
        self.links.iter().map(|(peer, link)| (*peer, &link.have))
    }

    /// What linked nodes have reported to have on disk.
    pub fn reported(&self) -> impl Iterator<Item = &Vector> {
        self.links.values().filter(|link| link.reported).map(|link| &link.have)
    }

    /// A link is up. Drops the effects of this turn that were meant for the previous link to this peer.
    ///
    /// Otherwise, they would be carried out after the turn, on the new link. The numbers of streams begin at
    /// 1 again there, so the peer would take a page from the middle of the old stream for the beginning of
    /// the new one, and skip the items before it.
    pub fn up(&mut self, turn: &mut Turn, peer: NodeId, writer: &mut Writer) {
        let is_stale = |effect: &Effect| match effect {
            Effect::Send(to, _) | Effect::Disconnect(to, _) => *to == peer,
            _ => false,
        };
        if self.fault != Some(Fault::StaleFrames) {
            turn.effects.retain(|effect| !is_stale(effect));
        }
        writer.forget_peer(peer);

        let is_held = !self.doubtful.is_empty() && self.fault != Some(Fault::SpreadGap);
        let is_new = self.is_ready() && !self.known.contains(&peer);
        let mut own = Vector::clone(&writer.stored);
        own.retain(|item| item.series.node == self.node);
        let link = Link { is_held, is_new, missed: Some(own), since: turn.steady, ..Link::default() };
        self.links.insert(peer, link);
        self.known.insert(peer);
        self.met.insert(peer);

        self.linked_changed(turn, writer);
        self.report(turn, peer, writer);
    }

    /// Tells the nodes with the same store to which nodes this one is linked, and requests the items for
    /// which it is responsible.
    fn linked_changed(&mut self, turn: &mut Turn, writer: &mut Writer) {
        self.report_where(turn, writer, |link| link.shares_store);
        self.update_requests(turn, writer);
    }

    /// Whether this node requests the items of `author` from `peer`, and no other node with the same store
    /// does.
    fn is_responsible(&self, author: NodeId, peer: NodeId) -> bool {
        if self.facts_only {
            return false;
        }
        if self.store.is_none() {
            return true;
        }

        // Until the first report, it is not known whether the peer uses the same store.
        let is_elsewhere = self.links.get(&peer).is_some_and(|link| link.reported && !link.shares_store);
        let others = self
            .links
            .iter()
            .filter(|(_, link)| link.shares_store && !link.refuses && link.linked.contains(&peer));
        let able = others.map(|(other, _)| *other).chain([self.node]);
        is_elsewhere && select(author.0.into(), able) == Some(self.node)
    }

    /// Requests each peer's own items if this node has become responsible for them, and stops the stream if
    /// it no longer is.
    fn update_requests(&mut self, turn: &mut Turn, writer: &mut Writer) {
        let responsible: Vec<_> = self.links.keys().map(|peer| self.is_responsible(*peer, *peer)).collect();
        for ((peer, link), selected) in self.links.iter_mut().zip(responsible) {
            if selected == link.requested_own {
                continue;
            }

            link.requested_own = selected;
            if selected {
                link.request(turn, *peer, Source::Own, writer);
            } else {
                writer.forget((*peer, Source::Own));
                // No stream has the number 0, so frames that are still on their way are ignored.
                link.streams[Source::Own as usize] = 0;
                turn.send(*peer, Frame::Stop);
            }
        }
        self.request_facts(turn, writer);
    }

    /// The peer no longer needs this node's own items.
    pub fn on_stop(&mut self, peer: NodeId) {
        if let Some(link) = self.links.get_mut(&peer) {
            link.own = Stream::default();
        }
    }

    /// A link is down. Remembers what the peer had, and drops what it has sent and this node has not accepted
    /// yet.
    pub fn down(&mut self, turn: &mut Turn, peer: NodeId, writer: &mut Writer) {
        if let Some(link) = self.links.remove(&peer).filter(|link| link.reported) {
            self.unlinked.insert(peer, (link.have, link.shares_store));
        }

        // Keep the queued items if the store is blocked and revocations, such as bans, wait for it. The node
        // is suspended until it has stored them, and may have no other link to get them from.
        if !writer.is_blocked() || writer.revocations.is_empty() {
            writer.forget_peer(peer);
        }

        if let Joining::Behind { goals, .. } = &mut self.joining {
            goals.remove(&peer);
        }
        self.linked_changed(turn, writer);
    }

    /// The peer requests a stream. `vector` covers what it has, and `series` names what it wants of other
    /// authors.
    pub fn on_want(
        &mut self,
        turn: &mut Turn,
        peer: NodeId,
        (source, number): (Source, u64),
        vector: Vector,
        series: Vec<Series>,
        writer: &mut Writer,
    ) {
        let Some(link) = self.links.get_mut(&peer) else { return };
        if let Err(why) = check(turn, &vector) {
            return turn.push(Effect::Disconnect(peer, why));
        }

        // A version vector has at most `MAX_ENTRIES` entries, and each stands for two series.
        let wants = link.count_want(turn.steady);
        if wants > MAX_WANTS || series.len() > 2 * MAX_ENTRIES {
            return turn.push(Effect::Disconnect(peer, "it requests too many items"));
        }

        // Check whether the peer has items that this node has written and lost. Unlike the peer's reports,
        // `vector` also covers items that are on their way to its disk.
        writer.learn(turn, vector.items());

        self.last_stream_id += 1;
        let author = (source == Source::Own).then_some(self.node);
        *link.stream(source) =
            Stream::new(vector, author, series.into_iter().collect(), (number, self.last_stream_id));
    }

    /// A peer has sent items on the stream with the number `stream`. `skipped` covers those that it reports
    /// as deleted.
    pub fn on_log(
        &mut self,
        turn: &mut Turn,
        peer: NodeId,
        (source, stream): (Source, u64),
        items: Vec<Arc<Item>>,
        skipped: Vector,
        writer: &mut Writer,
    ) {
        // Frames of a stream that was replaced may still be on their way.
        if self.links.get(&peer).is_none_or(|link| link.streams[source as usize] != stream) {
            return;
        }

        // A correct peer can exceed its window, because it checks the window only before each page. Twice the
        // window is the limit of the protocol.
        let (count, bytes) = writer.queued((peer, source));
        if count > 2 * WINDOW_ITEMS || bytes > 2 * WINDOW_BYTES {
            turn.push(Effect::Disconnect(peer, "it sends more than its window allows"));
            return;
        }
        if let Err(why) = self.check_items(turn, (peer, source), &items, &skipped, writer) {
            return turn.push(Effect::Disconnect(peer, why));
        }

        if source == Source::Own {
            // The author delivers these series again, so no other peer needs to.
            let new = items.iter().filter(|item| !writer.has(item.id));
            let delivered: Vec<_> = new.map(|item| item.id.series).collect();
            self.withdraw(turn, &delivered, writer);
        }

        writer.learn(turn, items.iter().map(|item| item.id).chain(skipped.items()));
        writer.enqueue((peer, source), items, skipped);
    }

    /// Checks that a peer may send `items` and report those that `skipped` covers as deleted.
    fn check_items(
        &mut self,
        turn: &Turn,
        (peer, source): (NodeId, Source),
        items: &[Arc<Item>],
        skipped: &Vector,
        writer: &Writer,
    ) -> Result<(), &'static str> {
        check(turn, skipped)?;

        let asked = self.links.get(&peer).map(|link| &link.asked);
        let is_expected = |series: Series| match source {
            // Every stream carries the facts of all nodes.
            _ if series.facts => true,
            Source::Own => series.node == peer,
            Source::Others => asked.is_some_and(|asked| asked.contains(&series)),
        };

        let mut new_epochs = BTreeSet::new();
        for id in items.iter().map(|item| item.id).chain(skipped.items()) {
            // Item numbers and epochs derive from the author's clock, so they can be in the future.
            if is_ahead(turn, id) {
                return Err(WRONG_CLOCK);
            }
            if !is_expected(id.series) {
                return Err("it has sent items of another node that were not requested");
            }
            // Collect the unknown epochs, each under its series of non-facts. More than `MAX_ENTRIES` are
            // refused in any case.
            if !writer.accepted().has_epoch(id.series) && new_epochs.len() <= MAX_ENTRIES {
                new_epochs.insert(Series { facts: false, ..id.series });
            }
        }

        if new_epochs.is_empty() {
            return Ok(());
        }
        let is_ready = self.is_ready();
        self.new_epochs.add(turn, peer, new_epochs, writer.accepted(), is_ready)
    }

    /// Periodic work: sends reports that are due and requests missing items from other peers.
    pub fn tick(&mut self, turn: &mut Turn, writer: &mut Writer) {
        self.join(turn, writer);
        self.follow_store(turn, writer);
        self.release(turn, writer);
        self.send_due_reports(turn, writer);

        let passes_facts = self.fault != Some(Fault::OwnFactsOnly);
        for (peer, Link { own, others, have, .. }) in self.links.iter_mut().filter(|(_, link)| !link.refuses)
        {
            let to = Receiver { peer: *peer, source: Source::Own, have, passes_facts };
            own.review(to, &writer.stored);
            others.review(Receiver { source: Source::Others, ..to }, &writer.stored);
        }

        if self.fault != Some(Fault::OwnStreamOnly) {
            self.request_elsewhere(turn, writer);
        }
    }

    /// Sends what the windows allow. `recent` has the newest items in memory, and `stored` covers those on
    /// disk.
    pub fn advance(&mut self, turn: &mut Turn, recent: &Recent, stored: &Vector) {
        let passes_facts = self.fault != Some(Fault::OwnFactsOnly);
        for (peer, link) in self.links.iter_mut().filter(|(_, link)| !link.is_held) {
            let Link { own, others, have, .. } = link;
            let to = Receiver { peer: *peer, source: Source::Own, have, passes_facts };
            own.advance(turn, to, recent, stored);
            others.advance(turn, Receiver { source: Source::Others, ..to }, recent, stored);
        }
    }

    /// The store has returned items for the stream to `peer` that has this id. `None`: the read has failed.
    pub fn read(
        &mut self,
        turn: &mut Turn,
        peer: NodeId,
        source: Source,
        stream_id: u64,
        page: Option<StreamPage>,
    ) {
        let passes_facts = self.fault != Some(Fault::OwnFactsOnly);
        let Some(link) = self.links.get_mut(&peer) else { return };
        let Link { own, others, have, .. } = link;
        let stream = if source == Source::Own { own } else { others };
        stream.read(turn, Receiver { peer, source, have, passes_facts }, stream_id, page);
    }
}

impl Link {
    /// Whether the peer has returned with so much to catch up that it will get new items only much later.
    fn is_far_behind(&self, now: Timestamp) -> bool {
        self.missed.is_some() && now.since(self.since) > CATCH_UP_WAIT
    }

    const fn stream(&mut self, source: Source) -> &mut Stream {
        match source {
            Source::Own => &mut self.own,
            Source::Others => &mut self.others,
        }
    }

    /// Counts a request of the peer for a stream. Returns how many it has made in this second.
    fn count_want(&mut self, now: Timestamp) -> u32 {
        let second = now.seconds();
        if self.want_second != second {
            self.want_second = second;
            self.wants = 0;
        }
        self.wants += 1;
        self.wants
    }

    /// Requests a stream from this peer, which replaces the previous one. The queued items of the previous
    /// stream are dropped, and the new stream sends them again.
    fn request(&mut self, turn: &mut Turn, peer: NodeId, source: Source, writer: &mut Writer) {
        writer.forget((peer, source));
        self.last_requested += 1;
        self.streams[source as usize] = self.last_requested;

        let series = if source == Source::Own { Vec::new() } else { self.asked.iter().copied().collect() };
        let stream = self.last_requested;
        turn.send(peer, Frame::Want { source, stream, vector: writer.accepted().clone(), series });
    }
}
