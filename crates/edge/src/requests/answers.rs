//! Compares a client's answer with its card, and writes the answer's message
//! ([`hongyan_core::interactive::answer`]).
//!
//! The node rewrites the content, and keeps only the values that the client has entered. It checks them for
//! sensitive words. It does not mask them, because a form can ask for a phone number.

use super::{checks, texts};
use crate::{
    protocol::errors::{ClientError, Code},
    session::Session,
};
use hongyan_core::{
    interactive::answer::{self, Accepted, Attempt, Typed, Unfit},
    log::Item,
    model::{Content, Conversation, Flags, Marks, Origin},
    read::{self, Shown},
    replica::Outgoing,
};
use hongyan_interfaces::words::Masked;
use serde_json::Value;

/// Replaces the message of the request `r`, whose content has the answer `field`.
pub(super) async fn rewrite(
    session: &Session,
    r: u64,
    field: Value,
    message: &mut Outgoing,
) -> Result<(), ClientError> {
    if &*message.class != answer::CLASS || !message.flags.has(Flags::STORED) {
        let why = format_args!("is only for a stored message of the type {}", answer::CLASS);
        return Err(ClientError::field(answer::FIELD, why));
    }
    message.flags = Flags::STORED.with(Flags::COUNTED, true);
    message.marks = Marks::default();
    message.push = None;

    // A repetition of a stored answer is acknowledged, whatever has become of its card.
    let is_stored = message.again && checks::restore_stored(session, message).await;
    if !is_stored {
        let mut accepted = accept(session, field, message).await?;
        apply_words(session, &mut accepted)?;

        let content =
            Content::from_json(accepted.content().to_string().into(), session.edge.config.limits.content)
                .map_err(|why| ClientError::new(Code::TooLarge, why.to_string()))?;
        texts::charge_growth(session, message.content.json().len(), content.json().len());
        message.content = content;
        message.only = accepted.only;
    }

    session.replaced(r, &message.content, Masked::new());
    Ok(())
}

/// Reads the card as the user sees it, and compares the answer with it.
async fn accept(session: &Session, field: Value, message: &Outgoing) -> Result<Accepted, ClientError> {
    let attempt = Attempt::parse(field).map_err(|invalid| refusal(&invalid.into()))?;

    let user = session.client.user.clone();
    let conversation = Conversation { kind: message.kind, target: message.to.clone() };
    let id = attempt.card;
    let now = session.hub.now();
    let read = session.hub.read(move |view| {
        read::as_reader(view, &user, &conversation, now, |reader| {
            Shown::new(view).message(conversation.id(&user), reader, id)
        })
    });
    // A node of 0.6 lets a client edit a card into a message that the back end has sent.
    let item = read.await?.flatten().filter(|item| item.origin() == Some(Origin::Server));

    let card = item.as_deref().and_then(Item::message).ok_or(Unfit::NoCard);
    card.and_then(|card| attempt.accept(session.client.user.id(), card)).map_err(|why| refusal(&why))
}

fn apply_words(session: &Session, accepted: &mut Accepted) -> Result<(), ClientError> {
    accepted.typed().try_for_each(|typed| match typed {
        Typed::Prose(text) => texts::words_only(session, text),
        Typed::Exact(text) => texts::words_only(session, &mut text.to_owned()),
    })
}

fn refusal(why: &Unfit) -> ClientError {
    let code = match why {
        Unfit::NoCard => Code::NotFound,
        Unfit::Closed => Code::CardClosed,
        Unfit::Changed => Code::CardChanged,
        Unfit::ForOthers => Code::NotAllowed,
        Unfit::Invalid(_) => Code::BadFrame,
    };
    ClientError::new(code, why.to_string())
}
