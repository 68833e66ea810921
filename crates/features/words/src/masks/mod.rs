//! Masks hide or refuse phone numbers, email addresses, links and an app's own patterns (`docs/masking.md`).
//!
//! One scan of its [`folded`] form rules out most texts. In the others, each kind is searched, and what
//! is found is mapped back to the characters of the text.

mod addresses;
mod digits;
mod folded;
mod phones;

use folded::{Origins, blank, fold};
use hongyan_config::masks::Mask;
use hongyan_core::text::MaskKind;
use hongyan_interfaces::words::{Cause, Masked, Verdict};
use regex::Regex;
use std::{ops::Range, sync::LazyLock};

/// What readers see instead. Stars would be marks of Markdown.
const HIDDEN: &str = "•••";
/// The most matches of one of an app's patterns in a text. A search can read the whole text for each match.
const MAX_MATCHES: usize = 100;
/// How often the marks of Markdown are removed. Escapes can turn into new marks.
const MAX_MARKDOWN_DEPTH: usize = 3;

/// Matches every folded text in which a built-in mask finds something.
static HINT: LazyLock<Regex> = LazyLock::new(|| {
    compiled(&[addresses::email_pattern(), addresses::link_pattern(), digits::hint_pattern()].join("|"))
});

fn compiled(pattern: &str) -> Regex {
    Regex::new(pattern).expect("the built-in patterns are valid")
}

/// Whether a range has a part of one of these, which are in order.
fn overlaps(ranges: &[Range<usize>], range: &Range<usize>) -> bool {
    let next = ranges.partition_point(|other| other.end <= range.start);
    ranges.get(next).is_some_and(|other| other.start < range.end)
}

/// A part of a text, and the mask that has found it.
type Finding<'a> = (Range<usize>, &'a Mask);

/// Applies the masks of any app.
pub(super) struct Masker {
    /// Matches the folded links of uploaded files, which no mask touches.
    own_file: Regex,
}

impl Masker {
    /// `bases`: the public addresses with which the links of uploaded files begin. Empty ones are ignored.
    pub fn new(bases: &[&str]) -> Self {
        let configured = bases.iter().filter(|base| !base.is_empty());
        let mut bases: Vec<_> =
            configured.map(|base| regex::escape(&fold(base.trim_end_matches('/')))).collect();
        bases.push(r"https?://(?:localhost|127\.0\.0\.1)(?::[0-9]+)?".into());
        Self { own_file: compiled(&format!("(?:{})/v1/files/[0-9a-f]{{32}}", bases.join("|"))) }
    }

    /// Checks a text, and adds the kinds that it hides to `masked`. If the marks of Markdown conceal something,
    /// as in `ann@**example**.com`, the result lacks all marks.
    pub fn check(&self, masks: &[Mask], text: &str, masked: &mut Masked) -> Verdict<String> {
        if masks.is_empty() {
            return Verdict::Pass;
        }
        match self.hide_in_markdown(masks, text, masked, MAX_MARKDOWN_DEPTH) {
            Ok(None) => Verdict::Pass,
            Ok(Some(text)) => Verdict::Replaced(text),
            Err(kind) => Verdict::Blocked(Cause::Mask(kind)),
        }
    }

    /// Hides what the text has, and then what its plain form has, up to `depth` times.
    fn hide_in_markdown(
        &self,
        masks: &[Mask],
        text: &str,
        masked: &mut Masked,
        depth: usize,
    ) -> Result<Option<String>, MaskKind> {
        let hidden = hide(text, self.find(masks, text)?, masked)?;
        let source = hidden.as_deref().unwrap_or(text);
        let is_mark = |byte| matches!(byte, b'*' | b'_' | b'~' | b'`' | b'[' | b'\\' | b'&' | b'<');
        if depth == 0 || !source.bytes().fold(false, |any, byte| any | is_mark(byte)) {
            return Ok(hidden);
        }

        // Other clients take stars for marks where the chat page shows them.
        let plain = hongyan_plain::plain_form(source).replace("**", "");
        if plain == source {
            return Ok(hidden);
        }
        Ok(self.hide_in_markdown(masks, &plain, masked, depth - 1)?.or(hidden))
    }

    /// What the masks find. Fails if a pattern has too many matches.
    fn find<'a>(&self, masks: &'a [Mask], text: &str) -> Result<Vec<Finding<'a>>, MaskKind> {
        let folded = fold(text);
        let is_match = |pattern: &Regex| pattern.is_match(text) || pattern.is_match(&folded);
        let has_hint = masks.iter().any(|mask| mask.pattern.is_none()) && HINT.is_match(&folded);
        if !has_hint && !masks.iter().filter_map(|mask| mask.pattern.as_ref()).any(is_match) {
            return Ok(Vec::new());
        }

        let own_files: Vec<_> = self.own_file.find_iter(&folded).map(|link| link.range()).collect();
        let folded = blank(&folded, own_files.iter().cloned());
        let emails = addresses::emails(&folded);
        let links = addresses::links(&folded, &emails);
        let origins = LazyLock::new(|| Origins::of(text));

        let mut findings = Vec::new();
        for mask in masks {
            let ranges = match (&mask.pattern, mask.kind) {
                (Some(pattern), _) => {
                    // The pattern can name characters that folding changes, such as `：`.
                    findings.extend(matches(pattern, text)?.into_iter().map(|range| (range, mask)));
                    matches(pattern, &folded)?
                }
                (None, MaskKind::Phone) => phones::phones(&folded, &links),
                (None, MaskKind::Email) => emails.clone(),
                (None, MaskKind::Link) => links.clone(),
                (None, MaskKind::Pattern) => Vec::new(),
            };
            findings.extend(ranges.iter().map(|range| (origins.original(range), mask)));
        }

        let own_files: Vec<_> = own_files.iter().map(|link| origins.original(link)).collect();
        findings.retain(|(range, _)| {
            let next = own_files.partition_point(|link| link.end < range.end);
            own_files.get(next).is_none_or(|link| link.start > range.start)
        });
        Ok(findings)
    }
}

fn matches(pattern: &Regex, text: &str) -> Result<Vec<Range<usize>>, MaskKind> {
    let mut ranges: Vec<_> = pattern.find_iter(text).take(MAX_MATCHES + 1).map(|hit| hit.range()).collect();
    if ranges.len() > MAX_MATCHES {
        return Err(MaskKind::Pattern);
    }
    ranges.retain(|range| !range.is_empty());
    Ok(ranges)
}

/// Replaces the findings, and those that overlap together. `None` if there are none. Fails if one of their
/// masks refuses.
fn hide(text: &str, mut findings: Vec<Finding<'_>>, masked: &mut Masked) -> Result<Option<String>, MaskKind> {
    if let Some((_, mask)) = findings.iter().find(|(_, mask)| mask.refuses) {
        return Err(mask.kind);
    }
    findings.sort_by_key(|(range, _)| (range.start, std::cmp::Reverse(range.end)));

    let mut out = String::new();
    let mut copied = 0;
    for (range, mask) in findings {
        if range.start >= copied {
            out.extend([&text[copied..range.start], HIDDEN]);
        }
        if range.end > copied {
            masked.insert(mask.kind);
            copied = range.end;
        }
    }
    Ok((copied > 0).then(|| out + &text[copied..]))
}

#[cfg(test)]
mod tests;
