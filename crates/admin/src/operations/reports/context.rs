//! The messages around a reported one.

use super::{Person, Which, name_of, no_case};
use crate::{
    answers::Message,
    error::Result,
    operations::{Call, messages},
};
use hongyan_core::{
    files::linked,
    log::Item,
    model::{Conversation, Timestamp, UserKey},
    read::{self, Direction, View},
    reports::{self, Case, Evidence},
    store::Result as StoreResult,
};
use hongyan_interfaces::files::FileId;
use serde::Serialize;
use std::sync::Arc;

/// Messages on each side of the reported one.
const AROUND: usize = 5;

#[derive(Default, Serialize)]
pub(in crate::operations) struct Context {
    /// The reporter whose history this is. `None` if no reporter sees anything.
    reader: Option<Person>,
    before: Vec<Neighbour>,
    after: Vec<Neighbour>,
}

/// A message near the reported one.
#[derive(Serialize)]
struct Neighbour {
    #[serde(flatten)]
    message: Message,
    /// The name of its sender.
    name: Arc<str>,
    content: String,
    /// The ids of the uploaded files that its content links.
    files: Vec<String>,
}

impl Context {
    /// Whether one of its messages links this file.
    pub(super) fn has_file(&self, file: FileId) -> bool {
        let id = file.to_string();
        self.before.iter().chain(&self.after).any(|neighbour| neighbour.files.contains(&id))
    }
}

/// The messages before and after a reported one, as the history of a reporter shows them now.
pub(in crate::operations) async fn show(call: &Call, Which { id }: Which) -> Result<Context> {
    let app = UserKey::of_app(call.key());
    let now = call.hub.now();
    let read = call.hub.read(move |view| {
        let case = reports::case(view, app.app(), &id, now)?;
        case.map(|case| describe(view, &app, &case, now)).transpose()
    });
    read.await?.ok_or_else(no_case)
}

/// The context in the history of the first reporter who still sees any message around the reported one. Other
/// reporters may have been banned, or have deleted the conversation.
pub(super) fn describe(view: View<'_>, app: &UserKey, case: &Case, now: Timestamp) -> StoreResult<Context> {
    let id = case.evidence.id;
    for reporter in case.reports.iter().filter_map(|report| app.sibling(&report.by).ok()) {
        let before = side(view, &reporter, &case.evidence, Direction::Before(id), now)?;
        let after = side(view, &reporter, &case.evidence, Direction::After(id), now)?;
        if !before.is_empty() || !after.is_empty() {
            let reader = Person { id: reporter.id().into(), name: name_of(view, app, reporter.id())? };
            return Ok(Context { reader: Some(reader), before, after });
        }
    }
    Ok(Context::default())
}

/// The messages on one side, oldest first.
fn side(
    view: View<'_>,
    reporter: &UserKey,
    evidence: &Evidence,
    direction: Direction,
    now: Timestamp,
) -> StoreResult<Vec<Neighbour>> {
    // The reporter of a private message is its receiver, for whom the conversation is named after the sender.
    let target = if evidence.kind.is_between_two() { &evidence.from } else { &evidence.to };
    let conversation = Conversation { kind: evidence.kind, target: Arc::clone(target) };
    let page = read::as_reader(view, reporter, &conversation, now, |reader| {
        read::history(view, conversation.id(reporter), reader, direction, AROUND, usize::MAX)
    })?;

    let items = page.unwrap_or_default().messages;
    items.iter().filter_map(|item| with_content(view, item).transpose()).collect()
}

fn with_content(view: View<'_>, item: &Item) -> StoreResult<Option<Neighbour>> {
    let Some((message, described)) = item.message().zip(messages::describe(item)) else {
        return Ok(None);
    };
    let name = read::profile(view, &message.from)?.name;
    let content = messages::shown_content(view, item, message)?.content;
    let files = linked(&message.class, &content).into_iter().map(|id| FileId(id).to_string()).collect();
    Ok(Some(Neighbour { message: described, name, content, files }))
}
