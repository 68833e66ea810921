//! What operators do with a database: wrong settings, upgrades and restored backups.

use crate::postgres::{execute, query};
use hongyan_core::{
    model::Kind,
    store::{Batch, Indexer, Store as _, StoreError, conformance::Author},
};
use hongyan_store::{Postgres, Schema};
use hongyan_test_support::{postgres::Server, wait::until_blocking};
use std::{
    net::TcpListener,
    thread,
    time::{Duration, Instant},
};

pub fn open(url: &str) -> Postgres {
    Postgres::open(url, None, Indexer::default()).unwrap()
}

pub fn batch(author: &mut Author, count: u64) -> Batch {
    let items = (0..count).map(|ms| author.message("ann", Kind::Private, "bo", ms, "hi")).collect();
    Batch { items, ..Batch::default() }
}

/// Both a node and `hongyan check` fail with this text.
#[track_caller]
fn assert_refused(url: &str, expected: &str) {
    for error in [Postgres::inspect(url, None).err(), Postgres::open(url, None, Indexer::default()).err()] {
        let text = error.expect("an error").to_string();
        assert!(text.contains(expected) && !text.contains("secret"), "{text}");
    }
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn errors_say_what_to_do() {
    let server = Server::start();
    let admin = server.url();
    let user = |login: &str| admin.replace("hongyan", login);
    execute(&admin, "create role guest login password 'secret'");
    assert_refused(&format!("{admin}2"), "Create the database");
    assert_refused(&format!("{admin}?sslmode=require"), "Check that the server uses TLS");
    assert_refused(
        "postgres://hongyan@127.0.0.1:1/postgres",
        "Check that the servers in store.url are running",
    );
    for login in ["nobody:secret", "guest:wrong-secret", "guest"] {
        assert_refused(&user(login), "Check the user name and password");
    }
    assert_refused(&user("guest:secret"), "needs the right to create tables");

    execute(&admin, "create table log (line text)");
    assert_refused(&admin, "a table log that Hongyan has not created");
    execute(&admin, "drop table log");

    drop(open(&admin));
    execute(&admin, "grant select, insert, update, delete on all tables in schema public to guest");
    open(&user("guest:secret")).append(&batch(&mut Author::new(1), 1)).unwrap();
    execute(&admin, "revoke insert on inbox from guest");
    assert_refused(&user("guest:secret"), "may not read and write the table inbox");

    execute(&admin, "update meta set value = 99 where key = 'version'");
    assert_refused(&admin, "has format 99, but this version of Hongyan supports only formats up to");
    execute(&admin, "alter database postgres set default_transaction_read_only = on");
    assert_refused(&admin, "is a read-only standby");
}

#[test]
pub fn opening_fails_if_the_server_does_not_respond() {
    let silent = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("postgres://hongyan@{}/postgres", silent.local_addr().unwrap());
    let start = Instant::now();
    let error = Postgres::open(&url, None, Indexer::default()).err().unwrap().to_string();
    assert!(start.elapsed() >= Duration::from_secs(15));
    assert!(error.contains("has not responded for 15 s. Check"), "{error}");
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn older_tables_are_upgraded() {
    let server = Server::start();
    let (url, mut author) = (server.url(), Author::new(1));
    let schema = || Postgres::inspect(&url, None).unwrap().schema;
    assert_eq!([schema(), schema()], [Schema::Missing; 2]);
    let id = open(&url).id();
    // Imitate version 1: `ends` starts empty, and each `log` row holds one item.
    execute(&url, "delete from ends");
    let mut written = Vec::new();
    for count in [1, 5] {
        execute(&url, "update meta set value = 1 where key = 'version'");
        assert_eq!(schema(), Schema::Older);
        let store = open(&url);
        assert_eq!((schema(), store.id()), (Schema::Current, id));
        written.extend(store.append(&batch(&mut author, count)).unwrap().items);
    }
    let log = open(&url).log(0, u64::MAX, usize::MAX, usize::MAX).unwrap();
    assert_eq!(log, (1..).zip(written).collect::<Vec<_>>());
    assert_eq!(query(&url, "select count(*) from ends"), ["1"]);
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn a_node_notices_that_a_backup_was_restored() {
    let server = Server::start();
    let (admin, mut author) = (server.url(), Author::new(1));
    let url = format!("{admin}_chat");
    execute(&admin, "create database postgres_chat");
    open(&url).append(&batch(&mut author, 2)).unwrap();
    execute(&admin, "create database backup template postgres_chat");
    let early = open(&url);
    early.append(&batch(&mut author, 2)).unwrap();
    let late = open(&url);
    execute(&admin, "drop database postgres_chat with (force)");
    execute(&admin, "alter database backup rename to postgres_chat");

    let assert_stops = |store: &Postgres| {
        let mut errors = (0..3).map(|_| store.append(&batch(&mut Author::new(2), 1)).unwrap_err());
        assert!(matches!(errors.find(|error| !error.is_temporary()), Some(StoreError::RolledBack)));
    };
    assert_stops(&early);
    // The log grows beyond its old end, and its vector covers the lost items.
    assert_eq!(open(&url).append(&batch(&mut author, 5)).unwrap().state.seq, 7);
    assert_stops(&late);
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn a_node_that_gives_up_waiting_leaves_no_connection_behind() {
    let server = Server::start();
    let (url, store) = (server.url(), open(&server.url()));
    thread::scope(|scope| {
        let block =
            "do $$ begin lock table meta; perform pg_sleep(60); exception when query_canceled then end $$";
        scope.spawn(|| execute(&url, block));
        let blocker = "from pg_stat_activity where wait_event = 'PgSleep'";
        until_blocking("the table is locked", || execute(&url, &format!("select {blocker}")) > 0);
        let error = store.begin().unwrap_err();
        let waiting = execute(&url, "select from pg_locks where not granted");
        execute(&url, &format!("select pg_cancel_backend(pid) {blocker}"));
        assert_eq!(waiting, 0);
        assert!(error.is_temporary() && error.to_string().contains("synchronous standby"), "{error}");
    });
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn a_node_that_starts_waits_for_the_standby() {
    let server = Server::start();
    let url = server.url();
    drop(open(&url));
    let set_standby = |name: &str| {
        execute(&url, &format!("alter system set synchronous_standby_names = '{name}'"));
        execute(&url, "select pg_reload_conf()");
    };
    set_standby("missing");
    // The setting takes effect after a moment.
    thread::scope(|scope| {
        let starts = scope.spawn(|| (0..20).for_each(|_| drop(open(&url))));
        until_blocking("a node waits for the standby", || {
            assert!(!starts.is_finished(), "no node has waited");
            execute(&url, "select from pg_stat_activity where wait_event = 'SyncRep'") > 0
        });
        set_standby("");
    });
}
