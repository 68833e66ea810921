//! Frames of the relay stream.
//!
//! That stream of a direct link carries the packets of *relayed links* and [`Announcement`]s of routes. The
//! first byte is the kind of the frame. Nodes ignore unknown kinds, and bytes after the last known field of
//! an announcement.

use super::routes::{Distance, MAX_ROUTES};
use bytes::{BufMut as _, Bytes, BytesMut};
use hongyan_core::{encoding::with_prefix, model::NodeId};
use serde::{Deserialize, Serialize};

/// Maximum size of a frame in bytes.
pub(super) const MAX_FRAME: usize = 64 << 10;
/// Maximum size of a relayed QUIC packet in bytes.
pub(super) const MAX_PACKET: usize = 8 << 10;
/// Maximum number of addresses in an announcement. Each has at most 128 bytes.
pub(super) const MAX_ADDRESSES: usize = 256;

const PACKET: u8 = 0;
const ANNOUNCEMENT: u8 = 1;
/// Bytes between the kind and the content of a packet: two node ids, big-endian, and the hops left.
const PACKET_HEADER: usize = 9;

/// A QUIC packet of a relayed link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Packet<'a> {
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    /// How many further links it may cross.
    pub(super) hops_left: u8,
    pub(super) content: &'a [u8],
}

/// What a node knows about the network. It replaces the previous announcement.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Announcement {
    /// The nodes to which it forwards packets.
    pub(super) routes: Vec<(NodeId, Distance)>,
    /// Hosts and ports, and the nodes to which they belong.
    pub(super) addresses: Vec<(String, NodeId)>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Frame<'a> {
    Packet(Packet<'a>),
    Announcement(Announcement),
    /// A frame of a later version.
    Unknown,
}

impl Packet<'_> {
    pub(super) fn encode(&self) -> Bytes {
        let mut frame = BytesMut::with_capacity(1 + PACKET_HEADER + self.content.len());
        frame.put_u8(PACKET);
        frame.put_u32(self.from.0);
        frame.put_u32(self.to.0);
        frame.put_u8(self.hops_left);
        frame.put_slice(self.content);
        frame.freeze()
    }
}

impl Announcement {
    pub(super) fn encode(&self) -> Bytes {
        // Encoding into memory cannot fail.
        with_prefix(vec![ANNOUNCEMENT], self).unwrap_or_default().into()
    }
}

impl<'a> Frame<'a> {
    pub(super) fn read(frame: &'a [u8]) -> Result<Self, &'static str> {
        match frame.split_first().ok_or("empty frame")? {
            (&PACKET, rest) => {
                let (&[a, b, c, d, e, f, g, h, hops_left], content) =
                    rest.split_first_chunk::<PACKET_HEADER>().ok_or("malformed packet")?;
                if content.len() > MAX_PACKET {
                    return Err("packet too long");
                }
                let [from, to] = [[a, b, c, d], [e, f, g, h]].map(|id| NodeId(u32::from_be_bytes(id)));
                Ok(Self::Packet(Packet { from, to, hops_left, content }))
            }
            (&ANNOUNCEMENT, rest) => {
                let (announcement, _later): (Announcement, _) =
                    postcard::take_from_bytes(rest).map_err(|_| "malformed announcement")?;
                if announcement.routes.len() > MAX_ROUTES || announcement.addresses.len() > MAX_ADDRESSES {
                    return Err("announcement too long");
                }
                Ok(Self::Announcement(announcement))
            }
            _ => Ok(Self::Unknown),
        }
    }
}

/// Fuzz target: decodes arbitrary bytes as a frame of the relay stream.
///
/// # Panics
/// If the decoder panics, or a frame changes when it is encoded and decoded again.
pub fn fuzz_relay(bytes: &[u8]) {
    let Ok(frame) = Frame::read(bytes) else { return };
    let encoded = match &frame {
        Frame::Packet(packet) => packet.encode(),
        Frame::Announcement(announcement) => announcement.encode(),
        Frame::Unknown => return,
    };
    assert_eq!(Frame::read(&encoded), Ok(frame));
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn announcement() -> Announcement {
        let routes = vec![(NodeId(7), Distance { hops: 1, rtt_ms: 300 })];
        Announcement { routes, addresses: vec![("a:1".into(), NodeId(9))] }
    }

    #[test]
    fn frames_have_a_stable_encoding() {
        let packet = Packet { from: NodeId(1), to: NodeId(258), hops_left: 3, content: b"quic" };
        assert_eq!(&packet.encode()[..], b"\0\0\0\0\x01\0\0\x01\x02\x03quic");
        assert_eq!(Frame::read(&packet.encode()), Ok(Frame::Packet(packet)));
        assert_eq!(&announcement().encode()[..], b"\x01\x01\x07\x01\xac\x02\x01\x03a:1\x09");
    }

    #[test]
    fn kinds_and_fields_of_later_versions_are_ignored() {
        assert_eq!(Frame::read(b"\x09later"), Ok(Frame::Unknown));
        let longer = [&announcement().encode()[..], b"later"].concat();
        assert_eq!(Frame::read(&longer), Ok(Frame::Announcement(announcement())));
    }

    #[test]
    fn the_largest_announcement_fits_into_a_frame_and_a_larger_one_is_rejected() {
        let mut largest = Announcement {
            routes: vec![(NodeId(u32::MAX), Distance { hops: 3, rtt_ms: u32::MAX }); MAX_ROUTES],
            addresses: vec![("a".repeat(128), NodeId(u32::MAX)); MAX_ADDRESSES],
        };
        assert!(largest.encode().len() <= MAX_FRAME && Frame::read(&largest.encode()).is_ok());
        largest.routes.push(largest.routes[0]);
        assert_eq!(Frame::read(&largest.encode()), Err("announcement too long"));
    }

    proptest! {
        #[test]
        fn arbitrary_and_corrupted_frames_do_not_panic(
            kind in 0_u8..3, rest in proptest::collection::vec(any::<u8>(), 0..40),
            at in any::<prop::sample::Index>(), to in any::<u8>(),
        ) {
            fuzz_relay(&[&[kind][..], &rest].concat());
            let mut bytes = announcement().encode().to_vec();
            let place = at.index(bytes.len());
            fuzz_relay(&bytes[..place]);
            bytes[place] = to;
            fuzz_relay(&bytes);
        }
    }
}
