//! Files that users and back ends upload. `docs/files.md` describes them.
//!
//! The bytes never enter the log. They are on the disks of two nodes, or in a bucket. Each file has one
//! replicated record, so any node can answer its link.
//!
//! | module | purpose |
//! | --- | --- |
//! | `record`, `checksums`, `follow` | what all nodes know about a file |
//! | `index`, `claims`, `daily` | usage per user and app |
//! | `shares` | concurrent work per user |
//! | `disk`, `spool`, `bucket`, `xml` | the bytes |
//! | `uploads`, `access`, `policy` | uploads in parts, and who may make them |
//! | `routes`, `download`, `content`, `media` | HTTP for clients |
//! | `vendor`, `keys`, `blocks`, `form`, `anonymous` | uploads of RongCloud's script and the server API |
//! | `picture` | thumbnails for the messages of back ends |
//! | `peers`, `reader` | files on other nodes; reads that check their bytes |
//! | `copies`, `tasks`, `status` | the driver of [`hongyan_core::files`], which decides about copies and their repair |
//! | `messages`, `uses`, `hiding` | files that end with their messages, and those that reports keep |
//! | `removal`, `erasure`, `backup`, `verify`, `check` | deletion and expiry; the commands for operators |
//!
//! Invariants: a record exists before its bytes, and is complete only after they and their checksums are
//! durable. Bytes are deleted because their record was removed or two other nodes have good copies, never
//! because a record is unknown. A complete file never changes.

mod access;
mod anonymous;
mod api;
mod backup;
mod blocks;
mod bucket;
mod check;
mod checksums;
mod claims;
mod content;
mod copies;
mod daily;
mod disk;
mod download;
mod erasure;
mod follow;
mod form;
mod hiding;
mod index;
mod interface;
mod keys;
mod media;
mod messages;
mod metrics;
mod peers;
mod picture;
mod policy;
mod reader;
mod record;
mod removal;
mod routes;
mod scrub;
mod shares;
mod source;
mod spool;
mod status;
mod tasks;
mod uploads;
mod uses;
mod vendor;
mod verify;
mod xml;

pub use backup::{INCOMPLETE, import};
pub use check::check;
pub use form::Received;
pub use hongyan_interfaces::files::{Code, FileError, FileId, FileInfo, FilePage, UploadToken};
pub use record::back_end;
pub use routes::handles;
pub use status::FilesStatus;

use bucket::Bucket;
use disk::Disk;
use hongyan_config::{Config, FilesConfig};
use hongyan_core::{files::uses::UseKey, model::NodeId};
use hongyan_hub::{Hub, ReadQuota, apps::SharedApps, peer_calls::PeerCalls};
use hongyan_interfaces::words::WordFilter;
use hongyan_support::permits::Permits;
use parking_lot::Mutex;
use std::{collections::BTreeSet, sync::Arc};
use tokio::sync::{Notify, OwnedSemaphorePermit, watch};

type Result<T> = std::result::Result<T, FileError>;

const MIB: u64 = 1 << 20;

/// The files of a cluster, as this node serves them.
pub struct Files {
    config: FilesConfig,
    node: NodeId,
    hub: Hub,
    metrics: Arc<metrics::Metrics>,
    apps: SharedApps,
    words: Arc<dyn WordFilter>,
    calls: PeerCalls,
    disk: Arc<Disk>,
    /// Takes new files if it is set.
    bucket: Option<Bucket>,
    index: Mutex<index::Index>,
    /// Whether `index` has been read from the store.
    loaded: watch::Sender<bool>,
    /// A lock for each file, so that it is not completed and deleted at the same time.
    locks: Permits<FileId, 1>,
    shares: shares::Shares,
    checksums_in_use: checksums::InUse,
    copies: copies::Copies,
    scrub: scrub::Scrub,
    blocks: blocks::Blocks,
    /// Bytes of forms whose token has not arrived yet.
    anonymous: anonymous::Budget,
    guests: policy::Guests,
    /// Requests a scan of all uses of files.
    scan_request: Notify,
    /// The uses whose files this node did not know when it checked them.
    unknown_uses: Mutex<BTreeSet<UseKey>>,
}

/// Limits the concurrent reads of the store, so that half of the threads for reads stay free for chat.
fn read_quota() -> ReadQuota {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    ReadQuota::new(cores.max(2), 0)
}

impl Files {
    /// Creates the service and answers other nodes. Creates no directory and contacts no bucket.
    pub fn new(
        config: &Config,
        hub: &Hub,
        apps: &SharedApps,
        calls: &PeerCalls,
        words: Arc<dyn WordFilter>,
    ) -> Result<Arc<Self>> {
        let disk = Arc::new(Disk::new(config));
        disk.remove_spools();

        let scrub = scrub::Scrub::load(&config.data);
        for (id, stamp) in scrub.damaged() {
            disk.note(id, stamp, None, disk.now());
        }

        let files = Arc::new(Self {
            config: config.files.clone(),
            node: NodeId::of(&config.node),
            hub: hub.with_quota(Arc::new(read_quota())),
            metrics: hub.metrics().add(),
            apps: apps.clone(),
            words,
            calls: calls.clone(),
            disk,
            bucket: Bucket::new(&config.files)?,
            index: Mutex::default(),
            loaded: watch::Sender::new(false),
            locks: Permits::default(),
            shares: shares::Shares::default(),
            checksums_in_use: checksums::InUse::default(),
            copies: copies::Copies::new(config, scrub.reached()),
            scrub,
            blocks: blocks::Blocks::default(),
            anonymous: anonymous::Budget::default(),
            guests: policy::Guests::default(),
            scan_request: Notify::new(),
            unknown_uses: Mutex::default(),
        });

        files.answer_peers();
        files.answer_expectations();
        Ok(files)
    }

    /// Follows the records, makes copies, and deletes what has expired. Never returns. Can be called again
    /// after a panic.
    pub async fn run(self: Arc<Self>) {
        self.reset_copies();
        tokio::join!(
            self.follow_records(),
            self.follow_erasures(),
            self.follow_removals(),
            self.follow_reports(),
            Box::pin(self.follow_messages()),
            self.expire_regularly(),
            self.keep_copies(),
            self.reread_damaged(),
            self.scrub.save(),
            self.watch_cluster()
        );
    }

    /// The link to a file.
    ///
    /// * `base`: the public address at which the caller has reached this node. `files.public_url` replaces
    ///   it.
    #[must_use]
    pub fn link(&self, id: FileId, base: &str) -> String {
        let base = if self.config.public_url.is_empty() { base } else { &self.config.public_url };
        format!("{}{}", base.trim_end_matches('/'), id.path())
    }

    /// Checks the name that a client gives to a file, and applies the app's masks, because downloads show it.
    fn name_from_client(&self, app: &str, name: &str) -> Result<String> {
        Ok(self.words.mask_file_name(app, content::name(name)?))
    }

    fn bucket(&self) -> Result<&Bucket> {
        let why = "the file is in a bucket, but this node has no files.s3_url";
        self.bucket.as_ref().ok_or_else(|| FileError::new(Code::Unavailable, why))
    }

    /// Runs a request to the bucket within the share of the file's owner.
    async fn in_share<T>(&self, stored: &record::Stored, request: impl Future<Output = T>) -> T {
        let _share = self.shares.bucket.acquire(stored.owner.clone()).await;
        request.await
    }

    async fn lock(&self, id: FileId) -> OwnedSemaphorePermit {
        self.locks.acquire(id).await
    }

    /// Milliseconds since 1970.
    fn now(&self) -> u64 {
        self.hub.now().millis()
    }
}
