//! Answers the requests about hosted groups.
//!
//! [`Asker`] is the session that asks, `me` its user, and `target` the id of a group. The rules are in
//! [`hongyan_core::contacts::groups`]; this file converts the fields of requests and builds the responses.

use super::{Asker, Result, listing, listing_with_total, message_id};
use crate::{
    protocol::{
        contacts::GroupEdit,
        errors::{ClientError, Code},
    },
    requests::{strangers, users::profile},
    session::Session,
};
use hongyan_core::{
    contacts::{
        Why,
        groups::{self, Edit, Group, Joining, Keep, LinkAction, MemberDetails, Role, TextField},
        paging::{self, Page, Wanted},
        pins::Chat,
        requests::State,
    },
    log::GroupKey,
    model::{Conversation, MessageId, Timestamp, UserKey},
    read::{self, View},
    replica::Refused,
};
use hongyan_interfaces::files::FileId;
use serde_json::{Value, json};
use std::sync::Arc;

/// Length of the random code in a join link.
const LINK_SECRET_BYTES: usize = 16;

/// A group as `me` sees it. `link` is the code of a join link, with which a non-member can see the group.
fn describe(
    view: View<'_>,
    group: &Group,
    me: &UserKey,
    link: &str,
    now: Timestamp,
) -> Result<Value, Refused> {
    let role = group.role(view, me.id())?;
    if role.is_none() && !group.is_shown_to(view, me, link, now)? {
        return Err(Group::unknown());
    }

    let mut fields = json!({
        "target": group.key.key.id(),
        "name": group.name,
        "portrait": group.text(TextField::Portrait).text,
        "introduction": group.text(TextField::Introduction).text,
        "total": group.size(view)?,
        "member": role.is_some(),
        "join": group.permissions.join,
    });
    if let Some(role) = role {
        let for_members = fields_for_members(view, group, me, role, now)?;
        if let (Some(fields), Value::Object(more)) = (fields.as_object_mut(), for_members) {
            fields.extend(more);
        }
    }
    Ok(fields)
}

/// What only the members of a group see of it. `role` is that of `me`.
fn fields_for_members(
    view: View<'_>,
    group: &Group,
    me: &UserKey,
    role: Role,
    now: Timestamp,
) -> Result<Value, Refused> {
    let announcement = group.text(TextField::Announcement);
    let permissions = &group.permissions;
    let chat = Chat { kind: group.key.kind, user: me.clone(), target: group.key.key.clone() };
    let pins = chat.pinned_for_user(view, now)?.into_iter();
    let pins = pins
        .map(|(pin, _)| json!({ "id": pin.id.to_string(), "by": pin.made.by, "at": pin.made.at.millis() }));

    Ok(json!({
        "owner": group.owner,
        "managers": group.managers,
        "announcement": announcement.text,
        "announcement_by": announcement.by,
        "announcement_at": announcement.at.millis(),
        "attributes": group.attributes(),
        "created": group.created.time.millis(),
        "permissions": permissions,
        "role": role,
        "nickname": MemberDetails::read(view, &group.key, me)?.nickname,
        "remark": group.remark(view, me)?,
        "followed": groups::follows(view, &group.key, me)?.into_keys().collect::<Vec<_>>(),
        "pins": pins.collect::<Vec<_>>(),
        "can": {
            "invite": permissions.invite.admits(role),
            "remove": permissions.remove.admits(role),
            "edit": permissions.edit.admits(role),
            "approve": group.approvers().any(|id| **id == *me.id()),
        },
    }))
}

/// A row in the list of members.
fn member(view: View<'_>, group: &Group, user: &UserKey, joined: Timestamp) -> Result<Value, Refused> {
    let profile = read::profile(view, user)?;
    let details = MemberDetails::read(view, &group.key, user)?;
    Ok(json!({
        "id": user.id(),
        "name": profile.name,
        "portrait": profile.portrait,
        "nickname": details.nickname,
        "extra": details.extra,
        "role": group.role_of_member(user.id()),
        "joined": joined.millis(),
    }))
}

/// Sorts members by their role, with the owner first, and then by the time at which they joined.
fn member_sort_key(group: &Group, id: &str, joined: Timestamp) -> String {
    let rank = Role::Owner as u8 - group.role_of_member(id) as u8;
    format!("{rank}{}", paging::by_time(joined, id))
}

/// The state of each invitation, by user id.
fn states(states: Vec<(UserKey, State)>) -> Value {
    states.into_iter().map(|(user, state)| (user.id().to_owned(), json!(state))).collect()
}

impl Asker {
    /// Converts a client's edit of a group. If the edit sets a new picture, checks the file, exempts it from
    /// `files.retention`, and also returns its id. The caller has to pass that id to [`Self::release`]
    /// afterwards.
    async fn checked_edit(&self, key: &GroupKey, edit: GroupEdit) -> Result<(Edit, Option<FileId>)> {
        let GroupEdit { name, introduction, announcement, mut portrait, attributes, permissions } = edit;
        let mut picture = None;
        if let Some(link) = portrait.take_if(|link| !link.is_empty()) {
            let key = key.clone();
            let group = self.read(move |view, _, _| Ok(Group::read(view, &key)?)).await?;
            let current = group.and_then(|group| FileId::in_link(&group.text(TextField::Portrait).text));
            // A client can send back the picture that another member has set.
            let is_unchanged = current.is_some() && current == FileId::in_link(&link);
            if !is_unchanged {
                portrait = Some(profile::keep_picture(&self.session, &link).await?);
                picture = FileId::in_link(&link);
            }
        }

        let fields = [
            (TextField::Introduction, introduction),
            (TextField::Announcement, announcement),
            (TextField::Portrait, portrait),
        ];
        let texts = fields.into_iter().filter_map(|(field, text)| Some((field, text?))).collect();
        Ok((Edit { name: name.map(|name| name.trim().into()), texts, attributes, permissions }, picture))
    }

    /// Ends the exemption of a new picture, unless it is now in use. Callers run this whether their change
    /// has succeeded or not.
    async fn release(&self, picture: Option<FileId>) -> Result<()> {
        let Some(id) = picture else { return Ok(()) };
        profile::release_picture(&self.session.edge, &self.session.hub, id, self.me().clone()).await
    }

    /// Creates a group and invites `users`. With `id`, which the client has chosen, the request can be
    /// repeated.
    pub(super) async fn create(
        &self,
        id: Option<&str>,
        name: Arc<str>,
        users: &[Arc<str>],
        edit: GroupEdit,
    ) -> Result {
        let cid = id.map(|id| message_id("id", id)).transpose()?;
        let id = cid.map_or_else(|| self.session.hub.new_id(), |cid| MessageId::of(self.me(), cid));
        let target = format!("g{id}");
        let key = self.group(&target)?;
        let users = self.users(users)?;
        strangers::charge_new_chats(&self.session, &users).await?;
        let (edit, picture) = self.checked_edit(&key, GroupEdit { name: Some(name), ..edit }).await?;

        let created = self
            .change(vec![key.key.clone()], move |plan, me| match plan.create_group(&key, me, &users, &edit) {
                // The client repeats its request, because it has not received the answer.
                Err(Refused::Rule(Why::GroupExists, _)) => plan.invitation_states(&key, me, &users),
                states => states,
            })
            .await;
        self.release(picture).await?;
        Ok(json!({ "target": target, "states": states(created?) }))
    }

    /// A page of the user's hosted groups.
    pub(super) async fn groups(&self, wanted: Wanted) -> Result {
        self.read(move |view, me, _| {
            let all = groups::of_user(view, me)?.into_iter().map(|(key, _)| (key.key.id().to_owned(), key));
            let Page { rows: keys, next } = wanted.of(all.collect());

            let mut rows = Vec::new();
            for key in keys {
                let Some(group) = Group::read(view, &key)? else { continue };
                rows.push(json!({
                    "target": key.key.id(),
                    "name": group.name,
                    "portrait": group.text(TextField::Portrait).text,
                    "remark": group.remark(view, me)?,
                }));
            }
            Ok(listing("groups", Page { rows, next }))
        })
        .await
    }

    pub(super) async fn show(&self, target: &str, link: Arc<str>) -> Result {
        let key = self.group(target)?;
        let now = self.session.hub.now();
        let group =
            self.read(move |view, me, _| describe(view, &Group::require(view, &key)?, me, &link, now));
        Ok(json!({ "group": group.await? }))
    }

    pub(super) async fn edit(&self, target: &str, edit: GroupEdit) -> Result {
        let (edit, picture) = self.checked_edit(&self.group(target)?, edit).await?;
        let changed = self.change_group(target, move |plan, group, _| plan.edit_group(group, &edit)).await;
        self.release(picture).await?;
        changed?;
        self.show(target, Arc::default()).await
    }

    /// A page of the members. With `only`, it has just the members whose ids are in that list.
    pub(super) async fn members(&self, target: &str, only: Option<&[Arc<str>]>, wanted: Wanted) -> Result {
        let key = self.group(target)?;
        let only = only.map(|ids| self.users(ids)).transpose()?;
        self.read(move |view, me, _| {
            let group = Group::require(view, &key)?;
            group.require_member(view, me.id())?;

            let (mut members, _) = read::members(view, &key, "", usize::MAX)?;
            let total = members.len();
            if let Some(only) = &only {
                members.retain(|(id, _)| only.iter().any(|user| *user.id() == **id));
            }

            let keyed = members.into_iter().filter_map(|(id, joined)| {
                let user = me.sibling(&id).ok()?;
                Some((member_sort_key(&group, &id, joined), (user, joined)))
            });
            let page = wanted.of(keyed.collect());

            let mut rows = Vec::new();
            for (user, joined) in &page.rows {
                rows.push(member(view, &group, user, *joined)?);
            }
            Ok(listing_with_total("members", Page { rows, next: page.next }, total))
        })
        .await
    }

    pub(super) async fn join(&self, target: &str, link: Arc<str>, text: Arc<str>) -> Result {
        let state = self.change_in(target, move |plan, group, me| plan.join(group, me, &link, &text)).await?;
        Ok(json!({ "state": state }))
    }

    pub(super) async fn invite(&self, target: &str, users: &[Arc<str>]) -> Result {
        let users = self.users(users)?;
        strangers::charge_new_chats(&self.session, &users).await?;
        let invited = self.change_in(target, move |plan, group, _| plan.invite(group, &users)).await?;
        Ok(json!({ "states": states(invited) }))
    }

    /// Leaves a group. A mute of the user stays, so that leaving and joining again does not lift it.
    pub(super) async fn leave(&self, target: &str) -> Result {
        self.change_group(target, |plan, group, me| plan.leave(group, std::slice::from_ref(me), Keep::MUTE))
            .await
    }

    /// The conversation of a group that has to be hosted.
    pub(super) async fn hosted_conversation(&self, target: &str) -> Result<Conversation> {
        let key = self.group(target)?;
        self.read(move |view, _, _| Ok(Group::require(view, &key)?.key.named())).await
    }

    /// Applies `action` to the group's join link, and returns the link. Its code is empty if there is none.
    pub(super) async fn link(&self, target: &str, action: LinkAction) -> Result {
        let key = self.group(target)?;
        let mut secret = [0_u8; LINK_SECRET_BYTES];
        getrandom::fill(&mut secret).map_err(|error| ClientError::new(Code::Internal, error.to_string()))?;

        let link = self
            .change(vec![key.key.clone()], move |plan, _| plan.link(&key, action, &hex::encode(secret)))
            .await?;
        Ok(match link {
            Some(link) => json!({ "link": link.code, "expires": link.expires.millis() }),
            None => json!({ "link": "", "expires": 0 }),
        })
    }
}

/// The hosted group with this key. `None` if there is no group, or it is not hosted.
pub(in crate::requests) async fn read_group(session: &Session, key: &GroupKey) -> Result<Option<Group>> {
    let key = key.clone();
    Ok(session.hub.read(move |view| Group::read(view, &key)).await?)
}

/// Handles a `group_add` with which a user joins a hosted group. It works only if the group needs no
/// approval.
pub(in crate::requests) async fn join_open_group(
    session: &Arc<Session>,
    key: &GroupKey,
    group: &Group,
) -> Result<()> {
    let refused = || {
        ClientError::new(Code::NotAllowed, "this group has an owner, and users cannot join it in this way")
    };
    let asker = Asker::new(session).ok_or_else(refused)?;
    if group.permissions.join != Joining::Open {
        return Err(refused());
    }

    let response = asker.join(key.key.id(), Arc::default(), Arc::default()).await?;
    if response["state"] != "accepted" {
        return Err(refused());
    }
    Ok(())
}

/// Handles a `group_remove` with which a user leaves a hosted group.
pub(in crate::requests) async fn leave_group(session: &Arc<Session>, key: &GroupKey) -> Result<()> {
    // Members can leave even while the app has turned off contacts.
    let asker =
        Asker::new(session).unwrap_or_else(|| Asker { session: session.clone(), rules: Arc::default() });
    asker.leave(key.key.id()).await?;
    Ok(())
}
