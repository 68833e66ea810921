//! The users who have records in a table, in memory. It saves a read of the store for all other users.

use crate::{
    hub::{Change, Hub},
    log::Table,
    model::{UserId, UserKey},
    read::records,
    store::StoreError,
};
use parking_lot::RwLock;
use serde::de::IgnoredAny;
use std::{
    collections::HashSet,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use tokio::sync::Notify;

const PAGE: usize = 2_000;
const RETRY: Duration = Duration::from_secs(1);

/// Contains all users with a record, and those whose records were removed since the node started.
pub(super) struct Holders {
    table: Table,
    users: RwLock<HashSet<u64>>,
    /// Whether `users` is not empty.
    used: AtomicBool,
    /// Whether `users` may lack some, because the table is being read.
    incomplete: AtomicBool,
    added: Notify,
}

impl Holders {
    pub fn new(table: Table) -> Self {
        Self {
            table,
            users: RwLock::default(),
            used: AtomicBool::new(false),
            incomplete: AtomicBool::new(true),
            added: Notify::new(),
        }
    }

    /// Whether anybody may have a record.
    pub fn is_used(&self) -> bool {
        self.incomplete.load(Ordering::Acquire) || self.used.load(Ordering::Acquire)
    }

    /// Whether the user may have a record.
    pub fn may_have(&self, user: UserId) -> bool {
        self.incomplete.load(Ordering::Acquire) || self.users.read().contains(&user.short())
    }

    pub fn add(&self, user: &UserKey) {
        let id = UserId::of(user).short();
        self.users.write().insert(id);
        if !self.used.swap(true, Ordering::AcqRel) {
            self.added.notify_one();
        }
    }

    /// Waits until there is a record. For one caller.
    pub async fn first(&self) {
        if !self.used.load(Ordering::Acquire) {
            self.added.notified().await;
        }
    }

    /// Follows the table. Never returns.
    pub async fn run(&self, hub: &Hub) {
        let mut changes = hub.changes(self.table);
        loop {
            self.incomplete.store(true, Ordering::Release);
            while let Err(error) = self.load(hub).await {
                tracing::debug!(%error, "cannot read push registrations");
                tokio::time::sleep(RETRY).await;
            }
            self.incomplete.store(false, Ordering::Release);
            while let Change::Record(user, _) = changes.next().await {
                self.add(&user);
            }
        }
    }

    async fn load(&self, hub: &Hub) -> Result<(), StoreError> {
        let table = self.table;
        let mut after: Option<(UserKey, Arc<str>)> = None;
        loop {
            let page = hub.read(move |view| {
                let after = after.as_ref().map(|(owner, name)| (owner, &**name));
                records::page::<IgnoredAny>(view, table, None, after, PAGE)
            });
            let page = page.await?;
            for record in &page {
                self.add(&record.owner);
            }
            let Some(last) = page.last().filter(|_| page.len() == PAGE) else { return Ok(()) };
            after = Some((last.owner.clone(), last.name.clone()));
        }
    }
}
