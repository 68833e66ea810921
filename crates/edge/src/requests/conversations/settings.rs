//! Changes a user's own settings of a conversation.

use crate::{protocol::Response, requests::Result, session::Session};
use hongyan_core::{
    log::{ConversationSetting, FactKey, FactValue},
    model::Conversation,
    notification::{Level, Levels},
    read,
    replica::{Answer, Refused},
};
use std::{collections::BTreeSet, sync::Arc};

/// For how many conversations a user can turn a setting on.
struct Limit {
    what: &'static str,
    max: usize,
}

const PINNED: Limit = Limit { what: "pinned conversations", max: 50 };
const SILENT: Limit = Limit { what: "conversations without notifications", max: 1_000 };
const MARKED_UNREAD: Limit = Limit { what: "conversations that are marked as unread", max: 1_000 };

impl Limit {
    /// Fails if `conversation` would be one too many. `known` are those that have the setting.
    fn check(&self, known: &BTreeSet<Conversation>, conversation: &Conversation) -> Result<()> {
        if known.len() < self.max || known.contains(conversation) {
            return Ok(());
        }
        Err((&Refused::Full { what: self.what, max: self.max }).into())
    }
}

fn key(
    session: &Session,
    which: ConversationSetting,
    Conversation { kind, target }: Conversation,
) -> FactKey {
    FactKey::Conversation(which, session.client.user.clone(), kind, target)
}

/// Changes which messages of a conversation notify the user, and whether it is pinned. `None` changes
/// nothing.
pub(crate) async fn set(
    session: Arc<Session>,
    conversation: Conversation,
    level: Option<Level>,
    pinned: Option<bool>,
) -> Result {
    let user = &session.client.user;
    let hub = &session.hub;
    let owner = user.clone();
    let changed = conversation.clone();
    let read =
        hub.read(move |view| Ok((read::settings(view, &owner)?, Levels::read(view, &owner, &changed)?)));
    let (known, levels) = read.await?;

    if level.is_some_and(Level::is_muted) {
        SILENT.check(&known.do_not_disturb, &conversation)?;
    }
    if pinned == Some(true) {
        PINNED.check(&known.pinned, &conversation)?;
    }

    let mut facts = level.map_or_default(|level| levels.change(user, &conversation, level, hub.now()));
    if let Some(pinned) = pinned {
        let pinned_since = pinned.then(|| FactValue::Time(hub.now()));
        facts.push((key(&session, ConversationSetting::Pinned, conversation), pinned_since));
    }
    hub.set(facts).await?;
    Ok(Response::Answer(Answer::Done))
}

/// Marks a conversation as unread. The state machine ends the mark with the user's next read mark.
pub(crate) async fn mark_unread(session: Arc<Session>, conversation: Conversation) -> Result {
    let user = session.client.user.clone();
    let hub = &session.hub;
    let known = hub.read(move |view| read::settings(view, &user)).await?;
    MARKED_UNREAD.check(&known.marked_unread, &conversation)?;

    let mark = key(&session, ConversationSetting::MarkedUnread, conversation);
    hub.set(vec![(mark, Some(FactValue::Time(hub.now())))]).await?;
    Ok(Response::Answer(Answer::Done))
}
