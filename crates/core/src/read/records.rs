//! Reads [records](FactKey::Record): the general-purpose facts in which features keep their state. The key of
//! a record consists of a table, an owner and a name.
//!
//! A removed fact stays in the store, without a value. The store sorts facts by key, so `list` scans from
//! after a key until `in_list` is false, and skips removed facts.
//!
//! The values of records are JSON. A value that has another form than the reader expects counts as removed.

use super::{
    View,
    directory::{ALL, list, list_if},
};
use crate::{
    log::{Fact, FactKey, FactValue, Table},
    model::{Timestamp, UserKey},
    store::Result,
};
use serde::de::DeserializeOwned;
use std::sync::Arc;

/// A record with its value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record<T> {
    /// The user, group or app to which it belongs.
    pub owner: UserKey,
    /// Its name. Can be empty.
    pub name: Arc<str>,
    /// When it was last set.
    pub at: Timestamp,
    /// Its value.
    pub value: T,
}

/// The value of a record's fact.
#[must_use]
pub fn value<T: DeserializeOwned>(fact: &Fact) -> Option<T> {
    match fact.value.as_ref()? {
        FactValue::Text(json) | FactValue::Attribute { value: json, .. } => serde_json::from_str(json).ok(),
        FactValue::Time(_) | FactValue::Vector(_) | FactValue::Number(_) => None,
    }
}

fn record<T: DeserializeOwned>((key, fact): (FactKey, Fact)) -> Option<Record<T>> {
    let FactKey::Record(_, owner, name) = key else { return None };
    Some(Record { owner, name, at: fact.at, value: value(&fact)? })
}

/// The name in a key, if it is that of a record of this table and owner.
fn name_in<'k>(key: &'k FactKey, table: Table, owner: &UserKey) -> Option<&'k str> {
    match key {
        FactKey::Record(key_table, key_owner, name) if *key_table == table && key_owner == owner => {
            Some(name)
        }
        _ => None,
    }
}

/// The value of one record.
pub fn get<T: DeserializeOwned>(
    view: View<'_>,
    table: Table,
    owner: &UserKey,
    name: &str,
) -> Result<Option<T>> {
    Ok(view.store.fact(&FactKey::Record(table, owner.clone(), name.into()))?.as_ref().and_then(value))
}

/// All records of one owner, in the order of their names.
pub fn of<T: DeserializeOwned>(view: View<'_>, table: Table, owner: &UserKey) -> Result<Vec<Record<T>>> {
    let first = FactKey::Record(table, owner.clone(), "".into());
    // `list` begins after its first key, so the record without a name is read separately.
    let unnamed = view.store.fact(&first)?.map(|fact| (first.clone(), fact));
    let in_list = |key: &FactKey| name_in(key, table, owner).is_some();
    Ok(unnamed.into_iter().chain(list(view, first, ALL, in_list)?).filter_map(record).collect())
}

/// The records of one owner whose names begin with `prefix` and are longer, in the order of their names.
pub fn below<T: DeserializeOwned>(
    view: View<'_>,
    table: Table,
    owner: &UserKey,
    prefix: &str,
) -> Result<Vec<Record<T>>> {
    let in_list = |key: &FactKey| name_in(key, table, owner).is_some_and(|name| name.starts_with(prefix));
    let facts = list(view, FactKey::Record(table, owner.clone(), prefix.into()), ALL, in_list)?;
    Ok(facts.into_iter().filter_map(record).collect())
}

/// Up to `limit` records of a table, in the order of app, owner and name, after the record `after`. With
/// `app`, only those of this app. Fewer than `limit` means that there are no more.
pub fn page<T: DeserializeOwned>(
    view: View<'_>,
    table: Table,
    app: Option<&str>,
    after: Option<(&UserKey, &str)>,
    limit: usize,
) -> Result<Vec<Record<T>>> {
    let mut first = match after {
        Some((owner, name)) => FactKey::Record(table, owner.clone(), name.into()),
        None => FactKey::Record(table, UserKey::before_all(app.unwrap_or_default()), "".into()),
    };
    let in_list = |key: &FactKey| match key {
        FactKey::Record(key_table, owner, _) => {
            *key_table == table && app.is_none_or(|app| owner.app() == app)
        }
        _ => false,
    };

    // Values of another form are dropped, so one read may not fill the page.
    let mut records = Vec::new();
    while records.len() < limit {
        let wanted = limit - records.len();
        let facts = list(view, first, wanted, in_list)?;
        let next = match facts.last() {
            Some((last, _)) if facts.len() == wanted => Some(last.clone()),
            _ => None,
        };

        records.extend(facts.into_iter().filter_map(record));
        let Some(next) = next else { break };
        first = next;
    }
    Ok(records)
}

/// The facts of one owner's records whose names begin with `prefix` and are longer, in the order of their
/// names.
pub fn facts(view: View<'_>, table: Table, owner: &UserKey, prefix: &str) -> Result<Vec<(Arc<str>, Fact)>> {
    let in_list = |key: &FactKey| name_in(key, table, owner).is_some_and(|name| name.starts_with(prefix));
    let facts = list(view, FactKey::Record(table, owner.clone(), prefix.into()), ALL, in_list)?;
    // For the key of a record, `other` returns the name.
    Ok(facts.into_iter().filter_map(|(key, fact)| Some((key.other()?.clone(), fact))).collect())
}

/// Up to `limit` names of one owner's records after the name `after`. Stops at the first name that is not
/// wanted.
pub fn names(
    view: View<'_>,
    table: Table,
    owner: &UserKey,
    after: &str,
    limit: usize,
    is_wanted: impl Fn(&str) -> bool,
) -> Result<Vec<Arc<str>>> {
    let in_list = |key: &FactKey| name_in(key, table, owner).is_some_and(&is_wanted);
    let facts = list(view, FactKey::Record(table, owner.clone(), after.into()), limit, in_list)?;
    Ok(facts.into_iter().filter_map(|(key, _)| key.other().cloned()).collect())
}

/// The keys of one owner's records that an import has withdrawn.
pub fn withdrawn(view: View<'_>, table: Table, owner: &UserKey) -> Result<Vec<FactKey>> {
    let in_list = |key: &FactKey| name_in(key, table, owner).is_some();
    let first = FactKey::Record(table, owner.clone(), "".into());
    let facts = list_if(view, first, ALL, in_list, |fact| fact.value.is_none() && fact.is_imported())?;
    Ok(facts.into_iter().map(|(key, _)| key).collect())
}
