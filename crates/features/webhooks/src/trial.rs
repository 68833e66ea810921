//! Test requests, with which operators try a webhook. Nothing is stored or repeated.

use super::{Webhooks, events, request::Failure};
use hongyan_config::webhooks::Hook;
use hongyan_core::{
    model::{Conversation, Kind, Message, Timestamp, UserKey},
    replica::Outgoing,
};
use std::net::Ipv4Addr;

/// The sender and the receiver of the message in a test.
const USER: &str = "hongyan-test";

impl Webhooks {
    /// Sends a signed request to a webhook. That of `presence` and `rooms` has an empty list of events.
    pub async fn test(&self, app: &str, hook: Hook) -> Result<(), String> {
        self.send_test(app, hook).await.map_err(|failure| failure.text)
    }

    async fn send_test(&self, key: &str, hook: Hook) -> Result<(), Failure> {
        let apps = self.apps.now();
        let app = apps.get(key).ok_or_else(|| Failure::new("the app does not exist"))?;

        let from = UserKey::new(key, USER).map_err(Failure::new)?;
        let now = self.hub.now();
        let conversation = Conversation { kind: Kind::Private, target: USER.into() };
        let text = self.text_message(Some(&conversation), "RC:TxtMsg", "This is a test.");

        match hook {
            Hook::Presence
            | Hook::Rooms
            | Hook::Contacts
            | Hook::Reports
            | Hook::Unread
            | Hook::Changes
            | Hook::Cards => self.post(key, hook, &events::of_json(text.cid, "[]")).await,
            Hook::BeforeSend => {
                let payload = events::check(&from, Ipv4Addr::LOCALHOST.into(), &text, now, &app.webhooks);
                self.ask(app, &payload).await.map(drop)
            }
            Hook::Messages => {
                let message = as_accepted(text, from, now);
                let payload = events::of_message(message.cid, Some(&message), app.webhooks.lists);
                self.post(key, hook, &payload).await
            }
        }
    }
}

/// The test message as a node would store it.
fn as_accepted(text: Outgoing, from: UserKey, at: Timestamp) -> Message {
    Message {
        cid: text.cid,
        kind: text.kind,
        from,
        to: text.to,
        at,
        class: text.class,
        content: text.content,
        flags: text.flags,
        push: None,
        only: text.only,
        marks: text.marks.clone(),
    }
}
