use super::*;
use crate::model::{Content, Flags, Marks, Timestamp, UserKey};
use proptest::prelude::*;

const CARD: &str = "01KBK3YZP8W2Q5T7M9RXA4C6EH";

fn message(kind: Kind, card: &Value) -> Message {
    let json = Card::parse(&card.to_string()).unwrap().put_into(&Content::empty(), "Book?");
    Message {
        cid: MessageId(1),
        kind,
        from: UserKey::new("app", "bot").unwrap(),
        to: "team".into(),
        at: Timestamp::ZERO,
        class: CLASS.into(),
        content: Content::trusted(json.into()),
        flags: Flags::FROM_SERVER,
        push: None,
        only: Arc::default(),
        marks: Marks::default(),
    }
}

fn answer(message: &Message, mut field: Value) -> Result<Accepted, Unfit> {
    field["card"] = CARD.into();
    Attempt::parse(field)?.accept("ann", message)
}

fn form(input: &str) -> Value {
    let options: &[&str] = if input == "choice" { &["Tea", "Coffee"] } else { &[] };
    json!({ "form": { "fields": [{ "id": "a", "label": "A", "type": input, "options": options }] } })
}

#[test]
fn the_label_and_the_data_come_from_the_card() {
    let card = message(Kind::Group, &json!({ "buttons": [{ "id": "yes", "label": "Yes" }], "data": 7 }));
    let accepted = answer(&card, json!({ "button": "yes", "data": "7" })).unwrap();
    let expected = json!({ "content": "Yes", "hy:answer": { "card": CARD, "button": "yes", "data": "7" } });
    assert_eq!(accepted.content(), expected);
    assert_eq!(answer(&card, json!({ "button": "yes" })), Ok(accepted));
    for outdated in ["8", ""] {
        assert_eq!(answer(&card, json!({ "button": "yes", "data": outdated })), Err(Unfit::Changed));
    }

    let of_user = Message { flags: Flags::STORED, ..card };
    assert_eq!(answer(&of_user, json!({ "button": "yes" })), Err(Unfit::NoCard));
}

#[test]
fn an_answer_reaches_nobody_who_must_not_read_it() {
    let receivers = |card: &Message, field| answer(card, field).map(|accepted| accepted.only.join(" "));
    let values = json!({ "values": { "a": "secret" } });
    assert_eq!(receivers(&message(Kind::Group, &form("text")), values.clone()), Ok("bot".into()));
    assert_eq!(receivers(&message(Kind::Private, &form("text")), values.clone()), Ok(String::new()));
    assert!(receivers(&message(Kind::Chatroom, &form("text")), values).is_err());

    let for_all = message(Kind::Group, &json!({ "buttons": [{ "id": "yes", "label": "Yes" }] }));
    assert_eq!(receivers(&for_all, json!({ "button": "yes" })), Ok(String::new()));
    let directed = Message { only: ["ann".into()].into(), ..for_all };
    assert_eq!(receivers(&directed, json!({ "button": "yes" })), Ok("ann bot".into()));
}

#[test]
fn a_value_has_to_fit_its_type() {
    let long = "x".repeat(MAX_LINE + 1);
    let cases: [(&str, &[&str], &[&str]); 7] = [
        ("text", &["雁", " "], &["a\nb", "a\u{2028}b", &long]),
        ("multiline", &["a\nb", &long], &["a\0b"]),
        ("email", &["a.b+c@d.example", "a@例子.中国"], &["a", "@b", "a@b..c", "a b@c", "a@b@c"]),
        ("phone", &["+49 (30) 123-456", "110"], &["12", "call 123"]),
        ("number", &["-1.5", "1e3"], &["NaN", "inf", "1e999", "1,5"]),
        ("date", &["2028-02-29", "2000-02-29"], &["2100-02-29", "2027-13-01", "2027-1-01", "2027-+1-01"]),
        ("choice", &["Tea"], &["tea"]),
    ];
    for (input, valid, invalid) in cases {
        let card = message(Kind::Private, &form(input));
        for value in valid.iter().chain(invalid) {
            let result = answer(&card, json!({ "values": { "a": value } }));
            assert_eq!(result.is_ok(), valid.contains(value), "{input} {value:?}");
        }
    }
}

proptest! {
    #[test]
    fn a_stored_answer_reads_back_and_fits_again(
        input in prop::sample::select(&["text", "multiline", "email", "phone", "number", "date"][..]),
        value in r"\PC{0,12}|[0-9 \n@.e+-]{0,12}|[0-9]{4}-[01][0-9]-[0-3][0-9]",
    ) {
        let card = message(Kind::Private, &form(input));
        if let Ok(accepted) = answer(&card, json!({ "values": { "a": value } })) {
            let content = accepted.content();
            prop_assert_eq!(answer(&card, content[FIELD].clone()), Ok(accepted.clone()));

            let content = Content::trusted(content.to_string().into());
            let stored = Message { flags: Flags::STORED, content, ..card };
            prop_assert_eq!(Answer::of(&stored), Some(accepted.answer));
        }
    }
}
