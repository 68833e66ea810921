//! A table of the engine, and the check of its file.

use super::{BadFile, latest, unreadable};
use hongyan_support::{disk, pace::Pace};
use std::{
    io,
    path::{Path, PathBuf},
};

/// A file with sorted rows. It never changes.
#[derive(Clone, Debug)]
pub struct Table {
    pub(crate) id: u64,
    /// Where it is.
    pub path: PathBuf,
    pub(crate) sum: u128,
    pub(super) global_seqno: u64,
}

impl Table {
    /// The directory of its keyspace.
    pub(crate) fn directory(&self) -> &Path {
        self.path.ancestors().nth(2).unwrap_or(&self.path)
    }

    /// Reads the file, and compares it with its checksum. A table that the engine has merged and deleted is
    /// not damaged.
    ///
    /// # Errors
    /// If the work was stopped, or the process lacks memory or file descriptors.
    pub fn verify(&self, pace: &Pace) -> io::Result<Option<BadFile>> {
        let damage = match disk::checksum(&self.path, pace) {
            Ok(sum) if sum == self.sum => return Ok(None),
            Ok(_) => BadFile { file: self.path.clone(), what: "its checksum is wrong".into() },
            Err(error) if disk::is_passing(&error) => return Err(error),
            Err(error) => unreadable(&self.path, &error),
        };
        let is_merged =
            latest(self.directory()).is_ok_and(|manifest| manifest.tables().all(|table| table.id != self.id));
        Ok((!is_merged).then_some(damage))
    }
}
