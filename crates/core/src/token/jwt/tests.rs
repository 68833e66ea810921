use super::*;
use crate::rights::{Partners, RoomRight};
use proptest::prelude::*;
use serde_json::json;

const SECRET: &str = "0123456789abcdef0123456789abcdef";
const IAT: u64 = 1_800_000_000;
const NOW: Timestamp = Timestamp(IAT * 1_000_000);

fn sign_with(secret: &str, header: &Value, claims: &Value) -> String {
    let signed = [header, claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
    format!("{signed}.{}", URL_SAFE_NO_PAD.encode(Purpose::Jwt.sign(secret, &signed)))
}

/// Valid claims with these changes. `"absent"` removes a claim.
fn claims(changes: &Value) -> Value {
    let mut claims = json!({ "iss": "app", "aud": "hongyan", "sub": "ann", "iat": IAT, "exp": IAT + 3_600 });
    let all = claims.as_object_mut().unwrap();
    all.extend(changes.as_object().unwrap().clone());
    all.retain(|_, value| value != "absent");
    claims
}

fn token(changes: &Value) -> String {
    sign_with(SECRET, &json!({ "alg": "HS256" }), &claims(changes))
}

fn check(text: &str) -> Result<Verified, TokenError> {
    verify(text, NOW, |app| (app == "app").then(|| SECRET.into()))
}

fn error(text: &str) -> String {
    check(text).unwrap_err().to_string()
}

#[test]
fn claims_are_read_as_libraries_write_them() {
    let changes = json!({
        "aud": ["other", "hongyan"], "sub": 42, "iat": IAT as f64 + 0.25, "nbf": IAT + 5, "name": "Ann", "picture": null, "jti": "x",
        "scope": { "private": ["bo", 7], "rooms": { "show": "read", "*": "write" } },
    });
    let verified = check(&token(&changes)).unwrap();
    assert_eq!(verified.claims.user.id(), "42");
    assert_eq!(verified.introduction.unwrap().name.as_deref(), Some("Ann"));

    let scope = verified.scope.unwrap();
    assert_eq!(scope.private, Partners::Only(["7".into(), "bo".into()].into()));
    assert_eq!([scope.room("show"), scope.room("other")], [Some(RoomRight::Read), Some(RoomRight::Write)]);
    assert!(!scope.groups);
}

#[test]
fn a_broken_character_is_replaced_in_a_name_and_refused_elsewhere() {
    let with = |claim: &str, bytes: &[u8]| {
        let text = claims(&json!({ claim: "Ann@" })).to_string();
        let (before, after) = text.split_once('@').unwrap();
        let parts = [br#"{"alg":"HS256"}"#.to_vec(), [before.as_bytes(), bytes, after.as_bytes()].concat()];
        let signed = parts.map(|part| URL_SAFE_NO_PAD.encode(part)).join(".");
        format!("{signed}.{}", URL_SAFE_NO_PAD.encode(Purpose::Jwt.sign(SECRET, &signed)))
    };

    let name = check(&with("name", br"\ud83d")).unwrap().introduction.unwrap().name.unwrap();
    assert_eq!(name.trim_end_matches('\u{fffd}'), "Ann");
    assert!(error(&with("sub", br"\ud83d")).contains("half of an emoji"));
    assert!(error(&with("name", b"\xd5\xc5")).contains("its claims must be in UTF-8"));
}

#[test]
fn only_a_token_without_the_claim_has_no_scope() {
    assert_eq!(check(&token(&json!({}))).unwrap().scope, None);
    for empty in [json!({}), json!([]), json!({ "rooms": [], "private": false })] {
        assert_eq!(check(&token(&json!({ "scope": empty }))).unwrap().scope, Some(Scope::default()));
    }
}

#[test]
fn push_outlives_a_token_by_default_from_level_7_on() {
    const HOUR: u64 = 3_600;
    const MONTH: u64 = 30 * 24 * HOUR;
    let app = json!({ "groups": true, "push": true });
    let guest = json!({ "groups": true, "push": true, "guest": true });

    // The seconds after `iat` at the levels 6 and 7, and how long a logout is kept.
    for (changes, expected) in [
        (json!({ "scope": app }), [HOUR, MONTH, MONTH]),
        (json!({ "scope": app, "exp": IAT + 2 * MONTH }), [2 * MONTH; 3]),
        (json!({ "scope": app, "push_exp": IAT + 2 * HOUR }), [2 * HOUR; 3]),
        (json!({ "scope": app, "push_exp": IAT + 60 }), [HOUR, 60, HOUR]),
        (json!({ "scope": guest }), [HOUR; 3]),
        (json!({ "scope": { "groups": true } }), [HOUR; 3]),
    ] {
        let lifetime = check(&token(&changes)).unwrap().push_lifetime().unwrap();
        let ends = [lifetime.end(6), lifetime.end(7), lifetime.latest_end()];
        assert_eq!(ends.map(|end| end.since(NOW).as_secs()), expected, "{changes}");
    }
    assert_eq!(check(&token(&json!({}))).unwrap().push_lifetime(), None);
}

#[test]
fn an_error_names_the_claim() {
    for (changes, expected) in [
        (json!({ "iss": "absent" }), "iss must be"),
        (json!({ "iss": "other" }), "iss is not the key"),
        (json!({ "aud": "absent" }), "aud must be"),
        (json!({ "aud": ["other"] }), "aud must be"),
        (json!({ "sub": "absent" }), "sub must be"),
        (json!({ "sub": "" }), "sub "),
        (json!({ "sub": "a".repeat(65) }), "sub "),
        (json!({ "iat": "absent" }), "iat must be"),
        (json!({ "iat": IAT * 1_000 }), "iat must be a number of seconds"),
        (json!({ "iat": IAT + 6 }), "iat is 6 s in the future"),
        (json!({ "nbf": IAT + 60 }), "nbf is 60 s in the future"),
        (json!({ "exp": "absent" }), "exp must be"),
        (json!({ "exp": (IAT + 60) * 1_000 }), "exp must be a number of seconds"),
        (json!({ "exp": 3_600 }), "exp must be later than iat"),
        (json!({ "iat": IAT - 60, "exp": IAT }), "has expired"),
        (json!({ "name": 7 }), "name must be"),
        (json!({ "picture": "a".repeat(1_025) }), "picture must be"),
        (json!({ "scope": null }), "scope must be"),
        (json!({ "scope": "rooms" }), "scope must be"),
        (json!({ "scope": { "room": {} } }), "unknown key \"room\""),
        (json!({ "scope": { "groups": 1 } }), "scope.groups must be"),
        (json!({ "scope": { "private": "bo" } }), "scope.private must be"),
        (json!({ "scope": { "rooms": ["show"] } }), "scope.rooms must be"),
        (json!({ "scope": { "rooms": { "show": true } } }), "scope.rooms[\"show\"] must be"),
        (json!({ "scope": { "bot": true, "guest": true } }), "exclude each other"),
    ] {
        let error = error(&token(&changes));
        assert!(error.contains(expected), "{changes}: {error}");
    }
}

#[test]
fn the_algorithm_is_fixed_and_the_signature_comes_first() {
    let valid = claims(&json!({}));
    for algorithm in ["none", "HS512", "RS256", "hs256"] {
        assert!(
            error(&sign_with(SECRET, &json!({ "alg": algorithm }), &valid)).contains("alg must be HS256")
        );
    }

    let forged = sign_with("another secret", &json!({ "alg": "HS256" }), &claims(&json!({ "exp": 1 })));
    assert_eq!(check(&forged), Err(TokenError::BadSignature));

    let text = token(&json!({}));
    let (signed, _) = text.rsplit_once('.').unwrap();
    for text in [format!("{signed}."), format!("{text}="), format!("{text}."), signed.into()] {
        assert!(matches!(check(&text), Err(TokenError::Jwt(_))), "{text}");
    }
}

#[test]
fn a_short_secret_signs_no_jwt() {
    let text = sign_with("short-secret", &json!({ "alg": "HS256" }), &claims(&json!({})));
    let error = verify(&text, NOW, |_| Some("short-secret".into())).unwrap_err();
    assert!(error.to_string().contains("hongyan app rotate"), "{error}");
}

#[test]
fn a_token_counts_as_issued_before_its_first_use_and_differs_from_others_of_its_second() {
    let issued = |changes| check(&token(&changes)).unwrap().claims.issued;
    assert!(issued(json!({ "iat": IAT + 5 })) < NOW);
    assert!(issued(json!({})) > NOW.minus(LEEWAY + Duration::from_millis(100)));
    assert_ne!(issued(json!({ "jti": "1" })), issued(json!({ "jti": "2" })));
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn a_changed_token_is_refused(at: prop::sample::Index, other in "[A-Za-z0-9_.=-]") {
        let text = token(&json!({ "scope": { "groups": true } }));
        let mut changed = text.clone();
        let at = at.index(text.len());
        changed.replace_range(at..=at, &other);
        prop_assert_eq!(check(&changed).is_ok(), changed == text);
    }

    #[test]
    fn no_value_of_a_claim_causes_a_panic(name in "iss|aud|sub|iat|exp|nbf|name|scope", number: f64, text: String) {
        for value in [json!(number), json!(text), json!([text]), json!({ text.clone(): number })] {
            let _ = check(&token(&json!({ name.clone(): value })));
        }
    }
}
