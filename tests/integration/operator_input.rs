//! Properties of the parsers for PEM files, public URLs and the headers of proxies.

use axum::http::{HeaderMap, HeaderValue};
use hongyan_config::{BaseUrl, Config};
use hongyan_http_server::public::Frontage;
use proptest::{prelude::*, test_runner::RngSeed};
use std::{net::IpAddr, sync::LazyLock};

static CHAIN: LazyLock<String> = LazyLock::new(|| {
    let certificate = |name: &str| rcgen::generate_simple_self_signed([name.to_owned()]).unwrap().cert.pem();
    certificate("one") + &certificate("two")
});

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_chain_with_a_gap_is_refused_or_complete(start in 0..900_usize, length in 1..200_usize) {
        let mut bytes = CHAIN.as_bytes().to_vec();
        bytes.drain(start.min(bytes.len())..(start + length).min(bytes.len()));
        if let Ok(chain) = hongyan_pem::parse_certificates(&bytes) {
            prop_assert_eq!(chain.len(), 2);
        }
    }

    #[test]
    fn other_bytes_contain_no_key(start in prop::sample::select(vec![&b""[..], b"\x30\x82", b"\xff\xfe", b"-----BEGIN PRIVATE KEY-----"]), rest: Vec<u8>) {
        prop_assert!(hongyan_pem::parse_private_key(&[start, &rest[..]].concat()).is_err());
    }

    #[test]
    fn a_public_url_consists_of_its_parts_and_needs_no_escaping(text in "https?://[aB.:80\\[\\]@]{1,5}(/[aB.%?<\" é]{0,2}){0,2}") {
        if let Some(url) = BaseUrl::parse(&text) {
            let scheme = if url.is_https() { "https" } else { "http" };
            prop_assert_eq!(format!("{}://{}{}", scheme, url.host(), url.path()), url.as_str());
            prop_assert!(!url.as_str().contains(['@', '?', '<', '"', ' ', 'é']) && !url.path().contains("//"));
        }
    }

    #[test]
    fn nothing_that_a_client_sends_changes_the_address_that_its_proxy_appends(sent in "[ -~é]{0,30}|for=\"?10\\.0\\.0\\.1,?") {
        let (proxy, client): (IpAddr, IpAddr) = ([10, 0, 0, 1].into(), [192, 0, 2, 1].into());
        for (header, appended) in [("x-forwarded-for", "192.0.2.1"), ("forwarded", "for=192.0.2.1")] {
            let mut config = Config::default();
            (config.proxy.trusted, config.proxy.header) = (vec!["10.0.0.0/8".into()], header.into());
            let mut headers = HeaderMap::new();
            headers.insert(header, HeaderValue::from_bytes([sent.as_str(), ", ", appended].concat().as_bytes()).unwrap());
            let frontage = Frontage::new(&config, config.listen);
            prop_assert_eq!(frontage.address(proxy, &headers), client);
            let base = frontage.base(proxy, &headers);
            prop_assert_eq!(BaseUrl::parse(base.as_str()), Some(base));
        }
    }
}
