//! Who may send private messages: white lists of receivers, and mutes of senders.
//!
//! A white list consists of its user's records in [`Table::WHITE_LISTS`]: one for each listed user, named by
//! that user's id, and one with the empty name [`SWITCH`] that says whether the list is on.

use super::bans::{PageToken, page_of_users};
use crate::{
    context::Context,
    shapes::users::{PageOfUsers, WhiteListSetting},
};
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    parameter::{Number, Parameter, Schema, Users},
    params::Params,
    reply::Fields,
};
use hongyan_core::{
    log::Table,
    model::{Kind, UserKey},
    read::{self, records},
};
use serde_json::{Value, json};
use std::sync::Arc;

/// The name of the record that says whether a user's white list is on. No user has this id.
const SWITCH: &str = "";

call! {
    /// Adds users to the white list of a user. Private messages of all others to this user are refused.
    /// Messages of the server API still arrive, unless they are sent with `verifyBlacklist`.
    ///
    /// The first call turns the list on, unless `user/whitesetting/set` has turned it off. Blocks apply to
    /// listed users, too.
    Allow("user/whitelist/add") {
        /// The receiver.
        user: UserKey = "userId",
        /// The users whose messages are accepted.
        others: Users<20> = "whiteUserId",
    }
    response: {}
}

impl Allow {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let mut records = entries(&self.user, &self.others.0, Some(true));
        if context.hub.record::<bool>(Table::WHITE_LISTS, &self.user, SWITCH).await?.is_none() {
            records.push((self.user, SWITCH.into(), Some(true)));
        }
        context.hub.set_records(Table::WHITE_LISTS, records).await?;
        Ok(Fields::none())
    }
}

fn entries(
    user: &UserKey,
    others: &[UserKey],
    value: Option<bool>,
) -> Vec<(UserKey, Arc<str>, Option<bool>)> {
    others.iter().map(|other| (user.clone(), other.id().into(), value)).collect()
}

call! {
    /// Removes users from the white list of a user. An empty list stays on, and accepts nobody.
    Disallow("user/whitelist/remove") {
        /// The receiver.
        user: UserKey = "userId",
        /// The users whose messages are refused.
        others: Users<20> = "whiteUserId",
    }
    response: {}
}

impl Disallow {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.hub.set_records(Table::WHITE_LISTS, entries(&self.user, &self.others.0, None)).await?;
        Ok(Fields::none())
    }
}

call! {
    /// Returns the white list of a user, newest first. The last page has no `next`.
    Allowed("user/whitelist/query") {
        /// The user.
        user: UserKey = "userId",
        /// `next` of the previous page.
        after: Option<PageToken> = "pageToken",
        /// Users per page. Default: 1,000.
        size: Option<Number<1, 1_000>> = "size",
    }
    response: { ..PageOfUsers }
    example: r#"{"users":["bo","cy"],"next":"2.cy"}"#
}

impl Allowed {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let mut all = context.hub.records::<bool>(Table::WHITE_LISTS, &self.user).await?;
        all.sort_by_key(|record| std::cmp::Reverse(record.at));
        let all: Vec<_> =
            all.into_iter().map(|record| record.name).filter(|name| &**name != SWITCH).collect();
        Ok(page_of_users(&all, self.after.as_ref(), self.size.map(|size| size.0)))
    }
}

call! {
    /// Turns the white lists of users on or off. The lists keep their entries.
    SetWhiteLists("user/whitesetting/set") {
        /// The users.
        users: Users<20> = "userId",
        /// 1: only listed users can send private messages. 0: everybody who is not blocked can.
        on: bool = "whiteSetting",
    }
    response: {}
}

impl SetWhiteLists {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let records = self.users.0.into_iter().map(|user| (user, SWITCH.into(), Some(self.on)));
        context.hub.set_records(Table::WHITE_LISTS, records.collect()).await?;
        Ok(Fields::none())
    }
}

call! {
    /// Tells whether the white lists of users are on (`"1"`) or off (`"0"`).
    WhiteLists("user/whitesetting/query") {
        /// The users.
        users: Users<20> = "userId",
    }
    response: { "users": Vec<WhiteListSetting> }
    example: r#"{"users":[{"userId":"ann","whiteSetting":"1"}]}"#
}

impl WhiteLists {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let users = context.hub.read(move |view| {
            let mut users: Vec<Value> = Vec::new();
            for user in &self.users.0 {
                let on = records::get(view, Table::WHITE_LISTS, user, SWITCH)?.unwrap_or(false);
                users.push(json!({"userId": user.id(), "whiteSetting": u8::from(on).to_string()}));
            }
            Ok(users)
        });
        Ok(Fields::none().with("users", users.await?))
    }
}

/// The word for private conversations.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Person;

impl Parameter for Person {
    fn schema() -> Schema {
        Schema::Text(6)
    }

    fn find(params: &Params<'_>, _app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        match params.text(name)? {
            Some(text) if !text.eq_ignore_ascii_case("PERSON") => {
                Err(ApiError::parameter(name, "must be PERSON"))
            }
            text => Ok(text.map(|_| Self)),
        }
    }
}

call! {
    /// Mutes users in all private conversations, or ends this. They still receive messages, and the server
    /// API can send in their name.
    Mute("user/chat/fb/set") {
        /// The users.
        users: Users<1_000> = "userId",
        /// 1: muted. 0: not muted.
        muted: bool = "state",
        /// `PERSON`.
        _kind: Person = "type",
    }
    response: {}
}

impl Mute {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        // With 0 minutes, a mute has no end.
        let until = if self.muted { context.until(0) } else { None };
        context.mute_in_all(Kind::Private, self.users.0, until).await
    }
}

call! {
    /// Lists the users who are muted in private conversations, in the order of their ids.
    Muted("user/chat/fb/querylist") {
        /// `PERSON`.
        _kind: Person = "type",
        /// Users per page. Default: 100.
        size: Option<Number<1, 200>> = "num",
        /// How many users are skipped. Default: 0.
        offset: Option<Number<0, { u32::MAX as u64 }>> = "offset",
    }
    response: { "total": i64, "users": Vec<String> }
    example: r#"{"total":1,"users":["ann"]}"#
}

impl Muted {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let app = context.app.key.clone();
        let now = context.hub.now();
        let all = context.hub.read(move |view| read::muted_in_all(view, &app, Kind::Private, now)).await?;

        let offset = self.offset.map_or(0, |offset| offset.0);
        let size = self.size.map_or(100, |size| size.0);
        let users: Vec<&str> =
            all.iter().skip(offset as usize).take(size as usize).map(|(id, _)| &**id).collect();
        Ok(Fields::none().with("total", all.len()).with("users", users))
    }
}
