//! Creates and upgrades the tables in PostgreSQL, and checks that this node may use them.
//!
//! The table `meta` has their version. The [`additions`] record their progress separately.

use super::{
    additions,
    session::{Error, Session},
};
use crate::codec::KEYSPACES;
use hongyan_core::{
    replica::{BASE_LEVEL, LEVEL},
    store::StoreError,
};

/// The entry at index `n` upgrades from version `n`, when a node starts.
const UPGRADES: [fn() -> String; 2] = [tables, initial_end];

/// The version of the tables once the cluster has this feature level, which says what kinds of data all nodes
/// can read. The tables stay the same. The higher version only locks out older nodes, which would ignore the
/// new facts.
const fn at_level(level: u32) -> usize {
    UPGRADES.len() + level as usize
}

/// The version to which a start raises older tables.
const BASE: usize = at_level(BASE_LEVEL);
const NEWEST: usize = at_level(LEVEL);

/// The statement for the transaction that stores a feature level above 0.
pub(super) fn exclude_below(level: u32) -> String {
    let version = at_level(level);
    format!("update meta set value = {version} where key = 'version' and value < {version}")
}

/// The tables of Hongyan in the current schema, whether the user may read and write them, whether they
/// survive a crash, and whether the user owns them.
const RIGHTS: &str = "select relname::text, bool_and(has_table_privilege(oid, privilege)), \
    bool_and(relpersistence = 'p'), bool_and(pg_has_role(relowner, 'usage')) \
    from pg_class, unnest(array['select', 'insert', 'update', 'delete']) privilege \
    where relname = any($1) and pg_table_is_visible(oid) group by relname";

/// A row of [`RIGHTS`].
struct TableRights {
    name: String,
    may_read_and_write: bool,
    survives_crash: bool,
    is_owned: bool,
}

/// The result of [`create`].
pub(super) struct Created {
    /// Identifies the data.
    pub id: u64,
    /// The progress of [`additions::convert`].
    pub progress: i64,
}

/// The state of the tables.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Schema {
    /// They do not exist yet.
    Missing,
    /// They are older than those of the previous release. A node upgrades them when it starts.
    Older,
    /// They need no upgrade.
    Current,
}

/// All tables except for `meta`.
fn names() -> impl Iterator<Item = &'static str> {
    KEYSPACES.into_iter().filter(|name| *name != "fact_log").chain(["ends"])
}

fn tables() -> String {
    let table = |name| format!("create table {name} (key bytea primary key, value bytea not null);");
    let tables: String = names().map(table).collect();
    // Each commit replaces the only row of `ends`.
    format!(
        "{tables} alter table ends set (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 5000);"
    )
}

/// Upgrade to version 2: inserts the initial row of `ends`.
///
/// Version 2 also allows several items per `log` row. Existing rows need no conversion.
fn initial_end() -> String {
    "insert into ends select int8send(0), '' where not exists (select from ends)".into()
}

fn failure(text: impl Into<String>) -> Error {
    StoreError::Failed(text.into()).into()
}

/// The version of the tables, or 0 if there are none. Fails if a node cannot use or create them.
async fn version(session: &mut Session) -> Result<usize, Error> {
    let tables = existing_tables(session).await?;
    require_usable(&tables)?;
    let Some(first_table) = tables.first() else {
        require_right_to_create(session).await?;
        return Ok(0);
    };

    let has_meta = tables.iter().any(|table| table.name == "meta");
    let stored = if has_meta { stored_version(session).await? } else { None };
    let Some(version) = stored else {
        return Err(failure(format!(
            "the database has a table {} that Hongyan has not created. Use a database that nothing else uses",
            first_table.name
        )));
    };
    if version > NEWEST {
        return Err(failure(format!(
            "the database has format {version}, but this version of Hongyan supports only formats up to \
             {NEWEST}. Install the version that has written it, or a newer one"
        )));
    }

    let owns_all = tables.iter().all(|table| table.is_owned);
    if !owns_all && added(session).await? < additions::CREATED {
        return Err(failure(
            "the user in store.url has to own the tables to add indexes to them. \
             Make this user the owner of all tables",
        ));
    }
    Ok(version)
}

/// The tables that have one of Hongyan's names.
async fn existing_tables(session: &mut Session) -> Result<Vec<TableRights>, Error> {
    let all_names: Vec<_> = names().chain(["meta"]).chain(additions::TABLES).collect();
    let rows = session.query(RIGHTS, &[&all_names]).await?;

    let tables = rows.iter().map(|row| TableRights {
        name: row.get(0),
        may_read_and_write: row.get(1),
        survives_crash: row.get(2),
        is_owned: row.get(3),
    });
    Ok(tables.collect())
}

fn require_usable(tables: &[TableRights]) -> Result<(), Error> {
    if let Some(TableRights { name, .. }) = tables.iter().find(|table| !table.may_read_and_write) {
        return Err(failure(format!(
            "the user in store.url may not read and write the table {name}. \
             Make this user the owner of all tables"
        )));
    }
    if let Some(TableRights { name, .. }) = tables.iter().find(|table| !table.survives_crash) {
        return Err(failure(format!(
            "the table {name} is unlogged or temporary, so a crash would empty it. \
             Run: alter table {name} set logged"
        )));
    }
    Ok(())
}

async fn require_right_to_create(session: &mut Session) -> Result<(), Error> {
    let sql = "select has_schema_privilege(current_schema(), 'create') is true";
    let may_create: bool = session.query_one(sql, &[]).await?.get(0);
    if !may_create {
        return Err(failure(
            "the user in store.url needs the right to create tables. Make this user the owner of the database",
        ));
    }
    Ok(())
}

/// The version in `meta`. `None` if that table belongs to another program.
async fn stored_version(session: &mut Session) -> Result<Option<usize>, Error> {
    let row = session.query("select value from meta where key = 'version'", &[]).await?.pop();
    let version = row.and_then(|row| row.try_get::<_, i64>(0).ok());
    Ok(version.map(|version| version as usize))
}

/// The progress of the [`additions`]. 0 if they do not exist.
async fn added(session: &mut Session) -> Result<i64, Error> {
    let found = session.query("select value from meta where key = 'additions'", &[]).await?;
    Ok(found.first().map_or(0, |row| row.get(0)))
}

/// Checks the tables without changing them.
pub(super) async fn inspect(session: &mut Session) -> Result<Schema, Error> {
    Ok(match version(session).await? {
        0 => Schema::Missing,
        version if version < BASE || added(session).await? < additions::FILLED => Schema::Older,
        _ => Schema::Current,
    })
}

/// Creates or upgrades the tables if necessary.
pub(super) async fn create(session: &mut Session) -> Result<Created, Error> {
    // Generate these before the transaction. The first random number of a process takes long on a busy
    // machine, and the server ends a transaction that is idle.
    let [new_id, secret_1, secret_2] = [random()?, random()?, random()?];

    session.in_transaction = true;
    // Two nodes can start at the same time. The lock ends with the transaction.
    session.begin("select pg_advisory_xact_lock(7166521940138);").await?;
    let version = version(session).await?;
    upgrade_from(session, version).await?;

    // The secrets are part of `commits::Key`.
    let insert =
        "insert into meta values ('id', $1), ('secret1', $2), ('secret2', $3) on conflict do nothing";
    session.query(insert, &[&new_id, &secret_1, &secret_2]).await?;

    let added = added(session).await?;
    if added < additions::CREATED {
        session.client.batch_execute(&additions::create()).await?;
    }

    let id = session.query_one("select value from meta where key = 'id'", &[]).await?;
    session.end("commit").await?;
    Ok(Created { id: id.get::<_, i64>(0) as u64, progress: added })
}

/// Runs the [`UPGRADES`] that tables of this version lack, and raises the version to [`BASE`].
async fn upgrade_from(session: &mut Session, version: usize) -> Result<(), Error> {
    if version == 0 {
        session
            .client
            .batch_execute("create table meta (key text primary key, value bigint not null)")
            .await?;
    } else if version < BASE {
        tracing::info!(
            from = version,
            to = BASE,
            "upgrading the tables. Releases before 0.6 can no longer use them"
        );
    }

    for upgrade in UPGRADES.iter().skip(version) {
        session.client.batch_execute(&upgrade()).await?;
    }
    if version < BASE {
        let set = "insert into meta values ('version', $1) on conflict (key) do update set value = $1";
        session.query(set, &[&(BASE as i64)]).await?;
    }
    Ok(())
}

fn random() -> Result<i64, StoreError> {
    let mut bytes = [0; 8];
    aws_lc_rs::rand::fill(&mut bytes)
        .map_err(|_| StoreError::Failed("cannot generate random numbers".into()))?;
    Ok(i64::from_be_bytes(bytes))
}
