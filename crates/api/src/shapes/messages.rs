//! Messages.

use hongyan_api_framework::shape::shapes;

shapes! {
    /// What identifies a message that was sent.
    pub(crate) SentMessage {
        "messageUID": String,
        /// In milliseconds since 1970.
        "sentTime": i64,
    }

    /// A message that was sent to a user.
    pub(crate) SentToUser { ..SentMessage, "userId": String }

    /// A message that was sent to a group or discussion.
    pub(crate) SentToGroup { ..SentMessage, "groupId": String }

    /// A message that was sent to a chatroom. `groupId` is the same as `chatroomId`.
    pub(crate) SentToChatroom { ..SentToGroup, "chatroomId": String }

    /// A message that was sent to all users.
    pub(crate) SentToAll {
        ..SentMessage,
        /// The same as `messageUID`.
        "id": String,
    }

    /// A message in a history.
    pub(crate) StoredMessage {
        "targetId": String,
        "fromUserId": String,
        "messageUID": String,
        /// In milliseconds since 1970.
        "msgTime": i64,
        "objectName": String,
        /// Usually a JSON object as a text.
        "content": String,
        /// Only for Markdown: the text without its marks.
        "plainText": Option<String>,
        /// Whether it has an expansion.
        "expansion": bool,
        /// The expansion: a JSON object as a text. Empty if there is none.
        "extraContent": String,
    }

    /// A page of a history.
    pub(crate) PageOfMessages {
        "data": Vec<StoredMessage>,
        /// Only if the page has ended early. Repeat the call with it to get the rest.
        "pageToken": Option<String>,
    }

    /// What a key in the expansion of a message has.
    pub(crate) ExpansionValue {
        /// The value.
        "v": String,
        /// When it was set, in milliseconds since 1970.
        "ts": i64,
    }
}
