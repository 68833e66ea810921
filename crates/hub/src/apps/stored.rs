//! An app as the cluster stores it, and its encryption with `store.key_file`.
//!
//! An app is stored as the value of a record. Its `key` is its id, not an encryption key.
//!
//! Each change also records its time in the [`History`] of the app (`touch`), so that concurrent changes at
//! different nodes can be merged.

use super::{
    Secret,
    versions::{History, hash, touch},
};
use anyhow::{Context as _, ensure};
use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use hongyan_config::{self as config, Config, former};
use hongyan_core::model::Timestamp;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use std::time::Duration;

/// Shortest content of the key file, in bytes.
const MIN_KEY_BYTES: usize = 32;

/// The fields of an app, and those of its `webhooks`, that are stored even with their defaults. Release 0.6
/// reads a missing `before_send_failure` as `"pass"`. New settings are not added here.
///
/// Defaults are omitted only at the top level and in `webhooks`. Any other table is stored whole or not at
/// all, and `oidc` and `profile` are always stored. An older node thus finds a new key of such a table even
/// in apps that do not set it.
const ALWAYS_STORED: [&str; 7] = ["key", "secret", "name", "disabled", "webhooks", "oidc", "profile"];
const ALWAYS_STORED_OF_WEBHOOKS: [&str; 7] = [
    "messages",
    "presence",
    "rooms",
    "before_send",
    "before_send_timeout",
    "before_send_failure",
    "server_messages",
];

/// An app of the cluster.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub struct Stored {
    pub app: config::App,
    /// Earlier secrets, and until when each is valid.
    #[serde(default)]
    pub previous: Vec<(String, Timestamp)>,
    /// `None` in the records of earlier releases.
    #[serde(default)]
    pub history: Option<History>,
}

impl Stored {
    /// An app whose parts were all set at this time.
    pub const fn new(app: config::App, at: Timestamp) -> Self {
        Self { app, previous: Vec::new(), history: Some(History::at(at)) }
    }

    /// Changes what is given. `settings` replaces all settings, and also the name unless `name` is given. Its
    /// `key`, `secret` and `disabled` are ignored.
    pub fn update(
        &mut self,
        name: Option<String>,
        disabled: Option<bool>,
        settings: Option<config::App>,
        now: Timestamp,
    ) {
        let history = self.history.get_or_insert_default();
        let name = name.or_else(|| Some(settings.as_ref()?.name.clone()));

        if let Some(settings) = settings {
            let config::App { key, secret, disabled, .. } = std::mem::take(&mut self.app);
            self.app = config::App { key, secret, disabled, ..settings };
            touch(&mut history.settings, now);
            // All settings now have the time `history.settings`, so drop the times of individual ones.
            history.single.clear();
        }
        if let Some(name) = name {
            self.app.name = name;
            touch(&mut history.name, now);
        }
        if let Some(disabled) = disabled {
            self.app.disabled = disabled;
            touch(&mut history.disabled, now);
        }
    }

    /// Replaces the app with `app`, but records the time `now` only for the values that differ. Unlike after
    /// [`Self::update`], a merge thus keeps the other settings that another node has changed meanwhile. It
    /// records no change of the secret: use `rotate` for that.
    pub fn edit(&mut self, app: config::App, now: Timestamp) {
        let name = (app.name != self.app.name).then(|| app.name.clone());
        let disabled = (app.disabled != self.app.disabled).then_some(app.disabled);
        self.update(name, disabled, None, now);

        self.history.get_or_insert_default().touch_settings(&self.app, &app, now);
        self.app = app;
    }

    /// Replaces the secret. The earlier ones stay valid for at most `overlap` seconds.
    pub fn rotate(&mut self, secret: String, overlap: u64, now: Timestamp) {
        let longest_overlap = Timestamp::MAX.since(Timestamp::ZERO);
        let end = now.plus(Duration::from_secs(overlap).min(longest_overlap));

        let old_secret = std::mem::replace(&mut self.app.secret, secret);
        self.previous.push((old_secret, end));
        for (_, until) in &mut self.previous {
            *until = end.min(*until);
        }

        touch(&mut self.history.get_or_insert_default().secret, now);
        self.drop_ended(now);
    }

    /// Removes the earlier secrets that are no longer valid, and notes in the history that they have ended.
    pub fn drop_ended(&mut self, now: Timestamp) {
        for (secret, _) in self.previous.extract_if(.., |(_, until)| *until <= now) {
            self.history.get_or_insert_default().end(&secret);
        }
    }

    /// The hashes of the latest secrets that it has replaced, including those that are still valid.
    pub fn replaced(&self) -> impl Iterator<Item = String> {
        let ended = self.history.iter().flat_map(|history| &history.ended).cloned();
        ended.chain(self.previous.iter().map(|(secret, _)| hash(secret)))
    }

    /// Whether this is one of the [`Self::replaced`] secrets.
    pub fn has_replaced(&self, secret: &str) -> bool {
        let secret = hash(secret);
        self.replaced().any(|replaced| replaced == secret)
    }

    /// The app with those earlier secrets that are still valid at the time `now`.
    pub fn at(&self, now: Timestamp) -> super::App {
        let valid = self.previous.iter().filter(|(_, until)| *until > now);
        let previous = valid.map(|(secret, _)| Secret::from(secret.as_str())).collect();
        super::App { previous, ..super::App::from(&self.app) }
    }

    /// Its JSON in a cluster with this feature level.
    pub fn encode(&self, level: u32) -> serde_json::Result<Value> {
        let mut stored = serde_json::to_value(self)?;
        let defaults = serde_json::to_value(config::App::default())?;
        omit_defaults(&mut stored["app"], &defaults, &ALWAYS_STORED);
        omit_defaults(&mut stored["app"]["webhooks"], &defaults["webhooks"], &ALWAYS_STORED_OF_WEBHOOKS);

        // Without these keys, a node of release 0.6 would behave differently.
        if level < former::LEVEL {
            stored["app"]["api_edition"] = json!(2);
            stored["app"]["files_end_with_messages"] = json!(true);
        }
        Ok(stored)
    }

    /// Decodes the JSON that any release has written. Settings that this release does not know are left out.
    fn decode(mut stored: Value) -> Option<Self> {
        for name in former::APP_KEYS {
            let (table, key) = name.split_once('.').map_or((None, name), |(table, key)| (Some(table), key));
            let app = stored.get_mut("app");
            let parent = if let Some(table) = table { app.and_then(|app| app.get_mut(table)) } else { app };
            if let Some(parent) = parent.and_then(Value::as_object_mut) {
                parent.remove(key);
            }
        }

        if let Ok(stored) = Self::deserialize(&stored) {
            return Some(stored);
        }

        // Keeps each setting, and each key of a table, that can be decoded on its own.
        let is_known = |name: &str, value: Value| config::App::deserialize(json!({name: value})).is_ok();
        stored.get_mut("app")?.as_object_mut()?.retain(|name, value| {
            if let Some(table) = value.as_object_mut() {
                table.retain(|key, value| is_known(name, json!({key: value})));
            }
            is_known(name, value.clone())
        });

        let stored = Self::deserialize(&stored).ok()?;
        tracing::warn!(
            app = stored.app.key,
            "an app has settings that this version ignores. Upgrade the node"
        );
        Some(stored)
    }
}

fn omit_defaults(fields: &mut Value, defaults: &Value, kept: &[&str]) {
    if let Some(fields) = fields.as_object_mut() {
        fields.retain(|name, value| kept.contains(&name.as_str()) || *value != defaults[name]);
    }
}

/// The value of a record about an app.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Sealed {
    /// JSON, such as that of a [`Stored`].
    Plain(Value),
    /// Base64 of a nonce and the same JSON in AES-256-GCM. The app key is the associated data.
    Encrypted(String),
}

/// Encrypts and decrypts apps, if there is a key.
pub(super) struct Cipher(Option<LessSafeKey>);

impl Cipher {
    /// Reads `store.key_file`.
    pub fn load(config: &Config) -> anyhow::Result<Self> {
        let Some(key) = Self::derive(config, b"hongyan-apps")? else { return Ok(Self(None)) };
        let key = UnboundKey::new(&AES_256_GCM, &key).ok().context("cannot create an AES key")?;
        Ok(Self(Some(LessSafeKey::new(key))))
    }

    /// A hash of the content of `store.key_file` for one purpose. `None` if no file is configured.
    pub fn derive(config: &Config, purpose: &[u8]) -> anyhow::Result<Option<[u8; 32]>> {
        let path = &config.store.key_file;
        if path.as_os_str().is_empty() {
            return Ok(None);
        }

        let name = format!("store.key_file = {}", path.display());
        let content = std::fs::read(path).with_context(|| format!("cannot read {name}"))?;
        // Editors add a byte order mark and a line end.
        let bytes = content.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&content).trim_ascii();
        ensure!(
            bytes.len() >= MIN_KEY_BYTES,
            "{name} has fewer than {MIN_KEY_BYTES} bytes. Create it with: openssl rand -hex 32"
        );
        Ok(Some(Sha256::new().chain_update(purpose).chain_update(bytes).finalize().into()))
    }

    /// The value of a record about the app whose id is `app`.
    pub fn seal(&self, app: &str, json: Value) -> anyhow::Result<Sealed> {
        let Some(key) = &self.0 else { return Ok(Sealed::Plain(json)) };

        let mut bytes = serde_json::to_vec(&json)?;
        let mut nonce = [0; NONCE_LEN];
        getrandom::fill(&mut nonce).ok().context("the system provides no random bytes")?;
        let app = Aad::from(app.as_bytes());
        let sealed = key.seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), app, &mut bytes);
        sealed.ok().context("cannot encrypt the app")?;
        Ok(Sealed::Encrypted(STANDARD.encode([&nonce[..], &bytes].concat())))
    }

    /// Reverses [`Self::seal`]. `None` if this node cannot decrypt or decode the record.
    pub fn unseal<T: DeserializeOwned>(&self, app: &str, sealed: Sealed) -> Option<T> {
        match sealed {
            Sealed::Plain(json) => serde_json::from_value(json).ok(),
            Sealed::Encrypted(text) => {
                let mut bytes = STANDARD.decode(text).ok()?;
                let (nonce, rest) = bytes.split_first_chunk_mut::<NONCE_LEN>()?;
                let nonce = Nonce::assume_unique_for_key(*nonce);
                let plain = self.0.as_ref()?.open_in_place(nonce, Aad::from(app.as_bytes()), rest).ok()?;
                serde_json::from_slice(plain).ok()
            }
        }
    }

    /// Decodes the record of the app whose id is `app`. `None` if this node cannot decrypt or decode it, or
    /// if it holds another app or no secret.
    pub fn open(&self, app: &str, sealed: Sealed) -> Option<Stored> {
        let stored = Stored::decode(self.unseal(app, sealed)?)?;
        (stored.app.key == app && !stored.app.secret.is_empty()).then_some(stored)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn release_0_6_reads_the_right_values_and_its_apps_open_with_any() {
        let app = config::App { key: "shop".into(), secret: "secret".into(), ..config::App::default() };
        let stored = Stored::new(app, Timestamp::ZERO);
        assert_eq!(stored.encode(former::LEVEL).unwrap()["app"].get("api_edition"), None);

        let mut json = stored.encode(former::LEVEL - 1).unwrap();
        assert_eq!(json["app"]["api_edition"], 2);
        assert_eq!(json["app"]["files_end_with_messages"], true);

        json["app"]["api_edition"] = json!(1);
        json["app"]["webhooks"]["unread_per_sender"] = json!(true);
        assert!(Stored::decode(json) == Some(stored));
    }

    #[test]
    fn later_settings_are_stored_only_if_they_are_set() {
        let mut app = config::App::default();
        app.webhooks.concurrency = 7;
        let written = Stored::new(app, Timestamp::ZERO).encode(former::LEVEL).unwrap();

        assert_eq!(written["app"].get("contacts"), None);
        assert_eq!(
            written["app"]["webhooks"],
            json!({
                "messages": "", "presence": "", "rooms": "", "server_messages": true, "concurrency": 7,
                "before_send": "", "before_send_timeout": 3, "before_send_failure": "refuse",
            })
        );
    }

    #[test]
    fn a_stored_pass_counts_only_with_a_check_and_the_key_is_always_written() {
        for (url, expected) in [("", "refuse"), ("https://example.com/check", "pass")] {
            let webhooks = json!({"before_send": url, "before_send_failure": "pass"});
            let record = json!({"app": {"key": "shop", "secret": "not-a-secret", "webhooks": webhooks}});
            let record = Cipher(None).open("shop", Sealed::Plain(record)).unwrap();
            let stored = crate::apps::versions::merge(Timestamp::ZERO, record, Vec::new()).unwrap();

            let written = stored.encode(former::LEVEL).unwrap();
            assert_eq!(written["app"]["webhooks"]["before_send_failure"], expected);
        }
    }
}
