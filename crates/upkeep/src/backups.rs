//! Writes a backup of the running node: for `hongyan backup`, and for the schedule.
//!
//! A backup has the store, the apps, the cluster's keys and the uploaded files. If the node is known to lack
//! data, the backup is still written, and its header says what it lacks.

use super::{blocking, inventory::Inventory, now, refill};
use crate::{Services, Storage};
use anyhow::{Context as _, anyhow, ensure};
use hongyan_backup::{Error, Header, Reserve, Sharing, Writer};
use hongyan_config::Config;
use hongyan_core::store::Store as _;
use hongyan_store::Embedded;
use hongyan_support::{data_directory::DataDirectory, pace::Pace};
use std::{
    io::ErrorKind,
    path::{Path, PathBuf},
    sync::Arc,
};

/// The error of a backup that was written, but is older than the cluster's data.
pub const BEHIND: &str =
    "the backup lacks messages that other nodes have, because this node is behind. Back up another node";
/// A backup leaves this much disk space free in addition to the setting `store.reserve`. It is for the
/// messages that arrive until the backup is deleted.
const MARGIN_MIB: u64 = 16;
/// A backup works in steps, and pauses this many times as long as they take. That is longer than a check of
/// the store pauses, because a backup also writes and syncs.
const PAUSE_FACTOR: u32 = 3;

/// Writes the backups of a node.
pub struct Backups {
    config: Config,
    services: Arc<Services>,
    storage: Storage,
    /// Notices that `apps.toml` or the whole store is lost.
    inventory: Arc<Inventory>,
}

impl Backups {
    pub(super) fn hub(&self) -> &hongyan_hub::Hub {
        &self.services.hub
    }

    pub(super) fn new(
        config: &Config,
        services: &Arc<Services>,
        storage: &Storage,
        inventory: &Arc<Inventory>,
    ) -> Arc<Self> {
        Arc::new(Self {
            config: config.clone(),
            services: services.clone(),
            storage: storage.clone(),
            inventory: inventory.clone(),
        })
    }

    /// Whether the node has finished starting. Until then, it may lack data. A suspended node counts too.
    pub(super) fn has_started(&self) -> bool {
        self.services.hub.is_ready() || self.services.hub.is_suspended()
    }

    pub(super) fn store(&self) -> anyhow::Result<&Arc<Embedded>> {
        self.storage.embedded().context(
            "the messages are in the database of store.url. Use its tools, such as pg_dump. Without a \
             bucket, also copy the directory files in the data directories",
        )
    }

    /// Writes a backup to the new directory `to`. Returns what the backup lacks, or `None` if it is complete.
    /// After an error, nothing of it is left.
    ///
    /// * `sharing`: where the backup gets hard links to files, instead of copying them.
    /// * `chain`: 0 or 1. Scheduled backups alternate between two chains, see [`Header::chain`].
    pub async fn write(
        self: &Arc<Self>,
        to: PathBuf,
        sharing: Sharing,
        chain: u8,
    ) -> anyhow::Result<Option<String>> {
        let Services { hub, files, .. } = &*self.services;
        ensure!(self.has_started(), "the node is starting, and may lack data. Try again when it is ready");

        let at = now();
        // A node with a *gap* lacks data that catching up does not bring.
        let is_current = hub.catch_up().await && !hub.has_gap();
        let missing = blocking(self, |this| this.missing()).await?;

        // If this future is dropped, `_stop` ends the work on the blocking thread.
        let (pace, _stop) = Pace::guarded(PAUSE_FACTOR);
        let writer = blocking(self, move |this| this.write_store(&to, sharing, pace)).await?;
        let missing_files = files.backup(&writer).await;

        // An error of `files.backup` is returned from within this closure, because dropping an unfinished
        // writer deletes the backup, and that blocks.
        blocking(&self.config.node, move |node| {
            let mut lacks = missing_files.map_err(explain)?.or(missing);
            if lacks.is_none() && !is_current {
                lacks = Some(BEHIND.into());
            }

            let version = env!("CARGO_PKG_VERSION").into();
            let header = Header { node, version, at, bytes: 0, lacks: lacks.clone(), chain };
            writer.finish(header).map_err(explain)?;
            anyhow::Ok(lacks)
        })
        .await
    }

    /// Describes data that the node once had, and that a backup would lack. `None` if there is none. Blocks.
    fn missing(&self) -> anyhow::Result<Option<String>> {
        let config = &self.config;
        let stored = self.store()?.state()?.vector;
        // During a *refill*, the node has moved its old store aside, and copies a new one from its peers.
        if refill::is_refilling(config) && !refill::old_vector(config).is_ok_and(|old| stored.includes(&old))
        {
            return Ok(Some(format!(
                "some data is only in {}",
                config.data_directory().replaced_store().display()
            )));
        }
        // The backup is marked as incomplete, so that the deletion of old backups spares the last one from
        // before the loss.
        if hongyan_store::is_incomplete(&config.store_directory()) {
            let why =
                "a repair has dropped data. If no backup or node has it, run: hongyan repair --accept-loss";
            return Ok(Some(why.into()));
        }
        Ok(self.inventory.check())
    }

    /// Begins a backup with the store, the apps and the keys. Blocks.
    fn write_store(&self, to: &Path, sharing: Sharing, pace: Arc<Pace>) -> anyhow::Result<Arc<Writer>> {
        let store = self.store()?;
        let data = self.config.data_directory();
        ensure!(to.is_absolute(), "{} is not an absolute path", to.display());
        ensure!(!is_inside_data(to, &data), "{} is inside the data of the node", to.display());
        // Fails if `apps.toml` is damaged, because no node could start from such a backup.
        self.config.all_apps()?;

        let reserve = Reserve {
            data: data.to_path_buf(),
            bytes: (self.config.store.reserve as u64 + MARGIN_MIB) << 20,
        };
        let writer = Writer::create(to, sharing, Some(reserve), pace).map_err(explain)?;
        store.backup(&writer, Path::new(DataDirectory::STORE)).map_err(explain)?;

        if data.apps().exists() {
            writer.copy(Path::new(DataDirectory::APPS), &data.apps(), None).map_err(explain)?;
        }
        if data.cluster().exists() {
            for entry in std::fs::read_dir(data.cluster())? {
                let path = entry?.path();
                // A file with the extension `new` is an unfinished replacement of another one.
                if path.is_file() && path.extension().is_none_or(|extension| extension != "new") {
                    writer.copy(path.strip_prefix(&data)?, &path, None).map_err(explain)?;
                }
            }
        }
        Ok(Arc::new(writer))
    }
}

/// Whether the new directory `to` would lie in the search index, or in something that is backed up.
fn is_inside_data(to: &Path, data: &DataDirectory) -> bool {
    let parent = to.parent().and_then(|parent| parent.canonicalize().ok()).unwrap_or_default();
    let mut names = DataDirectory::BACKED_UP.iter().chain(&[DataDirectory::SEARCH]);
    names.any(|name| data.join(name).canonicalize().is_ok_and(|own| parent.starts_with(own)))
}

/// Adds advice for the operator to the error of a backup.
pub(super) fn explain(error: Error) -> anyhow::Error {
    match error {
        Error::Io(path, error) => {
            let advice = match error.kind() {
                ErrorKind::ReadOnlyFilesystem | ErrorKind::PermissionDenied => {
                    ". The node writes the backup. With the systemd unit, it can write below \
                     /var/lib/hongyan-backup"
                }
                ErrorKind::NotFound => ". The directory for backups has to exist for the node",
                ErrorKind::AlreadyExists => {
                    ". Choose a new directory. If this one is an unfinished backup, delete it"
                }
                _ => "",
            };
            anyhow!("{}: {}{advice}", path.display(), hongyan_pem::describe_io(&error))
        }
        Error::Damaged(damage) => anyhow!("a file is damaged: {damage}. See docs/damage.md"),
        Error::Refused(why) => anyhow!(why),
    }
}
