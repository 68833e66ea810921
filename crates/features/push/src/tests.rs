use crate::{
    notification::{CallKind, Digest, DisplayNames, Notification, Preview, Texts},
    providers::retry_after,
    quiet_hours::QuietHours,
};
use hongyan_core::{
    log::{Body, Item, ItemId, Series},
    model::{Content, Flags, Kind, Message, MessageId, NodeId, Push, PushOptions, Timestamp, UserKey},
};
use proptest::{prelude::*, test_runner::RngSeed};
use serde_json::{Value, json};
use std::{
    sync::Arc,
    time::{Duration, UNIX_EPOCH},
};

#[test]
fn retry_after_is_seconds_or_a_date() {
    let now = UNIX_EPOCH + Duration::from_secs(60);
    let seconds = |text| retry_after(text, now).map(|wait| wait.as_secs());
    assert_eq!(seconds(" 120"), Some(120));
    assert_eq!(seconds("Thu, 01 Jan 1970 00:01:30 GMT"), Some(30));
    assert_eq!(seconds("Thu, 01 Jan 1970 00:00:30 GMT"), Some(0));
    assert_eq!(seconds("-1"), None);
}

#[test]
fn quiet_hours_span_midnight_in_their_time_zone() {
    let night = QuietHours::new(22 * 3_600, 8 * 60, 5.into());
    let quiet = |offset: i64| -> Vec<u64> {
        (0..24)
            .filter(|hour| night.contains(Timestamp::from_millis((240 + hour) * 3_600_000), offset * 3_600))
            .collect()
    };
    assert_eq!(quiet(0), [0, 1, 2, 3, 4, 5, 22, 23]);
    assert_eq!(quiet(8), [14, 15, 16, 17, 18, 19, 20, 21]);
    assert_eq!(quiet(-5), [3, 4, 5, 6, 7, 8, 9, 10]);
}

fn texts(title: &str, body: &str) -> Texts {
    Texts { title: title.into(), body: body.into() }
}

fn item(content: &Value, push: Option<Push>) -> Arc<Item> {
    item_of("RC:TxtMsg", content, push)
}

fn item_of(class: &str, content: &Value, push: Option<Push>) -> Arc<Item> {
    let message = Message {
        cid: MessageId(1),
        kind: Kind::Group,
        from: UserKey::new("app", "ann").unwrap(),
        to: "club".into(),
        at: Timestamp(1),
        class: class.into(),
        content: Content::from_text(&content.to_string(), usize::MAX).unwrap(),
        flags: Flags::MENTIONED,
        push: push.map(Box::new),
        only: Arc::default(),
        marks: Default::default(),
    };
    let id = ItemId { series: Series { node: NodeId(1), epoch: 1, facts: false }, number: 1 };
    Item::new(id, Body::Message(message)).unwrap()
}

#[test]
fn options_follow_the_fields_that_older_nodes_know() {
    let plain = item(&json!({}), Some(Push::default()));
    let options = PushOptions { disabled: true, title: "Shop".into() };
    let disabled = item(&json!({}), Some(Push { options, ..Push::default() }));
    assert!(disabled.bytes().starts_with(plain.bytes()));
    assert_eq!(Item::decode(disabled.bytes().clone()).unwrap(), disabled);
    assert!(Digest::of(&plain).is_some() && Digest::of(&disabled).is_none());
}

#[test]
fn contents_of_any_form_have_a_text() {
    for (content, expected) in [
        (json!({"content": 7, "user": {"name": "Ann"}}), "Ann: 7"),
        (json!([1]), "ann: You have a new message"),
        (json!({"content": {}, "user": 1, "mentionedInfo": []}), "ann: You have a new message"),
        (
            json!({"content": "x", "mentionedInfo": {"type": "2", "userIdList": [42], "mentionedContent": "You"}}),
            "You",
        ),
    ] {
        let digest = Digest::of(&item(&content, None)).unwrap();
        assert_eq!(
            digest.texts("42", &DisplayNames::default(), "鸿", Preview::Shown),
            texts("club", expected)
        );
    }
}

#[test]
fn streams_and_captions_are_shown_like_texts() {
    for (class, content, expected) in [
        ("RC:StreamMsg", json!({"content": "42"}), "ann: 42"),
        ("RC:TxtMsg", json!({"content": "# Hi\n**Bo**", "format": "markdown"}), "ann: Hi\nBo"),
        ("RC:ImgMsg", json!({"content": "/9j/", "caption": "Rome"}), "ann: [Image] Rome"),
        ("RC:SightMsg", json!({"caption": "Rome"}), "ann: [Video] Rome"),
        ("RC:FileMsg", json!({"name": "a.pdf", "caption": "Sign it"}), "ann: [File] Sign it"),
        ("RC:FileMsg", json!({"name": "a.pdf", "caption": " "}), "ann: [File] a.pdf"),
        // Most words decide the direction, without the sender's name and mentions.
        ("RC:TxtMsg", json!({"content": "@bo شكرا"}), "\u{200f}ann: @bo شكرا"),
        ("RC:TxtMsg", json!({"content": "Zoom لا يعمل"}), "\u{200f}ann: Zoom لا يعمل"),
        ("RC:TxtMsg", json!({"content": "שלום means peace"}), "ann: שלום means peace"),
        // Only the beginning of Markdown is read.
        (
            "RC:TxtMsg",
            json!({"content": format!("*hi*{}end", "\n".repeat(8_000)), "format": "markdown"}),
            "ann: hi",
        ),
        // Sensitive words do not apply to it.
        ("RC:TxtMsg", json!({"content": "hi", "caption": "Rome"}), "ann: hi"),
    ] {
        let digest = Digest::of(&item_of(class, &content, None)).unwrap();
        assert_eq!(digest.texts("bo", &DisplayNames::default(), "en", Preview::Shown).body, expected);
    }
}

#[test]
fn without_a_preview_neither_names_nor_content_are_shown() {
    let digest = Digest::of(&item(&json!({"content": "secret"}), None)).unwrap();
    let names = DisplayNames { sender: "Ann".into(), group: "Club".into() };
    let shown = |language| digest.texts("bo", &names, language, Preview::Hidden);
    assert_eq!(shown("en-GB"), texts("New message", "You have a new message"));
    assert_eq!(shown("ZH-cn"), texts("新消息", "你收到了一条新消息"));
}

/// `web/test/languages.test.js` checks that the chat chooses the same files.
#[test]
fn labels_come_from_the_file_of_the_language() {
    let read = |path: &str| -> Value {
        let path = format!("{}/../../../{path}", env!("CARGO_MANIFEST_DIR"));
        serde_json::from_slice(&std::fs::read(path).unwrap()).unwrap()
    };
    let digest = Digest::of(&item_of("RC:ImgMsg", &json!({"content": "/9j/"}), None)).unwrap();

    for (language, tags) in read("tests/fixtures/language-tags.json").as_object().unwrap() {
        let table = read(&format!("web/texts/{language}.json"));
        let text = |name: &str| table[format!("notification.{name}")].as_str().unwrap().to_owned();
        for tag in tags.as_array().unwrap().iter().map(|tag| tag.as_str().unwrap()) {
            let shown = |preview| digest.texts("bo", &DisplayNames::default(), tag, preview);
            assert_eq!(shown(Preview::Shown).body, format!("ann: {}", text("image")), "{tag}");
            assert_eq!(shown(Preview::Hidden), texts(&text("hidden.title"), &text("hidden.text")), "{tag}");
            assert_eq!(Texts::recalled(tag), texts(&text("recalled.title"), &text("recalled.text")), "{tag}");
            assert_eq!(table["call.voice"], CallKind::Audio.text(tag), "{tag}");
            assert_eq!(table["call.video"], CallKind::Video.text(tag), "{tag}");
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 64,
        rng_seed: RngSeed::Fixed(25),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_notification_fits_and_has_all_of_its_data_or_says_so(
        title in "[a\"\\n😀]{0,300}",
        body in "[a\"\\n\\x01鸿😀]{0,3000}",
        data in "[a\"\\x01鸿]{0,1500}",
    ) {
        let notification = Notification { title, body, data: data.clone(), ..Notification::default() };
        let json = notification.fit(3_967, |of| json!([of.fields(), of.title, of.body])).unwrap();
        prop_assert!(json.len() <= 3_967);
        let json: Value = serde_json::from_slice(&json).unwrap();
        prop_assert!(json[0]["data"].as_str().unwrap_or_default() == data || json[0]["data_omitted"] == true);
    }
}
