//! What the nodes know about a message or a user, as JSON for the console.

use super::{Answer, Answers, Question, Why, reads};
use crate::error::Result;
use futures_util::future::join_all;
use hongyan_core::{
    log::Item,
    model::{ConversationId, MessageId, NodeId, Timestamp, UserKey},
};
use hongyan_hub::peer_calls::Service;
use hongyan_webhooks::Outcome;
use serde_json::{Value, json};
use std::{sync::Arc, time::Duration};

/// The request is a conversation and the id of a message. The answer is when the node had stored it.
const ARRIVALS: Service = Service::MessageArrival;
/// How long a view waits for the answer of another node.
const TIMEOUT: Duration = Duration::from_secs(2);

/// What the nodes remember of a user.
pub(crate) struct Presence {
    /// The devices that are connected.
    pub sessions: Vec<Value>,
    /// Recent requests that were refused.
    pub refusals: Vec<Value>,
    /// The names of the nodes that have not answered.
    pub unreachable: Vec<String>,
}

/// The values that `of` finds in each answer, with the name of the node.
fn collect(answers: &Answers, of: impl Fn(&Answer) -> Vec<Value>) -> Vec<Value> {
    let mut all = Vec::new();
    for answer in answers.values().flatten() {
        for mut value in of(answer) {
            value["node"] = answer.name.as_str().into();
            all.push(value);
        }
    }
    all
}

fn refusal(refusal: &hongyan_hub::refusals::Refusal) -> Value {
    json!({
        "at": refusal.at.millis(),
        "count": refusal.count,
        "reason": refusal.reason,
        "code": refusal.code().map(hongyan_core::code::Code::word),
        "isOfServerApi": refusal.is_of_server_api(),
    })
}

fn sessions(answers: &Answers) -> Vec<Value> {
    collect(answers, |answer| answer.devices.iter().map(|text| json!({ "text": text })).collect())
}

impl Why {
    pub(super) fn answer_arrivals(self: &Arc<Self>) {
        let weak = Arc::downgrade(self);
        self.parts.peers.answer(ARRIVALS, move |_, (conversation, id)| {
            let this = weak.upgrade();
            async move { this?.arrival(conversation, id).await }
        });
    }

    async fn arrival(&self, conversation: ConversationId, id: MessageId) -> Option<Timestamp> {
        let rows = self
            .parts
            .hub
            .read(move |view| view.store.messages(conversation, id..=id, false, view.end.seq, 1));
        self.history.stored_by(rows.await.ok()?.first()?.1.seq)
    }

    pub(crate) async fn presence(&self, user: &UserKey) -> Presence {
        let answers = self.ask(&Question { user: Some(user.clone()), ..Question::default() }, TIMEOUT).await;
        let mut refusals = collect(&answers, |answer| answer.refusals.iter().map(refusal).collect());
        refusals.sort_by_key(|refusal| std::cmp::Reverse(refusal["at"].as_u64()));
        let silent = answers.iter().filter(|(_, answer)| answer.is_err());
        let unreachable = silent.map(|(node, _)| self.parts.node_name(*node)).collect();
        Presence { sessions: sessions(&answers), refusals, unreachable }
    }

    /// Reports which nodes have a message, and whether `receiver` gets it.
    pub(crate) async fn timeline(&self, item: &Arc<Item>, app: &str, receiver: Option<UserKey>) -> Result {
        let question = Question { search: None, item: Some(item.id), user: receiver.clone() };
        let answers = self.ask(&question, TIMEOUT).await;
        let nodes = join_all(answers.iter().map(|(node, answer)| self.on_node(item, *node, answer))).await;
        let outcome =
            if item.is_imported() { Outcome::Off } else { self.parts.webhooks.outcome(app, item).await? };
        let webhook = match outcome {
            Outcome::Off => json!({ "state": "off" }),
            Outcome::Waiting => json!({ "state": "waiting" }),
            Outcome::Delivered => json!({ "state": "delivered" }),
            Outcome::SetAside(reason) => json!({ "state": "set_aside", "reason": reason }),
        };
        let mut report = json!({ "acceptedBy": self.parts.node_name(item.id.series.node), "nodes": nodes, "webhook": webhook });
        if let Some(user) = receiver {
            let push: Vec<_> = self
                .parts
                .push
                .services_of(&user)
                .await?
                .into_iter()
                .map(hongyan_push::Service::word)
                .collect();
            let notifications = collect(&answers, |answer| {
                let own = answer.notifications.iter().filter(|of| of.message == item.concerned().message);
                own.map(|of| json!({ "at": of.at.millis(), "text": of.to_string() })).collect()
            });
            let item = item.clone();
            let state = self.parts.hub.read(move |view| reads::for_user(view, &item, &user)).await?;
            report["receiver"] = json!({ "state": state, "sessions": sessions(&answers), "notifications": notifications, "push": push });
        }
        Ok(report)
    }

    async fn on_node(
        &self,
        item: &Item,
        node: NodeId,
        answer: &std::result::Result<Answer, String>,
    ) -> Value {
        let (name, about) = (self.parts.node_name(node), item.concerned());
        let has = match answer {
            Ok(answer) => answer.has_item,
            Err(why) => {
                let reason = if self.parts.peers.linked().contains(&node) || node == self.parts.hub.node() {
                    "no_answer"
                } else {
                    "not_linked"
                };
                return json!({ "name": name, "error": why, "reason": reason });
            }
        };
        let stored = if node == self.parts.hub.node() {
            self.arrival(about.conversation, about.message).await
        } else {
            self.parts
                .peers
                .call(node, ARRIVALS, &(about.conversation, about.message), TIMEOUT)
                .await
                .ok()
                .flatten()
        };
        json!({ "name": name, "has": has, "storedBy": stored.map(Timestamp::millis) })
    }
}
