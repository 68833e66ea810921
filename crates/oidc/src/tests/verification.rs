//! Which ID tokens and UserInfo responses are accepted.

use super::{
    mock::{Mock, SECRET, merge, now},
    signer::{RSA, Signer, base64},
};
use aws_lc_rs::signature::KeyPair as _;
use serde_json::{Value, json};

const WITH_KEY_PAIR: [&str; 10] =
    ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "EdDSA", "Ed25519"];

fn signers() -> impl Iterator<Item = Signer> {
    let hmacs = ["HS256", "HS384", "HS512"].map(|algorithm| Signer::hmac(algorithm, SECRET));
    WITH_KEY_PAIR.into_iter().map(Signer::new).chain(hmacs)
}

fn with_claims(changes: &Value) -> Mock {
    let mut mock = Mock::new();
    merge(&mut mock.claims, changes);
    mock
}

/// Makes the UserInfo endpoint respond with a JWT.
fn sign_user_info(mock: &mut Mock, signer: &Signer, changes: &Value) {
    let mut claims = json!({ "iss": mock.issuer, "aud": "chat", "sub": "ann", "name": "Ann" });
    merge(&mut claims, changes);
    mock.replies.insert("/info", (200, signer.token(&json!({}), &claims) + "\n"));
}

#[test]
fn every_algorithm_accepts_its_signature_and_refuses_a_changed_payload() {
    for signer in signers() {
        let mut mock = Mock::with(signer);
        mock.assert_admits();
        let token = mock.signer.token(&mock.header, &mock.claims);
        let payload = base64(mock.claims.to_string());
        mock.claims["sub"] = json!("eve");
        mock.tokens["id_token"] = json!(token.replace(&payload, &base64(mock.claims.to_string())));
        mock.assert_fails("signature is wrong");
    }
}

#[test]
fn a_token_of_another_issuer_is_refused() {
    let mut mock = Mock::new();
    for issuer in [
        json!("https://id.example.com"),
        json!(format!("{}/", mock.issuer)),
        json!([mock.issuer]),
        json!(null),
    ] {
        mock.claims["iss"] = issuer;
        mock.assert_fails("its issuer is");
    }
}

#[test]
fn the_audience_includes_the_client() {
    with_claims(&json!({ "aud": ["chat"] })).assert_admits();
    for audience in [json!("chatter"), json!(["mail"]), json!([]), json!({ "chat": true }), json!(null)] {
        with_claims(&json!({ "aud": audience, "azp": "chat" })).assert_fails("its audience is");
    }
}

#[test]
fn with_several_audiences_the_client_is_the_authorized_party() {
    with_claims(&json!({ "aud": ["mail", "chat"], "azp": "chat" })).assert_admits();
    with_claims(&json!({ "aud": ["mail", "chat"] })).assert_fails("another client");
    with_claims(&json!({ "aud": ["mail", "chat"], "azp": "mail" })).assert_fails("another client");
    with_claims(&json!({ "azp": "mail" })).assert_fails("another client");
}

#[test]
fn the_nonce_is_that_of_the_attempt() {
    for nonce in [json!("the-other"), json!("the-nonce2"), json!(""), json!(["the-nonce"]), json!(null)] {
        with_claims(&json!({ "nonce": nonce })).assert_fails("its nonce");
    }
}

#[test]
fn a_token_needs_an_expiry_in_the_future() {
    for expiry in [json!(now() as f64 + 60.5), json!("2999-01-01T00:00:00.000+08:00")] {
        with_claims(&json!({ "exp": expiry })).assert_admits();
    }
    for expiry in [json!(now()), json!(-1), json!("2020-01-01T00:00:00Z")] {
        with_claims(&json!({ "exp": expiry })).assert_fails("has expired");
    }
    for expiry in [json!(null), json!("never"), json!(true)] {
        with_claims(&json!({ "exp": expiry })).assert_fails("no valid expiry");
    }
}

#[test]
fn a_token_needs_a_subject() {
    with_claims(&json!({ "sub": null })).assert_fails("no subject");
}

#[test]
fn an_unsigned_token_is_refused_even_if_the_provider_lists_none() {
    for algorithm in ["none", "None", ""] {
        Mock::with(Signer::unsigned(algorithm)).assert_fails("its algorithm");
    }
    let mut mock = Mock::new();
    mock.signer = Signer::unsigned("RS256");
    mock.assert_fails("signature is wrong");
}

#[test]
fn an_algorithm_that_the_provider_does_not_list_is_refused() {
    for listed in [json!(["RS256"]), json!(null)] {
        let mut mock = Mock::new();
        mock.configuration["id_token_signing_alg_values_supported"] = listed;
        mock.assert_admits();
        for signer in [Signer::new("PS256"), Signer::hmac("HS256", SECRET)] {
            mock.signer = signer;
            mock.assert_fails("its algorithm");
        }
    }
}

#[test]
fn a_published_key_is_never_the_secret_of_an_hmac() {
    let mut mock = Mock::new();
    mock.configuration["id_token_signing_alg_values_supported"] = json!(["RS256", "HS256"]);
    mock.keys.push(json!({ "kty": "oct", "k": base64("published") }));
    let public = RSA.public_key();
    let modulus = public.modulus();
    for secret in [public.as_ref(), modulus.big_endian_without_leading_zero(), b"published"] {
        mock.signer = Signer::hmac("HS256", secret);
        mock.assert_fails("signature is wrong");
    }
}

#[test]
fn a_public_client_accepts_no_hmac() {
    let mut mock = Mock::with(Signer::hmac("HS256", ""));
    mock.secret = "";
    mock.assert_fails("needs oidc.client_secret");
}

#[test]
fn a_key_in_the_header_is_not_trusted() {
    let mut mock = Mock::with(Signer::new("ES256"));
    mock.signer = Signer::new("ES256");
    mock.header["jwk"] = mock.signer.jwk.clone();
    mock.assert_fails("signature is wrong");
}

#[test]
fn a_key_counts_only_for_its_id_use_and_algorithm() {
    let with_key = |changes: Value| {
        let mut mock = Mock::new();
        mock.header["kid"] = json!("one");
        merge(&mut mock.keys[0], &json!({ "kid": "one", "use": "sig", "alg": "RS256" }));
        merge(&mut mock.keys[0], &changes);
        mock
    };
    with_key(json!({})).assert_admits();
    for changes in [json!({ "kid": "two" }), json!({ "use": "enc" }), json!({ "alg": "PS256" })] {
        with_key(changes).assert_fails("has no key");
    }
}

#[test]
fn tokens_for_other_purposes_or_with_extensions_are_refused() {
    let mut mock = Mock::new();
    for media_type in ["JWT", "jwt", "application/JWT", "JOSE"] {
        mock.header = json!({ "typ": media_type });
        mock.assert_admits();
    }
    mock.header = json!({ "typ": "at+jwt" });
    mock.assert_fails("has the type");
    mock.header = json!({ "crit": ["b64"], "b64": false });
    mock.assert_fails("needs an extension");
}

#[test]
fn a_truncated_or_extended_token_is_refused() {
    let mut mock = Mock::with(Signer::new("EdDSA"));
    let token = mock.signer.token(&mock.header, &mock.claims);
    let truncated = (0..token.len()).step_by(7).map(|length| token[..length].to_owned());
    for damaged in truncated.chain([format!("{token}."), format!("{token}.{token}"), format!("雁{token}")]) {
        mock.tokens["id_token"] = json!(damaged);
        mock.assert_fails("the ID token is invalid");
    }
}

#[test]
fn user_info_is_about_the_subject_of_the_id_token() {
    for subject in [json!("eve"), json!(null)] {
        let mut mock = Mock::new();
        mock.user_info["sub"] = subject;
        mock.assert_lacks_user_info("its subject");
    }
}

#[test]
fn user_info_can_be_signed_with_every_listed_algorithm() {
    for signer in signers() {
        let mut mock = Mock::new();
        mock.configuration["userinfo_signing_alg_values_supported"] = json!([signer.algorithm]);
        mock.keys.push(signer.jwk.clone());
        sign_user_info(&mut mock, &signer, &json!({}));
        mock.assert_admits();
    }
}

#[test]
fn without_a_list_user_info_is_signed_like_the_id_token_or_with_rs256() {
    for algorithm in ["ES256", "RS256"] {
        let mut mock = Mock::with(Signer::new("ES256"));
        let signer = Signer::new(algorithm);
        mock.keys.push(signer.jwk.clone());
        sign_user_info(&mut mock, &signer, &json!({}));
        mock.assert_admits();
    }
}

#[test]
fn signed_user_info_is_verified() {
    let mut mock = Mock::with(Signer::new("ES256"));
    let published = Signer::new("ES256");
    mock.keys.push(published.jwk.clone());
    for (signer, changes, reason) in [
        (&Signer::new("ES256"), json!({}), "signature is wrong"),
        (&Signer::unsigned("none"), json!({}), "its algorithm"),
        (&Signer::hmac("HS256", SECRET), json!({}), "its algorithm"),
        (&published, json!({ "iss": "https://id.example.com" }), "its issuer"),
        (&published, json!({ "aud": "mail" }), "its audience"),
        (&published, json!({ "sub": "eve" }), "its subject"),
    ] {
        sign_user_info(&mut mock, signer, &changes);
        mock.assert_lacks_user_info(reason);
    }
}
