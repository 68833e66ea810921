//! Recalls of messages. An imported message can also be named by its old id.

use crate::context::Context;
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    parameter::{Number, Text},
    reply::Fields,
    sending::message_parameters::{ConversationType, StoredUid},
};
use hongyan_core::{
    log::{FactValue, RecallMarks},
    model::{Conversation, ConversationId, Kind, MessageId, OldId, Timestamp, UserId, UserKey},
    read,
    replica::Refused,
};
use hongyan_hub::imported::early_recall;

call! {
    /// Recalls a message: its content is removed from the history, and devices replace it with a notice.
    /// Messages that do not exist are ignored, but are recalled if they are imported later.
    Recall("message/recall") {
        /// The sender of the message.
        from: UserKey = "fromUserId",
        /// The receiver of the message.
        to: UserKey = "targetId",
        /// The id of the message: `messageUID` from the response to the call that has sent it. An imported
        /// message also has its old id.
        id: StoredUid = "messageUID",
        /// `sentTime` from the same response.
        _sent: Number<0, { Timestamp::MAX.millis() }> = "sentTime",
        /// The kind of the conversation: 1 private, 2 discussion, 3 group, 4 chatroom, 6 system. There are no
        /// messages of kind 10, so nothing is recalled.
        kind: ConversationType = "conversationType",
        /// An explanation for the receivers. In a group or chatroom, it is dropped if the node lacks the
        /// message, or if the group or chatroom was dismissed after the message.
        extra: Option<Text<8_192>> = "extra",
        /// Whether the notice says that an administrator has recalled the message. Default: 0.
        admin: Option<bool> = "isAdmin",
        /// Whether devices remove the message without a notice. It also removes the notice of an earlier
        /// recall. Default: 0.
        delete: Option<bool> = "isDelete",
        /// 1: in RongCloud's SDKs, the notice does not become the last message of the conversation.
        /// Default: 0.
        keeps_last: Option<bool> = "disableUpdateLastMsg",
    }
    response: {}
}

impl Recall {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let Some(kind) = self.kind.0 else { return Ok(Fields::none()) };
        let kind = context.conversation(kind, &self.to).await?.kind;
        let conversation = match kind {
            // System messages are stored in the conversation of the receiver, whose target is the sender.
            Kind::System => Conversation { kind, target: self.from.id().into() }.id(&self.to),
            _ => Conversation { kind, target: self.to.id().into() }.id(&self.from),
        };

        let Some(id) = self.resolve_or_defer(&context, conversation).await? else {
            return Ok(Fields::none());
        };
        self.check_sender(&context, conversation, id).await?;

        // This node may not have the message yet. The recall then applies as soon as it arrives.
        let extra = self.extra.map_or_else(|| "".into(), |extra| extra.0);
        let marks = RecallMarks {
            admin: self.admin.unwrap_or(false),
            delete: self.delete.unwrap_or(false),
            keeps_last: self.keeps_last.unwrap_or(false),
        };
        let recall = || context.hub.recall_for_site(&self.from, kind, &self.to, id, extra.clone(), marks);
        context.retry(recall).await?;
        Ok(Fields::none())
    }

    /// The id of the message. `None` if the call names an old id that no imported message has yet. In that
    /// case, it leaves a record with which a later import recalls the message.
    async fn resolve_or_defer(
        &self,
        context: &Context,
        conversation: ConversationId,
    ) -> Result<Option<MessageId>, ApiError> {
        let find = || context.hub.message_id(self.from.app(), Some(conversation), &self.id.0);
        if let Some(id) = find().await? {
            return Ok(Some(id));
        }

        let key = early_recall(OldId::of(self.from.app(), &self.id.0), conversation, &self.from);
        let recorded = context.hub.set(vec![(key, Some(FactValue::Text("true".into())))]).await;
        // Only a busy node fails the call. Other refusals are ignored, because a cluster whose nodes are too
        // old for imports refuses the record.
        if let Err(why @ Refused::Busy(_)) = recorded.map_err(Refused::from) {
            return Err(why.into());
        }

        // Look again, in case an import runs at the same time. The import writes the message and then looks
        // for the record, so either it finds the record or this call finds the message.
        Ok(find().await?)
    }

    /// Fails if this node has the message, and somebody else has sent it.
    async fn check_sender(
        &self,
        context: &Context,
        conversation: ConversationId,
        id: MessageId,
    ) -> Result<(), ApiError> {
        let item = context.hub.read(move |view| {
            // A recall erases every message with the same old id, so the sender of the imported message
            // counts, if there is one.
            let old_id = id.old_id().map(|old_id| (old_id, conversation));
            match read::imported(view, old_id.as_slice())?.pop().flatten() {
                Some(imported) => Ok(Some(imported)),
                None => read::message(view, conversation, id, |_| true),
            }
        });

        if item.await?.is_some_and(|item| item.concerned().user != UserId::of(&self.from)) {
            return Err(ApiError::parameter("messageUID", "is not a message of fromUserId"));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_api_framework::{
        body::{Encoding, decode},
        call::Parameters,
        error::Code,
    };

    fn parse<C: Parameters>(body: &str) -> Result<C, ApiError> {
        C::read(&decode(Encoding::Form, body.as_bytes()).unwrap(), "app")
    }

    const RECALL: &str = "fromUserId=ann&targetId=bo&messageUID=00000000000000000000000007\
        &sentTime=1700000000000&conversationType=1";

    #[test]
    fn recalls_with_unknown_ids_or_unsupported_kinds_are_accepted() {
        assert_eq!(&*parse::<Recall>(RECALL).unwrap().id.0, "00000000000000000000000007");
        let strange = RECALL.replace("00000000000000000000000007", "5GSB-RPM1-KP8H-9JHF");
        assert_eq!(&*parse::<Recall>(&strange).unwrap().id.0, "5GSB-RPM1-KP8H-9JHF");
        let ultra = RECALL.replace("Type=1", "Type=10");
        assert_eq!(parse::<Recall>(&ultra).unwrap().kind.0, None);
        for kind in ["0", "5", "7", "11", "undefined"] {
            let body = RECALL.replace("Type=1", &format!("Type={kind}"));
            assert_eq!(parse::<Recall>(&body).unwrap_err().code, Code::Parameter, "{kind}");
        }
        for field in ["fromUserId", "targetId", "messageUID", "sentTime", "conversationType"] {
            let body = RECALL.replace(&format!("{field}="), "x=");
            assert_eq!(parse::<Recall>(&body).unwrap_err(), ApiError::missing(field));
        }
    }
}
