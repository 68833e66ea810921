//! Tells the state machine when the store is full or does not respond, and reports the consequences to
//! operators. Also publishes whether the node serves users.
//!
//! A node with a *gap* lacks data that it has written itself. It serves nobody, because that data may be a
//! ban.

use super::Driver;
use hongyan_core::{
    replica::{Input, Suspension, Turn},
    store::{Space, StoreError},
};
use std::{
    sync::atomic::Ordering,
    time::{Duration, Instant},
};

/// After this time, a write counts as stalled. Usually, writes take milliseconds.
const STALL_TIME: Duration = Duration::from_secs(5);
/// Explains [`Suspension::Revocation`] to operators.
const AWAITS_REVOCATION: &str = "it serves nobody until it has stored a ban, revocation, erasure or deletion";

/// What has been reported so far, so that each change is reported once.
#[derive(Default)]
pub(super) struct Health {
    space: Space,
    /// When the last write that was reported as stalled began. A write is identified by this time.
    stalled: Option<Instant>,
    /// Whether the store refuses writes.
    refuses: bool,
}

impl Driver {
    /// Passes on changes of the store. Call it before the requests of a turn.
    pub(super) fn check_store(&mut self, turn: &mut Turn) {
        self.check_space(turn);
        self.check_stall(turn);
        self.report_refusal();
    }

    fn check_space(&mut self, turn: &mut Turn) {
        let space = self.appender.space();
        if self.health.space != space {
            self.health.space = space;
            self.replica.handle(turn, Input::Space(space));
        }
    }

    /// Tells the state machine once of each write that has stalled.
    fn check_stall(&mut self, turn: &mut Turn) {
        // If the last attempt has failed and is being repeated, its error says more than a stall.
        let has_failed = matches!(self.replica.store_error(), Some(StoreError::Unavailable(_)));
        // `writing` is the time at which the current write began. Both are `None` if no write is running and
        // none has stalled yet.
        let is_reported = self.writing == self.health.stalled;
        if has_failed || is_reported {
            return;
        }

        if self.writing.is_some_and(|since| since.elapsed() >= STALL_TIME) {
            self.health.stalled = self.writing;
            self.replica.handle(turn, Input::Stalled);
        }
    }

    /// Updates the metric and the log when the store begins or ceases to refuse writes.
    fn report_refusal(&mut self) {
        let error = self.replica.store_error();
        let refuses = error.is_some();
        if self.health.refuses == refuses {
            return;
        }
        self.health.refuses = refuses;
        self.metrics.store_refuses.set(refuses.into());

        let seconds = STALL_TIME.as_secs();
        match error {
            Some(StoreError::Stalled) => {
                tracing::error!(
                    "the store has not finished a write for {seconds} s. New messages fail as busy until it has"
                );
            }
            Some(error) => {
                tracing::error!(
                    %error,
                    "the store refuses writes. New messages fail as busy until it recovers"
                );
            }
            None => tracing::info!("the store accepts writes again"),
        }
    }

    /// Publishes for the [`Hub`](crate::Hub) handles whether the node serves users, and related state. Logs
    /// when a *suspension* begins or ends: a state in which the node runs, but serves nobody.
    pub(super) fn publish_readiness(&self) {
        let is_ready = self.replica.is_ready();
        self.observers.has_gap.store(self.replica.has_gap(), Ordering::Relaxed);
        self.observers.level.store(self.replica.level(), Ordering::Relaxed);
        self.observers.may_lack_erasures.store(self.replica.may_lack_erasures(), Ordering::Relaxed);

        let suspension = self.replica.suspension();
        if *self.observers.suspension.read() != suspension {
            *self.observers.suspension.write() = suspension;
            match suspension {
                Some(Suspension::Gap) => tracing::error!("the node serves nobody: {}", crate::agreement::GAP),
                Some(Suspension::Revocation) => tracing::error!("the node is suspended: {AWAITS_REVOCATION}"),
                Some(why) => tracing::error!("the node is suspended, because {why}. {}", why.remedy()),
                None => tracing::info!("the node is no longer suspended"),
            }
        }

        if self.ready.load(Ordering::Relaxed) != is_ready {
            self.ready.store(is_ready, Ordering::Relaxed);
            self.observers.readers.ready.notify_waiters();
        }
    }

    /// Why the node refuses messages, if the cause is its store: a gap, an error, or a revocation that it has
    /// not stored yet.
    pub(super) fn store_problem(&self) -> Option<String> {
        if self.replica.has_gap() {
            return Some(format!("the node serves nobody: {}", crate::agreement::GAP));
        }

        let awaits_revocation = self.replica.suspension() == Some(Suspension::Revocation);
        match (self.replica.store_error(), awaits_revocation) {
            (Some(error), true) => Some(format!("{error}. The node is suspended: {AWAITS_REVOCATION}")),
            (None, true) => Some(format!("the node is suspended: {AWAITS_REVOCATION}")),
            (error, false) => error.map(ToString::to_string),
        }
    }
}
