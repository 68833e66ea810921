//! Previews of links: the request `link_preview`, and the check of the previews in messages.

use super::{Result, rooms, texts};
use crate::{
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    session::Session,
};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use hongyan_core::{
    interactive::{Fields, is_text, preview},
    log::GroupKey,
    model::{Conversation, Kind, UserId},
    read::restrictions::{self, Sender},
    replica::Outgoing,
};
use hongyan_interfaces::{previews::Preview, words::Masked};
use serde_json::json;
use std::sync::Arc;

/// Fetches the preview of a link that the user is writing in a conversation.
pub(super) async fn answer(session: Arc<Session>, conversation: Conversation, url: Arc<str>) -> Result {
    if !session.has_link_previews() {
        return Err(ClientError::new(Code::NotSupported, "the app has no previews of links (link_previews)"));
    }
    check_may_write(&session, conversation).await?;

    // No message could keep the preview of a link that words or masks change.
    let is_unchanged = matches!(texts::plain(&session, &mut url.to_string()), Ok(false));
    if !preview::is_link(&url) || !is_unchanged {
        return Err(no_preview());
    }
    session.count_preview()?;

    let edge = &session.edge;
    let peers = edge.peers.addresses();
    let fetched = edge.features.previews.fetch(UserId::of(&session.client.user), &url, &peers).await;
    let Preview { mut title, mut text, picture } = fetched.ok_or_else(no_preview)?;

    // The user sees what others will read, and gets no preview for which the message would be refused.
    for displayed in [&mut title, &mut text] {
        texts::plain(&session, displayed).map_err(|_| no_preview())?;
    }
    if title.is_empty() {
        return Err(no_preview());
    }

    let mut fields = json!({ "title": cut(&title, preview::MAX_TITLE) });
    if !text.is_empty() {
        fields["text"] = cut(&text, preview::MAX_TEXT).into();
    }
    if let Some(picture) = picture {
        fields["picture"] = STANDARD.encode(picture).into();
    }
    Ok(Response::Fields(fields))
}

/// The one error for all causes that depend on the link.
fn no_preview() -> ClientError {
    ClientError::new(Code::NotFound, "there is no preview of this link")
}

/// The replacement of a word can be longer than the word.
fn cut(text: &str, characters: usize) -> String {
    text.chars().take(characters).collect()
}

/// Refuses a user whom a role, a mute, a ban or a missing membership keeps from writing.
async fn check_may_write(session: &Session, Conversation { kind, target }: Conversation) -> Result<()> {
    let user = session.client.user.clone();
    let to = user.sibling(&target).map_err(|bad| ClientError::field("target", bad))?;

    let mut restriction = None;
    if kind == Kind::Chatroom {
        restriction = rooms::keeps_out(session, &GroupKey::new(kind, to.clone())).await?;
    }
    if restriction.is_none() {
        let now = session.hub.now();
        let friends_only = session.needs_friendship();
        let read = session.hub.read(move |view| {
            restrictions::in_conversation(view, Sender { user: &user, friends_only, now }, kind, &to)
        });
        restriction = read.await?;
    }

    let Some(restriction) = restriction else { return Ok(()) };
    let why = format!("the user cannot write in this conversation ({})", restriction.reason.word());
    Err(ClientError::new(Code::NotAllowed, why))
}

/// Refuses a malformed preview in the message of the request `r`, and drops a stray one.
pub(super) fn check(session: &Session, r: u64, message: &mut Outgoing) -> Result<()> {
    if let Some(written) = Fields::of(&message.content).and_then(|fields| fields.get(preview::FIELD)) {
        preview::check(&written).map_err(|why| ClientError::field(preview::FIELD, why))?;
        drop_if_stray(session, r, message);
    }
    Ok(())
}

/// Takes the preview out of the message of the request `r`, unless the app has previews and the link is still
/// in the text. The message itself is sent.
pub(super) fn drop_if_stray(session: &Session, r: u64, message: &mut Outgoing) {
    let Some(fields) = Fields::of(&message.content).filter(|fields| fields.has(preview::FIELD)) else {
        return;
    };
    if is_text(&message.class) && session.has_link_previews() && preview::belongs_to_text(&fields) {
        return;
    }

    message.content = fields.without(preview::FIELD);
    session.replaced(r, &message.content, Masked::new());
}
