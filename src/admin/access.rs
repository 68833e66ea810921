//! Proof that a request to the admin server comes from somebody who can read the data directory.
//!
//! Monitoring systems can reach the admin address, so routes that change something need more. A
//! running node writes its admin address and a random token to a private file in its data directory, where
//! commands find them.

use axum::http::HeaderMap;
use hongyan_support::data_directory::DataDirectory;
use serde::{Deserialize, Serialize};
use std::{
    fs::{self, DirBuilder, OpenOptions},
    io::{self, Write as _},
    net::SocketAddr,
    os::unix::fs::{DirBuilderExt as _, MetadataExt as _, OpenOptionsExt as _},
    path::{Path, PathBuf},
};
use subtle::ConstantTimeEq as _;

/// The header with the token.
pub const HEADER: &str = "hongyan-admin-token";
/// The header with the name under which the audit log records a command, percent-encoded.
pub const OPERATOR: &str = "hongyan-operator";

/// How to reach the node that uses a data directory.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Access {
    /// Its admin address.
    pub address: SocketAddr,
    /// Valid until the node stops. Must not be logged.
    pub token: String,
    /// The inode of the data directory. A copy of the directory has another one, so its file is ignored and
    /// does not lead to the node of the original.
    directory: u64,
}

impl Access {
    /// The access to the node with the data directory `data`. `None` if no node has written one. After a
    /// crash, the file remains, and names a node that no longer runs.
    pub fn read(data: &Path) -> io::Result<Option<Self>> {
        let bytes = match fs::read(DataDirectory::new(data).admin_access()) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            read => read?,
        };
        let directory = fs::metadata(data)?.ino();
        Ok(serde_json::from_slice::<Self>(&bytes).ok().filter(|access| access.directory == directory))
    }
}

/// The file of a running node. Dropping it removes the file.
pub struct AccessFile {
    data: PathBuf,
    access: Access,
}

impl AccessFile {
    /// Writes the file with a new token. Creates the data directory if it does not exist.
    pub fn write(data: &Path, address: SocketAddr) -> io::Result<Self> {
        let mut random = [0_u8; 16];
        getrandom::fill(&mut random).map_err(io::Error::other)?;

        DirBuilder::new().recursive(true).mode(0o700).create(data)?;
        let token = format!("{:032x}", u128::from_be_bytes(random));
        let access = Access { address, token, directory: fs::metadata(data)?.ino() };

        let path = DataDirectory::new(data).admin_access();
        // A crash leaves the file behind.
        let _ = fs::remove_file(&path);
        let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?;
        file.write_all(&serde_json::to_vec(&access)?)?;
        Ok(Self { data: data.into(), access })
    }

    /// Whether a request has the token.
    #[must_use]
    pub(crate) fn admits(&self, headers: &HeaderMap) -> bool {
        headers.get(HEADER).is_some_and(|token| token.as_bytes().ct_eq(self.access.token.as_bytes()).into())
    }
}

impl Drop for AccessFile {
    fn drop(&mut self) {
        // Another node may have replaced the file with its own.
        if Access::read(&self.data).is_ok_and(|access| access.as_ref() == Some(&self.access)) {
            let _ = fs::remove_file(DataDirectory::new(&self.data).admin_access());
        }
    }
}
