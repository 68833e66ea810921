//! What is searched in a message: its text in a normal form, and the keys of its users, conversation and
//! class.
//!
//! The class of a message decides which members of the JSON content are searched. A *key* is a number by
//! which the index selects documents.
//!
//! A change here needs a new version of the index's files (`crates/search-index/src/file.rs`).

use hongyan_core::{
    log::{Amend, Body, Item},
    model::{ClassTexts, Content, ConversationId, Flags, Timestamp, UserId},
    store::Seq,
    text::fold,
};
use hongyan_search_index::Document;
use serde::Deserialize;
use serde_json::value::RawValue;
use std::{
    borrow::Cow,
    collections::{BTreeMap, BTreeSet},
    sync::LazyLock,
};

/// The key of an edit, in place of a class key: an edit does not name the class of its message. For the same
/// reason, its text is taken from the members that any class has.
pub(super) const EDIT: u64 = 0;
/// The only key of a [`Removal`].
pub(super) const REMOVAL: u64 = 1;
static ALL_MEMBERS: LazyLock<Vec<&str>> = LazyLock::new(|| {
    let members: BTreeSet<_> = ClassTexts::all().flat_map(|texts| texts.searched).copied().collect();
    members.into_iter().collect()
});

/// The members of a class's content that are searched.
fn members(class: &str) -> &'static [&'static str] {
    ClassTexts::of(class).searched
}

/// The name of a member. It is copied only if it has escapes.
#[derive(Deserialize, PartialEq, Eq, PartialOrd, Ord)]
struct Name<'a>(#[serde(borrow)] Cow<'a, str>);

/// The text of a JSON string without escapes.
fn plain_string(json: &str) -> Option<&str> {
    json.strip_prefix('"')?.strip_suffix('"').filter(|text| !text.contains('\\'))
}

/// Appends the JSON `value` of a member as a line. The line is empty unless the value is a string, a list of
/// strings or a number.
fn push_member(value: &str, out: &mut String) {
    if let Some(text) = plain_string(value) {
        out.push_str(text);
    } else if let Ok(text) = serde_json::from_str::<String>(value) {
        out.push_str(&text);
    } else if let Ok(lines) = serde_json::from_str::<Vec<String>>(value) {
        out.push_str(&lines.join("\n"));
    } else if serde_json::from_str::<f64>(value).is_ok() {
        out.push_str(value);
    }
    out.push('\n');
}

/// Appends the texts in a JSON value, each on a line.
fn collect(json: &str, members: &[&str], out: &mut String) {
    if let Ok(object) = serde_json::from_str::<BTreeMap<Name<'_>, &RawValue>>(json) {
        for name in members {
            if let Some(value) = object.get(&Name((*name).into())) {
                push_member(value.get(), out);
            }
        }
    } else if let Ok(text) = serde_json::from_str::<String>(json) {
        // Clients parse a content that is a string, if they can.
        if serde_json::from_str::<BTreeMap<String, &RawValue>>(&text).is_ok() {
            collect(&text, members, out);
        } else if ClassTexts::covers_plain_string(members) {
            out.push_str(&text);
        }
    }
}

/// A message in a history, or an edit.
pub(super) struct Searched<'a> {
    item: &'a Item,
    content: &'a Content,
    /// `None` for an edit.
    pub class: Option<&'a str>,
    /// The id of the message's sender.
    pub sender: &'a str,
    /// When the message was accepted.
    pub at: Timestamp,
    pub is_between_two: bool,
}

impl<'a> Searched<'a> {
    /// `None` for other items, and for those that have lost their content.
    pub fn of(item: &'a Item) -> Option<Self> {
        match &item.body {
            Body::Message(message)
                if message.flags.has(Flags::STORED) && !message.flags.has(Flags::RECALLED) =>
            {
                Some(Self {
                    item,
                    content: &message.content,
                    class: Some(&*message.class),
                    sender: message.from.id(),
                    at: message.at,
                    is_between_two: message.kind.is_between_two(),
                })
            }
            Body::Amendment(amendment) => {
                let Amend::Edit(content) = &amendment.change else { return None };
                Some(Self {
                    item,
                    content,
                    class: None,
                    sender: &amendment.sender,
                    at: amendment.sent,
                    is_between_two: amendment.conversation.kind.is_between_two(),
                })
            }
            _ => None,
        }
    }

    /// Its text, in the [normal form](fold) in which words are compared.
    pub fn text(&self) -> String {
        let members = self.class.map_or(&ALL_MEMBERS[..], members);
        let mut text = String::new();
        if !members.is_empty() {
            text.reserve(self.content.json().len());
            collect(std::str::from_utf8(self.content.json()).unwrap_or_default(), members, &mut text);
        }
        fold(&text)
    }

    /// What the index gets. Times are in milliseconds.
    pub fn document(&self, seq: Seq) -> Document {
        let about = self.item.concerned();
        let sender = self.item.erased_by().map_or(about.user, |(_, _, sender)| sender);

        let mut keys = Vec::with_capacity(6);
        keys.extend([
            conversation_key(about.conversation),
            sender_key(sender),
            self.class.map_or(EDIT, class_key),
        ]);
        // If somebody other than the sender has made an edit, erasing that user removes the edit. So the
        // document needs that user's key, too.
        if about.user != sender {
            keys.push(sender_key(about.user));
        }
        if self.is_between_two {
            keys.push(user_key(about.user));
            keys.extend(about.other.map(user_key));
        }

        Document { seq, time: about.message.time().millis(), at: self.at.millis(), keys, text: self.text() }
    }
}

/// An item that deletes the content of earlier ones. The index lists it until a purge has removed their
/// documents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Removal {
    /// A message was recalled. The number is the [`Document::time`] of the message. It is `None` for an
    /// imported message, whose duplicates can have different times.
    Recall(ConversationId, Option<u64>),
    /// A user was erased.
    Erasure(UserId),
}

impl Removal {
    /// `None` for other items.
    pub fn of(item: &Item) -> Option<Self> {
        let about = item.concerned();
        let time = || about.message.old_id().is_none().then(|| about.message.time().millis());
        match &item.body {
            Body::Fact(key, _) => key.erases().map(Self::Erasure),
            Body::Recall(_) => Some(Self::Recall(about.conversation, time())),
            // A blank item is one that has lost its content. It can arrive before its recall, and has the
            // same effect.
            _ => item.is_blank().then(|| Self::Recall(about.conversation, time())),
        }
    }

    /// What the index gets for such an item.
    pub fn document(seq: Seq, item: &Item) -> Option<Document> {
        let at = item.at().millis();
        let is_removal = Self::of(item).is_some();
        is_removal.then(|| Document { seq, time: at, at, keys: vec![REMOVAL], text: String::new() })
    }
}

// Keys only select candidates, so a collision does no harm.

pub(super) const fn conversation_key(id: ConversationId) -> u64 {
    (id.0 >> 64) as u64
}

/// The key of all private and system messages from and to a user.
pub(super) const fn user_key(user: UserId) -> u64 {
    user.short()
}

/// The key of all messages from a user. The flipped bit keeps it apart from [`user_key`].
pub(super) const fn sender_key(user: UserId) -> u64 {
    user.short() ^ 1
}

pub(super) fn class_key(class: &str) -> u64 {
    hash(class.as_bytes())
}

/// FNV-1a.
pub(super) fn hash(bytes: &[u8]) -> u64 {
    bytes
        .iter()
        .fold(0xcbf2_9ce4_8422_2325, |hash, byte| (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3))
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn searched(class: &str, content: &Value) -> Vec<String> {
        let mut text = String::new();
        collect(&content.to_string(), members(class), &mut text);
        text.lines().filter(|line| !line.is_empty()).map(String::from).collect()
    }

    #[test]
    fn only_the_members_that_a_class_displays_are_searched() {
        let content = json!({"content": "a", "title": "b", "name": "c", "extra": "d"});
        assert_eq!(searched("RC:TxtMsg", &content), ["a"]);
        assert_eq!(searched("RC:FileMsg", &content), ["c"]);
        assert_eq!(searched("App:Order", &content), ["a", "b"]);
        // The content of a picture is its thumbnail.
        assert!(searched("RC:ImgMsg", &content).is_empty());
    }

    #[test]
    fn a_caption_is_searched_without_the_quote() {
        let content = json!({"caption": "a", "referMsg": {"content": "b"}});
        for class in ["RC:ImgMsg", "RC:GIFMsg", "RC:SightMsg", "RC:FileMsg"] {
            assert_eq!(searched(class, &content), ["a"], "{class}");
        }
        assert!(searched("RC:ImgMsg", &json!("/9j/4AAQ")).is_empty());
    }

    #[test]
    fn contents_of_any_form_are_searched_as_clients_show_them() {
        assert_eq!(searched("RC:TxtMsg", &json!("plain")), ["plain"]);
        assert_eq!(searched("RC:TxtMsg", &json!(r#"{"content":"inner"}"#)), ["inner"]);
        assert_eq!(searched("RC:TxtMsg", &json!({"content": 12})), ["12"]);
        assert_eq!(searched("RC:CombineMsg", &json!({"summaryList": ["a", "b"]})), ["a", "b"]);
        assert!(searched("RC:TxtMsg", &json!({"content": {"a": "b"}})).is_empty());
    }

    #[test]
    fn an_edit_is_searched_in_the_members_of_every_class() {
        let classes =
            "RC:TxtMsg RC:ImgTextMsg RC:FileMsg RC:ImgMsg RC:LBSMsg RC:InfoNtf RC:CombineMsg App:Order";
        for member in classes.split(' ').flat_map(members) {
            assert!(ALL_MEMBERS.contains(member), "{member}");
        }
    }
}
