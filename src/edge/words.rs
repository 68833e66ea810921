//! Applies the sensitive words of an app to what its clients write.

use super::{
    errors::{ClientError, Code},
    session::Session,
};
use crate::{replica::Outgoing, words::Verdict};
use std::sync::Arc;

fn apply<T: Into<U>, U>(verdict: Verdict<T>, checked: &mut U) -> Result<bool, ClientError> {
    match verdict {
        Verdict::Pass => Ok(false),
        Verdict::Replaced(new) => {
            *checked = new.into();
            Ok(true)
        }
        Verdict::Blocked => {
            Err(ClientError::new(Code::Sensitive, "the message contains a word that is not allowed"))
        }
    }
}

/// Checks the content and the notification of a message.
pub(super) fn message(session: &Session, mut message: Outgoing) -> Result<Outgoing, ClientError> {
    let (words, app) = (&session.edge.services.words, session.client.user.app());
    apply(words.check(app, &message.class, &message.content), &mut message.content)?;
    if let Some(push) = &mut message.push {
        apply(words.check_text(app, &push.text), &mut push.text)?;
        apply(words.check_text(app, &push.options.title), &mut push.options.title)?;
    }
    Ok(message)
}

/// Checks a text. Returns whether something was replaced.
pub(super) fn text(session: &Session, text: &mut Arc<str>) -> Result<bool, ClientError> {
    apply(session.edge.services.words.check_text(session.client.user.app(), text), text)
}
