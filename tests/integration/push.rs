//! The pure functions of push notifications and of the HTTP client. Nothing here opens a socket.

use hongyan_core::{
    log::{Body, Item, ItemId, Series},
    model::{Content, Flags, Kind, Message, MessageId, NodeId, Push, PushOptions, Timestamp, UserKey},
};
use hongyan_http::{Forbidden, Options, check_addresses, check_url, http::Uri, is_public};
use hongyan_push::{
    notification::{Digest, Notification},
    providers::retry_after,
    settings::QuietHours,
};
use proptest::{prelude::*, test_runner::RngSeed};
use serde_json::{Value, json};
use std::{
    net::{IpAddr, Ipv4Addr},
    sync::Arc,
    time::{Duration, UNIX_EPOCH},
};

fn restricted(allowed: &[&str]) -> Options {
    Options {
        public_only: true,
        allow_hosts: allowed.iter().map(ToString::to_string).collect(),
        ..Options::default()
    }
}

#[test]
fn only_addresses_of_the_internet_are_public() {
    let special = "0.0.0.0 10.1.2.3 100.64.0.0 100.127.255.255 127.0.0.1 169.254.0.1 172.16.0.0 172.31.255.255 192.0.0.8 192.0.2.1 \
        192.168.1.1 198.19.0.1 203.0.113.9 224.0.0.1 255.255.255.255 :: ::1 ::10.0.0.1 ::ffff:10.0.0.1 64:ff9b::10.0.0.1 64:ff9b:1::1 \
        fc00::1 fd00::1 fe80::1 fec0::1 ff02::1 2001::1 2001:db8::1 2002:a00:1::1";
    let public = "1.0.0.0 100.63.255.255 100.128.0.0 172.15.255.255 172.32.0.0 223.255.255.255 2001:200::1 2600::1 64:ff9b::1.0.0.0";
    for (list, expected) in [(special, false), (public, true)] {
        for text in list.split_whitespace() {
            assert_eq!(is_public(text.parse().unwrap()), expected, "{text}");
        }
    }
}

#[test]
fn restricted_urls_need_https_unless_their_host_is_allowed() {
    let options = restricted(&["Inner.example", "10.0.0.5:8080", "::1"]);
    for (url, expected) in [
        ("https://push.example/a", Ok(())),
        ("http://push.example/a", Err(Forbidden::NotHttps)),
        ("http://inner.example:81/a", Ok(())),
        ("http://inner.example.push.example/a", Err(Forbidden::NotHttps)),
        ("http://inner.example@push.example/a", Err(Forbidden::Credentials)),
        ("http://10.0.0.5:8080/a", Ok(())),
        ("https://10.0.0.5/a", Err(Forbidden::NotPublic)),
        ("http://[::1]:81/a", Ok(())),
        ("https://[fd00::1]/a", Err(Forbidden::NotPublic)),
        ("https://LOCALHOST/a", Err(Forbidden::NotPublic)),
        ("ftp://inner.example/a", Err(Forbidden::Malformed)),
        ("/a", Err(Forbidden::Malformed)),
    ] {
        assert_eq!(check_url(&url.parse().unwrap(), &options), expected, "{url}");
    }
}

#[test]
fn one_private_address_among_those_of_a_name_is_refused() {
    let url: Uri = "https://push.example/a".parse().unwrap();
    let addresses: [IpAddr; 2] = ["1.0.0.0".parse().unwrap(), "10.0.0.1".parse().unwrap()];
    assert_eq!(check_addresses(&url, &addresses[..1], &restricted(&[])), Ok(()));
    assert_eq!(check_addresses(&url, &addresses, &restricted(&[])), Err(Forbidden::NotPublic));
    assert_eq!(check_addresses(&url, &addresses, &restricted(&["push.example"])), Ok(()));
    assert_eq!(check_addresses(&url, &addresses, &Options::default()), Ok(()));
}

#[test]
fn retry_after_is_seconds_or_a_date() {
    let now = UNIX_EPOCH + Duration::from_secs(60);
    let seconds = |text| retry_after(text, now).map(|wait| wait.as_secs());
    assert_eq!(seconds(" 120"), Some(120));
    assert_eq!(seconds("Thu, 01 Jan 1970 00:01:30 GMT"), Some(30));
    assert_eq!(seconds("Thu, 01 Jan 1970 00:00:30 GMT"), Some(0));
    assert_eq!(seconds("-1"), None);
}

#[test]
fn quiet_hours_span_midnight_in_their_time_zone() {
    let night = QuietHours { start: 22 * 3_600, minutes: 8 * 60, level: 5.into() };
    let quiet = |offset: i64| -> Vec<u64> {
        (0..24)
            .filter(|hour| night.contains(Timestamp::from_millis((240 + hour) * 3_600_000), offset * 3_600))
            .collect()
    };
    assert_eq!(quiet(0), [0, 1, 2, 3, 4, 5, 22, 23]);
    assert_eq!(quiet(8), [14, 15, 16, 17, 18, 19, 20, 21]);
    assert_eq!(quiet(-5), [3, 4, 5, 6, 7, 8, 9, 10]);
}

fn item(content: &Value, push: Option<Push>) -> Arc<Item> {
    let message = Message {
        cid: MessageId(1),
        kind: Kind::Group,
        from: UserKey::new("app", "ann").unwrap(),
        to: "club".into(),
        at: Timestamp(1),
        class: "RC:TxtMsg".into(),
        content: Content::from_text(&content.to_string(), usize::MAX).unwrap(),
        flags: Flags::MENTIONED,
        push: push.map(Box::new),
        only: Arc::default(),
        marks: Default::default(),
    };
    let id = ItemId { series: Series { node: NodeId(1), epoch: 1, facts: false }, number: 1 };
    Item::new(id, Body::Message(message)).unwrap()
}

#[test]
fn options_follow_the_fields_that_older_nodes_know() {
    let plain = item(&json!({}), Some(Push::default()));
    let options = PushOptions { disabled: true, title: "Shop".into() };
    let disabled = item(&json!({}), Some(Push { options, ..Push::default() }));
    assert!(disabled.bytes().starts_with(plain.bytes()));
    assert_eq!(Item::decode(disabled.bytes().clone()).unwrap(), disabled);
    assert!(Digest::of(&plain).is_some() && Digest::of(&disabled).is_none());
}

#[test]
fn contents_of_any_form_have_a_text() {
    for (content, expected) in [
        (json!({"content": 7, "user": {"name": "Ann"}}), "Ann: 7"),
        (json!([1]), "ann: You have a new message"),
        (json!({"content": {}, "user": 1, "mentionedInfo": []}), "ann: You have a new message"),
        (
            json!({"content": "x", "mentionedInfo": {"type": "2", "userIdList": [42], "mentionedContent": "You"}}),
            "You",
        ),
    ] {
        let digest = Digest::of(&item(&content, None)).unwrap();
        assert_eq!(digest.texts("42", ["", ""], "鸿", true), ("club".to_owned(), expected.to_owned()));
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, rng_seed: RngSeed::Fixed(25), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_notification_fits_and_has_all_of_its_data_or_says_so(
        title in "[a\"\\n😀]{0,300}",
        body in "[a\"\\n\\x01鸿😀]{0,3000}",
        data in "[a\"\\x01鸿]{0,1500}",
    ) {
        let notification = Notification { title, body, data: data.clone(), ..Notification::default() };
        let json = notification.fit(3_967, |of| json!([of.fields(), of.title, of.body])).unwrap();
        prop_assert!(json.len() <= 3_967);
        let json: Value = serde_json::from_slice(&json).unwrap();
        prop_assert!(json[0]["data"].as_str().unwrap_or_default() == data || json[0]["data_omitted"] == true);
    }

    #[test]
    fn an_ipv4_address_is_as_public_in_ipv6(bits: u32) {
        let address = Ipv4Addr::from_bits(bits);
        prop_assert_eq!(is_public(address.into()), is_public(address.to_ipv6_mapped().into()));
    }
}
