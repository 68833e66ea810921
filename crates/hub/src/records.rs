//! Reads and writes [records](FactKey::Record): the state of features such as push and files.
//!
//! The value of a record is JSON. A removal is a fact without a value.

use super::Hub;
use hongyan_core::{
    log::{FactKey, FactValue, MAX_RECORD_NAME, Table},
    model::UserKey,
    read::records::{self, Record},
    replica::{Refused, Request},
    store::StoreError,
};
use serde::{Serialize, de::DeserializeOwned};
use std::sync::Arc;

/// Largest value of a record, in bytes of JSON.
pub const MAX_RECORD: usize = 256 << 10;

impl Hub {
    /// The value of a record.
    pub async fn record<T>(&self, table: Table, owner: &UserKey, name: &str) -> Result<Option<T>, StoreError>
    where
        T: DeserializeOwned + Send + 'static,
    {
        let owner = owner.clone();
        let name = name.to_owned();
        self.read(move |view| records::get(view, table, &owner, &name)).await
    }

    /// All records of one owner, in the order of their names.
    pub async fn records<T>(&self, table: Table, owner: &UserKey) -> Result<Vec<Record<T>>, StoreError>
    where
        T: DeserializeOwned + Send + 'static,
    {
        let owner = owner.clone();
        self.read(move |view| records::of(view, table, &owner)).await
    }

    /// Passes all records of a table to `visit`, in the order of app, owner and name. Reads `page` records at
    /// a time.
    pub async fn each_record<T>(
        &self,
        table: Table,
        page: usize,
        mut visit: impl FnMut(Record<T>) + Send,
    ) -> Result<(), StoreError>
    where
        T: DeserializeOwned + Send + 'static,
    {
        let mut after: Option<(UserKey, Arc<str>)> = None;
        loop {
            let read = self.read(move |view| {
                let after = after.as_ref().map(|(owner, name)| (owner, &**name));
                records::page::<T>(view, table, None, after, page)
            });
            let records = read.await?;

            after = match records.last() {
                Some(last) if records.len() == page => Some((last.owner.clone(), last.name.clone())),
                _ => None,
            };
            records.into_iter().for_each(&mut visit);
            if after.is_none() {
                return Ok(());
            }
        }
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

    /// Sets or removes several records.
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

    /// Changes a record without undoing a removal that this node does not know yet. Returns `false` if there
    /// is no such record.
    pub async fn revise_record<T: Serialize>(
        &self,
        table: Table,
        owner: &UserKey,
        name: &str,
        value: &T,
    ) -> Result<bool, Refused> {
        let (key, value) = fact(table, owner.clone(), name.into(), Some(value))?;
        let (key, known) = self.read(move |view| view.store.fact(&key).map(|known| (key, known))).await?;
        let existing = known.filter(|known| known.value.is_some());
        let (Some(value), Some(existing)) = (value, existing) else { return Ok(false) };

        // `Revise` dates the new value just after the one that was read, so a removal on another node wins.
        self.call(owner.clone(), Request::Revise(key, value, existing.at)).await?;
        Ok(true)
    }
}

/// The key and the value of a record. Fails if its name or its JSON is too long.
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
