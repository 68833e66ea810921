//! Users' complaints about messages. All reports of a message form a *case*, and share one copy of the
//! message, the `Evidence`.
//!
//! The copy survives a recall of the message. It ends with its case, when the data of the message's sender is
//! erased, and when retention deletes the message.
//!
//! Both are records of the app. The copy's name is the id of the case. A report's name is that id, `/`, and a
//! hash of the reporter. Records are written one at a time, so a node can have a copy without a report.

use super::{EVENT, Evidence, Filed, Report, case_of, current_reports, report_name};
use crate::{
    log::{Concerned, Item, Table},
    model::{Timestamp, UserId, UserKey},
    read::{View, records},
    refused::Refused,
    store::Result,
};
use std::sync::Arc;

/// A message and its reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Case {
    /// Its id. Ids sort from the newest message to the oldest.
    pub id: Arc<str>,
    /// The message.
    pub evidence: Evidence,
    /// The reports, oldest first.
    pub reports: Vec<Report>,
}

/// A message id begins with a time. Its bits are inverted, so that the newest messages sort first. The
/// conversation tells messages with one id apart.
fn case_id(ids: &Concerned) -> String {
    format!("{:032x}{:016x}", !ids.message.0, ids.conversation.0 >> 64)
}

/// Decides what a report stores. `item` is the message in the log, and `by` the reporter. The caller has made
/// sure that `by` sees the message.
///
/// # Errors
/// If the message is the user's own or was recalled, or the store cannot be read.
pub fn file(
    view: View<'_>,
    by: &UserKey,
    item: &Item,
    reason: Arc<str>,
    now: Timestamp,
) -> Result<Filed, Refused> {
    let ids = item.concerned();
    let sender = ids.user;
    if sender == UserId::of(by) {
        return Err(Refused::NotAllowed("users cannot report their own messages"));
    }

    let case = case_id(ids);
    let earlier = records::get::<Evidence>(view, Table::REPORTS, &UserKey::of_app(by.app()), &case)?;
    // A new copy replaces the earlier one.
    let evidence = Evidence::copy_from(view, item, earlier.as_ref())?.ok_or(Refused::NoMessage)?;

    let mut filed = Filed {
        name: report_name(&case, by).into(),
        author: evidence.from.clone(),
        event: Some(EVENT),
        facts: Vec::new(),
        bytes: 0,
    };
    if earlier.as_ref() != Some(&evidence) {
        filed.add(by.app(), &case, &evidence, &evidence.from)?;
    }
    filed.add_report(by, reason, now)?;
    Ok(filed)
}

/// The case with this id, unless it has ended.
pub fn case(view: View<'_>, app: &str, id: &str, now: Timestamp) -> Result<Option<Case>> {
    let owner = UserKey::of_app(app);
    let Some(evidence) = records::get::<Evidence>(view, Table::REPORTS, &owner, id)? else { return Ok(None) };

    let reports = current_reports(view, app, id, now)?;
    if reports.is_empty() || evidence.has_ended(view, app)? {
        return Ok(None);
    }
    Ok(Some(Case { id: id.into(), evidence, reports }))
}

/// Whether the case with this id has the copy of a message that an erasure or retention has removed.
pub(super) fn is_void(view: View<'_>, app: &str, id: &str) -> Result<bool> {
    let evidence = records::get::<Evidence>(view, Table::REPORTS, &UserKey::of_app(app), id)?;
    evidence.map_or(Ok(false), |evidence| evidence.has_ended(view, app))
}

/// The report with this name and its message, unless they have ended.
pub fn find(view: View<'_>, app: &str, name: &str) -> Result<Option<(Report, Evidence)>> {
    let owner = UserKey::of_app(app);
    let report = records::get::<Report>(view, Table::REPORTS, &owner, name)?;
    let evidence = records::get::<Evidence>(view, Table::REPORTS, &owner, case_of(name))?;
    match report.zip(evidence) {
        Some((report, evidence)) if !evidence.has_ended(view, app)? && !report.is_erased(view, app)? => {
            Ok(Some((report, evidence)))
        }
        _ => Ok(None),
    }
}
