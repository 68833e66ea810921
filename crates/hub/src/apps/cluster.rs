//! The apps (tenants) of a node: those that the cluster stores, and those in the node's configuration.
//!
//! If both have an app with the same key, the stored one applies. Changing a configured app stores it
//! in the cluster. Later changes of the configuration are applied to the stored app (`configured.rs`).
//!
//! After the rotation of a secret, the earlier one stays valid for a time: the *overlap*.
//!
//! The cluster stores an app as one *record*: a replicated value, of which only the latest write is kept. To
//! preserve concurrent changes, each change also stores the whole app under a new name, as a *version*, and
//! removes the versions that it has read. Several versions thus remain only after concurrent changes, and
//! loading merges them (`versions.rs`).

use super::{
    App, Apps,
    configured::{Entry, Memory, advice, fingerprint},
    stored::{Cipher, Sealed, Stored},
    versions,
};
use crate::Hub;
use anyhow::{Context as _, bail, ensure};
use hongyan_config::{self as config, Config, contacts::Mode, former, policy::Preset};
use hongyan_core::{
    log::Table,
    model::{Timestamp, UserKey},
    read::records::Record,
    store::StoreError,
};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use tokio::sync::Notify;
use tracing::{error, info, warn};

/// Earlier secrets of an app that can be valid at a time.
const MAX_PREVIOUS_SECRETS: usize = 8;
/// While an overlap runs, the node reads the clock at least this often, because the clock can be set.
const CLOCK_INTERVAL: Duration = Duration::from_secs(60);
/// The pause after the changes of this node's files could not be stored.
const RETRY_PAUSE: Duration = Duration::from_secs(10);
/// The name of the record with [`Memory::replaced`].
const REPLACED: &str = "";

const UNKNOWN_APP: &str = "this node has no app with this key. List them with: hongyan app list";

/// A change of an app. It has no `Debug`, because it can contain secrets.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Change {
    /// Adds this app.
    Create(Box<config::App>),
    /// Stores the app, and changes what is given.
    Update {
        /// The display name.
        name: Option<String>,
        /// Whether its users and back ends are refused.
        disabled: Option<bool>,
        /// All settings except `disabled`. Its secret has to be empty, or the current one.
        settings: Option<Box<config::App>>,
    },
    /// Changes only the settings that differ from the current ones. See [`ClusterApps::edit`].
    #[serde(skip)]
    Edit(Box<config::App>),
    /// Replaces the secret.
    Rotate {
        /// The new secret.
        secret: String,
        /// For how many seconds the earlier secrets stay valid, at most.
        overlap: u64,
    },
    /// Removes the app from the cluster. Nodes that have it in their configuration use that again, unless
    /// it has a secret that was replaced.
    Unshare,
}

#[derive(Default)]
pub(super) struct State {
    /// The apps of the configuration and of `apps.toml`.
    pub configured: Vec<config::App>,
    /// Since when this node has had these apps.
    configured_at: Timestamp,
    /// The apps of the cluster. `None`: this node cannot decrypt it, and refuses its users.
    pub stored: BTreeMap<String, Option<Stored>>,
    /// The record names of each app's [`versions`], as last loaded. The next change removes these records.
    versions: BTreeMap<String, Vec<Arc<str>>>,
    /// What the cluster remembers about the files with each app, as last loaded.
    memories: BTreeMap<String, Memory>,
    /// The configured apps that this node has served, until the cluster stores them and remembers their
    /// entries.
    served: BTreeMap<String, config::App>,
    /// What the cluster has yet to store about this node's files, by app. It is in effect in `stored`.
    unsaved: BTreeMap<String, Unsaved>,
    /// The [ignored](Entry::ignored) fields of this node's files: the key of an app, and the name of a field.
    ignored: Vec<(String, String)>,
    /// The warnings about apps that have been logged, with the keys of these apps.
    warned: BTreeSet<(String, &'static str)>,
}

/// A new entry of this node's files.
#[derive(Clone)]
struct Unsaved {
    entry: Entry,
    /// The stored app, if the entry has changed it.
    changed: Option<Stored>,
}

impl State {
    /// The apps of the cluster that this node can decrypt.
    fn readable(&self) -> impl Iterator<Item = &Stored> {
        self.stored.values().flatten()
    }

    /// The configured apps that this node serves: those that the cluster does not store, unless they are
    /// refused.
    fn only_configured(&self) -> impl Iterator<Item = &config::App> {
        self.configured.iter().filter(|app| !self.stored.contains_key(&app.key) && !self.is_refused(app))
    }

    /// Whether the cluster has replaced the secret of a configured app, and no longer stores the app.
    fn is_refused(&self, app: &config::App) -> bool {
        !self.stored.contains_key(&app.key)
            && self.memories.get(&app.key).is_some_and(|memory| memory.has_replaced(&app.secret))
    }

    /// Applies the changes of this node's files to the stored apps, which have just been loaded.
    fn follow_files(&mut self, node: &str, now: Timestamp) {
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

    /// Fails if the app in this node's files is less safe than the stored one that it would replace.
    fn check_unshare(&self, key: &str) -> anyhow::Result<()> {
        ensure!(self.stored.contains_key(key), "the cluster does not store this app");
        let (Some(Some(stored)), Some(file)) = (self.stored.get(key), self.configured_app(key)) else {
            return Ok(());
        };

        ensure!(
            file.secret == stored.app.secret || !stored.has_replaced(&file.secret),
            "this node's files have a secret that was replaced. First write the current one there. \
             See it with: hongyan app list --show-secret"
        );
        ensure!(
            file.policy == Preset::Public || stored.app.policy != Preset::Public,
            "this node's files would make the app trusted. First write policy = \"public\" there"
        );
        ensure!(
            file.disabled || !stored.app.disabled,
            "this node's files would enable the app. First write disabled = true there"
        );
        Ok(())
    }

    /// The app with this key, as the base of a change.
    fn current(&self, key: &str) -> anyhow::Result<Stored> {
        if let Some(stored) = self.stored.get(key) {
            return stored.clone().context("this node cannot decrypt the app. Check its store.key_file");
        }
        let configured = self.only_configured().find(|app| app.key == key).context(UNKNOWN_APP)?;
        Ok(Stored::new(configured.clone(), Timestamp::ZERO))
    }

    fn configured_app(&self, key: &str) -> Option<&config::App> {
        self.configured.iter().find(|app| app.key == key)
    }
}

/// Combines the configured apps with those of the cluster.
pub struct ClusterApps {
    pub(super) hub: Hub,
    cipher: Cipher,
    /// Decides which settings get a warning that they have no effect.
    mode: Mode,
    pub(super) state: Mutex<State>,
    /// Puts a new list of apps into effect.
    replace: Box<dyn Fn(Apps) + Send + Sync>,
    /// Held from a read of the store until its result is in effect, or until the change that depends on it is
    /// stored.
    updating: tokio::sync::Mutex<()>,
    /// Notified if this node's files may have something that the cluster has yet to store.
    reconfigured: Notify,
}

/// The key of the record in which the cluster stores an app.
#[must_use]
pub fn record_key(app: &str) -> hongyan_core::log::FactKey {
    hongyan_core::log::FactKey::Record(Table::APPS, UserKey::of_cluster(), app.into())
}

/// Checks that `store.key_file` can be used.
///
/// # Errors
/// If it cannot be read, or is too short.
pub fn check(config: &Config) -> anyhow::Result<()> {
    Cipher::load(config).map(drop)
}

/// Identifies the key in `store.key_file` without revealing it.
///
/// # Errors
/// See [`check`].
pub fn key_fingerprint(config: &Config) -> anyhow::Result<Option<[u8; 32]>> {
    Cipher::derive(config, b"hongyan-fingerprint")
}

impl ClusterApps {
    /// The keys of all apps, and those apps of the cluster that this node can decrypt. A key occurs twice if
    /// its app is both configured and stored.
    #[must_use]
    pub fn list(&self) -> (Vec<String>, Vec<config::App>) {
        let state = self.state.lock();
        let keys = state.configured.iter().map(|app| &app.key).chain(state.stored.keys());
        let apps = state.readable().map(|stored| stored.app.clone());
        (keys.cloned().collect(), apps.collect())
    }

    /// All apps that this node uses, each with whether the cluster stores it. Sorted by key.
    #[must_use]
    pub fn all(&self) -> Vec<(config::App, bool)> {
        let state = self.state.lock();
        let configured = state.only_configured().map(|app| (app.clone(), false));
        let stored = state.readable().map(|stored| (stored.app.clone(), true));
        let mut all: Vec<_> = configured.chain(stored).collect();
        all.sort_by(|(a, _), (b, _)| a.key.cmp(&b.key));
        all
    }

    /// Reads the apps. `replace` gets all apps now, and after each change.
    ///
    /// # Errors
    /// If `store.key_file`, `apps.toml` or the store cannot be read.
    pub async fn start(
        config: &Config,
        hub: &Hub,
        replace: impl Fn(Apps) + Send + Sync + 'static,
    ) -> anyhow::Result<Arc<Self>> {
        let apps = Arc::new(Self {
            hub: hub.clone(),
            cipher: Cipher::load(config)?,
            mode: Mode::of(config),
            state: Mutex::new(State {
                configured: config.all_apps()?,
                configured_at: hub.now(),
                ..State::default()
            }),
            replace: Box::new(replace),
            updating: tokio::sync::Mutex::default(),
            reconfigured: Notify::new(),
        });
        apps.load().await?;
        Ok(apps)
    }

    /// Replaces the apps of the configuration and of `apps.toml`.
    pub fn configure(&self, configured: Vec<config::App>) {
        let mut state = self.state.lock();
        if state.configured != configured {
            state.configured_at = self.hub.now();
        }
        state.configured = configured;
        self.apply(&mut state);
        self.reconfigured.notify_one();
    }

    /// The [`fingerprint`] of the apps that this node has loaded from its files.
    #[must_use]
    pub fn files(&self) -> String {
        fingerprint(&self.state.lock().configured)
    }

    /// One sentence for each value in the files of this node, and each stored protection, that has no effect.
    ///
    /// * `node`: the name of this node.
    #[must_use]
    pub fn problems(&self, node: &str) -> Vec<String> {
        let state = self.state.lock();
        let ignored = |(key, name): &(String, String)| {
            let advice = advice(state.configured_app(key)?, name);
            Some(format!(
                "{name} of the app {key} in the files of {node} has no effect, because the cluster keeps \
                 another value. {advice}"
            ))
        };
        let idle = |app: &config::App| {
            let why = app.idle_protection(self.mode).filter(|_| !app.disabled)?;
            Some(format!("in the app {0}, {why}. Correct it with: hongyan app set {0}", app.key))
        };
        let refused = |app: &config::App| {
            format!(
                "{node} refuses the app {}, because its files have a secret that was replaced. Write the \
                 current one there",
                app.key
            )
        };

        let refused = state.configured.iter().filter(|app| state.is_refused(app)).map(refused);
        let idle = state.readable().map(|stored| &stored.app).filter_map(idle);
        state.ignored.iter().filter_map(ignored).chain(refused).chain(idle).collect()
    }

    /// Puts the apps of `state` into effect.
    fn apply(&self, state: &mut State) {
        let now = self.hub.now();
        self.log_new_warnings(state);

        let configured = state.only_configured().map(App::from);
        let stored = state.readable().map(|stored| stored.at(now));
        match Apps::new(configured.chain(stored)) {
            Ok(apps) => (self.replace)(apps),
            Err(problems) => error!(?problems, "cannot load the changed apps. The previous ones stay valid"),
        }
    }

    fn log_new_warnings(&self, state: &mut State) {
        let mut warnings = BTreeSet::new();
        for app in state.only_configured().chain(state.readable().map(|stored| &stored.app)) {
            warnings.extend(app.warnings(self.mode).into_iter().map(|warning| (app.key.clone(), warning)));
        }

        for (app, warning) in warnings.difference(&state.warned) {
            warn!(app, warning, "a setting of an app has no effect");
        }
        state.warned = warnings;
    }

    /// Reads the apps of the cluster from the store, and puts them into effect.
    async fn load(&self) -> Result<(), StoreError> {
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

    /// Follows the changes of the cluster and of this node's files. Never returns.
    pub async fn run(self: Arc<Self>) {
        tokio::join!(self.follow_cluster(), self.follow_files());
    }

    /// Stores the changes of this node's files in the cluster.
    async fn follow_files(&self) {
        loop {
            crate::follow::ready(&self.hub).await;
            match self.save_all().await {
                Ok(()) => self.reconfigured.notified().await,
                Err(error) => {
                    warn!(%error, "cannot store the changes of the configured apps. Only this node has them");
                    tokio::time::sleep(RETRY_PAUSE).await;
                }
            }
        }
    }

    async fn save_all(&self) -> anyhow::Result<()> {
        let _updating = self.updating.lock().await;
        self.load().await?;

        let keys: Vec<_> = self.state.lock().unsaved.keys().cloned().collect();
        let mut result = Ok(());
        for key in keys {
            result = result.and(self.save(&key).await);
        }
        result
    }

    /// Stores what the last load has found in this node's files about one app, and loads the apps again.
    async fn save(&self, key: &str) -> anyhow::Result<()> {
        let unsaved = self.state.lock().unsaved.get(key).cloned();
        let Some(Unsaved { entry, changed }) = unsaved else { return Ok(()) };
        for field in entry.ignored.keys() {
            warn!(
                app = key,
                field, "a value in the files has no effect, because the cluster keeps another one"
            );
        }

        // The app comes first. After a crash in between, the next start applies the change again.
        if let Some(stored) = changed {
            self.write_app(key, &stored).await?;
            info!(app = key, "a changed file has changed an app of the cluster");
        }
        let entry = self.cipher.seal(key, serde_json::to_value(entry)?)?;
        let node = self.hub.node().to_string();
        self.hub.set_record(Table::CONFIGURED_APPS, &UserKey::of_app(key), &node, Some(&entry)).await?;

        self.state.lock().served.remove(key);
        Ok(self.load().await?)
    }

    /// Follows the changes that any node makes, and ends overlaps.
    async fn follow_cluster(&self) {
        let mut watch = self.hub.watch(&[Table::APPS], Duration::ZERO);
        let mut loaded = self.hub.now();
        loop {
            let longest_wait = match self.next_overlap_end(loaded) {
                Some(end) => end.since(self.hub.now()).min(CLOCK_INTERVAL),
                None => Duration::MAX,
            };
            // Both a change and the end of an overlap are reasons to load the apps again.
            let _ = tokio::time::timeout(longest_wait, watch.next()).await;

            let _updating = self.updating.lock().await;
            loaded = self.hub.now();
            // `apply_apps` awaits the load, and then tells the state machine up to which position of the log
            // the apps are in effect.
            watch.done("read the changes of the cluster's apps", self.hub.apply_apps(self.load()).await);
        }
    }

    /// The first end of an overlap after this time.
    fn next_overlap_end(&self, after: Timestamp) -> Option<Timestamp> {
        let state = self.state.lock();
        let ends = state.readable().flat_map(|stored| &stored.previous).map(|(_, until)| *until);
        ends.filter(|until| *until > after).min()
    }

    /// Changes the app with this key in the whole cluster. On this node, the change is in effect when it
    /// returns.
    ///
    /// # Errors
    /// If the change is invalid, or cannot be stored.
    pub async fn change(&self, key: &str, change: Change) -> anyhow::Result<()> {
        self.store(key, || Ok(Some(change))).await
    }

    /// Lets `edit` change some settings of an app. No other change at this node comes between its read and
    /// its write.
    ///
    /// # Errors
    /// The error of `edit`, and those of [`Self::change`].
    pub async fn edit(
        &self,
        key: &str,
        edit: impl FnOnce(&mut config::App) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        let change = || {
            let (old, _) = self.all().into_iter().find(|(app, _)| app.key == key).context(UNKNOWN_APP)?;
            let mut new = old.clone();
            edit(&mut new)?;
            Ok((new != old).then(|| Change::Edit(Box::new(new))))
        };
        self.store(key, change).await
    }

    /// Reads the latest apps, then stores the result of `change`, if it has one.
    async fn store(
        &self,
        key: &str,
        change: impl FnOnce() -> anyhow::Result<Option<Change>>,
    ) -> anyhow::Result<()> {
        if let Some(why) = self.hub.suspension() {
            anyhow::bail!("{}. See: hongyan status", why.for_clients());
        }
        ensure!(self.hub.is_ready(), "the node is starting. Try again in a moment");

        let _updating = self.updating.lock().await;
        self.load().await?;
        // A change of the files is earlier than this one, so it must not be applied after it.
        self.save(key).await?;
        let Some(change) = change()? else { return Ok(()) };

        match self.after_change(key, change)? {
            Some(stored) => self.write_app(key, &stored).await?,
            None => self.unshare(key).await?,
        }
        info!(app = key, "an app of the cluster was changed");

        self.load().await?;
        // The change itself has succeeded. After a failure here, `follow_files` tries again.
        let _ = self.save(key).await;
        Ok(())
    }

    async fn write_app(&self, key: &str, stored: &Stored) -> anyhow::Result<()> {
        // All nodes have to be able to read the app's settings, which its feature level expresses.
        self.hub.require_level(stored.app.level()).await.map_err(crate::ActionError::from)?;

        let sealed = self.cipher.seal(key, stored.encode(self.hub.level())?)?;
        self.write_records(key, Some(sealed)).await
    }

    /// Removes an app from the cluster, which remembers only its replaced secrets.
    async fn unshare(&self, key: &str) -> anyhow::Result<()> {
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

    /// What the cluster stores after a change. `None` if it no longer stores the app. Fails if the change is
    /// invalid.
    fn after_change(&self, key: &str, change: Change) -> anyhow::Result<Option<Stored>> {
        let state = self.state.lock();
        let now = self.hub.now();

        let mut stored = match change {
            Change::Create(app) => {
                let conflicts_with_configured = state.configured_app(key).is_some_and(|known| *known != *app);
                let exists = state.stored.contains_key(key) || conflicts_with_configured;
                ensure!(!exists, "an app with the key {key} already exists");
                Stored::new(config::App { key: key.into(), ..*app }, now)
            }
            Change::Update { name, disabled, settings } => {
                let mut stored = state.current(key)?;
                let secret = settings.as_ref().map_or("", |settings| settings.secret.as_str());
                ensure!(
                    secret.is_empty() || secret == stored.app.secret,
                    "the file has another secret than the app. Remove it from the file, or first run: \
                     hongyan app rotate {key} --secret-file FILE"
                );
                stored.update(name, disabled, settings.map(|settings| *settings), now);
                stored
            }
            Change::Edit(app) => {
                let mut stored = state.current(key)?;
                stored.edit(*app, now);
                stored
            }
            Change::Rotate { secret, overlap } => {
                let mut stored = state.current(key)?;
                ensure!(secret != stored.app.secret, "the app already has this secret");
                stored.rotate(secret, overlap, now);
                stored
            }
            Change::Unshare => {
                state.check_unshare(key)?;
                return Ok(None);
            }
        };

        if let Some((field, why)) = stored.app.problems().first() {
            bail!("app {field} {why}");
        }
        // An app that already has this mistake can still get a new secret.
        if let Some(why) = stored.app.idle_protection(self.mode) {
            ensure!(state.current(key).is_ok_and(|old| old.app.idle_protection(self.mode).is_some()), why);
        }

        stored.drop_ended(now);
        ensure!(
            stored.previous.len() <= MAX_PREVIOUS_SECRETS,
            "{MAX_PREVIOUS_SECRETS} earlier secrets are still valid. Wait until one expires, \
             or end them all with --overlap 0"
        );
        Ok(Some(stored))
    }
}
