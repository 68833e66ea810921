//! Answers about apps and their settings.

use hongyan_config::App;
use hongyan_webhooks::EndpointStatus;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeSet;

/// What a node knows about apps: the answer of `apps.list` and `apps.change`.
#[derive(Default, Serialize, Deserialize)]
pub struct AppListing {
    /// Whether the node has a mesh or a shared store.
    pub is_cluster: bool,
    /// The apps that the cluster stores: key, secret, name, `disabled`, `oidc` and `policy`.
    pub stored: Vec<App>,
    /// The keys that this node or a linked one uses.
    pub taken: BTreeSet<String>,
    /// The fingerprint of the apps that the node has loaded from its files.
    #[serde(default)]
    pub files: String,
    /// One sentence for each value of these files, and each stored protection, that has no effect.
    #[serde(default)]
    pub problems: Vec<String>,
    /// The names of the nodes that have not confirmed the change of `apps.change`.
    #[serde(default)]
    pub unreachable: Vec<String>,
}

/// The answer of `apps.show`, `apps.secrets` and `apps.set`.
#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct AppSettings {
    /// The key of the app.
    pub key: String,
    /// Its secret. Only `apps.secrets` has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub secret: Option<String>,
    /// Whether the cluster stores the app. Otherwise, it is from the configuration of the node.
    pub is_stored: bool,
    /// All settings, including those that have their defaults.
    pub settings: Vec<Setting>,
    /// The state of its webhooks. Only the console reads it.
    #[serde(skip_deserializing)]
    pub webhooks: Vec<EndpointStatus>,
    /// A sentence for each valid setting that has no effect.
    pub warnings: Vec<String>,
    /// Whether its calls are refused, because they need a relay and the node has none.
    pub lacks_relay: bool,
    /// The names of the nodes that have not confirmed the change of `apps.set`.
    pub unreachable: Vec<String>,
}

/// A setting of an app.
#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct Setting {
    /// Its full name, such as `webhooks.messages`.
    pub name: String,
    /// The type of its values, such as `text` or `flag`.
    #[serde(rename = "type")]
    pub kind: String,
    /// Its current value. If `is_hidden`, it is null instead, or only the scheme and the host of a webhook's
    /// URL.
    pub value: Value,
    /// The value of an app that does not set it.
    pub default: Value,
    /// The allowed words, for the type `choice`. Only the console reads them.
    #[serde(skip_deserializing)]
    pub choices: Option<&'static [&'static str]>,
    /// Whether the value is withheld, because it can contain a secret.
    pub is_hidden: bool,
    /// Whether the administrator may change it.
    pub is_editable: bool,
}
