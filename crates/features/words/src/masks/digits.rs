//! Reads the groups of digits in a folded text: figures, Chinese numerals, and English and German words.

use super::compiled;
use regex::Regex;
use std::{ops::Range, sync::LazyLock};

/// The spellings of each digit. One that begins with another comes first.
const SPELLINGS: [&str; 10] = [
    "double oh|zero|oh|null|零|〇",
    "one|eins|一|幺|壹",
    "two|zwei|zwo|二|贰|貳",
    "three|drei|三|叁|參",
    "four|vier|四|肆",
    "five|fünf|五|伍",
    "six|sechs|六|陆|陸",
    "seven|sieben|七|柒",
    "eight|acht|八|捌",
    "nine|neun|九|玖",
];
/// The most characters between two groups of a number.
const MAX_GAP_CHARACTERS: usize = 3;

static GROUP: LazyLock<Regex> = LazyLock::new(|| {
    let (words, numerals): (Vec<_>, Vec<_>) =
        spellings().map(|(spelling, _)| spelling).partition(|spelling| spelling.chars().count() > 1);
    // Within figures, the letter o stands for a zero.
    let figures = r"(?:(?-u:\b)o)?[0-9]+(?:o+[0-9]+)*(?:o+(?-u:\b))?";
    compiled(&format!(r"{figures}|[{}]|(?-u:\b)(?:{}){{1,15}}(?-u:\b)", numerals.concat(), words.join("|")))
});

/// Adjacent digits. A Chinese numeral is a group of its own, because it can also begin the next word.
pub(super) struct Group {
    pub range: Range<usize>,
    pub digits: String,
    /// What is between the previous group and this one.
    pub gap: Gap,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Gap {
    /// What people write within phone numbers, such as a space or a dash.
    Usual,
    /// What also separates the numbers of a list, such as a comma.
    Unusual,
    /// Words, an operator, or the beginning of the text.
    Break,
}

fn spellings() -> impl Iterator<Item = (&'static str, char)> {
    SPELLINGS.into_iter().zip('0'..='9').flat_map(|(all, digit)| all.split('|').map(move |one| (one, digit)))
}

/// Matches every text with a phone number, and few others: five digits without a word between them.
pub(super) fn hint_pattern() -> String {
    format!("(?:(?:[0-9]|{})[^a-np-z一-鿿]*){{5}}", SPELLINGS.join("|"))
}

pub(super) fn groups(folded: &str) -> Vec<Group> {
    let mut groups: Vec<Group> = Vec::new();
    for found in GROUP.find_iter(folded) {
        let gap = groups.last().map_or(Gap::Break, |last| gap(&folded[last.range.end..found.start()]));
        groups.push(Group { range: found.range(), digits: digits(found.as_str()), gap });
    }
    groups
}

fn digits(mut group: &str) -> String {
    if group.contains(|c: char| c.is_ascii_digit()) {
        return group.replace('o', "0");
    }

    let mut digits = String::new();
    while let Some((spelling, digit)) = spellings().find(|(spelling, _)| group.starts_with(spelling)) {
        let count = if spelling.starts_with("double") { 2 } else { 1 };
        digits.extend(std::iter::repeat_n(digit, count));
        group = &group[spelling.len()..];
    }
    digits
}

fn gap(between: &str) -> Gap {
    // A run of spaces counts once.
    let marks = between.chars().filter(|c| *c != ' ');
    let is_break = |c: char| c.is_alphanumeric() || "\":+=×÷%$€£¥°".contains(c);
    if marks.clone().count() > MAX_GAP_CHARACTERS || marks.clone().any(is_break) {
        Gap::Break
    } else if marks.clone().all(|c| "-./()[]·".contains(c)) {
        Gap::Usual
    } else {
        Gap::Unusual
    }
}
