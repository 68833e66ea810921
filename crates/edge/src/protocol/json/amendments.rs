//! Encodes amendments and their results.

use super::object::{Object, list};
use hongyan_core::{
    log::{Amend, Amended, Amendment},
    model::UserKey,
};
use std::collections::BTreeMap;

/// The frame `amend` for `viewer`.
pub(super) fn frame(out: &mut Vec<u8>, viewer: &UserKey, amendment: &Amendment) {
    let mut object = Object::frame(out, "amend");
    object
        .conversation(&amendment.conversation_of(viewer))
        .id("id", amendment.id)
        .text("by", amendment.by.id())
        .number("at", amendment.at.0);
    match &amendment.change {
        Amend::Edit(content) => object.text("what", "edit").key("content").extend_from_slice(content.json()),
        Amend::Reaction(emoji, on) => {
            object.text("what", "react").text("emoji", emoji).bool("on", *on);
        }
        Amend::Expansion(keys) => map(
            object.text("what", "expand").key("expansion"),
            keys.iter().map(|(key, value)| (&**key, value.as_deref())),
        ),
        Amend::Hide => {
            object.text("what", "hide");
        }
        Amend::Clear => {
            object.text("what", "clear");
        }
        Amend::Erased => {
            object.text("what", "none");
        }
    }
    object.flag("locked", amendment.locks).end();
}

/// Adds the result of its amendments to a message.
pub(super) fn fields(object: &mut Object<'_>, amended: Option<&Amended>) {
    let Some(Amended { at, edit, reactions, expansion, .. }) = amended else { return };
    object.number("amended", at.0);
    if let Some((_, at)) = edit {
        object.number("edited", at.0);
    }
    if !reactions.is_empty() {
        list(object.key("reactions"), reactions, |out, (emoji, users)| {
            Object::begin(out).text("emoji", emoji).texts("users", users).end();
        });
    }
    if !expansion.is_empty() {
        map(object.key("expansion"), expansion.iter().map(|(key, (value, _))| (&**key, Some(&**value))));
    }
}

/// Appends a JSON object with sorted keys. `None` becomes `null`.
fn map<'a>(out: &mut Vec<u8>, pairs: impl Iterator<Item = (&'a str, Option<&'a str>)>) {
    // Writing texts to a vector cannot fail.
    let written = serde_json::to_writer(out, &pairs.collect::<BTreeMap<_, _>>());
    debug_assert!(written.is_ok());
}
