//! Tells the marks of Markdown from the stars, underscores and backslashes of figures, paths and formulas.
//! The rules are those of `web/model/marks.js`. In doubt, a character stays.

use crate::inline::count_step;

/// Characters on each side that decide.
const CONTEXT: usize = 80;
/// Names such as `__init__`.
const SPECIAL_NAMES: [&str; 12] =
    ["init", "main", "name", "file", "all", "dict", "str", "repr", "pycache", "proto", "tests", "mocks"];

/// The first characters of a text.
pub(crate) fn first(text: &str, characters: usize) -> &str {
    &text[..text.char_indices().nth(characters).map_or(text.len(), |(at, _)| at)]
}

/// The last characters of a text.
fn last(text: &str, characters: usize) -> &str {
    let start = text.char_indices().inspect(|_| count_step()).nth_back(characters - 1);
    &text[start.map_or(0, |(at, _)| at)..]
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

/// The text on both sides of a mark. A search that can pass other marks ends after [`CONTEXT`] characters, and
/// begins only if the neighbours of the mark do not decide.
pub(crate) struct Sides<'a> {
    before: &'a str,
    after: &'a str,
}

impl<'a> Sides<'a> {
    pub const fn new(before: &'a str, after: &'a str) -> Self {
        Self { before, after }
    }

    /// Whether a run of equal characters, such as `**`, can begin an emphasis.
    pub fn can_open(&self, run: &str) -> bool {
        let Self { before, after } = *self;
        if !after.starts_with(|c: char| !c.is_whitespace() && !")],;，、；。）".contains(c)) {
            return false;
        }

        // Not within a name or a path: `a_b`, `src/_app`, `__init__`, `*_test.go`.
        if run.starts_with('_') {
            let is_special = SPECIAL_NAMES
                .iter()
                .filter_map(|name| after.strip_prefix(name))
                .any(|rest| rest.starts_with("__"));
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
        let is_pattern = after.starts_with('/') && !self.precedes_bold_path();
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
        let is_power = run.starts_with('*')
            && after.starts_with(|c: char| c.is_ascii_digit())
            && (self.follows_operand() || self.follows_power());
        let is_argument = before.ends_with(',') && after.starts_with(|c| is_name(c) || c == '/');
        !(is_in_path || is_power || is_argument)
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

    /// Whether a path follows that has a closing mark. A pattern of files has none.
    fn precedes_bold_path(&self) -> bool {
        let mut ahead = self.after.char_indices().take(CONTEXT).inspect(|_| count_step());
        let end = ahead.find(|(_, c)| c.is_whitespace() || *c == '*');
        let (path, rest) = self.after.split_at(end.map_or(0, |(at, _)| at));
        rest.starts_with("**") && (path == "/" || !path.ends_with('/'))
    }

    /// Whether a power and an operator precede, as in `长**2+宽`.
    fn follows_power(&self) -> bool {
        let exponent = last(self.before, CONTEXT).rsplit_once("**");
        let rest = exponent.and_then(|(_, rest)| after_some(rest, |c| c.is_ascii_digit()));
        rest.is_some_and(|rest| rest.trim_start().starts_with(['-', '+', '*', '/']))
    }

    /// Whether the mark is within a call such as `f(*a, **b)`.
    fn is_argument(&self) -> bool {
        let begins_argument = self.before.ends_with(['(', ',']) || self.before.ends_with(", ");
        let is_whole = after_some(self.after, is_name).is_some_and(|rest| rest.starts_with([',', ')']));
        if !begins_argument || !is_whole {
            return false;
        }

        let call = last(self.before, CONTEXT).rsplit_once('(');
        call.is_some_and(|(function, earlier)| function.ends_with(is_name) && !earlier.contains(')'))
    }
}

/// For each byte of a text, whether it is a backslash that belongs to a path or a formula. That holds after a drive,
/// and near a *sign* in the same word: a backslash whose neighbours are those of a path or a command of TeX.
pub(crate) fn literal_backslashes(text: &str) -> Vec<bool> {
    let mut literal = vec![false; text.len()];
    let mut word = Word::default();
    let mut drive = None;
    let mut previous = ' ';

    for (index, (at, c)) in text.char_indices().enumerate() {
        count_step();
        let is_near = |earlier: usize| index - earlier <= CONTEXT;
        if c == '\\' {
            let follows_name = word.name.is_some_and(is_near);
            word.undecided.push((index, at));
            if is_sign(&text[word.start..at], &text[at + 1..], follows_name) {
                word.sign = Some(index);
                word.undecided.drain(..).for_each(|(index, at)| literal[at] |= is_near(index));
            }
            literal[at] = word.sign.is_some_and(is_near) || (drive.is_some_and(is_near) && at > word.start);
        } else if is_name(c) {
            word.name = Some(index);
        } else if c.is_whitespace() {
            word = Word { start: at + c.len_utf8(), ..Word::default() };
        }

        // The names of folders can have spaces, and end with any character.
        if text[..at].strip_suffix(":\\").is_some_and(ends_with_drive) {
            drive = Some(index - "C:\\".len());
        } else if !previous.is_alphanumeric() && !matches!(previous, ' ' | '(' | ')' | '\\' | '_' | '-') {
            drive = None;
        }
        previous = c;
    }
    literal
}

/// What has been read since the last space. An *index* counts characters, and a *position* bytes.
#[derive(Default)]
struct Word {
    /// Its position.
    start: usize,
    /// The index of its last character that a name can have.
    name: Option<usize>,
    /// The index of its last sign.
    sign: Option<usize>,
    /// The index and the position of each backslash after that sign.
    undecided: Vec<(usize, usize)>,
}

/// Whether a backslash follows a root such as `C:`, or precedes a name. `before` is the beginning of its word.
fn is_sign(before: &str, after: &str, follows_name: bool) -> bool {
    let follows_root = before.strip_suffix(':').is_some_and(ends_with_drive)
        || (before.ends_with('.') && !follows_name)
        || before == "~"
        || before.ends_with('%');
    let extension = after.strip_prefix('.').or_else(|| after.strip_prefix("*."));
    follows_root
        || after.starts_with(char::is_alphanumeric)
        || after.starts_with("__")
        || extension.is_some_and(|name| name.starts_with(char::is_alphabetic))
}

/// Whether a text ends with a single letter.
fn ends_with_drive(text: &str) -> bool {
    text.strip_suffix(|c: char| c.is_ascii_alphabetic()).is_some_and(|rest| !rest.ends_with(is_name))
}
