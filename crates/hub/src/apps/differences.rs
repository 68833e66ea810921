//! Compares the configured apps of linked nodes. A node that lacks an app, or has another secret, refuses the
//! users who move to it.
//!
//! An app is *configured* on each node separately, or *stored* in the cluster, which replicates it. A stored
//! app replaces a configured one with the same key.
//!
//! Each node sends its peers one hash of all its apps. Only a peer whose hash differs answers with an entry
//! for each app. Secrets and settings are sent only as hashes.

use super::cluster::ClusterApps;
use crate::{
    jobs::PeriodicJob,
    peer_calls::{PeerCalls, Service},
};
use futures_util::future::join_all;
use hongyan_config::{self as config, former};
use hongyan_core::model::NodeId;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use sha2::{Digest as _, Sha256};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

/// The request is the hash of the caller's [`Summary`]. The answer is the whole summary of the other node, or
/// `None` if that has the same hash.
const SERVICE: Service = Service::AppSummary;
const INTERVAL: Duration = Duration::from_secs(2);
const TIMEOUT: Duration = Duration::from_secs(5);

type Hash = [u8; 16];

/// What is compared of an app.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
enum Entry {
    Configured {
        secret: Hash,
        disabled: bool,
        settings: Hash,
    },
    /// The cluster stores it.
    Stored,
    /// The cluster stores it, but the node cannot decrypt it.
    Unreadable,
}

/// The apps of a node, by key.
type Summary = BTreeMap<String, Entry>;

fn hash(value: &impl Serialize) -> Hash {
    let digest = Sha256::digest(serde_json::to_vec(value).unwrap_or_default());
    std::array::from_fn(|i| digest[i])
}

/// The hash of the settings that differ from their defaults, so that a release with further settings computes
/// the same hash.
fn settings_hash(app: &config::App) -> Hash {
    let only_settings = config::App {
        key: String::new(),
        secret: String::new(),
        name: String::new(),
        disabled: false,
        ..app.clone()
    };
    let mut own = serde_json::to_value(only_settings).unwrap_or_default();
    let defaults = serde_json::to_value(config::App::default()).unwrap_or_default();
    remove_defaults(&mut own, &defaults);
    hash(&own)
}

fn remove_defaults(value: &mut Value, defaults: &Value) {
    let Some(members) = value.as_object_mut() else { return };
    members.retain(|name, value| {
        let differs = *value != defaults[name];
        remove_defaults(value, &defaults[name]);
        differs
    });
}

/// Whether all nodes calculate the same hash for the same settings. Release 0.6 includes the former keys. Until
/// it has left the cluster, this node tells no peer its summary, and compares only the rest of the peers'.
fn compares_settings(apps: &ClusterApps) -> bool {
    apps.hub.level() >= former::LEVEL
}

/// How the apps of other nodes differ from those of this one.
pub struct Differences {
    apps: Arc<ClusterApps>,
    calls: PeerCalls,
    /// The apps of the linked nodes whose apps differ.
    others: Mutex<BTreeMap<NodeId, Summary>>,
}

impl Differences {
    /// Answers other nodes from now on. Nothing is compared until [`Self::run`].
    #[must_use]
    pub fn new(apps: &Arc<ClusterApps>, calls: &PeerCalls) -> Arc<Self> {
        // The handler belongs to `calls`, and must not keep the node alive.
        let own = Arc::downgrade(apps);
        calls.answer(SERVICE, move |_: NodeId, theirs: Hash| {
            let own = own.upgrade().filter(|apps| compares_settings(apps)).map(|apps| summary(&apps));
            async move { own.filter(|own| hash(own) != theirs) }
        });
        Arc::new(Self { apps: apps.clone(), calls: calls.clone(), others: Mutex::default() })
    }

    /// Compares the apps every two seconds. Never returns.
    pub async fn run(self: Arc<Self>, job: PeriodicJob) {
        loop {
            let run = job.due(INTERVAL).await;
            self.compare().await;
            run.succeed();
        }
    }

    /// Compares the apps with those of all linked nodes.
    pub async fn compare(&self) {
        let nodes = self.calls.linked();
        let own = if nodes.is_empty() { Hash::default() } else { hash(&summary(&self.apps)) };
        let mut answers = Vec::new();
        for node in &nodes {
            answers.push(self.calls.call::<Hash, Option<Summary>>(*node, SERVICE, &own, TIMEOUT));
        }
        let answers = join_all(answers).await;

        // A node that has not answered is left out, like one with the same apps.
        let differing = nodes.iter().zip(answers).filter_map(|(node, answer)| Some((*node, answer.ok()??)));
        *self.others.lock() = differing.collect();
    }

    /// The keys of all apps of the nodes whose summary differs from this node's.
    #[must_use]
    pub fn other_keys(&self) -> BTreeSet<String> {
        self.others.lock().values().flat_map(|apps| apps.keys().cloned()).collect()
    }

    /// The apps that it compares.
    #[must_use]
    pub fn own(&self) -> &ClusterApps {
        &self.apps
    }

    /// One sentence for each difference.
    ///
    /// * `node`: the name of this node.
    /// * `name`: returns the name of another node.
    pub fn problems(&self, node: &str, name: impl Fn(NodeId) -> String) -> Vec<String> {
        let mut problems = Vec::new();
        for (key, app) in &self.apps.state.lock().stored {
            if app.is_none() {
                problems.push(cannot_decrypt(node, key));
            }
        }

        // Only files can have brought such masks: commands refuse them.
        if self.apps.hub.level() < config::masks::LEVEL {
            let with_masks = self.apps.all().into_iter().filter(|(app, _)| !app.masks.is_empty());
            problems.extend(with_masks.map(|(app, _)| {
                format!("the app {} has masks, which nodes of release 0.6 ignore. Upgrade all nodes", app.key)
            }));
        }

        let others = self.others.lock().clone();
        if others.is_empty() {
            return problems;
        }

        let own = summary(&self.apps);
        for (peer, theirs) in &others {
            let peer = name(*peer);
            let keys: BTreeSet<_> = own.keys().chain(theirs.keys()).collect();
            for key in keys {
                let mut theirs = theirs.get(key).copied();
                if !compares_settings(&self.apps)
                    && let Some(Entry::Configured { settings, .. }) = &mut theirs
                    && let Some(Entry::Configured { settings: own_settings, .. }) = own.get(key)
                {
                    *settings = *own_settings;
                }
                problems.extend(app_problem(key, node, own.get(key), &peer, theirs.as_ref()));
            }
        }
        problems
    }
}

/// Describes how the app `key` differs between `node`, which has the entry `own`, and `peer`, which has
/// `theirs`. `None` if the operator has nothing to do.
fn app_problem(
    key: &str,
    node: &str,
    own: Option<&Entry>,
    peer: &str,
    theirs: Option<&Entry>,
) -> Option<String> {
    let difference = match (own, theirs) {
        (_, Some(Entry::Unreadable)) => return Some(cannot_decrypt(peer, key)),
        // Replication brings a stored app to the other node, and there it replaces a configured one.
        (Some(Entry::Stored | Entry::Unreadable), _) | (_, Some(Entry::Stored)) => return None,
        _ if own == theirs => return None,
        (None, _) => format!("is configured on {peer}, but not on {node}"),
        (_, None) => format!("is configured on {node}, but not on {peer}"),
        (Some(own), Some(theirs)) => format!("{} on {node} and {peer}", what_differs(*own, *theirs)),
    };
    Some(format!(
        "the app {key} {difference}. Correct the configuration, or run on the node that is right: \
         hongyan app share {key}"
    ))
}

fn cannot_decrypt(node: &str, key: &str) -> String {
    format!("{node} cannot decrypt the app {key}. Give all nodes the same store.key_file")
}

fn what_differs(own: Entry, theirs: Entry) -> &'static str {
    match (own, theirs) {
        (Entry::Configured { secret: a, .. }, Entry::Configured { secret: b, .. }) if a != b => {
            "has different secrets"
        }
        (Entry::Configured { disabled: a, .. }, Entry::Configured { disabled: b, .. }) if a != b => {
            "has different values of disabled"
        }
        _ => "has different settings",
    }
}

fn summary(apps: &ClusterApps) -> Summary {
    let state = apps.state.lock();
    let mut summary = Summary::new();
    for app in &state.configured {
        let secret = hash(&("hongyan-app", &app.key, &app.secret));
        let entry = Entry::Configured { secret, disabled: app.disabled, settings: settings_hash(app) };
        summary.insert(app.key.clone(), entry);
    }

    // An app of the cluster replaces a configured one.
    for (key, app) in &state.stored {
        let entry = if app.is_some() { Entry::Stored } else { Entry::Unreadable };
        summary.insert(key.clone(), entry);
    }
    summary
}
