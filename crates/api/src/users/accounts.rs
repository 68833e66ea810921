//! Lists, deactivates and deletes users.

use crate::{context::Context, settings::PageNumber, shapes::users::RegisteredUser};
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    parameter::{Number, Parameter, Schema},
    params::Params,
    reply::Fields,
    time::datetime,
};
use hongyan_core::{
    account::Account,
    log::Table,
    model::UserKey,
    read::{self, View},
    store::StoreError,
};
use serde_json::{Value, json};
use std::{collections::BTreeSet, sync::Arc};

/// Users per call.
const MAX_USERS: usize = 100;

/// Ids of users. RongCloud documents them as one text with commas for these calls.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Ids(Vec<String>);

impl Parameter for Ids {
    fn schema() -> Schema {
        Schema::Texts(MAX_USERS)
    }

    fn find(params: &Params<'_>, _app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        let texts: Vec<_> = params.list(name, MAX_USERS)?.into_iter().map(String::from).collect();
        Ok((!texts.is_empty()).then_some(Self(texts)))
    }
}

impl Ids {
    /// The users that the texts name. A text is split at its commas, unless a user with exactly that id is
    /// registered or deactivated.
    async fn users(self, context: &Context) -> Result<BTreeSet<UserKey>, ApiError> {
        let app = context.app.key.clone();
        let users = context.hub.read(move |view| {
            let mut users = Vec::new();
            for text in &self.0 {
                match UserKey::new(&app, text) {
                    Ok(user) if is_known(view, &user)? => users.push(Ok(user)),
                    _ => users.extend(text.split(',').map(|id| UserKey::new(&app, id))),
                }
            }
            Ok(users)
        });
        let users = users.await?;

        if users.len() > MAX_USERS {
            return Err(ApiError::parameter(
                "userId",
                format!("has {} ids, the limit is {MAX_USERS}", users.len()),
            ));
        }
        users.into_iter().collect::<Result<_, _>>().map_err(|why| ApiError::bad_id("userId", why))
    }
}

fn is_known(view: View<'_>, user: &UserKey) -> Result<bool, StoreError> {
    Ok(read::profile(view, user)?.registered.is_some() || Account::read(view, user)?.is_deactivated)
}

#[derive(Clone, Copy, PartialEq)]
enum State {
    Active,
    Deactivated,
}

impl Context {
    /// Fails if a user is deactivated or removed.
    pub(crate) async fn check_active(&self, parameter: &str, user: &UserKey) -> Result<(), ApiError> {
        let user = user.clone();
        let account = self.hub.read(move |view| Account::read(view, &user)).await?;
        let what = if account.is_deactivated {
            "is deactivated. Call user/reactivate first"
        } else if account.is_removed {
            "was removed by an operator. See: hongyan user restore"
        } else {
            return Ok(());
        };
        Err(ApiError::conflict(format!("{parameter} {what}.")))
    }

    async fn set_state(&self, users: &BTreeSet<UserKey>, state: State) -> Outcome {
        // Only deactivated users have a record.
        let value = (state == State::Deactivated).then_some(true);
        let owner = UserKey::of_app(&self.app.key);
        let record = |user: &UserKey| (owner.clone(), Arc::from(user.id()), value);
        self.hub.set_records(Table::DEACTIVATED, users.iter().map(record).collect()).await?;
        Ok(Fields::none().with("operateId", self.hub.new_id().to_string()))
    }

    /// Erases users, and revokes their tokens.
    async fn delete_users(&self, users: &BTreeSet<UserKey>) -> Outcome {
        let users: Vec<_> = users.iter().cloned().collect();
        self.retry(|| self.services.erasure.erase(&users)).await?;
        Ok(Fields::none())
    }
}

call! {
    /// Deactivates users, and erases their data. This cannot be undone.
    ///
    /// Their sessions end at once, and they get no tokens. Private messages of clients to them are refused.
    Deactivate("user/deactivate") {
        /// The users. Commas can separate the ids.
        ids: Ids = "userId",
    }
    response: { "operateId": String }
    example: r#"{"operateId":"01KBK3YZP8W2Q5T7M9RXA4C6EH"}"#
}

impl Deactivate {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let users = self.ids.users(&context).await?;
        let response = context.set_state(&users, State::Deactivated).await?;
        context.delete_users(&users).await?;
        Ok(response)
    }
}

call! {
    /// Allows the ids of deactivated users to be registered again. Their data and their tokens do not return.
    Reactivate("user/reactivate", "user/activate") {
        /// The users. Commas can separate the ids.
        ids: Ids = "userId",
    }
    response: { "operateId": String }
    example: r#"{"operateId":"01KBK3YZP8W2Q5T7M9RXA4C6EH"}"#
}

impl Reactivate {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let users = self.ids.users(&context).await?;
        context.set_state(&users, State::Active).await
    }
}

call! {
    /// Lists the deactivated users, in the order of their ids.
    Deactivated("user/deactivate/query") {
        /// The page, from 1. Default: 1.
        page: Option<PageNumber> = "pageNo",
        /// Users per page. Default: 50.
        size: Option<Number<1, 1_000>> = "pageSize",
    }
    response: { "total": i64, "users": Vec<String> }
    example: r#"{"total":1,"users":["ann"]}"#
}

impl Deactivated {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let all = context.hub.records::<bool>(Table::DEACTIVATED, &UserKey::of_app(&context.app.key)).await?;
        let page = crate::settings::page(&all, self.page.or(Some(Number(1))), self.size);
        let users: Vec<&str> = page.iter().map(|record| &*record.name).collect();
        Ok(Fields::none().with("total", all.len()).with("users", users))
    }
}

call! {
    /// Erases users and their data, and revokes their tokens. This cannot be undone. `user/getToken` can
    /// register the ids again.
    Delete("user/delusers") {
        /// The users. Commas can separate the ids.
        ids: Ids = "userId",
    }
    response: {}
}

impl Delete {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let users = self.ids.users(&context).await?;
        context.delete_users(&users).await
    }
}

call! {
    /// Lists the registered users by the time of their registration. `regTime` is in the time zone of
    /// `api.timezone` (default: UTC+8).
    Registered("user/query") {
        /// The page, from 1. Default: 1.
        page: Option<PageNumber> = "page",
        /// Users per page. Default: 20.
        size: Option<Number<1, 1_000>> = "pageSize",
        /// 0: oldest first. 1: newest first. Default: 0.
        newest_first: Option<bool> = "order",
    }
    response: { "total": i64, "users": Vec<RegisteredUser> }
    example:
        r#"{"total":1,"users":[{"userId":"ann","userName":"Ann","userPortrait":"","#
        r#""regTime":"2026-01-31 08:00:00"}]}"#
}

impl Registered {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let size = self.size.map_or(20, |size| size.0 as usize);
        let skip = self.page.map_or(0, |page| page.0 as usize - 1).saturating_mul(size);
        let newest_first = self.newest_first == Some(true);
        let registrations = &context.services.registrations;
        let (total, page) =
            registrations.page(&context.hub, &context.app.key, newest_first, skip, size).await?;

        let offset = context.options.utc_offset;
        let users = context.hub.read(move |view| {
            let mut users: Vec<Value> = Vec::new();
            for (at, user) in &page {
                let profile = read::profile(view, user)?;
                users.push(json!({
                    "userId": user.id(),
                    "userName": profile.name,
                    "userPortrait": profile.portrait,
                    "regTime": datetime(*at, offset),
                }));
            }
            Ok(users)
        });
        Ok(Fields::none().with("total", total).with("users", users.await?))
    }
}
