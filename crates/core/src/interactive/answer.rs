//! An *answer*: the message with which a user presses a button of a [card](super::card), or sends its form.
//!
//! A client names only the card, the `data` that it saw there, and a button or values: its [`Attempt`]. The node
//! compares that with the card, and writes the whole content.
//!
//! Invariant: an [`Answer`] in a user's message fitted its card when the node accepted it. Nobody can edit it.

use super::{
    Fields,
    card::{Card, Field, Form, Input, Invalid, check_length, check_line},
};
use crate::{
    model::{Kind, Message, MessageId, Origin},
    text::ascii_figure,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::{collections::BTreeMap, sync::Arc};

/// The field of a content that has its answer.
pub const FIELD: &str = "hy:answer";
/// The class of answers.
pub const CLASS: &str = "RC:TxtMsg";

/// Longest value of one line, in characters.
const MAX_LINE: usize = 256;
/// Longest value of the type `multiline`, in characters.
const MAX_MULTILINE: usize = 2_000;
/// The shortest phone numbers are those of services, such as 110.
const MIN_PHONE_DIGITS: usize = 3;
/// The words of a form without values and without a label of its own.
const EMPTY_FORM: &str = "✓";

/// The values of a form, by the ids of their fields.
pub type Values = BTreeMap<String, String>;

/// Why an answer is refused.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unfit {
    /// The message does not exist, is not visible to the user, was deleted, or has no card.
    #[error("there is no such card in this conversation")]
    NoCard,
    /// The back end has closed the card.
    #[error("the card is closed")]
    Closed,
    /// The card has other `data` than the user's copy.
    #[error("the card has changed")]
    Changed,
    /// The card's `for` does not list the user.
    #[error("the card is for other users")]
    ForOthers,
    /// The button or a value does not fit.
    #[error(transparent)]
    Invalid(#[from] Invalid),
}

/// An answer as it is stored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The id of the card's message.
    pub card: String,
    /// The id of the button or quick reply. `None` for a form.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub button: Option<String>,
    /// The values of a form, without the empty ones.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub values: Option<Values>,
    /// The card's `data`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub data: Option<String>,
}

impl Answer {
    /// The answer in a message. What the back end sends is not checked, and so is none.
    #[must_use]
    pub fn of(message: &Message) -> Option<Self> {
        if message.origin() == Some(Origin::Server) || &*message.class != CLASS || message.is_imported() {
            return None;
        }
        serde_json::from_value(Fields::of(&message.content)?.get(FIELD)?).ok()
    }

    /// Its form for back ends, in which no member is missing.
    #[must_use]
    pub fn plain(&self) -> Value {
        let values = self.values.clone().unwrap_or_default();
        json!({ "card": self.card, "button": self.button, "values": values, "data": self.data })
    }
}

/// What a client has sent as an answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attempt {
    /// The id of the card's message.
    pub card: MessageId,
    /// The `data` of the user's copy of the card, which is empty if that has none. `None`: any.
    data: Option<String>,
    choice: Choice,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Choice {
    Button(String),
    Form(Values),
}

/// An answer that fits its card.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Accepted {
    answer: Answer,
    /// The label of the button, or the words for a form without values.
    label: String,
    /// The fields of the form.
    fields: Vec<Field>,
    /// The members to whom the answer is directed. Empty: all.
    pub only: Arc<[Arc<str>]>,
}

/// What a user has typed into a field.
#[derive(Debug)]
pub enum Typed<'a> {
    /// Free text.
    Prose(&'a mut String),
    /// An address, a number or a date, which a replacement would make invalid.
    Exact(&'a str),
}

impl Attempt {
    /// Reads the field [`FIELD`] of a client's content.
    pub fn parse(field: Value) -> Result<Self, Invalid> {
        let invalid =
            || Invalid::new(FIELD, "must have the id of a card, and a button or values that are strings");
        let written: Answer = serde_json::from_value(field).map_err(|_| invalid())?;

        let choice = match (written.button, written.values) {
            (Some(button), None) => Choice::Button(button),
            (None, Some(values)) => Choice::Form(values),
            (Some(_), Some(_)) | (None, None) => return Err(invalid()),
        };
        Ok(Self { card: written.card.parse().map_err(|_| invalid())?, data: written.data, choice })
    }

    /// Compares the attempt of `user` with the card's message, which has its latest edit.
    pub fn accept(self, user: &str, message: &Message) -> Result<Accepted, Unfit> {
        let (card, _) = Card::of(message).ok_or(Unfit::NoCard)?;
        if card.closed {
            return Err(Unfit::Closed);
        }
        if !card.is_for(user) {
            return Err(Unfit::ForOthers);
        }

        let data = card.data.clone().map(|data| data.0);
        if self.data.is_some_and(|seen| seen != data.as_deref().unwrap_or_default()) {
            return Err(Unfit::Changed);
        }

        let answer = Answer { card: self.card.to_string(), button: None, values: None, data };
        let sender = Arc::from(message.from.id());
        match self.choice {
            Choice::Button(id) => {
                let unknown = || Invalid::new("button", "is not one of the card");
                let (_, label) = card.choices().find(|(known, _)| *known == id).ok_or_else(unknown)?;

                // The label must not reach members who cannot see the card.
                let mut only = message.only.to_vec();
                if !only.is_empty() && !only.contains(&sender) {
                    only.push(sender);
                }
                let answer = Answer { button: Some(id), ..answer };
                Ok(Accepted { answer, label: label.to_owned(), fields: Vec::new(), only: only.into() })
            }
            Choice::Form(values) => {
                // A chatroom has no directed messages, so everybody would read the values.
                let form = card.form.filter(|_| message.kind != Kind::Chatroom);
                let form = form.ok_or_else(|| Invalid::new("values", "need a card with a form"))?;

                let answer = Answer { values: Some(checked_values(&form, values)?), ..answer };
                let label = form.submit.unwrap_or_else(|| EMPTY_FORM.into());
                let only = if message.kind.is_between_two() { Vec::new() } else { vec![sender] };
                Ok(Accepted { answer, label, fields: form.fields, only: only.into() })
            }
        }
    }
}

impl Accepted {
    /// The values that the user has typed. Labels and options are the back end's own words.
    pub fn typed(&mut self) -> impl Iterator<Item = Typed<'_>> {
        let fields = &self.fields;
        self.answer.values.iter_mut().flatten().filter_map(move |(id, value)| {
            match fields.iter().find(|field| field.id.0 == *id)?.input {
                Input::Text | Input::Multiline => Some(Typed::Prose(value)),
                Input::Email | Input::Phone | Input::Number | Input::Date => Some(Typed::Exact(value)),
                Input::Choice => None,
            }
        })
    }

    /// The content of the message.
    #[must_use]
    pub fn content(&self) -> Value {
        let line = |field: &Field| {
            let value = self.answer.values.as_ref()?.get(&field.id.0)?;
            Some(format!("{}: {value}", field.label))
        };
        let lines: Vec<_> = self.fields.iter().filter_map(line).collect();
        let words = if lines.is_empty() { self.label.clone() } else { lines.join("\n") };
        json!({ "content": words, (FIELD): self.answer })
    }
}

fn checked_values(form: &Form, mut given: Values) -> Result<Values, Invalid> {
    let mut values = Values::new();
    for field in &form.fields {
        let path = format!("values.{}", field.id.0);
        let mut value = given.remove(&field.id.0).unwrap_or_default();
        if matches!(field.input, Input::Phone | Input::Number | Input::Date) {
            value = value.chars().filter_map(plain_sign).collect();
        }
        let value = value.trim();

        if !value.is_empty() {
            check_value(&path, field, value)?;
            values.insert(field.id.0.clone(), value.to_owned());
        } else if field.required {
            return Err(Invalid::new(path, "is required"));
        }
    }

    if given.is_empty() { Ok(values) } else { Err(Invalid::new("values", "has an id that the form lacks")) }
}

/// A character of a number as people type or paste it, in ASCII if it has such a form. `None` if it is
/// invisible. web/model/figures.js has the same rule.
fn plain_sign(c: char) -> Option<char> {
    /// The distance of the full-width forms from ASCII.
    const FULL_WIDTH: u32 = 0xfee0;

    match c {
        '\u{ad}'
        | '\u{61c}'
        | '\u{200b}'..='\u{200f}'
        | '\u{202a}'..='\u{202e}'
        | '\u{2060}'..='\u{2069}'
        | '\u{feff}' => None,
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(u32::from(c) - FULL_WIDTH),
        // The full stop and the dash of Chinese and Japanese keyboards, and the Arabic decimal separator.
        '\u{3002}' | '\u{66b}' => Some('.'),
        '\u{30fc}' => Some('-'),
        _ if c.is_whitespace() => Some(' '),
        _ => ascii_figure(c).or(Some(c)),
    }
}

fn check_value(path: &str, field: &Field, value: &str) -> Result<(), Invalid> {
    if field.input == Input::Multiline {
        check_length(path, value, MAX_MULTILINE)?;
    } else {
        check_line(path, value, MAX_LINE)?;
    }

    let (fits, expected) = match field.input {
        Input::Text | Input::Multiline => (
            !value.contains(|c: char| c.is_control() && !c.is_ascii_whitespace()),
            "a text without control characters",
        ),
        Input::Email => (is_email(value), "an email address"),
        Input::Phone => (is_phone(value), "a phone number"),
        Input::Number => (value.parse().is_ok_and(f64::is_finite), "a number"),
        Input::Date => (is_date(value), "a date such as 2027-01-31"),
        Input::Choice => (field.options.iter().any(|option| option.trim() == value), "one of the options"),
    };
    if fits { Ok(()) } else { Err(Invalid::new(path, format!("must be {expected}"))) }
}

fn is_email(text: &str) -> bool {
    let is_label = |label: &str| !label.is_empty() && label.chars().all(|c| c.is_alphanumeric() || c == '-');
    text.split_once('@').is_some_and(|(name, host)| {
        !name.is_empty() && !name.contains(char::is_whitespace) && host.split('.').all(is_label)
    })
}

fn is_phone(text: &str) -> bool {
    text.chars().all(|c| c.is_ascii_digit() || " +-()./".contains(c))
        && text.chars().filter(char::is_ascii_digit).count() >= MIN_PHONE_DIGITS
}

/// Whether a text is a day of the calendar as `YYYY-MM-DD`.
fn is_date(text: &str) -> bool {
    let number = |part: &str, digits: usize| {
        let is_plain = part.len() == digits && part.bytes().all(|byte| byte.is_ascii_digit());
        part.parse::<u32>().ok().filter(|_| is_plain)
    };
    let parts: Vec<_> = text.split('-').collect();
    let [year, month, day] = parts[..] else { return false };
    let (Some(year), Some(month), Some(day)) = (number(year, 4), number(month, 2), number(day, 2)) else {
        return false;
    };

    let is_leap = year.is_multiple_of(4) && (!year.is_multiple_of(100) || year.is_multiple_of(400));
    let days = match month {
        2 => 28 + u32::from(is_leap),
        4 | 6 | 9 | 11 => 30,
        1..=12 => 31,
        _ => return false,
    };
    (1..=days).contains(&day)
}

#[cfg(test)]
mod tests;
