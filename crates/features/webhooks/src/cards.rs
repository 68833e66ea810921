//! The body of the webhook `cards`, which reports the answers to cards. Its events wait as those of `changes` do,
//! with only ids, so that no queue keeps the values of a form beyond a recall or an erasure.

use hongyan_core::{
    interactive::answer::Answer,
    log::Item,
    model::{Kind, Message},
    read::{self, View},
    store::Result,
};
use serde_json::{Value, json};

/// The entry for an answer, without its id and time. `None` if the answer was recalled.
pub(super) fn entry(view: View<'_>, item: &Item) -> Result<Option<Value>> {
    let Some(message) = item.message() else { return Ok(None) };
    let Some(answer) = Answer::of(message) else { return Ok(None) };

    let mut entry = answer.plain();
    entry["event"] = "card.answered".into();
    entry["user"] = message.from.id().into();
    entry["card"] = card_name(view, message, &answer.card)?;
    entry["message"] = json!({ "id": item.concerned().message.to_string() });
    Ok(Some(entry))
}

/// The fields with which the plain calls name the card of an answer.
fn card_name(view: View<'_>, answer: &Message, id: &str) -> Result<Value> {
    if answer.kind != Kind::Private {
        return Ok(json!({ "id": id, (hongyan_plain::place_field(answer.kind)): answer.to }));
    }

    // The back end can also have sent the card in the name of the user who answers.
    let card = id.parse().ok().map(|id| read::message(view, answer.conversation_id(), id, |_| true));
    let card = card.transpose()?.flatten();
    Ok(match card.as_deref().and_then(Item::message) {
        Some(card) => json!({ "id": id, "from": card.from.id(), "to": card.to }),
        None => json!({ "id": id, "from": answer.to, "to": answer.from.id() }),
    })
}
