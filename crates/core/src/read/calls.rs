//! Reads what the rules in [`calls`](crate::calls) need: the record of a call, and the other users.

mod seated;

pub use seated::reachable;
pub(super) use seated::without_erased_users;

use super::{View, acquaintances::Observer, permissions, roles};
use crate::{
    access::MAX_ID_AHEAD,
    calls::{Call, RING, SeatId, Summary},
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

/// The users whom a request concerns, or why its user cannot talk to them.
pub type Peers = std::result::Result<Vec<UserKey>, Refused>;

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
    /// For the [`FoundCall::peers`] of a group call that is to ring the users with these ids.
    Ring(Vec<Arc<str>>),
    /// For the [`FoundCall::peers`] of a signal to this seat of a group call.
    Receiver(SeatId),
}

/// The result of a [`CallQuery`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundCall {
    /// The message with the id and its amendments, if the user sees it. It need not be a record.
    pub message: Option<Arc<Item>>,
    /// The call, if the message is the record of a group call, or of one of the user's calls for two.
    pub call: Option<Call>,
    /// The other user of a call for two, the users whom a group call is to ring, or the receiver of a signal in
    /// a group call. The rules of sending apply in addition.
    pub peers: Peers,
    /// Whether the user may see the presence of the other one.
    pub sees_presence: bool,
    /// Whether members who came after the record see it. Only read for a group call.
    pub is_history_open: bool,
}

impl CallQuery {
    /// Runs the query.
    pub fn read(&self, view: View<'_>) -> Result<FoundCall> {
        let Some(item) = super::seen_message(view, &self.user, &self.conversation, self.id, self.now)? else {
            return self.without_record(view);
        };
        let item = without_erased_users(view, item)?;

        let amendments = super::amendments(view, item.concerned().conversation, self.id)?;
        let call = match item.message() {
            Some(message) => self.call(view, message, &amendments)?,
            None => None,
        };
        let (peers, is_history_open) = match call.as_ref().filter(|call| call.mark.is_group()) {
            Some(call) => (self.peers_in_group_call(view, call)?, self.has_open_history(view)?),
            None => (self.peer(view, Some(&item))?.map(|peer| vec![peer]), false),
        };

        let message = match Amended::of(&amendments, item.is_locked()) {
            Some(amended) if call.is_some() => item.with_amendments(amended),
            _ => item,
        };
        Ok(FoundCall { message: Some(message), call, peers, sees_presence: false, is_history_open })
    }

    /// What a new call needs.
    fn without_record(&self, view: View<'_>) -> Result<FoundCall> {
        let peers = match &self.extra {
            Extra::Ring(ids) => self.rung(view, ids)?,
            Extra::Nothing | Extra::Presence(_) | Extra::Crossing | Extra::Receiver(_) => {
                self.peer(view, None)?.map(|peer| vec![peer])
            }
        };
        let sees_presence = match (peers.as_deref(), &self.extra) {
            (Ok([peer]), Extra::Presence(rights)) => self.observer(rights).may_see_presence(view, peer)?,
            _ => false,
        };
        Ok(FoundCall { message: None, call: None, peers, sees_presence, is_history_open: false })
    }

    fn has_open_history(&self, view: View<'_>) -> Result<bool> {
        let group = GroupKey::named_by(&self.user, &self.conversation);
        group.map_or(Ok(false), |group| super::has_open_history(view, &group))
    }

    fn observer(&self, rights: &Arc<Rights>) -> Observer {
        let Self { ref user, friends_only, .. } = *self;
        Observer { user: user.clone(), rights: rights.clone(), friends_only, rooms: Vec::new() }
    }

    /// The call of which `message` is the record, unless it is a call of two other users.
    fn call(&self, view: View<'_>, message: &Message, amendments: &[Arc<Item>]) -> Result<Option<Call>> {
        let Some(mut call) = Call::of(message, amendments) else { return Ok(None) };
        if call.mark.is_group() {
            return Ok(Some(call));
        }
        if !self.was_in_call(view, &self.user, UserId::of(&message.from), message.at)? {
            return Ok(None);
        }

        call.is_crossed = self.extra == Extra::Crossing && self.is_crossed(view, message, &call)?;
        if message.from != self.user {
            call.callee = Some(self.user.id().into());
        }
        Ok(Some(call))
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
        Ok(self.is_gone(view, peer, dialled)?.then(|| Refused::Blocked { to: peer.id().into() }))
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
            if Call::of(message, &amendments)
                .is_some_and(|other| !other.mark.is_group() && call.overlaps(&other))
            {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// The call of which `message` is the record. If the record of a call for two does not name the callee, that
/// is the other member of its group.
pub fn call_of(view: View<'_>, message: &Message) -> Result<Option<Call>> {
    if !message.is_call() {
        return Ok(None);
    }
    let id = MessageId::of(&message.from, message.cid);
    let amendments = super::amendments(view, message.conversation_id(), id)?;
    let Some(mut call) = Call::of(message, &amendments) else { return Ok(None) };

    if !call.mark.is_group()
        && call.callee.is_none()
        && let Some(group) = GroupKey::named_by(&message.from, &message.conversation(&message.from))
    {
        call.callee = super::only_other_member(view, &group, &message.from)?;
    }
    Ok(Some(call))
}

/// What has come of a call of this app, without the users who were erased since.
pub fn summary(view: View<'_>, app: &str, call: &Call, now: Timestamp) -> Result<Summary> {
    let mut summary = call.summary_at(now);

    let mut erased: Vec<Arc<str>> = Vec::new();
    for user in summary.people.iter().map(|(user, _)| user).chain(&summary.missed) {
        if view.store.erasure(UserId::in_app(app, user))? >= Some(call.dialled) {
            erased.push(user.clone());
        }
    }
    summary.people.retain(|(user, _)| !erased.contains(user));
    summary.missed.retain(|user| !erased.contains(user));
    Ok(summary)
}
