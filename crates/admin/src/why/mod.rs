//! Explains what has happened to a message or a user. Asks all linked nodes, and never shows content.
//!
//! This module has the text of `hongyan why`, and `report` has the same for the console.

mod reads;
mod report;

pub(crate) use reads::find;
pub(crate) use report::Presence;

use crate::{Parts, history::History};
use futures_util::future::join_all;
use hongyan_core::{
    log::{Item, ItemId},
    model::{Flags, Kind, MessageId, NodeId, Timestamp, UserId, UserKey},
};
use hongyan_hub::peer_calls::Service;
use hongyan_hub::refusals::Refusal;
use hongyan_push::Recent;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc, time::Duration};

const SERVICE: Service = Service::Why;
const TIMEOUT: Duration = Duration::from_secs(30);
const NOT_STORED: &str =
    "Status messages and open streams are not stored. A broadcast has another id for each receiver.";

/// What a node is asked.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Question {
    /// Search the log for this message.
    search: Option<MessageId>,
    item: Option<ItemId>,
    user: Option<UserKey>,
}

/// What it answers.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Answer {
    name: String,
    /// The message that it has searched for, without its content.
    found: Option<Arc<Item>>,
    is_recalled: bool,
    is_search_cut: bool,
    has_item: bool,
    devices: Vec<String>,
    refusals: Vec<Refusal>,
    notifications: Vec<Recent>,
}

/// See the module documentation.
pub struct Why {
    parts: Arc<Parts>,
    history: Arc<History>,
}

/// A time in UTC, with milliseconds.
fn time(at: Timestamp) -> String {
    let millis = at.millis().min(253_402_300_799_999);
    let date = httpdate::fmt_http_date(std::time::UNIX_EPOCH + Duration::from_millis(millis));
    format!("{}.{:03} UTC", date.trim_end_matches(" GMT"), millis % 1_000)
}

/// The answers of the nodes, and why others have not answered.
type Answers = BTreeMap<NodeId, Result<Answer, String>>;

fn is_recalled(item: &Item) -> bool {
    item.message().is_some_and(|message| message.flags.has(Flags::RECALLED))
}

impl Why {
    /// Also answers the questions of other nodes.
    pub(crate) fn new(parts: &Arc<Parts>, history: &Arc<History>) -> Arc<Self> {
        let this = Arc::new(Self { parts: parts.clone(), history: history.clone() });
        this.answer_arrivals();
        let weak = Arc::downgrade(&this);
        parts.peers.answer(SERVICE, move |_, question: Question| {
            let this = weak.upgrade();
            async move { this.ok_or("it is shutting down")?.answer(question).await }
        });
        this
    }

    async fn answer(&self, Question { search, item, user }: Question) -> Result<Answer, String> {
        let hub = &self.parts.hub;
        let found = match search {
            Some(id) => Some(find(hub, id).await.map_err(|error| error.to_string())?),
            None => None,
        };
        let has_item = hub.read(move |view| Ok(item.is_some_and(|item| view.end.vector.covers(item))));
        let has_item = has_item.await.map_err(|error| error.to_string())?;

        let mut answer = Answer {
            name: self.parts.config.node.clone(),
            has_item,
            is_search_cut: found.as_ref().is_some_and(|found| found.is_cut),
            ..Answer::default()
        };
        if let Some(item) = found.and_then(|found| found.messages.into_iter().next()) {
            answer.is_recalled = is_recalled(&item);
            answer.found = Some(item.erased());
        }
        if let Some(user) = &user {
            answer.devices = self.parts.edge.upgrade().map(|edge| edge.devices(user)).unwrap_or_default();
            (answer.refusals, answer.notifications) =
                (self.parts.refusals.of(user), self.parts.push.recent(user));
        }
        Ok(answer)
    }

    async fn ask(&self, question: &Question, timeout: Duration) -> Answers {
        let (calls, hub) = (&self.parts.peers, &self.parts.hub);
        let known = hub.status().await.map(|status| status.backlog).unwrap_or_default();
        let mut answers: Answers =
            known.into_iter().map(|(node, _)| (node, Err("it is not linked".into()))).collect();
        let linked = calls.linked();
        let others = join_all(linked.iter().map(|node| calls.call(*node, SERVICE, question, timeout))).await;
        answers.extend(
            linked
                .into_iter()
                .zip(others.into_iter().map(|answer| answer.unwrap_or_else(|error| Err(error.to_string())))),
        );
        answers.insert(hub.node(), self.answer(question.clone()).await);
        answers
    }

    /// The app of a message, if it was found, and the lines about it.
    ///
    /// `user`: the id of a member of its group. Default: the receiver of a private message.
    ///
    /// # Errors
    /// If the store cannot be read, or `user` is not an id.
    pub async fn message(
        &self,
        id: MessageId,
        user: Option<&str>,
    ) -> anyhow::Result<(Option<String>, Vec<String>)> {
        let app_of = |item: &Item| item.message().map(|message| message.from.app().to_owned());
        let found = find(&self.parts.hub, id).await?;
        if found.messages.is_empty() {
            let answers = self.ask(&Question { search: Some(id), ..Question::default() }, TIMEOUT).await;
            let found = answers
                .values()
                .flatten()
                .find_map(|answer| Some((answer.found.clone()?, answer.is_recalled)));
            let Some((item, is_recalled)) = found else { return Ok((None, self.not_found(id, &answers))) };
            return Ok((app_of(&item), self.describe_message(item, is_recalled, user).await?));
        }
        let mut lines = Vec::new();
        if found.messages.len() > 1 {
            let or_more = if found.is_cut { " or more" } else { "" };
            lines.push(format!(
                "The sender has used this id in {}{or_more} conversations.",
                found.messages.len()
            ));
        }
        for item in &found.messages {
            lines.extend(self.describe_message(item.clone(), is_recalled(item), user).await?);
        }
        Ok((app_of(&found.messages[0]), lines))
    }

    async fn describe_message(
        &self,
        item: Arc<Item>,
        is_recalled: bool,
        user: Option<&str>,
    ) -> anyhow::Result<Vec<String>> {
        let (id, Some(message)) = (item.concerned().message, item.message()) else { return Ok(Vec::new()) };
        let user = user
            .or(message.kind.is_between_two().then_some(&*message.to))
            .map(|id| message.from.sibling(id))
            .transpose()?;
        let answers =
            self.ask(&Question { search: None, item: Some(item.id), user: user.clone() }, TIMEOUT).await;
        let kind = match message.kind {
            Kind::Private | Kind::CustomerService => "user",
            Kind::System => "user (system message)",
            Kind::Discussion => "discussion",
            Kind::Group => "group",
            Kind::Chatroom => "chatroom",
        };
        let mut lines = vec![
            format!("Message {id} of the app {}", message.from.app()),
            format!("  {} from {} to the {kind} {}", message.class, message.from.id(), message.to),
            format!("  accepted by {} at {}", self.parts.node_name(item.id.series.node), time(message.at)),
        ];
        if item.is_imported() {
            let node = self.parts.node_name(item.id.series.node);
            lines[2] =
                format!("  sent through another service at {}, and imported by {node}", time(message.at));
        }
        lines.extend(is_recalled.then(|| "  recalled".to_owned()));
        lines.extend(answers.iter().map(|(node, answer)| match answer {
            Ok(answer) => format!(
                "  {} {}",
                answer.name,
                if answer.has_item { "has it" } else { "does not have it yet" }
            ),
            Err(why) => self.no_answer(*node, why),
        }));
        if item.is_imported() {
            lines.push(
                "An imported message is only in the history. It causes no delivery, notification or webhook."
                    .into(),
            );
            return Ok(lines);
        }
        lines.push(format!("  webhook: {}", self.parts.webhooks.outcome(message.from.app(), &item).await?));
        let Some(user) = user else {
            lines.push("Add --user ID to see whether a member has got it.".into());
            return Ok(lines);
        };
        let (key, copy) = (user.clone(), item.clone());
        lines.push(format!(
            "  {} {}",
            user.id(),
            self.parts.hub.read(move |view| reads::for_user(view, &copy, &key)).await?.sentence()
        ));
        lines.extend(self.describe(&user, &answers, Some(id)).await?);
        Ok(lines)
    }

    /// The lines about a user.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub async fn user(&self, user: &UserKey) -> anyhow::Result<Vec<String>> {
        let answers = self.ask(&Question { user: Some(user.clone()), ..Question::default() }, TIMEOUT).await;
        let mut lines = self.describe(user, &answers, None).await?;
        lines.extend(
            answers.iter().filter_map(|(node, answer)| Some(self.no_answer(*node, answer.as_ref().err()?))),
        );
        Ok(lines)
    }

    async fn describe(
        &self,
        user: &UserKey,
        answers: &Answers,
        message: Option<MessageId>,
    ) -> anyhow::Result<Vec<String>> {
        let (hub, key, id) = (&self.parts.hub, user.clone(), UserId::of(user));
        let now = hub.now();
        let mut lines = hub.read(move |view| reads::account(view, &key, now)).await?;
        lines.extend(hub.erasing().erased_at(id).map(|at| format!("erased at {}", time(at))));
        lines.extend(
            hub.owners(vec![id])
                .await
                .unwrap_or_default()
                .into_iter()
                .map(|owner| format!("owner: {}", self.parts.node_name(owner))),
        );

        let scope = if answers.values().all(Result::is_ok) { "" } else { " on the nodes that answer" };
        let mut section = |title: &str, none: &str, each: &dyn Fn(&Answer) -> Vec<String>| {
            let of_node = |answer: &Answer| {
                each(answer)
                    .into_iter()
                    .map(|line| format!("{title} on {}: {line}", answer.name))
                    .collect::<Vec<_>>()
            };
            let found: Vec<_> = answers.values().flatten().flat_map(of_node).collect();
            lines.extend(if found.is_empty() { vec![format!("{none}{scope}")] } else { found });
        };
        section("device", "no device is connected", &|answer| answer.devices.clone());
        section("push", "push: nothing recent", &|answer| {
            let wanted = answer.notifications.iter().filter(|of| message.is_none_or(|id| of.message == id));
            wanted.map(|of| format!("{}: {of}", time(of.at))).collect()
        });
        section("refused", "no recent refusals", &|answer| {
            answer
                .refusals
                .iter()
                .map(|of| format!("{}, {}×: {}", time(of.at), of.count, of.reason))
                .collect()
        });
        let services: Vec<_> =
            self.parts.push.services_of(user).await?.into_iter().map(hongyan_push::Service::word).collect();
        lines.push(format!(
            "push registrations: {}",
            if services.is_empty() { "none".into() } else { services.join(", ") }
        ));
        let title = format!("User {} of the app {}", user.id(), user.app());
        Ok(std::iter::once(title).chain(lines.into_iter().map(|line| format!("  {line}"))).collect())
    }

    fn no_answer(&self, node: NodeId, why: &str) -> String {
        format!("  {} does not answer: {why}", self.parts.node_name(node))
    }

    fn not_found(&self, id: MessageId, answers: &Answers) -> Vec<String> {
        let mut lines = vec![format!("Message {id}, whose id has the time {}", time(id.time()))];
        lines.extend(answers.iter().map(|(node, answer)| match answer {
            Ok(answer) if answer.is_search_cut => {
                format!(
                    "  {} does not have it among the {} items after that time",
                    answer.name,
                    reads::SEARCHED
                )
            }
            Ok(answer) => format!("  {} does not have it", answer.name),
            Err(why) => self.no_answer(*node, why),
        }));

        let subject = if answers.values().any(Result::is_err) {
            "A node that does not answer may have it. Otherwise, it"
        } else if answers.values().flatten().all(|answer| answer.is_search_cut) {
            "It may have arrived later: hongyan why --from SENDER finds it then. Otherwise, it"
        } else {
            "It"
        };
        lines.push(format!(
            "{subject} was refused, has expired or was erased, or it is not stored under this id. For refusals: hongyan why --user SENDER"
        ));
        lines.push(NOT_STORED.into());
        lines
    }
}
