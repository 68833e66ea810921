//! Tools to run this program as a child process: its path, arguments and a temporary directory.

use anyhow::{Context as _, anyhow};
use std::{
    ffi::OsString,
    fs::{self, DirBuilder},
    mem::{self, ManuallyDrop},
    os::unix::fs::DirBuilderExt as _,
    path::{Path, PathBuf},
    process,
};

/// A directory that is deleted when this value is dropped.
#[derive(Debug)]
pub struct TempDir(PathBuf);

impl TempDir {
    /// Creates a directory in `parent` that only this user can read. Its name contains `purpose`.
    pub fn new_in(parent: &Path, purpose: &str) -> anyhow::Result<Self> {
        let path = parent.join(format!("hongyan-{purpose}-{}-{}", process::id(), random_hex()?));
        fs::create_dir_all(parent).with_context(|| format!("cannot create {}", parent.display()))?;
        DirBuilder::new()
            .mode(0o700)
            .create(&path)
            .with_context(|| format!("cannot create {}", path.display()))?;
        Ok(Self(fs::canonicalize(&path)?))
    }

    /// Path of the directory.
    pub fn path(&self) -> &Path {
        &self.0
    }

    /// Keeps the directory and returns its path.
    pub fn keep(self) -> PathBuf {
        mem::take(&mut ManuallyDrop::new(self).0)
    }
}

impl Drop for TempDir {
    fn drop(&mut self) {
        if let Err(error) = fs::remove_dir_all(&self.0) {
            eprintln!("hongyan: cannot delete {}: {error}", self.0.display());
        }
    }
}

/// Eight random hexadecimal digits.
pub fn random_hex() -> anyhow::Result<String> {
    let mut bytes = [0_u8; 4];
    getrandom::fill(&mut bytes).map_err(|e| anyhow!("cannot get random bytes: {e}"))?;
    Ok(format!("{:08x}", u32::from_be_bytes(bytes)))
}

/// The path of this program.
pub fn executable() -> anyhow::Result<PathBuf> {
    std::env::current_exe().context("cannot find the path of this program")
}

/// Names of all `HONGYAN_` variables. A child must not inherit them, because it gets all settings as
/// arguments or in a file.
pub fn hongyan_variables() -> impl Iterator<Item = OsString> {
    let names = std::env::vars_os().map(|(name, _)| name);
    names.filter(|name| name.to_string_lossy().starts_with("HONGYAN_"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_is_deleted_with_its_content() {
        let parent = tempfile::tempdir().unwrap();
        let directory = TempDir::new_in(parent.path(), "test").unwrap();
        fs::write(directory.path().join("x"), "y").unwrap();
        drop(directory);
        assert_eq!(fs::read_dir(parent.path()).unwrap().count(), 0);
        let kept = TempDir::new_in(parent.path(), "test").unwrap().keep();
        assert!(kept.is_dir());
    }
}
