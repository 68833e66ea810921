//! A purge writes only the keyspaces again from which something was deleted.

use crate::support::files;
use hongyan_core::{
    log::{FactKey, FactValue, Item},
    model::{Kind, Timestamp},
    store::{
        Batch, Store, compact,
        conformance::{Author, user},
    },
};
use hongyan_store::{Embedded, Options};
use hongyan_support::pace::Pace;
use std::sync::Arc;

#[test]
fn a_purge_skips_what_has_nothing_deleted_even_after_a_restart() {
    let directory = tempfile::tempdir().unwrap();
    let open = || Embedded::open(directory.path(), &Options { reserve: 0, ..Options::default() }).unwrap();
    // Returns whether the purge has replaced the oldest tables of `log` and `facts`.
    let purge_after = |items: Vec<Arc<Item>>, trims: bool| {
        let store = open();
        store.append(&Batch { items, ..Batch::default() }).unwrap();
        store.write_checkpoint(Timestamp::ZERO).unwrap();
        while compact(&store, Timestamp::MAX, 100).unwrap()
            || trims && store.trim(Timestamp::MAX, 100).unwrap()
        {}
        drop(store);
        let tables =
            [2, 5].map(|number| files(&directory.path().join(format!("keyspaces/{number}/tables")), ""));
        open().purge(&Pace::default()).unwrap();
        tables.map(|tables| tables.first().is_some_and(|table| !table.exists()))
    };
    let mut east = Author::new(1);
    let name = |east: &mut Author, id, ms| {
        east.fact(FactKey::Name(user(id)), ms, Some(FactValue::Text("a name".into())))
    };
    let first = east.message("ann", Kind::Private, "bo", 1, "hi");
    purge_after(vec![first.clone(), name(&mut east, "ann", 1)], false);

    let new = vec![east.message("ann", Kind::Private, "bo", 2, "hi"), name(&mut east, "bo", 2)];
    assert_eq!(purge_after(new, false), [false, false]);
    assert_eq!(purge_after(vec![east.recall(&first, 3)], false), [true, false]);
    assert_eq!(purge_after(vec![name(&mut east, "ann", 4)], false), [false, true]);
    assert_eq!(purge_after(Vec::new(), true), [true, false]);
    assert_eq!(purge_after(Vec::new(), true), [false, false]);
}
