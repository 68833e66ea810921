//! Bans from chatrooms, their settings, and the removal of reactions. The caller has checked that the user or
//! back end who asks may do so. Bans and settings are facts.

use super::dismissals::RESTRICTION_LEVEL;
use crate::{ActionError, Hub};
use hongyan_core::{
    discussion::Requests,
    log::{Amend, Amended, FactKey, FactValue, GroupKey, GroupSetting, Item, MemberSetting},
    model::{Kind, Timestamp, UserKey},
    read::{self, View},
    replica::{Refused, Request},
    store::StoreError,
    time::HOUR,
};
use std::sync::Arc;

/// Longest interval of the slow mode, in seconds.
pub const MAX_SLOW_MODE: u64 = HOUR.as_secs();
/// Reactions that are removed at a time.
const REMOVALS_PER_BATCH: usize = 100;

/// Changes of a chatroom. `None`: stays as it is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RoomSettings {
    /// Seconds that a user has to wait between two messages. 0 turns the slow mode off.
    pub slow_mode: Option<u64>,
    /// Whether only tokens that name the room can enter and read it.
    pub needs_token: Option<bool>,
}

impl Hub {
    /// Bans users from a chatroom until a time. `None` lifts their bans.
    pub async fn ban_from_room(
        &self,
        room: &GroupKey,
        users: &[UserKey],
        until: Option<Timestamp>,
    ) -> Result<(), ActionError> {
        let key = |user: &UserKey| FactKey::Member(MemberSetting::Banned, room.clone(), user.id().into());
        self.set(users.iter().map(|user| (key(user), until.map(FactValue::Time))).collect()).await
    }

    /// Changes the settings of a chatroom. It need not exist yet.
    pub async fn set_room(&self, room: &GroupKey, settings: RoomSettings) -> Result<(), ActionError> {
        let RoomSettings { slow_mode, needs_token } = settings;
        if room.kind != Kind::Chatroom {
            return Err(Refused::Invalid("only chatrooms have a slow mode".into()).into());
        }
        if slow_mode > Some(MAX_SLOW_MODE) {
            return Err(
                Refused::Invalid(format!("the slow mode can be at most {MAX_SLOW_MODE} seconds")).into()
            );
        }

        let key = room.clone();
        let read = self.read(move |view| {
            Ok((read::group_setting(view, &key, GroupSetting::NeedsToken)?, read::dismissed(view, &key)?))
        });
        let (restriction, dismissed) = read.await?;

        let mut facts = Vec::new();
        let mut set = |which, value| facts.push((FactKey::Group(which, room.clone()), value));
        match (needs_token, restriction) {
            // Older nodes ignore this fact. The node that has closed the room did not know it.
            (Some(true), Some(fact)) if fact.at < dismissed && self.level() < RESTRICTION_LEVEL => {
                set(GroupSetting::NeedsToken, fact.value);
            }
            // The value is the time since which the room needs a token. A new time would evict the users whom
            // the back end has put into the room since then.
            (Some(true), Some(_)) | (None, _) => {}
            (Some(true), None) => set(GroupSetting::NeedsToken, Some(FactValue::Time(self.now()))),
            (Some(false), _) => set(GroupSetting::NeedsToken, None),
        }
        match slow_mode {
            Some(0) => set(GroupSetting::SlowMode, None),
            Some(seconds) => set(GroupSetting::SlowMode, Some(FactValue::Number(seconds))),
            None => {}
        }
        self.set(facts).await
    }

    /// Removes a reaction from a message, for all users who have added it.
    pub async fn remove_reaction(&self, item: Arc<Item>, emoji: Arc<str>) -> Result<(), ActionError> {
        let removals = self.read(move |view| reaction_removals(view, &item, &emoji)).await?;

        // Each removal needs a read of the store, and only so many can wait for one.
        for batch in removals.chunks(REMOVALS_PER_BATCH) {
            self.write(batch.to_vec()).await?;
        }
        Ok(())
    }
}

/// For each user who has reacted with `emoji` to the message in `item`, the request that takes this back.
fn reaction_removals(view: View<'_>, item: &Item, emoji: &Arc<str>) -> Result<Requests, StoreError> {
    let Some(message) = item.message() else { return Ok(Vec::new()) };
    let ids = item.concerned();
    let amendments = read::amendments(view, ids.conversation, ids.message)?;
    // A lock affects only edits, and only the reactions are used here.
    let is_locked = false;
    let amended = Amended::of(&amendments, is_locked).unwrap_or_default();

    // An emoji can have several spellings, and the message lists its reactions under one of them.
    let spelling = amended.listed_spelling(emoji);
    let reactions = amended.reactions.iter().filter(|(known, _)| Some(known) == spelling.as_ref());
    let users = reactions.flat_map(|(_, users)| users).filter_map(|id| message.from.sibling(id).ok());

    // Each request is made in the name of the user who has reacted.
    let removal = |user: UserKey| {
        let is_added = false;
        let change = Amend::Reaction(emoji.clone(), is_added);
        let request = Request::Amend { conversation: message.conversation(&user), id: ids.message, change };
        (user, request)
    };
    Ok(users.map(removal).collect())
}
