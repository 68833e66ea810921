//! What happens only in moderated runs: bans, sign-outs, mutes, readers, dismissed groups, status
//! messages, amendments, and a node that refills long afterwards.
//!
//! Any node takes a change, so facts with the same key conflict across partitions.

use super::world::{Failure, World};
use crate::{
    account,
    log::{FactKey, FactValue, GroupKey, GroupSetting, MemberSetting, RecallMarks, dismissal},
    model::{Content, Flags, Kind, MessageId, NodeId, Timestamp, UserKey},
    read::roles::Role,
    replica::{Caller, Input, Outgoing, Request},
    store::Store as _,
    time::HOUR,
};
use std::{sync::Arc, time::Duration};

impl World {
    /// The ids of the groups.
    pub fn groups(&self) -> &'static [&'static str] {
        &["g0", "g1", "g2", "g3"][..if self.moderated { 4 } else { 2 }]
    }

    pub fn any_group(&mut self) -> Arc<str> {
        let groups = self.groups();
        groups[self.rng.below(groups.len())].into()
    }

    pub fn moderate(&mut self, device: usize) {
        if self.rng.chance(600) {
            self.amend(device);
        }
        let ready: Vec<_> = (0..self.nodes.len()).filter(|node| self.nodes[*node].is_ready()).collect();
        let Some(&node) = self.rng.pick(&ready) else { return };
        let user = self.users[self.rng.below(self.users.len())].clone();
        let id = self.any_group();
        let group = GroupKey::new(Kind::Group, user.sibling(&id).unwrap());
        let on = self.rng.chance(500);
        match self.rng.below(21) {
            0..3 => {
                let until = self.now.plus(Duration::from_micros(self.rng.below(15_000_000) as u64));
                self.set(node, FactKey::Banned(self.users[0].clone()), on.then_some(FactValue::Time(until)));
            }
            3 if self.now.0.is_multiple_of(2) => {
                let role = if on { Role::Read } else { Role::Write };
                let (key, value) = role.fact(&group, user.id());
                self.set(node, key, value);
            }
            3..6 => {
                let key = FactKey::Member(MemberSetting::Muted, group, user.id().into());
                self.set(node, key, on.then_some(FactValue::Time(Timestamp::MAX)));
            }
            6 => self.dismiss(node, &group),
            7..11 => self.typing(device, id),
            11 => {
                let (id, marks) = (MessageId::at(self.now), RecallMarks::default());
                let recall = Request::Recall {
                    kind: Kind::Group,
                    to: group.key.id().into(),
                    id,
                    extra: "text".into(),
                    marks,
                };
                self.mallory_requests(&recall);
            }
            20 => {
                for (key, value) in account::sign_out(&user, self.now) {
                    self.set(node, key, value);
                }
            }
            _ => self.membership(),
        }
    }

    /// Sets a fact as the server API does.
    pub fn set(&mut self, node: usize, key: FactKey, value: Option<FactValue>) {
        let replaces = self.nodes[node].store.fact(&key).unwrap().map_or(Timestamp::ZERO, |fact| fact.at);
        let user = key.user().clone();
        self.feed(node, [Input::Request(Caller::Api(0), user, Request::Set { key, value, replaces })]);
    }

    pub fn dismiss(&mut self, node: usize, group: &GroupKey) {
        for user in self.users.clone() {
            if self.nodes[node].store.member(group.conversation(), user.id()).unwrap().is_member() {
                let leave = Request::Member { kind: group.kind, group: group.key.id().into(), joined: false };
                self.feed(node, [Input::Request(Caller::Api(0), user, leave)]);
            }
        }
        if self.now.0.is_multiple_of(2) {
            let key = dismissal::key(group, self.nodes[node].id);
            let previous = self.nodes[node].store.fact(&key).unwrap();
            // The hub holds the lock of the group until the record is stored.
            let was_read =
                self.read_records.insert((node, group.clone()), previous.clone()) == Some(previous.clone());
            if !was_read || self.nodes[node].open_calls == 0 {
                self.set(node, key, Some(dismissal::value(previous.as_ref())));
            }
        }
        self.set(
            node,
            FactKey::Group(GroupSetting::Dismissed, group.clone()),
            Some(FactValue::Time(self.now)),
        );
    }

    /// Sends a status message to a group, or to one of its members.
    fn typing(&mut self, device: usize, group: Arc<str>) {
        let only: Option<&UserKey> = self.rng.pick(&self.users).filter(|_| self.next_cid.is_multiple_of(2));
        let out = Outgoing {
            cid: MessageId::at(self.now),
            kind: Kind::Group,
            to: group,
            class: "RC:TypSts".into(),
            content: Content::empty(),
            flags: Flags::STATUS,
            push: None,
            only: only.map(|user| user.id().into()).into_iter().collect(),
            marks: Default::default(),
            check_allowed: true,
            again: false,
            follows: None,
        };
        self.request(device, Request::Send(out));
    }

    /// An hour later, a new node gets all data. Every message is late there.
    pub fn refill(&mut self) -> Result<(), Failure> {
        self.now = self.now.plus(HOUR);
        self.add(NodeId(9), None, Some(self.nodes.len()), false);
        self.settle()
    }
}
