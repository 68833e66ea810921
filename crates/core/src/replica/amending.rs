//! Decides whether a user may amend a message.
//!
//! Users change only messages that they see, and only where they may write. Only the sender edits. Clients can only react to locked messages
//! and to the notices of the server. Deleting for oneself is always allowed.

use super::{Answer, Caller, MessageState, Query, Refused, Replica, Turn, requests::Attempt};
use crate::{
    access::MAX_ID_AHEAD,
    log::{Amend, Amended, Amendment, Body, GroupKey, Item},
    model::{Conversation, Flags, Kind, Message, MessageId, Origin, UserKey},
    read::{self, View},
    store::Result as StoreResult,
};
use std::sync::Arc;

/// Maximum number of amendments of one message. Its sender can always make [`MAX_OWN`].
const MAX_ALL: usize = 5_000;
/// Maximum number of those that one user makes through clients.
const MAX_OWN: usize = 200;
/// Maximum size of all amendments of one message, in bytes. Readers of the message load them.
const MAX_BYTES: usize = 8 << 20;
/// Bytes of amendments that the sender can always make, so that other users cannot block the sender's edits.
const OWN_BYTES: usize = 1 << 20;
/// What reactions and the back end can add beyond these limits, so that one user cannot block them.
const REACTION_BYTES: usize = 2 << 20;
const BACK_END: Used = Used { count: 1_000, bytes: 4 << 20 };
/// Maximum number of different emoji on one message.
const MAX_EMOJI: usize = 100;
/// Maximum number of keys in the expansion of one message.
const MAX_KEYS: usize = 300;

pub(super) const LOCKED: Refused = Refused::NotAllowed("the application has locked this message");

/// The number of some amendments, and their size in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Used {
    count: usize,
    bytes: usize,
}

impl Used {
    fn by<'a>(items: impl Iterator<Item = &'a Arc<Item>> + Clone) -> Self {
        Self { count: items.clone().count(), bytes: items.map(|item| item.bytes().len()).sum() }
    }
}

/// A message that is to be amended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Target {
    /// Its class.
    pub class: Arc<str>,
    /// The id that its sender has chosen.
    pub cid: MessageId,
    /// An amendment of it, without the change and its time.
    template: Amendment,
    /// All its amendments, and those of the user.
    all: Used,
    own: Used,
    amended: Amended,
    /// Whether clients can only react to it.
    is_locked: bool,
}

/// Finds the message that `by` wants to amend. The server API also finds messages that this user does not see.
///
/// # Errors
/// If the store cannot be read.
pub fn target(
    view: View<'_>,
    caller: Caller,
    by: &UserKey,
    conversation: &Conversation,
    id: MessageId,
) -> StoreResult<Option<Target>> {
    let (key, kind) = (conversation.id(by), conversation.kind);
    let group = by.sibling(&conversation.target).ok().map(|key| GroupKey::new(kind, key));
    let access = match (kind, group) {
        (Kind::Group | Kind::Discussion, Some(group)) => Some(read::access(view, &group, by.id())?),
        (Kind::Chatroom, Some(room)) => Some(read::room_access(view, &room)?),
        _ => None,
    };
    let reader = view.reader(by)?.within(access.as_ref());
    let item = read::message(view, key, id, |item| matches!(caller, Caller::Api(_)) || reader.sees(item))?;
    let message = item.as_deref().and_then(Item::message).filter(|of| !of.flags.has(Flags::RECALLED));
    let Some(message) = message else { return Ok(None) };
    let all = read::amendments(view, key, id)?;
    let amended = Amended::of(&all, message.marks.locked).unwrap_or_default();
    Ok(Some(Target {
        class: message.class.clone(),
        cid: message.cid,
        template: Amendment {
            sender: message.from.id().into(),
            sent: message.at,
            only: message.only.clone(),
            ..personal(by, conversation, id)
        },
        all: Used::by(all.iter()),
        own: Used::by(all.iter().filter(|item| item.concerned().user == reader.id())),
        is_locked: is_locked(message, Some(&amended)),
        amended,
    }))
}

/// Whether clients can neither change nor recall a message: the back end has locked it, or it is a notice of the server.
pub(super) fn is_locked(message: &Message, amended: Option<&Amended>) -> bool {
    let is_server_notice = message.is_notice() && message.origin() == Some(Origin::Server);
    message.marks.locked || amended.is_some_and(|amended| amended.locked) || is_server_notice
}

fn personal(by: &UserKey, conversation: &Conversation, id: MessageId) -> Amendment {
    let never = crate::model::Timestamp::ZERO;
    let (by, conversation) = (by.clone(), conversation.clone());
    Amendment {
        by,
        conversation,
        id,
        sender: "".into(),
        sent: never,
        only: Arc::default(),
        at: never,
        change: Amend::Hide,
        locks: false,
    }
}

impl Target {
    /// The id of its sender.
    #[must_use]
    pub fn sender(&self) -> &str {
        &self.template.sender
    }

    /// Checks that the change is allowed and within the limits.
    fn allows(&mut self, caller: Caller, change: &Amend, locks: bool) -> Result<(), Refused> {
        let (all, own, is_sender) = (self.all, self.own, *self.template.sender == *self.template.by.id());
        let full = |what, max| Err(Refused::Full { what, max });
        if own.count >= MAX_OWN && matches!(caller, Caller::Session(..)) {
            return full("changes of a message by one user", MAX_OWN);
        }
        // Clients must not be able to use up the limits so that the back end cannot lock the message.
        if locks && !self.amended.locked && is_sender {
            return Ok(());
        }
        let (max_count, max_bytes) = match (caller, change) {
            (Caller::Api(_), _) => (MAX_ALL + BACK_END.count, MAX_BYTES + BACK_END.bytes),
            (Caller::Session(..), Amend::Reaction(..)) => (MAX_ALL, MAX_BYTES + REACTION_BYTES),
            (Caller::Session(..), _) => (MAX_ALL, MAX_BYTES),
        };
        if all.count >= max_count && (!is_sender || own.count >= MAX_OWN) {
            return full("changes of a message", max_count);
        }
        if all.bytes >= max_bytes && (!is_sender || own.bytes >= OWN_BYTES) {
            return full("bytes in the changes of a message", max_bytes);
        }
        match change {
            Amend::Edit(_) if !is_sender => Err(Refused::NotAllowed("only its sender can edit a message")),
            Amend::Edit(_) | Amend::Expansion(_)
                if self.is_locked && matches!(caller, Caller::Session(..)) =>
            {
                Err(LOCKED)
            }
            Amend::Reaction(emoji, true)
                if self.amended.reactions.len() >= MAX_EMOJI
                    && self.amended.spelling(emoji, true).is_none() =>
            {
                full("different reactions to a message", MAX_EMOJI)
            }
            Amend::Expansion(keys) => {
                let before = self.amended.expansion.len();
                self.amended.expand(keys, self.amended.at);
                if self.amended.expansion.len() > MAX_KEYS.max(before) {
                    full("keys in an expansion", MAX_KEYS)
                } else {
                    Ok(())
                }
            }
            _ => Ok(()),
        }
    }
}

impl Replica {
    pub(super) fn amend(
        &mut self,
        turn: &mut Turn,
        caller: Caller,
        by: &UserKey,
        (conversation, id, change, locks): (&Conversation, MessageId, &Amend, bool),
        state: Option<MessageState>,
    ) -> Result<Attempt, Refused> {
        self.require_level(turn, 2, &[])?;
        let mut change = change.clone();
        let (template, latest) = if change.is_personal() {
            // Otherwise, messages that are not written yet would be hidden.
            if id.time().since(turn.now) > MAX_ID_AHEAD {
                return Err(Refused::BadTime { now: turn.now });
            }
            (personal(by, conversation, id), None)
        } else {
            if conversation.kind == Kind::System {
                return Err(Refused::NotAllowed("system messages cannot be changed"));
            }
            if self.writer.is_pending(id) {
                return Ok(Attempt::Retry);
            }
            let Some(mut state) = state else {
                let friends_only = self.needs_friendship(caller, by);
                let (by, conversation) = (by.clone(), conversation.clone());
                return Ok(Attempt::NeedsLookup(Query::Amend {
                    caller,
                    by,
                    conversation,
                    id,
                    now: turn.now,
                    friends_only,
                }));
            };
            if matches!(caller, Caller::Session(..)) {
                state.muted |= state.stopped;
                self.refusal(caller, by, conversation.kind, &conversation.target, Some(&state))
                    .map_or(Ok(()), Err)?;
            }
            let mut target = state.target.ok_or(Refused::NoMessage)?;
            target.allows(caller, &change, locks)?;
            if let Amend::Reaction(emoji, on) = &mut change
                && let Some(spelling) = target.amended.spelling(emoji, *on)
            {
                *emoji = spelling;
            }
            target.template.locks = matches!(change, Amend::Edit(_)) && (locks || target.is_locked);
            (target.template, Some(target.amended.at))
        };
        // Later than the amendments that the user has seen, even if their node's clock is wrong.
        let at = self.clock.tick(turn.now).max(latest.unwrap_or_default().next());
        let amendment = Amendment { at, change, ..template };
        Ok(self.accept(turn, caller, Body::Amendment(Box::new(amendment)), Answer::Done))
    }
}
