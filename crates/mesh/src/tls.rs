//! Mutual TLS between nodes.
//!
//! Each side verifies that the other one has a certificate of the cluster's authority, and reads the name of
//! the node from it ([`super::certs::node_of`]). Host names and addresses are not verified, so a node can
//! move. Only TLS 1.3 is supported.
//!
//! The files can be replaced while the node runs. New connections use the new ones, and existing links
//! continue.

use super::{
    certs::node_of,
    trust::{Trust, Verifier},
    verification::{algorithms, chain, client_verifier, describe, provider, roots, signature_methods},
};
use parking_lot::RwLock;
use quinn::crypto::rustls::{QuicClientConfig, QuicServerConfig};
use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, DistinguishedName, Error, RootCertStore,
    ServerConfig, SignatureScheme,
    client::{
        danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
        verify_server_cert_signed_by_trust_anchor,
    },
    pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime},
    server::{ParsedCertificate, danger::ClientCertVerifier},
};
use sha2::{Digest as _, Sha256};
use std::{
    fs, io,
    path::{Path, PathBuf},
    sync::Arc,
};

/// Name of the protocol in the TLS handshake (ALPN).
const ALPN: &[u8] = b"hongyan/1";

/// Why the certificates of this node cannot be used.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum TlsError {
    /// A file cannot be read.
    #[error(
        "{}: {cause}. The directory in mesh.certs has to contain ca.pem, {node}.pem and {node}.key; create them \
         with: hongyan certs",
        path.display()
    )]
    Read {
        /// The file.
        path: PathBuf,
        /// Name of this node.
        node: String,
        /// The error of the operating system.
        cause: io::Error,
    },
    /// The content of a file is invalid.
    #[error("{}: {reason}", path.display())]
    Invalid {
        /// The file.
        path: PathBuf,
        /// The problem.
        reason: String,
    },
    /// The certificate belongs to another node.
    #[error(
        "{} is the certificate of {}, but this node is {node}",
        path.display(),
        actual.as_deref().unwrap_or("no node")
    )]
    OtherNode {
        /// The file.
        path: PathBuf,
        /// The name in the certificate.
        actual: Option<String>,
        /// Name of this node.
        node: String,
    },
}

/// TLS configurations for new connections.
#[derive(Clone)]
pub(super) struct Credentials {
    pub(super) client: Arc<QuicClientConfig>,
    pub(super) server: Arc<QuicServerConfig>,
    /// Key of stateless resets. It stays the same after a restart; see [`super::transport`].
    pub(super) reset_key: [u8; 32],
    /// When the certificate expires, in seconds since 1970.
    pub(super) expires: usize,
}

/// The certificates of this node. Clones share them.
#[derive(Clone)]
pub(super) struct Tls {
    dir: PathBuf,
    node: Arc<str>,
    /// The roster, which lists the keys of the admitted nodes. `None` if an operator issues the certificates,
    /// and ca.pem decides instead.
    trust: Option<Arc<Trust>>,
    /// The credentials, and a hash of the files from which they were built.
    current: Arc<RwLock<(Digest, Credentials)>>,
}

type Digest = [u8; 32];

/// Contents of the three files.
struct Files {
    ca: Vec<u8>,
    certificate: Vec<u8>,
    key: Vec<u8>,
}

/// Verify the certificates of peers.
struct Verifiers {
    of_clients: Arc<dyn ClientCertVerifier>,
    of_servers: Arc<dyn ServerCertVerifier>,
}

impl Tls {
    /// Reads the files of `node` in `dir`.
    pub(super) fn load(dir: &Path, node: &str, trust: Option<&Arc<Trust>>) -> Result<Self, TlsError> {
        let trust = trust.filter(|trust| trust.roster().authority.is_some());
        let files = Files::read(dir, node, trust)?;
        let current = (files.digest(), files.credentials(dir, node, trust)?);
        Ok(Self {
            dir: dir.into(),
            node: node.into(),
            trust: trust.cloned(),
            current: Arc::new(RwLock::new(current)),
        })
    }

    /// The credentials for new connections.
    pub(super) fn credentials(&self) -> Credentials {
        self.current.read().1.clone()
    }

    /// Reads the files again. Returns the new credentials if the files have changed.
    ///
    /// # Errors
    /// If the new files cannot be used. The old credentials remain in use. The next call tries again, because
    /// a certificate can become valid later.
    pub(super) fn reload(&self) -> Result<Option<Credentials>, TlsError> {
        let files = Files::read(&self.dir, &self.node, self.trust.as_ref())?;
        let digest = files.digest();
        if self.current.read().0 == digest {
            return Ok(None);
        }
        let credentials = files.credentials(&self.dir, &self.node, self.trust.as_ref())?;
        *self.current.write() = (digest, credentials.clone());
        Ok(Some(credentials))
    }
}

impl Files {
    fn read(dir: &Path, node: &str, trust: Option<&Arc<Trust>>) -> Result<Self, TlsError> {
        let read = |name: String| {
            let path = dir.join(name);
            fs::read(&path).map_err(|cause| TlsError::Read { path, node: node.to_owned(), cause })
        };
        Ok(Self {
            ca: if trust.is_some() { Vec::new() } else { read("ca.pem".into())? },
            certificate: read(format!("{node}.pem"))?,
            key: read(format!("{node}.key"))?,
        })
    }

    fn digest(&self) -> Digest {
        let mut hash = Sha256::new();
        for part in [&self.ca, &self.certificate, &self.key] {
            hash.update((part.len() as u64).to_be_bytes());
            hash.update(part);
        }
        hash.finalize().into()
    }

    /// Verifies the files, and builds the TLS configurations from them.
    fn credentials(
        &self,
        dir: &Path,
        node: &str,
        trust: Option<&Arc<Trust>>,
    ) -> Result<Credentials, TlsError> {
        let certificate_file = format!("{node}.pem");
        let key_file = format!("{node}.key");
        let invalid = |file: &str, reason: String| TlsError::Invalid { path: dir.join(file), reason };
        let bad_certificate = |reason| invalid(&certificate_file, reason);
        let bad_key = |reason| invalid(&key_file, reason);

        let chain = chain(&self.certificate).map_err(bad_certificate)?;
        let key = hongyan_pem::parse_private_key(&self.key).map_err(|e| bad_key(e.to_string()))?;
        let actual = chain.first().and_then(node_of);
        if actual.as_deref() != Some(node) {
            return Err(TlsError::OtherNode {
                path: dir.join(&certificate_file),
                actual,
                node: node.to_owned(),
            });
        }

        // Peers would reject a certificate that this node rejects.
        let verifiers = self.verifiers(trust).map_err(|reason| invalid("ca.pem", reason))?;
        verifiers
            .of_clients
            .verify_client_cert(&chain[0], &chain[1..], UnixTime::now())
            .map_err(|e| bad_certificate(describe(&e)))?;

        let mut server = ServerConfig::builder_with_provider(provider())
            .with_protocol_versions(&[&rustls::version::TLS13])
            .map_err(|e| bad_certificate(e.to_string()))?
            .with_client_cert_verifier(verifiers.of_clients)
            .with_single_cert(chain.clone(), key.clone_key())
            .map_err(|e| bad_key(format!("does not belong to {certificate_file}: {e}")))?;
        server.alpn_protocols = vec![ALPN.to_vec()];
        server.send_tls13_tickets = 0;

        let reset_key = Sha256::new().chain_update("hongyan reset").chain_update(key.secret_der()).finalize();
        let expires = crate::certs::expires(&chain);
        Ok(Credentials {
            client: client(verifiers.of_servers, chain, key).map_err(bad_certificate)?,
            server: Arc::new(QuicServerConfig::try_from(server).map_err(|e| bad_certificate(e.to_string()))?),
            reset_key: reset_key.into(),
            expires,
        })
    }

    /// Verifiers that follow the cluster's roster or, without `trust`, the authorities in ca.pem. The error
    /// says what is wrong with that file.
    fn verifiers(&self, trust: Option<&Arc<Trust>>) -> Result<Verifiers, String> {
        if let Some(trust) = trust {
            let verifier = Arc::new(Verifier::Member(trust.clone()));
            return Ok(Verifiers { of_clients: verifier.clone(), of_servers: verifier });
        }

        let roots = roots(&self.ca)?;
        Ok(Verifiers {
            of_clients: client_verifier(&roots)?,
            of_servers: Arc::new(NodeCertVerifier { roots }),
        })
    }
}

/// The configuration of outgoing connections.
pub(super) fn client(
    verifier: Arc<dyn ServerCertVerifier>,
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
) -> Result<Arc<QuicClientConfig>, String> {
    let mut client = ClientConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .map_err(|e| e.to_string())?
        .dangerous() // required for every custom verifier
        .with_custom_certificate_verifier(verifier)
        .with_client_auth_cert(chain, key)
        .map_err(|e| e.to_string())?;
    client.alpn_protocols = vec![ALPN.to_vec()];
    client.enable_sni = false;
    // A resumed session would skip the verification, even if the authority has been removed from ca.pem
    // since.
    client.resumption = rustls::client::Resumption::disabled();
    QuicClientConfig::try_from(client).map(Arc::new).map_err(|e| e.to_string())
}

/// The certificate of the other side.
pub(super) fn peer_certificate(connection: &quinn::Connection) -> Option<CertificateDer<'static>> {
    connection.peer_identity()?.downcast::<Vec<CertificateDer<'static>>>().ok()?.into_iter().next()
}

/// Accepts certificates of the cluster's authority that contain the name of a node.
///
/// The name itself is verified after the TLS handshake, because the close frame can then contain a reason.
#[derive(Debug)]
struct NodeCertVerifier {
    roots: Arc<RootCertStore>,
}

impl ServerCertVerifier for NodeCertVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let parsed = ParsedCertificate::try_from(end_entity)?;
        let algorithms = algorithms().all;
        verify_server_cert_signed_by_trust_anchor(&parsed, &self.roots, intermediates, now, algorithms)?;
        match node_of(end_entity) {
            Some(_) => Ok(ServerCertVerified::assertion()),
            None => Err(CertificateError::NotValidForName.into()),
        }
    }

    signature_methods!();

    fn root_hint_subjects(&self) -> Option<&[DistinguishedName]> {
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::certs::{CA_DAYS, Issue, init, issue};

    fn certificates(node: &str) -> tempfile::TempDir {
        let dir = tempfile::tempdir().unwrap();
        init(dir.path(), CA_DAYS).unwrap();
        renew(dir.path(), node);
        dir
    }

    fn renew(dir: &Path, node: &str) {
        issue(dir, &Issue { node, hosts: &[], days: 1, replace: true }).unwrap();
    }

    #[test]
    fn changed_files_are_loaded_if_they_are_valid() {
        let dir = certificates("eu-1");
        let tls = Tls::load(dir.path(), "eu-1", None).unwrap();
        assert!(tls.reload().unwrap().is_none());
        renew(dir.path(), "eu-1");
        assert!(tls.reload().unwrap().is_some());
        assert!(tls.reload().unwrap().is_none());
        fs::write(dir.path().join("eu-1.pem"), "").unwrap();
        assert!(tls.reload().is_err());
        assert!(tls.reload().is_err(), "invalid files are tried again");
        renew(dir.path(), "eu-1");
        assert!(tls.reload().unwrap().is_some());
    }

    #[test]
    fn errors_name_the_file_and_the_problem() {
        let text = |dir: &Path, node: &str| Tls::load(dir, node, None).err().unwrap().to_string();
        let dir = certificates("eu-1");
        let missing = text(dir.path(), "eu-2");
        assert!(missing.contains("eu-2.pem") && missing.contains("hongyan certs"), "{missing}");
        let rename = |end: &str| {
            fs::copy(dir.path().join(format!("eu-1.{end}")), dir.path().join(format!("eu-2.{end}")))
        };
        rename("pem").unwrap();
        rename("key").unwrap();
        assert!(text(dir.path(), "eu-2").ends_with("is the certificate of eu-1, but this node is eu-2"));
        renew(dir.path(), "eu-3");
        fs::copy(dir.path().join("eu-3.key"), dir.path().join("eu-1.key")).unwrap();
        assert!(text(dir.path(), "eu-1").contains("eu-1.key: does not belong to eu-1.pem"));
        fs::write(dir.path().join("eu-1.key"), "x").unwrap();
        assert!(text(dir.path(), "eu-1").contains("eu-1.key: "));
        let other = certificates("eu-1");
        fs::copy(dir.path().join("ca.pem"), other.path().join("ca.pem")).unwrap();
        assert!(text(other.path(), "eu-1").contains("was not issued by the authority in ca.pem"));
    }
}
