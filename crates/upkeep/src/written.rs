//! Records in the data directory how far a node has written to its database. The file has a version vector
//! of the node's own items. It is saved every second, so it can lag behind.
//!
//! A database can return to an older state, through a restore or a failover. The file lets the node notice
//! this at its next start, even if it cannot reach the regions that have the lost items. It then begins a new
//! epoch, so that its items do not get the numbers of the lost ones.

use hongyan_config::Config;
use hongyan_core::log::Vector;
use hongyan_hub::Hub;
use parking_lot::Mutex;
use std::{path::PathBuf, sync::Arc, time::Duration};
use tracing::debug;

const LOG: &str = "hongyan::node::written";
const INTERVAL: Duration = Duration::from_secs(1);

/// The file, and the vector in it.
pub struct Written {
    path: PathBuf,
    items: Mutex<Vector>,
}

impl Written {
    /// Reads the file. A missing or damaged one is empty. `None` for a node without a database or without a
    /// mesh.
    pub fn load(config: &Config, has_mesh: bool) -> Option<Arc<Self>> {
        if config.store.url.is_empty() || !has_mesh {
            return None;
        }
        let path = config.data_directory().written();
        let items = std::fs::read_to_string(&path).ok().and_then(|text| text.parse().ok());
        Some(Arc::new(Self { path, items: Mutex::new(items.unwrap_or_default()) }))
    }

    /// Covers the recorded items.
    pub fn items(&self) -> Vector {
        self.items.lock().clone()
    }

    /// Adds what the node has written since the last call.
    pub async fn save(&self, hub: &Hub) {
        // The node works without the file, for example with a read-only data directory.
        let _ = self.try_save(hub).await;
    }

    async fn try_save(&self, hub: &Hub) -> anyhow::Result<()> {
        let mut items = hub.read(|view| Ok(Vector::clone(&view.end.vector))).await?;
        items.retain(|item| item.series.node == hub.node());
        // The vector never shrinks, even if the database has lost items.
        items.merge(&self.items());
        if items == self.items() {
            return Ok(());
        }

        tokio::fs::write(&self.path, items.to_string()).await.inspect_err(|error| {
            debug!(
                target: LOG,
                %error,
                path = %self.path.display(),
                "cannot record what this node has written"
            );
        })?;
        *self.items.lock() = items;
        Ok(())
    }

    /// Keeps the file up to date. Never returns.
    pub async fn run(self: Arc<Self>, hub: Hub) {
        let job = hub.jobs().register("written_items");
        loop {
            let run = job.due(INTERVAL).await;
            run.finish(&self.try_save(&hub).await);
        }
    }
}
