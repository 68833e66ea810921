//! A bit flips in each kind of file, or the file is cut or removed. The data is whole, or the damage is
//! named. `SEED` repeats a run.

use crate::support::{Random, back_up, batch, copy, files, numbers, of_batches, remaining};
use hongyan_backup::{Manifest, Verifier};
use hongyan_core::{
    log::{FactKey, FactValue},
    model::Kind,
    store::{
        Batch, Store, StoreError,
        conformance::{Author, user},
    },
};
use hongyan_store::{Embedded, Options, inspect, is_incomplete, repair};
use hongyan_support::{disk, pace::Pace};
use std::{
    fs,
    path::{Path, PathBuf},
};

const BATCHES: u64 = 60;
const SIZE: usize = 300;
/// Messages in a block of the log, at most.
const PER_BLOCK: usize = 14;
const LOG: &str = "keyspaces/2";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Harm {
    Flip,
    Cut,
    Remove,
}

const HARMS: [Harm; 3] = [Harm::Flip, Harm::Cut, Harm::Remove];

impl Harm {
    fn apply(self, path: &Path, random: &mut Random) {
        let mut bytes = fs::read(path).unwrap();
        let at = random.below(bytes.len() as u64) as usize;
        println!("{self:?} at {at}: {}", path.display());
        match self {
            Self::Flip => bytes[at] ^= 1 << random.below(8),
            Self::Cut => bytes.truncate(at),
            Self::Remove => return fs::remove_file(path).unwrap(),
        }
        fs::write(path, bytes).unwrap();
    }
}

fn options() -> Options {
    Options { buffer: 16 << 10, reserve: 0, ..Options::default() }
}

/// A backup whose first messages are only in tables, and whose last ones are only in the journal.
fn backup(directory: &Path) -> PathBuf {
    let store = Embedded::open(directory.join("original"), &options()).unwrap();
    for number in 1..=BATCHES {
        store.append(&batch(number, SIZE)).unwrap();
        if number == BATCHES - 5 {
            store.purge(&Pace::default()).unwrap();
        }
    }
    back_up(&store, &directory.join("backup")).unwrap();
    directory.join("backup")
}

/// The files at the top of a store. For the engine's list, `meta`, the log and the history: the pointer, the
/// manifest and a table.
fn kinds(store: &Path) -> Vec<PathBuf> {
    let mut found = files(store, "");
    for keyspace in (0..4).map(|number| store.join(format!("keyspaces/{number}"))) {
        found.extend(files(&keyspace, ""));
        found.push(files(&keyspace.join("tables"), "").pop().unwrap());
    }
    found.iter().map(|path| path.strip_prefix(store).unwrap().into()).collect()
}

/// Runs `check` for each kind of file and of harm, with a new copy of the store.
fn each_case(check: impl Fn(&Path, &Path, Harm, &mut Random)) {
    let directory = tempfile::tempdir().unwrap();
    let whole = backup(directory.path()).join("db");
    let store = directory.path().join("db");
    let mut random = Random::new();
    for name in kinds(&whole) {
        for harm in HARMS {
            disk::remove(&store).unwrap();
            copy(&whole, &store);
            check(&store, &store.join(&name), harm, &mut random);
        }
    }
}

/// A damaged pointer can name another manifest, or seem to show that the right one is damaged.
fn names(named: &Path, file: &Path) -> bool {
    named == file || file.ends_with("current") && named.starts_with(file.parent().unwrap())
}

#[test]
fn a_stopped_store_is_whole_or_names_its_damage_and_a_repair_loses_only_that() {
    each_case(|store, file, harm, random| {
        harm.apply(file, random);
        let findings = match inspect(store) {
            Err(StoreError::Damaged { file: named, .. }) => return assert_eq!(named, store.join("format")),
            // A flipped bit can turn the number into that of a newer format.
            Err(error @ StoreError::Newer { .. }) => {
                return assert!(error.to_string().ends_with(&format!("{} is damaged", file.display())));
            }
            findings => findings.unwrap(),
        };
        assert!(
            findings.is_empty() || findings.iter().any(|finding| names(&finding.file, file)),
            "{findings:?}"
        );
        let report = repair(store, &options()).unwrap();
        let lost = of_batches(1..=BATCHES).len()
            - remaining(&Embedded::open(store, &options()).unwrap()).unwrap().len();
        let has_messages = file.starts_with(store.join(LOG).join("tables")) || file.extension().is_some();
        match (has_messages, harm) {
            (false, _) => assert_eq!(lost, 0, "{report}"),
            (true, Harm::Flip) => assert!(lost <= PER_BLOCK, "{lost}: {report}"),
            (true, Harm::Cut | Harm::Remove) => assert!(!findings.is_empty()),
        }
        assert!(lost == 0 || is_incomplete(store), "{report}");
    });
}

#[test]
fn a_running_store_names_its_damage_and_a_backup_of_it_fails_or_is_whole() {
    each_case(|path, file, harm, random| {
        let store = Embedded::open(path, &options()).unwrap();
        // The engine may have merged the table or replaced the manifest at its start.
        if !file.exists() {
            return;
        }
        harm.apply(file, random);
        let mut found = store.verify_structure().unwrap();
        found.extend(store.tables().iter().filter_map(|table| table.verify(&Pace::default()).unwrap()));
        assert!(found.is_empty() || found.iter().any(|damage| names(&damage.file, file)), "{found:?}");

        let to = path.with_file_name("copy");
        let whole = |path: &Path| {
            assert_eq!(inspect(path).unwrap(), []);
            assert_eq!(numbers(&Embedded::open(path, &options()).unwrap()).unwrap(), of_batches(1..=BATCHES));
        };
        match back_up(&store, &to) {
            Ok(()) => whole(&to.join("db")),
            Err(error) => assert!(!found.is_empty() && !to.exists(), "{error}"),
        }
        disk::remove(&to).unwrap();
        drop(store);
        if found.is_empty() {
            whole(path);
        }
    });
}

#[test]
fn the_error_about_a_newer_format_names_the_file_that_could_be_damaged() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("format");
    drop(Embedded::open(directory.path(), &options()).unwrap());
    fs::write(&file, "99\n").unwrap();
    let error = inspect(directory.path()).unwrap_err().to_string();
    assert!(error.ends_with(&format!("{} is damaged", file.display())), "{error}");
}

#[test]
fn a_lost_table_of_facts_counts_as_no_loss() {
    let directory = tempfile::tempdir().unwrap();
    let (path, key) = (directory.path(), FactKey::Name(user("ann")));
    let store = Embedded::open(path, &options()).unwrap();
    let items = vec![Author::new(1).fact(key.clone(), 1, Some(FactValue::Text("Ann".into())))];
    store.append(&Batch { items, ..Batch::default() }).unwrap();
    store.purge(&Pace::default()).unwrap();
    drop(store);
    files(&path.join("keyspaces/5/tables"), "").iter().for_each(|table| fs::remove_file(table).unwrap());
    let report = repair(path, &options()).unwrap();
    assert!(!report.findings.is_empty() && !is_incomplete(path), "{report}");
    assert!(Embedded::open(path, &options()).unwrap().fact(&key).unwrap().is_some());
}

#[test]
fn a_running_store_notices_that_a_copy_has_replaced_its_journal() {
    let directory = tempfile::tempdir().unwrap();
    let store = Embedded::open(directory.path(), &options()).unwrap();
    let (journal, mut seen) = (directory.path().join("0.jnl"), std::collections::BTreeMap::new());
    store.append(&batch(1, SIZE)).unwrap();
    assert!(!store.probe_for_lost_journal(&mut seen));
    disk::replace(&journal, &fs::read(&journal).unwrap()).unwrap();
    assert!(store.probe_for_lost_journal(&mut seen));
    assert_eq!(store.verify_structure().unwrap()[0].file, journal);
}

#[test]
fn a_running_store_saves_the_rows_of_a_damaged_journal() {
    let directory = tempfile::tempdir().unwrap();
    for (name, kept) in [("removed", None), ("cut", Some(2_000))] {
        let path = directory.path().join(name);
        let store = Embedded::open(&path, &options()).unwrap();
        for number in 1..BATCHES {
            store.append(&batch(number, SIZE)).unwrap();
            if number == 1 {
                store.purge(&Pace::default()).unwrap();
            }
        }
        let journal = path.join("1.jnl");
        match kept {
            Some(size) => fs::File::options().write(true).open(&journal).unwrap().set_len(size).unwrap(),
            None => fs::remove_file(&journal).unwrap(),
        }
        store.rescue(&mut store.verify_structure().unwrap()).unwrap();
        store.append(&batch(BATCHES, SIZE)).unwrap();
        drop(store);
        assert_eq!(numbers(&Embedded::open(&path, &options()).unwrap()).unwrap(), of_batches(1..=BATCHES));
    }
}

#[test]
fn a_store_opens_after_the_repair_of_a_journal_that_ends_before_its_tables() {
    let directory = tempfile::tempdir().unwrap();
    let store = backup(directory.path()).join("db");
    fs::File::options().write(true).open(store.join("1.jnl")).unwrap().set_len(545).unwrap();
    repair(&store, &options()).unwrap();
    assert_eq!(
        remaining(&Embedded::open(&store, &options()).unwrap()).unwrap().len(),
        of_batches(1..=BATCHES - 5).len()
    );
}

#[test]
fn an_emptied_journal_is_named() {
    let directory = tempfile::tempdir().unwrap();
    let store = backup(directory.path()).join("db");
    fs::write(store.join("1.jnl"), []).unwrap();
    assert_eq!(inspect(&store).unwrap()[0].file, store.join("1.jnl"));
}

#[test]
fn a_backup_names_its_damage() {
    let directory = tempfile::tempdir().unwrap();
    let backup = backup(directory.path());
    let verify = || Verifier::new(&Pace::default()).verify(&Manifest::read(&backup).unwrap()).unwrap();
    let mut random = Random::new();
    for file in kinds(&backup.join("db")).iter().map(|name| backup.join("db").join(name)) {
        let whole = fs::read(&file).unwrap();
        for harm in HARMS {
            harm.apply(&file, &mut random);
            assert_eq!(verify().iter().map(|damage| &damage.file).collect::<Vec<_>>(), [&file]);
            fs::write(&file, &whole).unwrap();
        }
    }
    assert_eq!(verify(), []);
}

#[test]
fn a_recalled_text_does_not_return_when_the_table_that_hides_it_is_lost() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path();
    let store = Embedded::open(path, &options()).unwrap();
    let mut east = Author::new(1);
    let message = east.message("ann", Kind::Private, "bo", 1_000, "secret");
    store.append(&Batch { items: vec![message.clone()], ..Batch::default() }).unwrap();
    store.purge(&Pace::default()).unwrap();
    let table = || files(&path.join(LOG).join("tables"), "").pop().unwrap();
    let with_text = fs::read(table()).unwrap();
    store.append(&Batch { items: vec![east.recall(&message, 2_000)], ..Batch::default() }).unwrap();
    store.purge(&Pace::default()).unwrap();
    drop(store);

    fs::write(table(), with_text).unwrap();
    repair(path, &options()).unwrap();
    assert_eq!(Embedded::open(path, &options()).unwrap().items(&[1]).unwrap(), [Some(message.blanked())]);
}

#[test]
fn a_lost_block_returns_from_the_journal() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path();
    let store = Embedded::open(path, &Options { memtable: 32 << 10, ..options() }).unwrap();
    let mut batches = 0;
    while !store.tables().iter().any(|table| table.path.starts_with(path.join(LOG))) {
        batches += 1;
        store.append(&batch(batches, SIZE)).unwrap();
    }
    drop(store);
    let table = files(&path.join(LOG).join("tables"), "").remove(0);
    let mut bytes = fs::read(&table).unwrap();
    bytes[5_000] ^= 1;
    fs::write(&table, bytes).unwrap();
    assert_eq!(repair(path, &options()).unwrap().findings[0].file, table);
    assert_eq!(numbers(&Embedded::open(path, &options()).unwrap()).unwrap(), of_batches(1..=batches));
}

#[test]
fn a_store_whose_creation_was_interrupted_opens() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path();
    // A directory in the place of the engine's lock interrupts the creation.
    fs::create_dir(path.join("lock")).unwrap();
    assert!(Embedded::open(path, &options()).is_err());
    fs::remove_dir(path.join("lock")).unwrap();
    fs::create_dir_all(path.join("keyspaces/0/tables")).unwrap();
    fs::write(path.join("keyspaces/0/tables/0"), "half").unwrap();

    Embedded::open(path, &options()).unwrap().append(&batch(1, SIZE)).unwrap();
    assert_eq!(numbers(&Embedded::open(path, &options()).unwrap()).unwrap(), of_batches([1]));
}
