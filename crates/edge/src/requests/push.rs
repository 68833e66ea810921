//! The frames for push notifications.

use super::{
    cost::{ITEM_OVERHEAD_BYTES, Price},
    tasks::{Converted, read},
    texts::Texts,
    topics::Topic,
};
use crate::{
    protocol::{
        PushRequest, Response, ServerFrame,
        errors::{ClientError, Code},
    },
    session::Session,
};
use hongyan_core::{
    replica::{Answer, Refused},
    rights::{Action, Rights},
};
use hongyan_interfaces::push::{Invalid, Registration, Removal};
use serde_json::json;
use std::sync::Arc;

impl Topic for PushRequest {
    fn allows(&self, rights: &Rights) -> Result<(), Refused> {
        match self {
            // Whoever knows the secret address of a device can end its registration: the device's next user, or
            // the same user with a narrower token.
            Self::Unregister(Removal::Address(_)) => Ok(()),
            Self::Key | Self::Register(_) | Self::Unregister(_) => rights.check(Action::Push),
        }
    }

    fn price(&self) -> Price {
        match self {
            Self::Key => Price::default(),
            Self::Register(new) => {
                Price::write(ITEM_OVERHEAD_BYTES * 4 + new.address.len()).despite_backlog()
            }
            Self::Unregister(_) => Price::items(1).protective().despite_backlog(),
        }
    }

    fn texts(&mut self) -> Texts<'_> {
        match self {
            Self::Key | Self::Register(_) | Self::Unregister(_) => Texts::default(),
        }
    }

    fn convert(self, session: &Arc<Session>, r: u64) -> Converted {
        read(session, r, answer(session.clone(), self))
    }
}

async fn answer(session: Arc<Session>, request: PushRequest) -> Result<Response, ClientError> {
    let push = &session.edge.features.push;
    match request {
        PushRequest::Key => return Ok(Response::Fields(json!({ "key": push.public_key().await? }))),
        PushRequest::Register(requested) => register(&session, *requested).await?,
        PushRequest::Unregister(removal) => {
            push.unregister(&session.client.user, &session.client.device, removal).await?;
        }
    }
    Ok(Response::Answer(Answer::Done))
}

/// Registers the session's device at a push service.
async fn register(session: &Session, requested: Registration) -> Result<(), ClientError> {
    session.check_token().await?;

    let push = &session.edge.features.push;
    let user = &session.client.user;
    let registration = session.bound_to_token(requested);
    let valid = push.validate(user.app(), registration).await.map_err(|invalid| match invalid {
        Invalid::Field(name, why) => ClientError::field(name, why),
        Invalid::NotConfigured(_) => ClientError::new(Code::NotSupported, invalid.to_string()),
        Invalid::Store(error) => error.into(),
    })?;
    push.register(&session.hub, user, valid).await?;
    Ok(())
}

impl Session {
    /// Tells the client of a new session which registrations of its device the push services have ended.
    pub(crate) fn report_ended_registrations(&self) {
        if !self.edge.features.push.may_have_ended(&self.client.user) {
            return;
        }
        let Some(session) = self.edge.registry.get(self.id) else { return };
        self.edge.tracker.spawn(async move {
            let ended = session.edge.push().ended_for(&session.client.user, &session.client.device).await;
            // After a failure, the next session is told.
            for ended in ended.unwrap_or_default() {
                session.send(&ServerFrame::PushEnded(&ended));
            }
        });
    }
}
