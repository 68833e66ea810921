//! Decides what a batch of members changes.
//!
//! An imported join has the time of the join in the other service. Every leave here is later, and therefore wins.

use super::{Plan, Rules, check_length};
use crate::batch::{Member, Outcome, Reason};
use hongyan_core::{
    log::{Changes, FactKey, FactValue, GroupKey, GroupSetting},
    model::{Kind, Timestamp, UserId, UserKey},
    read::{self, View},
    replica::Request,
    store::Result as StoreResult,
};
use hongyan_server::api::parameter::MAX_GROUP_NAME;
use std::collections::{HashMap, hash_map::Entry};

/// The time of a join that is before all messages.
const ALWAYS: Timestamp = Timestamp(1);
/// The time of the leave that cancels such a join, when a later import has the real time.
const CORRECTED: Timestamp = Timestamp(2);

/// What is known of a group.
struct Group {
    is_dismissed: bool,
    size: usize,
    /// The joins and leaves of the users in this batch.
    changes: HashMap<UserKey, Changes>,
}

pub(super) fn plan(view: View<'_>, rules: &Rules, rows: &[Member]) -> StoreResult<Plan> {
    let (mut plan, mut groups) = (Plan::default(), HashMap::new());
    for row in rows {
        let (key, user) = match check(rules, row) {
            Ok(checked) => checked,
            Err(why) => {
                plan.outcomes.push(why.into());
                continue;
            }
        };
        let group = match groups.entry(key.clone()) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(place) => {
                let name = FactKey::Group(GroupSetting::Name, key.clone());
                plan.facts.extend(view.store.fact(&name)?.map(|fact| (name, fact)));
                place.insert(Group {
                    is_dismissed: read::dismissed(view, &key)? > Timestamp::ZERO,
                    size: read::members(view, &key, "", usize::MAX)?.0.len(),
                    changes: HashMap::new(),
                })
            }
        };
        if !group.changes.contains_key(&user) {
            group.changes.insert(user.clone(), view.store.member(key.conversation(), user.id())?);
        }
        let is_erased = view.store.erasure(UserId::of(&user))?.is_some();
        plan.add(|plan| match is_erased {
            true => Err(Outcome::LeftOut(Reason::Erased)),
            false => add_member(plan, rules, row, (key, user), group),
        });
    }
    Ok(plan)
}

fn check(rules: &Rules, row: &Member) -> Result<(GroupKey, UserKey), String> {
    check_length("groupName", &row.name, MAX_GROUP_NAME)?;
    if row.joined.is_some_and(|joined| joined > rules.now) {
        return Err("joinTime is in the future. Check its time zone, see --timezone".into());
    }
    Ok((GroupKey::new(Kind::Group, rules.key("groupId", &row.group)?), rules.key("userId", &row.user)?))
}

fn add_member(
    plan: &mut Plan,
    rules: &Rules,
    row: &Member,
    (key, user): (GroupKey, UserKey),
    group: &mut Group,
) -> Result<(), Outcome> {
    let changes = group.changes.entry(user.clone()).or_default();
    if group.is_dismissed {
        return Err(Outcome::LeftOut(Reason::Dismissed));
    }
    if !changes.is_empty() && !changes.is_member() {
        return Err(Outcome::LeftOut(Reason::Left));
    }
    if changes.is_empty() {
        let max = rules.options.max_members;
        if group.size >= max {
            return Err(format!("the group has {max} members already (groups.max_members)").into());
        }
        group.size += 1;
    }
    // A member whom the back end has added here also gets the imported history.
    let joined = row.joined.unwrap_or(ALWAYS).max(ALWAYS);
    let is_corrected = changes.iter().any(|change| change == (CORRECTED, false));
    let first = changes.iter().map(|(at, _)| at).find(|at| !is_corrected || *at > CORRECTED);
    let lacks_time = first == Some(ALWAYS) && joined > CORRECTED;
    if lacks_time || first.is_none_or(|first| joined < first) && (!is_corrected || joined > CORRECTED) {
        changes.add(joined, true);
        plan.requests.push((user.clone(), Request::JoinAt(key.clone(), joined)));
    }
    if lacks_time {
        changes.add(CORRECTED, false);
        plan.requests.push((user, Request::LeaveAt(key.clone(), CORRECTED)));
    }
    if !row.name.is_empty() {
        plan.set(FactKey::Group(GroupSetting::Name, key), FactValue::Text(row.name.as_str().into()));
    }
    Ok(())
}
