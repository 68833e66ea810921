//! Sets the direction of a notification's text by most of its words, as `web/language/direction.js` does. Devices
//! take it from the first letter, which in a group is that of the sender's name.

/// What begins a word whose script says nothing about the sentence around it.
const FOREIGN: [&str; 6] = ["@", "＠", "http://", "https://", "www.", "`"];

fn is_right_to_left(letter: char) -> bool {
    matches!(
        letter,
        '\u{590}'..='\u{8ff}'
            | '\u{fb1d}'..='\u{fdff}'
            | '\u{fe70}'..='\u{fefc}'
            | '\u{10800}'..='\u{10fff}'
            | '\u{1e800}'..='\u{1efff}'
    )
}

/// Whether the first letter of a text is written from the right. `None` without letters.
fn begins_right(text: &str) -> Option<bool> {
    text.chars().find(|c| c.is_alphabetic()).map(is_right_to_left)
}

/// Begins `body` with an invisible mark if its first letter runs against most words of `text`, which it contains.
pub(super) fn marked(body: String, text: &str) -> String {
    if body.is_ascii() || !body.contains(is_right_to_left) {
        return body;
    }

    let own = text.split_whitespace().filter(|word| !FOREIGN.iter().any(|start| word.starts_with(start)));
    let words: Vec<_> = own.filter_map(begins_right).collect();
    let from_right = words.iter().filter(|is_right| **is_right).count();
    let is_right = if 2 * from_right == words.len() {
        words.first().copied()
    } else {
        Some(2 * from_right > words.len())
    };

    match (is_right, begins_right(&body)) {
        (Some(true), Some(false)) => format!("\u{200f}{body}"),
        (Some(false), Some(true)) => format!("\u{200e}{body}"),
        _ => body,
    }
}
