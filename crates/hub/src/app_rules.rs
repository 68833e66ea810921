//! Passes the rules of the apps to the state machine.

use crate::Hub;
use hongyan_core::replica::AppRules;
use parking_lot::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

/// The latest rules, and whether the driver has yet to take them.
#[derive(Default)]
pub(crate) struct LatestRules {
    rules: Mutex<AppRules>,
    have_changed: AtomicBool,
}

impl LatestRules {
    /// The rules, if they have changed since the last call.
    pub fn take(&self) -> Option<AppRules> {
        // The driver asks in every round of its loop, and a load is cheaper than a swap.
        let is_new =
            self.have_changed.load(Ordering::Relaxed) && self.have_changed.swap(false, Ordering::Acquire);
        is_new.then(|| self.rules.lock().clone())
    }
}

impl Hub {
    /// Sets the rules for all later requests.
    pub fn set_app_rules(&self, rules: AppRules) {
        let latest = &self.inner.observers.app_rules;
        let mut known = latest.rules.lock();
        if *known != rules {
            *known = rules;
            latest.have_changed.store(true, Ordering::Release);
        }
    }
}
