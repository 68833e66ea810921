//! Finds the columns in which a row of a strict import *states* the whole value, so that an empty cell or a missing key means "none".
//!
//! A row says nothing about a column that its table lacks, or for which another row about the same thing has another value.

use crate::batch::{Field, Row};
use std::{
    collections::{BTreeSet, HashMap},
    hash::{BuildHasher as _, RandomState},
};

/// It keeps hashes, and no rows.
#[derive(Default)]
pub(super) struct Stated {
    /// The columns of the table. Empty without `--strict`.
    pub columns: BTreeSet<&'static str>,
    hasher: RandomState,
    /// The value of each column and subject. `None` if rows differ.
    values: HashMap<u64, Option<u64>>,
}

impl Stated {
    /// Examines a row.
    pub fn add(&mut self, row: &impl Row) {
        for (_, subject, value) in self.cells(row) {
            if value.is_some() {
                let known = self.values.entry(subject).or_insert(value);
                *known = known.filter(|_| *known == value);
            }
        }
    }

    /// The columns that a row states, once all rows are examined.
    pub fn of(&self, row: &impl Row) -> Vec<String> {
        let is_stated = |subject, value: Option<u64>| {
            self.values.get(&subject).is_none_or(|known| known.is_some() && *known == value)
        };
        let stated = self.cells(row).into_iter().filter(|(_, subject, value)| is_stated(*subject, *value));
        stated.map(|(column, ..)| column.into()).collect()
    }

    /// For each text of a row: its column, the hash of what it is about, and that of its value.
    fn cells(&self, row: &impl Row) -> Vec<(&'static str, u64, Option<u64>)> {
        let cell = |(column, field): (&'static str, Field<'_>)| {
            let Field::Text(text) = field else { return None };
            let value = (!text.is_empty()).then(|| self.hasher.hash_one(text));
            Some((column, self.hasher.hash_one((column, row.subject(column))), value))
        };
        row.fields()
            .into_iter()
            .filter(|(column, _)| self.columns.contains(column))
            .filter_map(cell)
            .collect()
    }
}
