//! Which nodes have been drained, so that their removal loses nothing.

use super::{Membership, TIMEOUT, decisions};
use futures_util::future::join_all;
use hongyan_hub::peer_calls::Service;
use std::{sync::Arc, time::Instant};

/// The caller has been drained, and other nodes have all its data.
const DRAINED: Service = Service::Drained;

impl Membership {
    /// Tells the linked nodes that they have all data of this one.
    pub async fn announce_drained(&self) {
        let calls = &self.parts.calls;
        join_all(calls.linked().into_iter().map(|peer| calls.call::<_, ()>(peer, DRAINED, &(), TIMEOUT)))
            .await;
    }

    pub(super) fn answer_drains(self: &Arc<Self>) {
        let weak = Arc::downgrade(self);
        self.parts.calls.answer(DRAINED, move |peer, (): ()| {
            if let Some(this) = weak.upgrade() {
                let links = this.parts.calls.links().into_iter().filter(|(node, _)| *node == peer);
                this.drained.lock().extend(links.map(|link| (link, Instant::now())));
            }
            std::future::ready(())
        });
    }

    pub(super) fn forget_old_drains(&self) {
        let links = self.parts.calls.links();
        self.drained
            .lock()
            .retain(|link, at| decisions::removing::is_still_drained(*link, at.elapsed(), &links));
    }
}
