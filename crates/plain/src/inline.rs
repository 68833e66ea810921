//! Removes the marks within a paragraph: of code, links and emphasis. It reads as `web/model/inline.js` does.
//!
//! The result is a list of pieces of the text. An opening mark is a piece, which is emptied when it is
//! closed. So a mark that is never closed stays.
//!
//! Any user can send a text of nothing but opening marks. Each search for the end of a mark therefore consumes
//! what it has passed, stops at the next marks of its kind, or is remembered.

use crate::marks::{Sides, first, literal_backslashes};
use std::collections::HashMap;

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
    let mut reader = Reader { text, last_ticks: ticks_in(text).collect(), ..Reader::default() };
    while let Some(next) = reader.rest().chars().next() {
        reader.read(next);
    }
    reader.pieces.concat()
}

#[derive(Default)]
struct Reader<'a> {
    text: &'a str,
    /// The end of what has been read.
    at: usize,
    pieces: Vec<&'a str>,
    /// The indexes of the pieces that are open marks. The innermost is last.
    open: Vec<usize>,
    /// Where the last run of backticks of each length begins.
    last_ticks: HashMap<usize, usize>,
    /// Where each closing mark of formulas was last found. `None` if the text has no more of them.
    closers: HashMap<&'a str, Option<usize>>,
    /// See [`literal_backslashes`]. `None` until the first escape.
    literal: Option<Vec<bool>>,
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
            '$' | '\\' if let Some(formula) = self.formula() => self.keep(formula.len()),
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
        let literal = self.literal.get_or_insert_with(|| literal_backslashes(self.text));
        if !literal[self.at] {
            self.at += 1;
        }
        self.keep(1);
    }

    fn code(&mut self, ticks: &str) {
        let inside = &self.rest()[ticks.len()..];
        let is_closed = self.last_ticks.get(&ticks.len()).is_some_and(|last| *last > self.at);
        let closer = is_closed.then(|| ticks_in(inside).find(|(length, _)| *length == ticks.len()));
        let Some((_, end)) = closer.flatten() else { return self.keep(ticks.len()) };

        let code = &inside[..end];
        let unpadded = code.strip_prefix(' ').and_then(|code| code.strip_suffix(' '));
        self.pieces.push(unpadded.filter(|code| !code.trim().is_empty()).unwrap_or(code));
        self.at += end + 2 * ticks.len();
    }

    /// The formula with which the rest begins.
    fn formula(&mut self) -> Option<&'a str> {
        let (text, rest) = (self.text, self.rest());
        let (open, close, limit) =
            FORMULAS.into_iter().find(|(open, ..)| rest.starts_with(open)).unwrap_or(("$", "$", 200));
        let start = text.len() - rest.strip_prefix(open)?.len();

        let closer = self.closers.entry(close).or_insert(Some(0));
        if closer.is_some_and(|at| at < start) {
            *closer = find(&text[start..], |ahead| ahead.starts_with(close)).map(|distance| start + distance);
        }
        let inner = &text[start..(*closer)?];
        let (whole, after) = rest.split_at(open.len() + inner.len() + close.len());
        (has_at_most(inner, limit) && is_formula(open, inner, after)).then_some(whole)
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

/// All searches call it for each character, so that tests can count their steps.
pub(crate) fn count_step() {
    #[cfg(test)]
    tests::STEPS.set(tests::STEPS.get() + 1);
}

/// The first position at which the rest of a text meets a condition.
fn find(text: &str, mut is_end: impl FnMut(&str) -> bool) -> Option<usize> {
    text.char_indices().map(|(at, _)| at).find(|at| {
        count_step();
        is_end(&text[*at..])
    })
}

/// The length and the position of each run of backticks.
fn ticks_in(text: &str) -> impl Iterator<Item = (usize, usize)> {
    let mut end = 0;
    std::iter::from_fn(move || {
        let start = end + find(&text[end..], |ahead| ahead.starts_with('`'))?;
        end = start + run(&text[start..], '`').len();
        Some((end - start, start))
    })
}

fn has_at_most(text: &str, characters: usize) -> bool {
    text.len() <= 4 * characters && text.chars().count() <= characters
}

/// Whether the text between two marks is a formula. Amounts such as `$5 or $10` are none, and neither is `\[1\]`.
fn is_formula(open: &str, inner: &str, after: &str) -> bool {
    match open {
        _ if inner.is_empty() => false,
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
    }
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
    let end = find(text, |ahead| {
        brackets +=
            i32::from(ahead.starts_with(['(', '[', '{'])) - i32::from(ahead.starts_with([')', ']', '}']));
        let is_double_mark = ahead.starts_with("**") || ahead.starts_with("~~");
        ahead.starts_with(|c: char| !c.is_ascii_graphic() || "<>\"`".contains(c))
            || brackets < 0
            || is_double_mark
    });
    Some(text[..end.unwrap_or(text.len())].trim_end_matches(|c| ".,;:!?'([{*_~".contains(c)))
}

/// The web address in the `(address "title")` with which a text begins, and the length of the whole.
fn target(text: &str) -> Option<(&str, usize)> {
    let inside = text.strip_prefix('(')?.trim_start_matches(' ');
    let (address, rest) = if let Some(enclosed) = inside.strip_prefix('<') {
        let (address, rest) = enclosed.split_at(find(enclosed, |ahead| ahead.starts_with(['<', '>']))?);
        (address, rest.strip_prefix('>')?)
    } else {
        let mut brackets = 0;
        inside.split_at(find(inside, |ahead| {
            brackets += i32::from(ahead.starts_with('(')) - i32::from(ahead.starts_with(')'));
            ahead.starts_with(|c: char| c.is_whitespace() || c == '<' || c == '>')
                || !(0..=2).contains(&brackets)
        })?)
    };

    let mut rest = rest.trim_start_matches(' ');
    if let Some((quote @ ("\"" | "'"), title)) = rest.split_at_checked(1) {
        rest = &title[find(title, |ahead| ahead.starts_with(quote))? + 1..];
    }
    let length = text.len() - rest.trim_start_matches(' ').strip_prefix(')')?.len();
    (is_web_address(address) && has_at_most(&text[..length], MAX_TARGET_CHARS)).then_some((address, length))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;

    thread_local! {
        pub(super) static STEPS: Cell<usize> = const { Cell::new(0) };
    }

    #[test]
    fn marks_that_are_never_closed_cost_a_few_steps_for_each_byte() {
        let marks =
            ["$", "$$a$", "$ a", "\\(", "\\[", "\\begin{", "[](", "[](<", "[](a \"", "[](()", "<http://a"];
        let mut texts = marks.map(|mark| mark.repeat(1_000)).to_vec();
        texts.extend(["\\\\", "\\*", "C:\\.", "* ", "a_", "~~a"].map(|mark| mark.repeat(1_000)));
        texts.push((2..100).map(|length| "`".repeat(length) + " ").collect::<String>() + &"` ".repeat(2_000));

        for text in texts {
            STEPS.set(0);
            without_marks(&text);
            assert!(STEPS.get() <= 6 * text.len(), "{} steps for {}", STEPS.get(), first(&text, 20));
        }
    }
}
