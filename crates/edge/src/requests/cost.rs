//! What a frame costs its user, for the rate limits.

use super::contacts;
use crate::{
    protocol::{
        ClientFrame, ClientRequest as Request, Decoded, Moderation, NewMessage, PushRequest,
        errors::{ClientError, Code},
    },
    session::{
        Session,
        rate::{CallCost, Cost},
    },
};
use hongyan_core::calls::Step;

/// How many lookups a search by name costs: about the number of users whom it finds.
pub(super) const MAX_NAME_MATCHES: usize = 20;
/// Bytes that an item without content needs on disk, approximately.
pub(super) const ITEM_OVERHEAD_BYTES: usize = 200;
/// How many times a status message to a group or chatroom counts towards `limits.bytes_per_second`. No
/// moderator sees such a message, and no chatroom's rate limits it, so one sender could otherwise saturate
/// the connections of all members.
const STATUS_WEIGHT: usize = 32;
/// This many listed receivers of a message cost as much as one item.
const RECEIVERS_PER_ITEM: usize = 8;
/// When a user whose webhook events are backed up should try again.
const BACKLOG_RETRY_MS: u64 = 1_000;

/// What a frame costs its user.
pub(super) fn cost(frame: &Decoded) -> Cost {
    let Ok(ClientFrame::Request(_, request)) = frame else { return Cost::default() };

    // Most arms give the bytes that a request writes, and such a request also counts as a sent message. The
    // arms for all other requests return their whole cost.
    let written = match request {
        Request::Send(message) if message.is_status() && !message.conversation.kind.is_between_two() => {
            let surcharge = message.size() * (STATUS_WEIGHT - 1);
            let written = message_overhead(message);
            return Cost { send: true, written, surcharge, is_open_ended: true, ..Cost::default() };
        }
        Request::Send(message) => message_overhead(message),
        Request::CreateGroup { users, .. }
        | Request::AddMembers { users, .. }
        | Request::RemoveMembers(_, users) => ITEM_OVERHEAD_BYTES * (1 + users.len()),
        Request::Call(_, _, step) => match step {
            Step::Answer | Step::Refuse(_) | Step::Select(_) | Step::End(_) => ITEM_OVERHEAD_BYTES,
            Step::Signal(_) => return Cost { call: Some(CallCost::Signal), ..Cost::default() },
            Step::Relay => return Cost { call: Some(CallCost::Credentials), ..Cost::default() },
            Step::Get => return Cost::default(),
        },
        Request::SetAttribute { .. }
        | Request::Dial(_)
        | Request::Recall { .. }
        | Request::Amend(..)
        | Request::MarkedRecall(..)
        | Request::SetGroup { .. }
        | Request::Setting { .. }
        | Request::MarkUnread(_)
        | Request::EnterRoom { .. }
        | Request::SetProfile(..)
        | Request::Block(_)
        | Request::Unblock(_) => ITEM_OVERHEAD_BYTES,
        Request::Moderate(_, Moderation::Penalties(_)) => return Cost::default(),
        Request::Moderate(..) | Request::Report { .. } | Request::ReportUser { .. } => {
            ITEM_OVERHEAD_BYTES * 3
        }
        Request::Push(PushRequest::Register(new)) => ITEM_OVERHEAD_BYTES * 4 + new.address.len(),
        Request::Push(PushRequest::Unregister(_)) => ITEM_OVERHEAD_BYTES,
        Request::Contacts(request) => return contacts::cost(request),
        Request::Read { .. } => return Cost { written: ITEM_OVERHEAD_BYTES, ..Cost::default() },
        Request::Users { ids, .. } | Request::Watch(ids) => {
            return Cost { lookups: ids.len(), ..Cost::default() };
        }
        Request::Piece { .. } => return Cost { is_open_ended: true, ..Cost::default() },
        Request::Find(..) => return Cost { lookups: MAX_NAME_MATCHES, ..Cost::default() },
        // The time of a read is charged when it has run.
        Request::Blocks
        | Request::IsBlocked(_)
        | Request::History { .. }
        | Request::HistoryAt { .. }
        | Request::Imported(..)
        | Request::Conversations { .. }
        | Request::Conversation(..)
        | Request::Unread { .. }
        | Request::Permission(_)
        | Request::Groups { .. }
        | Request::Members { .. }
        | Request::Readers(..)
        | Request::Push(PushRequest::Key)
        | Request::Profile
        | Request::Search(_)
        | Request::LeaveRoom(_)
        | Request::RoomInfo { .. } => return Cost::default(),
    };

    Cost { send: true, written, ..Cost::default() }
}

/// What a message needs on disk beside its own bytes. A list of receivers adds to that.
fn message_overhead(message: &NewMessage) -> usize {
    ITEM_OVERHEAD_BYTES * (1 + message.only.len() / RECEIVERS_PER_ITEM)
}

/// Refuses the writes of a user whose webhook events would otherwise fill the queue for everybody.
///
/// Reads stay possible, and so do the requests with which users protect themselves, because they cause no
/// such events.
pub(super) fn check_backlog(session: &Session, request: &Request, cost: Cost) -> Result<(), ClientError> {
    let is_exempt = matches!(
        request,
        Request::Block(_)
            | Request::Unblock(_)
            | Request::Recall { .. }
            | Request::MarkedRecall(..)
            | Request::Setting { .. }
            | Request::Push(_)
            | Request::Call(..)
            | Request::EnterRoom { .. }
            | Request::Moderate(..)
            | Request::Report { .. }
            | Request::ReportUser { .. }
            | Request::MarkUnread(_)
    );

    if cost.send && !is_exempt && session.edge.features.webhooks.has_backlog(&session.client.user) {
        let why = "too many events of this user wait for the application's server";
        return Err(ClientError::new(Code::RateLimited, why).retry_after(BACKLOG_RETRY_MS));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{protocol::json, session::rate::RateLimiter};
    use hongyan_config::Limits;

    /// How many of 40 typing indicators of 20 kB a user can send at once to a conversation of this kind.
    fn accepted(kind: u8) -> usize {
        let frame = serde_json::json!({
            "t": "send", "r": 1, "id": "01KB0000000000000000000000", "kind": kind, "target": "bo",
            "type": "RC:TypSts", "content": { "text": "x".repeat(12_000) },
            "push": { "text": "x".repeat(4_000), "data": "x".repeat(4_000) },
        });
        let cost = cost(&json::decode_frames(&frame.to_string().into(), usize::MAX).unwrap().remove(0));
        let mut limiter = RateLimiter::new(&Limits::default());
        (0..40).filter(|_| limiter.frame(cost).is_ok()).count()
    }

    #[test]
    fn large_status_messages_to_many_users_are_refused_soon() {
        assert_eq!([1, 3, 4].map(accepted), [40, 21, 21]);
    }
}
