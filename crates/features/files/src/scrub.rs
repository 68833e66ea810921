//! Stores the progress of the *scrub*, the weekly read of all uploaded files on this disk, and the damage
//! that it has found, so that both survive a restart.
//!
//! The *stamp* of a copy changes when the copy is replaced or modified.

use super::{FileId, Files, source::blocking};
use hongyan_core::files::{Id, Input, Stamp};
use hongyan_support::{data_directory::DataDirectory, disk};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    time::Duration,
};
use tokio::time::{Instant, sleep};

const TICK: Duration = Duration::from_millis(250);
/// How often the position is stored. Damage is stored at once.
const SAVE_EVERY: Duration = Duration::from_secs(60);
/// How often damaged copies are read again. The error of a disk can pass.
const REREAD_EVERY: Duration = hongyan_core::time::DAY;

/// The content of [`DataDirectory::files_scrub`].
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct State {
    /// The last file that the check has read.
    reached: Option<Id>,
    damaged: BTreeMap<Id, Stamp>,
}

pub(super) struct Scrub {
    path: PathBuf,
    state: Mutex<State>,
}

impl Scrub {
    /// Without a readable state, the check begins anywhere, and finds the damage again.
    pub fn load(data: &Path) -> Self {
        let path = DataDirectory::new(data).files_scrub();
        let state = serde_json::from_slice(&std::fs::read(&path).unwrap_or_default()).unwrap_or_default();
        Self { path, state: Mutex::new(state) }
    }

    /// The file after which the check continues.
    pub fn reached(&self) -> FileId {
        self.state.lock().reached.map_or_else(FileId::random, FileId)
    }

    pub fn reach(&self, id: FileId) {
        self.state.lock().reached = Some(id.0);
    }

    pub fn damaged(&self) -> Vec<(FileId, Stamp)> {
        self.state.lock().damaged.iter().map(|(id, stamp)| (FileId(*id), *stamp)).collect()
    }

    /// Records the stamp of a damaged copy. `None`: the copy is good or gone.
    pub fn note(&self, id: FileId, damaged: Option<Stamp>) {
        match damaged {
            Some(stamp) => self.state.lock().damaged.insert(id.0, stamp),
            None => self.state.lock().damaged.remove(&id.0),
        };
    }

    /// Stores the changes. Never returns.
    pub async fn save(&self) {
        let mut saved = self.state.lock().clone();
        let mut saved_at = Instant::now();
        loop {
            sleep(TICK).await;
            let state = self.state.lock().clone();
            let is_position_due = state != saved && saved_at.elapsed() >= SAVE_EVERY;
            if state.damaged == saved.damaged && !is_position_due {
                continue;
            }

            let path = self.path.clone();
            let write = move || disk::replace(&path, &serde_json::to_vec(&state)?).map(|()| state);
            match blocking(|| Ok(write())).await {
                Ok(Ok(state)) => {
                    saved = state;
                    saved_at = Instant::now();
                }
                _ => sleep(SAVE_EVERY).await,
            }
        }
    }
}

impl Files {
    /// Reads the damaged copies again: after a start, and then every day. Never returns.
    pub(super) async fn reread_damaged(&self) {
        // The sender outlives this call.
        let _ = self.loaded.subscribe().wait_for(|is_loaded| *is_loaded).await;
        let job = self.hub.jobs().register("damaged_files").lasting(hongyan_core::time::DAY);
        let mut run = job.due(Duration::ZERO).await;
        loop {
            for (id, stamp) in self.scrub.damaged() {
                let record = self.copies.keeper.lock().record(id.0);
                if self.disk.has_changed(id, stamp).await {
                    self.scrub.note(id, None);
                } else if let Some(record) = record
                    && self.read_copy(id, record.size).await.is_ok()
                {
                    self.tell(Input::Changed(id.0));
                }
            }
            run.succeed();
            run = job.due(REREAD_EVERY).await;
        }
    }
}
