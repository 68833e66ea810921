//! Revokes single tokens. Each has a record, and every node has all of them in memory, so a new session needs
//! no further read.
//!
//! Some tokens have an [end](hongyan_core::token::PushLifetime::latest_end) after which nothing that they have
//! created is valid. Their records are removed after that time. The records of other tokens stay even after
//! the token expires, because its push registrations have no end.

use super::digest;
use hongyan_core::{
    log::Table,
    model::{Timestamp, UserKey},
    read::records,
    replica::Refused,
    store::StoreError,
};
use hongyan_hub::{Changed, Hub};
use parking_lot::RwLock;
use serde::{Deserialize, Serialize};
use std::{collections::HashMap, sync::Arc, time::Duration};

/// Records per read or write.
const PAGE: usize = 5_000;

/// The value of a record. A record that lasts is stored as `true`.
#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(untagged)]
enum SignOut {
    Lasting(bool),
    Ending { ends: Timestamp },
}

impl SignOut {
    const fn end(self) -> Timestamp {
        match self {
            Self::Lasting(_) => Timestamp::MAX,
            Self::Ending { ends } => ends,
        }
    }
}

/// Which tokens may just have been signed out.
pub enum SignedOut {
    /// Any token, because the node has read all records again.
    Any,
    /// The token with this [digest](hongyan_core::account::token_digest).
    Token(u128),
}

/// The tokens that were signed out.
pub struct SignOuts {
    hub: Hub,
    /// When each record ends, by the digest of its token. `Timestamp::MAX`: never.
    known: RwLock<HashMap<u128, Timestamp>>,
}

fn name(digest: u128) -> Arc<str> {
    format!("{digest:032x}").into()
}

fn parse(name: &str) -> Option<u128> {
    u128::from_str_radix(name, 16).ok()
}

impl SignOuts {
    pub(super) fn new(hub: &Hub) -> Self {
        Self { hub: hub.clone(), known: RwLock::default() }
    }

    /// Whether the user's token with this time of issue was signed out.
    #[must_use]
    pub fn contains(&self, user: &UserKey, issued: Timestamp) -> bool {
        let known = self.known.read();
        !known.is_empty() && known.contains_key(&digest(user, issued))
    }

    pub(super) fn contains_digest(&self, digest: u128) -> bool {
        self.known.read().contains_key(&digest)
    }

    /// Whether a token has a record that lasts until `ends`. Two tokens can share their time of issue, and
    /// end at different times.
    pub(super) fn covers(&self, user: &UserKey, issued: Timestamp, ends: Option<Timestamp>) -> bool {
        let known = self.known.read().get(&digest(user, issued)).copied();
        known.is_some_and(|known| known >= ends.unwrap_or(Timestamp::MAX))
    }

    /// Stores the record of a token. Without `ends`, it stays.
    pub(super) async fn add(
        &self,
        user: &UserKey,
        issued: Timestamp,
        ends: Option<Timestamp>,
    ) -> Result<(), Refused> {
        let record = ends.map_or(SignOut::Lasting(true), |ends| SignOut::Ending { ends });
        let id = digest(user, issued);
        self.hub.set_record(Table::SIGN_OUTS, &UserKey::of_cluster(), &name(id), Some(&record)).await?;
        self.known.write().insert(id, record.end());
        Ok(())
    }

    /// Removes the records that have ended at the time `now`. The next purge of each node deletes them from
    /// its disk.
    pub(super) async fn remove_ended(&self, now: Timestamp) -> Result<(), Refused> {
        let ended: Vec<_> =
            self.known.read().iter().filter(|(_, end)| **end <= now).map(|(id, _)| *id).collect();
        for page in ended.chunks(PAGE) {
            let removals = page.iter().map(|id| (UserKey::of_cluster(), name(*id), None)).collect();
            self.hub.set_records::<SignOut>(Table::SIGN_OUTS, removals).await?;
        }
        Ok(())
    }

    /// Reads all records.
    pub async fn load(&self) -> Result<(), StoreError> {
        let mut all = HashMap::new();
        let read = self.hub.each_record::<SignOut>(Table::SIGN_OUTS, PAGE, |record| {
            all.extend(parse(&record.name).map(|id| (id, record.value.end())));
        });
        read.await?;

        // A record that was written during the read is announced to `follow`, which adds it again.
        *self.known.write() = all;
        Ok(())
    }

    /// Reads the records of some tokens again.
    async fn reload(&self, digests: Vec<u128>) -> Result<(), StoreError> {
        let read = self.hub.read(move |view| {
            let record =
                |id| records::get::<SignOut>(view, Table::SIGN_OUTS, &UserKey::of_cluster(), &name(id));
            digests.into_iter().map(|id| Ok((id, record(id)?))).collect::<Result<Vec<_>, _>>()
        });
        let reloaded = read.await?;

        let mut known = self.known.write();
        for (id, record) in reloaded {
            match record {
                Some(record) => known.insert(id, record.end()),
                None => known.remove(&id),
            };
        }
        let needed = known.len() * 2;
        known.shrink_to(needed);
        Ok(())
    }

    /// Follows the sign-outs at all nodes, and calls `changed` after them. Never returns.
    pub async fn follow(&self, changed: impl Fn(SignedOut) + Send + Sync) {
        let mut watch = self.hub.watch(&[Table::SIGN_OUTS], Duration::ZERO);
        loop {
            let result = match watch.next().await {
                Changed::All => self.load().await.map(|()| changed(SignedOut::Any)),
                Changed::Records(records) => {
                    let digests: Vec<_> = records.iter().filter_map(|(.., name)| parse(name)).collect();
                    let result = self.reload(digests.clone()).await;
                    digests.into_iter().for_each(|id| changed(SignedOut::Token(id)));
                    result
                }
            };
            watch.done("read the tokens that were signed out", result);
        }
    }
}
