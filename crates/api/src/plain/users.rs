//! Users: their names, bans, sessions, erasure and unread messages.

use crate::{context::Context, conversations::unread, times::check_milliseconds};
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    parameter::{MAX_PORTRAIT, MAX_USER_NAME, Number, Text},
    plain::Change,
    reply::Fields,
    sending::message_parameters::MessageUid,
    shape::{Nullable, shapes},
};
use hongyan_core::{
    account::Account,
    model::{Timestamp, UserKey},
    read::{self, Listed},
    token::jwt,
};
use serde_json::{Value, json};
use std::{slice, sync::Arc};

/// The latest end of a ban, in milliseconds. A later one would stand for a permanent ban.
const LATEST_END: u64 = Timestamp::MAX.millis() - 1;

shapes! {
    /// A user.
    PlainUser {
        "id": String,
        "name": Nullable<String>,
        /// The URL of the user's picture.
        "picture": Nullable<String>,
        "banned": bool,
        /// When the ban ends, in milliseconds since 1970. `null` if it is permanent, or if there is none.
        "bannedUntil": Nullable<i64>,
    }

    /// The tokens of a user were revoked.
    PlainRevocation {
        /// The earliest `iat` for a new JWT of the user, in milliseconds since 1970. It is a few seconds ahead,
        /// but a JWT with it works at once.
        "tokensFrom": i64,
    }

    /// A conversation with unread messages. It has either `conversation` or `with`.
    PlainUnread {
        /// The id of the conversation.
        "conversation": Option<String>,
        /// The other user of a private chat.
        "with": Option<String>,
        "unread": i64,
        /// Whether the user has turned off its notifications.
        "muted": bool,
    }
}

/// The stored state of a user, as a [`PlainUser`].
async fn describe(context: &Context, user: &UserKey) -> Outcome {
    let key = user.clone();
    let read = context.hub.read(move |view| Ok((read::profile(view, &key)?, Account::read(view, &key)?)));
    let (profile, account) = read.await?;

    let ban = account.banned_until.filter(|until| *until > context.hub.now());
    let unless_empty = |text: &str| (!text.is_empty()).then(|| text.to_owned());
    Ok(Fields::none()
        .with("id", user.id())
        .with("name", unless_empty(&profile.name))
        .with("picture", unless_empty(&profile.portrait))
        .with("banned", ban.is_some())
        .with("bannedUntil", ban.filter(|until| *until != Timestamp::MAX).map(Timestamp::millis)))
}

call! {
    /// Registers a user, or changes the name and the picture. The user's tokens and sessions are not affected.
    Put("api/users/put") {
        /// The id of the user in your application.
        id: UserKey = "id",
        /// The name that other users see.
        name: Change<Text<MAX_USER_NAME>> = "name",
        /// The URL of the user's picture.
        picture: Change<Text<MAX_PORTRAIT>> = "picture",
    }
    response: { ..PlainUser }
    example: r#"{"id":"ann","name":"Ann","picture":null,"banned":false,"bannedUntil":null}"#
}

impl Put {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.check_active("id", &self.id).await?;
        context.hub.register(&self.id, stored(self.name), stored(self.picture)).await?;
        describe(&context, &self.id).await
    }
}

/// The text to store, if any. A profile has an empty text in place of a removed one.
fn stored<const MAX: usize>(change: Change<Text<MAX>>) -> Option<Arc<str>> {
    change.map(|text| text.0).given().map(Option::unwrap_or_default)
}

call! {
    /// Bans a user. The user's sessions end at once, and new ones are refused. The ban replaces an earlier one,
    /// even a longer one. The user need not be registered.
    Ban("api/users/ban") {
        /// The user.
        id: UserKey = "id",
        /// When the ban ends, in milliseconds since 1970. Default: never.
        until: Option<Number<0, LATEST_END>> = "until",
    }
    response: { ..PlainUser }
    example: r#"{"id":"ann","name":"Ann","picture":null,"banned":true,"bannedUntil":1801440000000}"#
}

impl Ban {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let until = match self.until {
            None => Timestamp::MAX,
            Some(Number(millis)) => {
                check_milliseconds("until", millis)?;
                Timestamp::from_millis(millis)
            }
        };
        // Such a ban would lift the one that the user has.
        if until <= context.hub.now() {
            return Err(ApiError::parameter("until", "is in the past. To end a ban, call users/unban"));
        }

        context.hub.ban(slice::from_ref(&self.id), Some(until)).await?;
        describe(&context, &self.id).await
    }
}

call! {
    /// Ends the ban of a user, if there is one.
    Unban("api/users/unban") {
        /// The user.
        id: UserKey = "id",
    }
    response: { ..PlainUser }
    example: r#"{"id":"ann","name":"Ann","picture":null,"banned":false,"bannedUntil":null}"#
}

impl Unban {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.hub.ban(slice::from_ref(&self.id), None).await?;
        describe(&context, &self.id).await
    }
}

call! {
    /// Signs a user out on all devices. The user's sessions and push registrations end, and all earlier tokens
    /// become invalid. The user can sign in again with a new token.
    SignOut("api/users/signOut") {
        /// The user.
        id: UserKey = "id",
    }
    response: { ..PlainRevocation }
    example: r#"{"tokensFrom":1801440005086}"#
}

impl SignOut {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.retry(|| context.hub.sign_out(&self.id)).await?;
        Ok(after_revocation(&context).await)
    }
}

/// Waits until a new JWT can work, and returns a [`PlainRevocation`].
async fn after_revocation(context: &Context) -> Fields {
    tokio::time::sleep(jwt::PAUSE_AFTER_REVOCATION).await;
    Fields::none().with("tokensFrom", jwt::latest_iat(context.hub.now()).millis())
}

call! {
    /// Erases a user: messages, reactions, uploaded files, name, settings and push registrations. The user
    /// leaves all conversations, and all tokens become invalid. Others keep the messages that they have sent to
    /// the user. This cannot be undone.
    Erase("api/users/erase") {
        /// The user.
        id: UserKey = "id",
    }
    response: { ..PlainRevocation }
    example: r#"{"tokensFrom":1801440005086}"#
}

impl Erase {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.erase_user(&self.id).await?;
        Ok(after_revocation(&context).await)
    }
}

call! {
    /// Counts the unread messages of a user, as the user's own list does. `total` omits muted conversations,
    /// like the badge of the chat. Counts end at 1,000.
    ///
    /// A call looks at 1,000 conversations, newest first, and lists those with unread messages. So a page can
    /// be empty although `next` is set.
    Unread("api/users/unread") {
        /// The user.
        id: UserKey = "id",
        /// `next` of the previous page.
        after: Option<MessageUid> = "after",
    }
    response: { "total": i64, "conversations": Vec<PlainUnread>, "next": Nullable<String> }
    example:
        r#"{"total":3,"conversations":[{"conversation":"lesson-7","unread":2,"muted":false},"#
        r#"{"with":"tom","unread":1,"muted":false}],"next":null}"#
}

impl Unread {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let page = unread::Page::read(&context, self.id, "after", self.after).await?;
        Ok(Fields::none()
            .with("total", page.total)
            .with("conversations", page.conversations.iter().map(describe_unread).collect::<Value>())
            .with("next", page.next))
    }
}

fn describe_unread(listed: &Listed) -> Value {
    let place = hongyan_plain::listed_field(listed.conversation.kind);
    json!({place: listed.conversation.target, "unread": listed.unread, "muted": listed.do_not_disturb})
}
