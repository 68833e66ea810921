//! The tables that release 0.1 lacked, and the conversion that fills them once.
//!
//! * `second_rows`: the rows of a history that are not messages. It inherits from `history`, and a trigger
//!   redirects those that a node inserts there.
//! * `user_groups`: the latest join or leave of each user and group, written by a trigger. `sort` is its key
//!   in the lists, see `codec`.
//! * `user_names`: for the key of a `Name` fact, its key in the list of names.
//! * `notes`: see [`Note`](hongyan_core::store::Note). Keys from 128 on record the progress of the conversion.
//!
//! To *list* a group or a name is to write its row in `user_groups` or `user_names`. The first node that
//! starts converts the tables in short transactions. If it stops, the next one continues.

use super::{
    error::malformed,
    rows::Rows,
    run,
    session::{Error, Session},
    tail, unindexed,
};
use crate::codec::{self, FACTS, NOTES};
use hongyan_core::{
    log::FactKey,
    store::{Indexer, Result},
};
use std::time::{Duration, Instant};
use tokio::runtime::Runtime;
use tokio_postgres::Row;

pub(super) const TABLES: [&str; 4] = ["second_rows", "notes", "user_names", "user_groups"];

/// Values of the row `additions` in `meta`: the tables exist, they are filled, and all that release 0.1 has
/// written is indexed.
pub(super) const CREATED: i64 = 1;
pub(super) const FILLED: i64 = 2;
const CONVERTED: i64 = 3;

/// Rows, and blocks of 8 KiB, that one transaction reads.
const ROWS: i64 = 2_000;
const BLOCKS: i64 = 128;
const REPORT_EVERY: Duration = Duration::from_secs(10);

/// Keys of the notes that record the progress of [`convert`]: the last key of `groups` and of `facts` that was
/// listed.
const GROUPS_LISTED: &[u8] = &[128];
const NAMES_LISTED: &[u8] = &[129];

/// Whether a row of `history` is a second row: the lowest three bits of its value are 0 only for messages.
const IS_SECOND: &str = "get_byte(value, 0) & 7 <> 0";

/// Lists the joins and leaves in the table `from`. Their keys end with time and direction, in nine bytes.
fn list_groups(from: &str) -> String {
    format!(
        "insert into user_groups (key, value) \
         select distinct on (1) substring(key for length(key) - 9), substring(key from length(key) - 8) \
         from {from} order by 1, 2 desc \
         on conflict (key) do update set value = excluded.value where excluded.value > user_groups.value"
    )
}

/// How the functions of the triggers are declared. They also work for users who may write only the older
/// tables.
const TRIGGER_FUNCTION: &str =
    "returns trigger language plpgsql security definer set search_path from current";

/// The statements that create the tables and triggers.
pub(super) fn create() -> String {
    let tables = create_tables();
    let triggers = create_triggers();

    // The first lock waits for autovacuum without delaying writers. The second is the lock that every writer
    // takes first, so no writer holds one of the tables, and there can be no deadlock.
    format!(
        "lock table history, groups, facts in share update exclusive mode;
        lock table meta in exclusive mode;
        {tables}
        {triggers}
        insert into meta values ('additions', {CREATED}) on conflict (key) do update set value = excluded.value;"
    )
}

fn create_tables() -> String {
    let nul = "decode('00', 'hex')";
    // Length of app, NUL, user id, NUL.
    let user_len =
        format!("position({nul} in key) + position({nul} in substring(key from position({nul} in key) + 1))");

    // `sort` repeats `codec::list_key` in SQL: the first branch is for current groups, the second for former
    // ones.
    format!(
        "create table second_rows (primary key (key)) inherits (history);
        create table notes (key bytea primary key, value bytea not null);
        create table user_names (key bytea primary key, value bytea not null);
        create index on user_names (value);
        create table user_groups (key bytea primary key, value bytea not null, sort bytea generated always as (
            case when get_byte(value, 8) = 1 then decode('01', 'hex') || key
            else decode('02', 'hex') || substring(key for {user_len}) || substring(value for 8) \
                || substring(key from {user_len} + 1) end) stored);
        create index on user_groups (sort);"
    )
}

fn create_triggers() -> String {
    let list_groups = list_groups("added");

    // The triggers are enabled `always`, because `session_replication_role` could turn them off.
    format!(
        "create or replace function hongyan_second_row() {TRIGGER_FUNCTION} as $$ begin
            insert into second_rows values (new.key, new.value) on conflict (key) do update set value = excluded.value;
            return null;
        end $$;
        create trigger second_row before insert on history for each row
            when (get_byte(new.value, 0) & 7 <> 0) execute function hongyan_second_row();
        create or replace function hongyan_list_groups() {TRIGGER_FUNCTION} as $$ begin \
            {list_groups}; return null; end $$;
        create trigger list_groups after insert on groups referencing new table as added
            for each statement execute function hongyan_list_groups();
        alter table only history enable always trigger second_row;
        alter table groups enable always trigger list_groups;"
    )
}

/// Does what is left of the conversion. `progress` is the row `additions` in `meta`.
pub(super) fn convert(
    runtime: &Runtime,
    session: &mut Session,
    indexer: Indexer,
    progress: i64,
) -> Result<()> {
    if progress >= CONVERTED {
        return Ok(());
    }

    let mut reported = Instant::now();
    let mut report = |table: &str| {
        if reported.elapsed() >= REPORT_EVERY {
            reported = Instant::now();
            tracing::info!(table, "converting the tables");
        }
    };

    if progress < FILLED {
        fill(runtime, session, &mut report)?;
    }
    while run(runtime, complete_names(session))? {
        report("user_names");
    }
    while unindexed::check_page(runtime, session, indexer)? {
        report("log");
    }
    run(runtime, mark_as_converted(session))
}

/// Fills the tables with what was written before they existed.
fn fill(runtime: &Runtime, session: &mut Session, mut report: impl FnMut(&str)) -> Result<()> {
    while run(runtime, fill_groups(session))? {
        report("user_groups");
    }
    while run(runtime, fill_names(session))? {
        report("user_names");
    }

    let size = "select pg_relation_size('history') / current_setting('block_size')::bigint";
    let blocks: i64 = run(runtime, session.query_one(size, &[]))?.get(0);
    for first in (0..blocks).step_by(BLOCKS as usize) {
        run(runtime, move_second_rows(session, first))?;
        report("second_rows");
    }
    Ok(())
}

async fn mark_as_converted(session: &mut Session) -> Result<(), Error> {
    tail::lock(session).await?;
    let sql = "update meta set value = greatest(value, $1) where key = 'additions'";
    session.query(sql, &[&CONVERTED]).await?;
    session.end("commit").await
}

/// The value of a note. Empty if there is none.
pub(super) async fn note(session: &mut Session, key: &[u8]) -> Result<Vec<u8>, Error> {
    let found = session.query("select value from notes where key = $1", &[&key]).await?;
    Ok(found.first().map_or_default(|row| row.get(0)))
}

/// Lists the next joins and leaves. Returns whether there may be more.
async fn fill_groups(session: &mut Session) -> Result<bool, Error> {
    let end = tail::lock(session).await?.end;
    let after = note(session, GROUPS_LISTED).await?;
    let sql = format!(
        "with page as (select key from groups where key > $1 order by key limit $2), listed as ({}) \
         select key from page order by key desc limit 1",
        list_groups("page")
    );
    let Some(last) = session.query(&sql, &[&after, &ROWS]).await?.pop() else {
        session.end("rollback").await?;
        return Ok(false);
    };

    let mut rows = Rows::default();
    rows.put(NOTES, GROUPS_LISTED, Some(last.get(0)));
    rows.commit(session, end.seq, &end).await?;
    Ok(true)
}

/// Lists the next names. Returns whether there may be more.
async fn fill_names(session: &mut Session) -> Result<bool, Error> {
    let end = tail::lock(session).await?.end;
    let after = note(session, NAMES_LISTED).await?.max(codec::NAME_FACTS.0.to_vec());
    let sql = "select key, value from facts where key > $1 and key < $2 order by key limit $3";
    let facts = session.query(sql, &[&after, &codec::NAME_FACTS.1, &ROWS]).await?;
    let Some(last) = facts.last() else {
        session.end("rollback").await?;
        return Ok(false);
    };

    let mut rows = names(&facts)?;
    rows.put(NOTES, NAMES_LISTED, Some(last.get(0)));
    rows.commit(session, end.seq, &end).await?;
    Ok(true)
}

/// Lists the next names that release 0.1 has written beside a later one. Their values in `user_names` are
/// empty. Returns whether there may be more.
async fn complete_names(session: &mut Session) -> Result<bool, Error> {
    let end = tail::lock(session).await?.end;
    let sql = "select key, (select value from facts where facts.key = user_names.key) \
        from user_names where value = '' limit $1";
    let facts = session.query(sql, &[&ROWS]).await?;
    names(&facts)?.commit(session, end.seq, &end).await?;
    Ok(!facts.is_empty())
}

/// The rows of `user_names` for keys and values of `Name` facts.
fn names(facts: &[Row]) -> Result<Rows> {
    let mut rows = Rows::default();
    for row in facts {
        let key: &[u8] = row.get(0);
        let value: Option<&[u8]> = row.get(1);
        let fact = value.map(codec::read_fact).transpose().map_err(|error| malformed(FACTS, error))?;

        let listed = match (codec::read_fact_key(key), fact) {
            (Ok(FactKey::Name(user)), Some(fact)) => codec::name_key(&user, &fact),
            _ => None,
        };
        rows.put(super::USER_NAMES, key, listed.as_deref());
    }
    Ok(rows)
}

/// Moves the second rows in some blocks of `history`. Reading the table in its physical order is much faster
/// than by its index.
async fn move_second_rows(session: &mut Session, first: i64) -> Result<(), Error> {
    let [from, end] = [first, first + BLOCKS].map(|block| format!("({block},0)"));
    let rows = format!("from only history where ctid >= $1::tid and ctid < $2::tid and {IS_SECOND}");
    // Look without the lock first, so that blocks without second rows delay no writer.
    if session.query(&format!("select {rows} limit 1"), &[&from, &end]).await?.is_empty() {
        return Ok(());
    }

    // With the lock, because a node that deletes a row while it moves would miss it.
    tail::lock(session).await?;
    let sql = format!(
        "with moved as (delete {rows} returning key, value) insert into second_rows select * from moved"
    );
    session.query(&sql, &[&from, &end]).await?;
    session.end("commit").await
}
