//! Reads and writes the records in which the cluster stores its apps.
//!
//! The cluster stores an app as one record, of which only the latest write is kept. To preserve concurrent
//! changes, each change also stores the whole app under a new name, as a *version*, and removes the versions
//! that it has read. Several versions thus remain only after concurrent changes, and loading merges them
//! (`versions.rs`).

use super::ClusterApps;
use crate::apps::{
    configured::Memory,
    stored::{Sealed, Stored},
    versions,
};
use hongyan_config::former;
use hongyan_core::{log::Table, model::UserKey, read::records::Record, store::StoreError};
use std::collections::BTreeMap;
use tracing::error;

/// The name of the record with [`Memory::replaced`].
const REPLACED: &str = "";

/// The key of the record in which the cluster stores an app.
#[must_use]
pub fn record_key(app: &str) -> hongyan_core::log::FactKey {
    hongyan_core::log::FactKey::Record(Table::APPS, UserKey::of_cluster(), app.into())
}

impl ClusterApps {
    /// Reads the apps of the cluster from the store, and puts them into effect.
    pub(super) async fn load(&self) -> Result<(), StoreError> {
        let mut records = Vec::new();
        self.hub.each_record::<Sealed>(Table::APPS, usize::MAX, |record| records.push(record)).await?;

        // A record's key has an owner and a name. For an app, these are the cluster and the app's key. For a
        // version, they are the app and a unique id.
        let (app_records, version_records): (Vec<_>, Vec<_>) =
            records.into_iter().partition(|record| record.owner == UserKey::of_cluster());

        let mut version_names = BTreeMap::<_, Vec<_>>::new();
        let mut versions_by_app = BTreeMap::<_, Vec<_>>::new();
        for Record { owner, name, at, value } in version_records {
            let key = owner.app();
            version_names.entry(key.to_owned()).or_default().push(name);
            versions_by_app.entry(key.to_owned()).or_default().push((at, self.cipher.open(key, value)));
        }

        let mut stored = BTreeMap::new();
        let mut written = Vec::new();
        for Record { name, at, value, .. } in app_records {
            written.push((name.clone(), at));
            let versions = versions_by_app.remove(&*name).unwrap_or_default();
            let app = self.cipher.open(&name, value).and_then(|record| versions::merge(at, record, versions));
            if app.is_none() {
                error!(app = &*name, "cannot decrypt an app. Give all nodes the same store.key_file");
            }
            stored.insert(name.to_string(), app);
        }

        let memories = self.read_memories().await?;
        let mut state = self.state.lock();

        // An app that is older than this node's files has not replaced them. The node has only learnt of it late.
        for (key, at) in written {
            if at < state.configured_at && !state.stored.contains_key(&*key) {
                state.served.remove(&*key);
            }
        }
        state.stored = stored;
        state.versions = version_names;
        state.memories = memories;

        // A node that is not ready may not have learnt yet that the cluster stores an app.
        if self.hub.is_ready() {
            let served: Vec<_> = state.only_configured().map(|app| (app.key.clone(), app.clone())).collect();
            state.served.extend(served);
        }
        state.follow_files(&self.hub.node().to_string(), self.hub.now());
        if !state.unsaved.is_empty() {
            self.reconfigured.notify_one();
        }

        self.apply(&mut state);
        Ok(())
    }

    /// Reads what the cluster remembers about the files with each app.
    async fn read_memories(&self) -> Result<BTreeMap<String, Memory>, StoreError> {
        let mut records = Vec::new();
        self.hub
            .each_record::<Sealed>(Table::CONFIGURED_APPS, usize::MAX, |record| records.push(record))
            .await?;

        let mut memories = BTreeMap::<String, Memory>::new();
        for Record { owner, name, at, value } in records {
            let memory = memories.entry(owner.app().to_owned()).or_default();
            if &*name == REPLACED {
                memory.replaced = self.cipher.unseal(owner.app(), value).unwrap_or_default();
            } else if let Some(entry) = self.cipher.unseal(owner.app(), value) {
                memory.entries.insert(name, (at, entry));
            }
        }
        Ok(memories)
    }

    pub(super) async fn write_app(&self, key: &str, stored: &Stored) -> anyhow::Result<()> {
        // An older node would ignore the masks, and drop them with its next change of the app.
        if !stored.app.masks.is_empty() {
            let required = self.hub.require_level(hongyan_config::masks::LEVEL).await;
            let why = "masks need release 0.7 on all nodes. Upgrade them, or remove the app's masks";
            required
                .map_err(|refused| anyhow::Error::from(crate::ActionError::from(refused)).context(why))?;
        }

        // An older node would let the texts of previews pass its sensitive words.
        if stored.app.link_previews {
            let required = self.hub.require_level(hongyan_core::interactive::preview::LEVEL).await;
            let why = "link_previews needs release 0.7 on all nodes. Upgrade them, or turn it off";
            required
                .map_err(|refused| anyhow::Error::from(crate::ActionError::from(refused)).context(why))?;
        }

        // An older node would store answers unchecked.
        if !stored.app.webhooks.cards.is_empty() {
            let required = self.hub.require_level(hongyan_core::interactive::card::LEVEL).await;
            let why = "webhooks.cards needs release 0.7 on all nodes. Upgrade them, or remove it";
            required
                .map_err(|refused| anyhow::Error::from(crate::ActionError::from(refused)).context(why))?;
        }

        let sealed = self.cipher.seal(key, stored.encode(self.hub.level())?)?;
        self.write_records(key, Some(sealed)).await
    }

    /// Removes an app from the cluster, which remembers only its replaced secrets.
    pub(super) async fn unshare(&self, key: &str) -> anyhow::Result<()> {
        let (replaced, nodes) = {
            let state = self.state.lock();
            let no_memory = Memory::default();
            let memory = state.memories.get(key).unwrap_or(&no_memory);
            let stored = state.stored.get(key).and_then(Option::as_ref);
            let nodes: Vec<_> = memory.entries.keys().cloned().collect();
            (stored.map_or_default(|stored| memory.replaced_after(stored)), nodes)
        };

        let owner = UserKey::of_app(key);
        if !replaced.is_empty() {
            // An older node would accept these secrets from its files again.
            self.hub.require_level(former::LEVEL).await.map_err(crate::ActionError::from)?;
            let replaced = self.cipher.seal(key, replaced.into())?;
            self.hub.set_record(Table::CONFIGURED_APPS, &owner, REPLACED, Some(&replaced)).await?;
        }
        self.write_records(key, None).await?;

        for node in nodes {
            self.hub.set_record::<Sealed>(Table::CONFIGURED_APPS, &owner, &node, None).await?;
        }
        Ok(())
    }

    /// Writes the record of an app and a new version, and removes the versions that were loaded. Without
    /// `sealed`, it removes the record and those versions, and writes no new one.
    async fn write_records(&self, key: &str, sealed: Option<Sealed>) -> anyhow::Result<()> {
        let mut records = vec![(UserKey::of_cluster(), key.into(), sealed.as_ref())];

        let owner = UserKey::of_app(key);
        let new_version = self.hub.new_id().to_string();
        if let Some(sealed) = &sealed {
            records.push((owner.clone(), new_version.into(), Some(sealed)));
        }
        let replaced_versions = self.state.lock().versions.get(key).cloned().unwrap_or_default();
        records.extend(replaced_versions.into_iter().map(|name| (owner.clone(), name, None)));

        Ok(self.hub.set_records(Table::APPS, records).await?)
    }
}
