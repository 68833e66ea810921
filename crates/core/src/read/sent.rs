//! Finds the messages of a sender, for operators and moderators. The result includes messages that users have
//! deleted for themselves.
//!
//! This module scans the rows of each conversation. Rows are sorted by message id, and an id contains the
//! time of the sender's clock. That can be `MAX_ID_AGE` before or `MAX_ID_AHEAD` after `row.at`, when a node
//! accepted the message. So a scan covers a wider range of ids, and filters by `row.at`.

use super::{View, copies::message, rows::Rows};
use crate::{
    access::{MAX_ID_AGE, MAX_ID_AHEAD},
    log::Item,
    model::{ConversationId, MessageId, Timestamp, UserId},
    store::{Result, Row, ScanOrder},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::RangeInclusive,
    sync::Arc,
};

/// About this many rows are read for one page, in all conversations together.
const MAX_ROWS: usize = crate::small_in_tests(50_000, 6);

/// A page of messages.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SentPage {
    /// The messages, newest first.
    pub messages: Vec<Arc<Item>>,
    /// The highest id of the next page, if there may be more.
    pub next: Option<MessageId>,
}

/// The newest messages of `sender` in these conversations and this period, up to the id `last`. A page has
/// more than `limit` messages only if its last id occurs in several conversations: `next` is only an id, so a
/// page cannot end between them.
pub fn sent_by(
    view: View<'_>,
    sender: UserId,
    conversations: &[ConversationId],
    period: RangeInclusive<Timestamp>,
    last: MessageId,
    limit: usize,
) -> Result<SentPage> {
    let lowest = MessageId::at(period.start().minus(MAX_ID_AGE));
    let highest = MessageId::last_at(period.end().plus(MAX_ID_AHEAD)).min(last);
    let is_wanted = |row: &Row| row.sender == sender.short() && period.contains(&row.at);
    let Candidates { messages, unsearched } =
        candidates(view, conversations, lowest..=highest, limit, is_wanted)?;

    // Below `unsearched`, some conversation may have further messages, so the page ends there. `None` is less
    // than every `Some`.
    let complete = messages.into_iter().rev().take_while(|(id, _)| Some(*id) > unsearched);
    let mut page = SentPage { messages: Vec::new(), next: unsearched };
    let mut previous = None;
    for (id, conversation) in complete {
        if page.messages.len() >= limit && previous != Some(id) {
            page.next = Some(id);
            break;
        }
        previous = Some(id);
        // A row has only half of the sender's id, so the item is checked again.
        page.messages.extend(message(view, conversation, id, |item| item.concerned().user == sender)?);
    }
    Ok(page)
}

/// What a search of the rows of several conversations has found.
#[derive(Default)]
struct Candidates {
    messages: BTreeSet<(MessageId, ConversationId)>,
    /// The highest id that was not searched in some conversation. `None` if all were searched to their end.
    unsearched: Option<MessageId>,
}

/// Searches each conversation from its newest message, until it has yielded more than `limit` messages or
/// used its share of [`MAX_ROWS`].
fn candidates(
    view: View<'_>,
    conversations: &[ConversationId],
    ids: RangeInclusive<MessageId>,
    limit: usize,
    is_wanted: impl Fn(&Row) -> bool,
) -> Result<Candidates> {
    let mut candidates = Candidates::default();
    for &conversation in conversations {
        let mut scan = Rows::new(view, conversation, ids.clone(), ScanOrder::Descending).with_imported();
        let in_earlier_conversations = candidates.messages.len();
        let mut searched = 0;
        while let Some(page) = scan.next()? {
            searched += page.len();
            let wanted = page.iter().filter(|(_, row)| is_wanted(row));
            candidates.messages.extend(wanted.map(|(id, _)| (*id, conversation)));

            if candidates.messages.len() - in_earlier_conversations > limit
                || searched >= MAX_ROWS / conversations.len()
            {
                break;
            }
        }
        candidates.unsearched = candidates.unsearched.max(scan.position());
    }
    Ok(candidates)
}

/// The ids of the messages that each sender has sent in a period, newest first. A sender can have several
/// periods. For each period, about the last `rows` messages that the conversation has up to its end are
/// searched. No message is searched twice.
pub fn recently_sent(
    view: View<'_>,
    conversation: ConversationId,
    periods: &[(UserId, RangeInclusive<Timestamp>)],
    rows: usize,
) -> Result<BTreeMap<UserId, Vec<MessageId>>> {
    let mut by_sender = BTreeMap::<_, Vec<_>>::new();
    let mut lowest = MessageId::MAX;
    // The highest ids of the periods that no scan has reached yet.
    let mut ends = BTreeSet::new();
    for (sender, period) in periods {
        by_sender.entry(sender.short()).or_default().push((*sender, period));
        lowest = lowest.min(MessageId::at(period.start().minus(MAX_ID_AGE)));
        ends.insert(MessageId::last_at(period.end().plus(MAX_ID_AHEAD)));
    }

    let mut sent = BTreeMap::<_, Vec<_>>::new();
    while let Some(highest) = ends.pop_last() {
        let mut scan = Rows::new(view, conversation, lowest..=highest, ScanOrder::Descending);
        let mut searched = 0;
        while searched < rows
            && let Some(page) = scan.next()?
        {
            searched += page.len();
            for (id, row) in &page {
                let mut periods = by_sender.get(&row.sender).into_iter().flatten();
                if let Some((sender, _)) = periods.find(|(_, period)| period.contains(&row.at)) {
                    sent.entry(*sender).or_default().push(*id);
                }
            }
            // The scan has reached a further period. `None`, after the last row, is below all ids.
            while ends.last().copied() > scan.position() {
                ends.pop_last();
                searched = 0;
            }
        }
        if scan.position().is_none() {
            break;
        }
    }

    // A message that was sent again at another node has several rows, which are adjacent.
    sent.values_mut().for_each(Vec::dedup);
    Ok(sent)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        model::Kind,
        read::Position,
        store::{
            Batch, MemoryStore, Store as _,
            conformance::{Author, user},
        },
    };
    use proptest::prelude::*;

    #[test]
    fn each_period_has_its_own_number_of_searched_messages() {
        const MINUTE: u64 = 60_000;
        let mut author = Author::new(1);
        let senders = ["ann", "bo"].into_iter().cycle();
        let message = |(minute, from)| author.message(from, Kind::Group, "club", minute * MINUTE, "hi");
        let items: Vec<_> = (1..=1_000).zip(senders).map(message).collect();
        let store = MemoryStore::default();
        let state = store.append(&Batch { items: items.clone(), ..Batch::default() }).unwrap().state;
        let end = Position { seq: state.seq, vector: state.vector.into() };

        let [ann, bo] = ["ann", "bo"].map(|name| UserId::of(&user(name)));
        let minutes =
            |first, last| Timestamp::from_millis(first * MINUTE)..=Timestamp::from_millis(last * MINUTE);
        let periods = [(ann, minutes(101, 103)), (bo, minutes(102, 102)), (ann, minutes(999, 1_000))];
        let view = View { store: &store, end: &end };
        let sent = recently_sent(view, items[0].concerned().conversation, &periods, 100).unwrap();

        let id = |minute: usize| items[minute - 1].concerned().message;
        assert_eq!(sent, [(ann, vec![id(999), id(103), id(101)]), (bo, vec![id(102)])].into());
    }

    proptest! {
        /// A message is a sender, a group and a time. Equal senders and times give equal ids, also in
        /// different groups.
        #[test]
        fn the_pages_have_each_message_of_the_period_once(
            messages in prop::collection::vec((0..3_usize, 0..3_usize, 1..40_u64), 0..60),
            since in 0..20_u64,
            limit in 1..5_usize,
        ) {
            let (mut author, groups) = (Author::new(1), ["a", "b", "c"]);
            let item = |(from, to, ms): (usize, usize, u64)| {
                author.message(["ann", "ann", "bo"][from], Kind::Group, groups[to], ms, "hi")
            };
            let items: Vec<_> = messages.into_iter().map(item).collect();
            let store = MemoryStore::default();
            let state = store.append(&Batch { items: items.clone(), ..Batch::default() }).unwrap().state;
            let end = Position { seq: state.seq, vector: state.vector.into() };
            let ann = UserId::of(&user("ann"));
            let period = Timestamp::from_millis(since)..=Timestamp::from_millis(30);
            let key = |item: &Arc<Item>| (item.concerned().message, item.concerned().conversation);
            let own = items.iter().filter(|item| item.concerned().user == ann && period.contains(&item.at()));
            let expected: Vec<_> = own.map(key).collect::<BTreeSet<_>>().into_iter().rev().collect();

            let conversations = groups.map(|id| ConversationId::of(Kind::Group, user("ann").app(), "", id));
            let (mut found, mut next) = (Vec::new(), Some(MessageId::MAX));
            while let Some(last) = next {
                let view = View { store: &store, end: &end };
                let page = sent_by(view, ann, &conversations, period.clone(), last, limit).unwrap();
                prop_assert!(page.next < next);
                prop_assert!(page.messages.len() < limit + groups.len());
                found.extend(page.messages.iter().map(key));
                next = page.next;
            }
            prop_assert_eq!(found, expected);
        }
    }
}
