//! What happens only in runs with imports: any node takes old messages, their recalls and old joins, also
//! those that another one has.

use super::world::{BEGIN, World};
use crate::{
    log::GroupKey,
    model::{Content, ConversationId, Flags, Kind, Marks, Message, MessageId, OldId, Timestamp},
    replica::{Caller, Input, Request},
    store::Store as _,
};
use std::time::Duration;

/// The messages of the other service. Half of them are older than the cluster, and the others lie between its
/// messages.
const MESSAGES: usize = 24;
/// The time between two of them.
const INTERVAL: Duration = Duration::from_secs(5);

impl World {
    pub fn import(&mut self) {
        let ready: Vec<_> = (0..self.nodes.len()).filter(|node| self.nodes[*node].is_ready()).collect();
        let Some(&node) = self.rng.pick(&ready) else { return };
        let number = self.rng.below(MESSAGES);
        let at = BEGIN.minus(MESSAGES as u32 / 2 * INTERVAL).plus(number as u32 * INTERVAL);
        if at > self.now {
            return;
        }
        if self.rng.chance(200) {
            return self.import_join(node, at);
        }
        let mut message = self.old_message(number, at);
        if self.rng.chance(100) {
            message.blank();
        }
        let ticket = 1 + number as u64;
        self.imports.insert(ticket, MessageId::of_stored(&message.from, message.cid));
        self.feed(
            node,
            [Input::Request(Caller::Api(ticket), message.from.clone(), Request::Import(Box::new(message)))],
        );
    }

    fn old_message(&self, number: usize, at: Timestamp) -> Message {
        let user = |number: usize| &self.users[number % self.users.len()];
        let (kind, to) = match number % 3 {
            0 => (Kind::Group, self.groups()[number % 2]),
            others => (Kind::Private, user(number + others).id()),
        };
        Message {
            cid: OldId::of("app", &number.to_string()).cid(
                ConversationId::of(kind, "app", user(number).id(), to),
                at,
                0,
            ),
            kind,
            from: user(number).clone(),
            to: to.into(),
            at,
            class: "RC:TxtMsg".into(),
            content: Content::trusted(format!(r#"{{"content":"{number}"}}"#).into()),
            flags: Flags::STORED,
            push: None,
            only: Default::default(),
            marks: Marks::default(),
        }
    }

    fn import_join(&mut self, node: usize, at: Timestamp) {
        let (user, id) = (self.users[self.rng.below(self.users.len())].clone(), self.any_group());
        let group = GroupKey::new(Kind::Group, user.sibling(&id).unwrap());
        let changes = self.nodes[node].store.member(group.conversation(), user.id()).unwrap();
        let added = match self.rng.below(4) {
            0 => changes.withdrawal(),
            kind => changes.import(Some(Timestamp::from_millis(at.millis())), kind == 1),
        };
        let request = |(at, joins)| {
            if joins { Request::JoinAt(group.clone(), at) } else { Request::LeaveAt(group.clone(), at) }
        };
        let inputs: Vec<_> = added
            .into_iter()
            .map(|change| Input::Request(Caller::Api(0), user.clone(), request(change)))
            .collect();
        self.feed(node, inputs);
    }
}
