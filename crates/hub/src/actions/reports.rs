//! Stores what users report to moderators, and removes it again. [`hongyan_core::reports`] decides what a
//! case contains. A case is stored as records, and has *ended* when it has expired, or its message was erased
//! or deleted. To *close* it is to remove these records.

use crate::{ActionError, Hub};
use hongyan_core::{
    contacts::Event,
    model::{Timestamp, UserKey},
    reports::{self, Filed},
    time::MINUTE,
};
use std::{sync::Arc, time::Duration};

/// How often the records of cases that have ended are removed. Until then, reads skip them.
const EXPIRY_INTERVAL: Duration = MINUTE.saturating_mul(10);

impl Hub {
    /// Stores the report of the user `by`. `has_webhook`: whether the app's back end is told.
    pub async fn store_report(
        &self,
        by: &UserKey,
        filed: Filed,
        has_webhook: bool,
    ) -> Result<(), ActionError> {
        let mut requests = self.requests_to_set(filed.facts).await?;
        if has_webhook && let Some(name) = filed.event {
            // The event's field `group` carries the name of the report's record, and `users` the reported
            // user.
            let event = Event { name, group: Some(filed.name), users: vec![filed.author] };
            requests.push(event.request(by.app(), Some(by), self.new_id()));
        }
        Ok(self.write(requests).await?)
    }

    /// Removes a case with its copies of messages. Returns whether there was one.
    pub async fn close_case(&self, app: &str, id: &str) -> Result<bool, ActionError> {
        let app = app.to_owned();
        let id = id.to_owned();
        let keys = self.read(move |view| reports::keys(view, &app, &id)).await?;
        if keys.is_empty() {
            return Ok(false);
        }

        self.set(keys.into_iter().map(|key| (key, None)).collect()).await?;
        Ok(true)
    }

    /// Regularly removes the cases that have ended. Never returns.
    pub async fn expire_reports(self) {
        let job = self.jobs().register("report_expiry");
        loop {
            let run = job.due(EXPIRY_INTERVAL).await;
            crate::follow::ready(&self).await;
            run.finish(&self.close_ended_cases().await);
        }
    }

    /// Removes the cases that have ended. Until then, they are only hidden.
    pub async fn close_ended_cases(&self) -> Result<(), ActionError> {
        // After a leap of the clock, cases may only seem to have expired. With the time zero, only those end
        // whose message was erased or deleted.
        let now = Some(self.now()).filter(|now| self.check_clock(*now).is_ok()).unwrap_or(Timestamp::ZERO);

        let mut after: Option<(UserKey, Arc<str>)> = None;
        loop {
            let read = self.read(move |view| {
                reports::next(view, None, after.as_ref().map(|(app, id)| (app, &**id)), now)
            });
            // `next.app` is the key that owns the records of the case's app.
            let Some(next) = read.await? else { return Ok(()) };

            if next.has_ended(now) {
                self.close_case(next.app.app(), &next.id).await?;
            }
            after = Some((next.app, next.id));
        }
    }
}
