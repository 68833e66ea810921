//! Recognises repeated calls. A back end can mark a call with a *key*, the parameter `msgRandom`. A message
//! that is sent again with the same key within a minute arrives once.
//!
//! There are two ways to recognise a repetition:
//!
//! * The history. The key determines the random part of the message's `cid`, the id that its sender chooses.
//!   So the history shows on every node, and after a restart, whether the message exists.
//! * [`Repeats`], the recent calls in the memory of this node. It covers what the history lacks: messages
//!   that are still being written, and status messages, which are never stored. A repeated status message is
//!   therefore recognised only by the node that got the first call.

use super::batch::Batch;
use crate::error::ApiError;
use hongyan_core::{
    model::{Content, ConversationId, Flags, MessageId, Timestamp, UserKey},
    read::View,
    store::{Row, ScanOrder, StoreError, What},
};
use parking_lot::Mutex;
use sha2::{Digest as _, Sha256};
use std::{
    collections::{HashMap, VecDeque},
    sync::Arc,
    time::Duration,
};

/// How long a key is valid. RongCloud's Java SDK documents one minute.
const WINDOW: Duration = Duration::from_secs(60);
/// Calls that a node remembers. For older ones, only the history counts.
const MAX_CALLS: usize = 200_000;
/// Rows of the history that are read at a time.
const ROWS_PER_READ: usize = 500;

/// The calls with a key that this node has received within `WINDOW`.
#[derive(Debug, Default)]
pub struct Repeats(Mutex<Calls>);

#[derive(Debug, Default)]
struct Calls {
    /// By [`call_hash`].
    by_hash: HashMap<u128, KnownCall>,
    /// Oldest first.
    order: VecDeque<Arrival>,
}

#[derive(Debug)]
struct KnownCall {
    /// The time of its messages.
    time: Timestamp,
    /// The [`fingerprint`] of its message.
    fingerprint: u128,
}

/// When a [`call_hash`] was recorded.
#[derive(Clone, Copy, Debug)]
struct Arrival {
    time: Timestamp,
    hash: u128,
}

impl Calls {
    /// Forgets the calls that are older than `WINDOW`, and makes room for one more.
    fn expire(&mut self, now: Timestamp) {
        while let Some(&oldest) = self.order.front()
            && (now.since(oldest.time) > WINDOW || self.order.len() >= MAX_CALLS)
        {
            self.order.pop_front();
            // The call can have been forgotten and recorded again. The newer entry then stays.
            if self.by_hash.get(&oldest.hash).is_some_and(|call| call.time == oldest.time) {
                self.by_hash.remove(&oldest.hash);
            }
        }
    }
}

impl Repeats {
    /// Records a call whose messages have this time. If it repeats an earlier call, records nothing and
    /// returns the time of the earlier call. Fails if that call had the same key for a different message.
    pub fn record(&self, batch: &Batch, key: &str, time: Timestamp) -> Result<Option<Timestamp>, ApiError> {
        let hash = call_hash(batch, key);
        let fingerprint = fingerprint(&batch.class, &batch.content, &batch.only);

        let mut calls = self.0.lock();
        calls.expire(time);
        match calls.by_hash.get(&hash) {
            Some(known) if known.fingerprint == fingerprint => Ok(Some(known.time)),
            Some(_) => Err(reused()),
            None => {
                calls.by_hash.insert(hash, KnownCall { time, fingerprint });
                calls.order.push_back(Arrival { time, hash });
                Ok(None)
            }
        }
    }

    /// Forgets a call that has failed.
    pub fn forget(&self, batch: &Batch, key: &str) {
        self.0.lock().by_hash.remove(&call_hash(batch, key));
    }
}

/// The `cid` of the message to `to`: a hash of the sender, the conversation and the key, combined with
/// `time`.
pub fn cid(batch: &Batch, to: &UserKey, key: &str, time: Timestamp) -> MessageId {
    MessageId(hash([batch.from.as_str().as_bytes(), &[batch.kind as u8], to.id().as_bytes(), key.as_bytes()]))
        .with_time(time)
}

/// What the history contains for a key.
pub(crate) enum Earlier {
    Nothing,
    /// The same message, with this time.
    Same(Timestamp),
    /// Another message.
    Different,
}

/// Looks for a message to `to` with this key in the minute before `now`.
pub(crate) fn earlier(
    view: View<'_>,
    batch: &Batch,
    to: &UserKey,
    key: &str,
    now: Timestamp,
) -> Result<Earlier, StoreError> {
    let conversation = ConversationId::of(batch.kind, batch.from.app(), batch.from.id(), to.id());
    let cid = cid(batch, to, key, now);

    // The time of the earlier call is unknown, so each row is compared with the id that this key gives at the
    // row's own time.
    let has_key = |row: &&Row| {
        row.what == What::Message
            && row.message == MessageId::of(&batch.from, cid.with_time(row.message.time()))
    };

    let mut first = MessageId::at(now.minus(WINDOW));
    loop {
        let rows = view.store.history(
            conversation,
            first..=MessageId::MAX,
            ScanOrder::Ascending,
            view.end.seq,
            ROWS_PER_READ,
        )?;
        if let Some(row) = rows.iter().map(|(_, row)| row).find(has_key) {
            return compare(view, row, batch);
        }

        match rows.last().and_then(|(id, _)| id.0.checked_add(1)) {
            Some(next) if rows.len() == ROWS_PER_READ => first = MessageId(next),
            _ => return Ok(Earlier::Nothing),
        }
    }
}

/// Compares a stored message with the message of `batch`. A stored message whose content is gone, for example
/// after a recall, counts as the same.
fn compare(view: View<'_>, row: &Row, batch: &Batch) -> Result<Earlier, StoreError> {
    let item = view.store.items(&[row.seq])?.pop().flatten();
    let differs = item.as_ref().and_then(|item| item.message()).is_some_and(|message| {
        !message.flags.has(Flags::RECALLED)
            && fingerprint(&message.class, &message.content, &message.only)
                != fingerprint(&batch.class, &batch.content, &batch.only)
    });
    Ok(if differs { Earlier::Different } else { Earlier::Same(row.message.time()) })
}

/// The error for a key that belongs to another message.
pub(crate) fn reused() -> ApiError {
    ApiError::parameter("msgRandom", "was used for a different message within the last minute")
}

/// Identifies a call by its sender, its receivers and its `msgRandom`.
fn call_hash(batch: &Batch, key: &str) -> u128 {
    let head = [batch.from.as_str().as_bytes(), &[batch.kind as u8], key.as_bytes()];
    hash(head.into_iter().chain(batch.to.iter().map(|to| to.id().as_bytes())))
}

/// Equal for messages that are the same. `only` lists the members to whom a message is restricted.
fn fingerprint(class: &str, content: &Content, only: &[Arc<str>]) -> u128 {
    hash([class.as_bytes(), &content.json()[..]].into_iter().chain(only.iter().map(|id| id.as_bytes())))
}

/// A hash of several parts. Other boundaries between them give another hash.
pub fn hash<'a>(parts: impl IntoIterator<Item = &'a [u8]>) -> u128 {
    let mut hash = Sha256::new();
    for part in parts {
        hash.update((part.len() as u64).to_be_bytes());
        hash.update(part);
    }
    let digest = hash.finalize();
    u128::from_be_bytes(std::array::from_fn(|i| digest[i]))
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_core::model::Kind;

    #[test]
    fn a_key_is_remembered_for_a_minute() {
        let user = |id| UserKey::new("app", id).unwrap();
        let batch = Batch::status(Kind::Private, user("ann"), vec![user("bo")], "x".into(), Content::empty());
        let repeats = Repeats::default();
        let record = |at| repeats.record(&batch, "7", Timestamp(at)).unwrap();
        let window = hongyan_core::time::micros(WINDOW);
        assert_eq!(record(1), None);
        assert_eq!(record(1 + window), Some(Timestamp(1)));
        assert_eq!(record(2 + window), None);
        repeats.forget(&batch, "7");
        assert_eq!(record(3 + window), None);
        assert_eq!(record(3 + 2 * window), Some(Timestamp(3 + window)));
    }
}
