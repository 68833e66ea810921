//! The tables of the configuration. [`Config::validate`](super::Config::validate) enforces the ranges.

pub use hongyan_mesh::CongestionControl;

use super::{BoolOrAuto, formats};
use serde::{Deserialize, Serialize};
use std::{net::SocketAddr, path::PathBuf, time::Duration};

/// `[proxy]`: the reverse proxies in front of the node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ProxyConfig {
    /// IP addresses and networks of the proxies whose headers are believed.
    pub trusted: Vec<String>,
    /// The header in which these proxies report the client's address, in lower case.
    pub header: String,
}

impl Default for ProxyConfig {
    fn default() -> Self {
        Self { trusted: Vec::new(), header: "x-forwarded-for".into() }
    }
}

/// `[mesh]`: links to the other nodes of a cluster, over QUIC (UDP).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct MeshConfig {
    /// UDP address for other nodes. With port 0, the system selects a free port. `None` (`off`): the node has
    /// no peers.
    #[serde(with = "formats::address_or_off")]
    pub listen: Option<SocketAddr>,
    /// Host and port at which other nodes reach this one. Empty: `listen`, which must then be a specific
    /// address.
    pub advertise: String,
    /// Hosts and ports of the first nodes of the cluster. Names are resolved before each connection attempt.
    pub seeds: Vec<String>,
    /// Directory with `ca.pem`, `NODE.pem` and `NODE.key`.
    pub certs: PathBuf,
    /// URL at which clients reach this node, such as `https://example.com/im`. At most 128 bytes. Empty:
    /// clients do not learn about this node.
    pub public_url: String,
    /// Congestion control for what this node sends.
    pub congestion_control: CongestionControl,
    /// Whether links that lose packets carry copies of new messages.
    pub redundancy: bool,
}

impl Default for MeshConfig {
    fn default() -> Self {
        Self {
            listen: None,
            advertise: String::new(),
            seeds: Vec::new(),
            certs: "certs".into(),
            public_url: String::new(),
            congestion_control: CongestionControl::Bbr,
            redundancy: true,
        }
    }
}

/// `[limits]`: limits for clients.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Limits {
    /// Largest content of a message in bytes. 1,024..=1,048,576.
    pub content: usize,
    /// Largest transport message of a client in bytes. 4,096..=16,777,216, and at least 1,024 more than
    /// `content`.
    pub frame: usize,
    /// Unacknowledged entries of a session. Beyond this limit, the session reads pages instead of getting new
    /// entries at once. A `hello` can request another number. 1..=1,024.
    pub window: u32,
    /// Average number of messages that a user can send per second, over all sessions. 0..=100,000, 0: no
    /// limit.
    pub sends_per_second: u32,
    /// Messages that a user can send at once after a pause. 1..=1,000,000.
    pub sends_burst: u32,
    /// Average number of bytes that a user can send or write to disk per second. Beyond it, the node reads
    /// more slowly. 0..=1,073,741,824, 0: no limit.
    pub bytes_per_second: u32,
    /// Average time that reads of a user can take, in milliseconds per second. Further ones wait. 0..=1,000,
    /// 0: no limit.
    pub read_time: u32,
    /// Average number of frames that a user can send per second, except acks of new entries. A session that
    /// exceeds it for too long is ended. 0..=1,000,000, 0: no limit.
    pub frames_per_second: u32,
    /// Sessions per user. 1..=1,000.
    pub sessions_per_user: usize,
    /// Sessions per network address. 0..=1,000,000, 0: no limit.
    pub sessions_per_address: usize,
    /// Client connections. 1..=1,000,000. Each needs an open file.
    pub connections: usize,
    /// Client connections per network address. 0..=1,000,000, 0: no limit.
    pub connections_per_address: usize,
    /// Bytes of large requests that have not arrived completely. An address can use a quarter of it.
    /// 16,777,216..=1,073,741,824, and at least four times `frame`.
    pub incoming: usize,
    /// Bytes that wait for clients, without sessions with up to 64 KiB. Beyond it, sessions with more are
    /// ended, and their clients continue from their cursors. 16,777,216..=17,179,869,184.
    pub outgoing: usize,
    /// Inputs that wait for the state machine. While the queue is full, the node reads no more from clients.
    /// 64..=1,048,576.
    pub queue: usize,
    /// Unacknowledged bytes of a session. 65,536..=67,108,864, and at least `frame`.
    pub outbox: usize,
    /// Bytes of accepted messages that wait for the disk. Further ones are refused as `busy`.
    /// 1,048,576..=1,073,741,824.
    pub pending: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            content: 131_072,
            frame: 262_144,
            window: 256,
            sends_per_second: 100,
            sends_burst: 200,
            bytes_per_second: 1_048_576,
            read_time: 200,
            frames_per_second: 500,
            sessions_per_user: 16,
            sessions_per_address: 1_000,
            connections: 20_000,
            connections_per_address: 2_000,
            incoming: 134_217_728,
            outgoing: 268_435_456,
            queue: 8_192,
            outbox: 1_048_576,
            pending: 33_554_432,
        }
    }
}

/// `[sessions]`: timeouts of sessions. The file contains seconds, with optional fractions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct SessionConfig {
    /// Time for a new connection to send `hello`. 1 s..=300 s.
    #[serde(with = "formats::seconds")]
    pub hello_timeout: Duration,
    /// Time after which a silent session is ended. 1 s..=3,600 s, and more than `ping_interval`.
    #[serde(with = "formats::seconds")]
    pub idle_timeout: Duration,
    /// Interval at which silent clients send a ping. 1 s..=3,600 s.
    #[serde(with = "formats::seconds")]
    pub ping_interval: Duration,
    /// Longest duration of a poll. Also limited to half of `idle_timeout`. 1 s..=300 s.
    #[serde(with = "formats::seconds")]
    pub poll_timeout: Duration,
    /// Longest duration of a drain. 0 s..=600 s.
    #[serde(with = "formats::seconds")]
    pub drain_timeout: Duration,
}

impl Default for SessionConfig {
    fn default() -> Self {
        Self {
            hello_timeout: Duration::from_secs(10),
            idle_timeout: Duration::from_secs(60),
            ping_interval: Duration::from_secs(25),
            poll_timeout: Duration::from_secs(60),
            drain_timeout: Duration::from_secs(10),
        }
    }
}

/// `[replication]`: durability of messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ReplicationConfig {
    /// Number of other nodes that must have stored a message before the sender gets `ok`. Ignored while no
    /// node is linked. 0..=1.
    pub acks: u32,
}

impl Default for ReplicationConfig {
    fn default() -> Self {
        Self { acks: 1 }
    }
}

/// `[retention]`: deletion of old data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct RetentionConfig {
    /// Time until a message is deleted, in days. 0..=36,500, 0: never.
    #[serde(with = "formats::days")]
    pub messages: Duration,
    /// How much longer a message is kept while its webhook event or notification has not been sent, in days.
    /// 0..=36,500.
    #[serde(with = "formats::days")]
    pub unsent: Duration,
    /// How often erased, recalled and expired content is removed from the files, in days. 0: only by
    /// `hongyan purge`. 0..=36,500.
    #[serde(with = "formats::days")]
    pub purge: Duration,
    /// Time until an entry of the audit log is deleted, in days. 0..=36,500, 0: never.
    #[serde(with = "formats::days")]
    pub audit: Duration,
}

impl Default for RetentionConfig {
    fn default() -> Self {
        Self {
            messages: Duration::ZERO,
            unsent: Duration::from_secs(3 * 86_400),
            purge: Duration::from_secs(7 * 86_400),
            audit: Duration::from_secs(365 * 86_400),
        }
    }
}

/// `[groups]`: groups, discussions and chatrooms.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct GroupConfig {
    /// Whether clients can join and leave groups without the back end.
    pub client_join: bool,
    /// Whether users can find each other by name, see
    /// [`Config::user_search_on`](super::Config::user_search_on).
    pub user_search: BoolOrAuto,
    /// Whether users who log in by name are added to a sample group, see
    /// [`Config::sample_group_on`](super::Config::sample_group_on).
    pub sample: BoolOrAuto,
    /// Largest number of members of a group or discussion. 2..=100,000.
    pub max_members: usize,
    /// Messages per second that a chatroom accepts from its members. Further ones are discarded. 1..=100,000.
    pub room_rate: u32,
}

impl Default for GroupConfig {
    fn default() -> Self {
        Self {
            client_join: false,
            user_search: BoolOrAuto::Auto,
            sample: BoolOrAuto::Auto,
            max_members: 100_000,
            room_rate: 30,
        }
    }
}

/// `[tokens]`: user tokens.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct TokenConfig {
    /// Days until a token expires. 0..=36,500, 0: never.
    pub lifetime: u32,
}

/// `[api]`: the server API for back ends.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct ApiConfig {
    /// Time zone of the times in responses, as offset from UTC in hours. -12..=14.
    pub timezone: i8,
    /// Largest difference between the timestamp of a request and the clock of the node. 0 s..=86,400 s, 0:
    /// not checked, because common SDKs use a signature for days.
    #[serde(with = "formats::seconds")]
    pub timestamp_skew: Duration,
    /// Average number of requests that an app can send per second. 0..=1,000,000, 0: no limit.
    pub calls_per_second: u32,
    /// Largest number of sensitive words of an app. 0..=1,000,000.
    pub max_words: usize,
}

impl Default for ApiConfig {
    fn default() -> Self {
        Self { timezone: 8, timestamp_skew: Duration::ZERO, calls_per_second: 0, max_words: 100_000 }
    }
}

/// `[store]`: where messages are stored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct StoreConfig {
    /// URL of a PostgreSQL database that several nodes share. May contain a password. Empty: files in the
    /// data directory, for this node only.
    pub url: String,
    /// PEM file with the certificates that can sign that of the database server. Empty: those that the system
    /// trusts.
    pub ca: PathBuf,
    /// Largest size of the database in MiB. Beyond it, the nodes refuse messages. 0..=1,073,741,824, 0: no
    /// limit.
    pub max_size: usize,
    /// Memory for data that was read from disk, in MiB. 8..=65,536.
    pub cache_size: usize,
    /// Largest total size of the journals in MiB. 64..=65,536. A start reads all of them, at about 100 MB/s.
    pub journal_size: usize,
    /// Free disk space that messages do not use, in MiB. Below it, the node refuses messages. 16..=1,048,576.
    pub reserve: usize,
    /// File with the key that encrypts the apps of the cluster in the store. Empty: they are not encrypted.
    pub key_file: PathBuf,
    /// How often the node reads its store and its search index to find damage, in days. 0..=36,500, 0: never.
    #[serde(with = "formats::days")]
    pub scrub: Duration,
    /// Whether a node with a damaged store repairs it by itself: from its log, or from a verified peer.
    pub heal: bool,
}

impl Default for StoreConfig {
    fn default() -> Self {
        Self {
            url: String::new(),
            ca: PathBuf::new(),
            max_size: 0,
            cache_size: 64,
            journal_size: 256,
            reserve: 1_024,
            key_file: PathBuf::new(),
            scrub: Duration::from_secs(7 * 86_400),
            heal: true,
        }
    }
}

/// The format of the log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LogFormat {
    /// Readable text, with colours on a terminal.
    #[default]
    Text,
    /// One JSON object per line.
    Json,
}

/// `[log]`: the log on standard error.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct LogConfig {
    /// The format.
    pub format: LogFormat,
    /// A level (`error`, `warn`, `info`, `debug`, `trace`, `off`) or directives such as
    /// `info,hongyan_mesh=debug`.
    pub filter: String,
}

impl Default for LogConfig {
    fn default() -> Self {
        Self { format: LogFormat::Text, filter: "info".into() }
    }
}
