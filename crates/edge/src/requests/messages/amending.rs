//! Checks the amendments and the pieces of streamed messages that clients send.
//!
//! The asynchronous functions run as the task of the request with the number `r`. They return no response,
//! because they pass the request to the state machine, which answers it.

use crate::{
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    requests::{
        checks,
        interactive::{self, Writing},
        strangers,
        tasks::submit,
        texts,
    },
    session::{Session, registration::Occasion},
};
use hongyan_core::{
    amendments::{check_emoji, check_keys},
    log::{Amend, Item},
    model::{Content, Conversation, Flags, MessageId, UserId},
    read,
    replica::{self, Caller, NewPiece, Outgoing, Refused, Request},
};
use hongyan_hub::streams;
use hongyan_interfaces::words::Masked;
use std::sync::Arc;

/// A text of up to this many bytes is checked in place, because that is faster than handing it to another
/// thread.
const MAX_INLINE_CHECK_BYTES: usize = 1_024;

/// Checks the fields of an amendment, and converts it for the state machine.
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
    let caller = Caller::Session(session.id, r);
    let editor = session.client.user.clone();
    let within = conversation.clone();
    let read = session.hub.read(move |view| replica::target(view, caller, &editor, &within, id));
    let original = read.await?.ok_or_else(|| ClientError::from(&Refused::NoMessage))?;

    // The filters take a message, so the edit is presented as one.
    let mut edited = Outgoing {
        cid: original.cid,
        kind: conversation.kind,
        to: conversation.target.clone(),
        class: original.class.clone(),
        content,
        flags: Flags::STORED,
        push: None,
        only: Arc::default(),
        marks: Default::default(),
        check_allowed: true,
        again: false,
        follows: None,
    };
    // An edit of another user's message needs no filter, because the state machine refuses it.
    if original.sender() == session.client.user.id() {
        filter_edit(&session, r, &mut edited).await?;
    }

    submit(&session, r, Request::Amend { conversation, id, change: Amend::Edit(edited.content) }).await
}

/// Applies the rules about mentions and quotes, the sensitive words and the webhook `before_send` to an edited message.
async fn filter_edit(session: &Session, r: u64, edited: &mut Outgoing) -> Result<(), ClientError> {
    strangers::check_mentions(session, edited.kind, &edited.to, &edited.content).await?;
    checks::drop_recalled_quote(session, edited).await?;
    texts::content(session, r, &edited.class, &mut edited.content)?;
    interactive::check(session, r, Writing::Edit, edited).await?;

    let webhooks = &session.edge.features.webhooks;
    let filtered = edited.content.clone();
    let checked = webhooks.before_send(&session.client.user, session.client.address, edited).await;
    if edited.content != filtered {
        crate::requests::previews::drop_if_stray(session, r, edited);
        session.replaced(r, &edited.content, Masked::new());
    }
    checked.map_err(|why| checks::refusal(&why))
}

/// Passes on the recall of an imported message, if the user is its sender. Unlike other ids, that of an
/// imported message is not derived from the sender.
pub(crate) async fn recall_imported(
    session: Arc<Session>,
    r: u64,
    conversation: Conversation,
    id: MessageId,
    recall: Request,
) -> Result<Option<Response>, ClientError> {
    let user = session.client.user.clone();
    let own_message = session.hub.read(move |view| {
        let is_own = |item: &Item| item.is_imported() && item.concerned().user == UserId::of(&user);
        read::message(view, conversation.id(&user), id, is_own)
    });
    own_message.await?.ok_or_else(|| ClientError::from(&Refused::NoMessage))?;
    submit(&session, r, recall).await
}

/// Registers a *visitor* (a user who has a JWT but is not stored yet) before a change that others see, so
/// that operators can find and ban its author.
pub(crate) async fn submit_as_new_user(
    session: Arc<Session>,
    r: u64,
    request: Request,
) -> Result<Option<Response>, ClientError> {
    session.register_user(Occasion::Write).await.map_err(|why| ClientError::from(&why))?;
    submit(&session, r, request).await
}

/// Applies the sensitive words to the whole text so far, because a word can span pieces.
pub(crate) async fn filtered_piece(
    session: Arc<Session>,
    r: u64,
    mut piece: Box<NewPiece>,
) -> Result<Option<Response>, ClientError> {
    if let Some(message) = &mut piece.message {
        interactive::check(&session, r, Writing::Stream, message).await?;
        checks::apply_rules(&session, message).await?;
    }

    let text = text_so_far(&session, &piece).await?;
    // Even a small piece can need the check of a long text. That check runs as a read, so that its time is
    // charged to the user.
    let checked = if text.len() > MAX_INLINE_CHECK_BYTES {
        let session = session.clone();
        session.hub.clone().read(move |_| Ok(replaced(&session, text))).await?
    } else {
        replaced(&session, text)
    };
    // Words were replaced, perhaps in earlier pieces, so this piece replaces the whole text.
    if let Some(text) = checked? {
        piece.text = text;
        piece.whole = true;
    }

    submit(&session, r, Request::Piece(piece)).await
}

/// The text of a streamed message up to and including this piece.
async fn text_so_far(session: &Session, piece: &NewPiece) -> Result<Arc<str>, ClientError> {
    if piece.whole || piece.seq <= 1 {
        return Ok(piece.text.clone());
    }

    let stream = streams::find(&session.hub, &session.client.user, piece.id).await;
    match stream.map_err(|why| ClientError::from(&why))? {
        Some(stream) if stream.seq == piece.seq - 1 => Ok(format!("{}{}", stream.text, piece.text).into()),
        _ => Err(ClientError::from(&Refused::OutOfOrder)),
    }
}

/// The text with its sensitive words replaced. `None` if nothing was replaced.
fn replaced(session: &Session, mut text: Arc<str>) -> Result<Option<Arc<str>>, ClientError> {
    Ok(texts::plain(session, &mut text)?.then_some(text))
}

/// Checks a piece, and converts it for the state machine.
pub(crate) fn piece(
    session: &Session,
    message: Outgoing,
    seq: u32,
    text: Arc<str>,
    whole: bool,
) -> Result<Box<NewPiece>, ClientError> {
    // Readers would see the beginning of a number or an address before a mask can recognise it.
    let app = session.client.user.app();
    if session.edge.features.webhooks.checks_messages(app) || session.edge.features.words.has_masks(app) {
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
