//! The counts of an app's usage. Tallies can be added in any order, and a user who is in several counts once.

use base64::{Engine as _, engine::general_purpose::STANDARD};
use datasketches::{
    hash::value::raw_bytes,
    hll::{HllSketch, HllType, HllUnion},
};
use hongyan_core::model::UserKey;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error as _};

/// A sketch has 2^14 registers: 8 KiB when stored, and a standard error of 0.8 %. Up to 1,536 users, it
/// stores four bytes of each user's hash instead, and its estimate is exact unless two of those are equal.
const LG_REGISTERS: u8 = 14;

/// A set of users that knows only its size: a `HyperLogLog` sketch. It is stored in the binary format of Apache
/// `DataSketches`, as Base64.
#[derive(Clone)]
pub(super) struct Users(HllUnion);

impl Users {
    pub fn insert(&mut self, user: &UserKey) {
        // The hash is part of the stored format, so it must not depend on how Rust hashes a string.
        self.0.update_value(raw_bytes::from_str(user.as_str()));
    }

    fn add(&mut self, other: &Self) {
        self.0.update(&other.0.to_sketch(HllType::Hll8));
    }

    fn count(&self) -> u64 {
        // Unlike `estimate`, this does not depend on the order in which users and sketches were added.
        self.0.composite_estimate().round() as u64
    }
}

impl Default for Users {
    fn default() -> Self {
        Self(HllUnion::new(LG_REGISTERS).expect("the number of registers is in the valid range"))
    }
}

impl Serialize for Users {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&STANDARD.encode(self.0.serialize(HllType::Hll4)))
    }
}

impl<'de> Deserialize<'de> for Users {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let bytes = STANDARD.decode(String::deserialize(deserializer)?).map_err(D::Error::custom)?;
        let mut users = Self::default();
        users.0.update(&HllSketch::deserialize(&bytes).map_err(D::Error::custom)?);
        Ok(users)
    }
}

/// The value of a record. The order of the fields is part of the wire format between nodes.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Tally {
    pub messages: u64,
    pub active_users: Users,
    pub new_users: Users,
    pub file_bytes: u64,
    pub call_minutes: u64,
}

impl Tally {
    pub fn add(&mut self, other: &Self) {
        self.messages = self.messages.saturating_add(other.messages);
        self.active_users.add(&other.active_users);
        self.new_users.add(&other.new_users);
        self.file_bytes = self.file_bytes.saturating_add(other.file_bytes);
        self.call_minutes = self.call_minutes.saturating_add(other.call_minutes);
    }

    pub fn figures(&self) -> Figures {
        Figures {
            messages: self.messages,
            active_users: self.active_users.count(),
            new_users: self.new_users.count(),
            file_bytes: self.file_bytes,
            call_minutes: self.call_minutes,
        }
    }
}

/// The usage of an app on a day or in a period. `docs/usage.md` defines each figure.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Figures {
    /// The messages that were sent.
    pub messages: u64,
    /// The users who had a session.
    pub active_users: u64,
    /// The users who were registered.
    pub new_users: u64,
    /// The size of the files that were uploaded.
    pub file_bytes: u64,
    /// The length of the calls that ended, each rounded up to whole minutes.
    pub call_minutes: u64,
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::ops::Range;

    /// The record of a node at which the users with these numbers were active and new.
    fn record(numbers: Range<u32>) -> String {
        let mut tally = Tally::default();
        for number in numbers {
            let user = UserKey::new("shop", &format!("user-{number}")).unwrap();
            tally.active_users.insert(&user);
            tally.new_users.insert(&user);
        }
        serde_json::to_string(&tally).unwrap()
    }

    fn active_users(records: [&str; 2]) -> u64 {
        let mut sum = Tally::default();
        for record in records {
            sum.add(&serde_json::from_str(record).unwrap());
        }
        sum.figures().active_users
    }

    #[test]
    fn a_small_app_has_exact_figures() {
        for users in [0, 1, 7, 8, 100, 1_000, 1_500] {
            let records = [record(0..users * 2 / 3), record(users / 3..users)];
            assert_eq!(active_users([&records[0], &records[1]]), u64::from(users));
        }
    }

    #[test]
    fn a_large_app_has_the_same_estimate_in_any_order_and_a_bounded_record() {
        let east = record(0..60_000);
        let west = record(40_000..100_000);
        let estimate = active_users([&east, &west]);

        assert!(estimate.abs_diff(100_000) < 2_000, "{estimate}");
        assert_eq!(active_users([&west, &east]), estimate);
        assert!(east.len() < 23_000, "{}", east.len());
    }
}
