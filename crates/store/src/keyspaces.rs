//! The numbers and directories that the engine gives the keyspaces.

use crate::codec::KEYSPACES;
use std::path::{Path, PathBuf};

/// The engine numbers keyspaces in the order of their creation: its own list, `meta`, and then [`KEYSPACES`].
const FIRST_KEYSPACE: usize = 2;

/// The engine's number for the keyspace with this index in [`KEYSPACES`].
pub(crate) const fn number_of(index: usize) -> u64 {
    (FIRST_KEYSPACE + index) as u64
}

/// The index in [`KEYSPACES`] of the keyspace in a directory.
pub(crate) fn index_of(directory: &Path) -> Option<usize> {
    (0..KEYSPACES.len()).find(|index| directory.ends_with(number_of(*index).to_string()))
}

/// The directories of all keyspaces of a store.
pub(crate) fn directories(store: &Path) -> impl Iterator<Item = PathBuf> {
    (0..number_of(KEYSPACES.len())).map(move |number| store.join("keyspaces").join(number.to_string()))
}
