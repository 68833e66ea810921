//! Notifications that wait for their push service.
//!
//! A device has one *slot* per conversation, and one task serves it. A newer notification replaces the one
//! that waits there. A *withdrawal*, which takes back the notification of a read or recalled message, uses
//! the same slot.
//!
//! A *host* is a server of a push service. *Gates* limit the concurrent requests per device and per host, so
//! a host that hangs delays only its own notifications. The sender of a message first waits at a gate of its
//! own for each of the two, its *share*, so the notifications of others never queue behind more than that
//! share.
//!
//! The author of the message waits for a confirmation that each notification was tried.

use super::{
    Outcome, Push, Registration,
    notification::Notification,
    providers::{Answer, Verdict},
};
use hongyan_core::{log::ItemId, read::records::Record};
use parking_lot::Mutex;
use std::{
    collections::HashMap,
    sync::{
        Arc, Weak,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::{
    sync::{Notify, Semaphore},
    time::Instant,
};
use tokio_util::{sync::CancellationToken, task::task_tracker::TaskTrackerToken};

/// Maximum number of concurrent requests for one device.
const DEVICE_REQUESTS: usize = 4;
/// Maximum number of concurrent requests to one host.
const HOST_REQUESTS: usize = 128;
/// Maximum number of concurrent requests in total.
const TOTAL_REQUESTS: usize = 1_024;
/// Slots for one host. Further notifications wait in `enqueue`, or are dropped while the host fails. Only
/// half of them are used for retries.
const HOST_SLOTS: usize = 50_000;
/// Slots of one sender for one host. Further notifications wait in `enqueue` while the host works.
const SENDER_SLOTS: usize = 10_000;
/// Slots in total. Further notifications are dropped.
const TOTAL_SLOTS: usize = 250_000;
/// Attempts for one notification.
const MAX_ATTEMPTS: u32 = 10;
/// No attempt begins later than this after the first.
const RETRY_TIME: Duration = Duration::from_secs(3_600);
/// How often a node that cannot tell whether a notification is still wanted checks again.
const RECHECK_PAUSE: Duration = Duration::from_secs(1);
/// A notification that has waited for this time, here or at its author, is checked again.
const STALE_AFTER: Duration = Duration::from_secs(10);
/// How long further requests wait for the first one to a host, so that they share its HTTP/2 connection.
const FIRST_REQUEST_WAIT: Duration = Duration::from_secs(1);
/// How often a notification that waits in `enqueue` looks for a free slot.
const SLOT_POLL: Duration = Duration::from_millis(100);
/// Unused gates are removed when the map has doubled, plus this many.
const SWEEP_SLACK: usize = 64;

/// A notification for a device.
pub(super) struct Job {
    pub to: Record<Registration>,
    pub notification: Notification,
    /// The item of its message.
    pub item: Option<ItemId>,
}

struct Waiting {
    job: Box<Job>,
    since: Instant,
    /// The author gets its confirmation when all of these are dropped.
    untried: Option<TaskTrackerToken>,
}

#[derive(Default)]
struct Slot {
    next: Option<Waiting>,
    /// Whether it waits for a retry or for its device. The author does not wait for such a slot.
    is_held: bool,
    /// Ends the pause between two notifications, because the next one is for a call.
    hurry: Arc<Notify>,
}

/// Limits the requests for a device or a host. It exists while a slot uses it, so its reference count tells
/// the number of its slots.
struct Gate {
    permits: Semaphore,
    /// Of a device: the end of its last `Retry-After`.
    paused: Mutex<Instant>,
    /// Of a host: whether its last request has failed.
    failing: AtomicBool,
    /// Of a host: whether its first request has begun.
    contacted: AtomicBool,
    /// Of a host: cancelled when its first request has ended.
    answered: CancellationToken,
}

impl Gate {
    /// Of a host: lets the first request go ahead of the others, so that they share its connection.
    async fn await_first_answer(&self) {
        if self.contacted.swap(true, Ordering::Relaxed) && !self.answered.is_cancelled() {
            let _ = tokio::time::timeout(FIRST_REQUEST_WAIT, self.answered.cancelled()).await;
        }
    }
}

/// What follows an attempt to send a notification.
#[derive(Clone, Copy, PartialEq, Eq)]
enum NextStep {
    Retry,
    Done,
}

/// The gates that the requests of one slot pass.
struct SlotGates {
    device: Arc<Gate>,
    host: Arc<Gate>,
    /// The sender's share of the device.
    device_share: Arc<Gate>,
    /// The sender's share of the host.
    host_share: Arc<Gate>,
}

#[derive(Default)]
struct Gates {
    all: HashMap<String, Weak<Gate>>,
    /// Size after the last removal of unused gates.
    swept: usize,
}

impl Gates {
    fn get(&mut self, name: &str, permits: usize) -> Arc<Gate> {
        if let Some(gate) = self.all.get(name).and_then(Weak::upgrade) {
            return gate;
        }
        if self.all.len() > 2 * self.swept + SWEEP_SLACK {
            self.all.retain(|_, gate| gate.strong_count() > 0);
            self.swept = self.all.len();
        }
        let gate = Arc::new(Gate {
            permits: Semaphore::new(permits),
            paused: Mutex::new(Instant::now()),
            failing: AtomicBool::new(false),
            contacted: AtomicBool::new(false),
            answered: CancellationToken::new(),
        });
        self.all.insert(name.to_owned(), Arc::downgrade(&gate));
        gate
    }
}

pub(super) struct Queue {
    /// By collapse id, a hash of the device, the user and the conversation.
    slots: Mutex<HashMap<String, Slot>>,
    devices: Mutex<Gates>,
    hosts: Mutex<Gates>,
    /// By sender, and device or host.
    shares: Mutex<Gates>,
    requests: Semaphore,
}

impl Default for Queue {
    fn default() -> Self {
        Self {
            slots: Mutex::default(),
            devices: Mutex::default(),
            hosts: Mutex::default(),
            shares: Mutex::default(),
            requests: Semaphore::new(TOTAL_REQUESTS),
        }
    }
}

impl Queue {
    /// The share that the sender of a notification has of a device or a host.
    fn share(&self, job: &Job, target: &str, permits: usize) -> Arc<Gate> {
        let name = format!("{}\n{}\n{target}", job.to.owner.app(), job.notification.sender);
        self.shares.lock().get(&name, permits)
    }

    fn share_of_host(&self, job: &Job) -> Arc<Gate> {
        self.share(job, &super::providers::host(&job.to), HOST_REQUESTS)
    }

    /// Whether the sender of a notification has used up the slots for its host.
    pub fn is_crowded(&self, job: &Job) -> bool {
        Arc::strong_count(&self.share_of_host(job)) > SENDER_SLOTS
    }
}

/// Whether a notification gets another attempt `after` this time. `failures` does not count the attempt that
/// has just failed.
fn may_retry(waiting: &Waiting, host: &Arc<Gate>, failures: u32, after: Duration) -> bool {
    let has_attempts_left = failures + 1 < MAX_ATTEMPTS;
    let host_has_room = Arc::strong_count(host) <= HOST_SLOTS / 2;
    let is_in_time = waiting.since.elapsed().saturating_add(after) <= RETRY_TIME;
    has_attempts_left && host_has_room && is_in_time
}

impl Push {
    /// Records the outcome of a notification or a withdrawal.
    fn conclude(&self, job: &Job, outcome: Outcome, answer: &str) {
        if outcome == Outcome::Sent && self.withdraws {
            self.shown.lock().note(job);
        }
        if job.notification.withdrawn.is_some() {
            self.metrics.push_withdrawals.with_label_values(&[outcome.word()]).inc();
        } else {
            self.record(&job.to.owner, job.notification.id, Some(job.to.value.service), outcome, answer);
        }
    }

    /// Puts a notification into its slot. Waits while its host works but has too many.
    pub(super) async fn enqueue(self: &Arc<Self>, job: Job, untried: TaskTrackerToken) {
        let host = self.queue.hosts.lock().get(&super::providers::host(&job.to), HOST_REQUESTS);
        let is_full = || Arc::strong_count(&host) > HOST_SLOTS;
        while (is_full() || self.queue.is_crowded(&job)) && !host.failing.load(Ordering::Relaxed) {
            tokio::time::sleep(SLOT_POLL).await;
        }

        let id = job.notification.collapse_id(&job.to.value);
        let new = Waiting { job: Box::new(job), since: Instant::now(), untried: Some(untried) };
        let mut slots = self.queue.slots.lock();
        if let Some(slot) = slots.get_mut(&id) {
            self.put_into_slot(slot, new);
        } else if slots.len() >= TOTAL_SLOTS || (is_full() && host.failing.load(Ordering::Relaxed)) {
            self.conclude(&new.job, Outcome::Dropped, "too many notifications are waiting");
        } else {
            let address = &new.job.to.value.address;
            let device = self.queue.devices.lock().get(address, DEVICE_REQUESTS);
            // One sender leaves one of the device's requests to the others.
            let device_share = self.queue.share(&new.job, address, DEVICE_REQUESTS - 1);
            let host_share = self.queue.share_of_host(&new.job);

            let slot = Slot { next: Some(new), ..Slot::default() };
            let hurry = slot.hurry.clone();
            slots.insert(id.clone(), slot);
            self.metrics.push_waiting.inc();
            self.spawn(self.clone().serve(id, SlotGates { device, host, device_share, host_share }, hurry));
        }
    }

    /// Puts a notification into a slot that has its task. Of two notifications, the newer one stays.
    fn put_into_slot(&self, slot: &mut Slot, mut new: Waiting) {
        if slot.is_held {
            new.untried = None;
        }
        if new.job.notification.call.is_some() {
            slot.hurry.notify_one();
        }

        let Some(old) = &mut slot.next else {
            slot.next = Some(new);
            self.metrics.push_waiting.inc();
            return;
        };
        let replaced = if old.job.notification.at <= new.job.notification.at {
            std::mem::replace(old, new)
        } else {
            new
        };
        self.conclude(&replaced.job, Outcome::Replaced, "");
    }

    /// Sends the notifications of a slot, and removes it when it stays empty.
    ///
    /// Each round waits for the permits, checks that a delayed notification is still wanted, makes one
    /// attempt, and pauses: until the retry, or else for `push.delay`.
    async fn serve(self: Arc<Self>, id: String, gates: SlotGates, hurry: Arc<Notify>) {
        let SlotGates { device, host, device_share, host_share } = &gates;
        let mut failures = 0;
        let mut is_first = true;

        loop {
            if device_share.permits.available_permits() == 0 || device.permits.available_permits() == 0 {
                self.hold(&id);
            }
            let device_permits = (device_share.permits.acquire().await, device.permits.acquire().await);

            let paused = self.paused_until(device);
            if paused > Instant::now() {
                self.hold(&id);
                if !self.pause(paused).await {
                    break;
                }
                is_first = false;
                continue;
            }

            host.await_first_answer().await;
            let permits = (
                device_permits,
                host_share.permits.acquire().await,
                host.permits.acquire().await,
                self.queue.requests.acquire().await,
            );
            let Some(mut waiting) = self.take(&id) else { return };

            let needs_check = !is_first || self.may_be_obsolete(&waiting);
            let started = Instant::now();
            // Boxed, because most tasks only wait.
            let attempt = Box::pin(async {
                if needs_check && !self.check_again(&waiting.job).await {
                    return None;
                }
                Some(self.send(&waiting.job.to, &waiting.job.notification, failures).await)
            });
            let answer = attempt.await;
            drop(permits);
            waiting.untried = None;
            is_first = false;
            host.answered.cancel();

            let mut retry = None;
            if let Some(answer) = answer {
                host.failing.store(matches!(answer.verdict, Verdict::Retry { .. }), Ordering::Relaxed);
                retry = Box::pin(self.handle_answer(&waiting, &answer, &gates, failures)).await;
            }

            // A message can be read or recalled during a slow request. That withdraws nothing, because the
            // notification is not yet recorded as shown. So check for it now.
            let is_withdrawal = waiting.job.notification.withdrawn.is_some();
            if !is_withdrawal && started.elapsed() >= self.delay {
                self.review_late(&waiting.job);
            }

            failures = if retry.is_some() { failures + 1 } else { 0 };
            self.finish_attempt(&id, waiting, if retry.is_some() { NextStep::Retry } else { NextStep::Done });
            let is_shutting_down = tokio::select! {
                has_paused = self.pause(Instant::now() + retry.unwrap_or(self.delay)) => !has_paused,
                () = hurry.notified(), if retry.is_none() => false,
            };
            if is_shutting_down && retry.is_some() {
                break;
            }

            let mut slots = self.queue.slots.lock();
            if slots.get(&id).is_none_or(|slot| slot.next.is_none()) {
                slots.remove(&id);
                return;
            }
        }

        while let Some(waiting) = self.take(&id) {
            self.conclude(&waiting.job, Outcome::Dropped, "the node shuts down");
        }
    }

    /// The earliest time for the next request to a device. While this node may not know of all erasures of
    /// users, the time keeps moving ahead, so that no erased text is sent.
    fn paused_until(&self, device: &Gate) -> Instant {
        let paused = *device.paused.lock();
        if self.hub.may_lack_erasures() { paused.max(Instant::now() + RECHECK_PAUSE) } else { paused }
    }

    /// Whether a notification has to be checked again before its first attempt.
    fn may_be_obsolete(&self, waiting: &Waiting) -> bool {
        let age = self.hub.now().since(waiting.job.notification.at);
        let is_withdrawal = waiting.job.notification.withdrawn.is_some();
        is_withdrawal || waiting.since.elapsed() > STALE_AFTER || age > self.delay + STALE_AFTER
    }

    /// Puts a notification back into its slot if it is to be repeated, unless a newer one has taken its
    /// place.
    fn finish_attempt(&self, id: &str, waiting: Waiting, next_step: NextStep) {
        let mut slots = self.queue.slots.lock();
        let Some(slot) = slots.get_mut(id) else { return };

        slot.is_held = next_step == NextStep::Retry;
        if next_step == NextStep::Retry && slot.next.is_none() {
            slot.next = Some(waiting);
            self.metrics.push_waiting.inc();
        }
    }

    /// Confirms the notification of a slot before its first attempt, so that a slow device does not occupy
    /// the author's hand-overs.
    fn hold(&self, id: &str) {
        if let Some(slot) = self.queue.slots.lock().get_mut(id) {
            slot.is_held = true;
            drop(slot.next.as_mut().and_then(|next| next.untried.take()));
        }
    }

    /// Takes the notification of a slot, or removes the slot if it has none.
    fn take(&self, id: &str) -> Option<Waiting> {
        let mut slots = self.queue.slots.lock();
        let next = slots.get_mut(id)?.next.take();
        if next.is_some() {
            self.metrics.push_waiting.dec();
        } else {
            slots.remove(id);
        }
        next
    }

    /// Returns `false` if the node shuts down before `end`.
    async fn pause(&self, end: Instant) -> bool {
        self.flushing.run_until_cancelled(tokio::time::sleep_until(end)).await.is_some()
    }

    /// Waits until it is known whether a notification is still wanted, and returns that. If it is not,
    /// records why. Also returns `false` if the node shuts down first.
    async fn check_again(&self, job: &Job) -> bool {
        loop {
            match self.obsolete(job).await {
                Ok(Some(outcome)) => {
                    self.conclude(job, outcome, "");
                    return false;
                }
                Err(error) if error.is_temporary() => {}
                Err(_) => {
                    self.conclude(job, Outcome::Dropped, "the store cannot be read");
                    return false;
                }
                Ok(None) if self.hub.may_lack_erasures() => {}
                Ok(None) => return true,
            }
            if !self.pause(Instant::now() + RECHECK_PAUSE).await {
                return false;
            }
        }
    }

    /// Acts on the answer to an attempt that has followed `failures` failed ones. Returns the time until the
    /// next attempt, if there is one.
    async fn handle_answer(
        &self,
        waiting: &Waiting,
        answer: &Answer,
        gates: &SlotGates,
        failures: u32,
    ) -> Option<Duration> {
        let job = &waiting.job;
        let mut retry = None;
        let outcome = match answer.verdict {
            Verdict::Sent => Outcome::Sent,
            Verdict::Failed => Outcome::Failed,
            Verdict::Gone => {
                if let Err(error) = self.end(&job.to.owner, &job.to).await {
                    tracing::debug!(%error, "cannot remove a dead push registration");
                }
                Outcome::Gone
            }
            Verdict::Retry { after, demanded } => {
                if demanded {
                    *gates.device.paused.lock() = Instant::now() + after.min(RETRY_TIME);
                }
                retry = may_retry(waiting, &gates.host, failures, after).then_some(after);
                if retry.is_some() { Outcome::Retrying } else { Outcome::Failed }
            }
        };

        self.conclude(job, outcome, &answer.text);
        retry
    }
}
