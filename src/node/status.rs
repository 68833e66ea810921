//! The JSON of `GET /status`: the state of a node and of its cluster.
//!
//! Fields are never renamed or removed. Unknown values are omitted.

pub use super::database::Database;

use super::Drain;
use serde::{Deserialize, Serialize};

/// Nodes compare their newest 8,192 items. A node with this lag can lack more items.
pub const MAX_LAG: u64 = 8_192;

/// The state of a node and of its peers.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Status {
    /// Its name.
    pub node: String,
    /// Its region. May be empty.
    pub region: String,
    /// URL for clients. Empty if `mesh.public_url` is not set.
    pub url: String,
    /// Host and port for other nodes. Empty if `mesh.listen` is off.
    pub address: String,
    /// Version of the program.
    pub version: String,
    /// Highest supported version of the protocol between nodes.
    pub protocol: u16,
    /// Seconds since its start.
    pub uptime: u64,
    /// Its phase and counters.
    #[serde(flatten)]
    pub summary: Summary,
    /// Whether other nodes have everything that this node has stored. Omitted if `mesh.listen` is off.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replicated: Option<bool>,
    /// The reason why its store currently refuses writes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub store_error: Option<String>,
    /// The database of `store.url`. Omitted if the node stores messages in files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub database: Option<Database>,
    /// The progress of the drain, if there is one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub drain: Option<Drain>,
    /// The other nodes, sorted by name.
    pub nodes: Vec<Peer>,
    /// One sentence for each problem.
    pub problems: Vec<String>,
}

/// The phase of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// It copies missing data from other nodes and accepts no clients yet.
    Starting,
    /// It accepts clients.
    Ready,
    /// It moves its clients to other nodes and shuts down.
    Draining,
    /// Its store has failed.
    Failed,
}

/// The phase and counters of a node. Nodes report them to each other.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Summary {
    /// Its phase.
    pub state: State,
    /// Connected sessions.
    pub sessions: u64,
    /// Connected users.
    pub online: u64,
    /// Items in its log.
    pub items: u64,
    /// The lag of each linked node.
    pub lag: Vec<Lag>,
}

/// The number of items that a node lacks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lag {
    /// Its name, or its id if the name is unknown.
    pub node: String,
    /// Missing items among the newest 8,192 of the reporting node.
    pub items: u64,
}

/// The state of a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Link {
    /// Connected.
    Up,
    /// Not connected. The node retries automatically.
    Connecting,
    /// One of the nodes refuses the other. An operator has to solve this.
    Refused,
}

/// Another node, or a configured address that has not responded yet.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Peer {
    /// Its name. Empty if only the address is known.
    pub node: String,
    /// Its region. May be empty.
    pub region: String,
    /// URL for clients. May be empty.
    pub url: String,
    /// Host and port for other nodes.
    pub address: String,
    /// Whether the failure detector considers it alive.
    pub member: bool,
    /// The state of the link.
    pub link: Link,
    /// The reason why there is no link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// Version of the protocol on the link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub protocol: Option<u16>,
    /// Version of its program.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// Round trip time in milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rtt_ms: Option<f64>,
    /// Its last report. Omitted if it is older than a few seconds.
    #[serde(flatten)]
    pub summary: Option<Summary>,
}

impl Peer {
    /// Its name, or its address if the name is unknown.
    #[must_use]
    pub fn label(&self) -> &str {
        if self.node.is_empty() { &self.address } else { &self.node }
    }
}

impl Status {
    /// The largest lag that any node reports for the node `name`, and the nodes that report it.
    #[must_use]
    pub fn lag(&self, name: &str) -> (u64, Vec<&str>) {
        let peers = self.nodes.iter().filter_map(|peer| Some((peer.label(), peer.summary.as_ref()?)));
        let all = std::iter::once((self.node.as_str(), &self.summary)).chain(peers);
        let lags = all.flat_map(|(reporter, summary)| {
            let lags = summary.lag.iter().filter(|lag| lag.node == name && lag.items > 0);
            lags.map(move |lag| (reporter, lag.items))
        });
        let lags: Vec<_> = lags.collect();
        let largest = lags.iter().map(|(_, items)| *items).max().unwrap_or_default();
        (largest, lags.iter().filter(|(_, items)| *items == largest).map(|(reporter, _)| *reporter).collect())
    }
}
