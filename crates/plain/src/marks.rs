//! Tells the marks of Markdown from the stars, underscores and backslashes of figures, paths and formulas.
//! The rules are those of `web/model/marks.js`. In doubt, a character stays.

/// Characters on each side that decide.
const CONTEXT: usize = 80;
/// Names such as `__init__`.
const SPECIAL_NAMES: [&str; 12] =
    ["init", "main", "name", "file", "all", "dict", "str", "repr", "pycache", "proto", "tests", "mocks"];

/// The first characters of a text.
pub(crate) fn first(text: &str, characters: usize) -> &str {
    &text[..text.char_indices().nth(characters).map_or(text.len(), |(at, _)| at)]
}

fn is_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

/// A digit, or a Latin or Greek letter.
fn is_operand(c: char) -> bool {
    c.is_numeric() || (c.is_alphabetic() && matches!(c, ..'\u{400}' | '\u{1e00}'..'\u{2000}'))
}

/// What follows the leading characters of a kind. `None` if there are none.
fn after_some(text: &str, is_of_kind: impl Fn(char) -> bool) -> Option<&str> {
    Some(text.trim_start_matches(is_of_kind)).filter(|rest| rest.len() < text.len())
}

/// Whether a text begins like `test.go`.
fn is_file_name(text: &str) -> bool {
    let extension = after_some(text, |c| c.is_ascii_lowercase()).and_then(|rest| rest.strip_prefix('.'));
    extension.is_some_and(|extension| extension.starts_with(|c: char| c.is_ascii_lowercase()))
}

/// The text on both sides of a mark.
pub(crate) struct Sides<'a> {
    before: &'a str,
    after: &'a str,
}

impl<'a> Sides<'a> {
    pub fn new(before: &'a str, after: &'a str) -> Self {
        let start = before.char_indices().nth_back(CONTEXT - 1).map_or(0, |(at, _)| at);
        Self { before: &before[start..], after: first(after, CONTEXT) }
    }

    /// Whether a run of equal characters, such as `**`, can begin an emphasis.
    pub fn can_open(&self, run: &str) -> bool {
        let Self { before, after } = *self;
        if !after.starts_with(|c: char| !c.is_whitespace() && !")],;，、；。）".contains(c)) {
            return false;
        }

        // Not within a name or a path: `a_b`, `src/_app`, `__init__`, `*_test.go`.
        if run.starts_with('_') {
            let is_special = after.split_once("__").is_some_and(|(name, _)| SPECIAL_NAMES.contains(&name));
            let is_pattern = before.ends_with('*') && is_file_name(after);
            return !(self.follows_word() || before.ends_with(['/', '\\', '.']) || is_special || is_pattern);
        }
        if self.is_argument() {
            return false;
        }

        // Not in a product, a pattern of files or a declaration: `2*x`, `src/*`, `*.js`, `int *p;`.
        if run == "*" {
            let is_product = self.follows_word()
                || before.ends_with(['/', '\\', '.', '^', '%', '=', '+', '°', '″', '$'])
                || before.strip_suffix(['"', '\'', '!', '|']).is_some_and(|rest| rest.ends_with(is_name));
            let is_pattern = after.starts_with(['/', '='])
                || after.strip_prefix('_').is_some_and(is_file_name)
                || after.strip_prefix('\\').is_some_and(|rest| rest.starts_with(is_name))
                || (after.starts_with('.') && !after.starts_with(".."));
            let is_declaration = after_some(after, is_name)
                .is_some_and(|rest| [";", ",*", ", *"].iter().any(|end| rest.starts_with(end)));
            return !(is_product || is_pattern || is_declaration);
        }

        // Longer runs are no marks in `src/**/a.js`, `**/a.js` or `x**2`.
        let is_in_path = before.ends_with(['/', '\\']) && after.starts_with(['/', '\\', '.']);
        let (path, rest) = after.split_at(after.find(|c: char| c.is_whitespace() || c == '*').unwrap_or(0));
        let is_bold_path = rest.starts_with("**") && (path == "/" || !path.ends_with('/'));
        let is_pattern = after.starts_with('/') && !is_bold_path;
        let is_power =
            self.follows_operand() && (self.precedes_operand() || after.starts_with(['-', '+', '.', '@']));
        !(is_in_path || is_pattern || is_power)
    }

    /// Whether a run can end an emphasis.
    pub fn can_close(&self, run: &str) -> bool {
        let Self { before, after } = *self;
        if !before.ends_with(|c: char| !c.is_whitespace() && c != '(') {
            return false;
        }

        // Not within a name, a path or a call: `a_b`, `a_.js`, `f_(x)`.
        if run.starts_with('_') {
            return !(after.starts_with(|c: char| c.is_alphanumeric() || c == '(') || self.precedes_path());
        }
        // Not in a product or a pattern of files: `a*b`, `src/*`.
        if run == "*" {
            return !(self.precedes_operand() || self.precedes_path() || before.ends_with(['/', '\\', '^']));
        }

        // Longer runs close nothing in `src/**/a.js`, `x**2`, `长**2+宽**2` or `f(a,**b)`.
        let is_in_path = before.ends_with('/') && after.starts_with('/');
        let after_power =
            before.rsplit_once("**").and_then(|(_, rest)| after_some(rest, |c| c.is_ascii_digit()));
        let is_base = self.follows_operand()
            || after_power.is_some_and(|rest| rest.trim_start().starts_with(['-', '+', '*', '/']));
        let is_power = run.starts_with('*') && is_base && after.starts_with(|c: char| c.is_ascii_digit());
        let is_argument = before.ends_with(',') && after.starts_with(|c| is_name(c) || c == '/');
        !(is_in_path || is_power || is_argument)
    }

    /// Whether the backslash that begins `after` belongs to a path or a formula.
    pub fn is_literal_backslash(&self) -> bool {
        // The names of folders can have spaces.
        let is_folder = |c: char| c.is_alphanumeric() || " ()\\_-".contains(c);
        let up_to_last = self.before.strip_suffix(|c: char| !c.is_whitespace());
        let drive = up_to_last.and_then(|text| text.rsplit_once(":\\"));
        if drive.is_some_and(|(drive, path)| ends_with_drive(drive) && path.chars().all(is_folder)) {
            return true;
        }

        let start = self.before.rsplit(char::is_whitespace).next().unwrap_or_default();
        let end = self.after.split(char::is_whitespace).next().unwrap_or_default();
        let word = format!("{start}{end}");
        word.match_indices('\\').any(|(at, _)| {
            let (before, after) = (&word[..at], &word[at + 1..]);
            let follows_root = before.strip_suffix(':').is_some_and(ends_with_drive)
                || (before.ends_with('.') && !before.contains(is_name))
                || before == "~"
                || before.ends_with('%');
            let extension = after.strip_prefix('.').or_else(|| after.strip_prefix("*."));
            follows_root
                || after.starts_with(char::is_alphanumeric)
                || after.starts_with("__")
                || extension.is_some_and(|name| name.starts_with(char::is_alphabetic))
        })
    }

    fn follows_word(&self) -> bool {
        self.before.ends_with(|c: char| c.is_alphanumeric() || ")]}）".contains(c))
    }

    fn follows_operand(&self) -> bool {
        self.before.ends_with(|c| is_operand(c) || ")]}".contains(c))
    }

    fn precedes_operand(&self) -> bool {
        self.after.starts_with(|c| is_operand(c) || c == '(')
    }

    /// Whether the extension of a file or the next part of a path follows.
    fn precedes_path(&self) -> bool {
        match self.after.as_bytes() {
            [b'.', next, ..] => next.is_ascii_alphabetic() || *next == b'{',
            [b'/' | b'\\', next, ..] => next.is_ascii_alphanumeric() || *next == b'.',
            _ => false,
        }
    }

    /// Whether the mark is within a call such as `f(*a, **b)`.
    fn is_argument(&self) -> bool {
        let Some((function, earlier)) = self.before.rsplit_once('(') else { return false };
        let begins_argument = earlier.is_empty() || earlier.ends_with(',') || earlier.ends_with(", ");
        let is_whole = after_some(self.after, is_name).is_some_and(|rest| rest.starts_with([',', ')']));
        function.ends_with(is_name) && !earlier.contains(')') && begins_argument && is_whole
    }
}

/// Whether a text ends with a single letter.
fn ends_with_drive(text: &str) -> bool {
    text.strip_suffix(|c: char| c.is_ascii_alphabetic()).is_some_and(|rest| !rest.ends_with(is_name))
}
