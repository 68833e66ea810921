//! Copies of a store that is in use, and stores with other formats.

use crate::support::{PER_BATCH, back_up, batch, numbers, of_batches};
use hongyan_core::store::{Store, StoreError};
use hongyan_store::{Embedded, Options};
use hongyan_test_support::wait::until_blocking;
use std::{
    fs,
    path::Path,
    sync::atomic::{AtomicBool, AtomicU64, Ordering},
    thread,
    time::Duration,
};

/// The most that the load writes. Enough for several journals.
const BATCHES: u64 = 1_000;

fn options() -> Options {
    // Small, so that the engine writes and merges tables, and replaces journals, while they are copied.
    Options { memtable: 256 << 10, buffer: 8 << 10, journals: 64 << 20, reserve: 0, ..Options::default() }
}

/// Opens a backup and continues with it. It has to contain at least these batches.
fn restore(backup: &Path, acknowledged: u64) {
    let store = Embedded::open(backup, &options()).unwrap();
    let found = numbers(&store).unwrap();
    let batches = found.len() as u64 / PER_BATCH;
    assert!(batches >= acknowledged, "{batches} of {acknowledged} batches");
    assert_eq!(found, of_batches(1..=batches));
    store.append(&batch(batches + 1, 100)).unwrap();
    drop(store);
    let store = Embedded::open(backup, &options()).unwrap();
    assert_eq!(numbers(&store).unwrap(), of_batches(1..=batches + 1));
}

#[test]
fn a_backup_under_load_contains_everything_that_was_acknowledged_before() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("data");
    let store = Embedded::open(&path, &options()).unwrap();
    let (acknowledged, done) = (AtomicU64::new(0), AtomicBool::new(false));
    thread::scope(|threads| {
        threads.spawn(|| {
            for number in 1..=BATCHES {
                store.append(&batch(number, 20_000)).unwrap();
                acknowledged.store(number, Ordering::Release);
                // The pace of the load.
                thread::sleep(Duration::from_millis(2));
                if done.load(Ordering::Acquire) {
                    return;
                }
            }
        });
        // The second one is usually on another file system.
        let memory = tempfile::tempdir_in("/dev/shm").unwrap_or_else(|_| tempfile::tempdir().unwrap());
        for round in 0..4 {
            let wanted = BATCHES.min(acknowledged.load(Ordering::Acquire) + 20);
            until_blocking("further batches are written", || acknowledged.load(Ordering::Acquire) >= wanted);
            let place = if round % 3 == 2 { memory.path() } else { directory.path() };
            let backup = place.join(format!("backup-{round}"));
            let before = acknowledged.load(Ordering::Acquire);
            back_up(&store, &backup).unwrap();
            restore(&backup.join("db"), before);
            fs::remove_dir_all(&backup).unwrap();
        }
        done.store(true, Ordering::Release);
    });
    // The restored copies have not changed the original.
    drop(store);
    let batches = acknowledged.load(Ordering::Acquire);
    println!("{batches} batches");
    assert_eq!(numbers(&Embedded::open(&path, &options()).unwrap()).unwrap(), of_batches(1..=batches));
}

#[test]
fn an_existing_directory_is_not_overwritten() {
    let directory = tempfile::tempdir().unwrap();
    let store = Embedded::open(directory.path().join("data"), &options()).unwrap();
    fs::create_dir(directory.path().join("backup")).unwrap();
    assert!(back_up(&store, &directory.path().join("backup")).is_err());
    assert!(back_up(&store, &directory.path().join("no/parent")).is_err());
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 2);
}

#[test]
fn a_store_without_a_version_is_upgraded_and_a_newer_one_is_refused() {
    let directory = tempfile::tempdir().unwrap();
    let store = Embedded::open(directory.path(), &options()).unwrap();
    store.append(&batch(1, 100)).unwrap();
    drop(store);
    let format = directory.path().join("format");
    fs::remove_file(&format).unwrap();
    assert_eq!(numbers(&Embedded::open(directory.path(), &options()).unwrap()).unwrap(), of_batches([1]));
    assert_eq!(fs::read_to_string(&format).unwrap(), "10\n");
    fs::write(&format, "11\n").unwrap();
    let refused = [
        Embedded::open(directory.path(), &options()).err(),
        hongyan_store::repair(directory.path(), &options()).err(),
        hongyan_store::inspect(directory.path()).err(),
    ];
    assert!(refused.iter().all(|error| matches!(error, Some(StoreError::Newer { .. }))), "{refused:?}");
}
