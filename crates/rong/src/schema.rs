//! Payloads of the vendor's protocol, with the fields that this server uses.
//!
//! Numbers are those of the protobuf encoding, and names those of the JSON encoding. Clients refuse a payload that lacks a `required`
//! field. Times are milliseconds since 1970, and `kind` is the number of a [`Kind`](hongyan_core::model::Kind).

use bytes::Bytes;
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// A payload in both encodings.
pub trait Payload: prost::Message + Default + Serialize + DeserializeOwned {}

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

    /// A message of a client. `session_id` contains flags, and `user_id` the receivers of a directed message.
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
    }

    /// Settings of a push notification.
    struct PushExtra {
        #[prost(string, tag = "1")] pub title: String,
    }

    /// A message for a client. `status` and `ext_status` contain flags.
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

    /// Asks for conversations before `start_time`, or after it if `order` is 1.
    struct ListQuery {
        #[prost(int32, tag = "1")] #[serde(rename = "type")] pub kind: i32,
        #[prost(int32, tag = "2")] pub count: i32,
        #[prost(int64, tag = "3")] pub start_time: i64,
        #[prost(int32, tag = "4")] pub order: i32,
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
    }

    /// A conversation to be removed.
    struct Removal {
        #[prost(string, tag = "1")] pub target_id: String,
        #[prost(int32, tag = "2")] #[serde(rename = "type")] pub kind: i32,
    }

    /// Conversations to be removed, with their messages if `clean_msg` is set.
    struct Removals {
        #[prost(message, repeated, tag = "1")] pub relation: Vec<Removal>,
        #[prost(bool, tag = "2")] pub clean_msg: bool,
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

    /// The same for several conversations.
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

    /// The link of a file.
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
    }

    /// The settings of a conversation. `channel_id` is its target.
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

    /// The result of a request about a chatroom.
    struct RoomResult {
        #[prost(int32, required, tag = "1")] pub nothing: i32,
        #[prost(int32, tag = "5")] pub member_count: i32,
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
