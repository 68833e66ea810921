//! Keeps the data of a node safe, and deletes what it must not keep.
//!
//! | module | purpose |
//! | --- | --- |
//! | `decisions` | the rules of the other modules, as pure functions |
//! | `storage` | opens the embedded store or the database |
//! | `directory`, `cluster_files`, `inventory` | check the data directory for unfinished work and lost files |
//! | `future` | decides about a start with future timestamps, and restarts a node whose clock was set back |
//! | `leaps` | notices a clock that has leapt ahead |
//! | `scrub` | finds damage |
//! | `derivation` | derives damaged tables from the log again |
//! | `healing`, `refill` | replace a damaged store with a copy from a peer |
//! | `incomplete`, `written` | notice that a store or a database lacks items |
//! | `backups`, `schedule` | write backups, on request and regularly |
//! | `replies` | indexes the replies that older releases have stored |
//! | `retention`, `purge` | delete old items, and remove deleted content from the files |
//!
//! Most `tracing` calls of this crate set a target under `hongyan::node`, because the manual documents that
//! name.

mod backups;
pub mod cluster_files;
mod decisions;
pub mod derivation;
mod directory;
pub mod future;
mod healing;
pub mod incomplete;
mod inventory;
pub mod leaps;
mod metrics;
mod purge;
mod refill;
pub mod replies;
pub mod retention;
mod schedule;
mod scrub;
pub mod status;
mod storage;
mod written;

pub use backups::{BEHIND, Backups};
pub use directory::prepare;
pub use healing::Healing;
pub use incomplete::Incomplete;
pub use inventory::{accept_loss, accept_store, begin_import, has_lost_apps, lost_file, note_new_database};
pub use purge::Purge;
pub use refill::{Restart, is_refilling, old_vector, request as request_refill};
pub use schedule::Schedule;
pub use scrub::Scrub;
pub use storage::Storage;
pub use written::Written;

use hongyan_config::Config;
use hongyan_files::Files;
use hongyan_hub::{
    Hub,
    peer_calls::PeerCalls,
    problems::{Kind, Problem},
    supervisor::Supervisor,
};
use hongyan_search::Search;
use hongyan_support::task::blocking;
use hongyan_webhooks::Webhooks;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// The ratio of pauses to work for a check that somebody waits for.
const PAUSE_FACTOR: u32 = 1;

/// The parts of a node that keep data.
pub struct Services {
    /// Requests and reads.
    pub hub: Hub,
    /// Calls to and from other nodes.
    pub calls: PeerCalls,
    /// Uploaded files.
    pub files: Arc<Files>,
    /// The search index.
    pub search: Arc<Search>,
    /// The events that wait for a webhook.
    pub webhooks: Arc<Webhooks>,
    /// The state of the server API, which erases users.
    pub api: Arc<hongyan_api::Services>,
}

/// The upkeep of a running node.
pub struct Upkeep {
    node: String,
    inventory: Arc<inventory::Inventory>,
    /// The search for damage.
    pub scrub: Arc<Scrub>,
    /// Writes backups.
    pub backups: Arc<Backups>,
    /// `None` without `backup.to`.
    pub schedule: Option<Arc<Schedule>>,
    /// `None` unless the node has both a mesh and an embedded store.
    pub healing: Option<Arc<Healing>>,
}

impl Upkeep {
    /// Cancelling `stop` begins the drain. `restart` ends the node and starts it again.
    pub fn new(
        config: &Config,
        services: &Arc<Services>,
        storage: &Storage,
        incomplete: &Arc<Incomplete>,
        stop: &CancellationToken,
        restart: Box<dyn Fn() + Send + Sync>,
    ) -> Arc<Self> {
        refill::keep_backups(config);

        let metrics: Arc<metrics::Metrics> = services.hub.metrics().add();
        let inventory = inventory::Inventory::new(config);
        let scrub = Scrub::new(config, services, storage, incomplete, &inventory, &metrics, restart);
        let backups = Backups::new(config, services, storage, &inventory);
        let schedule = config.backup.is_on().then(|| Schedule::new(config, &backups, &metrics));
        let healing = match storage.embedded() {
            Some(store) if config.mesh.listen.is_some() => {
                Some(Healing::new(config, services, store, &scrub, incomplete, stop))
            }
            _ => None,
        };

        Arc::new(Self { node: config.node.clone(), inventory, scrub, backups, schedule, healing })
    }

    /// Starts the background work.
    pub fn tasks(&self, tasks: &mut Supervisor) {
        tasks.spawn("scrub", &self.scrub, Scrub::run);
        if let Some(schedule) = &self.schedule {
            tasks.spawn("backups", schedule, Schedule::run);
        }
        if let Some(healing) = &self.healing {
            tasks.spawn("healing", healing, Healing::run);
        }
    }

    /// The damage of this node, and the problems of its existing backups.
    pub fn problems(&self) -> Vec<Problem> {
        let lost_file = |what| format!("{} has a damaged or lost file: {what}", self.node);
        let mut problems = Kind::Damaged.each(self.scrub.problems());
        problems.extend(Kind::Damaged.each(self.inventory.problem().map(lost_file)));

        if let Some(schedule) = &self.schedule {
            problems.extend(Kind::Backup.each(schedule.problems()));
        }
        problems
    }
}

/// Seconds since 1970.
fn now() -> u64 {
    hongyan_hub::now().0 / 1_000_000
}
