//! Requests as real back ends write them give the same result as clean ones, or an error with the cause.

use super::test_api::{Event, FORM, Response, TestApi};
use axum::body::Body;
use hongyan_core::model::Timestamp;
use serde_json::json;

const TO_CLUB: &str = "fromUserId=ann&toGroupId=club&objectName=x";

async fn club() -> TestApi {
    let api = TestApi::new().await;
    api.ok("group/create", "userId=ann&userId=bo&userId=cy&userId=di&groupId=club&groupName=Club").await;
    api
}

async fn send(api: &TestApi, path: &str, media: &str, body: impl Into<Body>) -> Response {
    api.send_json(TestApi::request(path, media).body(body.into()).unwrap()).await
}

fn multipart(fields: &[(&str, &str)]) -> String {
    let part = |(name, value): &(&str, &str)| {
        format!("------a1\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n")
    };
    fields.iter().map(part).collect::<String>() + "------a1--\r\n"
}

#[tokio::test]
async fn every_spelling_of_a_list_reaches_only_its_receivers() {
    let api = club().await;
    let lists = [
        "toUserId=bo&toUserId=di",
        "toUserId[0]=bo&toUserId[1]=di",
        "toUserId%5B%5D=bo&toUserId%5B%5D=di",
        "toUserId=&amp;toUserId%5B3%5D=bo&toUserId=di",
        r#"toUserId=["bo","di"]"#,
    ];
    for list in lists {
        api.ok("message/group/publish", format!("{TO_CLUB}&content=secret&{list}")).await;
    }
    let in_query = "/message/group/publish.json?toUserId=bo&toUserId=di";
    assert_eq!(api.post(in_query, format!("{TO_CLUB}&content=secret")).await.code(), 200);
    for (user, count) in [("bo", 6), ("cy", 0), ("di", 6)] {
        assert_eq!(api.contents(user).await.len(), count, "{user}");
    }
}

#[tokio::test]
async fn an_unusable_list_of_receivers_does_not_mean_everybody() {
    let api = club().await;
    let mut device = api.connect("cy", Timestamp::ZERO).await.unwrap();
    for path in ["message/group/publish", "statusmessage/group/publish"] {
        for list in [
            "toUserId=",
            "toUserId[]=",
            "toUserId=[]",
            "toUserId[0][id]=bo",
            "toUserId%255B0%255D=bo",
            "toUserId=%FF",
            "toUserIds=bo",
            "touserid=bo",
            "toUserId=Array",
        ] {
            let why = api.refused(path, format!("{TO_CLUB}&content=secret&{list}")).await;
            assert!(why.starts_with("toUserId "), "{list}: {why}");
        }
        for list in [json!([]), json!([null]), json!(""), json!({}), json!([{"id": "bo"}])] {
            let body = json!({"fromUserId": "ann", "toGroupId": "club", "objectName": "x", "content": "y", "toUserId": list});
            assert!(api.refused(path, body.to_string()).await.starts_with("toUserId "), "{list}");
        }
    }
    assert!(device.is_idle());
    let to_room = "fromUserId=ann&toChatroomId=a&objectName=x&content=secret&toUserId=bo";
    assert!(api.refused("message/chatroom/publish", to_room).await.starts_with("toUserId "));
    assert!(api.refused("group/history/set", "groupId=&open=1").await.starts_with("groupId is empty"));
}

#[tokio::test]
async fn a_status_message_can_be_for_some_members() {
    let api = club().await;
    let mut bo = api.connect("bo", Timestamp::ZERO).await.unwrap();
    let mut cy = api.connect("cy", Timestamp::ZERO).await.unwrap();
    api.ok("statusmessage/group/publish", format!("{TO_CLUB}&content=secret&toUserId=bo")).await;
    assert!(matches!(bo.next().await, Event::Status(_)));
    assert!(cy.is_idle());
}

#[tokio::test]
async fn a_joined_list_is_refused_unless_it_is_an_id() {
    let api = TestApi::new().await;
    api.ok("user/getToken", "userId=bo&name=Bo").await;
    let form = |to: &str| format!("fromUserId=ann&objectName=x&content=hi&toUserId={to}");
    for to in ["bo,cy", "[bo,+cy]", "['cy',+'bo']", "bo;cy"] {
        assert!(api.refused("message/private/publish", form(to)).await.contains("looks like a list"), "{to}");
    }
    api.ok("message/private/publish", form("cn=cy,dc=example")).await;
    api.ok("user/getToken", "userId=bo,cy&name=Both").await;
    api.ok("message/private/publish", form("bo,cy")).await;
    assert_eq!((api.contents("bo,cy").await.len(), api.contents("bo").await.len()), (1, 0));
}

#[tokio::test]
async fn a_repeated_parameter_is_not_cut_to_one() {
    let api = TestApi::new().await;
    for (path, form) in [
        ("user/checkOnline", "userId=a&userId=b"),
        ("group/join", "userId=a&groupId=x&groupId=y"),
        ("chatroom/keepalive/add", "chatroomId[0]=x&chatroomId[1]=y"),
        ("message/private/publish", "fromUserId=a&toUserId=b&objectName=x&content=hi&content=extra"),
    ] {
        assert!(api.refused(path, form).await.contains("several times"), "{path}");
    }
    assert_eq!(api.post("/user/checkOnline.json?userId=a", "userId=a").await.code(), 200);
    assert_eq!(api.post("/user/checkOnline.json?userId=a", "userId=b").await.code(), 1002);
}

#[tokio::test]
async fn every_encoding_gives_the_same_name() {
    let api = TestApi::new().await;
    let parts = multipart(&[("userId", "ID"), ("name", "鸿雁"), ("portraitUri", "")]);
    let cases: [(&str, &[u8]); 11] = [
        ("multipart/form-data; boundary=----a1", parts.as_bytes()),
        ("multipart/form-data", parts.as_bytes()),
        ("application/x-www-form-urlencoded; boundary=----a1", parts.as_bytes()),
        ("multipart/form-data", "userId=ID&name=鸿雁".as_bytes()),
        (FORM, r#"{"userId":"ID","name":"鸿雁"}"#.as_bytes()),
        ("application/json", b"userId=ID&name=%E9%B8%BF%E9%9B%81"),
        ("application/json", "\u{feff}{\"userId\":\"ID\",\"name\":\"鸿雁\"}".as_bytes()),
        (FORM, "\u{feff}userId=ID&name=鸿雁".as_bytes()),
        ("application/x-www-form-urlencoded;charset=GBK", b"userId=ID&name=%BA%E8%D1%E3"),
        ("application/json; charset=gb2312", b"{\"userId\":\"ID\",\"name\":\"\xba\xe8\xd1\xe3\"}"),
        ("application/x-www-form-urlencoded; charset=ISO-8859-1", b"userId=ID&name=%E9%B8%BF%E9%9B%81"),
    ];
    for (media, body) in cases {
        let response = send(&api, "/user/getToken.json", media, body.to_vec()).await;
        assert_eq!(response.code(), 200, "{media}: {response:?}");
        assert_eq!(api.ok("user/info", "userId=ID").await["userName"], "鸿雁", "{media}");
        api.ok("user/refresh", "userId=ID&name=Other").await;
    }
}

#[tokio::test]
async fn a_body_that_cannot_be_read_is_refused_with_the_cause() {
    let api = TestApi::new().await;
    let parts = multipart(&[("userId", "a"), ("name", "Ann")]);
    let cases: [(&[u8], &str); 4] = [
        (b"userId=a&name=%BA%E8%D1%E3", "name is not UTF-8"),
        (b"{\"userId\":\"a\",\"name\":\"\xba\xe8\"}", "the body is not UTF-8"),
        (b"{\"userId\":\"a\",", "not JSON"),
        (&parts.as_bytes()[..parts.len() - 8], "multipart"),
    ];
    for (body, cause) in cases {
        let why = api.refused("user/getToken", body.to_vec()).await;
        assert!(why.contains(cause), "{why}");
    }
    let request = TestApi::request("/user/info.json", FORM).header("Content-Encoding", "gzip");
    let response = api.send_json(request.body(Body::from(&b"\x1f\x8b"[..])).unwrap()).await;
    assert!(response.body["errorMessage"].as_str().unwrap().contains("uncompressed"));
}
