//! Reads rows from tables, logs and the history query of the other service.
//!
//! A bad line becomes an entry with its reason, and reading continues with the next line.

pub(crate) mod doubts;
mod encoding;
pub mod fuzz;
mod lines;
pub mod logs;
pub mod query;
mod ranks;
pub(crate) mod rejected;
pub mod rows;
mod source;
mod table;
#[cfg(test)]
mod tests;
pub mod time;

pub use encoding_rs::Encoding;
pub use source::Source;
pub use table::{Deleted, Filter, Options};

use crate::batch::Outcome;
use doubts::{Cause, Doubt};
use std::{fmt, sync::Arc};

/// The values of `--allow`.
#[must_use]
pub fn allowable_doubts() -> [&'static str; 10] {
    Cause::ALLOWABLE.map(|(name, _)| name)
}

/// Where a row comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// The name of a file.
    pub file: Arc<str>,
    /// The number of the line. 0: the whole file.
    pub line: u64,
    /// What the file of rejected rows would get, if there is one: the text of a line that has no cells, and
    /// then the cells.
    pub original: Vec<String>,
}

impl Place {
    pub(crate) fn at(&self, line: u64) -> Self {
        Self { file: self.file.clone(), line, original: Vec::new() }
    }

    fn of_file(name: impl fmt::Display) -> Self {
        Self { file: name.to_string().into(), line: 0, original: Vec::new() }
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            0 => f.write_str(&self.file),
            line => write!(f, "{}:{line}", self.file),
        }
    }
}

/// What was read.
#[derive(Debug, PartialEq, Eq)]
pub enum Entry<T> {
    /// A row for the node.
    Row(T),
    /// A line that has its outcome without the node.
    Decided(Outcome),
    /// Something that the operator should know, but that is not an error.
    Remark(String),
    /// A doubt about the next row, and the value that causes it.
    Doubt(Doubt, String),
    /// The columns of the import that the table has.
    Columns(Vec<&'static str>),
}

impl<T> Entry<T> {
    /// Whether it stands for a row of the input, and so counts in the report.
    pub(crate) const fn has_outcome(&self) -> bool {
        matches!(self, Self::Row(_) | Self::Decided(_))
    }

    /// Its row, or else the same entry for other rows.
    fn into_row<U>(self) -> Result<T, Entry<U>> {
        match self {
            Self::Row(row) => Ok(row),
            Self::Decided(outcome) => Err(Entry::Decided(outcome)),
            Self::Remark(text) => Err(Entry::Remark(text)),
            Self::Doubt(doubt, value) => Err(Entry::Doubt(doubt, value)),
            Self::Columns(names) => Err(Entry::Columns(names)),
        }
    }

    fn failed(why: impl fmt::Display) -> Self {
        Self::Decided(Outcome::Failed(why.to_string()))
    }
}

impl<T, E: Into<Outcome>> From<Result<T, E>> for Entry<T> {
    fn from(result: Result<T, E>) -> Self {
        result.map_or_else(|outcome| Self::Decided(outcome.into()), Self::Row)
    }
}

/// The import cannot continue. The reason has been reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stopped;

/// Takes the entries that are read.
pub type Sink<'a, T> = &'a mut dyn FnMut(Place, Entry<T>) -> Result<(), Stopped>;
