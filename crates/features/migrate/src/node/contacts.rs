//! Decides what a batch of profiles, friends or owners changes. The rules are those of the server API.

use super::{Plan, Rules};
use crate::batch::{Friend, Outcome, Owner, Profile, Reason};
use hongyan_core::{
    contacts::{
        self,
        friends::{MAX_FRIENDS, check_notes},
        groups, profiles, vendor,
    },
    log::{Fact, FactKey, FactValue, GroupKey},
    model::{Kind, Timestamp, UserId, UserKey},
    read::{self, View, friends, records},
    replica::Refused,
    store::{Result as StoreResult, StoreError},
};
use hongyan_server::api::parameter::{MAX_PORTRAIT, MAX_USER_NAME};
use serde_json::json;
use std::collections::HashMap;

/// Why a row is not imported.
enum Skipped {
    Row(Outcome),
    /// The whole batch fails.
    Store(StoreError),
}

impl From<StoreError> for Skipped {
    fn from(error: StoreError) -> Self {
        Self::Store(error)
    }
}

impl From<Refused> for Skipped {
    fn from(why: Refused) -> Self {
        Self::Row(why.to_string().into())
    }
}

impl From<String> for Skipped {
    fn from(why: String) -> Self {
        Self::Row(why.into())
    }
}

type Facts = Result<Vec<(FactKey, FactValue)>, Skipped>;

/// Plans the facts that `decide` returns for each row.
fn plan<T>(view: View<'_>, rows: &[T], mut decide: impl FnMut(&Plan, &T) -> Facts) -> StoreResult<Plan> {
    let mut plan = Plan::default();
    for row in rows {
        let facts = match decide(&plan, row) {
            Ok(facts) => facts,
            Err(Skipped::Store(error)) => return Err(error),
            Err(Skipped::Row(outcome)) => {
                plan.outcomes.push(outcome);
                continue;
            }
        };
        let keys: Vec<_> =
            facts.iter().map(|(key, _)| key.clone()).filter(|key| !plan.facts.contains_key(key)).collect();
        let stored = view.store.facts_of(&keys)?;
        plan.facts.extend(keys.into_iter().zip(stored).filter_map(|(key, fact)| Some((key, fact?))));
        plan.add(|plan| {
            facts.into_iter().for_each(|(key, value)| plan.set(key, value));
            Ok(())
        });
    }
    Ok(plan)
}

impl Plan {
    /// A fact as it is after the rows so far.
    fn fact(&self, view: View<'_>, key: &FactKey) -> StoreResult<Option<Fact>> {
        self.facts.get(key).map_or_else(|| view.store.fact(key), |fact| Ok(Some(fact.clone())))
    }
}

pub(super) fn record(value: &impl serde::Serialize) -> FactValue {
    FactValue::Text(json!(value).to_string().into())
}

fn user(view: View<'_>, rules: &Rules, name: &str, id: &str) -> Result<UserKey, Skipped> {
    let user = rules.key(name, id)?;
    match view.store.erasure(UserId::of(&user))? {
        Some(_) => Err(Skipped::Row(Outcome::LeftOut(Reason::Erased))),
        None => Ok(user),
    }
}

fn past(rules: &Rules, name: &str, time: Option<Timestamp>) -> Result<Option<Timestamp>, String> {
    match time {
        Some(time) if time > rules.now => {
            Err(format!("{name} is in the future. Check its time zone, see --timezone"))
        }
        time => Ok(time),
    }
}

fn app_rules(rules: &Rules) -> contacts::Rules {
    rules.apps.get(&rules.app).map(|app| app.contacts.rules(rules.options.contacts)).unwrap_or_default()
}

pub(super) fn of_profiles(view: View<'_>, rules: &Rules, rows: &[Profile]) -> StoreResult<Plan> {
    let app = app_rules(rules);
    plan(view, rows, |plan, row| {
        let user = user(view, rules, "userId", &row.user)?;
        let mut fields = vendor::members("userProfile", &row.profile)?;
        let mut attributes = vendor::members("userExtProfile", &row.attributes)?;
        fields.retain(|_, value| !value.is_empty());
        attributes.retain(|_, value| !value.is_empty());
        let texts = vendor::take_name(&mut fields, [MAX_USER_NAME, MAX_PORTRAIT])?;
        let details = vendor::details(fields, attributes)?;
        details.check(&app)?;
        let keys = [FactKey::Name(user.clone()), FactKey::Portrait(user.clone())];
        let mut facts: Vec<_> = keys
            .into_iter()
            .zip(texts)
            .filter_map(|(key, text)| Some((key, FactValue::Text(text?))))
            .collect();
        if let Some(handle) = details.handle() {
            let key = profiles::handle_key(user.app(), handle);
            let holder = plan.fact(view, &key)?.as_ref().and_then(records::value::<String>);
            if holder.is_some_and(|holder| holder != user.id()) {
                return Err("uniqueId belongs to another user".to_owned().into());
            }
            facts.push((key, record(&user.id())));
        }
        facts.extend((!details.is_empty()).then(|| (profiles::Details::key(&user), record(&details))));
        Ok(facts)
    })
}

pub(super) fn of_friends(view: View<'_>, rules: &Rules, rows: &[Friend]) -> StoreResult<Plan> {
    let (app, mut counts) = (app_rules(rules), HashMap::new());
    plan(view, rows, |plan, row| {
        let (one, other) =
            (user(view, rules, "userId", &row.user)?, user(view, rules, "targetId", &row.other)?);
        if one == other {
            return Err("userId and targetId are the same".to_owned().into());
        }
        let mut attributes = vendor::members("friendExtProfile", &row.attributes)?;
        attributes.retain(|_, value| !value.is_empty());
        check_notes(&app, &row.remark, &attributes)?;
        let since = past(rules, "time", row.since)?.unwrap_or(rules.now);
        let halves =
            [plan.fact(view, &friends::key(&one, &other))?, plan.fact(view, &friends::key(&other, &one))?];
        if halves.iter().flatten().any(|half| half.value.is_none()) {
            return Err(Skipped::Row(Outcome::LeftOut(Reason::Unfriended)));
        }
        let [own, theirs] = halves.map(|half| half.as_ref().and_then(records::value::<friends::Friend>));
        if own.is_none() {
            for user in [&one, &other] {
                contacts::check_active(view, user)?;
                if !counts.contains_key(user) {
                    counts.insert(user.clone(), friends::all(view, user)?.len());
                }
                if counts[user] >= MAX_FRIENDS {
                    return Err(format!("{} has {MAX_FRIENDS} friends already", user.id()).into());
                }
            }
            [&one, &other].into_iter().for_each(|user| *counts.entry(user.clone()).or_default() += 1);
        }
        // A table can have a row for each direction. The first one gives the time.
        let since = own.as_ref().or(theirs.as_ref()).map_or(since, |half| half.since);
        let theirs =
            theirs.unwrap_or_else(|| friends::Friend { since, attributes: contacts::Attributes::new() });
        // Without attributes in the row, those that the user has added here stay.
        let own = own.filter(|_| attributes.is_empty()).unwrap_or(friends::Friend { since, attributes });
        let mut facts =
            vec![(friends::key(&one, &other), record(&own)), (friends::key(&other, &one), record(&theirs))];
        facts.extend(
            (!row.remark.is_empty()).then(|| (friends::remark_key(&one, &other), record(&row.remark))),
        );
        Ok(facts)
    })
}

pub(super) fn of_owners(view: View<'_>, rules: &Rules, rows: &[Owner]) -> StoreResult<Plan> {
    let app = app_rules(rules);
    plan(view, rows, |_, row| {
        let key = GroupKey::new(Kind::Group, rules.key("groupId", &row.group)?);
        if read::dismissed(view, &key)? > Timestamp::ZERO {
            return Err(Skipped::Row(Outcome::LeftOut(Reason::Dismissed)));
        }
        let managers =
            row.managers.iter().map(|id| rules.key("managers", id)).collect::<Result<Vec<_>, _>>()?;
        let (owner, edit) = (
            rules.key("owner", &row.owner)?,
            vendor::group_edit(&row.profile, &row.attributes, &row.permissions)?,
        );
        let time = past(rules, "createTime", row.created)?.unwrap_or(rules.now);
        Ok(groups::imported(view, &app, &key, (&owner, &managers), &edit, time)?)
    })
}
