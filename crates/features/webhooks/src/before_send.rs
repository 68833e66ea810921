//! The webhook `before_send`: the back end passes, refuses or replaces the message of a client.

use super::{
    Webhooks,
    endpoint::Endpoint,
    events,
    request::{self, Failure, Payload},
};
use hongyan_config::webhooks::{Hook, OnFailure};
use hongyan_core::{
    model::{Content, Conversation, Flags, Kind, Marks, UserKey},
    replica::Outgoing,
};
use hongyan_http::Error;
use hongyan_hub::apps::App;
use hongyan_interfaces::webhooks::Rejected;
use serde_json::{Value, json};
use std::{
    net::IpAddr,
    sync::{Arc, atomic::Ordering},
};
use tokio::time::Instant;

/// Maximum number of checks at a time, per app and node.
const MAX_CHECKS: usize = 1_024;
/// Longest reason for a refusal, in characters, and longest text of a notification, in bytes.
const MAX_REASON: usize = 1_024;
const MAX_PUSH: usize = 4_096;
/// Typing indicators are not checked.
const TYPING: &str = "RC:TypSts";

/// Counts a check until it ends or is cancelled.
struct Running<'a>(&'a Endpoint);

impl Drop for Running<'_> {
    fn drop(&mut self) {
        self.0.waiting.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Webhooks {
    /// Asks the app's back end about a message of a client, and applies its changes. Returns at once if the app does not have the webhook.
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
        if message.flags.has(Flags::STATUS) && &*message.class == TYPING {
            return Ok(());
        }
        let endpoint = self.endpoint(&app.key, Hook::BeforeSend);
        let (others, _running) = (endpoint.waiting.fetch_add(1, Ordering::Relaxed), Running(&endpoint));
        if others >= MAX_CHECKS {
            return Err(Rejected::Busy);
        }
        let payload = events::check(from, address, message, self.hub.now(), app.webhooks.before_send_texts);
        let answer = self.ask(app, &payload).await;
        self.count(Hook::BeforeSend, answer.is_ok());
        endpoint.record(answer.as_ref().err());
        match answer {
            Ok((true, answer)) => self.replace(message, &answer).map_err(|why| {
                // The back end does not want the original to be delivered.
                endpoint.record(Some(&Failure::new(&why)));
                Rejected::Refused(format!("the application's server has replaced the message, but {why}"))
            }),
            Ok((false, answer)) => {
                let reason =
                    text(&answer["extra"]).map(|extra| extra.chars().take(MAX_REASON).collect::<String>());
                Err(Rejected::Refused(
                    reason.unwrap_or_else(|| "the application has refused the message".into()),
                ))
            }
            Err(_) => match app.webhooks.before_send_failure {
                OnFailure::Pass => Ok(()),
                OnFailure::Refuse => {
                    Err(Rejected::Refused("the application's server cannot check the message".into()))
                }
            },
        }
    }

    /// Whether the app's `before_send` also gets the texts that are not messages.
    #[must_use]
    pub fn checks_texts(&self, app: &str) -> bool {
        let is_on =
            |app: &App| app.webhooks.before_send_texts && app.webhooks.url(Hook::BeforeSend).is_some();
        self.apps.now().get(app).is_some_and(is_on)
    }

    /// Asks about a text as about a message of this class whose content is `{"content":TEXT}`. Returns the text to use.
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
        let mut message = Outgoing {
            cid: self.hub.new_id(),
            kind: conversation.map_or(Kind::Private, |of| of.kind),
            to: conversation.map(|of| of.target.clone()).unwrap_or_default(),
            class: class.into(),
            content: Content::trusted(json!({ "content": text }).to_string().into()),
            flags: Flags::default(),
            push: None,
            only: Arc::default(),
            marks: Marks::default(),
            check_allowed: true,
            again: false,
            follows: None,
        };
        self.before_send(from, address, &mut message).await?;
        let content = hongyan_core::model::json::parse(message.content.json()).unwrap_or_default();
        let why =
            "the application's server has replaced the text, but not with JSON whose field content is a text";
        content["content"].as_str().map(Arc::from).ok_or_else(|| Rejected::Refused(why.into()))
    }

    /// Whether the message passes, and the whole answer.
    async fn ask(&self, app: &App, payload: &Payload) -> Result<(bool, Value), Failure> {
        let (timeout, started) = (app.webhooks.before_send_timeout, Instant::now());
        // JSON needs up to six bytes for a character.
        let max_body = 6 * (self.max_content + MAX_PUSH + MAX_REASON);
        let request = request::build(app, Hook::BeforeSend, payload, self.hub.now())?;
        let mut response = self.client.send(request, timeout, max_body).await;
        if matches!(response, Err(Error::Transport(_))) {
            // The receiver may have closed an idle connection at the same moment.
            let request = request::build(app, Hook::BeforeSend, payload, self.hub.now())?;
            response = self.client.send(request, timeout.saturating_sub(started.elapsed()), max_body).await;
        }
        let response = response.map_err(Failure::new)?;
        Failure::check(response.status())?;
        let body: &[u8] = response.body();
        let answer = hongyan_core::model::json::parse(body.strip_prefix(b"\xef\xbb\xbf").unwrap_or(body))
            .unwrap_or_default();
        let pass = flag(&answer["pass"])
            .ok_or_else(|| Failure::new("the answer is not JSON with pass 0, 1 or 2"))?;
        Ok((pass, answer))
    }

    fn replace(&self, message: &mut Outgoing, answer: &Value) -> Result<(), String> {
        if let Some(content) = text(&answer["replaceContent"]) {
            message.content =
                Content::from_text(&content, self.max_content).map_err(|error| error.to_string())?;
        }
        if let Some(push) = text(&answer["replacePushContent"]) {
            if push.len() > MAX_PUSH {
                return Err(format!("replacePushContent exceeds {MAX_PUSH} bytes"));
            }
            message.push.get_or_insert_default().text = push;
        }
        if flag(&answer["replaceDisablePush"]) == Some(true) {
            message.push.get_or_insert_default().options.disabled = true;
        }
        Ok(())
    }
}

/// A field of an answer as text. An object stands for its JSON. `None` if it is missing or empty.
fn text(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()).filter(|text| !text.is_empty()),
        Value::Null => None,
        other => Some(other.to_string()),
    }
}

/// Back ends write numbers, strings or booleans. 2 passes, too: RongCloud then skips further checks.
fn flag(value: &Value) -> Option<bool> {
    match text(value)?.as_str() {
        "0" | "false" => Some(false),
        "1" | "2" | "true" => Some(true),
        _ => None,
    }
}
