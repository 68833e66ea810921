//! The key `webhooks` of an app.

use crate::formats;
use hongyan_http::http::Uri;
use serde::{Deserialize, Serialize};
use std::{fmt, time::Duration};

/// Longest URL, in bytes.
const MAX_URL: usize = 2_048;
/// Allowed values of `before_send_timeout`.
const TIMEOUTS: std::ops::RangeInclusive<Duration> = Duration::from_millis(100)..=Duration::from_secs(10);

/// A kind of webhook.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Hook {
    /// A message was stored.
    Messages,
    /// A session has begun or ended.
    Presence,
    /// A chatroom or its members have changed.
    Rooms,
    /// A client wants to send a message.
    BeforeSend,
}

impl Hook {
    /// All kinds.
    pub const ALL: [Self; 4] = [Self::Messages, Self::Presence, Self::Rooms, Self::BeforeSend];

    /// Its name in the configuration and in metrics.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Messages => "messages",
            Self::Presence => "presence",
            Self::Rooms => "rooms",
            Self::BeforeSend => "before_send",
        }
    }
}

/// What happens to a message if `before_send` gives no valid answer in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OnFailure {
    /// It is delivered.
    Pass,
    /// The sender gets an error.
    Refuse,
}

/// The webhooks of an app. An empty URL switches a webhook off. URLs can contain secrets, so [`fmt::Debug`] omits them.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// URL for [`Hook::Messages`].
    pub messages: String,
    /// URL for [`Hook::Presence`].
    pub presence: String,
    /// URL for [`Hook::Rooms`].
    pub rooms: String,
    /// URL for [`Hook::BeforeSend`].
    pub before_send: String,
    /// How long a message waits for the answer of `before_send`, in seconds. 0.1..=10.
    #[serde(with = "formats::seconds")]
    pub before_send_timeout: Duration,
    /// What happens without a valid answer.
    pub before_send_failure: OnFailure,
    /// Whether `before_send` also gets names, reactions and the other texts of clients that are not messages.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub before_send_texts: bool,
    /// Whether `messages` includes those that were sent through the server API.
    pub server_messages: bool,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            messages: String::new(),
            presence: String::new(),
            rooms: String::new(),
            before_send: String::new(),
            before_send_timeout: Duration::from_secs(3),
            before_send_failure: OnFailure::Pass,
            before_send_texts: false,
            server_messages: true,
        }
    }
}

impl fmt::Debug for Settings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(Hook::ALL.into_iter().filter(|hook| self.url(*hook).is_some())).finish()
    }
}

impl Settings {
    /// The URL of a webhook. `None` if it is off.
    #[must_use]
    pub fn url(&self, hook: Hook) -> Option<&str> {
        let url = match hook {
            Hook::Messages => &self.messages,
            Hook::Presence => &self.presence,
            Hook::Rooms => &self.rooms,
            Hook::BeforeSend => &self.before_send,
        };
        (!url.is_empty()).then_some(url.as_str())
    }

    /// All invalid fields and the reasons.
    #[must_use]
    pub fn problems(&self) -> Vec<(&'static str, &'static str)> {
        let fields = ["webhooks.messages", "webhooks.presence", "webhooks.rooms", "webhooks.before_send"];
        let why = "must be a URL such as https://example.com/hook: at most 2048 ASCII characters, without user, password and #";
        let invalid =
            Hook::ALL.into_iter().zip(fields).filter(|(hook, _)| !self.url(*hook).is_none_or(is_url));
        let mut problems: Vec<_> = invalid.map(|(_, field)| (field, why)).collect();
        if !TIMEOUTS.contains(&self.before_send_timeout) {
            problems.push(("webhooks.before_send_timeout", "must be 0.1 to 10 seconds"));
        }
        problems
    }
}

fn is_url(text: &str) -> bool {
    let is_http = |uri: Uri| {
        matches!(uri.scheme_str(), Some("http" | "https"))
            && uri.authority().is_some_and(|authority| !authority.as_str().contains('@'))
    };
    text.len() <= MAX_URL
        && text.is_ascii()
        && !text.contains('#')
        && text.parse().is_ok_and(is_http)
        // This parser also checks host and port.
        && url::Url::parse(text).is_ok()
}
