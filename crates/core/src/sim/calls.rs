//! Runs with calls. Half of the messages to users and groups are the records of calls, and devices take random
//! steps in them. Records and their changes have to satisfy the invariants of messages and amendments. R1
//! includes their seats.

use super::{
    device::Unsent,
    node::Node,
    world::{Failure, World},
};
use crate::{
    calls::{Invitation, Reason, Refusal, Seats, Step, capacity},
    log::Amend,
    model::{Content, DeviceId, Kind, Message, MessageId},
    read::{self, View, calls::call_of},
    replica::{Fault, Request},
};
use std::collections::{BTreeMap, BTreeSet};

/// Steps are taken in so many of a user's newest calls, so that the steps meet.
const NEWEST: usize = 2;

fn world(seed: u64, fault: Option<Fault>) -> World {
    let mut world = World::new(seed, fault);
    world.has_calls = true;
    world
}

pub fn run(seed: u64, fault: Option<Fault>) -> Result<(), Failure> {
    super::run_in(world(seed, fault))
}

/// The request with which `device` dials, if this message stands for a call.
pub fn dial(unsent: &Unsent, device: &DeviceId) -> Option<Request> {
    let Unsent { cid, conversation, .. } = unsent;
    let is_call = conversation.kind != Kind::Chatroom && cid.0.is_multiple_of(2);
    let invitation = Invitation {
        cid: *cid,
        conversation: conversation.clone(),
        video: true,
        language: "".into(),
        ring: (conversation.kind == Kind::Group).then(Vec::new),
    };
    is_call.then(|| Request::Dial(invitation.record(device.clone(), Vec::new())))
}

impl World {
    pub fn step_in_call(&mut self, at: usize) {
        let user = self.devices[at].user.clone();
        let items =
            self.acked.iter().rev().filter_map(|id| self.numbers.get(self.accepted.get(id)?.items.first()?));
        let records = items.filter_map(|item| item.message()).filter(|message| {
            message.is_call()
                && (message.kind == Kind::Group || message.from == user || *message.to == *user.id())
        });
        let records: Vec<_> = records.take(NEWEST).cloned().collect();
        let Some(record) = self.rng.pick(&records) else { return };
        let id = MessageId::of(&record.from, record.cid);

        // Each device has two seats to choose from. A caller's first one is that of the record.
        let is_first = self.rng.chance(700);
        let own = MessageId((at as u128) << 1 | u128::from(is_first));
        let seat = if is_first && record.from == user { id } else { own };

        let step = match self.rng.below(10) {
            0 => Step::End { reason: Reason::Crossed, has_connected: true },
            1 => Step::Refuse(Refusal::Declined),
            2 => Step::Signal((record.kind == Kind::Group).then_some(id), Content::empty()),
            3 => Step::Get,
            4 if record.kind == Kind::Group => Step::Remove(MessageId(self.rng.below(8) as u128)),
            5 if record.kind == Kind::Group => {
                let other = self.rng.below(self.devices.len());
                Step::Ring(vec![self.devices[other].user.id().into()])
            }
            _ if record.kind == Kind::Group => Step::Join,
            _ if record.from == user => Step::Select(format!("{}-0", record.to).into()),
            _ => Step::Answer,
        };
        let device = self.devices[at].name.clone();
        let conversation = record.conversation(&user);
        self.request(at, Request::Call { conversation, id, device, seat: Some(seat), step });
    }

    /// R1 for calls: all nodes show the same seats, never too many, and no user twice.
    pub fn verify_seats(&self) -> Result<(), Failure> {
        let first = self.seats_at(&self.nodes[0]);
        for (id, seats) in &first {
            let users: BTreeSet<_> = seats.occupied().map(|seat| &seat.user).collect();
            if users.len() != seats.occupied().count() || users.len() > capacity(true) {
                return Err(format!("R1: the call {id} has too many seats: {seats:?}"));
            }
        }
        match self.nodes.iter().find(|node| self.seats_at(node) != first) {
            Some(node) => Err(format!("R1: node {} has other seats than the first one", node.id)),
            None => Ok(()),
        }
    }

    /// The seats of the calls that have not expired.
    fn seats_at(&self, node: &Node) -> BTreeMap<MessageId, Seats> {
        let Some(replica) = &node.replica else { return BTreeMap::new() };
        let view = View { store: &node.store, end: &replica.position() };

        // A record that was sent again can be in the log twice.
        let log = node.log();
        let records = log.iter().filter(|(_, item)| item.message().is_some_and(Message::is_call));
        let shown = records.filter_map(|(_, item)| {
            let about = item.concerned();
            read::message(view, about.conversation, about.message, |_| true).unwrap()
        });
        let calls = shown.filter_map(|item| call_of(view, item.message()?).unwrap());
        calls.filter(|call| !self.is_old(call.id)).map(|call| (call.id, call.seats())).collect()
    }
}

/// Whether some run writes a key that begins with `prefix`.
fn some_run_writes(prefix: &str) -> bool {
    let writes = |change: &Amend| matches!(change, Amend::Expansion(keys) if keys[0].0.starts_with(prefix));
    (0..50).any(|seed| {
        let mut world = world(seed, None);
        (0..500).try_for_each(|_| world.step(false)).unwrap();
        world.numbers.values().filter_map(|item| item.amendment()).any(|amendment| writes(&amendment.change))
    })
}

#[test]
fn some_calls_get_as_far_as_a_selection_a_join_a_leave_and_a_ring() {
    for prefix in ["selected", "seat:", "left:", "ring:"] {
        assert!(some_run_writes(prefix), "{prefix}");
    }
}

#[test]
fn some_run_compares_the_seats_of_a_group_call() {
    assert!((0..50).any(|seed| {
        let mut world = world(seed, None);
        (0..500).try_for_each(|_| world.step(false)).unwrap();
        world.seats_at(&world.nodes[0]).values().any(|seats| seats.counted.len() > 2)
    }));
}
