//! A purge removes each deleted text from the files and keeps all other rows, whatever the tables look like.

use super::merging::LAST_LEVEL;
use crate::{
    Embedded, Options,
    append::Rows,
    codec::{self, FACT_LOG, LOG},
    keyspaces, salvage,
    space::Purpose,
};
use fjall::AbstractTree as _;
use hongyan_core::{
    log::{FactKey, FactValue, Item},
    model::{Kind, Timestamp, UserKey},
    store::{Batch, Indexer, MemoryStore, Seq, Store, compact, conformance::Author},
};
use hongyan_support::pace::Pace;
use lsm_tree::compaction::{Leveled, PullDown};
use proptest::{prelude::*, test_runner::RngSeed};
use std::{collections::BTreeSet, path::PathBuf, process::Command, sync::Arc, time::Duration};

const INDEXER: Indexer = Indexer { checkpoint_every: 16 };

/// A store, and a model that gets the same changes.
struct Chat {
    directory: tempfile::TempDir,
    store: Embedded,
    model: MemoryStore,
    author: Author,
    /// Each message with its position. Its text begins with its index here.
    messages: Vec<(Seq, Arc<Item>)>,
    now: u64,
}

fn open(path: &std::path::Path) -> Embedded {
    Embedded::open(path, &Options { reserve: 0, indexer: INDEXER, ..Options::default() }).unwrap()
}

/// The numbers of the texts in some bytes.
fn texts(bytes: &[u8]) -> impl Iterator<Item = usize> {
    let number = |start: usize| std::str::from_utf8(&bytes[start + 5..start + 10]).unwrap().parse().unwrap();
    memchr::memmem::find_iter(bytes, b"text-").map(number).collect::<Vec<_>>().into_iter()
}

impl Chat {
    fn new() -> Self {
        let directory = tempfile::tempdir().unwrap();
        let store = open(directory.path());
        let model = MemoryStore::new(INDEXER);
        Self { directory, store, model, author: Author::new(1), messages: Vec::new(), now: 1_000 }
    }

    fn restart(self) -> Self {
        self.restart_after(|_| {})
    }

    /// `while_closed` gets the directory of the store.
    fn restart_after(self, while_closed: impl FnOnce(&std::path::Path)) -> Self {
        let Self { directory, store, model, author, messages, now } = self;
        drop(store);
        while_closed(directory.path());
        Self { store: open(directory.path()), directory, model, author, messages, now }
    }

    fn append(&mut self, items: Vec<Arc<Item>>) {
        self.now += 1_000;
        let batch = Batch { at: Timestamp::from_millis(self.now), items, ..Batch::default() };
        self.store.append(&batch).unwrap();
        self.model.append(&batch).unwrap();
    }

    fn send(&mut self, count: usize) {
        let mut items = Vec::new();
        for seq in (self.model.state().unwrap().seq + 1..).take(count) {
            let noise = xxhash_rust::xxh3::xxh3_128(&seq.to_be_bytes());
            let text = format!("text-{:05} {noise:x}", self.messages.len());
            items.push(self.author.message("ann", Kind::Private, "bo", self.now + seq, &text));
            self.messages.push((seq, items[items.len() - 1].clone()));
        }
        self.append(items);
    }

    fn recall(&mut self, index: usize) {
        let recall = self.author.recall(&self.messages[index].1, self.now);
        self.append(vec![recall]);
    }

    /// Recalls a message as format 7 did: the new value overwrites the row in `log`. With `is_last`, the
    /// recall is not in the log.
    fn overwrite(&mut self, index: usize, is_last: bool) {
        let (seq, message) = self.messages[index].clone();
        if is_last {
            let blank = hongyan_core::store::Change::Log(seq, message.blanked());
            self.store.clean(std::slice::from_ref(&blank)).unwrap();
            self.model.clean(&[blank]).unwrap();
        } else {
            self.recall(index);
        }

        let mut writer = self.store.writer.lock();
        let Some(blank) = self.store.writer_view(&writer).log_row(FACT_LOG, seq).unwrap() else { return };
        let mut rows = Rows::new(&self.store, &writer, Timestamp::ZERO, 0, 0);
        rows.remove(FACT_LOG, &seq.to_be_bytes());
        rows.put_item(LOG, seq, &blank);
        rows.commit(&mut writer, Purpose::Delete).unwrap();
        drop(writer);
        self.store.forget_purges().unwrap();
    }

    fn trim(&self, before: u64) {
        for store in [&self.store as &dyn Store, &self.model] {
            while store.trim(Timestamp::from_millis(before), 1_000).unwrap() {}
        }
    }

    fn flush(&self) {
        self.store.flush(&self.store.keyspaces[LOG]).unwrap();
    }

    /// The texts in the journals, and in all versions of the rows of all files of tables.
    fn stored_texts(&self) -> BTreeSet<usize> {
        let mut found = BTreeSet::new();
        for keyspace in keyspaces::directories(self.directory.path()) {
            for table in std::fs::read_dir(keyspace.join("tables")).unwrap() {
                let read = salvage::read_table(&table.unwrap().path(), |row| {
                    found.extend(texts(&row.value));
                    Ok(())
                });
                read.unwrap();
            }
        }
        for number in self.store.journals().unwrap() {
            let journal = crate::journal::bytes(&self.directory.path().join(format!("{number}.jnl")));
            found.extend(texts(&journal.unwrap()));
        }
        found
    }

    fn check_rows(&self) {
        let all = |store: &dyn Store| store.log(0, Seq::MAX, usize::MAX, usize::MAX).unwrap();
        assert_eq!(all(&self.store), all(&self.model));
        assert_eq!(self.store.view().log(0, Seq::MAX, usize::MAX, usize::MAX).unwrap(), all(&self.model));
        let seqs: Vec<_> = (1..=self.model.state().unwrap().seq).collect();
        assert_eq!(self.store.items(&seqs).unwrap(), self.model.items(&seqs).unwrap());
    }

    /// Purges, and checks the rows and the files.
    fn purge(&self) {
        self.check_rows();
        let log = self.model.log(0, Seq::MAX, usize::MAX, usize::MAX).unwrap();
        let kept: BTreeSet<_> = log.iter().flat_map(|(_, item)| texts(item.bytes())).collect();

        self.store.purge(&Pace::default()).unwrap();
        self.check_rows();
        assert_eq!(self.stored_texts(), kept);
        assert!(self.store.keyspaces[FACT_LOG].range(1_u64.to_be_bytes()..).next().is_none());
    }

    fn tables(&self) -> Vec<PathBuf> {
        self.store.flatten_log().unwrap();
        self.store.log_tables().unwrap().into_iter().map(|table| table.path).collect()
    }

    /// Sends `count` messages to each of several new tables.
    fn fill_tables(&mut self, tables: usize, count: usize) {
        for _ in 0..tables {
            self.send(count);
            self.flush();
        }
    }
}

#[test]
fn only_the_tables_with_recalled_messages_are_written_again() {
    let mut chat = Chat::new();
    chat.fill_tables(6, 300);
    let before = chat.tables();
    chat.recall(310);
    chat.recall(1_210);
    assert!(chat.stored_texts().is_superset(&[310, 1_210].into()));

    chat.purge();
    let kept: Vec<_> = before.iter().map(|table| table.exists()).collect();
    assert_eq!(kept, [true, false, true, true, false, true]);
    chat.restart().check_rows();
}

#[test]
fn the_messages_between_facts_do_not_count_for_a_step_of_their_compaction() {
    let mut chat = Chat::new();
    for name in ["old", "new"] {
        let key = FactKey::Name(UserKey::new("app", "ann").unwrap());
        let fact = chat.author.fact(key, chat.now, Some(FactValue::Text(name.into())));
        chat.append(vec![fact]);
        chat.send(100);
    }
    chat.recall(0);
    chat.store.write_checkpoint(Timestamp::from_millis(chat.now)).unwrap();

    let steps = (1..).find(|_| !compact(&chat.store, Timestamp::MAX, 20).unwrap());
    assert_eq!(steps, Some(2));
    let is_stored = chat.store.items(&[1, 102]).unwrap().into_iter().map(|item| item.is_some());
    assert_eq!(Vec::from_iter(is_stored), [false, true]);
}

#[test]
fn an_old_row_that_format_7_has_overwritten_costs_its_two_tables() {
    let mut chat = Chat::new();
    chat.fill_tables(4, 300);
    let before = chat.tables();
    chat.overwrite(10, false);
    chat.fill_tables(1, 300);
    assert!(chat.stored_texts().contains(&10));

    chat.purge();
    let kept: Vec<_> = before.iter().map(|table| table.exists()).collect();
    assert_eq!(kept, [false, true, true, true]);
    chat.restart().check_rows();
}

#[test]
fn a_text_under_its_new_value_in_the_same_table_is_removed() {
    let mut chat = Chat::new();
    let running_read = chat.store.db.snapshot();
    chat.send(10);
    chat.overwrite(3, false);
    chat.flush();
    drop(running_read);
    chat.store.replace_journals().unwrap();
    assert!(chat.stored_texts().contains(&3));
    chat.purge();
}

#[test]
fn the_last_row_can_be_overwritten_and_trimmed() {
    let mut chat = Chat::new();
    chat.fill_tables(2, 16);
    chat.overwrite(31, true);
    chat.purge();

    let chat = chat.restart();
    chat.trim(u64::MAX >> 20);
    assert!(chat.stored_texts().contains(&30));
    chat.purge();
    assert_eq!(chat.stored_texts(), [].into());
    chat.restart().check_rows();
}

#[test]
fn a_purge_that_ended_before_its_merge_is_completed() {
    let mut chat = Chat::new();
    chat.fill_tables(3, 300);
    chat.recall(10);
    let mut value = Vec::new();
    codec::log_value(&mut value, 9, &chat.messages[10].1.blanked());
    chat.store.add_table(&[(11, value.into())].into()).unwrap();

    let mut chat = chat.restart();
    chat.fill_tables(1, 300);
    chat.purge();
}

#[test]
fn a_stopped_purge_rewrites_no_further_table() {
    let mut chat = Chat::new();
    chat.fill_tables(2, 300);
    let table = chat.tables().remove(0);
    chat.recall(10);

    let (stopped, _) = Pace::guarded(0);
    assert!(chat.store.purge(&stopped).is_err());
    assert!(table.exists());
    chat.purge();
    assert!(!table.exists());
}

#[test]
fn a_purge_deletes_what_a_failed_one_has_written() {
    let mut chat = Chat::new();
    chat.fill_tables(2, 300);
    let table = chat.tables().remove(0);
    chat.recall(10);

    let intact = std::fs::read(&table).unwrap();
    let mut damaged = intact.clone();
    damaged[intact.len() / 2] ^= 1;
    std::fs::write(&table, damaged).unwrap();
    assert!(chat.store.purge(&Pace::default()).is_err());
    assert!(!chat.store.unused_files().unwrap().is_empty());

    std::fs::write(&table, intact).unwrap();
    chat.purge();
}

/// The variable that names the store of [`child`].
const STORE_OF_CHILD: &str = "HONGYAN_TEST_STORE";

/// Runs in the child process that [`kill_purge`] starts. Does nothing otherwise.
#[test]
fn child() {
    let Some(path) = std::env::var_os(STORE_OF_CHILD) else { return };
    let store = open(path.as_ref());
    store.purge(&Pace::default()).unwrap();
    assert!(!store.needs_purge(crate::deleted::Content::Messages).unwrap());
}

/// Purges a store in a child process, and kills that when the files in `tables` have changed `changes` times.
/// Returns `false` if the purge has ended before.
fn kill_purge(store: &std::path::Path, tables: &std::path::Path, changes: usize) -> bool {
    let files = || -> BTreeSet<_> { tables.read_dir().unwrap().map(|file| file.unwrap().path()).collect() };
    let mut command = Command::new(std::env::current_exe().unwrap());
    let mut child =
        command.args(["--exact", "purge::tests::child"]).env(STORE_OF_CHILD, store).spawn().unwrap();

    for _ in 0..changes {
        let before = files();
        while files() == before && child.try_wait().unwrap().is_none() {
            std::thread::sleep(Duration::from_micros(100));
        }
    }
    child.kill().unwrap();
    let status = child.wait().unwrap();
    assert!(status.success() || status.code().is_none(), "{status}");
    !status.success()
}

#[test]
fn a_killed_purge_loses_nothing_and_the_next_one_completes_it() {
    let mut chat = Chat::new();
    chat.fill_tables(8, 300);
    for index in (10..2_400).step_by(300) {
        chat.overwrite(index, false);
        chat.recall(index + 1);
        chat.fill_tables(1, 10);
    }
    assert!(chat.stored_texts().is_superset(&[10, 11, 2_110, 2_111].into()));

    let tables = chat.store.keyspaces[LOG].path().join("tables");
    let mut kills = 0;
    for changes in [1, 2, 3, 1, 2, 3, 4, 5] {
        chat = chat.restart_after(|store| kills += usize::from(kill_purge(store, &tables, changes)));
        chat.check_rows();
        chat.send(1);
    }
    assert!(kills > 0);
    chat.purge();
}

#[derive(Clone, Debug)]
enum Step {
    Send(usize),
    Recall(prop::sample::Index),
    Overwrite(prop::sample::Index),
    Flush,
    /// A merge with small levels, which gives a small log the shapes of a large one.
    Merge,
    /// Rewrites a level as one table, which can span others.
    Join(u8),
    Trim(u64),
    Restart,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        8 => (1..120_usize).prop_map(Step::Send),
        3 => any::<prop::sample::Index>().prop_map(Step::Recall),
        6 => any::<prop::sample::Index>().prop_map(Step::Overwrite),
        8 => Just(Step::Flush),
        8 => Just(Step::Merge),
        1 => (0..LAST_LEVEL).prop_map(Step::Join),
        1 => (2..8_u64).prop_map(Step::Trim),
        1 => Just(Step::Restart),
    ]
}

/// `PROPTEST_CASES` runs more cases, with new seeds.
fn config() -> ProptestConfig {
    let config =
        ProptestConfig { max_shrink_iters: 0, failure_persistence: None, ..ProptestConfig::default() };
    match std::env::var_os("PROPTEST_CASES") {
        Some(_) => config,
        None => ProptestConfig { cases: 4, rng_seed: RngSeed::Fixed(75), ..config },
    }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn any_tables_are_purged(steps in prop::collection::vec(step(), 20..120)) {
        let mut chat = Chat::new();
        chat.send(1);
        for step in steps {
            let tree = &chat.store.keyspaces[LOG].tree.clone();
            match step {
                Step::Send(count) => chat.send(count),
                Step::Recall(index) => chat.recall(index.index(chat.messages.len())),
                Step::Overwrite(index) => chat.overwrite(index.index(chat.messages.len()), false),
                Step::Flush => chat.flush(),
                Step::Merge => {
                    let small = Leveled::default().with_l0_threshold(1).with_table_target_size(8 << 10);
                    tree.compact(Arc::new(small.with_level_ratio_policy(vec![2.0])), 0).unwrap();
                }
                Step::Join(level) => tree.compact(Arc::new(PullDown(level, level)), 0).unwrap(),
                Step::Trim(part) => chat.trim(chat.now / part),
                Step::Restart => chat = chat.restart(),
            }
        }
        chat.purge();
        prop_assert_eq!(chat.store.keyspaces[LOG].tree.current_version().level(6).unwrap().run_count(), 1);
        chat.restart().check_rows();
    }
}
