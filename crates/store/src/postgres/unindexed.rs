//! Indexes items that a node of an older version has stored without being able to read them.
//!
//! Each start checks the items that have a [`Note::unreadable`]. Release 0.1 wrote no such notes, so the
//! conversion of the tables checks the log once.

use super::{
    additions,
    error::malformed,
    log,
    lookup::look_up,
    rows::Rows,
    run,
    session::{Error, Session},
    tail,
};
use crate::codec::{self, CHECKPOINTS, LOG, NOTES};
use hongyan_core::{
    log::Body,
    store::{Checkpoint, Indexer, Lookup as _, Note, Result, Seq, Stored, index::is_recent_kind},
};
use tokio::runtime::Runtime;

/// The note with the position up to which a node has checked the log.
const CHECKED: &[u8] = &[130];
/// Items that one transaction indexes.
const ITEMS_PER_TRANSACTION: usize = 200;

/// Returns up to 16 MiB of log rows after a position.
const PAGE: &str = "select key, value from (\
        select key, value, sum(octet_length(value)) over (order by key rows unbounded preceding) bytes \
        from (select key, value from log where key > $1 order by key limit 2000) next) page \
    where bytes <= 16777216 order by key";

/// Checks the next page of the log. Returns whether there may be more.
pub(super) fn check_page(runtime: &Runtime, session: &mut Session, indexer: Indexer) -> Result<bool> {
    let after = codec::read_seq(&run(runtime, additions::note(session, CHECKED))?).unwrap_or(0);
    let end = run(runtime, tail::end(session))?.seq;
    let page = run(runtime, session.query(PAGE, &[&after.to_be_bytes().to_vec()]))?;
    let Some(last_row) = page.last() else { return Ok(false) };

    let undecodable = |error| malformed(LOG, error);
    let page_end = codec::read_seq(last_row.get(0)).map_err(undecodable)?;
    let mut items = log::read(&page, |seq| seq > after).map_err(undecodable)?;
    items.retain(|(_, item)| is_recent_kind(item));
    index(runtime, session, indexer, &items)?;

    run(runtime, record(session, page_end))?;
    Ok(page_end < end)
}

async fn record(session: &mut Session, checked: Seq) -> Result<(), Error> {
    let end = tail::lock(session).await?.end;
    let mut rows = Rows::default();
    rows.put(NOTES, CHECKED, Some(&checked.to_be_bytes()));
    rows.commit(session, end.seq, &end).await
}

/// Indexes the items that have a [`Note::unreadable`], as far as this version can read them.
pub(super) fn check_notes(runtime: &Runtime, session: &mut Session, indexer: Indexer) -> Result<()> {
    let mut after = 0;
    loop {
        let (from, upto) = Note::unreadable_after(after).into_inner();
        let sql = "select value from notes where key >= $1 and key <= $2 order by key limit $3";
        let notes = run(runtime, session.query(sql, &[&from.0, &upto.0, &(ITEMS_PER_TRANSACTION as i64)]))?;

        // The value of a note is the position of its item, and thus a key of `log`.
        let keys: Vec<Vec<u8>> = notes.iter().map(|row| row.get(0)).collect();
        let Some(last) = keys.last() else { return Ok(()) };
        after = codec::read_seq(last).map_err(|error| malformed(NOTES, error))?;

        let rows = run(runtime, session.query(log::FIND, &[&keys]))?;
        let is_noted = |seq: Seq| keys.iter().any(|key| *key == seq.to_be_bytes());
        let mut items = log::read(&rows, is_noted).map_err(|error| malformed(LOG, error))?;
        items.retain(|(_, item)| item.body != Body::Unreadable);
        items.sort_by_key(|(seq, _)| *seq);
        write(runtime, session, indexer, &items)?;
    }
}

/// Indexes items of a [recent kind](is_recent_kind), which release 0.1 has stored without indexing them.
/// An item that this version cannot read either gets a note. Facts that are already indexed are skipped
/// first, so that they do not lock the log.
fn index(runtime: &Runtime, session: &mut Session, indexer: Indexer, items: &[Stored]) -> Result<()> {
    for items in items.chunks(ITEMS_PER_TRANSACTION) {
        let all: Vec<_> = items.iter().map(|(_, item)| item.clone()).collect();
        let tables = run(runtime, look_up(runtime, session, &all, Default::default()))?;

        let mut missing = Vec::new();
        for (seq, item) in items {
            let is_indexed = match &item.body {
                Body::Fact(key, fact) => tables.fact(key)?.is_some_and(|valid| valid >= *fact),
                _ => false,
            };
            if !is_indexed {
                missing.push((*seq, item.clone()));
            }
        }
        drop(tables);
        write(runtime, session, indexer, &missing)?;
    }
    Ok(())
}

/// Locks the log, and commits the index rows of these items. Skips those that were trimmed.
fn write(runtime: &Runtime, session: &mut Session, indexer: Indexer, items: &[Stored]) -> Result<()> {
    if items.is_empty() {
        return Ok(());
    }
    let locked = run(runtime, tail::lock(session))?;

    let mut with_checkpoints = Vec::new();
    for (seq, item) in items {
        if item.id.series.facts {
            // The rows of a fact do not depend on a checkpoint.
            with_checkpoints.push(((*seq, item.clone()), Checkpoint::default()));
        } else if *seq > locked.end.trimmed {
            with_checkpoints.push(((*seq, item.clone()), run(runtime, checkpoint(session, seq - 1))?));
        }
    }

    let all: Vec<_> = items.iter().map(|(_, item)| item.clone()).collect();
    let tables = run(runtime, look_up(runtime, session, &all, locked.newest_recall))?;
    let rows = Rows::of(&indexer.plan_again(&with_checkpoints, &tables)?)?;
    drop(tables);
    run(runtime, rows.commit(session, locked.end.seq, &locked.end))
}

/// The last checkpoint at or before `seq`.
async fn checkpoint(session: &mut Session, seq: Seq) -> Result<Checkpoint, Error> {
    let sql = "select key, value from checkpoints where key <= $1 order by key desc limit 1";
    let found = session.query(sql, &[&seq.to_be_bytes().to_vec()]).await?;
    let checkpoint = found.first().map(|row| codec::read_checkpoint(row.get(0), row.get(1))).transpose();
    Ok(checkpoint.map_err(|error| malformed(CHECKPOINTS, error))?.unwrap_or_default())
}
