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

fn blocked(word: &str) -> Verdict<String> {
    Verdict::Blocked(Cause::Word(word.into()))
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
    assert_eq!(list(&["ab*=1", "abc*=2", "*cd=3"]).check("abcd", 100), replaced("2d"));
}

#[test]
fn a_blocking_word_counts_even_within_one_that_is_replaced() {
    assert_eq!(list(&["abc=1", "*b*"]).check("abc", 100), blocked("*b*"));
}

#[test]
fn a_word_consists_of_whole_characters() {
    assert_eq!(list(&["하"]).check("한", 100), Verdict::Pass);
}

#[test]
fn replacements_that_exceed_the_limit_block() {
    let list = list(&["*a*=12345"]);
    assert_eq!(list.check("aa", 10), replaced("1234512345"));
    assert_eq!(list.check("aaa", 10), Verdict::Blocked(Cause::TooLarge));
}

#[test]
fn words_of_every_length_are_found_at_the_end_of_a_text() {
    for length in 1..10 {
        let word = &"abcdefghi"[..length];
        assert_eq!(list(&[word]).check(&format!("雁{word}"), 100), blocked(word), "{word}");
    }
}

#[test]
fn changes_have_their_effect_before_and_after_the_indexes_are_merged() {
    let mut list = list(&[]);
    apply(&mut list, (0..=MAX_RECENT).map(|number| change(&format!("<{number}>"))).collect());
    assert!(!list.has_recent());
    apply(&mut list, vec![change("new"), ("<1>".into(), None)]);
    let expected = [blocked("<0>"), Verdict::Pass, blocked("new")];
    assert_eq!(["<0>", "<1>", "new"].map(|text| list.check(text, 100)), expected);

    let merged = list.plan_merge().map(Index::new);
    assert!(merged.is_some());
    list.apply(Vec::new(), merged);
    assert!(!list.has_recent());
    assert_eq!(["<0>", "<1>", "new"].map(|text| list.check(text, 100)), expected);
}

/// Checks pairs of a text and its result.
fn assert_results(words: &[&str], cases: &[(&str, &str)]) {
    let list = list(words);
    for (text, result) in cases {
        let expected = if text == result { Verdict::Pass } else { replaced(result) };
        assert_eq!(list.check(text, 100), expected, "{text}");
    }
}

#[test]
fn a_word_has_no_letter_next_to_it() {
    assert_results(
        &["ass=*", "qq群=#"],
        &[
            ("password, class, assume", "password, class, assume"),
            ("éass assé øass", "éass assé øass"),
            ("ASS, ａｓｓ! 你ass吗 ass1 a_ass", "*, *! 你*吗 *1 a_*"),
            ("a s s", "a s s"),
            ("加qq群吧 faqq群", "加#吧 faqq群"),
        ],
    );
    assert_eq!(list(&["ass"]).check("password", 100), Verdict::Pass);
}

#[test]
fn words_of_other_alphabets_and_numbers_are_whole_too() {
    assert_results(
        &["хер=*", "كس=*", "420=#", "바보=*"],
        &[
            ("Хер, парикмахер", "*, парикмахер"),
            ("كسر", "كسر"),
            ("420, no420, 14205", "#, no#, 14205"),
            ("바보야", "*야"),
        ],
    );
}

#[test]
fn a_star_allows_more_letters_at_its_end() {
    let text = "ass bass assume password";
    assert_results(&["ass*=#"], &[(text, "# bass #ume password")]);
    assert_results(&["＊ass=#"], &[(text, "# b# assume password")]);
    assert_results(&["*ass*=#"], &[(text, "# b# #ume p#word")]);
    assert_results(&["*加微信*=#"], &[("请加 微 信", "请#")]);
}

#[test]
fn words_that_differ_in_their_stars_are_separate() {
    let mut list = list(&["ass", "*ass*=#"]);
    assert_eq!(list.check("ass", 100), blocked("ass"));
    assert_eq!(list.check("class", 100), replaced("cl#"));

    apply(&mut list, vec![("*ass*".into(), None)]);
    assert_eq!(list.check("ass", 100), blocked("ass"));
    assert_eq!(list.check("class", 100), Verdict::Pass);
}

#[test]
fn several_stars_and_those_within_a_word_stand_for_themselves() {
    assert_results(&["f***=#", "f**=+", "s*x=#"], &[("fine f* f** f*** six s*x", "fine f* + # six #")]);
}

#[test]
fn separators_do_not_hide_a_chinese_word() {
    assert_results(
        &["加微信=*", "加qq=#"],
        &[
            ("请 加 微 信 吧", "请 * 吧"),
            ("加-微。。信，加😀微\n信", "*，*"),
            ("加微信，好", "*，好"),
            ("加 QQ 123, 加 qqa", "# 123, 加 qqa"),
            ("加了微信", "加了微信"),
        ],
    );
    assert_eq!(list(&["加微信"]).check("加*微*信", 100), blocked("加微信"));
}

#[test]
fn words_change_no_link_but_block_it() {
    assert_results(
        &["ass=*", "微信=#"],
        &[
            ("ass HTTPS://ass.cn/ass?微信 ass", "* HTTPS://ass.cn/ass?微信 *"),
            ("看www.ass.cn微信", "看www.ass.cn#"),
            ("http://a.cn/x，微信", "http://a.cn/x，#"),
            ("http://微信", "http://#"),
        ],
    );
    assert_eq!(list(&["casino.com"]).check("https://casino.com/", 100), blocked("casino.com"));
}
