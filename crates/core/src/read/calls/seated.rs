//! Which users of a group call can talk to each other, and whom a seat of any call may reach.
//!
//! A group call goes on if two of its users cannot talk. They only get no connection to each other.

use super::{CallQuery, Extra, Peers};
use crate::{
    account::Account,
    calls::{Call, Pass, SeatId},
    log::{GroupKey, Item},
    model::{Kind, Timestamp, UserId, UserKey},
    read::{
        self, View, permissions,
        restrictions::{Barriers, Sender},
        roles,
    },
    refused::Refused,
    store::Result,
    why::Why,
};
use std::sync::Arc;

const NO_GROUP: Refused = Refused::NotAllowed("a group call needs a group or a discussion");

impl CallQuery {
    /// Those of the users with these ids whom a group call may ring.
    pub(super) fn rung(&self, view: View<'_>, ids: &[Arc<str>]) -> Result<Peers> {
        let Some(group) = self.group() else { return Ok(Err(NO_GROUP)) };

        let mut rung = Vec::new();
        for id in ids {
            let is_writer = is_member(view, &group, id)? && roles::reader_since(view, &group, id)?.is_none();
            let Some(user) = self.user.sibling(id).ok().filter(|_| is_writer) else {
                return Ok(Err(Why::NotAllowed.because(format!("{id} is not a member who writes"))));
            };
            // A banned user is rung. To leave the user out would reveal the ban.
            if self.may_talk_to(view, &group, &user)? {
                rung.push(user);
            }
        }
        Ok(Ok(rung))
    }

    /// The users whom a step in a group call concerns.
    pub(super) fn peers_in_group_call(&self, view: View<'_>, call: &Call) -> Result<Peers> {
        match &self.extra {
            Extra::Receiver(seat) => self.receiver(view, call, *seat),
            Extra::Ring(ids) => self.rung_later(view, ids),
            Extra::Nothing | Extra::Presence(_) | Extra::Crossing => Ok(Ok(Vec::new())),
        }
    }

    /// Like [`Self::rung`], for a running call. Only members who see its record can join it.
    fn rung_later(&self, view: View<'_>, ids: &[Arc<str>]) -> Result<Peers> {
        let rung = self.rung(view, ids)?;
        for user in rung.iter().flatten() {
            if read::seen_message(view, user, &self.conversation, self.id, self.now)?.is_none() {
                let why = format!("{} does not see the record of this call", user.id());
                return Ok(Err(Why::NotAllowed.because(why)));
            }
        }
        Ok(rung)
    }

    /// The user of the seat that gets a signal.
    fn receiver(&self, view: View<'_>, call: &Call, id: SeatId) -> Result<Peers> {
        let seats = call.seats();
        let Some(seat) = seats.get(id) else { return Ok(Ok(Vec::new())) };

        let user = self.reached_user(view, call, &seat.user)?;
        Ok(user.map(|user| vec![user]).ok_or_else(|| Refused::Blocked { to: seat.user.clone() }))
    }

    /// The user with this id, who has a seat in a group call, unless the two cannot talk.
    fn reached_user(&self, view: View<'_>, call: &Call, id: &str) -> Result<Option<UserKey>> {
        let (Some(group), Ok(user)) = (self.group(), self.user.sibling(id)) else { return Ok(None) };
        let is_reached = is_member(view, &group, id)?
            && self.may_talk_to(view, &group, &user)?
            && !self.is_gone(view, &user, call.dialled)?;
        Ok(is_reached.then_some(user))
    }

    /// Whether neither user has blocked the other, and the member `other` is not muted.
    fn may_talk_to(&self, view: View<'_>, group: &GroupKey, other: &UserKey) -> Result<bool> {
        Ok(!permissions::has_blocked(view, &self.user, other.id())?
            && !permissions::has_blocked(view, other, self.user.id())?
            && !read::is_muted(view, group, other, self.now)?)
    }

    /// Whether a user is banned, deactivated or removed, or was erased after `dialled`.
    pub(super) fn is_gone(&self, view: View<'_>, user: &UserKey, dialled: Timestamp) -> Result<bool> {
        let is_erased = view.store.erasure(UserId::of(user))? >= Some(dialled);
        Ok(is_erased || Account::read(view, user)?.denies(self.now).is_some())
    }

    fn group(&self) -> Option<GroupKey> {
        let is_group = matches!(self.conversation.kind, Kind::Group | Kind::Discussion);
        GroupKey::named_by(&self.user, &self.conversation).filter(|_| is_group)
    }

    /// What keeps the user from talking in a call. For a signal, the user's session and the replica check this.
    fn own_obstacle(&self, view: View<'_>, call: &Call) -> Result<Option<Refused>> {
        let target = &self.conversation.target;
        let Ok(to) = self.user.sibling(target) else { return Ok(Some(Refused::CallOver)) };
        if self.is_gone(view, &self.user, call.dialled)? {
            return Ok(Some(Refused::CallOver));
        }
        if let Some(group) = self.group()
            && !is_member(view, &group, self.user.id())?
        {
            return Ok(Some(Refused::NotMember { group: target.clone() }));
        }

        let sender = Sender { user: &self.user, friends_only: self.friends_only, now: self.now };
        Ok(Barriers::read(view, sender, self.conversation.kind, &to)?.refusal_of_client(target))
    }
}

fn is_member(view: View<'_>, group: &GroupKey, user: &str) -> Result<bool> {
    Ok(read::access(view, group, user)?.changes.is_member())
}

/// The seats to which the seat of a pass may send media: those to which it may send signals.
///
/// The inner error says why the seat may not use a relay. After [`Refused::CallUnknown`], ask again soon.
pub fn reachable(
    view: View<'_>,
    pass: &Pass,
    friends_only: bool,
    now: Timestamp,
) -> Result<std::result::Result<Vec<SeatId>, Refused>> {
    let Pass { user, conversation, id, seat } = pass.clone();
    let query = CallQuery { user, conversation, id, now, friends_only, extra: Extra::Nothing };
    let found = query.read(view)?;
    let call = match (found.message, found.call) {
        (None, _) => return Ok(Err(Refused::CallUnknown("the record of that call"))),
        (Some(_), None) => return Ok(Err(Refused::CallOver)),
        (Some(_), Some(call)) => call,
    };

    let seats = call.seats();
    let obstacle = query.own_obstacle(view, &call)?.or_else(|| call.check_seated(&seats, seat).err());
    if let Some(why) = obstacle.or_else(|| found.peers.err()) {
        return Ok(Err(why));
    }

    let mut reached = Vec::new();
    for other in seats.occupied().filter(|other| other.id != seat) {
        // For a call for two, `found.peers` has said it.
        if !call.mark.is_group() || query.reached_user(view, &call, &other.user)?.is_some() {
            reached.push(other.id);
        }
    }
    Ok(Ok(reached))
}

/// The record of a group call without the rung users who were erased since. Other items stay as they are.
pub(in crate::read) fn without_erased_users(view: View<'_>, item: Arc<Item>) -> Result<Arc<Item>> {
    let Some(message) = item.message() else { return Ok(item) };
    let Some(mark) = &message.marks.call else { return Ok(item) };

    let mut remaining = Vec::new();
    for id in mark.rung() {
        if view.store.erasure(UserId::in_app(message.from.app(), id))? < Some(message.at) {
            remaining.push(id.clone());
        }
    }
    Ok(if remaining.len() == mark.rung().len() { item } else { item.with_ring(remaining) })
}
