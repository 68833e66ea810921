//! Converts what a user receives into the vendor's messages.
//!
//! The vendor's protocol has only messages, so recalls, read marks and gaps become *commands*: messages of
//! special classes that the SDK acts on. The time of a message is that of its id, because histories are
//! sorted by it.
//!
//! [`Down`] is the vendor's form of a message for a client. A *gap* stands for messages that a client has
//! missed.

use super::{dialect::Dialect, harmful, schema::Down};
use hongyan_core::{
    log::{Amend, Amendment, Body, Item, ReadMark, RecallMarks},
    model::{Content, Conversation, Flags, Kind, Message, MessageId, UserKey},
    read::Gap,
};
use serde_json::{Map, Value, json};
use std::sync::Arc;

/// The class of a recall.
pub const RECALL: &str = "RC:RcCmd";
/// The class of a receipt in a private conversation.
pub const RECEIPT: &str = "RC:ReadNtf";
/// The class of a receipt in a group.
pub const GROUP_RECEIPT: &str = "RC:RRRspMsg";
/// The class of a receipt of version 4.
pub const READ_STATE: &str = "RC:RSMsg";
/// The class that tells a user's other devices what was read.
pub const READ_ELSEWHERE: &str = "RC:SRSMsg";
/// The class that changes the expansion of a message.
pub const EXPANSION: &str = "RC:MsgExMsg";
/// The classes that RongCloud's SDKs obey, because there only the server sends them. They upload logs and the
/// token, remove a message, change an expansion, show a message as read, or report changes of a chatroom.
const COMMANDS: [&str; 12] = [
    "RC:LogCmdMsg",
    "RC:CCConfigChangeRequestMsg",
    RECALL,
    EXPANSION,
    READ_STATE,
    "RC:InterceptMsg",
    "RC:ChrmBlockMsg",
    "RC:ChrmBanMsg",
    "RC:ChrmSyncMsg",
    "RC:ChrmMemChange",
    "RC:ChrmJoinNtf",
    "RC:ChrmQuitNtf",
];

/// A page of new messages ends with the one that makes it exceed this size, in bytes. Such a page takes 8 s
/// at 64 kbit/s.
pub const PAGE_BYTES: usize = 64 << 10;

// Values of `Down::direction`.
pub const OWN: i32 = 1;
pub const RECEIVED: i32 = 2;

// Flags of `Down::status` and `Down::ext_status`.
const RETRIEVED: i64 = 2;
const STORED: i64 = 16;
const COUNTED: i64 = 32;
const MENTIONED: i64 = 64;
const SILENT: i64 = 512;
const EXPANDABLE: i64 = 1_024;
const STATUS_MESSAGE: i64 = 64;
/// The flag of `Up::option_bits` and `Down::option_bits` for `disableUpdateLastMessage`.
pub const KEEPS_LAST: i64 = 1;

/// Something that waits until the client pulls it.
#[derive(Clone, Debug)]
pub enum Delivery {
    Item(Arc<Item>),
    Status(Arc<Message>),
    Gap(Box<Gap>),
    /// A command that the adapter has made.
    Command(Box<Down>),
}

impl Delivery {
    /// Its size in bytes, approximately.
    pub fn size(&self) -> usize {
        // 100 bytes stand for the fields beside the content.
        100 + match self {
            Self::Item(item) => item.weight(),
            Self::Status(message) => message.content.json().len(),
            Self::Gap(_) => 0,
            Self::Command(down) => down.content.len(),
        }
    }

    /// Adds what `user` gets for it to `list`.
    pub fn add_to(&self, user: &UserKey, list: &mut Vec<Down>) {
        match self {
            Self::Item(item) => match item.amendment() {
                Some(amendment) => list.extend(of_amendment(user, amendment, item.id.number)),
                None => list.extend(of_item(user, item)),
            },
            Self::Status(message) => list.push(of_status(user, message)),
            Self::Gap(gap) => list.push(of_gap(gap)),
            Self::Command(down) => list.push(Down::clone(down)),
        }
    }
}

/// Whether the vendor's clients know this kind of conversation.
pub const fn is_known(kind: Kind) -> bool {
    matches!(kind, Kind::Private | Kind::Group | Kind::Chatroom | Kind::System)
}

/// The kinds that are in the conversation list of the vendor's clients.
pub const LISTED: [Kind; 3] = [Kind::Private, Kind::Group, Kind::System];

/// The time of a message, in milliseconds since 1970.
pub const fn time(id: MessageId) -> i64 {
    id.time().millis() as i64
}

/// The id of the command that recalls this message. Like the next two, it flips low bits of the message's id,
/// so it has the same time and is the same on every node.
pub const fn recall_id(id: MessageId) -> MessageId {
    MessageId(id.0 ^ 1)
}

/// The id of the receipt for this message.
pub const fn receipt_id(id: MessageId) -> MessageId {
    MessageId(id.0 ^ 2)
}

/// The id of the command for a gap that begins with this message.
const fn gap_id(id: MessageId) -> MessageId {
    MessageId(id.0 ^ 3)
}

/// An item as `user` sees it. `None` if it has no such form.
pub fn of_item(user: &UserKey, item: &Item) -> Option<Down> {
    Some(match &item.body {
        Body::Message(message) => {
            let mut down = of_message(user, message, item.concerned().message);
            if let Some(amended) = item.amended().filter(|amended| !amended.expansion.is_empty()) {
                let values = amended
                    .expansion
                    .iter()
                    .map(|(key, (value, _))| (key.to_string(), json!({ "v": value })));
                down.extra_content = Value::Object(values.collect()).to_string();
            }
            down
        }
        Body::Recall(recall) => {
            let mut down = addressed(user, recall.kind, recall.from.id(), &recall.to);
            make_recall(&mut down, recall.id, &recall.extra, recall.marks);
            Down { msg_id: recall_id(recall.id).to_string(), data_time: recall.at.millis() as i64, ..down }
        }
        Body::Read(mark) => of_read_mark(user, mark, item.id.number),
        _ => return None,
    })
}

/// An item of a history or of the conversation list, as `user` sees it.
pub fn of_stored(user: &UserKey, item: &Item, dialect: Dialect) -> Option<Down> {
    let mut down = of_item(user, item)?;
    // The vendor's IMKit shows whether an own private message was read only if the SDK does not call that
    // message unread. `RETRIEVED` prevents that.
    if dialect.starts_as_unread() && down.direction == OWN && down.group_id.is_empty() {
        down.status |= RETRIEVED;
    }
    Some(down)
}

/// A message without class and content. In a private conversation, clients take `from_user_id` for the other
/// user.
fn addressed(user: &UserKey, kind: Kind, from: &str, to: &str) -> Down {
    let is_own = from == user.id() && kind != Kind::System;
    Down {
        from_user_id: if is_own && kind == Kind::Private { to } else { from }.to_owned(),
        kind: kind.number().into(),
        group_id: if kind.is_between_two() { "" } else { to }.to_owned(),
        direction: if is_own { OWN } else { RECEIVED },
        ..Down::default()
    }
}

/// A status message as `user` sees it.
pub fn of_status(user: &UserKey, message: &Message) -> Down {
    of_message(user, message, MessageId::of(&message.from, message.cid))
}

fn of_message(user: &UserKey, message: &Message, id: MessageId) -> Down {
    let keeps_last = message.marks.keeps_last;
    let mut down = Down {
        msg_id: id.to_string(),
        data_time: time(id),
        option_bits: if keeps_last { KEEPS_LAST } else { 0 },
        ..addressed(user, message.kind, message.from.id(), &message.to)
    };
    if message.flags.has(Flags::RECALLED) {
        make_recall(&mut down, id, "", RecallMarks { keeps_last, ..message.marks.recall.into() });
        return down;
    }

    let content = text(&message.content);
    let is_forged = !message.flags.has(Flags::FROM_SERVER) && COMMANDS.contains(&&*message.class);
    if is_forged || harmful::is_harmful(&message.class, &content) {
        // The message is replaced by a harmless command instead of being dropped, because clients page
        // through a history by the times of its messages.
        let content = json!({ "name": "hongyan:withheld", "data": message.class }).to_string();
        return Down { classname: "RC:CmdMsg".into(), content, ..down };
    }

    Down {
        classname: message.class.to_string(),
        status: status_flags(message, &content),
        content,
        ext_status: if message.flags.has(Flags::STATUS) { STATUS_MESSAGE } else { 0 },
        push_content: message.push.as_ref().map_or_default(|push| push.text.clone()),
        to_user_ids: message.only.iter().map(ToString::to_string).collect(),
        ..down
    }
}

/// The value of `Down::status`. `content` is the text that the client gets.
fn status_flags(message: &Message, content: &str) -> i64 {
    let mut status = 0;
    if message.flags.has(Flags::STORED) {
        status |= STORED;
        if matches!(message.kind, Kind::Private | Kind::Group) {
            status |= EXPANDABLE;
        }
    }
    if message.flags.has(Flags::COUNTED) {
        status |= COUNTED;
    }
    // In a group, clients expect the content to have the mention.
    if message.flags.has(Flags::MENTIONED) && (message.kind != Kind::Group || harmful::has_mention(content)) {
        status |= MENTIONED;
    }
    if message.push.as_ref().is_some_and(|push| push.options.disabled) {
        status |= SILENT;
    }
    status
}

/// A content as clients parse it. Plain text stays a JSON string: the text `null` would make them drop the
/// whole page.
fn text(content: &Content) -> String {
    let json = content.json();
    // An object that is stored as a string, for example because it has half of a surrogate pair.
    if json.starts_with(b"\"{") { content.text() } else { String::from_utf8_lossy(json).into_owned() }
}

/// Turns an addressed message into the recall of the message `id`.
fn make_recall(down: &mut Down, id: MessageId, extra: &str, marks: RecallMarks) {
    let target = if down.group_id.is_empty() { &down.from_user_id } else { &down.group_id };
    let content = json!({
        "conversationType": down.kind, "targetId": target, "messageUId": id.to_string(), "sentTime": time(id),
        "extra": extra, "isAdmin": marks.admin, "isDelete": marks.delete,
    });

    down.classname = RECALL.into();
    down.content = content.to_string();
    down.status = STORED;
    down.option_bits = if marks.keeps_last { KEEPS_LAST } else { 0 };
}

/// The commands for a change of an expansion. Some clients read either the keys that are set or those that
/// are removed, so each kind gets its own command. `number` is that of the item, and makes the commands' ids
/// unique.
fn of_amendment(user: &UserKey, amendment: &Amendment, number: u64) -> Vec<Down> {
    let Amendment { by, conversation, id, at, change: Amend::Expansion(keys), .. } = amendment else {
        return Vec::new();
    };
    let put: Map<_, _> = keys
        .iter()
        .filter_map(|(key, value)| Some((key.to_string(), Value::from(value.as_deref()?))))
        .collect();
    let del: Vec<_> = keys.iter().filter(|(_, value)| value.is_none()).map(|(key, _)| key).collect();

    let mid = id.to_string();
    let contents = [
        (!put.is_empty()).then(|| json!({ "mid": mid, "put": put })),
        (!del.is_empty()).then(|| json!({ "mid": mid, "del": del })),
    ];
    let command = |(content, part): (Value, u128)| Down {
        classname: EXPANSION.into(),
        content: content.to_string(),
        data_time: at.millis() as i64,
        msg_id: MessageId((part << 64) | u128::from(number)).with_time(*at).to_string(),
        ..addressed(user, conversation.kind, by.id(), &conversation.target)
    };
    contents.into_iter().flatten().zip(0..).map(command).collect()
}

/// The receipt with which the user `reader` tells `user` that `newest` and the messages before it were read.
pub fn receipt(user: &UserKey, reader: &str, newest: MessageId, at: i64) -> Down {
    let content = json!({ "messageUId": newest.to_string(), "lastMessageSendTime": time(newest), "type": 1 });
    Down {
        classname: RECEIPT.into(),
        content: content.to_string(),
        data_time: at,
        msg_id: receipt_id(newest).to_string(),
        ..addressed(user, Kind::Private, reader, user.id())
    }
}

/// The read mark of another user becomes a receipt. The user's own read mark tells this device what was read
/// on another one.
fn of_read_mark(user: &UserKey, mark: &ReadMark, number: u64) -> Down {
    let at = mark.at.millis() as i64;
    if mark.user != *user
        && let Some(newest) = mark.newest
    {
        return receipt(user, mark.user.id(), newest, at);
    }

    let Conversation { kind, target } = &mark.conversation;
    let mut down = addressed(user, *kind, mark.user.id(), target);
    if *kind == Kind::System {
        down.from_user_id = target.to_string();
        down.direction = OWN;
    }
    Down {
        classname: READ_ELSEWHERE.into(),
        content: json!({ "lastMessageSendTime": mark.newest.map_or(at, time) }).to_string(),
        data_time: at,
        msg_id: MessageId(number.into()).with_time(mark.at).to_string(),
        ..down
    }
}

/// A message of the server in a conversation, without class and content.
pub fn from_server(conversation: &Conversation) -> Down {
    Down {
        from_user_id: "__system__".into(),
        kind: conversation.kind.number().into(),
        group_id: conversation.target.to_string(),
        direction: RECEIVED,
        ..Down::default()
    }
}

/// A command that tells the application to read the history.
fn of_gap(Gap { conversation, missed, since }: &Gap) -> Down {
    let data = json!({ "missed": missed, "since": time(*since) });
    Down {
        classname: "RC:CmdMsg".into(),
        content: json!({ "name": "hongyan:gap", "data": data.to_string() }).to_string(),
        data_time: time(*since),
        msg_id: gap_id(*since).to_string(),
        ..from_server(conversation)
    }
}
