//! Seals full memtables while the engine's thread is busy, so that this thread does not deadlock.
//!
//! *Sealing* replaces a memtable with an empty one, after which the engine's background thread writes it to
//! disk. Usually, that thread also seals it.
//!
//! In fjall 3.1, every commit sends that thread a request for each full memtable. The queue has room for
//! 1,000. If a long merge lets it fill up, the thread later waits for room in its own queue, and no table is
//! written again (fjall-rs/fjall#323). A sealed memtable causes no requests. The engine halts commits while a
//! keyspace has four of them, so the fourth is sealed as late as possible.

use fjall::{AbstractTree as _, Keyspace};

/// Requests after which the engine's thread counts as busy.
const BUSY_REQUESTS: usize = 50;
/// Requests after which a full memtable is always sealed, even if that halts commits.
const MAX_REQUESTS: usize = 700;
/// Sealed memtables of a keyspace with which commits continue.
const MAX_SEALED: usize = 3;

/// Counts the requests that can be in the queue.
#[derive(Debug, Default)]
pub(crate) struct Rotation {
    requests: usize,
}

impl Rotation {
    /// Call this after each commit, with all keyspaces and the size at which their memtables are full.
    pub(crate) fn after_commit<'a>(
        &mut self,
        keyspaces: impl Iterator<Item = (&'a Keyspace, u64)>,
    ) -> fjall::Result<()> {
        let mut is_idle = true;
        for (keyspace, limit) in keyspaces {
            let is_full = keyspace.tree.active_memtable().size() > limit;
            let sealed = keyspace.sealed_memtable_count();
            is_idle &= !is_full && sealed == 0;
            if is_full {
                self.requests += 1;
                if self.must_seal(sealed) {
                    keyspace.rotate_memtable()?;
                }
            }
        }
        // If no memtable is full or sealed, the queue has drained: the request to write a sealed memtable is
        // behind all requests to seal it.
        if is_idle {
            self.requests = 0;
        }
        Ok(())
    }

    /// Whether to seal the full memtable of a keyspace that has this many `sealed` ones.
    const fn must_seal(&self, sealed: usize) -> bool {
        self.requests > MAX_REQUESTS || (self.requests > BUSY_REQUESTS && sealed < MAX_SEALED)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use fjall::{Database, KeyspaceCreateOptions};

    #[test]
    fn the_queue_of_a_thread_that_does_nothing_never_fills_up() {
        let directory = tempfile::tempdir().unwrap();
        let db = Database::builder(directory.path()).worker_threads_unchecked(0).open().unwrap();
        let keyspace = db.keyspace("rows", || KeyspaceCreateOptions::default().max_memtable_size(1)).unwrap();
        let (mut rotation, mut sealed_at) = (Rotation::default(), Vec::new());
        // With a fourth sealed memtable, a further commit would wait for the thread.
        for commit in 1..1_000_usize {
            keyspace.insert(commit.to_be_bytes(), "row").unwrap();
            rotation.after_commit([(&keyspace, 1)].into_iter()).unwrap();
            sealed_at.resize(keyspace.sealed_memtable_count(), commit);
            if sealed_at.len() > MAX_SEALED {
                break;
            }
        }
        assert_eq!(sealed_at, [51, 52, 53, 701]);
    }
}
