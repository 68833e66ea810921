//! Repairs a damaged store by dropping unreadable data.
//!
//! [`crate::check`] describes each missing or damaged file as a [`Finding`], which names its [`Fix`]. A
//! repair applies these fixes in rounds, until a check finds nothing. It keeps the originals of the files,
//! and then derives the index rows from the log again.
//!
//! All other rows are derived from the log. Once a repair has recorded a loss, later checks ignore it. The
//! operator accepts it separately, see `loss`.

use crate::{
    Embedded, Options,
    acknowledged::{AckFile, Found, journal_number, newest_journal},
    check::{self, Accepted, Check, Finding, Fix},
    damage,
    error::io_error,
    format, journal, loss, reindex, salvage,
};
use hongyan_core::store::{Result, Seq, StoreError};
use hongyan_support::{data_directory::StoreDirectory, disk};
use std::{
    fmt,
    fs::{self, File},
    io,
    ops::Range,
    path::{Path, PathBuf},
};

/// File with the batches whose loss was accepted: one line for each range, with its first and last number.
pub(crate) const LOST: &str = StoreDirectory::LOST_BATCHES;
/// Directory for damaged files.
const DAMAGED: &str = StoreDirectory::DAMAGED;
/// Maximum number of rounds. Each can reveal further damage, for example if the last batch of a keyspace was
/// in a removed table.
const MAX_ROUNDS: usize = 8;

/// Batches whose loss was accepted in earlier repairs.
pub(crate) fn accepted(directory: &Path) -> Result<Vec<(u64, u64)>> {
    let path = directory.join(LOST);
    let text = match fs::read_to_string(&path) {
        Ok(text) => text,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        Err(error) => return Err(io_error(&path)(error)),
    };

    let parse_range = |line: &str| {
        let mut words = line.split_whitespace();
        let first = words.next()?.parse().ok()?;
        let last = words.next()?.parse().ok()?;
        (1 <= first && first <= last).then_some((first, last))
    };
    Ok(text.lines().filter_map(parse_range).collect())
}

/// Truncates a journal at an unreadable end that was never acknowledged. Returns the file that contains the
/// removed bytes.
pub(crate) fn truncate(path: &Path, bytes: &Range<usize>) -> Result<PathBuf> {
    let data = fs::read(path).map_err(io_error(path))?;
    let kept = path.with_extension("torn");
    disk::replace(&kept, data.get(bytes.clone()).unwrap_or_default()).map_err(io_error(&kept))?;
    let file = File::options().write(true).open(path).map_err(io_error(path))?;
    file.set_len(bytes.start as u64).and_then(|()| file.sync_all()).map_err(io_error(path))?;
    Ok(kept)
}

/// What a repair has found and changed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RepairReport {
    /// All damage. Empty if nothing was damaged.
    pub findings: Vec<Finding>,
    /// Directory for the originals of damaged files. `None` if nothing was damaged.
    pub damaged: Option<PathBuf>,
    /// Whether nothing was damaged, but an earlier repair had not finished.
    pub resumed: bool,
}

impl fmt::Display for RepairReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.resumed {
            return f.write_str("an interrupted repair was completed");
        }
        if self.findings.is_empty() {
            return f.write_str("nothing is damaged, nothing was changed");
        }
        for Finding { file, what, .. } in &self.findings {
            writeln!(f, "{}: {what}", file.display())?;
        }
        match &self.damaged {
            Some(damaged) => write!(f, "the original files are in {}", damaged.display()),
            None => f.write_str("no file was replaced"),
        }
    }
}

/// Finds all damage in the data directory `path`. Reads all data and changes nothing.
///
/// # Errors
/// [`StoreError::Locked`] if a node is running, other errors if files cannot be read.
pub fn inspect(path: &Path) -> Result<Vec<Finding>> {
    let (_lock, found) = open_existing(path)?;
    let mut findings = check_all(path, &found, &accepted(path)?)?.findings;
    add_losses(&mut findings)?;
    Ok(findings)
}

/// Finds all damage in the store of a backup. Reads all data, and needs no permission to write.
///
/// # Errors
/// If files cannot be read, or a newer version has written them.
pub fn inspect_backup(path: &Path) -> Result<Vec<Finding>> {
    let mut findings = check::check_copy(path)?;
    add_damaged_tables(path, &mut findings);
    Ok(findings)
}

/// Appends the loss to the text of each finding in a keyspace. Returns a position of the log before which all
/// lost items were: `Seq::MAX` if that is unknown, and `None` if nothing is lost.
fn add_losses(findings: &mut [Finding]) -> Result<Option<Seq>> {
    let mut lost_before = None;
    for finding in findings {
        let loss = match &finding.fix {
            Fix::Table { directory, .. } => {
                salvage::loss_of_table(directory, &finding.file).map_err(io_error(&finding.file))?
            }
            Fix::Keyspace { directory } if check::is_list(directory) => None,
            Fix::Keyspace { directory } => salvage::loss_of_keyspace(directory).map(|what| (what, Seq::MAX)),
            Fix::Derive => continue,
            Fix::Marker | Fix::Accept | Fix::Journal => {
                if finding.lost.is_some() || finding.fix == Fix::Journal {
                    lost_before = Some(Seq::MAX);
                }
                continue;
            }
        };

        let (what, end) = loss.unzip();
        lost_before = lost_before.max(end);
        finding.what += &format!("; lost: {}", what.as_deref().unwrap_or("nothing"));
    }
    Ok(lost_before)
}

fn open_existing(path: &Path) -> Result<(AckFile, Found)> {
    fs::read_dir(path).map_err(io_error(path))?;
    let opened = AckFile::open(path)?;
    format::check(path)?;
    Ok(opened)
}

fn check_all(path: &Path, found: &Found, accepted: &Accepted) -> Result<Check> {
    let mut check = check::check(path, found, accepted)?;
    add_damaged_tables(path, &mut check.findings);
    Ok(check)
}

fn add_damaged_tables(path: &Path, findings: &mut Vec<Finding>) {
    for finding in damage::damaged_tables(path) {
        if !findings.iter().any(|known| known.file == finding.file) {
            findings.push(finding);
        }
    }
}

/// Makes the store in the data directory `path` usable again without the lost data. Intact batches and blocks
/// stay, and the original damaged files are kept. Items that are still in the log are indexed again. A second
/// repair changes nothing. If a repair is interrupted, the next one or the next start completes it.
///
/// A lost block can reveal older versions of its rows, so all recalls and erasures are applied again.
///
/// # Errors
/// [`StoreError::Locked`] if a node is running, [`StoreError::Damaged`] if the store still does not open,
/// other errors if files cannot be read or written.
pub fn repair(path: &Path, options: &Options) -> Result<RepairReport> {
    let mut report = RepairReport::default();
    match repair_into(&mut report, path, options, |_| true) {
        Ok(()) => Ok(report),
        Err(error) if report.findings.is_empty() || !loss::is_incomplete(path) => Err(error),
        Err(error) => Err(StoreError::Damaged {
            file: path.into(),
            what: format!("{error}. Before that, the repair has dropped this:\n{report}"),
            advice: "Run it again, or restore a backup".into(),
        }),
    }
}

/// Like [`repair`], if only [derived files](crate::is_derived_file) are damaged. Nothing is lost, so their
/// originals are deleted.
///
/// # Errors
/// [`StoreError::Damaged`] if another file is damaged, which stays as it is. Otherwise, as for [`repair`].
pub fn repair_derived(path: &Path, options: &Options) -> Result<Vec<Finding>> {
    let mut report = RepairReport::default();
    let is_derived =
        |finding: &Finding| finding.fix == Fix::Derive || salvage::is_derived_file(&finding.file);
    repair_into(&mut report, path, options, is_derived)?;

    if let Some(originals) = &report.damaged {
        disk::remove(originals).map_err(io_error(originals))?;
        // This fails if it has the files of other repairs.
        let _ = fs::remove_dir(path.join(DAMAGED));
    }
    report.findings.retain(|finding| finding.fix != Fix::Derive);
    Ok(report.findings)
}

/// Fails if the disk has less free space than its reserve. Indexing the log again needs space and comes last,
/// so the space is checked before any data is dropped.
fn require_space(path: &Path, options: &Options) -> Result<()> {
    if disk::free(path).map_err(io_error(path))? >= options.reserve {
        return Ok(());
    }
    let reserve = options.reserve >> 20;
    Err(StoreError::Failed(format!("a repair needs {reserve} MiB of free disk space (store.reserve)")))
}

/// Repairs the store, and adds what it does to `report`. Fails at a finding for which `may_fix` is false.
fn repair_into(
    report: &mut RepairReport,
    path: &Path,
    options: &Options,
    may_fix: fn(&Finding) -> bool,
) -> Result<()> {
    for _ in 0..MAX_ROUNDS {
        let (mut acks, found) = open_existing(path)?;
        let mut check = check_all(path, &found, &accepted(path)?)?;
        if check.findings.is_empty() {
            // The files are intact. Starting the store carries out the requests of `fix_all`.
            if reindex::requested(path)?.is_some() {
                report.resumed = report.findings.is_empty();
                Embedded::start(path.into(), options, acks, &check)?;
            }
            return Ok(());
        }
        if let Some(finding) = check.findings.iter().find(|finding| !may_fix(finding)) {
            return Err(finding.error());
        }

        fix_all(report, path, options, &mut check.findings)?;
        // The record of the last acknowledged batch was lost. Write a new one, or the next round would report
        // it again.
        if !matches!(found, Found::Record(_)) {
            let last = acks.record().last;
            acks.record_opening(check.highest, last)?;
        }
        report.findings.extend(check.findings);
    }
    Err(StoreError::Failed("it still does not open".into()))
}

/// Applies the fixes of one round, and records what is lost.
fn fix_all(
    report: &mut RepairReport,
    path: &Path,
    options: &Options,
    findings: &mut [Finding],
) -> Result<()> {
    let lost_before = add_losses(findings)?;
    if lost_before.is_some() {
        require_space(path, options)?;
    }

    // The fixes remove all signs of the damage, so the requests come first. If the repair is interrupted, the
    // next repair or start carries them out. The lists need a rebuild, because they may lack rows or have
    // outdated ones.
    format::request_rebuild(path)?;
    reindex::request(path, first_lost(findings))?;

    let damaged = match report.damaged.clone() {
        Some(damaged) => damaged,
        None => new_directory(&path.join(DAMAGED)).map_err(io_error(path))?,
    };
    report.damaged = Some(damaged.clone());
    if let Some(before) = lost_before {
        loss::record(path, before)?;
    }

    for (index, finding) in findings.iter().enumerate() {
        // Several findings can concern one keyspace, which is replaced only once.
        let is_keyspace_replaced = matches!(finding.fix, Fix::Keyspace { .. })
            && findings[..index].iter().any(|earlier| earlier.fix == finding.fix);
        if !is_keyspace_replaced {
            fix(path, &damaged, finding).map_err(io_error(&finding.file))?;
        }
    }
    accept(path, findings).map_err(io_error(path))
}

/// Number of the first batch that may have lost rows. [`reindex::NO_BATCH`] if no rows are lost.
fn first_lost(findings: &[Finding]) -> u64 {
    let first = findings.iter().map(|finding| match (finding.lost, &finding.fix) {
        (Some(lost), _) => lost.first,
        (None, Fix::Marker | Fix::Accept) => reindex::NO_BATCH,
        (None, Fix::Keyspace { directory }) if check::is_list(directory) => reindex::NO_BATCH,
        // It is unknown which batches wrote the lost rows.
        (None, _) => reindex::ALL_BATCHES,
    });
    first.min().unwrap_or(reindex::NO_BATCH)
}

/// Creates the directory in `parent` whose name is the first unused number.
fn new_directory(parent: &Path) -> io::Result<PathBuf> {
    fs::create_dir_all(parent)?;
    let mut number = 1;
    loop {
        let directory = parent.join(number.to_string());
        match fs::create_dir(&directory) {
            Ok(()) => return Ok(directory),
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => number += 1,
            Err(error) => return Err(error),
        }
    }
}

/// Records that these batches are lost, so that later checks do not report them again.
fn accept(directory: &Path, findings: &[Finding]) -> io::Result<()> {
    let path = directory.join(LOST);
    let mut text = fs::read_to_string(&path).unwrap_or_default();
    let before = text.len();
    for finding in findings {
        if let Some(lost) = finding.lost {
            text += &format!("{} {} {}\n", lost.first, lost.last, finding.file.display());
        }
    }
    if text.len() == before { Ok(()) } else { disk::replace(&path, text.as_bytes()) }
}

/// A new path in the directory `damaged` for the original of a file.
fn original(root: &Path, damaged: &Path, file: &Path) -> PathBuf {
    let name = file.strip_prefix(root).unwrap_or(file).to_string_lossy().replace('/', "-");
    let numbered = (2..).map(|number| damaged.join(format!("{name}.{number}")));
    std::iter::once(damaged.join(&name)).chain(numbered).find(|path| !path.exists()).unwrap_or_default()
}

/// Applies the fix of a finding to the store in `root`. `damaged` is the directory for the originals.
fn fix(root: &Path, damaged: &Path, finding: &Finding) -> io::Result<()> {
    let file = &finding.file;
    match &finding.fix {
        Fix::Accept | Fix::Derive if file.is_file() => {
            fs::copy(file, original(root, damaged, file)).map(drop)
        }
        Fix::Accept | Fix::Derive => create_if_only_journal(root, file),
        Fix::Marker => disk::replace(file, check::ENGINE_MARKER),
        Fix::Journal => keep_intact_batches(root, damaged, file),
        Fix::Table { directory, id } => salvage::table(directory, *id, &original(root, damaged, file)),
        Fix::Keyspace { directory } if check::is_list(directory) => restore_list(root, damaged),
        Fix::Keyspace { directory } => {
            let new = root.join(format!("salvaged-{}", directory.file_name().unwrap_or_default().display()));
            salvage::keyspace(directory, &new, &original(root, damaged, directory))
        }
    }
}

/// Creates a missing journal, empty, if there is no other one. Without any journal, the engine (fjall 3.1)
/// does not restore its sequence number, and hides all tables.
fn create_if_only_journal(root: &Path, missing: &Path) -> io::Result<()> {
    if journal_number(missing).is_some() && newest_journal(root)?.is_none() {
        disk::replace(missing, &[])?;
    }
    Ok(())
}

/// Removes the unreadable parts of the journal `file`.
fn keep_intact_batches(root: &Path, damaged: &Path, file: &Path) -> io::Result<()> {
    let data = fs::read(file)?;
    disk::replace(&original(root, damaged, file), &data)?;

    let (runs, _) = journal::read(&data);
    let intact: Vec<u8> = runs.into_iter().flat_map(|run| data[run.bytes].to_vec()).collect();
    disk::replace(file, &intact)
}

/// Replaces the engine's list of keyspaces by that of a new store. Both are the same, because keyspaces are
/// always created in the same order.
fn restore_list(root: &Path, damaged: &Path) -> io::Result<()> {
    let keyspaces = root.join("keyspaces");
    let new = damaged.join("new");
    let options = Options { reserve: 0, ..Options::default() };
    drop(Embedded::open(&new, &options).map_err(io::Error::other)?);

    for entry in fs::read_dir(&keyspaces)? {
        let name = entry?.file_name();
        if !new.join("keyspaces").join(&name).exists() {
            let name = name.to_string_lossy();
            return Err(io::Error::other(format!(
                "the list of keyspaces is lost and cannot be restored, because keyspace {name} is unknown. \
                 Restore a backup"
            )));
        }
    }

    let old = keyspaces.join("0");
    if old.exists() {
        fs::rename(&old, original(root, damaged, &old))?;
    }
    fs::rename(new.join("keyspaces/0"), &old)?;
    fs::remove_dir_all(&new)
}
