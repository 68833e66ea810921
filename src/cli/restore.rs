//! `hongyan restore`: verify a backup, and copy it into an empty data directory.
//!
//! The *manifest* of a backup lists its files. A `Pace` counts the bytes that were read, for the progress
//! bar.

use super::{output, progress};
use crate::node::status::Progress;
use anyhow::{Context as _, bail, ensure};
use clap::Args;
use hongyan_backup::{Damage, Manifest, Restore, Verifier};
use hongyan_config::{Config, cluster};
use hongyan_mesh::trust::Roster;
use hongyan_support::{calendar, data_directory::DataDirectory, pace::Pace};
use indicatif::HumanBytes;
use std::{
    fs,
    os::unix::fs::MetadataExt as _,
    path::{Path, PathBuf},
    sync::Arc,
};

/// A restore reads each byte three times: to verify the backup, to copy it, and to verify the copy.
const PASSES: u64 = 3;

/// Options of `hongyan restore`.
#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// Directory of the backup
    backup: PathBuf,
    /// Only verify the backup. The exit code is 1 if it is damaged or not complete
    #[arg(long)]
    pub dry_run: bool,
}

pub(super) fn run(Arguments { backup, dry_run }: &Arguments, config: &Config) -> anyhow::Result<()> {
    if !dry_run {
        ensure!(
            config.store.url.is_empty(),
            "the messages are in the database of store.url. Restore it with its own tools, see \
             docs/backups.md"
        );
        Restore::check_target(&config.data)?;
    }

    let manifest = manifest(backup)?;
    let pace = Arc::new(Pace::default());
    let passes = if *dry_run { 1 } else { PASSES };
    let total = manifest.as_ref().map(|manifest| manifest.header.bytes * passes);

    let work = || {
        let damage = verify(backup, manifest.as_ref(), &pace)?;
        if damage.is_empty() {
            check_cluster(backup, config)?;
            if !dry_run {
                copy(backup, manifest.as_ref(), config, &pace).context("nothing was restored")?;
            }
        }
        anyhow::Ok(damage)
    };
    let damage = progress::show(|| Some(Progress { bytes: pace.bytes(), total: total? }), work)?;

    damage.iter().try_for_each(|damage| output::advice(&damage.to_string()))?;
    ensure!(
        damage.is_empty(),
        "the backup is damaged, and nothing was restored. Use another one, or see docs/backups.md"
    );

    output::advice(&describe(backup, manifest.as_ref())?)?;
    if let Some(lacks) = manifest.and_then(|manifest| manifest.header.lacks) {
        ensure!(!dry_run, "it can be restored, but it is not complete: {lacks}");
        output::advice(&format!("Warning: {lacks}."))?;
    }
    warn_about_members(backup, config)?;

    if *dry_run {
        return Ok(output::advice("It can be restored.")?);
    }
    Ok(output::advice(&format!(
        "It was restored into {}. Start the node.\nLater erasures, recalls, bans, sign-outs, removals of \
         nodes and new secrets are undone, unless other nodes have them. Repeat them.",
        config.data.display()
    ))?)
}

/// Warns that the members of the cluster may have changed since the backup.
fn warn_about_members(backup: &Path, config: &Config) -> anyhow::Result<()> {
    let roster = Roster::load(&DataDirectory::new(backup).cluster())?;
    let members: Vec<_> = roster.members().map(|(node, _)| node.as_str()).collect();
    if members.len() > 1 {
        output::advice(&format!(
            "Warning: it trusts the nodes {}. If you have removed one of them since, block it in the \
             firewall before the start, and remove it again.",
            members.join(", ")
        ))?;
    }

    if roster.cluster().is_none() && config.mesh.listen.is_none() {
        output::advice(
            "It is the backup of a single node. If that node has since invited others, do not start it: it \
             would serve alone. Replace it instead, see docs/cluster.md.",
        )?;
    }
    Ok(())
}

/// Fails if the node could not start with the backup, because its configuration names another cluster.
fn check_cluster(backup: &Path, config: &Config) -> anyhow::Result<()> {
    let own = Roster::load(&DataDirectory::new(backup).cluster())?.cluster().map(cluster::id);
    ensure!(
        config.cluster.is_empty() || own.as_ref() == Some(&config.cluster),
        "the backup is older than the first invitation of the cluster {}, or is of another installation. \
         Use a newer one, or replace the node, see docs/cluster.md#3-replace-a-node. If no node of the \
         cluster is left, remove the setting cluster",
        config.cluster
    );
    Ok(())
}

/// Restores some files of a backup. Each is verified while it is copied.
pub(super) fn selected(
    manifest: &Manifest,
    backup: &Path,
    config: &Config,
    is_selected: &dyn Fn(&Path) -> bool,
) -> anyhow::Result<()> {
    hongyan_store::check_format(&DataDirectory::new(backup).store())?;
    let pace = Arc::new(Pace::default());
    let work = || {
        let restore = Restore::begin(&config.data, pace.clone())?;
        restore.copy_selected(manifest, is_selected)?;
        restore.finish()
    };
    // There is no separate pass that verifies the backup.
    let total = manifest.header.bytes * (PASSES - 1);
    progress::show(|| Some(Progress { bytes: pace.bytes(), total }), work).context("nothing was restored")
}

/// The list of the files of a backup. `None` for a backup of release 0.3 or earlier, which has no such list.
///
/// Fails if the directory is not a finished backup.
pub(super) fn manifest(backup: &Path) -> anyhow::Result<Option<Manifest>> {
    let shown = backup.display();
    let entries = fs::read_dir(backup).with_context(|| format!("cannot read {shown}"))?;
    let directory = DataDirectory::new(backup);
    ensure!(!directory.unfinished_backup().exists(), "the backup {shown} was not finished. Use another one");
    if directory.backup_manifest().exists() {
        return Ok(Some(Manifest::read(backup).context("the backup cannot be verified")?));
    }

    let store = directory.store();
    if !hongyan_store::exists(&store) {
        if let Some(inner) = last_backup_among(entries) {
            bail!("{shown} is not a backup, but it contains some, such as {}", inner.display());
        }
        bail!("{shown} is not a backup: it has neither {} nor a store in db", DataDirectory::BACKUP_MANIFEST);
    }

    // A store without a list of files is an old backup, unless it is in use, or was written by a later
    // release.
    ensure!(
        !hongyan_store::is_open(&store),
        "a node is running in {shown}. Make a backup of it with: hongyan backup"
    );
    ensure!(
        !hongyan_store::has_manifests(&store)?,
        "{} is missing. This is a data directory, or a backup that is damaged. See docs/backups.md",
        directory.backup_manifest().display()
    );
    Ok(None)
}

/// The backup whose name sorts last.
fn last_backup_among(entries: fs::ReadDir) -> Option<PathBuf> {
    let is_backup = |path: &PathBuf| DataDirectory::new(path).backup_manifest().exists();
    entries.flatten().map(|entry| entry.path()).filter(is_backup).max()
}

fn verify(backup: &Path, manifest: Option<&Manifest>, pace: &Pace) -> anyhow::Result<Vec<Damage>> {
    let store = DataDirectory::new(backup).store();
    let Some(manifest) = manifest else {
        // Without a manifest, only the apps and the store can be checked. Loading the apps fails if their
        // file is invalid.
        Config { data: backup.into(), ..Config::default() }.all_apps()?;
        return Ok(hongyan_store::inspect_backup(&store)?.into_iter().map(Damage::from).collect());
    };
    let damage = Verifier::new(pace).verify(manifest)?;
    if damage.is_empty() {
        hongyan_store::check_format(&store)?;
    }
    Ok(damage)
}

fn copy(
    backup: &Path,
    manifest: Option<&Manifest>,
    config: &Config,
    pace: &Arc<Pace>,
) -> hongyan_backup::Result<()> {
    let restore = Restore::begin(&config.data, pace.clone())?;
    match manifest {
        Some(manifest) => restore.copy(manifest)?,
        None => restore.copy_unlisted(backup)?,
    }
    restore.finish()
}

fn describe(backup: &Path, manifest: Option<&Manifest>) -> anyhow::Result<String> {
    let store = DataDirectory::new(backup).store();
    let repaired =
        if hongyan_store::is_incomplete(&store) { " Its store had lost data in a repair." } else { "" };
    let Some(Manifest { header, files, .. }) = manifest else {
        let time = calendar::format(store.acknowledged().metadata()?.mtime());
        return Ok(format!(
            "The backup is from release 0.3 or earlier, and its files are dated {time} UTC. Its store is \
             intact.{repaired}\nIt has no manifest, so only a running node can verify its uploaded files: \
             hongyan verify"
        ));
    };
    let time = calendar::format(header.at.cast_signed());
    Ok(format!(
        "The backup of the node {} from {time} UTC is intact: {files} files, {}.{repaired}",
        header.node,
        HumanBytes(header.bytes)
    ))
}
