//! Finds the columns of an import among those of a table.
//!
//! The import has a fixed list of columns. A table can have them in any order and under other names, and can
//! have further ones. Of those, *marks* such as `is_deleted` decide whether a row counts.
//!
//! Names are compared by their *letters*: in lower case, and with only letters and digits.

use super::marks::Mark;
use crate::input::rejected;
use encoding_rs::Encoding;

/// How the operator wants tables to be read.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// `None`: UTF-8. A byte order mark takes precedence.
    pub encoding: Option<&'static Encoding>,
    /// Columns of the import, and their names in the table. With an empty name, the column is not read.
    pub columns: Vec<(String, String)>,
    /// The conditions that a row has to meet (`--where`).
    pub filters: Vec<Filter>,
    /// The columns that do not matter, and are not read.
    pub ignored: Vec<String>,
    /// Whether to propose the options that decide about each column.
    pub proposes: bool,
    /// `None`: the operator has not decided.
    pub deleted: Option<Deleted>,
    /// The zone of times without one, in minutes east of UTC. `None`: such times are refused.
    pub zone: Option<i32>,
    /// Whether places get their [originals](crate::input::Place::original).
    pub keeps_originals: bool,
}

impl Options {
    /// The encoding with one of the names that browsers, Windows or MySQL use.
    #[must_use]
    pub fn encoding_named(name: &str) -> Option<&'static Encoding> {
        let label = match &*name.to_lowercase() {
            "utf8mb4" | "utf-8-sig" => "utf-8",
            "cp936" => "gbk",
            "cp949" | "euckr" => "euc-kr",
            "cp950" => "big5",
            "cp932" => "shift_jis",
            "latin-1" => "latin1",
            _ => name,
        };
        Encoding::for_label_no_replacement(label.as_bytes())
    }

    /// Whether `--ignore` names the column with these letters.
    fn ignores(&self, name: &str) -> bool {
        self.ignored.iter().any(|ignored| letters(ignored) == name)
    }

    /// Whether the column with these letters would be read, but for an option such as `--column name=`.
    fn unmaps(&self, name: &str, columns: &[Column]) -> bool {
        let would_read = |column: &Column, own: &str| {
            letters(column.names[0]) == letters(own)
                && column.names.iter().any(|known| letters(known) == name)
        };
        let mut unmapped = self.columns.iter().filter(|(_, theirs)| theirs.is_empty());
        unmapped.any(|(own, _)| columns.iter().any(|column| would_read(column, own)))
    }
}

/// What happens to rows that are marked as deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Deleted {
    /// They are left out.
    Skip,
    /// They are imported.
    Import,
}

/// A condition on a column. Of several values that one column should have, a row needs one.
#[derive(Clone, Debug)]
pub struct Filter {
    /// The name of the column in the table.
    pub column: String,
    /// Whether the column has to have the value, or another one.
    pub is_equal: bool,
    /// Empty for a missing value.
    pub value: String,
}

/// A column of an import.
pub struct Column {
    /// Its name, and other names that mean the same.
    pub names: &'static [&'static str],
    /// Whether every table needs it. These are the ids.
    pub is_required: bool,
}

/// Names are compared by their letters and digits, without regard to case.
pub fn letters(name: &str) -> String {
    name.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "")
}

/// Where the columns are in a row.
#[derive(Default)]
pub struct Layout {
    /// The names of the table's columns.
    pub names: Vec<String>,
    /// For each column of the import, its position in the table. `None` if it is not read.
    pub positions: Vec<Option<usize>>,
    pub filters: Vec<(Option<usize>, Filter)>,
    pub marks: Vec<(usize, Mark)>,
    /// The positions of the columns that nothing reads, and that the operator has not named.
    pub unread: Vec<usize>,
    /// Like `unread`, for columns without a name. Options name those by their number, from 1.
    pub unnamed: Vec<usize>,
    /// The columns that options name, but the table lacks.
    pub lacking: Vec<String>,
    /// A name that several columns have.
    pub ambiguous: Option<String>,
    /// Whether it is a file of rejected rows, to which the options were applied already.
    pub is_of_rejected: bool,
}

impl Layout {
    pub fn new(names: Vec<String>, columns: &[Column], options: &Options) -> Self {
        let is_of_rejected = names.iter().any(|name| {
            [rejected::ERROR, rejected::PLACE, rejected::LINE].iter().any(|own| name.contains(own))
        });
        let options = if is_of_rejected { &Options::default() } else { options };
        let mut layout = Self { names, is_of_rejected, ..Self::default() };

        // A column without a name is known by its number.
        let identify = |(name, number): (&String, usize)| {
            if name.trim().is_empty() { number.to_string() } else { letters(name) }
        };
        let known: Vec<_> = layout.names.iter().zip(1..).map(identify).collect();

        for column in columns {
            let position = layout.find_column(&known, column, options);
            layout.positions.push(position);
        }
        for filter in &options.filters {
            let position = layout.find_named(&known, &filter.column);
            layout.filters.push((position, filter.clone()));
        }

        for (at, name) in known.iter().enumerate() {
            let is_decided = layout.positions.contains(&Some(at))
                || options.ignores(name)
                || options.unmaps(name, columns);
            if !is_decided {
                layout.add_further_column(at, name, columns, options);
            }
        }
        layout
    }

    /// The position of a column of the import. `known` has the letters of all names.
    fn find_column(&mut self, known: &[String], column: &Column, options: &Options) -> Option<usize> {
        let mapping = options.columns.iter().rfind(|(own, _)| letters(own) == letters(column.names[0]));
        match mapping {
            Some((_, name)) if name.is_empty() => None,
            Some((_, name)) => self.find_named(known, name),
            // A column's own name takes precedence over its other names.
            None => {
                let position =
                    self.find(known, &column.names[..1]).or_else(|| self.find(known, column.names));
                position.filter(|at| !options.ignores(&known[*at]))
            }
        }
    }

    /// Notes a column that is none of the import's as a mark, as unread, or as both. `name` has its letters.
    fn add_further_column(&mut self, at: usize, name: &str, columns: &[Column], options: &Options) {
        let filters = || self.filters.iter().filter(|(position, _)| *position == Some(at));
        let is_filtered = filters().next().is_some();
        // `--where COLUMN=VALUE` settles what a mark means. A filter that only excludes a value does not,
        // because the table may spell that value differently.
        let has_required_value = filters().any(|(_, filter)| filter.is_equal);

        let mark = if has_required_value { None } else { self.mark_at(at, name, columns) };
        if let Some(mark) = mark {
            self.marks.push((at, mark));
        }

        let is_covered = options.deleted.is_some() && mark.is_some_and(Mark::can_delete);
        if is_filtered || is_covered || self.is_of_rejected {
            return;
        }
        if self.names[at].trim().is_empty() {
            self.unnamed.push(at);
        } else {
            self.unread.push(at);
        }
    }

    fn mark_at(&self, at: usize, name: &str, columns: &[Column]) -> Option<Mark> {
        // A query can put the name of its table first.
        let mark = Mark::of(name).or_else(|| Mark::of(&letters(self.names[at].rsplit('.').next()?)))?;
        let is_of_groups = columns[0].names[0] == "groupId";
        Some(if mark == Mark::Left && !is_of_groups { Mark::Doubtful } else { mark })
    }

    /// The column with one of the `wanted` names. `known` has the letters of all names.
    fn find(&mut self, known: &[String], wanted: &[&str]) -> Option<usize> {
        let wanted_letters: Vec<_> = wanted.iter().map(|name| letters(name)).collect();
        let found: Vec<_> = (0..known.len()).filter(|at| wanted_letters.contains(&known[*at])).collect();
        if found.len() > 1 {
            self.ambiguous = Some(wanted[0].into());
        }
        found.iter().find(|at| self.names[**at] == wanted[0]).or(found.first()).copied()
    }

    /// The column that an option names. An exact match comes first, because two columns, such as `id` and
    /// `_id`, can have the same letters.
    fn find_named(&mut self, known: &[String], name: &str) -> Option<usize> {
        let exact: Vec<_> = (0..known.len()).filter(|at| self.names[*at].trim() == name).collect();
        let found = if let [only] = exact[..] { Some(only) } else { self.find(known, &[name]) };
        if found.is_none() {
            self.lacking.push(name.into());
        }
        found
    }

    /// The position of the last column that the import, a filter or a mark reads.
    pub fn last_read(&self) -> Option<usize> {
        let filters = self.filters.iter().map(|(at, _)| at);
        self.positions
            .iter()
            .chain(filters)
            .flatten()
            .chain(self.marks.iter().map(|(at, _)| at))
            .max()
            .copied()
    }

    /// Whether a row meets the filters. `value` returns the row's value at a position.
    pub fn admits(&self, value: impl Fn(usize) -> String) -> bool {
        let has = |(at, filter): &(Option<usize>, Filter)| at.map_or_default(&value) == filter.value;
        self.filters.iter().all(|entry @ (_, filter)| {
            let mut alternatives = self
                .filters
                .iter()
                .filter(|(_, other)| other.is_equal && letters(&other.column) == letters(&filter.column));
            if filter.is_equal { alternatives.any(has) } else { !has(entry) }
        })
    }
}
