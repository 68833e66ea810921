//! Notices that `apps.toml` or the whole store is lost. A node can start without them, so marker files record that they existed.
//!
//! | path in the data directory | meaning |
//! | --- | --- |
//! | `had-apps` | the keys of the apps in `apps.toml`, one per line |
//! | `had-store` | a node has used a store here |
//! | `db/replaces-lost` | this store was created in place of a missing one, and has no peers to fill it |

use super::{blocking, cluster_files};
use hongyan_config::{Config, apps_file};
use hongyan_support::disk;
use parking_lot::Mutex;
use std::{fs, io, path::PathBuf, sync::Arc, time::Duration};

const INTERVAL: Duration = Duration::from_secs(1);
const HAD_APPS: &str = "had-apps";
const HAD_STORE: &str = "had-store";
const ACCEPT: &str = "If that is intended, run: hongyan repair --accept-loss";

fn replaces_lost(config: &Config) -> PathBuf {
    config.store_directory().join("replaces-lost")
}

/// Call this before a single node creates its store.
pub(super) fn note_new_store(config: &Config) -> io::Result<()> {
    if !config.data.join(HAD_STORE).exists() {
        return Ok(());
    }
    disk::create_directory(&config.store_directory())?;
    disk::replace(&replaces_lost(config), &[])
}

/// Whether `apps.toml` is missing or empty, and had an app that the configuration does not have.
pub(crate) fn has_lost_apps(config: &Config) -> bool {
    let keys = fs::read_to_string(config.data.join(HAD_APPS)).unwrap_or_default();
    !apps_file::path(&config.data).metadata().is_ok_and(|file| file.len() > 0)
        && keys.lines().any(|key| !config.apps.iter().any(|app| *app.key == *key))
}

/// What is lost, with advice.
pub(crate) fn lost_file(config: &Config) -> Option<String> {
    let (path, what) = if replaces_lost(config).exists() {
        (
            config.store_directory(),
            "it was missing at a start, so the node has begun without its messages and bans. Mount its disk, or restore a backup",
        )
    } else if has_lost_apps(config) {
        (apps_file::path(&config.data), "it had apps, and is now missing or empty. Copy it from a backup")
    } else {
        return None;
    };
    Some(format!("{}: {what}. {ACCEPT}", path.display()))
}

/// Ends the reports of [`lost_file`]. Returns whether there was one.
pub(crate) fn accept_loss(config: &Config) -> io::Result<bool> {
    let was_reported = lost_file(config).is_some();
    if has_lost_apps(config) {
        disk::remove(&config.data.join(HAD_APPS))?;
    }
    disk::remove(&replaces_lost(config)).map(|()| was_reported)
}

pub(super) struct Inventory {
    config: Config,
    problem: Mutex<Option<String>>,
}

impl Inventory {
    /// The store has to be open.
    pub fn new(config: &Config) -> Arc<Self> {
        Arc::new(Self { config: config.clone(), problem: Mutex::new(lost_file(config)) })
    }

    /// The result of the last check.
    pub fn problem(&self) -> Option<String> {
        self.problem.lock().clone()
    }

    /// Records what the data directory has, and returns what is wrong. Blocks.
    pub fn check(&self) -> Option<String> {
        let config = &self.config;
        if config.store.url.is_empty() {
            self.record(HAD_STORE, "");
        }
        let problem = if let Ok(apps) = apps_file::load(&config.data) {
            if !has_lost_apps(config) {
                self.record(HAD_APPS, &apps.iter().map(|app| &*app.key).collect::<Vec<_>>().join("\n"));
            }
            lost_file(config).or_else(|| cluster_files::damage(config))
        } else {
            // The error can quote the file, and the status needs no token.
            let path = apps_file::path(&config.data);
            Some(format!("{}: it cannot be loaded. See: hongyan check", path.display()))
        };
        self.problem.lock().clone_from(&problem);
        problem
    }

    fn record(&self, name: &str, content: &str) {
        let path = self.config.data.join(name);
        if !fs::read_to_string(&path).is_ok_and(|stored| stored == content)
            && let Err(error) = disk::replace(&path, content.as_bytes())
        {
            tracing::debug!(%error, name, "cannot write to the data directory");
        }
    }

    /// Checks after each change of `apps.toml`, and then calls `publish`. Never returns.
    pub async fn watch(self: &Arc<Self>, publish: impl Fn()) {
        if let Some(problem) = self.problem() {
            tracing::error!(problem, "data is lost");
        }
        let (mut checked, mut had_problem) = (None, false);
        loop {
            let file = tokio::fs::metadata(apps_file::path(&self.config.data)).await;
            let version = file.ok().map(|file| (file.len(), file.modified().ok()));
            if checked.replace(version) != Some(version) || had_problem || self.problem().is_some() {
                had_problem = !matches!(blocking(self, |this| anyhow::Ok(this.check())).await, Ok(None));
                publish();
            }
            tokio::time::sleep(INTERVAL).await;
        }
    }
}
