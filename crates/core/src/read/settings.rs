//! Reads a user's settings of conversations.
//!
//! Each setting of a conversation is a fact. The setting is on while its fact has a value.

use super::{
    View,
    directory::{ALL, list},
};
use crate::{
    log::{ConversationSetting, FactKey},
    model::{Conversation, Kind, Timestamp, UserKey},
    store::Result,
};
use std::collections::BTreeSet;

/// A user's settings of conversations.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Settings {
    /// Conversations for which the user gets no push notifications.
    pub do_not_disturb: BTreeSet<Conversation>,
    /// Conversations that are listed before others.
    pub pinned: BTreeSet<Conversation>,
    /// Conversations that the user has marked as unread.
    pub marked_unread: BTreeSet<Conversation>,
}

/// A user's settings of all conversations.
pub fn settings(view: View<'_>, user: &UserKey) -> Result<Settings> {
    let with = |which| -> Result<_> {
        Ok(conversations_with(view, user, which)?.into_iter().map(|(conversation, _)| conversation).collect())
    };
    Ok(Settings {
        do_not_disturb: with(ConversationSetting::DoNotDisturb)?,
        pinned: with(ConversationSetting::Pinned)?,
        marked_unread: with(ConversationSetting::MarkedUnread)?,
    })
}

/// The conversations for which a user has turned a setting on, each with the time of its fact.
pub fn conversations_with(
    view: View<'_>,
    user: &UserKey,
    which: ConversationSetting,
) -> Result<Vec<(Conversation, Timestamp)>> {
    // `list` begins after this key. `Private` is the lowest kind, so the key is before all real ones of this
    // setting and user.
    let first = FactKey::Conversation(which, user.clone(), Kind::Private, "".into());
    let in_list = |key: &FactKey| match key {
        FactKey::Conversation(setting, owner, ..) => *setting == which && owner == user,
        _ => false,
    };

    let facts = list(view, first, ALL, in_list)?;
    let conversations = facts.into_iter().filter_map(|(key, fact)| match key {
        FactKey::Conversation(_, _, kind, target) => Some((Conversation { kind, target }, fact.at)),
        _ => None,
    });
    Ok(conversations.collect())
}
