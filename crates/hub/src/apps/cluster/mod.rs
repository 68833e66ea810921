//! The apps of a node: those that the cluster stores, and those in the node's configuration.
//!
//! If both have an app with the same key, the stored one applies. Changing a configured app stores it
//! in the cluster. Later changes of the configuration are applied to the stored app (`configured.rs`).
//!
//! After the rotation of a secret, the earlier one stays valid for a time: the *overlap*.

mod change;
mod following;
mod records;
mod state;

pub use change::Change;
pub use records::record_key;

use super::{
    App, Apps,
    configured::{advice, fingerprint},
    stored::Cipher,
};
use crate::Hub;
use hongyan_config::{self as config, Config, contacts::Mode};
use parking_lot::Mutex;
use state::State;
use std::{collections::BTreeSet, sync::Arc};
use tokio::sync::Notify;
use tracing::{error, warn};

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

/// Checks that `store.key_file` can be used.
pub fn check(config: &Config) -> anyhow::Result<()> {
    Cipher::load(config).map(drop)
}

/// Identifies the key in `store.key_file` without revealing it.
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
    ///
    /// * `shadowed`: the keys of the apps in `apps.toml` that the configuration overrides.
    pub fn configure(&self, configured: Vec<config::App>, shadowed: Vec<String>) {
        let mut state = self.state.lock();
        state.shadowed = shadowed;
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

    /// One sentence for each app in `apps.toml` that the configuration overrides. It is not among the
    /// [problems](Self::problems), because `hongyan check` finds it without a running node.
    #[must_use]
    pub fn shadowed(&self, node: &str) -> Vec<String> {
        self.state.lock().shadowed.iter().map(|key| config::shadowed_app(node, key)).collect()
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
}
