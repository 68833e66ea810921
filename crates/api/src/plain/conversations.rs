//! Conversations: groups with a subject, whose members have roles.

use crate::{
    context::Context,
    groups::subjects::{Address, prepare},
};
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    parameter::{Number, Text},
    plain::{ById, Change, words},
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
    replica::Refused,
    store::StoreError,
};
use hongyan_hub::{Initiator, Intent, Preparation, Prepared, SubjectChange};
use serde_json::Value;
use std::sync::Arc;

/// Members in one request, and in one answer.
const MEMBERS: usize = 1_000;
/// Conversations in a page of the list, unless the call has a limit.
const DEFAULT_LIMIT: usize = 100;

words! {
    /// What a member may do.
    pub(crate) RoleName { Read = "read", Write = "write", Moderate = "moderate" }
}

impl From<RoleName> for Role {
    fn from(name: RoleName) -> Self {
        match name {
            RoleName::Read => Self::Read,
            RoleName::Write => Self::Write,
            RoleName::Moderate => Self::Moderate,
        }
    }
}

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
        "members": Map<RoleName>,
        /// If there are further members, the value for `after` in `conversations/get`.
        "next": Nullable<String>,
    }

    /// A conversation in a list.
    PlainListedConversation {
        ..PlainConversationDetails,
        /// The role of `user`, if the call names one.
        "role": Option<RoleName>,
    }
}

call! {
    /// Creates a conversation, or sets what the call names. A member who is not named stays. A user who has
    /// left or was removed is not added again, and is listed in `left`. A repetition writes nothing.
    Put("api/conversations/put") {
        /// The conversation.
        id: UserKey = "id",
        /// The role of each user: `read`, `write` or `moderate`.
        members: ById<RoleName, MEMBERS> = "members",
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
        r#""members":{"ann":"write","mum":"read","tom":"moderate"},"next":null,"left":[]}"#
}

impl Put {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = GroupKey::new(Kind::Group, self.id);
        let wanted = Preparation {
            group: group.clone(),
            intent: Intent::Ensure,
            members: self.members.0.into_iter().map(|(user, role)| (user, Some(role.into()))).collect(),
            removed: Vec::new(),
            subject: subject_change(self.title, self.text, self.picture, self.link),
            name: None,
            is_read_only: self.read_only.given().map(Option::unwrap_or_default),
        };
        let prepared = apply(&context, &wanted).await?;

        let left: Vec<_> = prepared.left.iter().map(UserKey::id).collect();
        Ok(conversation(&context, group, Arc::default()).await?.with("left", left))
    }
}

call! {
    /// Changes a conversation that exists. Unlike `conversations/put`, it also removes members, and adds former
    /// ones again.
    Update("api/conversations/update") {
        /// The conversation.
        id: UserKey = "id",
        /// The role of each user: `read`, `write` or `moderate`. `null` removes the user. Other members stay.
        members: Option<ById<Change<RoleName>, MEMBERS>> = "members",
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
        r#""members":{"ann":"write","tom":"moderate"},"next":null}"#
}

impl Update {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = GroupKey::new(Kind::Group, self.id);
        let key = group.clone();
        if context.hub.read(move |view| read::subject(view, &key)).await?.is_none() {
            return Err(unknown(&group));
        }

        let mut members = Vec::new();
        let mut removed = Vec::new();
        for (user, change) in self.members.map_or_default(|members| members.0) {
            match change {
                Change::Set(role) => members.push((user, Some(role.into()))),
                Change::Remove => removed.push(user),
                Change::Keep => {}
            }
        }

        let wanted = Preparation {
            group: group.clone(),
            intent: Intent::Update,
            members,
            removed,
            subject: subject_change(self.title, self.text, self.picture, self.link),
            name: None,
            is_read_only: self.read_only.given().map(Option::unwrap_or_default),
        };
        apply(&context, &wanted).await?;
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
        r#""members":{"ann":"write","mum":"read","tom":"moderate"},"next":null}"#
}

impl Get {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let after = self.after.map_or_default(|user| user.id().into());
        conversation(&context, GroupKey::new(Kind::Group, self.id), after).await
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
    /// Removes a conversation, if it exists. Its members lose it, with its history. A new one with the same id
    /// has none of its members, roles and messages.
    Remove("api/conversations/remove") {
        /// The conversation.
        id: UserKey = "id",
    }
    response: {}
}

impl Remove {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = GroupKey::new(Kind::Group, self.id);
        let key = group.clone();
        let state = context.hub.read(move |view| {
            let was_dismissed = read::dismissed(view, &key)? > Timestamp::ZERO
                && !read::group_exists(view, &key)?
                && !was_hosted(view, &key)?;
            Ok((read::subject(view, &key)?.is_some(), was_dismissed))
        });
        let (exists, was_dismissed) = state.await?;

        if exists {
            let initiator = Initiator::silent(&context.app.key);
            context.retry(|| context.hub.dismiss(&initiator, &group)).await?;
        }
        // An earlier call may have failed between the two steps.
        if exists || was_dismissed {
            context.retry(|| context.hub.remove_conversation(&group)).await?;
        }
        Ok(Fields::none())
    }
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

/// Prepares the group, unless its id is taken or the cluster cannot store its roles yet.
async fn apply(context: &Context, wanted: &Preparation) -> Result<Prepared, ApiError> {
    let id = wanted.group.key.clone();
    if context.hub.read(move |view| read::group_or_discussion(view, id)).await?.kind != Kind::Group {
        return Err(ApiError::conflict("id names a discussion that users have created. Use another id"));
    }

    let needs_level = wanted.members.iter().any(|(_, role)| *role != Some(Role::Write));
    if needs_level && let Err(why @ Refused::Outdated(_)) = context.hub.require_level(roles::LEVEL).await {
        let level = roles::LEVEL;
        return Err(ApiError::conflict(format!(
            "the roles read and moderate need feature level {level}: {why}"
        )));
    }
    prepare(context, wanted).await
}

/// A conversation with the page of its members after the id `after`.
async fn conversation(context: &Context, group: GroupKey, after: Arc<str>) -> Outcome {
    let key = group.clone();
    let read = context.hub.read(move |view| {
        let Some(fields) = details(view, &key)? else { return Ok(None) };
        let (members, has_more) = read::members(view, &key, &after, MEMBERS)?;
        let ids: Vec<_> = members.into_iter().map(|(id, _)| id).collect();

        let words = roles::of_each(view, &key, &ids)?.into_iter().map(Role::word);
        let members: Value = ids.iter().map(|id| &**id).zip(words).collect();
        let next = ids.last().filter(|_| has_more).map(|id| &**id);
        Ok(Some(fields.with("members", members).with("next", next)))
    });
    read.await?.ok_or_else(|| unknown(&group))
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

fn unknown(group: &GroupKey) -> ApiError {
    ApiError::not_found(format!("there is no conversation with the id {}", group.key.id()))
}
