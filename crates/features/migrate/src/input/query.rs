//! Reads conversations through RongCloud's history query, `v3/message/*/query`, newest message first.
//!
//! One query covers at most 14 days, so a conversation is read in periods, and each period in pages.
//! The *rank* of a message is its position among those with the same millisecond.

use super::{
    Entry, Place, Sink, Stopped,
    logs::{content, receivers, required},
    ranks::Ranks,
    rows::{self, Conversation},
    time,
};
use crate::batch::Sent;
use bytes::Bytes;
use hongyan_api_framework::auth;
use hongyan_core::model::{Kind, Timestamp};
use hongyan_http_client::{Client, Options, http::Request};
use serde::Deserialize;
use serde_json::{json, value::RawValue};
use std::{
    collections::HashSet,
    time::{Duration, Instant},
};
use tokio::runtime::Handle;

/// Messages that a call asks for.
const PAGE: usize = 100;
/// Longest period of a call, in milliseconds: just under 14 days.
const PERIOD: u64 = 14 * 86_400_000 - 1;
const TIMEOUT: Duration = Duration::from_secs(60);
/// A call is not repeated after this time.
const RETRY_TIME: Duration = Duration::from_secs(90);
const MAX_RESPONSE: usize = 128 << 20;
/// Pauses in milliseconds before a call is repeated. Together, they exceed a minute, after which rate limits
/// begin again.
const PAUSES: [u64; 8] = [250, 1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 32_000];
/// Codes of the vendor: an internal error, the rate limit and a timeout.
const TEMPORARY_CODES: [u64; 3] = [1_000, 1_008, 1_050];
/// A wrong key or signature, a locked app, and a function that is not enabled.
const FATAL_CODES: [u64; 4] = [1_001, 1_004, 1_006, 1_009];
/// Characters of the other service's error message that are shown.
const MAX_ERROR_CHARS: usize = 200;

/// The server API of the other service.
pub struct Source {
    /// Its address.
    pub url: String,
    /// The app's key there.
    pub key: String,
    /// The app's secret there.
    pub secret: String,
    /// Calls per second.
    pub rate: u32,
    /// The time of the oldest message to read.
    pub since: Timestamp,
    /// The time of the newest one.
    pub until: Timestamp,
}

/// Calls a [`Source`].
pub struct Query {
    source: Source,
    client: Client,
    runtime: Handle,
    next_call: Instant,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Page {
    code: u64,
    error_message: Option<String>,
    data: Option<Vec<Box<RawValue>>>,
    /// Only Hongyan has it.
    page_token: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", bound(deserialize = "'de: 'a"))]
struct Message<'a> {
    from_user_id: Option<&'a RawValue>,
    #[serde(rename = "messageUID", alias = "msgUID")]
    id: Option<&'a RawValue>,
    msg_time: Option<&'a RawValue>,
    object_name: Option<&'a RawValue>,
    content: Option<&'a RawValue>,
    #[serde(alias = "toUserIds")]
    group_user_ids: Option<&'a RawValue>,
}

/// Why a conversation was not read to its end.
enum Failure {
    /// Other conversations may work.
    Conversation(String),
    /// No call will work.
    Source(String),
    Stopped,
}

impl From<Stopped> for Failure {
    fn from(_: Stopped) -> Self {
        Self::Stopped
    }
}

/// A span of time in milliseconds since 1970, including both ends.
#[derive(Clone, Copy)]
struct Period {
    newest: u64,
    oldest: u64,
}

/// Why a call has returned no page.
enum CallError {
    /// The call can be repeated.
    Temporary(String),
    Permanent(Failure),
}

impl CallError {
    /// Judges a response that is no success. `page` is its body, if that is one of the API.
    fn from_response(status: u16, page: Option<Page>) -> Self {
        let code = page.as_ref().map_or(0, |page| page.code);
        let text = page.and_then(|page| page.error_message).unwrap_or_default();
        let text: String = text.chars().take(MAX_ERROR_CHARS).collect();
        let why = format!("the other service answers with the status {status} and the code {code}: {text:?}");

        if TEMPORARY_CODES.contains(&code) || status == 429 || status >= 500 {
            Self::Temporary(why)
        } else if FATAL_CODES.contains(&code) || code == 0 || status == 404 {
            Self::Permanent(Failure::Source(why))
        } else {
            Self::Permanent(Failure::Conversation(why))
        }
    }
}

/// The valid messages of a page, newest first. Reports the others to `sink`.
fn parse_messages(
    page: &[Box<RawValue>],
    conversation: &Conversation,
    place: &Place,
    sink: Sink<'_, Sent>,
) -> Result<Vec<Sent>, Stopped> {
    let mut messages = Vec::new();
    for json in page {
        match message(json, conversation) {
            Ok(message) => messages.push(message),
            Err(why) => sink(place.clone(), Entry::failed(why))?,
        }
    }
    messages.sort_by_key(|message| std::cmp::Reverse(message.at));
    Ok(messages)
}

fn message(json: &RawValue, conversation: &Conversation) -> Result<Sent, String> {
    let message: Message<'_> =
        serde_json::from_str(json.get()).map_err(|_| "a message is not a JSON object")?;
    let from = required("fromUserId", message.from_user_id)?;
    let is_received = conversation.kind == Kind::Private && from != conversation.user;
    if is_received && from != conversation.target {
        return Err("a message is of another conversation".into());
    }
    Ok(Sent {
        id: required("messageUID", message.id)?,
        kind: conversation.kind,
        from,
        to: if is_received { &conversation.user } else { &conversation.target }.clone(),
        only: receivers("groupUserIds", message.group_user_ids)?,
        at: time::parse(&required("msgTime", message.msg_time)?, 0)
            .map_err(|why| format!("msgTime {why}"))?,
        rank: 0,
        class: required("objectName", message.object_name)?,
        content: content(message.content)?,
        is_from_server: false,
    })
}

/// The messages of one millisecond, newest first. Their ranks are known once all have been read.
#[derive(Default)]
struct SameTime {
    messages: Vec<Sent>,
    ids: HashSet<String>,
}

impl SameTime {
    /// Returns whether the message is new.
    fn add(&mut self, message: Sent) -> bool {
        let is_new = self.ids.insert(message.id.clone());
        if is_new {
            self.messages.push(message);
        }
        is_new
    }

    fn flush(&mut self, place: &Place, sink: Sink<'_, Sent>) -> Result<(), Stopped> {
        let mut ranks = Ranks::default();
        let mut messages = std::mem::take(self).messages.into_iter().rev();
        messages.try_for_each(|message| sink(place.clone(), Entry::Row(ranks.rank(message))))
    }
}

impl Query {
    /// Its methods block, so they must not run on `runtime`.
    #[must_use]
    pub fn new(source: Source, runtime: Handle) -> Self {
        let client = Client::new(Options { use_proxy: true, ..Options::default() });
        Self { source, client, runtime, next_call: Instant::now() }
    }

    /// Reads all conversations in a table.
    ///
    /// # Errors
    /// If `sink` has stopped, or the other service does not answer or refuses the app.
    pub fn read_table(
        &mut self,
        table: &mut super::Source,
        options: &super::Options,
        sink: Sink<'_, Sent>,
    ) -> Result<(), Stopped> {
        rows::CONVERSATIONS.read(table, options, &mut |place, entry| match entry.into_row() {
            Ok(conversation) => match self.read(&conversation, &place, sink) {
                Ok(()) => Ok(()),
                Err(Failure::Conversation(why)) => sink(place, Entry::failed(why)),
                Err(Failure::Source(why)) => {
                    sink(place, Entry::failed(format_args!("{why}. The import stops here"))).and(Err(Stopped))
                }
                Err(Failure::Stopped) => Err(Stopped),
            },
            Err(other) => sink(place, other),
        })
    }

    fn read(
        &mut self,
        conversation: &Conversation,
        place: &Place,
        sink: Sink<'_, Sent>,
    ) -> Result<(), Failure> {
        let since = self.source.since.millis();
        let mut newest = self.source.until.millis();
        while newest >= since {
            let oldest = newest.saturating_sub(PERIOD).max(since);
            self.read_period(conversation, Period { newest, oldest }, place, sink)?;
            let Some(earlier) = oldest.checked_sub(1) else { break };
            newest = earlier;
        }
        Ok(())
    }

    /// Reads a period page by page, newest first. `unread` is the part of it that remains.
    ///
    /// A page begins at the time of the previous one's last message, because more messages can have this
    /// time. So pages overlap, and `same_time` drops the repeated messages.
    fn read_period(
        &mut self,
        conversation: &Conversation,
        mut unread: Period,
        place: &Place,
        sink: Sink<'_, Sent>,
    ) -> Result<(), Failure> {
        // The messages with the time `unread.newest`.
        let mut same_time = SameTime::default();
        let mut token = None;
        while unread.newest >= unread.oldest {
            let page = self.page(conversation, unread, token.as_deref())?;
            let data = page.data.unwrap_or_default();

            let mut has_new_messages = false;
            for message in parse_messages(&data, conversation, place, sink)? {
                let time = message.at.millis();
                if time < unread.newest {
                    unread.newest = time;
                    same_time.flush(place, sink)?;
                }
                if time == unread.newest {
                    has_new_messages |= same_time.add(message);
                }
            }
            if has_new_messages {
                token = page.page_token;
                continue;
            }
            if data.len() < PAGE {
                break;
            }

            // A full page has only repeated known messages, so the query has to skip this millisecond. That
            // can lose messages, unless the page is larger than requested: such a service returns all
            // messages of a millisecond together.
            if data.len() == PAGE {
                let why = format!(
                    "{PAGE} or more messages have the time {}, and the query returns only {PAGE} of them",
                    unread.newest
                );
                sink(place.clone(), Entry::failed(why))?;
            }
            let Some(earlier) = unread.newest.checked_sub(1) else { break };
            unread.newest = earlier;
            token = None;
            same_time.flush(place, sink)?;
        }
        Ok(same_time.flush(place, sink)?)
    }

    /// Requests the newest messages of a period.
    fn page(
        &mut self,
        conversation: &Conversation,
        period: Period,
        token: Option<&str>,
    ) -> Result<Page, Failure> {
        let kind = match conversation.kind {
            Kind::Private => "private",
            Kind::Chatroom => "chatroom",
            Kind::Group | Kind::Discussion | Kind::CustomerService | Kind::System => "group",
        };
        let url = format!("{}/v3/message/{kind}/query.json", self.source.url.trim_end_matches('/'));

        let mut body = json!({
            "userId": conversation.user,
            "targetId": conversation.target,
            "startTime": period.newest,
            "endTime": period.oldest,
            "includeStart": true,
            "pageSize": PAGE,
        });
        if let Some(token) = token {
            body["pageToken"] = token.into();
        }
        self.call_with_retries(&url, &body.to_string().into())
    }

    /// Repeats the call after temporary errors.
    fn call_with_retries(&mut self, url: &str, body: &Bytes) -> Result<Page, Failure> {
        let mut pauses = PAUSES.into_iter();
        let began = Instant::now();
        loop {
            let error = match self.call(url, body.clone()) {
                Ok((_, Some(page))) if page.code == 200 => return Ok(page),
                Ok((status, page)) => CallError::from_response(status, page),
                Err(why) => CallError::Temporary(why),
            };
            let why = match error {
                CallError::Temporary(why) => why,
                CallError::Permanent(failure) => return Err(failure),
            };

            match pauses.next() {
                Some(pause) if began.elapsed() < RETRY_TIME => self.next_call += Duration::from_millis(pause),
                _ => return Err(Failure::Source(why)),
            }
        }
    }

    /// The status of the response, and its body if that is one of the API.
    fn call(&mut self, url: &str, body: Bytes) -> Result<(u16, Option<Page>), String> {
        std::thread::sleep(self.next_call.saturating_duration_since(Instant::now()));
        self.next_call = Instant::now() + Duration::from_secs(1) / self.source.rate.max(1);
        let nonce = getrandom::u32().map_err(|error| error.to_string())?.to_string();
        let timestamp = hongyan_hub::now().millis().to_string();
        let request = Request::post(url)
            .header("App-Key", &self.source.key)
            .header("Signature", hex::encode(auth::signature(&self.source.secret, &nonce, &timestamp)))
            .header("Nonce", nonce)
            .header("Timestamp", timestamp)
            .header("Content-Type", "application/json")
            .body(body);
        let sent = self.client.send(request.map_err(|error| error.to_string())?, TIMEOUT, MAX_RESPONSE);
        let response = self.runtime.block_on(sent).map_err(|error| format!("the other service: {error}"))?;
        Ok((response.status().as_u16(), serde_json::from_slice(response.body()).ok()))
    }
}
