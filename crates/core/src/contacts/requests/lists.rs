//! The lists of friend requests, applications to groups and invitations, newest first.
//!
//! An entry of a list is a record. Only its name matters: the list's prefix, and the *position* of a request.
//! A position has the request's time and its *subject*: the sender, the user concerned, and the group, in
//! this order. The time is inverted, so ascending names are newest first.
//!
//! A read stops at the first entry that is too old, so old entries need not be removed. A new request
//! replaces one with the same subject, and remaining entries of the old one are skipped.
//!
//! Each user has a list of sent and one of received requests. Each group has one for its *approvers*: the
//! owner, and the managers if they may approve. A request waits for them in the state `Approval`, and for the
//! user concerned in the state `Consent`. It can be answered for the duration `OPEN`, and is listed for
//! `LISTED`.

use super::{LISTED, OPEN, Request, State, Stored, Subject};
use crate::{
    contacts::{
        Plan, SEPARATOR,
        groups::{self, Group},
        paging::{self, Page, Wanted},
        plan::record,
    },
    log::{FactKey, GroupKey, Hint, Table},
    model::{Timestamp, UserKey},
    read::{self, View, permissions, records},
    refused::Refused,
    store::Result as StoreResult,
};
use std::{collections::BTreeMap, sync::Arc};

/// What the names of a list's entries begin with.
const SENT: &str = "s";
const RECEIVED: &str = "r";
/// The number of requests among which [`invitations`] looks.
const MAX_SEARCHED: usize = 5_000;

/// A request as one user sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listed {
    /// The request.
    pub request: Request,
    /// Its state now.
    pub state: State,
    /// The name of its group. Empty if there is none, or it was dismissed.
    pub group_name: Arc<str>,
    /// Whether the user can answer it now.
    pub is_answerable: bool,
}

/// One stored list of requests.
#[derive(Clone, Copy)]
struct List<'a> {
    table: Table,
    owner: &'a UserKey,
    prefix: &'static str,
}

impl<'a> List<'a> {
    const fn sent_by(user: &'a UserKey) -> Self {
        Self { table: Table::REQUEST_LISTS, owner: user, prefix: SENT }
    }

    const fn received_by(user: &'a UserKey) -> Self {
        Self { table: Table::REQUEST_LISTS, owner: user, prefix: RECEIVED }
    }

    /// The requests that the approvers of a group answer.
    const fn of_group(group: &'a GroupKey) -> Self {
        Self { table: Table::GROUP_LISTS, owner: &group.key, prefix: RECEIVED }
    }

    fn is_of_group(self) -> bool {
        self.table == Table::GROUP_LISTS
    }

    /// The key of the entry with this position.
    fn entry(self, position: &str) -> FactKey {
        record(self.table, self.owner, &format!("{}{position}", self.prefix))
    }

    /// Up to `limit` positions of requests that were made after `since`, newest first. Continues after the
    /// position `after`, which is empty for the first page.
    fn positions(
        self,
        view: View<'_>,
        after: &str,
        since: Timestamp,
        limit: usize,
    ) -> StoreResult<Vec<String>> {
        let Self { table, owner, prefix } = self;
        // Newer requests sort first, so the wanted positions are below that of `since`.
        let end = paging::newest_first(since, "");
        let is_wanted = |name: &str| name.strip_prefix(prefix).is_some_and(|position| *position < *end);
        let names = records::names(view, table, owner, &format!("{prefix}{after}"), limit, is_wanted)?;
        Ok(names.iter().map(|name| name[prefix.len()..].to_owned()).collect())
    }
}

/// The number of requests that a user has sent after `since`, including replaced ones, up to `max`.
pub(super) fn count_sent(view: View<'_>, user: &UserKey, since: Timestamp, max: usize) -> StoreResult<usize> {
    Ok(List::sent_by(user).positions(view, "", since, max)?.len())
}

/// The invitations to a group that wait for the consent of a user, among the latest requests to that user.
/// Some may have expired.
pub(super) fn invitations(
    view: View<'_>,
    user: &UserKey,
    group: &Group,
    now: Timestamp,
) -> StoreResult<Vec<Request>> {
    // A position ends with the id of the group, so requests to other groups need not be read.
    let suffix = format!("{SEPARATOR}{}", group.key.key.id());
    let latest = List::received_by(user).positions(view, "", now.minus(OPEN), MAX_SEARCHED)?;

    let mut open = Vec::new();
    for position in latest.iter().filter(|position| position.ends_with(&suffix)) {
        if let Some(request) = Request::at(view, user.app(), position)?
            && request.stored.state == State::Consent
            && request.stored.belongs_to(group)
        {
            open.push(request);
        }
    }
    Ok(open)
}

impl Group {
    /// Whether a user who is not a member sees the group's name, picture, introduction and size: the user is
    /// invited, or can find the group. `code` is that of a join link, or empty.
    pub fn is_shown_to(
        &self,
        view: View<'_>,
        user: &UserKey,
        code: &str,
        now: Timestamp,
    ) -> StoreResult<bool> {
        for request in invitations(view, user, self, now)? {
            if request.state(view, Some(self), now)? == State::Consent {
                return Ok(true);
            }
        }
        self.is_found_by(view, user, code, now)
    }
}

/// The requests that a user has sent.
pub fn sent(view: View<'_>, user: &UserKey, wanted: &Wanted, now: Timestamp) -> StoreResult<Page<Listed>> {
    page(view, user, &[List::sent_by(user)], wanted, now)
}

/// The requests to a user, and those to the groups in which the user approves.
pub fn received(
    view: View<'_>,
    user: &UserKey,
    wanted: &Wanted,
    now: Timestamp,
) -> StoreResult<Page<Listed>> {
    let mut approving = Vec::new();
    for key in groups::with_requests(view, user, now.minus(LISTED))? {
        if Group::read(view, &key)?.is_some_and(|group| group.is_approver(user)) {
            approving.push(key);
        }
    }

    let mut lists = vec![List::received_by(user)];
    lists.extend(approving.iter().map(List::of_group));
    page(view, user, &lists, wanted, now)
}

/// One page of several lists, merged, as `user` sees it. Entries are skipped after the page is cut, so even
/// an empty page can have a next one. `wanted.order` has to be ascending, which is newest first.
fn page(
    view: View<'_>,
    user: &UserKey,
    lists: &[List<'_>],
    wanted: &Wanted,
    now: Timestamp,
) -> StoreResult<Page<Listed>> {
    let entries = merged_entries(view, lists, wanted, now)?;

    let mut groups = BTreeMap::new();
    let mut rows = Vec::new();
    for (position, list) in entries.rows {
        let Some(request) = Request::at(view, user.app(), &position)? else { continue };
        if permissions::has_blocked(view, user, request.subject.from.id())? {
            continue;
        }
        let group = group_of(view, &request, &mut groups)?;
        if list.is_of_group() && group.is_none() {
            continue;
        }

        let state = request.state(view, group, now)?;
        let may_approve = state == State::Approval && list.is_of_group();
        let may_consent = state == State::Consent && request.subject.user == *user;
        let group_name = visible_name(view, group, user, state)?;
        rows.push(Listed { request, state, group_name, is_answerable: may_approve || may_consent });
    }
    Ok(Page { rows, next: entries.next })
}

/// The positions on the wanted page, each with the first of the lists that has it.
fn merged_entries<'a>(
    view: View<'_>,
    lists: &[List<'a>],
    wanted: &Wanted,
    now: Timestamp,
) -> StoreResult<Page<(String, List<'a>)>> {
    let after = wanted.after.as_deref().unwrap_or_default();
    let mut entries = BTreeMap::new();
    for list in lists {
        for position in list.positions(view, after, now.minus(LISTED), wanted.limit + 1)? {
            entries.entry(position).or_insert(*list);
        }
    }

    let by_position = entries.into_iter().map(|(position, list)| (position.clone(), (position, list)));
    Ok(wanted.of(by_position.collect()))
}

/// The group of a request, if it still exists. A later group with the same id does not count. `cache` has the
/// groups that were read already.
fn group_of<'a>(
    view: View<'_>,
    request: &Request,
    cache: &'a mut BTreeMap<GroupKey, Option<Group>>,
) -> StoreResult<Option<&'a Group>> {
    let Some(key) = &request.subject.group else { return Ok(None) };
    if !cache.contains_key(key) {
        cache.insert(key.clone(), Group::read(view, key)?);
    }
    Ok(cache[key].as_ref().filter(|group| request.stored.belongs_to(group)))
}

/// The name of the group of a request in this state. Empty for a former member, who must not learn later
/// names, unless the request is open.
fn visible_name(
    view: View<'_>,
    group: Option<&Group>,
    user: &UserKey,
    state: State,
) -> StoreResult<Arc<str>> {
    let Some(group) = group else { return Ok(Arc::default()) };
    let is_visible = state.is_open() || read::access(view, &group.key, user.id())?.left().is_none();
    Ok(if is_visible { group.name.clone() } else { Arc::default() })
}

impl Plan<'_> {
    /// Adds a new request to the lists of its sender, and of those who can answer it. A *hint* tells these
    /// users to read their lists again.
    pub(super) fn list(
        &mut self,
        subject: &Subject,
        stored: &Stored,
        group: Option<&Group>,
    ) -> Result<(), Refused> {
        let position = subject.position(stored.made);
        self.put(List::sent_by(&subject.from).entry(&position), &true)?;
        self.hint(&subject.from, Hint::Requests);

        match group {
            Some(group) if stored.state == State::Approval => {
                self.put(List::of_group(&group.key).entry(&position), &true)?;
                self.mark_requested(group)?;
                self.hint_approvers(group);
                Ok(())
            }
            _ => self.list_for_user(subject, stored.made),
        }
    }

    /// Removes a request that is replaced from the lists of its receivers. Its entry in the sender's list
    /// stays, because it counts for the daily limit.
    pub(super) fn unlist(&mut self, request: &Request) -> Result<(), Refused> {
        let Subject { user, group, .. } = &request.subject;
        let position = request.subject.position(request.stored.made);
        self.remove(List::received_by(user).entry(&position))?;
        if let Some(group) = group {
            self.remove(List::of_group(group).entry(&position))?;
        }
        Ok(())
    }

    /// Adds a request to the list of the user whose consent it needs.
    pub(super) fn list_for_user(&mut self, subject: &Subject, made: Timestamp) -> Result<(), Refused> {
        self.hint(&subject.user, Hint::Requests);
        self.put(List::received_by(&subject.user).entry(&subject.position(made)), &true)
    }
}
