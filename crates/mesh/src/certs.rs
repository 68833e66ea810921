//! Certificates of a cluster: one certificate authority, and one certificate per node.
//!
//! A node's certificate contains its name as the URI `hongyan://node/NAME` in the subject alternative names
//! (RFC 5280, 4.2.1.6). DNS names are not suitable: names of nodes can contain `_` and `.`, and the owner of
//! a DNS name could get a certificate for it elsewhere. Host names and IP addresses are optional and only for
//! other tools; links ignore them.
//!
//! The files are `ca.pem`, `ca.key`, `NODE.pem` and `NODE.key`. Private keys have mode 0600. Files are
//! written atomically. `ca.key` is needed only to issue certificates. Do not copy it to the nodes.

use hongyan_core::time::DAY;
use hongyan_support::names::is_name;
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer,
    KeyPair, KeyUsagePurpose, SanType, SignatureAlgorithm, date_time_ymd,
};
use rustls::pki_types::CertificateDer;
use std::{
    fs::{self, DirBuilder, File, OpenOptions},
    io::{self, Write as _},
    net::IpAddr,
    os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _},
    path::{Path, PathBuf},
    time::{Duration, SystemTime, UNIX_EPOCH},
};

/// Default lifetime of an authority in days: ten years.
pub const CA_DAYS: u32 = 3_650;
/// Default lifetime of a node's certificate in days: two years.
pub const NODE_DAYS: u32 = 730;
/// The URI of a node is this prefix and its name.
const URI_PREFIX: &str = "hongyan://node/";
/// Certificates are valid from an hour before they were issued, because the clocks of nodes differ.
const BACKDATED: Duration = Duration::from_secs(3_600);

/// Why no certificate was created. The private key may already have been written, but not the certificate.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CertsError {
    /// A file or directory cannot be read or written.
    #[error("{}: {cause}", path.display())]
    Io {
        /// The file or directory.
        path: PathBuf,
        /// The error of the operating system.
        cause: io::Error,
    },
    /// The file exists.
    #[error("{} already exists{}", path.display(), if *authority {
        ". It is not replaced, because nodes may trust it. Use another directory (--dir), or \
         delete it if no node uses it"
    } else {
        "; use --replace to replace it"
    })]
    Exists {
        /// The file.
        path: PathBuf,
        /// Whether it belongs to the authority.
        authority: bool,
    },
    /// The directory contains no authority.
    #[error(
        "{} is missing in {}. If you keep it elsewhere, put it back. Otherwise, create the certificate authority \
         first: hongyan certs init",
        missing,
        dir.display()
    )]
    NoAuthority {
        /// The directory.
        dir: PathBuf,
        /// The missing file.
        missing: &'static str,
    },
    /// The files of the authority cannot be used.
    #[error("ca.pem and ca.key in {} cannot be used to issue certificates: {reason}", dir.display())]
    BadAuthority {
        /// The directory.
        dir: PathBuf,
        /// The problem.
        reason: String,
    },
    /// The name cannot be used for a node.
    #[error(
        "{0:?} is not a valid node name. Use 1 to 64 letters, digits, -, _ or . (ca is reserved for the authority)"
    )]
    BadName(String),
    /// The host is neither a host name nor an IP address.
    #[error("{0:?} is neither a host name nor an IP address")]
    BadHost(String),
    /// The lifetime is out of range.
    #[error("the lifetime of {0} days is out of range; use 1 to 36500")]
    BadDays(u32),
    /// The certificate could not be generated.
    #[error("the certificate could not be generated: {0}")]
    Generate(#[from] rcgen::Error),
}

/// A certificate and its private key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CertificateFiles {
    /// The certificate, in PEM format.
    pub certificate: PathBuf,
    /// The private key, in PEM format.
    pub key: PathBuf,
}

impl CertificateFiles {
    fn new(dir: &Path, name: &str) -> Self {
        Self { certificate: dir.join(format!("{name}.pem")), key: dir.join(format!("{name}.key")) }
    }

    fn existing(&self) -> Option<PathBuf> {
        [&self.certificate, &self.key].into_iter().find(|path| path.exists()).cloned()
    }
}

/// The signature algorithm of the keys that nodes generate. It must never change: a joining node sends its
/// public key without naming the algorithm.
pub(crate) static ALGORITHM: &SignatureAlgorithm = &rcgen::PKCS_ECDSA_P256_SHA256;

pub(crate) fn new_key() -> Result<KeyPair, rcgen::Error> {
    KeyPair::generate_for(ALGORITHM)
}

/// Creates the certificate authority of a new cluster. Creates `dir` if it does not exist.
///
/// * `days`: lifetime, 1 to 36,500.
///
/// # Errors
/// If there is an authority already, or a file cannot be written.
pub fn init(dir: &Path, days: u32) -> Result<CertificateFiles, CertsError> {
    let files = CertificateFiles::new(dir, "ca");
    if let Some(path) = files.existing() {
        return Err(CertsError::Exists { path, authority: true });
    }
    let key = new_key()?;
    let certificate = with_validity(authority(), days)?.self_signed(&key)?;
    DirBuilder::new().recursive(true).mode(0o700).create(dir).map_err(io_error(dir))?;
    write(&files.key, &key.serialize_pem(), KEY_MODE, IfExists::Fail)?;
    write(&files.certificate, &certificate.pem(), CERTIFICATE_MODE, IfExists::Fail)?;
    Ok(files)
}

/// Options for the certificate of a node.
#[derive(Clone, Debug)]
pub struct Issue<'a> {
    /// Name of the node.
    pub node: &'a str,
    /// Host names and IP addresses of the node. Only other tools use them.
    pub hosts: &'a [String],
    /// Lifetime in days, 1 to 36,500.
    pub days: u32,
    /// Whether to replace an existing certificate.
    pub replace: bool,
}

/// Issues the certificate of a node with the authority in `dir`, and writes it to the same directory.
///
/// # Errors
/// If there is no authority, an option is invalid, or the certificate exists and is not to be replaced.
pub fn issue(dir: &Path, options: &Issue<'_>) -> Result<CertificateFiles, CertsError> {
    let Issue { node, hosts, days, replace } = *options;
    check_name(node)?;
    let mut params = node_params(node, days)?;
    for host in hosts {
        params.subject_alt_names.push(host_name(host)?);
    }

    let ca = CertificateFiles::new(dir, "ca");
    let read_ca_file = |path: &Path, missing| match fs::read_to_string(path) {
        Err(e) if e.kind() == io::ErrorKind::NotFound => {
            Err(CertsError::NoAuthority { dir: dir.to_owned(), missing })
        }
        read => read.map_err(io_error(path)),
    };
    let bad = |reason: String| CertsError::BadAuthority { dir: dir.to_owned(), reason };
    let ca_certificate = read_ca_file(&ca.certificate, "ca.pem")?;
    let ca_key_pem = read_ca_file(&ca.key, "ca.key")?;
    let ca_key = KeyPair::from_pem(&ca_key_pem).map_err(|e| bad(format!("ca.key: {e}")))?;

    let files = CertificateFiles::new(dir, node);
    if !replace && let Some(path) = files.existing() {
        return Err(CertsError::Exists { path, authority: false });
    }
    let key = new_key()?;
    let certificate = params.signed_by(&key, &Issuer::new(authority(), ca_key))?;
    // Detects that ca.key does not belong to ca.pem. Nodes would reject such a certificate.
    super::verification::verify_certificate(ca_certificate.as_bytes(), certificate.der()).map_err(bad)?;

    let if_exists = if replace { IfExists::Replace } else { IfExists::Fail };
    write(&files.key, &key.serialize_pem(), KEY_MODE, if_exists)?;
    write(&files.certificate, &certificate.pem(), CERTIFICATE_MODE, if_exists)?;
    Ok(files)
}

/// Checks that a name can be that of a node.
pub fn check_name(node: &str) -> Result<(), CertsError> {
    if !is_name(node) || node.eq_ignore_ascii_case("ca") {
        return Err(CertsError::BadName(node.to_owned()));
    }
    Ok(())
}

/// Parameters of a node's certificate.
pub(crate) fn node_params(node: &str, days: u32) -> Result<CertificateParams, CertsError> {
    let mut params = with_validity(CertificateParams::default(), days)?;
    params.distinguished_name = common_name(node);
    params.subject_alt_names = vec![SanType::URI(format!("{URI_PREFIX}{node}").try_into()?)];
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages =
        vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
    params.use_authority_key_identifier_extension = true;
    Ok(params)
}

/// The name of the node in a certificate. `None` if it contains none or several.
#[must_use]
pub fn node_of(certificate: &CertificateDer<'_>) -> Option<String> {
    let parsed = webpki::EndEntityCert::try_from(certificate).ok()?;
    let mut names = parsed.valid_uri_names().filter_map(|uri| uri.strip_prefix(URI_PREFIX));
    let name = names.next().filter(|name| is_name(name))?.to_owned();
    names.next().is_none().then_some(name)
}

/// Parameters of the authority, without lifetime. Its common name is the issuer in all certificates.
pub(crate) fn authority() -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name = common_name("Hongyan cluster");
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    params
}

fn common_name(name: &str) -> DistinguishedName {
    let mut distinguished = DistinguishedName::new();
    distinguished.push(DnType::CommonName, name);
    distinguished
}

pub(crate) fn with_validity(
    mut params: CertificateParams,
    days: u32,
) -> Result<CertificateParams, CertsError> {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    if !(1..=36_500).contains(&days) {
        return Err(CertsError::BadDays(days));
    }
    params.not_before = date_time_ymd(1970, 1, 1) + now.saturating_sub(BACKDATED);
    params.not_after = date_time_ymd(1970, 1, 1) + (now + DAY * days);
    Ok(params)
}

fn host_name(host: &str) -> Result<SanType, CertsError> {
    if let Ok(address) = host.parse::<IpAddr>() {
        return Ok(SanType::IpAddress(address));
    }
    let bad = || CertsError::BadHost(host.to_owned());
    rustls::pki_types::DnsName::try_from(host).map_err(|_| bad())?;
    Ok(SanType::DnsName(host.to_owned().try_into().map_err(|_| bad())?))
}

fn io_error(path: &Path) -> impl FnOnce(io::Error) -> CertsError {
    let path = path.to_owned();
    move |cause| CertsError::Io { path, cause }
}

/// Permissions of a file with a private key.
const KEY_MODE: u32 = 0o600;
/// Permissions of a file with a certificate.
const CERTIFICATE_MODE: u32 = 0o644;

/// What [`write()`] does with an existing file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum IfExists {
    Replace,
    Fail,
}

/// Writes a file atomically.
fn write(path: &Path, text: &str, mode: u32, if_exists: IfExists) -> Result<(), CertsError> {
    let mut temporary = path.as_os_str().to_owned();
    temporary.push(".new");
    let temporary = PathBuf::from(temporary);
    let write_all = || {
        let _ = fs::remove_file(&temporary); // may exist after a crash
        let mut file = OpenOptions::new().write(true).create_new(true).mode(mode).open(&temporary)?;
        file.write_all(text.as_bytes())?;
        file.sync_all()?;
        if if_exists == IfExists::Replace {
            fs::rename(&temporary, path)?;
        } else {
            // Unlike `rename`, `hard_link` fails if the file exists.
            fs::hard_link(&temporary, path)?;
            fs::remove_file(&temporary)?;
        }
        File::open(path.parent().unwrap_or(Path::new(".")))?.sync_all()
    };
    write_all().map_err(io_error(path))
}

/// When the first certificate of a chain expires, in seconds since 1970. 0 if it cannot be read.
#[must_use]
pub fn expires(chain: &[rustls::pki_types::CertificateDer<'_>]) -> usize {
    let not_after = |certificate: &rustls::pki_types::CertificateDer<'_>| {
        let (_, parsed) = x509_parser::parse_x509_certificate(certificate).ok()?;
        usize::try_from(parsed.validity().not_after.timestamp()).ok()
    };
    chain.iter().filter_map(not_after).min().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use rustls::pki_types::pem::PemObject as _;
    use std::os::unix::fs::PermissionsExt as _;

    fn issue_as(dir: &Path, node: &str) -> Result<CertificateFiles, CertsError> {
        issue(dir, &Issue { node, hosts: &[], days: NODE_DAYS, replace: false })
    }

    #[test]
    fn an_authority_is_created_once_and_issues_certificates_with_the_name_of_the_node() {
        let home = tempfile::tempdir().unwrap();
        let dir = home.path().join("certs");
        let ca = init(&dir, CA_DAYS).unwrap();
        let again = init(&dir, CA_DAYS).unwrap_err().to_string();
        assert!(again.contains("ca.pem already exists. It is not replaced"), "{again}");
        let hosts = ["eu.example.com".to_owned(), "192.0.2.1".to_owned(), "::1".to_owned()];
        let files = issue(&dir, &Issue { node: "eu_1.a", hosts: &hosts, days: 1, replace: false }).unwrap();
        let certificate = CertificateDer::from_pem_file(&files.certificate).unwrap();
        assert_eq!(node_of(&certificate).as_deref(), Some("eu_1.a"));
        let parsed = webpki::EndEntityCert::try_from(&certificate).unwrap();
        assert_eq!(parsed.valid_dns_names().collect::<Vec<_>>(), ["eu.example.com"]);
        for key in [&ca.key, &files.key] {
            assert_eq!(fs::metadata(key).unwrap().permissions().mode() & 0o777, 0o600);
        }
        let left: Vec<_> = fs::read_dir(&dir).unwrap().map(|entry| entry.unwrap().file_name()).collect();
        assert_eq!(left.len(), 4, "{left:?}");
    }

    #[test]
    fn errors_name_the_problem_and_leave_existing_files_unchanged() {
        let dir = tempfile::tempdir().unwrap();
        let text = |error: Result<CertificateFiles, CertsError>| error.unwrap_err().to_string();
        let missing = text(issue_as(dir.path(), "eu-1"));
        assert!(missing.contains("ca.pem is missing"), "{missing}");
        assert!(missing.contains("create the certificate authority first: hongyan certs init"), "{missing}");
        init(dir.path(), CA_DAYS).unwrap();
        for name in ["", "a b", "../x", "ca", "CA", &"x".repeat(65)] {
            assert!(text(issue_as(dir.path(), name)).contains("is not a valid node name"), "{name}");
        }
        let hosts = ["not a host".to_owned()];
        let options = Issue { node: "eu-1", hosts: &hosts, days: 1, replace: false };
        assert!(text(issue(dir.path(), &options)).contains("neither a host name"));
        for days in [0, 36_501] {
            assert!(text(issue(dir.path(), &Issue { hosts: &[], days, ..options })).contains("days"));
        }
        assert!(!dir.path().join("eu-1.key").exists());
        let first = issue_as(dir.path(), "eu-1").unwrap();
        let before = fs::read(&first.certificate).unwrap();
        assert!(text(issue_as(dir.path(), "eu-1")).contains("eu-1.pem already exists; use --replace"));
        assert_eq!(fs::read(&first.certificate).unwrap(), before);
        issue(dir.path(), &Issue { node: "eu-1", hosts: &[], days: 1, replace: true }).unwrap();
        assert_ne!(fs::read(&first.certificate).unwrap(), before);
    }

    #[test]
    fn a_key_of_another_authority_is_rejected() {
        let [one, other] = [(); 2].map(|()| tempfile::tempdir().unwrap());
        init(one.path(), CA_DAYS).unwrap();
        init(other.path(), CA_DAYS).unwrap();
        fs::copy(other.path().join("ca.key"), one.path().join("ca.key")).unwrap();
        let error = issue_as(one.path(), "eu-1").unwrap_err();
        assert!(matches!(error, CertsError::BadAuthority { .. }), "{error}");
        fs::write(one.path().join("ca.key"), "no key").unwrap();
        assert!(matches!(issue_as(one.path(), "eu-1"), Err(CertsError::BadAuthority { .. })));
        assert!(!one.path().join("eu-1.key").exists());
    }

    #[test]
    fn a_certificate_has_to_contain_the_name_of_exactly_one_node() {
        let key = new_key().unwrap();
        let node = |uris: &[&str]| {
            let mut params = CertificateParams::default();
            params.subject_alt_names =
                uris.iter().map(|uri| SanType::URI((*uri).try_into().unwrap())).collect();
            node_of(params.self_signed(&key).unwrap().der())
        };
        assert_eq!(node(&["https://example.com/", "hongyan://node/a"]).as_deref(), Some("a"));
        assert_eq!(node(&["hongyan://node/a", "hongyan://node/b"]), None);
        assert_eq!(node(&["hongyan://node/a b"]), None);
        assert_eq!(node(&["hongyan://other/a"]), None);
        assert_eq!(node_of(&CertificateDer::from(vec![1, 2, 3])), None);
    }
}
