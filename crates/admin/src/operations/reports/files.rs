//! The files of open cases. Administrators can open them after their public links have ended.

use super::context;
use crate::{
    download::Granted,
    error::{Code, Error, Result},
    operations::Call,
};
use hongyan_core::{
    files::{linked, named_by},
    model::{Timestamp, UserKey},
    read::View,
    reports::{self, Evidence, people},
    store::Result as StoreResult,
};
use hongyan_interfaces::files::FileId;
use serde::Deserialize;

/// The files that a message has had, in the order of its edits.
pub(super) fn of_message(evidence: &Evidence) -> Vec<FileId> {
    let edits = evidence.edits.iter().map(|edit| &edit.content);
    let contents = std::iter::once(&evidence.content).chain(edits);

    let mut files = Vec::new();
    for file in contents.flat_map(|content| linked(&evidence.class, content)).map(FileId) {
        if !files.contains(&file) {
            files.push(file);
        }
    }
    files
}

/// The file that the link of a profile picture names.
pub(in crate::operations) fn of_picture(link: &str) -> Option<FileId> {
    named_by(link).map(FileId)
}

/// Whether the case with this id, or its context, has a file. A case that has ended has none.
fn has_file(view: View<'_>, app: &UserKey, id: &str, file: FileId, now: Timestamp) -> StoreResult<bool> {
    if let Some(case) = people::case(view, app.app(), id, now)? {
        return Ok(case.pictures().any(|link| of_picture(link) == Some(file)));
    }
    let Some(case) = reports::case(view, app.app(), id, now)? else { return Ok(false) };
    Ok(of_message(&case.evidence).contains(&file) || context::describe(view, app, &case, now)?.has_file(file))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(in crate::operations) struct Open {
    /// The id of the case.
    id: String,
    file: String,
}

/// Checks that a file belongs to an open case. The route then [sends its bytes](crate::download).
pub(in crate::operations) async fn open(call: &Call, Open { id, file }: Open) -> Result<Granted> {
    let file: FileId = file.parse().map_err(|_| Error::field("file", "is not the id of a file"))?;
    let app = UserKey::of_app(call.key());
    let now = call.hub.now();
    if !call.hub.read(move |view| has_file(view, &app, &id, file, now)).await? {
        return Err(Code::NotFound.because("no open case with this id has this file"));
    }
    Ok(Granted { app: call.key().into(), file: file.to_string() })
}
