//! Generates the keys of `config/local.toml` from the program. The comments above its tables are kept.

use crate::configuration::read;
use hongyan_config::keys::{KEYS, Key};

const EXAMPLE: &str = "config/local.toml";
const WIDTH: usize = 120;

/// The meaning of a key, without Markdown.
fn meaning(key: &Key) -> String {
    let mut text = key.meaning.replace('`', "");
    while let Some((head, tail)) = text.split_once("](") {
        let (before, label) = head.rsplit_once('[').unwrap();
        text = format!("{before}{label}{}", tail.split_once(')').unwrap().1);
    }
    text
}

fn comment(text: &str) -> String {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split(' ') {
        match lines.last_mut().filter(|line| line.len() + word.len() < WIDTH) {
            Some(line) => *line += &format!(" {word}"),
            None => lines.push(format!("# {word}")),
        }
    }
    lines.join("\n")
}

/// A paragraph for each key of a table. The top level has an empty name.
fn keys_of(table: &str) -> Vec<String> {
    let paragraph = |key: &Key| {
        let (own_table, name) = key.name.split_once('.').unwrap_or(("", key.name));
        (own_table == table).then(|| {
            let text = format!("{}. Allowed: {}", meaning(key), key.kind.allowed());
            format!("{}\n{name} = {}", comment(&text), key.default_text())
        })
    };
    KEYS.iter().filter_map(paragraph).collect()
}

#[test]
fn the_example_is_current() {
    let example = read(EXAMPLE);
    let mut paragraphs = Vec::new();
    for (number, paragraph) in example.trim_end().split("\n\n").enumerate() {
        let code = paragraph.lines().find(|line| !line.starts_with('#'));
        let table = code.and_then(|line| line.strip_prefix('[')?.strip_suffix(']'));
        if code.is_none() || table.is_some() {
            paragraphs.push(paragraph.to_owned());
        }
        if number == 0 || table.is_some() {
            paragraphs.extend(keys_of(table.unwrap_or_default()));
        }
    }
    let generated = paragraphs.join("\n\n") + "\n";
    if std::env::var_os("UPDATE_EXAMPLE").is_some() {
        std::fs::write(EXAMPLE, generated).unwrap();
    } else {
        assert!(generated == example, "{EXAMPLE} is outdated. Run this test with UPDATE_EXAMPLE=1");
    }
}
