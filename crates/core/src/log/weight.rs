//! The weight of an item: its approximate size in bytes in a *frame*, the JSON that a device gets. The weight
//! limits the pages of reads, and what is sent to a device before the device confirms it.
//!
//! The item's binary encoding in the log can be much smaller. It lacks the amendments that a read attaches to
//! a message, such as reactions and the expansion. And JSON needs up to six bytes for a character.

use super::{Amend, Amended, Body, Item};
use crate::model::Message;
use std::sync::Arc;

/// Bytes that JSON adds to a text.
fn escapes(text: &str) -> usize {
    let extra = |byte| match byte {
        // Written as `\u00XX`.
        ..b' ' => 5,
        b'"' | b'\\' => 1,
        _ => 0,
    };
    text.bytes().map(extra).sum()
}

/// The size of a text in a JSON list, with its two quotes and a comma.
fn quoted(text: &str) -> usize {
    text.len() + escapes(text) + 3
}

impl Amended {
    /// The weight of its reactions and its expansion.
    #[must_use]
    pub fn weight(&self) -> usize {
        let reactions = self.reactions.iter().flat_map(|(emoji, users)| users.iter().chain([emoji]));
        let expansion = self.expansion.iter().flat_map(|(key, (value, _))| [key, value]);
        reactions.chain(expansion).map(|text| quoted(text)).sum()
    }
}

impl Message {
    /// The approximate size of its content, notification and receivers in a frame, in bytes.
    #[must_use]
    pub fn weight(&self) -> usize {
        let push = self.push.iter().flat_map(|push| [&*push.text, &*push.data, &*push.options.title]);
        let texts = push.chain(self.only.iter().map(|id| &**id)).chain([&*self.class]);
        self.content.json().len() + texts.map(quoted).sum::<usize>()
    }
}

impl Item {
    /// Its approximate size in a frame, in bytes.
    #[must_use]
    pub fn weight(&self) -> usize {
        let quotes_and_escapes =
            |texts: &[Arc<str>]| texts.iter().map(|text| escapes(text) + 2).sum::<usize>();
        // What a frame needs beyond the encoded item. A message's content is JSON already, and needs nothing.
        let extra = match &self.body {
            Body::Message(message) => {
                let push = message.push.as_ref().map_or(0, |push| escapes(&push.text) + escapes(&push.data));
                push + quotes_and_escapes(&message.only) + self.amended().map_or(0, Amended::weight)
            }
            Body::Recall(recall) => escapes(&recall.extra),
            Body::Amendment(amendment) => match &amendment.change {
                Amend::Expansion(keys) => {
                    keys.iter().map(|(key, value)| escapes(key) + value.as_deref().map_or(0, escapes)).sum()
                }
                Amend::Edit(_) | Amend::Reaction(..) | Amend::Hide | Amend::Clear | Amend::Erased => 0,
            },
            Body::Read(_) | Body::Fact(..) | Body::Membership(_) | Body::Event(_) | Body::Unreadable => 0,
        };
        self.bytes().len() + extra
    }
}
