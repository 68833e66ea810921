//! Reads the store and the search index to find damage before a user does: every `store.scrub`, and for
//! `hongyan verify`.
//!
//! The findings and the progress are kept in a [`State`]. A node with a database has no files of the store,
//! so its scrub reads only the search index.
//!
//! A `Pace` slows reading down with pauses, and counts the bytes. Dropping its guard (`_stop`) ends the
//! blocking work that uses it.
//!
//! Invariant: a finding stays, also across restarts, until a later check of its file succeeds or the store no
//! longer has that file.

use super::{PAUSE_FACTOR, blocking, derivation, inventory::Inventory, metrics::Metrics, now, refill};
use crate::{
    Incomplete, Services, Storage,
    decisions::scrub::{self as decisions, State, Tables},
    status::{Progress, ScrubStatus},
};
use hongyan_backup::Damage;
use hongyan_config::Config;
use hongyan_core::store::{Space, Store as _};
use hongyan_hub::jobs::PeriodicJob;
use hongyan_store::{Embedded, Table};
use hongyan_support::{disk, pace::Pace};
use parking_lot::Mutex;
use std::{
    collections::BTreeMap,
    fs, io,
    path::{Path, PathBuf},
    sync::{
        Arc, Weak,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::time::sleep;

const LOG: &str = "hongyan::node::upkeep::scrub";
/// Pauses are this many times as long as the work, so a scrub works for a tenth of the time.
const SCRUB_PAUSE_FACTOR: u32 = 9;
/// A scrub that takes longer than this, and than `store.scrub`, is late.
const LONGEST_SCRUB: Duration = hongyan_core::time::DAY;
/// How often the node asks the store about new damage and lost journals.
const TICK: Duration = Duration::from_secs(1);
/// No scrub begins this soon after a start.
const START_DELAY: Duration = Duration::from_secs(60);
/// How often damaged files are read again, and a failed scrub is repeated.
const RETRY_INTERVAL: Duration = Duration::from_secs(600);

/// The latest `hongyan verify`.
#[derive(Clone, Default)]
struct Verification {
    /// Counts the bytes that were read. The pace is dropped when the verification ends, so it also tells
    /// whether one runs.
    pace: Weak<Pace>,
    /// The bytes to read.
    total: u64,
}

/// Searches the files of a node for damage, and remembers what it has found.
pub struct Scrub {
    config: Config,
    /// The directory of the store, or the data directory of a node with a database.
    directory: PathBuf,
    /// Where the state is saved.
    file: PathBuf,
    services: Arc<Services>,
    /// `None` on a node with a database.
    store: Option<Arc<Embedded>>,
    /// Is told whether the store is damaged or being refilled.
    incomplete: Arc<Incomplete>,
    /// Notices that `apps.toml` or the whole store is lost.
    inventory: Arc<Inventory>,
    metrics: Arc<Metrics>,
    is_refilling: AtomicBool,
    state: Mutex<State>,
    /// The state as it is on disk. This lock is held during a write, so that the status, which locks only
    /// `state`, does not wait for the disk.
    saved: Mutex<State>,
    job: PeriodicJob,
    verifying: Mutex<Verification>,
    /// Ends the node, and starts it again.
    restart: Box<dyn Fn() + Send + Sync>,
}

impl Scrub {
    pub(super) fn new(
        config: &Config,
        services: &Arc<Services>,
        storage: &Storage,
        incomplete: &Arc<Incomplete>,
        inventory: &Arc<Inventory>,
        metrics: &Arc<Metrics>,
        restart: Box<dyn Fn() + Send + Sync>,
    ) -> Arc<Self> {
        let store = storage.embedded().cloned();
        let directory = if store.is_some() { config.store_directory() } else { config.data.clone() };
        let data = config.data_directory();
        let file = if store.is_some() { data.store().scrub() } else { data.scrub() };
        // Without a saved state, a scrub is due and finds the damage again.
        let state: State = serde_json::from_slice(&fs::read(&file).unwrap_or_default()).unwrap_or_default();

        let this = Self {
            config: config.clone(),
            directory,
            file,
            services: services.clone(),
            store,
            incomplete: incomplete.clone(),
            inventory: inventory.clone(),
            metrics: metrics.clone(),
            saved: Mutex::new(state.clone()),
            state: Mutex::new(state),
            is_refilling: AtomicBool::new(false),
            job: services.hub.jobs().register("scrub").lasting(config.store.scrub.max(LONGEST_SCRUB)),
            verifying: Mutex::default(),
            restart,
        };
        this.publish();
        Arc::new(this)
    }

    /// Whether a file of the store is known to be damaged.
    pub fn is_damaged(&self) -> bool {
        !self.state.lock().damage.is_empty()
    }

    /// Whether a refill is unfinished: the node still has the old store that it is replacing.
    pub fn is_refilling(&self) -> bool {
        self.is_refilling.load(Ordering::Relaxed)
    }

    /// The end of the last scrub, and the progress of `hongyan verify`.
    pub fn status(&self) -> ScrubStatus {
        let Verification { pace, total } = self.verifying.lock().clone();
        let verifying = pace.upgrade().map(|pace| Progress { bytes: pace.bytes(), total });
        ScrubStatus { finished: self.state.lock().finished, verifying }
    }

    fn damage(&self) -> Vec<Damage> {
        self.state.lock().damage_in(&self.directory)
    }

    pub(super) fn problems(&self) -> Vec<String> {
        self.state.lock().problems(&self.config.node, &self.directory)
    }

    /// Updates the metrics, and what other nodes are told.
    pub(super) fn publish(&self) {
        self.update(|_| {});
    }

    /// Changes the state, and publishes it. Blocks to save it, if it differs from the one on disk.
    fn update(&self, change: impl FnOnce(&mut State)) {
        let mut saved = self.saved.lock();
        let mut state = self.state.lock().clone();
        change(&mut state);

        // The state is saved first, so that a finding that was reported survives a crash.
        if *saved != state {
            match self.save(&state) {
                Ok(()) => saved.clone_from(&state),
                Err(error) => tracing::debug!(target: LOG, %error, "cannot store the progress of the scrub"),
            }
        }
        self.state.lock().clone_from(&state);

        let has_failed = state.failed_read.is_some() || self.job.status().error.is_some();
        let is_refilling = refill::is_refilling(&self.config);
        self.is_refilling.store(is_refilling, Ordering::Relaxed);

        let damaged = state.damage.len() + usize::from(self.inventory.problem().is_some());
        // A failed check and an unfinished refill name no file, but make the metric at least 1.
        self.metrics.damaged.set(damaged.max((has_failed || is_refilling).into()) as i64);
        self.metrics.scrubbed.set(state.finished.unwrap_or_default() as i64);
        self.incomplete.set_damaged(!state.damage.is_empty() || is_refilling);
    }

    fn save(&self, state: &State) -> io::Result<()> {
        disk::replace(&self.file, &serde_json::to_vec(state)?)
    }

    /// The path as the state has it: relative to the directory of the store.
    fn relative_path(&self, path: &Path) -> PathBuf {
        path.strip_prefix(&self.directory).unwrap_or(path).into()
    }

    fn add_damage(&self, state: &mut State, Damage { file, what }: Damage) {
        if state.damage.insert(self.relative_path(&file), what.clone()).is_none() {
            tracing::error!(
                target: LOG,
                file = %file.display(),
                what,
                "a file of the store is damaged. See: hongyan status"
            );
        }
    }

    /// Checks the structure of the store, including its journals, and then the tables that `which` selects.
    /// Blocks.
    fn check_store(&self, which: Tables, pace: &Pace) -> anyhow::Result<()> {
        let Some(store) = &self.store else { return Ok(()) };
        let state_at_start = self.state.lock().clone();

        let mut structural_damage = store.verify_structure()?;
        if !structural_damage.is_empty() {
            // The engine can shorten a journal while it is read, so only the result of a second check counts.
            structural_damage = store.verify_structure()?;
        }
        // If a journal is damaged, this saves its content from memory to tables, and begins a new journal.
        if let Err(error) = store.rescue(&mut structural_damage) {
            tracing::error!(
                target: LOG,
                %error,
                "cannot replace a damaged journal. The store accepts no more writes"
            );
        }

        // Drops the findings of files that are gone or sound again, and adds the new structural ones. A
        // damaged table stays recorded until it is read again.
        let tables: BTreeMap<_, Table> =
            store.tables().into_iter().map(|table| (self.relative_path(&table.path), table)).collect();
        self.update(|state| {
            state.damage.retain(|name, _| {
                tables.contains_key(name)
                    || structural_damage.iter().any(|damage| self.relative_path(&damage.file) == *name)
            });
            structural_damage.into_iter().for_each(|damage| self.add_damage(state, damage));
        });

        for (name, table) in tables.into_iter().filter(|(name, _)| state_at_start.selects(which, name)) {
            let damage = table.verify(pace)?;
            self.update(|state| {
                match damage {
                    Some(damage) => self.add_damage(state, damage),
                    None => drop(state.damage.remove(&name)),
                }
                if which == Tables::Remaining {
                    state.reached = Some(name);
                }
            });
        }
        Ok(())
    }

    /// Reads the store and the index to their end. Returns the damaged files of the index. Blocks.
    fn scrub(&self, which: Tables, pace: &Pace) -> anyhow::Result<Vec<PathBuf>> {
        // A scrub is whole unless it resumes an interrupted one. Only a whole one clears `failed_read`.
        let is_whole = which == Tables::All || self.state.lock().reached.is_none();
        self.check_store(which, pace)?;
        let index_files = self.services.search.verify(pace)?;
        self.job.recover();
        self.update(|state| state.finish(now(), is_whole));
        Ok(index_files)
    }

    /// Reads the whole store now. [`Self::is_damaged`] has the result.
    pub async fn verify_store(self: &Arc<Self>) -> anyhow::Result<()> {
        let (pace, _stop) = Pace::guarded(PAUSE_FACTOR);
        blocking(self, move |this| this.check_store(Tables::All, &pace)).await
    }

    /// Saves the content of a damaged journal while it is still in memory. Call it after the last write, too.
    pub async fn check_journals(self: &Arc<Self>) {
        if let Err(error) = blocking(self, |this| this.check_store(Tables::None, &Pace::default())).await {
            tracing::warn!(target: LOG, %error, "cannot check the journals of the store");
        }
    }

    /// Reads all data of the node now. Returns a line for each damaged file.
    pub async fn verify(self: &Arc<Self>) -> anyhow::Result<Vec<String>> {
        let Services { files, search, .. } = &*self.services;
        let (pace, _stop) = Pace::guarded(PAUSE_FACTOR);
        let table_bytes = blocking(&self.store, |store| {
            let tables = store.iter().flat_map(|store| store.tables());
            anyhow::Ok(tables.filter_map(|table| Some(table.path.metadata().ok()?.len())).sum::<u64>())
        });
        let total = table_bytes.await? + search.size() + files.bytes_on_disks().await.unwrap_or_default();
        *self.verifying.lock() = Verification { pace: Arc::downgrade(&pace), total };

        let index_files =
            blocking(&(self.clone(), pace.clone()), |(this, pace)| this.scrub(Tables::All, &pace)).await?;
        let mut lines: Vec<_> = self.damage().iter().map(ToString::to_string).collect();
        lines.extend(index_files.iter().map(|part| {
            format!("{}: it was damaged. The node builds it again; nothing is lost", part.display())
        }));
        lines.extend(self.inventory.check());

        match files.verify(&pace).await {
            Ok(damaged) => lines.extend(damaged.iter().map(ToString::to_string)),
            Err(error) => lines.push(format!("the uploaded files cannot be verified: {error}")),
        }
        Ok(lines)
    }

    /// Never returns.
    pub async fn run(self: Arc<Self>) {
        tokio::join!(
            self.follow_damage(),
            self.watch_journals(),
            self.scrub_when_due(),
            self.inventory.watch(|| self.publish())
        );
    }

    /// Records the damage that reads meet, and notices when it is gone.
    async fn follow_damage(self: &Arc<Self>) {
        let Some(store) = &self.store else { return };
        let (pace, _stop) = Pace::guarded(PAUSE_FACTOR);
        let shared = (self.clone(), pace);
        let mut next_check = Instant::now();
        loop {
            let read_damage = store.take_damage();
            // A check that is due can end in a restart, which would interrupt `hongyan verify`.
            let is_verifying = self.verifying.lock().pace.strong_count() > 0;
            let is_due = self.is_damaged() && Instant::now() >= next_check && !is_verifying;
            if is_due || !read_damage.is_empty() {
                let work = blocking(&shared, move |(this, pace)| {
                    this.update(|state| {
                        read_damage.into_iter().for_each(|damage| this.add_read_damage(state, damage));
                    });
                    if is_due { this.check_store(Tables::Damaged, &pace) } else { Ok(()) }
                });
                // After an error, the findings stay, and are checked again later.
                let _ = work.await;
            }
            if is_due && self.is_damaged() {
                next_check = Instant::now() + RETRY_INTERVAL;
                self.restart_to_derive(store);
            }
            sleep(TICK).await;
        }
    }

    /// Restarts the node if all damaged tables can be derived from the log again, and that does not take too
    /// long.
    fn restart_to_derive(&self, store: &Embedded) {
        let Ok(state) = store.state() else { return };
        let is_derived = self.damage().iter().all(|damage| hongyan_store::is_derived_file(&damage.file));
        let has_space = store.space() == Space::Free;

        if decisions::restarts_to_derive(is_derived, has_space, state.seq - state.trimmed)
            && derivation::request(&self.config)
        {
            tracing::warn!(
                target: LOG,
                "the node restarts, and derives the damaged tables from its log again"
            );
            (self.restart)();
        }
    }

    /// Checks the journals as soon as one seems lost, while its content is still in memory.
    async fn watch_journals(self: &Arc<Self>) {
        let Some(store) = &self.store else { return };
        let shared = (store.clone(), Arc::new(Mutex::default()));
        loop {
            let is_missing = blocking(&shared, |(store, sizes)| {
                anyhow::Ok(store.probe_for_lost_journal(&mut sizes.lock()))
            });
            if is_missing.await.unwrap_or_default() {
                self.check_journals().await;
            }
            sleep(TICK).await;
        }
    }

    /// Records the damage that a read has met. If the engine cannot name a file, it names the directory.
    fn add_read_damage(&self, state: &mut State, damage: Damage) {
        if damage.file.is_dir() {
            state.failed_read = Some(damage.what);
        } else {
            self.add_damage(state, damage);
        }
    }

    /// Runs the regular scrubs, and those that are requested. Each resumes an interrupted one, if there is
    /// any.
    async fn scrub_when_due(self: &Arc<Self>) {
        let every = self.config.store.scrub;
        let (pace, _stop) = Pace::guarded(SCRUB_PAUSE_FACTOR);
        let shared = (self.clone(), pace);

        let mut pause = decisions::pause(START_DELAY, every);
        loop {
            let run = self.job.due(pause).await;
            pause = decisions::pause(RETRY_INTERVAL, every);

            let is_due = self.state.lock().is_due(every, now());
            if !is_due && !run.is_requested() {
                continue;
            }

            let result = blocking(&shared, |(this, pace)| this.scrub(Tables::Remaining, &pace)).await;
            if let Err(error) = &result {
                tracing::error!(
                    target: LOG,
                    %error,
                    "cannot check the store for damage. The node tries again"
                );
                self.metrics.damaged.set(self.damage().len().max(1) as i64);
            }
            run.finish(&result);
        }
    }
}
