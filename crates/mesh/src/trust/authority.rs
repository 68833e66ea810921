//! The certificate authority of a cluster that issues its certificates itself. One node, the *holder*, has
//! its key.
//!
//! To add a node, the holder creates an invitation with a signed *ticket* ([`Trust::invite`]). The new node
//! shows the ticket, and the holder records its key and issues its certificate ([`Trust::admit`]).

use super::{Admitted, Authority, Invitation, Result, Roster, Ticket, Trust, damaged, read, refused, write};
use crate::{certs, verification};
use hongyan_support::data_directory::ClusterDirectory;
use rcgen::{CertificateParams, Issuer, KeyPair, PublicKeyData, SanType, SignatureAlgorithm};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, UnixTime};
use sha2::{Digest as _, Sha256};
use std::{os::unix::fs::MetadataExt as _, path::Path, time::Duration};

const KEY: &str = ClusterDirectory::AUTHORITY_KEY;
/// The directory with a secret for the latest invitation of each name.
const INVITATIONS: &str = ClusterDirectory::INVITATIONS;
/// Lifetime of a node's certificate. It is renewed after two thirds.
const NODE_DAYS: u32 = 360;
/// A certificate is renewed when it has less than this time left.
const RENEWAL_SECONDS: u64 = NODE_DAYS as u64 / 3 * 86_400;

/// The key in a certificate, as in [`Admitted::key`].
pub(crate) fn public_key(certificate: &CertificateDer<'_>) -> Option<String> {
    let (_, parsed) = x509_parser::parse_x509_certificate(certificate).ok()?;
    Some(hex::encode(&parsed.public_key().subject_public_key.data))
}

fn parse_certificate(pem: &str) -> Option<CertificateDer<'static>> {
    hongyan_pem::parse_certificates(pem.as_bytes()).ok()?.into_iter().next()
}

struct PublicKey(Vec<u8>);

impl PublicKeyData for PublicKey {
    fn der_bytes(&self) -> &[u8] {
        &self.0
    }

    fn algorithm(&self) -> &'static SignatureAlgorithm {
        certs::ALGORITHM
    }
}

/// The private key of a node.
pub struct NodeKey(KeyPair);

impl NodeKey {
    /// Reads the key of `node` in a directory. Creates it if it does not exist.
    pub fn open(directory: &Path, node: &str) -> Result<Self> {
        certs::check_name(node)?;
        let path = directory.join(format!("{node}.key"));
        if let Some(pem) = read(&path)? {
            return KeyPair::from_pem(&pem).map(Self).map_err(|_| damaged(&path));
        }
        let key = certs::new_key()?;
        write(&path, &key.serialize_pem())?;
        Ok(Self(key))
    }

    /// Writes the key and its certificate to a directory.
    pub fn install(&self, directory: &Path, node: &str, certificate: &str) -> Result<()> {
        write(&directory.join(format!("{node}.key")), &self.0.serialize_pem())?;
        write(&directory.join(format!("{node}.pem")), certificate)
    }

    /// A self-signed certificate that carries a ticket, and its key.
    pub(crate) fn guest_certificate(
        &self,
        ticket: &Ticket,
    ) -> Result<(CertificateDer<'static>, PrivateKeyDer<'static>)> {
        let mut params = CertificateParams::default();
        params.subject_alt_names = vec![SanType::URI(ticket.uri().try_into()?)];
        Ok((params.self_signed(&self.0)?.der().clone(), PrivateKeyDer::Pkcs8(self.0.serialize_der().into())))
    }
}

/// Writes the key of a new authority, and returns its certificate.
fn create(directory: &Path) -> Result<String> {
    let key = certs::new_key()?;
    let certificate = certs::with_validity(certs::authority(), certs::CA_DAYS)?.self_signed(&key)?;
    write(&directory.join(KEY), &key.serialize_pem())?;
    Ok(certificate.pem())
}

fn check_not_removed(roster: &Roster, node: &str) -> Result<()> {
    if roster.removed.contains(node) {
        return Err(refused(format!(
            "{node} was removed from the cluster, and a name is never used again. Invite the machine under a new name"
        )));
    }
    Ok(())
}

impl Trust {
    /// Writes the files of a new cluster whose only member is `node`.
    pub fn found(directory: &Path, node: &str, address: &str) -> Result<()> {
        let key = NodeKey::open(directory, node)?;
        let entry = Admitted { moves: 0, address: address.into(), key: hex::encode(key.0.der_bytes()) };
        let authority = Authority {
            cluster: getrandom::u64().map_err(|error| refused(error.to_string()))?,
            generation: 0,
            holder: node.into(),
            certificate: create(directory)?,
            admitted: [(node.into(), entry)].into(),
        };
        Roster { authority: Some(authority), ..Roster::default() }.save(directory)?;
        key.install(directory, node, &Self::load(directory, node)?.issue(node)?)
    }

    /// The private key of the authority. `None` if this node has no such key, or that of another authority.
    fn key_of(&self, authority: &Authority) -> Result<Option<KeyPair>> {
        let expected = parse_certificate(&authority.certificate).as_ref().and_then(public_key);
        let key = read(&self.directory.join(KEY))?.and_then(|pem| KeyPair::from_pem(&pem).ok());
        Ok(key.filter(|key| Some(hex::encode(key.der_bytes())) == expected))
    }

    fn authority_key(&self, roster: &Roster) -> Result<KeyPair> {
        let authority = roster.authority.as_ref().ok_or_else(|| {
            refused(
                "the certificates of this cluster are issued with hongyan certs. Add nodes as in \
                 docs/manual-cluster.md",
            )
        })?;
        let holder = &authority.holder;
        self.key_of(authority)?.ok_or_else(|| {
            refused(format!(
                "only {holder} has the key of the cluster's authority. Run the command there. If it is lost, \
                 first run: hongyan node remove {holder}"
            ))
        })
    }

    /// Makes this node the holder of a new authority if the holder is removed or about to be, or is this node
    /// and has lost the key. Returns whether it has done so.
    pub fn replace_authority(&self, removing: &[String]) -> Result<bool> {
        let _files = self.saved.lock();
        let roster = self.roster();
        let Some(old) = &roster.authority else { return Ok(false) };
        let is_gone = roster.removed.contains(&old.holder)
            || removing.contains(&old.holder)
            || old.holder == self.node && self.key_of(old)?.is_none();
        if !is_gone || roster.removed.contains(&self.node) {
            return Ok(false);
        }

        let certificate = create(&self.directory)?;
        self.change(|roster| {
            if let Some(authority) = &mut roster.authority {
                authority.generation = authority.generation.saturating_add(1);
                authority.holder.clone_from(&self.node);
                authority.certificate = certificate;
            }
            Ok(())
        })?;
        Ok(true)
    }

    /// Creates an invitation for `node`. It replaces earlier ones for this name. `address` is that of this
    /// node.
    pub fn invite(&self, node: &str, address: &str, lifetime: Duration) -> Result<Invitation> {
        let roster = self.roster();
        self.authority_key(&roster)?;
        certs::check_name(node)?;
        check_not_removed(&roster, node)?;
        let own = roster.admitted(&self.node).ok_or_else(|| refused("this node is not in the roster"))?;

        let mut secret = [0; 16];
        getrandom::fill(&mut secret).map_err(|error| refused(error.to_string()))?;
        write(&self.secret_file(node), &hex::encode(secret))?;
        Ok(Invitation {
            cluster: roster.cluster().unwrap_or_default(),
            address: address.into(),
            issuer: Sha256::digest(&own.key).into(),
            ticket: Ticket::sign(
                &self.ticket_key(node)?,
                node,
                UnixTime::now().as_secs() + lifetime.as_secs(),
            ),
        })
    }

    /// Whether this node has issued a ticket with the current authority.
    pub(super) fn has_issued(&self, ticket: &Ticket) -> bool {
        self.ticket_key(&ticket.node).is_ok_and(|key| ticket.is_signed_by(&key))
    }

    /// Whether this node has created an invitation for a name.
    #[must_use]
    pub fn has_invited(&self, node: &str) -> bool {
        self.ticket_key(node).is_ok()
    }

    fn secret_file(&self, node: &str) -> std::path::PathBuf {
        self.directory.join(INVITATIONS).join(format!("{node}.secret"))
    }

    /// The key that signs the ticket for `node`. It changes with the authority, and with each new invitation
    /// for this name, which makes earlier tickets invalid.
    fn ticket_key(&self, node: &str) -> Result<Vec<u8>> {
        certs::check_name(node)?;
        let secret = read(&self.secret_file(node))?.ok_or_else(|| refused("there is no such invitation"))?;
        // A copy of the file has another time of change, so no restore makes a used invitation valid again.
        let file = self.secret_file(node).metadata().map_err(|error| refused(error.to_string()))?;
        let secret = format!("{secret} {} {}", file.ctime(), file.ctime_nsec());
        Ok([self.authority_key(&self.roster())?.serialized_der(), secret.as_bytes()].concat())
    }

    /// Adds a node with a valid invitation to the roster, and returns its certificate. Only the same key can
    /// repeat this.
    pub fn admit(&self, node: &str, key: &str, address: &str) -> Result<String> {
        self.change(|roster| {
            check_not_removed(roster, node)?;
            let Some(Authority { admitted, .. }) = &mut roster.authority else { return Ok(()) };
            // A name has one key, and a key has one name. Refuse if an entry matches in only one of the two.
            if admitted.iter().any(|(name, entry)| (name == node) != (entry.key == key)) {
                return Err(refused(format!(
                    "the invitation for {node} was already used. Invite this machine under a new name. If no \
                     machine of yours is {node}, also run: hongyan node remove {node}"
                )));
            }
            admitted.entry(node.into()).or_insert(Admitted {
                moves: 0,
                address: address.into(),
                key: key.into(),
            });
            Ok(())
        })?;
        self.save()?;
        self.issue(node)
    }

    /// Issues a certificate for the key that the roster has for a member.
    pub fn issue(&self, node: &str) -> Result<String> {
        let roster = self.roster();
        check_not_removed(&roster, node)?;
        let key = roster.admitted(node).and_then(|entry| hex::decode(&entry.key).ok());
        let key = key.ok_or_else(|| refused(format!("{node} is not in the roster")))?;
        let issuer = Issuer::new(certs::authority(), self.authority_key(&roster)?);
        Ok(certs::node_params(node, NODE_DAYS)?.signed_by(&PublicKey(key), &issuer)?.pem())
    }

    /// Whether a certificate is this node's, is from the current authority, and has more than a third of its
    /// lifetime left.
    fn is_fresh(&self, pem: &str) -> bool {
        let roster = self.roster();
        let Some((authority, certificate)) = roster.authority.as_ref().zip(parse_certificate(pem)) else {
            return false;
        };
        verification::verify_certificate(authority.certificate.as_bytes(), &certificate).is_ok()
            && certs::node_of(&certificate).as_ref() == Some(&self.node)
            && public_key(&certificate).as_ref() == roster.admitted(&self.node).map(|entry| &entry.key)
            && certs::expires(&[certificate]) as u64 > UnixTime::now().as_secs() + RENEWAL_SECONDS
    }

    /// The holder, if this node needs a new certificate from it.
    #[must_use]
    pub fn renewal_from(&self) -> Option<String> {
        let holder = self.roster().authority.as_ref()?.holder.clone();
        let own = read(&self.directory.join(format!("{}.pem", self.node))).ok().flatten();
        if own.is_some_and(|pem| self.is_fresh(&pem)) { None } else { Some(holder) }
    }

    /// Replaces the certificate of this node. The mesh loads it within seconds.
    pub fn renew(&self, certificate: &str) -> Result<()> {
        if !self.is_fresh(certificate) {
            return Err(refused("the new certificate is not valid. Check the clocks"));
        }
        write(&self.directory.join(format!("{}.pem", self.node)), certificate)
    }
}
