//! Removes stored webhook events that name erased users.
//!
//! An event that is set aside is stored as a record (see `aside`). Events of `presence`, `rooms`, `contacts`
//! and `changes` contain user ids, and some contain an IP address. The events of messages and reports
//! cannot be sent after an erasure, so their records list the users on whom they depend.
//!
//! An erasure ends the user's sessions, which causes further events. Events after the erasure are removed,
//! too, unless the user id is registered again.

use super::{
    Webhooks,
    aside::{SetAside, event_id},
    events::Source,
};
use hongyan_core::{
    log::Table,
    model::{Kind, Message, MessageId, UserId, UserKey},
    read::{
        self, View,
        records::{self, Record},
    },
    reports::{self, people},
    store::{Erasing, StoreError},
};
use hongyan_hub::{ActionError, Changed, follow};
use serde_json::Value;
use std::{sync::Arc, time::Duration};

/// Records that are read at a time.
const PAGE: usize = 1_000;
/// The wait after a change, so that one search serves all erasures that arrive meanwhile.
const DELAY: Duration = Duration::from_secs(3);

/// The users whose erasure ends the message or the report of an event. Other events name their users.
pub(super) fn users_of(
    view: View<'_>,
    app: &str,
    id: MessageId,
    source: &Source,
) -> Result<Vec<Arc<str>>, StoreError> {
    let sender = |message: &Message| vec![Arc::from(message.from.id())];
    let both = |message: &Message| vec![Arc::from(message.from.id()), message.to.clone()];

    Ok(match source {
        Source::Message(item) => match item.message() {
            Some(message) if message.kind == Kind::System => both(message),
            message => message.map_or_default(sender),
        },
        Source::Unread(conversation) => {
            let item = read::message(view, *conversation, id, |_| true)?;
            match item.as_ref().and_then(|item| item.message()) {
                Some(message) if message.kind.is_between_two() => both(message),
                message => message.map_or_default(sender),
            }
        }
        Source::Report(name) if name.starts_with(people::PREFIX) => {
            people::find(view, app, name)?.map_or_default(|filed| vec![filed.report.by, filed.copy.user])
        }
        Source::Report(name) => reports::find(view, app, name)?
            .map_or_default(|(report, evidence)| vec![report.by, evidence.from]),
        Source::Json(_) | Source::Change(_) => Vec::new(),
    })
}

/// An event that is set aside, and names an id that was erased.
struct EventOfErasedUser {
    /// The owner and the name of the event's record. The name is a message id, which contains a time.
    app: UserKey,
    name: Arc<str>,
    user: UserKey,
    /// Whether the event is later than the erasure.
    is_after_erasure: bool,
}

impl EventOfErasedUser {
    /// `None` if the event names no erased user. Of several, the one who was erased last counts.
    fn of(erasures: &Erasing, app: UserKey, name: Arc<str>, event: &SetAside) -> Option<Self> {
        // The body is a list with one entry. `presence` spells its user `userid`.
        let body: Value =
            event.body.as_ref().and_then(|body| serde_json::from_str(body).ok()).unwrap_or_default();
        let listed = body[0]["userIds"].as_array().into_iter().flatten();
        let in_body = listed.chain([&body[0]["userid"], &body[0]["operatorId"]]).filter_map(Value::as_str);
        let in_change = event.change.iter().flat_map(|change| change.users());
        let named = in_body.chain(in_change).chain(event.users.iter().map(|id| &**id));

        let with_erasure = |user: UserKey| Some((erasures.erased_at(UserId::of(&user))?, user));
        let (erased_at, user) = named.filter_map(|id| with_erasure(app.sibling(id).ok()?)).max()?;
        let is_after_erasure = event_id(&name).ok()?.time() > erased_at;
        Some(Self { app, name, user, is_after_erasure })
    }
}

impl Webhooks {
    /// Removes the set-aside events that name erased users, except later ones about an id that is registered
    /// again.
    ///
    /// # Errors
    /// If the store fails. The call can be repeated.
    pub async fn remove_erased(&self) -> Result<(), ActionError> {
        let erasures = self.hub.erasing();
        let mut events = Vec::new();
        let select = |Record { owner, name, value, .. }| {
            events.extend(EventOfErasedUser::of(&erasures, owner, name, &value));
        };
        self.hub.each_record(Table::EVENTS_SET_ASIDE, PAGE, select).await?;
        self.remove(events).await
    }

    /// Like [`Self::remove_erased`], but only for the events with these apps and names.
    pub(super) async fn remove_erased_among(
        &self,
        names: Vec<(UserKey, Arc<str>)>,
    ) -> Result<(), ActionError> {
        let erasures = self.hub.erasing();
        let events = self.hub.read(move |view| {
            let mut events = Vec::new();
            for (app, name) in names {
                let event = records::get::<SetAside>(view, Table::EVENTS_SET_ASIDE, &app, &name)?;
                events.extend(event.and_then(|event| EventOfErasedUser::of(&erasures, app, name, &event)));
            }
            Ok(events)
        });
        self.remove(events.await?).await
    }

    /// Removes these events, except those about a new user with the same id.
    async fn remove(&self, events: Vec<EventOfErasedUser>) -> Result<(), ActionError> {
        let removals = self.hub.read(move |view| {
            let mut removals = Vec::new();
            for EventOfErasedUser { app, name, user, is_after_erasure } in events {
                if !is_after_erasure || read::profile(view, &user)?.registered.is_none() {
                    removals.push((app, name, None::<()>));
                }
            }
            Ok(removals)
        });
        for removals in removals.await?.chunks(PAGE) {
            self.hub.set_records(Table::EVENTS_SET_ASIDE, removals.to_vec()).await?;
        }
        Ok(())
    }

    /// Removes such events after the start, after each erasure, and when one is set aside. Never returns.
    pub(super) async fn follow_erasures(&self) {
        let mut watch = self.hub.watch(&[Table::ERASURES, Table::EVENTS_SET_ASIDE], DELAY);
        loop {
            let changed = watch.next().await;
            follow::ready(&self.hub).await;
            let removed = match changed {
                Changed::Records(records) if records.iter().all(|(table, ..)| *table != Table::ERASURES) => {
                    self.remove_erased_among(records.into_iter().map(|(_, app, name)| (app, name)).collect())
                        .await
                }
                Changed::Records(_) | Changed::All => self.remove_erased().await,
            };
            watch.done("remove the webhook events about erased users", removed);
        }
    }
}
