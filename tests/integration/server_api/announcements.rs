//! Messages that announce changes: `bindNotifyMsg` for groups, `needNotify` for chatrooms.

use super::test_api::{Device, Event, TestApi};
use hongyan_core::model::{Kind, Timestamp};
use serde_json::{Value, json};

#[tokio::test]
async fn members_who_join_or_leave_get_the_message_of_the_change() {
    let api = TestApi::new().await;
    let mut bo = api.connect("bo", Timestamp::ZERO).await.unwrap();
    for path in ["create", "refresh", "quit", "join", "dismiss"] {
        let change = "userId=bo&groupId=club&groupName=Club&maxMember=0";
        let message =
            format!("bindNotifyMsg=true&fromUserId=ann&objectName=RC:GrpNtf&content={path}&pushExt=");
        let sent = api.ok(&format!("group/{path}"), format!("{change}&{message}")).await;
        let Event::Entry(item) = bo.next().await else { panic!("{path}") };
        assert_eq!(item.message().unwrap().content.text(), path);
        assert_eq!(sent["messageUID"], item.concerned().message.to_string());
    }
}

#[tokio::test]
async fn a_change_without_its_message_is_refused() {
    let api = TestApi::new().await;
    let form = "userId=bo&groupId=club&groupName=Club&fromUserId=ann&objectName=x";
    assert_eq!(api.refused("group/create", format!("{form}&bindNotifyMsg=1")).await, "content is required.");
    assert_eq!(api.ok("group/user/query", "groupId=club").await["users"], json!([]));
    api.ok("group/create", format!("{form}&bindNotifyMsg=false&content=y")).await;
    assert!(api.contents("bo").await.is_empty());
}

/// The kind, class and content of the next status message.
async fn notice(device: &mut Device) -> (Kind, String, Value) {
    let Event::Status(message) = device.next().await else { panic!("no status message") };
    (message.kind, message.class.to_string(), serde_json::from_slice(message.content.json()).unwrap())
}

#[tokio::test]
async fn changes_in_a_room_are_announced_on_request() {
    const MUTE: &str = "RC:ChrmBanMsg";
    const BAN: &str = "RC:ChrmBlockMsg";
    let api = TestApi::new().await;
    let mut ann = api.connect("ann", Timestamp::ZERO).await.unwrap();
    let mut bo = api.connect("bo", Timestamp::ZERO).await.unwrap();
    api.ok("chatroom/join", "chatroomId=a&userId=ann").await;
    let form = "chatroomId=a&userId=bo&minute=2&extra=why";
    for (path, class, number, to_room, to_user) in [
        ("user/gag/add", MUTE, 1, true, false),
        ("user/gag/rollback", MUTE, 0, true, false),
        ("ban/add", MUTE, 3, true, false),
        ("ban/rollback", MUTE, 2, true, false),
        ("user/ban/whitelist/add", MUTE, 5, true, false),
        ("user/ban/whitelist/rollback", MUTE, 4, true, false),
        ("user/ban/add", MUTE, 7, false, true),
        ("user/ban/remove", MUTE, 6, false, true),
        ("user/block/add", BAN, 1, true, true),
        ("user/block/rollback", BAN, 0, true, true),
    ] {
        let path = format!("chatroom/{path}");
        api.ok(&path, form).await;
        api.ok(&path, format!("{form}&needNotify=true")).await;
        for (device, kind, expected) in
            [(&mut ann, Kind::Chatroom, to_room), (&mut bo, Kind::System, to_user)]
        {
            if expected {
                let (is_kind, is_class, content) = notice(device).await;
                assert_eq!(
                    (is_kind, &*is_class, &content["operateType"]),
                    (kind, class, &json!(number)),
                    "{path}"
                );
                assert_eq!(content["extra"], "why");
                if number == 1 {
                    assert_eq!(
                        (&content["userList"], &content["durationTime"]),
                        (&json!(["bo"]), &json!(120_000))
                    );
                }
            }
            assert!(device.is_idle(), "{path}");
        }
    }
}
