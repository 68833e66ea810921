//! Answers to friend requests, to applications to a group, and to invitations.
//!
//! A request waits for the *approval* of a group's owner or manager, for the *consent* of the user who is
//! asked, or for one after the other. In its `Subject`, `from` is the sender, and `user` is the one who would
//! become a friend or a member. In an application, they are the same user.
//!
//! | open state | after yes | after no |
//! | --- | --- | --- |
//! | `Approval` | `Consent` for an invitation that needs it, or else `Accepted` | `Refused` |
//! | `Consent` | `Accepted` | `Declined` |
//!
//! A withdrawn request is `Expired`. The id of a request is an encoded key in the store.

use super::{Request, State, Subject};
use crate::{
    contacts::{
        Plan, Why,
        groups::{Admission, Group},
        paging,
        plan::ids,
    },
    model::{Timestamp, UserKey},
    read::View,
    refused::Refused,
    store::Result as StoreResult,
};

fn no_request() -> Refused {
    Why::NoRequest.because("there is no such request, or it has expired")
}

impl Request {
    /// What the request with this id is about.
    #[must_use]
    pub fn subject_of(app: &str, id: &str) -> Option<Subject> {
        let (subject, _) = Subject::parse(app, &paging::key_of(id)?)?;
        Some(subject)
    }

    /// The users and the group that an answer to the request with this id can change.
    #[must_use]
    pub fn concerned(app: &str, id: &str) -> Vec<UserKey> {
        let Some(Subject { from, user, group }) = Self::subject_of(app, id) else { return Vec::new() };
        let group_or_sender = group.map_or(from, |group| group.key);
        vec![group_or_sender, user]
    }

    /// Whether a friend request of `from` waits for the answer of `user`.
    pub fn awaits_friend(
        view: View<'_>,
        from: &UserKey,
        user: &UserKey,
        now: Timestamp,
    ) -> StoreResult<bool> {
        let Some(request) = Self::read(view, &Subject::friend(from, user))? else { return Ok(false) };
        Ok(request.state(view, None, now)?.is_open())
    }
}

impl Plan<'_> {
    /// Answers a request as the user `by`, and returns its new state. A refusal by the sender withdraws the
    /// request. If this user's part is decided already, the same answer succeeds again, and the opposite one
    /// fails.
    ///
    /// # Errors
    /// If the user cannot answer it, somebody has decided otherwise, a limit is reached, or the store cannot
    /// be read.
    pub fn answer(&mut self, by: &UserKey, id: &str, accepts: bool) -> Result<State, Refused> {
        let position = paging::key_of(id).ok_or_else(no_request)?;
        let request = Request::at(self.view, by.app(), &position)?.ok_or_else(no_request)?;
        let group = self.open_group_of(&request)?;
        let group = group.as_ref();
        let state = request.state(self.view, group, self.now)?;

        let is_sender = request.subject.from == *by;
        if is_sender && !accepts && (state.is_open() || state == State::Expired) {
            self.withdraw(&request, group);
            return Ok(State::Expired);
        }

        let is_asked = request.subject.user == *by && !is_sender;
        let is_approver = group.is_some_and(|group| group.is_approver(by));
        if !is_asked && !is_approver {
            return Err(no_request());
        }

        let was_accepted = match state {
            State::Expired => return Err(no_request()),
            // An invited user learns of the invitation only after its approval.
            State::Approval | State::Refused if is_asked => return Err(no_request()),
            State::Approval => return self.approve(&request, group.ok_or_else(no_request)?, accepts),
            State::Consent if is_asked => return self.consent(&request, group, accepts),

            // This user's part is decided, so find out how. For an approver, `Consent` and `Declined` mean
            // that the request was approved.
            State::Refused => false,
            State::Declined if is_asked => false,
            State::Consent | State::Declined | State::Accepted => true,
        };
        if accepts != was_accepted {
            return Err(Why::Decided.because("the request was answered otherwise"));
        }
        Ok(state)
    }

    /// The group of a request, or `None` for a friend request. A request ends with its group.
    fn open_group_of(&mut self, request: &Request) -> Result<Option<Group>, Refused> {
        let Some(key) = &request.subject.group else { return Ok(None) };
        match self.open_group(key) {
            Ok(group) => Ok(Some(group)),
            Err(Refused::Rule(..)) => Err(no_request()),
            Err(refused) => Err(refused),
        }
    }

    /// Ends a request for its sender, unless it is stored as ended already.
    fn withdraw(&mut self, request: &Request, group: Option<&Group>) {
        if !request.stored.state.is_open() {
            return;
        }
        self.decide(request, State::Expired);
        if let Some(group) = group {
            self.hint_approvers(group);
        }
    }

    /// The answer of the user who is asked.
    fn consent(&mut self, request: &Request, group: Option<&Group>, accepts: bool) -> Result<State, Refused> {
        let Subject { from, user, .. } = &request.subject;
        match (group, accepts) {
            (None, true) => self.add_friend(from, user)?,
            (Some(group), true) => {
                self.check_may_join(group, user)?;
                self.admit(group, std::slice::from_ref(user), Admission::Direct)?;
                self.decide(request, State::Accepted);
            }
            (None, false) => {
                self.decide(request, State::Declined);
                self.event("friend.declined", None, ids([from, user]));
            }
            (Some(_), false) => {
                self.decide(request, State::Declined);
                self.event("group.refused", request.subject.group_id(), ids([user]));
            }
        }
        Ok(if accepts { State::Accepted } else { State::Declined })
    }

    /// The answer of the group's owner or of a manager.
    fn approve(&mut self, request: &Request, group: &Group, accepts: bool) -> Result<State, Refused> {
        let subject = &request.subject;
        let state = if !accepts {
            self.event("group.refused", subject.group_id(), ids([&subject.user]));
            State::Refused
        } else if subject.is_invitation() && self.needs_consent(group) {
            self.list_for_user(subject, request.stored.made)?;
            State::Consent
        } else {
            self.admit(group, std::slice::from_ref(&subject.user), Admission::Approved)?;
            State::Accepted
        };

        self.decide(request, state);
        self.hint_approvers(group);
        Ok(state)
    }
}
