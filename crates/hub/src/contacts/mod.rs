//! Carries out changes of profiles, friends and hosted groups. [`hongyan_core::contacts`] decides them.
//!
//! A change locks the users and groups that it concerns, decides in one read of the store what to write, and
//! then writes that, as requests to the state machine. The locks are local to this node, and the writes are
//! not atomic.

mod events;
mod hints;
mod locks;
mod pictures;

pub use events::EventListener;

use super::{Hub, reads::Admission};
use futures_util::future::BoxFuture;
use hongyan_core::{
    contacts::{Decision, Plan, Rules},
    discussion::Requests,
    model::UserKey,
    replica::{Refused, Request},
};
use std::sync::{Arc, OnceLock};

/// Requests that are written at a time.
const BATCH: usize = 2_000;

/// Who makes a change.
#[derive(Clone, Debug)]
pub struct Initiator {
    /// The key of the app.
    pub app: Arc<str>,
    /// The user. `None`: the back end or an operator.
    pub user: Option<UserKey>,
    /// The rules of the app.
    pub rules: Arc<Rules>,
    /// Whether the change causes no events, as with the calls `group/*` of the server API.
    pub is_silent: bool,
}

impl Initiator {
    /// The back end of an app, or an operator.
    #[must_use]
    pub fn back_end(app: &str, rules: Rules) -> Self {
        Self { app: app.into(), user: None, rules: Arc::new(rules), is_silent: false }
    }

    /// The back end or the node itself, in a change that needs no rules and causes no events.
    #[must_use]
    pub fn silent(app: &str) -> Self {
        Self { is_silent: true, ..Self::back_end(app, Rules::default()) }
    }
}

/// What all handles of a hub share.
#[derive(Default)]
pub(super) struct Shared {
    locks: locks::Locks,
    listener: OnceLock<Box<dyn EventListener>>,
    pictures: pictures::UnusedPictures,
}

impl Hub {
    /// Decides a change and writes it. Changes of the same users or groups on this node run one at a time.
    ///
    /// * `concerned`: the users and groups whose state decides the change, besides its initiator.
    ///
    /// # Errors
    /// Why it was refused. After [`Refused::Busy`], a part may have been written, and the change can be
    /// repeated.
    pub async fn change_contacts<T: Send + 'static>(
        &self,
        initiator: &Initiator,
        concerned: Vec<UserKey>,
        change: impl FnOnce(&mut Plan<'_>) -> Result<T, Refused> + Send + 'static,
    ) -> Result<T, Refused> {
        // Waits for the caller's quota of reads first. A user who has used it up must not hold the lock of a
        // group while waiting.
        let admission = Admission::of(self.quota.as_ref()).await;
        let _locks = self.lock(initiator.user.iter().chain(&concerned)).await;

        let Initiator { user, rules, .. } = initiator.clone();
        let now = self.now();
        let notice_id = self.new_id();
        let decided = self.inner.reads.run_admitted(admission, move |view| {
            let mut plan = Plan::new(view, &rules, user.as_ref(), now, notice_id);
            Ok(change(&mut plan).and_then(|result| Ok((result, plan.finish()?))))
        });
        // The outer error is a failed read, the inner one a refusal of the change.
        let (result, decision) = decided.await??;

        self.carry_out(initiator, decision).await?;
        Ok(result)
    }

    /// Writes what was decided. Boxed, so that the program contains it once.
    fn carry_out<'a>(
        &'a self,
        initiator: &'a Initiator,
        decision: Decision,
    ) -> BoxFuture<'a, Result<(), Refused>> {
        let Decision { checks, mut requests, dismissed, hints, unused_picture, events } = decision;
        Box::pin(async move {
            // These requests write nothing. If one is refused, so is the whole change.
            self.write(checks).await?;

            let mut event_requests = Vec::new();
            if !initiator.is_silent && self.wants_events(&initiator.app) {
                for event in &events {
                    event_requests.push(event.request(
                        &initiator.app,
                        initiator.user.as_ref(),
                        self.new_id(),
                    ));
                }
            }

            // The events share a commit with the last writes of the change.
            if let Some(group) = dismissed {
                self.write(requests).await?;
                self.without_quota().dismiss_finally(&group, event_requests).await?;
            } else {
                requests.extend(event_requests);
                self.write(requests).await?;
            }

            self.report_unused(unused_picture);
            // A full node refuses hints. Devices also read again when they connect.
            let _ = self.write(hints).await;
            Ok(())
        })
    }

    /// Sends requests to the state machine in batches. A refused notice (`Request::Send`) or event is no
    /// error, because the change holds without it. After another refusal, other requests may have been
    /// written.
    pub(crate) async fn write(&self, requests: Requests) -> Result<(), Refused> {
        for batch in requests.chunks(BATCH) {
            let answers = self.call_all(batch.to_vec()).await;
            for ((_, request), answer) in batch.iter().zip(answers) {
                match (request, answer) {
                    (_, Ok(_)) | (Request::Send(_), Err(_)) => {}
                    (Request::Event(event), Err(_)) => {
                        if let Some(listener) = self.listener() {
                            listener.unstored(event);
                        }
                    }
                    (_, Err(why)) => return Err(why),
                }
            }
        }
        Ok(())
    }
}
