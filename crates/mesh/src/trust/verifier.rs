//! Verifies certificates in a cluster that issues them itself.
//!
//! The *authority* is the cluster's own certificate authority, whose key one node holds. That node also
//! issues invitations. A *ticket* is the signed part of an invitation, which a new node shows in a
//! self-signed certificate.
//!
//! Passing this check does not yet allow a link. The keys of removed nodes stay in the roster and are
//! accepted here, so that these nodes can be told of their removal. `check_roster` in `exclusion.rs` refuses
//! them later in the handshake.

use super::{Ticket, Trust, public_key};
use crate::{
    certs,
    verification::{self, signature_methods},
};
use rustls::{
    CertificateError, DigitallySignedStruct, DistinguishedName, Error, SignatureScheme,
    client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
    pki_types::{CertificateDer, ServerName, UnixTime},
    server::danger::{ClientCertVerified, ClientCertVerifier},
};
use sha2::{Digest as _, Sha256};
use std::sync::Arc;

#[derive(Debug)]
pub(crate) enum Verifier {
    /// A member accepts the keys in its roster, certificates of the current authority, and the tickets that
    /// it has issued. A key in the roster needs no valid certificate, so that a node that was away can link
    /// and renew it.
    Member(Arc<Trust>),
    /// A new node accepts only the key with this hash: that of the node that has issued its invitation.
    Guest([u8; 32]),
}

impl Verifier {
    /// Whether to accept a certificate.
    fn accepts(&self, certificate: &CertificateDer<'_>) -> bool {
        let Some(key) = public_key(certificate) else { return false };
        let trust = match self {
            Self::Member(trust) => trust,
            Self::Guest(issuer) => return Sha256::digest(key)[..] == *issuer,
        };
        if let Some(ticket) = Ticket::of(certificate) {
            // The certificate is self-signed, so it must not also claim the name of a node.
            return certs::node_of(certificate).is_none() && trust.has_issued(&ticket);
        }

        let roster = trust.roster();
        let Some(node) = certs::node_of(certificate) else { return false };
        if let Some(entry) = roster.admitted(&node) {
            return entry.key == key;
        }

        // The node may have joined so recently that this roster lacks it.
        let Some(authority) = &roster.authority else { return false };
        verification::verify_certificate(authority.certificate.as_bytes(), certificate).is_ok()
    }

    fn verify(&self, certificate: &CertificateDer<'_>) -> Result<(), Error> {
        if self.accepts(certificate) { Ok(()) } else { Err(CertificateError::UnknownIssuer.into()) }
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        _intermediates: &[CertificateDer<'_>],
        _name: &ServerName<'_>,
        _ocsp: &[u8],
        _now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        self.verify(certificate).map(|()| ServerCertVerified::assertion())
    }

    signature_methods!();
}

impl ClientCertVerifier for Verifier {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        certificate: &CertificateDer<'_>,
        _intermediates: &[CertificateDer<'_>],
        _now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        self.verify(certificate).map(|()| ClientCertVerified::assertion())
    }

    signature_methods!();
}

#[cfg(test)]
mod tests {
    use super::*;
    use rcgen::{CertificateParams, SanType};
    use std::time::Duration;

    #[test]
    fn a_ticket_is_no_certificate_of_a_node_and_ends_with_its_authority() {
        let directory = tempfile::tempdir().unwrap();
        Trust::found(directory.path(), "eu", "eu:1").unwrap();
        let trust = Trust::load(directory.path(), "eu").unwrap();
        let accepts = |uris: &[&str]| {
            let mut params = CertificateParams::default();
            params.subject_alt_names =
                uris.iter().map(|uri| SanType::URI((*uri).try_into().unwrap())).collect();
            let certificate = params.self_signed(&crate::certs::new_key().unwrap()).unwrap();
            Verifier::Member(trust.clone()).verify(certificate.der()).is_ok()
        };
        let ticket = trust.invite("us", "eu:1", Duration::from_secs(60)).unwrap().ticket.uri();
        assert!(accepts(&[&ticket]));
        assert!(!accepts(&[&ticket, "hongyan://node/us"]));
        assert!(!accepts(&["hongyan://node/us"]));
        assert!(!accepts(&["hongyan://node/eu"]));
        assert!(!accepts(&[]));
        assert!(trust.replace_authority(&["eu".into()]).unwrap());
        assert!(!accepts(&[&ticket]));
    }
}
