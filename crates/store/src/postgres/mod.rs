//! The shared store: [`Postgres`] implements `Store` for several nodes with one PostgreSQL database.
//!
//! Each keyspace of the embedded store is a table here, with the same keys and values, see `codec`. Only the rows of `log` are different: they
//! can contain several items, including facts. The table `ends` stores the current [`State`] of the log.
//!
//! **Appending:** a transaction locks the log and writes a batch. All nodes therefore read the same log, and its positions have no gaps.
//! The node then reads what other nodes have written before the batch: from a cache (see `commits`), or else from the database.
//!
//! **If a connection breaks during a commit,** the node sends the batch again. Items that are in the log are not stored twice.
//!
//! **Failover.** A commit returns after the standby has stored it. A server that restarts after a crash can also show commits that the standby
//! lacks. Each write connection therefore starts with a commit, which returns once the standby has all earlier commits. If a server lacks
//! items that this node has read, appending fails with `StoreError::RolledBack`.

mod append;
mod commits;
mod error;
mod log;
mod read;
mod rows;
mod schema;
mod session;
mod tail;
mod trim;

pub use schema::Schema;

use crate::{Standbys, Usage, embedded::CommitObserver};
use append::Writer;
use error::explain;
use hongyan_core::store::{Indexer, Result, State, StoreError};
use parking_lot::{Mutex, RwLock};
use session::{Connector, Session};
use std::{
    future::Future,
    path::Path,
    sync::{
        OnceLock,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::Duration,
};
use tokio::runtime::{Builder, Runtime};

/// A server that hangs may have been replaced by another one, so the request is repeated on a new connection.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(15);

/// The state of a standby is hidden from users without the role `pg_monitor`.
const USAGE: &str = "select pg_database_size(current_database()), count(pid), count(state), \
    count(*) filter (where sync_state in ('sync', 'quorum')), \
    coalesce(extract(epoch from max(replay_lag)) * 1000, 0)::bigint from pg_stat_replication";

/// A PostgreSQL database that several nodes use.
pub struct Postgres {
    connector: Connector,
    indexer: Indexer,
    id: u64,
    writer: Mutex<Writer>,
    /// The end of the log that this node has read.
    state: RwLock<State>,
    cache: Mutex<commits::Cache>,
    readers: session::Pool,
    /// The connection that deletes old items. It is closed when none are left.
    trimmer: Mutex<Option<Session>>,
    /// Largest size of the database in bytes. 0: no limit.
    max_size: AtomicU64,
    /// Whether it is larger.
    is_full: AtomicBool,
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
}

impl Postgres {
    /// Connects to the database and creates the tables if they are missing.
    ///
    /// * `url`: as for `psql`. With `sslmode=require`, the connection is encrypted and the server's certificate is checked.
    /// * `ca`: PEM file with the certificates that can sign that of the server. `None`: those that the system trusts.
    ///
    /// # Errors
    /// If the URL is invalid, the database cannot be used, or a newer version of this program has written it.
    pub fn open(url: &str, ca: Option<&Path>, indexer: Indexer) -> Result<Self> {
        let connector = Connector::new(url, ca)?;
        let runtime = runtime()?;
        let (id, (writer, state)) = run(&runtime, async {
            let session = connector.connect(session::Purpose::Append).await?;
            Ok((schema::create(&session).await?, Writer::start(session).await?))
        })?;
        let readers = session::Pool::default();
        Ok(Self {
            connector,
            indexer,
            id,
            writer: Mutex::new(writer),
            state: RwLock::new(state),
            cache: Mutex::default(),
            readers,
            trimmer: Mutex::default(),
            max_size: AtomicU64::new(0),
            is_full: AtomicBool::new(false),
            commits: OnceLock::new(),
            runtime: Some(runtime),
        })
    }

    /// Checks that a node can use the database. Changes nothing.
    ///
    /// # Errors
    /// The same as for [`Self::open`].
    pub fn inspect(url: &str, ca: Option<&Path>) -> Result<Inspection> {
        let connector = Connector::new(url, ca)?;
        run(&runtime()?, async {
            let mut session = connector.connect(session::Purpose::Read).await?;
            let version = "select split_part(current_setting('server_version'), ' ', 1)";
            Ok(Inspection {
                version: session.client.query_one(version, &[]).await?.get(0),
                schema: schema::inspect(&session).await?,
                usage: decode_usage(&session.query(USAGE, &[]).await?),
            })
        })
    }

    /// Identifies the data. All nodes that use the database get the same value.
    #[must_use]
    pub const fn id(&self) -> u64 {
        self.id
    }

    /// Refuses new items while the database is larger than `bytes`. 0: no limit. A server that has no space left for its journal stops.
    pub fn set_max_size(&self, bytes: u64) {
        self.max_size.store(bytes, Ordering::Relaxed);
    }

    /// Calls `observer` with the time that each commit takes. Only the first call has an effect.
    pub fn observe_commits(&self, observer: impl Fn(Duration) + Send + Sync + 'static) {
        let _ = self.commits.set(Box::new(observer));
    }

    /// The size of the database, and its standbys.
    ///
    /// # Errors
    /// If the database does not respond.
    pub fn usage(&self) -> Result<Usage> {
        let usage = decode_usage(&self.query(USAGE, &[])?);
        let max = self.max_size.load(Ordering::Relaxed);
        self.is_full.store(max > 0 && usage.used > max, Ordering::Relaxed);
        Ok(usage)
    }

    /// Fails if the last call of [`Self::usage`] has found the database too large.
    fn check_size(&self) -> Result<()> {
        if self.is_full.load(Ordering::Relaxed) { Err(StoreError::TooLarge) } else { Ok(()) }
    }

    /// See [`run`].
    fn run<T>(&self, request: impl Future<Output = Result<T, session::Error>>) -> Result<T> {
        run(self.runtime.as_ref().ok_or_else(|| StoreError::Failed("the store is closed".into()))?, request)
    }
}

fn runtime() -> Result<Runtime> {
    let runtime = Builder::new_multi_thread().worker_threads(1).thread_name("database").enable_all().build();
    runtime.map_err(|error| StoreError::Failed(format!("cannot start a thread: {error}")))
}

/// Waits for a request to the database, for at most [`RESPONSE_TIMEOUT`]. After an error, the connection must not be used again.
fn run<T>(runtime: &Runtime, request: impl Future<Output = Result<T, session::Error>>) -> Result<T> {
    match runtime.block_on(async { tokio::time::timeout(RESPONSE_TIMEOUT, request).await }) {
        Ok(response) => response.map_err(|error| explain(&error)),
        Err(_) => Err(StoreError::Unavailable(format!(
            "it has not responded for {} s. Check the load of the primary, and that its synchronous standby is connected",
            RESPONSE_TIMEOUT.as_secs()
        ))),
    }
}

/// Decodes the result of [`USAGE`].
fn decode_usage(rows: &[tokio_postgres::Row]) -> Usage {
    let number = |column: usize| rows.first().map_or(0, |row| row.get::<_, i64>(column)) as u64;
    let (used, connected, visible) = (number(0), number(1), number(2));
    let standbys = Standbys { connected, synchronous: number(3), lag_ms: number(4) };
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
