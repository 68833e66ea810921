//! Messages of the handshake.
//!
//! Each side opens its control stream and sends a [`Hello`]. If both are valid, the nodes exchange
//! [`Welcome`]s; see [`super::handshake`]. After that, the stream carries frames.
//!
//! Every stream starts with `HYGN` and the number of its lane. A message consists of its length in two bytes,
//! big-endian, and a postcard body. New fields are appended to the body, and older nodes ignore them. The
//! range of versions always comes first, so nodes of any version can tell each other that they are
//! incompatible.

use super::error::ConnectError;
use hongyan_core::replica::LEVEL;
use hongyan_support::names::{self, is_name};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::ops::RangeInclusive;

/// First bytes of every stream.
pub(super) const MAGIC: [u8; 4] = *b"HYGN";
/// Length of the magic and the lane number.
pub(super) const PREAMBLE: usize = 5;
/// Maximum length of a body in bytes.
pub(super) const MAX_HELLO: usize = 2_048;
/// Maximum difference between the clocks of two nodes, in microseconds. The time in a new message id has the
/// same limit.
pub(super) const MAX_SKEW_US: u64 = hongyan_core::time::micros(hongyan_core::access::MAX_ID_AHEAD);
/// Lane number of a stream for a single gossip message that is too long for a datagram.
pub(super) const GOSSIP_STREAM: u8 = 16;
/// Lane number of the stream that carries relayed links. Only direct links have it.
pub(super) const RELAY_STREAM: u8 = 17;

/// Supported protocol versions. Builds before the first release had version 1.
pub const PROTOCOL: RangeInclusive<u16> = 2..=2;
/// The feature level of this version (which kinds of data it can read), as nodes announce it: level n sets
/// the n lowest bits.
pub const FEATURES: u64 = (1 << LEVEL) - 1;
/// Release 0.6 exchanges rosters in the handshake only with a peer that sets this bit. The upper 32 bits are
/// not part of the level.
pub(super) const ROSTERS: u64 = 1 << 32;
/// The bit of nodes that send and read [copies](super::redundancy).
pub(super) const COPIES: u64 = 1 << 33;

/// Introduces a node to its peer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Hello {
    /// Lowest supported protocol version.
    pub min: u16,
    /// Highest supported protocol version.
    pub max: u16,
    /// Name of the node. Has to match its certificate.
    pub node: String,
    /// Distinguishes runs of the node. Grows with every start.
    pub incarnation: u64,
    /// Wall time of the node, in microseconds since 1970.
    pub now: u64,
    /// Its feature level, see [`FEATURES`].
    pub features: u64,
    /// Region of the node. Can be empty.
    pub region: String,
    /// Host and port for links.
    pub address: String,
    /// URL for clients. Can be empty.
    pub url: String,
    /// Software version, for display only. At most 64 bytes.
    pub software: String,
}

/// Accepts the peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Welcome {
    /// The protocol version of the link.
    pub version: u16,
    /// Whether the sender already has a link with the receiver.
    pub linked: bool,
}

/// Encodes a message with its length.
///
/// # Errors
/// If it is too long, which is a bug.
pub(super) fn encode(body: &impl Serialize) -> Result<Vec<u8>, ConnectError> {
    let mut out = vec![0, 0];
    postcard::to_extend(body, &mut out).map_err(|_| ConnectError::Protocol("a message cannot be encoded"))?;
    let len = out.len() - 2;
    if len > MAX_HELLO {
        return Err(ConnectError::Protocol("message too long"));
    }
    out[..2].copy_from_slice(&(len as u16).to_be_bytes());
    Ok(out)
}

/// Decodes the first bytes of a stream. Returns the number of its lane.
pub fn preamble(bytes: [u8; PREAMBLE]) -> Result<u8, ConnectError> {
    let [a, b, c, d, lane] = bytes;
    if [a, b, c, d] == MAGIC { Ok(lane) } else { Err(ConnectError::Protocol("unknown kind of stream")) }
}

/// Decodes the length of a body in bytes.
pub fn body_length(bytes: [u8; 2]) -> Result<usize, ConnectError> {
    let len = usize::from(u16::from_be_bytes(bytes));
    if len > MAX_HELLO { Err(ConnectError::Protocol("message too long")) } else { Ok(len) }
}

fn decode<T: DeserializeOwned>(body: &[u8], error: &'static str) -> Result<T, ConnectError> {
    postcard::take_from_bytes(body).map(|(value, _later)| value).map_err(|_| ConnectError::Protocol(error))
}

impl Hello {
    /// Decodes a body.
    ///
    /// * `supported`: the protocol versions of this node.
    ///
    /// # Errors
    /// If there is no common version or the body is invalid.
    pub fn read(body: &[u8], supported: &RangeInclusive<u16>) -> Result<Self, ConnectError> {
        const ERROR: &str = "malformed hello";
        let (min, max): (u16, u16) = decode(body, ERROR)?;
        common_version(supported, min, max)?;
        let hello: Self = decode(body, ERROR)?;
        let valid = is_name(&hello.node)
            && (hello.region.is_empty() || is_name(&hello.region))
            && names::is_endpoint(&hello.address)
            && (hello.url.is_empty() || names::is_url(&hello.url))
            && hello.software.len() <= 64
            && !hello.software.chars().any(char::is_control);
        if valid { Ok(hello) } else { Err(ConnectError::Protocol("hello with invalid fields")) }
    }

    /// Decides whether to accept the sender. Returns the protocol version.
    ///
    /// * `name`: the name in the sender's certificate.
    /// * `now`: wall time of this node, in microseconds since 1970.
    ///
    /// # Errors
    /// If the name does not match, the clocks differ too much, or there is no common version.
    pub fn validate(
        &self,
        supported: &RangeInclusive<u16>,
        name: &str,
        now: u64,
    ) -> Result<u16, ConnectError> {
        let version = common_version(supported, self.min, self.max)?;
        if self.node != name {
            return Err(ConnectError::WrongName { expected: self.node.clone(), actual: name.to_owned() });
        }
        if self.now.abs_diff(now) > MAX_SKEW_US {
            // Rounded to seconds, so the latency of the message does not matter.
            let ahead = (i128::from(self.now) - i128::from(now) + 500_000).div_euclid(1_000_000);
            let ahead = ahead.try_into().unwrap_or(i64::MAX);
            return Err(ConnectError::Clock { node: name.to_owned(), ahead });
        }
        Ok(version)
    }
}

impl Welcome {
    /// Decodes a body.
    ///
    /// * `version`: the highest common version, according to this node.
    pub fn read(body: &[u8], version: u16) -> Result<Self, ConnectError> {
        let welcome: Self = decode(body, "malformed welcome")?;
        if welcome.version == version {
            Ok(welcome)
        } else {
            Err(ConnectError::Protocol("welcome with another version"))
        }
    }
}

/// The highest version that both nodes support.
fn common_version(supported: &RangeInclusive<u16>, min: u16, max: u16) -> Result<u16, ConnectError> {
    let version = max.min(*supported.end());
    if min <= max && version >= min.max(*supported.start()) {
        Ok(version)
    } else {
        Err(ConnectError::Version { ours: (*supported.start(), *supported.end()), theirs: (min, max) })
    }
}

/// Fuzz target: decodes arbitrary bytes as each message of the handshake.
///
/// # Panics
/// If a decoder panics, or a decoded message is encoded differently.
pub fn fuzz_hello(bytes: &[u8]) {
    if let Some(bytes) = bytes.first_chunk() {
        let _ = preamble(*bytes);
    }
    if let Some(bytes) = bytes.first_chunk() {
        let _ = body_length(*bytes);
    }
    let any = 0..=u16::MAX;
    if let Ok(hello) = Hello::read(bytes, &any) {
        let encoded = encode(&hello).expect("a decoded hello is short");
        assert_eq!(Hello::read(&encoded[2..], &any), Ok(hello.clone()));
        for now in [0, 1_700_000_000_000_000, u64::MAX] {
            let _ = hello.validate(&any, &hello.node, now).map_err(|error| error.to_string());
        }
    }
    if let Ok(welcome) = Welcome::read(bytes, 1) {
        let encoded = encode(&welcome).expect("a welcome is short");
        assert_eq!(Welcome::read(&encoded[2..], 1), Ok(welcome));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn hello() -> Hello {
        Hello {
            min: 1,
            max: 2,
            node: "eu-1".into(),
            incarnation: 300,
            now: 1_000_000,
            features: 0,
            region: "eu".into(),
            address: "eu.example.com:7400".into(),
            url: String::new(),
            software: "0.1.0".into(),
        }
    }

    #[test]
    fn hello_and_welcome_have_a_stable_encoding() {
        let bytes = encode(&hello()).unwrap();
        let hex = hex::encode(&bytes);
        assert_eq!(
            hex,
            "002b01020465752d31ac02c0843d000265751365752e6578616d706c652e636f6d3a373430300005302e312e30"
        );
        assert_eq!(Hello::read(&bytes[2..], &PROTOCOL), Ok(hello()));
        let welcome = Welcome { version: 1, linked: true };
        assert_eq!(encode(&welcome).unwrap(), [0, 2, 1, 1]);
        assert_eq!(Welcome::read(&[1, 1], 1), Ok(welcome));
    }

    #[test]
    fn fields_of_later_versions_are_ignored() {
        let mut bytes = encode(&hello()).unwrap().split_off(2);
        bytes.extend_from_slice(b"more");
        assert_eq!(Hello::read(&bytes, &PROTOCOL), Ok(hello()));
    }

    #[test]
    fn the_highest_common_version_is_selected() {
        let range = |min, max| common_version(&(2..=4), min, max);
        assert_eq!((range(1, 3), range(4, 9), range(1, 2)), (Ok(3), Ok(4), Ok(2)));
        for (min, max) in [(5, 6), (1, 1), (3, 2)] {
            let error = range(min, max).unwrap_err().to_string();
            assert!(error.contains(&format!("{min} to {max}")) && error.contains("2 to 4"), "{error}");
        }
        // The error does not depend on the format of the remaining fields.
        let far = postcard::to_vec(&(7_u16, 9_u16, u128::MAX)).unwrap();
        assert!(matches!(Hello::read(&far, &PROTOCOL), Err(ConnectError::Version { .. })));
    }

    #[test]
    fn a_wrong_name_and_a_wrong_clock_are_rejected() {
        let at = |name: &str, now| hello().validate(&PROTOCOL, name, now);
        assert_eq!(at("eu-1", 1_000_000 + MAX_SKEW_US), Ok(2));
        assert!(matches!(at("eu-2", 1_000_000), Err(ConnectError::WrongName { .. })));
        let error = at("eu-1", 3_601_000_000).unwrap_err().to_string();
        assert!(error.contains("3600 s behind"), "{error}");
        let late = Hello { now: 3_600_000_000, ..hello() };
        let error = late.validate(&PROTOCOL, "eu-1", 0).unwrap_err().to_string();
        assert!(error.contains("3600 s ahead"), "{error}");
    }

    proptest! {
        #[test]
        fn arbitrary_bytes_do_not_panic(bytes in proptest::collection::vec(any::<u8>(), 0..100)) {
            fuzz_hello(&bytes);
        }

        #[test]
        fn a_corrupted_hello_does_not_panic(
            at in any::<prop::sample::Index>(), to in any::<u8>(), cut in any::<prop::sample::Index>(),
        ) {
            let mut bytes = encode(&hello()).unwrap().split_off(2);
            let place = at.index(bytes.len());
            bytes[place] = to;
            fuzz_hello(&bytes);
            bytes.truncate(cut.index(bytes.len()));
            fuzz_hello(&bytes);
        }
    }
}
