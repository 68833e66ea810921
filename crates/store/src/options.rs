//! Settings of the store and of the engine.

use crate::{codec::KEYSPACES, error::engine_error, manifest};
use fjall::{
    AbstractTree as _, CompressionType, Database, DatabaseBuilder, KeyspaceCreateOptions,
    compaction::Leveled,
    config::{BlockSizePolicy, BloomConstructionPolicy, CompressionPolicy, FilterPolicy, FilterPolicyEntry},
};
use hongyan_core::store::{Indexer, Result};
use lsm_tree::{SequenceNumberCounter, coding::Encode as _};
use std::{path::Path, sync::Arc};

/// Settings of [`Embedded`](crate::Embedded).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    /// Size of the block cache in bytes. Default 64 MiB.
    pub cache: u64,
    /// Maximum total size of the journals in bytes, at least 64 MiB. Every start reads all of them, so this also limits how long
    /// a start takes. Default 256 MiB.
    pub journals: u64,
    /// Maximum size of a memtable of `log`, in bytes. Appends are delayed while all memtables and buffers together exceed eight times
    /// this size. A keyspace keeps the value with which it was created. Default 16 MiB.
    pub memtable: u64,
    /// Size in bytes at which the buffer with the newest rows of `history` and `inbox` is written to tables. It continues to grow
    /// while the previous one is written. Writes wait while both together have six times this size. Default 32 MiB, which holds
    /// about 130,000 private messages.
    pub buffer: u64,
    /// Free disk space that messages leave, in bytes. Below half of it, appends fail with [`StoreError::Full`]. The engine needs space
    /// for the tables that it writes in the background, and does not recover from a write that fails. Deleting old items may use three
    /// quarters of it. Default 1 GiB.
    ///
    /// [`StoreError::Full`]: hongyan_core::store::StoreError::Full
    pub reserve: u64,
    /// Settings of the index.
    pub indexer: Indexer,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            cache: 64 << 20,
            journals: 256 << 20,
            memtable: 16 << 20,
            buffer: 32 << 20,
            reserve: 1 << 30,
            indexer: Indexer::default(),
        }
    }
}

impl Options {
    pub(crate) fn builder(&self, path: &Path) -> DatabaseBuilder<Database> {
        Database::builder(path)
            // One thread writes and merges tables. With more, the engine passes merges back and forth between them, because
            // its first thread only writes tables.
            .worker_threads(1)
            .cache_size(self.cache)
            .max_journaling_size(self.journals.max(64 << 20))
            // `journal` reads them, and they are deleted soon.
            .journal_compression(CompressionType::None)
            // Each append syncs the journal itself.
            .manual_journal_persist(true)
    }
}

/// The size at which a memtable of this keyspace is full.
pub(crate) fn memtable_size(name: &str, memtable: u64) -> u64 {
    if matches!(name, "log" | "history" | "inbox") { memtable } else { memtable.min(8 << 20) }
}

/// How the tables of the large keyspaces are merged. Merging after eight tables instead of four saves merges, but a read has to search
/// a few more tables.
pub(crate) fn merging() -> Arc<Leveled> {
    Arc::new(Leveled::default().with_l0_threshold(8).with_table_target_size(64 << 20))
}

/// Settings with which a keyspace is created. The engine stores them.
pub(crate) fn keyspace(name: &str, memtable: u64) -> KeyspaceCreateOptions {
    let options = KeyspaceCreateOptions::default()
        .max_memtable_size(memtable_size(name, memtable))
        .data_block_compression_policy(CompressionPolicy::all(CompressionType::Lz4))
        .index_block_compression_policy(CompressionPolicy::disabled());
    match name {
        // Tables do not overlap, so the engine moves them to the last level without merging. Nearly all lookups are for rows
        // that exist, so filters would not help.
        "log" => options
            .data_block_size_policy(BlockSizePolicy::all(4 << 10))
            .compaction_strategy(merging())
            .filter_policy(FilterPolicy::disabled())
            .expect_point_read_hits(true),
        // Read by ranges, for which filters do not help either.
        "history" | "inbox" => options
            .data_block_size_policy(BlockSizePolicy::all(8 << 10))
            .compaction_strategy(merging())
            .filter_policy(FilterPolicy::disabled()),
        // Nearly all messages that are looked up here are missing, so a filter saves most reads.
        "recalls" => {
            let filter = FilterPolicyEntry::Bloom(BloomConstructionPolicy::BitsPerKey(10.0));
            options.filter_policy(FilterPolicy::all(filter))
        }
        // Its rows are deleted soon.
        "meta" => options.data_block_compression_policy(CompressionPolicy::disabled()),
        _ => options,
    }
}

/// The key and value in the engine's list of keyspaces that turn on compression for one of [`KEYSPACES`].
pub(crate) fn compression_row(keyspace: usize) -> (Vec<u8>, Vec<u8>) {
    let number = manifest::number_of(keyspace).to_be_bytes();
    // A policy with one entry applies to all levels.
    let policy = [&[1][..], &CompressionType::Lz4.encode_into_vec()].concat();
    ([&b"c"[..], &number, b"data_block_compression_policy"].concat(), policy)
}

/// Turns on compression for the keyspaces of an existing store. The engine has no call for this, so it changes the engine's list of keyspaces
/// (fjall 3.1, `meta_keyspace.rs`).
pub(crate) fn compress_new_tables(store: &Path) -> Result<()> {
    let list = store.join("keyspaces/0");
    if !list.join("current").exists() {
        return Ok(());
    }
    let write = || {
        let seqno = SequenceNumberCounter::default();
        let tree = lsm_tree::Config::new(&list, seqno.clone(), SequenceNumberCounter::default()).open()?;
        seqno.set(tree.get_highest_seqno().map_or(0, |highest| highest + 1));
        let mut table = tree.ingestion()?;
        for (key, policy) in (0..KEYSPACES.len()).map(compression_row) {
            table.write(key, policy)?;
        }
        table.finish()
    };
    write().map_err(|error: lsm_tree::Error| engine_error(&list, error.into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_keyspaces_of_an_old_store_get_compression() {
        let directory = tempfile::tempdir().unwrap();
        let plain =
            || KeyspaceCreateOptions::default().data_block_compression_policy(CompressionPolicy::disabled());
        let compressed = || {
            let db = Database::builder(directory.path()).open().unwrap();
            let keyspaces = ["meta"].iter().chain(&KEYSPACES).map(|name| db.keyspace(name, plain).unwrap());
            keyspaces
                .filter(|of| of.tree.tree_config().data_block_compression_policy[0] == CompressionType::Lz4)
                .count()
        };
        assert_eq!(compressed(), 0);
        for _ in 0..2 {
            compress_new_tables(directory.path()).unwrap();
            assert_eq!(compressed(), KEYSPACES.len());
        }
    }
}
