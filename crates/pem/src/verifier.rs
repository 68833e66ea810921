//! Verifies the certificate of a server like libpq and curl.
//!
//! The usual recipes for `openssl` create certificates that the rules of the web refuse: self-signed ones
//! that are marked as authorities, ones of X.509 version 1, and ones that have the host only in their common
//! name. They are accepted from the certificates that a caller passes as `own`, but not from those in
//! `system`. The HTTP client passes all that it trusts as `own`, also those of the system.

use rustls::{
    CertificateError, DigitallySignedStruct, Error, RootCertStore, SignatureScheme,
    client::{
        danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
        verify_server_cert_signed_by_trust_anchor, verify_server_name,
    },
    crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature_with_raw_key},
    pki_types::{CertificateDer, ServerName, SignatureVerificationAlgorithm, UnixTime},
    server::ParsedCertificate,
};
use x509_parser::{certificate::X509Certificate, extensions::GeneralName, x509::X509Version};

/// What has to be right in a certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verification {
    /// Any certificate is accepted.
    Nothing,
    /// A trusted authority has issued it.
    Issuer,
    /// Like `Issuer`, and it has the name of the host. If the operator has configured certificates, the
    /// common name counts too.
    IssuerAndName,
    /// Like `IssuerAndName`, but the common name counts only if the operator has configured this very
    /// certificate or, for version 1, its issuer. The reason is that the name constraints of an authority do
    /// not cover the common name.
    Web,
}

/// Verifies the certificates of servers. It also accepts self-signed ones and those of X.509 version 1, if
/// the operator trusts them.
#[derive(Debug)]
pub struct Verifier {
    verification: Verification,
    /// The certificates that the operator has configured.
    own: Vec<CertificateDer<'static>>,
    roots: RootCertStore,
    algorithms: WebPkiSupportedAlgorithms,
}

impl Verifier {
    /// * `own`: the certificates that the operator has configured.
    /// * `system`: further authorities, to which only the rules of the web apply.
    #[must_use]
    pub fn new(
        verification: Verification,
        own: Vec<CertificateDer<'static>>,
        system: Vec<CertificateDer<'static>>,
        algorithms: WebPkiSupportedAlgorithms,
    ) -> Self {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(own.iter().cloned().chain(system));
        Self { verification, own, roots, algorithms }
    }

    /// Whether the operator has configured this very certificate or, for version 1, its issuer.
    fn is_trusted_directly(&self, der: &CertificateDer<'_>, certificate: &X509Certificate<'_>) -> bool {
        let has_signed = |issuer: X509Certificate<'_>| {
            let signed = certificate.tbs_certificate.as_ref();
            let signature = &certificate.signature_value.data;
            issuer.subject().as_raw() == certificate.issuer().as_raw()
                && (issuer.is_ca() || issuer.version() == X509Version::V1)
                && issuer.validity().is_valid()
                && is_signed_by(self.algorithms.all, &issuer, signed, signature)
        };

        if self.own.iter().any(|own| own[..] == der[..]) {
            return true;
        }
        certificate.version() == X509Version::V1
            && self.own.iter().filter_map(|own| parse(own).ok()).any(has_signed)
    }

    /// Verifies by the rules of the web that a trusted authority has issued the certificate.
    fn verify_issuer(
        &self,
        der: &CertificateDer<'_>,
        certificate: &X509Certificate<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<(), Error> {
        let web_certificate =
            ParsedCertificate::try_from(der).map_err(|_| CertificateError::UnknownIssuer)?;
        let algorithms = self.algorithms.all;
        let verified = verify_server_cert_signed_by_trust_anchor(
            &web_certificate,
            &self.roots,
            intermediates,
            now,
            algorithms,
        );

        let is_self_signed = certificate.subject().as_raw() == certificate.issuer().as_raw();
        verified.map_err(|error| if is_self_signed { CertificateError::UnknownIssuer.into() } else { error })
    }
}

fn parse<'a>(der: &'a CertificateDer<'_>) -> Result<X509Certificate<'a>, Error> {
    let (_, certificate) =
        x509_parser::parse_x509_certificate(der).map_err(|_| CertificateError::BadEncoding)?;
    Ok(certificate)
}

fn is_signed_by(
    algorithms: &[&dyn SignatureVerificationAlgorithm],
    signer: &X509Certificate<'_>,
    message: &[u8],
    signature: &[u8],
) -> bool {
    let key = &signer.public_key().subject_public_key.data;
    algorithms.iter().any(|algorithm| algorithm.verify_signature(key, message, signature).is_ok())
}

/// The rule of libpq: the common name counts if there is no alternative name of the host's kind, and an IP
/// address can be written as a name.
fn matches_host_like_libpq(certificate: &X509Certificate<'_>, host: &ServerName<'_>) -> bool {
    let text = host.to_str();
    let is_address = matches!(host, ServerName::IpAddress(_));
    let matches = |name: &str| match name.strip_prefix("*.") {
        Some(domain) => {
            !is_address && text.split_once('.').is_some_and(|(_, rest)| rest.eq_ignore_ascii_case(domain))
        }
        None => name.eq_ignore_ascii_case(&text),
    };

    let Ok(alternatives) = certificate.subject_alternative_name() else { return false };
    let mut has_alternative = false;
    for name in alternatives.iter().flat_map(|extension| &extension.value.general_names) {
        match name {
            GeneralName::DNSName(name) if matches(name) => return true,
            GeneralName::DNSName(_) => has_alternative |= !is_address,
            GeneralName::IPAddress(_) => has_alternative |= is_address,
            _ => {}
        }
    }

    let common = certificate.subject().iter_common_name().next();
    !has_alternative && common.is_some_and(|name| name.as_str().is_ok_and(matches))
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        der: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        host: &ServerName<'_>,
        _ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if self.verification == Verification::Nothing {
            return Ok(ServerCertVerified::assertion());
        }

        let certificate = parse(der)?;
        let is_trusted_directly = self.is_trusted_directly(der, &certificate);
        if !is_trusted_directly {
            self.verify_issuer(der, &certificate, intermediates, now)?;
        } else if !certificate.validity().is_valid() {
            return Err(CertificateError::Expired.into());
        }

        // A name that the rule of libpq does not accept has to pass the rules of the web.
        let is_name_accepted = match self.verification {
            Verification::Nothing | Verification::Issuer => true,
            Verification::IssuerAndName => {
                !self.own.is_empty() && matches_host_like_libpq(&certificate, host)
            }
            Verification::Web => is_trusted_directly && matches_host_like_libpq(&certificate, host),
        };
        if !is_name_accepted {
            let web_certificate =
                ParsedCertificate::try_from(der).map_err(|_| CertificateError::NotValidForName)?;
            verify_server_name(&web_certificate, host)?;
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        der: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let certificate = parse(der)?;
        if certificate.version() != X509Version::V1 {
            return verify_tls12_signature(message, der, signed, &self.algorithms);
        }
        let mut offered = self.algorithms.mapping.iter().filter(|(scheme, _)| *scheme == signed.scheme);
        if offered.any(|(_, algorithms)| is_signed_by(algorithms, &certificate, message, signed.signature()))
        {
            return Ok(HandshakeSignatureValid::assertion());
        }
        Err(CertificateError::BadSignature.into())
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        der: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let certificate = parse(der)?;
        verify_tls13_signature_with_raw_key(
            message,
            &certificate.public_key().raw.into(),
            signed,
            &self.algorithms,
        )
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
