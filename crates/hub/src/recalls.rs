//! Lets a full node obey the recalls of other nodes.
//!
//! A node is *full* if its store refuses messages. Items are replicated in order, so a recall waits behind
//! the messages that a full node refuses. The node therefore asks its peers for the recalls that it lacks,
//! and repeats those whose messages it has. Its own recalls may use the disk space that is kept in reserve
//! (`crates/core/src/replica/serving/reserve.rs`).

use crate::{
    Hub,
    peer_calls::{PeerCalls, Service},
};
use hongyan_core::{
    log::{Body, Recall, RecallMarks, Vector},
    model::{ConversationId, NodeId, UserKey},
    read::{self, View},
    replica::{Input, Refused, Request},
    store::{Result, Seq},
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, time::Duration};

/// Takes a [`Wanted`]. Answers with a [`Page`], or `None` if the store cannot be read.
const SERVICE: Service = Service::Recalls;
const TIMEOUT: Duration = Duration::from_secs(5);
/// The pause while the node is not full, or has reached the end of all peers' logs.
const IDLE_PAUSE: Duration = Duration::from_millis(500);
/// The pause while a peer has more pages.
const PAGE_PAUSE: Duration = Duration::from_millis(10);
/// How often the node tries to store a recall before it stops serving.
const ATTEMPTS: usize = 3;
/// Items that a peer reads for one page, and their size in bytes.
const PAGE_ITEMS: usize = 2_048;
const PAGE_BYTES: usize = 2 << 20;

/// The request of a full node.
#[derive(Serialize, Deserialize)]
struct Wanted {
    /// What the full node has stored.
    have: Vector,
    /// [`Page::upto`] of the previous page.
    after: Option<Seq>,
}

/// The recalls in a part of a peer's log.
#[derive(Serialize, Deserialize)]
struct Page {
    recalls: Vec<(Recall, RecallMarks)>,
    /// The position up to which the peer has read its log.
    upto: Seq,
    /// Whether the log continues.
    more: bool,
}

/// Answers a full node. The first page begins at the last checkpoint of the log whose items that node has.
fn page(view: View<'_>, Wanted { have, after }: Wanted) -> Result<Page> {
    let after = match after.filter(|after| *after <= view.end.seq) {
        Some(after) => after,
        None => view.last_checkpoint(|checkpoint| have.includes(&checkpoint.vector))?.seq,
    };

    let items = view.store.log(after, view.end.seq, PAGE_ITEMS, PAGE_BYTES)?;
    let upto = items.last().map_or(view.end.seq, |(seq, _)| *seq);

    let recalls = items.iter().filter_map(|(_, item)| match &item.body {
        Body::Recall(recall) if !have.covers(item.id) => Some((recall.clone(), recall.marks)),
        _ => None,
    });
    Ok(Page { recalls: recalls.collect(), upto, more: upto < view.end.seq })
}

fn has_message(view: View<'_>, Recall { from, kind, to, id, .. }: &Recall) -> Result<bool> {
    let conversation = ConversationId::of(*kind, from.app(), from.id(), to);
    Ok(read::message(view, conversation, *id, |_| true)?.is_some())
}

/// Answers the calls of full nodes.
pub fn answer(hub: &Hub, calls: &PeerCalls) {
    let hub = hub.clone();
    calls.answer(SERVICE, move |_, wanted: Wanted| {
        let hub = hub.clone();
        async move { hub.read(move |view| page(view, wanted)).await.ok() }
    });
}

/// Repeats the recalls of peers while this node refuses messages. Never returns.
pub async fn run(hub: Hub, calls: PeerCalls) {
    let job = hub.jobs().register("recalls_while_full");
    let mut positions = BTreeMap::new();
    let mut pause = Duration::ZERO;
    loop {
        let run = job.due(pause).await;
        let is_full = hub.metrics().store_refuses.get() > 0 && hub.is_ready();
        let peers = if is_full { calls.linked() } else { Vec::new() };
        positions.retain(|peer, _| peers.contains(peer));

        pause = IDLE_PAUSE;
        for peer in peers {
            if let Some((upto, more)) = repeat(&hub, &calls, peer, positions.get(&peer).copied()).await {
                positions.insert(peer, upto);
                if more {
                    pause = PAGE_PAUSE;
                }
            }
        }
        run.succeed();
    }
}

/// Repeats the recalls in the next page of a peer. Returns where the page ends, and whether more follow.
/// `None`: try again later.
async fn repeat(hub: &Hub, calls: &PeerCalls, peer: NodeId, after: Option<Seq>) -> Option<(Seq, bool)> {
    let have = hub.read(|view| Ok(Vector::clone(&view.end.vector))).await.ok()?;
    let page =
        calls.call::<_, Option<Page>>(peer, SERVICE, &Wanted { have, after }, TIMEOUT).await.ok()??;

    let read = hub.read(move |view| {
        let mut requests = Vec::new();
        for (recall, marks) in page.recalls.into_iter().take(PAGE_ITEMS) {
            if has_message(view, &recall)? {
                let Recall { from, kind, to, id, extra, .. } = recall;
                requests.push((from, Request::Recall { kind, to, id, extra, marks }));
            }
        }
        Ok(requests)
    });

    if !store_all(hub, read.await.ok()?).await {
        // An error means that the node is stopping.
        let _ = hub.submit(vec![Input::MissedRecall]).await;
        return None;
    }
    Some((page.upto, page.more))
}

/// Returns `false` if a recall stays refused as busy. One refusal proves nothing: the second recall of a
/// message is refused while the first is on its way to the disk.
async fn store_all(hub: &Hub, mut recalls: Vec<(UserKey, Request)>) -> bool {
    for _ in 0..ATTEMPTS {
        let answers = hub.call_all(recalls.clone()).await;
        let busy =
            recalls.into_iter().zip(answers).filter(|(_, answer)| matches!(answer, Err(Refused::Busy(_))));
        recalls = busy.map(|(recall, _)| recall).collect();
        if recalls.is_empty() {
            return true;
        }
        tokio::time::sleep(IDLE_PAUSE).await;
    }
    false
}
