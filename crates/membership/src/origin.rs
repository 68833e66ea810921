//! Marks a log with the id of its cluster, so that a member never spreads the data of another installation.
//!
//! The id is a record in the log, and a note beside it. A store that is still being copied, or was repaired, can lack the record.
//! Repaired files can lack the note instead.

use anyhow::{Context as _, bail, ensure};
use hongyan_config::Config;
use hongyan_core::{
    log::{FactKey, MAX_ENTRIES, Table},
    model::UserKey,
    store::{Change, Note, State, Store, StoreError},
};
use hongyan_hub::Hub;
use hongyan_mesh::trust::Roster;
use tracing::warn;

/// Maximum number of notes in one read. An import writes at most two for each entry of a version vector.
const MAX_NOTES: usize = 16 * MAX_ENTRIES;
/// The values of [`Note::cluster`].
const INSIDE: u64 = 0;
const OUTSIDE: u64 = 1;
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
        origin.write(view.store, Some(cluster)).map(|()| origin.is_marked)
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
    /// The value of the note of this node's cluster.
    note: Option<u64>,
    /// The notes of other clusters that use it.
    others: Vec<Note>,
    /// The notes of unfinished imports.
    imports: Vec<Note>,
    state: State,
}

impl Origin {
    fn read(store: &dyn Store, cluster: Option<u64>) -> Result<Self, StoreError> {
        let notes = store.notes(Note::all_clusters(), MAX_NOTES)?.into_iter();
        let (own, others): (Vec<_>, _) =
            notes.partition(|(note, _)| Some(note) == cluster.map(Note::cluster).as_ref());
        Ok(Self {
            is_marked: cluster.map_or(Ok(false), |cluster| is_marked(store, cluster))?,
            note: own.first().map(|(_, value)| *value),
            others: others.into_iter().filter(|(_, value)| *value == INSIDE).map(|(note, _)| note).collect(),
            imports: store
                .notes(Note::all_importing(), MAX_NOTES)?
                .into_iter()
                .map(|(note, _)| note)
                .collect(),
            state: store.state()?,
        })
    }

    /// Whether the store of `config` has the record, and no sign of a use outside the cluster.
    fn is_own(&self, config: &Config) -> bool {
        self.is_marked
            && self.others.is_empty()
            && self.note.map_or(config.store.url.is_empty(), |note| note == INSIDE)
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
        let may_lack_record = is_repaired || !self.imports.is_empty() || !self.state.was_complete();
        if self.is_own(config)
            || self.others.is_empty()
                && (self.state.vector.is_empty() || may_lack_record && self.note == Some(INSIDE))
        {
            return Ok(());
        }
        ensure!(
            !is_repaired || self.note.is_some() || !self.others.is_empty(),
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

    /// Notes that only this cluster uses the store.
    fn write(&self, store: &dyn Store, cluster: Option<u64>) -> Result<(), StoreError> {
        set_notes(store, self.others.iter().cloned(), Some(OUTSIDE))?;
        set_notes(store, cluster.filter(|_| self.note != Some(INSIDE)).map(Note::cluster), Some(INSIDE))
    }
}

fn set_notes(
    store: &dyn Store,
    notes: impl IntoIterator<Item = Note>,
    value: Option<u64>,
) -> Result<(), StoreError> {
    let changes: Vec<_> = notes.into_iter().map(|note| Change::Note(note, value)).collect();
    if changes.is_empty() { Ok(()) } else { store.clean(&changes) }
}

fn cluster_of(config: &Config) -> anyhow::Result<Option<u64>> {
    Ok(if config.managed { Roster::load(&config.cluster_directory())?.cluster() } else { None })
}

/// Notes the node's cluster in its store. Fails if the store has other data, or only a part of an import. Blocks.
pub fn claim(config: &Config, store: &dyn Store) -> anyhow::Result<()> {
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
            origin.imports.is_empty(),
            "hongyan import has not finished. Run it again. If the old store is lost, start the node once with: hongyan serve --authoritative"
        );
    }
    if let Err(error) = origin.write(store, cluster).and_then(|()| set_notes(store, origin.imports, None)) {
        // A node with a full disk has to start, too.
        warn!(%error, "cannot note the cluster in the store");
    }
    Ok(())
}

/// Fails if the source of an import is empty, is incomplete, or belongs to another installation. Blocks.
pub fn check_import(config: &Config, old: &Config, from: &dyn Store) -> anyhow::Result<()> {
    let origin = Origin::read(from, cluster_of(config)?)?;
    ensure!(origin.imports.is_empty(), "the import into the old store has not finished. Nothing was copied");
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
        origin.note != Some(INSIDE),
        "the old store is not complete. Run the node with it until it is ready, and repeat the command. Nothing was copied"
    );
    bail!("the old store has other data than this node's cluster, or was used outside it. Nothing was copied")
}

/// Runs an import into the node's store, unless that has other data. No node starts with the store until it has succeeded. Blocks.
pub fn importing<T>(
    config: &Config,
    from: &dyn Store,
    to: &dyn Store,
    import: impl FnOnce() -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let cluster = cluster_of(config)?;
    let origin = Origin::read(to, cluster)?;
    origin.check(config).context("nothing was copied to the new store")?;
    origin.write(to, cluster)?;
    let left =
        from.notes(Note::all_clusters(), MAX_NOTES)?.into_iter().filter(|(_, value)| *value == OUTSIDE);
    set_notes(to, left.map(|(note, _)| note), Some(OUTSIDE))?;
    set_notes(to, from.state()?.vector.items().map(Note::importing), Some(0))?;
    let result = import()?;
    let Origin { imports, state, .. } = Origin::read(to, cluster)?;
    ensure!(
        imports.iter().filter_map(Note::awaited_import).all(|item| state.vector.covers(item)),
        "an earlier import from another store has not finished. Repeat that one, or begin again with an empty store"
    );
    set_notes(to, imports, None)?;
    Ok(result)
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_core::{
        model::{Kind, Timestamp},
        store::{Batch, Indexer, MemoryStore, conformance::Author, copy},
    };

    #[test]
    fn an_older_source_does_not_finish_an_import() {
        let config = Config::default();
        let [older, newer, to] = [1, 2, 0].map(|count| {
            let (store, mut author) = (MemoryStore::new(Indexer::default()), Author::new(1));
            let items =
                (0..count).map(|n| author.message("ann", Kind::Private, "bo", 1_000 + n, "hi")).collect();
            store.append(&Batch { items, ..Batch::default() }).unwrap();
            store
        });
        let import = |from: &MemoryStore| {
            importing(&config, from, &to, || Ok(copy(from, &to, Timestamp::ZERO, drop)?))
        };
        assert!(importing::<()>(&config, &newer, &to, || bail!("interrupted")).is_err());
        assert!(import(&older).unwrap_err().to_string().contains("an earlier import"));
        assert!(claim(&config, &to).is_err());
        import(&newer).unwrap();
        claim(&config, &to).unwrap();
    }
}
