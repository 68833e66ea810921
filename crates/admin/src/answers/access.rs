//! Answers about the administrators themselves: their logins to the console, and the audit log.

use serde::{Deserialize, Serialize};
use std::{net::IpAddr, sync::Arc};

/// A login to the console, or an unused link that grants one.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Login {
    /// The id by which it is revoked. It is no secret.
    pub id: String,
    /// The administrator's name in the audit log.
    pub name: String,
    /// `all`, `read` or `app`.
    pub role: String,
    /// The key of the app, for the role `app`.
    pub app: Option<String>,
    /// `link` or `provider`.
    pub via: String,
    /// Whether it is an unused link.
    pub is_link: bool,
    /// Who has created the link.
    pub by: Option<String>,
    /// When it was created.
    pub created: u64,
    /// When it ends.
    pub expires: u64,
}

/// The answer of `logins.list`.
#[derive(Debug, Serialize, Deserialize)]
pub struct LoginList<Row = Login> {
    /// Newest first.
    pub logins: Vec<Row>,
}

/// The answer of `logins.link`.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct CreatedLink<Row = Login> {
    /// The link as `logins.list` shows it.
    pub login: Row,
    /// The secret of the link.
    pub link: String,
    /// The public address of the console, if it has one.
    pub console_address: Option<String>,
}

/// The answer of `logins.revoke` and `logins.revoke-all`.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct RevokedLogins {
    /// How many logins and links the node knew, or 1 for `logins.revoke`.
    pub count: usize,
    /// The names of the nodes that have not confirmed the revocation.
    pub unreachable: Vec<String>,
}

/// An entry of the audit log.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct AuditEntry {
    /// Its position in the log.
    pub id: Arc<str>,
    /// When the action began.
    pub at: u64,
    /// The name of the node that has carried it out.
    pub node: String,
    /// The name of the login, or the account that has run the command.
    pub who: String,
    /// The word of a [`Via`](crate::Via).
    pub via: String,
    /// The address of the client.
    pub address: Option<IpAddr>,
    /// The name of the action, such as `users.ban`.
    pub action: String,
    /// The key of its app.
    pub app: Option<String>,
    /// What it concerns, such as `user=ann`.
    pub target: String,
    /// Whether it changes something.
    pub is_change: bool,
    /// The word of a [`Code`](crate::Code), if it has failed.
    pub failed: Option<String>,
}

/// The answer of `audit.list`.
#[derive(Debug, Serialize, Deserialize)]
pub struct AuditPage<Row = AuditEntry> {
    /// Newest first.
    pub entries: Vec<Row>,
    /// Where the next page begins.
    pub next: Option<Arc<str>>,
}
