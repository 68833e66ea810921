//! Takes the quote out of a reply whose original was recalled.
//!
//! A reply has a copy of its original in `referMsg`, and names it in `referMsgUid`. Its reader may not have
//! the original, so only the node can tell that it was recalled. A stored reply keeps its quote, so whatever
//! hands out a stored content calls this module. An edit of a reply repeats the quote.

use super::{View, copies::ranked};
use crate::{
    log::Item,
    model::{Content, ConversationId, Flags, MessageId},
    store::Result,
};
use serde_json::value::RawValue;
use std::{collections::BTreeMap, sync::Arc};

/// The field of a reply that has the id of its original.
const ORIGINAL_ID: &str = "referMsgUid";
/// What replaces the quote: an empty text, and RongCloud's status for a recalled original.
const RECALLED_QUOTE: &str = r#"{"objName":"RC:TxtMsg","referMsg":{"content":""},"referMsgStatus":2}"#;

/// The fields of a content as they were written. A `Value` would round long numbers.
type Fields<'a> = BTreeMap<String, &'a RawValue>;

/// Whether a content quotes a message. Only such a content needs a read.
#[must_use]
pub fn is_reply(content: &Content) -> bool {
    parse_reply(content).is_some()
}

/// A message or an edit with its [`shown_content`]. Other items stay as they are.
///
/// # Errors
/// If the store cannot be read.
pub fn without_recalled_quote(view: View<'_>, item: Arc<Item>) -> Result<Arc<Item>> {
    let Some(content) = item.content() else { return Ok(item) };
    Ok(match replacement(view, item.concerned().conversation, content)? {
        Some(content) => item.with_content(content),
        None => item,
    })
}

/// The content of a message in this conversation, without the quote of a recalled message.
///
/// # Errors
/// If the store cannot be read.
pub fn shown_content(view: View<'_>, conversation: ConversationId, content: &Content) -> Result<Content> {
    Ok(replacement(view, conversation, content)?.unwrap_or_else(|| content.clone()))
}

/// The content without its quote. `None` unless it quotes a recalled message.
fn replacement(view: View<'_>, conversation: ConversationId, content: &Content) -> Result<Option<Content>> {
    let Some((original, fields)) = parse_reply(content) else { return Ok(None) };

    let rows = view.rows_of(conversation, original)?;
    let is_recalled = ranked(rows.iter()).first().is_some_and(|row| row.flags.has(Flags::RECALLED));
    Ok(if is_recalled { replace_quote(fields) } else { None })
}

/// The id of the original, and all fields. `None` if the content is no reply.
fn parse_reply(content: &Content) -> Option<(MessageId, Fields<'_>)> {
    let json = str::from_utf8(content.json()).ok().filter(|json| json.contains(ORIGINAL_ID))?;
    let fields: Fields<'_> = serde_json::from_str(json).ok()?;
    let id: String = serde_json::from_str(fields.get(ORIGINAL_ID)?.get()).ok()?;
    Some((id.parse().ok()?, fields))
}

fn replace_quote(mut fields: Fields<'_>) -> Option<Content> {
    fields.extend(serde_json::from_str::<Fields<'_>>(RECALLED_QUOTE).ok()?);
    Content::from_json(serde_json::to_vec(&fields).ok()?.into(), usize::MAX).ok()
}
