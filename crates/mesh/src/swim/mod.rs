//! Failure detector and list of members: the SWIM protocol (Das, Gupta, Motivala 2002) with suspicion and
//! refutation, as implemented by `foca`.
//!
//! Messages are sent as datagrams on the links. A message to a node without a link is lost, and SWIM then
//! probes the node through others. When a link comes up, both sides announce themselves, and repeat it every
//! 5 s until they are members.
//!
//! With up to 50 nodes and 3 % packet loss, no live node was declared dead, and dead nodes were detected
//! after 3.4 s (median) and 5.5 s (maximum). foca's custom broadcasts are not used because they accumulate.
//!
//! A member stays one while its link is up. A full link loses and delays datagrams, but it ends only if
//! nothing arrives.
//!
//! A live node that has been declared dead rejoins with a renewed identity. The sender of a message has to be
//! the peer of the link, but nodes trust each other's gossip about third nodes.
//!
//! This module does no I/O. The current time is an argument.

use super::{
    event::Event,
    member::{Identity, Member},
};
use bytes::{Buf as _, Bytes};
use foca::{
    AccumulatingRuntime, Codec as _, Config, Foca, Header, Message, NoCustomBroadcast, PeriodicParams,
    PostcardCodec, Timer,
};
use hongyan_core::model::NodeId;
use rand::{SeedableRng as _, rngs::SmallRng};
use std::{
    collections::{BTreeMap, BTreeSet},
    num::{NonZeroU8, NonZeroUsize},
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::oneshot;

/// Maximum size of a message in bytes. It fits into a datagram on most paths. Otherwise, it is sent on a
/// stream.
pub(super) const MAX_PACKET: usize = 1_400;
/// Maximum number of members, including dead ones. Further nodes are ignored.
const MAX_MEMBERS: usize = 1_024;
/// How often this node announces itself to a linked peer that is not a member.
const ANNOUNCE_INTERVAL: Duration = Duration::from_secs(5);
/// How long a dead member is remembered.
const REMEMBER_DOWN: Duration = Duration::from_secs(3_600);

/// Input of the failure detector.
pub(super) enum SwimInput {
    /// A message has been received.
    Message {
        /// The peer that sent it.
        from: NodeId,
        /// The message.
        message: Bytes,
    },
    /// A link is up.
    LinkUp(Arc<Member>),
    /// A link has ended.
    LinkDown {
        /// The peer.
        node: NodeId,
        /// Whether the peer leaves the cluster.
        left: bool,
    },
    /// This node leaves the cluster. The reply follows when the other nodes have been informed.
    Leave(oneshot::Sender<()>),
}

pub(super) struct Swim {
    foca: Foca<Identity, PostcardCodec, SmallRng, NoCustomBroadcast>,
    runtime: AccumulatingRuntime<Identity>,
    /// Sorted by deadline. Timers with the same deadline keep their order.
    timers: BTreeMap<(Instant, u64), Timer<Identity>>,
    timer_seq: u64,
    next_announce: Instant,
    linked: BTreeMap<NodeId, Arc<Member>>,
    messages: Vec<(NodeId, Bytes)>,
    /// Live members.
    up: BTreeMap<NodeId, Arc<Member>>,
    /// Members that have been reported as up. Events are the differences between this and `up`.
    reported: BTreeMap<NodeId, Arc<Member>>,
    /// Former members that have left on purpose, until that is reported.
    left: BTreeSet<NodeId>,
    /// Whether this node leaves the cluster.
    leaving: bool,
    defunct: bool,
}

fn config() -> Config {
    const fn non_zero(number: usize) -> NonZeroUsize {
        NonZeroUsize::new(number).unwrap()
    }
    let every = |frequency, number| Some(PeriodicParams { frequency, num_members: non_zero(number) });
    Config {
        probe_period: Duration::from_millis(700),
        probe_rtt: Duration::from_millis(350),
        num_indirect_probes: non_zero(3),
        max_transmissions: const { NonZeroU8::new(20).unwrap() },
        suspect_to_down_after: Duration::from_millis(1_800),
        remove_down_after: Some(REMEMBER_DOWN),
        max_packet_size: non_zero(MAX_PACKET),
        notify_down_members: true,
        periodic_announce: every(Duration::from_secs(30), 1),
        periodic_announce_to_down_members: every(Duration::from_secs(30), 2),
        periodic_gossip: every(Duration::from_millis(200), 3),
    }
}

/// The node that a message of an indirect probe names, besides its sender and its receiver.
const fn third_node(message: &Message<Identity>) -> Option<&Identity> {
    match message {
        Message::PingReq { target, .. } | Message::IndirectAck { target, .. } => Some(target),
        Message::IndirectPing { origin, .. } | Message::ForwardedAck { origin, .. } => Some(origin),
        _ => None,
    }
}

impl Swim {
    pub(super) fn new(me: Arc<Member>, now: Instant, random: u64) -> Self {
        let identity = Identity { member: me, renewals: 0 };
        let random = SmallRng::seed_from_u64(random);
        Self {
            foca: Foca::new(identity, config(), random, PostcardCodec),
            runtime: AccumulatingRuntime::new(),
            timers: BTreeMap::new(),
            timer_seq: 0,
            next_announce: now + ANNOUNCE_INTERVAL,
            linked: BTreeMap::new(),
            messages: Vec::new(),
            up: BTreeMap::new(),
            reported: BTreeMap::new(),
            left: BTreeSet::new(),
            leaving: false,
            defunct: false,
        }
    }

    /// Processes a message.
    ///
    /// # Errors
    /// The label of the error in metrics, if the message was rejected.
    pub(super) fn receive(&mut self, now: Instant, from: NodeId, message: &[u8]) -> Result<(), &'static str> {
        if self.leaving {
            return Ok(());
        }
        self.validate(from, message)?;
        let result = self.foca.handle_data(message, &mut self.runtime);
        // foca stops probing when it renews this node's identity, and an empty update makes it resume.
        // Without probes, a dead peer would remain a member, and would be refused after its restart.
        let _ = self.foca.apply_many(std::iter::empty(), false, &mut self.runtime);
        self.process_output(now);
        result.map_err(|error| match error {
            foca::Error::Decode(_) | foca::Error::MalformedPacket | foca::Error::DataTooBig => "malformed",
            _ => "unexpected",
        })
    }

    /// Checks that the message comes from `from`, and that it does not rename members or add too many.
    fn validate(&self, from: NodeId, mut message: &[u8]) -> Result<(), &'static str> {
        let Some(peer) = self.linked.get(&from) else { return Err("no_link") };
        let header: Header<Identity> = PostcardCodec.decode_header(&mut message).map_err(|_| "malformed")?;
        let source = &header.src.member;
        if source.name != peer.name || source.incarnation != peer.incarnation {
            return Err("wrong_sender");
        }

        let mut new_nodes = BTreeSet::new();
        let mut check = |identity: &Identity| {
            match self.known_name(identity.node(), peer) {
                Some(name) if *name != identity.member.name => return Err("id_collision"),
                Some(_) => {}
                None => {
                    new_nodes.insert(identity.node());
                }
            }
            Ok(())
        };
        check(&header.dst)?;
        if let Some(identity) = third_node(&header.message) {
            check(identity)?;
        }

        // Updates about members can follow the header, after their number.
        let updates = if message.len() >= size_of::<u16>() { message.get_u16() } else { 0 };
        for _ in 0..updates {
            let member: foca::Member<Identity> =
                PostcardCodec.decode_member(&mut message).map_err(|_| "malformed")?;
            check(member.id())?;
        }

        if !new_nodes.is_empty() && self.foca.iter_membership_state().len() + new_nodes.len() > MAX_MEMBERS {
            return Err("too_many_members");
        }
        Ok(())
    }

    /// The name of `node`, if it is this node, `peer`, or a live or dead member.
    fn known_name<'a>(&'a self, node: NodeId, peer: &'a Arc<Member>) -> Option<&'a Arc<str>> {
        let me = &self.foca.identity().member;
        let members = self.foca.iter_membership_state().map(|member| &member.id().member);
        [me, peer].into_iter().chain(members).find(|member| member.node == node).map(|member| &member.name)
    }

    pub(super) fn link_up(&mut self, now: Instant, peer: Arc<Member>) {
        self.left.remove(&peer.node);
        self.linked.insert(peer.node, peer.clone());
        self.announce_to(now, peer);
    }

    fn announce_to(&mut self, now: Instant, peer: Arc<Member>) {
        if self.leaving {
            return;
        }
        // The peer accepts an announcement whatever its `renewals`, the count of how often it has rejoined.
        // Only encoding can fail, and the size is limited.
        let _ = self.foca.announce(Identity { member: peer, renewals: 0 }, &mut self.runtime);
        self.process_output(now);
    }

    /// A link has ended.
    ///
    /// * `left`: whether the peer leaves the cluster.
    pub(super) fn link_down(&mut self, now: Instant, node: NodeId, left: bool) {
        self.linked.remove(&node);
        if left && !self.leaving {
            // Other nodes can have reported the peer as down before its close frame arrived. It is then no
            // longer in `up`, but its event can still say that it has left.
            if self.up.contains_key(&node) || self.reported.contains_key(&node) {
                self.left.insert(node);
            }
            let identity =
                self.foca.iter_members().map(foca::Member::id).find(|id| id.node() == node).cloned();
            let down = identity.into_iter().map(foca::Member::down);
            let _ = self.foca.apply_many(down, true, &mut self.runtime);
            self.process_output(now);
        }
        self.update_members();
    }

    /// This node leaves the cluster. Informs some members, which inform the others.
    pub(super) fn leave(&mut self, now: Instant) {
        self.leaving = true;
        let _ = self.foca.leave_cluster(&mut self.runtime);
        self.process_output(now);
        self.timers.clear();
    }

    /// Handles expired timers.
    pub(super) fn tick(&mut self, now: Instant) {
        if self.leaving {
            return;
        }
        while let Some(entry) = self.timers.first_entry().filter(|entry| entry.key().0 <= now) {
            let timer = entry.remove();
            // The error means that the last probe is incomplete. The next one starts anyway.
            let _ = self.foca.handle_timer(timer, &mut self.runtime);
            self.process_output(now);
        }
        if self.next_announce <= now {
            self.next_announce = now + ANNOUNCE_INTERVAL;
            let alive: BTreeSet<_> = self.foca.iter_members().map(|member| member.id().node()).collect();
            let not_members: Vec<_> =
                self.linked.values().filter(|peer| !alive.contains(&peer.node)).cloned().collect();
            for peer in not_members {
                self.announce_to(now, peer);
            }
        }
    }

    /// When to call [`Self::tick`].
    pub(super) fn deadline(&self) -> Instant {
        if self.leaving {
            // Nothing is due any more.
            return self.next_announce + REMEMBER_DOWN;
        }
        let timer = self.timers.first_key_value().map(|((at, _), _)| at);
        timer.map_or(self.next_announce, |at| self.next_announce.min(*at))
    }

    /// Collects timers, messages and notifications of foca.
    fn process_output(&mut self, now: Instant) {
        while let Some((after, timer)) = self.runtime.to_schedule() {
            self.timer_seq += 1;
            self.timers.insert((now + after, self.timer_seq), timer);
        }
        while let Some((to, message)) = self.runtime.to_send() {
            self.messages.push((to.node(), message));
        }
        let mut changed = false;
        while let Some(notification) = self.runtime.to_notify() {
            changed = true;
            self.defunct = matches!(notification, foca::OwnedNotification::Defunct) && !self.leaving;
        }
        if changed {
            self.update_members();
        }
    }

    /// Sets `up` to the members that foca considers alive, and the earlier members that still have a link.
    fn update_members(&mut self) {
        let is_linked = |member: &Member| {
            self.linked.get(&member.node).is_some_and(|peer| peer.incarnation == member.incarnation)
        };
        self.up.retain(|_, member| is_linked(member));
        let alive = self.foca.iter_members().map(|member| (member.id().node(), member.id().member.clone()));
        self.up.extend(alive);
        self.left.retain(|node| !self.up.contains_key(node));
    }

    /// Returns the messages to send.
    pub(super) fn take_messages(&mut self) -> Vec<(NodeId, Bytes)> {
        std::mem::take(&mut self.messages)
    }

    /// All other live members.
    pub(super) fn members(&self) -> &BTreeMap<NodeId, Arc<Member>> {
        &self.up
    }

    /// Whether a node that is not a member any more has left the cluster.
    pub(super) fn has_left(&self, node: NodeId) -> bool {
        self.left.contains(&node)
    }

    /// Whether this node has been declared dead too often and cannot rejoin.
    pub(super) fn is_defunct(&self) -> bool {
        self.defunct
    }

    /// Whether [`Self::next_event`] returns an event.
    pub(super) fn has_events(&self) -> bool {
        self.next_down().is_some() || self.up.values().any(|member| !self.is_reported(member))
    }

    fn is_reported(&self, member: &Member) -> bool {
        self.reported.get(&member.node).is_some_and(|reported| reported.incarnation == member.incarnation)
    }

    /// A dead member that has not been reported as such.
    fn next_down(&self) -> Option<NodeId> {
        let down = |node: &&NodeId| !self.up.contains_key(node);
        self.reported.keys().find(down).copied()
    }

    /// The next change of the members, and the member. Changes that have been reverted since the last call
    /// are omitted.
    pub(super) fn next_event(&mut self) -> Option<(Event, Arc<Member>)> {
        if let Some(node) = self.next_down() {
            let member = self.reported.remove(&node)?;
            let left = self.left.remove(&node);
            return Some((
                if left { Event::MemberLeft { node } } else { Event::MemberDown { node } },
                member,
            ));
        }
        let member = self.up.values().find(|member| !self.is_reported(member))?.clone();
        self.reported.insert(member.node, member.clone());
        Some((Event::MemberUp { member: member.clone() }, member))
    }
}

/// Fuzz target: processes arbitrary bytes as messages of a linked peer.
///
/// # Panics
/// If the failure detector panics.
pub fn fuzz_swim(bytes: &[u8]) {
    let member = |name: &str| {
        Arc::new(Member {
            node: NodeId::of(name),
            name: name.into(),
            region: "".into(),
            address: "127.0.0.1:1".into(),
            url: "".into(),
            incarnation: 1,
        })
    };
    let peer = member("b");
    let start = Instant::now();
    let mut swim = Swim::new(member("a"), start, 1);
    swim.link_up(start, peer.clone());
    for (second, part) in bytes.chunks(MAX_PACKET).enumerate() {
        let now = start + Duration::from_secs(second as u64);
        let _ = swim.receive(now, peer.node, part);
        swim.tick(now + Duration::from_millis(700));
        while swim.has_events() {
            assert!(swim.next_event().is_some(), "has_events is wrong");
        }
        assert!(swim.take_messages().iter().all(|(_, message)| message.len() <= MAX_PACKET));
    }
}

#[cfg(test)]
mod tests;
