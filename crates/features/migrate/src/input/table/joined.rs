//! Tells a quoted value with line breaks from rows that two stray quotes have joined.
//!
//! A program that does not quote its values can write these two rows. As CSV, they are one row that gives Ann the token of Bo:
//!
//! ```text
//! ann,"Ann,TOKEN-OF-ANN
//! bo,Bo",TOKEN-OF-BO
//! ```
//!
//! The first line of such a value is the end of one row, and its last line is the beginning of another.

use super::{
    Cell,
    layout::{Column, Layout},
};
use hongyan_hub::imported::OLD_TOKEN_LENGTH;

/// A row with a value that has line breaks.
pub struct Multiline<'a> {
    pub columns: &'a [Column],
    pub layout: &'a Layout,
    pub cells: &'a [String],
    /// The position of that value.
    pub joint: usize,
    pub separator: char,
}

impl Multiline<'_> {
    /// Whether the value seems to include further cells.
    pub fn has_cells(&self) -> bool {
        let mut later = self.value().lines().flat_map(|line| line.split(self.separator).skip(1));
        later.any(|part| self.separator == '\t' || is_token(part))
    }

    /// Whether an id or a token could belong to another row.
    pub fn would_mix_rows(&self) -> bool {
        if self.has_token() && self.is_token_at_risk() {
            return true;
        }
        if !self.last_line_begins_a_row() {
            return false;
        }

        // Databases write tabs without quoting, and people rarely type them.
        self.separator == '\t' || self.has_empty_token() && self.is_token_at_risk() || self.would_mix_ids()
    }

    /// A line without a separator is no row, so it has no token.
    fn has_token(&self) -> bool {
        let rows = self.value().lines().filter(|line| line.contains(self.separator));
        rows.flat_map(|row| row.split(self.separator)).any(is_token)
    }

    /// Whether the first line could be the row of a user without a token.
    fn has_empty_token(&self) -> bool {
        let is_empty = |position| Cell::of_csv(self.other_cell(position)).text.is_empty();
        self.value().contains(&format!("{}\n", self.separator))
            || self.token_position().is_some_and(|token| token > self.joint && is_empty(token))
    }

    fn token_position(&self) -> Option<usize> {
        let mut columns = self.columns.iter().zip(&self.layout.positions);
        *columns.find(|(column, _)| column.names[0] == "token")?.1
    }

    fn value(&self) -> &str {
        &self.cells[self.joint]
    }

    fn last_line(&self) -> &str {
        self.value().rsplit('\n').next().unwrap_or_default()
    }

    /// Whether the last line has a cell for each column before the value.
    fn last_line_begins_a_row(&self) -> bool {
        let later_cells = self.last_line().split(self.separator).skip(1);
        // In prose, a space follows each comma.
        later_cells.filter(|text| self.separator == '\t' || !text.starts_with(' ')).count() >= self.joint
    }

    /// Whether the row would get the token of the last line, or the value would show a token to others.
    fn is_token_at_risk(&self) -> bool {
        let is_read = self.layout.positions.contains(&Some(self.joint));
        self.token_position().is_some_and(|token| token >= self.joint || is_read)
    }

    /// Whether the row would take an id from the last line, and the value seems to contain ids.
    fn would_mix_ids(&self) -> bool {
        let columns = self.columns.iter().zip(&self.layout.positions);
        let ids: Vec<_> =
            columns.filter(|(column, _)| column.is_required).filter_map(|(_, at)| *at).collect();
        if ids.contains(&self.joint) {
            return true;
        }
        if ids.iter().all(|id| *id < self.joint) {
            return false;
        }

        // Each id of the row, and what the other row would have in that column.
        let pairs = ids.iter().map(|id| (self.cell(*id), self.other_cell(*id)));
        let pairs: Vec<_> = pairs.filter(|(_, other)| !other.is_empty()).collect();
        pairs.is_empty() || pairs.iter().any(|(own, other)| resembles(other, own))
    }

    fn cell(&self, position: usize) -> &str {
        self.cells.get(position).map_or("", |text| text.trim())
    }

    /// The part of the value that would be in this column, if the lines were rows.
    fn other_cell(&self, position: usize) -> &str {
        let part = if position < self.joint {
            self.last_line().split(self.separator).nth(position)
        } else {
            let first_line = self.value().lines().next().unwrap_or_default();
            first_line.rsplit(self.separator).nth(self.cells.len().saturating_sub(position + 1))
        };
        part.unwrap_or_default().trim()
    }
}

/// Whether a text could be an id like `id`. Prose has spaces where that has none, or is in another script.
fn resembles(text: &str, id: &str) -> bool {
    let is_phrase = text.contains(char::is_whitespace) && !id.contains(char::is_whitespace);
    let is_other_script = id.is_ascii() && !text.is_ascii();
    !is_phrase && !is_other_script
}

fn is_token(text: &str) -> bool {
    let text = text.trim();
    let is_word = text.bytes().all(|byte| byte.is_ascii_graphic());
    is_word && text.len() >= *OLD_TOKEN_LENGTH.start() && !is_address(text)
}

/// Whether a word is a web or e-mail address. RongCloud's tokens have an `@`, too, but it follows a long text in base64.
fn is_address(word: &str) -> bool {
    let is_name = |name: &str| name.len() < *OLD_TOKEN_LENGTH.start() || name.contains('.');
    let is_mail =
        !word.contains(['=', ';', '/']) && word.split_once('@').is_some_and(|(name, _)| is_name(name));
    is_mail || word.contains("://") || word.starts_with("www.")
}
