//! Read receipts in groups: which members have received a message, and which of them have read it.
//!
//! The fact [`FactKey::ReadUpto`] of each member is the member's *read mark*: a replicated version vector
//! that covers what the member has read. Deliveries are not tracked here: a current member has *received*
//! each message from others that the member may see.

use super::{
    View,
    groups::{dismissed, members},
    history::is_shown,
    memberships::{access, has_open_history},
    roles,
    rows::Rows,
    subjects::{only_other_member, subject},
};
use crate::{
    access::{Access, Reader},
    log::{Fact, FactKey, FactValue, GroupKey, Item},
    model::{MessageId, Timestamp},
    store::{Result, ScanOrder},
};
use std::sync::Arc;

/// [`read_by_peer`] gives up after this many unread rows.
const MAX_UNREAD_ROWS: usize = 1_000;

/// Who has read a message of a group.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Readers {
    /// The members who have read it, and when each of them last marked the group as read.
    pub users: Vec<(Arc<str>, Timestamp)>,
    /// The number of members who have received it.
    pub total: usize,
}

/// The readers of each of these messages of a group. A message that was imported from another service counts
/// as read by all who have received it. `None` if there are more than `max` members.
///
/// If the history is *open*, members can read messages from before they joined. Such a member counts as a
/// receiver only after reading the message. A member with the [role](roles) of a reader does not count.
pub fn readers(
    view: View<'_>,
    group: &GroupKey,
    messages: &[&Item],
    max: usize,
) -> Result<Option<Vec<Readers>>> {
    let (members, more) = members(view, group, "", max)?;
    if more {
        return Ok(None);
    }
    let members = roles::without_readers(view, group, members)?;

    let dismissed_at = dismissed(view, group)?;
    let keys: Vec<_> = members.iter().map(|(id, _)| FactKey::ReadUpto(group.clone(), id.clone())).collect();
    let is_history_open = has_open_history(view, group)?;

    let mut all = vec![Readers::default(); messages.len()];
    for ((id, joined), mark) in members.into_iter().zip(view.store.facts_of(&keys)?) {
        let Ok(user) = group.key.sibling(&id) else { continue };

        // `access` has the user's joins and leaves. It is read only for a message from before the user's
        // join, or from before the group was last dismissed. The user was a member at the time of any later
        // one.
        let is_before_join = |message: &Item| message.at() < joined.max(dismissed_at);
        let needs_access = messages.iter().any(|message| is_before_join(message));
        let stored_access = if needs_access { Some(access(view, group, &id)?) } else { None };
        let reader = view.reader(&user)?;

        for (item, readers) in messages.iter().zip(&mut all) {
            if item.message().is_none_or(|message| message.from == user) {
                continue;
            }

            let read_at = read_at(item, mark.as_ref());
            // The open history applies only to a member who has read the message. For an imported one,
            // `read_at` is always set, and so does not prove that.
            let open = is_history_open && read_at.is_some() && !item.is_imported();
            let access = match &stored_access {
                Some(access) if is_before_join(item) => Some(Access { open, ..access.clone() }),
                _ => None,
            };
            // With `None`, `sees` does not check the times of membership.
            if reader.within(access.as_ref()).sees(item) {
                readers.total += 1;
                readers.users.extend(read_at.map(|at| (id.clone(), at)));
            }
        }
    }
    Ok(Some(all))
}

/// The newest message that the [peer](super::Appearance::peer) of `reader` has read. `None` in a group
/// without a peer.
pub(super) fn read_by_peer(
    view: View<'_>,
    group: &GroupKey,
    reader: Reader<'_>,
) -> Result<Option<MessageId>> {
    if subject(view, group)?.is_none() {
        return Ok(None);
    }
    let Some(peer) = only_other_member(view, group, reader.user())? else { return Ok(None) };
    let mark = view.store.fact(&FactKey::ReadUpto(group.clone(), peer))?;
    let Some(FactValue::Vector(read)) = mark.and_then(|fact| fact.value) else { return Ok(None) };

    let mut scan = Rows::new(view, group.conversation(), reader.ids(), ScanOrder::Descending);
    let mut unread_rows = 0;
    while unread_rows < MAX_UNREAD_ROWS
        && let Some(rows) = scan.next()?
    {
        if let Some((_, row)) = rows.iter().find(|(_, row)| read.covers(row.item) && is_shown(reader, row)) {
            return Ok(Some(row.message));
        }
        unread_rows += rows.len();
    }
    Ok(None)
}

/// The time of a member's read mark, if it covers this message. An imported message counts as read when it
/// was sent.
fn read_at(message: &Item, mark: Option<&Fact>) -> Option<Timestamp> {
    if message.is_imported() {
        return Some(message.at());
    }
    match mark {
        Some(Fact { at, value: Some(FactValue::Vector(read)) }) if read.covers(message.id) => Some(*at),
        _ => None,
    }
}
