//! The unread messages of a user.

use crate::{context::Context, shapes::conversations::UnreadConversation};
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    reply::Fields,
    sending::message_parameters::MessageUid,
};
use hongyan_core::{
    model::{MessageId, UserKey},
    read::{self, ListRequest, Listed},
};
use serde_json::{Value, json};

/// Conversations that one call looks at, with or without unread messages.
const PAGE: usize = 1_000;
/// Limit for the size of the newest messages of these conversations, in bytes.
const PAGE_BYTES: usize = 16 << 20;

call! {
    /// Counts the unread messages of a user, as the user's own list does. `total` omits muted conversations,
    /// like the badge of the chat. Counts end at 1,000.
    Counts("user/unread/query") {
        /// The user.
        user: UserKey = "userId",
        /// A call looks at the 1,000 newest conversations, and lists those with unread messages. If there are
        /// more, the response has `pageToken`. Repeat the call with it to get the rest.
        token: Option<MessageUid> = "pageToken",
    }
    response: { "total": i64, "conversations": Vec<UnreadConversation>, "pageToken": Option<String> }
    example:
        r#"{"total":2,"conversations":[{"conversationType":1,"targetId":"ann","unread":2,"isMuted":0,"#
        r#""firstUnreadUID":"01KBK3YZP8W2Q5T7M9RXA4C6EH","lastMessageUID":"01KBK3Z2C4N7V1D8F6HJT3B9QM"}],"#
        r#""pageToken":"01KBK3YZP8W2Q5T7M9RXA4C6EH"}"#
}

impl Counts {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let page = Page::read(&context, self.user, "pageToken", self.token).await?;

        let conversations: Vec<_> = page.conversations.iter().map(describe).collect();
        let fields = Fields::none().with("total", page.total).with("conversations", conversations);
        Ok(match page.next {
            Some(next) => fields.with("pageToken", next),
            None => fields,
        })
    }
}

/// A page of a user's conversations with unread messages.
pub(crate) struct Page {
    /// The unread messages in all conversations that are not muted.
    pub total: usize,
    pub conversations: Vec<Listed>,
    pub next: Option<String>,
}

impl Page {
    /// * `after`: `next` of the previous page, from the parameter with the name `parameter`.
    pub async fn read(
        context: &Context,
        user: UserKey,
        parameter: &str,
        after: Option<MessageUid>,
    ) -> Result<Self, ApiError> {
        let before = match after {
            None => MessageId::MAX,
            Some(MessageUid(Some(id))) => id,
            Some(MessageUid(None)) => {
                return Err(ApiError::parameter(parameter, "is not that of an earlier page"));
            }
        };

        let request = ListRequest { before, limit: PAGE, bytes: PAGE_BYTES, preview: true };
        let read = context.hub.read(move |view| {
            let total = read::unmuted_unread(view, &user)?.count;
            let page = read::conversation_page(view, &user, request, &mut None)?;
            let conversations = page.listed.into_iter().filter(|listed| listed.unread > 0).collect();
            Ok(Self { total, conversations, next: page.next.map(|next| next.to_string()) })
        });
        Ok(read.await?)
    }
}

fn describe(listed: &Listed) -> Value {
    json!({
        "conversationType": listed.conversation.kind.number(),
        "targetId": listed.conversation.target,
        "unread": listed.unread,
        "isMuted": u8::from(listed.do_not_disturb),
        "firstUnreadUID": listed.first_unread.map(|id| id.to_string()),
        "lastMessageUID": listed.last.as_ref().map(|item| item.concerned().message.to_string()),
    })
}
