//! What a node knows of the configured and the stored apps, and which of them apply.

use crate::apps::{
    configured::{Entry, Memory},
    stored::Stored,
};
use hongyan_config as config;
use hongyan_core::model::Timestamp;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

#[derive(Default)]
pub struct State {
    /// The apps of the configuration and of `apps.toml`.
    pub configured: Vec<config::App>,
    /// The keys of the apps in `apps.toml` that the configuration overrides with other values.
    pub(super) shadowed: Vec<String>,
    /// Since when this node has had these apps.
    pub(super) configured_at: Timestamp,
    /// The apps of the cluster. `None`: this node cannot decrypt it, and refuses its users.
    pub stored: BTreeMap<String, Option<Stored>>,
    /// The record names of each app's [`versions`], as last loaded. The next change removes these records.
    pub(super) versions: BTreeMap<String, Vec<Arc<str>>>,
    /// What the cluster remembers about the files with each app, as last loaded.
    pub(super) memories: BTreeMap<String, Memory>,
    /// The configured apps that this node has served, until the cluster stores them and remembers their
    /// entries.
    pub(super) served: BTreeMap<String, config::App>,
    /// What the cluster has yet to store about this node's files, by app. It is in effect in `stored`.
    pub(super) unsaved: BTreeMap<String, Unsaved>,
    /// The [ignored](Entry::ignored) fields of this node's files: the key of an app, and the name of a field.
    pub(super) ignored: Vec<(String, String)>,
    /// The warnings about apps that have been logged, with the keys of these apps.
    pub(super) warned: BTreeSet<(String, &'static str)>,
}

/// A new entry of this node's files.
#[derive(Clone)]
pub(super) struct Unsaved {
    pub(super) entry: Entry,
    /// The stored app, if the entry has changed it.
    pub(super) changed: Option<Stored>,
}

impl State {
    /// The apps of the cluster that this node can decrypt.
    pub(super) fn readable(&self) -> impl Iterator<Item = &Stored> {
        self.stored.values().flatten()
    }

    /// The configured apps that this node serves: those that the cluster does not store, unless they are
    /// refused.
    pub(super) fn only_configured(&self) -> impl Iterator<Item = &config::App> {
        self.configured.iter().filter(|app| !self.stored.contains_key(&app.key) && !self.is_refused(app))
    }

    /// Whether the cluster has replaced the secret of a configured app, and no longer stores the app.
    pub(super) fn is_refused(&self, app: &config::App) -> bool {
        !self.stored.contains_key(&app.key)
            && self.memories.get(&app.key).is_some_and(|memory| memory.has_replaced(&app.secret))
    }

    /// Applies the changes of this node's files to the stored apps, which have just been loaded.
    pub(super) fn follow_files(&mut self, node: &str, now: Timestamp) {
        let no_memory = Memory::default();
        self.unsaved.clear();
        self.ignored.clear();

        for file in &self.configured {
            let Some(Some(stored)) = self.stored.get_mut(&file.key) else { continue };
            let memory = self.memories.get(&file.key).unwrap_or(&no_memory);
            let before = stored.clone();
            let entry = memory.follow(node, file, self.served.get(&file.key), stored, now);

            self.ignored.extend(entry.ignored.keys().map(|name| (file.key.clone(), name.clone())));
            let changed = (*stored != before).then(|| stored.clone());
            if changed.is_some() || memory.entries.get(node).is_none_or(|(_, last)| *last != entry) {
                self.unsaved.insert(file.key.clone(), Unsaved { entry, changed });
            }
        }
    }

    pub(super) fn configured_app(&self, key: &str) -> Option<&config::App> {
        self.configured.iter().find(|app| app.key == key)
    }
}
