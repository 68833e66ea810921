//! Calls that manage groups.

use super::test_api::TestApi;
use serde_json::{Value, json};

async fn members(api: &TestApi, group: &str) -> Value {
    api.ok("group/user/query", format!("groupId={group}")).await["users"].clone()
}

async fn groups(api: &TestApi, user: &str) -> Value {
    api.ok("user/group/query", format!("userId={user}")).await["groups"].clone()
}

#[tokio::test]
async fn members_join_and_leave() {
    let api = TestApi::new().await;
    api.ok("group/create", "userId=ann&userId=bo&userId=ann&groupId=club&groupName=Club").await;
    assert_eq!(members(&api, "club").await, json!([{ "id": "ann" }, { "id": "bo" }]));
    api.ok("group/join", "userId=cy&groupId=club&groupName=Another+name").await;
    assert_eq!(groups(&api, "cy").await, json!([{ "id": "club", "name": "Club" }]), "it keeps its name");
    api.ok("group/refresh", "groupId=club&groupName=Renamed").await;
    assert_eq!(groups(&api, "cy").await[0]["name"], "Renamed");
    api.ok("group/quit", "userId=bo&userId=nobody&groupId=club").await;
    assert_eq!(members(&api, "club").await, json!([{ "id": "ann" }, { "id": "cy" }]));
    api.ok("group/dismiss", "userId=whoever&groupId=club").await;
    assert_eq!((members(&api, "club").await, groups(&api, "ann").await), (json!([]), json!([])));
    api.ok("group/create", "userId=ann&groupId=club&groupName=Again").await;
    assert_eq!(groups(&api, "ann").await, json!([{ "id": "club", "name": "Again" }]));
}

#[tokio::test]
async fn nothing_is_stored_for_users_who_are_members_already() {
    let api = TestApi::new().await;
    api.ok("group/create", "userId=ann&groupId=club&groupName=Club").await;
    let items = async || api.hub.status().await.unwrap().items;
    let before = items().await;
    api.ok("group/join", "userId=ann&groupId=club").await;
    api.ok("group/quit", "userId=bo&groupId=club").await;
    assert_eq!(items().await, before);
}

#[tokio::test]
async fn sync_sets_the_groups_of_a_user() {
    let api = TestApi::new().await;
    api.ok("group/create", "userId=ann&groupId=a&groupName=A").await;
    api.ok("group/create", "userId=ann&groupId=b&groupName=B").await;
    api.ok("group/sync", "userId=ann&group[b]=Other&group%5Bc%5D=C").await;
    assert_eq!(groups(&api, "ann").await, json!([{ "id": "b", "name": "B" }, { "id": "c", "name": "C" }]));
    api.ok("group/sync", "userId=ann").await;
    assert_eq!(groups(&api, "ann").await, json!([]));
}

#[tokio::test]
async fn mutes_can_be_listed() {
    let api = TestApi::new().await;
    api.ok("group/user/gag/add", "userId=ann&userId=bo&groupId=club&minute=10").await;
    api.ok("group/user/gag/add", "userId=cy&minute=0").await;
    api.ok("group/user/gag/rollback", "userId=bo&groupId=club").await;
    let muted = async |form: &str| {
        let users = api.ok("group/user/gag/list", form.to_owned()).await["users"].clone();
        let ids = users.as_array().unwrap().iter().map(|user| user["userId"].clone());
        ids.collect::<Vec<_>>()
    };
    assert_eq!((muted("groupId=club").await, muted("").await), (vec![json!("ann")], vec![json!("cy")]));

    api.ok("group/ban/add", "groupId=club&groupId=team").await;
    api.ok("group/ban/rollback", "groupId=team").await;
    let all = api.ok("group/ban/query", "").await;
    assert_eq!(all["groupinfo"], json!([{ "groupId": "club", "stat": 1 }]));
    let some = api.ok("group/ban/query", "groupId=team&groupId=club").await;
    assert_eq!(
        some["groupinfo"],
        json!([{ "groupId": "team", "stat": 0 }, { "groupId": "club", "stat": 1 }])
    );
    api.ok("group/user/ban/whitelist/add", "groupId=club&userId=bo&userId=ann").await;
    api.ok("group/user/ban/whitelist/rollback", "groupId=club&userId=bo").await;
    assert_eq!(api.ok("group/user/ban/whitelist/query", "groupId=club").await["userIds"], json!(["ann"]));
}

#[tokio::test]
async fn invalid_calls_are_refused() {
    let api = TestApi::new().await;
    for (path, form) in [
        ("group/create", "userId=ann&groupId=club"),
        ("group/join", "groupId=club"),
        ("group/quit", "userId=ann"),
        ("group/refresh", "groupId=club"),
        ("group/user/gag/add", "userId=ann&groupId=club&minute=43201"),
        (
            "message/group/publish",
            "fromUserId=a&toGroupId=club&toGroupId=team&toUserId=b&objectName=x&content=y",
        ),
    ] {
        assert_eq!(api.error(&format!("/{path}.json"), form).await, (400, 1002), "{path}");
    }
}

#[tokio::test]
async fn sync_does_not_leave_groups_that_it_cannot_read() {
    let api = TestApi::new().await;
    api.ok("group/create", "userId=ann&groupId=a&groupName=A").await;
    for list in ["group=a", "group[]=a", "group[0][id]=a&group[0][name]=A", "groups[a]=A", "group[%FF]=A"] {
        assert!(
            api.refused("group/sync", format!("userId=ann&{list}")).await.starts_with("group "),
            "{list}"
        );
    }
    api.ok("group/sync", "userId=ann&group[a]=&group[b]=").await;
    assert_eq!(groups(&api, "ann").await, json!([{ "id": "a", "name": "A" }, { "id": "b", "name": "" }]));
}

#[tokio::test]
async fn a_dismissed_group_starts_empty() {
    let api = TestApi::new().await;
    api.ok("group/create", "userId=ann&userId=bo&groupId=club&groupName=Club").await;
    api.ok("group/user/gag/add", "userId=bo&groupId=club&minute=0").await;
    api.ok("group/ban/add", "groupId=club").await;
    api.ok("group/user/ban/whitelist/add", "groupId=club&userId=ann").await;
    api.ok("group/dismiss", "userId=ann&groupId=club").await;
    api.ok("group/create", "userId=ann&userId=bo&groupId=club&groupName=Club").await;
    assert_eq!(api.ok("group/user/gag/list", "groupId=club").await["users"], json!([]));
    assert_eq!(api.ok("group/ban/query", "groupId=club").await["groupinfo"][0]["stat"], 0);
    assert_eq!(api.ok("group/user/ban/whitelist/query", "groupId=club").await["userIds"], json!([]));
}
