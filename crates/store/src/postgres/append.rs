//! Appends batches.

use super::{
    Postgres,
    commits::Key,
    error::malformed,
    rows::Rows,
    session::{Error, Purpose, Session},
    tail::{self, Locked},
};
use crate::codec::{self, FACTS, HISTORY};
use hongyan_core::{
    log::{Body, Fact, FactKey, GroupKey, Item, ItemId, RecallKey},
    model::{ConversationId, MessageId, Timestamp},
    store::{Appended, Batch, Lookup, Plan, Result, Row, Seq, State, StoreError},
};
use std::{
    cell::RefCell,
    collections::{HashMap, HashSet},
    sync::Arc,
    time::{Duration, Instant},
};

/// A node queries the database at least this often, even if its cache has all new items. Otherwise, it would not notice an outage.
const QUERY_EVERY: Duration = Duration::from_millis(500);
/// Soft limit on the number of cached items returned per append. Commits are never split.
const MAX_CACHED: usize = 16_384;

/// The write connection and this node's read progress.
pub(super) struct Writer {
    session: Option<Session>,
    /// The last item that this node has read.
    last: Option<ItemId>,
    key: Key,
    /// When the database last returned the end of the log.
    queried: Instant,
    /// The unread items did not fit into the last page. The node reads the rest before it locks the log again.
    is_behind: bool,
}

impl Writer {
    /// Creates a writer and returns the current state of the log. Waits for any commit in progress.
    pub async fn start(mut session: Session) -> Result<(Self, State), Error> {
        let end = tail::lock(&mut session).await?.end;
        let last = tail::item_at(&mut session, end.seq).await?.map(|item| item.id);
        // This write changes nothing, but it returns only after the standby has all earlier commits.
        Rows::default().commit(&mut session, end.seq, &end).await?;
        let key = Key::read(&session).await?;
        Ok((Self { session: Some(session), last, key, queried: Instant::now(), is_behind: false }, end))
    }
}

/// Index lookups for one batch. Most are prefetched. Messages that the batch recalls are fetched on demand.
struct Tables<'a> {
    store: &'a Postgres,
    /// The connection that holds the lock. Lookups use it to avoid the idle transaction timeout.
    session: RefCell<&'a mut Session>,
    /// Keys and values of facts.
    facts: HashMap<Vec<u8>, Fact>,
    /// Keys of recalled messages.
    recalled: HashSet<Vec<u8>>,
}

impl Lookup for Tables<'_> {
    fn rows(&self, conversation: ConversationId, id: MessageId) -> Result<Vec<Row>> {
        let [from, upto] = [0, Seq::MAX].map(|seq| codec::history_key(conversation, id, seq).to_vec());
        let sql = "select key, value from history where key >= $1 and key <= $2 order by key";
        let found = self.store.run(self.session.borrow_mut().query(sql, &[&from, &upto]))?;
        let rows = found.iter().map(|row| codec::read_history(row.get(0), row.get(1)));
        rows.map(|row| row.map(|(_, row)| row).map_err(|error| malformed(HISTORY, error))).collect()
    }

    fn item(&self, seq: Seq) -> Result<Option<Arc<Item>>> {
        self.store.run(tail::item_at(&mut self.session.borrow_mut(), seq))
    }

    fn fact(&self, key: &FactKey) -> Result<Option<Fact>> {
        Ok(self.facts.get(&encoded(key)).cloned())
    }

    fn is_recalled(&self, message: &RecallKey) -> Result<bool> {
        Ok(self.recalled.contains(&codec::recall_key(message)[..]))
    }
}

fn encoded(key: &FactKey) -> Vec<u8> {
    let mut bytes = Vec::new();
    codec::fact_key(&mut bytes, key);
    bytes
}

/// The fact that the index will ask for.
fn fact_of(item: &Arc<Item>) -> Option<Vec<u8>> {
    match &item.body {
        Body::Fact(key, _) => Some(encoded(key)),
        Body::Read(mark) if !mark.conversation.kind.is_between_two() => {
            let group = mark.user.sibling(&mark.conversation.target).ok()?;
            let group = GroupKey::new(mark.conversation.kind, group);
            Some(encoded(&FactKey::ReadUpto(group, mark.user.id().into())))
        }
        _ => None,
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
        if tail::item_at(&mut session, seq)
            .await?
            .is_some_and(|item| writer.last.is_some_and(|last| item.id != last))
        {
            return Err(StoreError::RolledBack.into());
        }
        writer.key = Key::read(&session).await?;
        session.locked = Some(locked);
        Ok(session)
    }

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

    fn append_with(&self, writer: &mut Writer, session: &mut Session, batch: &Batch) -> Result<Appended> {
        if !batch.items.is_empty() {
            self.check_size()?;
        }
        let mut new = Appended { state: self.state.read().clone(), ..Appended::default() };
        let locked = match session.locked.take() {
            None if writer.is_behind || new.state.contains(batch) => None,
            None => Some(self.run(tail::lock(session))?),
            locked => locked,
        };
        if let Some(locked) = locked {
            tail::check(&new.state, &locked.end)?;
            writer.queried = Instant::now();
            // Write before reading, so that other nodes get the lock sooner.
            let (end, written) = self.write(session, &locked, batch)?;
            new.commit = writer.key.encode(&written, &end);
            let before = locked.end.seq;
            self.read_cache(writer, &mut new, before);
            if new.state.seq < before {
                self.read_log(session, &mut new, before, batch.at)?;
            }
            new.others = new.items.len();
            new.done = new.state.seq == before;
            writer.is_behind = !new.done;
            if new.done {
                new.items.extend(written);
                new.state = end;
            }
        } else {
            self.read_cache(writer, &mut new, Seq::MAX);
            // A cache hit usually skips the query. The caller appends again if peers have reported newer items.
            if new.items.is_empty() || writer.is_behind || writer.queried.elapsed() >= QUERY_EVERY {
                writer.is_behind = !self.read_log(session, &mut new, Seq::MAX, batch.at)?;
                writer.queried = Instant::now();
            }
            new.others = new.items.len();
            new.done = !writer.is_behind && new.state.contains(batch);
        }
        writer.last = new.items.last().map(|item| item.id).or(writer.last);
        let mut state = self.state.write();
        // A cached commit can be older than the last deletion.
        new.state.trimmed = new.state.trimmed.max(state.trimmed);
        *state = new.state.clone();
        Ok(new)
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

    /// Adds a page of the log to `new`, up to the position `upto`. Returns whether it has reached the end of the log.
    fn read_log(&self, session: &mut Session, new: &mut Appended, upto: Seq, now: Timestamp) -> Result<bool> {
        let (items, end) = self.run(tail::read(session, &new.state, upto))?;
        items.iter().for_each(|item| new.state.push(item, now));
        new.items.extend(items);
        new.state.trimmed = end.trimmed;
        let is_at_end = new.state.seq == end.seq;
        if is_at_end {
            new.state = end;
        }
        Ok(is_at_end)
    }

    /// Writes a batch to the locked log, and commits. Returns the new end of the log and the items that were new.
    fn write(
        &self,
        session: &mut Session,
        locked: &Locked,
        batch: &Batch,
    ) -> Result<(State, Vec<Arc<Item>>)> {
        let end = &locked.end;
        let tables = self.run(self.look_up(session, batch, locked.newest_recall))?;
        let Plan { state, items, changes } = self.indexer.plan(end, batch, &tables)?;
        let (mut rows, mut buffers) = (Rows::default(), Default::default());
        for change in &changes {
            rows.change(change, &mut buffers)?;
        }
        let started = Instant::now();
        self.run(rows.commit(session, end.seq, &state))?;
        if let Some(observer) = self.commits.get() {
            observer(started.elapsed());
        }
        Ok((state, items))
    }

    /// Reads what the index needs to know about a batch.
    async fn look_up<'a>(
        &'a self,
        session: &'a mut Session,
        batch: &Batch,
        newest_recall: MessageId,
    ) -> Result<Tables<'a>, Error> {
        let (mut known, mut recalled) = (HashMap::new(), HashSet::new());
        let facts: Vec<_> = batch.items.iter().filter_map(fact_of).collect();
        if !facts.is_empty() {
            for row in
                session.query("select key, value from facts where key = any($1::bytea[])", &[&facts]).await?
            {
                let fact =
                    postcard::from_bytes(row.get(1)).map_err(|error| malformed(FACTS, error.into()))?;
                known.insert(row.get(0), fact);
            }
        }
        // Messages that are newer than the newest recall cannot have been recalled.
        let messages = batch.items.iter().filter(|item| item.message().is_some());
        let messages =
            messages.map(|item| item.concerned().recall_key()).filter(|key| key.0 <= newest_recall);
        let messages: Vec<_> = messages.map(|key| codec::recall_key(&key).to_vec()).collect();
        if !messages.is_empty() {
            let found =
                session.query("select key from recalls where key = any($1::bytea[])", &[&messages]).await?;
            recalled.extend(found.iter().map(|row| row.get(0)));
        }
        Ok(Tables { store: self, session: RefCell::new(session), facts: known, recalled })
    }
}
