//! Which servers a client trusts: the authorities of the system or of `SSL_CERT_FILE`, and those of its
//! options.
//!
//! As with curl, each of these certificates can also be the server's own.

use hongyan_pem::{Verification, Verifier};
use rustls::{ClientConfig, RootCertStore, pki_types::CertificateDer};
use std::{env, path::PathBuf, sync::Arc};

const FILE: &str = "SSL_CERT_FILE";

fn file() -> Option<PathBuf> {
    env::var_os(FILE).filter(|path| !path.is_empty()).map(PathBuf::from)
}

fn trusted() -> Vec<CertificateDer<'static>> {
    let mut trusted = rustls_native_certs::load_native_certs().certs;
    // The library reads neither DER nor files with a byte order mark.
    let mut more = file().and_then(|path| hongyan_pem::certificates(&path).ok()).unwrap_or_default();
    more.retain(|certificate| !trusted.contains(certificate));
    trusted.extend(more);
    trusted
}

/// Why `SSL_CERT_FILE` leaves a client without any authority.
pub(crate) fn problem() -> Option<String> {
    let path = file()?;
    let error = hongyan_pem::certificates(&path).err()?;
    trusted().is_empty().then(|| format!("{FILE} = {}: {error}", path.display()))
}

/// The TLS settings of a client, without application protocols. Reads the trusted certificates from disk.
pub fn tls_config(extra: &[CertificateDer<'static>]) -> Result<ClientConfig, rustls::Error> {
    // The verifier would skip an invalid one.
    extra.iter().try_for_each(|root| RootCertStore::empty().add(root.clone()))?;
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    // Operators also add their own certificates to those of the system.
    let own = [trusted(), extra.to_vec()].concat();
    let verifier =
        Verifier::new(Verification::Web, own, Vec::new(), provider.signature_verification_algorithms);
    let config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(verifier))
        .with_no_client_auth();
    Ok(config)
}

/// The TLS settings for HTTP.
pub(crate) fn configure(extra: &[CertificateDer<'static>]) -> Result<ClientConfig, rustls::Error> {
    let mut config = tls_config(extra)?;
    config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    Ok(config)
}
