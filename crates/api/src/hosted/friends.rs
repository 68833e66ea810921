//! `friend/*`: the friends of users, and who can add them.

use super::{Ids, Json, Paging, counted_page, text};
use crate::{
    context::Context,
    shapes::hosted::{CountedPage, Friend, FriendCheck, FriendPermission},
};
use hongyan_api_framework::{
    call::{Outcome, call},
    parameter::{Number, Text},
    reply::Fields,
};
use hongyan_core::{
    contacts::{Adding, paging, profiles::Choices, requests::State, vendor},
    model::UserKey,
    read::{self, friends},
};
use serde_json::{Value, json};

/// RongCloud's code for a request that waits for consent.
const WAITS_FOR_CONSENT: u16 = 25_461;
/// The `optType` that makes friends without a request.
const AT_ONCE: u64 = 2;

call! {
    /// Makes two users friends, or sends a friend request. `processCode` is 0 if they are friends now, and
    /// 25461 if the request waits for consent.
    Add("friend/add") {
        /// The user who asks.
        user: UserKey = "userId",
        /// The other user.
        other: UserKey = "targetId",
        /// 1: obeys blocks and the other user's choice of who can add them. 2: makes them friends at once.
        /// Default: 1.
        mode: Option<Number<1, 2>> = "optType",
        /// The text of the request.
        text: Option<Text<128>> = "extra",
    }
    response: { "processCode": i64 }
    example: r#"{"processCode":0}"#
}

impl Add {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let state = context
            .change_with(vec![self.user.clone(), self.other.clone()], move |plan| match self.mode {
                Some(Number(AT_ONCE)) => plan.add_friend(&self.user, &self.other).map(|()| State::Accepted),
                _ => plan.ask_friend(&self.user, &self.other, text(self.text.as_ref())),
            })
            .await?;
        Ok(Fields::none().with("processCode", if state == State::Accepted { 0 } else { WAITS_FOR_CONSENT }))
    }
}

call! {
    /// Ends friendships of a user, for both sides.
    Remove("friend/delete") {
        /// The user.
        user: UserKey = "userId",
        /// The friends. Other users are ignored.
        others: Ids<100> = "targetIds",
    }
    response: {}
}

impl Remove {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.change(self.user.clone(), move |plan| plan.remove_friends(&self.user, &self.others.0)).await
    }
}

call! {
    /// Ends all friendships of a user.
    Clear("friend/clean") {
        /// The user.
        user: UserKey = "userId",
    }
    response: {}
}

impl Clear {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.change(self.user.clone(), move |plan| plan.clear_friends(&self.user)).await
    }
}

call! {
    /// Changes what a user has attached to a friend. The friend does not see it.
    Edit("friend/profile/set") {
        /// The user.
        user: UserKey = "userId",
        /// The friend.
        other: UserKey = "targetId",
        /// The user's own name for the friend, as in `user/remarks/set`. An empty or missing one removes
        /// it.
        remark: super::Clearable<64, false> = "remarkName",
        /// A JSON object with keys from the app's setting `contacts.friend_keys`. An empty value removes its
        /// key.
        attributes: Option<Json> = "friendExtProfile",
    }
    response: {}
}

impl Edit {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .change(self.user.clone(), move |plan| {
                let attributes = vendor::members("friendExtProfile", text(self.attributes.as_ref()))?;
                plan.edit_friend(
                    &self.user,
                    &self.other,
                    Some(self.remark.0.as_deref().unwrap_or_default()),
                    &attributes,
                )
            })
            .await
    }
}

call! {
    /// Lists the friends of a user by `time`, the beginning of the friendship in milliseconds since 1970.
    List("friend/get") {
        /// The user.
        user: UserKey = "userId",
        /// The page.
        paging: Paging,
    }
    response: { ..CountedPage, "friendList": Vec<Friend> }
    example:
        r#"{"totalCount":1,"pageToken":"","friendList":[{"userId":"bo","name":"Bo","remarkName":"","#
        r#""friendExtProfile":"{}","time":1769817600000}]}"#
}

impl List {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .read_contacts(move |view, _| {
                let friends: Vec<_> = friends::all(view, &self.user)?
                    .into_iter()
                    .map(|(user, friend)| (paging::by_time(friend.since, user.id()), (user, friend)))
                    .collect();
                let total = friends.len();
                let page = self.paging.wanted()?.of(friends);

                let mut list: Vec<Value> = Vec::new();
                for (user, friend) in page.rows {
                    list.push(json!({
                        "userId": user.id(),
                        "name": read::profile(view, &user)?.name,
                        "remarkName": friends::remark(view, &self.user, &user)?,
                        "friendExtProfile": vendor::attributes_text(&friend.attributes),
                        "time": friend.since.millis(),
                    }));
                }
                Ok(counted_page(total, page.next).with("friendList", list))
            })
            .await
    }
}

call! {
    /// Tells whether users are friends of a user. `result` is 4 for a friend and 1 for a stranger.
    Check("friend/check") {
        /// The user.
        user: UserKey = "userId",
        /// The other users.
        others: Ids<100> = "targetIds",
    }
    response: { "results": Vec<FriendCheck> }
    example: r#"{"results":[{"userId":"bo","result":1}]}"#
}

impl Check {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        const FRIEND: u8 = 4;
        const STRANGER: u8 = 1;

        context
            .read_contacts(move |view, _| {
                let mut results: Vec<Value> = Vec::new();
                for other in &self.others.0 {
                    let result =
                        if friends::are_friends(view, &self.user, other)? { FRIEND } else { STRANGER };
                    results.push(json!({ "userId": other.id(), "result": result }));
                }
                Ok(Fields::none().with("results", results))
            })
            .await
    }
}

call! {
    /// Sets who can add users as friends.
    SetAdding("friend/permission/set") {
        /// The users.
        users: Ids<100> = "userIds",
        /// 1: anybody, at once. 2: those whose request they accept. 3: nobody. 0: as the app's setting
        /// `contacts.adding` says.
        choice: Number<0, 3> = "permissionType",
    }
    response: {}
}

impl SetAdding {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let choice = [Adding::Anybody, Adding::Consent, Adding::Nobody]
            .into_iter()
            .find(|adding| *adding as u64 == self.choice.0);
        context
            .change_with(vec![], move |plan| {
                self.users.0.iter().try_for_each(|user| plan.set_adding(user, choice))
            })
            .await?;
        Ok(Fields::none())
    }
}

call! {
    /// Returns who can add users as friends: their own choice, or else the app's setting. `type` is as in
    /// `friend/permission/set`.
    GetAdding("friend/permission/get") {
        /// The users.
        users: Ids<100> = "userIds",
    }
    response: { "permissionSettings": Vec<FriendPermission> }
    example: r#"{"permissionSettings":[{"userId":"ann","type":2}]}"#
}

impl GetAdding {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .read_contacts(move |view, rules| {
                let mut all: Vec<Value> = Vec::new();
                for user in &self.users.0 {
                    let adding = Choices::read(view, user)?.adding.unwrap_or(rules.adding);
                    all.push(json!({ "userId": user.id(), "type": adding as u8 }));
                }
                Ok(Fields::none().with("permissionSettings", all))
            })
            .await
    }
}
