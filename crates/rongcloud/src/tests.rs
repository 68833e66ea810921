//! The frames of RongCloud's web SDKs.

use crate::frame::{BadFrame, Call, Incoming, Outgoing};
use bytes::Bytes;
use proptest::{
    collection::vec,
    prelude::*,
    test_runner::{Config, RngSeed},
};

fn frames() -> impl Strategy<Value = Incoming> {
    let text = || vec(any::<char>(), 0..20).prop_map(String::from_iter);
    let call = (any::<u16>(), text(), text(), vec(any::<u8>(), 0..200));
    (0..6, call).prop_map(|(kind, (id, topic, target, payload))| {
        let call = Call { id, topic, target, payload: payload.into() };
        match kind {
            0 => Incoming::Publish(call),
            1 => Incoming::Query(call),
            2 => Incoming::Acknowledge(id),
            3 => Incoming::Confirm(id),
            4 => Incoming::Ping,
            _ => Incoming::Disconnect,
        }
    })
}

proptest! {
    #![proptest_config(Config { rng_seed: RngSeed::Fixed(28), failure_persistence: None, ..Config::default() })]

    #[test]
    fn a_frame_survives_a_round_trip(frame in frames()) {
        let bytes = frame.encode();
        crate::fuzz(&bytes);
        prop_assert_eq!(Incoming::decode(bytes.into()), Ok(frame));
    }

    #[test]
    fn a_frame_that_ends_before_its_payload_is_refused(frame in frames()) {
        let bytes = Bytes::from(frame.encode());
        let payload = match &frame {
            Incoming::Publish(call) | Incoming::Query(call) => call.payload.len(),
            _ => 0,
        };
        for length in 0..bytes.len() - payload {
            prop_assert_eq!(Incoming::decode(bytes.slice(..length)), Err(BadFrame::Truncated));
        }
    }
}

#[test]
fn frames_have_a_fixed_encoding() {
    let query =
        Call { id: 258, topic: "ab".into(), target: "c".into(), payload: Bytes::from_static(b"\x08\x01") };
    assert_eq!(
        Incoming::decode(Bytes::from_static(b"\x52\0\x02ab\0\x01c\x01\x02\x08\x01")),
        Ok(Incoming::Query(query))
    );
    assert_eq!(Incoming::decode(Bytes::from_static(b"\x20")), Err(BadFrame::UnknownType(2)));
    assert_eq!(Incoming::decode(Bytes::from_static(b"\x50\0\x01\xff")), Err(BadFrame::NotText));
    let encodings: [(Outgoing, &[u8]); 8] = [
        (
            Outgoing::Accepted { user: "u".into(), session: "s".into() },
            b"\x20\0\0\0\x01u\0\x01s\0\0\0\0\0\0\x07\xd1",
        ),
        (Outgoing::Refused(4), b"\x20\0\x04"),
        (
            Outgoing::Notice { topic: "t", target: "u".into(), payload: vec![9] },
            b"\x30\0\0\0\x02\0\x01t\0\x01u\0\0\x09",
        ),
        (
            Outgoing::Published { id: 7, status: 405, time: 3_004, uid: "m".into() },
            b"\x40\0\x07\0\0\0\x03\x01\x95\0\x04\0\x01m",
        ),
        (
            Outgoing::Answer { id: 7, status: 0, confirm: true, payload: vec![9] },
            b"\x62\0\x07\0\0\0\x02\0\0\x09",
        ),
        (
            Outgoing::Copy { topic: "t", target: "u".into(), payload: vec![9] },
            b"\x38\0\0\0\x02\0\x01t\0\x01u\0\0\x09",
        ),
        (Outgoing::Pong, b"\xd0"),
        (Outgoing::Disconnect(2), b"\xe0\0\x02"),
    ];
    for (frame, bytes) in encodings {
        assert_eq!(frame.encode(2_001), bytes, "{frame:?}");
    }
}
