//! Checks the amendments and the pieces of streamed messages that clients send.

use super::{checks, strangers, texts};
use crate::{
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    session::Session,
};
use hongyan_core::{
    amendments::{check_emoji, check_keys},
    log::{Amend, Item},
    model::{Content, Conversation, Flags, MessageId, UserId},
    read,
    replica::{self, Caller, Input, NewPiece, Outgoing, Refused, Request},
};
use hongyan_hub::streams;
use std::sync::Arc;

/// A text of up to this many bytes is checked faster than another thread starts.
const CHEAP_CHECK: usize = 1_024;

pub(crate) fn amend(
    session: &Session,
    conversation: Conversation,
    id: Option<MessageId>,
    change: Amend,
) -> Result<Request, ClientError> {
    let id = match (id, &change) {
        (Some(id), _) => id,
        (None, Amend::Clear) => MessageId::last_at(session.hub.now()),
        (None, _) => return Err(ClientError::field("id", "is missing")),
    };
    match &change {
        Amend::Reaction(emoji, _) => check_emoji(emoji).map_err(|why| ClientError::field("emoji", why))?,
        Amend::Expansion(keys) => check_keys(keys).map_err(|why| ClientError::field("expansion", why))?,
        _ => {}
    }
    Ok(Request::Amend { conversation, id, change })
}

/// Passes an edit through the same filters as a new message. The state machine answers it.
pub(crate) async fn edit(
    session: Arc<Session>,
    r: u64,
    conversation: Conversation,
    id: MessageId,
    content: Content,
) -> Result<Option<Response>, ClientError> {
    let (user, caller) = (session.client.user.clone(), Caller::Session(session.id, r));
    let (by, which) = (user.clone(), conversation.clone());
    let target = session.hub.read(move |view| replica::target(view, caller, &by, &which, id)).await?;
    let target = target.ok_or_else(|| ClientError::from(&Refused::NoMessage))?;
    let (kind, to, class, flags) =
        (conversation.kind, conversation.target.clone(), target.class.clone(), Flags::STORED);
    let (cid, only) = (target.cid, Arc::default());
    let mut edited = Outgoing {
        cid,
        kind,
        to,
        class,
        content,
        flags,
        push: None,
        only,
        marks: Default::default(),
        check_allowed: true,
        again: false,
        follows: None,
    };
    // The state machine refuses the edits of others.
    if target.sender() == user.id() {
        strangers::check_mentions(&session, kind, &edited.to, &edited.content).await?;
        texts::content(&session, &edited.class, &mut edited.content)?;
        let checked =
            session.edge.features.webhooks.before_send(&user, session.client.address, &mut edited).await;
        checked.map_err(|why| checks::refusal(&why))?;
    }
    submit(&session, r, Request::Amend { conversation, id, change: Amend::Edit(edited.content) }).await
}

/// Passes on the recall of an imported message, if the user has sent that. Its id does not tell.
pub(crate) async fn recall_imported(
    session: Arc<Session>,
    r: u64,
    (conversation, id): (Conversation, MessageId),
    recall: Request,
) -> Result<Option<Response>, ClientError> {
    let user = session.client.user.clone();
    let found = session.hub.read(move |view| {
        let is_own = |item: &Item| item.is_imported() && item.concerned().user == UserId::of(&user);
        read::message(view, conversation.id(&user), id, is_own)
    });
    found.await?.ok_or_else(|| ClientError::from(&Refused::NoMessage))?;
    submit(&session, r, recall).await
}

/// Registers a visitor before a change that others see, so that operators can find and ban its author.
pub(crate) async fn submit_as_new_user(
    session: Arc<Session>,
    r: u64,
    request: Request,
) -> Result<Option<Response>, ClientError> {
    session.register_user(true).await.map_err(|why| ClientError::from(&why))?;
    submit(&session, r, request).await
}

/// Passes a request to the state machine, which answers it.
pub(crate) async fn submit(
    session: &Session,
    r: u64,
    request: Request,
) -> Result<Option<Response>, ClientError> {
    let input = Input::Request(Caller::Session(session.id, r), session.client.user.clone(), request);
    session.hub.submit(vec![input]).await.map_err(|why| ClientError::from(&why))?;
    Ok(None)
}

/// Applies the sensitive words to the whole text so far, because a word can span pieces.
pub(crate) async fn filtered_piece(
    session: Arc<Session>,
    r: u64,
    mut piece: Box<NewPiece>,
) -> Result<Option<Response>, ClientError> {
    if let Some(message) = &mut piece.message {
        checks::apply_rules(&session, message).await?;
    }

    let mut text = piece.text.clone();
    if !piece.whole && piece.seq > 1 {
        let known = streams::find(&session.hub, &session.client.user, piece.id)
            .await
            .map_err(|why| ClientError::from(&why))?;
        let known = known
            .filter(|known| known.seq == piece.seq - 1)
            .ok_or_else(|| ClientError::from(&Refused::OutOfOrder))?;
        text = format!("{}{text}", known.text).into();
    }
    // A small piece can need a long check, so it counts as a read of the user.
    let checked = if text.len() > CHEAP_CHECK {
        let session = session.clone();
        session.hub.clone().read(move |_| Ok(replaced(&session, text))).await?
    } else {
        replaced(&session, text)
    };
    if let Some(text) = checked? {
        (piece.text, piece.whole) = (text, true);
    }
    submit(&session, r, Request::Piece(piece)).await
}

/// The text with replacements, if it has any.
fn replaced(session: &Session, mut text: Arc<str>) -> Result<Option<Arc<str>>, ClientError> {
    Ok(texts::plain(session, &mut text)?.then_some(text))
}

pub(crate) fn piece(
    session: &Session,
    message: Outgoing,
    seq: u32,
    text: Arc<str>,
    whole: bool,
) -> Result<Box<NewPiece>, ClientError> {
    if session.edge.features.webhooks.checks_messages(session.client.user.app()) {
        return Err(ClientError::new(
            Code::NotSupported,
            "the application checks each message, so readers get only the finished one",
        ));
    }
    if seq == 0 {
        return Err(ClientError::field("seq", "must be 1 or more"));
    }
    if streams::text(&message.content).is_none() {
        return Err(ClientError::new(Code::BadFrame, "content must be a JSON object"));
    }
    let id = MessageId::of(&session.client.user, message.cid);
    let max_content = session.edge.config.limits.content - streams::OVERHEAD;
    Ok(Box::new(NewPiece { id, message: Some(message), seq, text, whole, max_content }))
}
