//! What users have reported: the list of messages, and the end of a case.

pub(super) mod context;
pub(super) mod files;
pub(super) mod people;

use super::{Call, messages::kind_name, page_size, target::Target};
use crate::{
    Action,
    answers::Done,
    error::{Code, Error, Result},
};
use hongyan_core::{
    files::deletions::is_deleted_by_site,
    log::GroupKey,
    model::{ConversationId, Flags, Timestamp, UserKey},
    read::{self, View},
    reports::{self, Case, Evidence, Report},
    store::Result as StoreResult,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::sync::Arc;

/// A page ends with the case that makes it exceed this size, in bytes.
const PAGE_BYTES: usize = 1 << 20;
/// Cases that are examined for one page, including those that have ended.
const MAX_EXAMINED: usize = 5_000;
/// The newest reports that are shown of a case. `total` counts all.
const MAX_SHOWN: usize = 50;

/// A page of the cases of messages, or of those of people.
#[derive(Serialize)]
pub(super) struct CasePage<Row> {
    cases: Vec<Row>,
    next: Option<String>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct MessageCase {
    id: Arc<str>,
    message: ReportedMessage,
    /// The content and the edits of the message, as the case has kept them.
    copy: Value,
    files: Vec<String>,
    /// Whether an administrator has recalled the message.
    is_moderated: bool,
    /// The newest reports. `total` counts all.
    reports: Vec<ListedReport>,
    total: usize,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ReportedMessage {
    id: String,
    kind: Option<&'static str>,
    /// The id and the name of the sender.
    from: Arc<str>,
    name: Arc<str>,
    to: Arc<str>,
    to_name: Arc<str>,
    class: Arc<str>,
    at: u64,
    is_recalled: bool,
}

#[derive(Serialize)]
struct ListedReport {
    /// The id and the name of the reporter.
    by: Arc<str>,
    name: Arc<str>,
    reason: Arc<str>,
    at: u64,
}

#[derive(Serialize)]
struct Person {
    id: Arc<str>,
    name: Arc<str>,
}

/// The bytes that a case adds to a page.
fn json_size(case: &impl Serialize) -> usize {
    serde_json::to_vec(case).map_or(0, |json| json.len())
}

fn name_of(view: View<'_>, app: &UserKey, id: &str) -> StoreResult<Arc<str>> {
    let Ok(user) = app.sibling(id) else { return Ok("".into()) };
    Ok(read::profile(view, &user)?.name)
}

fn describe_report(view: View<'_>, app: &UserKey, report: &Report) -> StoreResult<ListedReport> {
    let name = name_of(view, app, &report.by)?;
    Ok(ListedReport { by: report.by.clone(), name, reason: report.reason.clone(), at: report.at.millis() })
}

/// The name of the user or group to which a message was sent.
fn receiver_name(view: View<'_>, app: &UserKey, evidence: &Evidence) -> StoreResult<Arc<str>> {
    match app.sibling(&evidence.to) {
        Ok(group) if !evidence.kind.is_between_two() => {
            Ok(read::group_name(view, &GroupKey::new(evidence.kind, group))?.unwrap_or_default())
        }
        _ => name_of(view, app, &evidence.to),
    }
}

fn describe(
    view: View<'_>,
    app: &UserKey,
    Case { id, evidence, reports }: &Case,
) -> StoreResult<MessageCase> {
    let conversation = ConversationId::of(evidence.kind, app.app(), &evidence.from, &evidence.to);
    let stored = read::message(view, conversation, evidence.id, |_| true)?;
    let stored_message = stored.as_ref().and_then(|item| item.message());

    let message = ReportedMessage {
        id: evidence.id.to_string(),
        kind: kind_name(evidence.kind),
        from: evidence.from.clone(),
        name: name_of(view, app, &evidence.from)?,
        to: evidence.to.clone(),
        to_name: receiver_name(view, app, evidence)?,
        class: evidence.class.clone(),
        at: evidence.at.millis(),
        is_recalled: stored_message.is_some_and(|message| message.flags.has(Flags::RECALLED)),
    };

    let newest = reports.iter().rev().take(MAX_SHOWN);
    Ok(MessageCase {
        id: id.clone(),
        message,
        copy: evidence.json(),
        files: files::of_message(evidence).iter().map(ToString::to_string).collect(),
        is_moderated: stored.as_ref().map_or(Ok(false), |item| is_deleted_by_site(view, item))?,
        reports: newest.map(|report| describe_report(view, app, report)).collect::<StoreResult<_>>()?,
        total: reports.len(),
    })
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct List {
    after: Option<String>,
    limit: Option<usize>,
}

/// A page of the open cases, those of the newest messages first.
pub(super) async fn list(call: &Call, List { after, limit }: List) -> Result<CasePage<MessageCase>> {
    let app = UserKey::of_app(call.key());
    let limit = page_size(limit)?;
    let now = call.hub.now();
    Ok(call.hub.read(move |view| read_page(view, &app, after, limit, now)).await?)
}

fn read_page(
    view: View<'_>,
    app: &UserKey,
    mut after: Option<String>,
    limit: usize,
    now: Timestamp,
) -> StoreResult<CasePage<MessageCase>> {
    let mut cases = Vec::new();
    let mut bytes = 0;
    for _ in 0..MAX_EXAMINED {
        // Each step reads one id. `next.case` is `None` if that case has ended.
        let next = reports::next(view, Some(app.app()), after.as_deref().map(|id| (app, id)), now)?;
        // The cases of people sort after those of messages, so the first of them ends this list.
        let Some(next) = next.filter(|next| *next.id < *reports::people::PREFIX) else {
            return Ok(CasePage { cases, next: None });
        };

        if let Some(case) = next.case {
            if cases.len() == limit || bytes > PAGE_BYTES {
                break;
            }
            let described = describe(view, app, &case)?;
            bytes += json_size(&described);
            cases.push(described);
        }
        after = Some(next.id.to_string());
    }
    Ok(CasePage { cases, next: after })
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Which {
    id: String,
}

fn no_case() -> Error {
    Code::NotFound.because("there is no such case. Somebody may have closed it")
}

/// The user whom an open case is about.
fn reported_user(view: View<'_>, app: &str, id: &str, now: Timestamp) -> StoreResult<Option<Arc<str>>> {
    if let Some(case) = reports::people::case(view, app, id, now)? {
        return Ok(Some(case.user));
    }
    Ok(reports::case(view, app, id, now)?.map(|case| case.evidence.from))
}

/// Closes a case. Its id means nothing afterwards, so the audit log also names the reported user.
pub(super) async fn close(call: &Call, Which { id }: Which) -> Result<Done> {
    let id = reports::case_of(&id);
    let app = call.key().to_owned();
    let case_id = id.to_owned();
    let now = call.hub.now();
    let user = call.hub.read(move |view| reported_user(view, &app, &case_id, now)).await?;

    let target = Target::of(&json!({ "user": user, "id": id })).short();
    let action = Action { action: "reports.close".into(), app: call.app.clone(), target, is_change: true };
    let work = async {
        let was_open = call.hub.close_case(call.key(), id).await?;
        was_open.then_some(Done {}).ok_or_else(no_case)
    };
    call.audit.record(&call.by.actor, action, work).await
}
