//! Final dismissals.
//!
//! A *final* dismissal also counts as a leave of everybody who was a member at its time. So it ends even the
//! memberships that its author had not heard of. Dismissals of groups are final, but not those of discussions
//! and chatrooms.
//!
//! Each dismissal replaces the fact [`GroupSetting::Dismissed`], but the time of a final one has to outlast
//! later dismissals. Its author therefore writes a record before that fact. Each node has its own record, so
//! nodes do not overwrite each other's. The time of the record is that of the node's latest final dismissal.
//! Its value lists the times of the earlier ones.

use super::{Fact, FactKey, FactValue, GroupKey, GroupSetting, Table};
use crate::model::{Kind, NodeId, Timestamp};

/// Maximum number of earlier dismissals that a record lists. Older ones are no longer needed, because leaves
/// have long been written for the memberships that they have ended.
const MAX_EARLIER: usize = 100;

/// The key of a node's record.
#[must_use]
pub fn key(group: &GroupKey, node: NodeId) -> FactKey {
    FactKey::Record(Table::FINAL_DISMISSALS, group.key.clone(), node.to_string().into())
}

/// The value of a record that replaces `previous`. It omits the new dismissal, whose time is that of the new
/// record.
#[must_use]
pub fn value(previous: Option<&Fact>) -> FactValue {
    let mut earlier = previous.map_or_default(times);
    earlier.drain(..earlier.len().saturating_sub(MAX_EARLIER));
    FactValue::Text(serde_json::json!(earlier).to_string().into())
}

/// The times of the dismissals in a record, oldest first.
#[must_use]
pub fn times(record: &Fact) -> Vec<Timestamp> {
    let earlier: Option<Vec<_>> = record.text().and_then(|text| serde_json::from_str(text).ok());
    earlier.into_iter().flatten().chain([record.at]).collect()
}

/// When a group was dismissed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Dismissals {
    /// The time of the fact [`GroupSetting::Dismissed`], or [`Timestamp::ZERO`].
    pub last: Timestamp,
    /// The times of the final dismissals, oldest first.
    pub finals: Vec<Timestamp>,
}

impl Dismissals {
    /// The group whose dismissals a fact records, and these dismissals.
    #[must_use]
    pub fn of_fact(key: &FactKey, fact: &Fact) -> Option<(GroupKey, Self)> {
        match key {
            FactKey::Group(GroupSetting::Dismissed, group) => {
                Some((group.clone(), Self { last: fact.at, finals: Vec::new() }))
            }
            FactKey::Record(Table::FINAL_DISMISSALS, id, _) => Some((
                GroupKey::new(Kind::Group, id.clone()),
                Self { last: Timestamp::ZERO, finals: times(fact) },
            )),
            _ => None,
        }
    }
}
