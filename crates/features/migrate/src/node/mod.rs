//! The node's part of an import: it compares a batch with the store, and writes what is new.
//!
//! Invariant: an import replaces nothing that users, back ends or operators have changed, and undoes no removal.

mod contacts;
mod files;
mod groups;
mod messages;
#[cfg(test)]
mod tests;
mod users;

use crate::batch::{Answer, Outcome, Rows, Sent, Settings};
use files::Copier;
use hongyan_config::Config;
use hongyan_core::{
    log::{Fact, FactKey, FactValue, GroupKey, Vector},
    model::{Message, Timestamp, UserKey},
    replica::{IMPORT_LEVEL, Refused, Request},
};
use hongyan_hub::{
    Hub,
    apps::{Apps, SharedApps},
};
use hongyan_interfaces::files::FileStore;
use hongyan_server::api::Options;
use std::{collections::HashMap, sync::Arc, time::Duration};
use tokio::{
    sync::Mutex,
    time::{Instant, sleep},
};

/// Items that are written at a time. The messages of users wait for the commit that contains them.
const ITEMS: usize = 128;
/// While the store is behind, a batch waits in steps of the first time, up to the second.
const PAUSE: Duration = Duration::from_millis(20);
const LONGEST_PAUSE: Duration = Duration::from_secs(30);
/// How long a node can take to notice an app that was just added to its file.
const NEW_APP: Duration = Duration::from_secs(3);

/// Why a batch was not imported completely.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// It can be repeated in a moment.
    #[error("the node accepts no imports at the moment: {0}")]
    Busy(String),
    /// Repeating it does not help.
    #[error("{0}")]
    Refused(String),
}

/// Imports batches.
pub struct Importer {
    hub: Hub,
    apps: SharedApps,
    files: Arc<dyn FileStore>,
    options: Options,
    /// See `retention.messages`.
    retention: Duration,
    /// Held during a batch, so that the next one sees its items.
    turn: Mutex<()>,
}

/// What decides about the rows of a batch, besides the store.
struct Rules {
    app: String,
    apps: Arc<Apps>,
    options: Options,
    now: Timestamp,
    /// Older messages have expired.
    oldest: Timestamp,
}

impl Rules {
    fn key(&self, name: &str, id: &str) -> Result<UserKey, String> {
        UserKey::new(&self.app, id).map_err(|bad| format!("{name} {bad}"))
    }
}

/// What has to be written for a batch of rows other than messages.
#[derive(Default)]
struct Plan {
    outcomes: Vec<Outcome>,
    requests: Vec<(UserKey, Request)>,
    /// The groups of the members. The back end can dismiss one while they are written.
    groups: Vec<GroupKey>,
    /// The facts that were read from the store, or are about to be written.
    facts: HashMap<FactKey, Fact>,
}

impl Plan {
    /// Sets a fact, unless it has this value or was not set by an import.
    fn set(&mut self, key: FactKey, value: FactValue) {
        let known = self.facts.get(&key);
        let replaces = known.map_or(Timestamp::ZERO, |fact| fact.at);
        if replaces < Fact::IMPORTED_UNTIL && known.and_then(|fact| fact.value.as_ref()) != Some(&value) {
            self.facts.insert(key.clone(), Fact { at: replaces.plus(1), value: Some(value.clone()) });
            self.requests.push((key.user().clone(), Request::Revise(key, value, replaces)));
        }
    }

    /// Adds the outcome of a row. It is imported if `decide` adds a request.
    fn add(&mut self, decide: impl FnOnce(&mut Self) -> Result<(), Outcome>) {
        let before = self.requests.len();
        let decided = decide(self);
        let done = if self.requests.len() > before { Outcome::Imported } else { Outcome::Present };
        self.outcomes.push(decided.err().unwrap_or(done));
    }
}

/// Checks a text like the server API does. `max` is in characters.
fn check_length(name: &str, text: &str, max: usize) -> Result<(), String> {
    if text.chars().count() > max { Err(format!("{name} exceeds {max} characters")) } else { Ok(()) }
}

fn request(message: Message) -> (UserKey, Request) {
    (message.from.clone(), Request::Import(Box::new(message)))
}

fn micros(duration: Duration) -> u64 {
    u64::try_from(duration.as_micros()).unwrap_or(u64::MAX)
}

impl Importer {
    /// An importer for the apps of a node.
    #[must_use]
    pub fn new(config: &Config, hub: &Hub, apps: &SharedApps, files: Arc<dyn FileStore>) -> Arc<Self> {
        Arc::new(Self {
            hub: hub.clone(),
            apps: apps.clone(),
            files,
            options: Options::from_config(config),
            retention: config.retention.messages,
            turn: Mutex::new(()),
        })
    }

    /// Imports an encoded batch, and returns the encoded [`Answer`].
    ///
    /// # Errors
    /// If the batch is malformed, its app is unknown, or the node cannot write. Some rows may have been imported.
    pub async fn import(&self, batch: &[u8]) -> Result<Vec<u8>, Error> {
        let malformed = |error| Error::Refused(format!("the batch is malformed: {error}"));
        let (settings, rows): (Settings, Rows) = postcard::from_bytes(batch).map_err(malformed)?;
        let _turn = self.turn.lock().await;
        if let Some(why) = self.hub.why_not_ready() {
            return Err(Error::Busy(why.to_string()));
        }
        let deadline = Instant::now() + NEW_APP;
        while self.apps.secret(&settings.app).is_none() {
            if Instant::now() > deadline {
                return Err(Error::Refused(format!("the node has no enabled app {}", settings.app)));
            }
            sleep(PAUSE).await;
        }
        let answer = async {
            let answer = self.run(&settings, rows).await?;
            Ok(Answer { stored: self.hub.read(|view| Ok(Vector::clone(&view.end.vector))).await?, ..answer })
        };
        match answer.await {
            Ok(answer) => postcard::to_stdvec(&answer).map_err(malformed),
            Err(why @ Refused::Busy(_)) => {
                let cause = self.hub.status().await.and_then(|status| status.store);
                Err(Error::Busy(cause.unwrap_or_else(|| why.to_string())))
            }
            Err(why) => Err(Error::Refused(why.to_string())),
        }
    }

    async fn run(&self, settings: &Settings, rows: Rows) -> Result<Answer, Refused> {
        self.hub
            .call(UserKey::of_cluster(), Request::Level { level: IMPORT_LEVEL, without: Vec::new() })
            .await?;
        let deadline = Instant::now() + LONGEST_PAUSE;
        while Instant::now() < deadline && self.hub.read(|view| Ok(view.store.is_behind())).await? {
            sleep(PAUSE).await;
        }
        let now = self.hub.now();
        let rules = Rules {
            app: settings.app.clone(),
            apps: self.apps.now(),
            options: self.options.clone(),
            now,
            oldest: if self.retention.is_zero() {
                Timestamp::ZERO
            } else {
                now.minus(micros(self.retention))
            },
        };
        let plan = match rows {
            Rows::Users(rows) => self.hub.read(move |view| users::plan(view, &rules, &rows)).await?,
            Rows::Members(rows) => self.hub.read(move |view| groups::plan(view, &rules, &rows)).await?,
            Rows::Profiles(rows) => {
                self.hub.read(move |view| contacts::of_profiles(view, &rules, &rows)).await?
            }
            Rows::Friends(rows) => {
                self.hub.read(move |view| contacts::of_friends(view, &rules, &rows)).await?
            }
            Rows::Owners(rows) => self.hub.read(move |view| contacts::of_owners(view, &rules, &rows)).await?,
            Rows::Messages(rows) => return self.import_messages(settings, rules, rows).await,
        };
        if !settings.dry_run {
            self.write(plan.requests).await?;
            self.hub.remove_dismissed(plan.groups).await?;
        }
        Ok(Answer { outcomes: plan.outcomes, ..Answer::default() })
    }

    async fn import_messages(
        &self,
        settings: &Settings,
        rules: Rules,
        rows: Vec<Sent>,
    ) -> Result<Answer, Refused> {
        let mut steps = self.hub.read(move |view| messages::plan(view, &rules, rows)).await?;
        let (mut files, other_hosts) = (0, files::other_hosts(&settings.copying.hosts, &steps));
        if !settings.copying.hosts.is_empty() {
            let copier = Copier::new(&self.hub, &*self.files, settings, self.options.max_content);
            files = copier.copy_all(&mut steps).await;
        }
        let (outcomes, messages): (Vec<_>, Vec<_>) =
            steps.into_iter().map(|step| (step.outcome, step.message)).unzip();
        if !settings.dry_run {
            let messages: Vec<_> = messages.into_iter().flatten().map(|message| *message).collect();
            self.write(messages.iter().cloned().map(request).collect()).await?;
            let recalled = self.hub.read(move |view| messages::recalled_meanwhile(view, messages)).await?;
            self.write(recalled.into_iter().map(request).collect()).await?;
        }
        Ok(Answer { outcomes, files, other_hosts, ..Answer::default() })
    }

    async fn write(&self, requests: Vec<(UserKey, Request)>) -> Result<(), Refused> {
        let mut requests = requests.into_iter();
        while requests.len() > 0 {
            for answer in self.hub.call_all(requests.by_ref().take(ITEMS).collect()).await {
                answer?;
            }
        }
        Ok(())
    }
}
