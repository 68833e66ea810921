//! Lists what only imports have made, and decides what withdraws it.
//!
//! An import with `--complete` *withdraws* what earlier imports have made and its table lacks: memberships,
//! friendships and roles. What somebody has changed *here*, in Hongyan, stays.

use super::{
    Plan, Rules,
    plan::{is_replaceable, replaced_time},
};
use crate::batch::{Made, What};
use hongyan_core::{
    account::Account,
    contacts::{
        groups::{self, Group, MemberDetails, Withdrawal},
        paging::{self, Wanted},
        profiles::Details,
    },
    log::{Audience, Fact, FactKey, GroupKey, Hint, Table},
    model::{Kind, Timestamp, UserId, UserKey},
    read::{self, View, friends, records},
    replica::Request,
    store::{Memberships, Result as StoreResult, ScanOrder},
};
use serde::de::IgnoredAny;
use std::collections::{BTreeMap, BTreeSet};

/// Rows that are read for one page.
const ROWS: usize = 500;
/// Fewer than rows, because each group can have several managers.
const GROUPS_PER_PAGE: usize = ROWS / 10;
/// The prefix of a page's cursor once the list has reached the former members.
const FORMER: &str = "\0";

/// A part of the list, and where it continues.
type Page = (Vec<Made>, Option<String>);

pub(super) fn list(view: View<'_>, rules: &Rules, what: What, after: Option<String>) -> StoreResult<Page> {
    let app = &*rules.settings.app;
    let first = after.as_deref().unwrap_or_default();
    match what {
        What::User => users(view, app, first),
        What::Membership => members(view, app, first),
        What::Profile => of_records(view, app, Table::PROFILES, first, |user, name| {
            let is_details = Details::key(user).other().is_some_and(|details| **details == *name);
            let has_profile = is_details && !Details::read(view, user)?.is_empty();
            Ok(has_profile.then(|| Made::new(what, user.id(), "")))
        }),
        What::Friendship => of_records(view, app, Table::FRIENDS, first, |user, name| {
            // Each friendship has two records, and is listed once.
            let Some(other) = user.sibling(name).ok().filter(|other| user < other) else { return Ok(None) };
            Ok((!friendship(view, user, &other)?.is_empty()).then(|| Made::new(what, user.id(), name)))
        }),
        What::Owner | What::Manager => roles(view, app, after),
        What::Recall => Ok(Page::default()),
    }
}

fn users(view: View<'_>, app: &str, after: &str) -> StoreResult<Page> {
    let users = read::users(view, app, after, ROWS)?;
    let facts = view.store.facts_of(&users.iter().cloned().map(FactKey::Registered).collect::<Vec<_>>())?;
    let imported = users.iter().zip(facts).filter(|(_, fact)| fact.as_ref().is_some_and(Fact::is_imported));
    Ok((
        imported.map(|(user, _)| Made::new(What::User, user.id(), "")).collect(),
        users.last().map(|last| last.id().into()),
    ))
}

/// Lists the current members, and then the former ones.
fn members(view: View<'_>, app: &str, after: &str) -> StoreResult<Page> {
    let memberships = if after.starts_with(FORMER) { Memberships::Former } else { Memberships::Current };
    let after =
        UserKey::new(app, after.trim_start_matches(FORMER)).unwrap_or_else(|_| UserKey::before_all(app));
    let mut users = view.store.joined_users(&after, memberships, ROWS)?;
    users.dedup();

    let mut made = Vec::new();
    for user in &users {
        let groups = match memberships {
            Memberships::Former => view.store.former_groups(user, None, usize::MAX)?,
            Memberships::Current => view.store.current_groups(user, None, usize::MAX)?,
        };
        for membership in &groups {
            if membership.kind == Kind::Group && !membership.changes.withdrawal().is_empty() {
                made.push(Made::new(What::Membership, &membership.group, user.id()));
            }
        }
    }

    let next = match (memberships, users.last()) {
        (Memberships::Former, Some(last)) => Some(format!("{FORMER}{}", last.id())),
        (Memberships::Current, Some(last)) => Some(last.id().to_owned()),
        (Memberships::Former, None) => None,
        (Memberships::Current, None) => Some(FORMER.into()),
    };
    Ok((made, next))
}

/// Lists what `made` returns for the owner and the name of each imported record.
fn of_records(
    view: View<'_>,
    app: &str,
    table: Table,
    after: &str,
    made: impl Fn(&UserKey, &str) -> StoreResult<Option<Made>>,
) -> StoreResult<Page> {
    let after = after.split_once('\0').and_then(|(id, name)| Some((UserKey::new(app, id).ok()?, name)));
    let page = records::page::<IgnoredAny>(
        view,
        table,
        Some(app),
        after.as_ref().map(|(user, name)| (user, *name)),
        ROWS,
    )?;
    let imported = page.iter().filter(|record| record.at <= Fact::IMPORTED_UNTIL);
    let all = imported
        .filter_map(|record| made(&record.owner, &record.name).transpose())
        .collect::<StoreResult<_>>()?;
    Ok((all, page.last().map(|last| format!("{}\0{}", last.owner.id(), last.name))))
}

fn roles(view: View<'_>, app: &str, after: Option<String>) -> StoreResult<Page> {
    let page =
        groups::of_app(view, app, &Wanted { after, limit: GROUPS_PER_PAGE, order: ScanOrder::Ascending })?;
    let mut made = Vec::new();
    for group in &page.rows {
        let id = group.key.key.id();
        made.extend(group.imported_managers().map(|user| Made::new(What::Manager, id, user)));
        if !group.withdrawal_of_owner().is_empty() {
            made.push(Made::new(What::Owner, id, ""));
        }
    }
    Ok((made, page.next.as_deref().and_then(paging::key_of)))
}

/// The facts that have to be withdrawn to end a friendship. Empty if there is none, or anything of it was
/// changed here.
fn friendship(view: View<'_>, one: &UserKey, other: &UserKey) -> StoreResult<Withdrawal> {
    // The record that is listed comes last, so an interrupted withdrawal can be repeated.
    let keys = [
        friends::remark_key(one, other),
        friends::remark_key(other, one),
        friends::key(other, one),
        friends::key(one, other),
    ];
    let facts = view.store.facts_of(&keys)?;
    if !keys.iter().zip(&facts).all(|(key, fact)| fact.as_ref().is_none_or(|fact| is_replaceable(key, fact)))
    {
        return Ok(Vec::new());
    }
    Ok(keys
        .into_iter()
        .zip(facts)
        .filter_map(|(key, fact)| Some((key, fact.filter(|fact| fact.value.is_some())?.at)))
        .collect())
}

/// What a withdrawal changes.
#[derive(Default)]
pub(super) struct Decision {
    /// What is withdrawn.
    pub made: Vec<Made>,
    pub requests: Vec<(UserKey, Request)>,
    /// The hosted groups that change, and the members whom they lose.
    pub hosted: BTreeMap<GroupKey, Vec<UserKey>>,
}

/// Decides which of `candidates` can be withdrawn, and with which requests.
pub(super) fn plan(view: View<'_>, rules: &Rules, candidates: Vec<Made>) -> StoreResult<Decision> {
    let mut decision = Decision::default();
    let mut former_friends = BTreeSet::new();
    for made in candidates {
        let Ok(first) = rules.key("", &made.ids[0]) else { continue };
        let second = rules.key("", &made.ids[1]).ok();

        let is_withdrawn = match (made.what, second) {
            // Nothing is written for a user. The user is reported as an extra until the operator has removed
            // the account.
            (What::User, _) => !Account::read(view, &first)?.is_gone(),
            (What::Friendship, Some(second)) => {
                let facts = friendship(view, &first, &second)?;
                let ends = !facts.is_empty();
                if ends {
                    decision.withdraw_facts(facts);
                    former_friends.extend([second, first]);
                }
                ends
            }
            (What::Owner | What::Manager | What::Membership, user) => {
                decision.withdraw_from_group(view, made.what, GroupKey::new(Kind::Group, first), user)?
            }
            (What::Friendship, None) | (What::Profile | What::Recall, _) => false,
        };
        if is_withdrawn {
            decision.made.push(made);
        }
    }

    decision.requests.extend(former_friends.into_iter().map(hint_contacts));
    Ok(decision)
}

/// The request that makes the devices of a user read their contacts again.
fn hint_contacts(user: UserKey) -> (UserKey, Request) {
    let (key, value) = Hint::Contacts.fact(&Audience::User(user));
    (UserKey::of_cluster(), Request::Set { key, value: Some(value), replaces: Timestamp::ZERO })
}

impl Decision {
    fn withdraw_facts(&mut self, facts: Withdrawal) {
        for (key, at) in facts {
            let replaces = replaced_time(&key, at);
            self.requests.push((key.user().clone(), Request::Withdraw(key, replaces)));
        }
    }

    /// Withdraws the owner of a group, or the role or membership of `user`. Returns whether anything changes.
    fn withdraw_from_group(
        &mut self,
        view: View<'_>,
        what: What,
        key: GroupKey,
        user: Option<UserKey>,
    ) -> StoreResult<bool> {
        let hosted = Group::read(view, &key)?;
        let mut leaves = Plan::default();
        let facts = match (what, &user, &hosted) {
            (What::Owner, _, Some(group)) => group.withdrawal_of_owner(),
            (What::Manager, Some(user), Some(group)) => group.withdrawal_of_manager(user.id()),
            (What::Membership, Some(user), _) => membership(view, &key, hosted.as_ref(), user, &mut leaves)?,
            _ => return Ok(false),
        };
        if facts.is_empty() && leaves.requests.is_empty() {
            return Ok(false);
        }

        self.withdraw_facts(facts);
        self.requests.extend(leaves.requests);
        if hosted.is_some() {
            let lost_members = self.hosted.entry(key).or_default();
            if what == What::Membership {
                lost_members.extend(user);
            }
        }
        Ok(true)
    }
}

/// Adds the requests that end an imported membership to `leaves`, and returns the facts of its imported roles
/// and nickname. Does neither for a member who has got a role here.
fn membership(
    view: View<'_>,
    key: &GroupKey,
    group: Option<&Group>,
    user: &UserKey,
    leaves: &mut Plan,
) -> StoreResult<Withdrawal> {
    if view.store.erasure(UserId::of(user))?.is_some() {
        return Ok(Vec::new());
    }
    let known = view.store.member(key.conversation(), user.id())?;
    let changes = known.withdrawal();
    let roles = match group {
        Some(group) if known.is_only_imported() => group.withdrawal_of_roles(user.id()),
        // A leave has ended the roles of that membership, if it had any.
        _ => Some(Vec::new()),
    };
    let Some(mut facts) = roles else { return Ok(Vec::new()) };
    if changes.is_empty() {
        return Ok(Vec::new());
    }

    for change in changes {
        leaves.change(key, user, change);
    }
    let nickname = MemberDetails::key(key, user);
    if let Some(fact) = view.store.fact(&nickname)?
        && fact.is_imported()
        && fact.value.is_some()
    {
        facts.push((nickname, fact.at));
    }
    Ok(facts)
}
