//! Marks a log with the id of its cluster, so that a member never spreads the data of another installation.
//!
//! The id is a record in the log, and a note beside it. A store that is still being copied, or was repaired, can lack the record.

use anyhow::{bail, ensure};
use hongyan_config::Config;
use hongyan_core::{
    log::{FactKey, Table},
    model::UserKey,
    store::{Change, Note, Store, StoreError},
};
use hongyan_hub::Hub;
use hongyan_mesh::trust::Roster;
use tracing::warn;

fn is_marked(store: &dyn Store, cluster: u64) -> Result<bool, StoreError> {
    Ok(store
        .fact(&FactKey::Record(Table::CLUSTER_IDS, UserKey::of_cluster(), cluster.to_string().into()))?
        .is_some())
}

/// Stores the id of the roster's cluster in the log, unless it is there.
pub(super) async fn mark(hub: &Hub, roster: &Roster) -> anyhow::Result<()> {
    if let Some(cluster) = roster.cluster()
        && !hub.read(move |view| is_marked(view.store, cluster)).await?
    {
        hub.set_record(Table::CLUSTER_IDS, &UserKey::of_cluster(), &cluster.to_string(), Some(&true)).await?;
    }
    Ok(())
}

fn is_noted(store: &dyn Store, cluster: u64) -> Result<bool, StoreError> {
    Ok(store.notes_of(&[Note::cluster(cluster)])?.pop().flatten().is_some())
}

/// Whether the store of `config` has the data of a cluster.
fn belongs(config: &Config, store: &dyn Store, cluster: u64) -> Result<bool, StoreError> {
    let is_repaired = config.store.url.is_empty() && hongyan_store::has_lost_items(&config.store_directory());
    let may_lack_record = is_repaired || !store.state()?.was_complete();
    Ok(is_marked(store, cluster)? || may_lack_record && is_noted(store, cluster)?)
}

fn cluster_of(config: &Config) -> anyhow::Result<Option<u64>> {
    Ok(if config.managed { Roster::load(&config.cluster_directory())?.cluster() } else { None })
}

/// Notes the node's cluster in its store. Fails if the store has other data. Blocks.
pub(in crate::node) fn claim(config: &Config, store: &dyn Store) -> anyhow::Result<()> {
    let Some(cluster) = cluster_of(config)? else { return Ok(()) };
    if !config.authoritative && !store.state()?.vector.is_empty() {
        // A store that cannot be read has to start in order to heal.
        let Ok(belongs) = belongs(config, store, cluster) else { return Ok(()) };
        ensure!(
            belongs,
            "the store has other data than this node's cluster, or is older than its first invitation. Correct store.url, or use an empty store. If no other node is left, use: hongyan serve --authoritative"
        );
    }
    if !is_noted(store, cluster).unwrap_or(false)
        && let Err(error) = store.clean(&[Change::Note(Note::cluster(cluster), Some(0))])
    {
        // A node with a full disk has to start, too.
        warn!(%error, "cannot note the cluster in the store");
    }
    Ok(())
}

/// Fails if an import from this store would bring other data into the node's cluster. Blocks.
pub(crate) fn check_import(config: &Config, from: &dyn Store) -> anyhow::Result<()> {
    let Some(cluster) = cluster_of(config)? else { return Ok(()) };
    // An import copies no notes.
    if is_marked(from, cluster)? {
        return Ok(());
    }
    ensure!(
        !is_noted(from, cluster)?,
        "the old store is not complete. Run the node with it until it is ready, and repeat the command. Nothing was copied"
    );
    bail!("the old store has other data than this node's cluster. Nothing was copied")
}
