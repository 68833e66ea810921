//! Revokes single tokens. Each has a record, and every node has all of them in memory, so a new session needs no further read.

use super::digest;
use crate::{
    hub::{Change, Hub},
    log::Table,
    model::{Timestamp, UserKey},
    read::records,
    replica::Refused,
    store::StoreError,
};
use parking_lot::RwLock;
use std::{collections::HashSet, sync::Arc, time::Duration};

/// Records per read.
const PAGE: usize = 5_000;
/// Pause after a failed read.
const RETRY: Duration = Duration::from_secs(5);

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

    pub(super) async fn add(&self, user: &UserKey, issued: Timestamp) -> Result<(), Refused> {
        if !self.contains(user, issued) {
            let id = digest(user, issued);
            self.hub
                .set_record(Table::SIGN_OUTS, &UserKey::of_cluster(), &format!("{id:032x}"), Some(&true))
                .await?;
            self.known.write().insert(id);
        }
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
        let mut after: Arc<str> = "".into();
        loop {
            let page = self.hub.read(move |view| {
                records::page::<bool>(
                    view,
                    Table::SIGN_OUTS,
                    None,
                    Some((&UserKey::of_cluster(), &*after)),
                    PAGE,
                )
            });
            let page = page.await?;
            for record in &page {
                self.learn(&record.name);
            }
            match page.last() {
                Some(last) if page.len() == PAGE => after = last.name.clone(),
                _ => return Ok(()),
            }
        }
    }

    /// Follows the sign-outs at all nodes, and calls `changed` after them. Never returns.
    pub async fn follow(&self, changed: impl Fn() + Send + Sync) {
        let mut changes = self.hub.changes(Table::SIGN_OUTS);
        let mut next = Some(Change::Unknown);
        loop {
            match next {
                Some(Change::Record(_, name)) => self.learn(&name),
                Some(Change::Unknown) => {
                    while let Err(error) = self.load().await {
                        tracing::warn!(%error, "cannot read the tokens that were signed out. The node tries again");
                        tokio::time::sleep(RETRY).await;
                    }
                }
                None => {
                    changed();
                    next = Some(changes.next().await);
                    continue;
                }
            }
            next = changes.try_next();
        }
    }
}
