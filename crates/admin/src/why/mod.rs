//! Explains what has happened to a message or a user. Asks all linked nodes, and never shows content.
//!
//! Each node gets a [`Question`], and returns an [`Answer`] from its own store and memory. This module turns
//! the answers into the text of `hongyan why`. `report` turns them into JSON for the console.

mod reads;
mod report;

pub(crate) use reads::find;
pub(crate) use report::{Presence, Reception, Timeline};

use crate::{Parts, history::History};
use futures_util::future::join_all;
use hongyan_core::{
    log::{Item, ItemId},
    model::{Flags, Kind, Message, MessageId, NodeId, Timestamp, UserId, UserKey},
    store::Result as StoreResult,
};
use hongyan_hub::peer_calls::Service;
use hongyan_hub::refusals::Refusal;
use hongyan_push::Recent;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, sync::Arc, time::Duration};

const SERVICE: Service = Service::Why;
const TIMEOUT: Duration = Duration::from_secs(30);
/// The end of the year 9999, which is the latest time that can be formatted.
const LAST_MILLIS: u64 = 253_402_300_799_999;
const ONLY_IN_HISTORY: &str =
    "An imported message is only in the history. It causes no delivery, notification or webhook.";
const NOT_STORED: &str =
    "Status messages and open streams are not stored. A broadcast has another id for each receiver.";

/// What a node is asked.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Question {
    /// Search the log for this message.
    search: Option<MessageId>,
    /// Say whether the node has stored this item. A message is one item of the log.
    item: Option<ItemId>,
    /// Tell the devices, refusals and notifications of this user.
    user: Option<UserKey>,
}

/// What a node answers.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Answer {
    /// The name of the node.
    name: String,
    /// The message that it has searched for, without its content.
    found: Option<Arc<Item>>,
    is_recalled: bool,
    /// Whether the search has stopped before the end of the log.
    is_search_cut: bool,
    /// Whether the node has [`Question::item`].
    has_item: bool,
    devices: Vec<String>,
    refusals: Vec<Refusal>,
    notifications: Vec<Recent>,
}

/// The text of `hongyan why` about a message.
pub(crate) struct Explanation {
    /// The key of its app, if the message was found.
    pub app: Option<String>,
    pub lines: Vec<String>,
}

/// See the module documentation.
pub struct Why {
    parts: Arc<Parts>,
    history: Arc<History>,
}

/// A time in UTC, with milliseconds.
fn time(at: Timestamp) -> String {
    let millis = at.millis().min(LAST_MILLIS);
    let date = httpdate::fmt_http_date(std::time::UNIX_EPOCH + Duration::from_millis(millis));
    format!("{}.{:03} UTC", date.trim_end_matches(" GMT"), millis % 1_000)
}

/// The answers of the nodes, and why others have not answered.
type Answers = BTreeMap<NodeId, Result<Answer, String>>;

fn is_recalled(item: &Item) -> bool {
    item.message().is_some_and(|message| message.flags.has(Flags::RECALLED))
}

fn app_of(item: &Item) -> Option<String> {
    item.message().map(|message| message.from.app().to_owned())
}

/// The id of the user whose view of a message is explained: the one who is named, or else the receiver of a
/// private message.
pub(crate) fn receiver_of<'a>(message: &'a Message, named: Option<&'a str>) -> Option<&'a str> {
    match named {
        None if message.kind.is_between_two() => Some(&message.to),
        _ => named,
    }
}

/// A section of the text: the lines that `lines_of` finds in each node's answer, each as "`title` on NODE:
/// line". If there are none, the section is one line with the text `none`.
fn section(
    answers: &Answers,
    title: &str,
    none: &str,
    lines_of: impl Fn(&Answer) -> Vec<String>,
) -> Vec<String> {
    let mut lines = Vec::new();
    for answer in answers.values().flatten() {
        lines.extend(lines_of(answer).iter().map(|line| format!("{title} on {}: {line}", answer.name)));
    }
    if lines.is_empty() {
        let scope = if answers.values().all(Result::is_ok) { "" } else { " on the nodes that answer" };
        lines.push(format!("{none}{scope}"));
    }
    lines
}

impl Answer {
    /// With a `message`, only the notifications of that one.
    fn notification_lines(&self, message: Option<MessageId>) -> Vec<String> {
        let wanted = self.notifications.iter().filter(|recent| message.is_none_or(|id| recent.message == id));
        wanted.map(|recent| format!("{}: {recent}", time(recent.at))).collect()
    }

    fn refusal_lines(&self) -> Vec<String> {
        let line =
            |refusal: &Refusal| format!("{}, {}×: {}", time(refusal.at), refusal.count, refusal.reason);
        self.refusals.iter().map(line).collect()
    }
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
            answer.found = Some(item.blanked());
        }
        if let Some(user) = &user {
            answer.devices = self.parts.edge.upgrade().map_or_default(|edge| edge.devices(user));
            answer.refusals = self.parts.refusals.of(user);
            answer.notifications = self.parts.push.recent(user);
        }
        Ok(answer)
    }

    /// Asks all nodes, including this one.
    async fn ask(&self, question: &Question, timeout: Duration) -> Answers {
        let Parts { peers, hub, .. } = &*self.parts;

        // Every known node starts as not linked. The replies of the linked ones replace that.
        let known = hub.status().await.map_or_default(|status| status.backlog);
        let mut answers: Answers =
            known.into_iter().map(|(node, _)| (node, Err("it is not linked".into()))).collect();

        let linked = peers.linked();
        let replies = join_all(linked.iter().map(|node| peers.call(*node, SERVICE, question, timeout))).await;
        for (node, reply) in linked.into_iter().zip(replies) {
            answers.insert(node, reply.unwrap_or_else(|error| Err(error.to_string())));
        }

        answers.insert(hub.node(), self.answer(question.clone()).await);
        answers
    }

    /// Explains what has happened to a message.
    ///
    /// `user`: the id of a member of its group. Default: the receiver of a private message.
    pub async fn message(&self, id: MessageId, user: Option<&str>) -> anyhow::Result<Explanation> {
        let found = find(&self.parts.hub, id).await?;
        let Some(first) = found.messages.first() else { return self.message_of_peers(id, user).await };

        let mut lines = Vec::new();
        let count = found.messages.len();
        if count > 1 {
            let or_more = if found.is_cut { " or more" } else { "" };
            lines.push(format!("The sender has used this id in {count}{or_more} conversations."));
        }
        for item in &found.messages {
            lines.extend(self.describe_message(item.clone(), is_recalled(item), user).await?);
        }
        Ok(Explanation { app: app_of(first), lines })
    }

    /// Explains a message that this node does not have.
    async fn message_of_peers(&self, id: MessageId, user: Option<&str>) -> anyhow::Result<Explanation> {
        let answers = self.ask(&Question { search: Some(id), ..Question::default() }, TIMEOUT).await;
        for answer in answers.values().flatten() {
            if let Some(item) = &answer.found {
                let lines = self.describe_message(item.clone(), answer.is_recalled, user).await?;
                return Ok(Explanation { app: app_of(item), lines });
            }
        }
        Ok(Explanation { app: None, lines: self.not_found(id, &answers) })
    }

    /// The lines about one message: who has sent it, which nodes have it, what became of its webhook event,
    /// and whether one user has got it.
    async fn describe_message(
        &self,
        item: Arc<Item>,
        is_recalled: bool,
        user: Option<&str>,
    ) -> anyhow::Result<Vec<String>> {
        let Some(message) = item.message() else { return Ok(Vec::new()) };
        let user = receiver_of(message, user).map(|id| message.from.sibling(id)).transpose()?;
        let question = Question { search: None, item: Some(item.id), user: user.clone() };
        let answers = self.ask(&question, TIMEOUT).await;

        let mut lines = self.heading(&item, message);
        if is_recalled {
            lines.push("  recalled".into());
        }
        lines.extend(answers.iter().map(|(node, answer)| match answer {
            Ok(answer) if answer.has_item => format!("  {} has it", answer.name),
            Ok(answer) => format!("  {} does not have it yet", answer.name),
            Err(why) => self.no_answer(*node, why),
        }));
        if item.is_imported() {
            lines.push(ONLY_IN_HISTORY.into());
            return Ok(lines);
        }

        lines.push(format!("  webhook: {}", self.parts.webhooks.outcome(message.from.app(), &item).await?));
        let Some(user) = user else {
            lines.push("Add --user ID to see whether a member has got it.".into());
            return Ok(lines);
        };

        let delivery = self.delivery(item.clone(), user.clone()).await?;
        lines.push(format!("  {} {}", user.id(), delivery.sentence()));
        lines.extend(self.describe_user(&user, &answers, Some(item.concerned().message)).await?);
        Ok(lines)
    }

    /// Who has sent a message to whom, and when.
    fn heading(&self, item: &Item, message: &Message) -> Vec<String> {
        let kind = match message.kind {
            Kind::Private | Kind::CustomerService => "user",
            Kind::System => "user (system message)",
            Kind::Discussion => "discussion",
            Kind::Group => "group",
            Kind::Chatroom => "chatroom",
        };

        let node = self.parts.node_name(item.id.series.node);
        let at = time(message.at);
        let origin = if item.is_imported() {
            format!("  sent through another service at {at}, and imported by {node}")
        } else {
            format!("  accepted by {node} at {at}")
        };

        vec![
            format!("Message {} of the app {}", item.concerned().message, message.from.app()),
            format!("  {} from {} to the {kind} {}", message.class, message.from.id(), message.to),
            origin,
        ]
    }

    async fn delivery(&self, item: Arc<Item>, user: UserKey) -> StoreResult<reads::Delivery> {
        self.parts.hub.read(move |view| reads::for_user(view, &item, &user)).await
    }

    /// The lines about a user.
    pub async fn user(&self, user: &UserKey) -> anyhow::Result<Vec<String>> {
        let answers = self.ask(&Question { user: Some(user.clone()), ..Question::default() }, TIMEOUT).await;
        let mut lines = self.describe_user(user, &answers, None).await?;
        lines.extend(
            answers.iter().filter_map(|(node, answer)| Some(self.no_answer(*node, answer.as_ref().err()?))),
        );
        Ok(lines)
    }

    /// With a `message`, it lists only the notifications of that one.
    async fn describe_user(
        &self,
        user: &UserKey,
        answers: &Answers,
        message: Option<MessageId>,
    ) -> anyhow::Result<Vec<String>> {
        let mut details = self.describe_account(user).await?;
        details.extend(section(answers, "device", "no device is connected", |answer| answer.devices.clone()));
        details.extend(section(answers, "push", "push: nothing recent", |answer| {
            answer.notification_lines(message)
        }));
        details.extend(section(answers, "refused", "no recent refusals", Answer::refusal_lines));

        let services = self.parts.push_services(user).await?;
        let services = if services.is_empty() { "none".into() } else { services.join(", ") };
        details.push(format!("push registrations: {services}"));

        let mut lines = vec![format!("User {} of the app {}", user.id(), user.app())];
        lines.extend(details.iter().map(|line| format!("  {line}")));
        Ok(lines)
    }

    async fn describe_account(&self, user: &UserKey) -> StoreResult<Vec<String>> {
        let hub = &self.parts.hub;
        let now = hub.now();
        let key = user.clone();
        let mut lines = hub.read(move |view| reads::account(view, &key, now)).await?;

        let id = UserId::of(user);
        if let Some(at) = hub.erasing().erased_at(id) {
            lines.push(format!("erased at {}", time(at)));
        }
        for owner in hub.owners(vec![id]).await.unwrap_or_default() {
            lines.push(format!("owner: {}", self.parts.node_name(owner)));
        }
        Ok(lines)
    }

    fn no_answer(&self, node: NodeId, why: &str) -> String {
        format!("  {} does not answer: {why}", self.parts.node_name(node))
    }

    /// The lines about a message that no node has found, with the possible reasons.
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
            "{subject} was refused, has expired or was erased, or it is not stored under this id. \
             For refusals: hongyan why --user SENDER"
        ));
        lines.push(NOT_STORED.into());
        lines
    }
}
