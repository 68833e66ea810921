//! Payloads of the vendor's protocol, with the fields that this server uses.
//!
//! Numbers are those of the protobuf encoding, and names those of the JSON encoding. Clients refuse a payload
//! that lacks a `required` field. Times are milliseconds since 1970, and `kind` is the number of a
//! [`Kind`](hongyan_core::model::Kind).

use bytes::Bytes;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// A payload in both encodings.
pub trait Payload: prost::Message + Default + Serialize + DeserializeOwned {}

/// The `order` of a query that asks for the oldest messages or conversations first.
pub const FORWARD: i32 = 1;

macro_rules! payloads {
    ($($(#[$doc:meta])* struct $name:ident { $($fields:tt)* })*) => {
        $(
            $(#[$doc])*
            #[derive(Clone, PartialEq, prost::Message, Serialize, Deserialize)]
            #[serde(default, rename_all = "camelCase")]
            pub struct $name { $($fields)* }

            impl Payload for $name {}
        )*

        /// Decodes bytes as each payload in both encodings, and checks that the results survive a round trip.
        pub fn check_round_trips(bytes: &Bytes) {
            $(super::dialect::check_round_trip::<$name>(bytes);)*
        }
    };
}

payloads! {
    /// Tells a client what to pull.
    struct Notify {
        #[prost(int32, required, tag = "1")] #[serde(rename = "type")] pub what: i32,
        #[prost(int64, required, tag = "2")] pub time: i64,
        #[prost(string, optional, tag = "3")] pub chrm_id: Option<String>,
    }

    /// A message of a client. `session_id` and `option_bits` contain flags, and `user_id` the receivers of a
    /// directed message.
    struct Up {
        #[prost(int32, tag = "1")] pub session_id: i32,
        #[prost(string, tag = "2")] pub classname: String,
        #[prost(string, tag = "3")] pub content: String,
        #[prost(string, tag = "4")] pub push_text: String,
        #[prost(string, tag = "5")] pub app_data: String,
        #[prost(string, repeated, tag = "6")] pub user_id: Vec<String>,
        #[prost(string, tag = "11")] pub extra_content: String,
        #[prost(message, optional, tag = "12")] pub push_ext: Option<PushExtra>,
        #[prost(string, tag = "13")] pub bus_channel: String,
        #[prost(int64, tag = "22")] pub option_bits: i64,
    }

    /// Settings of a push notification.
    struct PushExtra {
        #[prost(string, tag = "1")] pub title: String,
    }

    /// A message for a client. `status`, `ext_status` and `option_bits` contain flags.
    struct Down {
        #[prost(string, required, tag = "1")] pub from_user_id: String,
        #[prost(int32, required, tag = "2")] #[serde(rename = "type")] pub kind: i32,
        #[prost(string, tag = "3")] pub group_id: String,
        #[prost(string, required, tag = "4")] pub classname: String,
        #[prost(string, required, tag = "5")] pub content: String,
        #[prost(int64, required, tag = "6")] pub data_time: i64,
        #[prost(int64, required, tag = "7")] pub status: i64,
        #[prost(string, tag = "9")] pub msg_id: String,
        #[prost(int32, tag = "10")] pub direction: i32,
        #[prost(string, tag = "15")] pub extra_content: String,
        #[prost(string, tag = "16")] pub push_content: String,
        #[prost(int64, tag = "20")] pub ext_status: i64,
        #[prost(string, repeated, tag = "21")] pub to_user_ids: Vec<String>,
        #[prost(int64, tag = "23")] pub option_bits: i64,
    }

    /// Asks for new messages.
    struct Pull {
        #[prost(int64, tag = "1")] pub sync_time: i64,
    }

    /// Asks for messages of a chatroom.
    struct RoomPull {
        #[prost(int64, tag = "1")] pub sync_time: i64,
        #[prost(int32, tag = "2")] pub count: i32,
    }

    /// New messages. For chatrooms, fields 3 and 4 have another meaning and must be absent.
    struct Pulled {
        #[prost(message, repeated, tag = "1")] pub list: Vec<Down>,
        #[prost(int64, required, tag = "2")] pub sync_time: i64,
        #[prost(bool, optional, tag = "3")] pub finished: Option<bool>,
        #[prost(int64, optional, tag = "4")] pub broadcast_sync_time: Option<i64>,
    }

    /// Asks for messages before `time`, or after it if `order` is 1.
    struct HistoryQuery {
        #[prost(string, tag = "1")] pub target_id: String,
        #[prost(int64, tag = "2")] pub time: i64,
        #[prost(int32, tag = "3")] pub count: i32,
        #[prost(int32, tag = "4")] pub order: i32,
        #[prost(string, tag = "5")] pub bus_channel: String,
    }

    /// A page of a history.
    struct History {
        #[prost(message, repeated, tag = "1")] pub list: Vec<Down>,
        #[prost(int64, required, tag = "2")] pub sync_time: i64,
        #[prost(int32, required, tag = "3")] pub has_msg: i32,
    }

    /// A message that a client asks for.
    struct WantedMessage {
        #[prost(string, tag = "2")] #[serde(rename = "msgUID")] pub id: String,
    }

    /// Asks for messages of a conversation by their ids.
    struct MessagesQuery {
        #[prost(string, tag = "1")] pub target_id: String,
        #[prost(int32, tag = "2")] #[serde(rename = "type")] pub kind: i32,
        #[prost(message, repeated, tag = "3")] pub query: Vec<WantedMessage>,
    }

    /// The answer to [`MessagesQuery`].
    struct FoundMessages {
        #[prost(message, repeated, tag = "1")] pub list: Vec<Down>,
        #[prost(string, repeated, tag = "2")] pub not_exist_msg_id: Vec<String>,
    }

    /// Asks for conversations before `start_time`, or after it if `order` is 1.
    struct ListQuery {
        #[prost(int32, tag = "1")] #[serde(rename = "type")] pub kind: i32,
        #[prost(int32, tag = "2")] pub count: i32,
        #[prost(int64, tag = "3")] pub start_time: i64,
        #[prost(int32, tag = "4")] pub order: i32,
        #[prost(int32, repeated, tag = "9")] #[serde(rename = "channelType")] pub kinds: Vec<i32>,
        #[prost(int32, tag = "10")] pub bot_type: i32,
    }

    /// Asks for the next page of the conversations that have one of `kinds` and one of `tags`. An empty list
    /// allows all.
    struct FilterQuery {
        #[prost(int32, repeated, tag = "1")] #[serde(rename = "type")] pub kinds: Vec<i32>,
        #[prost(int32, tag = "2")] pub count: i32,
        #[prost(int32, tag = "3")] pub order: i32,
        #[prost(string, repeated, tag = "4")] pub tags: Vec<String>,
        #[prost(bool, tag = "5")] pub is_tag_top: bool,
        #[prost(string, tag = "6")] pub page_token: String,
    }

    /// A conversation of the list. `user_id` is its target.
    struct Relation {
        #[prost(int32, required, tag = "1")] #[serde(rename = "type")] pub kind: i32,
        #[prost(string, required, tag = "2")] pub user_id: String,
        #[prost(message, optional, tag = "3")] pub msg: Option<Down>,
        #[prost(int64, required, tag = "5")] pub unread_count: i64,
        #[prost(int64, tag = "7")] pub version_time: i64,
    }

    /// A page of the conversation list.
    struct Relations {
        #[prost(message, repeated, tag = "1")] pub info: Vec<Relation>,
        #[prost(bool, required, tag = "2")] pub is_finished: bool,
        #[prost(int64, required, tag = "3")] pub pull_time: i64,
        #[prost(string, tag = "6")] pub page_token: String,
    }

    /// A conversation to be read or removed.
    struct Removal {
        #[prost(string, tag = "1")] pub target_id: String,
        #[prost(int32, tag = "2")] #[serde(rename = "type")] pub kind: i32,
    }

    /// Conversations to be read or removed. `clean_msg` also removes their messages.
    struct Removals {
        #[prost(message, repeated, tag = "1")] pub relation: Vec<Removal>,
        #[prost(bool, tag = "2")] pub clean_msg: bool,
    }

    /// The user has read a conversation up to `msg_time` on another device. `channel_id` is its target.
    struct ReadTime {
        #[prost(int32, required, tag = "1")] #[serde(rename = "type")] pub kind: i32,
        #[prost(int64, required, tag = "2")] pub msg_time: i64,
        #[prost(string, required, tag = "3")] pub channel_id: String,
    }

    /// A receipt of version 4, for all messages up to one.
    struct Receipt {
        #[prost(string, tag = "1")] pub target_id: String,
        #[prost(int32, tag = "2")] #[serde(rename = "type")] pub kind: i32,
        #[prost(string, tag = "5")] pub end_msg_id: String,
    }

    /// Asks who has read a message of a group.
    struct ReadersQuery {
        #[prost(string, tag = "1")] pub msg_id: String,
    }

    /// A member who has read a message.
    struct Reader {
        #[prost(int64, tag = "1")] pub receipt_time: i64,
        #[prost(string, tag = "2")] pub user_id: String,
    }

    /// Who has read a message. `num` members have received it.
    struct ReaderList {
        #[prost(int32, required, tag = "1")] pub num: i32,
        #[prost(message, repeated, tag = "2")] pub list: Vec<Reader>,
        #[prost(int32, required, tag = "3")] pub read_cnt: i32,
    }

    /// Asks how many members have read messages of a group.
    struct ReadCountsQuery {
        #[prost(string, repeated, tag = "4")] pub msg_id: Vec<String>,
    }

    /// `cnt` of `tmn` members have read a message.
    struct ReadCount {
        #[prost(string, tag = "1")] pub msg_id: String,
        #[prost(int32, required, tag = "2")] pub cnt: i32,
        #[prost(int32, required, tag = "3")] pub tmn: i32,
    }

    /// The answer to [`ReadCountsQuery`].
    struct ReadCounts {
        #[prost(message, repeated, tag = "1")] pub result: Vec<ReadCount>,
    }

    /// A message to be deleted.
    struct Deleted {
        #[prost(string, tag = "1")] pub msg_id: String,
    }

    /// Deletes messages for the user.
    struct Deletion {
        #[prost(int32, tag = "1")] #[serde(rename = "type")] pub kind: i32,
        #[prost(string, tag = "2")] pub conversation_id: String,
        #[prost(message, repeated, tag = "3")] pub msgs: Vec<Deleted>,
    }

    /// Deletes the messages up to `data_time` for the user.
    struct Clearing {
        #[prost(string, tag = "1")] pub target_id: String,
        #[prost(int64, tag = "2")] pub data_time: i64,
        #[prost(int32, tag = "3")] pub conversation_type: i32,
    }

    /// Deletes messages for the user in several conversations, each up to its own time.
    struct Clearings {
        #[prost(message, repeated, tag = "1")] pub input: Vec<Clearing>,
    }

    /// Allows uploads until `deadline`, in seconds since 1970.
    struct UploadToken {
        #[prost(int64, required, tag = "1")] pub deadline: i64,
        #[prost(string, required, tag = "2")] pub token: String,
    }

    /// Asks for the link of an uploaded file.
    struct FileQuery {
        #[prost(string, tag = "2")] pub key: String,
        #[prost(string, tag = "3")] pub file_name: String,
    }

    struct FileLink {
        #[prost(string, required, tag = "1")] pub download_url: String,
    }

    /// Asks for the settings of conversations. `time` is that of the newest one that the client has.
    struct StatesQuery {
        #[prost(int64, tag = "1")] pub time: i64,
    }

    /// A setting of a conversation.
    struct StateItem {
        #[prost(int32, required, tag = "1")] pub session_state_type: i32,
        #[prost(string, required, tag = "2")] pub value: String,
        #[prost(message, repeated, tag = "3")] pub tags: Vec<TagItem>,
    }

    /// The settings of a conversation. `channel_id` is its target. Without one, they apply to its kind.
    struct State {
        #[prost(int32, required, tag = "1")] #[serde(rename = "type")] pub kind: i32,
        #[prost(string, required, tag = "2")] pub channel_id: String,
        #[prost(int64, tag = "3")] pub time: i64,
        #[prost(message, repeated, tag = "4")] pub state_item: Vec<StateItem>,
    }

    /// Settings of conversations, in both directions.
    struct States {
        #[prost(int64, required, tag = "1")] pub version: i64,
        #[prost(message, repeated, tag = "2")] pub state: Vec<State>,
    }

    /// Sets the notification level of a kind of conversations.
    struct KindLevel {
        #[prost(int32, tag = "1")] #[serde(rename = "type")] pub kind: i32,
        #[prost(int32, tag = "3")] pub unpush_level: i32,
    }

    /// A tag. For a conversation, `is_top` tells whether it is pinned within the tag.
    struct TagItem {
        #[prost(string, required, tag = "1")] pub tag_id: String,
        #[prost(string, tag = "2")] pub name: String,
        #[prost(int64, tag = "3")] pub created_time: i64,
        #[prost(bool, optional, tag = "4")] pub is_top: Option<bool>,
    }

    /// Tags to be created, renamed or deleted.
    struct TagChanges {
        #[prost(message, repeated, tag = "2")] pub tags: Vec<TagItem>,
    }

    /// The time of a user's settings: in a notice, a pull, and the answer to a change.
    struct Version {
        #[prost(int64, required, tag = "1")] pub version: i64,
        #[prost(bool, required, tag = "2")] pub reserve: bool,
    }

    /// A setting of a user. Clients need all fields, but only `key` and `tags` have a meaning here.
    struct UserSetting {
        #[prost(string, required, tag = "1")] pub target_id: String,
        #[prost(int32, required, tag = "2")] #[serde(rename = "type")] pub kind: i32,
        #[prost(string, required, tag = "4")] pub key: String,
        #[prost(string, required, tag = "5")] pub value: String,
        #[prost(int64, required, tag = "6")] pub version: i64,
        #[prost(int32, required, tag = "7")] pub status: i32,
        #[prost(message, repeated, tag = "8")] pub tags: Vec<TagItem>,
    }

    /// The settings of a user that have changed.
    struct UserSettings {
        #[prost(message, repeated, tag = "1")] pub items: Vec<UserSetting>,
        #[prost(int64, required, tag = "2")] pub version: i64,
    }

    /// Sets quiet hours.
    struct NewPeriod {
        #[prost(string, tag = "1")] pub start_time: String,
        #[prost(int32, tag = "2")] pub span_minutes: i32,
        #[prost(int32, tag = "3")] pub level: i32,
        #[prost(string, tag = "4")] pub timezone: String,
    }

    /// A user's quiet hours. `is_unpush` is 0 if there are none.
    struct Period {
        #[prost(int32, required, tag = "1")] pub is_unpush: i32,
        #[prost(string, tag = "2")] pub start_time: String,
        #[prost(int32, tag = "3")] pub span_minutes: i32,
        #[prost(int32, tag = "4")] pub level: i32,
        #[prost(string, tag = "5")] pub timezone: String,
    }

    /// The result of a request about a chatroom.
    struct RoomResult {
        #[prost(int32, required, tag = "1")] pub nothing: i32,
        #[prost(int32, tag = "5")] pub member_count: i32,
        /// Bit 0: the room is muted. Bit 1: the user is muted in all rooms. Bit 2: in this one.
        #[prost(int32, tag = "6")] pub mutes: i32,
        /// 1: the user may write although the room is muted.
        #[prost(int32, tag = "7")] pub exempt: i32,
    }

    /// Asks for members of a chatroom. With `order` 2, those who joined last come first.
    struct MembersQuery {
        #[prost(int32, tag = "1")] pub count: i32,
        #[prost(int32, tag = "2")] pub order: i32,
    }

    /// A member of a chatroom.
    struct Member {
        #[prost(int64, required, tag = "1")] pub time: i64,
        #[prost(string, required, tag = "2")] pub id: String,
    }

    /// Members of a chatroom.
    struct Members {
        #[prost(int32, required, tag = "1")] pub user_total_nums: i32,
        #[prost(message, repeated, tag = "2")] pub user_infos: Vec<Member>,
    }

    /// An attribute of a chatroom. `status` contains flags.
    struct Entry {
        #[prost(string, required, tag = "1")] pub key: String,
        #[prost(string, required, tag = "2")] pub value: String,
        #[prost(int32, tag = "3")] pub status: i32,
        #[prost(int64, tag = "4")] pub timestamp: i64,
        #[prost(string, tag = "5")] pub uid: String,
        #[prost(int64, tag = "6")] pub version: i64,
    }

    /// Sets or removes an attribute.
    struct EntryChange {
        #[prost(message, optional, tag = "1")] pub entry: Option<Entry>,
        #[prost(message, optional, tag = "3")] pub notification: Option<Up>,
    }

    /// Sets or removes several attributes.
    struct EntryChanges {
        #[prost(message, repeated, tag = "1")] pub entry: Vec<Entry>,
        #[prost(message, optional, tag = "3")] pub notification: Option<Up>,
    }

    /// An attribute that was not changed.
    struct KeyError {
        #[prost(string, tag = "1")] pub key: String,
        #[prost(int32, tag = "2")] pub error_code: i32,
    }

    /// An attribute that was changed.
    struct KeyVersion {
        #[prost(int64, tag = "1")] pub version: i64,
        #[prost(string, tag = "2")] pub key: String,
    }

    /// The result of [`EntryChanges`].
    struct EntriesChanged {
        #[prost(message, repeated, tag = "1")] pub error_keys: Vec<KeyError>,
        #[prost(message, repeated, tag = "2")] pub keys_version: Vec<KeyVersion>,
    }

    /// Asks for attributes: all of them if `timestamp` is 0.
    struct EntriesQuery {
        #[prost(int64, tag = "1")] pub timestamp: i64,
    }

    /// All attributes of a chatroom, or those that have changed.
    struct Entries {
        #[prost(message, repeated, tag = "1")] pub entries: Vec<Entry>,
        #[prost(bool, required, tag = "2")] pub b_full_update: bool,
        #[prost(int64, required, tag = "3")] pub sync_time: i64,
    }
}
