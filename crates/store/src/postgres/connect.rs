//! Opens connections to the database.

use super::session::{Error, Purpose, Session};
use hongyan_core::store::StoreError;
use rustls::{ClientConfig, RootCertStore, pki_types::CertificateDer};
use std::{future::poll_fn, path::Path, time::Duration};
use tokio_postgres::{
    AsyncMessage, Config,
    config::{LoadBalanceHosts, SslMode, TargetSessionAttrs},
};
use tokio_postgres_rustls::MakeRustlsConnect;

/// A server that does not respond for this long counts as lost.
const TIMEOUT: Duration = Duration::from_secs(5);
/// The same for a new connection. Short, because the next server in the list may be the new primary.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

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
        Session::new(client, purpose, self.config.get_application_name().unwrap_or_default()).await
    }
}

fn certificates(ca: Option<&Path>) -> Result<Vec<CertificateDer<'static>>, StoreError> {
    use rustls::pki_types::pem::PemObject;
    let Some(path) = ca else { return Ok(rustls_native_certs::load_native_certs().certs) };
    let read = CertificateDer::pem_file_iter(path).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    read.map_err(|error| StoreError::Failed(format!("cannot read {}: {error}", path.display())))
}
