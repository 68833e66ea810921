//! Webhooks: tests, and the events that are set aside.

use super::{Call, PAGE};
use crate::error::{Code, Result};
use hongyan_config::webhooks::Hook;
use serde::Deserialize;
use serde_json::json;
use std::time::Instant;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Test {
    webhook: Hook,
}

pub(super) async fn test(call: &Call, Test { webhook }: Test) -> Result {
    let began = Instant::now();
    let error = call.parts.webhooks.test(call.key(), webhook).await.err();
    Ok(json!({ "error": error, "millis": began.elapsed().as_millis() as u64 }))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct List {
    after: Option<String>,
}

pub(super) async fn events(call: &Call, List { after }: List) -> Result {
    let mut events =
        call.parts.webhooks.list(Some((call.key().to_owned(), after.unwrap_or_default())), PAGE + 1).await?;
    events.retain(|event| event.app == call.key());
    let next = (events.len() > PAGE).then(|| events[PAGE - 1].id.clone());
    events.truncate(PAGE);
    Ok(json!({ "events": events, "next": next }))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Event {
    id: String,
}

fn outcome(result: std::result::Result<bool, String>) -> Result {
    match result {
        Ok(true) => Ok(json!({})),
        Ok(false) => Err(Code::NotFound.because("no such event is set aside")),
        Err(why) => Err(Code::Conflict.because(why)),
    }
}

pub(super) async fn retry(call: &Call, Event { id }: Event) -> Result {
    outcome(call.parts.webhooks.send_again(call.key(), &id).await)
}

pub(super) async fn discard(call: &Call, Event { id }: Event) -> Result {
    outcome(call.parts.webhooks.discard(call.key(), &id).await)
}
