//! What requests keep in their session for later ones.

use hongyan_core::read::Order;
use parking_lot::Mutex;
use std::sync::atomic::AtomicUsize;
use tokio::sync::{Semaphore, oneshot};
use tokio_util::task::AbortOnDropHandle;

/// Maximum number of checks by `before_send` that a session has at a time.
const PARALLEL: usize = 32;

/// The rest of a conversation list, and the task that drops it after some seconds.
pub(crate) struct KeptOrder {
    pub order: Order,
    pub _expiry: AbortOnDropHandle<()>,
}

/// The request number of the last refused message, and that of its predecessor. The state machine has never seen the former, so the next
/// message follows the latter.
type Skipped = Option<(u64, Option<u64>)>;

/// The held requests of a session.
pub(crate) struct Held {
    pub count: AtomicUsize,
    pub checks: Semaphore,
    /// Resolves when the latest one has left.
    pub last: Mutex<Option<oneshot::Receiver<Skipped>>>,
}

impl Default for Held {
    fn default() -> Self {
        Self { count: AtomicUsize::new(0), checks: Semaphore::new(PARALLEL), last: Mutex::new(None) }
    }
}
