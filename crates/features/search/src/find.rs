//! Answers a search: collects candidates from the index and from its gaps, newest first, and checks each
//! against the store.
//!
//! A *candidate* is an item that may match.
//!
//! Invariant: a result is the message as the user's history shows it, and that text contains the words. The
//! index decides nothing.

use super::{
    Cursor, Found, SearchRequest,
    document::{self, Searched},
};
use hongyan_core::{
    access::{Access, Reader},
    log::{GroupKey, Item},
    model::{ConversationId, MessageId, Timestamp, UserId, UserKey},
    read::{self, Shown, View},
    store::{Result, Seq},
    text::fold,
};
use hongyan_search_index::{Candidate, Index, Part, Query, Scope};
use std::{
    cmp::Reverse,
    collections::{BinaryHeap, HashMap},
    sync::Arc,
    time::{Duration, Instant},
};

/// After this time, a page ends with what it has.
const TIME_BUDGET: Duration = Duration::from_millis(250);
/// Limits of what a search reads of the gaps: positions, and the size of their items in bytes.
const MAX_UNINDEXED: u64 = 16_384;
const MAX_UNINDEXED_BYTES: usize = 32 << 20;
/// Positions that are read from a gap at a time, and the size of a page of their items in bytes.
const GAP_PAGE: u64 = 1_024;
const GAP_PAGE_BYTES: usize = 2 << 20;
/// Candidates that are read at a time, approximately.
const BATCH: usize = 32;

/// What a user asks for, and may see.
struct Filter<'a> {
    reader: Reader<'a>,
    request: &'a SearchRequest,
    /// The conversation of the request.
    only: Option<ConversationId>,
    groups: HashMap<ConversationId, Access>,
    query: Query,
    /// Results are older than this.
    before: Cursor,
}

impl<'a> Filter<'a> {
    /// `None` if the user cannot read the conversation of the request.
    fn new(
        view: View<'_>,
        user: &'a UserKey,
        request: &'a SearchRequest,
        now: Timestamp,
    ) -> Result<Option<Self>> {
        let Some(groups) = searched_groups(view, user, request, now)? else { return Ok(None) };
        let only = request.conversation.as_ref().map(|conversation| conversation.id(user));

        let query = Query {
            words: fold(&request.text).split_whitespace().map(String::from).collect(),
            scopes: scopes(user, request, only, &groups),
            keys: required_keys(user, request),
        };
        let before = request.before.unwrap_or(Cursor(MessageId::MAX, ConversationId(u128::MAX)));
        Ok(Some(Self { reader: view.reader(user)?, request, only, groups, query, before }))
    }

    /// Checks that a message or an edit meets the conditions, and is in one of the user's conversations. If
    /// so, returns the user's view of that conversation, which decides whether the history shows the message.
    fn matches(&self, item: &Item) -> Option<Reader<'_>> {
        let searched = Searched::of(item)?;
        let about = item.concerned();
        let access = if searched.is_between_two { None } else { Some(self.groups.get(&about.conversation)?) };

        let user = self.reader.id();
        let is_participant = access.is_some() || about.user == user || about.other == Some(user);
        let matches = is_participant
            && self.only.is_none_or(|only| only == about.conversation)
            && Cursor::of(item) < self.before
            && self.has_sender_time_and_class(&searched)
            && self.has_words(&searched);
        matches.then(|| self.reader.within(access))
    }

    fn has_sender_time_and_class(&self, searched: &Searched<'_>) -> bool {
        let request = self.request;
        let is_wanted = |class: &str| request.types.iter().any(|wanted| **wanted == *class);
        request.from.as_deref().is_none_or(|from| from == searched.sender)
            && request.since.is_none_or(|since| since <= searched.at)
            && request.until.is_none_or(|until| searched.at < until)
            && (request.types.is_empty() || searched.class.is_none_or(is_wanted))
    }

    fn has_words(&self, searched: &Searched<'_>) -> bool {
        if self.query.words.is_empty() {
            return true;
        }
        let text = searched.text();
        self.query.words.iter().all(|word| text.contains(word.as_str()))
    }
}

/// The groups that a request covers, with the user's access to each. `None` if it names one that the user
/// cannot read.
fn searched_groups(
    view: View<'_>,
    user: &UserKey,
    request: &SearchRequest,
    now: Timestamp,
) -> Result<Option<HashMap<ConversationId, Access>>> {
    let Some(conversation) = &request.conversation else {
        let groups = read::readable_groups(view, user)?;
        return Ok(Some(groups.into_iter().map(|group| (group.id, group.access)).collect()));
    };
    if conversation.kind.is_between_two() {
        return Ok(Some(HashMap::new()));
    }

    let Ok(key) = user.sibling(&conversation.target) else { return Ok(None) };
    let access = read::readable(view, &GroupKey::new(conversation.kind, key), user.id(), now)?;
    Ok(access.map(|access| HashMap::from([(conversation.id(user), access)])))
}

/// Where the index has to look: in each group for the time of the user's access, and in the conversations
/// between two users. `only` is the conversation of the request.
fn scopes(
    user: &UserKey,
    request: &SearchRequest,
    only: Option<ConversationId>,
    groups: &HashMap<ConversationId, Access>,
) -> Vec<Scope> {
    let since = request.since.unwrap_or_default();
    let until = request.until.unwrap_or(Timestamp::MAX);
    let scope = |key, begin: Timestamp, end: Timestamp| Scope {
        key,
        at: begin.max(since).millis()..=end.min(until).millis(),
    };
    let group_scope = |(id, access): (&ConversationId, &Access)| {
        scope(document::conversation_key(*id), access.begin(), access.left().unwrap_or(until))
    };

    let mut scopes: Vec<_> = groups.iter().map(group_scope).collect();
    if request.conversation.as_ref().is_none_or(|conversation| conversation.kind.is_between_two()) {
        let key = only.map_or(document::user_key(UserId::of(user)), document::conversation_key);
        scopes.push(scope(key, since, until));
    }
    scopes
}

/// The keys for the sender and the classes of a request. A document needs one key of each list.
fn required_keys(user: &UserKey, request: &SearchRequest) -> Vec<Vec<u64>> {
    let mut keys = Vec::new();
    if let Some(from) = &request.from {
        keys.push(vec![document::sender_key(UserId::in_app(user.app(), from))]);
    }
    if !request.types.is_empty() {
        let classes = request.types.iter().map(|class| document::class_key(class));
        keys.push(classes.chain([document::EDIT]).collect());
    }
    keys
}

/// The candidates of a search, newest first. A part is read only when its newest document could be the next
/// one.
struct Candidates<'a> {
    index: &'a Index,
    /// The parts that were not read yet. The one with the newest document is last.
    unread: Vec<Arc<Part>>,
    /// The candidates from the gaps and from the parts that were read.
    loaded: BinaryHeap<Candidate>,
    /// Whether a range of the log was left out.
    is_incomplete: bool,
}

impl<'a> Candidates<'a> {
    fn new(view: View<'_>, index: &'a Index, filter: &Filter<'_>) -> Result<Self> {
        let mut unread = index.parts();
        let gaps = Index::gaps(&unread, view.store.state()?.trimmed, view.end.seq);
        unread.retain(|part| *part.times().start() <= filter.before.0.time().millis());
        unread.sort_by_key(|part| *part.times().end());
        let mut this = Self { index, unread, loaded: BinaryHeap::new(), is_incomplete: false };
        this.is_incomplete = !this.read_gaps(view, &gaps, filter)?;
        Ok(this)
    }

    /// Reads the newest items that are not indexed. Returns whether these were all.
    fn read_gaps(&mut self, view: View<'_>, gaps: &[(Seq, Seq)], filter: &Filter<'_>) -> Result<bool> {
        let mut count = 0;
        let mut bytes = 0;

        for (first, mut upto) in gaps.iter().rev().copied() {
            // The gap is read in slices from its end, and each slice from its start.
            while upto > first {
                let start = first.max(upto.saturating_sub(GAP_PAGE));
                let mut after = start;
                while after < upto {
                    if count >= MAX_UNINDEXED || bytes >= MAX_UNINDEXED_BYTES {
                        return Ok(false);
                    }
                    let page = view.store.log(after, upto, GAP_PAGE as usize, GAP_PAGE_BYTES)?;
                    for (seq, item) in &page {
                        bytes += item.bytes().len();
                        if filter.matches(item).is_some() {
                            self.loaded.push(Candidate {
                                time: item.concerned().message.time().millis(),
                                seq: *seq,
                            });
                        }
                    }
                    after = page.last().map_or(upto, |(seq, _)| *seq);
                }
                count += upto - start;
                upto = start;
            }
        }
        Ok(true)
    }

    fn unread_time(&self) -> Option<u64> {
        self.unread.last().map(|part| *part.times().end())
    }

    /// An upper bound for the times of the remaining candidates, in milliseconds. `None` if none remains.
    fn time(&self) -> Option<u64> {
        self.loaded.peek().map(|candidate| candidate.time).max(self.unread_time())
    }

    /// The log positions of the next candidates. A batch never splits a millisecond, because the order within
    /// one is known only from the items. If an unread part could have a newer candidate, reads that part
    /// instead, and returns nothing.
    fn advance(&mut self, filter: &Filter<'_>, end: Seq) -> Vec<Seq> {
        let unread = self.unread_time();
        let mut batch = Vec::<Candidate>::new();
        while let Some(next) = self.loaded.peek().copied()
            && Some(next.time) > unread
            && (batch.len() < BATCH || batch.last().is_some_and(|last| last.time == next.time))
        {
            batch.extend(self.loaded.pop());
        }

        if batch.is_empty() {
            self.read_next_part(filter, end);
        }
        batch.iter().map(|candidate| candidate.seq).collect()
    }

    /// Adds the candidates of the newest unread part, up to the position `end`.
    fn read_next_part(&mut self, filter: &Filter<'_>, end: Seq) {
        let Some(part) = self.unread.pop() else { return };
        let newest = filter.before.0.time().millis();
        let is_in_range = |candidate: &Candidate| candidate.time <= newest && candidate.seq <= end;

        match part.candidates(&filter.query) {
            Ok(candidates) => self.loaded.extend(candidates.into_iter().filter(is_in_range)),
            Err(error) => {
                discard(self.index, &part, &error);
                self.is_incomplete = true;
            }
        }
    }
}

/// Removes a part that cannot be read.
pub(super) fn discard(index: &Index, part: &Arc<Part>, error: &hongyan_search_index::Error) {
    let path = part.path().map(|path| path.display().to_string());
    tracing::warn!(%error, path, "cannot read a part of the search index. The node builds it again");
    index.discard(part);
}

/// The messages that the matching items among `seqs` are about, newest first, each with the user as its
/// reader.
fn matching_places<'a>(
    view: View<'_>,
    filter: &'a Filter<'_>,
    seqs: &[Seq],
) -> Result<Vec<(Cursor, Reader<'a>)>> {
    let mut places = Vec::new();
    view.each_item(seqs, |item| {
        if let Some(reader) = filter.matches(&item) {
            places.push((Cursor::of(&item), reader));
        }
    })?;

    // A message and its edits have the same place.
    places.sort_by_key(|(place, _)| Reverse(*place));
    places.dedup_by_key(|(place, _)| *place);
    Ok(places)
}

/// Returns a page of results. It ends at the limit of the request, when its messages weigh more than
/// `max_bytes`, or after [`TIME_BUDGET`]. `None` if the user cannot read the conversation of the request.
pub(super) fn find(
    view: View<'_>,
    index: &Index,
    user: &UserKey,
    request: &SearchRequest,
    max_bytes: usize,
    now: Timestamp,
) -> Result<Option<Found>> {
    let Some(filter) = Filter::new(view, user, request, now)? else { return Ok(None) };
    let mut candidates = Candidates::new(view, index, &filter)?;
    let mut shown = Shown::new(view);
    let mut page = Found::default();
    let mut page_bytes = 0;
    let started = Instant::now();

    'page: while let Some(time) = candidates.time() {
        // All candidates newer than `time` have been checked, so the next page can begin at `reached`. The
        // time budget ends a page only after some progress, or the client would repeat the same request.
        let reached = Cursor(MessageId::at(Timestamp::from_millis(time + 1)), ConversationId(0));
        if started.elapsed() > TIME_BUDGET && reached < filter.before {
            page.next = Some(reached);
            break;
        }

        let seqs = candidates.advance(&filter, view.end.seq);
        if seqs.is_empty() {
            continue;
        }

        for (Cursor(id, conversation), reader) in matching_places(view, &filter, &seqs)? {
            let Some(message) = shown.message(conversation, reader, id)? else { continue };
            // The history can show another text than the candidate has, for example after an edit.
            if filter.matches(&message).is_none() {
                continue;
            }

            if page.messages.len() >= request.limit || page_bytes > max_bytes {
                page.next = page.messages.last().map(|last| Cursor::of(last));
                break 'page;
            }
            page_bytes += message.weight();
            page.messages.push(message);
        }
    }

    page.indexing = candidates.is_incomplete;
    Ok(Some(page))
}
