//! Completes the lists by which exports and erasures find the items of a user, see
//! [`hongyan_core::store::items_of`].
//!
//! Releases up to 0.5 did not write all of these lists. A node therefore reads its log once.

use hongyan_hub::{Hub, follow};
use std::time::Duration;

/// Time until the next try after an error.
const RETRY_PAUSE: Duration = Duration::from_secs(30);

/// Completes the lists.
pub(super) async fn finish(hub: &Hub) {
    follow::ready(hub).await;

    loop {
        let reading = hub.clone();
        match hub.read(move |_| reading.give_way(|| reading.erasing().list_authored())).await {
            Ok(true) => {}
            Ok(false) => return,
            Err(error) => {
                tracing::warn!(%error, "cannot list old messages by their authors, so exports and erasures are slow");
                tokio::time::sleep(RETRY_PAUSE).await;
            }
        }
    }
}
