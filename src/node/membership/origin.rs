//! Marks a log with the id of its cluster, so that a member never spreads the data of another installation.

use anyhow::ensure;
use hongyan_config::Config;
use hongyan_core::{
    log::{FactKey, Table},
    model::{NodeId, UserKey},
    store::{Store, StoreError},
};
use hongyan_hub::Hub;
use hongyan_mesh::trust::Roster;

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

/// Fails if the node's store has other data than that of its cluster. Blocks.
pub(in crate::node) fn check(config: &Config, store: &dyn Store) -> anyhow::Result<()> {
    if !config.managed || config.authoritative {
        return Ok(());
    }
    let roster = Roster::load(&config.cluster_directory())?;
    let state = store.state()?;
    // A store that is still being copied, or was repaired, can lack the id. It has then been linked with a member.
    let may_lack_id = !state.was_complete() || hongyan_store::has_lost_items(&config.store_directory());
    let first = store.facts(&FactKey::Record(Table::CLUSTER_IDS, UserKey::of_cluster(), "".into()), 1);
    let has_id = matches!(first.as_deref(), Ok([(FactKey::Record(Table::CLUSTER_IDS, ..), _)]));
    let mut names = roster.members().map(|(name, _)| name).chain(&roster.removed);
    if state.vector.is_empty()
        || may_lack_id && !has_id && names.any(|name| state.nodes.contains(&NodeId::of(name)))
    {
        return Ok(());
    }
    // A store that cannot be read has to start in order to heal.
    ensure!(
        is_marked(store, roster.cluster().unwrap_or_default()).unwrap_or(true),
        "the store has other data than this node's cluster, or is older than its first invitation. Correct store.url, or use an empty store. If no other node is left, use: hongyan serve --authoritative"
    );
    Ok(())
}

/// Fails if an import from this store would bring other data into the node's cluster. Blocks.
pub(crate) fn check_import(config: &Config, from: &dyn Store) -> anyhow::Result<()> {
    if config.managed
        && let Some(cluster) = Roster::load(&config.cluster_directory())?.cluster()
    {
        ensure!(
            is_marked(from, cluster)?,
            "the old store has other data than this node's cluster. Nothing was copied"
        );
    }
    Ok(())
}
