//! Marks a log with the id of its cluster, so that a member never spreads the data of another installation.

use anyhow::ensure;
use hongyan_config::Config;
use hongyan_core::{
    log::Table,
    model::UserKey,
    store::{State, StoreError},
};
use hongyan_hub::Hub;
use hongyan_mesh::trust::Roster;

async fn is_marked(hub: &Hub, cluster: u64) -> Result<bool, StoreError> {
    Ok(hub.record::<bool>(Table::CLUSTER_IDS, &UserKey::of_cluster(), &cluster.to_string()).await?.is_some())
}

/// Stores the id of the roster's cluster in the log, unless it is there.
pub(super) async fn mark(hub: &Hub, roster: &Roster) -> anyhow::Result<()> {
    if let Some(cluster) = roster.cluster()
        && !is_marked(hub, cluster).await?
    {
        hub.set_record(Table::CLUSTER_IDS, &UserKey::of_cluster(), &cluster.to_string(), Some(&true)).await?;
    }
    Ok(())
}

/// Fails if the store has other data than that of this node's cluster. Call it before the links run.
pub(in crate::node) async fn check(config: &Config, hub: &Hub, state: &State) -> anyhow::Result<()> {
    let may_lack_id = !state.was_complete() || hongyan_store::is_incomplete(&config.store_directory());
    if !config.managed || config.authoritative || may_lack_id {
        return Ok(());
    }
    let cluster = Roster::load(&config.cluster_directory())?.cluster().unwrap_or_default();
    // A store that cannot be read has to start in order to heal.
    ensure!(
        is_marked(hub, cluster).await.unwrap_or(true),
        "the store has other data than this node's cluster, or is older than its first invitation. Correct store.url, or use an empty store. If no other node is left, use: hongyan serve --authoritative"
    );
    Ok(())
}
