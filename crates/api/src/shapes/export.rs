//! The export of a user's data.

use hongyan_api_framework::{
    conversations::ConversationKey,
    shape::{Any, Map, Nullable, shapes},
};

shapes! {
    /// An item of an export. Its `type` decides which other members it has.
    pub(crate) ExportedItem {
        /// `account`, `file`, `message`, `recall`, `edit`, `reaction` or `expansion`.
        "type": String,
        /// The user of the account, or the author of a recall, edit, reaction or expansion.
        "userId": Option<String>,
        /// The name of the user or of the file.
        "name": Option<String>,
        /// In milliseconds since 1970.
        "time": Option<i64>,
        ..OfAccount,
        ..OfFile,
        ..OfMessage,
    }

    /// The members that only an account has.
    OfAccount {
        "portraitUri": Option<String>,
        "registered": Option<Nullable<i64>>,
        "groups": Option<Vec<ExportedGroup>>,
        "groupTexts": Option<Vec<ExportedGroupText>>,
        "chatroomAttributes": Option<Vec<ExportedAttribute>>,
        "blocked": Option<Vec<String>>,
        "reports": Option<Vec<ReportedMessage>>,
        "reportedUsers": Option<Vec<ReportedUser>>,
        "markedUnread": Option<Vec<ConversationKey>>,
        "pinned": Option<Vec<ConversationKey>>,
        "doNotDisturb": Option<Vec<ConversationKey>>,
        /// The user's other records, by their kind.
        "settings": Option<Map<Any>>,
    }

    /// The members that only a file has.
    OfFile { "size": Option<i64>, "mediaType": Option<String>, "url": Option<String> }

    /// The members that only a message or its change has.
    OfMessage {
        "messageUID": Option<String>,
        "conversationType": Option<i64>,
        "fromUserId": Option<String>,
        "targetId": Option<String>,
        "toUserIds": Option<Vec<String>>,
        "objectName": Option<String>,
        "content": Option<Any>,
        "pushTitle": Option<String>,
        "pushContent": Option<String>,
        "pushData": Option<String>,
        /// The explanation of a recall.
        "extra": Option<String>,
    }

    /// A group or discussion of which the user is a member.
    ExportedGroup { ..ConversationKey, "name": String, "remark": Option<Nullable<String>>, "role": Option<String> }

    /// A text of a hosted group that the user has written, such as its announcement.
    ExportedGroupText { "groupId": String, "name": String, "text": String, "time": i64 }

    /// An attribute of a chatroom that the user has set.
    ExportedAttribute { "chatroomId": String, "key": String, "value": Nullable<String>, "time": i64 }

    /// A message that the user has reported.
    ReportedMessage { "messageUID": String, "reason": String, "time": i64 }

    /// A person whom the user has reported.
    ReportedUser { "userId": String, "reason": String, "time": i64 }
}
