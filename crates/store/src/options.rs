//! Settings of the store and of the engine.

use crate::{
    codec::{HISTORY, INBOX, KEYSPACES, LOG},
    error::engine_error,
    keyspaces,
    purge::EditFactory,
};
use fjall::{
    AbstractTree as _, CompressionType, Database, DatabaseBuilder, KeyspaceCreateOptions,
    compaction::Leveled,
    config::{
        BlockSizePolicy, BloomConstructionPolicy, CompressionPolicy, FilterPolicy, FilterPolicyEntry,
        PartitioningPolicy,
    },
};
use hongyan_core::store::{Indexer, Result};
use lsm_tree::{SequenceNumberCounter, coding::Encode as _};
use std::{path::Path, sync::Arc};

/// Settings of [`Embedded`](crate::Embedded).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    /// Size of the block cache in bytes. Default 64 MiB.
    pub cache: u64,
    /// Maximum total size of the journals in bytes, at least 64 MiB. Every start reads all of them, so this
    /// also limits how long a start takes. Default 256 MiB.
    pub journals: u64,
    /// Maximum size of a memtable of `log`, in bytes. Appends are delayed while all memtables and buffers
    /// together exceed eight times this size. A keyspace keeps the value with which it was created. Default
    /// 16 MiB.
    pub memtable: u64,
    /// Size in bytes at which the buffer with the newest rows of `history` and `inbox` is written to tables.
    /// It continues to grow while the previous one is written. Writes wait while both together have six times
    /// this size. Default 32 MiB, which holds about 130,000 private messages.
    pub buffer: u64,
    /// Disk space that is kept free, in bytes. Below it, the node refuses new messages. Below half of it,
    /// appends fail with [`StoreError::Full`]. The engine needs space for the tables that it writes in the
    /// background, and does not recover from a write that fails. Deleting old items may use three quarters of
    /// it. Default 1 GiB.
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
            // One thread writes and merges tables. With more, the engine passes merges back and forth between
            // them, because its first thread only writes tables.
            .worker_threads(1)
            .cache_size(self.cache)
            .max_journaling_size(self.journals.max(64 << 20))
            // The module `journal` reads only uncompressed journals, and they are deleted soon anyway.
            .journal_compression(CompressionType::None)
            // Each append syncs the journal itself.
            .manual_journal_persist(true)
            .with_compaction_filter_factories(Arc::new(|_| Some(Arc::new(EditFactory))))
    }
}

/// The keyspaces that grow with each message.
const LARGE: [usize; 3] = [LOG, HISTORY, INBOX];

fn is_large(name: &str) -> bool {
    LARGE.iter().any(|index| KEYSPACES[*index] == name)
}

/// The size at which a memtable of this keyspace is full.
pub(crate) fn memtable_size(name: &str, memtable: u64) -> u64 {
    if is_large(name) { memtable } else { memtable.min(8 << 20) }
}

/// How the tables of the large keyspaces are merged. Merging after eight tables instead of four saves merges,
/// but a read has to search a few more tables.
pub(crate) fn merging() -> Arc<Leveled> {
    Arc::new(Leveled::default().with_l0_threshold(8).with_table_target_size(64 << 20))
}

/// Like [`merging`], but after sixteen tables. That saves a third of the merges when their cost limits the
/// rate of messages, and doubles the tables that a read searches.
///
/// The engine derives the sizes of its levels from the product of the two numbers. It is the same in both
/// strategies, so a change between them moves no tables.
pub(crate) fn merging_in_a_rush() -> Arc<Leveled> {
    Arc::new(Leveled::default().with_l0_threshold(16).with_table_target_size(32 << 20))
}

/// Settings with which a keyspace is created. The engine stores them.
pub(crate) fn keyspace(name: &str, memtable: u64) -> KeyspaceCreateOptions {
    let mut options = KeyspaceCreateOptions::default()
        .max_memtable_size(memtable_size(name, memtable))
        .data_block_compression_policy(CompressionPolicy::all(CompressionType::Lz4))
        .index_block_compression_policy(CompressionPolicy::disabled());
    if is_large(name) {
        // Otherwise, the whole index of each table stays in memory, or is read for a single row.
        options = options.index_block_partitioning_policy(PartitioningPolicy::all(true));
    }

    match name {
        // Tables do not overlap, so the engine moves them to the last level without merging. Nearly all
        // lookups are for rows that exist, so filters would not help.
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

/// A key and a value in the engine's list of keyspaces.
type Setting = (Vec<u8>, Vec<u8>);

/// The setting that gives the engine's option `name` this value in one of [`KEYSPACES`]. The engine calls an
/// option with one value per level of tables a *policy*.
fn policy(keyspace: usize, name: &str, value: &[u8]) -> Setting {
    let number = keyspaces::number_of(keyspace).to_be_bytes();
    // A policy with one entry applies to all levels.
    ([b"c", &number[..], name.as_bytes()].concat(), [&[1], value].concat())
}

/// The setting that turns on compression for one of [`KEYSPACES`].
pub(crate) fn compression_row(keyspace: usize) -> Setting {
    policy(keyspace, "data_block_compression_policy", &CompressionType::Lz4.encode_into_vec())
}

/// Turns on compression for the keyspaces of an existing store.
pub(crate) fn compress_new_tables(store: &Path) -> Result<()> {
    change_settings(store, (0..KEYSPACES.len()).map(compression_row))
}

/// Lets the large keyspaces of an existing store split the indexes of their tables into blocks.
pub(crate) fn partition_new_indexes(store: &Path) -> Result<()> {
    change_settings(store, LARGE.map(|keyspace| policy(keyspace, "index_block_partitioning_policy", &[1])))
}

/// Changes settings of existing keyspaces. `settings` must be sorted by key.
///
/// The engine has no call for this. The function therefore writes to the engine's list of keyspaces (fjall
/// 3.1, `meta_keyspace.rs`).
fn change_settings(store: &Path, settings: impl IntoIterator<Item = Setting>) -> Result<()> {
    let list = store.join("keyspaces/0");
    if !list.join("current").exists() {
        return Ok(());
    }
    let write = || {
        let seqno = SequenceNumberCounter::default();
        let tree = lsm_tree::Config::new(&list, seqno.clone(), SequenceNumberCounter::default()).open()?;
        seqno.set(tree.get_highest_seqno().map_or(0, |highest| highest + 1));
        let mut table = tree.ingestion()?;
        for (key, value) in settings {
            table.write(key, value)?;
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

    #[test]
    fn the_large_keyspaces_of_an_old_store_get_partitioned_indexes() {
        let directory = tempfile::tempdir().unwrap();
        let partitioned = || {
            let db = Database::builder(directory.path()).open().unwrap();
            let mut names = [&["meta"][..], &KEYSPACES].concat();
            names.retain(|name| {
                let keyspace = db.keyspace(name, KeyspaceCreateOptions::default).unwrap();
                keyspace.tree.tree_config().index_block_partitioning_policy[0]
            });
            names
        };
        assert_eq!(partitioned(), [""; 0]);
        partition_new_indexes(directory.path()).unwrap();
        assert_eq!(partitioned(), ["log", "history", "inbox"]);
    }
}
