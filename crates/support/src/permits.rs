//! Limits the concurrent work of each user or address, so that one of them cannot occupy a shared resource.

use parking_lot::Mutex;
use std::{
    collections::HashMap,
    hash::Hash,
    sync::{Arc, Weak},
};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// A semaphore with `EACH` permits for every key. With one permit, it is a lock per key.
#[derive(Debug)]
pub struct Permits<K, const EACH: usize>(Mutex<HashMap<K, Weak<Semaphore>>>);

impl<K, const EACH: usize> Default for Permits<K, EACH> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<K: Eq + Hash, const EACH: usize> Permits<K, EACH> {
    /// Waits for a permit of this key. Callers get theirs in the order of their calls.
    pub async fn acquire(&self, key: K) -> OwnedSemaphorePermit {
        self.acquire_many(key, 1).await
    }

    /// Waits for `count` permits of this key.
    pub async fn acquire_many(&self, key: K, count: u32) -> OwnedSemaphorePermit {
        self.semaphore(key).acquire_many_owned(count).await.expect("the semaphore is never closed")
    }

    /// A permit of this key, if one is free.
    pub fn try_acquire(&self, key: K) -> Option<OwnedSemaphorePermit> {
        self.semaphore(key).try_acquire_owned().ok()
    }

    fn semaphore(&self, key: K) -> Arc<Semaphore> {
        let mut all = self.0.lock();
        if let Some(semaphore) = all.get(&key).and_then(Weak::upgrade) {
            return semaphore;
        }
        // Unused keys are removed before the map grows.
        if all.len() == all.capacity() {
            all.retain(|_, semaphore| semaphore.strong_count() > 0);
        }
        let semaphore = Arc::new(Semaphore::new(EACH));
        all.insert(key, Arc::downgrade(&semaphore));
        semaphore
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{
        pin::pin,
        task::{Context, Poll, Waker},
    };

    fn at_once(permits: &Permits<u32, 2>, key: u32) -> Option<OwnedSemaphorePermit> {
        match pin!(permits.acquire(key)).poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(permit) => Some(permit),
            Poll::Pending => None,
        }
    }

    #[test]
    fn a_key_waits_only_for_its_own_permits_and_unused_keys_are_forgotten() {
        let permits = Permits::default();
        let held = [at_once(&permits, 0).unwrap(), at_once(&permits, 0).unwrap()];
        for other in 1..10_000 {
            assert!(at_once(&permits, other).is_some());
        }
        assert!(permits.0.lock().len() < 100);
        assert!(at_once(&permits, 0).is_none() && permits.try_acquire(0).is_none());
        drop(held);
        assert!(at_once(&permits, 0).is_some());
    }
}
