//! Messages, with their flags, notifications and mentions.
//!
//! A message is stored as an item of the log. Fields with `#[serde(skip)]` are stored too, as *optional
//! fields* of that item: they are appended to its encoding, where earlier versions ignore them.
//!
//! RongCloud is the chat service whose SDKs and message classes (`RC:…`) are supported.

use super::{Content, Conversation, ConversationId, DeviceId, Kind, MessageId, NodeId, Timestamp, UserKey};
use serde::{Deserialize, Serialize, de::IgnoredAny};
use serde_json::Value;
use std::sync::Arc;

/// Properties of a message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Flags(pub u8);

impl Flags {
    /// Counts as unread for its receivers.
    pub const COUNTED: Self = Self(1);
    /// Appears in history and in the conversation list.
    pub const STORED: Self = Self(2);
    /// Reaches connected sessions only and is never stored.
    pub const STATUS: Self = Self(4);
    /// The item is the record of a call, or rings a user into a call. Only [rows](crate::store::Row) have
    /// this flag. It shares its bit with [`Self::STATUS`], because status messages have no rows.
    pub const CALL: Self = Self::STATUS;
    /// Mentions somebody.
    pub const MENTIONED: Self = Self(8);
    /// Was recalled: the content is gone.
    pub const RECALLED: Self = Self(16);
    /// Was sent through the server API on behalf of a user who does not get a copy.
    pub const NO_SENDER_COPY: Self = Self(32);
    /// Only some members of the group can see it: [`Message::only`].
    pub const DIRECTED: Self = Self(64);
    /// Was sent through the server API.
    pub const FROM_SERVER: Self = Self(128);

    /// Whether all flags of `other` are set.
    #[must_use]
    pub const fn has(self, other: Self) -> bool {
        self.0 & other.0 == other.0
    }

    /// Sets or clears the flags of `other`.
    #[must_use]
    pub const fn with(self, other: Self, on: bool) -> Self {
        if on { Self(self.0 | other.0) } else { Self(self.0 & !other.0) }
    }
}

/// Text and payload of a push notification.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Push {
    /// Text of the notification.
    pub text: String,
    /// Payload for the application.
    pub data: String,
    /// Further settings. An optional field of the item.
    #[serde(skip)]
    pub options: PushOptions,
}

impl Push {
    /// The bytes of its texts.
    #[must_use]
    pub const fn size(&self) -> usize {
        self.text.len() + self.data.len() + self.options.title.len()
    }
}

/// Further settings of a push notification.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PushOptions {
    /// The message causes no notification.
    pub disabled: bool,
    /// Title of the notification. Empty: the name of the sender or of the group.
    pub title: String,
}

/// Whether a client or the server has created a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Origin {
    /// The back end, or a node.
    Server,
    /// A client of its sender.
    Client,
}

/// Further properties of a message. Earlier versions neither write nor read them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marks {
    /// Clients cannot edit or recall the message, nor change its expansion.
    pub locked: bool,
    /// Set in the [notices](Message::is_notice) of clients and nodes. The back end has [`Flags::FROM_SERVER`]
    /// instead.
    pub origin: Option<Origin>,
    /// The message is the final form of a streamed message. An optional field of the item, after the other
    /// marks.
    #[serde(skip)]
    pub streamed: bool,
    /// RongCloud's SDKs do not show it as the last message of its conversation. An optional field of the
    /// item, after `streamed`.
    #[serde(skip)]
    pub keeps_last: bool,
    /// How clients show a message that was recalled. An optional field of the item, after `keeps_last`.
    #[serde(skip)]
    pub recall: RecalledAs,
    /// The message is the record of a voice or video call. Only a node sets this mark. An optional field of
    /// the item, after `recall`.
    #[serde(skip)]
    pub call: Option<Arc<CallMark>>,
}

/// How a call was dialled.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CallMark {
    /// Whether it was dialled as a video call.
    pub video: bool,
    /// The calling device.
    pub device: DeviceId,
    /// Whether the caller may learn that the callee is in another call. Clients do not get this field.
    pub shows_busy: bool,
    /// The nodes that relay its media. An optional field of the item, after the other fields of the mark.
    #[serde(skip)]
    pub relays: Vec<NodeId>,
    /// The ids of the users whom a group call rings. `None` in a call for two. An optional field of the item,
    /// after `relays`.
    #[serde(skip)]
    pub ring: Option<Vec<Arc<str>>>,
}

impl CallMark {
    /// Whether it marks a group call.
    #[must_use]
    pub const fn is_group(&self) -> bool {
        self.ring.is_some()
    }

    /// The ids of the users whom a group call rings. Empty in a call for two.
    #[must_use]
    pub fn rung(&self) -> &[Arc<str>] {
        self.ring.as_deref().unwrap_or_default()
    }
}

/// What a recalled message keeps of its recall. Of several recalls, it keeps the marks of all, so their order
/// does not matter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecalledAs(pub u8);

impl RecalledAs {
    /// An administrator has recalled the message.
    pub const ADMIN: Self = Self(1);
    /// It has disappeared without a notice.
    pub const DELETED: Self = Self(2);

    /// Whether it has this mark.
    #[must_use]
    pub const fn has(self, mark: Self) -> bool {
        self.0 & mark.0 != 0
    }

    /// Whether it has all marks of `other`.
    #[must_use]
    pub const fn includes(self, other: Self) -> bool {
        self.0 & other.0 == other.0
    }

    /// The marks of both.
    #[must_use]
    pub const fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl Marks {
    /// The marks of a client's message of this class.
    #[must_use]
    pub fn of_client(class: &str) -> Self {
        Self { origin: is_notice(class).then_some(Origin::Client), ..Self::default() }
    }
}

fn is_notice(class: &str) -> bool {
    class.starts_with("RC:") && class.ends_with("Ntf")
}

/// A message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Message {
    /// The ULID that the sender's client has chosen. [`MessageId::of_stored`] derives the message id from it.
    pub cid: MessageId,
    /// Kind of the conversation.
    pub kind: Kind,
    /// The sender.
    pub from: UserKey,
    /// The receiving user or group, within the sender's app.
    pub to: Arc<str>,
    /// When a node accepted it.
    pub at: Timestamp,
    /// Class, such as `RC:TxtMsg`. 1 to 64 bytes.
    pub class: Arc<str>,
    /// Content.
    pub content: Content,
    /// Properties.
    pub flags: Flags,
    /// Push notification.
    pub push: Option<Box<Push>>,
    /// If [`Flags::DIRECTED`] is set, only these members of the group and the sender can see the message.
    pub only: Arc<[Arc<str>]>,
    /// Further properties. An optional field of the item.
    #[serde(skip)]
    pub marks: Marks,
}

/// The content of an [interrupted](Message::is_interrupted) message begins with this. No [`Content`] from
/// outside does.
pub const INTERRUPTED: &str = r#"{"interrupted":true,"#;

/// What a content says about mentions.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Mentions {
    /// `type` is 1 for all members, or 2 for those in `userIdList`. Back ends write both as numbers or as
    /// strings.
    mentioned_info: super::json::Plain,
}

impl Content {
    /// Whether it has `mentionedInfo`.
    #[must_use]
    pub fn has_mentions(&self) -> bool {
        #[derive(Deserialize)]
        #[serde(rename_all = "camelCase")]
        struct Probe {
            mentioned_info: Option<IgnoredAny>,
        }
        serde_json::from_slice::<Probe>(self.json()).is_ok_and(|probe| probe.mentioned_info.is_some())
    }

    /// The number of users whom it mentions. [`usize::MAX`] if it mentions all.
    ///
    /// Programs differ in how they parse a content, so this counts whatever one of them could take for a
    /// mention. It can therefore count more than `Message::mentions` finds.
    #[must_use]
    pub fn mention_count(&self) -> usize {
        // Without an escape sequence, the key can be spelled in only one way.
        let may_have = |part: &[u8]| self.json().windows(part.len()).any(|window| window == part);
        if !may_have(b"mentionedInfo") && !may_have(b"\\u") {
            return 0;
        }

        let content = super::json::parse_content(self.text().as_bytes());
        let info = &content["mentionedInfo"];
        let is_some_users = info["type"] == 2 || info["type"] == "2";
        // Any type but 2 counts as a mention of all.
        match info["userIdList"].as_array() {
            _ if info.is_null() => 0,
            Some(ids) if is_some_users => ids.len(),
            None if is_some_users => 0,
            _ => usize::MAX,
        }
    }
}

/// Whether a user can see a message that is directed at `only`.
#[must_use]
pub fn is_directed_at(only: &[Arc<str>], user: &str) -> bool {
    only.iter().any(|id| **id == *user)
}

impl Message {
    /// Whether the content mentions this user, or everybody.
    #[must_use]
    pub fn mentions(&self, user: &str) -> bool {
        if !self.flags.has(Flags::MENTIONED) {
            return false;
        }
        let Ok(Mentions { mentioned_info }) = serde_json::from_slice(self.content.json()) else {
            return false;
        };

        let equals = |value: &Value, text: &str| match value {
            Value::Number(number) => number.to_string() == text,
            value => value == text,
        };
        let info = mentioned_info.0;
        let mentions_all = equals(&info["type"], "1");
        mentions_all || info["userIdList"].as_array().is_some_and(|ids| ids.iter().any(|id| equals(id, user)))
    }

    /// Whether it was streamed, and a node has ended it because its writer had stopped. If the log also has a
    /// complete message with the same id, readers get that one.
    #[must_use]
    pub fn is_interrupted(&self) -> bool {
        self.content.json().starts_with(INTERRUPTED.as_bytes())
    }

    /// Whether this is the final message of a stream. For messages stored by release 0.2, only interrupted
    /// streams are detected.
    #[must_use]
    pub fn is_streamed(&self) -> bool {
        self.marks.streamed || self.is_interrupted()
    }

    /// Whether it is the record of a [call](crate::calls).
    #[must_use]
    pub const fn is_call(&self) -> bool {
        self.marks.call.is_some()
    }

    /// Whether it is a *notice*: clients show it as a line of the system, not as the words of its sender.
    #[must_use]
    pub fn is_notice(&self) -> bool {
        is_notice(&self.class)
    }

    /// Whether chats show it as a message of its sender, which a receiver can read and report.
    ///
    /// Chats hide some of the built-in notices and commands, and show only a part of the others, whatever
    /// flags their sender sets.
    #[must_use]
    pub fn is_chat_message(&self) -> bool {
        self.flags.has(Flags::STORED) && super::class::class_flags(&self.class).counted
    }

    /// Its origin, if that is recorded.
    #[must_use]
    pub const fn origin(&self) -> Option<Origin> {
        if self.flags.has(Flags::FROM_SERVER) { Some(Origin::Server) } else { self.marks.origin }
    }

    /// The title and the text that its sender has chosen for notifications, as far as there are any, with
    /// their names in the server API.
    pub fn push_texts(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let texts = self
            .push
            .iter()
            .flat_map(|push| [("pushTitle", &*push.options.title), ("pushContent", &*push.text)]);
        texts.filter(|(_, text)| !text.is_empty())
    }

    /// The id of its conversation.
    #[must_use]
    pub fn conversation_id(&self) -> ConversationId {
        ConversationId::of(self.kind, self.from.app(), self.from.id(), &self.to)
    }

    /// Its conversation, as `user` names it: a private chat by the other user, system messages by their
    /// sender, and any other by `to`.
    #[must_use]
    pub fn conversation(&self, user: &UserKey) -> Conversation {
        let target = match self.kind {
            Kind::Private if user.id() != self.from.id() => self.from.id().into(),
            Kind::System => self.from.id().into(),
            _ => self.to.clone(),
        };
        Conversation { kind: self.kind, target }
    }

    /// Removes the content, as a recall does.
    pub fn blank(&mut self) {
        self.content = Content::empty();
        self.flags = self.flags.with(Flags::RECALLED, true);
        self.push = None;
        self.marks.streamed = false;
        self.marks.call = None;
    }
}
