//! Who is muted in a group or chatroom, or banned from it.

use super::{View, members_with, profile};
use crate::{
    log::{Fact, FactKey, GroupKey, MemberSetting},
    model::Timestamp,
    store::Result,
};
use serde_json::{Value, json};
use std::{collections::BTreeMap, sync::Arc};

/// The running penalties of a user.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Penalties {
    /// The id of the user.
    pub user: Arc<str>,
    /// The user's name.
    pub name: Arc<str>,
    /// The end of the mute.
    pub muted: Option<Timestamp>,
    /// The end of the ban.
    pub banned: Option<Timestamp>,
}

impl Penalties {
    /// Its fields for moderators and the console.
    #[must_use]
    pub fn json(&self) -> Value {
        let end = |until: Option<Timestamp>| until.map(Timestamp::end_millis);
        json!({ "id": self.user, "name": self.name, "muted": end(self.muted), "banned": end(self.banned) })
    }
}

/// The ids of those of these users who are muted in this group alone.
pub fn muted_among(
    view: View<'_>,
    group: &GroupKey,
    users: &[Arc<str>],
    now: Timestamp,
) -> Result<Vec<Arc<str>>> {
    let key = |user: &Arc<str>| FactKey::Member(MemberSetting::Muted, group.clone(), user.clone());
    let keys: Vec<_> = users.iter().map(key).collect();
    let since = super::penalties_since(view, group)?;
    let is_running = |fact: &Fact| fact.at >= since && fact.time() > Some(now);

    let with_facts = users.iter().zip(view.store.facts_of(&keys)?);
    Ok(with_facts
        .filter(|(_, fact)| fact.as_ref().is_some_and(is_running))
        .map(|(user, _)| user.clone())
        .collect())
}

/// Up to `limit` users with a penalty, by id and after the id `after`, and whether there are more.
pub fn penalties(
    view: View<'_>,
    group: &GroupKey,
    after: &str,
    limit: usize,
    now: Timestamp,
) -> Result<(Vec<Penalties>, bool)> {
    let mut all = BTreeMap::<Arc<str>, Penalties>::new();
    for which in [MemberSetting::Muted, MemberSetting::Banned] {
        let running = members_with(view, group, which)?
            .into_iter()
            .filter(|(id, fact)| **id > *after && fact.time() > Some(now));
        for (id, fact) in running {
            let of_user = all.entry(id).or_default();
            let end = if which == MemberSetting::Muted { &mut of_user.muted } else { &mut of_user.banned };
            *end = fact.time();
        }
    }

    let has_more = all.len() > limit;
    let mut page = Vec::new();
    for (user, penalties) in all.into_iter().take(limit) {
        let name = match group.key.sibling(&user) {
            Ok(key) => profile(view, &key)?.name,
            Err(_) => Arc::default(),
        };
        page.push(Penalties { user, name, ..penalties });
    }
    Ok((page, has_more))
}
