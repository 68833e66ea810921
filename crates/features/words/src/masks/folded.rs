//! The *folded* form of a text, in which masks search. It has ASCII in lower case for whatever looks like
//! ASCII, such as `＠`, `①` and `٣`, and lacks invisible characters.
//!
//! Unlike the normalised form of sensitive words, it keeps all other characters, so a pattern can name `ü`.

use hongyan_core::text::{ascii_figure, normalise};
use std::ops::Range;

const KEYCAP: char = '\u{20e3}';

/// The contents of a class of common characters for which the built-in masks need no folding, apart from the
/// case of ASCII. They stay as they are, or become punctuation that no built-in pattern names.
pub(super) const PLAIN: &str = r"\t-\r -~£§°À-žΑ-ӿء-ي‘-‟€☀-❧、-ヿ一-鿿가-힣，！？；🌀-\u{1faff}";

pub(super) fn fold(text: &str) -> String {
    // Unlike `all`, `fold` has no early exit, so the compiler checks many bytes at a time.
    if text.bytes().fold(true, |all, byte| all & matches!(byte, b'\t'..=b'\r' | b' '..=b'~')) {
        return text.to_ascii_lowercase();
    }
    let mut out = String::with_capacity(text.len());
    text.chars().for_each(|c| push(&mut out, c));
    out
}

#[inline(always)]
fn push(out: &mut String, c: char) {
    match c {
        '\t'..='\r' | ' '..='~' => out.push(c.to_ascii_lowercase()),
        '，' => out.push(','),
        // Shortcuts for the letters of the main scripts.
        'À'..='ž' | 'Α'..='ӿ' | 'ء'..='ي' | '、'..='ヿ' | '一'..='鿿' | '가'..='힣' => {
            out.push(c);
        }
        _ => push_rare(out, c),
    }
}

#[inline(never)]
fn push_rare(out: &mut String, c: char) {
    match c {
        _ if let Some(figure) = ascii_figure(c) => out.push(figure),
        KEYCAP => {}
        _ => match normalise(c.encode_utf8(&mut [0; 4])) {
            normal if normal.is_ascii() => out.push_str(&normal),
            _ => out.push(c),
        },
    }
}

/// Maps ranges of the folded form back to its text.
pub(super) struct Origins {
    /// Where each visible character begins in the folded form and in the text, and where both end.
    starts: Vec<(usize, usize)>,
}

impl Origins {
    pub fn of(text: &str) -> Self {
        let mut folded = String::with_capacity(text.len());
        let mut starts = Vec::new();
        for (at, c) in text.char_indices() {
            let start = folded.len();
            push(&mut folded, c);
            if folded.len() > start {
                starts.push((start, at));
            }
        }
        starts.push((folded.len(), text.len()));
        Self { starts }
    }

    /// The whole characters that a range covers, with the invisible ones after them.
    pub fn original(&self, range: &Range<usize>) -> Range<usize> {
        let first = self.starts.partition_point(|(folded, _)| *folded <= range.start) - 1;
        let next = self.starts.partition_point(|(folded, _)| *folded < range.end);
        self.starts[first].1..self.starts[next].1
    }
}

/// Overwrites ranges with a character that is part of no number or address. The ranges are in order.
pub(super) fn blank(folded: &str, ranges: impl IntoIterator<Item = Range<usize>>) -> String {
    let mut out = String::with_capacity(folded.len());
    for range in ranges {
        out.push_str(&folded[out.len()..range.start]);
        out.extend(std::iter::repeat_n('"', range.len()));
    }
    out.push_str(&folded[out.len()..]);
    out
}
