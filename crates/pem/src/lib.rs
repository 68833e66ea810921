//! Reads certificates and private keys in PEM or DER, and other text files. [`Verifier`] accepts the
//! certificates that people create for their own servers.
//!
//! Invariants: a damaged block is an error and is never skipped. Errors contain neither the path nor the
//! content of a file.

mod text;
mod verifier;

pub use text::{describe_io, read_text};
pub use verifier::{Verification, Verifier};

use rustls::pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject};
use std::{io, path::Path};
use x509_parser::asn1_rs::{Any, FromDer as _};

/// Why a file cannot be used. Callers add the configuration key and the path.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The file cannot be opened or read.
    #[error("cannot be read: {}", describe_io(.0))]
    Io(io::Error),
    /// The file has another encoding.
    #[error("line {0} is not UTF-8. Save the file with the encoding UTF-8")]
    Encoding(usize),
    /// The file contains at most white space.
    #[error("the file is empty")]
    Empty,
    /// A PEM block is incomplete, has invalid characters, or has an unknown label.
    #[error(
        "a PEM block is cut off or damaged, or its kind is not supported. -----BEGIN and -----END have to \
         be on lines of their own, without indentation"
    )]
    Damaged,
    /// The key needs a password.
    #[error("the private key is encrypted. Remove its password: openssl pkey -in FILE -out NEW-FILE")]
    Encrypted,
    /// The file contains more than one private key.
    #[error("the file contains several private keys. Keep only one")]
    SeveralKeys,
    /// The file contains something else.
    #[error("the file contains no {wanted}, but {found}")]
    Missing {
        /// What the file should contain.
        wanted: &'static str,
        /// What it contains.
        found: &'static str,
    },
}

/// Reads all certificates of a file, in their order. There is at least one.
pub fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, Error> {
    parse_certificates(&std::fs::read(path).map_err(Error::Io)?)
}

/// Reads the only private key of a file, which can also contain certificates.
pub fn private_key(path: &Path) -> Result<PrivateKeyDer<'static>, Error> {
    parse_private_key(&std::fs::read(path).map_err(Error::Io)?)
}

/// Like [`certificates`], for the content of a file.
pub fn parse_certificates(bytes: &[u8]) -> Result<Vec<CertificateDer<'static>>, Error> {
    if is_whole(bytes) && x509_parser::parse_x509_certificate(bytes).is_ok() {
        return Ok(vec![bytes.to_vec().into()]);
    }

    let certificates = blocks::<CertificateDer<'static>>(bytes, "CERTIFICATE")?;
    if certificates.is_empty() {
        return Err(Error::Missing { wanted: "certificate", found: describe(bytes) });
    }
    if !certificates.iter().all(|certificate| is_whole(certificate)) {
        return Err(Error::Damaged);
    }
    Ok(certificates)
}

/// Like [`private_key`], for the content of a file.
pub fn parse_private_key(bytes: &[u8]) -> Result<PrivateKeyDer<'static>, Error> {
    if is_whole(bytes)
        && !is_pkcs12(bytes)
        && let Ok(key) = PrivateKeyDer::try_from(bytes)
    {
        return Ok(key.clone_key());
    }

    match &blocks::<PrivateKeyDer<'static>>(bytes, "PRIVATE KEY")?[..] {
        [] => Err(Error::Missing { wanted: "private key", found: describe(bytes) }),
        [key] if !is_whole(key.secret_der()) => Err(Error::Damaged),
        // The content decides the format, because people edit the label to satisfy other programs.
        [key] => PrivateKeyDer::try_from(key.secret_der().to_vec()).map_err(|_| Error::Damaged),
        _ => Err(Error::SeveralKeys),
    }
}

/// The text of a PEM file. What is between its blocks can have any encoding.
fn pem_text(bytes: &[u8]) -> String {
    // Files that were joined can have several byte order marks, parts in UTF-16, and no line end between them.
    // Without these bytes, which UTF-8 text never has, ASCII in UTF-16 is ASCII.
    let bytes: Vec<_> = bytes.iter().copied().filter(|byte| !matches!(byte, 0 | 0xfe | 0xff)).collect();
    let text = String::from_utf8_lossy(&bytes).replace('\u{feff}', "");
    text.replace('\u{a0}', " ").replace("----------BEGIN ", "-----\n-----BEGIN ")
}

/// The PEM blocks whose label ends with `label`.
fn blocks<T: PemObject>(bytes: &[u8], label: &str) -> Result<Vec<T>, Error> {
    let text = pem_text(bytes);
    if text.trim().is_empty() {
        return Err(Error::Empty);
    }

    // The parser skips a block whose first line it does not recognise. Its markers have kept their words or
    // their dashes.
    let lines = text.split(['\r', '\n']).filter(|line| line.contains(label) && !line.contains("REQUEST"));
    let words = lines.flat_map(|line| line.split(|c: char| !c.is_ascii_alphabetic()));
    let by_words = words.filter(|word| matches!(*word, "BEGIN" | "END")).count();
    let markers = by_words.max(text.matches(&format!("{label}-----")).count());
    match T::pem_slice_iter(text.as_bytes()).collect::<Result<Vec<_>, _>>() {
        Ok(blocks) if markers == 2 * blocks.len() => Ok(blocks),
        _ if text.contains("ENCRYPTED") => Err(Error::Encrypted),
        _ => Err(Error::Damaged),
    }
}

/// Whether the bytes are exactly one value in DER. Its declared length reveals a lost or repeated line.
fn is_whole(der: &[u8]) -> bool {
    Any::from_der(der).is_ok_and(|(rest, _)| rest.is_empty())
}

/// PKCS #12 begins like a key in PKCS #8, but with the version 3.
const fn is_pkcs12(der: &[u8]) -> bool {
    matches!(der, [0x30, 0x82, _, _, 0x02, 0x01, 0x03, ..])
}

/// What a file contains, for an error that begins with "the file contains no …, but".
fn describe(bytes: &[u8]) -> &'static str {
    let text = pem_text(bytes);
    let mut labels = text.split("-----BEGIN ").skip(1).filter_map(|rest| rest.split("-----").next());
    let label = match labels.find(|label| !label.ends_with("PARAMETERS")) {
        Some(label) => label,
        None if is_pkcs12(bytes) => "PKCS12",
        None if x509_parser::parse_x509_certificate(bytes).is_ok() => "CERTIFICATE",
        None if PrivateKeyDer::try_from(bytes).is_ok() => "PRIVATE KEY",
        None => return "other data. PEM files have a line that begins with -----BEGIN",
    };
    match label {
        "PKCS12" => "a PKCS #12 archive. Convert it: openssl pkcs12 -nodes -in FILE -out NEW-FILE",
        "PKCS7" => "a PKCS #7 bundle. Convert it: openssl pkcs7 -print_certs -in FILE -out NEW-FILE",
        _ if label.ends_with("CERTIFICATE") => "a certificate. Are the files swapped?",
        _ if label.ends_with("PRIVATE KEY") => "a private key. Are the files swapped?",
        _ if label.ends_with("PUBLIC KEY") => "a public key",
        _ if label.ends_with("REQUEST") => {
            "a request for a certificate. Use the file that the authority has issued"
        }
        _ => "other data",
    }
}
