//! Collects the changes of a transaction in PostgreSQL, and writes and commits them in one round trip.
//!
//! Each table has the columns `key` and `value`. A statement gets all keys and all values of its table as two
//! arrays. The only row of the table `ends` has the state of the log.

use super::{
    TABLE_COUNT, USER_NAMES,
    error::malformed,
    log,
    session::{Error, Param, Params, Session},
    table_name,
};
use crate::codec::{self, HISTORY, INBOX, LOG};
use futures_util::future::try_join_all;
use hongyan_core::{
    log::FactKey,
    replica::LEVEL,
    store::{Change, Result, Seq, State, StoreError},
};
use std::collections::BTreeMap;

/// Longest key that an index accepts, in bytes.
const MAX_KEY: usize = 2_600;

/// Inserts new rows into `log`, `history` and `inbox`, and updates the row in `ends`.
///
/// The key in `ends` is the last log position, so it changes with each batch. A constant key would slow down
/// commits during `pg_dump`, because its snapshot keeps all old row versions.
const ADD: &str = "with new_log as (insert into log select unnest($1::bytea[]), unnest($2::bytea[])), \
    new_history as (insert into history select unnest($3::bytea[]), unnest($4::bytea[])), \
    new_inbox as (insert into inbox select unnest($5::bytea[]), unnest($6::bytea[])) \
    update ends set key = $8, value = $9 where key = $7";

/// Keys and values of rows.
#[derive(Default)]
struct Columns {
    keys: Vec<Vec<u8>>,
    values: Vec<Vec<u8>>,
}

/// The changes of a table.
#[derive(Default)]
struct Table {
    added: Columns,
    replaced: Columns,
    deleted: Columns,
}

fn encode_state(state: &State) -> Result<Vec<u8>> {
    postcard::to_vec(state)
        .map_err(|error| StoreError::Failed(format!("the state cannot be encoded: {error}")))
}

/// The pending changes of a transaction.
#[derive(Default)]
pub(super) struct Rows {
    log: log::Changes,
    /// The feature level to which the cluster rises, or 0.
    level: u32,
    /// New values in the other tables, by table and key. `None` deletes the row.
    others: BTreeMap<(usize, Vec<u8>), Option<Vec<u8>>>,
}

impl Rows {
    /// The rows of these changes.
    pub fn of(changes: &[Change]) -> Result<Self> {
        let mut rows = Self::default();
        let mut buffers = codec::Buffers::default();
        changes.iter().try_for_each(|change| rows.change(change, &mut buffers))?;
        Ok(rows)
    }

    /// Writes a row. Without a value, deletes it.
    pub fn put(&mut self, table: usize, key: &[u8], value: Option<&[u8]>) {
        if key.len() > MAX_KEY {
            tracing::error!(
                bytes = key.len(),
                table = table_name(table),
                "an item was not indexed, because an id in it is too long"
            );
            return;
        }
        self.others.insert((table, key.to_vec()), value.map(<[u8]>::to_vec));
    }

    fn change(&mut self, change: &Change, buffers: &mut codec::Buffers) -> Result<()> {
        if let Change::Log(seq, item) = change {
            self.log.insert(*seq, Some(item.clone()));
            return Ok(());
        }
        if let Change::LogDeleted(seq) = change {
            self.log.insert(*seq, None);
            return Ok(());
        }

        // The fact that raises the feature level also locks older versions out of the database. A level that
        // this version does not know is skipped.
        if let Change::Fact(FactKey::Level(level @ ..=LEVEL), _) = change {
            self.level = self.level.max(*level);
        }
        if let Change::Fact(key @ FactKey::Name(user), fact) = change {
            codec::fact_key(&mut buffers.key, key);
            self.put(USER_NAMES, &buffers.key, codec::name_key(user, fact).as_deref());
        }

        let encoded = codec::rows(change, buffers, |table, key, value| self.put(table, key, value));
        encoded.map_err(|error| malformed(LOG, error))
    }

    /// Writes the rows and the new end of the log, and commits.
    ///
    /// * `before`: the last log position before this transaction.
    pub async fn commit(self, session: &mut Session, before: Seq, state: &State) -> Result<(), Error> {
        let level = self.level;
        let tables = self.into_tables(session, before).await?;

        let mut statements = Vec::new();
        for (sql, params) in change_statements(&tables, level) {
            statements.push((session.prepare(&sql, &params).await?, params));
        }

        let [log, history, inbox] = [LOG, HISTORY, INBOX].map(|table| &tables[table].added);
        let old_end = &before.to_be_bytes()[..];
        let new_end = &state.seq.to_be_bytes()[..];
        let encoded_state = encode_state(state)?;
        let add_params: Params<'_> = &[
            &log.keys,
            &log.values,
            &history.keys,
            &history.values,
            &inbox.keys,
            &inbox.values,
            &old_end,
            &new_end,
            &encoded_state,
        ];
        let add = session.prepare(ADD, add_params).await?;

        session.in_transaction = false;
        // Pipelined: one round trip.
        let changes =
            try_join_all(statements.iter().map(|(statement, params)| session.run(statement, params)));
        let commit = async { Ok::<_, Error>(session.client.batch_execute("commit").await?) };
        let (_, updated, ()) = tokio::try_join!(biased; changes, session.execute(&add, add_params), commit)?;

        if updated != 1 {
            let text =
                "the table ends was not updated. Remove triggers and rules that Hongyan has not created";
            return Err(StoreError::Failed(text.into()).into());
        }
        Ok(())
    }

    /// Sorts the rows by table, and by whether they are added, replaced or deleted. `before` is the old end
    /// of the log.
    async fn into_tables(
        mut self,
        session: &mut Session,
        before: Seq,
    ) -> Result<[Table; TABLE_COUNT], Error> {
        let new = self.log.split_off(&(before + 1));

        // A row of `log` can contain several items, so a change of an older item needs a read.
        if !self.log.is_empty() {
            let keys: Vec<_> = self.log.keys().map(|seq| seq.to_be_bytes().to_vec()).collect();
            for row in session.query(log::FIND, &[&keys]).await? {
                let (key, value) = log::change(&row, &self.log).map_err(|error| malformed(LOG, error))?;
                self.others.insert((LOG, key), value);
            }
        }

        let mut tables: [Table; TABLE_COUNT] = Default::default();
        let items = new.iter().filter_map(|(seq, item)| Some((*seq, &item.as_ref()?.bytes()[..])));
        let (keys, values) = log::rows(&items.collect::<Vec<_>>());
        tables[LOG].added = Columns { keys, values };

        for ((table, key), value) in self.others {
            // The keys of these two tables end with the position of the item. If that is after the old end of
            // the log, the row cannot exist yet, and a plain insert is enough.
            let is_new = matches!(table, HISTORY | INBOX)
                && key.last_chunk().is_some_and(|seq| u64::from_be_bytes(*seq) > before);
            let table = &mut tables[table];
            let Columns { keys, values } = match value {
                None => &mut table.deleted,
                Some(_) if is_new => &mut table.added,
                Some(_) => &mut table.replaced,
            };
            keys.push(key);
            values.extend(value);
        }
        Ok(tables)
    }
}

/// The statements for everything but new rows, with their parameters. `level` is the new feature level, or 0.
fn change_statements(tables: &[Table; TABLE_COUNT], level: u32) -> Vec<(String, Vec<&dyn Param>)> {
    let mut statements: Vec<(String, Vec<&dyn Param>)> = Vec::new();
    if level > 0 {
        statements.push((super::schema::exclude_below(level), Vec::new()));
    }

    // `user_names` has to follow `facts`: in a database from before release 0.7, a trigger on `facts` empties the
    // row of a changed name.
    for (index, Table { replaced, deleted, .. }) in tables.iter().enumerate() {
        let name = table_name(index);
        if !replaced.keys.is_empty() {
            let sql = format!(
                "insert into {name} select unnest($1::bytea[]), unnest($2::bytea[]) \
                 on conflict (key) do update set value = excluded.value"
            );
            statements.push((sql, vec![&replaced.keys, &replaced.values]));
        }
        if !deleted.keys.is_empty() {
            let sql = format!("delete from only {name} where key = any($1::bytea[])");
            statements.push((sql, vec![&deleted.keys]));
        }
    }
    statements
}
