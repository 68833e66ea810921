//! Reads the attributes of chatrooms. Each is a fact. A removed one stays as a fact without a value.
//!
//! Facts are sorted by key, so the attributes of a room are adjacent, and so are those of an app. A scan
//! begins after a key that sorts before them, and ends at the first key for which `in_list` is false.

use super::{
    View,
    directory::{ALL, list, list_if},
    groups::group_setting,
};
use crate::{
    log::{Fact, FactKey, FactValue, GroupKey, GroupSetting},
    model::{Kind, Timestamp, UserKey},
    store::Result,
};
use std::sync::Arc;

/// An attribute of a chatroom.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attribute {
    /// The key.
    pub key: Arc<str>,
    /// The value. `None` if it was removed.
    pub value: Option<Arc<str>>,
    /// The user who has set it.
    pub by: Arc<str>,
    /// Whether it is removed when this user leaves the chatroom.
    pub auto_delete: bool,
    /// When it was set.
    pub at: Timestamp,
}

impl Attribute {
    /// The attribute that a fact describes.
    #[must_use]
    pub fn of(key: &Arc<str>, fact: &Fact) -> Self {
        let (value, by, auto_delete) = match &fact.value {
            Some(FactValue::Attribute { value, by, auto_delete }) => {
                (Some(value.clone()), by.clone(), *auto_delete)
            }
            _ => (None, "".into(), false),
        };
        Self { key: key.clone(), value, by, auto_delete, at: fact.at }
    }
}

/// The attributes of a chatroom. Those that were set before the room was created belong to an earlier room
/// with the same id.
pub fn attributes(view: View<'_>, room: &GroupKey) -> Result<Vec<Attribute>> {
    let Some(created) = group_setting(view, room, GroupSetting::Created)? else { return Ok(Vec::new()) };

    let in_list = |key: &FactKey| matches!(key, FactKey::Attribute(owner, _) if owner == room);
    let facts = list(view, FactKey::Attribute(room.clone(), "".into()), ALL, in_list)?;
    let valid = facts.iter().filter(|(_, fact)| fact.at >= created.at);
    Ok(valid.filter_map(|(key, fact)| Some(Attribute::of(key.other()?, fact))).collect())
}

/// The attributes that a user has set, each with the id of its chatroom. Looks through all attributes of the
/// app.
pub fn attributes_by(view: View<'_>, user: &UserKey) -> Result<Vec<(Arc<str>, Attribute)>> {
    let first = FactKey::Attribute(GroupKey::new(Kind::Chatroom, UserKey::before_all(user.app())), "".into());
    let in_list = |key: &FactKey| matches!(key, FactKey::Attribute(room, _) if room.key.app() == user.app());
    let is_set_by_user =
        |fact: &Fact| matches!(&fact.value, Some(FactValue::Attribute { by, .. }) if **by == *user.id());

    // In the key of an attribute, `user()` is the chatroom, and `other()` is the attribute's own key.
    let with_room =
        |(key, fact): (FactKey, Fact)| Some((key.user().id().into(), Attribute::of(key.other()?, &fact)));
    Ok(list_if(view, first, ALL, in_list, is_set_by_user)?.into_iter().filter_map(with_room).collect())
}
