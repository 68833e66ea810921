//! A wrapper that makes a store obey [erasures](Table::ERASURES) at once. It hides erased items from readers,
//! and does not write those that arrive later, for example from a node that was away. A *sweep*
//! ([`Erasing::sweep`]) then removes those that are stored. The wrapper also hides what has expired while
//! the node was stopped, until retention has deleted it.
//!
//! An erasure covers what a user has written up to its time. All erasures are kept in memory. To *mask* an
//! erased item is to replace it with a placeholder, or to remove the value of a fact. Appends and scans of
//! the log mask erased items. `items` returns `None` for them instead, unless they are facts, and is the only
//! read that hides expired items.
//!
//! For a complete sweep, call `unswept`, then `sweep` up to the end of the log, and then `swept`. That writes
//! a note for each erasure that `unswept` has returned.

use super::{
    Appended, Batch, Change, Checkpoint, GroupOf, HistoryRow, Indexer, Memberships, Note, Result, Row,
    ScanOrder, Seq, State, Store, Stored, Summary, SummaryChange, common_methods, forward,
    index::placeholder, of_user,
};
use crate::{
    hash::{Map, map},
    log::{Body, Changes, Fact, FactKey, Item, Table},
    model::{Conversation, ConversationId, Kind, MessageId, Timestamp, UserId, UserKey},
};
use std::{
    collections::BTreeMap,
    ops::RangeInclusive,
    sync::{Arc, OnceLock, PoisonError, RwLock, RwLockReadGuard},
};

/// Erasures that are read at a time.
const PAGE: usize = 1_000;
/// A step of a sweep through the whole log ends after this many items, or after this many bytes.
const STEP_ITEMS: usize = crate::small_in_tests(1_000, 50);
const STEP_BYTES: usize = 4 << 20;

/// When each erased user was last erased.
type Erased = Map<UserId, Timestamp>;

/// An erased user, and the time of the erasure.
pub type UserErasure = (UserId, Timestamp);

/// Each erasure gets two sweeps. The numbers are stored in notes, and versions up to 0.5 store 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pass {
    /// Soon after the erasure.
    First = 1,
    /// In the next purge. It finds what a slow node has written to a shared store since the first one.
    Purge = 2,
}

/// A wrapper around a store that hides erased and expired items.
pub struct Erasing {
    store: Arc<dyn Store>,
    erased: RwLock<Erased>,
    /// The arguments `before` and `upto` of [`Self::hide_expired`].
    expired: OnceLock<(Timestamp, Seq)>,
}

/// The result of a step of the sweep.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Swept {
    /// The position after which the next step begins.
    pub end: Seq,
    /// Erased facts that are still the current ones for their keys, and their times. The caller has to remove
    /// them.
    pub facts: Vec<(FactKey, Timestamp)>,
    /// The erased system messages. Their senders need not be erased.
    pub system_messages: Vec<Arc<Item>>,
    /// Erased users who had joined or named a group, and when they were erased. The node that has erased them
    /// may not have known of these groups.
    pub members: BTreeMap<UserKey, Timestamp>,
}

/// What the log keeps of an erased item. `None` if the item is not erased.
fn masked(erased: &Erased, item: &Arc<Item>) -> Option<Arc<Item>> {
    if !item.is_erased(|user| erased.get(&user).copied()) {
        return None;
    }
    match &item.body {
        Body::Fact(key, fact) => {
            Item::new(item.id, Body::Fact(key.clone(), Fact { at: fact.at, value: None })).ok()
        }
        _ => placeholder(item.id),
    }
}

/// The user whom an item erases, and the time.
fn erasure(item: &Item) -> Option<UserErasure> {
    let Body::Fact(key, fact) = &item.body else { return None };
    Some((key.erases()?, fact.at))
}

fn swept_note(&(user, at): &UserErasure) -> Note {
    Note::swept(user, at)
}

impl Erasing {
    /// Reads the erasures of a store.
    pub fn new(store: Arc<dyn Store>) -> Result<Self> {
        let mut erased = map();
        let mut after = FactKey::Record(Table::ERASURES, UserKey::of_cluster(), "".into());
        loop {
            let page = store.facts(&after, PAGE)?;
            // The erasures end at the first key of another table, or with the facts.
            let count_before = erased.len();
            erased.extend(page.iter().map_while(|(key, fact)| Some((key.erases()?, fact.at))));
            match page.last() {
                Some((last, _)) if erased.len() - count_before == PAGE => after = last.clone(),
                _ => break,
            }
        }

        Ok(Self { store, erased: RwLock::new(erased), expired: OnceLock::new() })
    }

    fn erased(&self) -> RwLockReadGuard<'_, Erased> {
        self.erased.read().unwrap_or_else(PoisonError::into_inner)
    }

    /// Hides the messages up to the position `upto` that are from before the time `before`. Only the first
    /// call has an effect.
    pub fn hide_expired(&self, before: Timestamp, upto: Seq) {
        self.expired.get_or_init(|| (before, upto));
    }

    fn has_expired(&self, seq: Seq, item: &Item) -> bool {
        let has_text = match &item.body {
            Body::Message(_) | Body::Recall(_) => true,
            Body::Amendment(amendment) => !amendment.change.is_personal(),
            Body::Read(_) | Body::Fact(..) | Body::Membership(_) | Body::Event(_) | Body::Unreadable => false,
        };
        let is_in_expired_range =
            |(before, upto): &(Timestamp, Seq)| seq <= *upto && item.retained_since() < *before;
        has_text && self.expired.get().is_some_and(is_in_expired_range)
    }

    /// When a user was last erased.
    pub fn erased_at(&self, user: UserId) -> Option<Timestamp> {
        self.erased().get(&user).copied()
    }

    /// Adds the erasures among `items` to `self.erased`, and masks the erased items. `items` are in the order
    /// of the log, so an erasure in it masks only those that follow it. The earlier ones are left to the
    /// sweep.
    fn add_erasures_and_mask(&self, items: &mut [Arc<Item>]) {
        for item in items {
            if let Some((user, at)) = erasure(item) {
                let mut erased = self.erased.write().unwrap_or_else(PoisonError::into_inner);
                let known = erased.entry(user).or_default();
                *known = at.max(*known);
            } else if let Some(masked) = masked(&self.erased(), item) {
                *item = masked;
            }
        }
    }

    /// Masks the erased items of a page of the log.
    fn mask(&self, mut page: Vec<Stored>) -> Vec<Stored> {
        let erased = self.erased();
        for (_, item) in &mut page {
            *item = masked(&erased, item).unwrap_or_else(|| item.clone());
        }
        page
    }

    /// Whether any of these items is an erasure, or is erased.
    fn involves_erasure(&self, items: &[Arc<Item>]) -> bool {
        let erased = self.erased();
        items
            .iter()
            .any(|item| erasure(item).is_some() || !erased.is_empty() && masked(&erased, item).is_some())
    }

    /// The erasures that have had neither this pass, nor a later one.
    pub fn unswept(&self, pass: Pass) -> Result<Vec<UserErasure>> {
        let is_enough = |done: Seq| done >= pass as Seq;
        let all: Vec<_> = self.erased().iter().map(|(user, at)| (*user, *at)).collect();
        let mut open = Vec::new();
        for erasures in all.chunks(PAGE) {
            let notes: Vec<_> = erasures.iter().map(swept_note).collect();
            let done = self.store.notes_of(&notes)?;
            open.extend(
                erasures
                    .iter()
                    .zip(done)
                    .filter(|(_, done)| !done.is_some_and(is_enough))
                    .map(|(open, _)| *open),
            );
        }
        Ok(open)
    }

    /// Does one step of completing the [lists of each user's items](super::items_of), also for hidden items.
    /// Returns whether there are more. Call it only when no version without these lists can append to the
    /// store any more.
    ///
    /// # Errors
    /// If the store fails, or its disk is full.
    pub fn list_authored(&self) -> Result<bool> {
        of_user::list_authored(&*self.store)
    }

    /// Does one step of a sweep: replaces the erased items among the next ones after `after` with
    /// placeholders. Erased facts are left to the caller, see [`Swept::facts`]. The last step ends at `upto`.
    ///
    /// * `user`: the step reads only the items in this user's lists. `None`: all items.
    pub fn sweep(&self, user: Option<UserId>, after: Seq, upto: Seq) -> Result<Swept> {
        let (page, end) = if let Some(user) = user {
            let page = of_user::items_of(&*self.store, user, after, upto)?;
            (page.items, page.end)
        } else {
            let page = self.store.log(after, upto, STEP_ITEMS, STEP_BYTES)?;
            let end = page.last().map_or(upto, |(seq, _)| *seq);
            (page, end)
        };
        let erased_items: Vec<_> = {
            let erased = self.erased();
            page.iter().filter(|(_, item)| item.is_erased(|user| erased.get(&user).copied())).collect()
        };

        let mut swept = Swept { end, ..Swept::default() };
        swept.members.extend(page.iter().filter_map(|(_, item)| self.erased_member(item)));

        let mut changes = Vec::new();
        let mut checkpoint: Option<Checkpoint> = None;
        for (seq, item) in erased_items.into_iter().rev() {
            if let Body::Fact(key, fact) = &item.body {
                if self.store.fact(key)?.as_ref() == Some(fact) {
                    swept.facts.push((key.clone(), fact.at));
                }
                continue;
            }

            if item.message().is_some_and(|message| message.kind == Kind::System) {
                swept.system_messages.push(item.clone());
            }

            // The keys of an item's rows depend on the newest checkpoint before it. The loop goes backwards,
            // so the previous checkpoint serves until the loop has passed it.
            let before = match checkpoint.take() {
                Some(known) if known.seq < *seq => known,
                _ => self.store.checkpoint(seq - 1)?,
            };
            changes.extend(Indexer::default().expiry(*seq, item, &before));
            checkpoint = Some(before);
        }

        if !changes.is_empty() {
            self.store.clean(&changes)?;
        }
        Ok(swept)
    }

    /// The user who joins or names a group with this item, if the user was erased afterwards, and when.
    fn erased_member(&self, item: &Item) -> Option<(UserKey, Timestamp)> {
        let user = match &item.body {
            Body::Membership(change) if change.joined => &change.user,
            Body::Fact(FactKey::Record(Table::GROUP_NAMES, user, _), _) => user,
            _ => return None,
        };
        let erased = self.erased_at(UserId::of(user)).filter(|erased| item.at() <= *erased)?;
        Some((user.clone(), erased))
    }

    /// Hides the value of an attribute that an erased user has set. Other personal facts are removed by the
    /// erasure itself.
    fn hide_attribute(&self, key: &FactKey, fact: &mut Fact) {
        let is_erased = |user| self.erased_at(user).is_some_and(|erased| fact.at <= erased);
        if matches!(key, FactKey::Attribute(..)) && key.person(fact).is_some_and(is_erased) {
            fact.value = None;
        }
    }

    /// Records that the sweeps of these erasures have reached the end of the log.
    pub fn swept(&self, pass: Pass, erasures: &[UserErasure]) -> Result<()> {
        let done: Vec<_> =
            erasures.iter().map(|erasure| Change::Note(swept_note(erasure), Some(pass as Seq))).collect();
        done.chunks(PAGE).try_for_each(|changes| self.store.clean(changes))
    }
}

impl Store for Erasing {
    fn is_behind(&self) -> bool {
        self.store.is_behind()
    }

    fn has_met_damage(&self) -> bool {
        self.store.has_met_damage()
    }

    fn append(&self, batch: &Batch) -> Result<Appended> {
        let mut appended = if self.involves_erasure(&batch.items) {
            let mut batch = batch.clone();
            self.add_erasures_and_mask(&mut batch.items);
            self.store.append(&batch)?
        } else {
            self.store.append(batch)?
        };

        // In a shared store, the first `others` items are those that other nodes have written, possibly
        // without knowing an erasure.
        let others = appended.others.min(appended.items.len());
        if self.involves_erasure(&appended.items[..others]) {
            self.add_erasures_and_mask(&mut appended.items[..others]);
        }
        Ok(appended)
    }

    fn log_of_facts(&self, after: Seq, upto: Seq, limit: usize, bytes: usize) -> Result<Vec<Stored>> {
        self.store.log_of_facts(after, upto, limit, bytes).map(|page| self.mask(page))
    }

    fn log_containing(
        &self,
        part: &[u8],
        after: Seq,
        upto: Seq,
        limit: usize,
        bytes: usize,
    ) -> Result<Vec<Stored>> {
        self.store.log_containing(part, after, upto, limit, bytes).map(|page| self.mask(page))
    }

    fn log(&self, mut after: Seq, upto: Seq, limit: usize, bytes: usize) -> Result<Vec<Stored>> {
        // Callers tell from the size of a page whether the log continues, and placeholders are smaller than
        // their items. So after masking, read on until the page is full.
        let mut items = Vec::new();
        let mut total = 0;
        while items.len() < limit && total <= bytes {
            let mut page = self.store.log(after, upto, limit - items.len(), bytes - total)?;
            let erased = self.erased();
            let mut is_masked = false;
            for (seq, item) in &mut page {
                if let Some(masked) = masked(&erased, item) {
                    *item = masked;
                    is_masked = true;
                }
                after = *seq;
                total += item.bytes().len();
            }

            items.append(&mut page);
            if !is_masked {
                break;
            }
        }
        Ok(items)
    }

    fn items(&self, seqs: &[Seq]) -> Result<Vec<Option<Arc<Item>>>> {
        let mut items = self.store.items(seqs)?;
        let erased = self.erased();
        for (seq, item) in seqs.iter().zip(&mut items) {
            item.take_if(|item| self.has_expired(*seq, item));
            item.take_if(|item| !item.id.series.facts && item.is_erased(|user| erased.get(&user).copied()));
        }
        Ok(items)
    }

    fn facts(&self, after: &FactKey, limit: usize) -> Result<Vec<(FactKey, Fact)>> {
        let mut facts = self.store.facts(after, limit)?;
        facts.iter_mut().for_each(|(key, fact)| self.hide_attribute(key, fact));
        Ok(facts)
    }

    fn erasure(&self, user: UserId) -> Result<Option<Timestamp>> {
        Ok(self.erased_at(user))
    }

    fn cache(&self, commit: bytes::Bytes) {
        self.store.cache(commit);
    }

    fn space(&self) -> super::Space {
        self.store.space()
    }

    forward! {
        begin() -> ();
        messages(
            conversation: ConversationId,
            ids: RangeInclusive<MessageId>,
            order: ScanOrder,
            upto: Seq,
            limit: usize
        ) -> Vec<HistoryRow>;
        last_pages(conversations: &[ConversationId], upto: Seq, limit: usize) -> Vec<Vec<HistoryRow>>;
    }
    common_methods!(forward);
}
