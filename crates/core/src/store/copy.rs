//! Copies the log of one store to another.

use super::{Batch, Result, Store};
use crate::model::Timestamp;

/// Items that are copied at a time, and their maximum size in bytes.
const ITEMS: usize = 1_000;
const BYTES: usize = 8 << 20;

/// Appends everything that `from` contains and `to` lacks. Can be repeated after an error, and if `to`
/// already contains something.
///
/// * `now`: the time.
/// * `progress`: gets the number of items that have been read.
pub fn copy(from: &dyn Store, to: &dyn Store, now: Timestamp, mut progress: impl FnMut(u64)) -> Result<()> {
    let end = from.state()?;
    let mut after = 0;
    loop {
        let page = from.log(after, end.seq, ITEMS, BYTES)?;
        let Some((last, _)) = page.last() else { break };
        after = *last;
        let at = from.checkpoint(after)?.at;
        let items = page.into_iter().map(|(_, item)| item).collect();
        append(to, &Batch { at, horizon: end.latest, items, ..Batch::default() })?;
        progress(after);
    }

    // A last batch without items takes over the state of `from`, so that the items that `from` has deleted
    // count as stored.
    append(
        to,
        &Batch { at: now, skipped: end.vector, complete: end.complete, nodes: end.nodes, ..Batch::default() },
    )
}

/// Several calls may be needed if other nodes write to the store, too.
fn append(to: &dyn Store, batch: &Batch) -> Result<()> {
    while !to.append(batch)?.done {}
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        model::Kind,
        store::{
            Indexer, MemoryStore,
            conformance::{Author, user},
        },
    };
    use std::sync::Arc;

    #[test]
    fn a_copy_has_the_same_log_and_index() {
        let indexer = Indexer { checkpoint_every: 16, ..Indexer::default() };
        let (from, to) = (MemoryStore::new(indexer), MemoryStore::new(indexer));
        let mut east = Author::new(1);
        let mut write = |store: &MemoryStore, count: u64, at: u64| {
            let items: Vec<_> =
                (0..count).map(|i| east.message("ann", Kind::Group, "club", at + i, "hi")).collect();
            let recall = east.recall(&items[0], at + count);
            let name = east.membership("bo", "club", at, true);
            let items = items.into_iter().chain([recall, name]).collect();
            let batch = Batch { at: Timestamp::from_millis(at), items, complete: true, ..Batch::default() };
            store.append(&batch).unwrap();
        };
        (0..30).for_each(|round| write(&from, 50, 1_000 + round * 100_000));
        while from.trim(Timestamp::from_millis(300_000), 100).unwrap() {}
        let log = |store: &MemoryStore| {
            let items = store.log(0, u64::MAX, usize::MAX, usize::MAX).unwrap();
            items.into_iter().map(|(_, item)| item).collect::<Vec<Arc<_>>>()
        };
        copy(&from, &to, Timestamp::from_millis(9_000_000), |_| ()).unwrap();
        assert_eq!(log(&to), log(&from));
        let (before, after) = (from.state().unwrap(), to.state().unwrap());
        assert!(after.vector == before.vector && after.complete);
        assert_eq!(to.groups(&user("bo"), 9).unwrap(), from.groups(&user("bo"), 9).unwrap());

        // The second copy adds only what is new.
        write(&from, 50, 8_000_000);
        copy(&from, &to, Timestamp::from_millis(9_000_000), |_| ()).unwrap();
        assert_eq!(log(&to), log(&from));
    }
}
