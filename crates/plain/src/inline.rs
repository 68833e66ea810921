//! Removes the marks within a paragraph: of code, links and emphasis. It reads as `web/model/inline.js` does.
//!
//! The result is a list of pieces of the text. An opening mark is a piece, which is emptied when it is
//! closed. So a mark that is never closed stays.

use crate::marks::{Sides, first};

/// Most marks that can be open at once. Further ones stay text.
const MAX_OPEN: usize = 12;
const MAX_TARGET_CHARS: usize = 4_000;
const REPLACED: [(&str, &str); 9] = [
    ("&lt;", "<"),
    ("&gt;", ">"),
    ("&amp;", "&"),
    ("&quot;", "\""),
    ("&#39;", "'"),
    ("&nbsp;", "\u{a0}"),
    ("<br>", "\n"),
    ("<br/>", "\n"),
    ("<br />", "\n"),
];
/// The marks around a formula in TeX, and the most characters between them.
pub(crate) const FORMULAS: [(&str, &str, usize); 4] =
    [("$$", "$$", 2_000), ("\\[", "\\]", 500), ("\\begin{", "\\end{", 2_000), ("\\(", "\\)", 200)];

pub(crate) fn without_marks(text: &str) -> String {
    let mut reader = Reader { text, at: 0, pieces: Vec::new(), open: Vec::new() };
    while let Some(next) = reader.rest().chars().next() {
        reader.read(next);
    }
    reader.pieces.concat()
}

struct Reader<'a> {
    text: &'a str,
    /// The end of what has been read.
    at: usize,
    pieces: Vec<&'a str>,
    /// The indexes of the pieces that are open marks. The innermost is last.
    open: Vec<usize>,
}

impl<'a> Reader<'a> {
    fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    fn keep(&mut self, bytes: usize) {
        self.pieces.push(&self.rest()[..bytes]);
        self.at += bytes;
    }

    fn read(&mut self, next: char) {
        let rest = self.rest();
        match next {
            '$' | '\\' if let Some(formula) = formula(rest) => self.keep(formula.len()),
            '\\' if rest[1..].starts_with(|c: char| c.is_ascii_punctuation()) => self.escape(),
            '`' => self.code(run(rest, next)),
            '*' | '_' | '~' => self.emphasis(run(rest, next)),
            '[' => self.begin(1),
            '!' if rest.starts_with("![") => self.begin(2),
            ']' => self.link(),
            '&' | '<'
                if let Some((mark, text)) = REPLACED.iter().find(|(mark, _)| rest.starts_with(mark)) =>
            {
                self.pieces.push(text);
                self.at += mark.len();
            }
            '<' if let Some(link) = address(&rest[1..])
                && rest[1 + link.len()..].starts_with('>') =>
            {
                self.pieces.push(link);
                self.at += link.len() + "<>".len();
            }
            'h' | 'w' if let Some(link) = address(rest) => {
                // Markdown can escape marks within an address, as in `a\_b`.
                let parts = link.split_inclusive(['_', '*', '~']);
                self.pieces.extend(parts.flat_map(|part| match part.rsplit_once('\\') {
                    Some((start, mark @ ("_" | "*" | "~"))) => [start, mark],
                    _ => [part, ""],
                }));
                self.at += link.len();
            }
            _ => self.keep(next.len_utf8()),
        }
    }

    fn escape(&mut self) {
        if !Sides::new(&self.text[..self.at], self.rest()).is_literal_backslash() {
            self.at += 1;
        }
        self.keep(1);
    }

    fn code(&mut self, ticks: &str) {
        let inside = &self.rest()[ticks.len()..];
        let mut end = 0;
        loop {
            let Some(distance) = inside[end..].find('`') else { return self.keep(ticks.len()) };
            end += distance;
            let closing = run(&inside[end..], '`');
            if closing == ticks {
                break;
            }
            end += closing.len();
        }

        let code = &inside[..end];
        let unpadded = code.strip_prefix(' ').and_then(|code| code.strip_suffix(' '));
        self.pieces.push(unpadded.filter(|code| !code.trim().is_empty()).unwrap_or(code));
        self.at += end + 2 * ticks.len();
    }

    fn begin(&mut self, bytes: usize) {
        if self.open.len() < MAX_OPEN {
            self.open.push(self.pieces.len());
        }
        self.keep(bytes);
    }

    /// Removes the innermost open mark that fits, and those within it, from the open marks. Returns its index.
    fn take_open(&mut self, fits: impl Fn(&str) -> bool) -> Option<usize> {
        let depth = self.open.iter().rposition(|index| fits(self.pieces[*index]))?;
        self.open.drain(depth..).next()
    }

    /// Reads a `]`. Of a link, its text remains, or its address if it has no text.
    fn link(&mut self) {
        let Some(bracket) = self.take_open(|mark| mark.ends_with('[')) else { return self.keep(1) };
        let Some((address, length)) = target(&self.rest()[1..]) else { return self.keep(1) };

        let has_text = bracket + 1 < self.pieces.len();
        self.pieces[bracket] = if has_text { "" } else { address };
        self.at += 1 + length;
    }

    /// A run first closes open marks of its kind. Its remaining characters open a mark, or stay text.
    fn emphasis(&mut self, run: &str) {
        let is_mark = if run.starts_with('~') { run.len() == 2 } else { run.len() <= 3 };
        if !is_mark {
            return self.keep(run.len());
        }

        let sides = Sides::new(&self.text[..self.at], &self.rest()[run.len()..]);
        // Lengths 1 and 2 do not match each other: in `**长*宽**`, the single star closes nothing.
        let fits = |mark: &str| mark.starts_with(&run[..1]) && mark.len() + run.len() != 3;
        let mut left = run.len();
        while left > 0
            && sides.can_close(run)
            && let Some(index) = self.take_open(fits)
        {
            let mark = self.pieces[index];
            let used = left.min(mark.len()).min(2);
            self.pieces[index] = &mark[used..];
            if used < mark.len() {
                self.open.push(index);
            }
            left -= used;
            self.at += used;
        }

        if left > 0 && sides.can_open(run) { self.begin(left) } else { self.keep(left) }
    }
}

/// The equal characters with which a text begins.
pub(crate) fn run(text: &str, character: char) -> &str {
    &text[..text.len() - text.trim_start_matches(character).len()]
}

/// The formula with which a text begins. Amounts such as `$5 or $10` are none, and neither is `\[1\]`.
fn formula(text: &str) -> Option<&str> {
    let (open, close, limit) =
        FORMULAS.into_iter().find(|(open, ..)| text.starts_with(open)).unwrap_or(("$", "$", 200));
    let (inner, _) = first(text.strip_prefix(open)?, limit + close.len()).split_once(close)?;
    let (whole, after) = text.split_at(open.len() + inner.len() + close.len());

    let is_formula = match open {
        "$" if inner.contains('\n') => false,
        "$" if inner.starts_with(' ') => inner.ends_with(' ') && inner.contains(['\\', '^']),
        "$" => {
            let after_amount = inner.trim_start_matches(|c: char| c.is_ascii_digit() || ".,".contains(c));
            let ends_bold =
                after_amount.strip_prefix("**").is_some_and(|rest| !rest.starts_with(char::is_numeric));
            let begins_next =
                after.starts_with(|c: char| c.is_ascii_digit() || c.is_ascii_uppercase() || c == '{');
            let has_edge = inner.ends_with(char::is_whitespace) || inner.ends_with("**");
            !(ends_bold || begins_next || has_edge || inner.contains('`'))
        }
        "$$" => !inner.contains('$'),
        "\\[" => !inner.chars().all(|c| c.is_alphanumeric() || " ,.".contains(c)),
        _ => true,
    };
    (is_formula && !inner.is_empty()).then_some(whole)
}

fn is_web_address(text: &str) -> bool {
    ["http://", "https://"].iter().any(|scheme| first(text, scheme.len()).eq_ignore_ascii_case(scheme))
}

/// The web address with which a text begins, as far as it is ASCII. Single marks within it are text.
fn address(text: &str) -> Option<&str> {
    let is_bare = text.strip_prefix("www.").is_some_and(|host| host.starts_with(char::is_alphanumeric));
    if !is_web_address(text) && !is_bare {
        return None;
    }

    let mut brackets = 0;
    let end = text.char_indices().position(|(at, c)| {
        brackets += i32::from("([{".contains(c)) - i32::from(")]}".contains(c));
        let is_double_mark = text[at..].starts_with("**") || text[at..].starts_with("~~");
        !c.is_ascii_graphic() || "<>\"`".contains(c) || brackets < 0 || is_double_mark
    });
    Some(text[..end.unwrap_or(text.len())].trim_end_matches(|c| ".,;:!?'([{*_~".contains(c)))
}

/// The web address in the `(address "title")` with which a text begins, and the length of the whole.
fn target(text: &str) -> Option<(&str, usize)> {
    let text = first(text.strip_prefix('(')?, MAX_TARGET_CHARS);
    let inside = text.trim_start_matches(' ');
    let (address, rest) = if let Some(enclosed) = inside.strip_prefix('<') {
        enclosed.split_once('>')?
    } else {
        let mut brackets = 0;
        inside.split_at(inside.find(|c: char| {
            brackets += i32::from(c == '(') - i32::from(c == ')');
            c.is_whitespace() || "<>".contains(c) || !(0..=2).contains(&brackets)
        })?)
    };

    let rest = rest.trim_start_matches(' ');
    let after_title = ['"', '\''].into_iter().find_map(|quote| rest.strip_prefix(quote)?.split_once(quote));
    let rest = after_title.map_or(rest, |(_, rest)| rest).trim_start_matches(' ').strip_prefix(')')?;
    is_web_address(address).then_some((address, 1 + text.len() - rest.len()))
}
