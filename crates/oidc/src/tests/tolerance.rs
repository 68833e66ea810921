//! Providers that deviate from the standard.

use super::{
    mock::{Mock, SECRET, merge, now},
    signer::{RSA, Signer, base64},
};
use aws_lc_rs::signature::KeyPair as _;
use base64::{Engine as _, engine::general_purpose::URL_SAFE};
use serde_json::{Value, json};
use std::{fs, path::Path, process::Command};

/// Signs in with each type of JSON in all `fields` of a part of the provider's responses.
fn assert_ignored(fields: &str, part: fn(&mut Mock) -> &mut Value) {
    for value in
        [json!(null), json!(true), json!(-1.5), json!("3599"), json!([]), json!([7]), json!({ "a": {} })]
    {
        let mut mock = Mock::new();
        for field in fields.split_whitespace() {
            part(&mut mock)[field] = value.clone();
        }
        mock.assert_admits();
    }
}

#[test]
fn unused_fields_of_the_configuration_are_ignored() {
    let fields = "response_types_supported subject_types_supported scopes_supported claims_supported \
                  registration_endpoint end_session_endpoint op_policy_uri request_parameter_supported \
                  userinfo_signing_alg_values_supported";
    assert_ignored(fields, |mock| &mut mock.configuration);
}

#[test]
fn unused_fields_of_a_key_are_ignored() {
    assert_ignored("kid key_ops x5c x5t x5u crv x d", |mock| &mut mock.keys[0]);
}

#[test]
fn unused_fields_of_the_token_response_are_ignored() {
    assert_ignored("expires_in token_type refresh_token scope error", |mock| &mut mock.tokens);
}

#[test]
fn unused_fields_of_the_header_are_ignored() {
    assert_ignored("cty x5c x5t jku jwk nonce ver", |mock| &mut mock.header);
}

#[test]
fn unused_claims_are_ignored() {
    const CLAIMS: &str = "address amr acr iat nbf auth_time at_hash updated_at gender locale birthdate \
                          phone_number_verified email_verified picture";
    assert_ignored(CLAIMS, |mock| &mut mock.claims);
    assert_ignored(CLAIMS, |mock| &mut mock.user_info);
}

#[test]
fn the_clock_of_the_provider_can_be_ahead() {
    let mut mock = Mock::new();
    merge(&mut mock.claims, &json!({ "iat": now() + 3_600, "nbf": now() + 3_600, "exp": now() + 3_900 }));
    mock.assert_admits();
}

#[test]
fn unknown_keys_and_algorithms_are_skipped() {
    let mut mock = Mock::new();
    mock.configuration["id_token_signing_alg_values_supported"] = json!(["SM2", 7, "none", "RS256"]);
    let unknown = [
        json!({ "kty": "AKP", "alg": "ML-DSA-44", "pub": "AA" }),
        json!({ "kty": "EC", "crv": "P-521", "x": "AA", "y": "AA" }),
        json!({ "kty": "OKP", "crv": "X25519", "x": "AA" }),
        json!({ "kty": "RSA", "n": "?", "e": 3 }),
        json!({ "kty": "RSA", "n": "", "e": "" }),
        json!({}),
        json!("key"),
    ];
    mock.keys.splice(..0, unknown);
    mock.assert_admits();
}

#[test]
fn a_token_without_a_key_id_can_have_any_of_the_keys() {
    let mut mock = Mock::with(Signer::new("ES256"));
    mock.keys.insert(0, Signer::new("ES256").jwk);
    mock.assert_admits();
}

#[test]
fn a_modulus_can_have_a_leading_zero_and_padding() {
    let mut mock = Mock::new();
    let modulus = [&[0], RSA.public_key().modulus().big_endian_without_leading_zero()].concat();
    mock.keys[0]["n"] = json!(URL_SAFE.encode(modulus));
    mock.assert_admits();
}

#[test]
fn a_provider_that_signs_only_with_the_secret_needs_no_key_set() {
    let mut mock = Mock::with(Signer::hmac("HS256", SECRET));
    mock.replies.insert("/keys", (404, String::new()));
    mock.assert_admits();
}

#[test]
fn a_provider_needs_neither_user_info_nor_an_access_token() {
    for endpoint in [json!(null), json!("")] {
        let mut mock = Mock::new();
        mock.configuration["userinfo_endpoint"] = endpoint;
        mock.tokens = json!({});
        assert!(mock.sign_in().unwrap().user_info.unwrap().is_empty());
    }
}

#[test]
fn claims_without_a_value_are_left_out() {
    let mut mock = Mock::new();
    mock.user_info = json!({ "sub": "ann", "email": null, "groups": ["chat"] });
    assert_eq!(
        json!(mock.sign_in().unwrap().user_info.unwrap()),
        json!({ "sub": "ann", "groups": ["chat"] })
    );
}

#[test]
fn the_picture_of_entra_id_is_left_out() {
    for (picture, is_kept) in [
        ("https://graph.microsoft.com/v1.0/me/photo/$value", false),
        ("https://microsoftgraph.chinacloudapi.cn/v1.0/me/photo/$value", false),
        ("https://example.com/graph.microsoft.com/ann.png", true),
    ] {
        let mut mock = Mock::new();
        mock.claims["picture"] = json!(picture);
        mock.user_info["picture"] = json!(picture);
        let person = mock.sign_in().unwrap();
        assert_eq!(person.id_token.contains_key("picture"), is_kept, "{picture}");
        assert_eq!(person.user_info.unwrap().contains_key("picture"), is_kept, "{picture}");
    }
}

mod extended {
    use super::*;

    /// aws-lc does not generate such a key.
    #[hongyan_test_needs::needs(openssl)]
    #[test]
    fn rs256_works_with_a_key_of_1024_bits() {
        fn openssl(directory: &Path, arguments: &str) -> Vec<u8> {
            let output =
                Command::new("openssl").args(arguments.split(' ')).current_dir(directory).output().unwrap();
            assert!(output.status.success(), "{output:?}");
            output.stdout
        }
        let directory = tempfile::tempdir().unwrap();
        openssl(directory.path(), "genrsa -out key.pem 1024");
        let printed =
            String::from_utf8(openssl(directory.path(), "rsa -in key.pem -noout -modulus")).unwrap();
        let modulus = aws_lc_rs::test::from_hex(printed.trim().trim_start_matches("Modulus=")).unwrap();
        let sign = move |message: &[u8]| {
            fs::write(directory.path().join("message"), message).unwrap();
            openssl(directory.path(), "dgst -sha256 -sign key.pem message")
        };
        let jwk = json!({ "kty": "RSA", "n": base64(modulus), "e": "AQAB" });
        let mut mock = Mock::with(Signer { algorithm: "RS256", jwk, sign: Box::new(sign) });
        mock.assert_admits();
        mock.signer = Signer::new("RS256");
        mock.assert_fails("signature is wrong");
    }
}
