//! Masks hide or refuse phone numbers, email addresses, links and an app's own patterns (`docs/masking.md`).
//!
//! One scan rules out most texts, without a copy. In the others, each kind is searched in the [`folded`] form,
//! and what is found is mapped back to the characters of the text.

mod addresses;
mod digits;
mod extensions;
mod folded;
mod own_files;
mod phones;

use crate::{content::Part, matching::overlaps};
use folded::{Origins, blank, fold};
use hongyan_config::masks::{Mask, Subject};
use hongyan_core::text::MaskKind;
use hongyan_interfaces::words::{Cause, Masked, Verdict};
use own_files::OwnFiles;
use regex::Regex;
use std::{ops::Range, sync::LazyLock};

/// What readers see instead. Stars would be marks of Markdown.
const HIDDEN: &str = "•••";
/// The most matches of one of an app's patterns in a text. A search can read the whole text for each match.
const MAX_MATCHES: usize = 100;
/// How often the marks of Markdown are removed. Escapes can turn into new marks.
const MAX_MARKDOWN_DEPTH: usize = 3;
/// The characters with which Markdown can conceal something.
const MARKS: &str = r"*_~`[\&<";
/// Draws the characters after it from right to left, so that a reversed number reads as the true one.
const OVERRIDE: char = '\u{202e}';

/// Matches every folded text in which a built-in mask finds something.
static HINT: LazyLock<Regex> = LazyLock::new(|| compiled(&hint_pattern()));
/// Matches every text that a built-in mask changes: one with a hint, a mark, or a character that needs folding.
static SUSPECT: LazyLock<Regex> = LazyLock::new(|| {
    compiled(&format!("(?i:{})|[{}]|[^{}]", hint_pattern(), regex::escape(MARKS), folded::PLAIN))
});

fn hint_pattern() -> String {
    [addresses::email_pattern(), addresses::link_pattern(), digits::hint_pattern()].join("|")
}

fn compiled(pattern: &str) -> Regex {
    Regex::new(pattern).expect("the built-in patterns are valid")
}

const fn pattern_of(mask: &Mask) -> Option<&Regex> {
    match &mask.subject {
        Subject::Pattern(pattern) => Some(pattern),
        Subject::Phone | Subject::Email | Subject::Link => None,
    }
}

/// A part of a text, and the mask that has found it.
type Finding<'a> = (Range<usize>, &'a Mask);

/// What the masks have found in a text.
#[derive(Default)]
struct Found {
    /// The kinds that are hidden in the result.
    hidden: Masked,
    /// The first kind whose mask refuses.
    refused: Option<MaskKind>,
}

/// Applies the masks of any app.
pub(super) struct Masker {
    own_files: OwnFiles,
}

impl Masker {
    /// `bases`: the public addresses with which the links of uploaded files begin. Empty ones are ignored.
    pub fn new(bases: &[&str]) -> Self {
        Self { own_files: OwnFiles::new(bases) }
    }

    /// Checks a text, and adds the kinds that it hides to `masked`. If the marks of Markdown conceal something,
    /// as in `ann@**example**.com`, the result lacks all marks.
    pub fn check(&self, masks: &[Mask], part: Part, text: &str, masked: &mut Masked) -> Verdict<String> {
        let mut found = Found::default();
        let hidden = match part {
            Part::FileName => self.hide_before_extension(masks, text, &mut found),
            Part::Text | Part::Copy | Part::Target | Part::CopiedTarget => self.hide(masks, text, &mut found),
        };
        let Some(hidden) = hidden else { return Verdict::Pass };

        if !matches!(part, Part::Copy | Part::CopiedTarget) {
            if let Some(kind) = found.refused {
                return Verdict::Blocked(Cause::Mask(kind));
            }
            masked.extend(found.hidden);
        }
        Verdict::Replaced(hidden)
    }

    /// Hides also what a mask refuses.
    pub fn hide_in_file_name(&self, masks: &[Mask], name: String) -> String {
        self.hide_before_extension(masks, &name, &mut Found::default()).unwrap_or(name)
    }

    fn hide_before_extension(&self, masks: &[Mask], name: &str, found: &mut Found) -> Option<String> {
        let (stem, extension) = extensions::split(name).unwrap_or((name, ""));
        Some(self.hide(masks, stem, found)? + extension)
    }

    /// The text without what any mask finds. `None` if it stays as it is.
    fn hide(&self, masks: &[Mask], text: &str, found: &mut Found) -> Option<String> {
        let has_pattern = masks.iter().any(|mask| pattern_of(mask).is_some());
        if masks.is_empty() || !(has_pattern || SUSPECT.is_match(text)) {
            return None;
        }
        self.hide_in_markdown(masks, text, found, MAX_MARKDOWN_DEPTH)
    }

    /// Hides what the text has, and then what its plain form has, up to `depth` times.
    fn hide_in_markdown(
        &self,
        masks: &[Mask],
        text: &str,
        found: &mut Found,
        depth: usize,
    ) -> Option<String> {
        if text.contains(OVERRIDE) {
            let upright = text.replace(OVERRIDE, "");
            return self.hide_in_markdown(masks, &upright, found, depth).or(Some(upright));
        }
        let Some(findings) = self.find(masks, text) else {
            found.refused.get_or_insert(MaskKind::Pattern);
            return Some(HIDDEN.into());
        };

        let hidden = replace(text, findings, found);
        let source = hidden.as_deref().unwrap_or(text);
        if depth == 0 || !source.contains(|c| MARKS.contains(c)) {
            return hidden;
        }

        // Other clients take stars for marks where the chat page shows them.
        let plain = hongyan_plain::plain_form(source).replace("**", "");
        if plain == source {
            return hidden;
        }
        self.hide_in_markdown(masks, &plain, found, depth - 1).or(hidden)
    }

    /// What the masks find. `None` if a pattern has too many matches.
    fn find<'a>(&self, masks: &'a [Mask], text: &str) -> Option<Vec<Finding<'a>>> {
        let folded = fold(text);
        let is_match = |pattern: &Regex| pattern.is_match(text) || pattern.is_match(&folded);
        let has_hint = masks.iter().any(|mask| pattern_of(mask).is_none()) && HINT.is_match(&folded);
        if !has_hint && !masks.iter().filter_map(pattern_of).any(is_match) {
            return Some(Vec::new());
        }

        let own_files = self.own_files.links(&folded);
        let folded = blank(&folded, own_files.iter().cloned());
        let emails = addresses::emails(&folded);
        let links = addresses::links(&folded, &emails);
        let origins = LazyLock::new(|| Origins::of(text));

        let mut findings = Vec::new();
        for mask in masks {
            let ranges = match &mask.subject {
                Subject::Pattern(pattern) => {
                    // The pattern can name characters that folding changes, such as `：`.
                    findings.extend(matches(pattern, text)?.into_iter().map(|range| (range, mask)));
                    matches(pattern, &folded)?
                }
                Subject::Phone => phones::phones(&folded, &links),
                Subject::Email => emails.clone(),
                Subject::Link => links.clone(),
            };
            findings.extend(ranges.iter().map(|range| (origins.original(range), mask)));
        }

        let own_files: Vec<_> = own_files.iter().map(|link| origins.original(link)).collect();
        findings.retain(|(range, _)| {
            let next = own_files.partition_point(|link| link.end < range.end);
            own_files.get(next).is_none_or(|link| link.start > range.start)
        });
        Some(findings)
    }
}

/// `None` if there are too many.
fn matches(pattern: &Regex, text: &str) -> Option<Vec<Range<usize>>> {
    let mut ranges: Vec<_> = pattern.find_iter(text).take(MAX_MATCHES + 1).map(|hit| hit.range()).collect();
    if ranges.len() > MAX_MATCHES {
        return None;
    }
    ranges.retain(|range| !range.is_empty());
    Some(ranges)
}

/// Replaces the findings, and those that overlap together. `None` if there are none.
fn replace(text: &str, mut findings: Vec<Finding<'_>>, found: &mut Found) -> Option<String> {
    if let Some((_, mask)) = findings.iter().find(|(_, mask)| mask.refuses) {
        found.refused.get_or_insert(mask.subject.kind());
    }
    findings.sort_by_key(|(range, _)| (range.start, std::cmp::Reverse(range.end)));

    let mut out = String::new();
    let mut copied = 0;
    for (range, mask) in findings {
        if range.start >= copied {
            out.extend([&text[copied..range.start], HIDDEN]);
        }
        if range.end > copied {
            found.hidden.insert(mask.subject.kind());
            copied = range.end;
        }
    }
    (copied > 0).then(|| out + &text[copied..])
}

#[cfg(test)]
mod tests;
