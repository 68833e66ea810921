//! [Cards](hongyan_core::interactive::card) in the calls of back ends: the field `card`, and `cards/close`.

use super::{change, draft, place::PlaceFields, shown::PlainMessage};
use crate::context::Context;
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    parameter::{Parameter, Schema, Text},
    params::Params,
    sending::message_parameters::StoredUid,
    shape::{Described as _, Map, Nullable, shapes},
};
use hongyan_core::{
    interactive::{
        card::{self, Card, MAX_NOTE},
        is_text,
    },
    model::{Content, Kind, Message, Origin, UserKey},
    replica::{Outgoing, Refused},
};
use hongyan_hub::streams;
use hongyan_support::text::shorten;

/// Largest card in a call, in bytes.
const MAX_BYTES: usize = 64 << 10;
/// An error can quote a name from the request. It is cut after this many characters.
const MAX_ERROR: usize = 300;

shapes! {
    /// A button. It has either `id` or `link`.
    pub(crate) CardButton {
        /// A click sends an answer with this id.
        "id": Option<String>,
        "label": String,
        /// A click opens this URL.
        "link": Option<String>,
        /// `primary` or `danger`.
        "style": Option<String>,
    }

    /// A button that chats hide when the user has answered or written something.
    pub(crate) CardQuickReply {
        "id": String,
        "label": String,
    }

    /// A field of a form.
    pub(crate) CardField {
        "id": String,
        "label": String,
        /// `text`, `multiline`, `email`, `phone`, `number`, `date` or `choice`. Default: `text`.
        "type": Option<String>,
        /// The values of a `choice`.
        "options": Option<Vec<String>>,
        "required": Option<bool>,
    }

    /// A form. Only its user, the card's sender and the back end can read an answer.
    pub(crate) CardForm {
        "fields": Vec<CardField>,
        /// The label of the button that sends it.
        "submit": Option<String>,
    }

    /// A picture, buttons, quick replies or a form for a text. The webhook `cards` gets the answers.
    pub(crate) PlainCard {
        /// The `id` from `files/upload` of a picture of the sender, or an https URL. A response has the URL.
        "picture": Option<String>,
        "buttons": Option<Vec<CardButton>>,
        "quickReplies": Option<Vec<CardQuickReply>>,
        /// Not in chatrooms.
        "form": Option<CardForm>,
        /// The users who may answer. Default: all who may write.
        "for": Option<Vec<String>>,
        /// A text of your own, which each answer repeats. Users can read it, but not change it.
        "data": Option<String>,
        /// Whether it takes no more answers.
        "closed": Option<bool>,
        /// What a closed card says about its end.
        "note": Option<String>,
    }

    /// What a user has answered to a card.
    pub(crate) PlainAnswer {
        /// The id of the card's message.
        "card": String,
        /// The id of the button or quick reply. `null` for a form.
        "button": Nullable<String>,
        /// The values of a form by the ids of their fields, without the empty ones.
        "values": Map<String>,
        /// The card's `data`.
        "data": Nullable<String>,
    }
}

/// The card in a call. Its picture can still be the id of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct NewCard(pub Card);

impl Parameter for NewCard {
    fn schema() -> Schema {
        Schema::Object(PlainCard::SHAPE, MAX_BYTES)
    }

    fn find(params: &Params<'_>, _app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        let Some(json) = params.document(name)? else { return Ok(None) };
        if json.len() > MAX_BYTES {
            return Err(ApiError::too_long(name, json.len(), MAX_BYTES));
        }

        let refusal = |invalid: card::Invalid| Refused::Invalid(shorten(&invalid.to_string(), MAX_ERROR));
        Ok(Some(Self(Card::parse(&json).map_err(refusal)?)))
    }
}

impl NewCard {
    /// The id of its picture, if that is an uploaded file.
    pub(super) fn file(&self) -> Option<&str> {
        self.0.picture.as_deref().filter(|picture| !picture.contains('/'))
    }

    /// The card as it is stored in a message of `from`. `current` is the card that it replaces.
    pub(super) async fn resolve(
        &self,
        context: &Context,
        from: &UserKey,
        kind: Kind,
        current: Option<&Card>,
    ) -> Result<Card, ApiError> {
        let mut card = self.0.clone();
        if kind == Kind::Chatroom && card.form.is_some() {
            return Err(ApiError::parameter(
                "card.form",
                "is not for chatrooms, where everybody reads the answers",
            ));
        }

        // The link of an uploaded picture, which a response has had, need not be https.
        let is_kept = current.is_some_and(|current| current.picture == card.picture);
        if let Some(id) = self.file() {
            let file = draft::own_file(context, from, "card.picture", id).await?;
            if !file.media_type.starts_with("image/") {
                return Err(ApiError::parameter("card.picture", "is a file that is no picture"));
            }
            card.picture = Some(context.services.files.link(file.id, context.base.as_str()));
        } else if !is_kept && card.picture.as_ref().is_some_and(|link| !card::is_link(link, "https://")) {
            return Err(ApiError::parameter(
                "card.picture",
                "must be an id from files/upload, or an https URL",
            ));
        }

        context.hub.require_level(card::LEVEL).await?;
        Ok(card)
    }

    /// Adds the card to the message that ends a stream.
    pub(crate) async fn add_to(
        &self,
        context: &Context,
        from: &UserKey,
        message: &mut Outgoing,
    ) -> Result<(), ApiError> {
        if !is_text(&message.class) {
            return Err(ApiError::parameter("card", "needs a stream whose objectName is RC:TxtMsg"));
        }

        let card = self.resolve(context, from, message.kind, None).await?;
        let text = streams::text(&message.content).unwrap_or_default();
        let json = card.put_into(&message.content, &text);
        message.content = super::content::checked("card", json, context.options.max_content)?;
        Ok(())
    }
}

/// The JSON of a message with another card, another text, or both. `None` if nothing changes.
pub(super) async fn edited(
    context: &Context,
    message: &Message,
    new_text: Option<&str>,
    new_card: Option<&NewCard>,
) -> Result<Option<String>, ApiError> {
    if message.origin() != Some(Origin::Server) || !is_text(&message.class) {
        return Err(ApiError::not_allowed("only a text that the back end has sent can have a card."));
    }

    let (current, text) = Card::of(message).unzip();
    let text = text.unwrap_or_else(|| own_text(&message.content));
    let card = match new_card {
        Some(new) => new.resolve(context, &message.from, message.kind, current.as_ref()).await?,
        None => current.clone().unwrap_or_default(),
    };

    let new_text = new_text.unwrap_or(&text);
    let is_same = current.as_ref() == Some(&card) && new_text == text;
    Ok((!is_same).then(|| card.put_into(&message.content, new_text)))
}

/// The text of a content without a card, which can be a bare text.
fn own_text(content: &Content) -> String {
    streams::text(content).unwrap_or_else(|| content.text())
}

call! {
    /// Closes a card for everybody: it takes no more answers. Closing it again succeeds, and can change the note.
    Close("api/cards/close") {
        /// The place.
        place: PlaceFields,
        /// The sender of the card. The call is refused if it is another user. Required with `to`.
        from: Option<UserKey> = "from",
        /// The message with the card.
        id: StoredUid = "id",
        /// What the card says from now on below its text, such as "Accepted by Ann".
        note: Option<Text<MAX_NOTE>> = "note",
    }
    response: { ..PlainMessage }
    example:
        r#"{"id":"01KBK3YZP8W2Q5T7M9RXA4C6EH","conversation":"lesson-7","from":"tom","time":1764000000000,"#
        r#""text":"At five?","file":null,"type":"RC:TxtMsg","content":{"content":"At five?","hy:card":"#
        r#"{"text":"At five?","buttons":[{"id":"yes","label":"Yes"}],"closed":true}},"#
        r#""card":{"buttons":[{"id":"yes","label":"Yes"}],"closed":true},"edited":false,"deleted":false}"#
}

impl Close {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let change = change::begin(&context, &self.place, self.from.as_ref(), &self.id).await?;
        let message = change.message()?;
        let (current, text) =
            Card::of(message).ok_or_else(|| ApiError::not_found("the message has no card."))?;

        let mut card = current.clone();
        card.closed = true;
        if let Some(note) = &self.note {
            card.note = Some(note.0.to_string());
        }
        let json = (card != current).then(|| card.put_into(&message.content, &text));
        change.finish(&context, "note", json).await
    }
}
