//! Records that a repair may have dropped items. The store's version vector still covers them. A marker file
//! therefore records the loss.

use crate::{Embedded, error::io_error};
use hongyan_core::{
    log::{ItemId, Vector},
    store::{Result, Seq, Store as _},
};
use hongyan_support::{data_directory::StoreDirectory, disk};
use std::{fs, io, path::Path};

/// The marker of a loss. It contains a position of the log: all lost items were before it.
pub(crate) const INCOMPLETE: &str = StoreDirectory::INCOMPLETE;
/// The name of the marker after [`accept_loss`].
pub(crate) const ACCEPTED: &str = StoreDirectory::ACCEPTED_LOSS;
/// Limits of the page of intact items that is read after the loss.
const PAGE_ITEMS: usize = 4_096;
const PAGE_BYTES: usize = 16 << 20;

/// Whether the store in `path` may lack items, and no operator has accepted that.
#[must_use]
pub fn is_incomplete(path: &Path) -> bool {
    path.join(INCOMPLETE).exists()
}

/// Whether the store in `path` may lack items.
#[must_use]
pub fn has_lost_items(path: &Path) -> bool {
    is_incomplete(path) || path.join(ACCEPTED).exists()
}

/// Ends [`is_incomplete`], and returns whether it was true. A node may be using the store.
pub fn accept_loss(path: &Path) -> Result<bool> {
    match fs::rename(path.join(INCOMPLETE), path.join(ACCEPTED)) {
        Ok(()) => Ok(true),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(io_error(path)(error)),
    }
}

/// Records that items before this position may be lost.
pub(crate) fn record(path: &Path, before: Seq) -> Result<()> {
    let before = before.max(lost_before(path).unwrap_or_default());
    disk::replace(&path.join(INCOMPLETE), format!("{before}\n").as_bytes()).map_err(io_error(path))
}

/// The position that [`record`] has stored. `None` if the store is not incomplete. `Seq::MAX` if the position
/// is unknown, so that any item may be lost.
fn lost_before(path: &Path) -> Option<Seq> {
    if !is_incomplete(path) {
        return None;
    }
    let text = fs::read_to_string(path.join(INCOMPLETE)).unwrap_or_default();
    let position = text.strip_suffix('\n').and_then(|line| line.parse().ok());
    Some(position.unwrap_or(Seq::MAX))
}

impl Embedded {
    /// A version vector that covers all items that repairs may have dropped, and few later ones. Empty unless
    /// the store [is incomplete](is_incomplete).
    #[must_use]
    pub fn doubtful(&self) -> Vector {
        let Some(before) = lost_before(&self.path) else { return Vector::new() };
        self.vector_before(before).unwrap_or_else(|_| self.state.read().vector.clone())
    }

    /// A version vector that covers all items before the position `seq`, and few later ones.
    fn vector_before(&self, seq: Seq) -> Result<Vector> {
        let state = self.state()?;
        if seq > state.seq {
            return Ok(state.vector);
        }

        // Start from a vector that covers too much: that of a later checkpoint, or of the whole log.
        let next = self.checkpoint(seq + self.indexer.checkpoint_every)?;
        let later = if next.seq >= seq { next.vector } else { state.vector };

        // Each series ends before its first item from `seq` on.
        let intact = self.log(seq.saturating_sub(1), state.seq, PAGE_ITEMS, PAGE_BYTES)?;
        let mut vector = Vector::new();
        for ItemId { series, mut number } in later.items() {
            if let Some((_, first)) = intact.iter().find(|(_, item)| item.id.series == series) {
                number = number.min(first.id.number.saturating_sub(1));
            }
            vector.add(ItemId { series, number });
        }
        Ok(vector)
    }
}
