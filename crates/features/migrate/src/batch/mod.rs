//! What the command `hongyan migrate` sends to the node, and the node's answer. Both are encoded with
//! postcard.
//!
//! The command imports the data of another chat service from tables and logs, in *batches* of rows. Each row
//! gets an [`Outcome`].

mod rows;

pub use rows::{Field, Friend, Member, Owner, Profile, Row, Rows, Sent, User};

use hongyan_core::log::Vector;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, fmt};

/// The route on the admin address. The number changes with the encoding.
pub const PATH: &str = "/migrate/6";
/// Largest encoded batch, in bytes.
pub const MAX_BYTES: usize = 16 << 20;

/// Precedes the name of a column in [`Task::Rows`] if it concerns the other direction of a friendship.
pub const REVERSE: &str = "the friend's ";

/// What applies to all batches of an import.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Settings {
    /// The key of the app.
    pub app: String,
    /// What the node does with rows.
    pub mode: Mode,
    /// Whether the table is declared complete (`--complete`), so that what earlier imports have made and it
    /// lacks is withdrawn.
    pub is_complete: bool,
    /// Whether a token is taken from another user.
    pub moves_tokens: bool,
    /// Which linked files are copied.
    pub copying: Copying,
}

/// What the node does with rows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Mode {
    /// It writes them.
    #[default]
    Import,
    /// It tells what it would write.
    DryRun,
    /// It compares them with what users get.
    Verify,
}

/// What the command requests.
#[derive(Debug, Serialize, Deserialize)]
pub enum Task {
    /// Check that the node can do what the settings ask for.
    Begin,
    /// Tell which of these users are [absent](Answer::absent).
    LookUp(Vec<String>),
    /// Handle rows. The second list has, for each row, the columns in which an empty cell or a missing key
    /// means that there is no value.
    Rows(Rows, Vec<Vec<String>>),
    /// List what only imports have made, after an [`Answer::next`]. The list of owners includes managers.
    List(What, Option<String>),
    /// Withdraw the given imported records, except those that were changed in Hongyan. Only [`Mode::Import`]
    /// writes.
    Withdraw(Vec<Made>),
}

/// The kinds of things that an import makes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum What {
    /// The registration of a user.
    User,
    /// The profile of a user.
    Profile,
    /// Its ids are those of the group and the user.
    Membership,
    /// Its ids are those of the two users, in order.
    Friendship,
    /// That a group has an owner.
    Owner,
    /// Its ids are those of the group and the user.
    Manager,
    /// Its id is that of the message.
    Recall,
}

/// Something that an import makes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Made {
    /// Its kind.
    pub what: What,
    /// The second one can be empty.
    pub ids: [Box<str>; 2],
}

impl Made {
    pub(crate) fn new(what: What, first: &str, second: &str) -> Self {
        Self { what, ids: [first.into(), second.into()] }
    }
}

impl fmt::Display for Made {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [first, second] = &self.ids;
        match self.what {
            What::User => write!(f, "the user {first:?}"),
            What::Profile => write!(f, "the profile of {first:?}"),
            What::Membership => write!(f, "the member {second:?} of the group {first:?}"),
            What::Friendship => write!(f, "the friendship of {first:?} and {second:?}"),
            What::Owner => write!(f, "the owner of the group {first:?}"),
            What::Manager => write!(f, "the manager {second:?} of the group {first:?}"),
            What::Recall => write!(f, "the recall of the message {first:?}"),
        }
    }
}

/// Which linked files are copied.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Copying {
    /// The hosts to copy from, in lower case: `name`, `name:port` or `*.domain`. Empty: none are copied.
    pub hosts: Vec<String>,
    /// Those of them that may have private IP addresses, which are otherwise refused.
    pub private_hosts: Vec<String>,
    /// The public address of the node, for the new links.
    pub base: String,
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
    /// Users do not get what it describes.
    Missing(String),
    /// Users get something else.
    Different(String),
    /// A verification has found its message recalled. The command counts that as right if the input also has
    /// this recall.
    Recalled(Made),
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
    /// The operator's filter excludes it.
    #[error("by --where")]
    Filtered,
    /// A column marks it as deleted.
    #[error("marked as deleted")]
    Deleted,
}

/// The answer to a batch.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Answer {
    /// One for each row.
    pub outcomes: Vec<Outcome>,
    /// How rows still differ from what users get after their import, with their positions in the batch.
    pub differences: Vec<(usize, String)>,
    /// The positions of the ids that belong to no registered user, or to a removed or deactivated one.
    pub absent: Vec<usize>,
    /// What is listed, or was withdrawn.
    pub made: Vec<Made>,
    /// Where the list continues.
    pub next: Option<String>,
    /// Whether users have chatted at this node in the last seconds.
    pub has_chat: bool,
    /// Number of files that were copied.
    pub files: u64,
    /// The link to one of the copied files that a verification has found to be right, and the SHA-256 of that
    /// file.
    pub link: Option<(String, [u8; 32])>,
    /// The number of links that were not copied because their host is not listed, by host.
    pub other_hosts: BTreeMap<String, u64>,
    /// What the node has stored afterwards. If a later answer covers less, the node has lost data.
    pub stored: Vector,
}
