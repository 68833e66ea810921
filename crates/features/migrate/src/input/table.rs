//! Reads a table: CSV as spreadsheets and databases write it, or JSON lines.

use super::{
    Entry, Place, Sink, Stopped, encoding,
    lines::{Line, Lines, MAX_LINE},
};
use csv_core::{ReadRecordResult, ReaderBuilder};
use serde_json::value::RawValue;
use std::{
    collections::{BTreeMap, VecDeque},
    fs::File,
    io::{self, BufRead, Seek as _},
    path::Path,
};

const SEPARATORS: [u8; 4] = [b',', b';', b'\t', b'|'];
/// The header is one of this many first lines that are not empty.
const MAX_TITLE_LINES: usize = 20;
/// Maximum number of lines of a row whose cells have line breaks.
const MAX_ROW_LINES: usize = 200;
/// Maximum number of unknown names in JSON lines that are reported.
const MAX_IGNORED: usize = 100;

/// A column of a table.
pub(super) struct Column {
    /// Its name, and other names that mean the same.
    pub names: &'static [&'static str],
    pub is_required: bool,
}

impl Column {
    /// Compares letters and digits, without regard to case.
    fn is_called(&self, name: &str) -> bool {
        let letters = |name: &str| name.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "");
        self.names.contains(&name) || self.names.iter().any(|known| letters(known) == letters(name))
    }
}

/// The value of a column in a row.
#[derive(Clone, Debug, Default)]
pub(super) struct Cell {
    /// Empty if there is no value.
    pub text: String,
    /// Whether it is a JSON string, which no program has taken for a number.
    pub is_string: bool,
}

impl Cell {
    /// Databases write `NULL` or `\N` for a missing value. `="007"` keeps a spreadsheet from reading a number. MongoDB writes `ObjectId(…)`.
    fn of_csv(text: &str) -> Self {
        let text = text.trim();
        let within = |start, end| text.strip_prefix(start)?.strip_suffix(end);
        let wrapped = within("=\"", '"').or_else(|| within("ObjectId(", ')'));
        let text = if matches!(text, "NULL" | "\\N") { "" } else { wrapped.unwrap_or(text) };
        Self { text: text.into(), is_string: wrapped.is_some() }
    }

    /// Like [`Self::of_json`], but also reads MongoDB's `{"$oid":…}`, `{"$date":…}` and `{"$numberLong":…}`.
    fn of_extended_json(mut value: &RawValue) -> Option<Self> {
        // A date can contain a number.
        for _ in 0..2 {
            let Ok(object) = serde_json::from_str::<BTreeMap<&str, &RawValue>>(value.get()) else { break };
            value = ["$oid", "$date", "$numberLong", "$numberInt"]
                .into_iter()
                .find_map(|name| object.get(name))?;
        }
        Self::of_json(value)
    }

    /// `None` if the value is neither a string, a number nor `null`.
    pub fn of_json(value: &RawValue) -> Option<Self> {
        match value.get() {
            "null" => Some(Self::default()),
            text if text.starts_with('"') => {
                Some(Self { text: serde_json::from_str(text).ok()?, is_string: true })
            }
            text if text.starts_with(|c: char| c == '-' || c.is_ascii_digit()) => {
                Some(Self { text: text.into(), is_string: false })
            }
            _ => None,
        }
    }
}

/// Passes the cells of each row of a file to `sink`, in the order of `columns`.
pub(super) fn read_file<const N: usize>(
    path: &Path,
    columns: &[Column; N],
    sink: Sink<'_, [Cell; N]>,
) -> Result<(), Stopped> {
    let place = Place::of_file(path.display());
    let open = || {
        let mut file = File::open(path)?;
        // A pipe cannot be read twice.
        if !file.metadata()?.is_file() {
            return Ok((file, None));
        }
        let encoding = encoding::detect(&file)?;
        file.rewind()?;
        io::Result::Ok((file, encoding))
    };
    match open() {
        Ok((file, encoding)) => {
            if encoding.is_some() {
                sink(place.clone(), Entry::Remark("it is not UTF-8, and is read as GBK".into()))?;
            }
            read(encoding::decode(file, encoding), &place, columns, sink)
        }
        Err(error) => sink(place, Entry::failed(error)),
    }
}

pub(super) fn read<const N: usize>(
    text: impl BufRead,
    place: &Place,
    columns: &[Column; N],
    sink: Sink<'_, [Cell; N]>,
) -> Result<(), Stopped> {
    let is_blank = |(_, text): &Line| text.as_ref().is_ok_and(|text| text.trim().is_empty());
    let mut lines = Lines::new(text).skip_while(is_blank).peekable();
    let Some((_, first)) = lines.peek() else {
        return sink(place.clone(), Entry::failed("the file is empty"));
    };
    match first.as_deref().unwrap_or_default().trim() {
        first if first.starts_with('{') => {
            let mut ignored = Vec::new();
            for (number, text) in lines.filter(|line| !is_blank(line)) {
                let known = ignored.len();
                let row = text.and_then(|text| json_row(&text, columns, &mut ignored));
                remark_ignored(&ignored[known..], &place.at(number), sink)?;
                sink(place.at(number), row.into())?;
            }
            Ok(())
        }
        first if first == "[" || first.starts_with("[{") => sink(
            place.clone(),
            Entry::failed("it is a JSON array. Convert it to JSON lines: jq -c '.[]' FILE"),
        ),
        _ => {
            let mut titles = lines.by_ref().filter(|line| !is_blank(line)).take(MAX_TITLE_LINES);
            let header =
                titles.find_map(|(number, text)| Some((number, Header::find(&text.ok()?, columns)?)));
            match header {
                Some((number, header)) => header.read_rows(lines, &place.at(number), columns, sink),
                None => sink(place.clone(), Entry::failed(no_header(columns))),
            }
        }
    }
}

fn no_header(columns: &[Column]) -> String {
    let names: Vec<_> =
        columns.iter().filter(|column| column.is_required).map(|column| column.names[0]).collect();
    format!("none of its first {MAX_TITLE_LINES} lines is a header with the columns {}", names.join(", "))
}

fn remark_ignored<T>(names: &[String], place: &Place, sink: Sink<'_, T>) -> Result<(), Stopped> {
    if names.is_empty() {
        return Ok(());
    }
    let names: Vec<_> = names.iter().map(|name| format!("{name:?}")).collect();
    sink(place.clone(), Entry::Remark(format!("these columns are ignored: {}", names.join(", "))))
}

/// Adds the names that it does not know to `ignored`.
fn json_row<const N: usize>(
    text: &str,
    columns: &[Column; N],
    ignored: &mut Vec<String>,
) -> Result<[Cell; N], String> {
    // The error of the parser could quote a token.
    let object: BTreeMap<String, &RawValue> = serde_json::from_str(text)
        .map_err(|error| format!("the line is not a JSON object (column {})", error.column()))?;
    for name in object.keys() {
        if ignored.len() < MAX_IGNORED
            && !ignored.contains(name)
            && !columns.iter().any(|column| column.is_called(name))
        {
            ignored.push(name.clone());
        }
    }
    let mut cells: [Cell; N] = std::array::from_fn(|_| Cell::default());
    for (cell, column) in cells.iter_mut().zip(columns) {
        let found = object.get(column.names[0]);
        if let Some(value) =
            found.or_else(|| object.iter().find(|(name, _)| column.is_called(name)).map(|(_, value)| value))
        {
            // The columns that the server API has as JSON texts can also be objects, and managers can be a list.
            let is_document =
                column.names[0].ends_with("Profile") || matches!(column.names[0], "permissions" | "managers");
            *cell = Cell::of_extended_json(value)
                .or_else(|| is_document.then(|| Cell { text: value.get().into(), is_string: true }))
                .ok_or_else(|| format!("{} must be a string or a number", column.names[0]))?;
        }
    }
    Ok(cells)
}

/// Whether a line is empty, or one of those that psql prints around a table.
fn is_decoration(line: &str) -> bool {
    let count = line
        .strip_prefix('(')
        .and_then(|line| line.strip_suffix(" rows)").or_else(|| line.strip_suffix(" row)")));
    let is_rule = line.starts_with("------") && line.bytes().all(|byte| matches!(byte, b'-' | b'+'));
    line.is_empty() || is_rule || count.is_some_and(|count| count.parse::<u64>().is_ok())
}

const NOT_CSV: &str = "a value has quotes as MySQL writes them, which is not CSV. Export JSON lines instead";

/// Whether a cell has lost quotes that belong to its text: they were not doubled, or were escaped with a backslash.
fn has_lost_quotes(cell: &str, line: &str) -> bool {
    !line.contains(cell) && !line.contains(&cell.replace('"', "\"\""))
}

/// Splits the text of a row into cells.
struct Splitter(csv_core::Reader);

impl Splitter {
    /// `None` if the text ends within quotes.
    fn split(&mut self, text: &str) -> Option<Vec<String>> {
        let input = [text.as_bytes(), b"\n"].concat();
        let (mut output, mut ends) = (vec![0; input.len()], vec![0; input.len()]);
        self.0.reset();
        let (result, _, _, count) = self.0.read_record(&input, &mut output, &mut ends);
        let starts = std::iter::once(&0).chain(&ends);
        let cell =
            |(start, end): (&usize, &usize)| String::from_utf8_lossy(&output[*start..*end]).into_owned();
        (result == ReadRecordResult::Record).then(|| starts.zip(&ends[..count]).map(cell).collect())
    }
}

/// The header of a CSV file.
struct Header {
    splitter: Splitter,
    names: Vec<String>,
}

impl Header {
    /// The header in this line, if it has the required columns with one of the separators.
    fn find(line: &str, columns: &[Column]) -> Option<Self> {
        let with_separator = |separator| {
            let mut splitter = Splitter(ReaderBuilder::new().delimiter(separator).build());
            let names = splitter.split(line)?;
            let has = |column: &Column| names.iter().any(|name| column.is_called(name));
            columns
                .iter()
                .all(|column| !column.is_required || has(column))
                .then_some(Self { splitter, names })
        };
        SEPARATORS.into_iter().rev().filter_map(with_separator).max_by_key(|header| header.names.len())
    }

    /// Where each column is. A column's own name takes precedence over its other names.
    fn positions<const N: usize>(&self, columns: &[Column; N]) -> Result<[Option<usize>; N], String> {
        let mut positions = [None; N];
        for (position, column) in positions.iter_mut().zip(columns) {
            let matches = |column: &Column| -> Vec<_> {
                (0..self.names.len()).filter(|at| column.is_called(&self.names[*at])).collect()
            };
            let own = matches(&Column { names: &column.names[..1], ..*column });
            *position = match (if own.is_empty() { matches(column) } else { own })[..] {
                [] => None,
                [only] => Some(only),
                _ => return Err(format!("several columns are {}. Remove all but one", column.names[0])),
            };
        }
        Ok(positions)
    }

    fn read_rows<const N: usize>(
        mut self,
        lines: impl Iterator<Item = Line>,
        place: &Place,
        columns: &[Column; N],
        sink: Sink<'_, [Cell; N]>,
    ) -> Result<(), Stopped> {
        let positions = match self.positions(columns) {
            Ok(positions) => positions,
            Err(why) => return sink(place.clone(), Entry::failed(why)),
        };
        let is_ignored =
            |(at, name): &(usize, &String)| !positions.contains(&Some(*at)) && !name.trim().is_empty();
        let ignored: Vec<_> =
            self.names.iter().enumerate().filter(is_ignored).map(|(_, name)| name.clone()).collect();
        remark_ignored(&ignored, place, sink)?;
        let mut lines = Lookahead { lines, ahead: VecDeque::new() };
        while let Some((number, text)) = lines.next() {
            if text.as_ref().is_ok_and(|text| is_decoration(text.trim())) {
                continue;
            }
            let row = text.and_then(|text| self.row(text, &mut lines, &positions));
            // Files that were joined repeat the header.
            if row
                .as_ref()
                .is_ok_and(|row| *row == self.names || row.iter().all(|cell| cell.trim().is_empty()))
            {
                continue;
            }
            sink(place.at(number), row.and_then(|row| self.cells(&row, &positions)).into())?;
        }
        Ok(())
    }

    /// The cells of the row that begins with this line. If a quote is never closed, the following lines remain rows of their own.
    fn row(
        &mut self,
        mut text: String,
        lines: &mut Lookahead<impl Iterator<Item = Line>>,
        positions: &[Option<usize>],
    ) -> Result<Vec<String>, String> {
        if let Some(row) = self.splitter.split(&text) {
            let mut cells = positions.iter().flatten().filter_map(|at| row.get(*at));
            return if cells.any(|cell| has_lost_quotes(cell.trim(), &text)) {
                Err(NOT_CSV.into())
            } else {
                Ok(row)
            };
        }
        for count in 1..MAX_ROW_LINES {
            let Some((_, Ok(next))) = lines.peek(count - 1).filter(|_| text.len() < MAX_LINE) else { break };
            text = [&text, "\n", next].concat();
            // Only a quote can end the cell.
            let Some(row) = next.contains('"').then(|| self.splitter.split(&text)).flatten() else {
                continue;
            };
            // Only ignored columns can have line breaks.
            let has_break = |at: &usize| row.get(*at).is_some_and(|cell| cell.contains('\n'));
            if row.len() != self.names.len() || positions.iter().flatten().any(has_break) {
                break;
            }
            lines.ahead.drain(..count);
            return Ok(row);
        }
        Err("a quote is not closed in this line. Only ignored columns can have line breaks".into())
    }

    fn cells<const N: usize>(
        &self,
        row: &[String],
        positions: &[Option<usize>; N],
    ) -> Result<[Cell; N], String> {
        let used =
            |row: &[String]| row.iter().rposition(|cell| !cell.trim().is_empty()).map_or(0, |last| last + 1);
        if row.len() < used(&self.names) || used(row) > self.names.len() {
            return Err(format!("the row has {} cells, but the header has {}", row.len(), self.names.len()));
        }
        Ok(positions.map(|at| at.map(|at| Cell::of_csv(&row[at])).unwrap_or_default()))
    }
}

/// Lines, some of which have been read ahead.
struct Lookahead<I> {
    lines: I,
    ahead: VecDeque<Line>,
}

impl<I: Iterator<Item = Line>> Lookahead<I> {
    fn next(&mut self) -> Option<Line> {
        self.ahead.pop_front().or_else(|| self.lines.next())
    }

    fn peek(&mut self, skipped: usize) -> Option<&Line> {
        while self.ahead.len() <= skipped {
            self.ahead.push_back(self.lines.next()?);
        }
        self.ahead.get(skipped)
    }
}
