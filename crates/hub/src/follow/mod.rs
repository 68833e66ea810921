//! Runs durable readers of the log, for webhooks and push notifications. [`hongyan_core::follow`] makes the
//! decisions, in a `Follower` for each reader. This module does the reads, writes and waits.
//!
//! A *reader* passes items to a *consumer*, such as the sender of a webhook. The consumer gets the items that
//! this node has authored (accepted) or taken over: in the order of the log, and at least once. It gets no
//! facts, and no imported or unreadable items. A reader can have a delay: an item is *due* once it is that
//! old.
//!
//! A reader stores its *position*, up to which its consumer has handled the log, as a fact. It is a version
//! vector, so it is valid on every node. `Batch::positions` and the type `Position` are different: they are
//! places in this node's log. A node *takes over* the items of an absent author from the position that this
//! author has stored.

mod readers;

pub use hongyan_core::follow::{Attempt, Begin, Ended, Progress, Schedule, Shares, progress, successor};
pub use readers::{ReaderStatus, Readers, needed_since};

use crate::Hub;
use hongyan_core::follow::{BatchId, Follower, Page, Positions, position_key};
use hongyan_core::{
    log::{FactKey, Item},
    model::Timestamp,
    read::Position,
    store::StoreError,
};
use readers::{Reader, Remaining};
use std::{ops::ControlFlow, sync::Arc, time::Duration};
use tokio::{
    sync::mpsc,
    time::{Instant, sleep, timeout},
};

/// Pause at the end of the log, so that a busy node reads many items at a time.
const MIN_PAUSE: Duration = Duration::from_millis(5);
/// A reader with a delay pauses for a tenth of it, but for at most this time.
const MAX_PAUSE: Duration = Duration::from_secs(5);
/// How often a reader looks for absent authors, and repeats a read that has failed.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// How often a reader checks whether the node is ready, or whether it is time to store its position.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Items for a consumer.
pub struct Batch {
    /// 1 to 1,024 items.
    pub items: Vec<Arc<Item>>,
    /// The sequence number of each item in the log.
    pub positions: Vec<hongyan_core::store::Seq>,
    /// Lets the consumer report that it has handled the items.
    pub ticket: Ticket,
}

/// Stands for an unfinished [`Batch`]. If it is dropped, the position stays before the batch.
pub struct Ticket {
    reader: Arc<Reader>,
    batch: BatchId,
}

impl Ticket {
    /// Gives up one reference to a shared ticket. Releasing the last one finishes the batch.
    pub fn release(self: Arc<Self>) {
        if let Some(ticket) = Arc::into_inner(self) {
            ticket.finish();
        }
    }

    /// All items of the batch were handled. Batches can finish in any order.
    pub fn finish(self) {
        self.reader.follower.lock().finish(self.batch);
        self.reader.progress.notify_one();
    }
}

/// Runs the reader `name` for a consumer that handles one batch at a time. Items are at least `delay` old,
/// unless their time is far in the future. Never returns.
///
/// The first time, the reader starts at the current end of the log.
pub async fn run<F, Fut>(hub: Hub, name: &str, delay: Duration, mut consumer: F)
where
    F: FnMut(Vec<Arc<Item>>) -> Fut + Send,
    Fut: Future<Output = ()> + Send,
{
    let (sender, mut batches) = mpsc::channel(1);
    let consume = async {
        while let Some(Batch { items, ticket, .. }) = batches.recv().await {
            consumer(items).await;
            ticket.finish();
        }
    };
    tokio::join!(feed(&hub, name, move || delay, hub.readers().begin(), sender), consume);
}

/// Runs the reader `name` for a consumer that works on several batches at a time. Never returns.
///
/// The first time, the reader starts at `begin`. The `delay` can change.
pub async fn feed(
    hub: &Hub,
    name: &str,
    delay: impl Fn() -> Duration + Send,
    begin: Begin,
    batches: mpsc::Sender<Batch>,
) {
    ready(hub).await;
    let positions = loop {
        match positions(hub, name).await {
            Some(positions) => break positions,
            None => sleep(CHECK_INTERVAL).await,
        }
    };
    let reader = hub.readers().add(name, Follower::new(hub.node(), delay(), &positions, &begin));
    tokio::join!(read(hub, &reader, delay, batches), save(hub, &reader));
}

/// Where the new reader `name` starts: at the time of the fact `switch`, which has enabled it. `None` if the
/// reader is not new, or there is no such fact.
///
/// The fact is on disk before the reader's first position is. Starting at the fact loses no items if the node
/// crashes in between.
pub async fn begin_at(hub: &Hub, name: &str, switch: FactKey) -> Option<Begin> {
    ready(hub).await;
    loop {
        let node = hub.node();
        let name = name.to_owned();
        let switch = switch.clone();
        let begin = hub.read(move |view| {
            let is_new = !Positions::read(view, &name)?.running.contains(&node);
            match view.store.fact(&switch)? {
                Some(fact) if is_new && fact.value.is_some() => Begin::at(view, node, fact.at),
                _ => Ok(None),
            }
        });
        match begin.await {
            Ok(begin) => return begin,
            Err(_) => sleep(CHECK_INTERVAL).await,
        }
    }
}

/// Records that this node does not run the reader `name`. Nothing waits for it any more, and it starts at the
/// present if it runs again.
pub async fn stop(hub: &Hub, name: &str) {
    ready(hub).await;
    loop {
        if let Some(positions) = positions(hub, name).await {
            if !positions.running.contains(&hub.node()) {
                return;
            }
            let removal = (position_key(hub.node(), name), None);
            if hub.set(vec![removal]).await.is_ok() {
                return;
            }
        }
        sleep(CHECK_INTERVAL).await;
    }
}

/// A monotonic time for the decisions of the core: the time that has passed since `since`.
pub fn steady(since: Instant) -> Timestamp {
    Timestamp::ZERO.plus(since.elapsed())
}

/// Waits until the node is ready to serve users. Until then, it may lack the stored positions.
pub async fn ready(hub: &Hub) {
    while !hub.is_ready() {
        // Polling alone is too slow: a new reader has to store its position before the first message arrives.
        let _ = timeout(POLL_INTERVAL, hub.readers().ready.notified()).await;
    }
}

/// The positions that all nodes have stored for the reader `name`. `None` if the store cannot be read.
async fn positions(hub: &Hub, name: &str) -> Option<Positions> {
    let name = name.to_owned();
    hub.read(move |view| Positions::read(view, &name)).await.ok()
}

/// Reads the log as fast as the consumer takes batches.
///
/// Each round waits until the consumer has room, looks for absent authors from time to time, hands out one
/// page of the log, and then waits until more items are due.
async fn read(
    hub: &Hub,
    reader: &Arc<Reader>,
    delay: impl Fn() -> Duration + Send,
    batches: mpsc::Sender<Batch>,
) {
    let mut log = hub.readers().log();
    let started = Instant::now();
    let mut next_takeover_check = started;

    while let Ok(permit) = batches.reserve().await {
        let end = log.borrow_and_update().clone();
        // A log without items of other authors has nothing to take over.
        if Instant::now() >= next_takeover_check && end.vector.nodes().any(|node| node != hub.node()) {
            next_takeover_check = Instant::now() + CHECK_INTERVAL;
            take_over_absent(hub, reader, started, &end).await;
        }

        let delay = delay();
        reader.follower.lock().set_delay(delay);
        // The hub counts the error, and reports a store that does not respond.
        let Ok(page) = next_page(hub, reader, &end).await else {
            sleep(CHECK_INTERVAL).await;
            continue;
        };

        let until_next_item = page.next.map(|due| due.since(hub.now()));
        if hand_out(hub, reader, page, permit).is_break() {
            return;
        }
        let remaining = match until_next_item {
            None => Remaining::Nothing,
            Some(Duration::ZERO) => Remaining::Due,
            Some(_) => Remaining::Delayed,
        };
        reader.record_read(end.seq, remaining);

        let pause = (delay / 10).clamp(MIN_PAUSE, MAX_PAUSE);
        match until_next_item {
            Some(Duration::ZERO) => {}
            Some(wait) => sleep(wait.clamp(pause, CHECK_INTERVAL.max(pause))).await,
            None => {
                sleep(pause).await;
                let _ = timeout(CHECK_INTERVAL, log.changed()).await;
            }
        }
    }
}

/// Takes over the items of absent authors, if that falls to this node. `started`: when the reader has
/// started.
async fn take_over_absent(hub: &Hub, reader: &Reader, started: Instant, end: &Position) {
    let workers = hub.workers().await.unwrap_or_default();
    let has_work = reader.follower.lock().observe(steady(started), &workers, &end.vector);
    if has_work && let Some(positions) = positions(hub, &reader.name).await {
        reader.follower.lock().take_over(&positions);
    }
}

/// The next page of the log, which ends at `end`. It reads the store only if that can have items for the
/// reader.
async fn next_page(hub: &Hub, reader: &Reader, end: &Position) -> Result<Page, StoreError> {
    let scan = reader.follower.lock().scan(hub.now());
    match scan.skip(end.seq, &end.vector) {
        Some(page) => Ok(page),
        None => hub.read(move |view| scan.run(view)).await,
    }
}

/// Sends the items of a page to the consumer, if it has any. Breaks if the node is shutting down.
fn hand_out(
    hub: &Hub,
    reader: &Arc<Reader>,
    mut page: Page,
    permit: mpsc::Permit<'_, Batch>,
) -> ControlFlow<()> {
    let positions = std::mem::take(&mut page.positions);
    let taken = {
        // With the lock, a shutdown either sees the batch or prevents it.
        let mut follower = reader.follower.lock();
        if hub.readers().is_closed() {
            return ControlFlow::Break(());
        }
        follower.take(page)
    };

    match taken {
        Some((batch, items)) => {
            let ticket = Ticket { reader: reader.clone(), batch };
            permit.send(Batch { items, positions, ticket });
        }
        // A page without items can still advance the position, so wake `save`.
        None => reader.progress.notify_one(),
    }
    ControlFlow::Continue(())
}

/// Stores the reader's position after it has advanced, as often as the follower allows. Never returns.
async fn save(hub: &Hub, reader: &Reader) {
    let started = Instant::now();
    loop {
        while reader.follower.lock().unsaved().is_none() {
            reader.progress.notified().await;
        }

        let due = reader.follower.lock().due(steady(started));
        if let Some(unsaved) = due {
            // After a failure, the position stays unsaved, and the next round tries again.
            let _ = reader.store(hub, &unsaved).await;
        }
        sleep(POLL_INTERVAL).await;
    }
}
