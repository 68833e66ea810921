//! Takes the quote out of a reply whose original was recalled.
//!
//! A reply has a copy of its original in `referMsg`, and names it in `referMsgUid`. Its reader may not have
//! the original, so only the node can tell that it was recalled.

use super::{View, copies::ranked};
use crate::{
    log::Item,
    model::{Content, Flags, MessageId},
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

/// The message as it is shown. Only a reply needs a read.
pub(super) fn without_recalled_quote(view: View<'_>, item: Arc<Item>) -> Result<Arc<Item>> {
    let Some((original, fields)) = item.message().and_then(|message| parse_reply(&message.content)) else {
        return Ok(item);
    };

    let rows = view.rows_of(item.concerned().conversation, original)?;
    let is_recalled = ranked(rows.iter()).first().is_some_and(|row| row.flags.has(Flags::RECALLED));
    if is_recalled && let Some(content) = replace_quote(fields) {
        return Ok(item.with_content(content));
    }
    Ok(item)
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
