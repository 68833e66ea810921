//! Groups, discussions and chatrooms: members and settings.
//!
//! Settings are facts. After a dismissal, a new group can have the same id. A setting from before the last
//! dismissal belongs to the earlier group, and is ignored. The exception is a dismissal that keeps the mutes,
//! the bans and the restriction of a chatroom, see `penalties_since`. A fact without a value is a removed
//! setting.
//!
//! A `GroupKey` names a group, a discussion or a chatroom. Its id, like that of a message class, is kept in a
//! `UserKey`: an app and an id.
//!
//! The store sorts facts by key, so the facts of one list are adjacent. `list` reads them: it begins after
//! the given key, skips removed facts, and stops at the first key that fails `in_list`.

use super::{
    View,
    directory::{ALL, list},
};
use crate::{
    log::{Fact, FactKey, FactValue, GroupKey, GroupSetting, MemberSetting, Priority},
    model::{Kind, Timestamp, UserKey},
    store::Result,
};
use std::{sync::Arc, time::Duration};

/// The id of a member, and when the user joined.
pub type Member = (Arc<str>, Timestamp);

/// Maximum number of facts or members in one page of a read.
const ROWS: usize = crate::small_in_tests(500, 2);

/// The fact of a setting, unless it was removed. It may belong to an earlier group with the same id.
fn setting(view: View<'_>, key: FactKey) -> Result<Option<Fact>> {
    Ok(view.store.fact(&key)?.filter(|fact| fact.value.is_some()))
}

/// When a group was last dismissed. [`Timestamp::ZERO`] if it never was.
pub fn dismissed(view: View<'_>, group: &GroupKey) -> Result<Timestamp> {
    let fact = view.store.fact(&FactKey::Group(GroupSetting::Dismissed, group.clone()))?;
    Ok(fact.map_or(Timestamp::ZERO, |fact| fact.at))
}

/// The time before which the mutes and bans of a group belong to an earlier group with the same id.
///
/// That is usually the time of the last dismissal. If that dismissal keeps the mutes and bans, the value of
/// its fact is the time to use instead.
pub fn penalties_since(view: View<'_>, group: &GroupKey) -> Result<Timestamp> {
    let fact = view.store.fact(&FactKey::Group(GroupSetting::Dismissed, group.clone()))?;
    Ok(match fact {
        Some(Fact { value: Some(FactValue::Number(since)), .. }) => Timestamp(since),
        Some(fact) => fact.at,
        None => Timestamp::ZERO,
    })
}

/// Whether a setting keeps users out or silent, and so stays when its chatroom is closed. Otherwise, they
/// could create the room again without it.
#[must_use]
pub fn outlasts_room(key: &FactKey) -> bool {
    match key {
        FactKey::Member(which, ..) => which.is_penalty(),
        FactKey::Group(GroupSetting::NeedsToken, _) => true,
        _ => false,
    }
}

/// The time before which this setting belongs to an earlier group with the same id.
fn valid_since(view: View<'_>, group: &GroupKey, key: &FactKey) -> Result<Timestamp> {
    if outlasts_room(key) { penalties_since(view, group) } else { dismissed(view, group) }
}

/// The fact of a setting of a group, unless it was removed or belongs to an earlier group with the same id.
fn current(view: View<'_>, group: &GroupKey, key: FactKey) -> Result<Option<Fact>> {
    let Some(fact) = setting(view, key.clone())? else { return Ok(None) };
    Ok((fact.at >= valid_since(view, group, &key)?).then_some(fact))
}

/// The latest fact with each key, removed or not. `None` if there is none, or if it is a member setting or an
/// attribute of an earlier group or chatroom with the same id. Other facts are not checked for that.
pub fn valid_facts(view: View<'_>, keys: &[FactKey]) -> Result<Vec<Option<Fact>>> {
    let valid = |(key, fact): (&FactKey, Option<Fact>)| {
        let since = match key {
            FactKey::Member(_, group, _) => valid_since(view, group, key)?,
            // A chatroom that does not exist has no valid attributes, hence `Timestamp::MAX`.
            FactKey::Attribute(room, _) => {
                group_setting(view, room, GroupSetting::Created)?.map_or(Timestamp::MAX, |created| created.at)
            }
            _ => Timestamp::ZERO,
        };
        Ok(fact.filter(|fact| fact.at >= since))
    };
    keys.iter().zip(view.store.facts_of(keys)?).map(valid).collect()
}

/// The discussions to which `by` has invited the user `invited`. The user may have left some of them.
pub fn invitations(view: View<'_>, by: &UserKey, invited: &str) -> Result<Vec<Arc<str>>> {
    let in_list = |key: &FactKey| match key {
        FactKey::Invited(inviter, user, _) => inviter == by && **user == *invited,
        _ => false,
    };
    let facts = list(view, FactKey::Invited(by.clone(), invited.into(), "".into()), ALL, in_list)?;
    let discussion =
        |(key, _)| if let FactKey::Invited(_, _, discussion) = key { Some(discussion) } else { None };
    Ok(facts.into_iter().filter_map(discussion).collect())
}

/// The keys of the settings that a group has, including its settings for single users. The times of its
/// creation and dismissal are not among them. Nor are roles: a dismissal removes these keys before its own
/// fact is stored, and a reader could write in between.
pub fn all_settings(view: View<'_>, group: &GroupKey) -> Result<Vec<FactKey>> {
    use {GroupSetting as G, MemberSetting as M};
    let mut keys = Vec::new();
    for which in [M::Muted, M::MuteExempt, M::Banned, M::Stays, M::Remark] {
        let users = members_with(view, group, which)?.into_iter();
        keys.extend(users.map(|(user, _)| FactKey::Member(which, group.clone(), user)));
    }
    for which in [
        G::Name,
        G::Muted,
        G::InvitationsClosed,
        G::OpenHistory,
        G::Closes,
        G::ClosesIdle,
        G::KeptAlive,
        G::Stopped,
        G::SlowMode,
        G::NeedsToken,
        G::Subject,
    ] {
        let key = FactKey::Group(which, group.clone());
        if setting(view, key.clone())?.is_some() {
            keys.push(key);
        }
    }
    Ok(keys)
}

/// The setting of a group.
pub fn group_setting(view: View<'_>, group: &GroupKey, which: GroupSetting) -> Result<Option<Fact>> {
    current(view, group, FactKey::Group(which, group.clone()))
}

/// The setting of a group for a user.
pub fn member_setting(
    view: View<'_>,
    group: &GroupKey,
    which: MemberSetting,
    user: &str,
) -> Result<Option<Fact>> {
    current(view, group, FactKey::Member(which, group.clone(), user.into()))
}

/// The name of a group. `None` if it has none, or does not exist.
pub fn group_name(view: View<'_>, group: &GroupKey) -> Result<Option<Arc<str>>> {
    Ok(group_setting(view, group, GroupSetting::Name)?.and_then(|fact| fact.text().cloned()))
}

/// The time that a user has to wait between two messages to a chatroom. Zero without slow mode.
pub fn slow_mode(view: View<'_>, room: &GroupKey) -> Result<Duration> {
    Ok(group_setting(view, room, GroupSetting::SlowMode)?.map_or_default(|fact| fact.seconds()))
}

/// Whether a group has a name or members.
pub fn group_exists(view: View<'_>, group: &GroupKey) -> Result<bool> {
    if group_name(view, group)?.is_some() {
        return Ok(true);
    }
    let (first_member, _) = members(view, group, "", 1)?;
    Ok(!first_member.is_empty())
}

/// The discussion with this id, or else the group. The node chooses the ids of discussions, so no group of an
/// app has one by accident.
pub fn group_or_discussion(view: View<'_>, id: UserKey) -> Result<GroupKey> {
    let group = GroupKey::new(Kind::Group, id.clone());
    let discussion = GroupKey::new(Kind::Discussion, id);
    let is_discussion = group_name(view, &discussion)?.is_some();
    Ok(if is_discussion { discussion } else { group })
}

/// The kind of the conversation that a back end means. A back end may call a discussion a group, or the
/// reverse, so `named` is corrected if only the other kind exists with this id.
pub fn meant_kind(view: View<'_>, named: Kind, id: &UserKey) -> Result<Kind> {
    let other = match named {
        Kind::Group => Kind::Discussion,
        Kind::Discussion => Kind::Group,
        Kind::Private | Kind::Chatroom | Kind::CustomerService | Kind::System => return Ok(named),
    };
    let exists = |kind| group_exists(view, &GroupKey::new(kind, id.clone()));
    Ok(if exists(other)? && !exists(named)? { other } else { named })
}

/// Groups of an app with this setting, in order of their ids, after the group with the id `after`.
pub fn groups_with(
    view: View<'_>,
    app: &str,
    kind: Kind,
    which: GroupSetting,
    after: &str,
    limit: usize,
) -> Result<Vec<(GroupKey, Fact)>> {
    let first = UserKey::new(app, after).unwrap_or_else(|_| UserKey::before_all(app));
    let in_list = |key: &FactKey| match key {
        FactKey::Group(setting, group) => *setting == which && group.kind == kind && group.key.app() == app,
        _ => false,
    };

    let mut groups = Vec::new();
    let mut last_key = FactKey::Group(which, GroupKey::new(kind, first));
    while groups.len() < limit {
        let page = list(view, last_key, ROWS.min(limit - groups.len()), in_list)?;
        let Some((last, _)) = page.last() else { break };
        last_key = last.clone();

        for (key, fact) in page {
            if let FactKey::Group(_, group) = key
                && fact.at >= dismissed(view, &group)?
            {
                groups.push((group, fact));
            }
        }
    }
    Ok(groups)
}

/// Message classes of an app with this priority. The id of each key is the class.
pub fn classes(view: View<'_>, app: &str, priority: Priority) -> Result<Vec<UserKey>> {
    let in_list = |key: &FactKey| match key {
        FactKey::Class(listed, class) => *listed == priority && class.app() == app,
        _ => false,
    };
    let facts = list(view, FactKey::Class(priority, UserKey::before_all(app)), ALL, in_list)?;
    Ok(facts.into_iter().map(|(key, _)| key.user().clone()).collect())
}

/// The message classes of all apps that have a priority.
pub fn all_classes(view: View<'_>) -> Result<Vec<(UserKey, Priority)>> {
    let mut all = Vec::new();
    for priority in [Priority::Low, Priority::High] {
        let in_list = |key: &FactKey| matches!(key, FactKey::Class(listed, _) if *listed == priority);
        let facts = list(view, FactKey::Class(priority, UserKey::before_all("")), ALL, in_list)?;
        all.extend(facts.into_iter().map(|(key, _)| (key.user().clone(), priority)));
    }
    Ok(all)
}

/// Users for whom a group has this setting.
pub fn members_with(view: View<'_>, group: &GroupKey, which: MemberSetting) -> Result<Vec<(Arc<str>, Fact)>> {
    let in_list = |key: &FactKey| match key {
        FactKey::Member(setting, in_group, _) => *setting == which && in_group == group,
        _ => false,
    };
    let start = FactKey::Member(which, group.clone(), "".into());
    let since = valid_since(view, group, &start)?;
    let facts = list(view, start, ALL, in_list)?;
    let valid = facts.into_iter().filter(|(_, fact)| fact.at >= since);
    Ok(valid.filter_map(|(key, fact)| Some((key.other()?.clone(), fact))).collect())
}

/// At most `limit` members of a group after the user `after`, in the order of their ids, and when they
/// joined. Returns whether there are more.
pub fn members(view: View<'_>, group: &GroupKey, after: &str, limit: usize) -> Result<(Vec<Member>, bool)> {
    let mut members = Vec::new();
    let mut after: Arc<str> = after.into();
    let id = group.conversation();
    loop {
        let page = view.store.members(id, &after, ROWS)?;
        let full = page.len() == ROWS;
        for (user, changes) in page {
            after = user.clone();
            // The page also has former members, with their joins and leaves.
            let Some(joined) = changes.joined() else { continue };
            if members.len() == limit {
                return Ok((members, true));
            }
            members.push((user, joined));
        }
        if !full {
            return Ok((members, false));
        }
    }
}
