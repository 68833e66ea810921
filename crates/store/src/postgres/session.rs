//! Connections to the database.

use super::tail::Locked;
use hongyan_core::store::StoreError;
use parking_lot::{Condvar, Mutex};
use rustls::{ClientConfig, RootCertStore, pki_types::CertificateDer};
use std::{collections::HashMap, future::poll_fn, path::Path, time::Duration};
use tokio_postgres::{
    AsyncMessage, Client, Config, Row, Statement,
    config::{LoadBalanceHosts, SslMode, TargetSessionAttrs},
    types::ToSql,
};
use tokio_postgres_rustls::MakeRustlsConnect;

/// Maximum number of connections for reading.
const READERS: usize = 8;
/// A server that does not respond for this long counts as lost.
const TIMEOUT: Duration = Duration::from_secs(5);
/// The same for a new connection. Short, because the next server in the list may be the new primary.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// Rows are always read in the order of an index. Otherwise, the database may sort a whole conversation to return one page.
/// These planner settings inflate cost estimates. JIT is disabled so that they do not trigger it.
///
/// If a node stops within a transaction, the database ends the transaction after two seconds, so that others can write.
const SETTINGS: &str = "set enable_seqscan = off; set enable_bitmapscan = off; set enable_sort = off; set jit = off; \
     set plan_cache_mode = force_generic_plan; set idle_in_transaction_session_timeout = '2s'";
/// These override the defaults of the user and the database.
///
/// * `statement_timeout` would cancel commits that wait for the standby.
/// * `lock_timeout`: the server gives up before the node does. Otherwise, each attempt would leave a waiting connection behind.
/// * `tcp_user_timeout` ends the transaction of a node that stops while the server sends to it.
const APPEND_SETTINGS: &str = "set synchronous_commit = on; set statement_timeout = 0; set lock_timeout = '10s'; \
     set tcp_user_timeout = '2s'";
/// Readers write only summaries, which can be calculated again.
const READER_SETTINGS: &str = "set synchronous_commit = off; set statement_timeout = '10s'";

pub(super) type Params<'a> = &'a [&'a (dyn ToSql + Sync)];

#[derive(Debug)]
pub(super) enum Error {
    Database(tokio_postgres::Error),
    Store(StoreError),
}

impl From<tokio_postgres::Error> for Error {
    fn from(error: tokio_postgres::Error) -> Self {
        Self::Database(error)
    }
}

impl From<StoreError> for Error {
    fn from(error: StoreError) -> Self {
        Self::Store(error)
    }
}

/// What a connection is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Purpose {
    Append,
    Read,
}

/// Opens connections.
pub(super) struct Connector {
    config: Config,
    tls: MakeRustlsConnect,
}

impl Connector {
    pub fn new(url: &str, ca: Option<&Path>) -> Result<Self, StoreError> {
        // The error does not contain the URL, and with it the password.
        let mut config: Config =
            url.parse().map_err(|error| StoreError::Failed(format!("store.url is invalid: {error}")))?;
        if config.get_ssl_mode() != SslMode::Require {
            // Otherwise, the server would decide whether its certificate is checked.
            config.ssl_mode(SslMode::Disable);
        }
        if config.get_target_session_attrs() == TargetSessionAttrs::Any {
            config.target_session_attrs(TargetSessionAttrs::ReadWrite);
        }
        if config.get_application_name().is_none() {
            config.application_name("hongyan");
        }
        // Otherwise, each attempt would begin with the same server, even if it does not respond.
        config.load_balance_hosts(LoadBalanceHosts::Random);
        config.connect_timeout(CONNECT_TIMEOUT).tcp_user_timeout(TIMEOUT);
        config.keepalives_idle(TIMEOUT / 2).keepalives_interval(TIMEOUT / 5).keepalives_retries(2);
        let mut roots = RootCertStore::empty();
        if config.get_ssl_mode() == SslMode::Require {
            roots.add_parsable_certificates(certificates(ca)?);
        }
        let tls = ClientConfig::builder_with_provider(rustls::crypto::aws_lc_rs::default_provider().into())
            .with_safe_default_protocol_versions()
            .map_err(|error| StoreError::Failed(format!("TLS cannot be used: {error}")))?
            .with_root_certificates(roots)
            .with_no_client_auth();
        Ok(Self { config, tls: MakeRustlsConnect::new(tls) })
    }

    pub async fn connect(&self, purpose: Purpose) -> Result<Session, Error> {
        let (client, mut connection) = self.config.connect(self.tls.clone()).await?;
        tokio::spawn(async move {
            while let Some(message) = poll_fn(|cx| connection.poll_message(cx)).await {
                match message {
                    // Somebody has cancelled a commit that waited for the standby. The server reports it as successful. Closing the
                    // connection makes it fail, and the node repeats it.
                    Ok(AsyncMessage::Notice(notice)) if notice.routine() == Some("SyncRepWaitForLSN") => {
                        return;
                    }
                    Ok(_) => {}
                    Err(error) => return tracing::debug!(%error, "a connection to the database was lost"),
                }
            }
        });
        client.batch_execute(SETTINGS).await?;
        client
            .batch_execute(if purpose == Purpose::Read { READER_SETTINGS } else { APPEND_SETTINGS })
            .await?;
        Ok(Session { client, statements: HashMap::new(), locked: None })
    }
}

fn certificates(ca: Option<&Path>) -> Result<Vec<CertificateDer<'static>>, StoreError> {
    use rustls::pki_types::pem::PemObject;
    let Some(path) = ca else { return Ok(rustls_native_certs::load_native_certs().certs) };
    let read = CertificateDer::pem_file_iter(path).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    read.map_err(|error| StoreError::Failed(format!("cannot read {}: {error}", path.display())))
}

/// A connection.
pub(super) struct Session {
    pub client: Client,
    statements: HashMap<String, Statement>,
    /// Set while this connection holds the lock.
    pub locked: Option<Locked>,
}

impl Session {
    /// Prepares a statement, unless this was done before.
    pub async fn prepare(&mut self, sql: &str) -> Result<Statement, Error> {
        if let Some(statement) = self.statements.get(sql) {
            return Ok(statement.clone());
        }
        let statement = self.client.prepare(sql).await?;
        self.statements.insert(sql.to_owned(), statement.clone());
        Ok(statement)
    }

    pub async fn query(&mut self, sql: &str, params: Params<'_>) -> Result<Vec<Row>, Error> {
        let statement = self.prepare(sql).await?;
        Ok(self.client.query(&statement, params).await?)
    }
}

/// Connections for reading.
#[derive(Default)]
pub(super) struct Pool {
    state: Mutex<PoolState>,
    returned: Condvar,
}

#[derive(Default)]
struct PoolState {
    idle: Vec<Session>,
    used: usize,
}

impl Pool {
    /// Takes an idle connection. Waits while all are in use. `None`: open a new one.
    pub fn take(&self) -> Option<Session> {
        let mut state = self.state.lock();
        while state.used == READERS {
            self.returned.wait(&mut state);
        }
        state.used += 1;
        state.idle.retain(|session| !session.client.is_closed());
        state.idle.pop()
    }

    /// Returns a connection, or reports that it was lost.
    pub fn put(&self, session: Option<Session>) {
        let mut state = self.state.lock();
        state.used -= 1;
        state.idle.extend(session);
        self.returned.notify_one();
    }
}
