//! Sends the events of one webhook of one app. [`Schedule`] decides when.
//!
//! Only a window of the events is in memory. Further messages wait in the log, other events in a bounded queue.

use super::{
    Webhooks,
    events::{Event, Source},
    reader_name,
    request::{Failure, Payload},
};
use futures_util::stream::{FuturesUnordered, StreamExt as _};
use hongyan_config::webhooks::Hook;
use hongyan_core::{
    log::Item,
    model::{Flags, UserId},
};
use hongyan_hub::follow::{self, Attempt, Batch, Begin, Ended, Schedule};
use hongyan_support::throttle::Throttle;
use parking_lot::Mutex;
use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};
use tokio::{
    sync::mpsc,
    time::{Instant, sleep_until},
};

/// The number of events in the window, and their size in bytes.
pub(super) const WINDOW: usize = 4_096;
const WINDOW_BYTES: usize = 16 << 20;
/// Further events of `presence`, `rooms` or `contacts` that can wait. Beyond that, new ones are dropped.
const QUEUE: usize = 100_000;
/// A webhook counts as failing for this time after its last failure, unless a request succeeds.
const FAILING: Duration = Duration::from_secs(30);
/// How often a node that may lack an erasure checks whether it can send again.
const HELD: Duration = Duration::from_secs(1);

/// The failures since the last success.
struct Failing {
    first: Instant,
    last: Instant,
    error: String,
}

#[derive(Default)]
struct Health {
    failing: Option<Failing>,
    warnings: Throttle,
}

/// One webhook of one app.
pub(super) struct Endpoint {
    pub app: Arc<str>,
    pub hook: Hook,
    queue: mpsc::Sender<Event>,
    /// Its task takes this.
    inbox: Mutex<Option<mpsc::Receiver<Event>>>,
    /// Events in the queue and in the window, or checks in progress.
    pub waiting: AtomicUsize,
    health: Mutex<Health>,
    /// When events that were set aside are tried again, and how often this has happened.
    pub retries: Mutex<BTreeMap<(Instant, String), usize>>,
    /// Held from choosing the name of an event that is set aside until its record is written.
    pub naming: tokio::sync::Mutex<()>,
}

impl Endpoint {
    pub fn new(app: Arc<str>, hook: Hook) -> Self {
        let (queue, inbox) = mpsc::channel(if hook == Hook::Messages { 32 } else { QUEUE });
        let (inbox, waiting) = (Mutex::new(Some(inbox)), AtomicUsize::new(0));
        Self {
            app,
            hook,
            queue,
            inbox,
            waiting,
            health: Mutex::default(),
            retries: Mutex::default(),
            naming: tokio::sync::Mutex::default(),
        }
    }

    pub fn waiting(&self) -> usize {
        self.waiting.load(Ordering::Relaxed)
    }

    /// Whether a task has taken its queue. No other task can serve it then.
    pub fn is_taken(&self) -> bool {
        self.inbox.lock().is_none()
    }

    /// Queues an event. Returns `false` if the queue is full.
    pub fn offer(&self, event: Event) -> bool {
        let Ok(permit) = self.queue.try_reserve() else { return false };
        self.waiting.fetch_add(1, Ordering::Relaxed);
        permit.send(event);
        true
    }

    /// For how long all requests have failed, and the last error.
    pub fn failing(&self) -> Option<(Duration, String)> {
        let health = self.health.lock();
        let failing = health.failing.as_ref().filter(|failing| failing.last.elapsed() < FAILING)?;
        Some((failing.last - failing.first, failing.error.clone()))
    }

    /// Records the result of a request.
    pub fn record(&self, failure: Option<&Failure>) {
        let (mut health, now) = (self.health.lock(), Instant::now());
        let earlier = health.failing.take().filter(|failing| now - failing.last < FAILING);
        let Some(Failure { text, .. }) = failure else { return };
        let first = earlier.map_or(now, |failing| failing.first);
        health.failing = Some(Failing { first, last: now, error: text.clone() });
        if health.warnings.allows() {
            tracing::warn!(
                app = &*self.app,
                webhook = self.hook.name(),
                error = text,
                "a request of a webhook has failed"
            );
        }
    }
}

impl Webhooks {
    /// Does the work of a webhook. `begin`: where `messages` starts if it is new, and the cluster does not store the app.
    pub(super) async fn serve(&self, endpoint: &Endpoint, begin: Begin) {
        let Some(inbox) = endpoint.inbox.lock().take() else { return };
        match endpoint.hook {
            Hook::Messages => {
                let (name, (sender, batches)) = (reader_name(&endpoint.app), mpsc::channel(1));
                let switch = hongyan_hub::apps::cluster::record_key(&endpoint.app);
                let begin = follow::begin_at(&self.hub, &name, switch).await.unwrap_or(begin);
                tokio::join!(
                    follow::feed(&self.hub, &name, Duration::ZERO, begin, sender),
                    self.select_messages(endpoint, batches),
                    self.deliver(endpoint, inbox),
                    self.retry_set_aside(endpoint),
                );
            }
            Hook::Presence | Hook::Rooms | Hook::Contacts => self.deliver(endpoint, inbox).await,
            Hook::BeforeSend => {}
        }
    }

    /// Queues the messages of the app. Other items have no events.
    async fn select_messages(&self, endpoint: &Endpoint, mut batches: mpsc::Receiver<Batch>) {
        while let Some(Batch { items, ticket }) = batches.recv().await {
            let with_server =
                self.apps.now().get(&endpoint.app).is_none_or(|app| app.webhooks.server_messages);
            let ticket = Arc::new(ticket);
            for item in items {
                if !has_event(&item, &endpoint.app, with_server) {
                    continue;
                }
                let (id, lane) = (item.concerned().message, item.concerned().conversation.0);
                endpoint.waiting.fetch_add(1, Ordering::Relaxed);
                let event = Event { id, lane, source: Source::Log(item, ticket.clone()) };
                if endpoint.queue.send(event).await.is_err() {
                    return;
                }
            }
            if let Some(ticket) = Arc::into_inner(ticket) {
                ticket.finish();
            }
        }
    }

    async fn deliver(&self, endpoint: &Endpoint, mut inbox: mpsc::Receiver<Event>) {
        let (mut schedule, started) = (Schedule::<Event>::default(), Instant::now());
        let (mut sending, mut storing) = (FuturesUnordered::new(), FuturesUnordered::new());
        let (mut count, mut bytes, erasures) = (0, 0, self.hub.erasing());
        loop {
            let is_held =
                self.hub.is_suspended() || endpoint.hook == Hook::Messages && self.hub.may_lack_erasures();
            while !is_held && let Some((lane, event)) = schedule.start(follow::steady(started)) {
                sending.push(self.attempt(
                    endpoint,
                    lane,
                    event.payload(&erasures, self.lists(&endpoint.app)),
                ));
            }
            let due = schedule.deadline().map(|at| started + Duration::from_micros(at.0));
            let deadline = if is_held { Some(Instant::now() + HELD) } else { due };
            let finished = tokio::select! {
                Some((lane, failure)) = sending.next() => {
                    let attempt = match &failure {
                        None => Attempt::Accepted,
                        Some(Failure { is_invalid: true, .. }) => Attempt::Invalid,
                        Some(_) => Attempt::Failed,
                    };
                    match schedule.end(follow::steady(started), lane, attempt) {
                        Some(Ended::Delivered(event)) => event,
                        Some(Ended::SetAside(event)) => {
                            let reason = failure.map(|failure| failure.text).unwrap_or_default();
                            storing.push(self.set_aside(endpoint, event, reason));
                            continue;
                        }
                        None => continue,
                    }
                }
                Some(event) = storing.next() => event,
                Some(event) = inbox.recv(), if count < WINDOW && bytes < WINDOW_BYTES => {
                    (count, bytes) = (count + 1, bytes + event.bytes());
                    schedule.push(event.lane, event);
                    continue;
                }
                () = sleep_until(deadline.unwrap_or(started)), if deadline.is_some() => continue,
            };
            (count, bytes) = (count - 1, bytes - finished.bytes());
            endpoint.waiting.fetch_sub(1, Ordering::Relaxed);
            finished.finish();
        }
    }

    /// Sends an event once. Returns its lane, and why it has failed.
    async fn attempt(&self, endpoint: &Endpoint, lane: u128, payload: Payload) -> (u128, Option<Failure>) {
        let mut result = None;
        // Requests to a failing receiver would only occupy the links.
        if endpoint.hook == Hook::Presence && endpoint.failing().is_none() {
            result = self.post_by_owner(&endpoint.app, UserId(lane), &payload).await;
        }
        let failure = match result {
            Some(result) => result.err(),
            None => self.post(&endpoint.app, endpoint.hook, &payload).await.err(),
        };
        endpoint.record(failure.as_ref());
        (lane, failure)
    }
}

fn has_event(item: &Item, app: &str, with_server: bool) -> bool {
    item.message()
        .is_some_and(|of| of.from.app() == app && (with_server || !of.flags.has(Flags::FROM_SERVER)))
}
