//! Appends batches to the log in PostgreSQL, which several nodes share.
//!
//! A node locks the log, writes its batch and commits. It then reads what other nodes have written before the
//! batch, so that it returns all items in the order of the log. Those items come from a cache of the commits
//! that peers have sent, or else from the database. A batch without new items only reads.

use super::{
    Postgres,
    commits::Key,
    lookup::look_up,
    rows::Rows,
    session::{Error, Purpose, Session},
    tail::{self, Locked},
};
use hongyan_core::{
    log::{Item, ItemId},
    store::{Appended, Batch, Plan, Result, Seq, State, StoreError},
};
use std::{
    sync::Arc,
    time::{Duration, Instant},
};

/// A node queries the database at least this often, even if its cache has all new items. Otherwise, it would
/// not notice an outage.
const QUERY_EVERY: Duration = Duration::from_millis(500);
/// Soft limit on the number of cached items returned per append. Commits are never split.
const MAX_CACHED: usize = 16_384;

/// The write connection and this node's read progress.
pub(super) struct Writer {
    session: Option<Session>,
    /// The last item that this node has read.
    last: Option<ItemId>,
    /// Signs the copies of commits that this node sends to its peers, and verifies theirs.
    key: Key,
    /// When the database last returned the end of the log.
    queried: Instant,
    /// The unread items did not fit into the last page. The node reads the rest before it locks the log
    /// again.
    is_behind: bool,
}

impl Writer {
    /// Creates a writer and returns the current state of the log. Waits for any commit in progress.
    pub async fn start(session: &mut Session) -> Result<(Self, State), Error> {
        let end = tail::lock(session).await?.end;
        let last = tail::item_at(session, end.seq).await?.map(|item| item.id);
        // This write changes nothing, but it returns only after the standby has all earlier commits.
        Rows::default().commit(session, end.seq, &end).await?;
        let key = Key::read(session).await?;
        Ok((Self { session: None, last, key, queried: Instant::now(), is_behind: false }, end))
    }

    /// Gives the writer the connection with which it has started.
    pub fn with(self, session: Session) -> Self {
        Self { session: Some(session), ..self }
    }
}

impl Postgres {
    /// Runs `call` with the write connection. An error closes the connection, which aborts the transaction.
    fn with_session<T>(&self, call: impl FnOnce(&mut Writer, &mut Session) -> Result<T>) -> Result<T> {
        let mut writer = self.writer.lock();
        let mut session = match writer.session.take().filter(|session| !session.client.is_closed()) {
            Some(session) => session,
            None => self.run(self.reconnect(&mut writer))?,
        };
        let result = call(&mut writer, &mut session)?;
        writer.session = Some(session);
        Ok(result)
    }

    /// Reconnects and locks the log. Returns `RolledBack` if the item at the last read position has changed.
    ///
    /// The next append commits this transaction, and so waits for the standby.
    async fn reconnect(&self, writer: &mut Writer) -> Result<Session, Error> {
        let mut session = self.connector.connect(Purpose::Append).await?;
        let seq = self.state.read().seq;
        // Lock first, so that the check below and `tail::check` see the same log.
        let locked = tail::lock(&mut session).await?;
        if let Some(item) = tail::item_at(&mut session, seq).await?
            && writer.last.is_some_and(|last| item.id != last)
        {
            return Err(StoreError::RolledBack.into());
        }

        writer.key = Key::read(&mut session).await?;
        session.locked = Some(locked);
        Ok(session)
    }

    /// Locks the log ahead of the next append.
    pub(super) fn begin_batch(&self) -> Result<()> {
        self.check_size()?;
        self.with_session(|writer, session| {
            if !writer.is_behind && session.locked.is_none() {
                session.locked = Some(self.run(tail::lock(session))?);
            }
            Ok(())
        })
    }

    pub(super) fn append_batch(&self, batch: &Batch) -> Result<Appended> {
        self.with_session(|writer, session| self.append_with(writer, session, batch))
    }

    /// Writes the batch if necessary, and reads what other nodes have written. `new` collects the result: the
    /// first `new.others` items are those of other nodes, and `new.done` says whether the batch is stored and
    /// everything before it was read.
    fn append_with(&self, writer: &mut Writer, session: &mut Session, batch: &Batch) -> Result<Appended> {
        if !batch.items.is_empty() {
            self.check_size()?;
        }

        let mut new = Appended { state: self.state.read().clone(), ..Appended::default() };
        // Use a lock that is already held. Take none if this node first has to read on, or if the log already
        // has all items of the batch.
        let locked = match session.locked.take() {
            None if writer.is_behind || new.state.contains(batch) => None,
            None => Some(self.run(tail::lock(session))?),
            locked => locked,
        };

        match locked {
            Some(locked) => self.write_and_catch_up(writer, session, &locked, batch, &mut new)?,
            None => self.catch_up(writer, session, batch, &mut new)?,
        }

        writer.last = new.items.last().map(|item| item.id).or(writer.last);

        let mut state = self.state.write();
        // A cached commit can be older than the last trimming of the log, and `trimmed` must not go back.
        new.state.trimmed = new.state.trimmed.max(state.trimmed);
        *state = new.state.clone();
        Ok(new)
    }

    /// Commits a batch, and adds the items before it to `new`. If all of these fit into one page, adds the
    /// batch, too. Otherwise, later calls read the rest and the batch from the log.
    fn write_and_catch_up(
        &self,
        writer: &mut Writer,
        session: &mut Session,
        locked: &Locked,
        batch: &Batch,
        new: &mut Appended,
    ) -> Result<()> {
        tail::check(&new.state, &locked.end)?;
        writer.queried = Instant::now();
        // Write before reading, so that other nodes get the lock sooner.
        let (end, written) = self.write(session, locked, batch)?;
        new.commit = writer.key.encode(&written, &end);

        let before = locked.end.seq;
        self.read_cache(writer, new, before);
        if new.state.seq < before {
            self.read_log(session, new, before, batch)?;
        }

        new.others = new.items.len();
        new.done = new.state.seq == before;
        writer.is_behind = !new.done;
        if new.done {
            new.items.extend(written);
            new.state = end;
        }
        Ok(())
    }

    /// Adds the items of other nodes to `new`, and writes nothing.
    fn catch_up(
        &self,
        writer: &mut Writer,
        session: &mut Session,
        batch: &Batch,
        new: &mut Appended,
    ) -> Result<()> {
        self.read_cache(writer, new, Seq::MAX);
        // A cache hit usually skips the query. The caller appends again if peers have reported newer items.
        if new.items.is_empty() || writer.is_behind || writer.queried.elapsed() >= QUERY_EVERY {
            writer.is_behind = !self.read_log(session, new, Seq::MAX, batch)?;
            writer.queried = Instant::now();
        }

        new.others = new.items.len();
        new.done = !writer.is_behind && new.state.contains(batch);
        Ok(())
    }

    /// Adds cached commits to `new`, up to the position `upto` or the first gap.
    fn read_cache(&self, writer: &Writer, new: &mut Appended, upto: Seq) {
        while new.state.seq < upto && new.items.len() < MAX_CACHED {
            let copy = self.cache.lock().take(new.state.seq);
            let Some((items, end)) = copy.and_then(|copy| writer.key.decode(&copy)) else { return };
            new.items.extend(items);
            new.state = end;
        }
    }

    /// Adds a page of the log to `new`, up to the position `upto`. Returns whether it has reached the end of
    /// the log.
    fn read_log(&self, session: &mut Session, new: &mut Appended, upto: Seq, batch: &Batch) -> Result<bool> {
        let (items, end) = self.run(tail::read(session, &new.state, upto))?;
        items.iter().for_each(|item| new.state.push(item, batch));
        new.items.extend(items);
        new.state.trimmed = end.trimmed;

        let is_at_end = new.state.seq == end.seq;
        if is_at_end {
            new.state = end;
        }
        Ok(is_at_end)
    }

    /// Writes a batch to the locked log, and commits. Returns the new end of the log and the items that were
    /// new.
    fn write(
        &self,
        session: &mut Session,
        locked: &Locked,
        batch: &Batch,
    ) -> Result<(State, Vec<Arc<Item>>)> {
        let end = &locked.end;
        let tables = self.run(look_up(self.runtime()?, session, &batch.items, locked.newest_recall))?;
        let Plan { state, items, changes } = self.indexer.plan(end, batch, &tables)?;

        let rows = Rows::of(&changes)?;
        let started = Instant::now();
        self.run(rows.commit(session, end.seq, &state))?;
        if let Some(observer) = self.commits.get() {
            observer(started.elapsed());
        }
        Ok((state, items))
    }
}
