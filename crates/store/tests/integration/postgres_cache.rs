//! Nodes that share a database cache each other's commits.

use crate::{
    postgres::execute,
    postgres_operations::{batch, open},
    support::Random,
};
use hongyan_core::store::{Batch, Store as _, conformance::Author};
use hongyan_test_support::{postgres::Server, wait::until_blocking};

#[hongyan_test_needs::needs(postgres)]
#[test]
fn cached_commits_are_not_read_from_the_database() {
    let server = Server::start();
    let ([one, two], mut author) = ([(); 2].map(|()| open(&server.url())), Author::new(1));
    for own in [Batch::default(), batch(&mut Author::new(2), 2)] {
        let [first, second] = [(); 2].map(|()| one.append(&batch(&mut author, 3)).unwrap());
        two.cache(second.commit.unwrap());
        two.cache(first.commit.unwrap());
        execute(&server.url(), "delete from log");
        let new = two.append(&own).unwrap();
        assert_eq!((new.others, new.done), (6, true));
        assert_eq!(new.items, [first.items, second.items, own.items].concat());
    }
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn nodes_read_the_same_log_if_copies_are_lost_late_repeated_or_changed() {
    let server = Server::start();
    let mut nodes = [1, 2, 3].map(|node| (open(&server.url()), Author::new(node), Vec::new()));
    let (mut random, mut copies) = (Random::new(), Vec::new());
    let mut below = |limit: usize| random.below(limit as u64) as usize;
    for _ in 0..1_000 {
        let (store, author, read) = &mut nodes[below(3)];
        for _ in 0..below(8) {
            let Some(copy) = copies.iter().nth_back(below(4)) else { continue };
            let mut copy: Vec<u8> = Vec::clone(copy);
            match (below(6), below(copy.len())) {
                (0, index) => copy[index] ^= 1,
                (1, length) => copy.truncate(length),
                _ => {}
            }
            store.cache(copy.into());
        }
        let new = store.append(&batch(author, below(3) as u64)).unwrap();
        read.extend(new.items);
        assert_eq!((new.done, new.state.seq), (true, read.len() as u64));
        copies.extend(new.commit.map(Vec::from));
    }
    let log = open(&server.url()).log(0, u64::MAX, usize::MAX, usize::MAX).unwrap();
    for (store, _, mut read) in nodes {
        // The first call may return only cached items, see `Store::cache`.
        for _ in 0..2 {
            read.extend(store.append(&Batch::default()).unwrap().items);
        }
        assert!(read.iter().eq(log.iter().map(|(_, item)| item)));
    }
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn a_commit_that_the_database_has_lost_is_ignored() {
    let server = Server::start();
    let (admin, url) = (server.url(), format!("{}_chat", server.url()));
    execute(&admin, "create database postgres_chat");
    drop(open(&url));
    execute(&admin, "create database backup template postgres_chat");
    let reader = open(&url);
    let lost = open(&url).append(&batch(&mut Author::new(1), 2)).unwrap();
    execute(&admin, "drop database postgres_chat with (force)");
    execute(&admin, "alter database backup rename to postgres_chat");
    // Reconnect. The first call fails if the node has not noticed that its connection is closed.
    reader.append(&Batch::default()).or_else(|_| reader.append(&Batch::default())).unwrap();

    let stored = open(&url).append(&batch(&mut Author::new(2), 2)).unwrap();
    reader.cache(lost.commit.unwrap());
    assert_eq!(reader.append(&Batch::default()).unwrap().items, stored.items);
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn the_cache_does_not_hide_a_failure_of_the_database() {
    let server = Server::start();
    let [one, two] = [(); 2].map(|()| open(&server.url()));
    two.cache(one.append(&batch(&mut Author::new(1), 1)).unwrap().commit.unwrap());
    execute(&server.url(), "drop table ends");
    until_blocking("the node asks the database again", || two.append(&Batch::default()).is_err());
}
