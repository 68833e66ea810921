use crate::{
    Embedded, Options,
    append::Rows,
    codec::{self, FACT_LOG, FACTS, GROUPS, HISTORY, LOG},
    format,
    space::Purpose,
};
use hongyan_core::{
    log::{FactKey, FactValue},
    model::{ConversationId, Kind, NodeId, Timestamp},
    store::{
        Batch, Indexer, MemoryStore, Note, ScanOrder, Seq, Store, compact,
        conformance::{ALL, Author, unknown, user},
    },
};
use std::{fs, path::Path};

const INDEXER: Indexer = Indexer { checkpoint_every: 1 };
const RECENT: FactKey = FactKey::Forgotten(NodeId(7));

fn open(path: &Path) -> Embedded {
    Embedded::open(path, &Options { reserve: 0, indexer: INDEXER, ..Options::default() }).unwrap()
}

/// Ends with a fact that format 1 has in `log`.
fn batch() -> Batch {
    let (mut east, ms) = (Author::new(1), 900_000);
    let message = east.message("ann", Kind::Group, "club", ms, "now");
    let mut items =
        vec![message.clone(), east.message("bo", Kind::Group, "club", 1, "late"), east.recall(&message, ms)];
    items.push(unknown(&east.message("ann", Kind::Group, "club", ms, "unknown")));
    for number in 0..40_u64 {
        items.push(east.membership(
            "bo",
            &(number % 3 + number / 30).to_string(),
            number,
            number.is_multiple_of(2),
        ));
        let name = (number != 39).then(|| FactValue::Text(format!("Name {number}").into()));
        items.push(east.fact(FactKey::Name(user(&(number % 7).to_string())), number, name));
    }
    items.push(east.fact(RECENT, ms, Some(FactValue::Number(1))));
    Batch { at: Timestamp::from_millis(ms), items, ..Batch::default() }
}

fn change(store: &Embedded, change: impl FnOnce(&mut Rows<'_>)) {
    let mut writer = store.writer.lock();
    let mut rows = Rows::new(store, &writer, Timestamp::ZERO, 0, 0);
    change(&mut rows);
    rows.commit(&mut writer, Purpose::Store).unwrap();
}

/// Writes the rows of format 1, by a version that cannot read the last item.
fn write_format_1(path: &Path) {
    let store = open(path);
    let last = store.append(&batch()).unwrap().state.seq.to_be_bytes();
    store.ingest();
    let remove_all = |keyspace, from: &[u8], end: &[u8]| {
        let remove = store.rewrite(keyspace, from, Some(end), |key, _, rows| {
            rows.remove(keyspace, key);
            Ok(())
        });
        remove.unwrap();
    };
    remove_all(GROUPS, codec::LISTS.0, codec::FIRST_CHANGE);
    remove_all(FACTS, &[14], &[99]);
    let second = store.rewrite(HISTORY, &[0, 0], None, |key, value, rows| {
        if key.len() > codec::HISTORY_KEY_LEN {
            rows.remove(HISTORY, key);
            rows.put(HISTORY, &[&key[..16], &key[40..]].concat(), value);
        }
        Ok(())
    });
    second.unwrap();
    let fact = store.keyspaces[FACT_LOG].get(last).unwrap().unwrap();
    change(&store, |rows| {
        rows.remove(FACT_LOG, &last);
        rows.put(LOG, &last, &fact);
    });
    fs::write(path.join(format::FILE), "1\n").unwrap();
}

fn read(store: &dyn Store) -> String {
    let club = ConversationId::of(Kind::Group, "app", "", "club");
    let all = (
        store.current_groups(&user("bo"), None, 99),
        store.former_groups(&user("bo"), None, 99),
        store.names("app", "name", None, 99),
        store.messages(club, ALL, ScanOrder::Ascending, Seq::MAX, 99),
        store.second_rows(club, ALL, ScanOrder::Ascending, Seq::MAX, 99),
        store.fact(&RECENT),
        store.log(0, Seq::MAX, 999, usize::MAX),
        store.notes(Note::unreadable_after(0), 9),
    );
    format!("{all:?}")
}

#[test]
fn format_1_is_upgraded_even_if_this_is_interrupted() {
    let expected = MemoryStore::new(INDEXER);
    expected.append(&batch()).unwrap();
    for steps in 0..4 {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path();
        write_format_1(path);
        if steps > 0 {
            // Opens the store without the rebuild, and runs only some of its steps.
            fs::write(path.join(format::FILE), "2\n").unwrap();
            let store = open(path);
            assert_ne!(read(&store), read(&expected));
            let all = [Embedded::move_second_rows, Embedded::list_groups, Embedded::note_unindexed];
            all[..steps].iter().for_each(|step| step(&store).unwrap());
            format::request_rebuild(path).unwrap();
        }
        assert_eq!(read(&open(path)), read(&expected), "after {steps} steps");
        assert!(!format::needs_rebuild(path) && fs::read(path.join(format::FILE)).unwrap() == b"10\n");
        let (store, expected) = (open(path), expected.clone());
        for store in [&store as &dyn Store, &expected] {
            while store.trim(Timestamp::MAX, 99).unwrap() || compact(store, Timestamp::MAX, 99).unwrap() {}
        }
        assert_eq!(read(&store), read(&expected));
    }
}

#[test]
fn inspecting_does_not_upgrade() {
    let directory = tempfile::tempdir().unwrap();
    write_format_1(directory.path());
    assert_eq!(crate::inspect(directory.path()).unwrap(), []);
    assert_eq!(fs::read(directory.path().join(format::FILE)).unwrap(), b"1\n");
}

#[test]
fn a_repair_rebuilds_the_lists() {
    let (directory, expected) = (tempfile::tempdir().unwrap(), MemoryStore::new(INDEXER));
    let (path, bo) = (directory.path(), user("bo"));
    let store = open(path);
    store.append(&batch()).unwrap();
    expected.append(&batch()).unwrap();
    // An outdated row has reappeared, because a table with its deletion is lost.
    let outdated = codec::list_key(&codec::changes_prefix(&bo, Kind::Group, "0"), (Timestamp(1), false));
    change(&store, |rows| rows.put(GROUPS, &outdated, &[]));
    assert_ne!(read(&store), read(&expected));
    drop(store);
    fs::remove_file(path.join("version")).unwrap();
    crate::repair(path, &Options { reserve: 0, ..Options::default() }).unwrap();
    assert_eq!(read(&open(path)), read(&expected));
}

#[test]
fn an_unknown_key_does_not_fail_a_scan() {
    let directory = tempfile::tempdir().unwrap();
    let store = open(directory.path());
    store.append(&batch()).unwrap();
    let facts = || store.facts(&FactKey::Banned(user("a")), 8).unwrap();
    let known = facts();
    change(&store, |rows| rows.put(FACTS, &[7, 99], &[5, 0]));
    assert_eq!((known.len(), facts()), (8, known));
}
