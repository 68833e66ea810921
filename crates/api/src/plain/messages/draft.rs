//! What the fields of `messages/send` say about the message.

use super::{
    cards::NewCard,
    content::{self, Standard},
    place::Place,
    polls::PollField,
};
use crate::context::Context;
use base64::{Engine as _, engine::general_purpose::STANDARD};
use hongyan_api_framework::{
    call::parameters,
    error::ApiError,
    parameter::Text,
    plain::{JsonObject, LongText},
    sending::message_parameters::{Class, MessageContent, StoredUid},
};
use hongyan_core::{
    interactive::poll::Poll,
    model::{UserKey, class_flags},
};
use hongyan_interfaces::files::{Code, FileId, FileInfo};
use serde_json::json;

parameters! {
    /// The fields that describe a new message.
    pub(crate) Draft {
        /// The text, or the caption of the file.
        text: Option<LongText> = "text",
        /// The `id` from `files/upload`, of a file of the sender. A picture or a video is shown as one.
        file: Option<Text<64>> = "file",
        /// Whether the text is Markdown. Not for captions and notices. Default: `false`.
        markdown: Option<bool> = "markdown",
        /// Whether the text is a grey line in the middle of the chat. It does not count as unread. Default:
        /// `false`.
        notice: Option<bool> = "notice",
        /// A picture, buttons, quick replies or a form for the text.
        card: Option<NewCard> = "card",
        /// A poll, for a message that has it instead of a text or a file.
        poll: Option<PollField> = "poll",
        /// The id of a message in the same place, which this one quotes. If that is a reply too, both are
        /// replies to the first message of the chain.
        reply_to: Option<StoredUid> = "replyTo",
        /// A class of your own, for a message that has `content` instead of a text or a file.
        class: Option<Class> = "type",
        /// The content of a message with `type`.
        content: Option<JsonObject> = "content",
    }
}

/// The sorts of messages. They exclude each other.
enum Sort<'a> {
    Text(&'a str),
    Markdown(&'a str),
    Notice(&'a str),
    Poll(&'a Poll),
    File { id: &'a str, caption: Option<&'a str> },
    Custom { class: &'a Class, content: &'a str },
}

/// What tells a repetition of a draft from another message.
pub(super) struct Essence {
    pub sort: &'static str,
    /// The file, the class or the card.
    pub name: String,
    pub text: String,
    /// The id of the quoted message.
    pub original: String,
}

impl Draft {
    /// Fails if fields are missing or contradict each other.
    fn sort(&self) -> Result<Sort<'_>, ApiError> {
        let text = self.text.as_ref().map(|text| &*text.0);
        let is_markdown = self.markdown == Some(true);
        let is_notice = self.notice == Some(true);

        let given = [
            ("text", text.is_some()),
            ("file", self.file.is_some()),
            ("markdown", is_markdown),
            ("notice", is_notice),
            ("card", self.card.is_some()),
            ("poll", self.poll.is_some()),
            ("replyTo", self.reply_to.is_some()),
        ];
        let allow_only = |with: &str, allowed: &[&str]| match given
            .iter()
            .find(|(name, is_given)| *is_given && *name != with && !allowed.contains(name))
        {
            Some((name, _)) => Err(ApiError::parameter(name, format!("cannot be combined with {with}"))),
            None => Ok(()),
        };

        match (&self.class, &self.content) {
            (Some(class), Some(_)) if !class_flags(&class.0).stored => {
                return Err(ApiError::parameter("type", "is a class whose messages are not stored"));
            }
            (Some(class), Some(content)) => {
                allow_only("type", &[])?;
                return Ok(Sort::Custom { class, content: &content.0 });
            }
            (Some(_), None) => return Err(ApiError::parameter("content", "is required with type")),
            (None, Some(_)) => return Err(ApiError::parameter("type", "is required with content")),
            (None, None) => {}
        }

        if let Some(PollField(poll)) = &self.poll {
            allow_only("poll", &["replyTo"])?;
            return Ok(Sort::Poll(poll));
        }
        if let Some(file) = &self.file {
            allow_only("file", &["text", "replyTo"])?;
            return Ok(Sort::File { id: &file.0, caption: text });
        }
        let text = text.ok_or_else(|| ApiError::missing("text, file or type"))?;
        if is_notice {
            allow_only("notice", &["text"])?;
            return Ok(Sort::Notice(text));
        }
        Ok(if is_markdown { Sort::Markdown(text) } else { Sort::Text(text) })
    }

    /// `max` is `limits.content`.
    pub(super) fn essence(&self, max: usize) -> Result<Essence, ApiError> {
        let (sort, name, text) = match self.sort()? {
            Sort::Text(text) => ("text", "", text.into()),
            Sort::Markdown(text) => ("markdown", "", text.into()),
            Sort::Notice(text) => ("notice", "", text.into()),
            Sort::Poll(poll) => ("poll", "", format!("{}{}", poll.settings(), poll.wording.text())),
            Sort::File { id, caption } => ("file", id, caption.unwrap_or_default().into()),
            Sort::Custom { class, content } => {
                content::checked("content", content.into(), max)?;
                let invalid = |_| ApiError::parameter("content", "is not valid JSON");
                ("type", &*class.0, content::canonical(content).map_err(invalid)?)
            }
        };
        let original = self.reply_to.as_ref().map_or_default(|id| id.0.to_string());
        let name = self.card.as_ref().map_or_else(|| name.into(), |card| json!(card.0).to_string());
        Ok(Essence { sort, name, text, original })
    }

    /// The essence with the name and the hash of the file in place of its id, which can differ after another
    /// upload. `None` without a file.
    pub(super) async fn essence_by_bytes(
        &self,
        context: &Context,
        from: &UserKey,
    ) -> Result<Option<Essence>, ApiError> {
        let (field, id) = match (&self.file, self.card.as_ref().and_then(NewCard::file)) {
            (Some(id), _) => ("file", &*id.0),
            (None, Some(id)) => ("card.picture", id),
            (None, None) => return Ok(None),
        };
        let file = own_file(context, from, field, id).await?;
        let hash = context.services.files.clone().sha256(file.id).await?;

        let essence = self.essence(context.options.max_content)?;
        let name = essence.name.replace(id, &format!("{}/{}", STANDARD.encode(hash), file.name));
        Ok(Some(Essence { name, ..essence }))
    }

    /// The class and the content of the message.
    pub(super) async fn compose(
        &self,
        context: &Context,
        place: &Place,
        from: &UserKey,
    ) -> Result<(Class, MessageContent), ApiError> {
        let max = context.options.max_content;
        let mut standard = match self.sort()? {
            Sort::Text(text) => Standard::text(text),
            Sort::Markdown(text) => Standard::markdown(text),
            Sort::Notice(text) => Standard::notice(text),
            Sort::Poll(poll) if poll.has_ended(context.hub.now()) => {
                let why = "is invalid: ends must be in the future, in milliseconds since 1970";
                return Err(ApiError::parameter("poll", why));
            }
            Sort::Poll(poll) => Standard::poll(poll),
            Sort::File { id, caption } => {
                let files = &context.services.files;
                let file = own_file(context, from, "file", id).await?;
                let picture = files.clone().picture(file.id).await?;
                Standard::file(&file, &files.link(file.id, context.base.as_str()), picture, caption)
            }
            Sort::Custom { class, content } => {
                return Ok((
                    class.clone(),
                    MessageContent(content::checked("content", content.into(), max)?),
                ));
            }
        };

        if let (Some(card), Some(text)) = (&self.card, &self.text) {
            for (name, value) in card.resolve(context, from, place.kind, None).await?.members(&text.0) {
                standard.members[name] = value;
            }
        }
        if let Some(id) = &self.reply_to {
            let unknown = || ApiError::not_found("replyTo is no message in this place, or was deleted.");
            let item =
                place.message(context, id).await?.filter(|item| !item.is_blank()).ok_or_else(unknown)?;
            let original = item.message().ok_or_else(unknown)?;
            if !original.only.is_empty() {
                return Err(ApiError::not_allowed("replyTo is a message that only some members see."));
            }
            if place.hides_from_member(context, from, original.at).await? {
                return Err(ApiError::not_allowed("replyTo is a message that from does not see."));
            }
            standard = standard.quoting(item.concerned().message, original);
        }

        let content = content::checked("text", standard.members.to_string(), max)?;
        Ok((Class(standard.class.into()), MessageContent(content)))
    }
}

/// The file of the sender that `field` names. The file of another user would not end with the message.
pub(super) async fn own_file(
    context: &Context,
    from: &UserKey,
    field: &str,
    id: &str,
) -> Result<FileInfo, ApiError> {
    let unknown =
        || ApiError::not_found(format!("{field} is no id from files/upload, or the file was deleted."));
    let id: FileId = id.parse().map_err(|_| unknown())?;

    match context.services.files.info(id).await {
        Ok(file) if file.owner == *from => Ok(file),
        Ok(file) if file.owner.app() == from.app() => Err(ApiError::not_allowed(format!(
            "{field} belongs to somebody else. Upload it with the same from."
        ))),
        Err(error) if !matches!(error.code, Code::NotFound | Code::Gone) => Err(error.into()),
        Ok(_) | Err(_) => Err(unknown()),
    }
}
