//! The requests about profiles, friends and hosted groups. `docs/protocol.md` describes their fields.

#![expect(missing_docs, reason = "each field is that of a frame")]

use hongyan_core::contacts::{
    Adding, Attributes, Visibility,
    groups::{LinkAction, PermissionsEdit},
};
use serde::{Deserialize, Deserializer, de::Error as _};
use std::sync::Arc;

/// Maximum number of custom keys in a change. Their values are checked for words before their keys are.
const MAX_KEYS: usize = 40;

type Id = Arc<str>;
type Text = Arc<str>;

/// A request. Its name is the type of its frame.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(tag = "t", rename_all = "snake_case")]
pub enum ContactRequest {
    Card { user: Option<Id>, handle: Option<Text> },
    CardSet { set: CardEdit },
    Contacts { text: Option<Text>, after: Option<Text>, limit: Option<u64> },
    Directory { text: Option<Text>, after: Option<Text>, limit: Option<u64> },
    FriendAdd { user: Id, text: Option<Text> },
    FriendRemarks { after: Option<Text>, limit: Option<u64> },
    FriendRemove { users: Vec<Id> },
    FriendSet { user: Id, set: FriendEdit },
    Requests { sent: Option<bool>, after: Option<Text>, limit: Option<u64> },
    RequestAnswer { request: Id, accept: bool },
    HostedCreate { id: Option<Id>, name: Text, users: Option<Vec<Id>>, set: Option<GroupEdit> },
    Hosted { target: Id, link: Option<Text> },
    HostedGroups { after: Option<Text>, limit: Option<u64> },
    HostedSet { target: Id, set: GroupEdit },
    HostedMembers { target: Id, users: Option<Vec<Id>>, after: Option<Text>, limit: Option<u64> },
    HostedJoin { target: Id, link: Option<Text>, text: Option<Text> },
    HostedInvite { target: Id, users: Vec<Id> },
    HostedRemove { target: Id, users: Vec<Id> },
    HostedLeave { target: Id },
    HostedDismiss { target: Id },
    HostedTransfer { target: Id, user: Id, leave: Option<bool> },
    HostedManagers { target: Id, users: Vec<Id>, on: bool },
    HostedMemberSet { target: Id, user: Option<Id>, set: MemberEdit },
    HostedRemark { target: Id, text: Text },
    HostedFollow { target: Id, users: Vec<Id>, on: bool },
    HostedPin { target: Id, id: Id, on: bool },
    HostedPins { target: Id, after: Option<Id> },
    HostedLink { target: Id, action: Option<LinkAction> },
}

impl ContactRequest {
    /// Whether a frame of this type is one of these requests, if it is valid.
    #[must_use]
    pub fn has_type(t: &str) -> bool {
        matches!(t, "card" | "card_set" | "contacts" | "directory" | "requests" | "request_answer")
            || t.starts_with("friend_")
            || t.starts_with("hosted")
    }
}

/// A user's choice, or the word `default` for the app's setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Choice<T> {
    Default,
    #[serde(untagged)]
    Own(T),
}

impl<T> Choice<T> {
    /// `None` for the app's setting.
    pub fn own(self) -> Option<T> {
        match self {
            Self::Default => None,
            Self::Own(choice) => Some(choice),
        }
    }
}

/// `set` of `card_set`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct CardEdit {
    pub birthday: Option<Text>,
    pub location: Option<Text>,
    pub email: Option<Text>,
    pub gender: Option<u64>,
    #[serde(deserialize_with = "attributes")]
    pub attributes: Attributes,
    pub visibility: Option<Choice<Visibility>>,
    pub adding: Option<Choice<Adding>>,
}

/// `set` of `friend_set`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct FriendEdit {
    pub remark: Option<Text>,
    #[serde(deserialize_with = "attributes")]
    pub attributes: Attributes,
}

/// `set` of `hosted_create` and `hosted_set`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct GroupEdit {
    pub name: Option<Text>,
    pub introduction: Option<Text>,
    pub announcement: Option<Text>,
    pub portrait: Option<Text>,
    #[serde(deserialize_with = "attributes")]
    pub attributes: Attributes,
    pub permissions: PermissionsEdit,
}

/// `set` of `hosted_member_set`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct MemberEdit {
    pub nickname: Option<Text>,
    pub extra: Option<Text>,
}

fn attributes<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Attributes, D::Error> {
    let all = Attributes::deserialize(deserializer)?;
    if all.len() > MAX_KEYS {
        Err(D::Error::custom(format!("attributes has more than {MAX_KEYS} keys")))
    } else {
        Ok(all)
    }
}
