//! Reads a table: CSV as spreadsheets and databases write it, or JSON lines.
//!
//! The *layout* of a file says at which position each column of the import is. Other columns can be *marks*,
//! such as `is_deleted`, which decide whether a row counts. A *doubt* is a sign that a value does not mean
//! what it says. A file of *rejected* rows was written by an earlier import, and can be read again.

mod cell;
mod csv;
mod joined;
mod layout;
mod marks;
mod unread;

pub(super) use cell::Cell;
pub(super) use layout::{Column, letters};
pub use layout::{Deleted, Filter, Options};

use super::{
    Entry, Place, Sink, Source, Stopped,
    doubts::{Cause, Doubt},
    encoding,
    lines::{Line, Lines},
    rejected,
};
use crate::batch::{Field, Outcome, Reason};
use csv::{Record, Records};
use hongyan_core::{model::Timestamp, time::DAY};
use joined::Multiline;
use layout::Layout;
use marks::Mark;
use serde_json::value::RawValue;
use std::{collections::BTreeMap, io::BufRead, time::Duration};
use unread::Unread;

const SEPARATORS: [u8; 4] = *b",;\t|";
/// The header is one of this many first lines that are not empty.
const MAX_TITLE_LINES: usize = 20;
/// The line number of an entry that is about the whole file.
const WHOLE_FILE: u64 = 0;

/// Passes the cells of each row of a file to `sink`, in the order of `columns`.
pub(super) fn read_source(
    source: &mut Source,
    columns: &[Column],
    options: &Options,
    sink: Sink<'_, Vec<Cell>>,
) -> Result<(), Stopped> {
    let place = Place::of_file(source.path.display());
    let bytes = source.open().map_err(|error| error.to_string());
    match bytes.and_then(|bytes| encoding::decode_checked(bytes, options.encoding)) {
        Ok(text) => read(text, &place, columns, options, sink),
        Err(error) => sink(place, Entry::failed(error)),
    }
}

/// Passes the cells of each row of a text in UTF-8 to `sink`, in the order of `columns`.
pub(super) fn read(
    text: impl BufRead,
    place: &Place,
    columns: &[Column],
    options: &Options,
    sink: Sink<'_, Vec<Cell>>,
) -> Result<(), Stopped> {
    let mut reader =
        Reader { place, columns, options, sink, unread: Unread::default(), first_values: BTreeMap::new() };
    reader.read_rows(text)?;
    reader.report_unread()
}

/// A cell of a column that can mark its row.
struct MarkCell<'a> {
    column: &'a str,
    mark: Mark,
    value: String,
}

impl MarkCell<'_> {
    fn says_deleted(&self) -> bool {
        self.mark.judge(&self.value, &self.value) == Some(Cause::Deleted)
    }

    /// Whether it is the time of a leave that is not in force: the member has joined again since, or it is in
    /// the future.
    fn is_void_leave(&self, zone: i32, joined: impl Fn() -> Option<Timestamp>) -> bool {
        // A column such as `kicked_by` has an id, which can look like a time.
        if self.mark != Mark::Left || letters(self.column).ends_with("by") {
            return false;
        }
        let Ok(left) = super::time::parse(&self.value, zone) else { return false };

        // A date without a time stands for its whole day.
        let is_date = self.value.contains(['-', '/', '年']) && !self.value.contains(':');
        let latest = left.plus(if is_date { DAY } else { Duration::ZERO });
        Some(latest) < joined() || left.minus(DAY) > hongyan_hub::now()
    }
}

/// Reads one file, and passes what it finds to `sink`.
struct Reader<'a> {
    place: &'a Place,
    columns: &'a [Column],
    options: &'a Options,
    sink: Sink<'a, Vec<Cell>>,
    unread: Unread,
    /// The first value of each column that can mark a row.
    first_values: BTreeMap<String, String>,
}

impl Reader<'_> {
    /// The first line tells the format.
    fn read_rows(&mut self, text: impl BufRead) -> Result<(), Stopped> {
        let mut lines = Lines::new(text).skip_while(Line::is_blank).peekable();
        match lines.peek().map(|first| first.text.trim()) {
            None => self.pass(WHOLE_FILE, Entry::failed("the file is empty")),
            // Binary files begin with control characters, and so does UTF-16 that is read as UTF-8.
            Some(first) if first.contains(|c: char| c < '\t') => {
                let why = "it is a workbook, an archive, or UTF-16 without a byte order mark. Save it as CSV \
                           UTF-8, or see --encoding";
                self.pass(WHOLE_FILE, Entry::failed(why))
            }
            Some(first) if first.starts_with('{') => self.json_lines(lines),
            Some(first) if first == "[" || first.starts_with("[{") => {
                let why = "it is a JSON array. Convert it to JSON lines: jq -c '.[]' FILE";
                self.pass(WHOLE_FILE, Entry::failed(why))
            }
            Some(_) => self.csv(lines),
        }
    }

    fn pass(&mut self, line: u64, entry: Entry<Vec<Cell>>) -> Result<(), Stopped> {
        (self.sink)(self.place.at(line), entry)
    }

    fn doubt(&mut self, line: u64, cause: Cause, column: &str, value: String) -> Result<(), Stopped> {
        self.pass(line, Entry::Doubt(Doubt(cause, column.trim().into()), value))
    }

    /// Reports a line that has no cells.
    fn refuse(&mut self, line: &Line, why: &str) -> Result<(), Stopped> {
        let original = Vec::from_iter(self.options.keeps_originals.then(|| line.text.clone()));
        (self.sink)(Place { original, ..self.place.at(line.number) }, Entry::failed(why))
    }

    /// Passes a row on. `text` is the original line that a file of rejected rows has kept, and otherwise
    /// empty.
    fn accept(&mut self, line: u64, cells: Vec<Cell>, text: String) -> Result<(), Stopped> {
        let mut place = self.place.at(line);
        if self.options.keeps_originals {
            place.original = std::iter::once(text).chain(cells.iter().map(Cell::to_csv)).collect();
        }
        (self.sink)(place, Entry::Row(cells))
    }

    fn add_columns(&mut self, layout: &Layout) -> Result<(), Stopped> {
        self.unread.add_columns(layout, self.columns);
        // A file of rejected rows also has the columns that its table lacked.
        if layout.is_of_rejected {
            return Ok(());
        }
        let found = self.columns.iter().zip(&layout.positions).filter(|(_, at)| at.is_some());
        self.pass(WHOLE_FILE, Entry::Columns(found.map(|(column, _)| column.names[0]).collect()))
    }

    fn report_unread(&mut self) -> Result<(), Stopped> {
        const ADVICE: &str = "Read one with --column OURS=COLUMN, select rows by it with --where COLUMN=VALUE, \
                              or confirm with --ignore COLUMN that it does not matter";
        let Some(names) = self.unread.names() else { return Ok(()) };

        let why = format!("no option decides about these columns: {names}. {ADVICE}");
        self.pass(WHOLE_FILE, Entry::failed(why))?;
        if self.options.proposes {
            self.pass(WHOLE_FILE, Entry::Remark(self.unread.proposal()))?;
        }
        Ok(())
    }

    /// Applies filters and marks, and returns whether the row remains. `value` returns the row's value at a
    /// position.
    fn select(
        &mut self,
        line: u64,
        layout: &Layout,
        value: impl Fn(usize) -> String,
    ) -> Result<bool, Stopped> {
        if self.options.proposes {
            self.unread.add_row(layout, &value);
        }

        let left_out = |reason| Entry::Decided(Outcome::LeftOut(reason));
        if !layout.admits(&value) {
            return self.pass(line, left_out(Reason::Filtered)).map(|()| false);
        }

        let marks = self.marks_of_row(layout, &value);
        if self.options.deleted == Some(Deleted::Skip) && marks.iter().any(MarkCell::says_deleted) {
            return self.pass(line, left_out(Reason::Deleted)).map(|()| false);
        }

        for cell in marks {
            self.doubt_mark(line, &cell)?;
        }
        Ok(true)
    }

    /// The cells of a row that can mark it. `value` returns the value at a position.
    fn marks_of_row<'l>(&self, layout: &'l Layout, value: impl Fn(usize) -> String) -> Vec<MarkCell<'l>> {
        let mut columns = self.columns.iter().zip(&layout.positions);
        let join_position = columns.find(|(column, _)| column.names[0] == "joinTime").and_then(|(_, at)| *at);
        let zone = self.options.zone.unwrap_or_default();
        let joined = || super::time::parse(&value(join_position?), zone).ok();

        let mut cells = Vec::new();
        for (at, mark) in &layout.marks {
            let mut cell = MarkCell { column: &layout.names[*at], mark: *mark, value: value(*at) };
            if cell.is_void_leave(zone, joined) {
                cell.mark = Mark::Doubtful;
            }
            // -1 can mean deleted in a flag, but means never in a column for a time.
            if cell.value == "-1" && ["at", "time"].iter().any(|end| letters(cell.column).ends_with(end)) {
                cell.value.clear();
            }
            cells.push(cell);
        }
        cells
    }

    /// Reports a doubt if a mark suggests that its row does not count, and no option decides about that.
    fn doubt_mark(&mut self, line: u64, cell: &MarkCell<'_>) -> Result<(), Stopped> {
        let MarkCell { column, mark, value } = cell;
        let first = self.first_values.entry((*column).to_owned()).or_insert_with(|| value.clone());
        let Some(cause) = mark.judge(value, first) else { return Ok(()) };
        if cause == Cause::Deleted && self.options.deleted.is_some() {
            return Ok(());
        }

        let mut shown = Field::Text(value).to_string();
        if *mark == Mark::Status && first != value {
            shown = format!("{shown}, but the first row has {}", Field::Text(first));
        }
        self.doubt(line, cause, column, shown)
    }

    fn json_lines(&mut self, lines: impl Iterator<Item = Line>) -> Result<(), Stopped> {
        let mut layout = Layout::new(Vec::new(), self.columns, self.options);
        // Each line can have other keys. This keeps the columns that options name and no line has had yet.
        let mut lacking = layout.lacking.clone();
        for line in lines.filter(|line| !line.is_blank()) {
            // The error of the parser could quote a token.
            let invalid = |error: serde_json::Error| {
                format!("the line is not a JSON object (column {})", error.column())
            };
            let object: BTreeMap<String, &RawValue> =
                match line.checked().and_then(|text| serde_json::from_str(text).map_err(invalid)) {
                    Ok(object) => object,
                    Err(why) => {
                        self.refuse(&line, &why)?;
                        continue;
                    }
                };
            if !object.keys().eq(&layout.names) {
                layout = Layout::new(object.keys().cloned().collect(), self.columns, self.options);
                lacking.retain(|name| layout.lacking.contains(name));
                self.add_columns(&layout)?;
            }
            self.json_row(&line, &layout, &object.into_values().collect::<Vec<_>>())?;
        }
        lacking.iter().try_for_each(|name| {
            self.doubt(WHOLE_FILE, Cause::NoSuchColumn, name, "it has no such column".into())
        })
    }

    fn json_row(&mut self, line: &Line, layout: &Layout, values: &[&RawValue]) -> Result<(), Stopped> {
        let value = |at: usize| {
            Cell::of_extended_json(values[at]).map_or_else(|| values[at].get().into(), |cell| cell.text)
        };
        if !self.select(line.number, layout, value)? {
            return Ok(());
        }
        let cell = |(column, at): (&Column, &Option<usize>)| {
            let Some(value) = at.map(|at| values[at]) else { return Ok(Cell::default()) };
            let name = column.names[0];
            // The columns that the server API has as JSON texts can also be objects, and managers can be a
            // list.
            let is_document = name.ends_with("Profile") || matches!(name, "permissions" | "managers");
            Cell::of_extended_json(value)
                .or_else(|| is_document.then(|| Cell { text: value.get().into(), is_string: true }))
                .ok_or_else(|| format!("{name} must be a string or a number"))
        };
        match self.columns.iter().zip(&layout.positions).map(cell).collect() {
            Ok(cells) => self.accept(line.number, cells, String::new()),
            Err(why) => self.refuse(line, &why),
        }
    }

    /// The separator and the layout, if this line is a header with the required columns. The separator that
    /// gives the most columns wins, and in a tie the first of [`SEPARATORS`].
    fn header(&self, line: &Line) -> Option<(u8, Layout)> {
        let with_separator = |separator| {
            let record = Records::new(std::iter::once(line.clone()), separator).next()?;
            let layout = Layout::new(record.cells, self.columns, self.options);
            let mut columns = self.columns.iter().zip(&layout.positions);
            let has_all = columns.all(|(column, at)| !column.is_required || at.is_some());
            (has_all && record.line.error.is_none()).then_some((separator, layout))
        };
        SEPARATORS.into_iter().rev().filter_map(with_separator).max_by_key(|(_, layout)| layout.names.len())
    }

    fn csv(&mut self, mut lines: impl Iterator<Item = Line>) -> Result<(), Stopped> {
        let mut unreadable = None;
        let mut titles = lines.by_ref().filter(|line| !line.is_blank()).take(MAX_TITLE_LINES);
        let header = titles.find_map(|line| {
            if line.error.is_some() {
                unreadable.get_or_insert_with(|| line.clone());
            }
            Some((line.number, self.header(&line)?))
        });
        let Some((number, (separator, layout))) = header else {
            return match unreadable {
                Some(Line { number, error: Some(why), .. }) => self.pass(number, Entry::failed(why)),
                _ => self.pass(WHOLE_FILE, Entry::failed(no_header_text(self.columns))),
            };
        };
        if let Err(why) = check_header(&layout) {
            return self.pass(number, Entry::failed(why));
        }

        if layout.is_of_rejected {
            self.doubt(number, Cause::Rejected, rejected::ERROR, "this is its header".into())?;
        }
        self.add_columns(&layout)?;
        Records::new(lines, separator).try_for_each(|record| self.csv_row(&record, separator, &layout))
    }

    fn csv_row(&mut self, record: &Record, separator: u8, layout: &Layout) -> Result<(), Stopped> {
        let Record { line, cells } = record;
        if let Some(why) = &line.error {
            return self.refuse(line, why);
        }
        // Files that were joined repeat the header.
        if *cells == layout.names || cells.iter().all(|cell| cell.trim().is_empty()) {
            return Ok(());
        }
        if let Err(why) = self.check_cells(record, layout) {
            return self.refuse(line, &why);
        }

        match self.judge_line_breaks(record, separator, layout) {
            LineBreaks::Harmless => {}
            LineBreaks::MixRows => return self.refuse(line, csv::JOINED),
            LineBreaks::Doubtful { at } => {
                let column = layout.names.get(at).map_or("", |name| name);
                let lines = format!("{} lines", line.text.lines().count());
                self.doubt(line.number, Cause::LineBreak, column, lines)?;
            }
        }

        let cell = |at: usize| {
            let text = cells.get(at).map_or("", |text| text);
            Cell::of_csv(if layout.is_of_rejected { rejected::value(text) } else { text })
        };
        if !self.select(line.number, layout, |at| cell(at).text)? {
            return Ok(());
        }
        self.doubt_cells(record, separator, layout)?;

        let rejected_line =
            layout.names.iter().position(|name| name == rejected::LINE).map(|at| cell(at).text);
        let row = layout.positions.iter().map(|at| at.map_or_default(cell)).collect();
        self.accept(line.number, row, rejected_line.unwrap_or_default())
    }

    /// Checks that the cells of a row fit the header.
    fn check_cells(&self, record: &Record, layout: &Layout) -> Result<(), String> {
        let cells = &record.cells;
        let mut read_cells = layout.positions.iter().flatten().filter_map(|at| cells.get(*at));
        if read_cells.any(|cell| record.has_lost_quotes(cell)) {
            return Err(csv::NOT_CSV.into());
        }

        // Even an empty surplus cell is an error, because the other cells may have shifted.
        let expected = layout.names.len();
        if cells.len() != expected {
            return Err(format!("the row has {} cells, but the header has {expected}", cells.len()));
        }

        if let Some(at) = layout.unnamed.iter().find(|at| !cells[**at].trim().is_empty()) {
            let advice = format!("If it does not matter, add --ignore {}", at + 1);
            return Err(format!("the row has a value in a column without a name. {advice}"));
        }
        Ok(())
    }

    fn judge_line_breaks(&self, record: &Record, separator: u8, layout: &Layout) -> LineBreaks {
        if layout.is_of_rejected {
            return LineBreaks::Harmless;
        }
        let cells = &record.cells;
        let Some(at) = cells.iter().position(|cell| cell.contains('\n')) else { return LineBreaks::Harmless };

        let row = Multiline { columns: self.columns, layout, cells, joint: at, separator: separator.into() };
        let may_be_joined = record.may_be_joined(separator) || row.has_cells();
        if may_be_joined && row.would_mix_rows() {
            LineBreaks::MixRows
        } else if may_be_joined || layout.last_read() >= Some(at) {
            LineBreaks::Doubtful { at }
        } else {
            LineBreaks::Harmless
        }
    }

    /// Reports the doubts about the cells that the import reads.
    fn doubt_cells(&mut self, record: &Record, separator: u8, layout: &Layout) -> Result<(), Stopped> {
        let Record { line, cells } = record;
        for (column, at) in self.columns.iter().zip(&layout.positions) {
            if let Some(text) = at.and_then(|at| cells.get(at))
                && let Some(cause) = doubt_of_cell(column, text, &line.text, separator)
            {
                let shown = if column.names[0] == "token" { Field::Token(text) } else { Field::Text(text) };
                self.doubt(line.number, cause, column.names[0], shown.to_string())?;
            }
        }
        Ok(())
    }
}

/// What the line breaks within a row of CSV mean. A stray quote can have joined several rows into one.
enum LineBreaks {
    /// There are none, or they do not affect what is imported.
    Harmless,
    /// The operator should check the cell at this position.
    Doubtful { at: usize },
    /// The import would combine the values of different rows.
    MixRows,
}

fn no_header_text(columns: &[Column]) -> String {
    let required = columns.iter().filter(|column| column.is_required);
    let names: Vec<_> = required.map(|column| column.names[0]).collect();
    format!(
        "none of its first {MAX_TITLE_LINES} lines is a header with the columns {}. \
         For other names, see --column",
        names.join(", ")
    )
}

fn check_header(layout: &Layout) -> Result<(), String> {
    if let Some(name) = &layout.ambiguous {
        return Err(format!("several columns are {name}. Remove all but one, or see --column"));
    }
    if let Some(name) = layout.lacking.first() {
        return Err(format!("it has no column {name:?}, which --column or --where names"));
    }
    Ok(())
}

fn doubt_of_cell(column: &Column, text: &str, line: &str, separator: u8) -> Option<Cause> {
    let has_quotes = || separator == b'\t' && line.contains(&format!("\"{text}\""));
    // Spaces around an id are suspicious, except in tables with `|`, which pad all values to align them.
    if column.is_required && (separator != b'|' && text.trim() != text || has_quotes()) {
        Some(Cause::Trimmed)
    } else {
        (separator == b'\t' && [r"\\", r"\n", r"\t"].iter().any(|escape| text.contains(escape)))
            .then_some(Cause::Escape)
    }
}
