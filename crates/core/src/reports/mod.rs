//! What users report: messages and [`people`].
//!
//! A client can lie, so a report keeps the node's own copy of what it is about. All reports of one message or
//! one person form a *case*, which lasts until it is closed or expires.
//!
//! Cases are stored as records, which are sorted by name. All records of an app's cases have the app as their
//! owner. They are written one at a time, so a node can have the copy before it has the report.
//!
//! | name of the record in [`Table::REPORTS`] | value | an erasure of this user removes it |
//! | --- | --- | --- |
//! | the id of a message's case | [`Evidence`] | the message's sender |
//! | the id of any case, `/`, and the hash of the reporter | [`Report`] | the reporter |
//! | the name of a person's report, and `/copy` | [`people::Portrayal`] | the reported person |
//! | `reporter-` and the hash of a reporter | the cases of people that this user has reported | the reporter |

mod evidence;
mod messages;
pub mod people;
#[cfg(test)]
mod tests;

pub use evidence::{Edit, Evidence};
pub use messages::{Case, case, file, find};

use crate::{
    log::{FactKey, FactValue, Table},
    model::{Timestamp, UserId, UserKey},
    read::{View, records},
    refused::Refused,
    store::Result,
    time::{DAY, MINUTE},
};
use people::PersonCase;
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};

/// The name of the webhook event of a reported message. The field `group` of such an
/// [event](crate::log::Event) has the name of the report's record.
pub const EVENT: &str = "message.reported";
/// A case ends this long after its latest report.
pub const LIFETIME: Duration = DAY.saturating_mul(30);
/// Reports that a user can make at a node in 24 hours.
pub const MAX_PER_DAY: u64 = 50;
/// Longest reason, in characters.
pub const MAX_REASON: usize = 500;
/// A case whose first record is younger than this is not removed. The copy is written before the report, so a
/// new case can look as if it had no reports.
const SETTLING: Duration = MINUTE;
/// Follows the id of a case in the names of its reports.
const SEPARATOR: char = '/';
/// Follows [`SEPARATOR`] in ASCII. The id of a case with this suffix thus sorts after all records of the
/// case.
const AFTER_REPORTS: char = '0';

/// One user's report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The id of the reporter.
    pub by: Arc<str>,
    /// What the reporter has written. Can be empty.
    pub reason: Arc<str>,
    /// When it was made.
    pub at: Timestamp,
}

impl Report {
    /// Whether its reporter was erased since. Its record is deleted a little later.
    fn is_erased(&self, view: View<'_>, app: &str) -> Result<bool> {
        // `None`, for a user who was never erased, is less than any `Some`.
        Ok(view.store.erasure(UserId::in_app(app, &self.by))? >= Some(self.at))
    }
}

/// What a new report stores.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Filed {
    /// The name of its record.
    pub name: Arc<str>,
    /// The id of the message's sender, or of the reported person.
    pub author: Arc<str>,
    /// The name of its webhook event. `None` if there is nothing to tell.
    pub event: Option<&'static str>,
    /// The facts, in the order in which they are written.
    pub facts: Vec<(FactKey, Option<FactValue>)>,
    /// The bytes that the reporter is charged for them.
    pub bytes: usize,
}

impl Filed {
    /// Adds a record, which an erasure of the user `person` removes.
    fn add(&mut self, app: &str, name: &str, value: &impl Serialize, person: &str) -> Result<(), Refused> {
        let json = serde_json::to_string(value).map_err(|_| Refused::Failed)?;
        self.bytes += json.len();

        // An erasure finds the record by `by`, so that is `person`, and not always the reporter.
        let value = FactValue::Attribute { value: json.into(), by: person.into(), auto_delete: false };
        self.facts.push((key(app, name), Some(value)));
        Ok(())
    }

    /// Adds the record of the report itself. It comes last, so a node that has it also has the copy.
    fn add_report(&mut self, by: &UserKey, reason: Arc<str>, now: Timestamp) -> Result<(), Refused> {
        let report = Report { by: by.id().into(), reason, at: now };
        let name = self.name.clone();
        self.add(by.app(), &name, &report, by.id())
    }
}

fn key(app: &str, name: &str) -> FactKey {
    FactKey::Record(Table::REPORTS, UserKey::of_app(app), name.into())
}

fn report_name(case: &str, by: &UserKey) -> String {
    format!("{case}{SEPARATOR}{:016x}", UserId::of(by).short())
}

/// The reports of a case, oldest first. It has none once the latest has expired.
fn current_reports(view: View<'_>, app: &str, case: &str, now: Timestamp) -> Result<Vec<Report>> {
    let facts = records::facts(view, Table::REPORTS, &UserKey::of_app(app), &format!("{case}{SEPARATOR}"))?;
    let mut reports = Vec::new();
    for report in facts.iter().filter_map(|(_, fact)| records::value::<Report>(fact)) {
        if !report.is_erased(view, app)? {
            reports.push(report);
        }
    }
    reports.sort_by_key(|report| report.at);

    let is_current = reports.last().is_some_and(|latest| now.since(latest.at) < LIFETIME);
    Ok(if is_current { reports } else { Vec::new() })
}

/// The reports of messages that a user has made and that are still stored, each with its message.
pub fn made_by(view: View<'_>, user: &UserKey) -> Result<Vec<(Report, Evidence)>> {
    let mut made = Vec::new();
    let mut after: Option<Next> = None;
    loop {
        let position = after.as_ref().map(|last| (&last.app, &*last.id));
        // Only the id of the case is used, so the time does not matter.
        let Some(next) = next(view, Some(user.app()), position, Timestamp::ZERO)? else { return Ok(made) };
        made.extend(find(view, user.app(), &report_name(&next.id, user))?);
        after = Some(next);
    }
}

/// The id of the case to which a record belongs.
#[must_use]
pub fn case_of(name: &str) -> &str {
    name.split(SEPARATOR).next().unwrap_or(name)
}

/// A step of the scan with [`next`]: a case that has records, whether it is open or has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Next {
    /// Its app.
    pub app: UserKey,
    /// Its id.
    pub id: Arc<str>,
    /// When the first of its records was written.
    pub written: Timestamp,
    /// The case, if it is open and concerns a message.
    pub case: Option<Case>,
    /// The case, if it is open and concerns a person.
    pub person: Option<PersonCase>,
    /// Whether an erasure or retention has removed its message.
    is_void: bool,
}

impl Next {
    /// Whether its records can be removed.
    #[must_use]
    pub fn has_ended(&self, now: Timestamp) -> bool {
        let is_open = self.case.is_some() || self.person.is_some();
        // The list of a reporter's cases appears in the scan like a case, but is never open. It is needed as
        // long as its newest report lasts.
        let kept_for = if people::is_reporter_list(&self.id) { LIFETIME } else { SETTLING };
        self.is_void || !is_open && now.since(self.written) >= kept_for
    }
}

/// The case that follows the one with the app and id `after`. With `app`, only the cases of that app count.
pub fn next(
    view: View<'_>,
    app: Option<&str>,
    after: Option<(&UserKey, &str)>,
    now: Timestamp,
) -> Result<Option<Next>> {
    let after = after.map(|(owner, id)| (owner, format!("{id}{AFTER_REPORTS}")));
    let after = after.as_ref().map(|(owner, name)| (*owner, name.as_str()));
    let first = records::page::<serde::de::IgnoredAny>(view, Table::REPORTS, app, after, 1)?.pop();
    let Some(record) = first else { return Ok(None) };

    let id: Arc<str> = case_of(&record.name).into();
    let case = case(view, record.owner.app(), &id, now)?;
    let person = people::case(view, record.owner.app(), &id, now)?;
    let is_void = case.is_none() && messages::is_void(view, record.owner.app(), &id)?;
    Ok(Some(Next { app: record.owner, id, written: record.at, case, person, is_void }))
}

/// The keys of all records of a case.
pub fn keys(view: View<'_>, app: &str, id: &str) -> Result<Vec<FactKey>> {
    let reports = records::facts(view, Table::REPORTS, &UserKey::of_app(app), &format!("{id}{SEPARATOR}"))?;
    let mut keys: Vec<_> = reports.iter().map(|(name, _)| key(app, name)).collect();
    if view.store.fact(&key(app, id))?.is_some_and(|fact| fact.value.is_some()) {
        keys.push(key(app, id));
    }
    Ok(keys)
}
