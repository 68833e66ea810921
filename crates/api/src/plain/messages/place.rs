//! The *place* of a message: a conversation, a chatroom, or the private chat of two users.

use crate::{
    context::Context,
    plain::lookup::{self, Found},
};
use hongyan_api_framework::{call::parameters, error::ApiError, sending::message_parameters::StoredUid};
use hongyan_core::{
    access::Reader,
    log::{Amended, GroupKey, Item},
    model::{Conversation, ConversationId, Kind, MessageId, Timestamp, UserId, UserKey},
    read::{self, View},
    store::StoreError,
};
use std::sync::Arc;

parameters! {
    /// The fields that name a place.
    pub(crate) PlaceFields {
        /// The conversation. Give exactly one of `conversation`, `room` and `to`.
        conversation: Option<UserKey> = "conversation",
        /// The chatroom.
        room: Option<UserKey> = "room",
        /// A user, for the private chat of `from` and this user.
        to: Option<UserKey> = "to",
    }
}

impl PlaceFields {
    /// The place that the fields name. Fails if there is no such conversation or chatroom.
    pub(super) async fn find(&self, context: &Context, from: Option<&UserKey>) -> Result<Place, ApiError> {
        let (kind, id) = match (&self.conversation, &self.room, &self.to) {
            (Some(conversation), None, None) => (Kind::Group, conversation),
            (None, Some(room), None) => (Kind::Chatroom, room),
            (None, None, Some(to)) => {
                let from = from.ok_or_else(|| ApiError::parameter("from", "is required with to"))?;
                let id = ConversationId::of(Kind::Private, from.app(), from.id(), to.id());
                return Ok(Place { kind: Kind::Private, target: to.clone(), id, since: Timestamp::ZERO });
            }
            _ => return Err(ApiError::parameter("exactly one of conversation, room and to", "is required")),
        };

        let field = hongyan_plain::place_field(kind);
        let found = lookup::find(context, kind, id).await?;
        let Found { group, since, .. } =
            found.ok_or_else(|| ApiError::not_found(format!("there is no such {field}.")))?;
        Ok(Place { kind: group.kind, id: group.conversation(), target: group.key, since })
    }
}

/// A place that exists.
#[derive(Clone, Debug)]
pub(super) struct Place {
    pub kind: Kind,
    /// The group, the chatroom, or the user `to`.
    pub target: UserKey,
    pub id: ConversationId,
    /// Older messages belong to a removed conversation or chatroom with the same id.
    pub since: Timestamp,
}

/// The error for an id that names no message.
pub(super) fn no_message() -> ApiError {
    ApiError::not_found("there is no message with this id in this place.")
}

impl Place {
    /// The place as the user `from` names it.
    pub fn named(&self) -> Conversation {
        Conversation { kind: self.kind, target: self.target.id().into() }
    }

    /// The group or chatroom. `None` for a private chat.
    pub fn group(&self) -> Option<GroupKey> {
        (!self.kind.is_between_two()).then(|| GroupKey::new(self.kind, self.target.clone()))
    }

    /// Calls `read` with a reader who is no user, and sees what a member from the beginning would see.
    pub fn as_back_end<T>(
        &self,
        view: View<'_>,
        read: impl FnOnce(Reader<'_>) -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        let nobody = UserKey::before_all(self.target.app());
        let access = self.group().map(|group| read::room_access(view, &group)).transpose()?;
        read(Reader::with_id(&nobody, UserId::of(&nobody), access.as_ref()))
    }

    /// Whether `user` is a member of this conversation, and does not see its messages of the time `at`.
    pub async fn hides_from_member(
        &self,
        context: &Context,
        user: &UserKey,
        at: Timestamp,
    ) -> Result<bool, StoreError> {
        let Some(group) = self.group().filter(|group| group.kind == Kind::Group) else { return Ok(false) };
        let user = user.clone();
        let now = context.hub.now();
        let access = context.hub.read(move |view| read::readable(view, &group, user.id(), now)).await?;
        Ok(access.is_some_and(|access| access.left().is_none() && !access.includes(at)))
    }

    /// A message with its amendments, if this node has it. It can be deleted.
    pub fn read(&self, view: View<'_>, id: MessageId) -> Result<Option<Arc<Item>>, StoreError> {
        let is_of_this_place = |item: &Item| item.is_imported() || item.at() >= self.since;
        let Some(item) = read::message(view, self.id, id, is_of_this_place)? else { return Ok(None) };
        if item.is_blank() {
            return Ok(Some(item));
        }

        // Different senders can use one id. `erased_by` tells their messages apart.
        let mut amendments = read::amendments(view, self.id, id)?;
        amendments.retain(|amendment| amendment.erased_by() == item.erased_by());
        let item = match Amended::of(&amendments, item.is_locked()) {
            Some(amended) => item.with_amendments(amended),
            None => item,
        };
        read::quotes::without_recalled_quote(view, item).map(Some)
    }

    /// Runs [`Self::read`].
    pub async fn stored(&self, context: &Context, id: MessageId) -> Result<Option<Arc<Item>>, StoreError> {
        let place = self.clone();
        context.hub.read(move |view| place.read(view, id)).await
    }

    /// The message with an id from a call. Waits for one that may be on its way from another node.
    pub async fn message(&self, context: &Context, id: &StoredUid) -> Result<Option<Arc<Item>>, StoreError> {
        let id = context.hub.message_id(self.target.app(), Some(self.id), &id.0).await?;
        let Some(id) = id else { return Ok(None) };
        context.await_message(id, || self.stored(context, id)).await
    }

    /// The message that the fields `from` and `id` name. `from` has to be its sender.
    pub async fn named_message(
        &self,
        context: &Context,
        from: Option<&UserKey>,
        id: &StoredUid,
    ) -> Result<Arc<Item>, ApiError> {
        let item = self.message(context, id).await?.ok_or_else(no_message)?;
        let is_of_other = from.is_some_and(|from| item.concerned().user != UserId::of(from));
        if is_of_other {
            return Err(ApiError::not_allowed("from is not the sender of the message."));
        }
        Ok(item)
    }
}
