//! What each topic of requests decides, and the way from a request to its topic. Both client protocols pass
//! here.
//!
//! A topic names all its requests in `match`es without a wildcard, so that a new one is not allowed, free or
//! unchecked by accident. `r` is the number that the client has given to its request.

use super::{
    cost::Price,
    tasks::{Converted, start, submit},
    texts::{self, Texts},
};
use crate::{
    protocol::{ClientRequest, MessageRequest},
    session::Session,
};
use hongyan_core::{
    model::Conversation,
    replica::Refused,
    rights::{Action, Rights},
};
use std::sync::Arc;

/// The requests of one topic.
pub(super) trait Topic {
    /// Checks the request against the scope of the session's token and the policy of its app. Rules that
    /// depend on the store are checked later: in `strangers`, in `rooms`, and in the state machine.
    fn allows(&self, rights: &Rights) -> Result<(), Refused>;

    /// What the request costs its user.
    fn price(&self) -> Price;

    /// Its texts that other users read.
    fn texts(&mut self) -> Texts<'_>;

    /// Checks its fields. Returns its form for the state machine, or starts the task that answers it.
    fn convert(self, session: &Arc<Session>, r: u64) -> Converted;
}

/// Calls a method of [`Topic`] for the topic of a request.
macro_rules! delegate {
    ($request:ident.$method:ident($($argument:ident),*)) => {
        match $request {
            ClientRequest::Messages(topic) => topic.$method($($argument),*),
            ClientRequest::Calls(topic) => topic.$method($($argument),*),
            ClientRequest::Conversations(topic) => topic.$method($($argument),*),
            ClientRequest::Users(topic) => topic.$method($($argument),*),
            ClientRequest::Push(topic) => topic.$method($($argument),*),
            ClientRequest::Groups(topic) => topic.$method($($argument),*),
            ClientRequest::Rooms(topic) => topic.$method($($argument),*),
            ClientRequest::Moderation(topic) => topic.$method($($argument),*),
            ClientRequest::Pins(topic) => topic.$method($($argument),*),
            ClientRequest::Contacts(topic) => topic.$method($($argument),*),
        }
    };
}

impl Topic for ClientRequest {
    fn allows(&self, rights: &Rights) -> Result<(), Refused> {
        delegate!(self.allows(rights))
    }

    fn price(&self) -> Price {
        delegate!(self.price())
    }

    fn texts(&mut self) -> Texts<'_> {
        delegate!(self.texts())
    }

    fn convert(self, session: &Arc<Session>, r: u64) -> Converted {
        delegate!(self.convert(session, r))
    }
}

/// Checks the texts of a request for sensitive words, then converts it. If the app's back end has to
/// check the texts too, a task waits for that before it converts the request.
pub(super) fn check(session: &Arc<Session>, r: u64, mut request: ClientRequest) -> Converted {
    let app = session.client.user.app();
    if session.edge.features.words.has(app) {
        texts::filter(session, r, request.texts())?;
    }

    let is_message = matches!(request, ClientRequest::Messages(MessageRequest::Send(_)));
    let back_end_checks = !is_message && session.edge.features.webhooks.checks_texts(app);
    if !back_end_checks || !texts::needs_back_end(request.texts()) {
        return request.convert(session, r);
    }

    let sender = session.clone();
    start(session, r, async move {
        texts::ask_back_end(&sender, request.texts()).await?;
        match request.convert(&sender, r)? {
            Some(request) => submit(&sender, r, request).await,
            None => Ok(None),
        }
    })
}

pub(super) fn write(conversation: &Conversation) -> Action<'_> {
    Action::Write(conversation.kind, &conversation.target)
}

pub(super) fn may_read(rights: &Rights, conversation: &Conversation) -> Result<(), Refused> {
    rights.check(Action::read(conversation.kind, &conversation.target))
}

pub(super) fn all(rights: &Rights, actions: &[Action<'_>]) -> Result<(), Refused> {
    actions.iter().try_for_each(|action| rights.check(*action))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        protocol::{ClientFrame, json},
        session::rate::RateLimiter,
    };
    use hongyan_config::Limits;

    /// How many of 40 typing indicators of 20 kB a user can send at once to a conversation of this kind.
    fn accepted(kind: u8) -> usize {
        let frame = serde_json::json!({
            "t": "send", "r": 1, "id": "01KB0000000000000000000000", "kind": kind, "target": "bo",
            "type": "RC:TypSts", "content": { "text": "x".repeat(12_000) },
            "push": { "text": "x".repeat(4_000), "data": "x".repeat(4_000) },
        });
        let frames = json::decode_frames(&frame.to_string().into(), usize::MAX).unwrap();
        let Ok(ClientFrame::Request(_, request)) = &frames[0] else { panic!("{frames:?}") };
        let mut limiter = RateLimiter::new(&Limits::default());
        (0..40).filter(|_| limiter.frame(request.price().cost).is_ok()).count()
    }

    #[test]
    fn large_status_messages_to_many_users_are_refused_soon() {
        assert_eq!([1, 3, 4].map(accepted), [40, 21, 21]);
    }
}
