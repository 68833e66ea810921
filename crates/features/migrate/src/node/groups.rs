//! Decides what a batch of members changes.
//!
//! An imported join has the time of the join in the other service. Every leave here is later, and therefore wins.

use super::{Plan, Rules, check_length};
use crate::batch::{Member, Outcome, Reason};
use hongyan_core::{
    contacts::groups::MemberDetails,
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
/// The time of the leave that cancels such a join. It comes with every join that has a time, so the order of imports does not matter.
const CANCELLED: Timestamp = Timestamp(2);

/// What is known of a group.
struct Group {
    is_dismissed: bool,
    is_discussion: bool,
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
                    is_discussion: read::group_or_discussion(view, key.key.clone())?.kind == Kind::Discussion,
                    size: read::members(view, &key, "", usize::MAX)?.0.len(),
                    changes: HashMap::new(),
                })
            }
        };
        if !group.changes.contains_key(&user) {
            group.changes.insert(user.clone(), view.store.member(key.conversation(), user.id())?);
        }
        if !row.nickname.is_empty() {
            let key = MemberDetails::key(&key, &user);
            if !plan.facts.contains_key(&key) {
                plan.facts.extend(view.store.fact(&key)?.map(|fact| (key, fact)));
            }
        }
        let is_erased = view.store.erasure(UserId::of(&user))?.is_some();
        plan.add(|plan| match is_erased {
            true => Err(Outcome::LeftOut(Reason::Erased)),
            false => add_member(plan, rules, row, (key, user), group),
        });
    }
    Ok(Plan { groups: groups.into_keys().collect(), ..plan })
}

fn details(row: &Member) -> MemberDetails {
    MemberDetails { nickname: row.nickname.as_str().into(), ..MemberDetails::default() }
}

fn check(rules: &Rules, row: &Member) -> Result<(GroupKey, UserKey), String> {
    check_length("groupName", &row.name, MAX_GROUP_NAME)?;
    details(row).check().map_err(|why| why.to_string())?;
    if row.joined.is_some_and(|joined| joined > rules.now) {
        return Err("joinTime is in the future. Check its time zone, see --timezone".into());
    }
    Ok((GroupKey::new(Kind::Group, rules.key("groupId", &row.group)?), rules.key("userId", &row.user)?))
}

/// The joins and leaves that a row adds, in the order in which they are written. A member whom the back end has added here also gets
/// the imported history.
fn additions(changes: &Changes, joined: Option<Timestamp>) -> Vec<(Timestamp, bool)> {
    let has = |change| changes.iter().any(|known| known == change);
    let Some(joined) = joined else {
        return if has((CANCELLED, false)) || has((ALWAYS, true)) {
            Vec::new()
        } else {
            vec![(ALWAYS, true)]
        };
    };
    let is_earliest = changes.iter().all(|(at, _)| at <= CANCELLED || joined < at);
    let join = is_earliest.then_some((joined, true));
    join.into_iter().chain(Some((CANCELLED, false)).filter(|leave| !has(*leave))).collect()
}

fn add_member(
    plan: &mut Plan,
    rules: &Rules,
    row: &Member,
    (key, user): (GroupKey, UserKey),
    group: &mut Group,
) -> Result<(), Outcome> {
    let changes = group.changes.entry(user.clone()).or_default();
    if group.is_discussion {
        return Err("groupId is the id of a discussion".to_owned().into());
    }
    if group.is_dismissed {
        return Err(Outcome::LeftOut(Reason::Dismissed));
    }
    let has_left = !changes.is_empty() && !changes.is_member();
    if changes.is_empty() {
        let max = rules.options.max_members;
        if group.size >= max {
            return Err(format!("the group has {max} members already (groups.max_members)").into());
        }
        group.size += 1;
    }
    // An earlier import can have let a former member see too much.
    let joined = row.joined.filter(|joined| *joined > CANCELLED);
    let is_wanted = !has_left || joined.is_some() && changes.was_member(ALWAYS);
    for (at, joins) in additions(changes, joined).into_iter().filter(|_| is_wanted) {
        changes.add(at, joins);
        let request = if joins { Request::JoinAt } else { Request::LeaveAt };
        plan.requests.push((user.clone(), request(key.clone(), at)));
    }
    if has_left {
        return Err(Outcome::LeftOut(Reason::Left));
    }
    if !row.nickname.is_empty() {
        plan.set(MemberDetails::key(&key, &user), super::contacts::record(&details(row)));
    }
    if !row.name.is_empty() {
        plan.set(FactKey::Group(GroupSetting::Name, key), FactValue::Text(row.name.as_str().into()));
    }
    Ok(())
}
