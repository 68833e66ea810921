//! The rows that an import from another chat service sends to the node: one type for each kind of input.

use super::{Made, What};
use hongyan_core::model::{Kind, Timestamp, json};
use hongyan_support::calendar;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::{
    cmp::{max, min},
    fmt,
};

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
    /// The main kind of thing that its import creates.
    const MAKES: What;
    /// Pairs of key columns and a dependent column: rows with the same key should have the same value in the
    /// dependent one. For example, one `userId` has one `name`.
    const DEPENDENCIES: &'static [(&'static [&'static str], &'static str)];
    /// The rows of a batch.
    fn batch(rows: Vec<Self>) -> Rows;
    /// Its values, with the names of their columns.
    fn fields(&self) -> Vec<(&'static str, Field<'_>)>;
    /// What its import makes.
    fn made(&self) -> Vec<Made>;
    /// The ids of what a column describes. For example, `groupName` describes the group, and `nickname` the
    /// group's member. The second id can be empty.
    fn subject(&self, column: &str) -> [&str; 2];
}

/// A value of a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Field<'a> {
    /// An id that the row introduces.
    Id(&'a str),
    /// The id of a user who should exist.
    User(&'a str),
    /// A text.
    Text(&'a str),
    /// A secret.
    Token(&'a str),
    /// A time.
    Time(Option<Timestamp>),
}

impl<'a> Field<'a> {
    /// Empty for a time.
    #[must_use]
    pub const fn text(self) -> &'a str {
        match self {
            Self::Id(text) | Self::User(text) | Self::Text(text) | Self::Token(text) => text,
            Self::Time(_) => "",
        }
    }

    /// Whether the row has no such value.
    #[must_use]
    pub const fn is_empty(self) -> bool {
        self.text().is_empty() && !matches!(self, Self::Time(Some(_)))
    }
}

/// For a terminal: with quotes and escapes, shortened, and without the secret.
impl fmt::Display for Field<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const SHOWN_CHARACTERS: usize = 100;
        // Further lines can be other rows, with tokens.
        let is_end =
            |(count, (at, character))| (count == SHOWN_CHARACTERS || character == '\n').then_some(at);
        match self {
            Self::Token("") | Self::Time(None) => f.write_str("(none)"),
            Self::Token(text) => write!(f, "*** ({} characters)", text.chars().count()),
            Self::Time(Some(at)) => {
                write!(f, "{} UTC", calendar::format((at.millis() / 1_000).cast_signed()))
            }
            Self::Id(text) | Self::User(text) | Self::Text(text) => {
                match text.char_indices().enumerate().find_map(is_end) {
                    Some(end) => write!(f, "{:?}…", &text[..end]),
                    None => write!(f, "{text:?}"),
                }
            }
        }
    }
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
    const MAKES: What = What::User;
    const DEPENDENCIES: &'static [(&'static [&'static str], &'static str)] =
        &[(&["userId"], "name"), (&["userId"], "token"), (&["token"], "userId")];

    fn batch(rows: Vec<Self>) -> Rows {
        Rows::Users(rows)
    }

    fn fields(&self) -> Vec<(&'static str, Field<'_>)> {
        vec![
            ("userId", Field::Id(&self.id)),
            ("name", Field::Text(&self.name)),
            ("portraitUri", Field::Text(&self.portrait)),
            ("token", Field::Token(&self.token)),
        ]
    }

    fn made(&self) -> Vec<Made> {
        vec![Made::new(What::User, &self.id, "")]
    }

    fn subject(&self, _: &str) -> [&str; 2] {
        [&self.id, ""]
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
    const MAKES: What = What::Membership;
    const DEPENDENCIES: &'static [(&'static [&'static str], &'static str)] = &[
        (&["groupId"], "groupName"),
        (&["groupId", "userId"], "nickname"),
        (&["groupId", "userId"], "joinTime"),
    ];

    fn batch(rows: Vec<Self>) -> Rows {
        Rows::Members(rows)
    }

    fn fields(&self) -> Vec<(&'static str, Field<'_>)> {
        vec![
            ("groupId", Field::Id(&self.group)),
            ("userId", Field::User(&self.user)),
            ("groupName", Field::Text(&self.name)),
            ("joinTime", Field::Time(self.joined)),
            ("nickname", Field::Text(&self.nickname)),
        ]
    }

    fn made(&self) -> Vec<Made> {
        vec![Made::new(What::Membership, &self.group, &self.user)]
    }

    fn subject(&self, column: &str) -> [&str; 2] {
        [&self.group, if column == "groupName" { "" } else { &self.user }]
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
    const MAKES: What = What::Profile;
    const DEPENDENCIES: &'static [(&'static [&'static str], &'static str)] =
        &[(&["userId"], "userProfile"), (&["userId"], "userExtProfile")];

    fn batch(rows: Vec<Self>) -> Rows {
        Rows::Profiles(rows)
    }

    fn fields(&self) -> Vec<(&'static str, Field<'_>)> {
        vec![
            ("userId", Field::User(&self.user)),
            ("userProfile", Field::Text(&self.profile)),
            ("userExtProfile", Field::Text(&self.attributes)),
        ]
    }

    fn made(&self) -> Vec<Made> {
        vec![Made::new(What::Profile, &self.user, "")]
    }

    fn subject(&self, _: &str) -> [&str; 2] {
        [&self.user, ""]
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
    const MAKES: What = What::Friendship;
    const DEPENDENCIES: &'static [(&'static [&'static str], &'static str)] =
        &[(&["userId", "targetId"], "remarkName"), (&["userId", "targetId"], "friendExtProfile")];

    fn batch(rows: Vec<Self>) -> Rows {
        Rows::Friends(rows)
    }

    fn fields(&self) -> Vec<(&'static str, Field<'_>)> {
        vec![
            ("userId", Field::User(&self.user)),
            ("targetId", Field::User(&self.other)),
            ("remarkName", Field::Text(&self.remark)),
            ("friendExtProfile", Field::Text(&self.attributes)),
            ("time", Field::Time(self.since)),
        ]
    }

    fn made(&self) -> Vec<Made> {
        vec![Made::new(What::Friendship, min(&self.user, &self.other), max(&self.user, &self.other))]
    }

    fn subject(&self, _: &str) -> [&str; 2] {
        [&self.user, &self.other]
    }
}

/// What makes a group hosted: its owner, managers and permissions. JSON texts are those of the server API,
/// and can be empty.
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
    const MAKES: What = What::Owner;
    const DEPENDENCIES: &'static [(&'static [&'static str], &'static str)] = &[
        (&["groupId"], "owner"),
        (&["groupId"], "groupProfile"),
        (&["groupId"], "groupExtProfile"),
        (&["groupId"], "permissions"),
    ];

    fn batch(rows: Vec<Self>) -> Rows {
        Rows::Owners(rows)
    }

    fn fields(&self) -> Vec<(&'static str, Field<'_>)> {
        let mut fields = vec![
            ("groupId", Field::Id(&self.group)),
            ("owner", Field::User(&self.owner)),
            ("groupProfile", Field::Text(&self.profile)),
            ("groupExtProfile", Field::Text(&self.attributes)),
            ("permissions", Field::Text(&self.permissions)),
            ("createTime", Field::Time(self.created)),
        ];
        fields.extend(self.managers.iter().map(|id| ("managers", Field::User(id))));
        fields
    }

    fn made(&self) -> Vec<Made> {
        let managers =
            self.managers.iter().chain([&self.owner]).map(|id| Made::new(What::Manager, &self.group, id));
        managers.chain([Made::new(What::Owner, &self.group, "")]).collect()
    }

    fn subject(&self, _: &str) -> [&str; 2] {
        [&self.group, ""]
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
    /// Its rank among the messages of its conversation and millisecond. It is part of its id, so all inputs
    /// should agree on it.
    pub rank: u16,
    /// Its class.
    pub class: String,
    /// Its content.
    pub content: String,
    /// Whether the back end has sent it.
    pub is_from_server: bool,
}

impl Sent {
    /// The class of recalls.
    pub const RECALL: &str = "RC:RcCmd";

    /// If it is a recall: the id and the time of its message. Clients and the manual spell the fields
    /// differently.
    ///
    /// # Errors
    /// If it names no message.
    pub fn recalled(&self) -> Result<Option<(String, Option<Timestamp>)>, String> {
        if self.class != Self::RECALL {
            return Ok(None);
        }
        let content = json::parse(&self.content).map_err(|_| "the content of the recall is not JSON")?;
        let id = member(&content, "messageUId").as_str().ok_or("the recall has no messageUId")?;
        let sent = member(&content, "sentTime");
        let sent = sent.as_u64().or_else(|| sent.as_str()?.parse().ok());
        Ok(Some((id.into(), sent.filter(|sent| *sent > 0).map(Timestamp::from_millis))))
    }
}

fn member<'a>(object: &'a Value, name: &str) -> &'a Value {
    let mut members = object.as_object().into_iter().flatten();
    let in_any_case = || members.find_map(|(key, value)| key.eq_ignore_ascii_case(name).then_some(value));
    object.get(name).or_else(in_any_case).unwrap_or(&Value::Null)
}

impl Row for Sent {
    const NAME: &'static str = "messages";
    const MAKES: What = What::Recall;
    const DEPENDENCIES: &'static [(&'static [&'static str], &'static str)] = &[];

    fn batch(rows: Vec<Self>) -> Rows {
        Rows::Messages(rows)
    }

    fn fields(&self) -> Vec<(&'static str, Field<'_>)> {
        let mut fields = vec![
            ("msgUID", Field::Id(&self.id)),
            ("fromUserId", Field::User(&self.from)),
            ("targetId", Field::Id(&self.to)),
            ("time", Field::Time(Some(self.at))),
            ("classname", Field::Text(&self.class)),
            ("content", Field::Text(&self.content)),
        ];
        fields.extend(self.only.iter().map(|id| ("groupUserIds", Field::User(id))));
        fields
    }

    fn made(&self) -> Vec<Made> {
        Vec::from_iter(self.recalled().ok().flatten().map(|(id, _)| Made::new(What::Recall, &id, "")))
    }

    fn subject(&self, _: &str) -> [&str; 2] {
        [&self.id, ""]
    }
}
