//! Merges tables of `log`, and replaces or removes rows during the merge.
//!
//! The engine chooses the tables that it merges with a *strategy*. It has no call that rewrites given tables,
//! and its strategies cannot be implemented outside of it. This module therefore runs the engine's strategies
//! with settings that make them choose those tables (lsm-tree 3.1, `compaction/leveled`). An [`Edit`] changes
//! the rows as a compaction filter. The engine replaces the tables in one step, so a crash leaves the old or
//! the new ones.

use super::rewriting::Pauses;
use crate::{
    Embedded,
    codec::{self, LOG},
};
use fjall::{AbstractTree as _, Slice};
use hongyan_core::store::{Result, Seq};
use lsm_tree::{
    InternalValue, Table, ValueType,
    compaction::{
        CompactionFilter, CompactionStrategy, Factory, ItemAccessor, Leveled, Verdict, filter::Context,
    },
};
use std::{cell::Cell, collections::BTreeMap, path::PathBuf, sync::Arc};

/// The level to which the engine moves tables in the end.
pub(super) const LAST_LEVEL: u8 = 6;

/// Rows of `log` or `fact_log` by position.
pub(super) type LogRows = BTreeMap<Seq, Slice>;

/// What a merge changes.
#[derive(Default)]
pub(super) struct Edit {
    /// Rows before this position are removed.
    pub remove_before: Seq,
    /// All versions of these rows get the item of this value.
    pub replace: LogRows,
}

/// What the engine calls for each row of a merge.
#[derive(Default)]
struct Filter {
    edit: Edit,
    pauses: Option<Pauses>,
}

thread_local! {
    /// The filter of the merge that this thread is about to run. The engine's own merges run on its thread,
    /// and change nothing.
    static FILTER: Cell<Filter> = Cell::default();
}

/// Gives each merge the filter of its thread.
pub(crate) struct EditFactory;

impl Factory for EditFactory {
    fn name(&self) -> &'static str {
        "purge"
    }

    fn make_filter(&self, _: &Context) -> Box<dyn CompactionFilter> {
        Box::new(FILTER.take())
    }
}

impl CompactionFilter for Filter {
    fn filter_item(&mut self, row: ItemAccessor<'_>, _: &Context) -> lsm_tree::Result<Verdict> {
        if let Some(pauses) = &mut self.pauses {
            pauses.after_row();
        }

        let Ok(seq) = codec::read_seq(row.key()) else { return Ok(Verdict::Keep) };
        if seq < self.edit.remove_before {
            return Ok(Verdict::Destroy);
        }
        let Some(replacement) = self.edit.replace.get(&seq) else { return Ok(Verdict::Keep) };

        // The row keeps the number of its batch, from which a start concludes what has reached the tables.
        let value = codec::with_item_of(&row.value()?, replacement).map_err(std::io::Error::other)?;
        Ok(Verdict::ReplaceValue(value.into()))
    }
}

/// A table of `log`. Unlike the engine's handle, this does not keep the file.
#[derive(Clone, Debug)]
pub(super) struct LogTable {
    pub level: u8,
    /// The positions of its first and last row.
    pub first: Seq,
    pub last: Seq,
    pub bytes: u64,
    pub path: PathBuf,
}

impl Embedded {
    /// The current tables of `log`, by level. Those of the last level are in the order of their rows.
    pub(super) fn log_tables(&self) -> Result<Vec<LogTable>> {
        let log = &self.keyspaces[LOG];
        let position = |key: &[u8]| codec::read_seq(key).map_err(|error| self.malformed(log, error));

        let mut tables = Vec::new();
        for (level, runs) in (0..).zip(log.tree.current_version().iter_levels()) {
            for table in runs.iter().flat_map(|run| run.iter()) {
                tables.push(LogTable {
                    level,
                    first: position(table.metadata.key_range.min())?,
                    last: position(table.metadata.key_range.max())?,
                    bytes: table.metadata.file_size,
                    path: table.path.to_path_buf(),
                });
            }
        }
        Ok(tables)
    }

    /// Calls `merge`, which merges tables on this thread, with an edit and with pauses.
    pub(super) fn with_filter<T>(&self, edit: Edit, merge: impl FnOnce() -> T) -> T {
        FILTER.set(Filter { edit, pauses: Some(Pauses::new(self)) });
        let merged = merge();
        FILTER.take();
        merged
    }

    /// Runs one step of a strategy on this thread. The engine continues to write and merge other tables.
    pub(super) fn merge_log(&self, strategy: impl CompactionStrategy + 'static, edit: Edit) -> Result<()> {
        let tree = &self.keyspaces[LOG].tree;
        let merged = self.with_filter(edit, || tree.compact(Arc::new(strategy), self.oldest_read()));
        merged.map_err(|error| self.ingestion_error(error.into()))
    }

    /// Applies an edit to the tables from its first replaced row to its last one, and adds the rows that they
    /// lack. Returns `false`, and changes nothing, unless all tables are in the last level.
    pub(super) fn edit_last_level(&self, edit: Edit) -> Result<bool> {
        // The engine is made to choose the tables in two steps. A small table with the replaced rows is added
        // to level 0. Merging that level then rewrites exactly the tables that the small one overlaps.
        //
        // A further table in level 0 would extend the merge to the end of the log.
        let _no_new_table = self.keyspaces[LOG].tree.get_flush_lock();
        if self.log_tables()?.iter().any(|table| table.level != LAST_LEVEL) {
            return Ok(false);
        }

        self.add_table(&edit.replace).map_err(|error| self.ingestion_error(error.into()))?;
        // This merges level 0 with the tables that it overlaps. With a smaller target size, the engine would
        // write the result to a level between level 0 and the last one.
        self.merge_log(Leveled::default().with_l0_threshold(1).with_table_target_size(1 << 50), edit)?;
        Ok(true)
    }

    /// Writes these rows to a new table in level 0.
    ///
    /// They get the sequence number 0. A higher one would make the next start assume that the tables have all
    /// rows of the journals.
    pub(super) fn add_table(&self, rows: &LogRows) -> lsm_tree::Result<()> {
        let tree = &self.keyspaces[LOG].tree;
        let config = tree.tree_config();
        let id = tree.get_next_table_id();
        let path = config.path.join("tables").join(id.to_string());

        let mut writer = lsm_tree::table::Writer::new(path.clone(), id, 0)?
            .use_data_block_compression(fjall::CompressionType::Lz4);
        for (seq, value) in rows {
            let key = seq.to_be_bytes();
            writer.write(InternalValue::from_components(key, value.clone(), 0, ValueType::Value))?;
        }
        let Some((_, checksum)) = writer.finish()? else { return Ok(()) };

        let cache = config.cache.clone();
        let descriptors = config.descriptor_table.clone();
        let table = Table::recover(path, checksum, 0, tree.id(), cache, descriptors, false, false)?;
        tree.register_tables(&[table], None, None, &[], 0)
    }
}
