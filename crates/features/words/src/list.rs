//! The words of one app, and the search for them in a text.
//!
//! Indexing many words takes long. New words therefore get a small index of their own first. An index can
//! contain words that were removed: only the map of words says what a match means.
//!
//! Words and texts are compared in their *normalised* form, which ignores case, width and invisible
//! characters.

use super::{
    Cause, Verdict,
    finder::Finder,
    matching::{Joined, Links, Pattern},
};
use hongyan_core::text::{Position, normalise, positions};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, ops::Range, sync::Arc};

/// Largest number of words in the index of recent words.
const MAX_RECENT: usize = 2_000;

/// A sensitive word.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Word {
    /// The word as the back end has written it.
    pub word: Arc<str>,
    /// What replaces it. `None`: it blocks the message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replacement: Option<Arc<str>>,
}

/// A normalised word and what it is now. `None`: it was removed.
pub(super) type Changed = (Arc<str>, Option<Word>);

/// The normalised words for an index that has to be built. Planning and building are separate, so that the
/// slow build holds no lock on the list.
pub(super) enum Plan {
    /// All words of the list.
    All(Vec<Arc<str>>),
    /// Those that the main index may lack.
    Recent(Vec<Arc<str>>),
}

/// Finds the [stems](Pattern::stem) of the words of a plan.
pub(super) struct Index {
    plan: Plan,
    finder: Option<Finder>,
}

impl Index {
    /// Blocks, see [`Finder::new`].
    pub fn new(plan: Plan) -> Self {
        let (Plan::All(words) | Plan::Recent(words)) = &plan;
        let stems: Vec<_> = words.iter().map(|word| Pattern::of(word).stem).collect();
        let finder = Finder::new(&stems);
        let finder = finder.inspect_err(|error| tracing::error!(%error, "cannot index the sensitive words"));
        Self { finder: finder.ok(), plan }
    }
}

/// The words of an app.
#[derive(Default)]
pub(super) struct List {
    /// By their normalised form.
    words: BTreeMap<Arc<str>, Word>,
    main: Option<Finder>,
    recent: Option<Finder>,
    recent_words: Vec<Arc<str>>,
}

impl List {
    /// Blocks, see [`Index::new`].
    pub fn new(words: BTreeMap<Arc<str>, Word>) -> Self {
        let main = Index::new(Plan::All(words.keys().cloned().collect())).finder;
        Self { words, main, ..Self::default() }
    }

    pub fn len(&self) -> usize {
        self.words.len()
    }

    pub fn has(&self, normalised: &str) -> bool {
        self.words.contains_key(normalised)
    }

    pub fn all(&self) -> Vec<Word> {
        self.words.values().cloned().collect()
    }

    pub const fn has_recent(&self) -> bool {
        !self.recent_words.is_empty()
    }

    /// The index that these changes need. `None` if they add no word.
    pub fn plan(&self, changes: &[Changed]) -> Option<Plan> {
        let new = changes.iter().filter(|(name, word)| word.is_some() && !self.has(name));
        let mut words: Vec<_> = new.map(|(name, _)| name.clone()).collect();
        if words.is_empty() {
            return None;
        }
        if self.recent_words.len() + words.len() > MAX_RECENT {
            words.extend(self.words.keys().cloned());
            return Some(Plan::All(words));
        }
        words.extend(self.recent_words.iter().cloned());
        Some(Plan::Recent(words))
    }

    /// The index that replaces both. `None` if there is only one.
    pub fn plan_merge(&self) -> Option<Plan> {
        self.has_recent().then(|| Plan::All(self.words.keys().cloned().collect()))
    }

    /// Makes changes. `index` is that of their plan.
    pub fn apply(&mut self, changes: Vec<Changed>, index: Option<Index>) {
        for (name, word) in changes {
            match word {
                Some(word) => self.words.insert(name, word),
                None => self.words.remove(&name),
            };
        }
        match index {
            Some(Index { plan: Plan::All(_), finder }) => {
                self.main = finder;
                self.recent = None;
                self.recent_words = Vec::new();
            }
            Some(Index { plan: Plan::Recent(words), finder }) => {
                self.recent = finder;
                self.recent_words = words;
            }
            None => {}
        }
    }

    fn finders(&self) -> impl Iterator<Item = &Finder> {
        self.main.iter().chain(&self.recent)
    }

    fn is_match(&self, normal: &str) -> bool {
        self.finders().any(|finder| finder.is_match(normal))
    }

    /// All stems in a normalised text, and where they are.
    fn stems<'a>(&'a self, normal: &'a str) -> impl Iterator<Item = (Range<usize>, &'a str)> {
        let all = self.finders().flat_map(move |finder| finder.all(normal));
        all.map(move |hit| (hit.range(), &normal[hit.range()]))
    }

    /// The words with this stem: without a star, with one at either end, and with both.
    fn with_stem<'a>(&'a self, stem: &'a str) -> impl Iterator<Item = (Pattern<'a>, &'a Word)> {
        let both = format!("*{stem}*");
        let names = [stem, &both[1..], &both[..both.len() - 1], &both[..]];
        let words = names.map(|name| self.words.get_key_value(name));

        let patterns = words.into_iter().flatten().map(|(name, word)| (Pattern::of(name), word));
        patterns.filter(move |(pattern, _)| pattern.stem == stem)
    }

    /// Checks a text. Any blocking word blocks it, and so does a result of more than `max` bytes. Of words
    /// that overlap, the first is replaced, and of those that begin together, the longest.
    ///
    /// A quick search rules out most texts. For the others, each match is mapped from the normalised text to
    /// the characters of the original. A second form of the text is searched too, `joined`, which lacks the
    /// separators next to Chinese characters.
    pub fn check(&self, text: &str, max: usize) -> Verdict<String> {
        let normal = normalise(text);
        let joined = Joined::of(&normal);
        let may_have_word =
            self.is_match(&normal) || joined.as_ref().is_some_and(|joined| self.is_match(&joined.text));
        if !may_have_word {
            return Verdict::Pass;
        }

        let links = Links::of(text);
        let characters = Characters::new(text, &normal);
        let across_separators = joined.iter().flat_map(|joined| {
            self.stems(&joined.text).map(move |(range, stem)| (joined.original(range), stem))
        });

        // For each character, the replacement of the longest word that begins there.
        let mut longest = vec![None; characters.positions.len()];
        for (range, stem) in self.stems(&normal).chain(across_separators) {
            // A word consists of whole characters: it does not match the first letters of a Korean syllable.
            let Some(first) = characters.number_at(range.start) else { continue };
            let Some(end) = characters.number_at(range.end) else { continue };

            for (_, word) in self.with_stem(stem).filter(|(pattern, _)| pattern.fits(&normal, &range)) {
                let Some(replacement) = word.replacement.as_deref() else {
                    return Verdict::Blocked(Cause::Word(word.word.clone()));
                };
                if !links.overlap(&characters.bytes(first..end)) {
                    longest[first] = longest[first].max(Some(Replacement { end, text: replacement }));
                }
            }
        }

        replace(text, &characters, &longest, max)
    }
}

/// The visible characters of a text, numbered from 0.
struct Characters {
    positions: Vec<Position>,
    normal_length: usize,
}

impl Characters {
    fn new(text: &str, normal: &str) -> Self {
        Self { positions: positions(text), normal_length: normal.len() }
    }

    /// The number of characters before a byte of the normalised text. `None` if it is within a character.
    fn number_at(&self, at: usize) -> Option<usize> {
        match self.positions.binary_search_by_key(&at, |position| position.normal_start) {
            Ok(number) => Some(number),
            Err(number) => (at == self.normal_length).then_some(number),
        }
    }

    /// Where the characters with these numbers are in the text.
    fn bytes(&self, numbers: Range<usize>) -> Range<usize> {
        let start = self.positions[numbers.start].start;
        let end = self.positions[numbers.end - 1].end;
        start..end
    }
}

/// What replaces a word in a text. Of two that begin together, that of the longer word is greater.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Replacement<'a> {
    /// The number of the character after the word.
    end: usize,
    text: &'a str,
}

/// Makes the `replacements`, which are listed by their first character. One that overlaps an earlier one is
/// skipped.
fn replace(
    text: &str,
    characters: &Characters,
    replacements: &[Option<Replacement<'_>>],
    max: usize,
) -> Verdict<String> {
    let mut out = String::new();
    let mut copied = 0;

    for (first, replacement) in replacements.iter().enumerate() {
        let Some(replacement) = replacement else { continue };
        let word = characters.bytes(first..replacement.end);
        if word.start < copied {
            continue;
        }

        out.extend([&text[copied..word.start], replacement.text]);
        copied = word.end;
        if out.len() > max {
            return Verdict::Blocked(Cause::TooLarge);
        }
    }

    if copied == 0 { Verdict::Pass } else { Verdict::Replaced(out + &text[copied..]) }
}

#[cfg(test)]
mod tests;
