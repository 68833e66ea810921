//! Sends a message in a user's name.
//!
//! What holds against that user also holds here: bans, mutes, blocks and the role of a reader. The sender need
//! not be a member, and can write where all members are muted, so that the back end can send notices there.

use super::{
    draft::{Draft, Essence},
    keys::{Key, KeyUse},
    place::{Place, PlaceFields},
    shown::{self, PlainMessage},
};
use crate::context::Context;
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    parameter::Text,
    sending::batch::{Attempt, Batch, Message},
};
use hongyan_core::{
    account::Account,
    model::{Flags, MessageId, Timestamp, UserId, UserKey},
    read::{
        self, View,
        restrictions::{self, Reason},
    },
    replica::Answer,
    store::StoreError,
};

call! {
    /// Sends a text, a file or a notice. All devices of the sender show the message, too.
    ///
    /// The sender need not be a member, and can write in a read-only conversation or chatroom. The call is
    /// refused if the sender is banned, muted or only a reader, or if the receiver has blocked the sender. A busy
    /// chatroom never discards the message.
    SendMessage("api/messages/send") {
        /// The place.
        place: PlaceFields,
        /// The sender.
        from: UserKey = "from",
        /// The message.
        draft: Draft,
        /// Makes it safe to repeat the call. For seven days, the same key in the same place returns the first
        /// message, and sends nothing. Another message with that key is a `conflict`.
        key: Option<Text<256>> = "key",
    }
    response: { ..PlainMessage }
    example:
        r#"{"id":"01KBK3YZP8W2Q5T7M9RXA4C6EH","conversation":"lesson-7","from":"tom","time":1764000000000,"#
        r#""text":"Hello","file":null,"type":"RC:TxtMsg","content":{"content":"Hello"},"#
        r#""edited":false,"deleted":false}"#
}

impl SendMessage {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let essence = self.draft.essence(context.options.max_content)?;
        let place = self.place.find(&context, Some(&self.from)).await?;
        let Some(key) = &self.key else {
            let batch = self.admit(&context, &place).await?;
            return send(&context, &place, &batch, context.hub.new_id(), Attempt::First).await;
        };

        let keys = &context.services.keys;
        let key = {
            let place = place.clone();
            let key = key.0.clone();
            let from = self.from.clone();
            context.hub.read(move |view| Key::read(view, &place, &key, &from)).await?
        };
        let _alone = keys.lock(&key).await;
        if let Some(earlier) = key.find(&context.hub).await? {
            if !self.is_same(&context, &key, &essence, &earlier).await? {
                return Err(ApiError::conflict(
                    "key was used for another message in this place within seven days.",
                ));
            }
            return self.repeat(&context, &place, earlier).await;
        }

        // A message that is refused does not use up its key.
        let batch = self.admit(&context, &place).await?;
        let by_bytes = self.draft.essence_by_bytes(&context, &self.from).await?;
        let cid = context.hub.new_id();
        let first = KeyUse {
            at: context.hub.now(),
            cid,
            id: MessageId::of(&self.from, cid),
            fingerprint: key.fingerprint(&essence),
            by_bytes: by_bytes.map(|essence| key.fingerprint(&essence)),
        };
        key.record(&context.hub, &first).await?;
        send(&context, &place, &batch, cid, Attempt::MayRepeat).await
    }

    /// Whether the call is for the same message as the first one with its key.
    async fn is_same(
        &self,
        context: &Context,
        key: &Key,
        essence: &Essence,
        earlier: &KeyUse,
    ) -> Result<bool, ApiError> {
        if key.fingerprint(essence) == earlier.fingerprint {
            return Ok(true);
        }
        let Some(of_first) = earlier.by_bytes else { return Ok(false) };
        let by_bytes = self.draft.essence_by_bytes(context, &self.from).await?;
        Ok(by_bytes.is_some_and(|essence| key.fingerprint(&essence) == of_first))
    }

    /// Answers a repetition.
    async fn repeat(&self, context: &Context, place: &Place, earlier: KeyUse) -> Outcome {
        if let Some(item) = place.stored(context, earlier.id).await? {
            return shown::one(context, item).await;
        }

        let sender = UserId::of(&self.from);
        let deleted_until = context.hub.read(move |view| {
            Ok(read::expired_until(view)?.max(view.store.erasure(sender)?.unwrap_or(Timestamp::ZERO)))
        });
        if earlier.at <= deleted_until.await? {
            return Ok(shown::gone(place, earlier.id, &self.from));
        }

        // The first call has ended before its message was stored, or that message is still at another node.
        // With the same `cid`, both are one message.
        let batch = self.admit(context, place).await?;
        send(context, place, &batch, earlier.cid, Attempt::MayRepeat).await
    }

    /// The message, if its sender may send it.
    async fn admit(&self, context: &Context, place: &Place) -> Result<Batch, ApiError> {
        let refusal = {
            let place = place.clone();
            let from = self.from.clone();
            let now = context.hub.now();
            context.hub.read(move |view| refusal(view, &place, &from, now))
        };
        if let Some(why) = refusal.await? {
            return Err(ApiError::not_allowed(why));
        }

        let (class, content) = self.draft.compose(context, place, &self.from).await?;
        let batch =
            Message::plain(class, content).batch(place.kind, self.from.clone(), vec![place.target.clone()]);
        Ok(Batch { flags: batch.flags.with(Flags::NO_SENDER_COPY, false), ..batch })
    }
}

/// Why the back end cannot write in the name of `from`, in the words of the plain calls.
fn refusal(
    view: View<'_>,
    place: &Place,
    from: &UserKey,
    now: Timestamp,
) -> Result<Option<&'static str>, StoreError> {
    if Account::read(view, from)?.denies(now).is_some() {
        return Ok(Some("from is banned, deactivated or removed."));
    }

    let barriers = restrictions::against_back_end(view, from, place.kind, &place.target, now)?;
    if barriers.is_blocked || barriers.blocker.is_some() {
        return Ok(Some("the receiver has blocked from, or is deactivated."));
    }
    Ok(barriers.restriction.map(|restriction| match restriction.reason {
        Reason::Banned => "from is banned from this place.",
        Reason::Reader => "from can only read this conversation.",
        Reason::Muted => "from is muted in this place.",
        // These do not hold against a back end.
        Reason::OutOfScope
        | Reason::NotMember
        | Reason::ReadOnly
        | Reason::NotFriends
        | Reason::SlowMode
        | Reason::Limit(_) => "from cannot write in this place.",
    }))
}

/// Sends the message, and returns it as it is stored.
async fn send(context: &Context, place: &Place, batch: &Batch, cid: MessageId, attempt: Attempt) -> Outcome {
    let (from, request) = batch.requests(&[cid], attempt).pop().ok_or_else(ApiError::internal)?;
    let Answer::Sent { id, .. } = context.call(from, request).await? else {
        return Err(ApiError::internal());
    };

    let item = place.stored(context, id).await?;
    let item = item.ok_or_else(|| ApiError::not_found("the message was erased while it was sent."))?;
    shown::one(context, item).await
}
