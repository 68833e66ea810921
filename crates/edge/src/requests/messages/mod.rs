//! Requests that send or change messages.

mod amending;

use super::{
    cost::Price,
    fields::{MAX_PUSH, outgoing, supported},
    interactive, previews,
    strangers::GROUP_RECEIPT,
    tasks::{Converted, read, start},
    texts::{Text, Texts},
    topics::{Topic, all, may_read, write},
};
use crate::{
    protocol::{MessageRequest, NewMessage, errors::ClientError},
    session::{Session, rate::Cost},
};
use hongyan_core::{
    amendments::is_emoji,
    interactive::poll,
    log::{Amend, RecallMarks},
    model::{Conversation, MessageId},
    replica::{Refused, Request},
    rights::{Action, Rights, Rule, Spending},
};
use std::sync::Arc;

/// How many times a status message to a group or chatroom counts towards `limits.bytes_per_second`. No
/// moderator sees such a message, and no chatroom's rate limits it, so one sender could otherwise saturate
/// the connections of all members.
const STATUS_WEIGHT: usize = 32;
/// This many listed receivers of a message cost as much as one item.
const RECEIVERS_PER_ITEM: usize = 8;

impl Topic for MessageRequest {
    fn allows(&self, rights: &Rights) -> Result<(), Refused> {
        match self {
            // The node replaces the receivers of an answer with those that follow from its card.
            Self::Send(message) if !message.only.is_empty() && interactive::has_answer(&message.content) => {
                rights.check(write(&message.conversation))
            }
            Self::Send(message) => may_send(rights, message),
            Self::Piece { message, .. } => {
                may_send(rights, message).and_then(|()| rights.check(Action::Guarded(Rule::Streams)))
            }
            Self::Amend(conversation, _, change) if change.is_personal() => may_read(rights, conversation),
            Self::Amend(conversation, _, Amend::Reaction(text, true)) if !is_emoji(text) => {
                all(rights, &[write(conversation), Action::Guarded(Rule::TextReactions)])
            }
            Self::Recall { conversation, .. }
            | Self::Amend(conversation, ..)
            | Self::Preview(conversation, _) => rights.check(write(conversation)),
        }
    }

    fn price(&self) -> Price {
        match self {
            Self::Send(message) => price_of_message(message),
            Self::Piece { text, .. } => {
                Price::rate(Cost { is_open_ended: true, ..Cost::default() }).with_bytes(text.len())
            }
            // It has a daily limit of its own.
            Self::Preview(..) => Price::default(),
            Self::Recall { extra, .. } => {
                Price::items(1).with_bytes(extra.len()).seen().protective().despite_backlog()
            }
            Self::Amend(_, _, change) => match change {
                Amend::Edit(content) => Price::items(1).with_bytes(content.json().len()).seen(),
                Amend::Reaction(emoji, _) => Price::items(1).with_bytes(emoji.len()).seen(),
                Amend::Expansion(keys) => {
                    let sizes =
                        keys.iter().map(|(key, value)| key.len() + value.as_deref().map_or(0, str::len));
                    Price::items(1).with_bytes(sizes.sum()).seen()
                }
                Amend::Hide | Amend::Clear | Amend::Erased => Price::items(1).protective(),
            },
        }
    }

    fn texts(&mut self) -> Texts<'_> {
        match self {
            // `amending::filtered_piece` checks the streamed text, because a word can span pieces.
            Self::Send(message) | Self::Piece { message, .. } => (None, vec![Text::Message(message)]),
            Self::Recall { conversation, extra, .. } => {
                (Some(conversation.clone()), vec![Text::Plain("hongyan:recall", extra)])
            }
            Self::Preview(..) => Texts::default(),
            Self::Amend(conversation, _, change) => (Some(conversation.clone()), of_amendment(change)),
        }
    }

    fn convert(self, session: &Arc<Session>, r: u64) -> Converted {
        match self {
            Self::Send(message) => Ok(Some(Request::Send(outgoing(session, message)?))),
            Self::Recall { conversation, cid, extra, marks } => {
                recall(session, r, conversation, cid, extra, marks)
            }
            Self::Amend(conversation, id, change) => {
                let amendment = amending::amend(session, supported(conversation)?, id, change)?;
                amend(session, r, amendment)
            }
            Self::Preview(conversation, url) => {
                read(session, r, previews::answer(session.clone(), supported(conversation)?, url))
            }
            Self::Piece { message, seq, text, whole } => {
                let piece = amending::piece(session, outgoing(session, message)?, seq, text, whole)?;
                if session.edge.features.words.has(session.client.user.app()) {
                    return start(session, r, amending::filtered_piece(session.clone(), r, piece));
                }
                Ok(Some(Request::Piece(piece)))
            }
        }
    }
}

/// Checks the right to write. A *directed* message, which is only for listed members, needs a further right,
/// unless it is a read receipt that is neither stored nor shown.
fn may_send(rights: &Rights, message: &NewMessage) -> Result<(), Refused> {
    rights.check(write(&message.conversation))?;

    let is_receipt = &*message.class == GROUP_RECEIPT
        && message.stored != Some(true)
        && message.counted != Some(true)
        && message.push.as_ref().is_none_or(|push| push.text.is_empty());
    if message.only.is_empty() || is_receipt { Ok(()) } else { rights.check(Action::Guarded(Rule::Directed)) }
}

fn price_of_message(message: &NewMessage) -> Price {
    let items = 1 + message.only.len() / RECEIVERS_PER_ITEM;
    let mut price = Price::items(items).with_bytes(message.size()).seen();
    if !message.is_status() {
        return price;
    }

    if !message.conversation.kind.is_between_two() {
        price.cost.surcharge = message.size() * (STATUS_WEIGHT - 1);
        price.cost.is_open_ended = true;
    }
    if message.is_typing() {
        price.spending = Spending { is_typing: true, ..Spending::default() };
    }
    price
}

fn of_amendment(change: &mut Amend) -> Vec<Text<'_>> {
    match change {
        // A keycap can be a vote, which is no text of the user.
        Amend::Reaction(emoji, _) if poll::keycap_index(emoji).is_some() => Vec::new(),
        Amend::Reaction(emoji, true) => vec![Text::Plain("hongyan:reaction", emoji)],
        Amend::Reaction(emoji, false) => vec![Text::Key(emoji)],
        Amend::Expansion(keys) => {
            let mut texts = Vec::new();
            for (key, value) in keys {
                texts.push(Text::Key(key));
                texts.extend(value.as_mut().map(|value| Text::Plain("hongyan:expansion", value)));
            }
            texts
        }
        // `amending::edit` checks an edit, because that needs the class of the stored message.
        Amend::Edit(_) | Amend::Hide | Amend::Clear | Amend::Erased => Vec::new(),
    }
}

fn recall(
    session: &Arc<Session>,
    r: u64,
    conversation: Conversation,
    cid: MessageId,
    extra: Arc<str>,
    marks: RecallMarks,
) -> Converted {
    let conversation = supported(conversation)?;
    if extra.len() > MAX_PUSH {
        return Err(ClientError::field("extra", format_args!("exceeds {MAX_PUSH} bytes")));
    }

    // The id is derived from the sender, so nobody can recall the messages of others.
    let id = MessageId::of_stored(&session.client.user, cid);
    let recall =
        Request::Recall { kind: conversation.kind, to: conversation.target.clone(), id, extra, marks };
    if cid.is_imported_cid() {
        return start(session, r, amending::recall_imported(session.clone(), r, conversation, id, recall));
    }
    Ok(Some(recall))
}

/// An edit needs a task, and so does a change that others see if its user is not registered yet. Other
/// amendments go to the state machine.
fn amend(session: &Arc<Session>, r: u64, amendment: Request) -> Converted {
    match amendment {
        Request::Amend { conversation, id, change: Amend::Edit(content) } => {
            start(session, r, amending::edit(session.clone(), r, conversation, id, content))
        }
        Request::Amend { ref change, .. } if session.is_unregistered() && !change.is_personal() => {
            start(session, r, amending::submit_as_new_user(session.clone(), r, amendment))
        }
        amendment => Ok(Some(amendment)),
    }
}
