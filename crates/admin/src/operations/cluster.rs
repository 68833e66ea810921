//! The overview: the state and the charts of this node and of the linked ones.

use super::{Call, Nothing};
use crate::{
    Console,
    error::{Error, Result},
    history::{self, Sample},
};
use futures_util::future::join_all;
use hongyan_hub::peer_calls::Service;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use std::{sync::Arc, time::Duration};

/// The answer is the JSON of a node's status and problems.
pub const REPORT: Service = Service::StatusReport;
/// The request is a period in milliseconds. The answer has the points of a node's charts.
const HISTORY: Service = Service::Charts;
/// A node that is slower is left out.
const TIMEOUT: Duration = Duration::from_secs(3);

pub(crate) fn answer_peers(console: &Arc<Console>) {
    let weak = Arc::downgrade(console);
    console.parts.peers.answer(REPORT, move |_, (): ()| {
        let console = weak.upgrade();
        async move { Some(report(&*console?).await?.to_string()) }
    });
    let weak = Arc::downgrade(console);
    console.parts.peers.answer(HISTORY, move |_, period: u64| {
        std::future::ready(weak.upgrade().map(|console| console.history.points(period)))
    });
}

async fn report(console: &Console) -> Option<Value> {
    let (status, problems) = console.parts.node.upgrade()?.report().await;
    Some(json!({ "name": console.parts.config.node, "status": status, "problems": problems }))
}

/// The answers of the linked nodes, with their names.
async fn ask<A: DeserializeOwned>(
    call: &Call,
    service: Service,
    request: &(impl Serialize + Sync),
) -> Vec<(String, A)> {
    let ask = |node| async move {
        let answer: Option<A> = call.parts.peers.call(node, service, request, TIMEOUT).await.ok()?;
        Some((call.parts.node_name(node), answer?))
    };
    join_all(call.parts.peers.linked().into_iter().map(ask)).await.into_iter().flatten().collect()
}

pub(super) async fn overview(call: &Call, _: Nothing) -> Result {
    let (own, others) = tokio::join!(report(call), ask::<String>(call, REPORT, &()));
    let others = others.iter().filter_map(|(_, json)| serde_json::from_str(json).ok());
    let nodes: Vec<Value> = own.into_iter().chain(others).collect();
    Ok(json!({ "now": call.hub.now().millis(), "node": call.parts.config.node, "nodes": nodes }))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Period {
    hours: u64,
}

pub(super) async fn history(call: &Call, Period { hours }: Period) -> Result {
    if !(1..=24).contains(&hours) {
        return Err(Error::field("hours", "must be 1 to 24"));
    }
    let period = hours * 3_600_000;
    let mut nodes = ask::<Vec<Sample>>(call, HISTORY, &period).await;
    nodes.push((call.parts.config.node.clone(), call.history.points(period)));
    nodes.sort_by(|(a, _), (b, _)| a.cmp(b));
    let nodes: Vec<_> =
        nodes.iter().map(|(name, samples)| json!({ "name": name, "samples": samples })).collect();
    let now = call.hub.now().millis();
    Ok(json!({ "from": now - period, "to": now, "step": history::step(period), "nodes": nodes }))
}
