//! Text for the messages of a load.
//!
//! A text of one repeated character would cost less than a real one: it compresses to nothing, and the search index has only two
//! terms for it. These texts consist of invented words with the letter frequencies of English.

use rand::{RngExt as _, SeedableRng as _, rngs::SmallRng};
use std::sync::LazyLock;

/// Lower-case letters, each repeated in proportion to its frequency in English. They need no escaping in JSON.
const LETTERS: &[u8] =
    b"eeeeeeeeeeeettttttttaaaaaaaaooooooooiiiiiiinnnnnnnssssssrrrrrrhhhhhllllddddcccuuummffppggwwyybvkxjqz";
/// Number of different words.
const WORDS: usize = 4_096;
/// Size of [`CORPUS`] in bytes.
const SIZE: usize = 256 << 10;

/// Every text is a part of this one.
static CORPUS: LazyLock<Vec<u8>> = LazyLock::new(|| {
    let mut random = SmallRng::seed_from_u64(0);
    let words: Vec<_> = (0..WORDS).map(|_| word(&mut random)).collect();
    let mut corpus = Vec::with_capacity(SIZE);
    while corpus.len() < SIZE {
        // The frequency of a word is inversely proportional to its rank (Zipf's law).
        let rank = (WORDS as f64).powf(random.random()) as usize;
        corpus.extend_from_slice(&words[rank - 1]);
        corpus.push(b' ');
    }
    corpus.truncate(SIZE);
    corpus
});

fn word(random: &mut SmallRng) -> Vec<u8> {
    let len = random.random_range(2..=7);
    (0..len).map(|_| LETTERS[random.random_range(0..LETTERS.len())]).collect()
}

/// Appends `len` bytes of text. The same `seed` selects the same text.
pub(super) fn append(out: &mut Vec<u8>, seed: u64, len: usize) {
    let end = out.len() + len;
    let mut start = SmallRng::seed_from_u64(seed).random_range(0..SIZE);
    while out.len() < end {
        let part = (end - out.len()).min(SIZE - start);
        out.extend_from_slice(&CORPUS[start..start + part]);
        start = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    fn text(seed: u64, len: usize) -> Vec<u8> {
        let mut out = Vec::new();
        append(&mut out, seed, len);
        out
    }

    #[test]
    fn texts_have_the_requested_length_and_need_no_escapes() {
        for len in [0, 1, 200, 2 * SIZE + 1] {
            let text = text(7, len);
            assert_eq!(text.len(), len);
            assert!(text.iter().all(|byte| byte.is_ascii_lowercase() || *byte == b' '));
        }
    }

    #[test]
    fn texts_differ_and_give_the_search_index_many_terms() {
        assert_eq!(text(1, 200), text(1, 200));
        assert_ne!(text(1, 200), text(2, 200));
        let text = text(1, 200);
        let pairs: BTreeSet<_> = text.windows(2).collect();
        assert!(pairs.len() > 80, "{}", pairs.len());
    }
}
