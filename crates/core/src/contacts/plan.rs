//! Collects the writes of one change of profiles, friends or groups. Each write is a *request* to the node's
//! state machine.
//!
//! A node can stop after any write, so each change orders them such that every prefix is a valid state.
//!
//! Besides its writes, a change can have notices, hints, and events for the back end.
//!
//! A removal is a fact without a value. An import from another service dates its facts before all others. It
//! can *withdraw* them again: it removes them with an equally early time.

use super::{Rules, Why};
use crate::{
    account::Account,
    discussion::Requests,
    log::{Audience, FactKey, FactValue, GroupKey, Hint, Table},
    model::{MessageId, Timestamp, UserKey},
    read::{
        self, View,
        permissions::{self, NoticeAbout},
    },
    replica::{Outgoing, Refused, Request},
    store::Space,
};
use serde::Serialize;
use serde_json::{Value, json};
use std::{collections::BTreeSet, sync::Arc, time::Duration};

/// When a client can try again after the store was full.
const RETRY_WHEN_FULL: Duration = Duration::from_millis(500);

/// What the app's back end is told. It contains only ids, and nothing that a user has written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// Such as `friend.added`.
    pub name: &'static str,
    /// The id of the group, if it concerns one.
    pub group: Option<Arc<str>>,
    /// The ids of the users whom it concerns.
    pub users: Vec<Arc<str>>,
}

impl Event {
    /// The event of a change of a user's name, picture or profile.
    #[must_use]
    pub fn profile_changed(user: &UserKey) -> Self {
        Self { name: "profile.changed", group: None, users: vec![user.id().into()] }
    }

    /// The request that stores it with this id. `by` has made the change.
    #[must_use]
    pub fn request(&self, app: &str, by: Option<&UserKey>, id: MessageId) -> (UserKey, Request) {
        let Self { name, group, users } = self.clone();
        let by = by.map(|user| user.id().into());
        let event =
            crate::log::Event { id, app: app.into(), name: name.into(), by, group, users, at: id.time() };
        (UserKey::of_app(app), Request::Event(Box::new(event)))
    }
}

/// What a node has to do for a change, in the order of the fields.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Decision {
    /// Requests that write nothing. If one is refused, so is the change.
    pub checks: Requests,
    /// The writes.
    pub requests: Requests,
    /// A group to dismiss.
    pub dismissed: Option<GroupKey>,
    /// The writes of hints. The change holds even if they are refused.
    pub hints: Requests,
    /// A picture that the change replaces or removes, and the user who has set it.
    pub unused_picture: Option<(Arc<str>, UserKey)>,
    /// The events.
    pub events: Vec<Event>,
}

/// One change. Its methods read the state before the change, and do not see each other's writes.
pub struct Plan<'a> {
    pub(super) view: View<'a>,
    pub(super) rules: &'a Rules,
    /// The user who makes the change. `None`: the back end or an operator, to whom roles, blocks and mutes do
    /// not apply.
    pub(super) by: Option<&'a UserKey>,
    pub(super) now: Timestamp,
    /// The id of the next notice.
    notice: MessageId,
    /// A set, so that a change writes each hint once.
    hints: BTreeSet<(Audience, Hint)>,
    /// A *successor* has taken the place of a group's missing owner. These writes record the successor as the
    /// owner. They precede the other writes, and are dropped if the change has no others.
    pub(super) succession: Requests,
    pub(super) decision: Decision,
}

pub(super) fn record(table: Table, owner: &UserKey, name: &str) -> FactKey {
    FactKey::Record(table, owner.clone(), name.into())
}

/// The value of a record.
pub(super) fn encode(value: &impl Serialize) -> FactValue {
    FactValue::Text(json!(value).to_string().into())
}

pub(super) fn ids<'a>(users: impl IntoIterator<Item = &'a UserKey>) -> Vec<Arc<str>> {
    users.into_iter().map(|user| user.id().into()).collect()
}

impl<'a> Plan<'a> {
    /// Creates an empty plan. `by` is the acting user, or `None` for the back end. `notice` is an unused
    /// message id.
    #[must_use]
    pub fn new(
        view: View<'a>,
        rules: &'a Rules,
        by: Option<&'a UserKey>,
        now: Timestamp,
        notice: MessageId,
    ) -> Self {
        Self {
            view,
            rules,
            by,
            now,
            notice,
            hints: BTreeSet::new(),
            succession: Vec::new(),
            decision: Decision::default(),
        }
    }

    /// Ends the change.
    ///
    /// # Errors
    /// If the store is full and the change adds something. The store would accept only the removals among the
    /// writes, and so apply half of the change.
    pub fn finish(mut self) -> Result<Decision, Refused> {
        let is_removal = |(_, request): &(_, Request)| {
            matches!(request, Request::Set { value: None, .. } | Request::Member { joined: false, .. })
        };
        if self.is_full() && !self.decision.requests.iter().all(is_removal) {
            return Err(Refused::Busy(RETRY_WHEN_FULL));
        }

        if !self.decision.requests.is_empty() {
            self.decision.requests.splice(..0, self.succession);
        }

        for (audience, hint) in &self.hints {
            let (key, value) = hint.fact(audience);
            let request = Request::Set { key, value: Some(value), replaces: Timestamp::ZERO };
            self.decision.hints.push((UserKey::of_cluster(), request));
        }
        Ok(self.decision)
    }

    /// Whether the store is short of space, and accepts only removals.
    pub(super) fn is_full(&self) -> bool {
        self.view.store.space() != Space::Free
    }

    /// Sets a fact, or removes it if `value` is `None`. Its time is after `floor`, and after that of the
    /// stored fact.
    pub(super) fn set_after(
        &mut self,
        key: FactKey,
        value: Option<FactValue>,
        floor: Timestamp,
    ) -> Result<(), Refused> {
        let replaces = self.view.store.fact(&key)?.map_or(floor, |known| known.at.max(floor));
        self.decision.requests.push((key.user().clone(), Request::Set { key, value, replaces }));
        Ok(())
    }

    /// Sets a record.
    pub(super) fn put(&mut self, key: FactKey, value: &impl Serialize) -> Result<(), Refused> {
        self.set_after(key, Some(encode(value)), Timestamp::ZERO)
    }

    /// Removes a fact, if it has a value.
    pub(super) fn remove(&mut self, key: FactKey) -> Result<(), Refused> {
        if self.view.store.fact(&key)?.is_some_and(|known| known.value.is_some()) {
            self.set_after(key, None, Timestamp::ZERO)?;
        }
        Ok(())
    }

    /// If an import has withdrawn a fact, removes it again with the current time, so that no later import
    /// restores it.
    pub(super) fn confirm_removal(&mut self, key: FactKey) -> Result<(), Refused> {
        if self.view.store.fact(&key)?.is_some_and(|known| known.is_imported() && known.value.is_none()) {
            self.set_after(key, None, Timestamp::ZERO)?;
        }
        Ok(())
    }

    /// Writes a record with the time just after `after`. Every ordinary write since then replaces it, even
    /// one that this node lacks.
    pub(super) fn revise(&mut self, key: FactKey, value: &impl Serialize, after: Timestamp) {
        self.decision.requests.push((key.user().clone(), Request::Revise(key, encode(value), after)));
    }

    pub(super) fn hint(&mut self, user: &UserKey, hint: Hint) {
        self.hints.insert((Audience::User(user.clone()), hint));
    }

    pub(super) fn hint_members(&mut self, group: &GroupKey) {
        self.hints.insert((Audience::Members(group.key.clone()), Hint::Group(group.key.id().into())));
    }

    /// Gives a hint to the members of a group, a discussion or a chatroom.
    pub(super) fn hint_within(&mut self, group: GroupKey, hint: Hint) {
        self.hints.insert((Audience::Within(group), hint));
    }

    pub(super) fn event(&mut self, name: &'static str, group: Option<&str>, users: Vec<Arc<str>>) {
        self.decision.events.push(Event { name, group: group.map(Arc::from), users });
    }

    /// Tells a group what the acting user has done. Does nothing for a change of the back end, which sends
    /// its own notices, or if the store is full, or if the user may not announce it.
    pub(super) fn notice(&mut self, group: &GroupKey, operation: &str, data: &Value) {
        self.notice_to(group, Vec::new(), operation, data);
    }

    /// Like [`Self::notice`], but only for the members in `only`, unless that is empty.
    pub(super) fn notice_to(&mut self, group: &GroupKey, only: Vec<Arc<str>>, operation: &str, data: &Value) {
        let Some(by) = self.by else { return };
        if self.is_full() {
            return;
        }

        let about = match operation {
            "Join" | "Quit" => NoticeAbout::Oneself,
            _ => NoticeAbout::Group,
        };
        // The change holds without its notice, so a failed read only omits that.
        if !permissions::may_announce(self.view, group, by, about, self.now).unwrap_or(false) {
            return;
        }

        let content = json!({ "operation": operation, "operatorUserId": by.id(), "data": data });
        let message =
            Outgoing { only: only.into(), ..Outgoing::notice(self.notice, group, "RC:GrpNtf", &content) };
        self.decision.requests.push((by.clone(), Request::Send(message)));
        // Histories are sorted by the milliseconds of the ids, so this keeps the notices in order.
        self.notice = self.notice.with_time(self.notice.time().plus(Duration::from_millis(1)));
    }

    /// Fails if the change is a user's, and that user is muted in private conversations or in all groups.
    pub(super) fn check_unmuted(&self) -> Result<(), Refused> {
        match self.by {
            Some(by) if read::is_muted_widely(self.view, by, self.now)? => {
                Err(Refused::Muted { group: "all conversations".into() })
            }
            _ => Ok(()),
        }
    }

    /// Fails if the change is a user's, and names somebody who is not an active user. Anybody can invent ids,
    /// and records stay forever.
    pub(super) fn check_known(&self, user: &UserKey) -> Result<(), Refused> {
        if self.by.is_none() {
            return Ok(());
        }
        if read::profile(self.view, user)?.registered.is_none() {
            return Err(no_user(user));
        }
        self.check_active(user)
    }

    /// Fails if a user is removed or deactivated.
    pub(super) fn check_active(&self, user: &UserKey) -> Result<(), Refused> {
        check_active(self.view, user)
    }
}

/// Checks that a user can get a friend or a role.
///
/// # Errors
/// If the user is removed or deactivated.
pub fn check_active(view: View<'_>, user: &UserKey) -> Result<(), Refused> {
    if Account::read(view, user)?.is_gone() { Err(no_user(user)) } else { Ok(()) }
}

fn no_user(user: &UserKey) -> Refused {
    Why::NoUser.because(format!("there is no active user {}", user.id()))
}
