//! What the command sends to the node, and its answer. Both are encoded with postcard.

use hongyan_core::{
    log::Vector,
    model::{Kind, Timestamp},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The route on the admin address. The number changes with the encoding.
pub const PATH: &str = "/migrate/2";
/// Largest encoded batch, in bytes.
pub const MAX_BYTES: usize = 16 << 20;

/// What applies to all batches of an import.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Settings {
    /// The key of the app.
    pub app: String,
    /// Whether the node only tells what it would do.
    pub dry_run: bool,
    /// Which linked files are copied.
    pub copying: Copying,
}

/// Which linked files are copied.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Copying {
    /// Their hosts, in lower case: `name`, `name:port` or `*.domain`. Empty: none are copied.
    pub hosts: Vec<String>,
    /// Those of them that are exempt from the address guard.
    pub private_hosts: Vec<String>,
    /// The public address of the node, for the new links.
    pub base: String,
}

/// The rows of a batch.
#[derive(Debug, Serialize, Deserialize)]
pub enum Rows {
    /// Users and their tokens.
    Users(Vec<User>),
    /// Members of groups.
    Members(Vec<Member>),
    /// Messages and recalls.
    Messages(Vec<Sent>),
    /// Profiles of users.
    Profiles(Vec<Profile>),
    /// Friendships.
    Friends(Vec<Friend>),
    /// Owners and settings of groups.
    Owners(Vec<Owner>),
}

/// A row of any kind.
pub trait Row: Sized + Send {
    /// What the report calls several of them.
    const NAME: &'static str;
    /// The rows of a batch.
    fn batch(rows: Vec<Self>) -> Rows;
    /// The length of its texts, in bytes.
    fn size(&self) -> usize;
}

/// A user. An empty text stands for a missing value.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct User {
    /// The id.
    pub id: String,
    /// The name.
    pub name: String,
    /// The address of the picture.
    pub portrait: String,
    /// A token of the other service.
    pub token: String,
}

impl std::fmt::Debug for User {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("User").field("id", &self.id).field("name", &self.name).finish_non_exhaustive()
    }
}

impl Row for User {
    const NAME: &'static str = "users";

    fn batch(rows: Vec<Self>) -> Rows {
        Rows::Users(rows)
    }

    fn size(&self) -> usize {
        self.id.len() + self.name.len() + self.portrait.len() + self.token.len()
    }
}

/// A member of a group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    /// The id of the group.
    pub group: String,
    /// The id of the user.
    pub user: String,
    /// The name of the group. Can be empty.
    pub name: String,
    /// When the user joined. `None`: before all messages.
    pub joined: Option<Timestamp>,
    /// The user's name in a hosted group. Can be empty.
    pub nickname: String,
}

impl Row for Member {
    const NAME: &'static str = "members";

    fn batch(rows: Vec<Self>) -> Rows {
        Rows::Members(rows)
    }

    fn size(&self) -> usize {
        self.group.len() + self.user.len() + self.name.len() + self.nickname.len()
    }
}

/// The profile of a user. JSON texts are those of the server API, and can be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Profile {
    /// The id of the user.
    pub user: String,
    /// `userProfile`.
    pub profile: String,
    /// `userExtProfile`.
    pub attributes: String,
}

impl Row for Profile {
    const NAME: &'static str = "profiles";

    fn batch(rows: Vec<Self>) -> Rows {
        Rows::Profiles(rows)
    }

    fn size(&self) -> usize {
        [&self.user, &self.profile, &self.attributes].into_iter().map(String::len).sum()
    }
}

/// A friendship, with what one of the two users has attached to it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Friend {
    /// The id of that user.
    pub user: String,
    /// The id of the friend.
    pub other: String,
    /// The user's own name for the friend. Can be empty.
    pub remark: String,
    /// `friendExtProfile`. Can be empty.
    pub attributes: String,
    /// When it began.
    pub since: Option<Timestamp>,
}

impl Row for Friend {
    const NAME: &'static str = "friends";

    fn batch(rows: Vec<Self>) -> Rows {
        Rows::Friends(rows)
    }

    fn size(&self) -> usize {
        [&self.user, &self.other, &self.remark, &self.attributes].into_iter().map(String::len).sum()
    }
}

/// What makes a group hosted. JSON texts are those of the server API, and can be empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Owner {
    /// The id of the group.
    pub group: String,
    /// The id of its owner.
    pub owner: String,
    /// The ids of its managers.
    pub managers: Vec<String>,
    /// `groupProfile`.
    pub profile: String,
    /// `groupExtProfile`.
    pub attributes: String,
    /// `permissions`.
    pub permissions: String,
    /// When it was created.
    pub created: Option<Timestamp>,
}

impl Row for Owner {
    const NAME: &'static str = "owners";

    fn batch(rows: Vec<Self>) -> Rows {
        Rows::Owners(rows)
    }

    fn size(&self) -> usize {
        [&self.group, &self.owner, &self.profile, &self.attributes, &self.permissions]
            .into_iter()
            .chain(&self.managers)
            .map(String::len)
            .sum()
    }
}

/// A message or a recall that was sent through the other service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sent {
    /// Its id there.
    pub id: String,
    /// The kind of its conversation.
    pub kind: Kind,
    /// The sender.
    pub from: String,
    /// The receiving user, group or chatroom.
    pub to: String,
    /// The only members who got it. Empty: all.
    pub only: Vec<String>,
    /// When it was sent.
    pub at: Timestamp,
    /// Its rank among the messages of its conversation and millisecond. It is part of its id, so all inputs should agree on it.
    pub rank: u16,
    /// Its class.
    pub class: String,
    /// Its content.
    pub content: String,
    /// Whether the back end has sent it.
    pub is_from_server: bool,
}

impl Row for Sent {
    const NAME: &'static str = "messages";

    fn batch(rows: Vec<Self>) -> Rows {
        Rows::Messages(rows)
    }

    fn size(&self) -> usize {
        let texts = [&self.id, &self.from, &self.to, &self.class, &self.content];
        texts.into_iter().chain(&self.only).map(|text| text.len() + 1).sum()
    }
}

/// What has become of a row.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// It was written.
    Imported,
    /// It was written, but a linked file cannot be copied, for this reason.
    WithoutFile(String),
    /// The node has it already.
    Present,
    /// It must not be imported.
    LeftOut(Reason),
    /// It is invalid, or cannot be imported at the moment.
    Failed(String),
}

impl From<String> for Outcome {
    fn from(why: String) -> Self {
        Self::Failed(why)
    }
}

/// Why a valid row is not imported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, thiserror::Error)]
pub enum Reason {
    /// The user was erased.
    #[error("of erased users")]
    Erased,
    /// The member has left the group.
    #[error("who have left the group")]
    Left,
    /// The group was dismissed.
    #[error("of dismissed groups")]
    Dismissed,
    /// Retention would delete the message.
    #[error("older than retention.messages")]
    Expired,
    /// The other service has not delivered the message.
    #[error("not delivered")]
    Undelivered,
    /// Messages of its class are not in histories.
    #[error("commands, receipts and other classes that no history shows")]
    NotStored,
    /// The operator has excluded its class.
    #[error("of the classes in --skip-class")]
    SkippedClass,
    /// The log does not name its receivers.
    #[error("broadcasts, whose receivers are not known")]
    Broadcast,
    /// Its conversation cannot be imported.
    #[error("of discussions, ultra groups, channels and other kinds of conversations")]
    OtherKind,
    /// Its sender has asked that it be deleted once it is read.
    #[error("to be burnt after reading")]
    Burnt,
    /// One of the users has ended the friendship.
    #[error("whose friendship has ended")]
    Unfriended,
}

/// The answer to a batch.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Answer {
    /// One for each row.
    pub outcomes: Vec<Outcome>,
    /// Number of files that were copied.
    pub files: u64,
    /// The number of links that were not copied because their host is not listed, by host.
    pub other_hosts: BTreeMap<String, u64>,
    /// What the node has stored afterwards. If a later answer covers less, the node has lost data.
    pub stored: Vector,
}
