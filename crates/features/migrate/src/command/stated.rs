//! Decides where an empty cell or a missing JSON key means that there is no value. An import then removes
//! the old one.
//!
//! A row *states* a column if its cell has the complete value. For example, an empty `name` then means that
//! the user has no name. There are two exceptions: the file has no such column, or another row with the same
//! id has a different, non-empty value in it.

use crate::{
    batch::{Field, REVERSE, Row, What},
    input::Place,
};
use std::{
    collections::{BTreeSet, HashMap, HashSet},
    hash::{BuildHasher as _, RandomState},
    sync::Arc,
};

/// What the examination of a table has found. It keeps only hashes, to save memory.
#[derive(Default)]
pub(super) struct Stated {
    /// The columns of each file.
    columns: HashMap<Arc<str>, BTreeSet<&'static str>>,
    hasher: RandomState,
    /// The hash of the non-empty value in each column, by the hash of the column and the ids that it
    /// describes. `None` if rows have different values.
    values: HashMap<u64, Option<u64>>,
    /// The directions of friendships that have a row.
    directions: HashSet<u64>,
}

impl Stated {
    /// A file has these columns. In JSON lines, one line with a key is enough.
    pub fn add_columns(&mut self, place: &Place, names: Vec<&'static str>) {
        self.columns.entry(place.file.clone()).or_default().extend(names);
    }

    /// Examines a row.
    pub fn add<T: Row>(&mut self, row: &T) {
        for (column, value) in self.texts(row) {
            if value.is_some() {
                let subject = self.hasher.hash_one((column, row.subject(column)));
                let known = self.values.entry(subject).or_insert(value);
                if *known != value {
                    *known = None;
                }
            }
        }
        if T::MAKES == What::Friendship {
            self.directions.insert(self.hasher.hash_one(row.subject("")));
        }
    }

    /// The columns that a row states, once all rows are examined.
    pub fn of<T: Row>(&self, place: &Place, row: &T) -> Vec<String> {
        let Some(columns) = self.columns.get(&place.file) else { return Vec::new() };
        let mut stated = Vec::new();
        for (column, value) in self.texts(row).into_iter().filter(|(column, _)| columns.contains(column)) {
            let subject @ [first, second] = row.subject(column);
            let known = self.values.get(&self.hasher.hash_one((column, subject)));
            if known.is_none_or(|known| known.is_some() && *known == value) {
                stated.push(column.into());
            }
            // If the opposite direction of a friendship has no row, this row also states that the friend has
            // no value in this column.
            if T::MAKES == What::Friendship
                && !self.directions.contains(&self.hasher.hash_one([second, first]))
            {
                stated.push(format!("{REVERSE}{column}"));
            }
        }
        stated
    }

    /// Returns the name of each text column, and the hash of its cell. An empty cell has `None`.
    fn texts(&self, row: &impl Row) -> Vec<(&'static str, Option<u64>)> {
        let text = |(column, field): (&'static str, Field<'_>)| {
            let Field::Text(text) = field else { return None };
            Some((column, (!text.is_empty()).then(|| self.hasher.hash_one(text))))
        };
        row.fields().into_iter().filter_map(text).collect()
    }
}
