//! `entrust/group/*`: creating, changing and listing [hosted groups](super).

use super::{Clearable, Ids, Json, Paging, counted_page, fields, text};
use crate::{
    context::Context,
    groups::group_key,
    shapes::hosted::{CountedPage, HostedGroup, HostedGroupProfile, JoinedHostedGroup, ListedHostedGroup},
};
use hongyan_api_framework::{
    call::{Outcome, call, parameters},
    parameter::{Number, Text},
    reply::Fields,
};
use hongyan_core::{
    contacts::{
        groups::{self, Edit, Group, TextField},
        paging::{self, Wanted},
        vendor,
    },
    log::GroupKey,
    model::UserKey,
    read::View,
    replica::Refused,
};
use serde_json::{Value, json};

/// The name of a group. Its real limit is 64 characters. The rules of contacts check that, so that the error
/// has RongCloud's code.
type Name = Text<1_024>;

parameters! {
    /// The settings of a group.
    pub(crate) Settings {
        /// A JSON object with `introduction` (512 characters), `announcement` and `portraitUrl` (1,024 each).
        /// An empty value removes its key. It can also have the `name`.
        profile: Option<Json> = "groupProfile",
        /// A JSON object with keys from the app's setting `contacts.group_keys`, and values of up to 256
        /// characters.
        attributes: Option<Json> = "groupExtProfile",
        /// A JSON object. Each default is 0. `joinPerm`: 0 the owner approves, 1 open, 2 the owner or a
        /// manager approves, 3 closed. `removePerm`, `memInvitePerm` and `profilePerm`, for who removes,
        /// invites and edits: 0 the owner, 1 also managers, 2 all members. `invitePerm`: 1 if invited users
        /// have to consent. `memProfilePerm`, for who changes the nicknames of others: 0 the owner and
        /// managers, 1 the owner, 2 nobody.
        permissions: Option<Json> = "permissions",
    }
}

impl Settings {
    /// The change that these settings describe. `name` takes precedence over a name in the profile.
    fn edit(&self, name: Option<&Name>) -> Result<Edit, Refused> {
        let [profile, attributes, permissions] =
            [&self.profile, &self.attributes, &self.permissions].map(|json| text(json.as_ref()));
        let edit = vendor::group_edit(profile, attributes, permissions)?;
        Ok(Edit { name: name.map(|name| name.0.clone()).or(edit.name), ..edit })
    }
}

/// The fields that describe a group in several responses. `count` is the name of the field with the number of
/// members.
fn describe(
    view: View<'_>,
    group: &Group,
    count: &'static str,
) -> Result<Vec<(&'static str, Value)>, Refused> {
    let mut all = vec![
        ("groupId", group.key.key.id().into()),
        ("name", json!(group.name)),
        ("owner", group.owner.as_deref().unwrap_or_default().into()),
        ("createTime", group.created.time.millis().into()),
        (count, group.size(view)?.into()),
    ];
    all.extend(vendor::group_texts(group).map(|(name, text)| (name, text.into())));
    Ok(all)
}

call! {
    /// Creates a group with an owner. The other members join at once.
    Create("entrust/group/create") {
        /// An id that no group has.
        group: UserKey = "groupId",
        /// The name: at most 64 characters.
        name: Name = "name",
        /// The owner.
        owner: UserKey = "owner",
        /// The other members.
        users: Option<Ids<1_000>> = "userIds",
        /// The settings.
        settings: Settings,
    }
    response: {}
}

impl Create {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .change(self.group.clone(), move |plan| {
                let users = self.users.as_ref().map_or(&[][..], |users| &users.0);
                let edit = self.settings.edit(Some(&self.name))?;
                plan.create_group(&group_key(self.group.clone()), &self.owner, users, &edit).map(drop)
            })
            .await
    }
}

call! {
    /// Gives an owner to a group that was made with `group/create`. Its members and messages stay.
    Import("entrust/group/import") {
        /// The group.
        group: UserKey = "groupId",
        /// The name: at most 64 characters.
        name: Name = "name",
        /// The owner, who joins if he or she is not a member.
        owner: UserKey = "owner",
        /// The settings.
        settings: Settings,
    }
    response: {}
}

impl Import {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .change(self.group.clone(), move |plan| {
                plan.host_group(
                    &group_key(self.group.clone()),
                    &self.owner,
                    &self.settings.edit(Some(&self.name))?,
                )
            })
            .await
    }
}

call! {
    /// Changes a hosted group. Keys that are not given stay as they are.
    Update("entrust/group/profile/update") {
        /// The group.
        group: UserKey = "groupId",
        /// The new name: at most 64 characters.
        name: Option<Name> = "name",
        /// The settings.
        settings: Settings,
    }
    response: {}
}

impl Update {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .change(self.group.clone(), move |plan| {
                plan.edit_group(&group_key(self.group.clone()), &self.settings.edit(self.name.as_ref())?)
            })
            .await
    }
}

call! {
    /// Returns hosted groups. Other ids are left out. Times are milliseconds since 1970.
    Profiles("entrust/group/profile/query") {
        /// The groups.
        groups: Ids<100> = "groupIds",
    }
    response: { "profiles": Vec<HostedGroupProfile> }
    example:
        r#"{"profiles":[{"groupId":"club","groupName":"Book club","name":"Book club","owner":"ann","#
        r#""createTime":1769817600000,"memberCount":2,"groupProfile":"{}","groupExtProfile":"{}","#
        r#""permissions":"{\"joinPerm\":0}"}]}"#
}

impl Profiles {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .read_contacts(move |view, _| {
                let mut profiles: Vec<Value> = Vec::new();
                for id in self.groups.0 {
                    let Some(group) = Group::read(view, &group_key(id))? else { continue };
                    let all = describe(view, &group, "memberCount")?.into_iter();
                    profiles.push(all.chain([("groupName", json!(group.name))]).collect());
                }
                Ok(Fields::none().with("profiles", profiles))
            })
            .await
    }
}

call! {
    /// Adds members to a hosted group, without approval or consent.
    Join("entrust/group/join") {
        /// The group.
        group: UserKey = "groupId",
        /// The new members.
        users: Ids<100> = "userIds",
    }
    response: { ..HostedGroup, "memberCount": i64 }
    example:
        r#"{"groupId":"club","name":"Book club","owner":"ann","createTime":1769817600000,"memberCount":2,"#
        r#""groupProfile":"{}","groupExtProfile":"{}","permissions":"{\"joinPerm\":0}"}"#
}

impl Join {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let key = group_key(self.group.clone());
        context
            .change(self.group.clone(), move |plan| {
                plan.invite(&group_key(self.group.clone()), &self.users.0).map(drop)
            })
            .await?;
        context
            .read_contacts(move |view, _| {
                Ok(fields(describe(view, &Group::require(view, &key)?, "memberCount")?))
            })
            .await
    }
}

call! {
    /// Dismisses a hosted group. A new group with the same id has none of its members, settings and messages.
    Dismiss("entrust/group/dismiss") {
        /// The group.
        group: UserKey = "groupId",
    }
    response: {}
}

impl Dismiss {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .change(self.group.clone(), move |plan| plan.dismiss_group(&group_key(self.group.clone())))
            .await
    }
}

call! {
    /// Lists the hosted groups of the app by `time`, their creation. A page can be short although it has a
    /// `pageToken`.
    All("entrust/group/query") {
        /// The page.
        paging: Paging,
    }
    response: { "pageToken": String, "groups": Vec<ListedHostedGroup> }
    example:
        r#"{"pageToken":"","groups":[{"groupId":"club","name":"Book club","owner":"ann","creator":"ann","#
        r#""portraitUrl":"","groupProfile":"{}","time":1769817600000}]}"#
}

impl All {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let wanted = self.paging.of_groups()?;
        let app = context.app.key.clone();
        let page = context.read_contacts(move |view, _| Ok(groups::of_app(view, &app, &wanted)?)).await?;

        let describe = |group: &Group| {
            json!({
                "groupId": group.key.key.id(),
                "name": group.name,
                "owner": group.owner.as_deref().unwrap_or_default(),
                "creator": group.created.creator,
                "portraitUrl": group.text(TextField::Portrait).text,
                "groupProfile": vendor::group_texts(group)[0].1,
                "time": group.created.time.millis(),
            })
        };
        Ok(Fields::none()
            .with("pageToken", page.next.unwrap_or_default())
            .with("groups", page.rows.iter().map(describe).collect::<Vec<_>>()))
    }
}

call! {
    /// Lists the hosted groups of a user by `joinTime`. `count` is the number of members.
    OfUser("entrust/joined/group/query") {
        /// The user.
        user: UserKey = "userId",
        /// Only the groups in which the user has this role: 1 member, 2 manager, 3 owner. Default: 0, all.
        role: Option<Number<0, 3>> = "role",
        /// The page.
        paging: Paging,
    }
    response: { ..CountedPage, "groups": Vec<JoinedHostedGroup> }
    example:
        r#"{"totalCount":1,"pageToken":"","groups":[{"groupId":"club","name":"Book club","remarkName":"","#
        r#""owner":"ann","role":3,"count":2,"createTime":1769817600000,"joinTime":1769817600000,"#
        r#""groupProfile":"{}","groupExtProfile":"{}","permissions":"{\"joinPerm\":0}"}]}"#
}

impl OfUser {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let wanted = self.paging.of_groups()?;
        context.read_contacts(move |view, _| self.page(view, &wanted)).await
    }

    fn page(&self, view: View<'_>, wanted: &Wanted) -> Result<Fields, Refused> {
        let mut rows = Vec::new();
        for (key, joined) in groups::of_user(view, &self.user)? {
            if self.has_wanted_role(view, &key)? {
                rows.push((paging::by_time(joined, key.key.id()), (key, joined)));
            }
        }
        let total = rows.len();
        let page = wanted.of(rows);

        let mut list: Vec<Value> = Vec::new();
        for (key, joined) in page.rows {
            let Some(group) = Group::read(view, &key)? else { continue };
            let membership = [
                ("remarkName", json!(group.remark(view, &self.user)?)),
                ("role", (group.role_of_member(self.user.id()) as u8).into()),
                ("joinTime", joined.millis().into()),
            ];
            list.push(describe(view, &group, "count")?.into_iter().chain(membership).collect());
        }
        Ok(counted_page(total, page.next).with("groups", list))
    }

    fn has_wanted_role(&self, view: View<'_>, key: &GroupKey) -> Result<bool, Refused> {
        let role = match self.role {
            None | Some(Number(0)) => return Ok(true),
            Some(Number(role)) => role,
        };
        let group = Group::read(view, key)?;
        Ok(group.is_some_and(|group| group.role_of_member(self.user.id()) as u64 == role))
    }
}

call! {
    /// Sets a member's own name for a hosted group, like `group/remarks/set`.
    SetRemark("entrust/group/remarkname/set") {
        /// The member.
        user: UserKey = "userId",
        /// The group.
        group: UserKey = "groupId",
        /// The name. Without one, it is removed.
        remark: Clearable<64> = "remarkName",
    }
    response: {}
}

impl SetRemark {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .change(self.user.clone(), move |plan| {
                plan.set_group_remark(
                    &group_key(self.group.clone()),
                    &self.user,
                    self.remark.0.as_deref().unwrap_or_default(),
                )
            })
            .await
    }
}

call! {
    /// Removes a user's own name for a hosted group.
    RemoveRemark("entrust/group/remarkname/delete") {
        /// The user.
        user: UserKey = "userId",
        /// The group.
        group: UserKey = "groupId",
    }
    response: {}
}

impl RemoveRemark {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        SetRemark { user: self.user, group: self.group, remark: Clearable(None) }.run(context).await
    }
}

call! {
    /// Returns a user's own name for a hosted group. It is empty if there is none.
    Remark("entrust/group/remarkname/query") {
        /// The user.
        user: UserKey = "userId",
        /// The group.
        group: UserKey = "groupId",
    }
    response: { "remarkName": String }
    example: r#"{"remarkName":"Thursdays"}"#
}

impl Remark {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let read = context.read_contacts(move |view, _| {
            Ok(Group::require(view, &group_key(self.group))?.remark(view, &self.user)?)
        });
        Ok(Fields::none().with("remarkName", &*read.await?))
    }
}
