//! TLS for clients. Changed certificates are loaded while the node runs.

use crate::certificate::{self, Identity};
use hongyan_config::Config;
use hongyan_hub::metrics::Metrics;
use parking_lot::RwLock;
use rustls::{ServerConfig, sign::SingleCertAndKey};
use std::{
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};
use tokio::sync::watch;
use tokio_rustls::TlsAcceptor;

/// How often the files are read again.
const INTERVAL: Duration = Duration::from_secs(5);
/// The name of HTTP/2 in the handshake.
pub(super) const HTTP2: &[u8] = b"h2";

/// Certificate and key. Clones share them.
#[derive(Clone)]
pub(super) struct Tls {
    certificate: PathBuf,
    key: PathBuf,
    current: Arc<RwLock<(Identity, Arc<ServerConfig>)>>,
    metrics: Arc<Metrics>,
}

impl Tls {
    /// Loads the files.
    ///
    /// # Errors
    /// If a file is invalid.
    pub fn load(certificate: &Path, key: &Path, metrics: &Arc<Metrics>) -> anyhow::Result<Self> {
        let identity = Identity::load(certificate, key)?;
        let config = server_config(&identity, metrics)?;
        Ok(Self {
            certificate: certificate.into(),
            key: key.into(),
            current: Arc::new(RwLock::new((identity, config))),
            metrics: metrics.clone(),
        })
    }

    /// Accepts new connections with the current certificate.
    pub fn acceptor(&self) -> TlsAcceptor {
        TlsAcceptor::from(self.current.read().1.clone())
    }

    /// Loads a changed certificate for new connections: regularly, and when the configuration was reloaded. Never returns.
    pub async fn watch(mut self, mut reloaded: watch::Receiver<Config>) {
        let mut reported = None;
        // The configuration may have been reloaded while the node was starting.
        reloaded.mark_changed();
        loop {
            tokio::select! {
                () = tokio::time::sleep(INTERVAL) => {}
                Ok(()) = reloaded.changed() => {
                    reported = None;
                    if let Some((certificate, key)) = reloaded.borrow_and_update().tls_files() {
                        (self.certificate, self.key) = (certificate.into(), key.into());
                    }
                }
            }
            let tls = self.clone();
            let Ok(result) = tokio::task::spawn_blocking(move || tls.renew()).await else { continue };
            let error = result.err().map(|error| format!("{error:#}"));
            if let Some(error) = error.as_deref().filter(|_| error != reported) {
                tracing::error!(error, "cannot load the new TLS certificate. The previous one stays in use");
            }
            reported = error;
        }
    }

    /// Compares contents, because times do not show a changed permission, or a copy that has kept its time.
    fn renew(&self) -> anyhow::Result<()> {
        if self.current.read().0.is_in(&self.certificate) {
            return Ok(());
        }
        let identity = Identity::load(&self.certificate, &self.key)?;
        // The files are read again, so a certificate that is valid only later is loaded then.
        if let Some(problem) = identity.validity_problem()
            && self.current.read().0.validity_problem().is_none()
        {
            anyhow::bail!(problem);
        }
        let config = server_config(&identity, &self.metrics)?;
        *self.current.write() = (identity, config);
        tracing::info!(certificate = %self.certificate.display(), "TLS certificate loaded");
        Ok(())
    }
}

fn server_config(identity: &Identity, metrics: &Metrics) -> anyhow::Result<Arc<ServerConfig>> {
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .with_no_client_auth()
        .with_cert_resolver(Arc::new(SingleCertAndKey::from(identity.certified().clone())));
    config.alpn_protocols = vec![HTTP2.to_vec(), b"http/1.1".to_vec()];
    if let Some(problem) = identity.validity_problem() {
        tracing::error!(problem, "clients will refuse the TLS certificate");
    }
    metrics.tls_certificate_expires.set(certificate::expires(&identity.certified().cert));
    Ok(Arc::new(config))
}
