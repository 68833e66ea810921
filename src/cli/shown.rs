//! Prints the answers of operations for people, or as JSON.

use super::output;
use clap::Args;
use hongyan_admin::answers::Refusal;
use hongyan_support::calendar;
use serde::{
    Deserialize, Deserializer,
    de::{DeserializeOwned, Error as _},
};
use serde_json::Value;

/// A ban or mute that ends at this time or later is shown as permanent: the start of the year 9999, in
/// milliseconds.
const NO_END: u64 = 253_370_764_800_000;

/// An answer or a row together with its JSON. `--json` prints the JSON as it has arrived, so that the output
/// includes the fields of a newer node.
pub(super) struct WithJson<T> {
    pub typed: T,
    pub json: Value,
}

impl<'de, T: DeserializeOwned> Deserialize<'de> for WithJson<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let json = Value::deserialize(deserializer)?;
        let typed = T::deserialize(&json).map_err(D::Error::custom)?;
        Ok(Self { typed, json })
    }
}

/// The form of the output.
#[derive(Clone, Copy, Debug, Args)]
pub(super) struct Form {
    /// Print JSON. A list has one object per line
    #[arg(long)]
    pub json: bool,
}

impl Form {
    /// Prints a result.
    pub fn one(self, result: &Value, text: impl FnOnce() -> String) -> anyhow::Result<()> {
        Ok(output::line(&if self.json { result.to_string() } else { text() })?)
    }
}

/// Prints the rows of a list as its pages arrive.
pub(super) struct Table<Row, const N: usize> {
    form: Form,
    /// `None` after it was printed.
    header: Option<[&'static str; N]>,
    cells: fn(&Row) -> [String; N],
    /// The widths of the columns. They only grow, so that later pages mostly line up with the first.
    widths: [usize; N],
}

impl<Row, const N: usize> Table<Row, N> {
    pub fn new(form: Form, header: [&'static str; N], cells: fn(&Row) -> [String; N]) -> Self {
        Self { form, header: Some(header), cells, widths: header.map(str::len) }
    }

    /// Prints the rows of a page. Returns `false` if nobody reads the output any more.
    pub fn print(&mut self, rows: &[WithJson<Row>]) -> anyhow::Result<bool> {
        if self.form.json {
            return Ok(output::write(&rows.iter().map(|row| format!("{}\n", row.json)).collect::<String>())?);
        }
        self.print_text(rows.iter().map(|row| &row.typed))
    }

    /// Prints rows for people. Returns `false` if nobody reads the output any more.
    pub fn print_text<'a>(&mut self, rows: impl IntoIterator<Item = &'a Row>) -> anyhow::Result<bool>
    where
        Row: 'a,
    {
        let mut lines: Vec<_> = rows.into_iter().map(self.cells).collect();
        if !lines.is_empty()
            && let Some(header) = self.header.take()
        {
            lines.insert(0, header.map(String::from));
        }

        for cells in &lines {
            self.widths =
                std::array::from_fn(|column| self.widths[column].max(cells[column].chars().count()));
        }
        Ok(output::write(&lines.iter().map(|cells| self.padded(cells)).collect::<String>())?)
    }

    fn padded(&self, cells: &[String; N]) -> String {
        let cells: Vec<_> =
            cells.iter().zip(self.widths).map(|(cell, width)| format!("{cell:width$}")).collect();
        format!("{}\n", cells.join("  ").trim_end())
    }

    /// Prints the text `none` if the list was empty, except with `--json`.
    pub fn finish(self, none: &str) {
        if self.header.is_some() && !self.form.json {
            eprintln!("{none}");
        }
    }
}

/// Formats a user's text for a terminal. Escapes control characters and bidirectional overrides.
pub(super) fn text(raw: &str) -> String {
    let is_unsafe =
        |c: char| c.is_control() || matches!(c, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    let escaped = |c: char| if is_unsafe(c) { c.escape_default().collect() } else { c.to_string() };
    raw.chars().map(escaped).collect()
}

/// Formats a time in milliseconds since 1970.
pub(super) fn time(millis: u64) -> String {
    format!("{} UTC", calendar::format((millis / 1_000).cast_signed()))
}

/// Describes a ban or mute that lasts until `end`, such as `banned until …`.
pub(super) fn until(state: &str, end: u64) -> String {
    if end >= NO_END { state.to_owned() } else { format!("{state} until {}", time(end)) }
}

/// Describes the requests of a user that were refused for one reason.
pub(super) fn refusal(refusal: &Refusal) -> String {
    format!("{}, {}×: {}", time(refusal.at), refusal.count, text(&refusal.reason))
}

/// Parses a time of the command line, as milliseconds since 1970. Without a zone, it is in UTC.
pub(super) fn parse_time(text: &str) -> Result<u64, String> {
    hongyan_migrate::input::time::parse(text, 0)
        .map(hongyan_core::model::Timestamp::millis)
        .map_err(|why| format!("the value {why}"))
}

/// Prints a warning with the names of `nodes`, if there are any.
pub(super) fn warn_of_absent(nodes: &[String], warning: &str) {
    let names: std::collections::BTreeSet<_> = nodes.iter().map(|node| text(node)).collect();
    if !names.is_empty() {
        eprintln!("Warning: {warning}: {}", Vec::from_iter(names).join(", "));
    }
}

/// Warns of the nodes that have not confirmed a change, if there are any.
pub(super) fn warn_of_unconfirmed(nodes: &[String]) {
    warn_of_absent(nodes, "these nodes have not confirmed the change, and get it when they are linked again");
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_admin::answers::{User, UserPage};
    use serde_json::json;

    #[test]
    fn a_row_keeps_exactly_the_fields_that_the_node_has_sent() {
        let row = json!({ "id": "ann", "mood": "new" });
        let page: UserPage<WithJson<User>> = serde_json::from_value(json!({ "users": [row] })).unwrap();
        assert_eq!(page.users[0].typed.id, "ann");
        assert_eq!(page.users[0].json, row);
    }

    #[test]
    fn a_name_cannot_control_the_terminal() {
        assert_eq!(text("张三 \u{1b}[2J\n\u{202e}é"), r"张三 \u{1b}[2J\n\u{202e}é");
    }
}
