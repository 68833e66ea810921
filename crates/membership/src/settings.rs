//! Compares the shared settings of linked nodes. They change only with a restart, so each link is asked once.

use super::{INTERVAL, TIMEOUT};
use aws_lc_rs::digest::{SHA256, digest};
use hongyan_config::{Config, cluster::MUST_BE_EQUAL};
use hongyan_core::model::NodeId;
use hongyan_hub::peer_calls::{CallError, PeerCalls, Service};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc};
use toml::Value;

/// The answer is a [`Summary`].
const SERVICE: Service = Service::Settings;

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
enum Compared {
    Shown(String),
    /// The hash of a text, which can contain a secret.
    Hidden(Vec<u8>),
}

#[derive(Clone, Default, Serialize, Deserialize)]
struct Summary {
    values: BTreeMap<String, Compared>,
    database: Option<u64>,
}

/// A setting that another node has with another value.
pub struct Difference {
    /// One sentence.
    pub text: String,
    /// Whether the nodes delete different data because of it.
    pub must_be_equal: bool,
}

/// The shared settings of this node and of the linked ones.
pub struct Comparison {
    node: String,
    own: Summary,
    calls: PeerCalls,
    others: Mutex<BTreeMap<(NodeId, u64), Summary>>,
}

impl Comparison {
    pub(super) fn new(config: &Config, database: Option<u64>, calls: &PeerCalls) -> Arc<Self> {
        let values = config.shared().into_iter().map(|(key, value)| {
            let compared = match &value {
                Value::String(path) if key.is_path() => {
                    Compared::Shown(if path.is_empty() { "empty" } else { "set" }.into())
                }
                Value::Integer(_) | Value::Boolean(_) => Compared::Shown(value.to_string()),
                Value::Float(number) => Compared::Shown(number.to_string()),
                _ => Compared::Hidden(digest(&SHA256, value.to_string().as_bytes()).as_ref().into()),
            };
            (key.name.to_owned(), compared)
        });
        let own = Summary { values: values.collect(), database };
        let answer = own.clone();
        calls.answer(SERVICE, move |_, (): ()| std::future::ready(answer.clone()));
        Arc::new(Self { node: config.node.clone(), own, calls: calls.clone(), others: Mutex::default() })
    }

    /// Never returns.
    pub(super) async fn run(&self) {
        loop {
            let links = self.calls.links();
            self.others.lock().retain(|link, _| links.contains(link));
            for link in links {
                if self.others.lock().contains_key(&link) {
                    continue;
                }
                let answer = self.calls.call(link.0, SERVICE, &(), TIMEOUT).await;
                if matches!(answer, Ok(_) | Err(CallError::UnknownService)) {
                    self.others.lock().insert(link, answer.unwrap_or_default());
                }
            }
            tokio::time::sleep(INTERVAL).await;
        }
    }

    /// Whether this node or a linked one uses the database.
    pub(super) fn has_database(&self, id: u64) -> bool {
        self.others.lock().values().chain([&self.own]).any(|summary| summary.database == Some(id))
    }

    /// `name` returns the name of another node.
    pub fn differences(&self, name: impl Fn(NodeId) -> String) -> Vec<Difference> {
        let node = &self.node;
        let mut found = Vec::new();
        for ((other, _), theirs) in &*self.others.lock() {
            let other = name(*other);
            for (key, own) in &self.own.values {
                let text = match (own, theirs.values.get(key).filter(|theirs| *theirs != own)) {
                    (_, None) => continue,
                    (Compared::Shown(own), Some(Compared::Shown(theirs))) => {
                        format!("{key} is {own} on {node}, but {theirs} on {other}")
                    }
                    _ => format!("{key} differs between {node} and {other}"),
                };
                found.push(Difference { text, must_be_equal: MUST_BE_EQUAL.contains(&key.as_str()) });
            }
        }
        found
    }
}
