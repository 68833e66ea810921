//! Finds many words in a text.
//!
//! An automaton of many words misses the processor's cache at most of its steps, and each step waits for the
//! one before. Most texts contain no word. Bloom filters of the words' first bytes therefore select the few
//! positions at which the automaton has to look.

use aho_corasick::{AhoCorasick, Anchored, BuildError, Input, Match, StartKind};

/// There is one filter for each of these numbers of first bytes. A word is in the last one that it is long
/// enough for.
const PREFIXES: [usize; 5] = [1, 2, 3, 4, 6];
/// A filter has this many bits for each word, and each word sets two. It then selects about one position in
/// 200 by mistake.
const BITS_PER_WORD: usize = 32;

pub(super) struct Finder {
    automaton: AhoCorasick,
    filters: Vec<Filter>,
}

/// A Bloom filter of the prefixes of one length.
struct Filter {
    /// Selects the prefix from the result of [`first_bytes`].
    mask: u64,
    /// Their number is a power of two.
    blocks: Vec<u64>,
}

impl Filter {
    fn new(length: usize, words: &[&[u8]]) -> Self {
        let blocks = vec![0; (words.len() * BITS_PER_WORD / 64).next_power_of_two()];
        let mut filter = Self { mask: (1 << (8 * length)) - 1, blocks };
        for word in words {
            let (block, bits) = filter.place(first_bytes(word));
            filter.blocks[block] |= bits;
        }
        filter
    }

    /// The block and the two bits of a prefix.
    #[inline]
    fn place(&self, bytes: u64) -> (usize, u64) {
        let hash = (bytes & self.mask).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        // The upper bits of a product are mixed best. The top six select one bit of the block, and the next
        // six the other.
        let bits = (1 << (hash >> 58)) | (1 << ((hash >> 52) & 63));
        let block = (hash >> 34) as usize & (self.blocks.len() - 1);
        (block, bits)
    }

    #[inline]
    fn may_have(&self, bytes: u64) -> bool {
        let (block, bits) = self.place(bytes);
        self.blocks[block] & bits == bits
    }
}

/// The first eight bytes, padded with zeros.
#[inline]
fn first_bytes(bytes: &[u8]) -> u64 {
    let padded = || bytes.iter().rev().fold(0, |number, byte| (number << 8) | u64::from(*byte));
    bytes.first_chunk().map_or_else(padded, |chunk| u64::from_le_bytes(*chunk))
}

impl Finder {
    /// Blocks for about a millisecond per 200 words.
    pub fn new(words: &[&str]) -> Result<Self, BuildError> {
        let mut by_prefix = PREFIXES.map(|length| (length, Vec::new()));
        for word in words {
            if let Some((_, words)) = by_prefix.iter_mut().rfind(|(length, _)| *length <= word.len()) {
                words.push(word.as_bytes());
            }
        }

        let all = by_prefix.iter().flat_map(|(_, words)| words);
        let automaton = AhoCorasick::builder().start_kind(StartKind::Both).build(all)?;
        let used = by_prefix.iter().filter(|(_, words)| !words.is_empty());
        Ok(Self { automaton, filters: used.map(|(length, words)| Filter::new(*length, words)).collect() })
    }

    /// Whether the text contains a word.
    pub fn is_match(&self, text: &str) -> bool {
        let is_word_at = |at| self.automaton.is_match(Input::new(text).range(at..).anchored(Anchored::Yes));
        self.filters.iter().any(|filter| {
            let mut starts = (0..text.len()).filter(|at| text.is_char_boundary(*at));
            starts.any(|at| filter.may_have(first_bytes(&text.as_bytes()[at..])) && is_word_at(at))
        })
    }

    /// All words in the text, including those that overlap.
    pub fn all<'a>(&'a self, text: &'a str) -> impl Iterator<Item = Match> + 'a {
        self.automaton.find_overlapping_iter(text)
    }
}
