//! Writes replacements into the tables of `log`.
//!
//! `log` only gets rows at its end, so its tables do not overlap. If a stored item changes, as a recalled
//! message does, the new item is a *replacement*: a row in `fact_log` at the same position, which readers
//! prefer. A purge rewrites the tables that have such positions, a few at a time, and then deletes their
//! replacements.
//!
//! Invariant: a replacement is deleted only when each version of its row in `log` has the same item.

use super::{
    Beginning,
    merging::{Edit, LAST_LEVEL, LogRows, LogTable},
    require_deleted,
};
use crate::{
    Embedded,
    append::Rows,
    codec::{self, FACT_LOG, LOG},
    error::io_error,
    space::Purpose,
};
use hongyan_core::store::{
    Result, ScanOrder, Seq,
    index::{is_placeholder, placeholder},
};
use hongyan_support::pace::Pace;
use std::ops::{
    Bound::{Excluded, Included, Unbounded},
    ControlFlow::{Break, Continue},
};

/// Adjacent tables are rewritten as one, up to this size in bytes. Fewer tables make the engine's bookkeeping
/// faster.
const MAX_TABLE_BYTES: u64 = if cfg!(test) { 24 << 10 } else { 64 << 20 };
/// Size of the replacements that are applied at a time, in bytes.
const MAX_REPLACEMENT_BYTES: usize = if cfg!(test) { 4 << 10 } else { 16 << 20 };
/// Replacements that one commit deletes.
const DELETED_PER_COMMIT: usize = 512;

/// The last position in the run of adjacent tables that can be rewritten together with the row at `seq`.
/// `tables` are in the order of their rows.
fn end_of_merge(tables: &[LogTable], seq: Seq) -> Seq {
    let mut later = tables.iter().skip_while(|table| table.last < seq);
    let Some(first) = later.next() else { return Seq::MAX };

    let mut bytes = first.bytes;
    let fitting = later.take_while(|table| {
        bytes += table.bytes;
        bytes <= MAX_TABLE_BYTES
    });
    fitting.last().unwrap_or(first).last
}

impl Embedded {
    /// Applies the replacements of the rows that were stored at the `beginning`, and removes the rows that
    /// were trimmed (deleted for their age).
    ///
    /// Each round reads the replacements for a few adjacent tables, rewrites these tables, and then deletes
    /// the replacements.
    pub(super) fn apply_replacements(&self, beginning: Beginning, pace: &Pace) -> Result<()> {
        let remove_before = self.replace_last_trimmed(beginning.trimmed)?;

        let mut after = 0;
        loop {
            pace.check().map_err(io_error(&self.path))?;
            let mut tables = self.log_tables()?;
            tables.retain(|table| table.level == LAST_LEVEL);
            let replacements = self.next_replacements(&tables, after, beginning.last_item)?;
            let Some((last, _)) = replacements.last_key_value() else { return Ok(()) };
            after = *last;

            // Earlier replacements need not be applied: their rows are in no table any more, or the merge
            // removes them.
            let first_row = tables.first().map_or(0, |table| table.first).min(beginning.trimmed + 1);
            let replace = replacements.clone().split_off(&remove_before.max(first_row));
            self.rewrite_tables(&tables, remove_before, &replace)?;
            self.delete_replacements(&replacements)?;
        }
    }

    /// Trimming drops only whole tables. If `log` still has trimmed items, this replaces the last one with a
    /// placeholder, so that its table is rewritten. Returns the position of that item, before which rows can
    /// be removed, or 0 if there is none.
    fn replace_last_trimmed(&self, trimmed: Seq) -> Result<Seq> {
        let mut last = None;
        let mut has_content = false;
        let range = (Unbounded, Included(&trimmed.to_be_bytes()[..]));
        self.view().scan(LOG, range, ScanOrder::Descending, |key, value| {
            let item = codec::read_log(value)?;
            // Before format 2, `log` also had facts.
            if !item.id.series.facts {
                // Nothing is left to purge if the only trimmed row is the placeholder of an earlier purge.
                has_content = last.is_some() || !is_placeholder(&item);
                last = last.or(Some(codec::read_seq(key)?));
            }
            Ok(if has_content { Break(()) } else { Continue(()) })
        })?;

        if has_content {
            self.add_replacements(last.as_slice())?;
        }
        Ok(last.unwrap_or(0))
    }

    /// Copies rows of `log` to replacements, unless they have one. A trimmed item becomes a placeholder.
    pub(super) fn add_replacements(&self, seqs: &[Seq]) -> Result<()> {
        self.apply_backpressure();
        let mut writer = self.writer.lock();
        let view = self.writer_view(&writer);
        let mut rows = Rows::without_new_items(self, &writer, 0);

        for seq in seqs {
            let stored = view.log_row(LOG, *seq)?.filter(|item| !item.id.series.facts);
            let Some(item) = stored else { continue };
            if *seq <= view.trimmed {
                placeholder(item.id).inspect(|empty| rows.put_item(FACT_LOG, *seq, empty));
            } else if view.log_row(FACT_LOG, *seq)?.is_none() {
                rows.put_item(FACT_LOG, *seq, &item);
            }
        }
        rows.commit_any(&mut writer, Purpose::Store)
    }

    /// The next replacements that one merge applies.
    fn next_replacements(&self, tables: &[LogTable], after: Seq, upto: Seq) -> Result<LogRows> {
        let mut found = LogRows::new();
        if after >= upto {
            return Ok(found);
        }

        let mut end = None;
        let mut bytes = 0;
        let range = (Excluded(&after.to_be_bytes()[..]), Included(&upto.to_be_bytes()[..]));
        self.view().scan(FACT_LOG, range, ScanOrder::Ascending, |key, value| {
            let seq = codec::read_seq(key)?;
            if end.is_some_and(|end| seq > end) || bytes >= MAX_REPLACEMENT_BYTES {
                return Ok(Break(()));
            }
            // A row of `fact_log` that is no fact is a replacement.
            if !codec::read_item_id(value)?.series.facts {
                end.get_or_insert_with(|| end_of_merge(tables, seq));
                bytes += value.len();
                // A copy, because the value would keep its whole block in memory.
                found.insert(seq, value[..].into());
            }
            Ok(Continue(()))
        })?;
        Ok(found)
    }

    /// Rewrites those of the `tables` that are between the first row of `replace` and its last one.
    fn rewrite_tables(&self, tables: &[LogTable], remove_before: Seq, replace: &LogRows) -> Result<()> {
        let mut seqs = replace.keys().copied();
        let Some(first) = seqs.next() else { return Ok(()) };
        let last = seqs.next_back().unwrap_or(first);

        let old = tables.iter().filter(|table| table.first <= last && first <= table.last);
        let bytes: u64 = old.clone().map(|table| table.bytes).sum();
        self.space.check(bytes + 2 * MAX_REPLACEMENT_BYTES as u64, Purpose::Store)?;

        let old: Vec<_> = old.map(|table| table.path.clone()).collect();
        self.replace_tables(&self.keyspaces[LOG], &old, || {
            while !self.edit_last_level(Edit { remove_before, replace: replace.clone() })? {
                self.flatten_log()?;
            }
            Ok(())
        })?;
        require_deleted(&old)
    }

    /// Deletes these replacements, except for those that have changed since they were read.
    fn delete_replacements(&self, applied: &LogRows) -> Result<()> {
        let applied: Vec<_> = applied.iter().collect();
        for chunk in applied.chunks(DELETED_PER_COMMIT) {
            self.apply_backpressure();
            let mut writer = self.writer.lock();
            let mut rows = Rows::without_new_items(self, &writer, 0);

            for (seq, value) in chunk {
                let key = seq.to_be_bytes();
                let current = self.keyspaces[FACT_LOG].get(key).map_err(|error| self.read_error(error))?;
                if current.as_ref() == Some(*value) {
                    rows.remove(FACT_LOG, &key);
                }
            }
            rows.commit_any(&mut writer, Purpose::Delete)?;
        }
        Ok(())
    }
}
