//! Reads what other nodes have appended to the log, and locks it.

use super::{
    error::malformed,
    log,
    session::{Error, Params, Session},
};
use crate::codec::LOG;
use hongyan_core::{
    log::Item,
    store::{MAX_NEW, Result, Seq, State, StoreError, Stored},
};
use std::sync::Arc;
use tokio_postgres::Row;

/// A lock on a table takes less time than one on a row. It does not block `pg_dump`.
const LOCK: &str = "begin; lock table meta in exclusive mode";
/// Returns the state of the log (with a null key), and up to 16 MiB of log rows between two positions.
const READ: &str = "(select null::bytea, value from ends order by key desc limit 1) union all \
    (select key, value from (\
        select key, value, sum(length(value)) over (order by key rows unbounded preceding) bytes \
        from log where key > $1 and key <= $2) page \
    where bytes <= 16777216 order by key)";

/// The part of the log that this node has not read yet.
#[derive(Debug)]
pub(super) struct Tail {
    /// The end of the log.
    pub end: State,
    /// The first items, at most [`MAX_NEW`].
    pub items: Vec<Stored>,
}

impl Tail {
    fn decode(rows: Vec<Row>) -> Result<Self> {
        let (end, items): (Vec<_>, Vec<_>) =
            rows.into_iter().partition(|row| row.get::<_, Option<&[u8]>>(0).is_none());
        let end = match end.first().map(|row| row.get::<_, &[u8]>(1)) {
            None => return Err(StoreError::Failed("the table ends is empty. Restore all tables".into())),
            // Nothing has been written yet.
            Some([]) => State::default(),
            Some(bytes) => postcard::from_bytes(bytes)
                .map_err(|error| StoreError::Failed(format!("the table ends cannot be decoded: {error}")))?,
        };
        Ok(Self { end, items: log::read(&items, |_| true).map_err(|error| malformed(LOG, error))? })
    }

    /// Checks that the tail directly follows `seen`, the state that this node last read.
    pub fn check(&self, seen: &State) -> Result<()> {
        if self.end.seq < seen.seq || !self.end.vector.includes(&seen.vector) {
            return Err(StoreError::RolledBack);
        }
        let upto = self.items.last().map_or(self.end.seq, |(seq, _)| *seq);
        if upto == seen.seq + self.items.len() as u64 { Ok(()) } else { Err(StoreError::TooOld) }
    }
}

fn range(after: Seq) -> [Vec<u8>; 2] {
    [after, after.saturating_add(MAX_NEW)].map(|seq| seq.to_be_bytes().to_vec())
}

/// Reads the log after a position.
pub(super) async fn read(session: &mut Session, after: Seq) -> Result<Tail, Error> {
    let [after, upto] = range(after);
    Ok(Tail::decode(session.query(READ, &[&after, &upto]).await?)?)
}

/// Begins a transaction, waits until no other node writes, and reads the log after a position.
pub(super) async fn lock(session: &mut Session, after: Seq) -> Result<Tail, Error> {
    let (read, [after, upto]) = (session.prepare(READ).await?, range(after));
    let (client, range): (_, Params<'_>) = (&session.client, &[&after, &upto]);
    // Pipelined: one round trip.
    let ((), rows) = tokio::try_join!(biased; client.batch_execute(LOCK), client.query(&read, range))?;
    Ok(Tail::decode(rows)?)
}

/// The item at a position, unless it was deleted.
pub(super) async fn item_at(session: &mut Session, seq: Seq) -> Result<Option<Arc<Item>>, Error> {
    let rows = session.query(log::FIND, &[&vec![seq.to_be_bytes().to_vec()]]).await?;
    let items = log::read(&rows, |found| found == seq).map_err(|error| malformed(LOG, error))?;
    Ok(items.into_iter().next().map(|(_, item)| item))
}
