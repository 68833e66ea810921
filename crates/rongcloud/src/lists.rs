//! Answers queries for the conversation list.
//!
//! The vendor's list is sorted by time alone, and clients continue after a time. Pinned conversations
//! therefore take their place by time. The time of a conversation is that of its last message. The vendor
//! calls a conversation in the list a *relation*.

use super::{
    conversations,
    frame::Call,
    history::{self, MAX_COUNT},
    link::{Link, Reply, first_id},
    messages,
    schema::{FORWARD, FilterQuery, ListQuery, Relation, Relations, Removals},
    status::Failure,
};
use hongyan_api::tags;
use hongyan_core::{
    log::Item,
    model::{Conversation, Timestamp, UserKey},
    read::{self, Direction, Listed, View},
    store::StoreError,
};
use hongyan_edge::{
    protocol::{ClientRequest, ConversationRequest, Response},
    requests::history_page,
};
use std::{cmp::Reverse, collections::BTreeMap, sync::Arc};

/// Most conversations in an answer.
pub const MAX_LISTED: usize = 1_000;
/// Conversations in one read.
const CONVERSATIONS_PER_READ: usize = 500;
/// Reads for one answer. Clients that list from the oldest conversation on thus get at most the newest
/// 10,000.
const MAX_READS: usize = 20;
/// The value of `ListQuery::bot_type` that asks for conversations with the vendor's robots. There are none.
const ONLY_ROBOTS: i32 = 2;

/// Which part of the list a client asks for.
#[derive(Clone, Copy)]
struct Range {
    count: usize,
    /// Whether older conversations come first.
    is_forward: bool,
    /// The page has the conversations beyond this time, in its direction. 0 means no bound: the page begins
    /// with the oldest conversation if it is forward, and else with the newest.
    start: i64,
}

impl Range {
    fn new(count: i32, order: i32, start: i64) -> Self {
        let count = if count > 0 { MAX_LISTED.min(count as usize) } else { MAX_LISTED };
        Self { count, is_forward: order == FORWARD, start }
    }

    fn contains(self, time: i64) -> bool {
        if self.is_forward { time > self.start } else { self.start <= 0 || time < self.start }
    }

    /// Whether `selected` is enough for a page, now that all conversations later than `reached` were read.
    fn is_covered(self, selected: &[Listed], reached: i64) -> bool {
        if self.is_forward {
            return reached <= self.start;
        }
        selected.iter().filter(|listed| time(listed) > reached).count() >= self.count
    }
}

/// Conversations in the direction of their range.
struct Page {
    listed: Vec<Listed>,
    /// The start of the next page, if there may be one.
    next: Option<i64>,
}

impl Page {
    /// Sorts conversations, and keeps the first ones. Those up to the time `reached` are dropped, because
    /// others with such a time were not read.
    fn cut(mut all: Vec<Listed>, range: Range, reached: Option<i64>) -> Self {
        all.retain(|listed| reached.is_none_or(|reached| time(listed) > reached));
        all.sort_by_key(|listed| if range.is_forward { time(listed) } else { -time(listed) });

        let length = history::page_length(&all, range.count, time);
        // A start is exclusive, so `+ 1` makes the next page include the dropped conversations of the time
        // `reached`.
        let next = if length < all.len() { Some(time(&all[length - 1])) } else { reached.map(|at| at + 1) };
        all.truncate(length);
        Self { listed: all, next }
    }
}

fn time(listed: &Listed) -> i64 {
    listed.last.as_ref().map_or(0, |item| history::time(item))
}

fn has_kind(kinds: &[i32], conversation: &Conversation) -> bool {
    kinds.is_empty() || kinds.contains(&conversation.kind.number().into())
}

/// Reads a page of the conversations that pass `filter`.
///
/// The native list can be read only from the newest conversation on. A backward range reads until it has
/// enough conversations. A forward range has to read all the way down to its start, and then sorts them.
async fn select(link: &Link, range: Range, filter: impl Fn(&Conversation) -> bool) -> Result<Page, Failure> {
    let Range { count, is_forward, start } = range;
    let is_wanted = |listed: &Listed| {
        listed.last.is_some()
            && messages::is_known(listed.conversation.kind)
            && range.contains(time(listed))
            && filter(&listed.conversation)
    };

    let mut selected = Vec::<Listed>::new();
    let mut before = None;
    // All conversations with a later time than this have been read. `None`: all in the range.
    let mut reached = None;
    for reads in 0..MAX_READS {
        // The first read is always that of the newest conversations, because only it has the pinned ones. For
        // a backward range, the second read jumps to `start`. These two are usually enough, so they are only
        // as large as the page.
        let limit = if is_forward || reads > 1 {
            CONVERSATIONS_PER_READ
        } else {
            CONVERSATIONS_PER_READ.min(count + 1)
        };
        let request = ConversationRequest::List { before, limit: Some(limit as u64), preview: true };
        let response = link.call(ClientRequest::Conversations(request)).await?;
        let Response::Conversations(page) = response else { return Err(Failure::INTERNAL) };
        selected.extend(page.listed.into_iter().filter(is_wanted));

        reached = if is_forward { None } else { page.next.map(messages::time) };
        let Some(next) = page.next else { break };
        if range.is_covered(&selected, messages::time(next)) {
            break;
        }
        before = Some(if is_forward || start <= 0 { next } else { next.min(first_id(start)) });
    }
    Ok(Page::cut(selected, range, reached))
}

/// Whether a message must not replace the last message of its conversation in the list.
fn keeps_last(item: &Item) -> bool {
    item.message().is_some_and(|message| message.marks.keeps_last)
}

/// The message to show in the list instead of `newest`: the latest earlier one without the mark `keeps_last`.
/// `None` if one page of the history has none.
fn earlier_last(
    view: View<'_>,
    user: &UserKey,
    conversation: &Conversation,
    newest: &Item,
    now: Timestamp,
) -> Result<Option<Arc<Item>>, StoreError> {
    let before = Direction::Before(newest.concerned().message);
    // The previous message usually is the one.
    for limit in [1, MAX_COUNT] {
        let page = history_page(view, user, conversation, before, (limit, history::PAGE_BYTES), now)?;
        if let Some(item) = page.and_then(|page| page.messages.into_iter().rfind(|item| !keeps_last(item))) {
            return Ok(Some(item.preview().unwrap_or(item)));
        }
    }
    Ok(None)
}

/// The conversations as the client gets them.
async fn relations(link: &Link, all: Vec<Listed>) -> Result<Vec<Relation>, Failure> {
    let is_replaced = |item: &Arc<Item>| link.dialect.knows_keeping_last() && keeps_last(item);
    let replaced: Vec<_> = all
        .iter()
        .filter_map(|listed| Some((listed.conversation.clone(), listed.last.clone().filter(is_replaced)?)))
        .collect();

    let mut earlier = BTreeMap::new();
    if !replaced.is_empty() {
        let now = link.session.hub.now();
        let read = link.read(move |view, user| {
            let mut earlier = BTreeMap::new();
            for (conversation, newest) in replaced {
                let last = earlier_last(view, user, &conversation, &newest, now)?;
                earlier.insert(conversation, last);
            }
            Ok(earlier)
        });
        earlier = read.await?;
    }

    let relation = |listed: &Listed| {
        // The vendor's IMKit throws if a conversation has no message, so without an earlier one, the newest
        // stays.
        let last = earlier.get(&listed.conversation).and_then(Option::as_ref).or(listed.last.as_ref());
        Relation {
            kind: listed.conversation.kind.number().into(),
            user_id: listed.conversation.target.to_string(),
            msg: last.and_then(|item| messages::of_stored(link.user(), item, link.dialect)),
            unread_count: listed.unread as i64,
            version_time: time(listed),
        }
    };
    Ok(all.iter().map(relation).collect())
}

/// Answers a query for the conversations before or after a time, newest first.
pub async fn by_time(link: &Link, call: &Call) -> Reply {
    let ListQuery { count, start_time, order, kinds, bot_type, .. } = link.dialect.decode(&call.payload)?;
    if bot_type == ONLY_ROBOTS {
        return Ok(link.dialect.encode(&Relations { is_finished: true, ..Relations::default() }));
    }

    let range = Range::new(count, order, start_time);
    let Page { mut listed, next } =
        select(link, range, |conversation| has_kind(&kinds, conversation)).await?;
    let pull_time = listed.last().map_or(start_time, time);
    listed.sort_by_key(|listed| Reverse(time(listed)));
    let info = relations(link, listed).await?;
    Ok(link.dialect.encode(&Relations {
        info,
        is_finished: next.is_none(),
        pull_time,
        ..Relations::default()
    }))
}

/// Where a filtered list continues.
#[derive(Clone, Copy)]
struct Token {
    /// Whether the conversations that are pinned within a tag are being listed. The others follow them.
    is_pinned: bool,
    start: i64,
}

impl Token {
    fn parse(text: &str) -> Option<Self> {
        let (is_pinned, start) = text.split_once(':')?;
        Some(Self { is_pinned: is_pinned.parse().ok()?, start: start.parse().ok()? })
    }

    /// Where the list continues after the page that began here.
    const fn after(self, page: &Page) -> Option<Self> {
        match page.next {
            Some(start) => Some(Self { start, ..self }),
            None if self.is_pinned => Some(Self { is_pinned: false, start: 0 }),
            None => None,
        }
    }

    fn text(self) -> String {
        format!("{}:{}", self.is_pinned, self.start)
    }
}

/// The conversations that have one of these tags, and whether each is pinned within one of them.
async fn with_tags(link: &Link, ids: Vec<String>) -> Result<BTreeMap<Conversation, bool>, Failure> {
    let all = link.read(tags::by_conversation).await?;
    let pin = |tags: &tags::Tags| ids.iter().filter_map(|id| tags.pinned_by_id.get(&**id).copied()).max();
    Ok(all.into_iter().filter_map(|(conversation, tags)| Some((conversation, pin(&tags)?))).collect())
}

/// Answers a query for the next page of the conversations with certain kinds and tags, in the order that it
/// asks for.
pub async fn by_filter(link: &Link, call: &Call) -> Reply {
    let FilterQuery { kinds, count, order, tags, is_tag_top, page_token } =
        link.dialect.decode(&call.payload)?;
    if tags.len() > tags::MAX_TAGS {
        return Err(Failure::INVALID);
    }
    let tagged = if tags.is_empty() { None } else { Some(with_tags(link, tags).await?) };
    let first = if page_token.is_empty() {
        Token { is_pinned: is_tag_top && tagged.is_some(), start: 0 }
    } else {
        Token::parse(&page_token).ok_or(Failure::INVALID)?
    };

    // With `is_tag_top`, the list has two parts: the conversations that are pinned within a tag, and the
    // others.
    let is_wanted = |conversation: &Conversation, in_pinned_part: bool| {
        let Some(tagged) = &tagged else { return true };
        tagged.get(conversation).is_some_and(|pinned| (*pinned && is_tag_top) == in_pinned_part)
    };

    // If the pinned part ends before the page is full, the other part fills it.
    let mut range = Range::new(count, order, 0);
    let mut all = Vec::new();
    let mut next = Some(first);
    while let Some(token) = next {
        let filter = |conversation: &Conversation| {
            has_kind(&kinds, conversation) && is_wanted(conversation, token.is_pinned)
        };
        let page = select(link, Range { start: token.start, ..range }, filter).await?;

        next = token.after(&page);
        range.count = range.count.saturating_sub(page.listed.len());
        all.extend(page.listed);
        if page.next.is_some() || range.count == 0 {
            break;
        }
    }

    let info = relations(link, all).await?;
    let page_token = next.map_or_default(Token::text);
    Ok(link.dialect.encode(&Relations { info, is_finished: next.is_none(), pull_time: 0, page_token }))
}

/// Answers a query for the last messages of some conversations.
pub async fn named(link: &Link, call: &Call) -> Reply {
    let Removals { relation, .. } = link.dialect.decode(&call.payload)?;
    let wanted = conversations::named(&relation)?;
    let found = link.read(move |view, user| {
        let mut found = Vec::new();
        for conversation in &wanted {
            if let Some(mut listed) = read::conversation(view, user, conversation)? {
                listed.shorten();
                found.push(listed);
            }
        }
        Ok(found)
    });
    let listed = found.await?;
    let info = relations(link, listed).await?;
    Ok(link.dialect.encode(&Relations { info, is_finished: true, ..Relations::default() }))
}
