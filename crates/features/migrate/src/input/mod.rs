//! Reads rows from tables, logs and the history query of the other service.
//!
//! A bad line becomes an entry with its reason, and reading continues with the next line.

mod encoding;
pub mod fuzz;
mod lines;
pub mod logs;
pub mod query;
mod ranks;
pub mod rows;
mod table;
#[cfg(test)]
mod tests;
pub mod time;

use crate::batch::Outcome;
use std::{fmt, sync::Arc};

/// Where a row comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// The name of a file.
    pub file: Arc<str>,
    /// The number of the line. 0: the whole file.
    pub line: u64,
}

impl Place {
    fn at(&self, line: u64) -> Self {
        Self { file: self.file.clone(), line }
    }

    fn of_file(name: impl fmt::Display) -> Self {
        Self { file: name.to_string().into(), line: 0 }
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
}

impl<T> Entry<T> {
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
