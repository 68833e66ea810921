//! Where a word matches: the bounds of words, separators in Chinese words, and links.

use std::ops::Range;

/// A normalised word of a list. A single `*` at an end allows more letters there. Several, as in `f***`, are
/// part of the word.
#[derive(Debug)]
pub struct Pattern<'a> {
    /// What a text has to contain: the word without these stars.
    pub stem: &'a str,
    is_open_before: bool,
    is_open_after: bool,
}

impl<'a> Pattern<'a> {
    /// Parses a normalised word.
    #[must_use]
    pub fn of(word: &'a str) -> Self {
        let without_first = word.strip_prefix('*').filter(|rest| rest.starts_with(|c| c != '*'));
        let rest = without_first.unwrap_or(word);
        let without_last = rest.strip_suffix('*').filter(|rest| rest.ends_with(|c| c != '*'));
        Self {
            stem: without_last.unwrap_or(rest),
            is_open_before: without_first.is_some(),
            is_open_after: without_last.is_some(),
        }
    }

    /// The letters and digits at its ends that a text must not continue.
    pub fn bounds(&self) -> impl Iterator<Item = char> {
        let first = self.stem.chars().next().filter(|_| !self.is_open_before);
        let last = self.stem.chars().rfind(|c| !is_accent(*c)).filter(|_| !self.is_open_after);
        first.into_iter().chain(last).filter(|c| is_spaced_letter(*c) || c.is_ascii_digit())
    }

    /// Whether it matches this range of a normalised text, where its stem was found.
    pub(super) fn fits(&self, normal: &str, range: &Range<usize>) -> bool {
        (self.is_open_before || !is_within_word(normal, range.start))
            && (self.is_open_after || !is_within_word(normal, range.end))
    }
}

const fn is_accent(c: char) -> bool {
    matches!(c, '\u{300}'..='\u{36f}')
}

/// Whether it is a letter of a script that has spaces between words: one with cases, such as Latin and
/// Cyrillic, or one from Hebrew and Arabic to those of India. Korean attaches particles to its words.
fn is_spaced_letter(c: char) -> bool {
    c.is_lowercase() || (matches!(c, '\u{590}'..='\u{dff}') && c.is_alphabetic())
}

const fn is_chinese(c: char) -> bool {
    matches!(c, '\u{3400}'..='\u{4dbf}' | '\u{4e00}'..='\u{9fff}' | '\u{20000}'..='\u{3ffff}')
}

/// Whether a position in a normalised text is between two letters of a word, or two digits of a number.
fn is_within_word(normal: &str, at: usize) -> bool {
    // Combining accents are skipped to find the letter before. The search is bounded, because a text can
    // consist of nothing but accents.
    const ACCENTS: usize = 8;
    let (before, after) = normal.split_at(at);
    let previous = before.chars().rev().take(ACCENTS).find(|c| !is_accent(*c));

    let is_between = |is_part: fn(char) -> bool| previous.is_some_and(is_part) && after.starts_with(is_part);
    is_between(is_spaced_letter) || is_between(|c| c.is_ascii_digit())
}

/// A normalised text without the separators next to Chinese characters. A separator is neither a letter nor a
/// digit.
pub(super) struct Joined {
    pub text: String,
    /// For each omission: its position in `text`, and the number of bytes that are omitted up to there.
    omitted: Vec<(usize, usize)>,
}

impl Joined {
    /// `None` if there are no such separators.
    pub fn of(normal: &str) -> Option<Self> {
        let mut joined = Self { text: String::new(), omitted: Vec::new() };
        let mut copied = 0;
        // The last character that is no separator, and where it ends.
        let mut previous = None;
        let letters =
            normal.char_indices().filter(|(_, c)| is_chinese(*c) || c.is_alphanumeric() || is_accent(*c));

        for (at, c) in letters {
            if let Some((end, letter)) = previous
                && end < at
                && (is_chinese(letter) || is_chinese(c))
            {
                joined.text.push_str(&normal[copied..end]);
                joined.omitted.push((joined.text.len(), at - joined.text.len()));
                copied = at;
            }
            previous = Some((at + c.len_utf8(), c));
        }

        if joined.omitted.is_empty() {
            return None;
        }
        joined.text.push_str(&normal[copied..]);
        Some(joined)
    }

    /// The range of the normalised text that a range of this one covers. The range is not empty.
    pub fn original(&self, range: Range<usize>) -> Range<usize> {
        let original = |byte: usize| {
            let count = self.omitted.partition_point(|(at, _)| *at <= byte);
            byte + self.omitted[..count].last().map_or(0, |(_, bytes)| *bytes)
        };
        original(range.start)..original(range.end - 1) + 1
    }
}

/// The links of a text that a replaced word would break, in their order. Masks also look for bare and spelled
/// domains, in which words have to be replaced.
pub(super) struct Links(Vec<Range<usize>>);

impl Links {
    pub fn of(text: &str) -> Self {
        let mut links: Vec<Range<usize>> = Vec::new();
        for (at, _) in text.match_indices(['h', 'H', 'w', 'W']) {
            let is_start = links.last().is_none_or(|last| last.end <= at)
                && !text[..at].ends_with(|c: char| c.is_ascii_alphanumeric());
            if is_start && let Some(length) = link_length(&text[at..]) {
                links.push(at..at + length);
            }
        }
        Self(links)
    }

    /// Whether a range of the text has a part of a link.
    pub fn overlap(&self, range: &Range<usize>) -> bool {
        overlaps(&self.0, range)
    }
}

/// Whether a range has a part of one of these, which are in order.
pub(super) fn overlaps(ranges: &[Range<usize>], range: &Range<usize>) -> bool {
    let next = ranges.partition_point(|other| other.end <= range.start);
    ranges.get(next).is_some_and(|other| other.start < range.end)
}

/// The length of the link with which a text begins. Its host is ASCII, because Chinese text follows a link
/// without a space.
fn link_length(text: &str) -> Option<usize> {
    let begins =
        |prefix: &&str| text.get(..prefix.len()).is_some_and(|start| start.eq_ignore_ascii_case(prefix));
    let prefix = ["https://", "http://", "www."].into_iter().find(begins)?;
    let host = &text[prefix.len()..];
    let mut rest = host.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || "-.:@_".contains(c));
    if rest.len() == host.len() {
        return None;
    }
    if rest.starts_with(['/', '?', '#']) {
        rest = rest
            .trim_start_matches(|c: char| c.is_alphanumeric() || c.is_ascii_graphic() && !"<>\"".contains(c));
    }
    Some(text.len() - rest.len())
}
