//! Which [actions](Action) each request needs, and what it uses of a policy's limits. Both client protocols
//! pass here.
//!
//! The [`Rights`] of a session come from the scope of its token and the policy of its app. [`allows`] names
//! every request, so a new one has to say what it needs. Rules that depend on the store are checked later:
//! those about other people in `strangers`, those about chatrooms in `rooms`, and those about the age and
//! sender of a message in the state machine.

use crate::{
    protocol::{
        ClientRequest, Moderation, NewMessage, PushRequest, contacts::ContactRequest, errors::ClientError,
    },
    session::{Session, rate::Cost},
};
use hongyan_core::{
    amendments::is_emoji,
    log::{Amend, Vector},
    model::{Conversation, Kind},
    replica::Refused,
    rights::{Action, Rights, Rule, Spending},
};
use hongyan_interfaces::push::Removal;

/// The class of the message with which RongCloud's SDKs answer a request for read receipts in a group. That
/// message goes only to the sender of the request.
pub(super) const GROUP_RECEIPT: &str = "RC:RRRspMsg";
/// What a profile or the texts of a group can need at most, in bytes.
const TEXTS_BYTES: usize = 24 << 10;
/// What a name and its notice need, in bytes.
const NAME_BYTES: usize = 800;
/// What each node in the cursor of a read mark needs, in bytes.
const CURSOR_ENTRY_BYTES: usize = 32;

/// Refuses a request that the session may not make, and charges the others to the user's budget.
pub(super) fn check_and_charge(
    session: &Session,
    r: u64,
    request: &ClientRequest,
    cost: Cost,
) -> Result<(), ClientError> {
    allows(session.rights(), request).map_err(|why| ClientError::from(&why))?;
    if !session.has_budget() {
        return Ok(());
    }

    let spending = spending(request, cost);
    if spending != Spending::default() {
        session.spend(&spending)?;
    }
    session.note_charge(
        r,
        matches!(request, ClientRequest::Send(_) | ClientRequest::Dial(_)).then_some(spending),
    );
    Ok(())
}

fn write(conversation: &Conversation) -> Action<'_> {
    Action::Write(conversation.kind, &conversation.target)
}

fn may_read(rights: &Rights, conversation: &Conversation) -> Result<(), Refused> {
    rights.check(Action::read(conversation.kind, &conversation.target))
}

fn allows(rights: &Rights, request: &ClientRequest) -> Result<(), Refused> {
    use ClientRequest as Request;
    let all = |actions: &[Action<'_>]| actions.iter().try_for_each(|action| rights.check(*action));
    match request {
        // Messages.
        Request::Send(message) => may_send(rights, message),
        Request::Piece { message, .. } => {
            may_send(rights, message).and_then(|()| all(&[Action::Guarded(Rule::Streams)]))
        }
        Request::Amend(conversation, _, change) if change.is_personal() => may_read(rights, conversation),
        Request::Amend(conversation, _, Amend::Reaction(text, true)) if !is_emoji(text) => {
            all(&[write(conversation), Action::Guarded(Rule::TextReactions)])
        }
        Request::Recall { conversation, .. }
        | Request::MarkedRecall(conversation, ..)
        | Request::Amend(conversation, ..) => all(&[write(conversation)]),

        // Calls.
        Request::Dial(invitation) => all(&[Action::Call, write(&invitation.conversation)]),
        Request::Call(conversation, ..) => all(&[Action::Call]).and_then(|()| may_read(rights, conversation)),

        // What a user notes about a conversation for nobody else.
        Request::Read { conversation, .. }
        | Request::Setting { conversation, .. }
        | Request::MarkUnread(conversation) => may_read(rights, conversation),

        // Reads.
        Request::History { conversation, .. }
        | Request::HistoryAt { conversation, .. }
        | Request::Imported(conversation, _)
        | Request::Conversation(conversation, _) => may_read(rights, conversation),
        Request::Search(search) => match &search.conversation {
            Some(within) => may_read(rights, within),
            None => all(&[Action::ReadMailbox]),
        },
        Request::Conversations { .. }
        | Request::Unread { .. }
        | Request::Groups { .. }
        | Request::Members { .. }
        | Request::Readers(..) => all(&[Action::ReadMailbox]),
        // A client needs these to show a chatroom.
        Request::Blocks
        | Request::IsBlocked(_)
        | Request::Profile
        | Request::Permission(_)
        | Request::LeaveRoom(_)
        | Request::Users { new_chat: false, .. } => Ok(()),

        // Other users.
        Request::Users { ids, new_chat: true } => {
            ids.iter().try_for_each(|id| all(&[Action::Write(Kind::Private, id)]))
        }
        Request::Watch(_) => all(&[Action::WatchPresence]),
        Request::Find(..) => all(&[Action::Contacts, Action::Guarded(Rule::Lookup)]),
        Request::Block(_) | Request::Unblock(_) | Request::ReportUser { .. } => all(&[Action::BlockOrReport]),
        Request::Report { conversation, .. } => {
            may_read(rights, conversation).and_then(|()| all(&[Action::BlockOrReport]))
        }
        Request::Contacts(request) => all(contact_actions(request)),

        // The user's account.
        Request::SetProfile(..) => all(&[Action::Profile]),
        // Whoever knows the secret address of a device can end its registration: the device's next user, or
        // the same user with a narrower token.
        Request::Push(request) => match request {
            PushRequest::Unregister(Removal::Address(_)) => Ok(()),
            PushRequest::Key | PushRequest::Register(_) | PushRequest::Unregister(_) => all(&[Action::Push]),
        },

        // Groups and discussions.
        Request::CreateGroup { .. } => {
            all(&[Action::Contacts, Action::Groups, Action::Guarded(Rule::Discussions)])
        }
        Request::AddMembers { group, .. } if group.kind == Kind::Discussion => {
            all(&[Action::Contacts, Action::Groups, Action::Guarded(Rule::Discussions)])
        }
        Request::AddMembers { .. } => all(&[Action::Contacts, Action::Groups]),
        Request::RemoveMembers(..) | Request::SetGroup { .. } => all(&[Action::Groups]),

        // Chatrooms, and moderation.
        Request::EnterRoom { room, .. } | Request::RoomInfo { room, .. } => all(&[Action::ReadRoom(room)]),
        Request::SetAttribute { room, .. } => {
            all(&[Action::Write(Kind::Chatroom, room), Action::Guarded(Rule::RoomAttributes)])
        }
        Request::Moderate(Conversation { kind: Kind::Chatroom, target }, _) => {
            all(&[Action::ModerateRoom(target)])
        }
        Request::Moderate(..) => all(&[Action::Groups]),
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

const fn contact_actions(request: &ContactRequest) -> &'static [Action<'static>] {
    match request {
        // What the user has, and the cards of acquaintances.
        ContactRequest::Card { handle: None, .. }
        | ContactRequest::Contacts { .. }
        | ContactRequest::FriendRemarks { .. }
        | ContactRequest::Requests { .. } => &[Action::ReadContacts],
        ContactRequest::HostedGroups { .. }
        | ContactRequest::HostedMembers { .. }
        | ContactRequest::HostedPins { .. } => &[Action::ReadMailbox],

        ContactRequest::CardSet { .. } => &[Action::Profile],
        ContactRequest::Directory { .. } => &[Action::Contacts, Action::Guarded(Rule::Lookup)],
        ContactRequest::Card { handle: Some(_), .. }
        | ContactRequest::FriendAdd { .. }
        | ContactRequest::FriendRemove { .. }
        | ContactRequest::FriendSet { .. }
        | ContactRequest::RequestAnswer { .. } => &[Action::Contacts],

        ContactRequest::HostedCreate { .. }
        | ContactRequest::HostedJoin { .. }
        | ContactRequest::HostedInvite { .. }
        | ContactRequest::HostedLink { .. } => &[Action::Contacts, Action::Groups],
        ContactRequest::Hosted { .. }
        | ContactRequest::HostedSet { .. }
        | ContactRequest::HostedRemove { .. }
        | ContactRequest::HostedLeave { .. }
        | ContactRequest::HostedDismiss { .. }
        | ContactRequest::HostedTransfer { .. }
        | ContactRequest::HostedManagers { .. }
        | ContactRequest::HostedMemberSet { .. }
        | ContactRequest::HostedRemark { .. }
        | ContactRequest::HostedFollow { .. }
        | ContactRequest::HostedPin { .. } => &[Action::Groups],
    }
}

/// What a request uses of the user's budget. The budget is what the policy allows per minute and per day.
/// `cost` has the request's size without its texts.
fn spending(request: &ClientRequest, cost: Cost) -> Spending<'static> {
    use ClientRequest as Request;
    // Each of these takes the bytes of the request's texts. Other users see a `seen` request, as they see a
    // message. A `protective` one, such as a block or a report, can use a reserve of the budget.
    let unseen = |texts: usize| Spending { bytes: (cost.written + texts) as u64, ..Spending::default() };
    let seen = |texts| Spending { is_seen: true, ..unseen(texts) };
    let protective = |texts| Spending { is_protective: true, ..unseen(texts) };

    match request {
        Request::Send(message) if message.is_typing() => Spending { is_typing: true, ..Spending::default() },
        Request::Send(message) => seen(message.size()),
        Request::Dial(_) => seen(0),
        // A limit must not cut off a call. Its invitation was charged, and a record has few changes.
        Request::Call(..) => Spending::default(),
        Request::Piece { text, .. } => unseen(text.len()),
        Request::Amend(_, _, change) => match change {
            Amend::Edit(content) => seen(content.json().len()),
            Amend::Reaction(emoji, _) => seen(emoji.len()),
            Amend::Expansion(keys) => {
                seen(keys.iter().map(|(key, value)| key.len() + value.as_deref().map_or(0, str::len)).sum())
            }
            Amend::Hide | Amend::Clear | Amend::Erased => protective(0),
        },
        Request::Recall { extra, .. } | Request::MarkedRecall(_, _, extra, _) => {
            Spending { is_seen: true, ..protective(extra.len()) }
        }
        Request::Read { upto, .. } => protective(upto.as_ref().map_or(1, Vector::len) * CURSOR_ENTRY_BYTES),
        Request::SetAttribute { key, value, .. } => seen(key.len() + value.as_deref().map_or(0, str::len)),
        Request::CreateGroup { .. }
        | Request::AddMembers { .. }
        | Request::SetGroup { .. }
        | Request::SetProfile(..) => seen(NAME_BYTES),
        // Entering stores nothing, but causes an event.
        Request::EnterRoom { .. } => Spending { is_seen: true, ..Spending::default() },

        Request::Moderate(_, Moderation::Penalties(_)) | Request::Push(PushRequest::Key) => {
            Spending::default()
        }
        Request::Block(_)
        | Request::Unblock(_)
        | Request::Setting { .. }
        | Request::MarkUnread(_)
        | Request::RemoveMembers(..)
        | Request::Moderate(..) => protective(0),
        Request::Report { reason, .. } | Request::ReportUser { reason, .. } => protective(reason.len()),
        Request::Push(PushRequest::Unregister(_)) => protective(0),
        Request::Push(PushRequest::Register(_)) => unseen(0),

        Request::Contacts(_) if !cost.send => Spending::default(),
        Request::Contacts(request) => match **request {
            ContactRequest::HostedLeave { .. }
            | ContactRequest::HostedRemove { .. }
            | ContactRequest::FriendRemove { .. }
            | ContactRequest::RequestAnswer { accept: false, .. } => protective(0),
            // A card is protective too, because it says who may add the user as a friend.
            ContactRequest::CardSet { .. } => Spending { is_seen: true, ..protective(TEXTS_BYTES) },
            ContactRequest::HostedCreate { .. }
            | ContactRequest::HostedSet { .. }
            | ContactRequest::FriendSet { .. } => seen(TEXTS_BYTES),
            _ => seen(0),
        },

        Request::Watch(_)
        | Request::Blocks
        | Request::IsBlocked(_)
        | Request::History { .. }
        | Request::Imported(..)
        | Request::HistoryAt { .. }
        | Request::Conversations { .. }
        | Request::Conversation(..)
        | Request::Unread { .. }
        | Request::Permission(_)
        | Request::Users { .. }
        | Request::Groups { .. }
        | Request::Members { .. }
        | Request::Readers(..)
        | Request::Profile
        | Request::Find(..)
        | Request::Search(_)
        | Request::LeaveRoom(_)
        | Request::RoomInfo { .. } => Spending::default(),
    }
}
