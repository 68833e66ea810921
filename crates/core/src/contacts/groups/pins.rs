//! The pinned messages of a group. All its pins are stored as one list, newest first.
//!
//! A pin has the id of its message, but no content. The message is read from each user's own history, so a
//! pin reveals no content that the user could not read anyway.

use super::{Group, PINS};
use crate::{
    contacts::{Plan, Why, plan::encode},
    log::{GroupKey, Item},
    model::{Flags, MessageId, Timestamp, UserKey},
    read::{self, Direction, HistoryPage, View},
    refused::Refused,
    store::Result as StoreResult,
};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::sync::Arc;

/// Maximum number of pinned messages.
const MAX_PINS: usize = 20;

/// A pinned message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pin {
    /// The id of the message, as clients write it.
    pub id: String,
    /// Who has pinned it.
    pub by: Arc<str>,
    /// When.
    pub at: Timestamp,
}

/// Whether an item is a message that was not recalled.
fn is_unrecalled_message(item: &Item) -> bool {
    item.message().is_some_and(|message| !message.flags.has(Flags::RECALLED))
}

/// A message of a group as the user's history shows it, unless it was recalled.
fn shown(
    view: View<'_>,
    group: &GroupKey,
    user: &UserKey,
    id: MessageId,
    now: Timestamp,
) -> StoreResult<Option<Arc<Item>>> {
    let Some(access) = read::readable(view, group, user.id(), now)? else { return Ok(None) };
    let reader = view.reader(user)?.within(Some(&access));

    // Reads the first visible message from `id` on. It is a later one if the user does not see this one.
    let from = Direction::After(MessageId(id.0.saturating_sub(1)));
    let mut page = read::history(view, group.conversation(), reader, from, 1, 0)?;
    Ok(page.messages.pop().filter(|item| item.concerned().message == id && is_unrecalled_message(item)))
}

impl Group {
    /// The pins, newest first, without those whose messages were recalled, erased or have expired.
    pub fn pins(&self, view: View<'_>) -> StoreResult<Vec<Pin>> {
        let mut pins = Vec::new();
        for pin in self.value::<Vec<Pin>>(PINS).unwrap_or_default() {
            let Ok(id) = pin.id.parse() else { continue };
            if read::message(view, self.key.conversation(), id, |_| true)?
                .is_some_and(|item| is_unrecalled_message(&item))
            {
                pins.push(pin);
            }
        }
        Ok(pins)
    }
}

/// The pinned messages that a user sees, newest pin first, after the pin `after`. If `after` is no longer
/// pinned, the page begins with the newest pin. The page ends once its size exceeds `bytes`.
pub fn pinned_messages(
    view: View<'_>,
    group: &Group,
    user: &UserKey,
    (after, bytes): (Option<MessageId>, usize),
    now: Timestamp,
) -> StoreResult<HistoryPage> {
    let ids: Vec<MessageId> = group.pins(view)?.iter().filter_map(|pin| pin.id.parse().ok()).collect();
    let first = ids.iter().position(|id| Some(*id) == after).map_or(0, |place| place + 1);

    let mut page = HistoryPage::default();
    let mut total = 0;
    for id in &ids[first..] {
        if total > bytes {
            page.next = page.messages.last().map(|item| item.concerned().message);
            break;
        }
        if let Some(item) = shown(view, &group.key, user, *id, now)? {
            total += item.weight();
            page.messages.push(item);
        }
    }
    Ok(page)
}

impl Plan<'_> {
    /// Pins a message as the user `by`, or removes its pin.
    ///
    /// # Errors
    /// If the user may not do this or does not see the message, there are too many pins, or the store cannot
    /// be read.
    pub fn pin(&mut self, key: &GroupKey, by: &UserKey, id: MessageId, on: bool) -> Result<(), Refused> {
        let group = self.open_group(key)?;
        self.require(&group, group.permissions.edit, "pin messages")?;
        self.check_unmuted_in(&group)?;

        let mut pins = group.pins(self.view)?;
        let text = id.to_string();
        let is_pinned = pins.iter().any(|pin| pin.id == text);
        if is_pinned == on {
            return Ok(());
        }

        pins.retain(|pin| pin.id != text);
        if on {
            let item = shown(self.view, key, by, id, self.now)?.ok_or(Refused::NoMessage)?;
            if item.message().is_some_and(|message| message.flags.has(Flags::DIRECTED)) {
                return Err(Why::NotAllowed.because("a message for some members cannot be pinned"));
            }
            if pins.len() >= MAX_PINS {
                return Err(Why::TooMany.because(format!("a group can have {MAX_PINS} pinned messages")));
            }
            pins.insert(0, Pin { id: text.clone(), by: by.id().into(), at: self.now });
        }

        self.set_in(&group, PINS, (!pins.is_empty()).then(|| encode(&pins)))?;
        self.notice(key, if on { "Pin" } else { "Unpin" }, &json!({ "messageId": text }));
        self.group_event("group.changed", &group, Vec::new());
        Ok(())
    }
}
