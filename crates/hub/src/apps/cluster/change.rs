//! Checks and stores the changes that administrators make to an app.

use super::{ClusterApps, State};
use crate::apps::stored::Stored;
use anyhow::{Context as _, bail, ensure};
use hongyan_config::{self as config, policy::Preset};
use hongyan_core::model::Timestamp;
use serde::{Deserialize, Serialize};
use tracing::info;

/// Earlier secrets of an app that can be valid at a time.
const MAX_PREVIOUS_SECRETS: usize = 8;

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

impl ClusterApps {
    /// Changes the app with this key in the whole cluster. On this node, the change is in effect when it
    /// returns.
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

impl State {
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
}
