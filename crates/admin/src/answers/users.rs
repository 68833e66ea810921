//! Answers about users.

use super::Group;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::sync::Arc;

/// A user's profile, and what keeps the user from signing in.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct User {
    /// The id in the app.
    pub id: String,
    /// Empty if the user has none.
    pub name: Arc<str>,
    /// The URL of the user's picture.
    pub portrait: Arc<str>,
    /// When the user was registered. Back ends need not register their users.
    pub registered: Option<u64>,
    /// When the current ban ends.
    pub banned_until: Option<u64>,
    /// Whether an administrator has removed the user.
    pub is_removed: bool,
    /// Whether the account is deactivated.
    pub is_deactivated: bool,
}

/// The answer of `users.list`.
#[derive(Debug, Serialize, Deserialize)]
pub struct UserPage<Row = User> {
    /// The users that match.
    pub users: Vec<Row>,
    /// Where the next page begins.
    pub next: Option<String>,
}

/// The answer of `users.show`.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct UserDetails {
    /// The user as in a list.
    pub user: User,
    /// The further fields of the profile. `None` for a role that does not see messages.
    pub profile: Option<Value>,
    /// The number of the user's friends.
    pub friends: usize,
    /// Tokens from before this time are revoked.
    pub tokens_from: Option<u64>,
    /// When the user was erased.
    pub erased: Option<u64>,
    /// The devices that are signed in.
    pub devices: Vec<Device>,
    /// The devices that are connected.
    pub sessions: Vec<Session>,
    /// The push service of each registration.
    pub push: Vec<String>,
    /// Recent requests that were refused, newest first.
    pub refusals: Vec<Refusal>,
    /// The first of the user's groups.
    pub groups: Vec<Group>,
    /// Whether the user has further groups.
    pub more_groups: bool,
    /// The names of the nodes that have not answered.
    pub unreachable: Vec<String>,
}

/// A device that is signed in.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Device {
    /// The id by which it is signed out.
    pub id: Arc<str>,
    /// A description for people, such as its browser.
    pub label: String,
    /// How it has signed in: `invitation`, `provider` or `device`.
    pub via: String,
    /// When it has signed in.
    pub created: u64,
}

/// A device that is connected.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Session {
    /// A description for people.
    pub text: String,
    /// The name of the node to which it is connected.
    pub node: String,
}

/// Requests of a user that a node has refused for the same reason.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Refusal {
    /// The time of the latest one.
    pub at: u64,
    /// How many they were.
    pub count: u64,
    /// A sentence in English.
    pub reason: String,
    /// The error code that the client got, such as `not_allowed`.
    pub code: Option<String>,
    /// Whether a back end has made them in the user's name.
    pub is_of_server_api: bool,
    /// The name of the node.
    pub node: String,
}

/// The answer of an operation that changes a user's access, such as `users.ban`.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct UserChange {
    /// The user after the change.
    pub user: User,
    /// The names of the nodes that have not confirmed the change.
    pub unreachable: Vec<String>,
}

/// The answer of `users.erase`.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Erasure {
    /// The names of the nodes that have not confirmed the erasure.
    pub unreachable: Vec<String>,
}

/// The answer of `users.export`.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct ExportPage {
    /// JSON objects. With the argument `lines`, each is a string with the text of the object.
    pub items: Vec<Value>,
    /// Where the next page begins.
    pub next: Option<String>,
    /// The names of the nodes that are not linked, and may have further data.
    pub unreachable: Vec<String>,
}
