//! Frees memtables on another thread.
//!
//! When the engine has written a memtable to disk, it drops it while it holds a lock that every commit and
//! read needs. Freeing its rows takes tens of milliseconds. The writer therefore keeps a reference to each
//! memtable until that is the only one left, and then drops it on another thread.

use fjall::{AbstractTree as _, Keyspace};
use lsm_tree::Memtable;
use std::{sync::Arc, thread};

/// The memtables that the engine still uses.
#[derive(Default)]
pub(crate) struct Memtables(Vec<Arc<Memtable>>);

impl Memtables {
    /// Call this after each commit.
    pub(crate) fn after_commit<'a>(&mut self, keyspaces: impl Iterator<Item = &'a Keyspace>) {
        for active in keyspaces.map(|keyspace| keyspace.tree.active_memtable()) {
            if !self.0.iter().any(|known| Arc::ptr_eq(known, &active)) {
                self.0.push(active);
            }
        }
        let retired: Vec<_> = self.0.extract_if(.., |memtable| Arc::strong_count(memtable) == 1).collect();
        if !retired.is_empty() {
            // Without a thread, they are freed here.
            let _ = thread::Builder::new().name("memtables".into()).spawn(move || drop(retired));
        }
    }
}
