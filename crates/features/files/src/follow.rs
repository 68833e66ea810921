//! Follows the records of files and their checksums, for the index and for the state machine of the copies.
//!
//! The *index* has all files in memory, for quotas and lists. The state machine (`Keeper`) decides which
//! nodes store a file.

use super::{
    FileId, Files, Result,
    checksums::Checksums,
    record::{Found, State, Stored},
};
use hongyan_core::files::{Input, Record};
use hongyan_core::{log::Table, read::records};
use hongyan_hub::Changed;
use serde::de::DeserializeOwned;
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// Records per read, of files and of checksums. A page of checksums has at most 11 MiB.
const FILES_PAGE: usize = 2_000;
const CHECKSUMS_PAGE: usize = 64;

impl Files {
    /// Applies each change of the records. Never returns.
    pub(super) async fn follow_records(&self) {
        let mut watch = self.hub.watch(&[Table::FILES, Table::CHECKSUMS], Duration::ZERO);
        loop {
            let changed = watch.next().await;
            watch.done("read the records of files", self.apply(changed).await);
            self.metrics.files_bytes.set(self.index.lock().bytes() as i64);
        }
    }

    async fn apply(&self, changed: Changed) -> Result<()> {
        let Changed::Records(records) = changed else { return self.load().await };
        for (table, _, name) in records {
            if let Ok(id) = name.parse() {
                self.refresh(table, id).await?;
            }
        }
        Ok(())
    }

    /// Reads both records of a file again, after its record in `table` has changed. Updates the index first,
    /// and then the state machine.
    async fn refresh(&self, table: Table, id: FileId) -> Result<()> {
        let found = self.find(id).await?;
        match &found {
            Found::Stored(stored) if table == Table::FILES => self.index.lock().set(id, Some(stored)),
            Found::Removed => self.index.lock().set(id, None),
            // Checksums do not concern the index. An unknown file keeps its entry, because the index counts
            // an upload before its record is written.
            Found::Stored(_) | Found::Unknown => {}
        }

        match found {
            Found::Removed => self.tell_removed(id).await?,
            Found::Stored(stored) if stored.is_on_disk() => {
                let checksum = self.checksums(id, stored.size).await?.map(|checksums| checksums.digest());
                self.tell(Input::Stored(id.0, Record { size: stored.size, checksum }));
            }
            // This node may have completed the upload since the read, and be sending its copy.
            Found::Stored(Stored { state: State::Uploading, .. }) => {}
            Found::Stored(_) | Found::Unknown => self.tell(Input::Unknown(id.0)),
        }
        Ok(())
    }

    /// Schedules the deletion of a file's bytes if its record was removed.
    pub(super) async fn notice_removal(&self, id: FileId) -> Result<()> {
        match self.find(id).await? {
            Found::Removed => self.tell_removed(id).await,
            Found::Stored(_) | Found::Unknown => Ok(()),
        }
    }

    async fn tell_removed(&self, id: FileId) -> Result<()> {
        let has_checksum = self.stored_checksums(id).await?.is_some();
        self.tell(Input::Removed { file: id.0, has_checksum });
        Ok(())
    }

    /// Reads all records. The index stays in use meanwhile, so that the quotas hold.
    ///
    /// Fills the index from the table of files, adds the checksums, tells the state machine, and at last
    /// deletes the bytes of removed files from the disk.
    async fn load(&self) -> Result<()> {
        // Files that the index, the checksums or the state machine know, but that may no longer have a
        // record.
        let mut doubtful: BTreeSet<_> = self.index.lock().select(|_| true).into_iter().collect();
        let mut on_disk = BTreeMap::new();

        let add_file = |id, stored: Stored| {
            doubtful.remove(&id);
            self.index.lock().set(id, Some(&stored));
            if stored.is_on_disk() {
                on_disk.insert(id, Record { size: stored.size, checksum: None });
            }
        };
        self.read_table(Table::FILES, FILES_PAGE, add_file).await?;
        self.loaded.send_replace(true);

        let add_checksums = |id, checksums: Checksums| match on_disk.get_mut(&id) {
            Some(record) => record.checksum = (checksums.size == record.size).then(|| checksums.digest()),
            None => {
                doubtful.insert(id);
            }
        };
        self.read_table(Table::CHECKSUMS, CHECKSUMS_PAGE, add_checksums).await?;

        doubtful.extend(self.copies.keeper.lock().files().map(FileId).filter(|id| !on_disk.contains_key(id)));
        self.tell_loaded(on_disk, doubtful).await?;

        // The error is logged, and the next sweep tries again.
        let _ = self.sweep_disk().await;
        Ok(())
    }

    /// Tells the state machine about all files. The records of the `doubtful` ones are read one by one.
    async fn tell_loaded(&self, on_disk: BTreeMap<FileId, Record>, doubtful: BTreeSet<FileId>) -> Result<()> {
        for (id, record) in on_disk {
            self.tell(Input::Stored(id.0, record));
            tokio::task::consume_budget().await;
        }
        for id in doubtful {
            self.refresh(Table::FILES, id).await?;
        }
        self.tell(Input::Loaded);
        Ok(())
    }

    /// Visits the records of a table that are named by the id of a file.
    async fn read_table<T>(
        &self,
        table: Table,
        limit: usize,
        mut visit: impl FnMut(FileId, T) + Send,
    ) -> Result<()>
    where
        T: DeserializeOwned + Send + 'static,
    {
        let visit = |record: records::Record<T>| {
            if let Ok(id) = record.name.parse() {
                visit(id, record.value);
            }
        };
        Ok(self.hub.each_record(table, limit, visit).await?)
    }
}
