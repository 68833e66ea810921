//! The entries of a session, from their arrival until the client has confirmed them.
//!
//! The client learns of entries by a notice, pulls a page of them, and confirms it. Entries that have no form
//! in the vendor's protocol count as confirmed once all earlier ones are.
//!
//! Invariant: the device's cursor covers only what is confirmed. A lost connection can repeat a page, but not
//! lose one.
//!
//! The client *confirms* pages, and the adapter then *acknowledges* their entries to the state machine, which
//! makes room for more. Something is *visible* if the client gets it.

use super::{
    devices::Device,
    messages::{self, Delivery, PAGE_BYTES},
    notice::Notice,
    schema::{Down, Pulled},
};
use hongyan_core::{
    log::{Amend, Body, Item, Vector},
    model::{ConversationId, Flags, Message, MessageId, UserKey},
    read::Entry,
};
use std::{
    collections::VecDeque,
    sync::Arc,
    time::{Duration, Instant},
};

/// Clients drop an answer that arrives 30 s after their pull, but some still confirm it.
const CONFIRM_WITHIN: Duration = Duration::from_secs(25);
/// Number of ids that are remembered to recognise copies.
const MAX_RECENT_IDS: usize = 256;
/// An empty queue with room for more things than this is freed, so that an idle session needs little memory.
const MAX_IDLE_CAPACITY: usize = 8;

#[derive(Debug)]
enum Queued {
    Entry {
        delivery: Delivery,
        /// Whether the client gets it.
        visible: bool,
    },
    /// A message that is not stored, and so is no entry.
    Status(Delivery),
    Cursor(Vector),
}

/// What the confirmation of a page adds: a number of entries, and a cursor that covers them.
#[derive(Debug, Default)]
struct Progress {
    entries: u64,
    cursor: Vector,
}

/// A page that the client has not confirmed.
#[derive(Debug)]
struct SentPage {
    /// The number of its pull.
    pull: u16,
    pulled_at: Instant,
    progress: Progress,
    /// Whether the client has sent a confirmation that proves nothing. See [`Inbox::doubt`].
    is_doubted: bool,
}

/// See the module documentation.
#[derive(Debug, Default)]
pub struct Inbox {
    /// Known after the first pull.
    pub device: Option<Arc<Device>>,
    pub notice: Notice,
    /// The client is about to change nodes, so it gets no more entries.
    pub closed: bool,
    /// Bounded, because the state machine sends only a limited number of unacknowledged entries, and
    /// `status_bytes` limits the rest.
    queue: VecDeque<Queued>,
    status_bytes: usize,
    /// How many of the queued things the client gets.
    visible: usize,
    /// Whether the catch-up is complete.
    live: bool,
    /// The number and the time of the pull that waits for its answer.
    pull: Option<(u16, Instant)>,
    unconfirmed: Option<SentPage>,
    /// How many entries the client has confirmed.
    confirmed: u64,
    /// How many of the confirmed entries were acknowledged to the state machine.
    acknowledged: u64,
    /// Hashes of the newest ids that the client has, with their conversations.
    recent: VecDeque<u64>,
}

/// The newest message that was read, if `message` is a receipt in a private conversation.
fn named_in_receipt(message: &Message) -> Option<MessageId> {
    if &*message.class != messages::RECEIPT {
        return None;
    }
    let content = hongyan_core::model::json::parse(message.content.json()).ok()?;
    content["messageUId"].as_str()?.parse().ok()
}

impl Inbox {
    /// Remembers that the client has this id of a conversation. Returns `false` if it had it before.
    pub fn remember(&mut self, conversation: ConversationId, id: MessageId) -> bool {
        let short = (id.0 ^ conversation.0) as u64;
        if self.recent.contains(&short) {
            return false;
        }
        if self.recent.len() == MAX_RECENT_IDS {
            self.recent.pop_front();
        }
        self.recent.push_back(short);
        true
    }

    pub fn add_entry(&mut self, user: &UserKey, entry: &Entry) {
        let (delivery, visible) = match entry {
            Entry::Item(item) => (Delivery::Item(item.clone()), self.admit(user, item)),
            Entry::Gap(gap) => {
                (Delivery::Gap(Box::new(gap.clone())), messages::is_known(gap.conversation.kind))
            }
        };
        self.queue.push_back(Queued::Entry { delivery, visible });
        if visible {
            self.count_visible();
        }
    }

    /// Drops the message if more than `limit` bytes of such messages are waiting.
    pub fn add_status(&mut self, message: &Message, limit: usize) {
        if messages::is_known(message.kind) {
            self.add_unstored(Delivery::Status(Arc::new(message.clone())), limit);
        }
    }

    /// Adds a command of the adapter. It counts as a status message.
    pub fn add_command(&mut self, command: Down, limit: usize) {
        self.add_unstored(Delivery::Command(Box::new(command)), limit);
    }

    fn add_unstored(&mut self, delivery: Delivery, limit: usize) {
        if self.status_bytes <= limit {
            self.status_bytes += delivery.size();
            self.queue.push_back(Queued::Status(delivery));
            self.count_visible();
        }
    }

    pub fn add_cursor(&mut self, cursor: &Vector) {
        match self.queue.back_mut() {
            Some(Queued::Cursor(last)) => last.merge(cursor),
            _ => self.queue.push_back(Queued::Cursor(cursor.clone())),
        }
    }

    pub const fn set_live(&mut self) {
        self.live = true;
    }

    fn count_visible(&mut self) {
        self.visible += 1;
        if self.pull.is_none() && !self.closed {
            self.notice.raise();
        }
    }

    /// Decides whether the client gets this item, and remembers its id, so that it gets no copy later.
    fn admit(&mut self, user: &UserKey, item: &Item) -> bool {
        match &item.body {
            Body::Message(message) => self.admit_message(user, item, message),
            Body::Recall(recall) => {
                messages::is_known(recall.kind)
                    && self.remember(item.concerned().conversation, messages::recall_id(recall.id))
            }
            Body::Read(mark) if mark.user == *user => messages::is_known(mark.conversation.kind),
            Body::Read(mark) => mark
                .newest
                .is_some_and(|read| self.remember(item.concerned().conversation, messages::receipt_id(read))),
            Body::Amendment(amendment) => {
                matches!(amendment.change, Amend::Expansion(_))
                    && messages::is_known(amendment.conversation.kind)
            }
            _ => false,
        }
    }

    fn admit_message(&mut self, user: &UserKey, item: &Item, message: &Message) -> bool {
        // A receipt is followed by its sender's read mark, which would become the same receipt again.
        // Remembering its id suppresses that.
        if let Some(read) = named_in_receipt(message) {
            self.remember(item.concerned().conversation, messages::receipt_id(read));
        }

        let is_others_read_mark = &*message.class == messages::READ_ELSEWHERE && message.from != *user;
        if !messages::is_known(message.kind) || message.flags.has(Flags::RECALLED) || is_others_read_mark {
            return false;
        }

        // The id of an interrupted stream is not remembered, because its whole text can still arrive with
        // that id.
        message.is_interrupted() || self.remember(item.concerned().conversation, item.concerned().message)
    }

    /// The client pulls. Returns whether it was expected to.
    pub fn pulled(&mut self, id: u16) -> bool {
        self.pull = Some((id, Instant::now()));
        std::mem::replace(&mut self.notice, Notice::Quiet).is_sent()
    }

    /// The client has the answer to the pull `id`, or to its last one. Returns `false` if it may have dropped
    /// that answer.
    pub fn confirm(&mut self, id: Option<u16>) -> bool {
        let page = self.unconfirmed.take_if(|page| id.is_none_or(|id| id == page.pull));
        let Some(SentPage { pulled_at, progress, .. }) = page else { return true };
        if pulled_at.elapsed() > CONFIRM_WITHIN {
            // The client may lack this page. Without its device, the session no longer advances the stored
            // cursor, so the next session gets the page again.
            self.device = None;
            return false;
        }
        self.advance(&progress);
        true
    }

    /// The client has confirmed the answer to the pull `id`, but may have dropped it. A notice finds out: a
    /// client that has the answer pulls at once, which confirms the page. One that still waits for it pulls
    /// too late. Returns whether this is the first confirmation of that page.
    pub fn doubt(&mut self, id: u16) -> bool {
        let Some(page) = self.unconfirmed.as_mut().filter(|page| page.pull == id && !page.is_doubted) else {
            return false;
        };
        page.is_doubted = true;
        self.notice.raise();
        true
    }

    /// The session ends, and returns its browser. A doubted page counts as confirmed, because a page that is
    /// closed cannot pull again, and would get its last messages twice.
    pub fn end(&mut self) -> Option<Arc<Device>> {
        if self.unconfirmed.as_ref().is_some_and(|page| page.is_doubted) {
            self.confirm(None);
        }
        self.device.take()
    }

    /// Whether the client has confirmed everything that it was sent.
    pub const fn is_confirmed(&self) -> bool {
        self.unconfirmed.is_none()
    }

    fn advance(&mut self, progress: &Progress) {
        self.confirmed += progress.entries;
        if let Some(device) = &self.device {
            device.advance(&progress.cursor);
        }
    }

    /// Whether the client gets the next thing in the queue.
    fn is_next_visible(&self) -> bool {
        matches!(self.queue.front(), Some(Queued::Entry { visible: true, .. } | Queued::Status(_)))
    }

    /// Removes the things at the front of the queue that the client does not get.
    fn skip_invisible(&mut self, progress: &mut Progress) {
        while !self.queue.is_empty() && !self.is_next_visible() {
            self.pop(progress);
        }
    }

    /// Removes the next thing, and returns it if the client gets it.
    fn pop(&mut self, progress: &mut Progress) -> Option<Delivery> {
        let delivery = match self.queue.pop_front()? {
            Queued::Entry { delivery, visible } => {
                progress.entries += 1;
                // Each node's items arrive in the order of their numbers, so the cursor can advance with
                // every item, wherever the page ends.
                if let Delivery::Item(item) = &delivery {
                    progress.cursor.add(item.id);
                }
                visible.then_some(delivery)
            }
            Queued::Status(delivery) => {
                self.status_bytes -= delivery.size();
                Some(delivery)
            }
            Queued::Cursor(cursor) => {
                progress.cursor.merge(&cursor);
                None
            }
        };

        self.visible -= usize::from(delivery.is_some());
        if self.queue.is_empty() && self.queue.capacity() > MAX_IDLE_CAPACITY {
            self.queue = VecDeque::new();
        }
        delivery
    }

    /// Confirms what the client does not get. Returns whether there are entries to acknowledge.
    pub fn settle(&mut self) -> bool {
        if self.unconfirmed.is_none() && !self.queue.is_empty() {
            let mut progress = Progress::default();
            self.skip_invisible(&mut progress);
            self.advance(&progress);
        }
        self.confirmed > self.acknowledged
    }

    /// The number of confirmed entries, if the state machine does not know it yet.
    pub fn take_acknowledgement(&mut self) -> Option<u64> {
        (std::mem::replace(&mut self.acknowledged, self.confirmed) < self.confirmed).then_some(self.confirmed)
    }

    /// The answer to the waiting pull, with the pull's number. `None` if no pull waits, the browser is not
    /// known yet, or the catch-up has no entries for it yet.
    pub fn answer(&mut self, user: &UserKey) -> Option<(u16, Pulled)> {
        let sync_time = self.device.as_ref()?.time;
        if self.visible == 0 && !self.live && !self.closed {
            return None;
        }
        let (id, pulled_at) = self.pull.take()?;

        let mut list = Vec::new();
        if self.visible > 0 && !self.closed {
            let progress = self.fill_page(user, &mut list);
            self.unconfirmed = Some(SentPage { pull: id, pulled_at, progress, is_doubted: false });
        }

        let finished = self.closed || self.live && self.visible == 0;
        // After an unfinished page, the client pulls again by itself, which the default state expects.
        self.notice = if finished { Notice::Quiet } else { Notice::default() };
        // Without `broadcast_sync_time`, 4.x fails over long polling.
        Some((id, Pulled { list, sync_time, finished: Some(finished), broadcast_sync_time: Some(1) }))
    }

    /// Moves the next messages from the queue to `list`.
    fn fill_page(&mut self, user: &UserKey, list: &mut Vec<Down>) -> Progress {
        let mut progress = Progress::default();
        let mut bytes = 0;
        while bytes <= PAGE_BYTES && !self.queue.is_empty() {
            if let Some(delivery) = self.pop(&mut progress) {
                bytes += delivery.size();
                delivery.add_to(user, list);
            }
        }
        self.skip_invisible(&mut progress);
        progress
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An inbox with an unconfirmed page of one entry, which the pull 7 has requested `age` ago.
    fn with_page(age: Duration) -> Inbox {
        let pulled_at = Instant::now().checked_sub(age).unwrap();
        let progress = Progress { entries: 1, cursor: Vector::new() };
        let page = SentPage { pull: 7, pulled_at, progress, is_doubted: false };
        Inbox { unconfirmed: Some(page), ..Inbox::default() }
    }

    #[test]
    fn a_doubted_page_is_confirmed_by_the_next_pull() {
        let mut inbox = with_page(Duration::ZERO);
        assert!(inbox.doubt(7));
        assert_eq!(inbox.take_acknowledgement(), None);

        assert!(inbox.confirm(None));
        assert_eq!(inbox.take_acknowledgement(), Some(1));
    }

    #[test]
    fn a_doubted_page_stays_unconfirmed_if_the_client_pulls_only_after_its_timeout() {
        let mut inbox = with_page(Duration::from_secs(30));
        assert!(inbox.doubt(7));
        assert!(!inbox.confirm(None));

        inbox.end();
        assert_eq!(inbox.take_acknowledgement(), None);
    }
}
