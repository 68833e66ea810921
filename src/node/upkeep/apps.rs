//! Notices when `apps.toml` is lost or unreadable. The node keeps its apps in memory, so only the next start would show that.

use super::blocking;
use hongyan_config::{Config, apps_file};
use parking_lot::Mutex;
use std::{
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

const INTERVAL: Duration = Duration::from_secs(1);

pub(super) struct AppsFile {
    data: PathBuf,
    had_apps: AtomicBool,
    problem: Mutex<Option<String>>,
}

impl AppsFile {
    pub fn new(config: &Config) -> Arc<Self> {
        Arc::new(Self {
            data: config.data.clone(),
            had_apps: AtomicBool::new(false),
            problem: Mutex::default(),
        })
    }

    /// The result of the last check.
    pub fn problem(&self) -> Option<String> {
        self.problem.lock().clone()
    }

    /// Reads the file, and returns what is wrong with it. Blocks.
    pub fn check(&self) -> Option<String> {
        let path = apps_file::path(&self.data);
        let has_content = path.metadata().is_ok_and(|file| file.len() > 0);
        let what = match apps_file::load(&self.data) {
            // The error can quote the file, and the status needs no token.
            Err(_) => Some("it cannot be loaded. See: hongyan check"),
            Ok(apps) if has_content => {
                self.had_apps.store(!apps.is_empty(), Ordering::Relaxed);
                None
            }
            Ok(_) => self
                .had_apps
                .load(Ordering::Relaxed)
                .then_some("it had apps, and is now missing or empty. Copy it from a backup, or restart the node if that is intended"),
        };
        let problem = what.map(|what| format!("{}: {what}", path.display()));
        self.problem.lock().clone_from(&problem);
        problem
    }

    /// Checks the file after each change. Never returns.
    pub async fn run(self: Arc<Self>) {
        let mut checked = None;
        loop {
            let file = tokio::fs::metadata(apps_file::path(&self.data)).await;
            let version = file.ok().map(|file| (file.len(), file.modified().ok()));
            if checked.replace(version) != Some(version) || self.problem().is_some() {
                // The check keeps its result.
                let _ = blocking(&self, |this| anyhow::Ok(this.check())).await;
            }
            tokio::time::sleep(INTERVAL).await;
        }
    }
}
