use super::*;
use crate::{
    call::{Parameters, parameters},
    parameter::{Number, Text},
    plain::{ById, Change, JsonObject},
};
use hongyan_core::{model::UserKey, read::roles::Role};
use proptest::prelude::*;

parameters! {
    /// A field of each type.
    Request {
        /// An id.
        id: UserKey = "id",
        /// A text.
        title: Change<Text<8>> = "title",
        /// A flag.
        read_only: Option<bool> = "readOnly",
        /// A number.
        limit: Option<Number<1, 9>> = "limit",
        /// A map.
        members: Option<ById<Change<Role>, 2>> = "members",
        /// An object.
        content: Option<JsonObject> = "content",
    }
}

fn declared() -> Vec<ParameterDoc> {
    let mut all = Vec::new();
    Request::describe(&mut all);
    all
}

fn read(body: &str) -> Result<Request, ApiError> {
    Request::read(&read_body(&declared(), "", body.as_bytes())?, "app")
}

#[test]
fn an_omitted_field_stays_and_null_removes_it() {
    assert_eq!(read(r#"{"id":7}"#).unwrap().title, Change::Keep);
    assert_eq!(read(r#"{"id":7,"title":null}"#).unwrap().title, Change::Remove);
    assert_eq!(read(r#"{"id":7,"title":"[1]"}"#).unwrap().title, Change::Set(Text("[1]".into())));

    let members = read(r#"{"id":7,"members":{"bo":null,"a[0]":"read"}}"#).unwrap().members.unwrap().0;
    let members: Vec<_> = members.iter().map(|(user, role)| (user.id(), *role)).collect();
    assert_eq!(members, [("a[0]", Change::Set(Role::Read)), ("bo", Change::Remove)]);
}

#[test]
fn an_object_keeps_its_text() {
    let content = r#"{"n": 12345678901234567890123, "list": [1.50, null]}"#;
    assert_eq!(read(&format!(r#"{{"id":7,"content":{content}}}"#)).unwrap().content.unwrap().0, content);
}

#[test]
fn an_error_names_the_field() {
    for (body, expected) in [
        ("", "id is required."),
        ("id=7", "the body is not JSON"),
        (r#"{"id":""}"#, "id is empty."),
        (r#"{"id":1.5}"#, "id must be a string."),
        (r#"{"id":["a"]}"#, "id must be a string."),
        (r#"{"id":7,"id":7}"#, r#""id" is given twice"#),
        (r#"{"id":7,"content":{"a":[{"b":1,"b":2}]}}"#, r#""b" is given twice"#),
        (
            r#"{"id":7,"read_only":true}"#,
            r#""read_only" is not a field of this call. Did you mean readOnly?"#,
        ),
        (r#"{"id":7,"groupId":7}"#, "The fields are: id, title, readOnly, limit, members, content."),
        (r#"{"id":7,"title":7}"#, "title must be a string."),
        (r#"{"id":7,"readOnly":1}"#, "readOnly must be true or false."),
        (r#"{"id":7,"limit":"3"}"#, "limit must be a whole number."),
        (r#"{"id":7,"content":"{}"}"#, "content must be an object."),
        (r#"{"id":7,"members":["ann"]}"#, "members must be an object."),
        (r#"{"id":7,"members":{"ann":{"role":"read"}}}"#, "members.ann must be a string."),
        (r#"{"id":7,"members":{"ann":""}}"#, r#"members.ann must be one of "read", "write", "moderate"."#),
        (r#"{"id":7,"members":{"":"read"}}"#, "members has an id that is empty."),
        (r#"{"id":7,"members":{"a":null,"b":null,"c":null}}"#, "members has 3 entries, the limit is 2."),
    ] {
        let message = read(body).unwrap_err().message;
        assert!(message.contains(expected), "{body}: {message}");
    }
}

#[test]
fn only_a_call_that_takes_a_file_has_a_query() {
    assert!(read_body(&declared(), "limit=3", br#"{"id":7}"#).is_err());
    assert!(read_query(&declared(), "id=7&limit=3").is_ok());
    assert!(read_query(&declared(), "id=7&id=7").is_err());
    assert!(read_query(&declared(), "id=7&size=3").is_err());
}

#[test]
fn deep_nesting_is_refused() {
    let deep = format!(r#"{{"id":7,"content":{{"a":{}{}}}}}"#, "[".repeat(100_000), "]".repeat(100_000));
    assert!(read(&deep).is_err());
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: proptest::test_runner::RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_damaged_body_is_read_or_refused(at in 0..100_usize, removed in 0..4_usize, inserted in r#"[\[\]{}",:\\0-9a-z雁-]{0,3}"#) {
        let valid = r#"{"id":7,"title":"a\n","readOnly":true,"limit":3,"members":{"ann":"read"},"content":{"a":[1,null]}}    "#;
        let mut body = valid.to_owned();
        body.replace_range(at..(at + removed).min(valid.len()), &inserted);

        match read(&body) {
            Ok(_) => prop_assert!(serde_json::from_str::<serde_json::Value>(&body).is_ok()),
            Err(error) => prop_assert!(error.kind.status() < 500),
        }
    }
}
