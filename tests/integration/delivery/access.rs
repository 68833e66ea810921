//! Who sees what, and who may write.

use crate::common::{BEGINNING, Device, TestNode, text_message, texts, user};
use hongyan_core::{log::GroupKey, model::Kind};
use serde_json::{Value, json};

const CLUB: (&str, &str) = ("groupId", "club");

async fn join(node: &TestNode, members: &[&str]) {
    let form: Vec<_> = members.iter().map(|member| ("userId", *member)).chain([CLUB]).collect();
    node.api().post("group/join", &form).await;
}

fn message(kind: u8, text: &str) -> Value {
    let mut message = text_message("club", text);
    message["kind"] = json!(kind);
    message
}

async fn history(device: &mut Device, kind: u8) -> Vec<String> {
    let page = device.request(json!({ "t": "history", "kind": kind, "target": "club" })).await;
    texts(page["messages"].as_array().unwrap())
}

#[tokio::test]
async fn a_status_message_reaches_only_the_current_members_that_it_names() {
    let node = TestNode::start().await;
    join(&node, &["ann", "bo", "cy", "di"]).await;
    let (mut ann, mut bo, mut cy) =
        (node.connect("ann").await, node.connect("bo").await, node.connect("cy").await);
    let mut di = node.connect("di").await;
    node.api().post("group/quit", &[CLUB, ("userId", "di")]).await;
    for (text, to) in [("for bo", Some(json!(["bo", "di"]))), ("for all", None)] {
        let mut status = message(3, text);
        status["status"] = json!(true);
        if let Some(to) = to {
            status["to"] = to;
        }
        ann.request(status).await;
    }
    assert_eq!([bo.hears().await, bo.hears().await, cy.hears().await], ["for bo", "for all", "for all"]);
    di.expect_nothing().await;
}

#[tokio::test]
async fn a_recall_is_no_way_to_write_to_a_conversation() {
    let node = TestNode::start().await;
    join(&node, &["ann", "bo"]).await;
    let (mut ann, mut bo, mut eve) =
        (node.connect("ann").await, node.connect("bo").await, node.connect("eve").await);
    ann.request(json!({ "t": "room_join", "target": "club" })).await;
    ann.request(json!({ "t": "block", "user": "eve" })).await;
    let recall = |kind: u8, target: &str, cid: &Value| json!({ "t": "recall", "kind": kind, "target": target, "cid": cid, "extra": "text" });
    let invented = &message(3, "never sent")["id"];
    for (kind, target, code) in [
        (3, "club", "not_member"),
        (4, "club", "not_member"),
        (1, "ann", "blocked"),
        (6, "ann", "not_allowed"),
    ] {
        assert_eq!(eve.error_code(recall(kind, target, invented)).await, code);
    }
    ann.expect_nothing().await;
    // A former member can take back a message, but not add a text.
    let sent = message(3, "oops");
    bo.request(sent.clone()).await;
    node.api().post("group/quit", &[CLUB, ("userId", "bo")]).await;
    bo.request(recall(3, "club", &sent["id"])).await;
    assert_eq!(ann.frame("recall").await.get("extra"), None);
}

#[tokio::test]
async fn the_recall_of_an_unknown_message_or_one_of_a_dismissed_group_has_no_explanation() {
    for (kind, number) in [(Kind::Group, 3), (Kind::Chatroom, 4)] {
        let node = TestNode::start().await;
        let enter = async |name| {
            join(&node, &[name]).await;
            let mut device = node.connect(name).await;
            device.request(json!({ "t": "room_join", "target": "club" })).await;
            device
        };
        let recall = async |id: &str| {
            let kind = number.to_string();
            let about = [("fromUserId", "ann"), ("targetId", "club"), ("conversationType", &kind)];
            let message = [("messageUID", id), ("sentTime", "1"), ("extra", "why")];
            node.api().post("message/recall", &[about, message].concat()).await;
        };
        let old = enter("ann").await.request(message(number, "old")).await;
        let initiator = hongyan_hub::Initiator::silent(user("club").app());
        node.hub.dismiss(&initiator, &GroupKey::new(kind, user("club"))).await.unwrap();
        let mut bo = enter("bo").await;
        // The second one may have been for some members, at another node.
        for id in [old["id"].as_str().unwrap(), "01HF7YAT000000000000000000"] {
            recall(id).await;
            let entry = bo.frame("recall").await;
            assert_eq!((entry["id"].as_str(), entry.get("extra")), (Some(id), None), "{kind:?}");
        }

        let new = enter("ann").await.request(message(number, "new")).await;
        recall(new["id"].as_str().unwrap()).await;
        assert_eq!(bo.frame("recall").await["extra"], "why", "{kind:?}");
    }
}

#[tokio::test]
async fn a_stored_message_is_acknowledged_again_after_its_sender_has_left() {
    let node = TestNode::start().await;
    join(&node, &["ann"]).await;
    let (mut ann, mut sent) = (node.connect("ann").await, message(3, "bye"));
    ann.request(sent.clone()).await;
    node.api().post("group/quit", &[CLUB, ("userId", "ann")]).await;
    sent["again"] = json!(true);
    assert_eq!(ann.request(sent).await["dup"], true);
}

#[tokio::test]
async fn a_group_that_is_created_again_starts_empty() {
    let node = TestNode::start().await;
    join(&node, &["ann", "bo", "cy"]).await;
    node.api().post("group/history/set", &[("open", "1")]).await;
    let (mut ann, mut cy) = (node.connect("ann").await, node.connect("cy").await);
    ann.request(message(3, "old")).await;
    node.api().post("group/user/gag/add", &[CLUB, ("userId", "bo"), ("minute", "0")]).await;
    node.api().post("group/ban/add", &[CLUB]).await;
    node.hub
        .dismiss(
            &hongyan_hub::Initiator::silent(user("club").app()),
            &GroupKey::new(Kind::Group, user("club")),
        )
        .await
        .unwrap();
    join(&node, &["ann", "bo", "di"]).await;
    let (mut bo, mut di) =
        (node.device("bo", "web").cursor(BEGINNING).connect().await, node.connect("di").await);
    assert_eq!((bo.texts(), bo.unread().await), (vec![], 0));
    bo.request(message(3, "new")).await;
    for device in [&mut ann, &mut bo, &mut di] {
        assert_eq!(history(device, 3).await, ["new"]);
    }
    assert_eq!(history(&mut cy, 3).await, ["old"]);
}

#[tokio::test]
async fn final_dismissals_that_arrive_together_all_keep_their_time() {
    let node = TestNode::start().await;
    join(&node, &["ann"]).await;
    let (initiator, club) =
        (hongyan_hub::Initiator::silent(user("club").app()), GroupKey::new(Kind::Group, user("club")));
    futures_util::future::try_join_all((0..5).map(|_| node.hub.dismiss(&initiator, &club))).await.unwrap();
    let dismissals = node.hub.read(move |view| hongyan_core::read::dismissals(view, &club)).await.unwrap();
    assert_eq!(dismissals.finals.len(), 5);
}

#[tokio::test]
async fn a_room_that_is_created_again_starts_empty_and_a_ban_covers_its_history() {
    let node = TestNode::start().await;
    let (mut ann, mut bo) = (node.connect("ann").await, node.connect("bo").await);
    let (enter, room) = (json!({ "t": "room_join", "target": "club" }), ("chatroomId", "club"));
    ann.request(enter.clone()).await;
    ann.request(message(4, "old")).await;
    node.api().post("chatroom/user/gag/add", &[room, ("userId", "ann"), ("minute", "10")]).await;
    node.api().post("chatroom/user/block/add", &[room, ("userId", "bo"), ("minute", "10")]).await;
    assert_eq!(bo.error_code(json!({ "t": "history", "kind": 4, "target": "club" })).await, "not_member");
    node.hub
        .dismiss(
            &hongyan_hub::Initiator::silent(user("club").app()),
            &GroupKey::new(Kind::Chatroom, user("club")),
        )
        .await
        .unwrap();
    assert_eq!(ann.frame("room").await["end"], "closed");
    assert_eq!(ann.request(enter).await["messages"], json!([]));
    assert_eq!(ann.error_code(message(4, "muted")).await, "muted");
    assert_eq!(bo.error_code(json!({ "t": "history", "kind": 4, "target": "club" })).await, "not_member");

    node.api().post("chatroom/user/gag/rollback", &[room, ("userId", "ann")]).await;
    node.api().post("chatroom/user/block/rollback", &[room, ("userId", "bo")]).await;
    ann.request(message(4, "new")).await;
    assert_eq!(history(&mut bo, 4).await, ["new"]);
}

#[tokio::test]
async fn clients_cannot_join_a_group_that_is_full() {
    let node =
        TestNode::with_config(|config| (config.groups.max_members, config.groups.client_join) = (2, true))
            .await;
    join(&node, &["ann", "bo"]).await;
    let add = json!({ "t": "group_add", "kind": 3, "target": "club", "users": ["cy"] });
    assert_eq!(node.connect("cy").await.error_code(add).await, "full");
}

#[tokio::test]
async fn mentions_are_understood_as_back_ends_write_them() {
    let node = TestNode::start().await;
    join(&node, &["ann", "7"]).await;
    let (mut ann, mut seven) = (node.connect("ann").await, node.connect("7").await);
    for info in [
        json!({ "type": "1" }),
        json!({ "type": 1, "userIdList": null }),
        json!({ "type": "2", "userIdList": [7] }),
    ] {
        let mut sent = message(3, "look");
        (sent["mentioned"], sent["content"]["mentionedInfo"]) = (json!(true), info);
        let id = ann.request(sent).await["id"].clone();
        let listed = seven.request(json!({ "t": "conversation", "kind": 3, "target": "club" })).await;
        assert_eq!(listed["conversation"]["mention"], id);
    }
}
