//! Calls that manage chatrooms, and settings of conversations.

use super::test_api::TestApi;
use hongyan_core::model::Timestamp;
use serde_json::{Value, json};

#[tokio::test]
async fn rooms_can_be_created_queried_and_closed() {
    let api = TestApi::new().await;
    api.ok("chatroom/create", "chatroom[a]=First&chatroom%5Bb+c%5D=Second").await;
    let found = api.ok("chatroom/query", "chatroomId=a&chatroomId=b+c&chatroomId=unknown").await;
    let names: Vec<_> = found["chatRooms"]
        .as_array()
        .unwrap()
        .iter()
        .map(|room| json!([room["chrmId"], room["name"]]))
        .collect();
    assert_eq!(names, [json!(["a", "First"]), json!(["b c", "Second"])]);
    let users = api.ok("chatroom/user/query", "chatroomId=a").await;
    assert_eq!((&users["total"], &users["users"]), (&json!(0), &json!([])));
    let exist = api.ok("chatroom/users/exist", "chatroomId=a&userId=ann").await;
    assert_eq!(exist["result"], json!([{ "userId": "ann", "isInChrm": 0 }]));
    api.ok("chatroom/destroy", "chatroomId=a&chatroomId=unknown").await;
    assert_eq!(api.ok("chatroom/query", "chatroomId=a").await["chatRooms"], json!([]));
    assert_eq!(api.error("/chatroom/get.json", "chatroomId=a").await, (400, 1002));
    api.ok(
        "chatroom/create_new",
        "chatroomId=a&destroyType=1&destroyTime=90&isBan=1&entryOwnerId=ann&entryInfo={\"k\":\"v\"}",
    )
    .await;
    let room = api.ok("chatroom/get", "chatroomId=a").await;
    assert_eq!(
        (&room["destroyType"], &room["destroyTime"], &room["isBan"]),
        (&json!(1), &json!(90), &json!(1))
    );
    assert_eq!(api.ok("chatroom/entry/query", "chatroomId=a").await["keys"][0]["value"], "v");
}

#[tokio::test]
async fn attributes_of_a_closed_room_do_not_return() {
    let api = TestApi::new().await;
    let keys = async || {
        let found = api.ok("chatroom/entry/query", "chatroomId=a").await["keys"].clone();
        found.as_array().unwrap().iter().map(|of| of["key"].as_str().unwrap().to_owned()).collect::<Vec<_>>()
    };
    api.ok("chatroom/entry/set", "chatroomId=a&userId=ann&key=mic&value=on&autoDelete=1").await;
    api.ok("chatroom/entry/batch/set", "chatroomId=a&entryOwnerId=ann&entryInfo={\"x\":1,\"y\":\"2\"}").await;
    assert_eq!(keys().await, ["mic", "x", "y"]);
    let some = api.ok("chatroom/entry/query", "chatroomId=a&keys=mic").await["keys"][0].clone();
    assert_eq!((&some["userId"], &some["autoDelete"]), (&json!("ann"), &json!("1")));
    api.ok("chatroom/entry/remove", "chatroomId=a&userId=bo&key=x").await;
    assert_eq!(keys().await, ["mic", "y"]);
    api.ok("chatroom/entry/batch/set", "chatroomId=a&entryOwnerId=ann&entryInfo={\"x\":1,\"z\":3}").await;
    api.ok("chatroom/entry/batch/remove", "chatroomId=a&entryOwnerId=bo&entryKeys=[\"x\",\"y\",\"unknown\"]")
        .await;
    assert_eq!(keys().await, ["mic", "z"]);
    let without_keys = api.error("/chatroom/entry/batch/remove.json", "chatroomId=a&entryOwnerId=bo").await;
    assert_eq!(without_keys, (400, 1002));
    api.ok("chatroom/destroy", "chatroomId=a").await;
    api.ok("chatroom/create", "chatroom[a]=Again").await;
    assert!(keys().await.is_empty());
}

#[tokio::test]
async fn every_list_contains_what_was_added_and_not_removed() {
    let api = TestApi::new().await;
    let ids = |list: &Value| match list.as_array() {
        Some(list) => list.iter().map(|of| of.get("userId").unwrap_or(of).clone()).collect::<Vec<_>>(),
        None => panic!("{list}"),
    };
    for (add, remove, query, field, param) in [
        (
            "chatroom/user/gag/add",
            "chatroom/user/gag/rollback",
            "chatroom/user/gag/list",
            "users",
            "minute=5&chatroomId=a&userId=",
        ),
        (
            "chatroom/user/block/add",
            "chatroom/user/block/rollback",
            "chatroom/user/block/list",
            "users",
            "minute=5&chatroomId=a&userId=",
        ),
        (
            "chatroom/user/ban/add",
            "chatroom/user/ban/remove",
            "chatroom/user/ban/query",
            "users",
            "minute=5&userId=",
        ),
        (
            "chatroom/user/ban/whitelist/add",
            "chatroom/user/ban/whitelist/rollback",
            "chatroom/user/ban/whitelist/query",
            "userIds",
            "chatroomId=a&userId=",
        ),
        (
            "chatroom/user/whitelist/add",
            "chatroom/user/whitelist/remove",
            "chatroom/user/whitelist/query",
            "users",
            "chatroomId=a&userId=",
        ),
        ("chatroom/ban/add", "chatroom/ban/rollback", "chatroom/ban/query", "chatroomIds", "chatroomId="),
        (
            "chatroom/keepalive/add",
            "chatroom/keepalive/remove",
            "chatroom/keepalive/query",
            "chatroomIds",
            "chatroomId=",
        ),
        (
            "chatroom/message/priority/add",
            "chatroom/message/priority/remove",
            "chatroom/message/priority/query",
            "objectNames",
            "objectName=",
        ),
        (
            "chatroom/whitelist/add",
            "chatroom/whitelist/delete",
            "chatroom/whitelist/query",
            "whitlistMsgType",
            "objectnames=",
        ),
    ] {
        for id in ["one", "two"] {
            api.ok(add, format!("{param}{id}")).await;
        }
        api.ok(remove, format!("{param}one")).await;
        let found = api.ok(query, "chatroomId=a").await;
        assert_eq!(ids(&found[field]), ["two"], "{query}");
    }
    assert_eq!(api.ok("chatroom/ban/check", "chatroomId=two").await["status"], 1);
    assert_eq!(api.error("/chatroom/keepalive/remove.json", "chatroomId=none").await, (200, 1015));
}

#[tokio::test]
async fn settings_of_conversations_are_kept() {
    let api = TestApi::new().await;
    let of = "conversationType=3&requestId=ann&targetId=club";
    let muted = async || api.ok("conversation/notification/get", of).await["isMuted"].clone();
    assert_eq!(muted().await, 0);
    api.ok("conversation/notification/set", format!("{of}&isMuted=1")).await;
    assert_eq!(muted().await, 1);
    api.ok("conversation/notification/set", format!("{of}&isMuted=0")).await;
    assert_eq!(muted().await, 0);
    api.ok("conversation/top/set", "userId=ann&conversationType=3&targetId=club&setTop=true").await;
    let undefined = "conversationType=undefined&requestId=a&targetId=b&isMuted=1";
    assert_eq!(api.error("/conversation/notification/set.json", undefined).await, (400, 1002));
    api.ok("group/remarks/set", "userId=ann&groupId=club&remark=Mine").await;
    assert_eq!(api.ok("group/remarks/get", "userId=ann&groupId=club").await["remark"], "Mine");
    api.ok("group/remarks/del", "userId=ann&groupId=club").await;
    assert_eq!(api.ok("group/remarks/get", "userId=ann&groupId=club").await["remark"], "");
}

#[tokio::test]
async fn responses_have_the_types_that_the_java_and_go_sdks_read() {
    let api = TestApi::new().await;
    // The Go SDK sends its zero values.
    api.ok("chatroom/create_new", "chatroomId=a&destroyType=0&destroyTime=0&isBan=true").await;
    let room = api.ok("chatroom/get", "chatroomId=a").await;
    assert_eq!((&room["ban"], &room["destroyTime"]), (&json!(true), &json!(60)));
    assert!(room["createTime"].as_u64().unwrap().abs_diff(api.hub.now().millis()) < 600_000);
    let _device = api.connect("ann", Timestamp::ZERO).await.unwrap();
    api.ok("chatroom/join", "chatroomId=a&userId=ann").await;
    assert_eq!(api.ok("chatroom/user/exist", "chatroomId=a&userId=ann").await["isInChrm"], true);
    assert_eq!(api.ok("chatroom/user/exist", "chatroomId=a&userId=bo").await["isInChrm"], false);
    let sent =
        api.ok("message/chatroom/publish", "fromUserId=bo&toChatroomId=a&objectName=x&content=y").await;
    assert_eq!(sent["messageUIDs"][0]["chatroomId"], "a");
}

#[tokio::test]
async fn a_destroyed_room_keeps_only_its_mutes_and_bans() {
    let api = TestApi::new().await;
    api.ok("chatroom/create_new", "chatroomId=a&destroyType=1&destroyTime=90&isBan=1&whiteUserIds=ann").await;
    api.ok("chatroom/user/gag/add", "chatroomId=a&userId=bo&minute=5").await;
    api.ok("chatroom/user/block/add", "chatroomId=a&userId=cy&minute=5").await;
    api.ok("chatroom/destroy", "chatroomId=a").await;
    api.ok("chatroom/create", "chatroom[a]=").await;
    let room = api.ok("chatroom/get", "chatroomId=a").await;
    assert_eq!((&room["ban"], &room["destroyType"]), (&json!(false), &json!(0)));
    assert_eq!(api.ok("chatroom/user/ban/whitelist/query", "chatroomId=a").await["userIds"], json!([]));
    for (list, user) in [("gag/list", "bo"), ("block/list", "cy")] {
        let answer = api.ok(&format!("chatroom/user/{list}"), "chatroomId=a").await;
        assert_eq!(answer["users"][0]["userId"], user, "{list}");
    }
}

#[tokio::test]
async fn a_banned_user_cannot_be_put_into_the_room() {
    let api = TestApi::new().await;
    let _device = api.connect("bo", Timestamp::ZERO).await.unwrap();
    api.ok("chatroom/user/block/add", "chatroomId=a&userId=bo&minute=5").await;
    assert!(api.refused("chatroom/join", "chatroomId=a&userId=bo").await.contains("banned"));
    assert_eq!(api.ok("chatroom/user/query", "chatroomId=a&count=0").await["total"], 0);
}

#[tokio::test]
async fn a_refused_call_creates_no_room() {
    let api = TestApi::new().await;
    let many = (0..101).map(|i| format!("&entryInfo[k{i}]=v")).collect::<String>();
    for (path, form, cause) in [
        ("chatroom/create_new", "entryInfo[k]=v".to_owned(), "entryOwnerId"),
        ("chatroom/create_new", format!("entryOwnerId=ann{many}"), "100 attributes"),
        ("chatroom/entry/set", "userId=ann&key=k&value=v&objectName=x".to_owned(), "content"),
    ] {
        assert!(api.refused(path, format!("chatroomId=a&{form}")).await.contains(cause), "{cause}");
        assert_eq!(api.ok("chatroom/query", "chatroomId=a").await["chatRooms"], json!([]), "{cause}");
    }
}

#[tokio::test]
async fn the_level_of_notifications_decides_unless_it_is_zero() {
    let api = TestApi::new().await;
    let of = "conversationType=3&requestId=ann&targetId=club";
    for (form, muted, level) in [
        ("unpushLevel=5", 1, 5),
        ("isMuted=1&unpushLevel=-1", 0, -1),
        ("isMuted=0&unpushLevel=2", 1, 2),
        ("unpushLevel=0", 0, 0),
        ("isMuted=1&unpushLevel=0", 1, 5),
    ] {
        api.ok("conversation/notification/set", format!("{of}&{form}")).await;
        let found = api.ok("conversation/notification/get", of).await;
        assert_eq!((&found["isMuted"], &found["unpushLevel"]), (&json!(muted), &json!(level)), "{form}");
    }
    assert_eq!(api.refused("conversation/notification/set", of).await, "isMuted is required.");
}
