//! Requests about calls, as far as they depend on the settings of the app and of this node. The state machine
//! decides the rest, see [`hongyan_core::calls`].

use super::{
    Result,
    cost::Price,
    tasks::Converted,
    texts::Texts,
    topics::{Topic, all, may_read, write},
};
use crate::{
    protocol::{
        CallRequest,
        errors::{ClientError, Code},
    },
    session::{
        Session,
        rate::{CallCost, Cost, Receiver},
    },
};
use hongyan_core::{
    calls::{self, Route, Step},
    model::{MessageId, check_id},
    replica::{Refused, Request},
    rights::{Action, Rights},
};
use std::{collections::BTreeSet, sync::Arc};

impl Topic for CallRequest {
    fn allows(&self, rights: &Rights) -> Result<(), Refused> {
        match self {
            Self::Dial(invitation) => all(rights, &[Action::Call, write(&invitation.conversation)]),
            Self::Step(conversation, _, _, Step::Join | Step::Ring(_)) => {
                all(rights, &[Action::Call, write(conversation)])
            }
            Self::Step(conversation, ..) => {
                rights.check(Action::Call).and_then(|()| may_read(rights, conversation))
            }
        }
    }

    fn price(&self) -> Price {
        let limited = |cost| Price::rate(Cost { call: Some(cost), ..Cost::default() });
        match self {
            Self::Dial(_) => Price::items(1).seen(),
            Self::Step(_, id, _, step) => match step {
                // A limit must not cut off a call. Its invitation or the join was charged, and few changes
                // follow from each.
                Step::Answer | Step::Refuse(_) | Step::Select(_) | Step::End { .. } => {
                    Price::rate(Price::items(1).cost).despite_backlog()
                }
                Step::Join => Price::items(1).seen(),
                Step::Ring(users) => Price::items(users.len().max(1)).seen(),
                Step::Remove(_) => Price::items(1),
                Step::Signal(to, data) => {
                    limited(CallCost::Signal(Receiver { call: *id, seat: *to }, data.json().len()))
                }
                Step::KeepAlive => limited(CallCost::SignOfLife),
                Step::Relay => limited(CallCost::Credentials),
                Step::Get | Step::Expire => Price::default(),
            },
        }
    }

    fn texts(&mut self) -> Texts<'_> {
        match self {
            // The node writes the text of a record, and only programs read signals.
            Self::Dial(_) | Self::Step(..) => Texts::default(),
        }
    }

    fn convert(self, session: &Arc<Session>, _: u64) -> Converted {
        let device = session.client.device.clone();
        match self {
            Self::Dial(invitation) => {
                check_route(session)?;
                check_ring(session, invitation.ring.as_deref().unwrap_or_default(), invitation.video)?;
                let relays = session.relays_for(MessageId::of(&session.client.user, invitation.cid));
                Ok(Some(Request::Dial(invitation.record(device, relays))))
            }
            Self::Step(conversation, id, mut seat, step) => {
                check_step(session, &step)?;
                // As with a message, nobody can choose the id of another user's seat.
                if step == Step::Join {
                    seat = seat.map(|cid| MessageId::of(&session.client.user, cid));
                }
                Ok(Some(Request::Call { conversation, id, device, seat, step }))
            }
        }
    }
}

fn check_step(session: &Session, step: &Step) -> Result<()> {
    match step {
        // A call that runs while calls are turned off still gets its end.
        Step::End { .. } | Step::Remove(_) | Step::Expire => Ok(()),
        Step::Answer | Step::Join | Step::Relay => check_route(session),
        // Only the record tells whether the call has video, so the state machine checks the lower limit.
        Step::Ring(users) => check_route(session).and_then(|()| check_ring(session, users, false)),
        Step::Get | Step::Refuse(_) | Step::Select(_) | Step::Signal(..) | Step::KeepAlive => {
            check_enabled(session)
        }
    }
}

/// Checks that a group call has a seat for each user whom it rings.
fn check_ring(session: &Session, ring: &[Arc<str>], is_video: bool) -> Result<()> {
    let max = calls::capacity(is_video) - 1;
    if ring.len() > max {
        return Err(ClientError::field("ring", format!("has more than {max} users")));
    }

    let mut named = BTreeSet::from([session.client.user.id()]);
    for id in ring {
        check_id(id).map_err(|bad| ClientError::field("ring", format!("has an id that {bad}")))?;
        if !named.insert(&**id) {
            return Err(ClientError::field("ring", "names the caller, or a user twice"));
        }
    }
    Ok(())
}

fn check_enabled(session: &Session) -> Result<()> {
    if session.login.calls.is_none() {
        return Err(ClientError::new(Code::NotSupported, "the app has no calls (see calls.enabled)"));
    }
    Ok(())
}

/// Checks that the app has calls, and that their media has a way to take.
fn check_route(session: &Session) -> Result<()> {
    check_enabled(session)?;

    if session.login.calls == Some(Route::RelayOnly) && session.edge.relays.missing().is_some() {
        let why = "this app's calls need a relay, and the node has none (see turn.listen and calls.direct)";
        return Err(ClientError::new(Code::NoRelay, why));
    }
    Ok(())
}
