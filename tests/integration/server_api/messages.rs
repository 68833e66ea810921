//! Messages and recalls of the back end.

use super::test_api::{Event, TestApi, user};
use hongyan_core::{
    log::{Body, Item, RecallMarks},
    model::{Conversation, Flags, Kind, Message, Timestamp},
};
use serde_json::json;
use std::sync::Arc;

/// Form fields of a text message.
const HI: &str = "objectName=RC:TxtMsg&content=%7B%22content%22%3A%22hi%22%7D";

/// The messages in the inbox of a user.
async fn messages(api: &TestApi, id: &str) -> Vec<Arc<Item>> {
    let mut items = api.inbox(id).await;
    items.retain(|item| item.message().is_some());
    items
}

/// The id of a message, as the API returns it.
fn uid(item: &Item) -> String {
    item.concerned().message.to_string()
}

fn message(item: &Item) -> &Message {
    item.message().expect("a message")
}

#[tokio::test]
async fn a_private_message_reaches_each_receiver_once() {
    let api = TestApi::new().await;
    let mut device = api.connect("bo", Timestamp::ZERO).await.unwrap();
    let form =
        format!("fromUserId=ann&toUserId=bo&toUserId=cy&toUserId=bo&{HI}&pushContent=Hi&pushData=%7B%7D");
    let sent = api.ok("message/private/publish", form).await;
    let Event::Entry(item) = device.next().await else { panic!("no entry") };
    let message = message(&item);
    assert_eq!(message.content.text(), r#"{"content":"hi"}"#);
    assert_eq!((message.from.id(), &*message.to, message.kind), ("ann", "bo", Kind::Private));
    assert_eq!(message.push.as_ref().unwrap().text, "Hi");
    assert!(device.is_idle(), "received twice");

    let uids = sent["messageUIDs"].as_array().unwrap();
    assert_eq!((uids.len(), &uids[0]["userId"], &uids[1]["userId"]), (2, &json!("bo"), &json!("cy")));
    assert_eq!(uids[0]["messageUID"], uid(&item));
    assert_eq!(uids[0]["sentTime"], item.concerned().message.time().millis());
    assert_eq!(uid(&messages(&api, "cy").await[0]), uids[1]["messageUID"]);
    assert_ne!(uids[0]["messageUID"], uids[1]["messageUID"]);
    assert_eq!(messages(&api, "ann").await, []);
    assert_eq!((api.unread("bo").await, api.unread("ann").await), (1, 0));
}

#[tokio::test]
async fn the_sender_gets_a_copy_on_request() {
    let api = TestApi::new().await;
    api.ok("message/publish", format!("fromUserId=ann&toUserId=bo&{HI}&isIncludeSender=1")).await;
    let (mine, theirs) = (messages(&api, "ann").await, messages(&api, "bo").await);
    assert_eq!((mine.len(), mine), (1, theirs));
    assert_eq!(api.unread("ann").await, 0);
}

#[tokio::test]
async fn messages_can_be_sent_without_counting_or_storing_them() {
    let api = TestApi::new().await;
    for more in ["isPersisted=0", "isCounted=0", "isCounted=&isPersisted="] {
        api.ok("message/private/publish", format!("fromUserId=ann&toUserId=bo&{HI}&{more}")).await;
    }
    let flags: Vec<u8> = messages(&api, "bo").await.iter().map(|item| message(item).flags.0).collect();
    let (stored, counted, alone) =
        (Flags::STORED.0, Flags::COUNTED.0, Flags::NO_SENDER_COPY.0 | Flags::FROM_SERVER.0);
    assert_eq!(flags, [alone, stored | alone, stored | counted | alone]);
    assert_eq!(api.unread("bo").await, 1);
}

#[tokio::test]
async fn a_system_message_belongs_to_the_conversation_with_its_sender() {
    let api = TestApi::new().await;
    api.ok("message/system/publish", format!("fromUserId=__system__&toUserId=bo&{HI}")).await;
    let received = messages(&api, "bo").await;
    let want = Conversation { kind: Kind::System, target: "__system__".into() };
    assert_eq!(message(&received[0]).conversation(&user("bo")), want);
}

#[tokio::test]
async fn blocks_apply_on_request_only_and_are_not_reported() {
    let api = TestApi::new().await;
    api.ok("user/blacklist/add", "userId=bo&blackUserId=ann").await;
    let form = format!("fromUserId=ann&toUserId=bo&toUserId=cy&{HI}");
    let sent = api.ok("message/private/publish", format!("{form}&verifyBlacklist=1")).await;
    assert_eq!(sent["messageUIDs"].as_array().unwrap().len(), 1);
    assert_eq!(messages(&api, "bo").await.len(), 0);
    assert_eq!(messages(&api, "cy").await.len(), 1);
    api.ok("message/private/publish", form).await;
    assert_eq!(messages(&api, "bo").await.len(), 1);
}

#[tokio::test]
async fn the_back_end_can_send_messages_of_a_banned_user() {
    let api = TestApi::new().await;
    api.ok("user/block", "userId=ann&minute=1").await;
    api.ok("message/private/publish", format!("fromUserId=ann&toUserId=bo&{HI}")).await;
    assert_eq!(messages(&api, "bo").await.len(), 1);
}

#[tokio::test]
async fn a_status_message_is_not_stored() {
    let api = TestApi::new().await;
    let mut device = api.connect("bo", Timestamp::ZERO).await.unwrap();
    let form = "fromUserId=ann&toUserId=bo&toUserId=cy&objectName=RC:TypSts&content={}";
    let sent = api.ok("message/private/publish", form).await;
    assert_eq!(sent["messageUIDs"].as_array().unwrap().len(), 2);
    assert!(matches!(device.next().await, Event::Status(message) if &*message.class == "RC:TypSts"));
    assert_eq!((messages(&api, "bo").await, messages(&api, "cy").await), (vec![], vec![]));
}

#[tokio::test]
async fn a_request_may_have_a_thousand_receivers() {
    let api = TestApi::new().await;
    let mut form = format!("fromUserId=ann&{HI}&isIncludeSender=1");
    for i in 0..1_000 {
        form.push_str(&format!("&toUserId=user-{i}"));
    }
    let sent = api.ok("message/private/publish", form.clone()).await;
    assert_eq!(sent["messageUIDs"].as_array().unwrap().len(), 1_000);
    assert_eq!(messages(&api, "ann").await.len(), 1_000);
    assert_eq!(messages(&api, "user-999").await.len(), 1);
    form.push_str("&toUserId=one-more");
    assert_eq!(api.error("/message/private/publish.json", form).await, (400, 1002));
}

#[tokio::test]
async fn a_message_can_be_recalled_by_its_sender() {
    let api = TestApi::new().await;
    for (path, kind) in [("message/private/publish", 1), ("message/system/publish", 6)] {
        let sent = api.ok(path, format!("fromUserId=ann&toUserId=bo&{HI}")).await;
        let (uid, at) = (&sent["messageUIDs"][0]["messageUID"], &sent["messageUIDs"][0]["sentTime"]);
        let uid = uid.as_str().unwrap();
        let recall = |from: &str, to: &str| {
            format!(
                "fromUserId={from}&targetId={to}&messageUID={uid}&sentTime={at}&conversationType={kind}&extra=sorry"
            )
        };
        if kind == 1 {
            assert_eq!(api.error("/message/recall.json", recall("bo", "ann")).await, (400, 1002));
        }
        for _ in 0..2 {
            api.ok("message/recall", recall("ann", "bo")).await;
        }
        let inbox = api.inbox("bo").await;
        let recalls: Vec<_> = inbox
            .iter()
            .filter_map(|item| match &item.body {
                Body::Recall(recall) => Some((recall.id.to_string(), recall.from.id(), &*recall.extra)),
                _ => None,
            })
            .filter(|(id, ..)| id == uid)
            .collect();
        assert_eq!(recalls, [(uid.to_owned(), "ann", "sorry")], "one recall is stored");
        let recalled = inbox.iter().find(|item| item.message().is_some() && self::uid(item) == uid).unwrap();
        let recalled = message(recalled);
        assert!(recalled.flags.has(Flags::RECALLED) && !recalled.content.text().contains("hi"));
    }
}

#[tokio::test]
async fn the_recall_of_an_unknown_message_succeeds() {
    let api = TestApi::new().await;
    for kind in [1, 2, 3, 4, 6, 10] {
        for uid in ["5GSB-RPM1-KP8H-9JHF", "01HF7YAT000000000000000000"] {
            let form = format!(
                "fromUserId=ann&targetId=bo&messageUID={uid}&sentTime=1519444243981&conversationType={kind}"
            );
            api.ok("message/recall", form).await;
        }
    }
}

#[tokio::test]
async fn blocks_apply_to_status_messages_on_request() {
    let api = TestApi::new().await;
    let mut device = api.connect("bo", Timestamp::ZERO).await.unwrap();
    api.ok("user/blacklist/add", "userId=bo&blackUserId=ann").await;
    let form = format!("fromUserId=ann&toUserId=bo&{HI}");
    let sent = api.ok("statusmessage/private/publish", format!("{form}&verifyBlacklist=1")).await;
    assert_eq!((&sent["messageUIDs"], device.is_idle()), (&json!([]), true));
    let sent = api.ok("statusmessage/private/publish", form).await;
    assert_eq!(sent["messageUIDs"][0]["userId"], "bo");
    assert!(matches!(device.next().await, Event::Status(_)));
}

#[tokio::test]
async fn a_recall_has_the_marks_of_the_call() {
    let api = TestApi::new().await;
    for (admin, delete) in [(true, false), (false, true), (false, false)] {
        let sent = api.ok("message/private/publish", format!("fromUserId=ann&toUserId=bo&{HI}")).await;
        let uid = sent["messageUIDs"][0]["messageUID"].as_str().unwrap();
        let form = format!("fromUserId=ann&targetId=bo&messageUID={uid}&sentTime=1&conversationType=1");
        api.ok("message/recall", format!("{form}&isAdmin={}&isDelete={}", u8::from(admin), u8::from(delete)))
            .await;
        let last = api.inbox("bo").await.pop().unwrap();
        let Body::Recall(recall) = &last.body else { panic!("{last:?}") };
        assert_eq!(recall.marks, RecallMarks { admin, delete, keeps_last: false });
    }
}
