//! A copy of the store while it is in use.
//!
//! Tables never change, so the copy consists of hard links to them. While the links are created, nothing is appended. The
//! journals are linked first: a batch that the engine moves to a table in the meantime is in both, and never in neither.
//! Journals are then copied, because the engine truncates them when it opens a store.

use crate::{
    Embedded,
    acknowledged::{self, Acknowledged, journal_number},
    append::Writer,
    error::io_error,
    format, manifest, repair,
};
use hongyan_core::store::Result;
use parking_lot::Mutex;
use std::{
    fs::{self, DirBuilder, File},
    io::{self, ErrorKind},
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
};

/// How often linking is repeated because the engine has deleted a file in the meantime.
const ATTEMPTS: usize = 20;
/// Directory for the links if the backup is on another mount.
const LINKS: &str = "backup-links";
/// Concurrent backups would delete each other's links.
static LINKS_IN_USE: Mutex<()> = Mutex::new(());

impl Embedded {
    /// Writes a copy of the store to the new directory `to`. It contains everything that was appended before the call.
    ///
    /// # Errors
    /// If the directory exists, or files cannot be read or written. An incomplete copy is deleted.
    pub fn backup(&self, to: &Path) -> Result<()> {
        create(to)?;
        let result = self.copy(to);
        if result.is_err() {
            let _ = fs::remove_dir_all(to);
        }
        result
    }

    fn copy(&self, to: &Path) -> Result<()> {
        // Device numbers do not tell whether links work: two mounts of one file system, as systemd creates them, have the same one.
        let probe = to.join("version");
        if fs::hard_link(self.path.join("version"), &probe).is_ok() {
            fs::remove_file(&probe).map_err(io_error(&probe))?;
            self.link(to)?;
        } else {
            let _only = LINKS_IN_USE.lock();
            let links = self.path.join(LINKS);
            remove(&links)?;
            create(&links)?;
            let copied = self.link(&links).and_then(|()| copy_all(&links, to));
            remove(&links)?;
            copied?;
        }
        sync_all(to)
    }

    /// Creates the copy on the same mount.
    fn link(&self, to: &Path) -> Result<()> {
        let mut attempt = 1;
        let sealed = loop {
            let writer = self.writer.lock();
            match self.link_files(to, &writer) {
                Err(error) if error.kind() == ErrorKind::NotFound && attempt < ATTEMPTS => {}
                linked => break linked.map_err(io_error(&self.path))?,
            }
            drop(writer);
            attempt += 1;
            remove(to)?;
            create(to)?;
        };
        for journal in sealed {
            let copy = journal.with_extension("copy");
            fs::copy(&journal, &copy)
                .and_then(|_| fs::rename(&copy, &journal))
                .map_err(io_error(&journal))?;
        }
        Ok(())
    }

    /// Links all files, and copies those that change. Returns the linked journals.
    fn link_files(&self, to: &Path, writer: &Writer) -> io::Result<Vec<PathBuf>> {
        let mut journals = Vec::new();
        for file in fs::read_dir(&self.path)? {
            let path = file?.path();
            journals.extend(journal_number(&path).map(|number| (number, path)));
        }
        journals.sort_unstable();
        let Some((newest, active)) = journals.pop() else {
            return Err(io::Error::other("the store has no journal"));
        };
        let mut sealed = Vec::new();
        for (number, path) in journals {
            let link = to.join(format!("{number}.jnl"));
            fs::hard_link(path, &link)?;
            sealed.push(link);
        }
        fs::copy(active, to.join(format!("{newest}.jnl")))?;
        for keyspace in fs::read_dir(self.path.join("keyspaces"))? {
            let keyspace = keyspace?;
            link_keyspace(&keyspace.path(), &to.join("keyspaces").join(keyspace.file_name()))?;
        }
        for name in ["version", format::FILE, repair::LOST, repair::INCOMPLETE] {
            match fs::copy(self.path.join(name), to.join(name)) {
                Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
                _ => {}
            }
        }
        let record = Acknowledged { journal: newest, closed: false, ..writer.record() };
        fs::write(to.join(acknowledged::FILE), acknowledged::content(&record))?;
        Ok(sealed)
    }
}

/// Links the tables of a keyspace that its current manifest lists.
fn link_keyspace(from: &Path, to: &Path) -> io::Result<()> {
    let tables = to.join("tables");
    fs::create_dir_all(&tables)?;
    // The engine replaces `current` after it has written the manifest, and deletes old manifests later.
    let current = fs::read(from.join("current"))?;
    let manifest = manifest::manifest(from).map_err(|bad| io::Error::new(ErrorKind::NotFound, bad.what))?;
    if let Some(name) = manifest.path.file_name() {
        fs::copy(&manifest.path, to.join(name))?;
    }
    for table in manifest.tables() {
        fs::hard_link(&table.path, tables.join(table.id.to_string()))?;
    }
    if fs::read(from.join("current"))? != current {
        return Err(io::Error::new(ErrorKind::NotFound, "the manifest has changed"));
    }
    fs::write(to.join("current"), current)
}

/// Creates a directory that only this user can read. It must not exist.
fn create(path: &Path) -> Result<()> {
    DirBuilder::new().mode(0o700).create(path).map_err(io_error(path))
}

fn remove(path: &Path) -> Result<()> {
    match fs::remove_dir_all(path) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(io_error(path)(error)),
        _ => Ok(()),
    }
}

/// Copies the content of a directory.
fn copy_all(from: &Path, to: &Path) -> Result<()> {
    for entry in fs::read_dir(from).map_err(io_error(from))? {
        let entry = entry.map_err(io_error(from))?;
        let (path, copy) = (entry.path(), to.join(entry.file_name()));
        if path.is_dir() {
            create(&copy)?;
            copy_all(&path, &copy)?;
        } else {
            fs::copy(&path, &copy).map_err(io_error(&copy))?;
        }
    }
    Ok(())
}

/// Writes a directory and its content to disk.
fn sync_all(path: &Path) -> Result<()> {
    if path.is_dir() {
        for entry in fs::read_dir(path).map_err(io_error(path))? {
            sync_all(&entry.map_err(io_error(path))?.path())?;
        }
    }
    File::open(path).and_then(|file| file.sync_all()).map_err(io_error(path))
}
