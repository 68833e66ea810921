//! Removes the marks of headings, code, quotes, lists, tables and rules. It reads as `web/model/markdown.js`
//! does.

use crate::inline::{FORMULAS, run, without_marks};

/// Deeper quotes and lists stay text.
const MAX_DEPTH: usize = 8;
const MAX_FORMULA_LINES: usize = 30;

/// The plain form of Markdown: a line for each of its lines that has words.
#[must_use]
pub fn plain_form(markdown: &str) -> String {
    let markdown = markdown.replace("\r\n", "\n");
    let lines: Vec<_> = markdown.split(['\n', '\r']).collect();
    let text = Reader { lines: &lines, depth: 0 }.read();
    let lines = text.lines().map(str::trim_end).filter(|line| !line.is_empty());
    lines.collect::<Vec<_>>().join("\n")
}

/// What a line begins.
enum Start<'a> {
    Code { fence: &'a str },
    Formula { end: &'static str },
    Heading(&'a str),
    Rule,
    Quote,
    Item { number: &'a str, text: &'a str },
    Table,
    Text,
}

struct Reader<'a> {
    /// The lines that remain to be read.
    lines: &'a [&'a str],
    depth: usize,
}

impl<'a> Reader<'a> {
    fn read(mut self) -> String {
        let mut blocks = Vec::new();
        while let Some(&line) = self.lines.first() {
            let start = self.start();
            self.skip();
            blocks.push(match start {
                Start::Text if line.trim().is_empty() => continue,
                Start::Rule => continue,
                Start::Text => self.paragraph(line),
                Start::Heading(text) => without_marks(text),
                Start::Code { fence } => self.code(line, fence),
                Start::Formula { end } => {
                    let inner = self.take(|_, line| !["", end].contains(&line.trim())).join("\n");
                    format!("{}\n{inner}\n{}", line.trim(), self.skip())
                }
                Start::Quote => {
                    let rest = self.take(|_, line| quoted(line).is_some());
                    self.nested([line].iter().chain(rest).filter_map(|line| quoted(line)))
                }
                Start::Item { number, text } => self.item(line, number, text),
                Start::Table => self.table(line),
            });
        }
        blocks.join("\n")
    }

    /// What the next line begins.
    fn start(&self) -> Start<'a> {
        let line = self.lines[0];
        let text = line.trim();
        let can_nest = self.depth < MAX_DEPTH;
        match text {
            _ if let Some(fence) = fence(line) => Start::Code { fence },
            "$$" => Start::Formula { end: "$$" },
            "\\[" => Start::Formula { end: "\\]" },
            _ if let Some(title) = heading(line) => Start::Heading(title),
            _ if is_rule(without_margin(line)) => Start::Rule,
            _ if can_nest && quoted(line).is_some() => Start::Quote,
            _ if can_nest && let Some((number, text)) = item(line) => Start::Item { number, text },
            _ if text.contains('|') && self.lines.get(1).is_some_and(|next| is_dashes(next)) => Start::Table,
            _ => Start::Text,
        }
    }

    /// Reads one line, if there is one.
    fn skip(&mut self) -> &'a str {
        self.lines.split_off_first().copied().unwrap_or_default()
    }

    /// Reads lines while they meet a condition.
    fn take(&mut self, mut belongs: impl FnMut(&Self, &'a str) -> bool) -> &'a [&'a str] {
        let all = self.lines;
        while self.lines.first().is_some_and(|line| belongs(self, line)) {
            self.skip();
        }
        &all[..all.len() - self.lines.len()]
    }

    fn nested<'b>(&self, lines: impl Iterator<Item = &'b str>) -> String {
        Reader { lines: &lines.collect::<Vec<_>>(), depth: self.depth + 1 }.read()
    }

    fn paragraph(&mut self, first: &'a str) -> String {
        let mut lines = vec![first.trim()];
        loop {
            let formula = self.rest_of_formula(lines[lines.len() - 1]);
            lines.extend(formula.iter().map(|line| line.trim()));

            let Some(next) = self.lines.first().map(|line| line.trim()) else { break };
            let is_underline = next.starts_with("==") && run(next, '=') == next;
            if next.is_empty() || is_underline {
                self.skip();
                break;
            }
            // Within a paragraph, `2024.` is a year or an amount that ends a sentence.
            match self.start() {
                Start::Text => {}
                Start::Item { number, .. } if number.len() >= 3 => {}
                _ => break,
            }
            lines.push(self.skip().trim());
        }
        without_marks(&lines.join("\n"))
    }

    /// If a line has left a formula open, reads up to the line that closes it. A leading `-` is no bullet there.
    fn rest_of_formula(&mut self, last: &str) -> &'a [&'a str] {
        let open = FORMULAS.into_iter().find(|(from, to, _)| {
            if from == to { last.matches(from).count() % 2 == 1 } else { last.rfind(from) > last.rfind(to) }
        });
        let Some((_, end, _)) = open else { return &[] };

        let mut next = self.lines.iter().take(MAX_FORMULA_LINES).take_while(|line| !line.trim().is_empty());
        let count = next.position(|line| line.contains(end)).map_or(0, |index| index + 1);
        self.lines.split_off(..count).unwrap_or_default()
    }

    fn code(&mut self, first: &str, fence: &str) -> String {
        let columns = indent(first);
        let closes = |line: &str| line.starts_with(fence) && line.trim_start_matches(&fence[..1]).is_empty();
        // A fence that is indented by four more columns is part of the code.
        let lines = self.take(|_, line| !closes(line.trim()) || indent(line) >= columns + 4);
        self.skip();
        lines.iter().map(|line| unindent(line, columns)).collect::<Vec<_>>().join("\n")
    }

    /// An item loses its bullet. It keeps its number, which can be a year or a rank.
    fn item(&mut self, first: &'a str, number: &str, text: &'a str) -> String {
        let outer = indent(first);
        let mut previous = text;
        let rest = self.take(|reader, line| {
            let is_after_text =
                previous.trim().starts_with(|c| c != '|' && c != '#') && fence(previous).is_none();
            previous = line;
            line.trim().is_empty()
                || indent(line) >= outer + 2
                || (is_after_text && matches!(reader.start(), Start::Text))
        });

        let columns = outer + first.trim_start().len().saturating_sub(text.len());
        let text = match text.split_at_checked("[ ] ".len()) {
            Some(("[ ] ", task)) => format!("☐ {task}"),
            Some(("[x] " | "[X] ", task)) => format!("☑ {task}"),
            _ => text.to_owned(),
        };
        let words =
            self.nested([text.as_str()].into_iter().chain(rest.iter().map(|line| unindent(line, columns))));
        if number.is_empty() { words } else { format!("{number}. {words}") }
    }

    /// A row is a line, with a space between its cells.
    fn table(&mut self, titles: &'a str) -> String {
        let columns = cells(self.skip(), false).len();
        let rows = self
            .take(|reader, line| line.contains('|') && matches!(reader.start(), Start::Text | Start::Table));
        let lines = [titles].into_iter().chain(rows.iter().copied()).map(|row| {
            let has_too_many = cells(row, false).len() > columns;
            let texts =
                cells(row, has_too_many).into_iter().map(|cell| without_marks(&cell.replace("\\|", "|")));
            texts.filter(|text| !text.is_empty()).collect::<Vec<_>>().join(" ")
        });
        lines.collect::<Vec<_>>().join("\n")
    }
}

/// In columns. A tab has four.
fn indent(line: &str) -> usize {
    line.chars().map_while(columns_of).sum()
}

fn columns_of(character: char) -> Option<usize> {
    match character {
        ' ' => Some(1),
        '\t' => Some(4),
        _ => None,
    }
}

fn unindent(line: &str, mut columns: usize) -> &str {
    line.trim_start_matches(|c| {
        let width = columns_of(c).filter(|_| columns > 0);
        columns = columns.saturating_sub(width.unwrap_or(0));
        width.is_some()
    })
}

/// Up to three spaces can precede a marker.
fn without_margin(line: &str) -> &str {
    &line[run(line, ' ').len().min(3)..]
}

fn fence(line: &str) -> Option<&str> {
    let text = line.trim_start_matches([' ', '\t']);
    let ticks = Some(run(text, '`')).filter(|ticks| !text[ticks.len()..].contains('`'));
    ticks.into_iter().chain([run(text, '~')]).find(|fence| fence.len() >= 3)
}

fn heading(line: &str) -> Option<&str> {
    let text = without_margin(line);
    let (hashes, title) = text.split_at(run(text, '#').len());
    let is_heading = (1..=6).contains(&hashes.len()) && (title.is_empty() || title.starts_with([' ', '\t']));
    let title = title.trim();
    is_heading.then(|| title.trim_end_matches('#').strip_suffix(' ').unwrap_or(title))
}

fn is_rule(text: &str) -> bool {
    ['-', '*', '_'].into_iter().any(|mark| {
        text.starts_with(mark)
            && text.chars().all(|c| c == mark || c == ' ')
            && text.matches(mark).count() >= 3
    })
}

/// The text after the marker of a quote. `>5` and `>=` are comparisons instead.
fn quoted(line: &str) -> Option<&str> {
    let text = without_margin(line).strip_prefix('>')?;
    let amount = text.strip_prefix(['-', '+', '.', '$', '¥', '€', '£']).unwrap_or(text);
    let is_comparison = text.starts_with('=') || amount.starts_with(|c: char| c.is_ascii_digit());
    (!is_comparison).then(|| text.strip_prefix(' ').unwrap_or(text))
}

/// The number of a list item, which is empty for a bullet, and its text.
fn item(line: &str) -> Option<(&str, &str)> {
    let line = line.trim_start_matches([' ', '\t']);
    let (number, rest) = line.split_at(line.find(|c: char| !c.is_ascii_digit())?);
    let is_cron_line = line.starts_with("* * ") || line.starts_with("* */");
    let has_leading_zero = number.len() > 1 && number.starts_with('0');
    if is_cron_line || has_leading_zero || number.len() > 9 {
        return None;
    }

    let markers: &[char] = if number.is_empty() { &['-', '+', '*'] } else { &['.', ')'] };
    let text = rest.strip_prefix(markers)?;
    (text.is_empty() || text.starts_with([' ', '\t'])).then(|| (number, unindent(text, 4)))
}

/// Whether a line is the row below the titles of a table.
fn is_dashes(line: &str) -> bool {
    let is_alignment = |cell: &&str| cell.contains('-') && cell.trim_matches(':').chars().all(|c| c == '-');
    line.contains('|') && cells(line, false).iter().all(is_alignment)
}

/// The cells of a row. `has_too_many`: the bars within `P(A|B)`, code or a formula are text.
fn cells(row: &str, has_too_many: bool) -> Vec<&str> {
    let row = row.trim();
    let row = row.strip_prefix('|').unwrap_or(row);
    let row = row.strip_suffix('|').filter(|rest| !rest.ends_with('\\')).unwrap_or(row);

    let mut previous = ' ';
    let mut awaited = None;
    let separates = |c| {
        let is_bar = c == '|' && previous != '\\' && awaited.is_none();
        previous = c;
        awaited = match (awaited, c) {
            (Some(end), _) => Some(end).filter(|end| *end != c),
            (None, '(') if has_too_many => Some(')'),
            (None, '`' | '$') if has_too_many => Some(c),
            (None, _) => None,
        };
        is_bar
    };
    row.split(separates).map(str::trim).collect()
}
