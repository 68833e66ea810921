//! Lets the changes of a user or group on this node run one at a time.

use crate::Hub;
use hongyan_core::model::{UserId, UserKey};
use std::collections::BTreeSet;
use tokio::sync::{Mutex, MutexGuard};

/// The number of locks. Users and groups share them by a hash.
const LOCKS: usize = 1_024;

pub(super) struct Locks(Vec<Mutex<()>>);

impl Default for Locks {
    fn default() -> Self {
        Self((0..LOCKS).map(|_| Mutex::default()).collect())
    }
}

impl Hub {
    /// Locks these users or groups against other changes on this node, until the guards are dropped.
    pub(crate) async fn lock<'a>(
        &self,
        keys: impl IntoIterator<Item = &'a UserKey>,
    ) -> Vec<MutexGuard<'_, ()>> {
        // All callers take their locks in the same order, so none waits for another in a circle.
        let numbers: BTreeSet<_> =
            keys.into_iter().map(|key| UserId::of(key).short() as usize % LOCKS).collect();
        let mut guards = Vec::new();
        for number in numbers {
            guards.push(self.inner.observers.contacts.locks.0[number].lock().await);
        }
        guards
    }
}
