//! Writes blocks together with their webhook events.
//!
//! A block is stored as a fact. Webhooks are fed from the log, but get no facts. The event of a block for the
//! webhook `changes` is therefore a log item of its own.

use crate::{ActionError, Hub};
use hongyan_core::{
    contacts::Event,
    log::{FactKey, FactValue},
    model::{Timestamp, UserKey},
    read::permissions::has_blocked,
};
use std::collections::BTreeSet;

/// The event of a block. Its users are the one who blocks, and the one who is blocked.
pub const BLOCKED: &str = "user.blocked";
/// The event of the end of a block, with the same users.
pub const UNBLOCKED: &str = "user.unblocked";

impl Hub {
    /// Records that `user` blocks `others` since a time. `None` ends these blocks. Only a block that begins
    /// or ends has an event, and only if the app wants these events.
    pub async fn set_blocks(
        &self,
        user: &UserKey,
        others: &[UserKey],
        since: Option<Timestamp>,
    ) -> Result<(), ActionError> {
        let key = |other: &UserKey| FactKey::Blocked(user.clone(), other.id().into());
        let facts = others.iter().map(|other| (key(other), since.map(FactValue::Time))).collect();

        if !self.wants_block_events(user.app()) {
            return self.set(facts).await;
        }

        // The lock keeps two equal requests from both seeing a change. Its holder must not wait for the quota
        // that limits a caller's reads.
        let hub = self.without_quota();
        let _locks = hub.lock([user]).await;
        let events = hub.block_events(user.clone(), others.iter().cloned().collect(), since).await?;

        let mut requests = hub.requests_to_set(facts).await?;
        requests.extend(events.iter().map(|event| event.request(user.app(), None, hub.new_id())));
        Ok(hub.write(requests).await?)
    }

    /// The events for those of `others` whose block would begin or end.
    async fn block_events(
        &self,
        user: UserKey,
        others: BTreeSet<UserKey>,
        since: Option<Timestamp>,
    ) -> Result<Vec<Event>, ActionError> {
        let name = if since.is_some() { BLOCKED } else { UNBLOCKED };
        let events = self.read(move |view| {
            let mut events = Vec::new();
            for other in others {
                if has_blocked(view, &user, other.id())? != since.is_some() {
                    events.push(Event {
                        name,
                        group: None,
                        users: vec![user.id().into(), other.id().into()],
                    });
                }
            }
            Ok(events)
        });
        Ok(events.await?)
    }
}
