//! Reads the messages of a conversation (`history`) and of a user (`inbox`) from the embedded store.
//!
//! The newest rows are [pending](crate::pending): they are in memory, and not yet in the engine's tables. A
//! read merges both.

use crate::{
    Embedded,
    codec::{List, Position, inbox_position},
    pending::{Generation, LastRow, Query},
};
use fjall::Readable as _;
use hongyan_core::{
    model::{MessageId, UserId},
    store::{HistoryRow, Result, Row, ScanOrder, Seq},
};
use std::{
    iter,
    ops::{
        Bound::{self, Excluded, Included},
        RangeInclusive,
    },
    sync::Arc,
};

const FIRST: Position = (MessageId(0), 0);
const LAST: Position = (MessageId::MAX, Seq::MAX);

impl Embedded {
    pub(crate) fn inbox_rows(&self, user: UserId, after: Seq, upto: Seq, limit: usize) -> Result<Vec<Row>> {
        if after >= upto {
            return Ok(Vec::new());
        }
        let positions = inbox_position(after + 1)..=inbox_position(upto);
        let rows = self.list(&Query {
            list: List::Inbox(user),
            positions,
            order: ScanOrder::Ascending,
            upto,
            limit,
        })?;
        Ok(rows.into_iter().map(|(_, row)| row).collect())
    }

    pub(crate) fn history_rows(
        &self,
        list: List,
        ids: RangeInclusive<MessageId>,
        order: ScanOrder,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        let positions = (*ids.start(), 0)..=(*ids.end(), Seq::MAX);
        self.list(&Query { list, positions, order, upto, limit })
    }

    /// Reads a page of one list. The pending rows and the stored ones both come in the order of the query,
    /// and each step takes the one that is first.
    fn list(&self, query: &Query) -> Result<Vec<HistoryRow>> {
        let mut page = Vec::new();
        if query.positions.is_empty() || query.limit == 0 {
            return Ok(page);
        }

        let of_tables = || (self.pending.last_rows.get(query.list), self.db.snapshot());
        let (pending, (last, snapshot)) = self.pending.read(query, of_tables);
        let mut pending = pending.into_iter().peekable();
        let mut tables = self.stored_rows(&snapshot, query, last)?;
        let mut next_stored = tables.next().transpose()?;

        while page.len() < query.limit {
            // A pending row replaces a stored one at the same position. Without a value, it deletes it.
            let stored_position = next_stored.as_ref().map(|(position, _)| *position);
            let is_pending_first =
                |position| stored_position.is_none_or(|stored| !query.is_before(stored, position));
            let next = pending
                .next_if(|(position, _)| is_pending_first(*position))
                .or_else(|| next_stored.take().map(|(position, row)| (position, Some(row))));
            let Some((position @ (id, _), row)) = next else { break };

            if let Some(row) = row
                && row.seq <= query.upto
            {
                page.push((id, row));
            }
            // The stored row was returned or hidden, so read the next one, unless the page is full.
            if stored_position == Some(position) && page.len() < query.limit {
                next_stored = tables.next().transpose()?;
            }
        }
        Ok(page)
    }

    /// The rows of the tables in the range and order of a query. If `last` has the list's last row, the tables
    /// are searched only for rows before it.
    fn stored_rows(
        &self,
        snapshot: &fjall::Snapshot,
        query: &Query,
        last: std::result::Result<LastRow, Generation>,
    ) -> Result<impl Iterator<Item = Result<(Position, Row)>>> {
        let Query { list, order, .. } = *query;
        let (start, end) = query.positions.clone().into_inner();
        let last = match last {
            Ok(last) => Some(last),
            Err(generation) if order == ScanOrder::Descending && end == LAST => {
                Some(self.learn_last_row(snapshot, list, generation)?)
            }
            Err(_) => None,
        };

        let (first_row, searched_end) = match last {
            Some(None) => (None, None),
            Some(Some(last)) if last.0 < start => (None, None),
            Some(Some(last)) if last.0 <= end && order == ScanOrder::Descending => {
                (Some(Ok((*last).clone())), Some(Excluded(last.0)))
            }
            Some(Some(_)) | None => (None, Some(Included(end))),
        };
        let search = move |end| self.table_rows(snapshot, list, (Included(start), end), order);
        Ok(first_row.into_iter().chain(searched_end.into_iter().flat_map(search)))
    }

    fn learn_last_row(
        &self,
        snapshot: &fjall::Snapshot,
        list: List,
        generation: Generation,
    ) -> Result<LastRow> {
        let mut rows =
            self.table_rows(snapshot, list, (Included(FIRST), Included(LAST)), ScanOrder::Descending);
        let last = rows.next().transpose()?.map(Arc::new);
        self.pending.last_rows.remember(list, last.clone(), generation);
        Ok(last)
    }

    /// Searches the tables for the rows of a list between two positions.
    fn table_rows(
        &self,
        snapshot: &fjall::Snapshot,
        list: List,
        (start, end): (Bound<Position>, Bound<Position>),
        order: ScanOrder,
    ) -> impl Iterator<Item = Result<(Position, Row)>> {
        let keyspace = &self.keyspaces[list.keyspace()];
        let key = |position| list.key(position);
        let mut rows = snapshot.range(keyspace, (start.map(key), end.map(key)));

        let in_order = iter::from_fn(move || match order {
            ScanOrder::Ascending => rows.next(),
            ScanOrder::Descending => rows.next_back(),
        });
        in_order.map(move |row| {
            let (key, value) = row.into_inner().map_err(|error| self.read_error(error))?;
            let row = list.position(&key).and_then(|position| Ok((position, list.row(position, &value)?)));
            row.map_err(|error| self.malformed(keyspace, error))
        })
    }
}
