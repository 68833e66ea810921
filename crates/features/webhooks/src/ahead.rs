//! Records which events were delivered beyond the position of a reader.
//!
//! The events of a webhook's reader wait in lanes.
//!
//! The position stays before the oldest event that waits. Without this record, the backlog of one
//! conversation would make a restarted node, or one that takes over, send the events of all other
//! conversations again.

use super::{Webhooks, endpoint::Endpoint, events::Event};
use hongyan_core::{
    log::{ItemId, Table, Vector},
    model::UserKey,
    store::Seq,
};
use hongyan_hub::ActionError;
use serde::{Deserialize, Serialize};

/// Lanes that a record can name. If more of them wait, it is not updated.
pub(super) const MAX_LANES: usize = 400;

/// The value of a record. It never becomes wrong, because a handled event stays handled.
#[derive(Serialize, Deserialize)]
pub(super) struct Ahead {
    /// Covers the items whose events were handled, except for those that wait.
    read: Vector,
    /// The first item that waits in each lane, by the lower half of the lane's key.
    waiting: Vec<(u64, ItemId)>,
}

impl Ahead {
    /// Whether the event of an item in this lane was handled.
    pub fn covers(&self, lane: u128, id: ItemId) -> bool {
        // Item numbers can be compared only within one series, the sequence of the node that has numbered
        // them. An item of another series than the lane's first one may therefore still wait.
        let may_wait = |(key, first): &(u64, ItemId)| {
            *key == lane as u64 && (first.series != id.series || first.number <= id.number)
        };
        self.read.covers(id) && !self.waiting.iter().any(may_wait)
    }
}

impl Webhooks {
    /// The records of all nodes for a webhook. If they cannot be read, events are merely sent again.
    pub(super) async fn ahead(&self, endpoint: &Endpoint) -> Vec<Ahead> {
        let all = self
            .hub
            .records::<Ahead>(Table::EVENTS_AHEAD, &UserKey::of_app(&endpoint.app))
            .await
            .unwrap_or_default();
        all.into_iter()
            .filter(|record| record.name.starts_with(endpoint.hook.name()))
            .map(|record| record.value)
            .collect()
    }

    /// Stores this node's record. `heads` are the positions of the first events of all lanes.
    pub(super) async fn record_ahead(
        &self,
        endpoint: &Endpoint,
        read: Vector,
        heads: Vec<Seq>,
    ) -> Result<(), ActionError> {
        let count = heads.len();
        let hook = endpoint.hook;
        let waiting = self.hub.read(move |view| {
            let mut waiting = Vec::new();
            view.each_item(&heads, |item| {
                waiting.extend(Event::of_item(item.clone(), hook).map(|event| (event.lane as u64, item.id)));
            })?;
            Ok(waiting)
        });
        let waiting = waiting.await?;

        // The lane of a deleted item is not known. A record without it would claim that lane's events as
        // handled.
        if waiting.len() != count {
            return Ok(());
        }

        let owner = UserKey::of_app(&endpoint.app);
        let name = format!("{} {}", hook.name(), self.hub.node());
        self.hub.set_record(Table::EVENTS_AHEAD, &owner, &name, Some(&Ahead { read, waiting })).await?;
        Ok(())
    }
}
