//! Checks the texts of a request that other users can read: with the sensitive words and masks, and with the
//! webhook `before_send`. Each topic says which texts its requests have.
//!
//! A *sensitive word* is either replaced or blocks its request. `before_send` asks the app's back end, which
//! can also change or refuse a text.

use super::{checks, interactive};
use crate::{
    protocol::{
        NewMessage,
        errors::{ClientError, Code},
    },
    session::Session,
};
use hongyan_core::model::{Content, Conversation};
use hongyan_interfaces::words::{Cause, Masked, Verdict};
use std::sync::Arc;

/// A text in a request.
pub(super) enum Text<'a> {
    /// The content and the notification of a message. [`checks`] passes it to `before_send`, in the order of
    /// the session's messages.
    Message(&'a mut NewMessage),
    /// A text that clients display, and its `msgType` for `before_send`.
    Plain(&'static str, &'a mut Arc<str>),
    /// A key that programs compare. A sensitive word can make the request fail, but is never replaced in a
    /// key.
    Key(&'a str),
}

/// The conversation in which the texts of a request appear, and these texts.
pub(super) type Texts<'a> = (Option<Conversation>, Vec<Text<'a>>);

/// Texts that `before_send` gets with the `msgType` `class`.
pub(super) fn plain_texts<'a>(
    class: &'static str,
    texts: impl IntoIterator<Item = &'a mut Arc<str>>,
) -> Vec<Text<'a>> {
    texts.into_iter().map(|text| Text::Plain(class, text)).collect()
}

/// Applies the app's sensitive words and masks to the texts of the request `r`.
pub(super) fn filter(session: &Session, r: u64, (_, texts): Texts<'_>) -> Result<(), ClientError> {
    for text in texts {
        match text {
            // `interactive::check` refuses an answer or replaces all its texts.
            Text::Message(message) if interactive::has_answer(&message.content) => {}
            Text::Message(message) => {
                if let Some(push) = &mut message.push {
                    plain(session, &mut push.text)?;
                    plain(session, &mut push.options.title)?;
                }
                content(session, r, &message.class, &mut message.content)?;
            }
            Text::Plain(_, text) => {
                plain(session, text)?;
            }
            Text::Key(text) => key(session, text)?,
        }
    }
    Ok(())
}

/// Whether [`ask_back_end`] has anything to ask.
pub(super) fn needs_back_end((_, texts): Texts<'_>) -> bool {
    texts.iter().any(|text| match text {
        Text::Plain(_, text) => !text.is_empty(),
        Text::Key(_) => true,
        Text::Message(_) => false,
    })
}

/// Passes the texts other than messages to `before_send`, and applies its changes.
pub(super) async fn ask_back_end(
    session: &Session,
    (conversation, texts): Texts<'_>,
) -> Result<(), ClientError> {
    let mut keys = Vec::new();
    for text in texts {
        match text {
            Text::Plain(class, text) if !text.is_empty() => {
                *text = ask(session, conversation.as_ref(), class, text).await?;
            }
            Text::Key(key) => keys.push(key),
            Text::Plain(..) | Text::Message(_) => {}
        }
    }
    ask_about_keys(session, conversation.as_ref(), &keys).await
}

/// Checks ids that a client has invented and others will read.
pub(crate) async fn check_ids(
    session: &Session,
    conversation: &Conversation,
    ids: Vec<&str>,
) -> Result<(), ClientError> {
    ids.iter().try_for_each(|id| displayed_id(session, id))?;
    if !session.edge.features.webhooks.checks_texts(session.client.user.app()) {
        return Ok(());
    }
    ask_about_keys(session, Some(conversation), &ids).await
}

/// Passes keys to `before_send` as one text. Keys cannot be replaced, so a replacement refuses them.
async fn ask_about_keys(
    session: &Session,
    conversation: Option<&Conversation>,
    keys: &[&str],
) -> Result<(), ClientError> {
    let text = keys.join("\n");
    if keys.is_empty() || *ask(session, conversation, "hongyan:keys", &text).await? == *text {
        return Ok(());
    }
    Err(ClientError::new(Code::NotAllowed, "the application has refused a key or an id"))
}

/// Passes one text to `before_send`. Returns the text to use.
async fn ask(
    session: &Session,
    conversation: Option<&Conversation>,
    class: &str,
    text: &str,
) -> Result<Arc<str>, ClientError> {
    // The limit on checks is per session. If ended sessions could go on asking, a user could exceed it by
    // closing sessions and opening new ones.
    if session.ended().is_some() {
        return Err(ClientError::new(Code::Busy, "the session has ended"));
    }

    let client = &session.client;
    let webhooks = &session.edge.features.webhooks;
    let checked = webhooks.before_text(&client.user, client.address, conversation, class, text).await;
    // A ban or a logout ends the session, but not a request that waits for the back end.
    if session.ended().is_some() {
        session.check_token().await?;
    }
    checked.map_err(|why| checks::refusal(&why))
}

/// Applies the sensitive words and masks to the content of a message. The answer to the request `r` tells the
/// sender what has changed.
pub(crate) fn content(
    session: &Session,
    r: u64,
    class: &str,
    content: &mut Content,
) -> Result<(), ClientError> {
    let mut masked = Masked::new();
    let verdict = session.edge.features.words.check(session.client.user.app(), class, content, &mut masked);
    if let Verdict::Replaced(new) = &verdict {
        charge_growth(session, content.json().len(), new.json().len());
        session.replaced(r, new, masked);
    }
    apply(verdict, content).map(drop)
}

/// Applies the sensitive words and masks to a plain text. Returns whether something was replaced.
pub(crate) fn plain<T: AsRef<str> + From<String>>(
    session: &Session,
    text: &mut T,
) -> Result<bool, ClientError> {
    let words = &session.edge.features.words;
    let verdict = words.check_text(session.client.user.app(), text.as_ref(), &mut Masked::new());
    if let Verdict::Replaced(new) = &verdict {
        charge_growth(session, text.as_ref().len(), new.len());
    }
    apply(verdict, text)
}

/// Applies the sensitive words to a plain text, but not the masks.
pub(super) fn words_only(session: &Session, text: &mut String) -> Result<(), ClientError> {
    let verdict = session.edge.features.words.check_words(session.client.user.app(), text);
    apply(verdict, text).map(drop)
}

/// A replacement can be much longer than its word. The additional bytes count for the writer's rate limit.
pub(super) fn charge_growth(session: &Session, before: usize, after: usize) {
    session.quota.frames.lock().charge_bytes(after.saturating_sub(before));
}

/// Refuses a key or an id with a blocking word, or with what a mask refuses.
pub fn key(session: &Session, key: &str) -> Result<(), ClientError> {
    plain(session, &mut key.to_owned()).map(drop)
}

/// Like [`key`], for an id that clients display. It cannot be changed, so every mask refuses it.
fn displayed_id(session: &Session, id: &str) -> Result<(), ClientError> {
    let mut masked = Masked::new();
    let verdict = session.edge.features.words.check_text(session.client.user.app(), id, &mut masked);
    match (verdict, masked.first()) {
        (Verdict::Blocked(cause), _) => Err(refusal(&cause)),
        (_, Some(kind)) => Err(refusal(&Cause::Mask(*kind))),
        (Verdict::Pass | Verdict::Replaced(_), None) => Ok(()),
    }
}

/// Replaces or refuses a checked text. Returns whether it was replaced.
fn apply<T: Into<U>, U>(verdict: Verdict<T>, checked: &mut U) -> Result<bool, ClientError> {
    match verdict {
        Verdict::Pass => Ok(false),
        Verdict::Replaced(new) => {
            *checked = new.into();
            Ok(true)
        }
        Verdict::Blocked(cause) => Err(refusal(&cause)),
    }
}

/// The error for a blocked text. Only operators learn the word, so that users cannot probe the list.
fn refusal(cause: &Cause) -> ClientError {
    let for_operators = match cause {
        Cause::Mask(kind) => {
            let why = format!("the app's mask \"{}\" refuses the text", kind.word());
            return ClientError::new(Code::Contains(*kind), why);
        }
        Cause::Word(word) => format!("the text contains the word “{word}”"),
        Cause::TooLarge => "the replacements of sensitive words make the text too large".into(),
        Cause::Unreadable => "the text is not UTF-8".into(),
    };
    let error = ClientError::new(Code::Sensitive, "the message contains a word that is not allowed");
    ClientError { for_operators: Some(for_operators.into()), ..error }
}
