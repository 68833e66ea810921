//! Takes the reports of users, about messages and about people. They go to the operators and the back end of
//! the app. A report is a complaint, and *filing* it checks it and prepares what has to be stored.

use super::readable_message;
use crate::{
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    requests::{Result, rooms},
    session::{Session, registration::Occasion},
};
use hongyan_config::webhooks;
use hongyan_core::{
    model::{Conversation, MessageId},
    replica::{Answer, Refused},
    reports::{self, Filed},
    rights::Spending,
};
use std::sync::Arc;

pub(super) async fn of_message(
    session: Arc<Session>,
    conversation: Conversation,
    id: MessageId,
    reason: Arc<str>,
) -> Result {
    check(&session, &reason)?;
    rooms::check_readable(&session, &conversation).await?;
    let item = readable_message(&session, &conversation, id).await?;

    let user = session.client.user.clone();
    let now = session.hub.now();
    let filed = session.hub.read(move |view| Ok(reports::file(view, &user, &item, reason, now))).await?;
    store(&session, filed, |webhooks| !webhooks.reports.is_empty()).await
}

pub(super) async fn of_person(session: Arc<Session>, id: Arc<str>, reason: Arc<str>) -> Result {
    check(&session, &reason)?;
    let user = session.client.user.clone();
    let now = session.hub.now();
    let person = user.sibling(&id).map_err(|bad| ClientError::field("user", bad))?;

    let rules = session.edge.contact_rules(user.app());
    let filed = session
        .hub
        .read(move |view| Ok(reports::people::file(view, rules.as_ref(), &user, &person, reason, now)));
    store(&session, filed.await?, |webhooks| !webhooks.changes.is_empty()).await
}

fn check(session: &Session, reason: &str) -> Result<()> {
    if !session.rights().policy().has_reports {
        let why = "this app has not turned on reports (see its setting reports)";
        return Err(ClientError::new(Code::NotSupported, why));
    }
    if reason.chars().count() > reports::MAX_REASON {
        return Err(ClientError::field("reason", format_args!("exceeds {} characters", reports::MAX_REASON)));
    }
    Ok(())
}

/// Charges the user for a report, and stores it. `has_webhook` says whether the back end gets reports of this
/// kind.
async fn store(
    session: &Session,
    filed: Result<Filed, Refused>,
    has_webhook: fn(&webhooks::Settings) -> bool,
) -> Result {
    let filed = filed.map_err(|why| ClientError::from(&why))?;
    session.count_report()?;
    session.spend(&Spending { bytes: filed.bytes as u64, is_protective: true, ..Spending::default() })?;

    if session.is_unregistered() {
        session.register_user(Occasion::Write).await.map_err(|why| ClientError::from(&why))?;
    }

    let user = &session.client.user;
    let notifies_back_end =
        session.edge.apps.now().get(user.app()).is_some_and(|app| has_webhook(&app.webhooks));
    session.hub.store_report(user, filed, notifies_back_end).await?;
    Ok(Response::Answer(Answer::Done))
}
