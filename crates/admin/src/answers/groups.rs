//! Answers about groups and discussions.

use hongyan_core::contacts::groups::Permissions;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::sync::Arc;

/// A group or discussion in a list.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Group {
    /// Its id in the app.
    pub id: Arc<str>,
    /// `group` or `discussion`.
    pub kind: String,
    /// Empty if it has none.
    pub name: String,
}

/// The answer of `groups.list`.
#[derive(Debug, Serialize, Deserialize)]
pub struct GroupPage<Row = Group> {
    /// The groups and discussions that match.
    pub groups: Vec<Row>,
    /// Where the next page begins.
    pub next: Option<String>,
}

/// The answer of `groups.show`: a group with a page of its members.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct GroupDetails {
    /// Its id and name.
    pub group: Group,
    /// `None` unless it is a hosted group.
    pub hosted: Option<Hosting>,
    /// What the conversation is about: a title, and optionally a text, a picture and a link.
    pub subject: Option<Value>,
    /// Whether the whole group is muted.
    pub is_muted: bool,
    /// A page of its members.
    pub members: Vec<Member>,
    /// Users who are muted in it or banned from it, and are not members. Only the first page has them.
    pub outsiders: Vec<Value>,
    /// The number of such users. `outsiders` can have fewer.
    pub outsider_total: usize,
    /// Where the next page of members begins.
    pub next: Option<Arc<str>>,
}

/// The further details of a hosted group.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Hosting {
    /// The id of the owner. A group without members has none.
    pub owner: Option<Arc<str>>,
    /// The ids of the managers.
    pub managers: Vec<Arc<str>>,
    /// When it was created.
    pub created: u64,
    /// Empty for a role that does not see messages.
    pub introduction: Arc<str>,
    /// Empty for a role that does not see messages.
    pub announcement: Arc<str>,
    /// The URL of its picture.
    pub portrait: Arc<str>,
    /// Who may do what. Only the console reads it.
    #[serde(skip_deserializing)]
    pub permissions: Permissions,
}

/// A member of a group.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Member {
    /// The id of the user.
    pub id: Arc<str>,
    /// The name of the user.
    pub name: Arc<str>,
    /// `read`, `write` or `moderate` in a group with a subject, and `member`, `manager` or `owner` in a hosted
    /// group. Other groups have no roles.
    pub role: Option<String>,
    /// The user's name in this group.
    pub nickname: Arc<str>,
    /// When the user joined.
    pub joined: u64,
    /// When the user's mute in this group ends.
    pub muted_until: Option<u64>,
    /// Whether the user was removed from the app.
    pub is_removed: bool,
}
