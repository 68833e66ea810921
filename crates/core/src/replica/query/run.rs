//! Runs the reads of the store that the state machine has asked for. It is called on other threads.
//!
//! A *stream* sends the log to another node. A `View` is the store up to the log position `view.end`.

use super::{
    Admission, Closing, ClosingRoom, Found, MessageState, Opened, Query, Resume, RoomsPage, StreamPage,
    StreamStart,
};
use crate::{
    account,
    log::{Amended, ConversationSetting, Fact, FactKey, FactValue, GroupKey, GroupSetting, Vector},
    model::{Conversation, ConversationId, Flags, Kind, MessageId, Timestamp, UserId, UserKey},
    read::{
        self, Attribute, CatchUp, GroupLimits, Memberships, NeededGroups, Page, View,
        calls::CallQuery,
        permissions::{Audience, blocker_in_audience},
        restrictions::{Barriers, Sender},
    },
    replica::{Caller, Target, Welcome, target},
    store::Result,
    time::{self, HOUR},
};
use std::time::Duration;

/// Items that are read for a stream at a time.
const STREAM_ITEMS: usize = crate::small_in_tests(1_024, 4);
/// A page for a stream ends with the item that makes its size exceed this.
const STREAM_BYTES: usize = 1 << 20;
/// Chatrooms that are checked at a time.
const ROOMS: usize = 100;
/// By default, a chatroom without members closes after this time without messages.
const ROOM_IDLE: Duration = HOUR;

impl Query {
    /// Runs the query.
    #[must_use]
    pub fn run(self, view: View<'_>, limits: GroupLimits) -> Found {
        match self {
            Self::Open { session, user, issued, cursor, groups, now } => {
                Found::Open(session, open(view, &user, issued, (cursor, groups), now, limits))
            }
            Self::Page { session, from, limit, bytes } => {
                Found::Page(session, page(view, from, limit, bytes, limits))
            }
            Self::Message { caller, from, kind, to, id, now, friends_only } => {
                let lookup = MessageLookup { from: &from, kind, to: &to, id, now, friends_only };
                Found::Message(caller, lookup.state(view))
            }
            Self::Amend { caller, by, conversation, id, now, friends_only } => {
                let to = &conversation.target;
                let lookup = MessageLookup { from: &by, kind: conversation.kind, to, id, now, friends_only };
                Found::Message(caller, lookup.state_with_target(view, caller, &conversation))
            }
            Self::Call(caller, query) => Found::Message(caller, call_state(view, &query)),
            Self::Stream { to, source, number, after } => {
                Found::Stream { to, source, number, items: stream(view, after) }
            }
            Self::OwnAttributes { room, user, left } => {
                let attributes = attributes_left_behind(view, &room, &user, left);
                Found::OwnAttributes(room, attributes)
            }
            Self::Rooms { after, now } => Found::Rooms(rooms(view, after, now)),
            Self::Facts(mut keys) => {
                let facts =
                    prepend_final_dismissals(view, &mut keys).and_then(|()| read::valid_facts(view, &keys));
                Found::Facts(keys, facts)
            }
        }
    }
}

/// Checks a new session's token against bans and revocations, and reads what the session needs. A
/// denied token is the inner `Err`. The outer one is a failure of the store.
fn open(
    view: View<'_>,
    user: &UserKey,
    issued: Timestamp,
    (cursor, groups): (Option<Vector>, NeededGroups),
    now: Timestamp,
    limits: GroupLimits,
) -> Result<Admission> {
    if let Some(denied) = account::denies_token(view, user, issued, now)? {
        return Ok(Err(denied));
    }

    let facts = view.store.facts_of(&[FactKey::Name(user.clone()), FactKey::Portrait(user.clone())])?;
    let mut texts = facts.iter().map(|fact| fact.as_ref().and_then(Fact::text).cloned());
    let name = texts.next().flatten().unwrap_or_default();
    let portrait = texts.next().flatten().unwrap_or_default();

    let (catch_up, why, groups) = match groups {
        NeededGroups::All => CatchUp::begin_with_groups(view, user, cursor, now, limits)?,
        NeededGroups::Only(conversation) => {
            (CatchUp::finished(view, user, limits)?, None, Memberships::only(view, user, conversation)?)
        }
    };
    let marked_unread = read::conversations_with(view, user, ConversationSetting::MarkedUnread)?;
    Ok(Ok(Box::new(Opened { welcome: Welcome { name, portrait, why }, groups, catch_up, marked_unread })))
}

/// The next page of a catch-up, and where that continues.
fn page(
    view: View<'_>,
    from: Resume,
    limit: usize,
    bytes: usize,
    limits: GroupLimits,
) -> Result<(Box<CatchUp>, Page)> {
    let mut catch_up = match from {
        Resume::Next(catch_up) => catch_up,
        Resume::After { user, known, cursor, after } => {
            Box::new(CatchUp::resume(view, &user, known, cursor, after, limits)?)
        }
    };
    let page = catch_up.next(view, limit, bytes)?;
    Ok((catch_up, page))
}

/// A message that a user wants to send, recall or amend.
struct MessageLookup<'a> {
    from: &'a UserKey,
    kind: Kind,
    /// The receiving user or group.
    to: &'a str,
    id: MessageId,
    now: Timestamp,
    /// Whether a private message needs friendship.
    friends_only: bool,
}

impl MessageLookup<'_> {
    /// Whether the user may write to the conversation, and what is stored of the message.
    fn state(&self, view: View<'_>) -> Result<MessageState> {
        let mut state = MessageState { barriers: self.barriers(view)?, ..MessageState::default() };
        self.read_stored(view, &mut state)?;

        let receivers = state.only.clone();
        if !receivers.is_empty() {
            self.read_blocker(view, Audience { only: &receivers, sent: None }, &mut state)?;
        }
        Ok(state)
    }

    /// [`Self::state`], and the message as the target of an amendment, such as an edit or a reaction.
    fn state_with_target(
        &self,
        view: View<'_>,
        caller: Caller,
        conversation: &Conversation,
    ) -> Result<MessageState> {
        let mut state = self.state(view)?;
        state.target = target(view, caller, self.from, conversation, self.id)?.map(Box::new);

        let only = state.target.as_deref().map_or_default(Target::audience);
        let sent = state.target.as_deref().map(Target::sent);
        if sent.is_some() && (self.kind == Kind::Discussion || !only.is_empty()) {
            self.read_blocker(view, Audience { only: &only, sent }, &mut state)?;
        }
        Ok(state)
    }

    /// Fills in whether a change of a message that only `audience` sees would reach nobody but blockers.
    fn read_blocker(&self, view: View<'_>, audience: Audience<'_>, state: &mut MessageState) -> Result<()> {
        if state.barriers.blocker.is_some() {
            return Ok(());
        }
        let Ok(group) = self.from.sibling(self.to) else { return Ok(()) };

        let group = GroupKey::new(self.kind, group);
        state.barriers.blocker = blocker_in_audience(view, &group, self.from, audience, self.now)?;
        Ok(())
    }

    /// What can keep the user from writing to the conversation, such as blocks and mutes.
    fn barriers(&self, view: View<'_>) -> Result<Barriers> {
        // `sibling` makes a key in the sender's app. Groups have the same type of key as users.
        let Ok(to) = self.from.sibling(self.to) else { return Ok(Barriers::default()) };
        let sender = Sender { user: self.from, friends_only: self.friends_only, now: self.now };
        Barriers::read(view, sender, self.kind, &to)
    }

    /// Fills in what has happened to the message, if the user has sent it before.
    fn read_stored(&self, view: View<'_>, state: &mut MessageState) -> Result<()> {
        let Self { from, kind, to, id, .. } = *self;
        let conversation = ConversationId::of(kind, from.app(), from.id(), to);
        let sender = UserId::of(from);
        let Some(item) = read::message(view, conversation, id, |item| item.concerned().user == sender)?
        else {
            return Ok(());
        };
        let Some(message) = item.message() else { return Ok(()) };

        state.accepted = Some((item.id, message.at));
        state.recalled = message.flags.has(Flags::RECALLED).then(|| item.recalled_as());
        if !kind.is_between_two()
            && let Ok(group) = from.sibling(to)
        {
            state.is_dismissed = message.at < read::dismissed(view, &GroupKey::new(kind, group))?;
        }
        // The members who alone can see the message. Empty means all.
        state.only = read::receivers(view, conversation, id)?;

        let amended = Amended::of(&read::amendments(view, conversation, id)?, message.marks.locked);
        state.is_locked = amended.unwrap_or_default().protects(message);
        // A message that is sent in pieces may have been stored with only its beginning.
        state.fragment = message.is_interrupted().then(|| Box::new(message.clone()));
        Ok(())
    }
}

/// What can keep a user from writing to the conversation of a call, and the call.
fn call_state(view: View<'_>, query: &CallQuery) -> Result<MessageState> {
    let CallQuery { user, conversation, id, now, friends_only, .. } = query;
    let lookup = MessageLookup {
        from: user,
        kind: conversation.kind,
        to: &conversation.target,
        id: *id,
        now: *now,
        friends_only: *friends_only,
    };

    let call = Some(Box::new(query.read(view)?));
    Ok(MessageState { call, barriers: lookup.barriers(view)?, ..MessageState::default() })
}

/// The attributes of a chatroom that end because `user` has left it at the time `left`.
fn attributes_left_behind(
    view: View<'_>,
    room: &GroupKey,
    user: &str,
    left: Timestamp,
) -> Result<Vec<Attribute>> {
    let mut attributes = read::attributes(view, room)?;
    attributes.retain(|attribute| attribute.auto_delete && *attribute.by == *user && attribute.at <= left);
    Ok(attributes)
}

/// Checks the next [`ROOMS`] chatrooms, and returns those that may have to be closed. The first page also has
/// the message classes (types of content) that have a priority.
fn rooms(view: View<'_>, after: Option<GroupKey>, now: Timestamp) -> Result<RoomsPage> {
    let classes = if after.is_none() { Some(read::all_classes(view)?) } else { None };
    let mut page = RoomsPage { classes, ..RoomsPage::default() };

    let start = after.unwrap_or_else(|| GroupKey::new(Kind::Chatroom, UserKey::before_all("")));
    let facts = view.store.facts(&FactKey::Group(GroupSetting::Created, start), ROOMS)?;
    let is_full = facts.len() == ROOMS;

    for (key, created) in facts {
        // Facts are sorted by key, so a fact of another sort means that the last room has been passed.
        let FactKey::Group(GroupSetting::Created, room) = key else {
            return Ok(RoomsPage { next: None, ..page });
        };
        page.next = is_full.then(|| room.clone());

        page.rooms.extend(closing(view, room, &created, now)?);
    }
    Ok(page)
}

/// Returns a chatroom if it may have to be closed: its time is over, or it has had no messages for a long
/// time. `created` is the fact of its creation.
fn closing(view: View<'_>, room: GroupKey, created: &Fact, now: Timestamp) -> Result<Option<ClosingRoom>> {
    let setting = |which| read::group_setting(view, &room, which);
    // Without a value, the fact of the creation was removed: the room no longer exists.
    if created.value.is_none() || setting(GroupSetting::KeptAlive)?.is_some() {
        return Ok(None);
    }

    // A setting from before the room was created belongs to an earlier room with the same id.
    let is_of_this_room = |setting: &Fact| setting.at >= created.at;
    if let Some(closes) = setting(GroupSetting::Closes)?.filter(is_of_this_room) {
        let is_due = closes.time().is_some_and(|time| time <= now);
        return Ok(is_due.then_some(ClosingRoom { room, closing: Closing::Due }));
    }

    let newest = view.newest_row(room.conversation())?;
    let last_used = newest.map_or(created.at, |(_, row)| row.at.max(created.at));
    let closes_idle = setting(GroupSetting::ClosesIdle)?.filter(is_of_this_room);
    let max_idle = match closes_idle.and_then(|fact| fact.value) {
        Some(FactValue::Number(minutes)) => time::minutes(minutes),
        _ => ROOM_IDLE,
    };
    if last_used >= now.minus(max_idle) {
        return Ok(None);
    }

    // The back end asks for the default time by removing the mark that keeps a room open.
    let mark = view.store.fact(&FactKey::Group(GroupSetting::KeptAlive, room.clone()))?;
    let is_requested = max_idle != ROOM_IDLE || mark.as_ref().is_some_and(is_of_this_room);
    let closing = if is_requested { Closing::IdleAsRequested } else { Closing::Idle };
    Ok(Some(ClosingRoom { room, closing }))
}

/// The next items of the log for a peer.
fn stream(view: View<'_>, after: StreamStart) -> Result<StreamPage> {
    let after = match after {
        StreamStart::Position(seq) => seq,
        StreamStart::Checkpoint(vector) => {
            // A checkpoint is the version vector of the log at a position. If the peer's `vector` includes
            // it, the peer has everything up to there. Checkpoints are sparse, so it may have later items,
            // too.
            view.last_checkpoint(|checkpoint| vector.includes(&checkpoint.vector))?.seq
        }
    };
    let items = view.store.log(after, view.end.seq, STREAM_ITEMS, STREAM_BYTES)?;

    let bytes: usize = items.iter().map(|(_, item)| item.bytes().len()).sum();
    let is_full = items.len() == STREAM_ITEMS || bytes > STREAM_BYTES;
    // A page that is not full has read to the end of the log, even if the last positions were deleted.
    let upto = match items.last() {
        Some((seq, _)) if is_full => *seq,
        _ => view.end.seq,
    };
    Ok(StreamPage { items, upto })
}

/// For each key of a group's dismissal, puts the keys of the records of that group's final dismissals at the
/// front of `keys`. The state machine then applies those records before it resumes delivery to the members.
///
/// A final dismissal also ends earlier memberships that its node did not know, and is kept in a separate
/// record. See `log::dismissal`.
fn prepend_final_dismissals(view: View<'_>, keys: &mut Vec<FactKey>) -> Result<()> {
    let mut records = Vec::new();
    for key in &*keys {
        if let FactKey::Group(GroupSetting::Dismissed, group) = key {
            records.extend(read::final_dismissals(view, group)?.into_iter().map(|(key, _)| key));
        }
    }
    keys.splice(..0, records);
    Ok(())
}
