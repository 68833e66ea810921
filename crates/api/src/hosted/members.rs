//! `entrust/group/*`: the members of [hosted groups](super).

use super::{Clearable, Ids, Paging, counted_page};
use crate::{
    context::Context,
    deletion::Deletion,
    groups::group_key,
    shapes::{
        groups::DeletedMessages,
        hosted::{CountedPage, FollowedMember, HostedGroupMember},
    },
};
use hongyan_api_framework::{
    call::{Outcome, call, parameters},
    parameter::Number,
    reply::Fields,
};
use hongyan_core::{
    contacts::{
        groups::{self, Group, Keep, MemberDetails},
        paging,
    },
    model::{Timestamp, UserKey},
    read::{self, View},
    replica::Refused,
};
use serde_json::{Value, json};

parameters! {
    /// What users lose when they leave.
    pub(crate) Leaving {
        /// Whether to unmute the user: 1 (default) or 0.
        ends_mute: Option<bool> = "isDelBan",
        /// Whether to remove the user from the list of those who may write in a muted group: 1 (default)
        /// or 0.
        ends_exemption: Option<bool> = "isDelWhite",
        /// Whether to clear the list of members whom the user follows: 1 (default) or 0.
        ends_follows: Option<bool> = "isDelFollowed",
    }
}

impl Leaving {
    pub(super) fn keep(&self) -> Keep {
        let is_kept = |ends: Option<bool>| ends == Some(false);
        Keep {
            mute: is_kept(self.ends_mute),
            exemption: is_kept(self.ends_exemption),
            follows: is_kept(self.ends_follows),
        }
    }
}

call! {
    /// Lets members leave a hosted group. The owner cannot leave.
    Quit("entrust/group/quit") {
        /// The group.
        group: UserKey = "groupId",
        /// The members. Other users are ignored.
        users: Ids<100> = "userIds",
        /// What they lose.
        leaving: Leaving,
    }
    response: {}
}

impl Quit {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .change(self.group.clone(), move |plan| {
                plan.leave(&group_key(self.group.clone()), &self.users.0, self.leaving.keep())
            })
            .await
    }
}

call! {
    /// Removes members from a hosted group. The owner cannot be removed.
    Remove("entrust/group/member/kick") {
        /// The group.
        group: UserKey = "groupId",
        /// The members. The invitations of other users are withdrawn.
        users: Ids<100> = "userIds",
        /// What they lose.
        leaving: Leaving,
        /// Whether their recent messages are deleted.
        deletion: Deletion,
    }
    response: { ..DeletedMessages }
    example: r#"{"deletedMessages":3,"hasMoreMessages":false}"#
}

impl Remove {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = group_key(self.group.clone());
        let users = self.users.0.clone();
        let removal = context.change(self.group.clone(), move |plan| {
            plan.remove_members(&group_key(self.group.clone()), &self.users.0, self.leaving.keep())
        });
        let response = removal.await?;
        self.deletion.run(&context, &group, &users, response).await
    }
}

call! {
    /// Removes a user from all hosted groups, except those that the user owns.
    RemoveEverywhere("entrust/group/member/kick/all") {
        /// The user.
        user: UserKey = "userId",
        /// What the user loses.
        leaving: Leaving,
    }
    response: {}
}

impl RemoveEverywhere {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.change(self.user.clone(), move |plan| plan.leave_all(&self.user, self.leaving.keep())).await
    }
}

fn describe(view: View<'_>, group: &Group, user: &UserKey, joined: Timestamp) -> Result<Value, Refused> {
    let details = MemberDetails::read(view, &group.key, user)?;
    Ok(json!({
        "userId": user.id(),
        "nickname": details.nickname,
        "role": group.role_of_member(user.id()) as u8,
        "time": joined.millis(),
        "extra": details.extra,
    }))
}

call! {
    /// Lists the members of a hosted group by `time`, when they joined. `role`: 1 member, 2 manager, 3 owner.
    List("entrust/group/member/query") {
        /// The group.
        group: UserKey = "groupId",
        /// Only the members with this role. Default: 0, all.
        role: Option<Number<0, 3>> = "type",
        /// The page.
        paging: Paging,
    }
    response: { ..CountedPage, "members": Vec<HostedGroupMember> }
    example:
        r#"{"totalCount":1,"pageToken":"","members":[{"userId":"ann","nickname":"","role":3,"#
        r#""time":1769817600000,"extra":""}]}"#
}

impl List {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let wanted = self.paging.of_groups()?;
        context
            .read_contacts(move |view, _| {
                let group = Group::require(view, &group_key(self.group.clone()))?;
                let (mut members, _) = read::members(view, &group.key, "", usize::MAX)?;
                members.retain(|(id, _)| {
                    self.role.is_none_or(|role| role.0 == 0 || role.0 == group.role_of_member(id) as u64)
                });

                let with_positions = members.iter().filter_map(|(id, joined)| {
                    Some((paging::by_time(*joined, id), (self.group.sibling(id).ok()?, *joined)))
                });
                let total = members.len();
                let page = wanted.of(with_positions.collect());

                let rows = page.rows.iter().map(|(user, joined)| describe(view, &group, user, *joined));
                let rows = rows.collect::<Result<Vec<_>, _>>()?;
                Ok(counted_page(total, page.next).with("members", rows))
            })
            .await
    }
}

call! {
    /// Returns some members of a hosted group. Other users are left out.
    Selected("entrust/group/member/specific/query") {
        /// The group.
        group: UserKey = "groupId",
        /// The users.
        users: Ids<100> = "userIds",
    }
    response: { "members": Vec<HostedGroupMember> }
    example: r#"{"members":[{"userId":"ann","nickname":"","role":3,"time":1769817600000,"extra":""}]}"#
}

impl Selected {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .read_contacts(move |view, _| {
                let group = Group::require(view, &group_key(self.group))?;
                let mut members = Vec::new();
                for user in &self.users.0 {
                    if let Some(joined) = view.store.member(group.key.conversation(), user.id())?.joined() {
                        members.push(describe(view, &group, user, joined)?);
                    }
                }
                Ok(Fields::none().with("members", members))
            })
            .await
    }
}

call! {
    /// Changes a member of a hosted group. A missing parameter leaves its field unchanged, and an empty one
    /// clears it.
    Edit("entrust/group/member/set") {
        /// The group.
        group: UserKey = "groupId",
        /// The member.
        user: UserKey = "userId",
        /// The name that the other members see.
        nickname: Clearable<64> = "nickname",
        /// A text for your application. All members can read it.
        extra: Clearable<128> = "extra",
    }
    response: {}
}

impl Edit {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .change(self.group.clone(), move |plan| {
                plan.edit_member(
                    &group_key(self.group.clone()),
                    &self.user,
                    self.nickname.0.as_deref(),
                    self.extra.0.as_deref(),
                )
            })
            .await
    }
}

parameters! {
    /// A member, and other members.
    pub(crate) Following {
        /// The member who follows.
        user: UserKey = "userId",
        /// The group.
        group: UserKey = "groupId",
        /// The other members.
        others: Ids<100> = "followUserIds",
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Step {
    Follow,
    Unfollow,
}

impl Following {
    async fn set(self, context: Context, step: Step) -> Outcome {
        context
            .change(self.user.clone(), move |plan| {
                plan.follow(&group_key(self.group.clone()), &self.user, &self.others.0, step == Step::Follow)
            })
            .await
    }
}

call! {
    /// Lets a member follow up to 200 others. Their messages cause push notifications in spite of
    /// do-not-disturb for the group.
    Follow("entrust/group/member/follow") {
        /// Who follows whom.
        following: Following,
    }
    response: {}
}

impl Follow {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        self.following.set(context, Step::Follow).await
    }
}

call! {
    /// Lets a member stop following others.
    Unfollow("entrust/group/member/unfollow") {
        /// Who stops following whom.
        following: Following,
    }
    response: {}
}

impl Unfollow {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        self.following.set(context, Step::Unfollow).await
    }
}

call! {
    /// Lists the members whom a user follows in a hosted group.
    Followed("entrust/group/member/followed/get") {
        /// The user.
        user: UserKey = "userId",
        /// The group.
        group: UserKey = "groupId",
    }
    response: { "userId": String, "groupId": String, "members": Vec<FollowedMember> }
    example: r#"{"userId":"ann","groupId":"club","members":[{"userId":"bo","timestamp":1769817600000}]}"#
}

impl Followed {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .read_contacts(move |view, _| {
                let group = Group::require(view, &group_key(self.group.clone()))?;
                let followed = groups::follows(view, &group.key, &self.user)?.into_iter();
                let members: Vec<Value> = followed
                    .map(|(id, since)| json!({ "userId": id, "timestamp": since.millis() }))
                    .collect();
                Ok(Fields::none()
                    .with("userId", self.user.id())
                    .with("groupId", self.group.id())
                    .with("members", members))
            })
            .await
    }
}
