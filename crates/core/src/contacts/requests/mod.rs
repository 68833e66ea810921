//! Friend requests, *applications* (a user asks to join a group) and *invitations* (a user asks another one
//! to join).
//!
//! The *subject* of a request is its sender, the user concerned, and the group if there is one. In an
//! application, both users are the same. A request is one record of its sender. A new request with the same
//! subject replaces it.
//!
//! The [states](State) are ranked. A decision rewrites the record, not with the current time, but one
//! microsecond later for each rank that the state rises. Of concurrent decisions, all nodes therefore keep
//! the highest.
//!
//! The stored state lags behind: [`Request::state`] derives whether an open request has expired or was
//! fulfilled in another way.
//!
//! A `Plan` collects the writes of one change. Its methods read the state before the change, and do not see
//! each other's writes.

mod answers;
mod lists;

pub use super::subject::{State, Subject};
pub use lists::{Listed, received, sent};

use super::{
    Plan, SEPARATOR, Why,
    groups::Group,
    paging,
    plan::{encode, ids, record},
};
use crate::{
    account::Account,
    log::{FactKey, GroupKey, Hint, Table},
    model::{Kind, Timestamp, UserId, UserKey},
    read::{View, friends, permissions, records},
    replica::{Refused, Request as Write},
    store::Result as StoreResult,
    time::DAY,
};
use lists::invitations;
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};

/// How long a request can be answered, and how long it is listed.
const OPEN: Duration = DAY.saturating_mul(7);
const LISTED: Duration = DAY.saturating_mul(30);
/// Maximum number of requests that a user sends in a day.
const MAX_DAILY: usize = crate::small_in_tests(500, 12);
/// Maximum number of requests from one user to another that were not accepted, until [`OPEN`] has passed.
/// Friend requests and invitations each have this limit, and so have the applications to one group.
const MAX_UNACCEPTED: usize = crate::small_in_tests(10, 3);

impl Subject {
    fn group_id(&self) -> Option<&str> {
        self.group.as_ref().map(|group| group.key.id())
    }

    /// The name of its record.
    fn name(&self) -> String {
        format!("{}{SEPARATOR}{}", self.user.id(), self.group_id().unwrap_or_default())
    }

    fn key(&self) -> FactKey {
        record(Table::REQUESTS, &self.from, &self.name())
    }

    /// The sort key in lists of the request that was made at this time.
    fn position(&self, made: Timestamp) -> String {
        paging::newest_first(made, &format!("{}{SEPARATOR}{}", self.from.id(), self.name()))
    }

    /// The reverse of [`Self::position`].
    fn parse(app: &str, position: &str) -> Option<(Self, Timestamp)> {
        let parts: Vec<_> = position.split(SEPARATOR).collect();
        let [time, from, user, group] = parts[..] else { return None };
        let key = |id| UserKey::new(app, id).ok();
        let group = if group.is_empty() { None } else { Some(GroupKey::new(Kind::Group, key(group)?)) };
        let subject = Self { from: key(from)?, user: key(user)?, group };

        // The bits of the time are inverted, so that the newest request sorts first.
        let made = Timestamp(!u64::from_str_radix(time, 16).ok()?);
        Some((subject, made))
    }
}

/// What a request to a group rests on: the *generation* of the group (when the previous group with its id was
/// dismissed), and when the user last left it. Both are zero for a friend request. It is stored as a pair.
type Basis = (Timestamp, Timestamp);

/// The value of a request's record.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stored {
    /// When it was made.
    pub made: Timestamp,
    /// The sender's text.
    pub text: Arc<str>,
    /// What was decided.
    pub state: State,
    /// The user who has last decided. `None` before any decision, and after one of a back end or an operator.
    pub by: Option<Arc<str>>,
    /// The basis when the request was made. The request expires if the current one differs.
    basis: Basis,
    /// The number of requests with this subject since one was accepted, or since a pause of `OPEN`. It
    /// includes this one.
    attempts: usize,
}

impl Stored {
    /// Whether the request was made to this group, and not to a dismissed one with the same id.
    fn belongs_to(&self, group: &Group) -> bool {
        let (generation, _) = self.basis;
        generation == group.generation
    }

    /// What it adds to the count for [`MAX_UNACCEPTED`].
    fn unaccepted(&self, now: Timestamp) -> usize {
        if self.state != State::Accepted && now.since(self.made) < OPEN { self.attempts } else { 0 }
    }
}

/// A request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// What it is about.
    pub subject: Subject,
    /// Its record.
    pub stored: Stored,
    /// The timestamp of the record, which orders its versions. Each decision raises it.
    at: Timestamp,
}

fn basis(view: View<'_>, group: Option<&Group>, user: &UserKey) -> StoreResult<Basis> {
    let Some(group) = group else { return Ok(Default::default()) };
    Ok((group.generation, view.store.member(group.key.conversation(), user.id())?.term()))
}

impl Request {
    /// The latest request with a subject.
    pub fn read(view: View<'_>, subject: &Subject) -> StoreResult<Option<Self>> {
        let Some(fact) = view.store.fact(&subject.key())? else { return Ok(None) };

        let user_erased = view.store.erasure(UserId::of(&subject.user))?;
        let sender_erased = view.store.erasure(UserId::of(&subject.from))?;
        // The erasure of either user's data hides the requests up to its time. `None` is less than any time.
        if Some(fact.at) <= user_erased.max(sender_erased) {
            return Ok(None);
        }
        Ok(records::value(&fact).map(|stored| Self { subject: subject.clone(), stored, at: fact.at }))
    }

    /// The request at a position in the lists, unless it was replaced.
    fn at(view: View<'_>, app: &str, position: &str) -> StoreResult<Option<Self>> {
        let Some((subject, made)) = Subject::parse(app, position) else { return Ok(None) };
        Ok(Self::read(view, &subject)?.filter(|request| request.stored.made == made))
    }

    /// Its id for clients.
    #[must_use]
    pub fn id(&self) -> String {
        paging::token(&self.subject.position(self.stored.made))
    }

    /// Its state at the time `now`. `group` is its group, if that exists.
    pub fn state(&self, view: View<'_>, group: Option<&Group>, now: Timestamp) -> StoreResult<State> {
        if !self.stored.state.is_open() {
            return Ok(self.stored.state);
        }
        if self.is_fulfilled(view, group)? {
            return Ok(State::Accepted);
        }

        let is_viable = self.is_viable(view, group, now)?;
        let is_authorised = self.is_authorised(view, group)?;
        Ok(if is_viable && is_authorised { self.stored.state } else { State::Expired })
    }

    /// Whether the users have become friends, or the user has joined the group, in whatever way.
    fn is_fulfilled(&self, view: View<'_>, group: Option<&Group>) -> StoreResult<bool> {
        let Subject { from, user, .. } = &self.subject;
        let Some(group) = group else {
            return Ok(self.subject.group.is_none() && friends::are_friends(view, from, user)?);
        };

        let changes = view.store.member(group.key.conversation(), user.id())?;
        let has_joined = changes.iter().any(|(at, joined)| joined && at > self.stored.made);
        Ok(changes.is_member() || (has_joined && self.stored.belongs_to(group)))
    }

    /// Whether it is young enough, its group and its users still exist, and neither user has blocked the
    /// other.
    fn is_viable(&self, view: View<'_>, group: Option<&Group>, now: Timestamp) -> StoreResult<bool> {
        let Subject { from, user, .. } = &self.subject;
        Ok(now.since(self.stored.made) < OPEN
            && self.subject.group.is_some() == group.is_some()
            && basis(view, group, user)? == self.stored.basis
            && !Account::read(view, from)?.is_gone()
            && !Account::read(view, user)?.is_gone()
            && !permissions::has_blocked(view, user, from.id())?
            && !permissions::has_blocked(view, from, user.id())?)
    }

    /// Whether the sender of an invitation still has a role that allows it. Other requests need no role.
    fn is_authorised(&self, view: View<'_>, group: Option<&Group>) -> StoreResult<bool> {
        let Subject { from, user, .. } = &self.subject;
        let Some(group) = group else { return Ok(true) };
        if from == user {
            return Ok(true);
        }

        let Some(role) = group.role(view, from.id())? else { return Ok(false) };
        // The invitation waits for approval, or somebody has approved it.
        let passes_approval = self.stored.state == State::Approval || self.stored.by.is_some();
        Ok(group.permissions.invite.admits(role) && (passes_approval || !group.needs_approval(role)))
    }
}

impl Plan<'_> {
    /// The request with this subject, if nobody has decided on it finally. It may have expired.
    pub(super) fn undecided(&self, subject: &Subject) -> StoreResult<Option<Request>> {
        Ok(Request::read(self.view, subject)?.filter(|request| request.stored.state.is_open()))
    }

    /// The state of the request with this subject, if it can be answered.
    pub(super) fn open_request(&self, subject: &Subject) -> StoreResult<Option<State>> {
        let Some(request) = self.undecided(subject)? else { return Ok(None) };
        let group = match &subject.group {
            Some(key) => Group::read(self.view, key)?,
            None => None,
        };
        let state = request.state(self.view, group.as_ref(), self.now)?;
        Ok(state.is_open().then_some(state))
    }

    /// Makes requests of one sender. Those that are open already, in this state or a higher one, stay as they
    /// are, so that they do not move up in anybody's list.
    pub(super) fn ask(
        &mut self,
        subjects: &[Subject],
        group: Option<&Group>,
        state: State,
        text: &str,
    ) -> Result<(), Refused> {
        let mut new = Vec::new();
        for subject in subjects {
            if self.open_request(subject)?.is_none_or(|open| open < state) {
                new.push(subject);
            }
        }
        let Some(first) = new.first() else { return Ok(()) };

        let sent_today = lists::count_sent(self.view, &first.from, self.now.minus(DAY), MAX_DAILY)?;
        if sent_today + new.len() > MAX_DAILY {
            return Err(Why::TooMany.because(format!("a user can send {MAX_DAILY} requests in 24 hours")));
        }

        for subject in &new {
            self.write_request(subject, group, state, text)?;
        }
        match group {
            Some(group) => {
                let users = ids(new.iter().map(|subject| &subject.user));
                self.event("group.requested", Some(group.key.key.id()), users);
            }
            None => self.event("friend.requested", None, ids([&first.from, &first.user])),
        }
        Ok(())
    }

    /// Writes and lists a new request. It replaces the previous one with this subject.
    fn write_request(
        &mut self,
        subject: &Subject,
        group: Option<&Group>,
        state: State,
        text: &str,
    ) -> Result<(), Refused> {
        let previous = Request::read(self.view, subject)?;
        let attempts = previous.as_ref().map_or(0, |previous| previous.stored.unaccepted(self.now)) + 1;
        self.check_attempts(subject, attempts)?;

        let mut made = self.now;
        let mut floor = Timestamp::ZERO;
        if let Some(previous) = &previous {
            self.unlist(previous)?;
            // The position in the lists has to be new. The record has to be later than any concurrent
            // decision on the previous request, which adds at most the rank of `Accepted` in microseconds.
            made = made.max(previous.stored.made.next());
            floor = previous.at.plus(Duration::from_micros(State::Accepted as u64));
        }

        let basis = basis(self.view, group, &subject.user)?;
        let stored = Stored { made, text: text.into(), state, by: None, attempts, basis };
        self.list(subject, &stored, group)?;
        self.set_after(subject.key(), Some(encode(&stored)), floor)
    }

    /// Enforces [`MAX_UNACCEPTED`]. The invitations of one user to different groups count together.
    fn check_attempts(&self, subject: &Subject, mut attempts: usize) -> Result<(), Refused> {
        if subject.is_invitation() {
            let prefix = format!("{}{SEPARATOR}", subject.user.id());
            let to_same_user = records::below::<Stored>(self.view, Table::REQUESTS, &subject.from, &prefix)?;
            let others = to_same_user.iter().filter(|record| *record.name != subject.name());
            attempts += others.map(|record| record.value.unaccepted(self.now)).sum::<usize>();
        }

        if attempts > MAX_UNACCEPTED {
            return Err(Why::TooMany.because(format!(
                "{MAX_UNACCEPTED} such requests of this user were not accepted. Wait seven days"
            )));
        }
        Ok(())
    }

    /// Withdraws the invitations to a group that wait for the consent of a user.
    pub(super) fn withdraw_invitations(&mut self, group: &Group, user: &UserKey) -> Result<(), Refused> {
        for invitation in invitations(self.view, user, group, self.now)? {
            self.decide(&invitation, State::Expired);
        }
        Ok(())
    }

    /// Marks the application and the invitations of a user who joins a group as accepted.
    pub(super) fn fulfil_requests(&mut self, group: &Group, user: &UserKey) -> Result<(), Refused> {
        let application = self
            .undecided(&Subject::member(user, user, &group.key))?
            .filter(|application| application.stored.belongs_to(group));
        if application.is_some() {
            self.hint_approvers(group);
        }

        let invitations = invitations(self.view, user, group, self.now)?;
        for request in application.iter().chain(&invitations) {
            self.decide(request, State::Accepted);
        }
        Ok(())
    }

    /// Ends the open requests between two users, of whom one has blocked the other. They stay ended after the
    /// block.
    pub fn end_requests(&mut self, user: &UserKey, other: &UserKey) -> Result<(), Refused> {
        if user == other {
            return Ok(());
        }
        self.end_requests_from(user, other)?;
        self.end_requests_from(other, user)
    }

    fn end_requests_from(&mut self, from: &UserKey, user: &UserKey) -> Result<(), Refused> {
        for record in records::below::<Stored>(self.view, Table::REQUESTS, from, user.id())? {
            // The search is by prefix, so it also finds users with longer ids.
            let Some((user_id, group_id)) = record.name.split_once(SEPARATOR) else { continue };
            if user_id != user.id() {
                continue;
            }

            // A friend request has an empty group id, which is no valid key.
            let group = from.sibling(group_id).ok().map(|key| GroupKey::new(Kind::Group, key));
            let subject = Subject { group, ..Subject::friend(from, user) };
            if let Some(request) = self.undecided(&subject)? {
                self.decide(&request, State::Expired);
            }
        }
        Ok(())
    }

    /// Raises the state of a request, unless this change has decided on it already. `state` must rank above
    /// the stored state.
    pub(super) fn decide(&mut self, request: &Request, state: State) {
        let stored = Stored { state, by: self.by.map(|by| by.id().into()), ..request.stored.clone() };
        let key = request.subject.key();
        let is_written =
            |(_, write): &(_, Write)| matches!(write, Write::Revise(written, ..) if *written == key);
        if self.decision.requests.iter().any(is_written) {
            return;
        }

        // The record becomes one microsecond later for each rank. `revise` adds one microsecond itself, hence
        // the `- 1`.
        let rise = state as u64 - request.stored.state as u64;
        self.revise(key, &stored, request.at.plus(Duration::from_micros(rise - 1)));

        self.hint(&request.subject.from, Hint::Requests);
        if request.stored.state == State::Consent || state == State::Consent {
            self.hint(&request.subject.user, Hint::Requests);
        }
    }
}
