//! Finds the items of one user without reading those of the others. Exports and erasures use this.
//!
//! Two lists name a user's items: the inbox and the authored list.
//!
//! Versions up to 0.5 write no authored lists. [`list_authored`] adds the missing rows, and keeps its
//! progress in a note. Until it has finished, callers have to read the whole log instead.

use super::{Change, Note, Result, Seq, Space, Store, StoreError, Stored, index::authored};
use crate::model::UserId;

/// Items that [`items_of`] loads at once. Each can have more than 100 kB.
const PAGE_ITEMS: usize = crate::small_in_tests(64, 3);
/// A step of [`list_authored`] ends after this many items, or after this many bytes.
const STEP_ITEMS: usize = crate::small_in_tests(4_000, 7);
const STEP_BYTES: usize = 4 << 20;

/// Some items of a user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UserPage {
    /// In the order of the log.
    pub items: Vec<Stored>,
    /// The position after which the next page begins.
    pub end: Seq,
}

/// The next items after the position `after` that a user has written, or that are in the user's inbox. The
/// last page ends at `upto`. The lists have to be [complete](has_complete_lists).
pub fn items_of(store: &dyn Store, user: UserId, after: Seq, upto: Seq) -> Result<UserPage> {
    let mut seqs = Vec::new();
    for list in [user, user.authored()] {
        seqs.extend(store.inbox(list, after, upto, PAGE_ITEMS)?.into_iter().map(|row| row.seq));
    }
    seqs.sort_unstable();
    seqs.truncate(PAGE_ITEMS);

    let end = seqs.get(PAGE_ITEMS - 1).copied().unwrap_or(upto);
    let loaded = store.items(&seqs)?;
    let items = seqs.into_iter().zip(loaded).filter_map(|(seq, item)| Some((seq, item?))).collect();
    Ok(UserPage { items, end })
}

/// The position up to which the authored lists have all rows. [`Seq::MAX`] if they stay complete for good.
fn listed(store: &dyn Store) -> Result<Seq> {
    Ok(store.notes_of(&[Note::authored()])?.pop().flatten().unwrap_or(0))
}

/// Whether [`items_of`] finds all items.
pub fn has_complete_lists(store: &dyn Store) -> Result<bool> {
    Ok(listed(store)? == Seq::MAX)
}

/// Does one step of completing the authored lists. Returns whether there are more. Call it only when no
/// version without these lists can append to the store any more.
pub(super) fn list_authored(store: &dyn Store) -> Result<bool> {
    let listed = listed(store)?;
    if listed == Seq::MAX {
        return Ok(false);
    }

    let end = store.state()?.seq;
    let page = store.log(listed, end, STEP_ITEMS, STEP_BYTES)?;
    let next = page.last().map(|(last, _)| *last).filter(|last| *last < end);

    let mut changes: Vec<_> = page.iter().filter_map(|(seq, item)| authored::row(*seq, item)).collect();
    // `clean` may use the reserve of the disk, which retention needs to free it again.
    if !changes.is_empty() && store.space() != Space::Free {
        return Err(StoreError::Full);
    }
    changes.push(Change::Note(Note::authored(), Some(next.unwrap_or(Seq::MAX))));
    store.clean(&changes)?;
    Ok(next.is_some())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        model::Kind,
        store::{
            Batch, MemoryStore,
            conformance::{Author, user},
        },
    };

    /// Appends messages of Ann to a group as release 0.5 does: without the rows of her authored list.
    fn append_as_old_version(store: &MemoryStore, author: &mut Author, count: u64) {
        let items = (0..count).map(|ms| author.message("ann", Kind::Group, "g", ms, "hi")).collect();
        let end = store.append(&Batch { items, ..Batch::default() }).unwrap().state.seq;
        let list = UserId::of(&user("ann")).authored();
        let removals: Vec<_> = (end - count + 1..=end).map(|seq| Change::InboxDeleted(list, seq)).collect();
        store.clean(&removals).unwrap();
    }

    #[test]
    fn the_items_of_older_versions_are_listed_step_by_step() {
        let (store, mut author) = (MemoryStore::default(), Author::new(1));
        let step = || (list_authored(&store).unwrap(), has_complete_lists(&store).unwrap());

        append_as_old_version(&store, &mut author, 18);
        assert_eq!(
            [step(), step(), step(), step()],
            [(true, false), (true, false), (false, true), (false, true)]
        );

        let rows = store.inbox(UserId::of(&user("ann")).authored(), 0, Seq::MAX, usize::MAX).unwrap();
        assert!(rows.iter().map(|row| row.seq).eq(1..=18));
    }
}
