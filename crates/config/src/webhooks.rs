//! The key `webhooks` of an app: the URLs to which a node sends the events of the app, and how it sends them.

use crate::{app_settings::SETTINGS, formats};
use hongyan_http_client::http::{HeaderName, Uri};
use serde::{Deserialize, Deserializer, Serialize, de::Error as _};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    time::Duration,
};

/// Longest URL, in bytes.
const MAX_URL: usize = 2_048;
/// Allowed values of `before_send_timeout`.
const BEFORE_SEND_TIMEOUTS: std::ops::RangeInclusive<Duration> =
    Duration::from_millis(100)..=Duration::from_secs(10);
/// Allowed values of `timeout`.
const EVENT_TIMEOUTS: std::ops::RangeInclusive<Duration> =
    Duration::from_millis(100)..=Duration::from_secs(60);
/// Allowed values of `unread_delay`.
const UNREAD_DELAYS: std::ops::RangeInclusive<Duration> =
    Duration::from_millis(100)..=hongyan_core::time::DAY;
/// Largest value of `concurrency`.
const MAX_CONCURRENCY: u32 = 256;
/// Size of the names and values of `headers` together, in bytes.
const MAX_HEADER_BYTES: usize = 4_096;
/// The headers that a node sets itself, or that control the connection. A name with `-` at its end is a
/// prefix.
const RESERVED_HEADERS: [&str; 12] = [
    "connection",
    "content-",
    "expect",
    "host",
    "keep-alive",
    "proxy-",
    "rc-",
    "te",
    "trailer",
    "transfer-encoding",
    "upgrade",
    "webhook-",
];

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
    /// A profile, a friendship or a hosted group has changed.
    Contacts,
    /// A user has reported a message.
    Reports,
    /// A user has not read a message.
    Unread,
    /// A message was recalled, deleted or edited, or a user was blocked or reported.
    Changes,
    /// A user has answered a card.
    Cards,
}

impl Hook {
    /// All kinds.
    pub const ALL: [Self; 9] = [
        Self::Messages,
        Self::Presence,
        Self::Rooms,
        Self::BeforeSend,
        Self::Contacts,
        Self::Reports,
        Self::Unread,
        Self::Changes,
        Self::Cards,
    ];

    /// Its name in the configuration and in metrics.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Messages => "messages",
            Self::Presence => "presence",
            Self::Rooms => "rooms",
            Self::BeforeSend => "before_send",
            Self::Contacts => "contacts",
            Self::Reports => "reports",
            Self::Unread => "unread",
            Self::Changes => "changes",
            Self::Cards => "cards",
        }
    }
}

/// What happens to a message if `before_send` gives no valid answer in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum OnFailure {
    /// It is delivered.
    Pass,
    /// The check is repeated for a while, and then the sender gets an error.
    Refuse,
}

/// How a form has a field with several values.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Lists {
    /// The field is repeated for each value.
    #[default]
    Repeated,
    /// One field such as `[543,567]`, as in RongCloud's manual.
    Brackets,
}

/// The webhooks of an app. An empty URL switches a webhook off.
///
/// URLs and headers can contain secrets, so [`fmt::Debug`] omits them.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// URL for [`Hook::Messages`].
    pub messages: String,
    /// URL for [`Hook::Presence`].
    pub presence: String,
    /// URL for [`Hook::Rooms`].
    pub rooms: String,
    /// URL for [`Hook::Contacts`].
    pub contacts: String,
    /// URL for [`Hook::Reports`].
    pub reports: String,
    /// URL for [`Hook::Changes`].
    pub changes: String,
    /// URL for [`Hook::Cards`].
    pub cards: String,
    /// URL for [`Hook::Unread`].
    pub unread: String,
    /// How long a message has to be unread before `unread` reports it, in seconds. 0.1..=86,400.
    #[serde(with = "formats::seconds")]
    pub unread_delay: Duration,
    /// URL for [`Hook::BeforeSend`].
    pub before_send: String,
    /// How long a message waits for the answer of `before_send`, in seconds. 0.1..=10.
    #[serde(with = "formats::seconds")]
    pub before_send_timeout: Duration,
    /// What happens without a valid answer.
    pub before_send_failure: OnFailure,
    /// Whether `before_send` also gets names, reactions and the other texts of clients that are not messages.
    pub before_send_texts: bool,
    /// Whether `messages` includes those that were sent through the server API.
    pub server_messages: bool,
    /// How long a receiver may take to answer an event, in seconds. 0.1..=60.
    #[serde(with = "formats::seconds")]
    pub timeout: Duration,
    /// Maximum number of requests that a node makes at a time, for each webhook but `before_send`. 1..=256.
    pub concurrency: u32,
    /// Further headers of all requests, such as `Authorization`.
    #[serde(deserialize_with = "headers")]
    pub headers: BTreeMap<String, String>,
    /// The form of `groupUserIds`.
    pub lists: Lists,
    /// The webhooks that may reach only public addresses, because an administrator of this app has set their
    /// URLs.
    pub guarded: BTreeSet<Hook>,
}

/// Reads the setting `headers`. The usual error would quote the value, which can be a secret.
fn headers<'de, D: Deserializer<'de>>(deserializer: D) -> Result<BTreeMap<String, String>, D::Error> {
    BTreeMap::deserialize(deserializer)
        .map_err(|_| D::Error::custom("headers must be a table such as { Authorization = \"Bearer …\" }"))
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            messages: String::new(),
            presence: String::new(),
            rooms: String::new(),
            contacts: String::new(),
            reports: String::new(),
            changes: String::new(),
            cards: String::new(),
            unread: String::new(),
            unread_delay: Duration::from_secs(300),
            before_send: String::new(),
            before_send_timeout: Duration::from_secs(3),
            before_send_failure: OnFailure::Refuse,
            before_send_texts: false,
            server_messages: true,
            timeout: Duration::from_secs(5),
            concurrency: hongyan_core::follow::DEFAULT_CONCURRENCY as u32,
            headers: BTreeMap::new(),
            lists: Lists::default(),
            guarded: BTreeSet::new(),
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
            Hook::Contacts => &self.contacts,
            Hook::Reports => &self.reports,
            Hook::Unread => &self.unread,
            Hook::Changes => &self.changes,
            Hook::Cards => &self.cards,
            Hook::BeforeSend => &self.before_send,
        };
        (!url.is_empty()).then_some(url.as_str())
    }

    /// The field that asks for something of `before_send` although that is off, and the reason.
    ///
    /// * `names_failure`: whether the operator has asked for the value of `before_send_failure`.
    #[must_use]
    pub fn missing_check(&self, names_failure: bool) -> Option<(&'static str, &'static str)> {
        const WHY: &str = "needs webhooks.before_send, or no message is checked";
        if !self.before_send.is_empty() {
            return None;
        }
        if self.before_send_texts {
            return Some(("webhooks.before_send_texts", WHY));
        }
        names_failure.then_some(("webhooks.before_send_failure", WHY))
    }

    /// If `before_send` is off, gives the fields that need it their defaults.
    pub fn reset_missing_check(&mut self) {
        if self.before_send.is_empty() {
            self.before_send_texts = false;
            self.before_send_failure = Self::default().before_send_failure;
        }
    }

    /// All invalid fields and the reasons.
    #[must_use]
    pub fn problems(&self) -> Vec<(&'static str, &'static str)> {
        let mut problems = Vec::new();
        for setting in SETTINGS {
            if setting.webhook().and_then(|hook| self.url(hook)).is_some_and(|url| !is_url(url)) {
                let why = "must be a URL such as https://example.com/hook: at most 2048 ASCII characters, \
                           without user, password and #";
                problems.push((setting.name, why));
            }
        }

        if !BEFORE_SEND_TIMEOUTS.contains(&self.before_send_timeout) {
            problems.push(("webhooks.before_send_timeout", "must be 0.1 to 10 seconds"));
        }
        if !EVENT_TIMEOUTS.contains(&self.timeout) {
            problems.push(("webhooks.timeout", "must be 0.1 to 60 seconds"));
        }
        if !UNREAD_DELAYS.contains(&self.unread_delay) {
            problems.push(("webhooks.unread_delay", "must be 0.1 to 86400 seconds"));
        }
        if !(1..=MAX_CONCURRENCY).contains(&self.concurrency) {
            problems.push(("webhooks.concurrency", "must be 1 to 256"));
        }

        problems.extend(self.missing_check(false));
        problems.extend(header_problem(&self.headers).map(|why| ("webhooks.headers", why)));
        problems
    }
}

/// The first reason why `headers` is invalid.
fn header_problem(headers: &BTreeMap<String, String>) -> Option<&'static str> {
    let mut names = Vec::new();
    for (name, value) in headers {
        let Ok(name) = name.parse::<HeaderName>() else {
            return Some("must have names such as Authorization or X-Api-Key");
        };
        if is_reserved_header(name.as_str()) {
            return Some("must not have Host, Content-*, RC-*, Webhook-*, or headers of the connection");
        }
        if names.contains(&name) {
            return Some("must not have a name twice");
        }
        if value.trim() != value || !value.bytes().all(|byte| byte == b' ' || byte.is_ascii_graphic()) {
            return Some("must have values of printable ASCII characters, without spaces at their ends");
        }
        names.push(name);
    }

    let size: usize = headers.iter().map(|(name, value)| name.len() + value.len()).sum();
    (size > MAX_HEADER_BYTES).then_some("must have at most 4096 bytes")
}

fn is_reserved_header(name: &str) -> bool {
    RESERVED_HEADERS.iter().any(|reserved| {
        let is_prefix = reserved.ends_with('-');
        if is_prefix { name.starts_with(reserved) } else { name == *reserved }
    })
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

#[cfg(test)]
mod tests {
    use super::*;

    fn problems(text: &str) -> Vec<&'static str> {
        toml::from_str::<Settings>(text).unwrap().problems().into_iter().map(|(field, _)| field).collect()
    }

    #[test]
    fn headers_that_would_break_a_request_are_refused() {
        assert_eq!(problems(r#"headers = { Authorization = "Bearer a", Tenant = "7" }"#), [""; 0]);
        let long = format!("A = '{}'", "a".repeat(MAX_HEADER_BYTES));
        for headers in [
            r#"A = "a\r\nB: b""#,
            "'A b' = 'a'",
            "Content-Length = '1'",
            "HOST = 'a'",
            "a = '1', A = '2'",
            &long,
        ] {
            assert_eq!(problems(&format!("headers = {{ {headers} }}")), ["webhooks.headers"], "{headers}");
        }
    }

    #[test]
    fn an_error_does_not_quote_a_header() {
        let error = toml::from_str::<Settings>("headers = 'Bearer s3cret'").unwrap_err();
        assert_eq!(error.message(), "headers must be a table such as { Authorization = \"Bearer …\" }");
    }

    #[test]
    fn the_timeout_has_bounds() {
        assert_eq!(problems("timeout = 60"), [""; 0]);
        assert_eq!(problems("timeout = 61"), ["webhooks.timeout"]);
        assert_eq!(problems("timeout = 0"), ["webhooks.timeout"]);
    }
}
