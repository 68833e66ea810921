//! Tables that other releases have written. The statements of release 0.1 are imitated here, with rows from a
//! second database.

use crate::{
    postgres::{execute, query},
    postgres_operations::open,
};
use hongyan_core::{
    log::{FactKey, FactValue, Item},
    model::{ConversationId, Kind, NodeId, Timestamp},
    replica::{BASE_LEVEL, LEVEL},
    store::{
        Batch, Indexer, ScanOrder, Seq, Store,
        conformance::{ALL, Author, user},
    },
};
use hongyan_store::{Postgres, Schema};
use hongyan_test_support::postgres::Server;
use std::sync::Arc;

/// Removes what release 0.1 does not create.
const DOWNGRADE: &str = "drop function hongyan_second_row, hongyan_list_groups cascade; \
    insert into history select * from second_rows; drop table second_rows, notes, user_names, user_groups; \
    delete from meta where key = 'additions'; update meta set value = 2 where key = 'version'";

/// The trigger with which the releases 0.2 to 0.6 mark the names that they have not listed.
const NAME_TRIGGER: &str = "create function hongyan_list_name() returns trigger language plpgsql as $$ begin \
        insert into user_names values (new.key, '') on conflict (key) do update set value = ''; return null; \
    end $$; \
    create trigger list_name after insert or update on facts for each row when (get_byte(new.key, 0) = 4) \
        execute function hongyan_list_name()";

fn version(url: &str) -> Vec<String> {
    query(url, "select value from meta where key = 'version'")
}

/// Writes like a node of release 0.1.
struct Older {
    /// Indexes the items, in a database of its own.
    model: Postgres,
    model_url: String,
    url: String,
    author: Author,
}

impl Older {
    fn new(server: &Server) -> Self {
        let (url, model_url) = (server.url(), format!("{}_model", server.url()));
        execute(&url, "create database postgres_model");
        drop(open(&url));
        execute(&url, DOWNGRADE);
        let model = Postgres::open(&model_url, None, Indexer { checkpoint_every: 1 }).unwrap();
        Self { model, model_url, url, author: Author::new(1) }
    }

    /// Writes a late message, a recall, names, joins and leaves, and a fact that the node cannot read.
    fn write(&mut self, round: u32, users: u32) {
        let (author, ms) = (&mut self.author, 1_000_000 * u64::from(round));
        let message = author.message("ann", Kind::Group, "club", ms, "now");
        let mut items: Vec<Arc<Item>> =
            vec![message.clone(), author.message("bo", Kind::Group, "club", ms - 99_000, "late")];
        items.push(author.recall(&message, ms));
        for number in 0..users {
            let name = Some(FactValue::Text(format!("Ärger {round} {number}").into()));
            items.push(author.fact(
                FactKey::Name(user(&number.to_string())),
                ms,
                name.filter(|_| number != round),
            ));
            items.push(author.membership(
                "bo",
                &number.to_string(),
                ms + u64::from(number),
                (number + round).is_multiple_of(2),
            ));
        }
        items.push(author.fact(FactKey::Forgotten(NodeId(round)), ms, Some(FactValue::Number(1))));
        // The database ends a transaction that waits too long for its node, so the batches are small.
        for part in items.chunks(100) {
            let batch = Batch { at: Timestamp::from_millis(ms), items: part.to_vec(), ..Batch::default() };
            self.model.append(&batch).unwrap();
        }

        let mut sql = "begin; lock table meta in exclusive mode; delete from ends;".to_owned();
        for table in ["log", "history", "facts", "groups", "members", "recalls", "checkpoints", "ends"] {
            let rows = format!(
                "select string_agg(format('(%L::bytea, %L::bytea)', key, value), ',') from {table} \
                 where '{table}' <> 'facts' or get_byte(key, 0) < 14"
            );
            let rows = query(&self.model_url, &rows).remove(0);
            sql += &format!(
                "insert into {table} select * from (values {rows}) new except select * from {table} \
                 on conflict (key) do update set value = excluded.value;"
            );
        }
        execute(&self.url, &format!("{sql} commit"));
    }

    /// The store has the same index as if a current node had written everything.
    #[track_caller]
    fn assert_indexed(&self, store: &Postgres) {
        let club = ConversationId::of(Kind::Group, "app", "", "club");
        let read = |store: &Postgres| {
            (
                store.current_groups(&user("bo"), None, usize::MAX).unwrap(),
                store.former_groups(&user("bo"), None, usize::MAX).unwrap(),
                store.names("app", "är", None, usize::MAX).unwrap(),
                store.messages(club, ALL, ScanOrder::Ascending, Seq::MAX, 99).unwrap(),
                store.second_rows(club, ALL, ScanOrder::Ascending, Seq::MAX, 99).unwrap(),
                store.facts(&FactKey::Level(0), 99).unwrap(),
            )
        };
        let expected = read(&self.model);
        assert!(
            [expected.0.len(), expected.1.len(), expected.2.len(), expected.4.len(), expected.5.len()]
                .iter()
                .all(|len| *len > 0)
        );
        assert!(read(store) == expected);
        let rows = "select key from history order by key";
        assert_eq!(query(&self.url, rows), query(&self.model_url, rows));
    }
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn the_first_start_indexes_what_the_first_release_has_written() {
    let server = Server::start();
    let (url, mut older) = (server.url(), Older::new(&server));
    // More than one page of each table.
    older.write(1, 2_100);
    assert_eq!(Postgres::inspect(&url, None).unwrap().schema, Schema::Older);
    older.assert_indexed(&open(&url));
    assert_eq!(version(&url), ["8"]);

    // Release 0.1 has written beside a later one, which had filled the tables.
    execute(&url, &format!("{NAME_TRIGGER}; update meta set value = 2 where key = 'additions'"));
    older.write(2, 5);
    older.assert_indexed(&open(&url));

    // The node that has started first was killed while it filled the tables.
    older.write(3, 5);
    execute(&url, "update meta set value = 1 where key = 'additions'; delete from notes");
    older.assert_indexed(&open(&url));
    assert_eq!(Postgres::inspect(&url, None).unwrap().schema, Schema::Current);
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn names_are_listed_in_tables_with_the_trigger_of_earlier_releases() {
    let server = Server::start();
    let store = open(&server.url());
    execute(&server.url(), NAME_TRIGGER);
    let name = Author::new(1).fact(FactKey::Name(user("ann")), 1, Some(FactValue::Text("Anna".into())));
    store.append(&Batch { items: vec![name], ..Batch::default() }).unwrap();
    assert_eq!(store.names("app", "an", None, 9).unwrap().len(), 1);
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn items_that_were_noted_as_unreadable_are_indexed_at_the_start() {
    let server = Server::start();
    let (url, key) = (server.url(), FactKey::Forgotten(NodeId(1)));
    let items = vec![Author::new(1).fact(key.clone(), 1, Some(FactValue::Number(1)))];
    open(&url).append(&Batch { items, ..Batch::default() }).unwrap();
    // An earlier version could not read the item.
    execute(&url, r"delete from facts; insert into notes values ('\x01' || int8send(1), int8send(1))");
    assert!(open(&url).fact(&key).unwrap().is_some());
    assert_eq!(execute(&url, "select from notes where get_byte(key, 0) = 1"), 0);
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn facts_of_a_later_version_do_not_fail_a_read() {
    let server = Server::start();
    let (url, mut author) = (server.url(), Author::new(1));
    let store = open(&url);
    let keys = [FactKey::Name(user("ann")), FactKey::Forgotten(NodeId(1))];
    let mut write = |ms| {
        let items = keys
            .iter()
            .map(|key| author.fact(key.clone(), ms, Some(FactValue::Text("text".into()))))
            .collect();
        store.append(&Batch { items, ..Batch::default() }).unwrap();
    };
    write(0);
    // An unknown value, unknown settings of groups, and an unknown kind of fact.
    execute(
        &url,
        r"update facts set value = '\x050163' where get_byte(key, 0) = 4;
          insert into facts select '\x0763'::bytea || int4send(n), '\x0500'::bytea from generate_series(1, 9) n;
          insert into facts values ('\x63', '\x0500')",
    );
    let facts = |limit| store.facts(&FactKey::Banned(user("a")), limit).unwrap();
    let found: Vec<_> = facts(2).into_iter().map(|(key, fact)| (key, fact.value.is_some())).collect();
    assert_eq!(found, [(keys[0].clone(), false), (keys[1].clone(), true)]);
    assert_eq!(facts(99), facts(2));
    write(0);
    assert_eq!(store.fact(&keys[0]).unwrap().unwrap().at, Timestamp(5), "an older value does not replace it");
}

#[hongyan_test_needs::needs(postgres)]
#[test]
fn older_nodes_cannot_start_after_the_level_has_risen() {
    let server = Server::start();
    let (url, mut author) = (server.url(), Author::new(1));
    for (level, expected) in [(BASE_LEVEL, "8"), (LEVEL, "9")] {
        let items = vec![author.fact(FactKey::Level(level), 1, Some(FactValue::Number(1)))];
        open(&url).append(&Batch { items, ..Batch::default() }).unwrap();
        assert_eq!(version(&url), [expected]);
    }
    assert_eq!(open(&url).state().unwrap().seq, 2);
    assert_eq!(Postgres::inspect(&url, None).unwrap().schema, Schema::Current);
}
