//! The shared store: [`Postgres`] implements `Store` for several nodes with one PostgreSQL database.
//!
//! Each keyspace of the embedded store is a table here, with the same keys and values, see `codec`. Only the
//! rows of `log` are different: they can contain several items, including facts. The table `ends` stores the
//! current [`State`] of the log. `additions` describes the other tables.
//!
//! **Appending:** a transaction locks the log and writes a batch. All nodes therefore read the same log, and
//! its positions have no gaps. The node then reads what other nodes have written before the batch: from a
//! cache (see `commits`), or else from the database.
//!
//! **If a connection breaks during a commit,** the node sends the batch again. Items that are in the log are
//! not stored twice.
//!
//! **Failover.** A commit returns after the standby has stored it. A server that restarts after a crash can
//! also show commits that the standby lacks. Each write connection therefore starts with a commit, which
//! returns once the standby has all earlier commits. If a server lacks items that this node has read,
//! appending fails with `StoreError::RolledBack`.

mod additions;
mod append;
mod commits;
mod connect;
mod error;
mod lists;
mod log;
mod lookup;
mod pool;
mod read;
mod rows;
mod schema;
mod session;
mod summaries;
mod tail;
mod trim;
mod unindexed;

pub use schema::Schema;

use crate::{Standbys, Usage, codec::KEYSPACES, embedded::CommitObserver};
use append::Writer;
use connect::Connector;
use error::explain;
use hongyan_core::store::{Indexer, Result, Space, State, StoreError};
use parking_lot::{FairMutex, Mutex, RwLock};
use session::Session;
use std::{
    future::Future,
    path::Path,
    sync::{
        OnceLock,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};
use tokio::runtime::{Builder, Runtime};

/// A server that hangs may have been replaced by another one, so the request is repeated on a new connection.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(15);
/// Appends succeed until the database exceeds its largest size by this many bytes, see [`Space::Reserve`].
const RESERVE: u64 = 512 << 20;

/// Returns the size of the database, the numbers of connected, visible and synchronous standbys, and their
/// lag in milliseconds. The state of a standby is hidden from users without the role `pg_monitor`.
const USAGE: &str = "select pg_database_size(current_database()), count(pid), count(state), \
    count(*) filter (where sync_state in ('sync', 'quorum')), \
    coalesce(extract(epoch from max(replay_lag)) * 1000, 0)::bigint from pg_stat_replication";

/// Settings that a connection cannot override, and without which a power failure loses or damages data.
const UNSAFE: &str = "select name from pg_settings \
    where name in ('fsync', 'full_page_writes') and setting = 'off' order by name";

/// Numbers of tables: those of `codec`, followed by this one.
const USER_NAMES: usize = crate::codec::NOTES + 1;
const TABLE_COUNT: usize = USER_NAMES + 1;

fn table_name(table: usize) -> &'static str {
    KEYSPACES.get(table).copied().unwrap_or_else(|| additions::TABLES[table - KEYSPACES.len()])
}

/// A PostgreSQL database that several nodes use.
pub struct Postgres {
    connector: Connector,
    indexer: Indexer,
    id: u64,
    writer: FairMutex<Writer>,
    /// The end of the log that this node has read.
    state: RwLock<State>,
    cache: Mutex<commits::Cache>,
    readers: pool::Pool,
    /// The connection for writes other than appends.
    maintenance: Mutex<Option<Session>>,
    /// Largest size of the database in bytes. 0: no limit.
    max_size: AtomicU64,
    /// Its size at the last call of [`Self::usage`].
    size: AtomicU64,
    commits: OnceLock<Box<CommitObserver>>,
    /// Drives the connections. `None` only while the store is dropped.
    runtime: Option<Runtime>,
}

/// The result of [`Postgres::inspect`].
#[derive(Clone, Debug)]
pub struct Inspection {
    /// Version of the server.
    pub version: String,
    /// The state of the tables.
    pub schema: Schema,
    /// Size and standbys.
    pub usage: Usage,
    /// Whether the connection goes through a pooler, such as PgBouncer.
    pub is_pooled: bool,
    /// Settings of the server that are off, although it needs them to survive a power failure.
    pub unsafe_settings: Vec<String>,
}

impl Postgres {
    /// Connects to the database and creates the tables if they are missing. After an upgrade, this can take
    /// minutes.
    ///
    /// * `url`: as for `psql`. With `sslmode=require` or `ca`, the connection is encrypted and the server's
    ///   certificate is checked.
    /// * `ca`: PEM file with the certificates that can sign that of the server. `None`: those that the system
    ///   trusts.
    ///
    /// # Errors
    /// If the URL is invalid, the database cannot be used, or a newer version of this program has written it.
    pub fn open(url: &str, ca: Option<&Path>, indexer: Indexer) -> Result<Self> {
        let connector = Connector::new(url, ca)?;
        let runtime = runtime()?;
        let mut session = run(&runtime, connector.connect(session::Purpose::Append))?;

        let schema::Created { id, progress } = run(&runtime, schema::create(&mut session))?;
        warn_of_unsafe_settings(&runtime, &mut session)?;
        additions::convert(&runtime, &mut session, indexer, progress)?;
        unindexed::check_notes(&runtime, &mut session, indexer)?;
        let (writer, state) = run(&runtime, Writer::start(&mut session))?;

        Ok(Self {
            connector,
            indexer,
            id,
            writer: FairMutex::new(writer.with(session)),
            state: RwLock::new(state),
            cache: Mutex::default(),
            readers: pool::Pool::default(),
            maintenance: Mutex::default(),
            max_size: AtomicU64::new(0),
            size: AtomicU64::new(0),
            commits: OnceLock::new(),
            runtime: Some(runtime),
        })
    }

    /// Checks that a node can use the database. Changes nothing.
    pub fn inspect(url: &str, ca: Option<&Path>) -> Result<Inspection> {
        let connector = Connector::new(url, ca)?;
        run(&runtime()?, async {
            let mut session = connector.connect(session::Purpose::Read).await?;
            let version = "select split_part(current_setting('server_version'), ' ', 1)";
            Ok(Inspection {
                version: session.query_one(version, &[]).await?.get(0),
                schema: schema::inspect(&mut session).await?,
                usage: decode_usage(&session.query(USAGE, &[]).await?),
                is_pooled: session.is_pooled(),
                unsafe_settings: unsafe_settings(&mut session).await?,
            })
        })
    }

    /// Identifies the data. All nodes that use the database get the same value.
    #[must_use]
    pub const fn id(&self) -> u64 {
        self.id
    }

    /// Limits the size of the database, because a server stops when it has no space left for its journal.
    /// Beyond `bytes`, appends can use only a reserve of 512 MiB. 0: no limit.
    pub fn set_max_size(&self, bytes: u64) {
        self.max_size.store(bytes, Ordering::Relaxed);
    }

    /// Calls `observer` with the time that each commit takes. Only the first call has an effect.
    pub fn observe_commits(&self, observer: impl Fn(Duration) + Send + Sync + 'static) {
        let _ = self.commits.set(Box::new(observer));
    }

    /// The size of the database, and its standbys.
    pub fn usage(&self) -> Result<Usage> {
        let usage = decode_usage(&self.query(USAGE, &[])?);
        self.size.store(usage.used, Ordering::Relaxed);
        Ok(usage)
    }

    /// The space that was left at the last call of [`Self::usage`].
    fn space_left(&self) -> Space {
        let max = self.max_size.load(Ordering::Relaxed);
        match self.size.load(Ordering::Relaxed) {
            size if max == 0 || size <= max => Space::Free,
            size if size - max <= RESERVE => Space::Reserve,
            _ => Space::Exhausted,
        }
    }

    /// Fails if the reserve is used up.
    fn check_size(&self) -> Result<()> {
        if self.space_left() == Space::Exhausted { Err(StoreError::TooLarge) } else { Ok(()) }
    }

    /// See [`run`].
    fn run<T>(&self, request: impl Future<Output = Result<T, session::Error>>) -> Result<T> {
        run(self.runtime()?, request)
    }

    fn runtime(&self) -> Result<&Runtime> {
        self.runtime.as_ref().ok_or_else(|| StoreError::Failed("the store is closed".into()))
    }
}

fn runtime() -> Result<Runtime> {
    let runtime = Builder::new_multi_thread().worker_threads(1).thread_name("database").enable_all().build();
    runtime.map_err(|error| StoreError::Failed(format!("cannot start a thread: {error}")))
}

/// Waits for a request to the database, for at most [`RESPONSE_TIMEOUT`]. After an error, the connection must
/// not be used again.
fn run<T>(runtime: &Runtime, request: impl Future<Output = Result<T, session::Error>>) -> Result<T> {
    match runtime.block_on(async { tokio::time::timeout(RESPONSE_TIMEOUT, request).await }) {
        Ok(response) => response.map_err(|error| explain(&error)),
        Err(_) => Err(StoreError::Unavailable(format!(
            "it has not responded for {} s. Check the load of the primary, \
             and that its synchronous standby is connected",
            RESPONSE_TIMEOUT.as_secs()
        ))),
    }
}

fn warn_of_unsafe_settings(runtime: &Runtime, session: &mut Session) -> Result<()> {
    for setting in run(runtime, unsafe_settings(session))? {
        tracing::warn!(
            setting,
            "a setting of the database is off. A power failure can lose acknowledged messages"
        );
    }
    Ok(())
}

async fn unsafe_settings(session: &mut Session) -> Result<Vec<String>, session::Error> {
    Ok(session.query(UNSAFE, &[]).await?.iter().map(|row| row.get(0)).collect())
}

/// Decodes the result of [`USAGE`].
fn decode_usage(rows: &[tokio_postgres::Row]) -> Usage {
    let number = |column: usize| rows.first().map_or(0, |row| row.get::<_, i64>(column)) as u64;
    let [used, connected, visible, synchronous, lag_ms] = std::array::from_fn(number);

    let standbys = Standbys { connected, synchronous, lag_ms };
    Usage { used, free: None, standbys: (visible == connected).then_some(standbys) }
}

impl Drop for Postgres {
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            // Does not wait, because the store can be dropped in an asynchronous task.
            runtime.shutdown_background();
        }
    }
}
