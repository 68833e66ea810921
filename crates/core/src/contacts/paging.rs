//! Pages of lists. Each row has a *sort key*, a text. The *token* with which a caller asks for the next page
//! encodes the sort key of the last row that it has got.

use super::Why;
use crate::{model::Timestamp, refused::Refused, store::ScanOrder};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};

/// Begins every token, so that few other texts are taken for one.
const MARK: &str = "p1";

/// Longest sort key, in bytes. It becomes part of a key of the store.
const MAX_KEY: usize = 1_000;

/// Some rows of a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Page<T> {
    /// The rows.
    pub rows: Vec<T>,
    /// The token of the next page, if there may be one.
    pub next: Option<String>,
}

/// Which page is wanted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wanted {
    /// The sort key after which it begins. `None`: at the beginning.
    pub after: Option<String>,
    /// Maximum number of rows. At least 1.
    pub limit: usize,
    /// The order of the sort keys.
    pub order: ScanOrder,
}

/// Encodes a sort key.
#[must_use]
pub fn token(key: &str) -> String {
    format!("{MARK}{}", URL_SAFE_NO_PAD.encode(key))
}

/// Decodes a [`token`].
#[must_use]
pub fn key_of(token: &str) -> Option<String> {
    let bytes = URL_SAFE_NO_PAD.decode(token.strip_prefix(MARK)?).ok()?;
    String::from_utf8(bytes).ok().filter(|key| (1..=MAX_KEY).contains(&key.len()) && !key.contains('\0'))
}

/// The sort key of a row in a list by time. The time has a fixed width, so the keys sort as the times do.
#[must_use]
pub fn by_time(time: Timestamp, id: &str) -> String {
    format!("{:016x}{}{id}", time.0, super::SEPARATOR)
}

/// The sort key of a row in a list whose newest row is first. Inverting the bits of the time reverses the
/// order.
#[must_use]
pub fn newest_first(time: Timestamp, id: &str) -> String {
    by_time(Timestamp(!time.0), id)
}

impl Wanted {
    /// The page after a token, or the first one if the token is empty.
    pub fn new(token: &str, limit: usize, order: ScanOrder) -> Result<Self, Refused> {
        if token.is_empty() {
            return Ok(Self { after: None, limit, order });
        }
        let Some(key) = key_of(token) else {
            return Err(Why::BadToken.because("the position of the page is not from an earlier page"));
        };
        Ok(Self { after: Some(key), limit, order })
    }

    /// Takes the page from all rows and their sort keys, which are unique and in any order.
    #[must_use]
    pub fn of<T>(&self, mut rows: Vec<(String, T)>) -> Page<T> {
        let compare = |a: &String, b: &String| match self.order {
            ScanOrder::Ascending => a.cmp(b),
            ScanOrder::Descending => b.cmp(a),
        };
        rows.retain(|(key, _)| self.after.as_ref().is_none_or(|after| compare(after, key).is_lt()));
        rows.sort_unstable_by(|(a, _), (b, _)| compare(a, b));

        let has_more = rows.len() > self.limit;
        rows.truncate(self.limit);
        let next = if has_more { rows.last().map(|(key, _)| token(key)) } else { None };
        Page { rows: rows.into_iter().map(|(_, row)| row).collect(), next }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_contain_each_row_once_in_either_order() {
        let rows = || [3, 1, 4, 0, 2].map(|n| (by_time(Timestamp(n / 2), &n.to_string()), n)).to_vec();
        for (order, expected) in
            [(ScanOrder::Ascending, [0, 1, 2, 3, 4]), (ScanOrder::Descending, [4, 3, 2, 1, 0])]
        {
            let (mut all, mut next) = (Vec::new(), Some(String::new()));
            while let Some(token) = next {
                let page = Wanted::new(&token, 2, order).unwrap().of(rows());
                all.extend(page.rows);
                next = page.next;
            }
            assert_eq!(all, expected);
        }
    }

    #[test]
    fn other_texts_are_no_tokens() {
        for text in ["1", "abcd", "p1", "p1!", "p1AA", &token(&"a".repeat(MAX_KEY + 1))] {
            assert!(Wanted::new(text, 1, ScanOrder::Ascending).is_err(), "{text}");
        }
    }
}
