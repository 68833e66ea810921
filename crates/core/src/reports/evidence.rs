//! The node's own copy of a message that a user has reported, with all its edits. The copy outlasts a recall
//! of the message, but not an erasure of its sender's data, or retention.
//!
//! A further report copies the message again, and merges the edits of the earlier copy. In the log, an edit
//! is an amendment.

use crate::{
    log::{Amend, Item},
    model::{ConversationId, Flags, Kind, MessageId, Timestamp, UserId, json},
    read::{self, View, quotes},
    store::Result,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::{collections::BTreeMap, sync::Arc};

/// A copy has whole edits up to this size, in bytes. Further ones are shortened.
const MAX_WHOLE_EDIT_BYTES: usize = 768 << 10;
/// Characters of the text of a shortened edit.
const SHORTENED_CHARACTERS: usize = 500;

/// The copy of a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    /// The id of the message.
    pub id: MessageId,
    /// The kind of its conversation.
    pub kind: Kind,
    /// Its sender.
    pub from: Arc<str>,
    /// Its receiver.
    pub to: Arc<str>,
    /// Its class.
    pub class: Arc<str>,
    /// When a node accepted it.
    pub at: Timestamp,
    /// The content with which it was sent.
    pub content: String,
    /// The texts that its sender has chosen for notifications, by their names in the server API.
    pub push: BTreeMap<String, String>,
    /// Its later contents, oldest first.
    pub edits: Vec<Edit>,
}

/// A later content of a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Edit {
    /// When it was made.
    pub at: Timestamp,
    /// The content.
    pub content: String,
    /// Whether `content` has only the beginning of the text.
    pub is_shortened: bool,
}

impl Edit {
    /// The size of its content as a JSON string, in bytes.
    fn size(&self) -> usize {
        Value::from(&*self.content).to_string().len()
    }

    /// Keeps only the first words of the text. Other fields and invisible characters are dropped first, so
    /// they cannot use up the space for these words.
    fn shorten(&mut self) {
        let fields = json::parse_content(&self.content);
        let is_blank = |c: char| !c.is_alphanumeric() && !c.is_ascii_graphic();
        let words = fields["content"]
            .as_str()
            .unwrap_or(&self.content)
            .split(is_blank)
            .filter(|word| !word.is_empty());
        let text: String = words.collect::<Vec<_>>().join(" ").chars().take(SHORTENED_CHARACTERS).collect();

        self.content = json!({ "content": text }).to_string();
        self.is_shortened = true;
    }
}

/// Adds the `current` edits of a message to those that an earlier copy has `kept`. No edit is ever left out,
/// but edits are shortened once the space for whole ones is used up.
fn add_edits(mut kept: Vec<Edit>, mut current: Vec<Edit>) -> Vec<Edit> {
    current.retain(|edit| kept.iter().all(|known| known.at != edit.at));
    current.sort_by_key(|edit| edit.at);
    let newest = current.pop();

    // Order the edits by their claim to space: the newest one, which this reporter sees, then those that
    // earlier reports have kept, and then the rest. Within each part, newer edits come first.
    kept.reverse();
    let mut all: Vec<_> = newest.into_iter().chain(kept).chain(current.into_iter().rev()).collect();

    let mut bytes = 0;
    for edit in all.iter_mut().filter(|edit| !edit.is_shortened) {
        let size = edit.size();
        // The first whole edit in this order stays whole, and so does one that is short anyway.
        let stays_whole = bytes == 0 || bytes + size <= MAX_WHOLE_EDIT_BYTES || size <= SHORTENED_CHARACTERS;
        if stays_whole {
            bytes += size;
        } else {
            edit.shorten();
        }
    }
    all.sort_by_key(|edit| edit.at);
    all
}

impl Evidence {
    /// Copies a message, unless it is recalled. The copy takes over the edits and the quote that an `earlier`
    /// one has recorded.
    pub(super) fn copy_from(view: View<'_>, item: &Item, earlier: Option<&Self>) -> Result<Option<Self>> {
        let Some(message) = item.message().filter(|message| !message.flags.has(Flags::RECALLED)) else {
            return Ok(None);
        };
        let ids = item.concerned();
        let app = message.from.app();

        let mut edits = Vec::new();
        for later in read::amendments(view, ids.conversation, ids.message)? {
            // Different senders can use the same id. `erased_by` is the id, conversation and sender of the
            // message, so it tells their amendments apart.
            if later.erased_by() == item.erased_by()
                && let Some(amendment) = later.amendment()
                && let Amend::Edit(content) = &amendment.change
            {
                let content = quotes::shown_content(view, app, ids.conversation, content)?.text();
                edits.push(Edit { at: amendment.at, content, is_shortened: false });
            }
        }

        let shown = quotes::shown_content(view, app, ids.conversation, &message.content)?;
        let content = match earlier {
            Some(earlier) if shown != message.content => earlier.content.clone(),
            _ => shown.text(),
        };

        Ok(Some(Self {
            id: ids.message,
            kind: message.kind,
            from: message.from.id().into(),
            to: message.to.clone(),
            class: message.class.clone(),
            at: message.at,
            content,
            push: message.push_texts().map(|(name, text)| (name.into(), text.into())).collect(),
            edits: add_edits(earlier.map_or_default(|earlier| earlier.edits.clone()), edits),
        }))
    }

    /// Whether an erasure or retention has removed the message. A node that merely lacks it so far does not
    /// count.
    pub(super) fn has_ended(&self, view: View<'_>, app: &str) -> Result<bool> {
        if view.store.erasure(UserId::in_app(app, &self.from))? >= Some(self.at) {
            return Ok(true);
        }
        let conversation = ConversationId::of(self.kind, app, &self.from, &self.to);
        Ok(self.at <= read::expired_until(view)?
            && read::message(view, conversation, self.id, |_| true)?.is_none())
    }

    /// Its fields for back ends and the console, with the names of the server API.
    #[must_use]
    pub fn json(&self) -> Value {
        let edits = self.edits.iter().map(|edit| {
            let mut fields = json!({ "time": edit.at.millis(), "content": edit.content });
            if edit.is_shortened {
                fields["isShortened"] = true.into();
            }
            fields
        });
        let mut fields = json!({
            "messageUID": self.id.to_string(),
            "conversationType": self.kind.number(),
            "fromUserId": self.from,
            "targetId": self.to,
            "objectName": self.class,
            "sentTime": self.at.millis(),
            "content": self.content,
            "edits": edits.collect::<Vec<_>>(),
        });
        self.push.iter().for_each(|(name, text)| fields[name] = text.as_str().into());
        fields
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn padded(at: u64) -> Edit {
        let (padding, invisible) = ("x".repeat(100_000), "\u{200b}".repeat(600));
        let content = format!(r#"{{"a":"{padding}","content":"{invisible}text {at}"}}"#);
        Edit { at: Timestamp(at), content, is_shortened: false }
    }

    fn whole(edits: &[Edit]) -> Vec<u64> {
        edits.iter().filter(|edit| !edit.is_shortened).map(|edit| edit.at.0).collect()
    }

    #[test]
    fn padding_pushes_no_edit_out_of_a_copy() {
        let first = add_edits(Vec::new(), (0..10).map(padded).collect());
        assert_eq!(whole(&first), [3, 4, 5, 6, 7, 8, 9]);

        let second = add_edits(first, (0..200).map(padded).collect());
        assert_eq!(whole(&second), [4, 5, 6, 7, 8, 9, 199]);
        assert!((0..200).all(|at| second[at].content.contains(&format!("text {at}\""))));
        assert!(serde_json::to_string(&second).unwrap().len() < 800_000);
    }
}
