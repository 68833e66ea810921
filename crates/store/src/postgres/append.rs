//! Appends batches.

use super::{
    Postgres,
    error::malformed,
    rows::Rows,
    session::{Error, Purpose, Session},
    tail::{self, Tail},
};
use crate::codec::{self, FACTS, HISTORY};
use hongyan_core::{
    log::{Body, Fact, FactKey, GroupKey, Item, ItemId, RecallKey},
    model::{ConversationId, MessageId},
    store::{Appended, Batch, Lookup, Plan, Result, Row, Seq, State, StoreError},
};
use std::{
    cell::RefCell,
    collections::{HashMap, HashSet},
    sync::Arc,
    time::Instant,
};

/// The write connection and this node's read progress.
pub(super) struct Writer {
    session: Option<Session>,
    /// The last item that this node has read.
    last: Option<ItemId>,
    /// The greatest id of a recalled message that this node has read.
    newest_recall: MessageId,
    /// The last read has not reached the end of the log. The node reads the rest before it locks the log again.
    is_behind: bool,
}

impl Writer {
    /// Creates a writer and returns the current state of the log. Waits for any commit in progress.
    pub async fn start(mut session: Session) -> Result<(Self, State), Error> {
        let end = tail::lock(&mut session, Seq::MAX).await?.end;
        let last = tail::item_at(&mut session, end.seq).await?.map(|item| item.id);
        let recall = session.query("select key from recalls order by key desc limit 1", &[]).await?;
        // This write changes nothing, but it returns only after the standby has all earlier commits.
        Rows::default().commit(&mut session, end.seq, &end).await?;
        let recall = recall.first().and_then(|row| row.get::<_, &[u8]>(0).first_chunk().copied());
        let newest_recall = MessageId(recall.map_or(0, u128::from_be_bytes));
        Ok((Self { session: Some(session), last, newest_recall, is_behind: false }, end))
    }
}

/// The greatest id of a message that these items recall.
fn newest_recall(items: &[Arc<Item>]) -> MessageId {
    let recalls = items.iter().filter(|item| matches!(item.body, Body::Recall(_)));
    recalls.map(|item| item.concerned().message).max().unwrap_or(MessageId(0))
}

/// Whether a log that ends with `end` contains everything in a batch.
fn contains(end: &State, batch: &Batch) -> bool {
    batch.items.iter().all(|item| end.vector.covers(item.id))
        && end.vector.includes(&batch.skipped)
        && (end.complete || !batch.complete)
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
            None => self.run(self.reconnect(writer.last))?,
        };
        let result = call(&mut writer, &mut session)?;
        writer.session = Some(session);
        Ok(result)
    }

    /// Reconnects and locks the log. Fails if `last`, the last item read, has been replaced by another item.
    ///
    /// The next append commits this transaction, and so waits for the standby.
    async fn reconnect(&self, last: Option<ItemId>) -> Result<Session, Error> {
        let mut session = self.connector.connect(Purpose::Append).await?;
        let seq = self.state.read().seq;
        // Lock first, so that the check below and `Tail::check` see the same log.
        let tail = tail::lock(&mut session, seq).await?;
        if tail::item_at(&mut session, seq)
            .await?
            .is_some_and(|item| last.is_some_and(|last| item.id != last))
        {
            return Err(StoreError::RolledBack.into());
        }
        session.locked = Some(tail);
        Ok(session)
    }

    pub(super) fn begin_batch(&self) -> Result<()> {
        self.check_size()?;
        self.with_session(|writer, session| {
            if !writer.is_behind && session.locked.is_none() {
                let seq = self.state.read().seq;
                session.locked = Some(self.run(tail::lock(session, seq))?);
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
        let mut seen = self.state.read().clone();
        let writes = session.locked.is_some() || !(writer.is_behind || contains(&seen, batch));
        let tail = match session.locked.take() {
            Some(tail) => tail,
            None if writes => self.run(tail::lock(session, seen.seq))?,
            None => self.run(tail::read(session, seen.seq))?,
        };
        tail.check(&seen)?;
        let Tail { mut end, items } = tail;
        let mut items: Vec<_> = items.into_iter().map(|(_, item)| item).collect();
        let others = items.len();
        let is_behind = seen.seq + (others as u64) < end.seq;

        // Write even if unread items remain. Otherwise, busy nodes could starve this one.
        let mut written = Vec::new();
        if writes {
            let recall = if is_behind {
                MessageId(u128::MAX)
            } else {
                writer.newest_recall.max(newest_recall(&items))
            };
            (end, written) = self.write(session, &end, batch, recall)?;
        }
        if is_behind {
            items.iter().for_each(|item| seen.push(item, batch.at));
            seen.trimmed = end.trimmed;
        } else {
            items.append(&mut written);
            seen = end;
        }
        writer.is_behind = is_behind;
        writer.last = items.last().map(|item| item.id).or(writer.last);
        writer.newest_recall = writer.newest_recall.max(newest_recall(&items));
        *self.state.write() = seen.clone();
        let done = !is_behind && (writes || contains(&seen, batch));
        Ok(Appended { items, others, state: seen, done })
    }

    /// Writes a batch to the locked log, and commits. Returns the new end of the log and the items that were new.
    fn write(
        &self,
        session: &mut Session,
        end: &State,
        batch: &Batch,
        newest_recall: MessageId,
    ) -> Result<(State, Vec<Arc<Item>>)> {
        let tables = self.run(self.look_up(session, batch, newest_recall))?;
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
