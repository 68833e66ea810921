//! A user's conversation list, and the sums of unread messages over it.
//!
//! The list is not stored in order. A request finds the newest message of every conversation, sorts them, and
//! counts unread messages only for its page. The [`Order`] keeps the sorted rest for the following pages. A
//! message id begins with a time, so a greater id is newer.
//!
//! A [`Summary`] holds a user's read marks in one conversation, and the newest message if it is between two
//! users. The newest message of a group comes from the group's history. A summary's `read` and `removed` are
//! version vectors: they *cover* the items that the user had read, and those that no longer keep the
//! conversation in the list. Imported messages have their rows under a separate conversation id.
//!
//! `Lister` reads in three steps, each more costly and for fewer conversations: a `Place` is enough for
//! sorting, a `Candidate` is known to be in the list, and a [`Listed`] has its last message and unread count.

use super::{
    ITEMS, Joined, MAX_UNREAD, Settings, Unread, View, access,
    amendments::Amendments,
    history::{self, Newest, is_shown},
    imported, memberships, receipts,
    rows::FIRST_ROWS,
    settings,
    summaries::Summaries,
    unread::{count_unread, unread},
};
use crate::{
    access::{Access, Reader},
    log::{ConversationSetting, GroupKey, Item, Vector},
    model::{Conversation, ConversationId, Flags, Kind, MessageId, RecalledAs, UserKey},
    store::{HistoryRow, Prefetched, Result, ScanOrder, SkippingDamage, Summary},
};
use std::{
    cmp::Reverse,
    collections::{BTreeSet, BinaryHeap},
    sync::Arc,
};

/// Conversations that are read from the store at a time.
const ROWS: usize = crate::small_in_tests(256, 2);
/// Maximum number of conversations in an [`Order`].
const MAX_ORDER: usize = crate::small_in_tests(20_000, 3);

/// A conversation as its user sees it.
#[derive(Clone, Debug, PartialEq)]
pub struct Listed {
    /// The conversation.
    pub conversation: Conversation,
    /// Its newest message that is not deleted for the user, if one was found.
    pub last: Option<Arc<Item>>,
    /// Whether `last` is shortened.
    pub preview: bool,
    /// Unread messages, at most [`MAX_UNREAD`].
    pub unread: usize,
    /// See [`Unread::partial`].
    pub unread_partial: bool,
    /// The oldest unread message that was counted.
    pub first_unread: Option<MessageId>,
    /// The newest unread message that mentions the user.
    pub mention: Option<MessageId>,
    /// The newest message that the other user has read, also in a group that appears as a private chat.
    pub receipt: MessageId,
    /// Whether the user gets no push notifications for it.
    pub do_not_disturb: bool,
    /// Whether it is listed before others.
    pub pinned: bool,
    /// Whether the user has marked it as unread.
    pub marked_unread: bool,
}

impl Listed {
    /// Replaces a large message with its [preview](Item::preview).
    pub fn shorten(&mut self) {
        if let Some(short) = self.last.as_ref().and_then(|item| item.preview()) {
            self.last = Some(short);
            self.preview = true;
        }
    }
}

/// Which page of the list to read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ListRequest {
    /// The page has conversations whose newest message is older than this. The first page
    /// ([`MessageId::MAX`]) begins with all pinned conversations, which later pages omit.
    pub before: MessageId,
    /// Maximum number of conversations, without pinned ones.
    pub limit: usize,
    /// The page ends with the conversation that makes its size exceed this.
    pub bytes: usize,
    /// Whether large contents are shortened.
    pub preview: bool,
}

/// A page of the list, newest first.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ListPage {
    /// The conversations.
    pub listed: Vec<Listed>,
    /// Where the next page begins, if there may be more.
    pub next: Option<MessageId>,
}

/// The conversations that follow a page, as they were ordered when that page was read.
#[derive(Debug)]
pub struct Order {
    /// Oldest first, so that a page pops its conversations from the end.
    places: Vec<Place>,
    /// Whether `places` reaches the end of the list. `false` if older ones did not fit.
    complete: bool,
    /// The [`ListPage::next`] of the page. While a page is filled, the id of the last place that was taken.
    before: MessageId,
}

/// A conversation that may be listed, with the id of its newest message, by which it is sorted.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Place {
    newest: MessageId,
    id: ConversationId,
    conversation: Conversation,
}

/// Reads the conversations of a user.
struct Lister<'a> {
    view: View<'a>,
    user: &'a UserKey,
    reader: Reader<'a>,
    summaries: Summaries,
}

/// A listed conversation before its unread messages are counted.
struct Candidate {
    id: ConversationId,
    summary: Summary,
    newest: MessageId,
    /// The newest message of a group. `None` for a conversation of two users, whose message is loaded later,
    /// and for a group in which the search has given up (`Newest::Before`).
    last: Option<Arc<Item>>,
    /// Which messages of the group the user sees, see [`Lister::newest_readable`]. `None` for a conversation
    /// of two users.
    access: Option<Access>,
}

impl Candidate {
    /// The messages of a group that can be unread. Those from before a join are not among them.
    fn received(&self) -> Option<Access> {
        self.access.clone().map(|access| Access { open: false, ..access })
    }
}

impl<'a> Lister<'a> {
    fn new(view: View<'a>, user: &'a UserKey) -> Result<Self> {
        Ok(Self { view, user, reader: view.reader(user)?, summaries: Summaries::read(view, user)? })
    }

    /// Passes each conversation with a message to `each`, in no particular order. For a group, it also passes
    /// which messages the user receives.
    fn places(&self, mut each: impl FnMut(Place, Option<&Access>)) -> Result<()> {
        self.summaries.for_each(self.view, |id, summary| {
            if let Some(newest) = summary.newest.filter(|newest| !summary.removed.covers(newest.item)) {
                each(Place { newest: newest.message, id, conversation: summary.conversation.clone() }, None);
            }
        })?;

        for groups in memberships::current(self.view, self.user)?.chunks(ROWS) {
            let ids: Vec<_> = groups.iter().flat_map(|group| [group.id, group.id.imported()]).collect();
            let last_rows = self.view.store.last_messages(&ids, self.view.end.seq)?;
            for (group, last_rows) in groups.iter().zip(last_rows.chunks(2)) {
                if let Some(newest) = self.newest_in_group(group, last_rows)? {
                    each(
                        Place { newest, id: group.id, conversation: group.conversation.clone() },
                        Some(&group.access),
                    );
                }
            }
        }
        Ok(())
    }

    /// The id by which a group is ordered. `last_rows` has its last message, and its last imported one.
    fn newest_in_group(&self, group: &Joined, last_rows: &[Option<HistoryRow>]) -> Result<Option<MessageId>> {
        // Usually the user sees the last row. Otherwise, search the history for a message that the user sees.
        // A `DIRECTED` message is for some members only, and its row does not tell which.
        let rows = last_rows.iter().flatten().map(|(_, row)| row);
        let Some(row) = rows.max_by_key(|row| row.message) else { return Ok(None) };

        let reader = self.reader.in_group(&group.access);
        if is_shown(reader, row) && !row.flags.has(Flags::DIRECTED) {
            return Ok(Some(row.message));
        }

        let Some(key) = GroupKey::named_by(self.user, &group.conversation) else { return Ok(None) };
        Ok(match self.newest_readable(&key, &mut group.access.clone())? {
            Newest::Message(item) => Some(item.concerned().message),
            Newest::Before(id) => Some(id),
            Newest::Nothing => None,
        })
    }

    /// The newest message that a member can read. Opens `access` if the history is open, and the member has
    /// not received the newest message.
    fn newest_readable(&self, group: &GroupKey, access: &mut Access) -> Result<Newest> {
        let newest = |access: &Access| {
            let reader = self.reader.in_group(access);
            history::newest(self.view, group.conversation(), reader)
        };

        // A message since the last join is newer than all that an open history adds.
        let received = newest(access)?;
        let is_since_join = matches!(&received, Newest::Message(item) if item.at() >= access.changes.term());
        if is_since_join || !memberships::has_open_history(self.view, group)? {
            return Ok(received);
        }

        access.open = true;
        newest(access)
    }

    /// The pinned conversations, and the order of the others before `before`.
    fn order(&self, settings: &Settings, before: MessageId) -> Result<(Vec<Place>, Order)> {
        let mut pinned = Vec::new();
        let mut newest = BinaryHeap::new();
        // The newest message of the conversations that do not fit into the order.
        let mut dropped = None;
        self.places(|place, _| {
            if settings.pinned.contains(&place.conversation) {
                pinned.push(place);
            } else if place.newest < before {
                newest.push(Reverse(place));
                if newest.len() > MAX_ORDER {
                    dropped = dropped.max(newest.pop().map(|Reverse(place)| place.newest));
                }
            }
        })?;

        pinned.sort_unstable_by(|a, b| b.cmp(a));
        let mut places: Vec<_> = newest.into_iter().map(|Reverse(place)| place).collect();
        places.sort_unstable();

        // The next page begins below an id, so conversations whose newest messages have the same id must stay
        // together. Drop all that share the id of a dropped one, unless that would leave none.
        if places.last().is_some_and(|last| Some(last.newest) > dropped) {
            places.retain(|place| Some(place.newest) > dropped);
        }
        Ok((pinned, Order { places, complete: dropped.is_none(), before }))
    }

    /// The current state of these conversations. `None` for those that are not listed.
    fn candidates(&self, places: &[Place]) -> Result<Vec<Option<Candidate>>> {
        let ids: Vec<_> = places.iter().map(|place| place.id).collect();
        let summaries = self.summaries.get(self.view, &ids)?;
        places.iter().zip(summaries).map(|(place, summary)| self.candidate(place, summary)).collect()
    }

    fn candidate(&self, place: &Place, summary: Option<Summary>) -> Result<Option<Candidate>> {
        let Place { id, conversation, .. } = place.clone();
        let summary = summary.unwrap_or(Summary {
            conversation,
            newest: None,
            read: Vector::new(),
            removed: Vector::new(),
            receipt: MessageId::default(),
        });

        if summary.conversation.kind.is_between_two() {
            self.candidate_of_two(id, summary)
        } else {
            self.candidate_of_group(id, summary)
        }
    }

    /// `None` if the conversation has no message, or the user has removed it from the list.
    fn candidate_of_two(&self, id: ConversationId, summary: Summary) -> Result<Option<Candidate>> {
        let Some(newest) = summary.newest else { return Ok(None) };

        // An imported message does not bring a removed conversation back. Only the item tells whether it is
        // imported, so load it if the id has the form of an imported one.
        let needs_item = newest.message.old_id().is_some() && !summary.removed.is_empty();
        let is_removed = if needs_item && let Some(item) = self.view.item(newest.seq)? {
            imported::is_removed(self.view, id, &summary.removed, &item)?
        } else {
            summary.removed.covers(newest.item)
        };
        if is_removed {
            return Ok(None);
        }

        Ok(Some(Candidate { id, summary, newest: newest.message, last: None, access: None }))
    }

    /// `None` if the user is no member, sees no message, or has removed the group from the list.
    fn candidate_of_group(&self, id: ConversationId, summary: Summary) -> Result<Option<Candidate>> {
        let Some(group) = GroupKey::named_by(self.user, &summary.conversation) else { return Ok(None) };
        let mut access = access(self.view, &group, self.user.id())?;
        if !access.changes.is_member() {
            return Ok(None);
        }

        let (newest, last) = match self.newest_readable(&group, &mut access)? {
            Newest::Message(item) if !imported::is_removed(self.view, id, &summary.removed, &item)? => {
                (item.concerned().message, Some(item))
            }
            Newest::Before(id) => (id, None),
            Newest::Message(_) | Newest::Nothing => return Ok(None),
        };
        Ok(Some(Candidate { id, summary, newest, last, access: Some(access) }))
    }

    /// The newest message that is not deleted for the user, with its amendments, such as edits.
    fn last(&self, view: View<'_>, candidate: &Candidate) -> Result<Option<Arc<Item>>> {
        let reader = self.reader.within(candidate.access.as_ref());
        if let Some(item) = candidate.last.clone() {
            let mut amendments = Amendments::of(view, candidate.id, reader, ScanOrder::Descending)?;
            let is_deleted = item.recalled_as().has(RecalledAs::DELETED);
            if !is_deleted && !amendments.hides(view, item.concerned().message, item.at())? {
                let (amended, _cost) = amendments.apply(view, reader, item)?;
                return Ok(Some(amended));
            }
        } else if candidate.access.is_some() {
            // The search in this group has found no message that the user sees.
            return Ok(None);
        }

        // The newest message is deleted or not loaded yet, so read the history from its id downwards.
        let before = MessageId(candidate.newest.0.saturating_add(1));
        Ok(match history::newest_kept(view, candidate.id, reader, before)? {
            Newest::Message(item) => Some(item),
            Newest::Nothing | Newest::Before(_) => None,
        })
    }

    /// Fetches the rows and items that [`Self::list`] usually needs, in two reads.
    ///
    /// This loads up to one item per candidate. Pass at most [`ITEMS`] candidates to limit memory use.
    fn prefetch(&self, candidates: &[Option<Candidate>]) -> Result<Prefetched<'a>> {
        let mut seqs = Vec::new();
        // The conversation ids under which the rows of messages and amendments are stored.
        let mut homes = Vec::new();
        for candidate in candidates.iter().flatten() {
            homes.push(candidate.id);
            homes.extend(Amendments::homes(candidate.id, self.reader));
            if candidate.access.is_none() {
                homes.push(candidate.id.imported());
                seqs.extend(candidate.summary.newest.map(|newest| newest.seq));
            }
        }
        Prefetched::items_at(self.view.store, &seqs)?.and_last_pages(&homes, self.view.end.seq, FIRST_ROWS)
    }

    /// Counts the unread messages of a conversation, unless the user has removed it from the list.
    fn count_unread(
        &self,
        place: &Place,
        access: Option<&Access>,
        summary: Option<Summary>,
    ) -> Result<Unread> {
        let read = summary.as_ref().map_or_default(|summary| summary.read.clone());
        let was_removed = summary.as_ref().is_some_and(|summary| !summary.removed.is_empty());
        if was_removed && self.candidate(place, summary)?.is_none() {
            return Ok(Unread::default());
        }
        count_unread(self.view, place.id, self.reader.within(access), &read)
    }

    /// Loads the last message of a conversation, and counts its unread ones.
    fn list(&self, view: View<'_>, candidate: Candidate, settings: &Settings) -> Result<Listed> {
        let received = candidate.received();
        let unread =
            unread(view, candidate.id, self.reader.within(received.as_ref()), &candidate.summary.read)?;
        let last = self.last(view, &candidate)?;

        let Summary { conversation, mut receipt, .. } = candidate.summary;
        // Without a receipt from the other user, the imported messages count as read.
        if conversation.kind == Kind::Private && receipt == MessageId::default() {
            receipt = imported::read_upto(view, candidate.id)?.unwrap_or_default();
        }
        if conversation.kind == Kind::Group
            && let Some(group) = GroupKey::named_by(self.user, &conversation)
        {
            let reader = self.reader.within(candidate.access.as_ref());
            receipt = receipts::read_by_peer(view, &group, reader)?.unwrap_or_default();
        }

        Ok(Listed {
            last,
            preview: false,
            unread: unread.count,
            unread_partial: unread.partial,
            first_unread: unread.first,
            mention: unread.mention,
            receipt,
            do_not_disturb: settings.do_not_disturb.contains(&conversation),
            pinned: settings.pinned.contains(&conversation),
            marked_unread: settings.marked_unread.contains(&conversation),
            conversation,
        })
    }
}

/// A page that is being filled.
struct Filling<'a> {
    lister: Lister<'a>,
    settings: Settings,
    request: ListRequest,
    listed: Vec<Listed>,
}

impl Filling<'_> {
    /// Adds all pinned conversations. They do not count towards the limits of the others.
    fn add_pinned(&mut self, pinned: &[Place]) -> Result<()> {
        let mut total = 0;
        for places in pinned.chunks(ITEMS) {
            let candidates = self.lister.candidates(places)?;
            let store = self.lister.prefetch(&candidates)?;
            for candidate in candidates.into_iter().flatten() {
                self.add(&store, candidate, &mut total)?;
            }
        }
        Ok(())
    }

    /// Takes the newest conversations from `rest` until the page is full.
    fn add_newest(&mut self, rest: &mut Order) -> Result<()> {
        let ListRequest { before, limit, bytes, .. } = self.request;
        // A full page still takes conversations whose newest message has the same id as that of its last one.
        let continues = |rest: &Order, count: usize, total: usize| {
            let has_room = count < limit && total <= bytes;
            rest.places.last().is_some_and(|next| has_room || next.newest == rest.before)
        };

        // Read the candidates in batches. `total` is the size of the last messages so far, in bytes.
        let mut count = 0;
        let mut total = 0;
        while continues(rest, count, total) {
            let wanted = limit.saturating_sub(count).clamp(1, ITEMS);
            let newest_places = &rest.places[rest.places.len().saturating_sub(wanted)..];
            let mut candidates = self.lister.candidates(newest_places)?;
            let store = self.lister.prefetch(&candidates)?;

            while continues(rest, count, total)
                && let Some(candidate) = candidates.pop()
                && let Some(place) = rest.places.pop()
            {
                rest.before = place.newest;
                // A conversation that has a new message since it was ordered belongs to an earlier page.
                if let Some(candidate) = candidate
                    && candidate.newest < before
                {
                    self.add(&store, candidate, &mut total)?;
                    count += 1;
                }
            }
        }
        Ok(())
    }

    /// Adds a conversation, and adds the approximate size of its last message to `total`.
    fn add(&mut self, store: &Prefetched<'_>, candidate: Candidate, total: &mut usize) -> Result<()> {
        let view = View { store, ..self.lister.view };
        let mut listed = self.lister.list(view, candidate, &self.settings)?;
        if self.request.preview || *total > self.request.bytes {
            listed.shorten();
        }

        *total += listed.last.as_ref().map_or(0, |item| item.weight());
        self.listed.push(listed);
        Ok(())
    }
}

/// A page of the user's conversations. `order` is what an earlier call has left there, or `None`.
///
/// The first page has all pinned conversations. Conversations whose newest messages have the same id are
/// never split between pages. If a page exceeds its size for these reasons, the further contents are
/// shortened.
pub fn conversation_page(
    view: View<'_>,
    user: &UserKey,
    request: ListRequest,
    order: &mut Option<Order>,
) -> Result<ListPage> {
    let store = SkippingDamage { store: view.store };
    let view = View { store: &store, ..view };
    let lister = Lister::new(view, user)?;
    let settings = settings(view, user)?;

    let (pinned, mut rest) = match order.take() {
        Some(rest) if rest.before == request.before && !rest.places.is_empty() => (Vec::new(), rest),
        _ => lister.order(&settings, request.before)?,
    };

    let mut filling = Filling { lister, settings, request, listed: Vec::new() };
    let is_first_page = request.before == MessageId::MAX;
    if is_first_page {
        filling.add_pinned(&pinned)?;
    }
    filling.add_newest(&mut rest)?;

    let mut page = ListPage { listed: filling.listed, next: None };
    if !rest.places.is_empty() || !rest.complete {
        page.next = Some(rest.before);
        *order = Some(rest);
    }
    Ok(page)
}

/// Like [`conversation_page`], without `preview` and without a saved order. Also returns whether there may be
/// more.
pub fn conversations(
    view: View<'_>,
    user: &UserKey,
    before: MessageId,
    limit: usize,
    bytes: usize,
) -> Result<(Vec<Listed>, bool)> {
    let page =
        conversation_page(view, user, ListRequest { before, limit, bytes, preview: false }, &mut None)?;
    Ok((page.listed, page.next.is_some()))
}

/// One conversation, if it is listed.
pub fn conversation(view: View<'_>, user: &UserKey, which: &Conversation) -> Result<Option<Listed>> {
    let store = SkippingDamage { store: view.store };
    let view = View { store: &store, ..view };
    let lister = Lister::new(view, user)?;
    // `candidates` does not read `newest`.
    let place = Place { newest: MessageId::MAX, id: which.id(user), conversation: which.clone() };
    let Some(candidate) = lister.candidates(&[place])?.pop().flatten() else { return Ok(None) };
    lister.list(view, candidate, &settings(view, user)?).map(Some)
}

/// Unread messages of all conversations together: [`Unread::count`] and [`Unread::partial`].
pub fn all_unread(view: View<'_>, user: &UserKey) -> Result<Unread> {
    sum_unread(view, user, |_| true)
}

/// The number on an application's icon: [`all_unread`] without the conversations that the user has muted.
pub fn unmuted_unread(view: View<'_>, user: &UserKey) -> Result<Unread> {
    let muted = super::conversations_with(view, user, ConversationSetting::DoNotDisturb)?;
    let muted: BTreeSet<_> = muted.into_iter().map(|(conversation, _)| conversation).collect();
    sum_unread(view, user, |conversation| !muted.contains(conversation))
}

fn sum_unread(view: View<'_>, user: &UserKey, is_included: impl Fn(&Conversation) -> bool) -> Result<Unread> {
    let store = SkippingDamage { store: view.store };
    let view = View { store: &store, ..view };
    let lister = Lister::new(view, user)?;

    let mut places = Vec::new();
    lister.places(|place, access| {
        if is_included(&place.conversation) && access.is_none_or(|access| access.changes.is_member()) {
            places.push((place, access.cloned()));
        }
    })?;
    // The newest conversations are the most likely to reach the limit.
    places.sort_unstable_by(|(a, _), (b, _)| b.cmp(a));

    let mut total = Unread::default();
    for places in places.chunks(ROWS) {
        let ids: Vec<_> = places.iter().map(|(place, _)| place.id).collect();
        for ((place, access), summary) in places.iter().zip(lister.summaries.get(view, &ids)?) {
            let unread = lister.count_unread(place, access.as_ref(), summary)?;
            total.count += unread.count;
            total.partial |= unread.partial;
            if total.count >= MAX_UNREAD {
                return Ok(Unread { count: MAX_UNREAD, ..Unread::default() });
            }
        }
    }
    Ok(total)
}
