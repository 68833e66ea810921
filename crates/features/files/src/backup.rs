//! The files in `hongyan backup` and `hongyan import`. Those in a bucket stay there.
//!
//! Invariant: a backup gets only bytes that match their checksums.

use super::{
    Code, FileError, FileId, Files, Result,
    disk::{self, create_directory},
    record::State,
    shares::Payer,
    source::{self, Source, blocking},
};
use std::{
    collections::BTreeSet,
    fs::{self, File},
    io::{self, Write as _},
    path::{Path, PathBuf},
    sync::Arc,
};

/// Begins the error of a backup that exists, but lacks files.
pub const INCOMPLETE: &str = "the backup has all messages, but lacks ";

/// Links a file into the directory `root`, or copies it if that is on another file system.
fn duplicate(from: &Path, root: &Path, id: FileId) -> io::Result<()> {
    let to = disk::path(root, id);
    create_directory(&disk::shard(root, id.shard()))?;
    if to.exists() || fs::hard_link(from, &to).is_ok() {
        return Ok(());
    }
    let partial = to.with_extension("partial");
    fs::copy(from, &partial)?;
    File::open(&partial)?.sync_all()?;
    fs::rename(partial, to)
}

/// Makes the names of these files durable.
fn sync(root: &Path, ids: &[FileId]) -> io::Result<()> {
    let shards: BTreeSet<PathBuf> = ids.iter().map(|id| disk::shard(root, id.shard())).collect();
    for directory in shards.iter().map(PathBuf::as_path).chain(root.ancestors().take(2)) {
        if directory.exists() {
            File::open(directory)?.sync_all()?;
        }
    }
    Ok(())
}

/// Copies the files of one data directory to another, and returns their number. Blocks.
///
/// # Errors
/// If a file cannot be read or written. The call can be repeated.
pub fn import(from: &Path, to: &Path) -> io::Result<usize> {
    let (from, to) = (disk::directory(from), disk::directory(to));
    let ids = disk::list(&from)?;
    for id in &ids {
        duplicate(&disk::path(&from, *id), &to, *id)?;
    }
    sync(&to, &ids)?;
    Ok(ids.len())
}

impl Files {
    /// Adds all files on the disks of the cluster to the backup in `directory`.
    ///
    /// # Errors
    /// A text that begins with [`INCOMPLETE`], if some could not be added.
    pub async fn backup(self: &Arc<Self>, directory: &Path) -> std::result::Result<(), String> {
        if !*self.loaded.borrow() {
            self.wait_for_index().await.map_err(|error| format!("{INCOMPLETE}the files: {error}"))?;
        }
        let root = disk::directory(directory);
        let ids = self.index.lock().select(|entry| entry.state == State::Complete && !entry.in_bucket);
        let (mut failed, mut first) = (0, None);
        for id in ids.iter().copied() {
            let Err(error) = self.add_to_backup(id, root.clone()).await else { continue };
            if !self.live(id).await.is_err_and(|error| error.code == Code::Gone) {
                failed += 1;
                first.get_or_insert((id, error));
            }
        }
        if let Some((id, error)) = first {
            return Err(format!("{INCOMPLETE}{failed} of {} files, such as {id}: {error}", ids.len()));
        }
        blocking(move || Ok(sync(&root, &ids)?))
            .await
            .map_err(|error| format!("{INCOMPLETE}the files: {error}"))
    }

    async fn add_to_backup(self: &Arc<Self>, id: FileId, root: PathBuf) -> Result<()> {
        let size = self.live(id).await?.size;
        let reader = self.reader(id, size).await?;
        let (from, to) = (self.disk.path(id), root.clone());
        let is_added =
            reader.is_good_here().await && blocking(move || Ok(duplicate(&from, &to, id)?)).await.is_ok();
        if !is_added {
            write(reader.stream(0..size, Payer::Node), root, id).await?;
        }
        if self.copies.keeper.lock().is_disputed(id.0) {
            return Err(FileError::new(
                Code::Unavailable,
                "its copies differ, so the one in the backup may be wrong",
            ));
        }
        Ok(())
    }
}

/// Writes a file into the directory `root`. After a failure, nothing of it is left.
async fn write(mut bytes: Source<'static>, root: PathBuf, id: FileId) -> Result<()> {
    let path = disk::path(&root, id);
    let partial = path.with_extension("partial");
    let (created, renamed) = (partial.clone(), partial.clone());
    let written = async {
        let create =
            move || create_directory(&disk::shard(&root, id.shard())).and_then(|()| File::create(created));
        let mut file = blocking(move || Ok(create()?)).await?;
        while let Some(chunk) = source::batch(&mut bytes).await? {
            file = blocking(move || Ok(file.write_all(&chunk).map(|()| file)?)).await?;
        }
        blocking(move || Ok(file.sync_all().and_then(|()| fs::rename(renamed, path))?)).await
    };
    let written = written.await;
    if written.is_err() {
        // The first error is the one to report.
        let _ = blocking(move || Ok(fs::remove_file(partial)?)).await;
    }
    written
}
