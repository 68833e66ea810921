use super::*;

/// `word=replacement`, or a word that blocks.
fn change(text: &str) -> Changed {
    let (word, replacement) =
        text.split_once('=').map_or((text, None), |(word, new)| (word, Some(new.into())));
    (normalise(word).into(), Some(Word { word: word.into(), replacement }))
}

fn apply(list: &mut List, changes: Vec<Changed>) {
    let index = list.plan(&changes).map(Index::new);
    list.apply(changes, index);
}

fn list(words: &[&str]) -> List {
    let mut list = List::default();
    apply(&mut list, words.iter().copied().map(change).collect());
    list
}

fn replaced(text: &str) -> Verdict<String> {
    Verdict::Replaced(text.into())
}

#[test]
fn a_word_is_replaced_in_any_case_and_width_and_the_rest_is_kept() {
    assert_eq!(list(&["bad=*"]).check("Ｘ ＢＡＤ Bad 雁", 100), replaced("Ｘ * * 雁"));
}

#[test]
fn of_overlapping_words_the_first_and_then_the_longest_is_replaced() {
    assert_eq!(list(&["ab=1", "abc=2", "cd=3"]).check("abcd", 100), replaced("2d"));
}

#[test]
fn a_blocking_word_counts_even_within_one_that_is_replaced() {
    assert_eq!(list(&["abc=1", "b"]).check("abc", 100), Verdict::Blocked);
}

#[test]
fn a_word_consists_of_whole_characters() {
    assert_eq!(list(&["하"]).check("한", 100), Verdict::Pass);
}

#[test]
fn replacements_that_exceed_the_limit_block() {
    let list = list(&["a=12345"]);
    assert_eq!(list.check("aa", 10), replaced("1234512345"));
    assert_eq!(list.check("aaa", 10), Verdict::Blocked);
}

#[test]
fn words_of_every_length_are_found_at_the_end_of_a_text() {
    for length in 1..10 {
        let word = &"abcdefghi"[..length];
        assert_eq!(list(&[word]).check(&format!("雁{word}"), 100), Verdict::Blocked, "{word}");
    }
}

#[test]
fn changes_have_their_effect_before_and_after_the_indexes_are_merged() {
    let mut list = list(&[]);
    apply(&mut list, (0..=MAX_RECENT).map(|number| change(&format!("<{number}>"))).collect());
    assert!(!list.has_recent());
    apply(&mut list, vec![change("new"), ("<1>".into(), None)]);
    let expected = [Verdict::Blocked, Verdict::Pass, Verdict::Blocked];
    assert_eq!(["<0>", "<1>", "new"].map(|text| list.check(text, 100)), expected);

    let merged = list.plan_merge().map(Index::new);
    assert!(merged.is_some());
    list.apply(Vec::new(), merged);
    assert!(!list.has_recent());
    assert_eq!(["<0>", "<1>", "new"].map(|text| list.check(text, 100)), expected);
}
