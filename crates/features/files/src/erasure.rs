//! Deletes the files of erased users that the erasing node did not know, for example those of a node that was
//! away. Also ends the unfinished uploads of removed users.
//!
//! The removal of a user keeps the complete files.

use super::{Files, Result, record::State, source};
use hongyan_core::{
    log::Table,
    model::{Timestamp, UserId, UserKey},
    read::records::Record,
};
use hongyan_hub::{Hub, follow};
use serde::de::IgnoredAny;
use std::{collections::BTreeSet, time::Duration};

/// The wait after an erasure, so that one search for files serves all erasures that arrive meanwhile.
const DELAY: Duration = Duration::from_secs(3);

/// Records of removed users per read.
const REMOVALS_PAGE: usize = 5_000;

/// When a user was last erased, in milliseconds since 1970.
fn erased_at(hub: &Hub, user: &UserKey) -> Option<u64> {
    hub.erasing().erased_at(UserId::of(user)).map(Timestamp::millis)
}

impl Files {
    /// Whether an erasure covers a file with this owner and time.
    pub(super) fn is_erased(&self, owner: &UserKey, at: u64) -> bool {
        erased_at(&self.hub, owner).is_some_and(|erased| at <= erased)
    }

    /// Deletes all files that an erasure covers.
    ///
    /// # Errors
    /// If the store fails. The call can be repeated.
    pub async fn remove_erased(&self) -> Result<()> {
        self.wait_for_index().await?;
        let now = self.now();
        self.blocks.retain(|owner, age| !self.is_erased(owner, now.saturating_sub(age.as_millis() as u64)));

        let hub = self.hub.clone();
        let owners = self.index.lock().owners();
        let erased_owners = source::blocking(move || {
            let with_time = |owner: UserKey| Some((erased_at(&hub, &owner)?, owner));
            Ok(owners.into_iter().filter_map(with_time).collect::<Vec<_>>())
        });
        for (erased_at, owner) in erased_owners.await? {
            let ids = self.index.lock().files_of(&owner, |entry| entry.at <= erased_at);
            self.remove_all(ids).await?;
        }
        Ok(())
    }

    /// Runs [`Self::remove_erased`] after the start and after each erasure. Never returns.
    pub(super) async fn follow_erasures(&self) {
        let mut watch = self.hub.watch(&[Table::ERASURES], DELAY);
        loop {
            watch.next().await;
            follow::ready(&self.hub).await;
            watch.done("delete the files of erased users", self.remove_erased().await);
        }
    }

    /// Ends the uploads of removed users, after the start and after each removal. Never returns.
    pub(super) async fn follow_removals(&self) {
        let mut watch = self.hub.watch(&[Table::REMOVED_USERS], Duration::ZERO);
        loop {
            watch.next().await;
            follow::ready(&self.hub).await;
            watch.done("end the uploads of removed users", self.end_uploads_of_removed().await);
        }
    }

    async fn end_uploads_of_removed(&self) -> Result<()> {
        self.wait_for_index().await?;
        let mut removed = BTreeSet::new();
        let add = |record: Record<IgnoredAny>| removed.extend(record.owner.sibling(&record.name));
        self.hub.each_record(Table::REMOVED_USERS, REMOVALS_PAGE, add).await?;

        self.blocks.retain(|owner, _| !removed.contains(owner));
        for user in removed {
            let unfinished = self.index.lock().files_of(&user, |entry| entry.state == State::Uploading);
            self.remove_all(unfinished).await?;
        }
        Ok(())
    }
}
