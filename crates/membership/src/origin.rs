//! Marks a log with the id of its cluster, so that a member never spreads the data of another installation.
//!
//! The id is stored twice: as a record in the log, and as a note beside it, which is not replicated. A
//! store that is still being copied, or was repaired, can lack the record. Repaired files can lack the note
//! instead.

use crate::decisions::origin::{Evidence, INSIDE, OUTSIDE};
use anyhow::{Context as _, ensure};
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

fn is_marked(store: &dyn Store, cluster: u64) -> Result<bool, StoreError> {
    let key = FactKey::Record(Table::CLUSTER_IDS, UserKey::of_cluster(), cluster.to_string().into());
    Ok(store.fact(&key)?.is_some())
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

/// The record and the notes of a store.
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
        let is_marked = match cluster {
            Some(cluster) => is_marked(store, cluster)?,
            None => false,
        };
        let imports = store.notes(Note::all_importing(), MAX_NOTES)?;

        Ok(Self {
            is_marked,
            note: own.first().map(|(_, value)| *value),
            others: others.into_iter().filter(|(_, value)| *value == INSIDE).map(|(note, _)| note).collect(),
            imports: imports.into_iter().map(|(note, _)| note).collect(),
            state: store.state()?,
        })
    }

    fn evidence(&self) -> Evidence {
        Evidence {
            is_marked: self.is_marked,
            note: self.note,
            has_other_cluster: !self.others.is_empty(),
            is_importing: !self.imports.is_empty(),
            is_empty: self.state.vector.is_empty(),
            was_complete: self.state.was_complete(),
        }
    }

    /// Fails if the node of `config` would mix two installations with this store. Blocks.
    fn check(&self, config: &Config) -> anyhow::Result<()> {
        let is_repaired =
            config.store.url.is_empty() && hongyan_store::has_lost_items(&config.store_directory());
        self.evidence().check_use(config, is_repaired)
    }

    /// Notes that only this cluster uses the store: its note becomes [`INSIDE`], and those of other clusters
    /// [`OUTSIDE`].
    fn write(&self, store: &dyn Store, cluster: Option<u64>) -> Result<(), StoreError> {
        set_notes(store, self.others.iter().cloned(), Some(OUTSIDE))?;
        if self.note == Some(INSIDE) {
            return Ok(());
        }
        set_notes(store, cluster.map(Note::cluster), Some(INSIDE))
    }
}

/// Gives all `notes` this value. `None` deletes them.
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

/// Notes the node's cluster in its store. Fails if the store has other data, or only a part of an import.
/// Blocks.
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
            "hongyan import has not finished. Run it again. If the old store is lost, run: hongyan rescue"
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
    Origin::read(from, cluster_of(config)?)?.evidence().check_import(config, old)
}

/// Runs an import into the node's store, unless that has other data. No node starts with the store until it
/// has succeeded. Blocks.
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
    // The new store inherits which clusters the old one was taken out of.
    let left =
        from.notes(Note::all_clusters(), MAX_NOTES)?.into_iter().filter(|(_, value)| *value == OUTSIDE);
    set_notes(to, left.map(|(note, _)| note), Some(OUTSIDE))?;
    // Until the import has succeeded, notes name the items that it has to bring. Their value has no meaning.
    set_notes(to, from.state()?.vector.items().map(Note::importing), Some(0))?;

    let result = import()?;

    // The notes can also be from an earlier import, so all of them are checked before they are deleted.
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
    use anyhow::bail;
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
