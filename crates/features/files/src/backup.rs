//! Copies uploaded files for `hongyan backup` and `hongyan import`. Files in an S3 bucket are not copied.
//!
//! Invariant: a backup gets only bytes that match their checksums.

use super::{
    Code, FileError, FileId, Files,
    checksums::Checksums,
    disk::{self, create_directory},
    shares::Payer,
    source::{self, blocking},
};
use hongyan_backup::Writer;
use std::{
    collections::BTreeSet,
    fs::{self, File},
    io,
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
    let from = disk::directory(from);
    let to = disk::directory(to);
    let ids = disk::list(&from)?;
    for id in &ids {
        duplicate(&disk::path(&from, *id), &to, *id)?;
    }
    sync(&to, &ids)?;
    Ok(ids.len())
}

/// Why a file is not in a backup.
enum Failure {
    /// No node has a good copy of the file. The backup continues.
    File(FileError),
    /// The backup cannot be written.
    Backup(hongyan_backup::Error),
}

impl From<FileError> for Failure {
    fn from(error: FileError) -> Self {
        Self::File(error)
    }
}

/// Runs a step of a backup.
async fn write<T: Send + 'static>(
    writer: &Arc<Writer>,
    step: impl FnOnce(&Writer) -> hongyan_backup::Result<T> + Send + 'static,
) -> Result<T, Failure> {
    let writer = writer.clone();
    blocking(move || Ok(step(&writer))).await?.map_err(Failure::Backup)
}

impl Files {
    /// Adds all files on the disks of the cluster to a backup. If some have no good copy, returns a text that
    /// begins with [`INCOMPLETE`].
    pub async fn backup(self: &Arc<Self>, writer: &Arc<Writer>) -> hongyan_backup::Result<Option<String>> {
        let ids = match self.on_disks().await {
            Ok(ids) => ids,
            Err(error) => return Ok(Some(format!("{INCOMPLETE}the files: {error}"))),
        };

        let mut failed = 0;
        let mut first_failure = None;
        for id in ids.iter().copied() {
            match self.add_to_backup(id, writer).await {
                Err(Failure::Backup(error)) => return Err(error),
                Err(Failure::File(error)) if !self.is_gone(id).await => {
                    failed += 1;
                    first_failure.get_or_insert((id, error));
                }
                Ok(()) | Err(Failure::File(_)) => {}
            }
        }

        let Some((id, error)) = first_failure else { return Ok(None) };
        Ok(Some(format!("{INCOMPLETE}{failed} of {} files, such as {id}: {error}", ids.len())))
    }

    async fn add_to_backup(self: &Arc<Self>, id: FileId, writer: &Arc<Writer>) -> Result<(), Failure> {
        let size = self.live(id).await?.size;
        let checksums = self.checksums(id, size).await?;
        let name = disk::path(&disk::directory(Path::new("")), id);
        let original = self.disk.path(id);

        // The local copy is shared by a hard link if possible. If not, this step returns an empty file of the
        // backup, which is filled from the good blocks of all copies.
        let begun = write(writer, move |writer| {
            let is_right = |link: &Path, _| {
                checksums.is_some_and(|right| Checksums::of_path(link).is_ok_and(|read| read == *right))
            };
            if writer.share(&name, &original, is_right)? { Ok(None) } else { writer.begin(&name).map(Some) }
        });
        if let Some(mut file) = begun.await? {
            let mut bytes = self.reader(id, size).await?.stream(0..size, Payer::Node);
            while let Some(chunk) = source::batch(&mut bytes).await? {
                file = write(writer, move |_| file.write(&chunk).map(|()| file)).await?;
            }
            write(writer, |writer| writer.add(file)).await?;
        }

        // A file is disputed if its copies differ and it has no checksums to decide between them.
        if self.copies.keeper.lock().is_disputed(id.0) {
            let why = "its copies differ, so the one in the backup may be wrong";
            return Err(FileError::new(Code::Unavailable, why).into());
        }
        Ok(())
    }
}
