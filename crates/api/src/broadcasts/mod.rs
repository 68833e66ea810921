//! Broadcasts: a system message to all registered users of an app, and its recall.
//!
//! A broadcast or a recall is stored as a *job* until it is complete. Jobs are records, which all nodes have.
//! The node that has accepted a broadcast sends an ordinary message to each user, in the order of their ids,
//! and records how far it has come. It continues after a restart. If it is away or cannot work, another node
//! continues.
//!
//! Invariant: a user gets the message once. The broadcast and the user determine the message's `cid`, the id
//! that a sender chooses. So the history shows whether it was sent, and two nodes that cannot reach each
//! other send the same message.

pub(crate) mod calls;
mod executor;
mod receivers;
mod runner;

use async_trait::async_trait;
use executor::Takeover;
use hongyan_config::Config;
use hongyan_core::{
    log::{RecallMarks, Table},
    model::{Flags, MessageId, NodeId, Push, PushOptions, Timestamp, UserKey},
    read::records::Record,
    replica::Refused,
    store::StoreError,
};
use hongyan_hub::{ActionError, Hub};
use hongyan_interfaces::broadcasts::{Audience, Broadcast, Broadcaster};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use std::{sync::Arc, time::Duration};

/// For how long a repeated call is recognised by the id of its broadcast.
const REPEAT_WINDOW: Duration = Duration::from_secs(60);
/// The response while the node refuses messages.
const BUSY: Refused = Refused::Busy(Duration::from_millis(500));

/// A broadcast or a recall that is not complete: a record in [`Table::BROADCASTS`]. The record's name is one
/// of:
///
/// * `ID`: sends the broadcast with this id.
/// * `ID-recall`: recalls it.
/// * `ID-recall-NODE`: afterwards, one node recalls those of its messages that the first pass has missed.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Job {
    /// The node that carries it out while it can.
    node: NodeId,
    #[serde(default)]
    takeover: Takeover,
    from: UserKey,
    task: Task,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
enum Task {
    Send {
        class: Arc<str>,
        content: Box<RawValue>,
        flags: Flags,
        push: Option<(Box<Push>, PushOptions)>,
        audience: Audience,
    },
    Recall {
        broadcast: Arc<str>,
        extra: Arc<str>,
        admin: bool,
        delete: bool,
    },
}

/// A record in [`Table::BROADCAST_PROGRESS`], with the name of its job. It outlives the job.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Progress {
    from: UserKey,
    /// The id of the last user who is done. Empty before the first one and at the end.
    after: Arc<str>,
    /// When the job was complete.
    ended: Option<Timestamp>,
}

/// The broadcasts of all apps.
pub struct Broadcasts {
    hub: Hub,
    node: NodeId,
    /// Whether this node is not part of a cluster. It then carries out all jobs, even those that it has
    /// accepted under an earlier name.
    is_alone: bool,
}

#[async_trait]
impl Broadcaster for Broadcasts {
    async fn start(&self, broadcast: Broadcast, id: MessageId) -> Result<(), ActionError> {
        Self::start(self, broadcast, id).await
    }
}

impl Broadcasts {
    /// The broadcasts of a node. Nothing is sent until [`Self::run`].
    #[must_use]
    pub fn new(config: &Config, hub: &Hub) -> Arc<Self> {
        Arc::new(Self { hub: hub.clone(), node: NodeId::of(&config.node), is_alone: !config.is_cluster() })
    }

    /// Stores a broadcast with a new id. It is sent in the background.
    ///
    /// # Errors
    /// If it is larger than a record, or cannot be stored.
    pub async fn start(&self, broadcast: Broadcast, id: MessageId) -> Result<(), ActionError> {
        // `status.store` says why the store refuses messages, such as a full disk. It would still take the
        // job's record, but the messages could not be sent.
        if self.hub.status().await.is_none_or(|status| status.store.is_some()) {
            return Err(BUSY.into());
        }

        let Broadcast { from, class, content, flags, push, audience } = broadcast;
        let content = serde_json::from_slice(content.json())
            .map_err(|_| Refused::Invalid("the content is not JSON".into()))?;
        // The serde form of a `Push` lacks its options, so the job stores them beside it.
        let push = push.map(|push| (push.clone(), push.options));
        let task = Task::Send { class, content, flags, push, audience };

        let job = Job { node: self.node, takeover: Takeover::Late, from, task };
        let owner = UserKey::of_app(job.from.app());
        Ok(self.hub.set_record(Table::BROADCASTS, &owner, &id.to_string(), Some(&job)).await?)
    }

    /// The broadcast of the last minute whose id differs from `id` only in its time.
    pub async fn repeated(&self, app: &str, id: MessageId) -> Result<Option<MessageId>, StoreError> {
        let is_same = |other: &MessageId| {
            other.with_time(id.time()) == id && id.time().since(other.time()) <= REPEAT_WINDOW
        };
        Ok(self.all_of_app(app).await?.into_iter().map(|(id, _)| id).find(is_same))
    }

    /// Recalls a broadcast of `from`, and stops it if it is still being sent. `id` is its id, or that of any
    /// of its messages. Returns whether there is such a broadcast.
    pub async fn recall(
        &self,
        from: &UserKey,
        id: MessageId,
        extra: Arc<str>,
        marks: RecallMarks,
    ) -> Result<bool, ActionError> {
        let Some(broadcast) = self.find(from, id).await? else { return Ok(false) };
        let owner = UserKey::of_app(from.app());
        let broadcast = Arc::<str>::from(broadcast.to_string());

        let task =
            Task::Recall { broadcast: broadcast.clone(), extra, admin: marks.admin, delete: marks.delete };
        let record = |name: String, node, takeover| {
            let job = Job { node, takeover, from: from.clone(), task: task.clone() };
            (owner.clone(), Arc::<str>::from(name), Some(job))
        };

        // The node that sends the messages recalls them, so that it cannot send one after its recall.
        let running = self.hub.record::<Job>(Table::BROADCASTS, &owner, &broadcast).await?;
        let sending_node = running.map_or(self.node, |job| job.node);
        let mut records = vec![record(format!("{broadcast}-recall"), sending_node, Takeover::Soon)];

        if !self.is_alone {
            // Any node may have messages of the broadcast that the recalling node lacks. So each node gets a
            // job of its own, which it carries out after the main recall, or when it returns.
            let peers = self.hub.status().await.ok_or(BUSY)?.backlog.into_iter().map(|(node, _)| node);
            for node in peers.chain([self.node]) {
                records.push(record(format!("{broadcast}-recall-{node}"), node, Takeover::Never));
            }
        }

        // Removing the broadcast's own job stops it.
        records.push((owner, broadcast, None));
        self.hub.set_records(Table::BROADCASTS, records).await?;
        Ok(true)
    }

    /// The broadcast that has this id, or has sent a message with it.
    async fn find(&self, from: &UserKey, id: MessageId) -> Result<Option<MessageId>, StoreError> {
        let mut broadcasts = self.all_of_app(from.app()).await?;
        broadcasts.retain(|(_, progress)| progress.from == *from);
        if broadcasts.iter().any(|(broadcast, _)| *broadcast == id) {
            return Ok(Some(id));
        }

        // `id` can only be that of a message. The candidates are the broadcasts that were being sent at its
        // time.
        let sending_period = |(broadcast, progress): &(MessageId, Progress)| {
            receivers::earliest(*broadcast)..=progress.ended.unwrap_or(Timestamp::MAX)
        };
        let candidates: Arc<[MessageId]> = broadcasts
            .iter()
            .filter(|entry| sending_period(entry).contains(&id.time()))
            .map(|(id, _)| *id)
            .collect();
        if candidates.is_empty() {
            return Ok(None);
        }

        // The id of a message is a hash of its broadcast and its receiver, so each candidate is tried with
        // all users, page by page.
        let mut after = Some(Arc::<str>::from(""));
        while let Some(first) = after {
            let from = from.clone();
            let candidates = candidates.clone();
            let search = self.hub.read(move |view| {
                let page = receivers::registered(view, from.app(), &first, Timestamp::MAX)?;
                let has_sent = |broadcast: &MessageId| {
                    page.users.iter().any(|user| receivers::id(&from, *broadcast, user, id.time()) == id)
                };
                Ok((candidates.iter().copied().find(has_sent), page.next))
            });
            match search.await? {
                (Some(broadcast), _) => return Ok(Some(broadcast)),
                (None, next) => after = next,
            }
        }
        Ok(None)
    }

    /// The broadcasts of an app, complete or not. One can appear twice.
    async fn all_of_app(&self, app: &str) -> Result<Vec<(MessageId, Progress)>, StoreError> {
        let owner = UserKey::of_app(app);
        // A job is removed only after its progress was written. Reading the jobs first therefore misses no
        // broadcast that ends between the two reads.
        let jobs = self.hub.records::<Job>(Table::BROADCASTS, &owner).await?;
        let begun = self.hub.records::<Progress>(Table::BROADCAST_PROGRESS, &owner).await?;
        let waiting =
            |job: Record<Job>| (job.name, Progress { from: job.value.from, after: "".into(), ended: None });
        let all =
            jobs.into_iter().map(waiting).chain(begun.into_iter().map(|record| (record.name, record.value)));
        // This drops the recalls, whose names cannot be parsed as ids.
        Ok(all.filter_map(|(name, progress)| Some((name.parse().ok()?, progress))).collect())
    }

    /// Carries out the jobs of this node. Never returns.
    pub async fn run(self: Arc<Self>) {
        runner::Runner::new(self.hub.clone(), self.node, self.is_alone).run().await;
    }
}
