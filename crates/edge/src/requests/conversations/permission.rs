//! Answers what the user may do in a conversation now, why not, and until when.
//!
//! A [`Restriction`] is a reason why the user cannot write, with the time at which it ends.
//! [`Timestamp::MAX`] means that it has no end.

use crate::{
    protocol::{Response, errors::ClientError},
    requests::{Result, cost::ITEM_OVERHEAD_BYTES, pins, rooms, strangers},
    session::Session,
};
use hongyan_core::{
    log::{GroupKey, GroupSetting},
    model::{Conversation, Kind, Timestamp, UserKey},
    read::{
        group_setting,
        restrictions::{self, Reason, Restriction, Sender},
    },
    rights::{Action, Exhausted, Spending},
};
use serde_json::json;
use std::sync::Arc;

pub(crate) async fn answer(session: Arc<Session>, conversation: Conversation) -> Result<Response> {
    let Conversation { kind, target } = &conversation;
    let id = session.client.user.sibling(target).map_err(|bad| ClientError::field("target", bad))?;

    if *kind != Kind::Chatroom && !session.rights().has_mailbox() {
        return Ok(response(Reading::Refused, Some(Restriction::lasting(Reason::OutOfScope))));
    }
    if *kind == Kind::Chatroom
        && let Some(restriction) = rooms::keeps_out(&session, &GroupKey::new(*kind, id.clone())).await?
    {
        return Ok(response(Reading::Refused, Some(restriction)));
    }

    let restriction = match of_conversation(&session, *kind, &id).await? {
        // The response has one reason: a restriction without an end, else the scope, else the longest
        // temporary restriction. The scope comes second because clients react to it by asking for a new
        // token, which is useless while a restriction without an end applies.
        Some(restriction) if restriction.until == Timestamp::MAX => Some(restriction),
        _ if !session.rights().may(Action::Write(*kind, target)) => {
            Some(Restriction::lasting(Reason::OutOfScope))
        }
        temporary => {
            let daily_limit = of_daily_limits(&session, *kind, id).await?;
            Restriction::longest(temporary.into_iter().chain(daily_limit))
        }
    };
    let may_pin = pins::is_allowed(&session, &conversation).await?;
    Ok(response(Reading::Allowed { may_pin }, restriction))
}

/// Whether the user may read the conversation.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reading {
    Allowed { may_pin: bool },
    Refused,
}

fn response(reading: Reading, restriction: Option<Restriction>) -> Response {
    let mut fields = json!({ "read": reading != Reading::Refused, "write": restriction.is_none() });
    if reading == (Reading::Allowed { may_pin: true }) {
        fields["pin"] = true.into();
    }
    if let Some(Restriction { reason, until }) = restriction {
        fields["reason"] = reason.word().into();
        if until < Timestamp::MAX {
            // Rounded up, so that the restriction is over for a client that asks at this time.
            fields["until"] = until.0.div_ceil(1_000).into();
        }
    }
    Response::Fields(fields)
}

/// The restriction from memberships, mutes, friendship and slow mode.
async fn of_conversation(session: &Session, kind: Kind, id: &UserKey) -> Result<Option<Restriction>> {
    let user = session.client.user.clone();
    let now = session.hub.now();
    let friends_only = session.needs_friendship();
    let to = id.clone();
    let read = session.hub.read(move |view| {
        let found = restrictions::in_conversation(view, Sender { user: &user, friends_only, now }, kind, &to);
        match found {
            // A reader knows the role already, but not that the others have stopped writing.
            Ok(Some(Restriction { reason: Reason::Reader, .. })) => {
                let closing = group_setting(view, &GroupKey::new(kind, to.clone()), GroupSetting::Muted);
                closing
                    .map(|fact| Some(Restriction::lasting(fact.map_or(Reason::Reader, |_| Reason::ReadOnly))))
            }
            other => other,
        }
    });
    let restriction = read.await?;
    if kind != Kind::Chatroom {
        return Ok(restriction);
    }

    let slow_mode = rooms::slow_mode(session, &GroupKey::new(kind, id.clone())).await?;
    Ok(Restriction::longest(restriction.into_iter().chain(slow_mode)))
}

/// The daily limit that would refuse a short message.
async fn of_daily_limits(session: &Session, kind: Kind, id: UserKey) -> Result<Option<Restriction>> {
    if !session.has_budget() {
        return Ok(None);
    }

    let strangers = if kind == Kind::Private { strangers::among(session, &[id]).await? } else { Vec::new() };
    let message =
        Spending { bytes: 2 * ITEM_OVERHEAD_BYTES as u64, strangers: &strangers, ..Spending::default() };
    let Err(Exhausted { rule, wait }) = session.check_budget(&message) else { return Ok(None) };

    let until = wait.map_or(Timestamp::MAX, |wait| session.hub.now().plus(wait));
    Ok(Some(Restriction { reason: Reason::Limit(rule), until }))
}
