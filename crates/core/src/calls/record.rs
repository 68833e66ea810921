//! The state of a call, as the keys of its record's expansion. Keys are only added. Times are milliseconds.
//!
//! | key | value | in a call for |
//! | --- | --- | --- |
//! | `answer:DEVICE` | `accepted` | two |
//! | `refusal` | a [`Refusal`] | two |
//! | `selected`, `began` | the selected device, and the time | two |
//! | `seat:SEAT` | a [`Join`] as JSON | a group |
//! | `taken:SEAT` | that [`Join`] without its user | a group |
//! | `left:SEAT` | a [`Leave`] as JSON | a group |
//! | `removed:SEAT` | the time | a group |
//! | `ring:TIME:USER` | the seat that has rung the user into the running call | a group |
//! | `refusal:TIME:USER` | `declined`. The time is that of the user's [`Ring`] | a group |
//! | `end`, `ended` | a [`Reason`], and the time | both |
//!
//! Answers, rings, refusals and `seat:` keys are their user's data, which an erasure deletes. All other keys
//! are written in the name of the record's sender, so the course of a call lasts as long as its record.

use super::{Reason, Refusal, Ring, SeatId};
use crate::{
    log::{Amend, Amended, Item, ItemId, Keys},
    model::{CallMark, DeviceId, Kind, Message, MessageId, Timestamp},
};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

pub(super) const ANSWER_PREFIX: &str = "answer:";
pub(super) const REFUSAL: &str = "refusal";
pub(super) const SELECTED: &str = "selected";
pub(super) const BEGAN: &str = "began";
pub(super) const SEAT_PREFIX: &str = "seat:";
pub(super) const TAKEN_PREFIX: &str = "taken:";
pub(super) const LEFT_PREFIX: &str = "left:";
pub(super) const REMOVED_PREFIX: &str = "removed:";
pub(super) const RING_PREFIX: &str = "ring:";
pub(super) const END: &str = "end";
pub(super) const ENDED: &str = "ended";

/// A time in a record: milliseconds since 1970.
pub type Millis = u64;

/// A call, as far as this node knows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The id of its record.
    pub id: MessageId,
    /// The id of the user who has dialled.
    pub caller: Arc<str>,
    /// The id of the other user of a call for two. In a group, the record names that user only after a
    /// reaction.
    pub callee: Option<Arc<str>>,
    /// The mark of its record.
    pub mark: Arc<CallMark>,
    /// When a node accepted its record.
    pub dialled: Timestamp,
    /// What nodes have written to its record.
    pub state: Amended,
    /// Whether it [overlaps](Self::overlaps) a call of the callee that has a lower id.
    pub is_crossed: bool,
}

/// The value of `seat:SEAT`. In that of `taken:SEAT`, `user` is the id of the user's first seat, and `device`
/// is empty.
#[derive(Serialize, Deserialize)]
pub(super) struct Join {
    pub user: Arc<str>,
    pub device: DeviceId,
    pub at: Millis,
}

/// The value of `left:SEAT`.
#[derive(Serialize, Deserialize)]
pub(super) struct Leave {
    pub reason: Exit,
    pub at: Millis,
}

/// Why a seat is not occupied. Only the first three are stored. The others follow from the order of the keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Exit {
    /// Its user has hung up.
    Hangup,
    /// Its device cannot go on.
    Failed,
    /// Its device has fallen silent.
    Lost,
    /// A moderator has removed its user.
    Removed,
    /// Its user has taken another seat.
    Elsewhere,
    /// The call had no room for it.
    Full,
    /// The call has ended.
    Over,
}

/// A change of a call's state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Change {
    /// The keys that it sets.
    pub keys: Keys,
    /// Whether it brings two users together for the first time.
    pub connects: bool,
    /// Why it ends the call, if it does.
    pub ends: Option<Reason>,
}

impl Change {
    /// The keys that are data of the user who takes the step, and those that belong to the record.
    pub(crate) fn own_and_lasting_keys(&self) -> (Keys, Keys) {
        let is_own = |key: &str| [ANSWER_PREFIX, REFUSAL, SEAT_PREFIX].iter().any(|own| key.starts_with(own));
        self.keys.iter().cloned().partition(|(key, _)| is_own(key))
    }

    fn set(mut self, key: &str, value: &str) -> Self {
        self.keys.push((key.into(), Some(value.into())));
        self
    }

    fn set_json(self, key: &str, value: &impl Serialize) -> Self {
        // Texts and numbers can always be encoded.
        self.set(key, &serde_json::to_string(value).unwrap_or_default())
    }

    pub(super) fn answer(device: &str) -> Self {
        Self::default().set(&format!("{ANSWER_PREFIX}{device}"), "accepted")
    }

    pub(super) fn refusal(refusal: Refusal) -> Self {
        Self::default().set(REFUSAL, refusal.reason().word())
    }

    pub(super) fn selection(device: &str, at: Millis) -> Self {
        Self { connects: true, ..Self::default() }.set(SELECTED, device).set(BEGAN, &at.to_string())
    }

    /// `first` is the first seat that the user has had in the call.
    pub(super) fn join(seat: SeatId, join: &Join, first: SeatId, connects: bool) -> Self {
        let nameless = Join { user: first.to_string().into(), device: "".into(), at: join.at };
        Self { connects, ..Self::default() }
            .set_json(&format!("{SEAT_PREFIX}{seat}"), join)
            .set_json(&format!("{TAKEN_PREFIX}{seat}"), &nameless)
    }

    pub(crate) fn ring(Ring { user, at, from }: &Ring) -> Self {
        Self::default().set(&format!("{RING_PREFIX}{at}:{user}"), &from.to_string())
    }

    pub(super) fn refusal_of(ring: &Ring) -> Self {
        Self::default().set(&refusal_key(ring), Reason::Declined.word())
    }

    pub(super) fn removal(seat: SeatId, at: Millis) -> Self {
        Self::default().set(&format!("{REMOVED_PREFIX}{seat}"), &at.to_string())
    }

    pub(super) fn and_leave(self, seat: SeatId, leave: &Leave) -> Self {
        self.set_json(&format!("{LEFT_PREFIX}{seat}"), leave)
    }

    pub(super) fn and_end(self, reason: Reason, at: Millis) -> Self {
        Self { ends: Some(reason), ..self }.set(END, reason.word()).set(ENDED, &at.to_string())
    }
}

impl Call {
    /// The call of which `message` is the record, given all amendments of the message.
    #[must_use]
    pub fn of(message: &Message, amendments: &[Arc<Item>]) -> Option<Self> {
        let mark = message.marks.call.clone()?;

        // A client can send a plain message with the same id at another node, and expand that one. Only the
        // keys that nodes have written for the call are locked.
        let is_locked = |item: &&Arc<Item>| item.amendment().is_some_and(|amendment| amendment.locks);
        let of_nodes: Vec<_> = amendments.iter().filter(is_locked).cloned().collect();

        let callee = if mark.is_group() {
            None
        } else if message.kind == Kind::Private {
            Some(message.to.clone())
        } else {
            let mut authors = of_nodes.iter().filter_map(|item| Some(&item.amendment()?.by));
            authors.find(|author| **author != message.from).map(|author| author.id().into())
        };

        Some(Self {
            id: MessageId::of(&message.from, message.cid),
            caller: message.from.id().into(),
            callee,
            mark,
            dialled: message.at,
            state: Amended::of(&of_nodes, message.marks.locked).unwrap_or_default(),
            is_crossed: false,
        })
    }

    /// Whether its record has an end.
    #[must_use]
    pub fn has_ended(&self) -> bool {
        self.value(END).is_some()
    }

    pub(super) fn value(&self, key: &str) -> Option<&Arc<str>> {
        self.state.expansion.get(key).map(|(value, _)| value)
    }

    pub(super) fn time(&self, key: &str) -> Option<Millis> {
        self.value(key)?.parse().ok()
    }

    /// The keys that begin with `prefix`, without it, and their values.
    pub(super) fn with_prefix<'a>(&'a self, prefix: &'a str) -> impl Iterator<Item = (&'a str, &'a str)> {
        let keys = self.state.expansion.iter();
        keys.filter_map(move |(key, (value, _))| Some((key.strip_prefix(prefix)?, &**value)))
    }
}

pub(super) fn refusal_key(Ring { user, at, .. }: &Ring) -> String {
    format!("{REFUSAL}:{at}:{user}")
}

/// Whether an item is an amendment with which a node has ended a call.
#[must_use]
pub fn is_end(item: &Item) -> bool {
    let Some(amendment) = item.amendment().filter(|amendment| amendment.locks) else { return false };
    matches!(&amendment.change, Amend::Expansion(keys) if keys.iter().any(|(name, _)| **name == *END))
}

/// Whether the item `end` is the first end among all amendments of a record. Two nodes can each write one.
#[must_use]
pub fn is_first_end(amendments: &[Arc<Item>], end: ItemId) -> bool {
    let first = amendments.iter().filter(|item| is_end(item)).min_by_key(|item| (item.at(), item.id));
    first.is_some_and(|first| first.id == end)
}
