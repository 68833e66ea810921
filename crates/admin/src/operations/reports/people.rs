//! The cases of people whom users have reported.

use super::{
    CasePage, List, ListedReport, MAX_SHOWN, PAGE_BYTES, Person, describe_report, files, json_size, name_of,
};
use crate::{
    error::Result,
    operations::{Call, page_size},
};
use hongyan_core::{
    model::{Timestamp, UserKey},
    read::View,
    reports::{
        self,
        people::{self, Appearance, PersonCase},
    },
    store::Result as StoreResult,
};
use serde::Serialize;
use serde_json::Value;
use std::{collections::BTreeMap, sync::Arc};

/// The reports of one person.
#[derive(Serialize)]
pub(in crate::operations) struct ListedCase {
    id: Arc<str>,
    user: Person,
    /// The different profiles that the reporters have seen.
    copies: Vec<ProfileCopy>,
    /// The newest reports. `total` counts all.
    reports: Vec<ListedReport>,
    total: usize,
}

#[derive(PartialEq, Serialize)]
struct ProfileCopy {
    /// A JSON object with the name, the picture and the further fields.
    #[serde(flatten)]
    appearance: Value,
    /// The id of the picture, if it is an uploaded file.
    file: Option<String>,
}

/// A page of the open cases, those with the newest reports first.
pub(in crate::operations) async fn list(
    call: &Call,
    List { after, limit }: List,
) -> Result<CasePage<ListedCase>> {
    let app = UserKey::of_app(call.key());
    let limit = page_size(limit)?;
    let now = call.hub.now();

    let read = call.hub.read(move |view| {
        let mut waiting = positions(view, &app, now)?;

        // On the first page, `after` is `None`, which is less than any position.
        waiting.retain(|position, _| Some(position) > after.as_ref());

        let mut cases = Vec::new();
        let mut bytes = 0;
        while let Some((position, id)) = waiting.pop_first() {
            let Some(case) = people::case(view, app.app(), &id, now)? else { continue };
            let described = describe(view, &app, &case)?;
            bytes += json_size(&described);
            cases.push(described);

            if !waiting.is_empty() && (cases.len() == limit || bytes > PAGE_BYTES) {
                return Ok(CasePage { cases, next: Some(position) });
            }
        }
        Ok(CasePage { cases, next: None })
    });
    Ok(read.await?)
}

/// The ids of the cases that administrators see, by their positions in the list. A position is a text that
/// sorts by the latest report, newest first. The store has the cases in the order of hashes, so all are read.
fn positions(view: View<'_>, app: &UserKey, now: Timestamp) -> StoreResult<BTreeMap<String, Arc<str>>> {
    let mut positions = BTreeMap::new();
    let mut after: Arc<str> = people::PREFIX.into();
    while let Some(next) = reports::next(view, Some(app.app()), Some((app, &after)), now)?
        && next.id.starts_with(people::PREFIX)
    {
        if let Some(case) = next.person.filter(PersonCase::is_shown)
            && let Some(latest) = case.reports.last()
        {
            // The time is inverted, so that the newest report sorts first.
            positions.insert(format!("{:016x}{}", !latest.report.at.0, case.id), case.id);
        }
        after = next.id;
    }
    Ok(positions)
}

fn describe(view: View<'_>, app: &UserKey, case: &PersonCase) -> StoreResult<ListedCase> {
    let mut shown = Vec::new();
    let mut copies = Vec::new();
    for filed in case.reports.iter().rev().take(MAX_SHOWN) {
        shown.push(describe_report(view, app, &filed.report)?);
        for copy in filed.copy.appearances().map(describe_copy) {
            if !copies.contains(&copy) {
                copies.push(copy);
            }
        }
    }

    let user = Person { id: case.user.clone(), name: name_of(view, app, &case.user)? };
    Ok(ListedCase { id: case.id.clone(), user, copies, reports: shown, total: case.reports.len() })
}

fn describe_copy(appearance: &Appearance) -> ProfileCopy {
    let file = files::of_picture(&appearance.portrait).map(|file| file.to_string());
    ProfileCopy { appearance: appearance.json(), file }
}
