//! Opens connections to the database.
//!
//! If the URL lists several servers, the attempts overlap, so one that hangs does not hide the primary.

mod tls;
mod url;

use super::{
    error::explain,
    session::{Error, Purpose, Session},
};
use futures_util::{StreamExt as _, stream::FuturesUnordered};
use hongyan_core::store::StoreError;
use std::{
    future::poll_fn,
    path::Path,
    sync::atomic::{AtomicUsize, Ordering::Relaxed},
    time::Duration,
};
use tls::Encryption;
use tokio_postgres::{
    AsyncMessage, Config,
    config::{SslMode, SslNegotiation, TargetSessionAttrs},
    error::SqlState,
};
use tokio_postgres_rustls::MakeRustlsConnect;
use url::{Server, Url};

/// A server that does not respond for this long counts as lost.
const TIMEOUT: Duration = Duration::from_secs(5);
/// Time for a new TCP connection. Short, because the next server in the list may be the new primary.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// Time after which the next server is tried in addition.
const HEAD_START: Duration = Duration::from_millis(300);

/// Opens connections.
pub(super) struct Connector {
    /// Without hosts and ports.
    config: Config,
    servers: Vec<Server>,
    /// The index of the server that has accepted the last connection.
    preferred: AtomicUsize,
    /// Time for each server to accept a session.
    deadline: Option<Duration>,
    encryption: Encryption,
    tls: MakeRustlsConnect,
}

impl Connector {
    pub fn new(url: &str, ca: Option<&Path>) -> Result<Self, StoreError> {
        // The error does not contain the URL, and with it the password.
        let invalid = |why: String| StoreError::Failed(format!("store.url is invalid: {why}"));
        let url = Url::parse(url).map_err(invalid)?;
        let mut config = url.config().map_err(invalid)?;
        let servers = url.servers().map_err(invalid)?;
        let (encryption, tls) = tls::configure(&url, ca).map_err(StoreError::Failed)?;

        if config.get_application_name().is_none() {
            config.application_name("hongyan");
        }
        let requested = config.get_connect_timeout().copied();
        config.target_session_attrs(TargetSessionAttrs::ReadWrite);
        config.connect_timeout(CONNECT_TIMEOUT).tcp_user_timeout(TIMEOUT);
        config.keepalives_idle(TIMEOUT / 2).keepalives_interval(TIMEOUT / 5).keepalives_retries(2);

        // With several servers, one that hangs must not delay the error for ever.
        let deadline = requested.or((servers.len() > 1).then_some(TIMEOUT));
        let tls = MakeRustlsConnect::new(tls);
        Ok(Self { config, servers, preferred: AtomicUsize::new(0), deadline, encryption, tls })
    }

    /// Connects to the server that accepts writes. The error describes each server.
    pub async fn connect(&self, purpose: Purpose) -> Result<Session, Error> {
        // Begin with the server that has worked last. Each turn of the loop starts one more attempt, and then
        // waits until an attempt ends or `HEAD_START` has passed.
        let first = self.preferred.load(Relaxed);
        let count = self.servers.len();
        let mut waiting = (first..count).chain(0..first);
        let mut attempts = FuturesUnordered::new();
        let mut errors = Vec::new();

        while errors.len() < count {
            if let Some(index) = waiting.next() {
                attempts.push(async move { (index, self.attempt(&self.servers[index], purpose).await) });
            }
            match tokio::time::timeout(HEAD_START, attempts.next()).await {
                Ok(Some((index, Ok(session)))) => {
                    self.preferred.store(index, Relaxed);
                    return Ok(session);
                }
                Ok(Some((_, Err(error)))) if count == 1 => return Err(error),
                Ok(Some((index, Err(error)))) => errors.push((index, explain(&error))),
                Ok(None) | Err(_) => {}
            }
        }

        errors.sort_by_key(|(index, _)| *index);
        let line = |(index, error): &(usize, StoreError)| match error {
            StoreError::Unavailable(why) => format!("{}: {why}", self.servers[*index]),
            error => format!("{}: {error}", self.servers[*index]),
        };
        Err(StoreError::Unavailable(errors.iter().map(line).collect::<Vec<_>>().join("; ")).into())
    }

    async fn attempt(&self, server: &Server, purpose: Purpose) -> Result<Session, Error> {
        let Some(deadline) = self.deadline else { return self.negotiate(server, purpose).await };
        tokio::time::timeout(deadline, self.negotiate(server, purpose)).await.unwrap_or_else(|_| {
            Err(StoreError::Unavailable(format!("no response for {} s", deadline.as_secs())).into())
        })
    }

    /// Connects with or without TLS. If both are allowed and the server refuses one, tries the other.
    async fn negotiate(&self, server: &Server, purpose: Purpose) -> Result<Session, Error> {
        // A direct handshake does not ask the server whether it offers TLS.
        let is_direct = self.config.get_ssl_negotiation() == SslNegotiation::Direct;
        let (mode, otherwise) = match self.encryption {
            _ if server.is_socket() => (SslMode::Disable, None),
            Encryption::Never => (SslMode::Disable, None),
            Encryption::IfDemanded => (SslMode::Disable, Some(SslMode::Require)),
            Encryption::IfOffered if is_direct => (SslMode::Require, Some(SslMode::Disable)),
            Encryption::IfOffered => (SslMode::Prefer, Some(SslMode::Disable)),
            Encryption::Always => (SslMode::Require, None),
        };

        let first = self.open(server, mode, purpose).await;
        let is_refused = matches!(&first, Err(Error::Database(error)) if may_depend_on_encryption(error));
        match otherwise {
            Some(other_mode) if is_refused => match self.open(server, other_mode, purpose).await {
                // Both kinds were refused. Report the error of the preferred one.
                Err(Error::Database(error)) if concerns_encryption(&error) => first,
                second => second,
            },
            _ => first,
        }
    }

    async fn open(&self, server: &Server, mode: SslMode, purpose: Purpose) -> Result<Session, Error> {
        let mut config = self.config.clone();
        config.host(&server.host).port(server.port).ssl_mode(mode);
        if let Some(address) = server.address {
            config.hostaddr(address);
        }
        let (client, mut connection) = config.connect(self.tls.clone()).await?;

        // This task drives the connection. Its end closes it.
        tokio::spawn(async move {
            while let Some(message) = poll_fn(|cx| connection.poll_message(cx)).await {
                match message {
                    // Somebody has cancelled a commit that waited for the standby. The server reports it as
                    // successful. Closing the connection makes it fail, and the node repeats it.
                    Ok(AsyncMessage::Notice(notice)) if notice.routine() == Some("SyncRepWaitForLSN") => {
                        return;
                    }
                    Ok(_) => {}
                    Err(error) => return tracing::debug!(%error, "a connection to the database was lost"),
                }
            }
        });
        Session::new(client, purpose, self.config.get_application_name().unwrap_or_default()).await
    }
}

/// Whether the other kind of connection can succeed. `pg_hba.conf` can ask each for other credentials, and a
/// proxy can hang up on a request for TLS.
fn may_depend_on_encryption(error: &tokio_postgres::Error) -> bool {
    concerns_encryption(error)
        || match error.code() {
            Some(code) => [SqlState::INVALID_PASSWORD, SqlState::PROTOCOL_VIOLATION].contains(code),
            None => !error.to_string().contains("connecting to server"),
        }
}

/// Whether the handshake has failed, or `pg_hba.conf` or a pooler refuses this kind of connection.
fn concerns_encryption(error: &tokio_postgres::Error) -> bool {
    match error.as_db_error() {
        Some(reported) => {
            *reported.code() == SqlState::INVALID_AUTHORIZATION_SPECIFICATION
                || reported.message().contains("SSL")
        }
        None => error.to_string().contains("TLS"),
    }
}
