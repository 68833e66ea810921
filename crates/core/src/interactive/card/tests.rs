use super::*;

fn card(json: &Value) -> Card {
    Card::parse(&json.to_string()).unwrap()
}

#[test]
fn the_words_have_the_labels_until_the_card_is_closed() {
    let mut card = card(&json!({
        "buttons": [{ "id": "yes", "label": "Yes" }, { "label": "Terms", "link": "https://a.example/t" }],
        "quickReplies": [{ "id": 7, "label": "Later" }],
        "form": { "fields": [{ "id": "name", "label": "Name" }] },
    }));
    assert_eq!(card.words("Book?"), "Book?\n\nName: …\n[Yes] [Later]\nTerms: https://a.example/t");

    card.closed = true;
    card.note = Some("Booked".into());
    assert_eq!(card.words("Book?"), "Book?\n\nBooked\nTerms: https://a.example/t");
}

#[test]
fn a_card_leaves_the_other_members_of_its_content_as_they_were_written() {
    let content = Content::from_text(r#"{"content":"a","order":20261226123456789012345}"#, 100).unwrap();
    let json = card(&json!({ "picture": "https://a.example/p" })).put_into(&content, "b");
    assert_eq!(json::member(&json, "order"), Some("20261226123456789012345"));
    assert_eq!(json::member(&json, "content"), Some(r#""b""#));
    assert_eq!(picture_in(&json).as_deref(), Some("https://a.example/p"));
}

#[test]
fn an_error_names_the_member() {
    let yes = json!({ "id": "yes", "label": "Yes" });
    let button = |button: Value| json!({ "buttons": [button] });
    let field = |field: Value| json!({ "form": { "fields": [field] } });
    for (card, expected) in [
        (json!({}), "card needs a picture"),
        (json!({ "button": [yes] }), "card is invalid: unknown field `button`"),
        (json!({ "quickReplies": ["Yes"] }), "card has a value that has to be a quick reply with an id"),
        (json!({ "buttons": vec![&yes; 11] }), "card.buttons has 11 entries"),
        (json!({ "buttons": [yes], "quickReplies": [yes] }), "card.buttons and quickReplies have the id"),
        (json!({ "buttons": [yes], "for": [] }), "card.for must have 1 to 100"),
        (json!({ "buttons": [yes], "for": [""] }), "card.for has an id that"),
        (json!({ "buttons": [yes], "data": "x".repeat(257) }), "card.data has 257 characters"),
        (json!({ "buttons": [yes], "note": "Sold" }), "card.note is only for a closed card"),
        (button(json!({ "label": "Yes" })), "card.buttons[0].id or link is required"),
        (button(json!({ "id": "a", "label": " " })), "card.buttons[0].label is empty"),
        (button(json!({ "id": "a", "label": "a\nb" })), "card.buttons[0].label must be one line"),
        (button(json!({ "label": "a", "link": "javascript:alert(1)" })), "card.buttons[0].link must be"),
        (button(json!({ "label": "a", "link": "https:///a" })), "card.buttons[0].link must be"),
        (json!({ "form": { "fields": [] } }), "card.form.fields must have 1 to 10"),
        (field(json!({ "id": "a", "label": "a", "type": "choice" })), "card.form.fields[0].options must"),
        (field(json!({ "id": "a", "label": "a", "options": ["b"] })), "card.form.fields[0].options are"),
    ] {
        let error = Card::parse(&card.to_string()).unwrap_err().to_string();
        assert!(error.starts_with(expected), "{card}: {error}");
    }
}
