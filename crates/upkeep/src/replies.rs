//! Indexes the replies that a store had before it kept rows for them, see [`index_replies`].
//!
//! The store notes the progress. Once it is complete, this task ends after one read.

use hongyan_core::store::index_replies;
use hongyan_hub::Hub;
use std::time::Duration;

/// At this feature level, a shared store has no more nodes that delete a reply and leave its rows.
const LEVEL: u32 = 7;
const LEVEL_POLL: Duration = Duration::from_millis(250);
/// Time until the next try after an error.
const RETRY_PAUSE: Duration = Duration::from_secs(30);

/// Runs [`index`] for a store that other nodes write to.
pub async fn index_shared(hub: Hub) {
    while hub.level() < LEVEL {
        tokio::time::sleep(LEVEL_POLL).await;
    }
    index(hub).await;
}

/// Returns when all replies are indexed.
pub async fn index(hub: Hub) {
    loop {
        let reading = hub.clone();
        // `read` is used for its access to the store. This closure also writes.
        match hub.read(move |view| reading.give_way(|| index_replies(view.store))).await {
            Ok(true) => {}
            Ok(false) => return,
            Err(error) => {
                tracing::warn!(
                    target: "hongyan::node::replies",
                    %error,
                    "cannot index old replies, so their counts are too low. The node tries again later"
                );
                tokio::time::sleep(RETRY_PAUSE).await;
            }
        }
    }
}
