//! Sets and removes the attributes of a chatroom: keys and values that its members share.

use super::{Result, check_member, check_readable, key};
use crate::{
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    session::Session,
};
use hongyan_core::{
    attributes::{self, MAX_ATTRIBUTES, MAX_KEY, MAX_VALUE},
    log::{FactKey, FactValue},
    model::UserId,
    read::{self, Attribute},
    replica::{Answer, Refused},
    shares::Adder,
};
use std::sync::Arc;

/// A change of an attribute. Without a value, the attribute is removed.
pub(crate) struct SetAttribute {
    pub key: Arc<str>,
    pub value: Option<Arc<str>>,
    pub force: bool,
    pub auto_delete: bool,
}

impl SetAttribute {
    fn check_sizes(&self) -> Result<()> {
        let Self { key, value, .. } = self;
        if key.is_empty() || key.len() > MAX_KEY || key.chars().any(char::is_control) {
            let why = format_args!("must be 1 to {MAX_KEY} bytes without control characters");
            return Err(ClientError::field("key", why));
        }
        if value.as_ref().is_some_and(|value| value.chars().count() > MAX_VALUE) {
            return Err(ClientError::new(
                Code::TooLarge,
                format!("the value exceeds {MAX_VALUE} characters"),
            ));
        }
        Ok(())
    }

    /// Fails if the user with the id `by` cannot make this change to a room that has the `existing`
    /// attributes.
    fn check_allowed(&self, by: &str, existing: &[Attribute]) -> Result<()> {
        if let Some(old) = existing.iter().find(|attribute| attribute.key == self.key) {
            if !self.force && *old.by != *by {
                return Err(ClientError::new(Code::NotAllowed, "another user has set this attribute"));
            }
            return Ok(());
        }

        if self.value.is_none() {
            return Err(ClientError::new(Code::NotFound, "the chatroom has no such attribute"));
        }
        let own = existing.iter().filter(|attribute| *attribute.by == *by).count();
        if !attributes::LIMIT.allows(Adder::User(own + 1), existing.len() + 1) {
            return Err((&Refused::Full { what: "attributes", max: MAX_ATTRIBUTES }).into());
        }
        Ok(())
    }
}

/// Sets or removes an attribute.
pub(crate) async fn set(session: Arc<Session>, room: Arc<str>, change: SetAttribute) -> Result {
    let user = &session.client.user;
    let room = key(&session, &room)?;
    check_member(&session, &room).await?;
    check_readable(&session, &room.named()).await?;
    change.check_sizes()?;

    // One change of a user at a time, so that two requests of this user cannot both take the last free place
    // for an attribute.
    let _alone = session.edge.counting.acquire(UserId::of(user)).await;
    let room_key = room.clone();
    let existing = session.hub.read(move |view| read::attributes(view, &room_key)).await?;
    change.check_allowed(user.id(), &existing)?;

    let SetAttribute { key, value, auto_delete, .. } = change;
    let value = value.map(|value| FactValue::Attribute { value, by: user.id().into(), auto_delete });
    session.hub.set(vec![(FactKey::Attribute(room, key), value)]).await?;
    Ok(Response::Answer(Answer::Done))
}
