//! Reads when a group was dismissed, that is, ended.
//!
//! The fact [`GroupSetting::Dismissed`] has the time of the last dismissal. [Final
//! dismissals](crate::log::dismissal) also end the memberships that the dismissing node did not know, and are
//! kept in records.

use super::{View, records};
use crate::{
    log::{
        Fact, FactKey, GroupKey, GroupSetting, Table,
        dismissal::{self, Dismissals},
    },
    model::Kind,
    store::Result,
};

/// All dismissals of a group that have an effect.
pub fn dismissals(view: View<'_>, group: &GroupKey) -> Result<Dismissals> {
    let last = view.store.fact(&FactKey::Group(GroupSetting::Dismissed, group.clone()))?;
    match last {
        Some(last) => up_to(view, group, &last),
        None => Ok(Dismissals::default()),
    }
}

/// The dismissals of a group whose fact [`GroupSetting::Dismissed`] is `last`.
pub(super) fn up_to(view: View<'_>, group: &GroupKey, last: &Fact) -> Result<Dismissals> {
    let records = final_dismissals(view, group)?;
    let mut finals: Vec<_> = records.iter().flat_map(|(_, record)| dismissal::times(record)).collect();
    finals.sort_unstable();
    Ok(Dismissals { last: last.at, finals })
}

/// The records of a group's final dismissals.
pub(crate) fn final_dismissals(view: View<'_>, group: &GroupKey) -> Result<Vec<(FactKey, Fact)>> {
    if group.kind != Kind::Group {
        return Ok(Vec::new());
    }
    let key = |node| FactKey::Record(Table::FINAL_DISMISSALS, group.key.clone(), node);
    let records = records::facts(view, Table::FINAL_DISMISSALS, &group.key, "")?;
    Ok(records.into_iter().map(|(node, record)| (key(node), record)).collect())
}
