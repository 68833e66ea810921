//! What is particular to the pins of a hosted group: who may pin, the notice, and the *list*.
//!
//! Release 0.6 stores all pins of a hosted group in one record, the list. It is written only while such nodes
//! are in the cluster. Afterwards, the first change turns it into one record per pin.

use super::{Group, PINS};
use crate::{
    contacts::{Plan, Why, plan::encode},
    log::Item,
    model::{Timestamp, UserKey},
    read::{
        self, View,
        pins::{Made, Pin},
    },
    refused::Refused,
    store::Result as StoreResult,
};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::sync::Arc;

/// Most receivers of a notice that is for some members. Each of them gets the list of all.
const MAX_TOLD: usize = 100;

/// An entry of the list.
#[derive(Serialize, Deserialize)]
struct Listed {
    id: String,
    by: Arc<str>,
    at: Timestamp,
}

impl Group {
    /// The pins in its list.
    pub(in crate::contacts) fn listed_pins(&self) -> Vec<Pin> {
        let pin = |Listed { id, by, at }| Some(Pin { id: id.parse().ok()?, made: Made { at, by } });
        self.value::<Vec<Listed>>(PINS).unwrap_or_default().into_iter().filter_map(pin).collect()
    }

    /// Fails unless a user may pin messages.
    pub(in crate::contacts) fn check_may_pin(
        &self,
        view: View<'_>,
        user: &UserKey,
        now: Timestamp,
    ) -> Result<(), Refused> {
        if !self.permissions.edit.admits(self.require_member(view, user.id())?) {
            return Err(Why::NotAllowed.because("the user's role may not pin messages"));
        }
        self.check_unmuted(view, user, now)
    }

    /// `by`, and the members whose histories have a message of the time `sent`. Empty if these are all.
    fn told_of(
        &self,
        view: View<'_>,
        by: &UserKey,
        sent: Timestamp,
        now: Timestamp,
    ) -> StoreResult<Vec<Arc<str>>> {
        let (members, _) = read::members(view, &self.key, "", usize::MAX)?;
        let total = members.len();

        let mut seeing = Vec::new();
        for (id, joined) in members {
            if joined < sent
                || *id == *by.id()
                || read::readable(view, &self.key, &id, now)?.is_some_and(|access| access.includes(sent))
            {
                seeing.push(id);
            }
        }
        Ok(if seeing.len() == total { Vec::new() } else { seeing })
    }
}

impl Plan<'_> {
    /// Replaces the list of a group. `pins` has the newest one first.
    pub(in crate::contacts) fn list_pins(&mut self, group: &Group, pins: &[Pin]) -> Result<(), Refused> {
        let listed = |Pin { id, made }: &Pin| Listed { id: id.to_string(), by: made.by.clone(), at: made.at };
        let list: Vec<_> = pins.iter().map(listed).collect();
        self.set_in(group, PINS, (!list.is_empty()).then(|| encode(&list)))
    }

    /// Tells the members and the back end that a message was pinned or unpinned. The notice names the
    /// message, so only those who see the message get it.
    pub(in crate::contacts) fn announce_pin(
        &mut self,
        group: &Group,
        operation: &str,
        message: &Item,
    ) -> Result<(), Refused> {
        if let Some(by) = self.by {
            let only = group.told_of(self.view, by, message.at(), self.now)?;
            if only.len() <= MAX_TOLD {
                let data = json!({ "messageId": message.concerned().message.to_string() });
                self.notice_to(&group.key, only, operation, &data);
            }
        }

        self.hint_members(&group.key);
        self.group_event("group.changed", group, Vec::new());
        Ok(())
    }
}
