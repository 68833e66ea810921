//! A *card*: a text of the back end with a picture, buttons, quick replies or a form.
//!
//! The field [`FIELD`] has the card and its own text. The member `content` is derived from both.
//!
//! Invariant: only a message of the server has a card. In a user's message, the field means nothing.

use super::{Fields, is_text};
use crate::model::{Content, Message, Origin, check_id, json};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::{collections::BTreeSet, ops::Not};

/// The field of a content that has its card.
pub const FIELD: &str = "hy:card";
/// The feature level from which cards can be sent. An older node would store answers unchecked.
pub const LEVEL: u32 = 7;

/// Longest note of a closed card, in characters.
pub const MAX_NOTE: usize = 200;
/// Maximum number of buttons, of quick replies, and of the fields of a form.
const MAX_ENTRIES: usize = 10;
/// Maximum number of options of a choice.
const MAX_OPTIONS: usize = 50;
/// Maximum number of users in `for`.
const MAX_USERS: usize = 100;
/// Longest id of a button or a field, in characters.
const MAX_ID: usize = 64;
/// Longest label or option, in characters.
const MAX_LABEL: usize = 80;
/// Longest `data`, in characters.
const MAX_DATA: usize = 256;
/// Longest link, in characters.
const MAX_LINK: usize = 2_048;

/// What is wrong with a card or an answer. It begins with the path of the member.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{path} {problem}")]
pub struct Invalid {
    path: String,
    problem: String,
}

impl Invalid {
    pub(super) fn new(path: impl Into<String>, problem: impl Into<String>) -> Self {
        Self { path: path.into(), problem: problem.into() }
    }

    fn within(self, parent: &str) -> Self {
        Self { path: format!("{parent}.{}", self.path), ..self }
    }
}

type Checked = Result<(), Invalid>;

/// An id of the site. As in all plain calls, it can be given as a whole number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "WrittenId")]
pub struct Id(pub String);

#[derive(Deserialize)]
#[serde(untagged, expecting = "an id or data must be a string or a whole number")]
enum WrittenId {
    Text(String),
    Number(i64),
}

impl From<WrittenId> for Id {
    fn from(written: WrittenId) -> Self {
        match written {
            WrittenId::Text(text) => Self(text),
            WrittenId::Number(number) => Self(number.to_string()),
        }
    }
}

/// A card without its text.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, expecting = "an object", deny_unknown_fields, rename_all = "camelCase")]
pub struct Card {
    /// The link of a picture.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub picture: Option<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    buttons: Vec<Button>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    quick_replies: Vec<QuickReply>,
    /// Its form.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub form: Option<Form>,
    /// The users who may answer. `None`: all who may write.
    #[serde(rename = "for", skip_serializing_if = "Option::is_none")]
    users: Option<Vec<Id>>,
    /// A text of the site, which each answer repeats.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub data: Option<Id>,
    /// Whether it takes no more answers.
    #[serde(skip_serializing_if = "Not::not")]
    pub closed: bool,
    /// What a closed card says about its end.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub note: Option<String>,
}

/// It either sends an answer with its `id`, or opens its `link`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a button with a label")]
struct Button {
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<Id>,
    label: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    link: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    style: Option<Style>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Style {
    Primary,
    Danger,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a quick reply with an id and a label")]
struct QuickReply {
    id: Id,
    label: String,
}

/// The form of a card.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a form with fields")]
pub struct Form {
    pub(super) fields: Vec<Field>,
    /// The label of the button that sends it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) submit: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a field with an id and a label")]
pub(super) struct Field {
    pub id: Id,
    pub label: String,
    #[serde(default, rename = "type")]
    pub input: Input,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub options: Vec<String>,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub required: bool,
}

/// The type of a field.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Input {
    #[default]
    Text,
    Multiline,
    Email,
    Phone,
    Number,
    Date,
    Choice,
}

impl Card {
    /// Reads and checks the card in a call of the back end. The caller checks the picture.
    pub fn parse(json: &str) -> Result<Self, Invalid> {
        // Errors are logged, so they must not quote a value.
        let invalid = |error: serde_json::Error| {
            let error = error.to_string();
            match error.rsplit_once(", expected ").filter(|_| error.starts_with("invalid ")) {
                Some((_, expected)) => Invalid::new("card", format!("has a value that has to be {expected}")),
                None => Invalid::new("card", format!("is invalid: {error}")),
            }
        };
        let card: Self = json::parse(json).and_then(serde_json::from_value).map_err(invalid)?;

        let has_entries = !card.buttons.is_empty() || !card.quick_replies.is_empty();
        if !has_entries && card.picture.is_none() && card.form.is_none() {
            return Err(Invalid::new("card", "needs a picture, buttons, quickReplies or a form"));
        }
        card.check().map_err(|invalid| invalid.within("card"))?;
        Ok(card)
    }

    /// The card of a message, and the card's own text.
    #[must_use]
    pub fn of(message: &Message) -> Option<(Self, String)> {
        if message.origin() != Some(Origin::Server) || !is_text(&message.class) {
            return None;
        }

        let mut field = Fields::of(&message.content)?.get(FIELD)?;
        let text = field.as_object_mut()?.remove("text").map_or_default(|text| json::scalar(&text));
        Some((serde_json::from_value(field).ok()?, text))
    }

    /// The members of a content with this card and this text.
    #[must_use]
    pub fn members(&self, text: &str) -> [(&'static str, Value); 2] {
        let mut field = json!(self);
        field["text"] = text.into();
        [("content", self.words(text).into()), (FIELD, field)]
    }

    /// The JSON of a content with this card and this text. Its other members stay as they were written.
    #[must_use]
    pub fn put_into(&self, content: &Content, text: &str) -> String {
        let members = self.members(text).map(|(name, value)| (name, serde_json::value::to_raw_value(&value)));

        let mut fields = Fields(serde_json::from_slice(content.json()).unwrap_or_default());
        fields.0.remove("interrupted");
        for (name, value) in &members {
            fields.0.extend(value.as_deref().ok().map(|value| ((*name).to_owned(), value)));
        }
        serde_json::to_string(&fields.0).unwrap_or_default()
    }

    /// What clients without cards, notifications and the search get.
    fn words(&self, text: &str) -> String {
        let mut lines = Vec::new();
        if self.closed {
            lines.extend(self.note.clone());
        } else {
            let fields = self.form.iter().flat_map(|form| &form.fields);
            lines.extend(fields.map(|field| format!("{}: …", field.label)));

            let labels: Vec<_> = self.choices().map(|(_, label)| format!("[{label}]")).collect();
            lines.extend((!labels.is_empty()).then(|| labels.join(" ")));
        }
        let link = |button: &Button| Some(format!("{}: {}", button.label, button.link.as_ref()?));
        lines.extend(self.buttons.iter().filter_map(link));

        // The empty line ends a list or a table in Markdown.
        let mut paragraphs = vec![text.to_owned(), lines.join("\n")];
        paragraphs.retain(|paragraph| !paragraph.is_empty());
        paragraphs.join("\n\n")
    }

    /// The ids and labels of the buttons and quick replies that send an answer.
    pub(super) fn choices(&self) -> impl Iterator<Item = (&str, &str)> {
        let buttons = self.buttons.iter().filter_map(|button| Some((button.id.as_ref()?, &button.label)));
        let replies = self.quick_replies.iter().map(|reply| (&reply.id, &reply.label));
        buttons.chain(replies).map(|(id, label)| (id.0.as_str(), label.as_str()))
    }

    pub(super) fn is_for(&self, user: &str) -> bool {
        self.users.as_ref().is_none_or(|users| users.iter().any(|id| id.0 == user))
    }

    fn check(&self) -> Checked {
        check_each("buttons", &self.buttons, Button::check)?;
        check_each("quickReplies", &self.quick_replies, |reply| {
            check_line("id", &reply.id.0, MAX_ID)?;
            check_line("label", &reply.label, MAX_LABEL)
        })?;
        check_distinct("buttons and quickReplies", self.choices().map(|(id, _)| id))?;
        if let Some(form) = &self.form {
            form.check().map_err(|invalid| invalid.within("form"))?;
        }

        if let Some(users) = &self.users {
            check_count("for", users.len(), MAX_USERS)?;
            let bad_id = |why| Invalid::new("for", format!("has an id that {why}"));
            users.iter().try_for_each(|user| check_id(&user.0).map_err(bad_id))?;
        }
        if let Some(data) = &self.data {
            check_line("data", &data.0, MAX_DATA)?;
        }
        match &self.note {
            Some(_) if !self.closed => Err(Invalid::new("note", "is only for a closed card")),
            Some(note) => check_length("note", note, MAX_NOTE),
            None => Ok(()),
        }
    }
}

impl Button {
    fn check(&self) -> Checked {
        check_line("label", &self.label, MAX_LABEL)?;
        match (&self.id, &self.link) {
            (Some(id), None) => check_line("id", &id.0, MAX_ID),
            (None, Some(link)) if is_link(link, "https://") || is_link(link, "http://") => Ok(()),
            (None, Some(_)) => Err(Invalid::new(
                "link",
                format!("must be an http or https URL of at most {MAX_LINK} characters"),
            )),
            (Some(_), Some(_)) => Err(Invalid::new("id", "cannot be combined with link")),
            (None, None) => Err(Invalid::new("id", "or link is required")),
        }
    }
}

impl Form {
    fn check(&self) -> Checked {
        check_count("fields", self.fields.len(), MAX_ENTRIES)?;
        check_each("fields", &self.fields, Field::check)?;
        check_distinct("fields", self.fields.iter().map(|field| field.id.0.as_str()))?;
        self.submit.iter().try_for_each(|label| check_line("submit", label, MAX_LABEL))
    }
}

impl Field {
    fn check(&self) -> Checked {
        check_line("id", &self.id.0, MAX_ID)?;
        check_line("label", &self.label, MAX_LABEL)?;
        if self.input == Input::Choice {
            check_count("options", self.options.len(), MAX_OPTIONS)?;
        } else if !self.options.is_empty() {
            return Err(Invalid::new("options", "are only for the type choice"));
        }
        self.options.iter().try_for_each(|option| check_line("options", option, MAX_LABEL))
    }
}

/// Whether a text is a URL that begins with `scheme` and a host.
#[must_use]
pub fn is_link(text: &str, scheme: &str) -> bool {
    let has_host = |rest: &str| rest.starts_with(|first: char| first.is_alphanumeric() || first == '[');
    text.strip_prefix(scheme).is_some_and(has_host)
        && text.chars().count() <= MAX_LINK
        && !text.contains(|c: char| c.is_whitespace() || c.is_control())
}

/// The link of the picture in the JSON of a text.
#[must_use]
pub fn picture_in(content: &str) -> Option<String> {
    let content = content.contains(FIELD).then(|| json::parse_content(content))?;
    content[FIELD]["picture"].as_str().map(str::to_owned)
}

fn check_each<T>(path: &str, entries: &[T], check: impl Fn(&T) -> Checked) -> Checked {
    if entries.len() > MAX_ENTRIES {
        return Err(Invalid::new(path, format!("has {} entries, the limit is {MAX_ENTRIES}", entries.len())));
    }
    for (index, entry) in entries.iter().enumerate() {
        check(entry).map_err(|invalid| invalid.within(&format!("{path}[{index}]")))?;
    }
    Ok(())
}

fn check_count(path: &str, count: usize, max: usize) -> Checked {
    if (1..=max).contains(&count) {
        Ok(())
    } else {
        Err(Invalid::new(path, format!("must have 1 to {max} entries")))
    }
}

fn check_distinct<'a>(path: &str, mut ids: impl Iterator<Item = &'a str>) -> Checked {
    let mut seen = BTreeSet::new();
    match ids.find(|id| !seen.insert(*id)) {
        Some(id) => Err(Invalid::new(path, format!("have the id {id:?} twice"))),
        None => Ok(()),
    }
}

pub(super) fn check_length(path: &str, text: &str, max: usize) -> Checked {
    match text.chars().count() {
        _ if text.trim().is_empty() => Err(Invalid::new(path, "is empty")),
        count if count > max => {
            Err(Invalid::new(path, format!("has {count} characters, the limit is {max}")))
        }
        _ => Ok(()),
    }
}

pub(super) fn check_line(path: &str, text: &str, max: usize) -> Checked {
    check_length(path, text, max)?;
    if text.contains(|c: char| c.is_control() || matches!(c, '\u{2028}' | '\u{2029}')) {
        return Err(Invalid::new(path, "must be one line without control characters"));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
