//! Runs reads of the store, and shares the time for them among users and the back ends of apps.
//!
//! A read occupies a thread, and a core if the data is in memory. The user or back end for which it runs is
//! its *payer*. Each payer has a [`ReadQuota`]: only some of its reads run at a time, and they wait if the
//! payer has used too much time. All payers together get a fixed number of threads, in the order of their
//! requests. Devices that connect or catch up first wait in a queue of their own, because thousands of them
//! arrive together when a node fails.
//!
//! A read thus waits for, in this order: its payer's quota (`Admission`), a place in `catching_up` if it is
//! such a device's, and a thread in `Reads::running`. A read without a quota skips the first and the last.

use futures_util::future::BoxFuture;
use hongyan_core::{
    read::{Position, View},
    store::{Store, StoreError},
};
use hongyan_support::token_bucket::TokenBucket;
use parking_lot::{Mutex, RwLock};
use std::{
    any::Any,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// After a pause, the reads of a payer can take this long before they have to wait.
const BURST_MILLIS: u32 = 1_000;
/// Maximum price of a read. One that takes longer has waited for the disk or the database.
const MAX_CHARGE: Duration = Duration::from_secs(1);
/// Minimum number of reads that run at a time.
const MIN_RUNNING: usize = 4;

/// Limits the reads of a user or of an app's back end.
#[derive(Debug)]
pub struct ReadQuota {
    running: Arc<Semaphore>,
    /// In milliseconds of reading.
    time: Mutex<TokenBucket>,
}

impl ReadQuota {
    /// * `concurrent`: number of reads that run at a time.
    /// * `millis_per_second`: average time that the reads can take per second. 0: no limit.
    #[must_use]
    pub fn new(concurrent: usize, millis_per_second: u32) -> Self {
        let time = TokenBucket::new(millis_per_second, BURST_MILLIS, Instant::now());
        Self { running: Arc::new(Semaphore::new(concurrent)), time: Mutex::new(time) }
    }

    /// When the payer's time allows the next read.
    fn next_start(&self) -> Instant {
        let now = Instant::now();
        now + self.time.lock().delay(now)
    }

    fn charge(&self, time: Duration) {
        self.time.lock().charge(time.min(MAX_CHARGE).as_secs_f64() * 1_000.0, Instant::now());
    }

    /// Whether the whole burst of time is available again, so that a new quota could replace this one.
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.time.lock().is_full(Instant::now())
    }
}

/// The right of a payer to start one read. It contains `None` for a read without a quota.
pub(super) struct Admission(Option<(OwnedSemaphorePermit, Arc<ReadQuota>)>);

impl Admission {
    /// Waits until the quota allows a read.
    pub async fn of(quota: Option<&Arc<ReadQuota>>) -> Self {
        let Some(quota) = quota else { return Self(None) };
        // The semaphore is never closed.
        let payer_permit = quota.running.clone().acquire_owned().await.ok();
        // Sleep only if necessary: a timer takes up to a millisecond, even if its time has passed.
        let next = quota.next_start();
        if next > Instant::now() {
            tokio::time::sleep_until(next.into()).await;
        }
        Self(payer_permit.map(|permit| (permit, quota.clone())))
    }
}

/// A read of any type.
pub(super) type Read = Box<dyn FnOnce(View<'_>) -> Result<Box<dyn Any + Send>, StoreError> + Send>;
/// A [`Read`] that waits or runs.
pub(super) type Reading<'a> = BoxFuture<'a, Result<Box<dyn Any + Send>, StoreError>>;

/// Hides the type of a read's result.
pub(super) fn untyped<T: Send + 'static>(
    read: impl FnOnce(View<'_>) -> Result<T, StoreError> + Send + 'static,
) -> Read {
    Box::new(|view| Ok(Box::new(read(view)?)))
}

/// Restores the type that [`untyped`] has hidden.
pub(super) async fn typed<T: 'static>(reading: Reading<'_>) -> Result<T, StoreError> {
    Ok(*reading.await?.downcast().expect("the read returns this type"))
}

/// How far a returning device is. Each stage has its own queue, so that a device that has begun does not wait
/// for all that arrive after it.
#[derive(Clone, Copy)]
pub(super) enum Stage {
    Opening,
    Paging,
}

/// Runs reads on the blocking thread pool.
#[derive(Clone)]
pub(super) struct Reads {
    store: Arc<dyn Store>,
    /// Reads see only items up to this position.
    position: Arc<RwLock<Position>>,
    /// A permit for each thread that the reads with a quota can occupy.
    running: Arc<Semaphore>,
    /// Reads of [`Self::run_catch_up`] that run or wait for `running`, by [`Stage`].
    catching_up: [Arc<Semaphore>; 2],
}

impl Reads {
    pub fn new(store: Arc<dyn Store>, position: Arc<RwLock<Position>>) -> Self {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        let threads = || Arc::new(Semaphore::new((2 * cores).max(MIN_RUNNING)));
        Self { store, position, running: threads(), catching_up: [threads(), threads()] }
    }

    /// The position of the last item that reads see.
    pub fn end(&self) -> u64 {
        self.position.read().seq
    }

    /// Runs `read` at the expense of `quota`. Reads without a quota start at once. Use them only for the node
    /// itself.
    pub async fn run<T, F>(&self, quota: Option<&Arc<ReadQuota>>, read: F) -> Result<T, StoreError>
    where
        T: Send + 'static,
        F: FnOnce(View<'_>) -> Result<T, StoreError> + Send + 'static,
    {
        self.run_admitted(Admission::of(quota).await, read).await
    }

    /// Like [`Self::run`], for a device that connects or catches up. Other reads wait for at most one of
    /// these per thread and stage.
    pub async fn run_catch_up<T, F>(
        &self,
        stage: Stage,
        quota: Option<&Arc<ReadQuota>>,
        read: F,
    ) -> Result<T, StoreError>
    where
        T: Send + 'static,
        F: FnOnce(View<'_>) -> Result<T, StoreError> + Send + 'static,
    {
        let admission = Admission::of(quota).await;
        // The semaphore is never closed.
        let place = self.catching_up[stage as usize].clone().acquire_owned().await;
        // On a busy node, this task is polled again only long after the read has ended. The read's thread
        // therefore frees the place.
        let read = move |view: View<'_>| {
            let _place = place;
            read(view)
        };
        self.run_admitted(admission, read).await
    }

    /// Like [`Self::run`], for a caller who holds a lock, and has waited for its quota before taking that
    /// lock.
    pub async fn run_admitted<T, F>(&self, admission: Admission, read: F) -> Result<T, StoreError>
    where
        T: Send + 'static,
        F: FnOnce(View<'_>) -> Result<T, StoreError> + Send + 'static,
    {
        typed(self.start(admission, untyped(read))).await
    }

    /// The part of `run_admitted` that is not generic, because a copy of the task for each read would add
    /// megabytes to the program.
    pub fn start(&self, admission: Admission, read: Read) -> Reading<'_> {
        Box::pin(self.wait_and_read(admission, read))
    }

    async fn wait_and_read(
        &self,
        admission: Admission,
        read: Read,
    ) -> Result<Box<dyn Any + Send>, StoreError> {
        let mut permits = None;
        if let Some((payer_permit, quota)) = admission.0 {
            // The semaphore is never closed.
            permits = Some((payer_permit, self.running.clone().acquire_owned().await, quota));
        }

        let store = self.store.clone();
        let end = self.position.read().clone();
        let run = tokio::task::spawn_blocking(move || {
            let started = Instant::now();
            let result = read(View { store: &*store, end: &end });
            // The thread charges the quota itself, because the caller may no longer wait.
            if let Some((_, _, quota)) = &permits {
                quota.charge(started.elapsed());
            }
            drop(permits);
            result
        });
        run.await.unwrap_or_else(|_| Err(StoreError::Failed("a read was aborted".into())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_test_support::wait::in_time;

    #[test]
    fn reads_wait_until_their_time_is_paid() {
        let start = Instant::now();
        let quota = ReadQuota::new(1, 250);
        quota.charge(Duration::from_millis(900));
        assert!(quota.next_start() <= Instant::now(), "a burst is allowed");
        assert!(!quota.is_full());
        (0..10).for_each(|_| quota.charge(Duration::from_secs(1)));
        assert!(quota.next_start() >= start + Duration::from_secs(38));
        assert!(quota.next_start() < Instant::now() + Duration::from_secs(41));
        let unlimited = ReadQuota::new(1, 0);
        unlimited.charge(Duration::from_secs(1_000));
        assert!(unlimited.next_start() <= Instant::now());
    }

    #[test]
    fn a_user_who_returns_does_not_wait_unless_in_a_loop() {
        let quota = ReadQuota::new(1, hongyan_config::Limits::default().read_time);
        // About the time of a catch-up on 100,000 messages in groups.
        let catch_up = Duration::from_millis(150);
        for _device in 0..5 {
            quota.charge(catch_up);
            assert!(quota.next_start() <= Instant::now());
        }
        (0..100).for_each(|_| quota.charge(catch_up));
        assert!(quota.next_start() > Instant::now() + Duration::from_mins(1));
    }

    #[test]
    fn users_do_not_pay_while_the_store_does_not_respond() {
        let quota = ReadQuota::new(1, 250);
        quota.charge(Duration::from_secs(15));
        assert!(quota.next_start() <= Instant::now());
    }

    #[tokio::test]
    async fn a_read_overtakes_the_devices_that_wait_for_their_catch_up() {
        let store = hongyan_core::store::MemoryStore::new(hongyan_core::store::Indexer::default());
        let reads = Reads::new(Arc::new(store), Arc::default());
        let threads = reads.running.available_permits();
        let (release, gate) = std::sync::mpsc::channel::<()>();
        let gate = Arc::new(Mutex::new(gate));
        let quotas: Vec<_> = (0..10 * threads).map(|_| Arc::new(ReadQuota::new(1, 0))).collect();
        let catch_ups = quotas.iter().map(|quota| {
            let gate = gate.clone();
            reads.run_catch_up(Stage::Opening, Some(quota), move |_| Ok(gate.lock().recv().is_ok()))
        });
        let sender = Arc::new(ReadQuota::new(1, 0));
        let overtake = async {
            // Only one catch-up can finish.
            release.send(()).unwrap();
            let read = in_time("the read", reads.run(Some(&sender), |_| Ok(()))).await;
            drop(release);
            read
        };
        let (catch_ups, read) = tokio::join!(biased; futures_util::future::join_all(catch_ups), overtake);
        assert!(read.is_ok());
        assert!(catch_ups.iter().all(Result::is_ok));
    }

    #[tokio::test]
    async fn a_payer_with_many_reads_does_not_delay_others() {
        let store: Arc<dyn Store> =
            Arc::new(hongyan_core::store::MemoryStore::new(hongyan_core::store::Indexer::default()));
        let reads = Reads::new(store, Arc::default());
        let (release, gate) = std::sync::mpsc::channel::<()>();
        let gate = Arc::new(Mutex::new(gate));
        let greedy = Arc::new(ReadQuota::new(1, 0));
        let blocked: Vec<_> = (0..50)
            .map(|_| {
                let (reads, greedy, gate) = (reads.clone(), greedy.clone(), gate.clone());
                let read = move |_: View<'_>| {
                    let _ = gate.lock().recv();
                    Ok(())
                };
                tokio::spawn(async move { reads.run(Some(&greedy), read).await })
            })
            .collect();
        let other = Arc::new(ReadQuota::new(1, 0));
        assert!(reads.run(Some(&other), |view| Ok(view.end.seq)).await.is_ok());
        drop(release);
        for read in blocked {
            assert!(read.await.unwrap().is_ok());
        }
    }
}
