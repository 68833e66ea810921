//! The hosted groups of an app, and those of a user.
//!
//! An app has two lists of its groups, one for each order. An *entry* is a record whose name has the time of
//! the group's creation and its id. Entries stay after a dismissal, and a new group can take the same id. So
//! a reader checks each entry.

use super::{CREATED, Group, REQUESTED, Text, key_of, text_of};
use crate::{
    contacts::{
        SEPARATOR,
        paging::{self, Page, Wanted},
        plan::record,
    },
    log::{FactKey, GroupKey, GroupSetting, Table},
    model::{Kind, Timestamp, UserKey},
    read::{ALL_ROWS, View, records},
    store::{Result as StoreResult, ScanOrder},
};
use std::sync::Arc;

/// What the names of the entries in an app's two lists begin with. There are two lists because the store
/// cannot read facts in reverse. The names in the second one have the time with its bits inverted.
const OLDEST_FIRST: &str = "a";
const NEWEST_FIRST: &str = "d";
/// A page ends after about this many entries, even if it is not full because their groups were dismissed.
const MAX_ENTRIES: usize = crate::small_in_tests(5_000, 3);

/// The entries in the lists of its app for a group that is created at this time.
pub(super) fn entries(group: &GroupKey, time: Timestamp) -> [FactKey; 2] {
    let app = UserKey::of_app(group.key.app());
    let id = group.key.id();
    [
        format!("{OLDEST_FIRST}{}", paging::by_time(time, id)),
        format!("{NEWEST_FIRST}{}", paging::newest_first(time, id)),
    ]
    .map(|name| record(Table::GROUP_LISTS, &app, &name))
}

/// The hosted groups of an app, by the time of their creation.
pub fn of_app(view: View<'_>, app: &str, wanted: &Wanted) -> StoreResult<Page<Group>> {
    let owner = UserKey::of_app(app);
    let prefix = match wanted.order {
        ScanOrder::Ascending => OLDEST_FIRST,
        ScanOrder::Descending => NEWEST_FIRST,
    };
    let is_in_list = |name: &str| name.starts_with(prefix);
    let token = |name: &str| paging::token(&name[prefix.len()..]);

    let mut after = format!("{prefix}{}", wanted.after.as_deref().unwrap_or_default());
    let mut rows = Vec::new();
    let mut entries_read = 0;
    while entries_read < MAX_ENTRIES {
        let names = records::names(view, Table::GROUP_LISTS, &owner, &after, wanted.limit + 1, is_in_list)?;
        for name in &names {
            if let Some(group) = group_of_entry(view, app, name)? {
                // This group proves that there is a next page. `after` is still the entry before it.
                if rows.len() == wanted.limit {
                    return Ok(Page { rows, next: Some(token(&after)) });
                }
                rows.push(group);
            }
            after = name.to_string();
        }

        if names.len() <= wanted.limit {
            return Ok(Page { rows, next: None });
        }
        entries_read += names.len();
    }
    Ok(Page { rows, next: Some(token(&after)) })
}

/// The group of the entry with this name. `None` if it was dismissed, even if its id is in use again.
fn group_of_entry(view: View<'_>, app: &str, name: &Arc<str>) -> StoreResult<Option<Group>> {
    let Some((_, id)) = name.split_once(SEPARATOR) else { return Ok(None) };
    let Ok(key) = UserKey::new(app, id) else { return Ok(None) };
    let Some(group) = Group::read(view, &GroupKey::new(Kind::Group, key))? else { return Ok(None) };

    // A later group with the same id has another time of creation, and so other entries. `other` is the
    // name in a record's key.
    let is_current = entries(&group.key, group.created.time).iter().any(|entry| entry.other() == Some(name));
    Ok(is_current.then_some(group))
}

/// The groups of which a user is a member, and when the user has joined them.
fn joined(view: View<'_>, user: &UserKey) -> StoreResult<Vec<(GroupKey, Timestamp)>> {
    let mut groups = Vec::new();
    for membership in view.store.current_groups(user, None, ALL_ROWS)? {
        if membership.kind == Kind::Group
            && let Ok(key) = user.sibling(&membership.group)
            && let Some(since) = membership.changes.joined()
        {
            groups.push((GroupKey::new(Kind::Group, key), since));
        }
    }
    Ok(groups)
}

/// The hosted groups of a user, and when the user has joined them.
pub fn of_user(view: View<'_>, user: &UserKey) -> StoreResult<Vec<(GroupKey, Timestamp)>> {
    let mut groups = joined(view, user)?;

    let dismissals: Vec<_> =
        groups.iter().map(|(group, _)| FactKey::Group(GroupSetting::Dismissed, group.clone())).collect();
    let generations = view
        .store
        .facts_of(&dismissals)?
        .into_iter()
        .map(|fact| fact.map_or(Timestamp::ZERO, |fact| fact.at));

    // A group is hosted if it has a record of its creation since its last dismissal, whose time is
    // its *generation*.
    let creations: Vec<_> = groups
        .iter()
        .zip(generations)
        .map(|((group, _), generation)| key_of(group, generation, CREATED))
        .collect();
    let mut created = view.store.facts_of(&creations)?.into_iter();
    groups.retain(|_| created.next().flatten().is_some_and(|fact| fact.value.is_some()));
    Ok(groups)
}

/// The groups of a user that have got a request, such as an application to join, after `since`.
pub(in crate::contacts) fn with_requests(
    view: View<'_>,
    user: &UserKey,
    since: Timestamp,
) -> StoreResult<Vec<GroupKey>> {
    let mut groups: Vec<_> = joined(view, user)?.into_iter().map(|(group, _)| group).collect();
    // The time of the record `REQUESTED` is that of the group's last request.
    let keys: Vec<_> = groups.iter().map(|group| super::marker(group, REQUESTED)).collect();
    let mut marks = view.store.facts_of(&keys)?.into_iter();
    groups.retain(|_| marks.next().flatten().is_some_and(|fact| fact.at > since));
    Ok(groups)
}

/// The texts that a user has written for current and former groups: the id of the group, the name of the
/// text, and the text.
pub fn texts_by(view: View<'_>, user: &UserKey) -> StoreResult<Vec<(Arc<str>, String, Text)>> {
    let memberships = view.store.groups(user, usize::MAX)?;
    let mut texts = Vec::new();
    for membership in memberships.into_iter().filter(|membership| membership.kind == Kind::Group) {
        let Ok(key) = user.sibling(&membership.group) else { continue };
        let Some(group) = Group::read(view, &GroupKey::new(Kind::Group, key))? else { continue };

        for (name, fact) in &group.records {
            let Some(mut text) = text_of(fact).filter(|text| *text.by == *user.id()) else { continue };
            // The records of a new group have times before its creation, see `Plan::backdate`.
            text.at = text.at.max(group.created.time);
            texts.push((membership.group.clone(), name.replace(SEPARATOR, "."), text));
        }
    }
    Ok(texts)
}
