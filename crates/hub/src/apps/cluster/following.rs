//! Follows the changes of the cluster and of this node's files, and ends overlaps.

use super::{ClusterApps, state::Unsaved};
use hongyan_core::{
    log::Table,
    model::{Timestamp, UserKey},
};
use std::{sync::Arc, time::Duration};
use tracing::{info, warn};

/// While an overlap runs, the node reads the clock at least this often, because the clock can be set.
const CLOCK_INTERVAL: Duration = Duration::from_secs(60);
/// The pause after the changes of this node's files could not be stored.
const RETRY_PAUSE: Duration = Duration::from_secs(10);

impl ClusterApps {
    /// Follows the changes of the cluster and of this node's files. Never returns.
    pub async fn run(self: Arc<Self>) {
        tokio::join!(self.follow_cluster(), self.follow_files());
    }

    /// Stores the changes of this node's files in the cluster.
    async fn follow_files(&self) {
        loop {
            crate::follow::ready(&self.hub).await;
            match self.save_all().await {
                Ok(()) => self.reconfigured.notified().await,
                Err(error) => {
                    warn!(%error, "cannot store the changes of the configured apps. Only this node has them");
                    tokio::time::sleep(RETRY_PAUSE).await;
                }
            }
        }
    }

    async fn save_all(&self) -> anyhow::Result<()> {
        let _updating = self.updating.lock().await;
        self.load().await?;

        let keys: Vec<_> = self.state.lock().unsaved.keys().cloned().collect();
        let mut result = Ok(());
        for key in keys {
            result = result.and(self.save(&key).await);
        }
        result
    }

    /// Stores what the last load has found in this node's files about one app, and loads the apps again.
    pub(super) async fn save(&self, key: &str) -> anyhow::Result<()> {
        let unsaved = self.state.lock().unsaved.get(key).cloned();
        let Some(Unsaved { entry, changed }) = unsaved else { return Ok(()) };
        for field in entry.ignored.keys() {
            warn!(
                app = key,
                field, "a value in the files has no effect, because the cluster keeps another one"
            );
        }

        // The app comes first. After a crash in between, the next start applies the change again.
        if let Some(stored) = changed {
            self.write_app(key, &stored).await?;
            info!(app = key, "a changed file has changed an app of the cluster");
        }
        let entry = self.cipher.seal(key, serde_json::to_value(entry)?)?;
        let node = self.hub.node().to_string();
        self.hub.set_record(Table::CONFIGURED_APPS, &UserKey::of_app(key), &node, Some(&entry)).await?;

        self.state.lock().served.remove(key);
        Ok(self.load().await?)
    }

    /// Follows the changes that any node makes, and ends overlaps.
    async fn follow_cluster(&self) {
        let mut watch = self.hub.watch(&[Table::APPS], Duration::ZERO);
        let mut loaded = self.hub.now();
        loop {
            let longest_wait = match self.next_overlap_end(loaded) {
                Some(end) => end.since(self.hub.now()).min(CLOCK_INTERVAL),
                None => Duration::MAX,
            };
            // Both a change and the end of an overlap are reasons to load the apps again.
            let _ = tokio::time::timeout(longest_wait, watch.next()).await;

            let _updating = self.updating.lock().await;
            loaded = self.hub.now();
            // `apply_apps` awaits the load, and then tells the state machine up to which position of the log
            // the apps are in effect.
            watch.done("read the changes of the cluster's apps", self.hub.apply_apps(self.load()).await);
        }
    }

    /// The first end of an overlap after this time.
    fn next_overlap_end(&self, after: Timestamp) -> Option<Timestamp> {
        let state = self.state.lock();
        let ends = state.readable().flat_map(|stored| &stored.previous).map(|(_, until)| *until);
        ends.filter(|until| *until > after).min()
    }
}
