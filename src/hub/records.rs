//! Reads, writes and watches [records](FactKey::Record): the replicated settings of features such as push and files.

use super::Hub;
use crate::{
    log::{Body, FactKey, FactValue, Item, MAX_RECORD_NAME, Table},
    model::UserKey,
    read::records::{self, Record},
    replica::Refused,
    store::StoreError,
};
use parking_lot::Mutex;
use serde::{Serialize, de::DeserializeOwned};
use std::{collections::BTreeMap, sync::Arc};
use tokio::sync::broadcast;

/// Largest value of a record, in bytes of JSON.
pub const MAX_RECORD: usize = 256 << 10;
/// Changes of a table that can wait for a watcher.
const WAITING: usize = 1_024;

/// A change of a table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// A write of the record with this owner and name was stored. A later write may have replaced it, so read the record.
    Record(UserKey, Arc<str>),
    /// Too many records have changed. Read all of them again.
    Unknown,
}

/// The changes of a table, see [`Hub::changes`].
pub struct Changes(broadcast::Receiver<Change>);

impl Changes {
    /// Waits for the next change. Cancelling it loses none.
    pub async fn next(&mut self) -> Change {
        match self.0.recv().await {
            Ok(change) => change,
            Err(broadcast::error::RecvError::Lagged(_)) => {
                self.0 = self.0.resubscribe();
                Change::Unknown
            }
            Err(broadcast::error::RecvError::Closed) => std::future::pending().await,
        }
    }

    /// The next change, if one is waiting.
    pub fn try_next(&mut self) -> Option<Change> {
        futures_util::FutureExt::now_or_never(tokio::task::unconstrained(self.next()))
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Watched {
    Table(Table),
    Registrations,
}

/// What somebody watches.
#[derive(Clone, Default)]
pub(super) struct Watchers(Arc<Mutex<BTreeMap<Watched, broadcast::Sender<Change>>>>);

impl Watchers {
    fn watch(&self, what: Watched) -> Changes {
        Changes(self.0.lock().entry(what).or_insert_with(|| broadcast::Sender::new(WAITING)).subscribe())
    }

    /// Announces the records and registrations among items that were stored.
    pub fn stored(&self, items: &[Arc<Item>]) {
        for item in items {
            let (what, owner, name) = match &item.body {
                Body::Fact(FactKey::Record(table, owner, name), _) => {
                    (Watched::Table(*table), owner, Some(name))
                }
                Body::Fact(FactKey::Registered(user), _) => (Watched::Registrations, user, None),
                _ => continue,
            };
            if let Some(sender) = self.0.lock().get(&what) {
                // An error means that nobody watches any more.
                let _ = sender.send(Change::Record(owner.clone(), name.cloned().unwrap_or_default()));
            }
        }
    }
}

impl Hub {
    /// The value of a record.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub async fn record<T>(&self, table: Table, owner: &UserKey, name: &str) -> Result<Option<T>, StoreError>
    where
        T: DeserializeOwned + Send + 'static,
    {
        let (owner, name) = (owner.clone(), name.to_owned());
        self.read(move |view| records::get(view, table, &owner, &name)).await
    }

    /// All records of one owner, in the order of their names.
    ///
    /// # Errors
    /// If the store cannot be read.
    pub async fn records<T>(&self, table: Table, owner: &UserKey) -> Result<Vec<Record<T>>, StoreError>
    where
        T: DeserializeOwned + Send + 'static,
    {
        let owner = owner.clone();
        self.read(move |view| records::of(view, table, &owner)).await
    }

    /// Sets a record, or removes it if there is no value. Returns when this is on disk.
    ///
    /// # Errors
    /// If name or value are too large, the store fails, or a node of the cluster is too old.
    pub async fn set_record<T: Serialize + ?Sized>(
        &self,
        table: Table,
        owner: &UserKey,
        name: &str,
        value: Option<&T>,
    ) -> Result<(), Refused> {
        Ok(self.set(vec![fact(table, owner.clone(), name.into(), value)?]).await?)
    }

    /// The same for several records.
    ///
    /// # Errors
    /// See [`Self::set_record`]. Some of the records may have been stored.
    pub async fn set_records<T: Serialize>(
        &self,
        table: Table,
        records: Vec<(UserKey, Arc<str>, Option<T>)>,
    ) -> Result<(), Refused> {
        let facts = records.into_iter().map(|(owner, name, value)| fact(table, owner, name, value.as_ref()));
        let facts = facts.collect::<Result<_, _>>()?;
        Ok(self.set(facts).await?)
    }

    /// The changes of a table from now on, whichever node makes them. Call this before reading the table.
    #[must_use]
    pub fn changes(&self, table: Table) -> Changes {
        self.inner.watchers.watch(Watched::Table(table))
    }

    /// The same for the registrations of users. Each change has the user as its owner, and no name.
    #[must_use]
    pub fn registrations(&self) -> Changes {
        self.inner.watchers.watch(Watched::Registrations)
    }
}

fn fact<T: Serialize + ?Sized>(
    table: Table,
    owner: UserKey,
    name: Arc<str>,
    value: Option<&T>,
) -> Result<(FactKey, Option<FactValue>), Refused> {
    let json = value.map(serde_json::to_string).transpose();
    let json = json.map_err(|error| Refused::Invalid(error.to_string()))?;
    if name.len() > MAX_RECORD_NAME {
        return Err(Refused::Full { what: "bytes in the name of a setting", max: MAX_RECORD_NAME });
    }
    if json.as_ref().is_some_and(|json| json.len() > MAX_RECORD) {
        return Err(Refused::Full { what: "bytes in a setting", max: MAX_RECORD });
    }
    Ok((FactKey::Record(table, owner, name), json.map(|json| FactValue::Text(json.into()))))
}
