//! Counts bytes towards the quotas while they arrive, before their file has a record: bodies of requests, and blocks.
//!
//! Invariant: a claim grows, and becomes a file, only under the lock of the index, so concurrent uploads cannot pass the same check.

use super::{Files, Result, policy::Sender};
use hongyan_core::model::UserKey;
use parking_lot::Mutex;
use std::{collections::HashMap, hash::Hash, sync::Arc};

#[derive(Default)]
struct Totals {
    owners: HashMap<UserKey, u64>,
    apps: HashMap<String, u64>,
}

/// All claims on this node.
#[derive(Clone, Default)]
pub(super) struct Claims(Arc<Mutex<Totals>>);

impl Claims {
    /// The bytes that an owner has claimed, and those of its whole app.
    pub fn of(&self, owner: &UserKey) -> (u64, u64) {
        let totals = self.0.lock();
        (totals.owners.get(owner).copied().unwrap_or(0), totals.apps.get(owner.app()).copied().unwrap_or(0))
    }
}

/// Bytes that count towards the quotas of an owner until this is dropped.
pub(super) struct Claim {
    claims: Claims,
    owner: UserKey,
    pub sender: Sender,
    bytes: u64,
}

impl Claim {
    /// Takes over another claim of the same owner.
    pub fn absorb(&mut self, mut other: Self) {
        self.bytes += std::mem::take(&mut other.bytes);
    }

    fn set(&mut self, bytes: u64) {
        let mut totals = self.claims.0.lock();
        replace(&mut totals.owners, self.owner.clone(), self.bytes, bytes);
        replace(&mut totals.apps, self.owner.app().to_owned(), self.bytes, bytes);
        self.bytes = bytes;
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        self.set(0);
    }
}

/// Replaces one share of a total.
fn replace<K: Eq + Hash>(totals: &mut HashMap<K, u64>, key: K, old: u64, new: u64) {
    let total = totals.remove(&key).unwrap_or(0) - old + new;
    if total > 0 {
        totals.insert(key, total);
    }
}

impl Files {
    /// A claim without bytes.
    pub(super) fn claim(&self, owner: &UserKey, sender: Sender) -> Claim {
        Claim { claims: self.index.lock().claims.clone(), owner: owner.clone(), sender, bytes: 0 }
    }

    /// Extends a claim to a file of `size` bytes, if the limits allow it.
    pub(super) fn extend_claim(&self, claim: &mut Claim, size: u64) -> Result<()> {
        self.check_size(size)?;
        if size > claim.bytes {
            let policy = self.upload_policy(&claim.owner, claim.sender);
            let index = self.index.lock();
            index.check(&self.limits(&policy), &claim.owner, size - claim.bytes)?;
            claim.set(size);
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bytes_count_for_their_owner_and_app_until_their_claim_is_dropped() {
        let claims = Claims::default();
        let [ann, bo] = ["ann", "bo"].map(|id| UserKey::new("app", id).unwrap());
        let claim = |owner: &UserKey, bytes| {
            let mut claim =
                Claim { claims: claims.clone(), owner: owner.clone(), sender: Sender::Client, bytes: 0 };
            claim.set(bytes);
            claim
        };
        let (mut first, other) = (claim(&ann, 10), claim(&bo, 100));
        first.absorb(claim(&ann, 5));
        assert_eq!(claims.of(&ann), (15, 115));
        drop(first);
        assert_eq!(claims.of(&ann), (0, 100));
        drop(other);
        assert!(claims.0.lock().apps.is_empty());
    }
}
