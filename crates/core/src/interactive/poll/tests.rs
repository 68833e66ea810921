use super::*;
use proptest::{collection::vec, prelude::*, sample::select, test_runner::RngSeed};
use std::convert::Infallible;

fn poll(class: &str, json: &str) -> Option<Poll> {
    Poll::in_content(class, &Content::trusted(json.to_owned().into()))
}

#[test]
fn the_shared_vectors_pass() {
    let vectors: Vec<Value> =
        serde_json::from_str(include_str!("../../../../../sdk/poll-vectors.json")).unwrap();
    assert!(vectors.len() > 20);

    for vector in vectors {
        let listed: Vec<(String, Vec<String>)> =
            serde_json::from_value(vector["reactions"].clone()).unwrap_or_default();
        let reactions: Vec<(Arc<str>, Vec<Arc<str>>)> = listed
            .into_iter()
            .map(|(emoji, users)| (emoji.into(), users.into_iter().map(Arc::from).collect()))
            .collect();

        let class = vector["type"].as_str().unwrap_or("RC:TxtMsg");
        let found = poll(class, vector["json"].as_str().unwrap()).map(|poll| {
            json!({
                "question": poll.wording.question,
                "options": poll.wording.options,
                "multiple": poll.is_multiple,
                "ends": poll.ends.map(Timestamp::millis),
                "voters": poll.count(&reactions),
            })
        });
        assert_eq!(found.unwrap_or_default(), vector["poll"], "{}", vector["name"]);
    }
}

#[test]
fn a_poll_has_ended_from_its_end_on() {
    let poll = poll("RC:TxtMsg", r#"{"content":"?\n1️⃣ a\n2️⃣ b","hy:poll":{"ends":5}}"#).unwrap();
    assert!(!poll.has_ended(Timestamp::from_millis(5).previous()));
    assert!(poll.has_ended(Timestamp::from_millis(5)));
}

/// Texts of the pieces that have a meaning in a poll.
fn tricky_text() -> impl Strategy<Value = String> {
    let pieces = vec!["a", "北", " ", "\n", "\r", "1️⃣", "\n1️⃣ ", "\n2️⃣ ", "\n3️⃣ ", "🔟", "\u{fe0f}"];
    vec(select(pieces), 0..8).prop_map(|pieces| pieces.concat())
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn a_text_that_parses_is_written_as_it_was(start in tricky_text(), end in tricky_text()) {
        let text = format!("{start}\n1️⃣ a\n2️⃣ {end}");
        if let Some(wording) = Wording::parse(&text) {
            prop_assert_eq!(wording.text(), text);
        }
    }

    #[test]
    fn a_new_wording_parses(question in tricky_text(), option in tricky_text(), count in 0..12_usize) {
        if let Ok(wording) = Wording::new(&question, &vec![option; count]) {
            prop_assert_eq!(Wording::parse(&wording.text()), Some(wording));
        }
    }

    #[test]
    fn no_replacement_destroys_the_form(replacement in tricky_text()) {
        let mut wording = Wording::parse("?\n1️⃣ a\n2️⃣ b").unwrap();
        let Ok(_) = wording.rewrite(|_| Ok::<_, Infallible>(Some(replacement.clone())));
        prop_assert_eq!(Wording::parse(&wording.text()), Some(wording));
    }
}
