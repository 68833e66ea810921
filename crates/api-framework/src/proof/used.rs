//! Remembers the proofs that a node has accepted, until they are too old to be accepted again.
//!
//! If an app makes more calls in that time than fit, its oldest proofs are dropped, and proofs as old as those
//! are refused from then on. So the bound shortens the time for which a proof is valid. It never lets one pass
//! twice, and it does not limit the rate of calls.

use super::{MAX_LIFETIME, Proof, refusal};
use crate::error::ApiError;
use hongyan_core::model::Timestamp;
use parking_lot::Mutex;
use std::{
    collections::{BTreeSet, HashMap},
    sync::Arc,
};

/// Proofs that are remembered for one app. Each takes about 35 bytes.
const MAX_PER_APP: usize = 500_000;

/// The used proofs of all apps. Only apps with a valid proof get an entry.
#[derive(Default)]
pub(crate) struct UsedProofs(Mutex<HashMap<Arc<str>, OfApp>>);

impl UsedProofs {
    /// Records a valid proof. Fails if it may have been used before.
    pub fn record(&self, app: &Arc<str>, proof: &Proof<'_>, now: Timestamp) -> Result<(), ApiError> {
        let mac = std::array::from_fn(|i| proof.mac[i]);
        self.0.lock().entry(app.clone()).or_default().record((proof.validity.time, mac), now, MAX_PER_APP)
    }
}

/// The time of a proof, and the beginning of its MAC.
type Used = (Timestamp, [u8; 8]);

#[derive(Default)]
struct OfApp {
    used: BTreeSet<Used>,
    /// The newest proof that was dropped for lack of room.
    dropped: Option<Used>,
}

impl OfApp {
    fn record(&mut self, proof: Used, now: Timestamp, capacity: usize) -> Result<(), ApiError> {
        // The age of a proof is checked in whole milliseconds.
        let is_expired = |(time, _): &Used| {
            u128::from(now.millis().saturating_sub(time.millis())) > MAX_LIFETIME.as_millis()
        };
        while self.used.first().is_some_and(is_expired) {
            self.used.pop_first();
        }

        if self.dropped.is_some_and(|dropped| proof <= dropped) {
            return Err(refusal(
                "is too old for an app that makes so many calls. Check the back end's clock",
            ));
        }
        if !self.used.insert(proof) {
            return Err(refusal("was used before. Make a new one for each request"));
        }
        if self.used.len() > capacity {
            self.dropped = self.used.pop_first();
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn proof(millis: u64) -> Used {
        (Timestamp::from_millis(millis), [0; 8])
    }

    #[test]
    fn a_full_list_accepts_new_proofs_and_none_twice() {
        let mut app = OfApp::default();
        let now = Timestamp::from_millis(10);
        for millis in 1..=10 {
            assert_eq!(app.record(proof(millis), now, 3), Ok(()));
        }
        assert_eq!(app.used.len(), 3);
        for millis in 1..=10 {
            assert!(app.record(proof(millis), now, 3).is_err(), "{millis}");
        }
    }

    #[test]
    fn a_proof_is_remembered_for_as_long_as_it_is_valid() {
        let mut app = OfApp::default();
        app.record(proof(1), Timestamp::ZERO, 3).unwrap();
        assert!(app.record(proof(1), Timestamp::from_millis(300_001), 3).is_err());

        app.record(proof(300_002), Timestamp::from_millis(300_002), 3).unwrap();
        assert_eq!(app.used.len(), 1);
    }
}
