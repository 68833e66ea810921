//! Opens the embedded store, and implements [`Store`] for it.
//!
//! [`crate::check`] examines the files before the engine may open them, because the engine silently drops
//! what it cannot read.

use crate::{
    Options,
    acknowledged::AckFile,
    append::Writer,
    backpressure::Backpressure,
    check::{self, Check},
    codec::{
        self, BATCH_KEY, CHECKPOINTS, Decoded, FACT_LOG, KEYSPACES, LAST_BATCH_KEY, LOG, LastBatches, List,
        Malformed, RECALLS, STATE_KEY,
    },
    creation,
    damage::{Damage, explain, open_engine},
    error::io_error,
    format,
    newest::NewestItems,
    options,
    pending::{Ingester, Pending},
    repair,
    snapshot::SNAPSHOTS,
    space::Space,
};
use fjall::{Database, Keyspace};
use hongyan_core::{
    log::{Changes, Fact, FactKey, Item, RecallKey},
    model::{Conversation, ConversationId, MessageId, Timestamp, UserId, UserKey},
    store::{
        Appended, Batch, Change, Checkpoint, GroupOf, HistoryRow, Indexer, Memberships, Note, Result, Row,
        ScanOrder, Seq, State, Store, StoreError, Stored, Summary, SummaryChange,
    },
};
use hongyan_support::disk;
use parking_lot::{FairMutex, Mutex, RecursiveRwLock, RwLock};
use std::{
    ops::RangeInclusive,
    path::{Path, PathBuf},
    sync::{Arc, OnceLock, atomic::AtomicU64},
    time::Duration,
};

/// Gets the duration of each commit.
pub(crate) type CommitObserver = dyn Fn(Duration) + Send + Sync;

/// The embedded store. Dropping it closes it.
pub struct Embedded {
    pub(crate) path: PathBuf,
    pub(crate) db: Database,
    /// In the order of [`KEYSPACES`].
    pub(crate) keyspaces: [Keyspace; KEYSPACES.len()],
    pub(crate) meta: Keyspace,
    /// The newest rows of `history` and `inbox`, which are not in the engine's tables yet.
    pub(crate) pending: Arc<Pending>,
    pub(crate) newest: RwLock<NewestItems>,
    pub(crate) indexer: Indexer,
    pub(crate) space: Space,
    pub(crate) backpressure: Backpressure,
    /// See [`Options::memtable`].
    pub(crate) memtable: u64,
    pub(crate) damage: Damage,
    /// Each snapshot (a directory of hard links) holds this for reading, so that a purge waits for it.
    pub(crate) snapshots: RecursiveRwLock<()>,
    /// Files that the merges of a failed purge may have left.
    pub(crate) abandoned: Mutex<Vec<PathBuf>>,
    pub(crate) commits: OnceLock<Box<CommitObserver>>,
    pub(crate) state: RwLock<State>,
    /// The engine's sequence number after the last complete batch, see [`Self::view`].
    pub(crate) complete: AtomicU64,
    /// The highest number that [`Self::journals`] has seen. The engine does not tell which journal it writes.
    pub(crate) newest_journal: AtomicU64,
    /// Dropped last, because it holds the lock of the data directory. The mutex is fair, so that neither
    /// appends nor a job that locks it in a loop can keep the other out.
    pub(crate) writer: FairMutex<Writer>,
}

impl Embedded {
    /// Opens the store in the data directory `path`. Creates the directory, for this user only, if it is
    /// missing.
    ///
    /// # Errors
    /// [`StoreError::Locked`] if another process uses the directory. [`StoreError::Damaged`] if acknowledged
    /// data is missing or unreadable; nothing is changed then. Other errors if files cannot be read or
    /// written.
    pub fn open(path: impl AsRef<Path>, options: &Options) -> Result<Self> {
        let path = path.as_ref().to_path_buf();
        disk::create_directory(&path).map_err(io_error(&path))?;

        let (acks, found) = AckFile::open(&path)?;
        format::check(&path)?;
        creation::prepare(&path, &found).map_err(io_error(&path))?;

        let check = check::check(&path, &found, &repair::accepted(&path)?)?;
        if let Some(finding) = check.findings.first() {
            return Err(finding.error());
        }
        Self::start(path, options, acks, &check)
    }

    /// Calls `observer` with the time that each commit needs to write its rows to disk. Only the first call
    /// has an effect.
    pub fn observe_commits(&self, observer: impl Fn(Duration) + Send + Sync + 'static) {
        let _ = self.commits.set(Box::new(observer));
    }

    /// Starts the engine on files that were checked, and upgrades them.
    ///
    /// Four steps: prepare the files, open the engine and restore the pending rows, read the end of the log,
    /// and finish what an upgrade or a repair has left to do.
    pub(crate) fn start(path: PathBuf, options: &Options, mut acks: AckFile, check: &Check) -> Result<Self> {
        format::upgrade(&path)?;
        disk::remove(&path.join(SNAPSHOTS)).map_err(io_error(&path))?;
        // A crash can leave half a batch at the end of a journal. It is moved to a file of its own.
        let torn =
            check.torn.as_ref().map(|(journal, bytes)| repair::truncate(journal, bytes)).transpose()?;

        let db = open_engine(&path, options)?;
        let (meta, keyspaces) = open_keyspaces(&path, &db, options)?;
        verify_last_batch(&path, &meta, check)?;
        let mut last_batches = read_last_batches(&path, &keyspaces)?;

        let pending = Arc::new(Pending::new(options.buffer));
        let mut ingester = Ingester::new(pending.clone(), db.clone(), &keyspaces);
        ingester.recover(&path, &meta, &mut last_batches)?;

        acks.record_opening(check.highest, last_batches)?;
        creation::finish(&path).map_err(io_error(&path))?;
        if let Some(torn) = torn {
            // The store has opened, so the removed end of the journal is not needed. It contains no
            // acknowledged data.
            let _ = std::fs::remove_file(torn);
        }

        let newest_recall = last_row(&path, &keyspaces[RECALLS], |key, _| {
            Ok(MessageId(key.first_chunk().map_or(0, |message| u128::from_be_bytes(*message))))
        })?;
        let last_item = last_row(&path, &keyspaces[LOG], |key, _| codec::read_seq(key))?.unwrap_or_default();
        let mut state = read_state(&path, &meta, &keyspaces)?;
        // New items must not get the positions of lost ones, whose index rows may still exist.
        state.seq = state.seq.max(check.highest.seq);

        let store = Self {
            space: Space::new(&path, options.reserve),
            path,
            complete: AtomicU64::new(db.visible_seqno()),
            newest_journal: AtomicU64::new(0),
            db,
            keyspaces,
            meta,
            pending,
            newest: RwLock::new(NewestItems::new(state.seq)),
            indexer: options.indexer,
            backpressure: Backpressure::new(options.memtable),
            memtable: options.memtable,
            damage: Damage::default(),
            snapshots: RecursiveRwLock::default(),
            abandoned: Mutex::default(),
            commits: OnceLock::new(),
            state: RwLock::new(state),
            writer: FairMutex::new(Writer::new(newest_recall.unwrap_or_default(), last_item, acks, ingester)),
        };

        if format::needs_rebuild(&store.path) {
            store.rebuild()?;
            format::rebuilt(&store.path)?;
        }
        store.index_readable()?;
        store.reindex_requested()?;
        store.measure()?;
        Ok(store)
    }
}

/// Opens `meta`, and the keyspaces of [`KEYSPACES`] in this order.
fn open_keyspaces(
    path: &Path,
    db: &Database,
    options: &Options,
) -> Result<(Keyspace, [Keyspace; KEYSPACES.len()])> {
    let open = |name: &str| {
        let keyspace = db.keyspace(name, || options::keyspace(name, options.memtable));
        keyspace.map_err(|error| explain(path, error))
    };

    let meta = open("meta")?;
    let mut keyspaces = Vec::with_capacity(KEYSPACES.len());
    for name in KEYSPACES {
        keyspaces.push(open(name)?);
    }
    let Ok(keyspaces) = <[Keyspace; KEYSPACES.len()]>::try_from(keyspaces) else {
        return Err(StoreError::Failed("the engine opened too few keyspaces".into()));
    };
    Ok((meta, keyspaces))
}

/// Verifies that the engine has recovered the batches that the check has found in its files.
fn verify_last_batch(path: &Path, meta: &Keyspace, check: &Check) -> Result<()> {
    let header = get(path, meta, BATCH_KEY, codec::read_header)?.unwrap_or_default();
    if header.id == check.last {
        return Ok(());
    }

    Err(StoreError::Damaged {
        file: path.to_owned(),
        what: format!(
            "its last batch was {} before the engine opened it, but {} afterwards",
            check.last.number, header.id.number
        ),
        advice: "Do not change the data directory, and report this".into(),
    })
}

/// Reads which batch has last changed each keyspace.
fn read_last_batches(path: &Path, keyspaces: &[Keyspace]) -> Result<LastBatches> {
    let mut last_batches = LastBatches::default();
    for (keyspace, last) in keyspaces.iter().zip(&mut last_batches) {
        *last = match keyspace.name().as_ref() {
            "log" => last_row(path, keyspace, |_, value| Ok(codec::split_log(value)?.0))?.unwrap_or_default(),
            _ => get(path, keyspace, LAST_BATCH_KEY, codec::read_last_batch)?.unwrap_or_default().number,
        };
    }
    Ok(last_batches)
}

type Decode<T> = fn(&[u8]) -> Decoded<T>;

fn get<T>(path: &Path, keyspace: &Keyspace, key: &[u8], decode: Decode<T>) -> Result<Option<T>> {
    let value = keyspace.get(key).map_err(|error| explain(path, error))?;
    value.map(|value| decode(&value)).transpose().map_err(|error| malformed(keyspace, error))
}

fn last_row<T>(
    path: &Path,
    keyspace: &Keyspace,
    decode: impl FnOnce(&[u8], &[u8]) -> Decoded<T>,
) -> Result<Option<T>> {
    let Some(row) = keyspace.last_key_value() else { return Ok(None) };
    let (key, value) = row.into_inner().map_err(|error| explain(path, error))?;
    decode(&key, &value).map(Some).map_err(|error| malformed(keyspace, error))
}

/// Reads the state of the log. If its row is lost, rebuilds it from the last checkpoint and the items after
/// it.
fn read_state(path: &Path, meta: &Keyspace, keyspaces: &[Keyspace]) -> Result<State> {
    // If there are no checkpoints, the last row may be that of `LAST_BATCH_KEY`.
    let checkpoint = last_row(path, &keyspaces[CHECKPOINTS], |key, value| {
        if key == LAST_BATCH_KEY { Ok(Checkpoint::default()) } else { codec::read_checkpoint(key, value) }
    })?;
    let mut state = get(path, meta, STATE_KEY, codec::read_state)?.unwrap_or_default();
    state.checkpoint = checkpoint.unwrap_or_default();
    state.vector.merge(&state.checkpoint.vector);

    let known = state.seq.max(state.checkpoint.seq);
    for log in [&keyspaces[LOG], &keyspaces[FACT_LOG]] {
        for row in log.range((known + 1).to_be_bytes()..) {
            let (key, value) = row.into_inner().map_err(|error| explain(path, error))?;
            let seq = codec::read_seq(&key).map_err(|error| malformed(log, error))?;
            let item = codec::read_log(&value).map_err(|error| malformed(log, error))?;
            state.seq = state.seq.max(seq);
            state.vector.add(item.id);
            state.latest = state.latest.max(item.at());
        }
    }
    Ok(state)
}

/// The error for a row that cannot be decoded although its checksum is correct.
pub(crate) fn malformed(keyspace: &Keyspace, error: Malformed) -> StoreError {
    StoreError::Damaged {
        file: keyspace.path().into(),
        what: format!("a row of keyspace {} cannot be decoded: {error}", keyspace.name()),
        advice: "If a newer version wrote it, start that version. Otherwise restore a backup".into(),
    }
}

impl Drop for Embedded {
    fn drop(&mut self) {
        self.writer.get_mut().close();
    }
}

impl Store for Embedded {
    fn state(&self) -> Result<State> {
        Ok(self.state.read().clone())
    }

    fn space(&self) -> hongyan_core::store::Space {
        self.space.left()
    }

    fn append(&self, batch: &Batch) -> Result<Appended> {
        self.append_batch(batch)
    }

    fn log(&self, after: Seq, upto: Seq, limit: usize, bytes: usize) -> Result<Vec<Stored>> {
        let is_trimmed = after < self.state.read().trimmed;
        if !is_trimmed && let Some(page) = self.newest.read().page(after, upto, limit, bytes) {
            return Ok(page);
        }
        self.view().log(after, upto, limit, bytes)
    }

    fn log_of_facts(&self, after: Seq, upto: Seq, limit: usize, bytes: usize) -> Result<Vec<Stored>> {
        self.view().log_of_facts(after, upto, limit, bytes)
    }

    fn log_containing(
        &self,
        part: &[u8],
        after: Seq,
        upto: Seq,
        limit: usize,
        bytes: usize,
    ) -> Result<Vec<Stored>> {
        let finder = memchr::memmem::Finder::new(part);
        self.view().log_where(after, upto, limit, bytes, |encoded| finder.find(encoded).is_some())
    }

    fn items(&self, seqs: &[Seq]) -> Result<Vec<Option<Arc<Item>>>> {
        self.view().items(seqs)
    }

    fn checkpoint(&self, seq: Seq) -> Result<Checkpoint> {
        self.view().checkpoint(seq)
    }

    fn inbox(&self, user: UserId, after: Seq, upto: Seq, limit: usize) -> Result<Vec<Row>> {
        self.inbox_rows(user, after, upto, limit)
    }

    fn messages(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        order: ScanOrder,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        self.history_rows(List::Messages(conversation), ids, order, upto, limit)
    }

    fn second_rows(
        &self,
        conversation: ConversationId,
        ids: RangeInclusive<MessageId>,
        order: ScanOrder,
        upto: Seq,
        limit: usize,
    ) -> Result<Vec<HistoryRow>> {
        self.history_rows(List::SecondRows(conversation), ids, order, upto, limit)
    }

    fn fact(&self, key: &FactKey) -> Result<Option<Fact>> {
        self.view().fact(key)
    }

    fn facts(&self, after: &FactKey, limit: usize) -> Result<Vec<(FactKey, Fact)>> {
        self.view().facts(after, limit)
    }

    fn facts_of(&self, keys: &[FactKey]) -> Result<Vec<Option<Fact>>> {
        let view = self.view();
        keys.iter().map(|key| view.fact(key)).collect()
    }

    fn names(
        &self,
        app: &str,
        prefix: &str,
        after: Option<(&str, &str)>,
        limit: usize,
    ) -> Result<Vec<(Arc<str>, Arc<str>)>> {
        self.view().names(codec::names(app, prefix, after), limit)
    }

    fn current_groups(
        &self,
        user: &UserKey,
        after: Option<&Conversation>,
        limit: usize,
    ) -> Result<Vec<GroupOf>> {
        self.view().listed_groups(user, codec::current_groups(user, after), ScanOrder::Ascending, limit)
    }

    fn joined_users(&self, after: &UserKey, memberships: Memberships, limit: usize) -> Result<Vec<UserKey>> {
        self.view().list(codec::joined_users(after, memberships), ScanOrder::Ascending, limit, |key, _| {
            codec::read_listed_user(key)
        })
    }

    fn former_groups(&self, user: &UserKey, after: Option<&GroupOf>, limit: usize) -> Result<Vec<GroupOf>> {
        self.view().listed_groups(user, codec::former_groups(user, after), ScanOrder::Descending, limit)
    }

    fn member(&self, group: ConversationId, user: &str) -> Result<Changes> {
        self.view().member(group, user)
    }

    fn members(&self, group: ConversationId, after: &str, limit: usize) -> Result<Vec<(Arc<str>, Changes)>> {
        self.view().members(group, after, limit)
    }

    fn summaries_after(
        &self,
        user: UserId,
        after: Option<ConversationId>,
        limit: usize,
    ) -> Result<(Seq, Vec<(ConversationId, Summary)>)> {
        self.view().summaries_after(user, after, limit)
    }

    fn summaries_of(&self, user: UserId, ids: &[ConversationId]) -> Result<(Seq, Vec<Option<Summary>>)> {
        self.view().summaries_of(user, ids)
    }

    fn summarize(&self, user: UserId, from: Seq, upto: Seq, changed: &[SummaryChange]) -> Result<()> {
        self.write_summaries(user, from, upto, changed)
    }

    fn write_checkpoint(&self, now: Timestamp) -> Result<()> {
        self.append_checkpoint(now)
    }

    fn notes(&self, range: RangeInclusive<Note>, limit: usize) -> Result<Vec<(Note, Seq)>> {
        self.view().notes(&range, limit)
    }

    fn has_recall(&self, message: &RecallKey) -> Result<bool> {
        self.view().is_recalled(message)
    }

    fn notes_of(&self, notes: &[Note]) -> Result<Vec<Option<Seq>>> {
        let view = self.view();
        notes.iter().map(|note| view.note(note)).collect()
    }

    fn has_met_damage(&self) -> bool {
        self.damage.was_met()
    }

    fn is_behind(&self) -> bool {
        self.keyspaces.iter().any(|keyspace| keyspace.sealed_memtable_count() > 1) || self.pending.is_behind()
    }

    fn clean(&self, changes: &[Change]) -> Result<()> {
        self.write_deletions(changes)
    }

    fn trim(&self, before: Timestamp, limit: usize) -> Result<bool> {
        self.trim_log(before, limit)
    }
}
