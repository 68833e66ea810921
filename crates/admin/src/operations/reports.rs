//! The messages that users have reported.

use super::{Call, messages::kind_name, page_size};
use crate::error::{Code, Result};
use hongyan_core::{
    log::GroupKey,
    model::{ConversationId, Flags, UserKey},
    read::{self, View},
    reports::{self, Case},
    store::Result as StoreResult,
};
use serde::Deserialize;
use serde_json::{Value, json};

/// A page ends with the case that makes it exceed this size, in bytes.
const PAGE_BYTES: usize = 1 << 20;
/// Cases that are examined for one page, including those that have ended.
const MAX_EXAMINED: usize = 5_000;
/// The newest reports that are shown of a case. `total` counts all.
const MAX_SHOWN: usize = 50;

fn describe(view: View<'_>, app: &UserKey, Case { id, evidence, reports }: &Case) -> StoreResult<Value> {
    let name = |id: &str| {
        app.sibling(id).map_or_else(|_| Ok("".into()), |user| Ok(read::profile(view, &user)?.name))
    };
    let conversation = ConversationId::of(evidence.kind, app.app(), &evidence.from, &evidence.to);
    let stored = read::message(view, conversation, evidence.id, |_| true)?;

    let to_name = match app.sibling(&evidence.to) {
        Ok(group) if !evidence.kind.is_between_two() => {
            read::group_name(view, &GroupKey::new(evidence.kind, group))?.unwrap_or_default()
        }
        _ => name(&evidence.to)?,
    };

    let mut shown = Vec::new();
    for report in reports.iter().rev().take(MAX_SHOWN) {
        let by_name: StoreResult<_> = name(&report.by);
        shown.push(
            json!({ "by": report.by, "name": by_name?, "reason": report.reason, "at": report.at.millis() }),
        );
    }

    Ok(json!({
        "id": id,
        "message": {
            "id": evidence.id.to_string(),
            "kind": kind_name(evidence.kind),
            "from": evidence.from,
            "name": name(&evidence.from)?,
            "to": evidence.to,
            "toName": to_name,
            "class": evidence.class,
            "at": evidence.at.millis(),
            "isRecalled": stored.as_ref().and_then(|item| item.message()).is_some_and(|of| of.flags.has(Flags::RECALLED)),
        },
        "copy": evidence.json(),
        "reports": shown,
        "total": reports.len(),
    }))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct List {
    after: Option<String>,
    limit: Option<usize>,
}

/// A page of the open cases, those of the newest messages first.
pub(super) async fn list(call: &Call, List { mut after, limit }: List) -> Result {
    let (app, limit, now) = (UserKey::of_app(call.key()), page_size(limit)?, call.hub.now());
    let read = call.hub.read(move |view| {
        let mut cases = Vec::new();
        let mut bytes = 0;
        for _ in 0..MAX_EXAMINED {
            let Some(next) =
                reports::next(view, Some(app.app()), after.as_deref().map(|id| (&app, id)), now)?
            else {
                return Ok(json!({ "cases": cases, "next": null }));
            };
            if let Some(case) = next.case {
                if cases.len() == limit || bytes > PAGE_BYTES {
                    break;
                }
                let described = describe(view, &app, &case)?;
                bytes += described.to_string().len();
                cases.push(described);
            }
            after = Some(next.id.to_string());
        }
        Ok(json!({ "cases": cases, "next": after }))
    });
    Ok(read.await?)
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Close {
    id: String,
}

pub(super) async fn close(call: &Call, Close { id }: Close) -> Result {
    if !call.hub.close_case(call.key(), reports::case_of(&id)).await? {
        return Err(Code::NotFound.because("there is no such case. Somebody may have closed it"));
    }
    Ok(json!({}))
}
