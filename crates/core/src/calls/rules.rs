//! The state of a call, and who may change it.
//!
//! The state is in these keys of the record's expansion:
//!
//! | key | value |
//! | --- | --- |
//! | `answer:DEVICE` | `accepted` |
//! | `refusal` | a [`Refusal`] |
//! | `selected`, `began` | the selected device, and the time in milliseconds |
//! | `end`, `ended` | a [`Reason`], and the time in milliseconds |
//!
//! A step that has already had its effect writes nothing. So each step can be repeated, and a record has few
//! amendments.

use super::{RING, Reason, Refusal, Step};
use crate::{
    log::{Amend, Amended, Item, ItemId, Keys},
    model::{CallMark, Content, DeviceId, Timestamp},
    refused::Refused,
    time::HOUR,
};
use std::{sync::Arc, time::Duration};

const ANSWER_PREFIX: &str = "answer:";
const REFUSAL: &str = "refusal";
const SELECTED: &str = "selected";
const END: &str = "end";

/// An answer at the last ring needs time to arrive.
pub(super) const MAX_AGE_FOR_ANSWER: Duration = RING.saturating_add(Duration::from_secs(5));
/// The selection of that answer needs time, too.
pub(super) const MAX_AGE_FOR_SELECTION: Duration = RING.saturating_add(Duration::from_secs(15));
/// A call whose devices have both crashed never ends. It must not give out credentials for ever.
pub(super) const MAX_AGE_FOR_RELAY: Duration = HOUR.saturating_mul(12);
/// Maximum number of devices that answer one call.
pub(super) const MAX_ANSWERS: usize = 20;

const ONLY_CALLEE: Refused = Refused::NotAllowed("only the callee answers or refuses a call");
const ONLY_CALLING_DEVICE: Refused = Refused::NotAllowed("only the calling device selects an answer");
const NOT_IN_CALL: Refused = Refused::NotAllowed("this device does not take part in the call");

/// One of the two users of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Party {
    /// The user who has dialled.
    Caller,
    /// The other one.
    Callee,
}

/// A call, as far as this node knows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The mark of its record.
    pub mark: Arc<CallMark>,
    /// When a node accepted its record.
    pub dialled: Timestamp,
    /// What nodes have written to its record.
    pub state: Amended,
    /// Whether it [overlaps](Self::overlaps) a call of the callee that has a lower id.
    pub is_crossed: bool,
}

/// What a node does for a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decision {
    /// It answers with the record.
    Show,
    /// It confirms the step, and changes nothing.
    Confirm,
    /// It writes to the record.
    Write(Change),
    /// It gives out credentials for the relay.
    GrantRelay,
    /// It passes a signal to this device of the other party.
    Forward(DeviceId, Content),
}

/// A change of a call's state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// This device has answered.
    Answered(DeviceId),
    /// The callee has refused.
    Refused(Refusal),
    /// The answer of this device was selected.
    Selected(DeviceId),
    /// The call has ended.
    Ended(Reason),
}

impl Change {
    /// The keys that it sets at the time `now`.
    #[must_use]
    pub fn keys(&self, now: Timestamp) -> Keys {
        let key = |name: &str, value: &str| (name.into(), Some(value.into()));
        let time = now.millis().to_string();
        match self {
            Self::Answered(device) => vec![key(&answer_key(device), "accepted")],
            Self::Refused(refusal) => vec![key(REFUSAL, refusal.reason().word())],
            Self::Selected(device) => vec![key(SELECTED, device), key("began", &time)],
            Self::Ended(reason) => vec![key(END, reason.word()), key("ended", &time)],
        }
    }
}

/// Whether an item is the amendment with which a node has set this key in the record of a call.
fn sets(item: &Item, key: &str) -> bool {
    let Some(amendment) = item.amendment().filter(|amendment| amendment.locks) else { return false };
    matches!(&amendment.change, Amend::Expansion(keys) if keys.iter().any(|(name, _)| **name == *key))
}

/// Whether an item ends a call.
#[must_use]
pub fn is_end(item: &Item) -> bool {
    sets(item, END)
}

/// The time from the selection of an answer to the item `end`, given all amendments of a call's record.
///
/// `None` if no answer was selected. Both devices can end a call at once, so it is also `None` unless `end`
/// is the first end.
#[must_use]
pub fn talk_time(amendments: &[Arc<Item>], end: ItemId) -> Option<Duration> {
    let first = |key| amendments.iter().filter(|item| sets(item, key)).map(|item| (item.at(), item.id)).min();
    let (began, _) = first(SELECTED)?;
    let (ended, first_end) = first(END)?;
    (first_end == end).then(|| ended.since(began))
}

fn answer_key(device: &str) -> String {
    format!("{ANSWER_PREFIX}{device}")
}

impl Call {
    /// Decides on the step of a `device` of `party`.
    ///
    /// # Errors
    /// [`Refused::CallOver`] if the step comes too late. [`Refused::CallUnknown`] if it depends on a change
    /// that may still arrive from another node.
    pub fn decide(
        &self,
        party: Party,
        device: &DeviceId,
        step: &Step,
        now: Timestamp,
    ) -> Result<Decision, Refused> {
        let age = now.since(self.dialled);
        match step {
            Step::Get => Ok(Decision::Show),
            Step::Answer | Step::Refuse(_) if party == Party::Caller => Err(ONLY_CALLEE),
            Step::Answer => self.answer(device, age),
            Step::Refuse(refusal) => Ok(self.refuse(*refusal, age)),
            Step::Select(_) if !self.is_calling_device(party, device) => Err(ONLY_CALLING_DEVICE),
            Step::Select(answering) => self.select(answering, age),
            Step::End(reason) => self.end(party, device, *reason),
            Step::Relay if age > MAX_AGE_FOR_RELAY => Err(Refused::CallOver),
            Step::Relay => self.other_device(party, device).map(|_| Decision::GrantRelay),
            Step::Signal(data) => Ok(Decision::Forward(self.other_device(party, device)?, data.clone())),
        }
    }

    /// Whether each of two calls was dialled while the other one could still be answered, or earlier.
    #[must_use]
    pub fn overlaps(&self, other: &Self) -> bool {
        self.dialled <= other.last_chance() && other.dialled <= self.last_chance()
    }

    /// The time after which it has ended, or is too old for an answer.
    fn last_chance(&self) -> Timestamp {
        let too_old = self.dialled.plus(MAX_AGE_FOR_ANSWER);
        self.state.expansion.get(END).map_or(too_old, |(_, ended)| too_old.min(*ended))
    }

    fn answer(&self, device: &DeviceId, age: Duration) -> Result<Decision, Refused> {
        if let Some(decision) = self.if_settled(device) {
            return decision;
        }
        if age > MAX_AGE_FOR_ANSWER {
            return Err(Refused::CallOver);
        }
        if self.has_answered(device) {
            return Ok(Decision::Confirm);
        }
        if self.answers() >= MAX_ANSWERS {
            return Err(Refused::Full { what: "answers to a call", max: MAX_ANSWERS });
        }
        Ok(Decision::Write(Change::Answered(device.clone())))
    }

    /// A refusal counts only while the call rings, and no device has reacted.
    fn refuse(&self, refusal: Refusal, age: Duration) -> Decision {
        let is_late = !self.state.expansion.is_empty() || age > MAX_AGE_FOR_ANSWER;
        // `busy` would tell the caller that the callee is online.
        let is_hidden = refusal == Refusal::Busy && !self.mark.shows_busy;
        if is_late || is_hidden { Decision::Confirm } else { Decision::Write(Change::Refused(refusal)) }
    }

    fn select(&self, answering: &DeviceId, age: Duration) -> Result<Decision, Refused> {
        if let Some(decision) = self.if_settled(answering) {
            return decision;
        }
        if age > MAX_AGE_FOR_SELECTION {
            return Err(Refused::CallOver);
        }
        if !self.has_answered(answering) {
            return Err(Refused::CallUnknown("an answer of that device"));
        }
        Ok(Decision::Write(Change::Selected(answering.clone())))
    }

    /// The decision on the answer of `device`, or on its selection, if the call has ended or has a selection.
    fn if_settled(&self, device: &DeviceId) -> Option<Result<Decision, Refused>> {
        if self.has_ended() {
            return Some(Err(Refused::CallOver));
        }
        let is_selected = self.value(SELECTED)? == device;
        Some(if is_selected { Ok(Decision::Confirm) } else { Err(Refused::CallOver) })
    }

    fn end(&self, party: Party, device: &DeviceId, reason: Reason) -> Result<Decision, Refused> {
        if self.has_ended() {
            return Ok(Decision::Confirm);
        }

        match (party, self.value(SELECTED)) {
            (Party::Caller, _) if !self.is_calling_device(party, device) => Err(NOT_IN_CALL),
            (Party::Callee, Some(selected)) if selected != device => Err(Refused::CallOver),
            (Party::Callee, None) if !self.has_answered(device) => Err(NOT_IN_CALL),
            (Party::Caller | Party::Callee, _) => {
                Ok(Decision::Write(Change::Ended(self.fitting_reason(party, reason))))
            }
        }
    }

    /// The reason that is stored. An end always succeeds, even if its device knew an older state. But a
    /// caller must not be able to ring without leaving a missed call.
    fn fitting_reason(&self, party: Party, reason: Reason) -> Reason {
        let is_giving_up = party == Party::Caller && self.value(SELECTED).is_none();
        let fits = match reason {
            Reason::Failed => true,
            Reason::Hangup => !is_giving_up,
            Reason::Cancelled | Reason::NoAnswer => is_giving_up,
            Reason::Declined | Reason::Busy => {
                is_giving_up && self.value(REFUSAL).is_some_and(|refusal| **refusal == *reason.word())
            }
            Reason::Crossed => is_giving_up && self.is_crossed,
        };

        match (fits, is_giving_up) {
            (true, _) => reason,
            (false, true) => Reason::Cancelled,
            (false, false) => Reason::Hangup,
        }
    }

    /// The device of the other party, if `device` takes part in a call that has a selection and no end.
    fn other_device(&self, party: Party, device: &DeviceId) -> Result<DeviceId, Refused> {
        if self.has_ended() {
            return Err(Refused::CallOver);
        }

        match (party, self.value(SELECTED)) {
            (Party::Caller, _) if !self.is_calling_device(party, device) => Err(NOT_IN_CALL),
            (Party::Caller | Party::Callee, None) => Err(Refused::CallUnknown("a selection for the call")),
            (Party::Caller, Some(selected)) => Ok(selected.clone()),
            (Party::Callee, Some(selected)) if selected == device => Ok(self.mark.device.clone()),
            (Party::Callee, Some(_)) => Err(Refused::CallOver),
        }
    }

    /// The devices of two users can have the same name, so the name alone does not tell.
    fn is_calling_device(&self, party: Party, device: &DeviceId) -> bool {
        party == Party::Caller && *device == self.mark.device
    }

    fn has_ended(&self) -> bool {
        self.value(END).is_some()
    }

    fn has_answered(&self, device: &str) -> bool {
        self.value(&answer_key(device)).is_some()
    }

    /// The number of devices that have answered.
    fn answers(&self) -> usize {
        self.state.expansion.keys().filter(|key| key.starts_with(ANSWER_PREFIX)).count()
    }

    fn value(&self, key: &str) -> Option<&Arc<str>> {
        self.state.expansion.get(key).map(|(value, _)| value)
    }
}
