//! Who has named a group or discussion. The name is a text of this user, so an erasure removes it.
//!
//! A user has a record of the last name that he or she has given to each group. The user counts as the author
//! while the group still has that name.

use super::{View, group_setting, records};
use crate::{
    log::{FactKey, FactValue, GroupKey, GroupSetting, Table},
    model::{Kind, Timestamp, UserKey},
    store::Result,
};
use std::sync::Arc;

fn record_name(group: &GroupKey) -> String {
    format!("{}:{}", group.kind.number(), group.key.id())
}

/// The fact that records that a user gives this name to a group.
#[must_use]
pub fn authorship(user: &UserKey, group: &GroupKey, name: &str) -> (FactKey, Option<FactValue>) {
    let key = FactKey::Record(Table::GROUP_NAMES, user.clone(), record_name(group).into());
    (key, Some(FactValue::Text(serde_json::Value::from(name).to_string().into())))
}

/// The current and former groups of a user whose name the user has chosen, at the time `until` or before.
/// Each comes with the time of its name.
pub fn named_by(view: View<'_>, user: &UserKey, until: Timestamp) -> Result<Vec<(GroupKey, Timestamp)>> {
    let mut named = Vec::new();
    for membership in view.store.groups(user, usize::MAX)? {
        let Ok(key) = user.sibling(&membership.group) else { continue };
        let group = GroupKey::new(membership.kind, key);
        let Some(name) = group_setting(view, &group, GroupSetting::Name)? else { continue };
        if name.at > until || name.text().is_none_or(|text| text.is_empty()) {
            continue;
        }

        let chosen = records::get::<Arc<str>>(view, Table::GROUP_NAMES, user, &record_name(&group))?;
        let has_chosen = chosen.is_some_and(|chosen| name.text() == Some(&chosen));

        // Earlier versions wrote no such records. There, the creator of a discussion is recognised by a first
        // join exactly one microsecond after the name.
        let join_of_creator = (name.at.next(), true);
        let is_creator =
            group.kind == Kind::Discussion && membership.changes.iter().next() == Some(join_of_creator);
        if is_creator || has_chosen {
            named.push((group, name.at));
        }
    }
    Ok(named)
}
