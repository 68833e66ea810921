//! Reads the engine's manifests, which list the tables of each keyspace, without starting the engine.
//!
//! The engine is fjall. The tables of a keyspace are arranged in *levels*, and each level in *runs* of tables
//! that do not overlap.

mod encoding;
mod replace;
mod table;

pub(crate) use hongyan_backup::Damage as BadFile;
pub(crate) use replace::replace_table;
pub use table::Table;

use crate::keyspaces::directories;
use encoding::{parse_levels, parse_pointer, sections};
use hongyan_support::{disk, pace::Pace};
use std::{
    io,
    path::{Path, PathBuf},
};
use xxhash_rust::xxh3::xxh3_128;

/// The tables that the readable manifests of a store list, in the order of their paths.
pub(crate) fn all_tables(store: &Path) -> Vec<Table> {
    let manifests = directories(store).filter_map(|directory| latest(&directory).ok());
    let mut tables: Vec<_> = manifests.flat_map(|manifest| manifest.levels).flatten().flatten().collect();
    tables.sort_by(|a, b| a.path.cmp(&b.path));
    tables
}

/// Like [`parsed`], for a keyspace whose manifest the engine may be replacing. It tries twice, because the
/// engine can delete a manifest just after `current` was read.
fn latest(directory: &Path) -> Result<Manifest, BadFile> {
    parsed(directory).or_else(|_| parsed(directory))
}

/// The tables of a keyspace by level and run.
#[derive(Debug)]
pub(crate) struct Manifest {
    pub(crate) path: PathBuf,
    pub(crate) levels: Vec<Vec<Vec<Table>>>,
}

fn read(file: &Path) -> Result<Vec<u8>, BadFile> {
    std::fs::read(file).map_err(|error| unreadable(file, &error))
}

fn unreadable(file: &Path, error: &io::Error) -> BadFile {
    BadFile { file: file.into(), what: disk::unreadable(error) }
}

/// Reads and checks the manifest of a keyspace. All tables have to exist.
pub(crate) fn manifest(directory: &Path) -> Result<Manifest, BadFile> {
    let manifest = parsed(directory)?;
    for table in manifest.tables() {
        match std::fs::metadata(&table.path) {
            Ok(metadata) if metadata.len() > 0 => {}
            Ok(_) => {
                return Err(BadFile { file: table.path.clone(), what: "the file is empty".into() });
            }
            Err(error) => return Err(unreadable(&table.path, &error)),
        }
    }
    Ok(manifest)
}

/// Reads and checks the manifest of a keyspace, but not its tables.
pub(crate) fn parsed(directory: &Path) -> Result<Manifest, BadFile> {
    let damaged = |file: &Path, what: &str| BadFile { file: file.into(), what: what.into() };

    let current = directory.join("current");
    let Some((number, sum)) = parse_pointer(&read(&current)?) else {
        return Err(damaged(&current, "its length is wrong"));
    };

    let path = directory.join(format!("v{number}"));
    let bytes = read(&path)?;
    if xxh3_128(&bytes) != sum {
        return Err(damaged(&path, "its checksum is wrong"));
    }

    let levels = sections(&path, &bytes)
        .and_then(|sections| sections.into_iter().find(|(name, _)| name == b"tables"))
        .and_then(|(_, content)| parse_levels(&directory.join("tables"), &content))
        .ok_or_else(|| damaged(&path, "its format is unknown or invalid"))?;
    Ok(Manifest { path, levels })
}

impl Manifest {
    /// All tables.
    pub(crate) fn tables(&self) -> impl Iterator<Item = &Table> {
        self.levels.iter().flatten().flatten()
    }

    /// Missing and damaged tables. Reads all of them.
    pub(crate) fn damaged(&self) -> Vec<BadFile> {
        self.tables().filter_map(|table| table.verify(&Pace::default()).ok()?).collect()
    }
}
