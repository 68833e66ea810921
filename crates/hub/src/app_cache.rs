//! One cached value per app, which is dropped when it is not used.

use parking_lot::Mutex;
use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::sync::OwnedMutexGuard;

/// How long a value that is not used is kept, at least.
const KEEP: Duration = Duration::from_secs(300);

type Slot<T> = Arc<tokio::sync::Mutex<Option<T>>>;
type Slots<T> = HashMap<Arc<str>, (Instant, Slot<T>)>;

/// The value of each app, and when it was last used.
pub struct AppCache<T>(Mutex<Slots<T>>);

impl<T> Default for AppCache<T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T: Send> AppCache<T> {
    /// Locks the cached value of an app. The value is `None` until a caller stores one.
    pub async fn lock(&self, app: &str) -> OwnedMutexGuard<Option<T>> {
        let slot = {
            let mut all = self.0.lock();
            let (used, slot) = all.entry(app.into()).or_insert_with(|| (Instant::now(), Slot::default()));
            *used = Instant::now();
            slot.clone()
        };
        slot.lock_owned().await
    }

    /// Drops the values that are not used. Never returns.
    pub async fn drop_unused(&self) {
        loop {
            tokio::time::sleep(KEEP).await;
            self.0.lock().retain(|_, (used, _)| used.elapsed() < KEEP);
        }
    }
}
