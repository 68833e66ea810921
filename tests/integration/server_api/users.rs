//! Tokens, profiles, online state, bans and blocks.

use super::test_api::{Event, FORM, TestApi, user};
use crate::common::until;
use axum::body::Body;
use hongyan_core::{
    model::Timestamp,
    read::{Profile, profile},
    replica::Kick,
    token,
};
use serde_json::json;

/// The stored profile of a user.
async fn stored_profile(api: &TestApi, id: &str) -> Profile {
    let user = user(id);
    api.hub.read(move |view| profile(view, &user)).await.unwrap()
}

fn claims(api: &TestApi, token: &serde_json::Value) -> token::Claims {
    token::verify(token.as_str().unwrap(), api.hub.now(), |app| api.apps.secret(app)).unwrap()
}

#[tokio::test]
async fn a_token_is_valid_until_it_is_revoked() {
    let api = TestApi::new().await;
    let body = api.ok("user/getToken", "userId=ann&name=Ann&portraitUri=").await;
    assert_eq!(body["userId"], "ann");
    assert!(body["token"].as_str().unwrap().len() <= 256);
    let first = claims(&api, &body["token"]);
    assert_eq!((first.user.clone(), first.expires), (user("ann"), None));
    assert!(api.connect("ann", first.issued).await.is_ok());

    let next_ms = first.issued.millis() + 1;
    api.ok("user/token/expire", format!("userId=ann&userId=nobody&time={next_ms}")).await;
    assert_eq!(api.connect("ann", first.issued).await.err(), Some(Kick::TokenRevoked));
    api.ok("user/token/expire", "userId=ann&time=1").await;
    assert_eq!(api.connect("ann", first.issued).await.err(), Some(Kick::TokenRevoked), "it stays revoked");
    until("new tokens are later than that", async || api.hub.now().millis() > next_ms).await;
    let body = api.ok("user/getToken", "userId=ann&name=Ann").await;
    let second = claims(&api, &body["token"]);
    assert!(api.connect("ann", second.issued).await.is_ok());
}

#[tokio::test]
async fn a_profile_has_the_latest_values_and_the_time_of_registration() {
    let api = TestApi::new().await;
    assert_eq!(api.error("/user/info.json", "userId=ann").await, (400, 1002));
    api.ok("user/refresh", "userId=ann&name=Nobody").await;
    assert_eq!(api.error("/user/info.json", "userId=ann").await, (400, 1002));

    api.ok("user/getToken", "userId=ann&name=Ann&portraitUri=http%3A%2F%2Fa%2F1.png").await;
    let first = api.ok("user/info", "userId=ann").await;
    assert_eq!((&first["userName"], &first["userPortrait"]), (&json!("Ann"), &json!("http://a/1.png")));
    let created = first["createTime"].as_str().unwrap();
    assert_eq!((created.len(), &created[4..5], &created[10..11]), (19, "-", " "));
    let profile = stored_profile(&api, "ann").await;
    assert!(profile.registered.is_some());

    api.ok("user/getToken", "userId=ann&name=%E9%9B%81").await;
    api.ok("user/refresh", "userId=ann&portraitUri=http%3A%2F%2Fa%2F2.png").await;
    api.ok("user/refresh", "userId=ann").await;
    let later = api.ok("user/info", "userId=ann").await;
    assert_eq!((&later["userName"], &later["userPortrait"]), (&json!("雁"), &json!("http://a/2.png")));
    assert_eq!(stored_profile(&api, "ann").await.registered, profile.registered, "registered once");
}

#[tokio::test]
async fn a_user_is_online_while_a_device_is_connected() {
    let api = TestApi::new().await;
    assert_eq!(api.ok("user/checkOnline", "userId=ann").await["status"], "0");
    let device = api.connect("ann", Timestamp::ZERO).await.unwrap();
    assert_eq!(api.ok("user/checkOnline", "userId=ann").await["status"], "1");
    assert_eq!(api.ok("user/checkOnline", "userId=Ann").await["status"], "0", "ids are case sensitive");
    let request = TestApi::request("/user/checkOnline.xml", FORM).body(Body::from("userId=ann")).unwrap();
    assert_eq!(api.send(request).await, (200, "<xml><code>200</code><status>1</status></xml>".to_owned()));
    drop(device);
}

#[tokio::test]
async fn a_banned_user_is_disconnected_and_refused() {
    let api = TestApi::new().await;
    let mut device = api.connect("ann", Timestamp::ZERO).await.unwrap();
    api.ok("user/block", "userId=ann&minute=10").await;
    api.ok("user/block", "userId=bo&minute=43200").await;
    assert!(matches!(device.next().await, Event::Kicked(Kick::Banned(_))));
    assert!(matches!(api.connect("ann", Timestamp::ZERO).await.err(), Some(Kick::Banned(_))));
    assert_eq!(api.ok("user/checkOnline", "userId=ann").await["status"], "0");

    let listed = api.ok("user/block/query", "").await;
    let users = listed["users"].as_array().unwrap();
    assert_eq!((users.len(), &users[0]["userId"]), (2, &json!("bo")), "latest end first");
    assert_eq!(users[1]["blockEndTime"].as_str().unwrap().len(), 19);
    let page = api.ok("user/block/query", "page=2&size=1").await;
    assert_eq!(page["users"][0]["userId"], "ann");

    api.ok("user/unblock", "userId=ann&userId=bo&userId=nobody").await;
    assert_eq!(api.ok("user/block/query", "page=1").await["users"], json!([]));
    assert!(api.connect("ann", Timestamp::ZERO).await.is_ok());
}

#[tokio::test]
async fn blocked_users_are_listed_in_pages() {
    let api = TestApi::new().await;
    api.ok("user/blacklist/add", "userId=ann&blackUserId=bo").await;
    api.ok("user/blocklist/add", "userId=ann&blackUserId=cy&blackUserId=di").await;
    let listed = api.ok("user/blacklist/query", "userId=ann&size=2").await;
    assert_eq!(listed["users"].as_array().unwrap().len(), 2);
    let next = listed["next"].as_str().unwrap();
    let rest = api.ok("user/blacklist/query", format!("userId=ann&pageToken={next}")).await;
    assert_eq!((&rest["users"], rest.get("next")), (&json!(["bo"]), None));

    api.ok("user/blacklist/remove", "userId=ann&blackUserId=bo&blackUserId=nobody").await;
    let listed = api.ok("user/blacklist/query", "userId=ann").await;
    let mut users: Vec<_> =
        listed["users"].as_array().unwrap().iter().map(|user| user.as_str().unwrap()).collect();
    users.sort_unstable();
    assert_eq!(users, ["cy", "di"]);
    assert_eq!(api.ok("user/blacklist/query", "userId=bo").await["users"], json!([]));
}

#[tokio::test]
async fn invalid_parameters_are_refused() {
    let api = TestApi::new().await;
    let long = "http://example.org/portrait.png".repeat(212);
    for (path, form) in [
        ("/user/getToken.json", format!("userId={long}&name=a&portraitUri=b")),
        ("/user/refresh.json", format!("userId={long}&name=a&portraitUri=b")),
        ("/user/blacklist/add.json", format!("userId={long}")),
        ("/user/blacklist/remove.json", "userId=ann".to_owned()),
        ("/user/blacklist/query.json", String::new()),
        ("/user/block.json", format!("userId={}&minute=10", &long[..256])),
        ("/user/unblock.json", format!("userId={}", &long[..70])),
    ] {
        let (status, code) = api.error(path, form).await;
        assert_eq!(status, 400, "{path}");
        assert!([1002, 1003, 1005].contains(&code), "{path}: {code}");
    }
}

#[tokio::test]
async fn up_to_twenty_users_are_banned_at_once() {
    let api = TestApi::new().await;
    let form = |count: usize| (0..count).map(|i| format!("userId=u{i}&")).collect::<String>() + "minute=1";
    assert!(api.refused("user/block", form(21)).await.contains("the limit is 20"));
    assert_eq!(api.ok("user/block/query", "").await["total"], 0);
    api.ok("user/block", form(20)).await;
    assert_eq!(api.ok("user/block/query", "").await["total"], 20);
    assert!(matches!(api.connect("u19", Timestamp::ZERO).await.err(), Some(Kick::Banned(_))));
}
