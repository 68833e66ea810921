//! Whom a node trusts: the roster of its cluster, the cluster's own certificate authority, and invitations.
//!
//! `docs/decisions/joining.md` explains the design. Functions that use files block.

#![expect(clippy::missing_errors_doc, reason = "the variants of `TrustError` describe all failures")]

mod authority;
mod invitation;
mod roster;
mod verifier;

pub use authority::NodeKey;
pub(crate) use authority::public_key;
pub(crate) use invitation::Ticket;
pub use invitation::{Invitation, fuzz_invitation};
pub use roster::{Admitted, Authority, MAX_NAMES, Roster};
pub(crate) use verifier::Verifier;

use hongyan_support::{data_directory::ClusterDirectory, disk};
use parking_lot::{Mutex, RwLock};
use sha2::{Digest as _, Sha256};
use std::{
    fs, io,
    path::{Path, PathBuf},
    sync::Arc,
};

/// Why a roster, a key or an invitation cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum TrustError {
    /// A file cannot be read or written.
    #[error("{}: {}", .0.display(), .1)]
    Io(PathBuf, io::Error),
    /// A key or a certificate cannot be created.
    #[error(transparent)]
    Certificate(#[from] crate::certs::CertsError),
    /// The node that has issued an invitation does not answer.
    #[error("{0}")]
    Unreachable(String),
    /// The text says why, and what to do.
    #[error("{0}")]
    Refused(String),
}

impl From<rcgen::Error> for TrustError {
    fn from(error: rcgen::Error) -> Self {
        Self::Certificate(error.into())
    }
}

type Result<T> = std::result::Result<T, TrustError>;

fn refused(why: impl Into<String>) -> TrustError {
    TrustError::Refused(why.into())
}

fn damaged(path: &Path) -> TrustError {
    refused(format!("{} is damaged. Copy it from a backup of this node", path.display()))
}

/// `None` if the file does not exist.
fn read(path: &Path) -> Result<Option<String>> {
    match fs::read(path) {
        Ok(bytes) => String::from_utf8(bytes).map(Some).map_err(|_| damaged(path)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(TrustError::Io(path.into(), error)),
    }
}

fn write(path: &Path, text: &str) -> Result<()> {
    disk::replace_private(path, text.as_bytes()).map_err(|error| TrustError::Io(path.into(), error))
}

impl Roster {
    /// Reads the roster in a directory. Without a file, it is empty.
    pub fn load(directory: &Path) -> Result<Self> {
        let path = ClusterDirectory::new(directory).roster();
        let Some(text) = read(&path)? else { return Ok(Self::default()) };
        let parts = text.trim_end().rsplit_once('\n');
        let verified = parts.filter(|(json, sum)| hex::encode(Sha256::digest(json)) == *sum);
        verified.and_then(|(json, _)| serde_json::from_str(json).ok()).ok_or_else(|| damaged(&path))
    }

    /// Writes it to a directory.
    pub fn save(&self, directory: &Path) -> Result<()> {
        let json = serde_json::to_string_pretty(self).map_err(|error| refused(error.to_string()))?;
        // The last line of the file is the SHA-256 of the JSON before it.
        let text = format!("{json}\n{}\n", hex::encode(Sha256::digest(&json)));
        write(&ClusterDirectory::new(directory).roster(), &text)
    }
}

/// The roster of a running node, and its directory.
#[derive(Debug)]
pub struct Trust {
    node: String,
    directory: PathBuf,
    roster: RwLock<Arc<Roster>>,
    /// The roster in the file. Locked while files are written.
    saved: Mutex<Arc<Roster>>,
}

impl Trust {
    /// Reads the roster of `node`.
    pub fn load(directory: &Path, node: &str) -> Result<Arc<Self>> {
        let roster = Arc::new(Roster::load(directory)?);
        let saved = Mutex::new(roster.clone());
        Ok(Arc::new(Self { node: node.into(), directory: directory.into(), roster: roster.into(), saved }))
    }

    /// The current roster.
    #[must_use]
    pub fn roster(&self) -> Arc<Roster> {
        self.roster.read().clone()
    }

    /// Changes the roster in memory. After an error, it is unchanged.
    pub(crate) fn change(&self, change: impl FnOnce(&mut Roster) -> Result<()>) -> Result<()> {
        let mut current = self.roster.write();
        let mut roster = Roster::clone(&current);
        change(&mut roster)?;
        if !roster.is_valid() {
            return Err(refused(format!(
                "a name or an address is invalid, or the cluster would have used more than {MAX_NAMES} names"
            )));
        }
        *current = Arc::new(roster);
        Ok(())
    }

    /// Writes the roster, if it has changed.
    pub fn save(&self) -> Result<()> {
        let mut saved = self.saved.lock();
        let roster = self.roster();
        if *saved != roster {
            roster.save(&self.directory)?;
            *saved = roster;
        }
        Ok(())
    }

    /// Writes the roster again if its file is damaged or lost.
    pub fn repair(&self) -> Result<()> {
        let saved = self.saved.lock();
        if !Roster::load(&self.directory).is_ok_and(|found| found == **saved) {
            saved.save(&self.directory)?;
        }
        Ok(())
    }
}
