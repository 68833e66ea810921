//! Events of the webhooks `contacts` and `reports`. They are items, so that they wait in the log like the
//! events of messages.

use crate::model::{MessageId, Timestamp};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// What the back end of an app is told about a change. It contains ids, but no texts, and has no effect on
/// any node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Event {
    /// Its id.
    pub id: MessageId,
    /// The key of the app.
    pub app: Arc<str>,
    /// Such as `friend.added`.
    pub name: Arc<str>,
    /// The id of the user who has made the change. `None`: the back end or an operator.
    pub by: Option<Arc<str>>,
    /// The id of the group, if it concerns one.
    pub group: Option<Arc<str>>,
    /// The ids of the users whom it concerns.
    pub users: Vec<Arc<str>>,
    /// When a node accepted it.
    pub at: Timestamp,
}
