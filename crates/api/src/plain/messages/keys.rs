//! The keys of `messages/send`, which make it safe to repeat the call for seven days.
//!
//! A message id begins with a time, so a key alone cannot give the id. The first call therefore writes a
//! record with its `cid`, and only then sends the message. A repetition finds the record and uses the same
//! `cid`, so a crash between the two steps neither loses nor doubles the message.
//!
//! The name of a record is `DAY/HASH`. A lookup reads one name for each day, and the expiry reads only the days
//! that it removes. A record has neither the key, nor a text, nor the id of a user.
//!
//! `msgRandom` of RongCloud's calls needs no record, because a minute of history can be scanned.

use super::{draft::Essence, place::Place};
use hongyan_api_framework::sending::repeats::hash;
use hongyan_core::{
    access::{MAX_ID_AGE, MAX_ID_AHEAD},
    discussion::unregistered,
    log::{FactKey, Table},
    model::{Kind, MessageId, Timestamp, UserId, UserKey},
    read::{View, records},
    replica::Refused,
    store::StoreError,
    time::{DAY, HOUR, micros},
};
use hongyan_hub::{ActionError, Hub, follow};
use hongyan_support::permits::Permits;
use serde::{Deserialize, Serialize};
use std::{slice, sync::Arc};
use tokio::sync::OwnedSemaphorePermit;

/// Records that the expiry removes at a time.
const EXPIRY_PAGE: usize = 500;
/// The feature level from which records are removed. An older node keeps a removal for ever, and would report
/// a difference when the others have forgotten it.
const EXPIRY_LEVEL: u32 = 7;

/// The key of one call.
pub(super) struct Key {
    /// Of the place and the key.
    hash: u128,
    /// Of the sender and the key. Fingerprints include it, so that a text cannot be guessed from them alone.
    salt: u128,
}

/// The value of a record: the first call with a key.
#[derive(Serialize, Deserialize)]
pub(super) struct KeyUse {
    /// When the record was written.
    pub at: Timestamp,
    pub cid: MessageId,
    /// The id of the message.
    pub id: MessageId,
    /// Of the message.
    pub fingerprint: u128,
    /// Of a message with a file, by the bytes of that file.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub by_bytes: Option<u128>,
}

const fn day(time: Timestamp) -> u64 {
    time.0 / micros(DAY)
}

/// The first day whose records can still be valid.
fn first_day(now: Timestamp) -> u64 {
    day(now.minus(MAX_ID_AGE))
}

/// The beginning of the names of a day. Names sort by it.
fn prefix(day: u64) -> String {
    format!("{day:07}/")
}

impl Key {
    /// A removed conversation and an erased user pass no keys on to a new one with the same id.
    pub fn read(view: View<'_>, place: &Place, key: &str, from: &UserKey) -> Result<Self, StoreError> {
        let erased =
            |user: &UserKey| view.store.erasure(UserId::of(user)).map(|at| at.unwrap_or(Timestamp::ZERO));
        // Until the sender is registered again, a repetition must not bring back what was erased.
        let is_registered = unregistered(view, slice::from_ref(from))?.is_empty();
        let sender_since = if is_registered { erased(from)? } else { Timestamp::ZERO };
        let since = if place.kind == Kind::Private { erased(&place.target)? } else { place.since };

        // The target tells the two directions of a private chat apart.
        let scope: [&[u8]; 5] = [
            &place.id.0.to_be_bytes(),
            place.target.id().as_bytes(),
            &since.0.to_be_bytes(),
            &sender_since.0.to_be_bytes(),
            key.as_bytes(),
        ];
        Ok(Self { hash: hash(scope), salt: hash([from.id(), key].map(str::as_bytes)) })
    }

    pub fn fingerprint(&self, essence: &Essence) -> u128 {
        let Essence { sort, name, text, original } = essence;
        let salt = self.salt.to_be_bytes();
        hash([&salt[..], sort.as_bytes(), name.as_bytes(), text.as_bytes(), original.as_bytes()])
    }

    fn name(&self, day: u64) -> String {
        format!("{}{:032x}", prefix(day), self.hash)
    }

    /// The names under which a valid record can be, oldest first.
    fn names(&self, now: Timestamp) -> impl Iterator<Item = String> {
        (first_day(now)..=day(now.plus(MAX_ID_AHEAD))).map(|day| self.name(day))
    }

    /// The first call with this key within the last seven days.
    pub async fn find(&self, hub: &Hub) -> Result<Option<KeyUse>, StoreError> {
        let now = hub.now();
        let record = |name: String| FactKey::Record(Table::MESSAGE_KEYS, UserKey::of_cluster(), name.into());
        let keys: Vec<_> = self.names(now).map(record).collect();

        let facts = hub.read(move |view| view.store.facts_of(&keys)).await?;
        let mut uses = facts.iter().flatten().filter_map(records::value::<KeyUse>);
        Ok(uses.find(|earlier| now.since(earlier.at) <= MAX_ID_AGE))
    }

    /// Records the first call.
    pub async fn record(&self, hub: &Hub, first: &KeyUse) -> Result<(), Refused> {
        let name = self.name(day(first.at));
        hub.set_record(Table::MESSAGE_KEYS, &UserKey::of_cluster(), &name, Some(first)).await
    }
}

/// The work of a node on keys.
pub(crate) struct Keys {
    hub: Hub,
    /// A lock for the hash of each key whose call is running.
    locks: Permits<u128, 1>,
}

impl Keys {
    pub(crate) fn new(hub: &Hub) -> Arc<Self> {
        Arc::new(Self { hub: hub.clone(), locks: Permits::default() })
    }

    /// Waits until no other call with this key runs at this node.
    pub(super) async fn lock(&self, key: &Key) -> OwnedSemaphorePermit {
        self.locks.acquire(key.hash).await
    }

    /// Regularly removes the records that have expired. Never returns.
    pub(crate) async fn expire(self: Arc<Self>) {
        let hub = &self.hub;
        let job = hub.jobs().register("key_expiry");
        loop {
            let run = job.due(HOUR).await;
            follow::ready(hub).await;

            // Every node gets the removals, so only the first of the linked nodes writes them.
            let is_first =
                hub.linked().await.is_some_and(|peers| peers.iter().all(|peer| hub.node() <= *peer));
            let now = hub.now();
            if is_first && hub.level() >= EXPIRY_LEVEL && hub.check_clock(now).is_ok() {
                run.finish(&remove_before(hub, first_day(now)).await);
            } else {
                run.succeed();
            }
        }
    }
}

/// Removes the records of the days before this one.
async fn remove_before(hub: &Hub, day: u64) -> Result<(), ActionError> {
    let mut after: Arc<str> = "".into();
    loop {
        let read = hub.read(move |view| {
            let end = prefix(day);
            let has_expired = |name: &str| name < end.as_str();
            records::names(
                view,
                Table::MESSAGE_KEYS,
                &UserKey::of_cluster(),
                &after,
                EXPIRY_PAGE,
                has_expired,
            )
        });
        let names = read.await?;
        let Some(last) = names.last() else { return Ok(()) };
        after = last.clone();

        let removals = names.into_iter().map(|name| (UserKey::of_cluster(), name, None)).collect();
        hub.set_records::<KeyUse>(Table::MESSAGE_KEYS, removals).await?;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_is_found_for_seven_days_and_removed_after_eight() {
        let key = Key { hash: u128::MAX, salt: 0 };
        for hour in 0..24 {
            let written = Timestamp::ZERO.plus(DAY * 20_000 + HOUR * hour);
            let name = key.name(day(written));
            let is_removed = |now| name < prefix(first_day(now));

            let last_valid = written.plus(MAX_ID_AGE);
            assert!(key.names(written).any(|other| other == name));
            assert!(key.names(last_valid).any(|other| other == name));
            assert!(!is_removed(last_valid));
            assert!(is_removed(last_valid.plus(DAY)));
        }
    }
}
