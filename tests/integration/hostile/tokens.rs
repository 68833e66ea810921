//! Invalid tokens and signatures, and banned users.

use crate::common::{
    Backend, Closed, Connection, Device, Hello, KEY, SECRET, TestNode, hello, in_time, now_ms, text_message,
    token, until, user,
};
use hongyan_core::{
    model::{Timestamp, UserKey},
    token::{Claims, issue},
};
use serde_json::json;

/// Connects with a token that has to be refused.
async fn refused(node: &TestNode, token: &str, polling: bool) -> Closed {
    let mut hello = node.device("ann", "web");
    hello.token = token.into();
    hello.polling = polling;
    in_time("a refusal", hello.try_connect()).await.err().unwrap_or_else(|| panic!("accepted: {token:?}"))
}

#[tokio::test]
async fn invalid_tokens_are_refused() {
    let node = TestNode::start().await;
    let valid = token("ann");
    let claims = |app: &str| Claims {
        user: UserKey::new(app, "ann").unwrap(),
        issued: Timestamp::from_millis(now_ms()),
        expires: None,
    };
    let mut tokens = vec![
        String::new(),
        "token".into(),
        "é".into(),
        "A".repeat(10_000),
        valid[1..].to_owned(),
        valid[..valid.len() - 1].to_owned(),
        format!("{valid}A"),
        issue("another secret", &claims(KEY)),
        issue(SECRET, &claims("another-app")),
    ];
    // Tokens with one changed character.
    for i in (0..valid.len()).step_by(7) {
        let mut changed = valid.clone().into_bytes();
        changed[i] = if changed[i] == b'A' { b'B' } else { b'A' };
        tokens.push(String::from_utf8(changed).unwrap());
    }
    for forged in tokens {
        let end = refused(&node, &forged, false).await;
        assert_eq!(end, Closed::Code(4401, "bad_token".into()), "{forged}");
    }
    assert_eq!(refused(&node, "token", true).await, Closed::Code(401, "bad_token".into()));
}

#[tokio::test]
async fn expired_tokens_are_refused() {
    let node = TestNode::start().await;
    let issued = Timestamp::from_millis(now_ms() - 10_000);
    let old = issue(SECRET, &Claims { user: user("ann"), issued, expires: Some(Timestamp(issued.0 + 1)) });
    assert_eq!(refused(&node, &old, false).await, Closed::Code(4401, "token_expired".into()));
    assert_eq!(refused(&node, &old, true).await, Closed::Code(401, "token_expired".into()));
}

#[tokio::test]
async fn revoked_tokens_are_refused_even_after_a_restart() {
    let node = TestNode::start().await;
    let old = token("ann");
    let mut open = node.connect("ann").await;
    let time = now_ms() + 1;
    until("new tokens are later than that", async || now_ms() > time).await;
    node.api().post("user/token/expire", &[("userId", "ann"), ("time", &time.to_string())]).await;
    open.expect_nothing().await; // existing sessions continue
    drop(open);
    let expired = Closed::Code(4401, "token_expired".into());
    assert_eq!(refused(&node, &old, false).await, expired);
    let node = node.restart().await;
    assert_eq!(refused(&node, &old, false).await, expired);
    assert_eq!(refused(&node, &old, true).await, Closed::Code(401, "token_expired".into()));
    node.connect("ann").await;
}

#[tokio::test]
async fn requests_with_a_wrong_signature_are_refused() {
    let node = TestNode::start().await;
    let form = [("userId", "ann"), ("name", "Ann")];
    let call = async |headers: Vec<String>| {
        let response = node.api().call("user/getToken", &form, &headers).await;
        (response.status, response.json()["code"].as_u64().unwrap())
    };
    let valid = Backend::signed_headers();
    assert_eq!(call(valid.clone()).await, (200, 200));
    for digit in [0, 17, 39] {
        let mut forged = valid.clone();
        let header = forged.iter_mut().find(|line| line.starts_with("Signature: ")).unwrap();
        let at = "Signature: ".len() + digit;
        let other = if header.as_bytes()[at] == b'0' { "1" } else { "0" };
        header.replace_range(at..=at, other);
        assert_eq!(call(forged).await, (401, 1004));
    }
    let longer =
        valid.iter().map(|line| if line.starts_with("Sign") { format!("{line}0") } else { line.clone() });
    assert_eq!(call(longer.collect()).await, (401, 1004));
    let unknown = valid.iter().map(|line| line.replace(KEY, "nobody"));
    assert_eq!(call(unknown.collect()).await, (401, 1001));
    for missing in ["Nonce", "Timestamp", "Signature"] {
        let some = valid.iter().filter(|line| !line.starts_with(missing)).cloned();
        assert_eq!(call(some.collect()).await, (401, 1004), "{missing}");
    }
}

/// Checks that a device is disconnected because of a ban.
async fn assert_banned(device: &mut Device, polling: bool) {
    let kick = device.frame("kick").await;
    assert_eq!(kick["code"], "banned");
    assert_eq!(device.closed().await.code(), if polling { 404 } else { 4403 });
}

#[tokio::test]
async fn a_banned_user_is_disconnected_and_refused_until_the_ban_ends() {
    let node = TestNode::start().await;
    let mut web = node.connect("ann").await;
    let mut polling = node.device("ann", "polling").polling().connect().await;
    let mut bo = node.connect("bo").await;
    node.api().post("user/block", &[("userId", "ann"), ("minute", "10")]).await;
    assert_banned(&mut web, false).await;
    assert_banned(&mut polling, true).await;
    assert_eq!(refused(&node, &token("ann"), false).await, Closed::Code(4403, "banned".into()));
    assert_eq!(refused(&node, &token("ann"), true).await, Closed::Code(403, "banned".into()));
    bo.say("ann", "for later").await; // others can still write to her
    drop(bo);
    let node = node.restart().await;
    assert_eq!(refused(&node, &token("ann"), false).await, Closed::Code(4403, "banned".into()));
    let listed = node.api().post("user/block/query", &[]).await;
    assert_eq!(listed["users"][0]["userId"], json!("ann"));
    node.api().post("user/unblock", &[("userId", "ann")]).await;
    assert_eq!(web.disconnect().at(node.address).connect().await.texts(), ["for later"]);
}

#[tokio::test]
async fn frames_after_the_hello_of_a_banned_user_are_ignored() {
    let node = TestNode::start().await;
    let mut bo = node.connect("bo").await;
    node.api().post("user/block", &[("userId", "ann"), ("minute", "10")]).await;
    let mut message = text_message("bo", "sent before the response to hello");
    message["r"] = 1.into();
    for _ in 0..20 {
        let mut connection = Connection::ws(node.address).await.unwrap();
        connection.send(&hello(&token("ann"), "web", None, &json!({}))).await.unwrap();
        // The connection may be closed already.
        let _ = connection.send(&message).await;
        let code = connection.closed().await.code();
        assert!([4400, 4403].contains(&code), "{code}");
    }
    bo.expect_nothing().await;
}

#[tokio::test]
async fn sessions_end_when_their_app_gets_another_secret_or_is_disabled() {
    let node = TestNode::start().await;
    let write = |app: &str| {
        std::fs::write(node.data().join("apps.toml"), format!("[[apps]]\nkey = \"app2\"\n{app}\n")).unwrap();
    };
    let user = UserKey::new("app2", "ann").unwrap();
    let token = issue("old-secret", &Claims { user, issued: Timestamp(now_ms() * 1_000), expires: None });
    let mut other = node.device("ann", "web").connect().await;
    for changed in ["secret = \"new-secret\"", "secret = \"old-secret\"\ndisabled = true"] {
        write("secret = \"old-secret\"");
        let hello = Hello { token: token.clone(), ..node.device("ann", "web") };
        let mut devices = Vec::new();
        for hello in [hello.clone(), Hello { device: "polling".into(), ..hello.polling() }] {
            until("the app is known", async || hello.clone().try_connect().await.is_ok()).await;
            devices.push(hello.connect().await);
        }
        write(changed);
        for device in &mut devices {
            assert_eq!(device.frame("kick").await["code"], "bad_token");
        }
    }
    other.expect_nothing().await;
}
