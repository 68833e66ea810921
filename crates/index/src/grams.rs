//! The terms of a text: each character, and each pair of adjacent characters. White space separates pairs and is no term.
//!
//! A text that contains a word has all [terms of the word](of_word), so the index misses no substring in any language.

use tantivy::tokenizer::{Token, TokenStream, Tokenizer};

/// The name of the tokenizer in the schema.
pub(crate) const NAME: &str = "grams";

/// Splits a word into overlapping pairs of characters. A single character is returned as it is.
pub(crate) fn of_word(word: &str) -> Vec<&str> {
    let bounds: Vec<_> = word.char_indices().map(|(at, _)| at).chain([word.len()]).collect();
    if bounds.len() == 2 {
        return vec![word];
    }
    bounds.windows(3).map(|pair| &word[pair[0]..pair[2]]).collect()
}

/// A character, and the one before it if the term is a pair.
type Term = (Option<char>, char);

/// The terms that a text had recently, by their hash. A term replaces another one with the same hash.
///
/// The index does not count how often a text contains a term, so repetitions can be skipped. They are more than half of the terms of a long
/// text in Latin letters.
#[derive(Clone)]
struct Recent([u64; 1 << Self::BITS]);

impl Recent {
    const BITS: u32 = 10;
    const EMPTY: Self = Self([u64::MAX; 1 << Self::BITS]);

    /// Adds a term. Returns `false` if it is already there.
    fn insert(&mut self, (previous, character): Term) -> bool {
        let key = previous.map_or(0, |previous| u64::from(previous) + 1) << 32 | u64::from(character);
        // Fibonacci hashing.
        let slot = key.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (u64::BITS - Self::BITS);
        std::mem::replace(&mut self.0[slot as usize], key) != key
    }
}

#[derive(Clone, Default)]
pub(crate) struct Grams {
    token: Token,
    /// The terms of the current text.
    terms: Vec<Term>,
}

pub(crate) struct Stream<'a> {
    terms: std::slice::Iter<'a, Term>,
    token: &'a mut Token,
}

impl Tokenizer for Grams {
    type TokenStream<'a> = Stream<'a>;

    fn token_stream<'a>(&'a mut self, text: &'a str) -> Stream<'a> {
        let mut recent = Recent::EMPTY;
        let mut previous = None;
        self.terms.clear();
        for character in text.chars() {
            if character.is_whitespace() {
                previous = None;
                continue;
            }
            if recent.insert((None, character)) {
                self.terms.push((None, character));
            }
            if previous.is_some() && recent.insert((previous, character)) {
                self.terms.push((previous, character));
            }
            previous = Some(character);
        }
        // Positions are not stored.
        self.token.position = 0;
        Stream { terms: self.terms.iter(), token: &mut self.token }
    }
}

impl TokenStream for Stream<'_> {
    fn advance(&mut self) -> bool {
        let Some((previous, character)) = self.terms.next() else { return false };
        self.token.text.clear();
        self.token.text.extend(previous);
        self.token.text.push(*character);
        true
    }

    fn token(&self) -> &Token {
        self.token
    }

    fn token_mut(&mut self) -> &mut Token {
        self.token
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    fn terms(grams: &mut Grams, text: &str) -> Vec<String> {
        let mut terms = Vec::new();
        grams.token_stream(text).process(&mut |token| terms.push(token.text.clone()));
        terms
    }

    #[test]
    fn repetitions_are_skipped_within_a_text_only() {
        let mut grams = Grams::default();
        for _ in 0..2 {
            assert_eq!(terms(&mut grams, "abab b\0a"), ["a", "b", "ab", "ba", "\0", "b\0", "\0a"]);
        }
    }

    #[test]
    fn no_term_is_lost_if_hashes_collide() {
        let text: String = ('一'..='龥').take(3_000).cycle().take(7_000).collect();
        let found: BTreeSet<_> = terms(&mut Grams::default(), &text).into_iter().collect();
        let characters = text.chars().map(String::from);
        let expected: BTreeSet<_> = of_word(&text).into_iter().map(String::from).chain(characters).collect();
        assert_eq!(found, expected);
    }
}
