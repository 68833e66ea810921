//! Revokes single tokens. Each has a record, and every node has all of them in memory, so a new session needs no further read.

use super::digest;
use hongyan_core::{
    log::Table,
    model::{Timestamp, UserKey},
    replica::Refused,
    store::StoreError,
};
use hongyan_hub::{Changed, Hub};
use parking_lot::RwLock;
use std::{collections::HashSet, time::Duration};

/// Records per read.
const PAGE: usize = 5_000;

/// The tokens that were signed out.
pub struct SignOuts {
    hub: Hub,
    known: RwLock<HashSet<u128>>,
}

impl SignOuts {
    pub(super) fn new(hub: &Hub) -> Self {
        Self { hub: hub.clone(), known: RwLock::default() }
    }

    /// Whether the user's token with this time of issue was signed out.
    #[must_use]
    pub fn contains(&self, user: &UserKey, issued: Timestamp) -> bool {
        let known = self.known.read();
        !known.is_empty() && known.contains(&digest(user, issued))
    }

    pub(super) fn contains_digest(&self, digest: u128) -> bool {
        self.known.read().contains(&digest)
    }

    pub(super) async fn add(&self, user: &UserKey, issued: Timestamp) -> Result<(), Refused> {
        let id = digest(user, issued);
        self.hub
            .set_record(Table::SIGN_OUTS, &UserKey::of_cluster(), &format!("{id:032x}"), Some(&true))
            .await?;
        self.known.write().insert(id);
        Ok(())
    }

    fn learn(&self, name: &str) {
        self.known.write().extend(u128::from_str_radix(name, 16).ok());
    }

    /// Reads all records.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub async fn load(&self) -> Result<(), StoreError> {
        self.hub.each_record::<bool>(Table::SIGN_OUTS, PAGE, |record| self.learn(&record.name)).await
    }

    /// Follows the sign-outs at all nodes, and calls `changed` after them. Never returns.
    pub async fn follow(&self, changed: impl Fn() + Send + Sync) {
        let mut watch = self.hub.watch(&[Table::SIGN_OUTS], Duration::ZERO);
        loop {
            match watch.next().await {
                Changed::All => watch.done("read the tokens that were signed out", self.load().await),
                Changed::Records(records) => records.iter().for_each(|(.., name)| self.learn(name)),
            }
            changed();
        }
    }
}
