//! Conversations: groups with a subject, whose members have roles.

use super::lookup;
use crate::{
    context::Context,
    groups::subjects::{Address, prepare},
};
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    parameter::{Number, Text, Users},
    plain::{ById, Change},
    reply::Fields,
    shape::{Map, Nullable, shapes},
};
use hongyan_core::{
    contacts::groups::was_hosted,
    log::{GroupKey, GroupSetting},
    model::{Conversation, Kind, Timestamp, UserKey},
    read::{
        self, Subject, View,
        roles::{self, Role},
    },
    store::StoreError,
};
use hongyan_hub::{Initiator, Intent, Preparation, SubjectChange};
use serde_json::Value;
use std::sync::Arc;

/// Members in one request, and in one answer.
const MEMBERS: usize = 1_000;
/// Conversations in a page of the list, unless the call has a limit.
const DEFAULT_LIMIT: usize = 100;

shapes! {
    /// What a conversation is about.
    PlainConversationDetails {
        "id": String,
        "title": Nullable<String>,
        "text": Nullable<String>,
        "picture": Nullable<String>,
        "link": Nullable<String>,
        /// Whether no member can write.
        "readOnly": bool,
    }

    /// A conversation.
    PlainConversation {
        ..PlainConversationDetails,
        /// The role of each member: `read`, `write` or `moderate`.
        "members": Map<Role>,
        /// Those of `members` who are muted in this conversation, for example by a moderator.
        "muted": Vec<String>,
        /// If there are further members, the value for `after` in `conversations/get`.
        "next": Nullable<String>,
    }

    /// A conversation in a list.
    PlainListedConversation {
        ..PlainConversationDetails,
        /// The role of `user`, if the call names one.
        "role": Option<Role>,
    }
}

call! {
    /// Creates a conversation, or sets what the call names. A member who is not named stays. A user who has
    /// left or was removed is not added again, and is listed in `left`. A repetition writes nothing.
    Put("api/conversations/put") {
        /// The conversation.
        id: UserKey = "id",
        /// The role of each user: `read`, `write` or `moderate`.
        members: ById<Role, MEMBERS> = "members",
        /// What it is about, in one line. Without a title, a conversation of two looks like a private chat.
        title: Change<Text<128>> = "title",
        /// A description, such as a price. It needs a title.
        text: Change<Text<1_000>> = "text",
        /// The HTTP or HTTPS address of a picture. It needs a title.
        picture: Change<Address> = "picture",
        /// The HTTP or HTTPS address of a page. It needs a title.
        link: Change<Address> = "link",
        /// Whether no member can write. Your back end can still send messages.
        read_only: Change<bool> = "readOnly",
    }
    response: { ..PlainConversation, "left": Vec<String> }
    example:
        r#"{"id":"lesson-7","title":"Fractions","text":null,"picture":null,"link":null,"readOnly":false,"#
        r#""members":{"ann":"write","mum":"read","tom":"moderate"},"muted":[],"next":null,"left":[]}"#
}

impl Put {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = context.hub.read(move |view| read::group_or_discussion(view, self.id)).await?;
        if group.kind != Kind::Group {
            return Err(ApiError::conflict("id names a discussion that users have created. Use another id"));
        }

        let wanted = Preparation {
            group: group.clone(),
            intent: Intent::Ensure,
            members: self.members.0.into_iter().map(|(user, role)| (user, Some(role))).collect(),
            removed: Vec::new(),
            unmuted: Vec::new(),
            subject: subject_change(self.title, self.text, self.picture, self.link),
            name: None,
            is_read_only: self.read_only.given().map(Option::unwrap_or_default),
        };
        let prepared = prepare(&context, &wanted).await?;

        let left: Vec<_> = prepared.left.iter().map(UserKey::id).collect();
        Ok(conversation(&context, group, Arc::default()).await?.with("left", left))
    }
}

call! {
    /// Changes a conversation that exists. Unlike `conversations/put`, it also removes members, adds former
    /// ones again, and ends mutes.
    Update("api/conversations/update") {
        /// The conversation.
        id: UserKey = "id",
        /// The role of each user: `read`, `write` or `moderate`. `null` removes the user. Other members stay.
        members: Option<ById<Change<Role>, MEMBERS>> = "members",
        /// The users whose mutes in this conversation end. They need not be members. A mute in all groups, by
        /// `group/user/gag/add` without `groupId`, stays, and `muted` does not list it.
        unmute: Option<Users<MEMBERS>> = "unmute",
        /// What it is about, in one line.
        title: Change<Text<128>> = "title",
        /// A description, such as a price. It needs a title.
        text: Change<Text<1_000>> = "text",
        /// The HTTP or HTTPS address of a picture. It needs a title.
        picture: Change<Address> = "picture",
        /// The HTTP or HTTPS address of a page. It needs a title.
        link: Change<Address> = "link",
        /// Whether no member can write. Your back end can still send messages.
        read_only: Change<bool> = "readOnly",
    }
    response: { ..PlainConversation }
    example:
        r#"{"id":"lesson-7","title":"Fractions","text":null,"picture":null,"link":null,"readOnly":true,"#
        r#""members":{"ann":"write","tom":"moderate"},"muted":[],"next":null}"#
}

impl Update {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = find(&context, &self.id).await?.ok_or_else(|| unknown(&self.id))?;

        let mut members = Vec::new();
        let mut removed = Vec::new();
        for (user, change) in self.members.map_or_default(|members| members.0) {
            match change {
                Change::Set(role) => members.push((user, Some(role))),
                Change::Remove => removed.push(user),
                Change::Keep => {}
            }
        }

        let wanted = Preparation {
            group: group.clone(),
            intent: Intent::Update,
            members,
            removed,
            unmuted: self.unmute.map_or_default(|users| users.0),
            subject: subject_change(self.title, self.text, self.picture, self.link),
            name: None,
            is_read_only: self.read_only.given().map(Option::unwrap_or_default),
        };
        prepare(&context, &wanted).await?;
        conversation(&context, group, Arc::default()).await
    }
}

call! {
    /// Returns a conversation with up to 1,000 of its members, in the order of their ids.
    Get("api/conversations/get") {
        /// The conversation.
        id: UserKey = "id",
        /// The `next` of the previous answer.
        after: Option<UserKey> = "after",
    }
    response: { ..PlainConversation }
    example:
        r#"{"id":"lesson-7","title":"Fractions","text":null,"picture":null,"link":null,"readOnly":false,"#
        r#""members":{"ann":"write","mum":"read","tom":"moderate"},"muted":["ann"],"next":null}"#
}

impl Get {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let after = self.after.map_or_default(|user| user.id().into());
        let group = find(&context, &self.id).await?.ok_or_else(|| unknown(&self.id))?;
        conversation(&context, group, after).await
    }
}

call! {
    /// Lists the conversations of the app or of one user, in the order of their ids. A page can be shorter than
    /// `limit`, so continue until `next` is `null`.
    List("api/conversations/list") {
        /// Only those of which this user is a member.
        user: Option<UserKey> = "user",
        /// The `next` of the previous answer.
        after: Option<UserKey> = "after",
        /// The largest number of conversations in the answer. Default: 100.
        limit: Option<Number<1, 1_000>> = "limit",
    }
    response: { "conversations": Vec<PlainListedConversation>, "next": Nullable<String> }
    example:
        r#"{"conversations":[{"id":"lesson-7","title":"Fractions","text":null,"picture":null,"link":null,"#
        r#""readOnly":false,"role":"read"}],"next":null}"#
}

impl List {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let app = context.app.key.clone();
        let limit = self.limit.and_then(|limit| usize::try_from(limit.0).ok()).unwrap_or(DEFAULT_LIMIT);
        let page = context.hub.read(move |view| {
            let after = self.after.as_ref().map_or("", UserKey::id);
            let (groups, has_more) = match &self.user {
                Some(user) => groups_of_user(view, user, after, limit)?,
                None => groups_of_app(view, &app, after, limit)?,
            };

            let mut listed = Vec::new();
            for group in &groups {
                let Some(mut fields) = details(view, group)? else { continue };
                if let Some(user) = &self.user {
                    fields = fields.with("role", roles::of(view, group, user.id())?.word());
                }
                listed.push(Value::from(fields));
            }

            let next = groups.last().filter(|_| has_more).map(|group| group.key.id());
            Ok(Fields::none().with("conversations", listed).with("next", next))
        });
        Ok(page.await?)
    }
}

/// A page of a user's groups, and whether there are more. Not all of them have a subject.
fn groups_of_user(
    view: View<'_>,
    user: &UserKey,
    after: &str,
    limit: usize,
) -> Result<(Vec<GroupKey>, bool), StoreError> {
    let after = Conversation { kind: Kind::Group, target: after.into() };
    let (groups, has_more) = read::groups_after(view, user, Some(&after), limit)?;
    Ok((groups.iter().filter_map(|(group, _)| GroupKey::named_by(user, group)).collect(), has_more))
}

/// A page of an app's groups with a subject, and whether there are more.
fn groups_of_app(
    view: View<'_>,
    app: &str,
    after: &str,
    limit: usize,
) -> Result<(Vec<GroupKey>, bool), StoreError> {
    let groups = read::groups_with(view, app, Kind::Group, GroupSetting::Subject, after, limit + 1)?;
    let has_more = groups.len() > limit;
    Ok((groups.into_iter().take(limit).map(|(group, _)| group).collect(), has_more))
}

call! {
    /// Removes a conversation, if it exists. Its members lose it, with its history, and its files end unless
    /// another message of their senders has them. A new one with the same id has none of its members, roles
    /// and messages.
    Remove("api/conversations/remove") {
        /// The conversation.
        id: UserKey = "id",
    }
    response: {}
}

impl Remove {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let exists = find(&context, &self.id).await?.is_some();
        let group = GroupKey::new(Kind::Group, self.id);
        if exists {
            let initiator = Initiator::silent(&context.app.key);
            context.retry(|| context.hub.dismiss(&initiator, &group)).await?;
        }

        // An earlier call may have failed between the two steps.
        let key = group.clone();
        if exists || context.hub.read(move |view| is_dismissed(view, &key)).await? {
            context.retry(|| context.hub.end_files_of(&group)).await?;
            context.retry(|| context.hub.remove_conversation(&group)).await?;
        }
        Ok(Fields::none())
    }
}

/// Whether a group that was not hosted has been dismissed, and not created again.
fn is_dismissed(view: View<'_>, group: &GroupKey) -> Result<bool, StoreError> {
    Ok(read::dismissed(view, group)? > Timestamp::ZERO
        && !read::group_exists(view, group)?
        && !was_hosted(view, group)?)
}

fn subject_change(
    title: Change<Text<128>>,
    text: Change<Text<1_000>>,
    picture: Change<Address>,
    link: Change<Address>,
) -> SubjectChange {
    let field = |change: Change<Arc<str>>| change.given().map(Option::unwrap_or_default);
    SubjectChange {
        title: field(title.map(|title| title.0)),
        text: field(text.map(|text| text.0)),
        picture: field(picture.map(|address| address.0)),
        link: field(link.map(|address| address.0)),
    }
}

/// The conversation with this id. Fails for one that these calls cannot manage.
async fn find(context: &Context, id: &UserKey) -> Result<Option<GroupKey>, ApiError> {
    match lookup::find(context, Kind::Group, id).await? {
        Some(found) if !found.has_subject => Err(ApiError::conflict(
            "id names a group that conversations/put has not created. Manage it with RongCloud's calls or in \
             the console",
        )),
        found => Ok(found.map(|found| found.group)),
    }
}

/// A conversation with the page of its members after the id `after`.
async fn conversation(context: &Context, group: GroupKey, after: Arc<str>) -> Outcome {
    let key = group.clone();
    let now = context.hub.now();
    let read = context.hub.read(move |view| {
        let Some(fields) = details(view, &key)? else { return Ok(None) };
        let (members, has_more) = read::members(view, &key, &after, MEMBERS)?;
        let ids: Vec<_> = members.into_iter().map(|(id, _)| id).collect();

        let words = roles::of_each(view, &key, &ids)?.into_iter().map(Role::word);
        let members: Value = ids.iter().map(|id| &**id).zip(words).collect();
        let next = ids.last().filter(|_| has_more).map(|id| &**id);
        let muted = read::muted_among(view, &key, &ids, now)?;
        let muted: Vec<_> = muted.iter().map(|id| &**id).collect();
        Ok(Some(fields.with("members", members).with("muted", muted).with("next", next)))
    });
    read.await?.ok_or_else(|| unknown(&group.key))
}

/// The fields of a conversation without its members. `None` if the group has no subject.
fn details(view: View<'_>, group: &GroupKey) -> Result<Option<Fields>, StoreError> {
    let Some(Subject { title, text, picture, link }) = read::subject(view, group)? else { return Ok(None) };
    let fields = Fields::none()
        .with("id", group.key.id())
        .with("title", (!title.is_empty()).then_some(&*title))
        .with("text", text.as_deref())
        .with("picture", picture.as_deref())
        .with("link", link.as_deref())
        .with("readOnly", read::group_setting(view, group, GroupSetting::Muted)?.is_some());
    Ok(Some(fields))
}

fn unknown(id: &UserKey) -> ApiError {
    ApiError::not_found(format!("there is no conversation with the id {}", id.id()))
}
