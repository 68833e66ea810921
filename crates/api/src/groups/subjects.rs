//! Groups with a *subject*: the thing that the conversation is about, such as an article or a ticket. Clients
//! show the subject as a *card* above the messages.

use super::GroupName;
use crate::{context::Context, shapes::groups::GroupSubject};
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    parameter::{Parameter, Schema, Text, Users},
    params::Params,
    reply::Fields,
    shape::Nullable,
};
use hongyan_core::{
    model::UserKey,
    read::{self, Subject},
    replica::Refused,
};
use hongyan_hub::{Intent, Preparation, Prepared, SubjectChange};
use std::sync::Arc;

type AddressText = Text<2_048>;

/// An absolute HTTP or HTTPS address.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Address(pub(crate) Arc<str>);

impl Parameter for Address {
    fn schema() -> Schema {
        AddressText::schema()
    }

    fn find(params: &Params<'_>, app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        let Some(Text(text)) = AddressText::find(params, app, name)?.filter(|text| !text.0.is_empty()) else {
            return Ok(None);
        };
        // A browser would read `https:item` as a path of the page.
        let has_scheme = text.split_once("://").is_some_and(|(scheme, _)| {
            ["http", "https"].iter().any(|known| scheme.eq_ignore_ascii_case(known))
        });
        if !has_scheme || url::Url::parse(&text).is_err() {
            return Err(ApiError::parameter(name, "must be an address that begins with http:// or https://"));
        }
        Ok(Some(Self(text)))
    }
}

call! {
    /// Gives a group its members and a subject, which clients show above its messages. A new group gets an
    /// open history. The call can be repeated: it writes only what has changed, and does not add those again
    /// who have left or were removed. `leftUserIds` lists them.
    Prepare("group/prepare") {
        /// The id of the group in your application. It cannot be that of a hosted group, even a dismissed
        /// one.
        group: UserKey = "groupId",
        /// The members. Others stay.
        users: Users<1_000> = "userId",
        /// The name of the thing, in one line. Without it, clients show no card, and a group of two looks
        /// like a private chat.
        title: Option<Text<128>> = "title",
        /// A description, such as the price. Default: none.
        text: Option<Text<1_000>> = "text",
        /// The HTTP or HTTPS address of a picture. Default: none.
        picture: Option<Address> = "picture",
        /// The HTTP or HTTPS address of the thing's page. Default: none.
        link: Option<Address> = "link",
        /// The name of the group, for notifications and clients that show no subject. Default: the title,
        /// unless the group was renamed.
        name: Option<GroupName> = "groupName",
    }
    response: { "memberCount": i64, "leftUserIds": Vec<String> }
    example: r#"{"memberCount":2,"leftUserIds":[]}"#
}

impl Prepare {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        // This call removes the fields that it does not name.
        let subject = SubjectChange {
            title: Some(self.title.map_or_default(|title| title.0)),
            text: Some(self.text.map_or_default(|text| text.0)),
            picture: Some(self.picture.map_or_default(|address| address.0)),
            link: Some(self.link.map_or_default(|address| address.0)),
        };
        if subject.applied_to(Subject::default()).lacks_title() {
            return Err(ApiError::missing("title"));
        }

        let wanted = Preparation {
            group: context.only_group(self.group).await?,
            intent: Intent::Ensure,
            members: self.users.0.into_iter().map(|user| (user, None)).collect(),
            removed: Vec::new(),
            unmuted: Vec::new(),
            subject,
            name: self.name.map(|name| name.0).filter(|name| !name.is_empty()),
            is_read_only: None,
        };
        let prepared = prepare(&context, &wanted).await?;

        let left: Vec<_> = prepared.left.iter().map(UserKey::id).collect();
        Ok(Fields::none().with("memberCount", prepared.members).with("leftUserIds", left))
    }
}

/// Checks the app's settings and the title, and prepares the group.
pub(crate) async fn prepare(context: &Context, wanted: &Preparation) -> Result<Prepared, ApiError> {
    if context.options.client_join && !context.app.policy.is_public {
        let why = "with groups.client_join, anybody could join a group just before it gets its subject. \
                   Turn that setting off, or give the app policy = \"public\"";
        return Err(Refused::NotAllowed(why).into());
    }
    // Sites put the title into the headers of mails, where a line break would begin another header.
    if wanted.subject.title.as_ref().is_some_and(|title| title.contains(char::is_control)) {
        return Err(ApiError::parameter("title", "must be one line, without control characters"));
    }

    let max = context.options.max_members;
    let prepared = context.retry(|| context.hub.prepare_group(wanted, max)).await?;
    Ok(prepared)
}

call! {
    /// Returns the subject of a group. `null` if it has none.
    Get("group/subject/get") {
        /// The group.
        group: UserKey = "groupId",
    }
    response: { "subject": Nullable<GroupSubject> }
    example: r#"{"subject":{"title":"Road bike","text":"€ 450","link":"https://example.com/items/7"}}"#
}

impl Get {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let group = context.only_group(self.group).await?;
        let subject = context.hub.read(move |view| read::subject(view, &group)).await?;
        Ok(Fields::none().with("subject", subject.filter(Subject::has_card).as_ref().map(Subject::json)))
    }
}
