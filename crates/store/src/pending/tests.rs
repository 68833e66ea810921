use super::ingestion::write_table;
use crate::{
    Embedded, Options,
    codec::{HISTORY, INBOX, List, RECORD_PREFIX},
};
use fjall::AbstractTree as _;
use hongyan_core::{
    log::Item,
    model::{ConversationId, Kind, Timestamp, UserId},
    store::{
        Batch, Indexer, MemoryStore, ScanOrder, Seq, Store, StoreError,
        conformance::{ALL, Author, user},
    },
};
use hongyan_support::pace::Pace;
use std::{fs, path::Path, sync::Arc};

const INDEXER: Indexer = Indexer { checkpoint_every: 3 };

impl Embedded {
    /// Writes all pending rows to tables.
    pub(crate) fn ingest(&self) {
        let ingester = &mut self.writer.lock().ingester;
        ingester.join().unwrap();
        ingester.start().unwrap();
        ingester.join().unwrap();
    }

    fn records(&self) -> usize {
        self.meta.prefix(RECORD_PREFIX).count()
    }
}

fn open(path: &Path) -> Embedded {
    Embedded::open(path, &Options { reserve: 0, indexer: INDEXER, ..Options::default() }).unwrap()
}

/// A chat that is written to a store and to a model.
struct Chat {
    model: MemoryStore,
    author: Author,
    messages: Vec<Arc<Item>>,
    ms: u64,
}

impl Chat {
    fn new() -> Self {
        Self { model: MemoryStore::new(INDEXER), author: Author::new(1), messages: Vec::new(), ms: 1_000_000 }
    }

    /// Appends batches with a new message, a late one, a read mark and the recall of an earlier message.
    fn talk(&mut self, store: &Embedded, batches: usize) {
        for _ in 0..batches {
            self.ms += 1_000;
            let message = self.author.message("ann", Kind::Private, "bo", self.ms, "now");
            self.messages.push(message.clone());
            let items = vec![
                message,
                self.author.message("bo", Kind::Private, "ann", self.ms - 500_000, "late"),
                self.author.read("bo", Kind::Private, "ann", self.ms),
                self.author.recall(&self.messages[self.messages.len() / 2], self.ms),
            ];
            let batch = Batch { at: Timestamp::from_millis(self.ms), items, ..Batch::default() };
            store.append(&batch).unwrap();
            self.model.append(&batch).unwrap();
        }
    }

    /// Deletes the oldest items.
    fn trim(&self, store: &Embedded, items: usize) {
        assert!(store.trim(Timestamp::MAX, items).unwrap());
        assert!(self.model.trim(Timestamp::MAX, items).unwrap());
    }

    #[track_caller]
    fn check(&self, store: &Embedded) {
        let conversation = ConversationId::of(Kind::Private, "app", "ann", "bo");
        let end = self.model.state().unwrap().seq;
        for (upto, limit) in [(Seq::MAX, usize::MAX), (Seq::MAX, 1), (end - 5, 7), (end / 2, 3)] {
            let read = |store: &dyn Store| {
                let histories = [ScanOrder::Ascending, ScanOrder::Descending].map(|order| {
                    let messages = store.messages(conversation, ALL, order, upto, limit).unwrap();
                    (messages, store.second_rows(conversation, ALL, order, upto, limit).unwrap())
                });
                let inbox = |name| store.inbox(UserId::of(&user(name)), 0, upto, limit).unwrap();
                (histories, inbox("ann"), inbox("bo"))
            };
            assert_eq!(read(store), read(&self.model), "up to {upto}, at most {limit}");
        }
    }
}

/// How far an ingestion gets before the process ends.
#[derive(Clone, Copy, Debug, PartialEq, PartialOrd)]
enum Step {
    Sealed,
    HistoryWritten,
    HistoryAdded,
    InboxWritten,
    InboxAdded,
    Released,
}

#[test]
fn a_crash_at_any_step_of_an_ingestion_loses_nothing() {
    use Step::{HistoryAdded, HistoryWritten, InboxAdded, InboxWritten, Released, Sealed};
    for step in [Sealed, HistoryWritten, HistoryAdded, InboxWritten, InboxAdded, Released] {
        println!("{step:?}");
        let directory = tempfile::tempdir().unwrap();
        let store = open(directory.path());
        let mut chat = Chat::new();
        chat.talk(&store, 6);
        store.ingest();
        chat.talk(&store, 8);
        chat.trim(&store, 9);
        // The store remembers the last rows of the tables, which the ingestion outdates.
        chat.check(&store);
        let sealed = store.pending.seal();
        // Recalls and deletes rows of the tables and of the sealed buffer.
        chat.talk(&store, 6);
        chat.trim(&store, 20);
        for (index, written, added) in
            [(HISTORY, HistoryWritten, HistoryAdded), (INBOX, InboxWritten, InboxAdded)]
        {
            if step >= written {
                let table = write_table(&store.keyspaces[index], index, &sealed).unwrap();
                if step >= added {
                    table.finish().unwrap();
                }
            }
        }
        if step >= Released {
            store.pending.release(&sealed);
        }
        chat.check(&store);
        // Closing writes no pending rows, so it leaves the same files as a crash.
        drop(store);
        assert_eq!(crate::inspect(directory.path()).unwrap(), []);
        let store = open(directory.path());
        chat.check(&store);
        chat.talk(&store, 1);
        store.ingest();
        chat.talk(&store, 1);
        assert_eq!(store.records(), 1);
        drop(store);
        chat.check(&open(directory.path()));
    }
}

#[test]
fn a_last_row_that_was_read_before_an_ingestion_is_not_remembered_after_it() {
    let directory = tempfile::tempdir().unwrap();
    let store = open(directory.path());
    let list = List::Messages(ConversationId::of(Kind::Private, "app", "ann", "bo"));
    let mut chat = Chat::new();
    chat.talk(&store, 3);

    let before = store.pending.last_rows.get(list).unwrap_err();
    store.ingest();
    store.pending.last_rows.remember(list, None, before);
    chat.check(&store);
    assert!(store.pending.last_rows.get(list).is_ok_and(|last| last.is_some()));
}

#[test]
fn a_start_continues_to_delete_records_and_does_not_apply_them() {
    let directory = tempfile::tempdir().unwrap();
    let store = open(directory.path());
    let mut chat = Chat::new();
    chat.talk(&store, 100);
    store.ingest();
    chat.talk(&store, 1);
    assert_eq!(store.records(), 37);
    drop(store);
    let store = open(directory.path());
    assert!(store.pending.bytes() < 2_000);
    chat.talk(&store, 1);
    assert_eq!(store.records(), 2);
    chat.check(&store);
}

#[test]
fn commits_wait_while_the_buffers_are_at_their_limit() {
    let directory = tempfile::tempdir().unwrap();
    let options = Options { buffer: 4 << 10, reserve: 0, indexer: INDEXER, ..Options::default() };
    let store = Embedded::open(directory.path(), &options).unwrap();
    let mut chat = Chat::new();
    // An ingestion needs this lock, so it hangs like on a slow disk.
    let lock = store.keyspaces[HISTORY].tree.get_flush_lock();
    std::thread::scope(|threads| {
        let writer = threads.spawn(|| chat.talk(&store, 60));
        hongyan_test_support::wait::until_blocking("the buffers are full", || store.pending.is_at_limit());
        let bytes = store.pending.bytes();
        // Meanwhile, a store whose disk works completes all of these commits.
        let other = tempfile::tempdir().unwrap();
        Chat::new().talk(&Embedded::open(other.path(), &options).unwrap(), 60);
        assert_eq!(store.pending.bytes(), bytes);
        assert!(!writer.is_finished());
        assert!(store.is_behind());
        drop(lock);
    });
    chat.check(&store);
}

#[test]
fn a_failed_ingestion_stops_writes_and_loses_nothing() {
    let directory = tempfile::tempdir().unwrap();
    let store = open(directory.path());
    let mut chat = Chat::new();
    chat.talk(&store, 5);
    let tables = store.keyspaces[INBOX].path().join("tables");
    fs::remove_dir(&tables).unwrap();
    fs::write(&tables, "not a directory").unwrap();
    store.writer.lock().ingester.start().unwrap();
    let error = loop {
        let mut writer = store.writer.lock();
        let rows = crate::append::Rows::new(&store, &writer, Timestamp::ZERO, 0, 0);
        if let Err(error) = rows.commit(&mut writer, crate::space::Purpose::Store) {
            break error;
        }
    };
    assert!(matches!(error, StoreError::Failed(_)), "{error}");
    assert!(store.trim(Timestamp::MAX, 1).is_err());
    let full = std::io::Error::from(std::io::ErrorKind::StorageFull);
    assert!(!store.ingestion_error(full.into()).is_temporary(), "only a restart helps");
    chat.check(&store);
    drop(store);
    fs::remove_file(&tables).unwrap();
    fs::create_dir(&tables).unwrap();
    chat.check(&open(directory.path()));
}

#[test]
fn a_backup_and_a_purge_keep_pending_rows() {
    let directory = tempfile::tempdir().unwrap();
    let (data, backup) = (directory.path().join("data"), directory.path().join("backup"));
    let store = open(&data);
    let mut chat = Chat::new();
    chat.talk(&store, 6);
    store.ingest();
    chat.talk(&store, 6);
    let writer =
        hongyan_backup::Writer::create(&backup, hongyan_backup::Sharing::Data, None, Default::default())
            .unwrap();
    store.backup(&writer, "db".as_ref()).unwrap();
    chat.check(&open(&backup.join("db")));
    // A purge deletes the journals, so the records are only in tables afterwards.
    store.purge(&Pace::default()).unwrap();
    drop(store);
    chat.check(&open(&data));
}

#[test]
fn a_lost_table_with_records_is_reported_and_a_repair_restores_their_rows() {
    let directory = tempfile::tempdir().unwrap();
    let store = open(directory.path());
    let mut chat = Chat::new();
    chat.talk(&store, 6);
    store.purge(&Pace::default()).unwrap();
    let tables = store.meta.path().join("tables");
    drop(store);
    for table in fs::read_dir(&tables).unwrap() {
        fs::write(table.unwrap().path(), "damaged").unwrap();
    }
    let options = Options { reserve: 0, indexer: INDEXER, ..Options::default() };
    let Err(StoreError::Damaged { file, .. }) = Embedded::open(directory.path(), &options) else { panic!() };
    assert!(file.starts_with(&tables), "{}", file.display());
    crate::repair(directory.path(), &options).unwrap();
    // The flags of recalled messages differ, because their rows are derived from the erased items.
    let positions = |store: &dyn Store| {
        let rows = store.history(
            ConversationId::of(Kind::Private, "app", "ann", "bo"),
            ALL,
            ScanOrder::Ascending,
            Seq::MAX,
            99,
        );
        let history: Vec<_> = rows.unwrap().into_iter().map(|(id, row)| (id, row.seq)).collect();
        let rows = store.inbox(UserId::of(&user("bo")), 0, Seq::MAX, 99).unwrap();
        (history, rows.into_iter().map(|row| row.seq).collect::<Vec<_>>())
    };
    assert_eq!(positions(&open(directory.path())), positions(&chat.model));
}
