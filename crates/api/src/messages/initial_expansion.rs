//! `extraContent`: the expansion with which a back end sends a message.
//!
//! The expansion is not part of the message: the call sends the message first, and then stores the keys as an
//! amendment.

use super::amendments::ExpansionKeys;
use crate::context::Context;
use hongyan_api_framework::{
    call::{Outcome, parameters},
    error::ApiError,
    parameter::{Parameter, Schema},
    params::Params,
    reply::Fields,
    sending::batch::Batch,
};
use hongyan_core::{
    log::{Amend, Keys},
    model::{Conversation, Flags, Kind, MessageId, UserKey},
    read::{self, View},
    replica::{Refused, Request},
    store::StoreError,
};
use serde_json::Value;

/// Keys and values. As at RongCloud, they are ignored unless the parameter `expansion` is 1.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct InitialKeys(Keys);

impl Parameter for InitialKeys {
    fn schema() -> Schema {
        Schema::Map
    }

    fn find(params: &Params<'_>, app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        // Programs send these texts for a field that was not set.
        let is_unset =
            matches!(params.text(name), Ok(Some(text)) if matches!(&*text, "null" | "undefined" | "None"));
        if is_unset || params.flag("expansion")? != Some(true) {
            return Ok(None);
        }
        Ok(ExpansionKeys::<true>::find(params, app, name)?.map(|keys| Self(keys.0)))
    }
}

parameters! {
    /// The expansion of a new message.
    #[derive(Default)]
    pub(crate) InitialExpansion {
        /// 1: the message gets the keys of `extraContent`. Keys can be set later without it. Default: 0.
        _on: Option<bool> = "expansion",
        /// A JSON object with at most 100 keys of 32 characters, and values of 4,096 characters. Connected
        /// devices get them just after the message. A message that is not stored has no expansion.
        keys: Option<InitialKeys> = "extraContent",
    }
}

/// The conversation and the id of each message in the response to a batch.
fn sent_messages(kind: Kind, response: &Fields) -> Vec<(Conversation, MessageId)> {
    let message = |uid: &Value| {
        let target = uid.get("userId").or_else(|| uid.get("groupId"))?.as_str()?.into();
        Some((Conversation { kind, target }, uid["messageUID"].as_str()?.parse().ok()?))
    };
    response.get("messageUIDs").and_then(Value::as_array).into_iter().flatten().filter_map(message).collect()
}

/// Those of the messages of `sender` that have no expansion.
fn without_expansion(
    view: View<'_>,
    sender: &UserKey,
    messages: Vec<(Conversation, MessageId)>,
) -> Result<Vec<(Conversation, MessageId)>, StoreError> {
    let mut kept = Vec::new();
    for (conversation, id) in messages {
        let amended = read::expansion(view, sender.app(), Some(conversation.id(sender)), id)?;
        if amended.expansion.is_empty() {
            kept.push((conversation, id));
        }
    }
    Ok(kept)
}

impl InitialExpansion {
    /// Sends a batch, and gives each of its messages the keys.
    pub async fn send(&self, batch: Batch, context: &Context) -> Outcome {
        let keys = match &self.keys {
            Some(InitialKeys(keys)) if batch.flags.has(Flags::STORED) => keys,
            _ => return batch.send(context).await,
        };

        let from = batch.from.clone();
        let kind = batch.kind;
        let may_be_repeated = batch.key.is_some();
        let response = batch.send(context).await?;

        let mut messages = sent_messages(kind, &response);
        if may_be_repeated {
            // With `msgRandom`, this call may repeat an earlier one. Messages that have an expansion keep it,
            // so that the repetition does not undo later changes.
            let sender = from.clone();
            messages = context.hub.read(move |view| without_expansion(view, &sender, messages)).await?;
        }

        expand(context, &from, messages, keys).await?;
        Ok(response)
    }
}

/// Gives the keys to messages of `from`.
async fn expand(
    context: &Context,
    from: &UserKey,
    messages: Vec<(Conversation, MessageId)>,
    keys: &Keys,
) -> Result<(), ApiError> {
    let request = |(conversation, id): (Conversation, MessageId)| {
        (from.clone(), Request::Amend { conversation, id, change: Amend::Expansion(keys.clone()) })
    };
    let requests: Vec<_> = messages.into_iter().map(request).collect();

    for answer in context.call_all(requests).await {
        match answer {
            // The message was recalled in the meantime.
            Ok(_) | Err(Refused::NoMessage) => {}
            Err(refused) => return Err(refused.into()),
        }
    }
    Ok(())
}
