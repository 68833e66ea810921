//! Checks a store before the engine opens it. Names every file that is missing or damaged, and changes
//! nothing.
//!
//! The engine truncates damaged journals, deletes keyspaces without the file `current`, which names the
//! manifest, and creates an empty database if its marker is missing, all without an error. Therefore this is
//! checked first:
//!
//! 1. the engine's marker, the manifest of each keyspace, and that all tables exist;
//! 2. every byte of every journal: batches are readable, checksums correct, numbers consecutive;
//! 3. the tables contain everything that was written before the oldest journal: the first batch header names
//!    the last batch before it for each keyspace, and the tables of each keyspace contain the last batch that
//!    wrote to them. For `history` and `inbox`, the redo records in the tables of `meta` count, too (see
//!    `pending`);
//! 4. the last batch is not older than the one that was last acknowledged (see `acknowledged`).
//!
//! An unreadable end of the newest journal is not damage if it was never acknowledged. Crashes leave such an
//! end, see [`Check::torn`].
//!
//! Checking the content of tables means reading all data. A start does not do that.

mod journals;

use crate::{
    acknowledged::{self, Acknowledged, Found, journal_number},
    codec::{self, BATCH_KEY, BatchId, Decoded, KEYSPACES, LAST_BATCH_KEY, LOG},
    error::io_error,
    format,
    journal::{Journal, Parts},
    manifest::{self, BadFile},
    pending::BUFFERED,
};
use hongyan_core::{
    model::Timestamp,
    store::{Result, StoreError},
};
use journals::Evidence;
use lsm_tree::{AbstractTree, Guard, SequenceNumberCounter};
use std::{
    collections::BTreeMap,
    fmt,
    ops::Range,
    panic::AssertUnwindSafe,
    path::{Path, PathBuf},
};

/// What a repair does about a finding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Fix {
    /// Writes the engine's marker again.
    Marker,
    /// Keeps only the intact batches of the journal.
    Journal,
    /// Keeps only the intact blocks of the table.
    Table { directory: PathBuf, id: u64 },
    /// Replaces a keyspace whose manifest is lost.
    Keyspace { directory: PathBuf },
    /// Changes no data, only records that the loss was accepted.
    Accept,
    /// Like `Accept`, but the log has all items of the lost batches, so their rows can be derived again.
    Derive,
}

/// Batches that are missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LostBatches {
    /// Number of the first one.
    pub first: u64,
    /// Number of the last one.
    pub last: u64,
    /// They were written after this time.
    pub after: Timestamp,
    /// They were written at this time at the latest.
    pub upto: Timestamp,
}

impl fmt::Display for LostBatches {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { first, last, after, upto } = *self;
        if first == last {
            write!(f, "batch {first}")?;
        } else {
            write!(f, "batches {first} to {last}")?;
        }
        write!(f, ", written between {} and {}", date(after), date(upto))
    }
}

/// A time as date in UTC.
pub(crate) fn date(at: Timestamp) -> String {
    if at == Timestamp::ZERO {
        return "the creation of the store".into();
    }
    format!("{} UTC", hongyan_support::calendar::format(at.seconds().cast_signed()))
}

/// A missing or damaged file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The file, or the directory of a missing file whose name is not known.
    pub file: PathBuf,
    /// What is wrong with it, and what is lost.
    pub what: String,
    /// The batches that are lost, if known.
    pub lost: Option<LostBatches>,
    pub(crate) fix: Fix,
}

impl Finding {
    pub(crate) fn error(&self) -> StoreError {
        StoreError::Damaged {
            file: self.file.clone(),
            what: self.what.clone(),
            advice: "Nothing was changed. If other nodes have the data, run `hongyan repair --refill`. \
                     Otherwise restore a backup, or run `hongyan repair` to continue with what can be read"
                .into(),
        }
    }
}

impl From<Finding> for BadFile {
    fn from(Finding { file, what, .. }: Finding) -> Self {
        Self { file, what }
    }
}

/// Result of a check.
#[derive(Debug, Default)]
pub(crate) struct Check {
    pub(crate) findings: Vec<Finding>,
    /// The last batch that the store will contain after it was opened.
    pub(crate) last: BatchId,
    /// The highest number, time and end of the log found anywhere. New batches have higher ones.
    pub(crate) highest: BatchId,
    /// The unreadable end of a journal that a crash has left.
    pub(crate) torn: Option<(PathBuf, Range<usize>)>,
}

/// Numbers of lost batches that the operator has accepted: first and last of each range.
pub(crate) type Accepted = [(u64, u64)];

/// The content of the engine's file `version`.
pub(crate) const ENGINE_MARKER: &[u8] = b"FJL\x03";

/// Checks everything except the content of tables. `found` is what the file with the acknowledgement record
/// contains.
pub(crate) fn check(directory: &Path, found: &Found, accepted: &Accepted) -> Result<Check> {
    let journals = read_journals(directory)?;
    let record = match found {
        Found::Record(record) => *record,
        Found::New | Found::Unreadable => Acknowledged::default(),
    };
    let keyspaces = directory.join("keyspaces");

    let mut check = Check::default();
    let was_written = record.batch.number > 0
        || journals.iter().any(|journal| !journal.runs.is_empty())
        || has_tables(&keyspaces)?;
    if !was_written && !matches!(found, Found::Unreadable) {
        // The store is new. The engine may continue to create its files.
        return Ok(check);
    }

    check.check_record(directory, found);
    check.check_marker(directory);

    let mut tables = check.check_tables(&keyspaces);
    if let Some(tables) = &mut tables
        && (format::has_records(directory)? || is_compressed(directory))
    {
        // What the tables of `history` and `inbox` lack is in the redo records of `meta`, so they count as
        // complete up to the last batch of `meta`.
        for index in BUFFERED {
            tables.keyspaces[index] = tables.keyspaces[index].max(tables.meta);
        }
    }

    let evidence = Evidence { directory, journals: &journals, record: &record, accepted };
    check.check_journals(&evidence, tables.as_ref());
    Ok(check)
}

/// Checks a backup or a snapshot, except for the content of its tables. It is never a new store.
pub(crate) fn check_copy(directory: &Path) -> Result<Vec<Finding>> {
    // A copy always has an acknowledgement record, so a missing one counts as damaged.
    let found = match acknowledged::read(directory)? {
        Found::New | Found::Unreadable => Found::Unreadable,
        found @ Found::Record(_) => found,
    };
    Ok(check(directory, &found, &crate::repair::accepted(directory)?)?.findings)
}

/// Whether the engine has ever written a table.
fn has_tables(keyspaces: &Path) -> Result<bool> {
    let Ok(keyspaces) = std::fs::read_dir(keyspaces) else { return Ok(false) };
    for keyspace in keyspaces {
        let path = keyspace.map_err(io_error(Path::new("keyspaces")))?.path().join("tables");
        if std::fs::read_dir(path).is_ok_and(|mut tables| tables.next().is_some()) {
            return Ok(true);
        }
    }
    Ok(false)
}

fn read_journals(directory: &Path) -> Result<Vec<Journal>> {
    let mut paths = BTreeMap::new();
    for file in std::fs::read_dir(directory).map_err(io_error(directory))? {
        let path = file.map_err(io_error(directory))?.path();
        if let Some(number) = journal_number(&path) {
            paths.insert(number, path);
        }
    }

    let read = |(number, path): (u64, PathBuf)| {
        let (runs, unreadable) = Parts::open(&path).and_then(Parts::read).map_err(io_error(&path))?;
        Ok(Journal { path, number, runs, unreadable })
    };
    paths.into_iter().map(read).collect()
}

/// The last batches in the tables of each keyspace.
#[derive(Debug, Default)]
struct InTables {
    keyspaces: [BatchId; KEYSPACES.len()],
    meta: BatchId,
}

/// Reads the tables in `directory` without starting the engine. Its library panics on some damaged files,
/// which becomes an error here.
fn read_tables<T>(
    directory: &Path,
    read: impl FnOnce(&lsm_tree::AnyTree) -> lsm_tree::Result<T>,
) -> Result<T, String> {
    let counter = SequenceNumberCounter::default;
    let open = || read(&lsm_tree::Config::new(directory, counter(), counter()).open()?);
    match std::panic::catch_unwind(AssertUnwindSafe(open)) {
        Ok(result) => result.map_err(|error| format!("it is unreadable: {error}")),
        Err(_) => Err("it is unreadable".into()),
    }
}

/// The last batch in the tables of a keyspace. `index` is its place in [`KEYSPACES`], or `None` for `meta`.
///
/// `meta` has the header of the last batch. Each row of `log` names the batch that wrote it. The other
/// keyspaces have a special row for this.
fn last_batch(directory: &Path, index: Option<usize>) -> Result<BatchId, String> {
    let get = |key: &'static [u8]| read_tables(directory, move |tree| tree.get(key, lsm_tree::SeqNo::MAX));
    let last: Decoded<Option<BatchId>> = match index {
        None => get(BATCH_KEY)?.map(|row| Ok(codec::read_header(&row)?.id)).transpose(),
        Some(LOG) => {
            let last = read_tables(directory, |tree| {
                tree.last_key_value(lsm_tree::SeqNo::MAX, None).map(Guard::into_inner).transpose()
            })?;
            let id = |(key, row): (lsm_tree::Slice, lsm_tree::Slice)| {
                let at = codec::read_log(&row)?.at();
                Ok(BatchId { number: codec::split_log(&row)?.0, at, seq: codec::read_seq(&key)? })
            };
            last.map(id).transpose()
        }
        Some(_) => get(LAST_BATCH_KEY)?.map(|row| codec::read_last_batch(&row)).transpose(),
    };
    last.map(Option::unwrap_or_default).map_err(|error| error.to_string())
}

/// Names and numbers of the keyspaces, from the engine's own tables (fjall 3.1, `meta_keyspace.rs`: the key
/// is `n` and the number, the value the name).
fn keyspace_names(list: &Path) -> Result<Vec<(String, u64)>, String> {
    read_tables(list, |tree| {
        let mut names = Vec::new();
        for row in tree.prefix(b"n", lsm_tree::SeqNo::MAX, None) {
            let (key, name) = row.into_inner()?;
            if let Some(id) = key.get(1..).and_then(|id| id.try_into().ok()) {
                names.push((String::from_utf8_lossy(&name).into_owned(), u64::from_be_bytes(id)));
            }
        }
        Ok(names)
    })
}

/// Whether the store compresses its tables. It then has format 7 or later, even if the file with the version
/// is damaged.
fn is_compressed(store: &Path) -> bool {
    let (key, policy) = crate::options::compression_row(0);
    let stored = read_tables(&store.join("keyspaces/0"), |tree| tree.get(&key, lsm_tree::SeqNo::MAX));
    stored.ok().flatten().is_some_and(|stored| *stored == *policy)
}

/// Whether this is the directory of the engine's list of keyspaces. The engine deletes keyspaces that are not
/// in it, so no part of the list can be dropped.
pub(crate) fn is_list(directory: &Path) -> bool {
    directory.file_name().is_some_and(|name| name == "0")
}

impl Finding {
    /// The finding for a file of the keyspace in `directory`.
    pub(crate) fn in_keyspace(BadFile { file, what }: BadFile, directory: &Path) -> Self {
        let id = file.strip_prefix(directory.join("tables")).ok().and_then(|id| id.to_str()?.parse().ok());
        let directory = directory.to_path_buf();
        let fix = match id {
            Some(id) if !is_list(&directory) => Fix::Table { directory, id },
            _ => Fix::Keyspace { directory },
        };
        Self { file, what, lost: None, fix }
    }
}

impl Check {
    fn check_record(&mut self, directory: &Path, found: &Found) {
        if !matches!(found, Found::Record(_)) {
            let file = directory.join(acknowledged::FILE);
            let what = "it is missing or unreadable, so the end of the journals cannot be checked".into();
            self.findings.push(Finding { file, what, lost: None, fix: Fix::Accept });
        }
    }

    fn check_marker(&mut self, directory: &Path) {
        let file = directory.join("version");
        if std::fs::read(&file).ok().as_deref() != Some(ENGINE_MARKER) {
            let what = "the engine's marker is missing or damaged; nothing is lost".into();
            self.findings.push(Finding { file, what, lost: None, fix: Fix::Marker });
        }
    }

    /// Checks the manifest of each keyspace. Returns the last batches in the tables, if all are intact.
    fn check_tables(&mut self, keyspaces: &Path) -> Option<InTables> {
        let list = keyspaces.join("0");
        let names = match checked_keyspace_names(&list) {
            Ok(names) => names,
            Err(bad) => {
                self.findings.push(Finding::in_keyspace(bad, &list));
                return None;
            }
        };

        let earlier_findings = self.findings.len();
        let mut tables = InTables::default();
        for (name, id) in names {
            let directory = keyspaces.join(id.to_string());
            let index = KEYSPACES.iter().position(|known| *known == name);
            match (checked_last_batch(&directory, index), index) {
                (Ok(last), Some(index)) => tables.keyspaces[index] = last,
                (Ok(last), None) => tables.meta = last,
                (Err(damaged), _) => {
                    self.findings
                        .extend(damaged.into_iter().map(|bad| Finding::in_keyspace(bad, &directory)));
                }
            }
        }
        (self.findings.len() == earlier_findings).then_some(tables)
    }
}

/// Like [`keyspace_names`], but checks that the list is intact and complete. The error names the damaged
/// file.
fn checked_keyspace_names(list: &Path) -> Result<Vec<(String, u64)>, BadFile> {
    manifest::manifest(list)?;
    let names = keyspace_names(list).map_err(|what| {
        let damaged = manifest::manifest(list).map_or_default(|manifest| manifest.damaged());
        damaged.into_iter().next().unwrap_or(BadFile { file: list.into(), what })
    })?;

    for required in KEYSPACES.into_iter().chain(["meta"]) {
        if !names.iter().any(|(name, _)| name == required) {
            let what = format!("keyspace {required} is missing in the engine's list");
            return Err(BadFile { file: list.into(), what });
        }
    }
    Ok(names)
}

/// Like [`last_batch`], but checks the manifest first. The error names at least one damaged file.
fn checked_last_batch(directory: &Path, index: Option<usize>) -> Result<BatchId, Vec<BadFile>> {
    let manifest = manifest::manifest(directory).map_err(|bad| vec![bad])?;
    last_batch(directory, index).map_err(|what| {
        let damaged = manifest.damaged();
        if damaged.is_empty() { vec![BadFile { file: directory.into(), what }] } else { damaged }
    })
}
