//! The webhook `before_send`: the back end passes, refuses or replaces the message of a client.

use super::{
    Webhooks,
    answer::Answer,
    endpoint::Endpoint,
    events,
    request::{self, Failure, Payload},
};
use hongyan_config::webhooks::{Hook, OnFailure};
use hongyan_core::{
    model::{Content, Conversation, Flags, Kind, Marks, UserKey},
    replica::Outgoing,
};
use hongyan_http_client::Error;
use hongyan_hub::apps::App;
use hongyan_interfaces::webhooks::Rejected;
use serde_json::json;
use std::{
    net::IpAddr,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};
use tokio::time::Instant;

/// Maximum number of checks at a time, per app and node.
const MAX_CHECKS: usize = 1_024;
/// Maximum number of checks at a time for one user. Further ones wait here, where they delay nobody else and
/// cannot time out.
pub(super) const CHECKS_PER_USER: usize = 8;
/// A failed check is repeated for this time, so that a receiver can restart. Together with the last attempt,
/// it has to end before clients give up, which they do after 30 s.
const REPEAT_FOR: Duration = Duration::from_secs(8);
/// The pause between two attempts.
const REPEAT_AFTER: Duration = Duration::from_secs(1);

/// Counts a check until it ends or is cancelled.
struct Running<'a>(&'a Endpoint);

impl Drop for Running<'_> {
    fn drop(&mut self) {
        self.0.waiting.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Webhooks {
    /// Asks the app's back end about a message of a client, and applies its changes. Returns at once if the
    /// app does not have the webhook.
    ///
    /// # Errors
    /// If the message must not be sent.
    pub async fn before_send(
        &self,
        from: &UserKey,
        address: IpAddr,
        message: &mut Outgoing,
    ) -> Result<(), Rejected> {
        let apps = self.apps.now();
        let Some(app) = apps.get(from.app()).filter(|app| app.webhooks.url(Hook::BeforeSend).is_some())
        else {
            return Ok(());
        };
        if message.is_typing() {
            return Ok(());
        }

        let began = Instant::now();
        let _share = self.checks.acquire(from.clone()).await;
        let endpoint = self.endpoint(&app.key, Hook::BeforeSend);
        let others = endpoint.waiting.fetch_add(1, Ordering::Relaxed);
        let _running = Running(&endpoint);
        if others >= MAX_CHECKS {
            return Err(Rejected::Busy);
        }

        let answer = loop {
            let payload = events::check(from, address, message, self.hub.now(), &app.webhooks);
            let answer = self.ask(app, &payload).await;
            self.count(Hook::BeforeSend, answer.is_ok());
            endpoint.record(answer.as_ref().err());

            // In a longer outage, each message gets one attempt, so that no queue builds up.
            let outage = endpoint.failing().map_or_default(|(time, _)| time);
            match (answer, app.webhooks.before_send_failure) {
                (Ok(answer), _) => break answer,
                (Err(_), OnFailure::Pass) => return Ok(()),
                (Err(_), OnFailure::Refuse) if outage.max(began.elapsed()) >= REPEAT_FOR => {
                    return Err(Rejected::Unchecked);
                }
                (Err(_), OnFailure::Refuse) => tokio::time::sleep(REPEAT_AFTER).await,
            }
        };

        if !answer.passes {
            return Err(answer.rejection());
        }
        answer.apply(message, self.max_content).map_err(|why| {
            // The back end does not want the original to be delivered.
            endpoint.record(Some(&Failure::new(&why)));
            Rejected::Refused(format!("the application's server has replaced the message, but {why}"))
        })
    }

    /// Whether the app's `before_send` also gets the texts that are not messages.
    #[must_use]
    pub fn checks_texts(&self, app: &str) -> bool {
        let is_on =
            |app: &App| app.webhooks.before_send_texts && app.webhooks.url(Hook::BeforeSend).is_some();
        self.apps.now().get(app).is_some_and(is_on)
    }

    /// Asks about a text as about a message of this class whose content is `{"content":TEXT}`. Returns the
    /// text to use.
    ///
    /// # Errors
    /// If the text must not be used.
    pub async fn before_text(
        &self,
        from: &UserKey,
        address: IpAddr,
        conversation: Option<&Conversation>,
        class: &str,
        text: &str,
    ) -> Result<Arc<str>, Rejected> {
        let mut message = self.text_message(conversation, class, text);
        self.before_send(from, address, &mut message).await?;
        let content = hongyan_core::model::json::parse(message.content.json()).unwrap_or_default();
        let why =
            "the application's server has replaced the text, but not with JSON whose field content is a text";
        content["content"].as_str().map(Arc::from).ok_or_else(|| Rejected::Refused(why.into()))
    }

    /// A message whose content is `{"content":TEXT}`.
    pub(super) fn text_message(
        &self,
        conversation: Option<&Conversation>,
        class: &str,
        text: &str,
    ) -> Outgoing {
        Outgoing {
            cid: self.hub.new_id(),
            kind: conversation.map_or(Kind::Private, |conversation| conversation.kind),
            to: conversation.map_or_default(|conversation| conversation.target.clone()),
            class: class.into(),
            content: Content::trusted(json!({ "content": text }).to_string().into()),
            flags: Flags::default(),
            push: None,
            only: Arc::default(),
            marks: Marks::default(),
            check_allowed: true,
            again: false,
            follows: None,
        }
    }

    /// Sends the request of a check, and parses the answer.
    pub(super) async fn ask(&self, app: &App, payload: &Payload) -> Result<Answer, Failure> {
        let timeout = app.webhooks.before_send_timeout;
        let started = Instant::now();
        let client = self.client(app, Hook::BeforeSend);
        let max_body = Answer::max_bytes(self.max_content);

        let request = request::build(app, Hook::BeforeSend, payload, self.hub.now())?;
        let mut response = client.send(request, timeout, max_body).await;
        if matches!(response, Err(Error::Transport(_))) {
            // The receiver may have closed an idle connection at the same moment.
            let request = request::build(app, Hook::BeforeSend, payload, self.hub.now())?;
            response = client.send(request, timeout.saturating_sub(started.elapsed()), max_body).await;
        }

        let response = response.map_err(Failure::new)?;
        Failure::check(response.status())?;
        Answer::parse(response.body())
    }
}
