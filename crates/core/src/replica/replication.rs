//! Requests items from other nodes, reports to them what is on disk here, and decides when this node may serve users.
//!
//! Each node requests a peer's own items when their link comes up. If it lacks an item that another peer has had for two
//! seconds, it requests the items of this series there as well, until the author's own stream delivers them again. This covers
//! broken and slow links, dead nodes, lost disks and new nodes.
//!
//! Several nodes can share a store. They request nothing from each other: each one reads what the others have written. One of them, which
//! rendezvous hashing selects, requests the items of a node elsewhere.
//!
//! Invariant: a peer gets an item only after all facts that were stored before it here (rule 2), because every stream
//! contains the facts of all nodes in the order of the log.

mod elsewhere;
mod facts_only;
mod joining;
mod known;
mod repaired;

use super::{
    Effect, Fault, Frame, Have, Options, Source, StreamPage, Turn,
    checks::{NewEpochs, WRONG_CLOCK, check, is_ahead},
    presence::select,
    recent::Recent,
    stream::{Receiver, Stream, WINDOW_BYTES, WINDOW_ITEMS},
    writer::Writer,
};
use crate::{
    hash::{Map, map},
    log::{Item, ItemId, MAX_ENTRIES, Series, Vector},
    model::{NodeId, Timestamp},
    store::{Appended, State},
};
use joining::Joining;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

/// How often this node reports new items to a peer, in microseconds. Items of the peer are acknowledged at once.
const REPORT_EVERY: u64 = 1_000_000;
/// A known node that has never written anything counts as new if its start takes longer, in microseconds.
const RESTART_TIME: u64 = 5_000_000;
/// Streams that a peer can request per second. Each costs a read.
const MAX_WANTS: u32 = 100;
/// Maximum number of nodes to remember as known.
const MAX_NODES: usize = 1_024;
/// Bytes of commits to send to a peer between two of its reports. This limits the queue of a peer that has stopped.
const COMMIT_WINDOW: usize = 16 << 20;

/// A link to a peer.
#[derive(Debug, Default)]
struct Link {
    own: Stream,
    others: Stream,
    /// What the peer has on disk.
    have: Vector,
    complete: bool,
    refuses: bool,
    /// Whether the peer has sent a report since the link came up.
    reported: bool,
    /// The last report to the peer about this node's disk, and when it was sent.
    told: Option<(Timestamp, Told)>,
    /// A report is due, because the peer waits for it.
    owes: bool,
    /// Whether the peer gets no items for now, see [`repaired`].
    is_held: bool,
    /// Whether the peer is a new node that is still copying the log, which can take hours.
    is_new: bool,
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
    /// Number of the last stream that was requested.
    requested: u64,
    /// Numbers of the current streams from the peer: its own items, and those of others.
    streams: [u64; 2],
    /// The second in which the peer last requested a stream, and how often it did then.
    wants: (u64, u32),
}

/// Vector, complete, refuses: see [`Have`].
type Told = (Arc<Vector>, bool, bool);

#[derive(Debug)]
pub(super) struct Replication {
    node: NodeId,
    /// Identifies the store if other nodes use it, too.
    store: Option<u64>,
    fault: Option<Fault>,
    links: BTreeMap<NodeId, Link>,
    /// Number of streams that peers have requested.
    streams: u64,
    /// Nodes with which this node or its peers have been linked. Some of them may have written nothing yet.
    known: BTreeSet<NodeId>,
    /// Those with which this node has been linked itself. They are stored with each batch, so that an old copy of a disk contains at
    /// least the nodes with which the cluster has begun.
    met: BTreeSet<NodeId>,
    /// Nodes that an operator has removed from the cluster.
    forgotten: BTreeSet<NodeId>,
    /// What nodes had when their links ended, and whether they use the same store.
    unlinked: BTreeMap<NodeId, (Vector, bool)>,
    joining: Joining,
    /// Number of other nodes that start a new cluster together with this one.
    founders: usize,
    /// Per series: since when this node has lacked items, and up to which number.
    lacking: Map<Series, (Timestamp, u64)>,
    new_epochs: NewEpochs,
    /// Whether this node requests only facts, because it refuses messages.
    facts_only: bool,
    /// See [`Options::doubtful`].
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
            streams: 0,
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

    /// Number of linked nodes that have this item or can store it, and number of those that have it.
    ///
    /// * `uses_reserve`: whether nodes that refuse messages may store it, too.
    pub fn copies(&self, item: ItemId, uses_reserve: bool) -> (usize, usize) {
        let copies = self.links.values().filter(|link| link.have.covers(item)).count();
        let full = self
            .links
            .values()
            .filter(|link| {
                (link.is_new && link.reported || link.refuses && !uses_reserve) && !link.have.covers(item)
            })
            .count();
        (self.links.len() - full, copies)
    }

    /// Whether linked nodes have all of these items. An author sends only items that are on its disk, so it has those of its latest
    /// epoch. All others have to be on one and the same node.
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

    /// A link is up. Drops the effects of this turn that were meant for the previous one.
    ///
    /// The driver carries them out after the turn, on the new link. The numbers of streams begin at 1 again there, so the peer would take
    /// a page from the middle of the old stream for the beginning of the new one, and skip the items before it.
    pub fn up(&mut self, turn: &mut Turn, peer: NodeId, writer: &mut Writer) {
        let is_stale = |effect: &Effect| matches!(effect, Effect::Send(to, _) | Effect::Disconnect(to, _) if *to == peer);
        if self.fault != Some(Fault::StaleFrames) {
            turn.effects.retain(|effect| !is_stale(effect));
        }
        writer.forget_peer(peer);
        let is_held = !self.doubtful.is_empty() && self.fault != Some(Fault::SpreadGap);
        let is_new = self.is_ready() && !self.known.contains(&peer);
        self.links.insert(peer, Link { is_held, is_new, since: turn.steady, ..Link::default() });
        self.known.insert(peer);
        self.met.insert(peer);
        self.linked_changed(turn, writer);
        self.report(turn, peer, writer);
    }

    /// Tells the nodes with the same store to which nodes this one is linked, and requests the items for which it is responsible.
    fn linked_changed(&mut self, turn: &mut Turn, writer: &mut Writer) {
        let sharing: Vec<_> =
            self.links.iter().filter(|(_, link)| link.shares_store).map(|(peer, _)| *peer).collect();
        sharing.into_iter().for_each(|peer| self.report(turn, peer, writer));
        self.select(turn, writer);
    }

    /// Whether this node requests the items of `author` from `peer`, and no other node with the same store does.
    fn is_responsible(&self, author: NodeId, peer: NodeId) -> bool {
        if self.facts_only || self.store.is_none() {
            return !self.facts_only;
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

    /// Requests the own items of those peers for which this node is responsible.
    fn select(&mut self, turn: &mut Turn, writer: &mut Writer) {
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
                // Ignores what is on its way.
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

    pub fn down(&mut self, turn: &mut Turn, peer: NodeId, writer: &mut Writer) {
        if let Some(link) = self.links.remove(&peer).filter(|link| link.reported) {
            self.unlinked.insert(peer, (link.have, link.shares_store));
        }
        // A suspended node needs the revocations that wait for its store, and may have no other link.
        if !writer.is_blocked() || writer.revocations.is_empty() {
            writer.forget_peer(peer);
        }
        if let Joining::Behind { goals, .. } = &mut self.joining {
            goals.remove(&peer);
        }
        self.linked_changed(turn, writer);
    }

    /// The peer starts a stream.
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
        let second = turn.steady.0 / 1_000_000;
        link.wants = if link.wants.0 == second { (second, link.wants.1 + 1) } else { (second, 1) };
        if link.wants.1 > MAX_WANTS || series.len() > 2 * MAX_ENTRIES {
            return turn.push(Effect::Disconnect(peer, "it requests too many items"));
        }
        // Unlike the peer's reports, this covers items that are on their way to its disk.
        writer.learn(turn, vector.items());
        let (author, series) = ((source == Source::Own).then_some(self.node), series.into_iter().collect());
        self.streams += 1;
        let id = self.streams;
        *link.stream(source) = Stream::new(vector, author, series, (number, id));
    }

    /// Items of a peer have arrived.
    pub fn on_log(
        &mut self,
        turn: &mut Turn,
        peer: NodeId,
        (source, stream): (Source, u64),
        items: Vec<Arc<Item>>,
        skipped: Vector,
        writer: &mut Writer,
    ) {
        if self.links.get(&peer).is_none_or(|link| link.streams[source as usize] != stream) {
            return;
        }
        let (count, bytes) = writer.queued((peer, source));
        if count > 2 * WINDOW_ITEMS || bytes > 2 * WINDOW_BYTES {
            turn.push(Effect::Disconnect(peer, "it sends more than its window allows"));
            return;
        }
        if let Err(why) = self.check_items(turn, (peer, source), &items, &skipped, writer) {
            return turn.push(Effect::Disconnect(peer, why));
        }
        if source == Source::Own {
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
            _ if series.facts => true,
            Source::Own => series.node == peer,
            Source::Others => asked.is_some_and(|asked| asked.contains(&series)),
        };
        let mut new = BTreeSet::new();
        for id in items.iter().map(|item| item.id).chain(skipped.items()) {
            if is_ahead(turn, id) {
                return Err(WRONG_CLOCK);
            }
            if !is_expected(id.series) {
                return Err("it has sent items of another node that were not requested");
            }
            if !writer.accepted().has_epoch(id.series) && new.len() <= MAX_ENTRIES {
                new.insert(Series { facts: false, ..id.series });
            }
        }
        let is_ready = self.is_ready();
        if new.is_empty() {
            Ok(())
        } else {
            self.new_epochs.add(turn, peer, new, writer.accepted(), is_ready)
        }
    }

    /// The peer has this on disk.
    pub fn on_have(&mut self, turn: &mut Turn, peer: NodeId, have: Have, writer: &mut Writer) {
        let Some(link) = self.links.get_mut(&peer) else { return };
        let Have { vector, complete, refuses, nodes, store } = have;
        if let Err(why) = check(turn, &vector) {
            return turn.push(Effect::Disconnect(peer, why));
        }
        let room = MAX_NODES.saturating_sub(self.known.len());
        link.linked =
            nodes.iter().filter(|(_, linked)| *linked).map(|(node, _)| *node).take(MAX_NODES).collect();
        self.known.extend(nodes.into_iter().map(|(node, _)| node).take(room));
        writer.learn(turn, vector.items());
        link.shares_store = self.store.is_some() && store == self.store;
        link.commit_bytes = 0;
        let may_be_new = link.is_new || turn.steady.since(link.since) > RESTART_TIME;
        link.is_new = may_be_new && !complete && writer.stored.epochs(peer).next().is_none();
        if link.shares_store && !writer.stored.includes(&vector) {
            writer.request_read();
        }
        (link.have, link.complete, link.refuses, link.reported) = (vector, complete, refuses, true);
        for stream in [&mut link.own, &mut link.others] {
            stream.confirm(&link.have);
        }
        if let Joining::Behind { goals, heard, .. } = &mut self.joining
            && complete
        {
            *heard = turn.steady;
            goals.entry(peer).or_insert_with(|| link.have.clone());
        }
        if self.store.is_some() {
            self.select(turn, writer);
        }
        self.release(turn, writer);
        self.join(turn, writer);
    }

    /// Reports new items of the log to the peers that have sent them.
    ///
    /// With a shared store, also sends the commit to the other nodes, and requests another read if they have reported newer items.
    pub fn stored(&mut self, turn: &mut Turn, new: &Appended, writer: &mut Writer) {
        let items = &new.items;
        // During catch-up, `new.others` also counts this node's own items.
        let wrote = new.commit.is_some()
            || items.len() > new.others
            || items.iter().any(|item| item.id.series.node == writer.node);
        for (peer, link) in &mut self.links {
            // The author of a fact waits until all nodes have it.
            let is_sent = |item: &Arc<Item>| {
                let series = item.id.series;
                series.node == *peer && (link.requested_own || series.facts) || link.asked.contains(&series)
            };
            link.owes |= wrote && link.shares_store || items.iter().any(is_sent);
            if let Some(commit) = &new.commit
                && link.shares_store
                && link.commit_bytes < COMMIT_WINDOW
            {
                link.commit_bytes += commit.len();
                turn.send(*peer, Frame::Commit(commit.clone()));
            }
        }
        let sharing = || self.links.values().filter(|link| link.shares_store);
        if sharing().all(|link| writer.stored.includes(&link.have)) {
            writer.cancel_read();
        } else if !items.is_empty() {
            // Only after progress. Otherwise, a peer that reports items that do not exist would cause endless reads.
            writer.request_read();
        }
        let others = new.items[..new.others].iter().map(|item| item.id.series);
        let delivered = others.filter(|series| sharing().any(|link| link.linked.contains(&series.node)));
        self.withdraw(turn, &delivered.collect::<Vec<_>>(), writer);
        if let Joining::Behind { complete, .. } = &mut self.joining {
            *complete |= writer.is_complete();
        }
        self.join(turn, writer);
        let owing: Vec<_> = self.links.iter().filter(|(_, link)| link.owes).map(|(peer, _)| *peer).collect();
        owing.into_iter().for_each(|peer| self.report(turn, peer, writer));
    }

    /// Whether the peer can catch up by copying from this node.
    const fn is_complete_for(&self, link: &Link, writer: &Writer) -> bool {
        self.is_ready() && !writer.has_gap && !link.is_held
    }

    fn report(&mut self, turn: &mut Turn, peer: NodeId, writer: &Writer) {
        let complete = self.links.get(&peer).is_some_and(|link| self.is_complete_for(link, writer));
        let refuses = writer.refuses();
        let linked: BTreeSet<_> = self.links.keys().copied().collect();
        let Some(link) = self.links.get_mut(&peer) else { return };
        link.owes = false;
        link.told = Some((turn.steady, (writer.stored.clone(), complete, refuses)));
        let nodes = self.known.iter().map(|node| (*node, linked.contains(node))).collect();
        let have =
            Have { vector: Vector::clone(&writer.stored), complete, refuses, nodes, store: self.store };
        turn.send(peer, Frame::Have(have));
    }

    /// Periodic work: sends reports that are due and requests missing items from other peers.
    pub fn tick(&mut self, turn: &mut Turn, writer: &mut Writer) {
        self.join(turn, writer);
        self.follow_store(turn, writer);
        self.release(turn, writer);
        let is_due = |link: &Link| {
            link.told.as_ref().is_none_or(|(at, (stored, complete, refuses))| {
                (*complete, *refuses) != (self.is_complete_for(link, writer), writer.refuses())
                    || turn.steady.since(*at) >= REPORT_EVERY && *stored != writer.stored
            })
        };
        let due: Vec<_> = self.links.iter().filter(|(_, link)| is_due(link)).map(|(peer, _)| *peer).collect();
        due.into_iter().for_each(|peer| self.report(turn, peer, writer));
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

    /// Sends what the windows allow.
    pub fn advance(&mut self, turn: &mut Turn, recent: &Recent, stored: &Vector) {
        let passes_facts = self.fault != Some(Fault::OwnFactsOnly);
        for (peer, link) in self.links.iter_mut().filter(|(_, link)| !link.is_held) {
            let Link { own, others, have, .. } = link;
            let to = Receiver { peer: *peer, source: Source::Own, have, passes_facts };
            own.advance(turn, to, recent, stored);
            others.advance(turn, Receiver { source: Source::Others, ..to }, recent, stored);
        }
    }

    /// Items for a stream were read.
    pub fn read(
        &mut self,
        turn: &mut Turn,
        peer: NodeId,
        source: Source,
        number: u64,
        page: Option<StreamPage>,
    ) {
        let passes_facts = self.fault != Some(Fault::OwnFactsOnly);
        let Some(link) = self.links.get_mut(&peer) else { return };
        let Link { own, others, have, .. } = link;
        let stream = if source == Source::Own { own } else { others };
        stream.read(turn, Receiver { peer, source, have, passes_facts }, number, page);
    }
}

impl Link {
    const fn stream(&mut self, source: Source) -> &mut Stream {
        match source {
            Source::Own => &mut self.own,
            Source::Others => &mut self.others,
        }
    }

    /// Requests a stream from this peer. It replaces the previous one, and contains what this has delivered and is not accepted yet.
    fn request(&mut self, turn: &mut Turn, peer: NodeId, source: Source, writer: &mut Writer) {
        writer.forget((peer, source));
        self.requested += 1;
        self.streams[source as usize] = self.requested;
        let series = if source == Source::Own { Vec::new() } else { self.asked.iter().copied().collect() };
        let (stream, vector) = (self.requested, writer.accepted().clone());
        turn.send(peer, Frame::Want { source, stream, vector, series });
    }
}
