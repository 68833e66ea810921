//! The value of the fact that a group was dismissed.
//!
//! A *final* dismissal ends all earlier memberships, also those that its author did not know. A later dismissal
//! replaces the fact, so the value lists the times of the earlier final ones.

use super::{Fact, FactValue};
use crate::model::Timestamp;
use serde::{Deserialize, Serialize};

/// The feature level that a final dismissal needs.
pub const LEVEL: u32 = 4;
/// Earlier dismissals that a value lists. The memberships that older ones have ended have long got their leaves.
const MAX_EARLIER: usize = 100;

#[derive(Default, Serialize, Deserialize)]
struct Value {
    is_final: bool,
    earlier: Vec<Timestamp>,
}

/// The value of a dismissal that replaces the fact `previous`.
#[must_use]
pub fn value(previous: Option<&Fact>, is_final: bool, now: Timestamp) -> FactValue {
    let mut earlier = previous.map(final_times).unwrap_or_default();
    if earlier.is_empty() && !is_final {
        return FactValue::Time(now);
    }
    earlier.drain(..earlier.len().saturating_sub(MAX_EARLIER));
    FactValue::Text(serde_json::json!(Value { is_final, earlier }).to_string().into())
}

/// The times of the final dismissals that a fact records, oldest first.
#[must_use]
pub fn final_times(fact: &Fact) -> Vec<Timestamp> {
    let value: Value = fact.text().and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default();
    value.earlier.into_iter().chain(value.is_final.then_some(fact.at)).collect()
}
