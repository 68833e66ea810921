//! Checks the uploaded files for `hongyan verify`. The [`Keeper`](hongyan_core::files::Keeper) schedules the
//! weekly check.

use super::{Code, FileId, Files, Result, record::State};
use hongyan_backup::Damage;
use hongyan_core::files::Input;
use hongyan_support::pace::Pace;
use std::{sync::Arc, time::Instant};

impl Files {
    /// The complete files on the disks of the cluster.
    pub(super) async fn on_disks(&self) -> Result<Vec<FileId>> {
        if !*self.loaded.borrow() {
            self.wait_for_index().await?;
        }
        Ok(self.index.lock().select(|entry| entry.state == State::Complete && !entry.in_bucket))
    }

    /// Whether a file was deleted.
    pub(super) async fn is_gone(&self, id: FileId) -> bool {
        self.live(id).await.is_err_and(|error| error.code == Code::Gone)
    }

    /// The size of the files that [`Self::verify`] counts in its pace.
    pub async fn bytes_on_disks(&self) -> Result<u64> {
        let size = |id: FileId| Some(self.copies.keeper.lock().record(id.0)?.size);
        Ok(self.on_disks().await?.into_iter().filter_map(size).sum())
    }

    /// Reads all copies on this disk. Returns the damaged ones, and the files that no linked node has. Their
    /// repair begins at once.
    pub async fn verify(self: &Arc<Self>, pace: &Pace) -> Result<Vec<Damage>> {
        let mut damages = Vec::new();
        for id in self.on_disks().await? {
            let fault = self.fault_of(id, pace).await.transpose();
            if let Some(what) = fault
                && !self.is_gone(id).await
            {
                damages.push(Damage { file: self.disk.path(id), what: what?.into() });
                self.tell(Input::Changed(id.0));
            }
        }
        Ok(damages)
    }

    /// What is wrong with a file, if anything.
    async fn fault_of(self: &Arc<Self>, id: FileId, pace: &Pace) -> Result<Option<&'static str>> {
        let size = self.live(id).await?.size;
        let began = Instant::now();
        let is_good = self.reader(id, size).await?.is_good_here().await;
        tokio::time::sleep(pace.count(size, began)).await;

        if is_good {
            return Ok(None);
        }
        if tokio::fs::try_exists(self.disk.path(id)).await? {
            return Ok(Some("this copy of an uploaded file is damaged"));
        }
        if self.holder(id, size, &[]).await.is_none() {
            return Ok(Some("no linked node has this uploaded file"));
        }
        Ok(None)
    }
}
