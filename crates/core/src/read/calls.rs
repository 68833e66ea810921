//! Reads what the rules in [`calls`](crate::calls) need: the record of a call, and the other user.

use super::{View, acquaintances::Observer, permissions, roles};
use crate::{
    access::MAX_ID_AHEAD,
    account::Account,
    calls::{Call, Party, RING},
    log::{Amended, GroupKey, Item},
    model::{Conversation, Flags, Kind, Message, MessageId, Timestamp, UserId, UserKey},
    refused::Refused,
    rights::Rights,
    store::Result,
    why::Why,
};
use std::sync::Arc;

/// A call in the other direction is sought among this many of the newest messages.
const CROSSING_ROWS: usize = 100;

const NO_PAIR: Refused = Refused::NotAllowed(
    "a call needs a private chat with another user, or a group with a subject and exactly two members who write",
);

const CANNOT_ANSWER: Refused = Refused::NotAllowed("the other member cannot take a call now");

/// What a user's request about a call needs of the store.
#[derive(Clone, Debug)]
pub struct CallQuery {
    /// The user.
    pub user: UserKey,
    /// The conversation, as the user names it.
    pub conversation: Conversation,
    /// The id of the record.
    pub id: MessageId,
    /// The time.
    pub now: Timestamp,
    /// Whether a private call needs friendship.
    pub friends_only: bool,
    /// What only this kind of request needs.
    pub extra: Extra,
}

/// A read that most requests about a call can do without.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Extra {
    /// None.
    Nothing,
    /// For [`FoundCall::sees_presence`], of a session with these rights.
    Presence(Arc<Rights>),
    /// For [`Call::is_crossed`].
    Crossing,
}

/// The result of a [`CallQuery`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundCall {
    /// The message with the id and its amendments, if the user sees it. It need not be a record.
    pub message: Option<Arc<Item>>,
    /// The call and the user's part in it, if the message is the record of one of the user's calls.
    pub call: Option<(Call, Party)>,
    /// The other user, or why the two cannot talk. The rules of sending apply in addition.
    pub peer: std::result::Result<UserKey, Refused>,
    /// Whether the user may see the presence of the other one.
    pub sees_presence: bool,
}

impl CallQuery {
    /// Runs the query.
    pub fn read(&self, view: View<'_>) -> Result<FoundCall> {
        let item = super::seen_message(view, &self.user, &self.conversation, self.id, self.now)?;

        let peer = self.peer(view, item.as_deref())?;
        let sees_presence = match (&peer, &self.extra) {
            (Ok(peer), Extra::Presence(rights)) => self.observer(rights).may_see_presence(view, peer)?,
            _ => false,
        };
        let Some(item) = item else {
            return Ok(FoundCall { message: None, call: None, peer, sees_presence });
        };

        let amendments = super::amendments(view, item.concerned().conversation, self.id)?;
        let call = match item.message() {
            Some(message) => self.call(view, message, &amendments)?,
            None => None,
        };
        let message = match Amended::of(&amendments, item.is_locked()) {
            Some(amended) if call.is_some() => item.with_amendments(amended),
            _ => item,
        };
        Ok(FoundCall { message: Some(message), call, peer, sees_presence })
    }

    fn observer(&self, rights: &Arc<Rights>) -> Observer {
        let Self { ref user, friends_only, .. } = *self;
        Observer { user: user.clone(), rights: rights.clone(), friends_only, rooms: Vec::new() }
    }

    /// The call of which `message` is the record, and the user's part in it.
    fn call(
        &self,
        view: View<'_>,
        message: &Message,
        amendments: &[Arc<Item>],
    ) -> Result<Option<(Call, Party)>> {
        let Some(mut call) = call_of(message, amendments) else { return Ok(None) };
        if !self.was_in_call(view, &self.user, UserId::of(&message.from), message.at)? {
            return Ok(None);
        }

        call.is_crossed = self.extra == Extra::Crossing && self.is_crossed(view, message, &call)?;
        let party = if message.from == self.user { Party::Caller } else { Party::Callee };
        Ok(Some((call, party)))
    }

    /// The other user, or why the two cannot talk. `record` is that of the call, if it exists.
    fn peer(&self, view: View<'_>, record: Option<&Item>) -> Result<std::result::Result<UserKey, Refused>> {
        let Some(peer) = self.only_other_user(view)? else { return Ok(Err(NO_PAIR)) };
        if permissions::has_blocked(view, &self.user, peer.id())? {
            return Ok(Err(Why::BlockedByUser.because(format!("the user has blocked {}", peer.id()))));
        }

        let obstacle = match record {
            Some(record) => self.obstacle_in_call(view, &peer, record)?,
            // A ban is no obstacle here. It does not stop a message either, so a refusal would reveal it.
            None => self.is_muted_in_group(view, &peer)?.then_some(CANNOT_ANSWER),
        };
        Ok(obstacle.map_or(Ok(peer), Err))
    }

    /// What has taken `peer` out of a call that exists.
    fn obstacle_in_call(&self, view: View<'_>, peer: &UserKey, record: &Item) -> Result<Option<Refused>> {
        let dialled = record.at();
        if !self.was_in_call(view, peer, record.concerned().user, dialled)? {
            return Ok(Some(Refused::CallOver));
        }

        // This looks like a block, as it does when a deactivated user is sent a message.
        let is_erased = view.store.erasure(UserId::of(peer))? >= Some(dialled);
        let is_gone = is_erased || Account::read(view, peer)?.denies(self.now).is_some();
        Ok(is_gone.then(|| Refused::Blocked { to: peer.id().into() }))
    }

    fn is_muted_in_group(&self, view: View<'_>, user: &UserKey) -> Result<bool> {
        if self.conversation.kind == Kind::Private {
            return Ok(false);
        }
        let Some(group) = GroupKey::named_by(user, &self.conversation) else { return Ok(false) };
        super::is_muted(view, &group, user, self.now)
    }

    /// The other user, if the conversation is one in which calls are possible.
    fn only_other_user(&self, view: View<'_>) -> Result<Option<UserKey>> {
        let user = &self.user;
        let Ok(target) = user.sibling(&self.conversation.target) else { return Ok(None) };
        if self.conversation.kind == Kind::Private {
            return Ok((target != *user).then_some(target));
        }

        let group = GroupKey::new(self.conversation.kind, target);
        if super::subject(view, &group)?.is_none() {
            return Ok(None);
        }
        Ok(super::only_other_member(view, &group, user)?.and_then(|id| user.sibling(&id).ok()))
    }

    /// Whether `user` is a party of the call that `caller` has dialled. The record does not name the callee.
    /// Whoever replaces a member of a group must not take over the call, and neither must a former reader.
    fn was_in_call(
        &self,
        view: View<'_>,
        user: &UserKey,
        caller: UserId,
        dialled: Timestamp,
    ) -> Result<bool> {
        if self.conversation.kind == Kind::Private {
            return Ok(true);
        }
        let Some(group) = GroupKey::named_by(user, &self.conversation) else { return Ok(false) };
        let was_reader =
            UserId::of(user) != caller && roles::may_have_read_only(view, &group, user.id(), dialled)?;
        Ok(!was_reader && super::access(view, &group, user.id())?.changes.was_member(dialled))
    }

    /// Whether `call` overlaps a call of its callee that has a lower id, and thus wins.
    fn is_crossed(&self, view: View<'_>, record: &Message, call: &Call) -> Result<bool> {
        let conversation = record.conversation_id();
        let ids = MessageId::at(record.at.minus(RING + MAX_ID_AHEAD))..=self.id;
        let rows = view.newest_rows(conversation, ids, CROSSING_ROWS)?;
        let caller = UserId::of(&record.from).short();
        let of_callee = rows.iter().filter(|(_, row)| row.sender != caller && row.flags.has(Flags::COUNTED));
        let positions: Vec<_> = of_callee.map(|(_, row)| row.seq).collect();

        let mut items = Vec::new();
        view.each_item(&positions, |item| items.push(item))?;
        for item in items {
            let Some(message) = item.message().filter(|message| message.is_call()) else { continue };
            let amendments = super::amendments(view, conversation, item.concerned().message)?;
            if call_of(message, &amendments).is_some_and(|other| call.overlaps(&other)) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// The call of which `message` is the record.
fn call_of(message: &Message, amendments: &[Arc<Item>]) -> Option<Call> {
    let mark = message.marks.call.clone()?;

    // A client can send a plain message with the same id at another node, and expand that one. Only the keys
    // that nodes have written for the call are locked.
    let is_locked = |item: &&Arc<Item>| item.amendment().is_some_and(|amendment| amendment.locks);
    let of_nodes: Vec<_> = amendments.iter().filter(is_locked).cloned().collect();
    let state = Amended::of(&of_nodes, message.marks.locked).unwrap_or_default();
    Some(Call { mark, dialled: message.at, state, is_crossed: false })
}
