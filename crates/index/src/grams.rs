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

#[derive(Clone, Default)]
pub(crate) struct Grams(Token);

pub(crate) struct Stream<'a> {
    characters: std::str::Chars<'a>,
    previous: Option<char>,
    /// The pair that ends with the last character. It is the next term.
    pair: Option<[char; 2]>,
    token: &'a mut Token,
}

impl Tokenizer for Grams {
    type TokenStream<'a> = Stream<'a>;

    fn token_stream<'a>(&'a mut self, text: &'a str) -> Stream<'a> {
        // Positions are not stored.
        self.0.position = 0;
        Stream { characters: text.chars(), previous: None, pair: None, token: &mut self.0 }
    }
}

impl TokenStream for Stream<'_> {
    fn advance(&mut self) -> bool {
        self.token.text.clear();
        if let Some(pair) = self.pair.take() {
            self.token.text.extend(pair);
            return true;
        }
        for character in self.characters.by_ref() {
            if character.is_whitespace() {
                self.previous = None;
                continue;
            }
            self.pair = self.previous.replace(character).map(|previous| [previous, character]);
            self.token.text.push(character);
            return true;
        }
        false
    }

    fn token(&self) -> &Token {
        self.token
    }

    fn token_mut(&mut self) -> &mut Token {
        self.token
    }
}
