//! Verifies a certificate against the certificates of authorities.

use rustls::{
    CertificateError, Error, RootCertStore,
    crypto::{CryptoProvider, WebPkiSupportedAlgorithms},
    pki_types::{CertificateDer, UnixTime},
    server::{WebPkiClientVerifier, danger::ClientCertVerifier},
};
use std::sync::Arc;

/// Checks that nodes with this `ca.pem` accept a certificate.
pub(super) fn verify_certificate(ca: &[u8], certificate: &CertificateDer<'_>) -> Result<(), String> {
    let verifier = client_verifier(&roots(ca)?)?;
    verifier.verify_client_cert(certificate, &[], UnixTime::now()).map_err(|e| describe(&e))?;
    Ok(())
}

/// Describes the error in terms of the files.
pub(super) fn describe(error: &Error) -> String {
    match error {
        Error::InvalidCertificate(CertificateError::UnknownIssuer | CertificateError::BadSignature) => {
            "it was not issued by the authority in ca.pem".into()
        }
        other => other.to_string(),
    }
}

pub(super) fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::aws_lc_rs::default_provider())
}

pub(super) fn algorithms() -> WebPkiSupportedAlgorithms {
    provider().signature_verification_algorithms
}

/// The methods with which a verifier of rustls checks the signatures of a handshake. The types that they name
/// must be in scope.
macro_rules! signature_methods {
    () => {
        fn verify_tls12_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signed: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            let algorithms = $crate::verification::algorithms();
            rustls::crypto::verify_tls12_signature(message, certificate, signed, &algorithms)
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signed: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            let algorithms = $crate::verification::algorithms();
            rustls::crypto::verify_tls13_signature(message, certificate, signed, &algorithms)
        }

        fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
            $crate::verification::algorithms().supported_schemes()
        }
    };
}
pub(super) use signature_methods;

pub(super) fn client_verifier(roots: &Arc<RootCertStore>) -> Result<Arc<dyn ClientCertVerifier>, String> {
    WebPkiClientVerifier::builder_with_provider(roots.clone(), provider()).build().map_err(|e| e.to_string())
}

pub(super) fn chain(pem: &[u8]) -> Result<Vec<CertificateDer<'static>>, String> {
    hongyan_pem::parse_certificates(pem).map_err(|e| e.to_string())
}

pub(super) fn roots(pem: &[u8]) -> Result<Arc<RootCertStore>, String> {
    let mut roots = RootCertStore::empty();
    for certificate in chain(pem)? {
        roots.add(certificate).map_err(|e| e.to_string())?;
    }
    Ok(Arc::new(roots))
}
