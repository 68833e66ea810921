//! Marks a log with the id of its cluster, so that a member never spreads the data of another installation.
//!
//! The id is a record in the log, and a note beside it. A store that is still being copied, or was repaired, can lack the record.
//! Repaired files can lack the note instead. A node outside the cluster removes the note.

use anyhow::{Context as _, bail, ensure};
use hongyan_config::Config;
use hongyan_core::{
    log::{FactKey, Table},
    model::UserKey,
    store::{Change, Note, State, Store, StoreError},
};
use hongyan_hub::Hub;
use hongyan_mesh::trust::Roster;
use tracing::warn;

/// A store has more than one note only if members of several clusters have started with it at the same moment.
const MAX_NOTES: usize = 100;
const LAST_NODE: &str = "If no other node is left, use: hongyan serve --authoritative";

fn is_marked(store: &dyn Store, cluster: u64) -> Result<bool, StoreError> {
    Ok(store
        .fact(&FactKey::Record(Table::CLUSTER_IDS, UserKey::of_cluster(), cluster.to_string().into()))?
        .is_some())
}

/// Stores the id of the roster's cluster, unless it is there.
pub(super) async fn mark(hub: &Hub, roster: &Roster) -> anyhow::Result<()> {
    let Some(cluster) = roster.cluster() else { return Ok(()) };
    let is_marked = hub.read(move |view| {
        let origin = Origin::read(view.store, Some(cluster))?;
        origin.write(view.store, Some(cluster), origin.is_importing).map(|()| origin.is_marked)
    });
    if !is_marked.await? {
        hub.set_record(Table::CLUSTER_IDS, &UserKey::of_cluster(), &cluster.to_string(), Some(&true)).await?;
    }
    Ok(())
}

/// What a store says about its origin.
struct Origin {
    /// Whether its log has the id of this node's cluster.
    is_marked: bool,
    /// Whether it has the note of this node's cluster.
    is_noted: bool,
    /// The notes of other clusters.
    others: Vec<Note>,
    is_importing: bool,
    state: State,
}

impl Origin {
    fn read(store: &dyn Store, cluster: Option<u64>) -> Result<Self, StoreError> {
        let notes = store.notes(Note::all_clusters(), MAX_NOTES)?.into_iter().map(|(note, _)| note);
        let (own, others): (Vec<_>, _) =
            notes.partition(|note| Some(note) == cluster.map(Note::cluster).as_ref());
        Ok(Self {
            is_marked: cluster.map_or(Ok(false), |cluster| is_marked(store, cluster))?,
            is_noted: !own.is_empty(),
            others,
            is_importing: store.notes_of(&[Note::importing()])?.pop().flatten().is_some(),
            state: store.state()?,
        })
    }

    /// Whether the store of `config` has the record, and no sign of a use outside the cluster.
    fn is_own(&self, config: &Config) -> bool {
        self.is_marked && self.others.is_empty() && (self.is_noted || config.store.url.is_empty())
    }

    /// Fails if the node of `config` would mix two installations with this store. Blocks.
    fn check(&self, config: &Config) -> anyhow::Result<()> {
        let is_database = !config.store.url.is_empty();
        if !config.managed {
            ensure!(
                !is_database || self.others.is_empty(),
                "the database belongs to a cluster that this node has not joined. Correct store.url, or use hongyan node join. {LAST_NODE}"
            );
            return Ok(());
        }
        let is_repaired = !is_database && hongyan_store::has_lost_items(&config.store_directory());
        let may_lack_record = is_repaired || self.is_importing || !self.state.was_complete();
        if self.is_own(config)
            || self.others.is_empty() && (self.state.vector.is_empty() || may_lack_record && self.is_noted)
        {
            return Ok(());
        }
        ensure!(
            !is_repaired || !self.others.is_empty(),
            "the store has other data than this node's cluster, or a repair has dropped the id of the cluster. If it is this node's own store, start the node once with: hongyan serve --authoritative"
        );
        let remedy = if is_database {
            "Correct store.url, or use an empty database".into()
        } else {
            format!("Check store.url, or move {} away", config.store_directory().display())
        };
        bail!(
            "the store has other data than this node's cluster, was used outside it, or is older than its first invitation. {remedy}. {LAST_NODE}"
        )
    }

    /// Notes this cluster instead of any other, and whether an import is running.
    fn write(&self, store: &dyn Store, cluster: Option<u64>, is_importing: bool) -> Result<(), StoreError> {
        let mut changes: Vec<_> = self.others.iter().map(|note| Change::Note(note.clone(), None)).collect();
        changes.extend(cluster.filter(|_| !self.is_noted).map(|id| Change::Note(Note::cluster(id), Some(0))));
        if is_importing != self.is_importing {
            changes.push(Change::Note(Note::importing(), is_importing.then_some(0)));
        }
        if changes.is_empty() { Ok(()) } else { store.clean(&changes) }
    }
}

fn cluster_of(config: &Config) -> anyhow::Result<Option<u64>> {
    Ok(if config.managed { Roster::load(&config.cluster_directory())?.cluster() } else { None })
}

/// Notes the node's cluster in its store. Fails if the store has other data, or only a part of an import. Blocks.
pub(in crate::node) fn claim(config: &Config, store: &dyn Store) -> anyhow::Result<()> {
    let cluster = cluster_of(config)?;
    let origin = match Origin::read(store, cluster) {
        Ok(origin) => origin,
        // Files that cannot be read have to start in order to heal.
        Err(_) if config.store.url.is_empty() => return Ok(()),
        Err(error) => return Err(error.into()),
    };
    if !config.authoritative {
        origin.check(config)?;
        ensure!(
            !origin.is_importing,
            "hongyan import has not finished. Run it again. If the old store is lost, start the node once with: hongyan serve --authoritative"
        );
    }
    if let Err(error) = origin.write(store, cluster, false) {
        // A node with a full disk has to start, too.
        warn!(%error, "cannot note the cluster in the store");
    }
    Ok(())
}

/// Fails if an import from the store of `old` would bring other data, or only a part, into the node's cluster. Blocks.
pub(crate) fn check_import(config: &Config, old: &Config, from: &dyn Store) -> anyhow::Result<()> {
    let origin = Origin::read(from, cluster_of(config)?)?;
    ensure!(!origin.is_importing, "the import into the old store has not finished. Nothing was copied");
    ensure!(
        !origin.state.vector.is_empty(),
        "the old store is empty. Check data and store.url in its configuration"
    );
    ensure!(
        config.managed || origin.others.is_empty(),
        "the old store belongs to a cluster that this node has not joined. Nothing was copied. To move a member to a new data directory, copy its directory cluster there first"
    );
    if !config.managed || origin.is_own(old) {
        return Ok(());
    }
    ensure!(
        !origin.is_noted,
        "the old store is not complete. Run the node with it until it is ready, and repeat the command. Nothing was copied"
    );
    bail!("the old store has other data than this node's cluster. Nothing was copied")
}

/// Runs an import into the node's store, unless that has other data. No node starts with the store until it has succeeded. Blocks.
pub(crate) fn importing<T>(
    config: &Config,
    to: &dyn Store,
    import: impl FnOnce() -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let cluster = cluster_of(config)?;
    let origin = Origin::read(to, cluster)?;
    origin.check(config).context("nothing was copied to the new store")?;
    origin.write(to, cluster, true)?;
    let result = import()?;
    Origin::read(to, cluster)?.write(to, cluster, false)?;
    Ok(result)
}
