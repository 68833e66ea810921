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

use super::layout::{Column, Layout};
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
        if !self.last_line_begins_a_row() {
            return false;
        }
        // Databases write tabs without quoting, and people rarely type them.
        self.separator == '\t' || self.would_mix_tokens() || self.would_mix_ids()
    }

    fn value(&self) -> &str {
        &self.cells[self.joint]
    }

    /// The positions of the ids, which are the required columns.
    fn ids(&self) -> impl Iterator<Item = usize> {
        let columns = self.columns.iter().zip(&self.layout.positions);
        columns.filter(|(column, _)| column.is_required).filter_map(|(_, position)| *position)
    }

    fn last_line_begins_a_row(&self) -> bool {
        let line = self.value().rsplit('\n').next().unwrap_or_default();
        let cells: Vec<_> = line.split(self.separator).collect();

        // In prose, a space follows each comma.
        let is_cell = |text: &&&str| self.separator == '\t' || !text.starts_with(' ');
        if cells.iter().skip(1).filter(is_cell).count() < self.joint {
            return false;
        }
        self.ids().filter(|id| *id < self.joint).all(|id| self.could_be_id(id, cells[id]))
    }

    fn would_mix_tokens(&self) -> bool {
        let mut columns = self.columns.iter().zip(&self.layout.positions);
        let Some((_, Some(token))) = columns.find(|(column, _)| column.names[0] == "token") else {
            return false;
        };

        // Either the row gets the token of the last line, or the value shows that token to others.
        let is_at_risk = *token >= self.joint || self.layout.positions.contains(&Some(self.joint));
        let has_token = self.value().split([self.separator, '\n']).any(is_token);
        let has_empty_token = self.value().contains(&format!("{}\n", self.separator));
        is_at_risk && (has_token || has_empty_token)
    }

    /// Whether the first line could have an id that the row takes from the last one.
    fn would_mix_ids(&self) -> bool {
        let line = self.value().lines().next().unwrap_or_default();
        let is_in_line = |id: usize| {
            let mut later_cells = line.split(self.separator).skip(id - self.joint);
            later_cells.any(|text| text.is_empty() || self.could_be_id(id, text))
        };
        self.ids().any(|id| id == self.joint || id > self.joint && is_in_line(id))
    }

    /// Whether `text` resembles the id that this row has at `position`. If that is one word in ASCII, prose does not.
    fn could_be_id(&self, position: usize, text: &str) -> bool {
        let is_word = |text: &str| text.trim().bytes().all(|byte| byte.is_ascii_graphic());
        is_word(text) || !self.cells.get(position).is_some_and(|id| is_word(id))
    }
}

fn is_token(text: &str) -> bool {
    let is_word = text.bytes().all(|byte| byte.is_ascii_graphic());
    is_word && text.len() >= *OLD_TOKEN_LENGTH.start() && !is_address(text)
}

/// Whether a word is a web or e-mail address. RongCloud's tokens have an `@`, too, but it follows base64 and precedes a list of hosts.
fn is_address(word: &str) -> bool {
    let is_mail = word.contains('@') && !word.contains(['=', ';', '/']);
    is_mail || word.contains("://") || word.starts_with("www.")
}
