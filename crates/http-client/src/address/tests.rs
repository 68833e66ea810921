use crate::{Forbidden, Options, check_addresses, check_url, http::Uri, is_public};
use proptest::{prelude::*, test_runner::RngSeed};
use std::net::{IpAddr, Ipv4Addr};

fn restricted(allowed: &[&str]) -> Options {
    Options {
        public_only: true,
        allow_hosts: allowed.iter().map(ToString::to_string).collect(),
        ..Options::default()
    }
}

#[test]
fn only_addresses_of_the_internet_are_public() {
    let special = "0.0.0.0 10.1.2.3 100.64.0.0 100.127.255.255 127.0.0.1 169.254.0.1 \
        172.16.0.0 172.31.255.255 192.0.0.8 192.0.2.1 \
        192.168.1.1 198.19.0.1 203.0.113.9 224.0.0.1 255.255.255.255 \
        :: ::1 ::10.0.0.1 ::ffff:10.0.0.1 64:ff9b::10.0.0.1 64:ff9b:1::1 \
        fc00::1 fd00::1 fe80::1 fec0::1 ff02::1 2001::1 2001:db8::1 2002:a00:1::1";
    let public = "1.0.0.0 100.63.255.255 100.128.0.0 172.15.255.255 172.32.0.0 223.255.255.255 \
        2001:200::1 2600::1 64:ff9b::1.0.0.0";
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

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 64,
        rng_seed: RngSeed::Fixed(25),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn an_ipv4_address_is_as_public_in_ipv6(bits: u32) {
        let address = Ipv4Addr::from_bits(bits);
        prop_assert_eq!(is_public(address.into()), is_public(address.to_ipv6_mapped().into()));
    }
}

#[test]
fn a_refused_address_is_refused_in_each_form() {
    let refused_addresses = vec!["11.0.0.1".parse().unwrap()];
    let options = Options { public_only: true, refused_addresses, ..Options::default() };
    let check = |address: &str| {
        check_addresses(&Uri::from_static("https://a.example/"), &[address.parse().unwrap()], &options)
    };

    assert_eq!(check("11.0.0.2"), Ok(()));
    for address in ["11.0.0.1", "::ffff:11.0.0.1", "64:ff9b::11.0.0.1"] {
        assert_eq!(check(address), Err(Forbidden::NotPublic), "{address}");
    }
}
