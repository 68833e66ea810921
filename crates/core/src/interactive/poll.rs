//! Polls: which messages are polls, and how their votes count.
//!
//! A poll is a text with the member `hy:poll`. Its first line is the question. Each further line is an option,
//! after its *keycap*, such as 1️⃣. A *vote* is a reaction with the keycap of an option. The question and the
//! options are nowhere else, so whatever checks, finds or exports a text covers them.
//!
//! `sdk/js/polls.js` has the same rules. Both pass `sdk/poll-vectors.json`.

use super::{Fields, is_text};
use crate::model::{Content, Timestamp};
use serde_json::{Value, json};
use std::{collections::BTreeSet, sync::Arc};

/// The member of a content that makes it a poll.
pub const MEMBER: &str = "hy:poll";
/// The feature level that polls need. An older node accepts their edits, and votes after their end.
pub const LEVEL: u32 = 7;
/// Longest question of a new poll, in characters. A stored one can be longer, after words were replaced.
pub const MAX_QUESTION: usize = 300;
/// Longest option of a new poll, in characters.
pub const MAX_OPTION: usize = 100;

const MIN_OPTIONS: usize = 2;
const KEYCAPS: [&str; 10] = ["1️⃣", "2️⃣", "3️⃣", "4️⃣", "5️⃣", "6️⃣", "7️⃣", "8️⃣", "9️⃣", "🔟"];
/// A reaction is the same with and without this character.
const SELECTOR: char = '\u{fe0f}';

/// The question and the options of a poll. Each is one line, and not empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wording {
    /// The question.
    pub question: String,
    /// Two to ten options.
    pub options: Vec<String>,
}

impl Wording {
    /// The wording of a new poll, without the white space around its lines.
    ///
    /// # Errors
    /// If it is out of bounds. The sentence begins with the name of the field.
    pub fn new(question: &str, options: &[String]) -> Result<Self, String> {
        let line = |name: &str, text: &str, max: usize| {
            let text = text.trim();
            if !(1..=max).contains(&text.chars().count()) || text.contains(['\n', '\r']) {
                return Err(format!("{name} must be one line of 1 to {max} characters"));
            }
            Ok(text.to_owned())
        };

        if !(MIN_OPTIONS..=KEYCAPS.len()).contains(&options.len()) {
            return Err(format!("options must have {MIN_OPTIONS} to {} texts", KEYCAPS.len()));
        }
        let option = |(index, text): (usize, &String)| line(&format!("options[{index}]"), text, MAX_OPTION);
        Ok(Self {
            question: line("question", question, MAX_QUESTION)?,
            options: options.iter().enumerate().map(option).collect::<Result<_, _>>()?,
        })
    }

    /// Reads the text of a poll. `None` for any other text.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let (question, rest) = text.split_once('\n')?;
        let mut options = Vec::new();
        for line in rest.split('\n') {
            let option = line.strip_prefix(KEYCAPS.get(options.len())?)?.strip_prefix(' ')?;
            if option.is_empty() {
                return None;
            }
            options.push(option.to_owned());
        }
        let is_complete = !question.is_empty() && options.len() >= MIN_OPTIONS;
        is_complete.then(|| Self { question: question.into(), options })
    }

    /// The text of the poll.
    #[must_use]
    pub fn text(&self) -> String {
        let mut text = self.question.clone();
        for (keycap, option) in KEYCAPS.into_iter().zip(&self.options) {
            text.extend(["\n", keycap, " ", option.as_str()]);
        }
        text
    }

    /// Passes the question and each option to `rewrite`, which returns their replacement if they need one.
    /// Whatever it returns, the result is a poll with as many options. Returns whether anything was replaced.
    ///
    /// # Errors
    /// The first one of `rewrite`.
    pub fn rewrite<E>(
        &mut self,
        mut rewrite: impl FnMut(&str) -> Result<Option<String>, E>,
    ) -> Result<bool, E> {
        let mut is_replaced = false;
        for line in std::iter::once(&mut self.question).chain(&mut self.options) {
            let Some(new) = rewrite(line)? else { continue };
            *line = if new.trim().is_empty() { "…".into() } else { new.replace('\n', " ") };
            is_replaced = true;
        }
        Ok(is_replaced)
    }
}

/// A poll, without its votes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Poll {
    /// Its question and options.
    pub wording: Wording,
    /// Whether a user can vote for several options.
    pub is_multiple: bool,
    /// From this time on, votes cannot change.
    pub ends: Option<Timestamp>,
}

impl Poll {
    /// The poll that a content of this class is.
    #[must_use]
    pub fn in_content(class: &str, content: &Content) -> Option<Self> {
        let fields = Fields::of(content).filter(|_| is_text(class))?;
        let settings = fields.get(MEMBER).filter(Value::is_object)?;
        // The writer of an interrupted stream can still replace its text.
        if fields.has("interrupted") {
            return None;
        }

        Some(Self {
            wording: Wording::parse(fields.get("content")?.as_str()?)?,
            is_multiple: settings["multiple"] == true,
            ends: end(&settings["ends"]),
        })
    }

    /// The value of [`MEMBER`].
    #[must_use]
    pub fn settings(&self) -> Value {
        let mut settings = json!({});
        if self.is_multiple {
            settings["multiple"] = true.into();
        }
        if let Some(ends) = self.ends {
            settings["ends"] = ends.millis().into();
        }
        settings
    }

    /// Whether its votes are final.
    #[must_use]
    pub fn has_ended(&self, now: Timestamp) -> bool {
        self.ends.is_some_and(|ends| now >= ends)
    }

    /// The index of the option for which a reaction is a vote.
    #[must_use]
    pub fn option_of(&self, reaction: &str) -> Option<usize> {
        keycap_index(reaction).filter(|index| *index < self.wording.options.len())
    }

    /// The voters of each option, in the order of their votes. Two devices can vote at once, so a user can have
    /// several votes in a poll with one choice. That user counts for the first of these options.
    #[must_use]
    pub fn count(&self, reactions: &[(Arc<str>, Vec<Arc<str>>)]) -> Vec<Vec<Arc<str>>> {
        let mut voters = vec![Vec::new(); self.wording.options.len()];
        for (reaction, users) in reactions {
            if let Some(option) = self.option_of(reaction) {
                voters[option].clone_from(users);
            }
        }

        if !self.is_multiple {
            let mut counted = BTreeSet::new();
            for users in &mut voters {
                users.retain(|user| counted.insert(user.clone()));
            }
        }
        voters
    }
}

/// The index of the option that has this reaction as its keycap, in a poll with enough options.
#[must_use]
pub fn keycap_index(reaction: &str) -> Option<usize> {
    let is_significant = |character: &char| *character != SELECTOR;
    KEYCAPS
        .iter()
        .position(|keycap| keycap.chars().filter(is_significant).eq(reaction.chars().filter(is_significant)))
}

/// The time that `ends` names in milliseconds. Any other value means that the poll does not end.
fn end(ends: &Value) -> Option<Timestamp> {
    // A browser cannot tell `1e3` from `1000`.
    let millis: u64 = ends.as_f64()?.to_string().parse().ok()?;
    (1..=Timestamp::MAX.millis()).contains(&millis).then(|| Timestamp::from_millis(millis))
}

#[cfg(test)]
mod tests;
