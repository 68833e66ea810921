use super::*;
use serde_json::json;

fn claims(value: &Value) -> Claims {
    Claims(value.as_object().unwrap().clone())
}

fn allowing(rule: &str) -> Oidc {
    Oidc { allow: vec![rule.into()], ..Oidc::default() }
}

fn is_admitted(rule: &str, claims: &Claims) -> bool {
    claims.identity("app", &allowing(rule)).is_ok()
}

#[test]
fn an_address_counts_only_if_it_is_verified() {
    for (verified, expected) in
        [(json!(true), true), (json!("true"), true), (json!(false), false), (Value::Null, false)]
    {
        let claims = claims(&json!({"sub": "ann", "email": "Ann@Example.com", "email_verified": verified}));
        assert_eq!(is_admitted("email=ann@example.com", &claims), expected, "{verified}");
    }
}

#[test]
fn another_address_from_user_info_does_not_inherit_the_verification() {
    let mut all = claims(&json!({"sub": "ann", "email": "ann@example.org", "email_verified": true}));
    all.add(claims(&json!({"email": "ann@example.com"})).0);
    assert!(!is_admitted("email=ann@example.com", &all));
}

#[test]
fn a_domain_matches_neither_its_subdomains_nor_the_part_before_the_last_at_sign() {
    let matches = |address| {
        claims(&json!({"email": address, "email_verified": true}))
            .matches(&Rule::Domain(EMAIL, "example.com"))
    };
    assert!(matches("ann@EXAMPLE.com"));
    for address in ["ann@sub.example.com", "ann@notexample.com", "ann@example.com@example.org", "example.com"]
    {
        assert!(!matches(address), "{address}");
    }
}

#[test]
fn rules_look_into_lists_and_objects() {
    let claims =
        claims(&json!({"sub": "ann", "realm": {"roles": ["staff", 7]}, "https://a.example/team": "red"}));
    for rule in ["*", "realm.roles=staff", "realm.roles=7", "https://a.example/team=red"] {
        assert!(is_admitted(rule, &claims), "{rule}");
    }
    for rule in ["realm.roles=Staff", "realm=staff", "roles=staff"] {
        assert!(!is_admitted(rule, &claims), "{rule}");
    }
}

#[test]
fn a_refusal_names_the_claims_without_their_values() {
    let claims = claims(&json!({"sub": "ann", "team": "secret"}));
    let failure = claims.identity("app", &allowing("team=red")).err().unwrap();
    assert_eq!(failure.reason, Reason::NotAdmitted);
    assert!(failure.message.contains("sub, team") && !failure.message.contains("secret"), "{failure}");
}

#[test]
fn the_user_id_is_one_value_and_a_long_one_is_hashed() {
    let id = |sub| {
        let identity = claims(&json!({ "sub": sub })).identity("app", &allowing("*"));
        identity.ok().map(|identity| identity.user.id().to_owned())
    };
    assert_eq!(id(json!(42)).as_deref(), Some("42"));
    assert_eq!(id(json!("a".repeat(64))), Some("a".repeat(64)));
    assert_eq!(
        id(json!("a".repeat(65))).as_deref(),
        Some("635361c48bb9eab14198e76ea8ab7f1a41685d6ad62aa9146d301d4f17eb0ae0")
    );
    for sub in [json!(" "), json!(["ann", "bo"]), Value::Null] {
        assert_eq!(id(sub), None);
    }
}

#[test]
fn a_name_fits_its_limit_and_a_picture_is_a_web_address() {
    let person = json!({"sub": "ann", "name": format!("\n{}", "雁".repeat(50)), "picture": "javascript:1"});
    let identity = claims(&person).identity("app", &allowing("*")).unwrap();
    assert_eq!(identity.name.as_deref(), Some(&*format!("{}…", "雁".repeat(41))));
    assert_eq!(identity.portrait, None);
}
