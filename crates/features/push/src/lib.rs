//! Push notifications: Web Push, APNs, FCM, and gateways with Matrix's API.
//!
//! A node reads its own messages `push.delay` after it has accepted them, and hands their receivers to their
//! owners (`author`). The owner skips what a user has seen, read or muted (`owner`), and sends one
//! notification per conversation (`queue`, `providers`). It withdraws a notification whose message is read or
//! recalled (`shown`, `withdrawal`). The record of a voice or video call does not wait (`calls`).
//!
//! A *registration* is the address of a device at a push service. Until somebody registers, nothing is read,
//! written or tracked.

mod admin;
mod announcements;
mod api;
mod author;
mod backlog;
mod calls;
mod direction;
mod holders;
mod interface;
mod labels;
mod metrics;
mod notification;
mod outcomes;
mod owner;
mod providers;
mod queue;
mod quiet_hours;
mod recent;
mod registrations;
mod seen;
mod settings;
mod shown;
mod threads;
mod withdrawal;

#[cfg(test)]
mod tests;

pub use admin::{PushStatus, ServiceStatus, Tested};
pub use announcements::{Alert, Announcement, Audience, Platforms, TagFilter, TagItem};
pub use hongyan_interfaces::push::{Ended, Registration, Removal, Service};
pub use outcomes::{Outcome, Recent};
pub use quiet_hours::QuietHours;
pub use registrations::MAX_REGISTRATIONS;

use holders::Holders;
use hongyan_config::Config;
use hongyan_core::{log::Table, model::UserId};
use hongyan_hub::{
    Hub,
    apps::SharedApps,
    follow,
    peer_calls::{self, PeerCalls},
};
use parking_lot::Mutex;
use std::{sync::Arc, time::Duration};
use tokio::sync::{Semaphore, mpsc};
use tokio_util::{sync::CancellationToken, task::TaskTracker};

/// Hands receivers to their owner.
const NOTIFY: peer_calls::Service = peer_calls::Service::PushNotify;
/// Asks a node what the visible pages of some users have acknowledged.
const SEEN: peer_calls::Service = peer_calls::Service::PushSeen;
/// Tells a node of read marks and recalls.
const WITHDRAW: peer_calls::Service = peer_calls::Service::PushWithdraw;

/// The name of the log reader.
const READER: &str = "push";
/// Most calls that hand receivers to their owners and await a confirmation. This is well below the calls that
/// a link allows, which other services need, too.
const HANDOVERS: usize = 24;
/// Reads for notifications that run at a time.
const READS: usize = 2;
/// How long a node that shuts down goes on sending.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);

/// The push notifications of a node.
pub struct Push {
    hub: Hub,
    metrics: Arc<metrics::Metrics>,
    apps: SharedApps,
    calls: PeerCalls,
    /// `push.delay`. Also the least time between two notifications of a conversation.
    delay: Duration,
    /// `push.preview`.
    preview: bool,
    /// `push.withdraw`.
    withdraws: bool,
    /// The time zone of quiet hours, in seconds east of UTC.
    utc_offset: i64,
    /// The users who may have a registration.
    registered: Holders,
    /// The users who may have a registration that its service has declared dead.
    ended: Holders,
    /// Locks that serialise the changes of a user's registrations. A hash of the user selects one.
    locks: Vec<tokio::sync::Mutex<()>>,
    seen: seen::Seen,
    rings: calls::Rings,
    shown: Mutex<shown::Shown>,
    providers: providers::Providers,
    queue: queue::Queue,
    outcomes: outcomes::Outcomes,
    handovers: Arc<Semaphore>,
    announcements: Arc<Semaphore>,
    withdrawals: Arc<Semaphore>,
    reads: Semaphore,
    /// Limits how many reads of one sender wait for `reads`, so that senders take turns.
    readers: hongyan_support::permits::Permits<Option<hongyan_core::model::UserKey>, READS>,
    tasks: TaskTracker,
    /// The node shuts down: send what is waiting.
    flushing: CancellationToken,
    stopped: CancellationToken,
}

/// Loads the keys and certificates that the configuration names.
///
/// # Errors
/// If a node would not start with them.
pub fn check(config: &Config) -> anyhow::Result<()> {
    providers::Providers::new(config).map(drop)
}

/// The apps that have a table in `push.per_app`. Empty if [`check`] fails.
#[must_use]
pub fn configured_apps(config: &Config) -> Vec<String> {
    providers::Providers::new(config).map_or_default(|providers| providers.apps())
}

impl Push {
    /// Loads the credentials, and answers the calls of other nodes.
    pub fn new(
        config: &Config,
        hub: &Hub,
        apps: &SharedApps,
        calls: &PeerCalls,
    ) -> anyhow::Result<Arc<Self>> {
        let push = Arc::new(Self {
            hub: hub.clone(),
            metrics: hub.metrics().add(),
            apps: apps.clone(),
            calls: calls.clone(),
            delay: config.push.delay,
            preview: config.push.preview,
            withdraws: config.push.withdraw,
            utc_offset: i64::from(config.api.timezone) * 3_600,
            registered: Holders::new(Table::PUSH_REGISTRATIONS),
            ended: Holders::new(Table::ENDED_REGISTRATIONS),
            locks: (0..=u8::MAX).map(|_| tokio::sync::Mutex::new(())).collect(),
            seen: seen::Seen::default(),
            rings: calls::Rings::default(),
            shown: Mutex::default(),
            providers: providers::Providers::new(config)?,
            queue: queue::Queue::default(),
            outcomes: outcomes::Outcomes::default(),
            handovers: Arc::new(Semaphore::new(HANDOVERS)),
            announcements: Arc::new(Semaphore::new(announcements::MAX_RUNNING)),
            withdrawals: Arc::new(Semaphore::new(withdrawal::MAX_RUNNING)),
            reads: Semaphore::new(READS),
            readers: Default::default(),
            tasks: TaskTracker::new(),
            flushing: CancellationToken::new(),
            stopped: CancellationToken::new(),
        });

        push.answer_peers();
        Ok(push)
    }

    /// Sets the handlers for the calls of other nodes. They do not keep `self` alive.
    fn answer_peers(self: &Arc<Self>) {
        let weak = Arc::downgrade(self);
        self.calls.answer(NOTIFY, move |_, recipients: Vec<author::Recipients>| {
            let push = weak.upgrade();
            async move {
                match push {
                    Some(push) if !push.flushing.is_cancelled() => push.notify(recipients).await,
                    _ => false,
                }
            }
        });

        let weak = Arc::downgrade(self);
        self.calls.answer(SEEN, move |_, users: Vec<UserId>| {
            std::future::ready(weak.upgrade().map_or_default(|push| push.seen.of(&users)))
        });

        let weak = Arc::downgrade(self);
        self.calls.answer(WITHDRAW, move |_, causes: Vec<shown::Cause>| {
            if let Some(push) = weak.upgrade() {
                push.start_withdrawals(causes, Vec::new());
            }
            std::future::ready(())
        });
    }

    /// Keeps the tasks that send notifications alive, also while [`Self::run`] restarts. Dropping the future
    /// ends them. Never returns.
    pub async fn keep_senders(self: Arc<Self>) {
        let _stop = self.stopped.clone().drop_guard();
        std::future::pending::<()>().await;
    }

    /// Does the background work. Never returns.
    pub async fn run(self: Arc<Self>) {
        let read = async {
            self.registered.wait_for_first().await;
            let (sender, batches) = mpsc::channel(1);
            let feed = follow::feed(&self.hub, READER, || self.delay, self.hub.readers().begin(), sender);
            tokio::join!(feed, self.consume(batches));
        };
        tokio::join!(self.registered.run(&self.hub), self.ended.run(&self.hub), read);
    }

    /// Whether no notification is waiting or on its way.
    #[must_use]
    pub fn is_idle(&self) -> bool {
        self.tasks.is_empty()
    }

    /// Sends the waiting notifications before a shutdown. Waits at most two seconds.
    pub async fn flush(&self) {
        self.flushing.cancel();
        self.tasks.close();
        let _ = tokio::time::timeout(FLUSH_TIMEOUT, self.tasks.wait()).await;
    }

    /// Spawns a task on the push threads. The task is cancelled when [`Self::keep_senders`] ends.
    fn spawn(&self, task: impl Future<Output = ()> + Send + 'static) -> tokio::task::JoinHandle<()> {
        let stopped = self.stopped.clone();
        let task = async move {
            stopped.run_until_cancelled(task).await;
        };
        self.tasks.spawn_on(task, &threads::senders())
    }
}
