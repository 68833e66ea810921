//! Requests that pin messages, and read the pinned ones. [`hongyan_core::contacts::pins`] has the rules.

use super::{
    Result,
    cost::Price,
    fields::{PAGE_BYTES, supported},
    rooms,
    tasks::{Converted, read},
    texts::Texts,
    topics::{Topic, may_read, write},
};
use crate::{
    protocol::{PinRequest, Response, errors::ClientError},
    session::Session,
};
use hongyan_core::{
    contacts::{
        Rules,
        pins::{self, Chat},
    },
    log::GroupKey,
    model::{Conversation, Kind, MessageId},
    replica::{Answer, Refused},
    rights::{Action, Rights},
};
use hongyan_hub::Initiator;
use std::sync::Arc;

/// A change writes the pin, up to two hints, and in a hosted group a notice.
const ITEMS_PER_CHANGE: usize = 4;

impl Topic for PinRequest {
    fn allows(&self, rights: &Rights) -> Result<(), Refused> {
        match self {
            Self::Set { conversation, .. } => rights.check(pinning(conversation)),
            Self::List { conversation, .. } => may_read(rights, conversation),
        }
    }

    fn price(&self) -> Price {
        match self {
            Self::Set { .. } => Price::items(ITEMS_PER_CHANGE).seen(),
            Self::List { .. } => Price::default(),
        }
    }

    fn texts(&mut self) -> Texts<'_> {
        match self {
            Self::Set { .. } | Self::List { .. } => Texts::default(),
        }
    }

    fn convert(self, session: &Arc<Session>, r: u64) -> Converted {
        let asking = session.clone();
        match self {
            Self::Set { conversation, id, on } => {
                let conversation = supported(conversation)?;
                read(session, r, async move { set(&asking, &conversation, id, on).await })
            }
            Self::List { conversation, after } => {
                let conversation = supported(conversation)?;
                read(session, r, async move { list(&asking, &conversation, after).await })
            }
        }
    }
}

/// What the scope has to allow for a change of pins.
fn pinning(conversation: &Conversation) -> Action<'_> {
    if conversation.kind == Kind::Chatroom {
        Action::ModerateRoom(&conversation.target)
    } else {
        write(conversation)
    }
}

fn chat(session: &Session, conversation: &Conversation) -> Result<Chat> {
    let user = session.client.user.clone();
    let target = user.sibling(&conversation.target).map_err(|bad| ClientError::field("target", bad))?;
    Ok(Chat { kind: conversation.kind, user, target })
}

/// Pins a message as the session's user, or removes its pin.
pub(super) async fn set(session: &Session, conversation: &Conversation, id: MessageId, on: bool) -> Result {
    let chat = chat(session, conversation)?;
    rooms::check_readable(session, conversation).await?;
    if chat.kind == Kind::Group {
        // A hosted group has a notice and an event for each change.
        let group = GroupKey::new(chat.kind, chat.target.clone());
        session.edge.features.webhooks.wait_for_turn(&chat.user, &group).await;
    }

    let initiator = Initiator {
        app: chat.user.app().into(),
        user: Some(chat.user.clone()),
        rules: Arc::new(Rules { friends_only: session.needs_friendship(), ..Rules::default() }),
        is_silent: false,
    };
    session.hub.pin(&initiator, chat, id, on).await.map_err(|why| ClientError::from(&why))?;
    Ok(Response::Answer(Answer::Done))
}

/// A page of the pinned messages that the session's user sees.
pub(super) async fn list(session: &Session, conversation: &Conversation, after: Option<MessageId>) -> Result {
    let chat = chat(session, conversation)?;
    rooms::check_readable(session, conversation).await?;

    let now = session.hub.now();
    let pinned = session.hub.read(move |view| Ok(chat.pinned_for_user(view, now))).await?;
    let pinned = pinned.map_err(|why| ClientError::from(&why))?;
    let bytes = PAGE_BYTES.min(session.edge.config.limits.outbox);
    Ok(Response::History(pins::page(pinned, after, bytes)))
}

/// Whether the session may pin messages now, unless the user is blocked.
pub(super) async fn is_allowed(session: &Session, conversation: &Conversation) -> Result<bool> {
    if !session.rights().may(pinning(conversation)) {
        return Ok(false);
    }

    let chat = chat(session, conversation)?;
    let friends_only = session.needs_friendship();
    let now = session.hub.now();
    match session.hub.read(move |view| Ok(chat.check_may_pin(view, friends_only, now))).await? {
        Err(failure @ (Refused::Busy(_) | Refused::Failed)) => Err((&failure).into()),
        checked => Ok(checked.is_ok()),
    }
}
