//! Decides what a batch of messages changes.
//!
//! A message is identified by its old id and its conversation. A recall is stored as a recalled copy of its
//! message. If the message is not known yet, this copy takes its place, so the order of the input does not
//! matter. An *early recall* is a record that the back end has recalled a message before its import.
//!
//! The *rank* of a row is its position among the messages with the same conversation and millisecond.

use super::Rules;
use crate::{
    batch::{Outcome, Reason, Sent},
    contents,
};
use hongyan_core::{
    log::Item,
    model::{Clock, Content, ConversationId, Flags, Kind, Marks, Message, OldId, UserId, check_id},
    read::{self, View},
    store::Result as StoreResult,
};
use hongyan_hub::imported::early_recall;
use std::{collections::HashMap, sync::Arc, time::Duration};

/// Maximum number of receivers of a directed message.
const MAX_RECEIVERS: usize = 1_000;
/// A rank is added to the time in microseconds, and must not reach the next millisecond.
const MAX_RANK_MICROS: u16 = 999;

/// What becomes of a row.
#[derive(Debug)]
pub(super) struct Step {
    pub outcome: Outcome,
    /// What has to be written.
    pub message: Option<Box<Message>>,
    /// The message, if an earlier run has stored it.
    pub stored: Option<Arc<Item>>,
}

impl From<Outcome> for Step {
    fn from(outcome: Outcome) -> Self {
        Self { outcome, message: None, stored: None }
    }
}

pub(super) const fn is_recalled(message: &Message) -> bool {
    message.flags.has(Flags::RECALLED)
}

/// What identifies an imported message.
type Key = (OldId, ConversationId);

/// The step for each row.
pub(super) fn plan(view: View<'_>, rules: &Rules, rows: Vec<Sent>) -> StoreResult<Vec<Step>> {
    let converted: Vec<_> = rows.into_iter().map(|row| convert(rules, row)).collect();

    // Two reads fetch what the store knows about all valid rows.
    let mut keys = Vec::new();
    let mut recall_keys = Vec::new();
    for (id, message) in converted.iter().flatten() {
        let conversation = message.conversation_id();
        keys.push((*id, conversation));
        recall_keys.push(early_recall(*id, conversation, &message.from));
    }
    let stored_items = read::imported(view, &keys)?;
    let early_recalls = view.store.facts_of(&recall_keys)?;
    let mut known = keys.into_iter().zip(stored_items).zip(early_recalls);

    let mut steps: Vec<Step> = Vec::with_capacity(converted.len());
    // The positions of the steps that write a message.
    let mut planned: HashMap<Key, usize> = HashMap::new();
    for row in converted {
        let mut message = match row {
            Ok((_, message)) => message,
            Err(outcome) => {
                steps.push(outcome.into());
                continue;
            }
        };
        let Some(((key, stored), recall)) = known.next() else { break };
        if recall.is_some() {
            message.blank();
        }

        let earlier = planned.get(&key).and_then(|at| steps[*at].message.as_deref_mut());
        let step = match (earlier, stored.as_ref().and_then(|item| item.message())) {
            (Some(earlier), _) => apply_to_planned(earlier, &message).into(),
            (None, Some(stored)) => recalled(stored, &message).map_or_else(Step::from, write),
            (None, None) => of_new_message(view, rules, message)?,
        };
        if step.message.is_some() {
            planned.insert(key, steps.len());
        }
        steps.push(Step { stored, ..step });
    }
    Ok(steps)
}

/// Handles a row about a message that an earlier row of the batch writes. A recall replaces that message.
fn apply_to_planned(planned: &mut Message, row: &Message) -> Outcome {
    match recalled(planned, row) {
        Ok(copy) => {
            *planned = copy;
            Outcome::Imported
        }
        Err(outcome) => outcome,
    }
}

/// The step for a message that neither the store nor an earlier row has.
fn of_new_message(view: View<'_>, rules: &Rules, message: Message) -> StoreResult<Step> {
    if message.at < rules.oldest {
        return Ok(Outcome::LeftOut(Reason::Expired).into());
    }
    if is_erased(view, &message)? {
        return Ok(of_erased_user(message));
    }
    Ok(write(message))
}

/// The step for a message of an erased user, which is left out. The exception is a recall in a group: an
/// erased administrator can have recalled the message of another member. That recall is stored with the group
/// as its sender, and is not shown.
fn of_erased_user(message: Message) -> Step {
    match message.from.sibling(&message.to) {
        Ok(from) if is_recalled(&message) && !message.kind.is_between_two() => {
            write(Message { from, flags: Flags::RECALLED, ..message })
        }
        _ => Outcome::LeftOut(Reason::Erased).into(),
    }
}

/// The recalled copies of those written messages that the back end has recalled since [`plan`].
pub(super) fn recalled_meanwhile(view: View<'_>, mut messages: Vec<Message>) -> StoreResult<Vec<Message>> {
    messages.retain(|message| !is_recalled(message));
    let key = |message: &Message| {
        Some(early_recall(message.cid.old_id()?, message.conversation_id(), &message.from))
    };
    let keys: Vec<_> = messages.iter().filter_map(key).collect();
    let mut records = view.store.facts_of(&keys)?.into_iter();
    messages.retain(|_| records.next().flatten().is_some());
    messages.iter_mut().for_each(Message::blank);
    Ok(messages)
}

fn write(message: Message) -> Step {
    Step { message: Some(Box::new(message)), ..Outcome::Imported.into() }
}

/// The recalled copy of a known message, if the row is its recall. In a group, an administrator can recall
/// the messages of others.
fn recalled(known: &Message, row: &Message) -> Result<Message, Outcome> {
    if !is_recalled(row) || is_recalled(known) {
        return Err(Outcome::Present);
    }
    if known.kind.is_between_two() && known.from != row.from {
        return Err(Outcome::Failed("the recalled message is that of another user".into()));
    }
    let mut copy = known.clone();
    copy.blank();
    Ok(copy)
}

/// Whether an erasure covers the message, whatever its time.
pub(super) fn is_erased(view: View<'_>, message: &Message) -> StoreResult<bool> {
    let is_erased =
        |id: &str| view.store.erasure(UserId::in_app(message.from.app(), id)).map(|at| at.is_some());
    Ok(is_erased(message.from.id())? || message.kind == Kind::System && is_erased(&message.to)?)
}

/// The message for a row. For a recall, the recalled message as far as the recall tells.
pub(super) fn convert(rules: &Rules, mut row: Sent) -> Result<(OldId, Message), Outcome> {
    check_id(&row.class).map_err(|bad| format!("the class {bad}"))?;
    if let Some(reason) = contents::left_out(&row) {
        return Err(Outcome::LeftOut(reason));
    }
    let from = rules.key("fromUserId", &row.from)?;
    check_id(&row.to).map_err(|bad| format!("targetId {bad}"))?;
    if row.at.since(rules.now) > Clock::MAX_SKEW / 2 {
        return Err("the time is in the future. Check its time zone, see --timezone".to_owned().into());
    }

    let recall = row.recalled()?;
    let is_recall = recall.is_some();
    if let Some((id, sent)) = recall {
        // From here on, the row describes the recalled message, whose content is not known.
        row.id = id;
        row.at = sent.map_or(row.at, |sent| sent.min(row.at));
        row.class = "RC:TxtMsg".into();
        row.content = "{}".into();
    }

    check_id(&row.id).map_err(|bad| format!("the id of the message {bad}"))?;
    let content = Content::from_text(&row.content, rules.options.max_content)
        .map_err(|error| format!("{error} (limits.content)"))?;
    let only = receivers(&row)?;
    let flags = Flags::STORED
        .with(Flags::RECALLED, is_recall)
        .with(Flags::MENTIONED, row.content.contains("mentionedInfo") && content.has_mentions())
        .with(Flags::DIRECTED, !only.is_empty())
        .with(Flags::NO_SENDER_COPY, row.kind == Kind::System)
        .with(Flags::FROM_SERVER, row.is_from_server || row.kind == Kind::System);

    let old_id = OldId::of(&rules.settings.app, &row.id);
    let conversation = ConversationId::of(row.kind, &rules.settings.app, from.id(), &row.to);
    // Clients page by time, which needs different times within a millisecond.
    let offset = Duration::from_micros(row.rank.min(MAX_RANK_MICROS).into());
    let message = Message {
        cid: old_id.cid(conversation, row.at, row.rank),
        kind: row.kind,
        from,
        to: row.to.into(),
        at: row.at.plus(offset),
        class: row.class.into(),
        content,
        flags,
        push: None,
        only,
        marks: Marks::default(),
    };
    Ok((old_id, message))
}

/// The receivers of a directed message. Empty if the message is for everybody in its conversation.
fn receivers(row: &Sent) -> Result<Arc<[Arc<str>]>, String> {
    if row.only.len() > MAX_RECEIVERS {
        return Err(format!("groupUserIds has more than {MAX_RECEIVERS} users"));
    }
    if row.kind.is_between_two() {
        return Ok(Arc::default());
    }

    let receiver = |id: &String| {
        check_id(id).map(|()| id.as_str().into()).map_err(|bad| format!("an id in groupUserIds {bad}"))
    };
    row.only.iter().map(receiver).collect()
}
