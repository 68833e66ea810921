//! Events that are *set aside*, because a receiver keeps refusing them. They are stored as replicated
//! records, so every node can list them and send them again.
//!
//! The record of a message only refers to it. A recall or retention therefore removes the content.
//!
//! The name of a record is the id of its event. If a client has used that id in several conversations, the
//! names of the further records also contain their conversation. For the webhook `unread`, every name has the
//! conversation and a suffix, because the webhook `messages` can set the same message aside.

use super::{
    Webhooks,
    changes::Change,
    endpoint::Endpoint,
    erasure,
    events::{self, Event, Source},
    reader_name,
    request::Payload,
    unread,
};
use hongyan_config::webhooks::{Hook, Lists};
use hongyan_core::{
    log::{Item, Table},
    model::{ConversationId, MessageId, UserKey},
    read::{
        self, View,
        records::{self, Record},
    },
    reminders::Asker,
    store::StoreError,
    time::SECOND,
};
use hongyan_hub::{
    ActionError,
    follow::{self, Progress},
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, fmt, str::FromStr, sync::Arc, time::Duration};
use tokio::time::{Instant, sleep};

/// Events are counted up to this number.
const MAX_COUNTED: usize = 10_000;
/// The pauses after which the event of a message, change or report is tried again without an operator. Events
/// of the other webhooks would be outdated.
const RETRIES: [Duration; 3] =
    [Duration::from_secs(60), Duration::from_secs(600), Duration::from_secs(3_600)];
/// Maximum number of events per webhook that wait for such an attempt.
const MAX_RETRIES: usize = 10_000;
/// The pause after a failed write of a record.
const WRITE_RETRY_PAUSE: Duration = Duration::from_secs(5);
/// The pause between two checks for attempts that are due.
const DUE_CHECK_INTERVAL: Duration = Duration::from_secs(5);

/// The value of a record.
#[derive(Serialize, Deserialize)]
pub(super) struct SetAside {
    webhook: Hook,
    reason: String,
    /// The conversation of a message.
    #[serde(default)]
    conversation: Option<ConversationId>,
    /// The name of a report.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    report: Option<Arc<str>>,
    /// What an event of `changes` or `cards` is about, unless it is a report.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub change: Option<Arc<Change>>,
    /// The body of any other event.
    #[serde(default)]
    pub body: Option<Arc<str>>,
    /// The users whose erasure makes the event of a message or a report obsolete.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub users: Vec<Arc<str>>,
}

/// An event that is set aside, for operators.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listed {
    /// The key of the app.
    pub app: String,
    /// The id of the event. For a message, that of the message, with a suffix if another event has the same
    /// id.
    pub id: String,
    /// Its webhook.
    pub webhook: Hook,
    /// Seconds since it was set aside.
    pub age: u64,
    /// The last failure.
    pub reason: String,
}

/// What has become of the event of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The app did not have the webhook `messages` when the message was sent.
    Off,
    /// It has not been delivered, or only within the last seconds.
    Waiting,
    /// It was delivered. This includes events that an operator has discarded, or that `server_messages`
    /// omits.
    Delivered,
    /// The receiver has refused it for this reason.
    SetAside(String),
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Off => f.write_str("no webhook"),
            Self::Waiting => f.write_str("waiting"),
            Self::Delivered => f.write_str("delivered"),
            Self::SetAside(reason) => write!(f, "set aside: {reason}"),
        }
    }
}

impl Webhooks {
    /// What has become of the event of a message, on any node.
    pub async fn outcome(&self, app: &str, message: &Item) -> Result<Outcome, StoreError> {
        let owner = UserKey::of_app(app);
        let reader = reader_name(app, Hook::Messages).unwrap_or_default();
        let item = message.id;
        let about = *message.concerned();

        let read = move |view: View<'_>| {
            if let (_, Some(record)) = find(view, &owner, about.message, about.conversation)? {
                return Ok(Outcome::SetAside(record.reason));
            }
            Ok(match follow::progress(view, &reader, item)? {
                Progress::NotRead => Outcome::Off,
                Progress::Waiting => Outcome::Waiting,
                Progress::Handled => Outcome::Delivered,
            })
        };
        self.hub.read(read).await
    }

    /// Stores the record of an event, however long this takes.
    pub(super) async fn set_aside(&self, endpoint: &Endpoint, event: &Event, reason: String) {
        let app = &*endpoint.app;
        let webhook = endpoint.hook;
        let id = event.id.to_string();
        tracing::warn!(
            app,
            webhook = webhook.name(),
            id,
            reason,
            "an event was set aside. See: hongyan webhooks"
        );

        let mut record = SetAside {
            webhook,
            reason,
            conversation: None,
            report: None,
            change: None,
            body: None,
            users: Vec::new(),
        };
        match &event.source {
            Source::Message(item) => record.conversation = Some(item.concerned().conversation),
            Source::Unread(conversation) => record.conversation = Some(*conversation),
            Source::Report(name) => record.report = Some(name.clone()),
            Source::Change(change) => record.change = Some(change.clone()),
            Source::Json(body) => record.body = Some(body.clone()),
        }

        let name = loop {
            match self.store_event(endpoint, event, &mut record).await {
                Ok(name) => break name,
                Err(_) => sleep(WRITE_RETRY_PAUSE).await,
            }
        };
        if matches!(webhook, Hook::Messages | Hook::Reports | Hook::Unread | Hook::Changes | Hook::Cards) {
            endpoint.retry_later(name, 0);
        }
    }

    /// Writes the record of an event, and returns its name.
    async fn store_event(
        &self,
        endpoint: &Endpoint,
        event: &Event,
        record: &mut SetAside,
    ) -> Result<String, ActionError> {
        let id = event.id;
        let app = endpoint.app.clone();
        let source = event.source.clone();
        record.users = self.hub.read(move |view| erasure::users_of(view, &app, id, &source)).await?;

        let _naming = endpoint.naming.lock().await;
        let owner = UserKey::of_app(&endpoint.app);
        let name = match record.conversation {
            Some(conversation) if record.webhook == Hook::Unread => {
                format!("{id}{}_unread", events::conversation_suffix(conversation))
            }
            Some(conversation) => {
                let owner = owner.clone();
                let (name, _) = self.hub.read(move |view| find(view, &owner, id, conversation)).await?;
                name
            }
            None => id.to_string(),
        };
        self.hub.set_record(Table::EVENTS_SET_ASIDE, &owner, &name, Some(&*record)).await?;
        Ok(name)
    }

    /// Tries the events that this process has set aside a few more times. Never returns.
    pub(super) async fn retry_set_aside(&self, endpoint: &Endpoint) {
        loop {
            hongyan_hub::follow::ready(&self.hub).await;
            let Some((name, round)) = endpoint.due_retry() else {
                sleep(DUE_CHECK_INTERVAL).await;
                continue;
            };
            if self.send_again(&endpoint.app, &name).await.is_err() {
                endpoint.retry_later(name, round + 1);
            }
        }
    }

    /// Sends an event that is set aside, and removes it if the receiver accepts it. Returns whether there is
    /// such an event.
    ///
    /// # Errors
    /// Why it is still set aside.
    pub async fn send_again(&self, app: &str, name: &str) -> Result<bool, String> {
        let owner = UserKey::of_app(app);
        // The background task removes the events about erased users only after a delay.
        self.remove_erased_among(vec![(owner.clone(), name.into())])
            .await
            .map_err(|error| error.to_string())?;

        let lists = self.lists(app);
        let asker = self.asker(app);
        let record_name = name.to_owned();
        let loaded = self.hub.read(move |view| load(view, &owner, &record_name, lists, &asker)).await;
        let Some((hook, payload)) = loaded.map_err(|error| error.to_string())? else { return Ok(false) };

        match payload {
            Some(payload) => self.post(app, hook, &payload).await.map_err(|failure| failure.text)?,
            // The message has been read meanwhile, or the change is obsolete, for example after an erasure.
            None if matches!(hook, Hook::Unread | Hook::Changes | Hook::Cards) => {}
            None => return Err("the message was deleted".into()),
        }
        self.discard(app, name).await?;
        Ok(true)
    }

    /// Removes an event that is set aside. Returns whether there was one.
    pub async fn discard(&self, app: &str, name: &str) -> Result<bool, String> {
        let owner = UserKey::of_app(app);
        let record = self.hub.record::<SetAside>(Table::EVENTS_SET_ASIDE, &owner, name).await;
        if record.map_err(|error| error.to_string())?.is_none() {
            return Ok(false);
        }
        let removed = self.hub.set_record::<SetAside>(Table::EVENTS_SET_ASIDE, &owner, name, None).await;
        removed.map(|()| true).map_err(|error| error.to_string())
    }

    /// Up to `limit` events that are set aside, by app and time. `after`: the app and the id of the last one
    /// of the previous page.
    pub async fn list(
        &self,
        after: Option<(String, String)>,
        limit: usize,
    ) -> Result<Vec<Listed>, StoreError> {
        let now = self.hub.now();
        let page = self.hub.read(move |view| {
            let after = after.map(|(app, id)| (UserKey::of_app(&app), id));
            let after = after.as_ref().map(|(owner, id)| (owner, id.as_str()));
            records::page::<SetAside>(view, Table::EVENTS_SET_ASIDE, None, after, limit)
        });
        let listed = |Record { owner, name, at, value }: Record<SetAside>| Listed {
            app: owner.app().to_owned(),
            id: name.to_string(),
            webhook: value.webhook,
            age: now.since(at).as_secs(),
            reason: value.reason,
        };
        Ok(page.await?.into_iter().map(listed).collect())
    }

    /// Counts the events that are set aside after each change. Never returns.
    pub(super) async fn count_set_aside(&self) {
        let mut watch = self.hub.watch(&[Table::EVENTS_SET_ASIDE], Duration::ZERO);
        loop {
            watch.next().await;
            watch.done("count the webhook events that are set aside", self.update_counts().await);
            sleep(SECOND).await;
        }
    }

    async fn update_counts(&self) -> Result<(), StoreError> {
        let mut counts = BTreeMap::new();
        for listed in self.list(None, MAX_COUNTED).await? {
            *counts.entry((Arc::<str>::from(listed.app), listed.webhook)).or_insert(0) += 1;
        }
        *self.set_aside.lock() = counts;
        Ok(())
    }
}

impl Endpoint {
    fn retry_later(&self, name: String, round: usize) {
        let mut retries = self.retries.lock();
        if retries.len() < MAX_RETRIES
            && let Some(pause) = RETRIES.get(round)
        {
            retries.insert((Instant::now() + *pause, name), round);
        }
    }

    fn due_retry(&self) -> Option<(String, usize)> {
        let mut retries = self.retries.lock();
        let due = retries.first_entry().filter(|entry| entry.key().0 <= Instant::now())?;
        let ((_, name), round) = due.remove_entry();
        Some((name, round))
    }
}

/// The id of the event whose record has this name.
pub(super) fn event_id(name: &str) -> Result<MessageId, <MessageId as FromStr>::Err> {
    name.split_once('_').map_or(name, |(id, _)| id).parse()
}

/// The name for the record of a message's event, and the record if it exists. The short name is the id alone.
/// The long one, with the conversation, is used if another conversation has taken the short one.
fn find(
    view: View<'_>,
    owner: &UserKey,
    id: MessageId,
    conversation: ConversationId,
) -> Result<(String, Option<SetAside>), StoreError> {
    let get = |name: &str| records::get::<SetAside>(view, Table::EVENTS_SET_ASIDE, owner, name);
    let long = format!("{id}{}", events::conversation_suffix(conversation));
    if let Some(record) = get(&long)? {
        return Ok((long, Some(record)));
    }
    let short = id.to_string();
    Ok(match get(&short)? {
        Some(other) if other.conversation != Some(conversation) => (long, None),
        record => (short, record),
    })
}

/// The webhook of an event that is set aside, and its payload unless the message was deleted.
fn load(
    view: View<'_>,
    owner: &UserKey,
    name: &str,
    lists: Lists,
    asker: &Asker,
) -> Result<Option<(Hook, Option<Payload>)>, StoreError> {
    let record = records::get::<SetAside>(view, Table::EVENTS_SET_ASIDE, owner, name)?;
    let (Some(record), Ok(id)) = (record, event_id(name)) else { return Ok(None) };
    if let Some(change) = record.change {
        return Ok(Some((record.webhook, change.payload(view, owner.app(), id)?)));
    }

    let payload = match (record.conversation, record.report) {
        (Some(conversation), _) if record.webhook == Hook::Unread => {
            unread::payload(view, asker, conversation, id)?
        }
        (Some(conversation), _) => {
            let item = read::message(view, conversation, id, |_| true)?;
            let shown = item.map(|item| read::quotes::without_recalled_quote(view, item)).transpose()?;
            shown.map(|item| events::stored(&item, lists))
        }
        (None, Some(report)) => events::of_report(view, owner.app(), id, &report)?,
        (None, None) => record.body.map(|body| events::of_json(id, &body)),
    };
    Ok(Some((record.webhook, payload)))
}
