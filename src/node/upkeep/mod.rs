//! Keeps the data of a node safe: finds damage, heals it from a peer, and makes backups.

mod backups;
pub(crate) mod cluster_files;
mod directory;
mod healing;
mod inventory;
mod metrics;
mod refill;
mod schedule;
mod scrub;

pub(crate) use directory::prepare;
pub(crate) use inventory::{accept_loss, has_lost_apps, lost_file};
pub use refill::Restart;
pub(crate) use refill::request as request_refill;
pub(super) use refill::{is_refilling, old_vector};

use super::{incomplete::Incomplete, storage::Storage};
use crate::services::Services;
use hongyan_admin::Problem;
use hongyan_config::Config;
use hongyan_hub::supervisor::Supervisor;
use hongyan_support::task::blocking;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// Work that somebody waits for pauses for as long as it has worked.
const PAUSE_FACTOR: u32 = 1;

pub(super) struct Upkeep {
    node: String,
    inventory: Arc<inventory::Inventory>,
    pub scrub: Arc<scrub::Scrub>,
    pub backups: Arc<backups::Backups>,
    /// `None` without `backup.to`.
    pub schedule: Option<Arc<schedule::Schedule>>,
    /// `None` without a mesh, and with a database.
    pub healing: Option<Arc<healing::Healing>>,
}

impl Upkeep {
    /// `stop` begins the drain of the node.
    pub fn new(
        config: &Config,
        services: &Arc<Services>,
        storage: &Storage,
        incomplete: &Arc<Incomplete>,
        stop: &CancellationToken,
    ) -> Arc<Self> {
        let metrics: Arc<metrics::Metrics> = services.hub.metrics().add();
        let inventory = inventory::Inventory::new(config);
        let scrub = scrub::Scrub::new(config, services, storage, incomplete, &inventory, &metrics);
        let backups = backups::Backups::new(config, services, storage, &inventory);
        let schedule = config.backup.is_on().then(|| schedule::Schedule::new(config, &backups, &metrics));
        let store = storage.embedded().filter(|_| config.mesh.listen.is_some());
        let healing =
            store.map(|store| healing::Healing::new(config, services, store, &scrub, incomplete, stop));
        Arc::new(Self { node: config.node.clone(), inventory, scrub, backups, schedule, healing })
    }

    pub fn tasks(&self, tasks: &mut Supervisor) {
        tasks.spawn("scrub", &self.scrub, scrub::Scrub::run);
        if let Some(schedule) = &self.schedule {
            tasks.spawn("backups", schedule, schedule::Schedule::run);
        }
        if let Some(healing) = &self.healing {
            tasks.spawn("healing", healing, healing::Healing::run);
        }
    }

    pub fn problems(&self) -> impl Iterator<Item = Problem> {
        let damage = self
            .scrub
            .problems()
            .into_iter()
            .chain(
                self.inventory
                    .problem()
                    .map(|what| format!("{} has a damaged or lost file: {what}", self.node)),
            )
            .chain(self.healing.as_ref().and_then(|healing| healing.problem()));
        let backups = self.schedule.iter().flat_map(|schedule| schedule.problems());
        damage
            .map(|text| Problem { kind: "damaged", text })
            .chain(backups.map(|text| Problem { kind: "backup", text }))
    }
}

/// Seconds since 1970.
pub(super) fn now() -> u64 {
    hongyan_hub::now().0 / 1_000_000
}
