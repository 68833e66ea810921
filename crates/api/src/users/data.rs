//! Export and erasure of a user.

use crate::{
    context::Context,
    shapes::export::ExportedItem,
    users::export::{self, NotExported, Place},
};
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    parameter::Text,
    reply::Fields,
};
use hongyan_core::model::UserKey;

call! {
    /// Returns a page of a user's data: the account, the uploaded files with their links, all that the user
    /// has written, and the private and system messages to the user. Each of `items` has a `type`. A page can
    /// be empty although there are more.
    Export("user/export") {
        /// The user.
        user: UserKey = "userId",
        /// `pageToken` of the previous page, from the same node. The last page has none.
        token: Option<Text<128>> = "pageToken",
    }
    response: { "items": Vec<ExportedItem>, "pageToken": Option<String> }
    example: r#"{"items":[{"type":"account","userId":"ann","name":"Ann"}],"pageToken":"f-"}"#
}

impl Export {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let place = match self.token {
            None => Place::Account,
            Some(token) => Place::parse(&token.0)
                .ok_or_else(|| ApiError::parameter("pageToken", "is not that of an earlier page"))?,
        };

        let page =
            export::page(&context.hub, &*context.services.files, &self.user, place, context.base.as_str());
        let (items, next) = page.await.map_err(|error| match error {
            NotExported::OtherNode => ApiError::parameter("pageToken", error),
            NotExported::Store(error) => error.into(),
        })?;

        let fields = Fields::none().with_written("items", &items);
        Ok(match next {
            Some(next) => fields.with("pageToken", next.token()),
            None => fields,
        })
    }
}

call! {
    /// Erases a user: messages, reactions, uploaded files, name, settings and push registrations. The user
    /// leaves all groups, and all tokens are revoked. Others keep the messages that they have sent to the
    /// user. This cannot be undone.
    Erase("user/erase") {
        /// The user.
        user: UserKey = "userId",
    }
    response: {}
}

impl Erase {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.erase_user(&self.user).await
    }
}

impl Context {
    pub(crate) async fn erase_user(&self, user: &UserKey) -> Outcome {
        self.retry(|| self.services.erasure.erase(std::slice::from_ref(user))).await?;
        Ok(Fields::none())
    }
}
