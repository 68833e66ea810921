//! Decides from `store.url` and `store.ca` whether connections are encrypted, and what is verified.
//! `docs/region.md` has the table.
//!
//! Invariant: if an authority is configured, a server cannot make the node connect without TLS.

use super::url::Url;
use hongyan_pem::{Verification, Verifier};
use rustls::{
    ClientConfig,
    crypto::aws_lc_rs::sign::any_supported_type,
    pki_types::CertificateDer,
    sign::{CertifiedKey, SingleCertAndKey},
    version::TLS13,
};
use std::{path::Path, sync::Arc};

/// When connections use TLS.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Encryption {
    Never,
    /// If the server refuses plain connections.
    IfDemanded,
    IfOffered,
    Always,
}

/// The settings of TLS for a database. `ca` is `store.ca`. The error is a sentence for the operator.
pub(super) fn configure(url: &Url, ca: Option<&Path>) -> Result<(Encryption, ClientConfig), String> {
    let (encryption, verification) = mode(url, ca)?;
    let authorities =
        if encryption == Encryption::Always { authorities(url, ca)? } else { Authorities::default() };

    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let algorithms = provider.signature_verification_algorithms;
    let verifier = Verifier::new(verification, authorities.own, authorities.system, algorithms);

    let builder = ClientConfig::builder_with_provider(provider);
    let builder = match url.get("ssl_min_protocol_version") {
        Some(version) if version.eq_ignore_ascii_case("TLSv1.3") => builder.with_protocol_versions(&[&TLS13]),
        _ => builder.with_safe_default_protocol_versions(),
    };
    let builder = builder.map_err(|error| format!("TLS cannot be used: {error}"))?;
    let builder = builder.dangerous().with_custom_certificate_verifier(Arc::new(verifier));

    let mut config = match (url.get("sslcert"), url.get("sslkey")) {
        (None, None) => builder.with_no_client_auth(),
        (None, Some(_)) => return Err("store.url is invalid: sslkey needs sslcert".into()),
        (Some(certificate), key) => {
            let identity = client_certificate(certificate, key.unwrap_or(certificate))?;
            // `with_client_auth_cert` refuses certificates of X.509 version 1, which servers accept.
            builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity)))
        }
    };

    config.enable_sni = url.get("sslsni") != Some("0");
    // PostgreSQL 17 requires this with `sslnegotiation=direct`.
    if url.get("sslnegotiation") == Some("direct") {
        config.alpn_protocols = vec![b"postgresql".to_vec()];
    }
    Ok((encryption, config))
}

/// The file that `sslrootcert` names.
fn root_file(url: &Url) -> Option<&Path> {
    url.get("sslrootcert").filter(|root| *root != "system").map(Path::new)
}

/// When connections are encrypted, and what is verified of the server's certificate.
fn mode(url: &Url, ca: Option<&Path>) -> Result<(Encryption, Verification), String> {
    let file = root_file(url);
    let mode = url.get("sslmode").or_else(|| (url.get("ssl") == Some("true")).then_some("require"));
    let has_authority = url.get("sslrootcert").is_some() || ca.is_some();

    Ok(match mode {
        Some("disable") => (Encryption::Never, Verification::Nothing),
        Some("allow") if !has_authority => (Encryption::IfDemanded, Verification::Nothing),
        None | Some("prefer") if !has_authority => (Encryption::IfOffered, Verification::Nothing),
        Some("verify-ca") if file.or(ca).is_some() => (Encryption::Always, Verification::Issuer),
        None | Some("allow" | "prefer" | "require") if file.is_some() => {
            (Encryption::Always, Verification::Issuer)
        }
        // Anybody can get a certificate from the authorities of the system, so only the name identifies the
        // server.
        None | Some("allow" | "prefer" | "require" | "verify-ca" | "verify-full") => {
            (Encryption::Always, Verification::IssuerAndName)
        }
        Some(_) => {
            let why = "store.url is invalid: sslmode has to be disable, allow, prefer, require, verify-ca or \
                       verify-full";
            return Err(why.into());
        }
    })
}

/// The trusted certificate authorities.
#[derive(Default)]
struct Authorities {
    /// Those that the operator has configured.
    own: Vec<CertificateDer<'static>>,
    system: Vec<CertificateDer<'static>>,
}

/// Loads the configured authorities. Those of the system are used if there are none, or if the URL asks for
/// them.
fn authorities(url: &Url, ca: Option<&Path>) -> Result<Authorities, String> {
    let mut own = Vec::new();
    for (setting, path) in [("store.ca", ca), ("sslrootcert", root_file(url))] {
        if let Some(path) = path {
            own.extend(certificates(setting, path)?);
        }
    }

    let uses_system = own.is_empty() || url.get("sslrootcert") == Some("system");
    let system = if uses_system { rustls_native_certs::load_native_certs().certs } else { Vec::new() };
    if own.is_empty() && system.is_empty() {
        return Err(
            "this system trusts no certificate authority. Set store.ca, or install ca-certificates".into()
        );
    }
    Ok(Authorities { own, system })
}

/// Loads the certificate and the key with which this node identifies itself.
fn client_certificate(certificate: &str, key: &str) -> Result<CertifiedKey, String> {
    let private =
        hongyan_pem::private_key(Path::new(key)).map_err(|error| format!("sslkey = {key}: {error}"))?;
    let chain = certificates("sslcert", Path::new(certificate))?;
    let signer = any_supported_type(&private).map_err(|error| format!("sslkey = {key}: {error}"))?;
    Ok(CertifiedKey::new(chain, signer))
}

fn certificates(setting: &str, path: &Path) -> Result<Vec<CertificateDer<'static>>, String> {
    hongyan_pem::certificates(path).map_err(|error| format!("{setting} = {}: {error}", path.display()))
}
