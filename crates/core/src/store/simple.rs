//! Reads that are built from other reads.

use super::{GroupOf, HistoryRow, Result, Seq, Store, What};
use crate::{
    log::FactKey,
    model::{ConversationId, MessageId, Timestamp, UserKey},
};
use std::{cmp::Reverse, ops::RangeInclusive, sync::Arc};

pub(super) fn rows(
    store: &(impl Store + ?Sized),
    conversation: ConversationId,
    ids: RangeInclusive<MessageId>,
    reverse: bool,
    upto: Seq,
    limit: usize,
    messages: bool,
) -> Result<Vec<HistoryRow>> {
    let mut count = limit;
    loop {
        let mut rows = store.history(conversation, ids.clone(), reverse, upto, count)?;
        let is_all = rows.len() < count;
        rows.retain(|(_, row)| (row.what == What::Message) == messages);
        if is_all || rows.len() >= limit {
            rows.truncate(limit);
            return Ok(rows);
        }
        count = count.saturating_mul(4);
    }
}

pub(super) fn names(
    store: &(impl Store + ?Sized),
    app: &str,
    prefix: &str,
    after: Option<(&str, &str)>,
    limit: usize,
) -> Result<Vec<(Arc<str>, Arc<str>)>> {
    let mut found: Vec<(Arc<str>, Arc<str>)> = Vec::new();
    for (key, fact) in store.facts(&FactKey::Name(UserKey::before_all(app)), usize::MAX)? {
        if let (FactKey::Name(user), Some(name)) = (&key, fact.text())
            && user.app() == app
        {
            found.push((name.to_lowercase().into(), user.id().into()));
        }
    }
    found.retain(|(name, id)| name.starts_with(prefix) && after.is_none_or(|after| (&**name, &**id) > after));
    found.sort();
    found.truncate(limit);
    Ok(found)
}

pub(super) fn former_groups(
    store: &(impl Store + ?Sized),
    user: &UserKey,
    after: Option<&GroupOf>,
    limit: usize,
) -> Result<Vec<GroupOf>> {
    let order = |of: &GroupOf| {
        let bytes = postcard::to_extend(&of.changes, Vec::new()).unwrap_or_default();
        let changes: Vec<(Timestamp, bool)> = postcard::from_bytes(&bytes).unwrap_or_default();
        (Reverse(changes.last().map(|(at, _)| *at)), of.kind, of.group.clone())
    };
    let mut groups = store.groups(user, usize::MAX)?;
    groups.retain(|of| !of.changes.is_member() && after.is_none_or(|after| order(of) > order(after)));
    groups.sort_by_cached_key(order);
    groups.truncate(limit);
    Ok(groups)
}
