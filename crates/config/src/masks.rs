//! The setting `masks` of an app: what is hidden or refused in the texts of its users (`docs/masking.md`).
//!
//! Each entry of the setting has one or more masks, separated by commas. A mask is `phone`, `email`, `link`
//! or a `/pattern/`, and can end with `:refuse`.

use hongyan_core::text::MaskKind;
use regex::{Regex, RegexBuilder};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, OnceLock};

/// The feature level from which all nodes apply masks.
pub const LEVEL: u32 = 7;

const MAX_MASKS: usize = 20;
const MAX_PATTERN_CHARACTERS: usize = 200;
const MAX_COMPILED_BYTES: usize = 2 << 20;
const REFUSE: &str = ":refuse";

/// The masks of an app, as they were written. Their patterns are compiled once, at the first use.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Masks {
    entries: Vec<String>,
    #[serde(skip)]
    parsed: Arc<OnceLock<Vec<Mask>>>,
}

/// One mask.
#[derive(Clone, Debug)]
pub struct Mask {
    /// What it looks for.
    pub subject: Subject,
    /// Whether it refuses a text, instead of hiding a part of it.
    pub refuses: bool,
}

/// What a mask looks for.
#[derive(Clone, Debug)]
pub enum Subject {
    /// Phone numbers.
    Phone,
    /// Email addresses.
    Email,
    /// Web addresses.
    Link,
    /// The matches of one of the app's own patterns.
    Pattern(Regex),
}

impl Subject {
    /// Its kind, which the sender learns.
    #[must_use]
    pub const fn kind(&self) -> MaskKind {
        match self {
            Self::Phone => MaskKind::Phone,
            Self::Email => MaskKind::Email,
            Self::Link => MaskKind::Link,
            Self::Pattern(_) => MaskKind::Pattern,
        }
    }
}

impl PartialEq for Masks {
    fn eq(&self, other: &Self) -> bool {
        self.entries == other.entries
    }
}

impl Eq for Masks {}

impl From<&str> for Masks {
    fn from(entry: &str) -> Self {
        Self { entries: vec![entry.into()], parsed: Arc::default() }
    }
}

impl Masks {
    /// Whether the app has no masks.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.all().is_empty()
    }

    /// All valid masks. Only a later release can have stored others.
    #[must_use]
    pub fn all(&self) -> &[Mask] {
        let valid = |mask: &str| parse(mask).inspect_err(|why| tracing::warn!("masks {why}")).ok();
        self.parsed.get_or_init(|| self.written().filter_map(valid).collect())
    }

    /// What is wrong with them. Each sentence continues the name of the setting.
    pub(crate) fn problems(&self) -> Vec<String> {
        if self.written().count() > MAX_MASKS {
            return vec![format!("can have at most {MAX_MASKS} masks. Join patterns with |")];
        }
        self.written().filter_map(|mask| parse(mask).err()).collect()
    }

    fn written(&self) -> impl Iterator<Item = &str> {
        self.entries.iter().flat_map(|entry| split(entry)).map(str::trim).filter(|mask| !mask.is_empty())
    }
}

/// Splits an entry at the commas that are not within a pattern.
fn split(entry: &str) -> impl Iterator<Item = &str> {
    let mut is_in_pattern = false;
    let mut is_escaped = false;
    entry.split(move |c| {
        is_in_pattern ^= c == '/' && !is_escaped;
        is_escaped = c == '\\' && !is_escaped;
        c == ',' && !is_in_pattern
    })
}

fn parse(written: &str) -> Result<Mask, String> {
    let target = written.strip_suffix(REFUSE).unwrap_or(written);
    let refuses = target.len() < written.len();

    if let Some(source) = target.strip_prefix('/').and_then(|rest| rest.strip_suffix('/')) {
        let pattern = compile(source).map_err(|why| format!("has the pattern {target}, which {why}"))?;
        return Ok(Mask { subject: Subject::Pattern(pattern), refuses });
    }

    let built_in = [Subject::Phone, Subject::Email, Subject::Link];
    let Some(subject) = built_in.into_iter().find(|one| one.kind().word().eq_ignore_ascii_case(target))
    else {
        return Err(format!(
            "has the unknown mask {written}. Write phone, email, link or a /pattern/ without flags, and \
             {REFUSE} after it to refuse the text"
        ));
    };
    Ok(Mask { subject, refuses })
}

/// The error continues a sentence about the pattern.
fn compile(source: &str) -> Result<Regex, String> {
    if source.chars().count() > MAX_PATTERN_CHARACTERS {
        return Err(format!("has more than {MAX_PATTERN_CHARACTERS} characters"));
    }
    // Such a slash has probably joined two patterns by mistake.
    if source.replace("\\\\", "").replace("\\/", "").contains('/') {
        return Err("has a slash within it. Write \\/ for a slash, and a comma between two patterns".into());
    }

    match RegexBuilder::new(source).case_insensitive(true).size_limit(MAX_COMPILED_BYTES).build() {
        Ok(pattern) if pattern.is_match("") => Err("matches an empty text".into()),
        Ok(pattern) => Ok(pattern),
        Err(regex::Error::CompiledTooBig(_)) => {
            Err("is too large. Repeat less, or write [a-z0-9] for \\w".into())
        }
        Err(error) => {
            // The lines before the last one repeat the pattern.
            let error = error.to_string();
            let reason = error.lines().last().unwrap_or_default().trim_start_matches("error: ");
            Err(format!("is invalid: {reason}"))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commas_separate_masks_except_within_a_pattern() {
        let masks = Masks::from(r"Phone, /a{1,2}\/b/:refuse,link:refuse,");
        assert_eq!(masks.problems(), [""; 0]);
        let parsed: Vec<_> = masks.all().iter().map(|mask| (mask.subject.kind(), mask.refuses)).collect();
        assert_eq!(parsed, [(MaskKind::Phone, false), (MaskKind::Pattern, true), (MaskKind::Link, true)]);
    }

    #[test]
    fn a_bad_mask_is_named_with_its_reason() {
        for (written, reason) in [
            ("phones", "unknown mask phones"),
            ("/a/i", "without flags"),
            ("/(a/", "/(a/, which is invalid: unclosed group"),
            ("/a(?=b)/", "look-around"),
            ("/a*/", "matches an empty text"),
            ("/a/ /b/", "has a slash"),
            (r"/\w{1000}/", "is too large"),
            (&format!("/{}/", "a".repeat(201)), "more than 200 characters"),
            (&"/a/,".repeat(21), "at most 20"),
        ] {
            let problems = Masks::from(written).problems();
            assert!(problems.concat().contains(reason), "{written}: {problems:?}");
        }
    }
}
