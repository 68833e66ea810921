//! Tags with which a user's conversations are grouped. The server API and RongCloud's SDKs both use this
//! module.
//!
//! Each tag is a record of its user. So is each *entry*, which says that one conversation has one tag.
//!
//! A deleted tag's id can be used again. An entry therefore stores when its tag was created, and counts only
//! for the tag with that time. So the conversations of a deleted tag do not appear in a new one with the same
//! id, even if another node has added them meanwhile.

use hongyan_core::{
    log::{FactKey, Table},
    model::{Conversation, Kind, Timestamp, UserKey},
    read::{
        View,
        records::{self, Record},
    },
    replica::Refused,
    store::StoreError,
};
use hongyan_hub::Hub;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

/// Tags of a user.
pub const MAX_TAGS: usize = 200;
/// Conversations of a tag.
pub const MAX_TAGGED: usize = 10_000;
/// Longest name of a tag, in characters.
pub const MAX_NAME: usize = 64;
/// Records that are read or removed at a time. Tasks that watch the table for changes can follow this many at
/// once.
const ROWS: usize = 256;

/// Why tags were not changed.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// See [`MAX_TAGS`].
    #[error("the user would have more than {MAX_TAGS} tags")]
    TooManyTags,
    /// See [`MAX_TAGGED`].
    #[error("the tag would have more than {MAX_TAGGED} conversations")]
    TooManyConversations,
    /// The tag has to be created first.
    #[error("the user has no such tag")]
    UnknownTag,
    /// The store cannot be read.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The node has refused the write. A part of it may be stored.
    #[error(transparent)]
    Refused(#[from] Refused),
}

/// A tag. Its id is the name of its record.
#[derive(Debug, Serialize, Deserialize)]
pub struct Tag {
    /// The name that the user sees.
    pub name: Arc<str>,
    /// When it was created.
    pub created: Timestamp,
}

/// A conversation that has a tag.
#[derive(Debug, Serialize, Deserialize)]
pub struct Tagged {
    /// The conversation.
    pub conversation: Conversation,
    /// When its tag was created ([`Tag::created`]). If the tag has another time now, this entry is left from
    /// a deleted tag.
    of: Timestamp,
    /// Whether it is listed before the other conversations of the tag. Earlier versions have not stored it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pinned: bool,
}

/// The tags of one conversation.
#[derive(Debug, Default)]
pub struct Tags {
    /// Their ids, and whether the conversation is pinned within each.
    pub pinned_by_id: BTreeMap<Arc<str>, bool>,
    /// When the conversation last got or lost a tag.
    pub changed: Timestamp,
}

/// The name of an entry's record in [`Table::TAGGED_CONVERSATIONS`]. Line breaks separate its parts, because
/// ids have none.
fn entry(tag: &str, conversation: &Conversation) -> Arc<str> {
    format!("{tag}\n{}\n{}", conversation.kind.number(), conversation.target).into()
}

/// The tag and the conversation that the name of a record in [`Table::TAGGED_CONVERSATIONS`] stands for.
#[must_use]
pub fn parse_entry(name: &str) -> Option<(&str, Conversation)> {
    let (tag, conversation) = name.split_once('\n')?;
    let (kind, target) = conversation.split_once('\n')?;
    Some((tag, Conversation { kind: Kind::from_number(kind.parse().ok()?)?, target: target.into() }))
}

/// All entries with this tag id, including those that are left from a deleted tag.
fn entries(view: View<'_>, user: &UserKey, tag: &str) -> Result<Vec<Record<Tagged>>, StoreError> {
    records::below(view, Table::TAGGED_CONVERSATIONS, user, &format!("{tag}\n"))
}

/// The tags of a user, oldest first.
pub fn of_user(view: View<'_>, user: &UserKey) -> Result<Vec<Record<Tag>>, StoreError> {
    let mut tags = records::of::<Tag>(view, Table::CONVERSATION_TAGS, user)?;
    tags.sort_by_key(|tag| tag.value.created);
    Ok(tags)
}

/// The tags that a conversation has, in the order of their ids.
pub(crate) fn of_conversation(
    view: View<'_>,
    user: &UserKey,
    conversation: &Conversation,
) -> Result<Vec<Record<Tag>>, StoreError> {
    let mut tags = Vec::new();
    for tag in records::of::<Tag>(view, Table::CONVERSATION_TAGS, user)? {
        let name = entry(&tag.name, conversation);
        let tagged = records::get::<Tagged>(view, Table::TAGGED_CONVERSATIONS, user, &name)?;
        if tagged.is_some_and(|tagged| tagged.of == tag.value.created) {
            tags.push(tag);
        }
    }
    Ok(tags)
}

/// A tag with its conversations.
pub(crate) struct Contents {
    created: Timestamp,
    /// In the order in which they got the tag.
    pub tagged: Vec<Record<Tagged>>,
}

/// Reads a tag with its conversations. `None` if there is no such tag.
pub(crate) fn contents(view: View<'_>, user: &UserKey, tag: &str) -> Result<Option<Contents>, StoreError> {
    let Some(Tag { created, .. }) = records::get(view, Table::CONVERSATION_TAGS, user, tag)? else {
        return Ok(None);
    };
    let mut tagged = entries(view, user, tag)?;
    tagged.retain(|entry| entry.value.of == created);
    tagged.sort_by_key(|entry| entry.at);
    Ok(Some(Contents { created, tagged }))
}

/// The conversations of a user that have a tag, or had one.
pub fn by_conversation(view: View<'_>, user: &UserKey) -> Result<BTreeMap<Conversation, Tags>, StoreError> {
    let created: BTreeMap<_, _> =
        of_user(view, user)?.into_iter().map(|tag| (tag.name, tag.value.created)).collect();

    let mut all = BTreeMap::<Conversation, Tags>::new();

    // This reads the raw facts instead of the records. Removed entries are among them, and show when a
    // conversation has lost a tag.
    let mut after = FactKey::Record(Table::TAGGED_CONVERSATIONS, user.clone(), "".into());
    loop {
        let page = view.store.facts(&after, ROWS)?;
        let is_last = page.len() < ROWS;
        for (key, fact) in page {
            let name = match &key {
                FactKey::Record(Table::TAGGED_CONVERSATIONS, owner, name) if owner == user => name,
                _ => return Ok(all),
            };
            if let Some((tag, conversation)) = parse_entry(name) {
                let tags = all.entry(conversation).or_default();
                tags.changed = tags.changed.max(fact.at);
                let tagged =
                    records::value::<Tagged>(&fact).filter(|tagged| created.get(tag) == Some(&tagged.of));
                tags.pinned_by_id.extend(tagged.map(|tagged| (tag.into(), tagged.pinned)));
            }
            after = key;
        }
        if is_last {
            return Ok(all);
        }
    }
}

/// Creates or renames tags, given as id and name.
///
/// # Errors
/// If the user would have too many, or the store fails.
pub async fn set(hub: &Hub, user: &UserKey, tags: Vec<(Arc<str>, Arc<str>)>) -> Result<(), Error> {
    let existing = hub.records::<Tag>(Table::CONVERSATION_TAGS, user).await?;
    let mut created: BTreeMap<_, _> = existing.into_iter().map(|tag| (tag.name, tag.value.created)).collect();
    let count_before = created.len();
    let now = hub.now();

    let record = |(id, name): (Arc<str>, _)| {
        let tag = Tag { name, created: *created.entry(id.clone()).or_insert(now) };
        (user.clone(), id, Some(tag))
    };
    let records = tags.into_iter().map(record).collect();

    // A user who already has more than the limit can still rename tags.
    if created.len() > MAX_TAGS.max(count_before) {
        return Err(Error::TooManyTags);
    }
    Ok(hub.set_records(Table::CONVERSATION_TAGS, records).await?)
}

/// Deletes a tag, and removes it from its conversations.
pub async fn delete(hub: &Hub, user: &UserKey, tag: Arc<str>) -> Result<(), Error> {
    hub.set_record::<Tag>(Table::CONVERSATION_TAGS, user, &tag, None).await?;
    let owner = user.clone();
    for entries in hub.read(move |view| entries(view, &owner, &tag)).await?.chunks(ROWS) {
        let removed = entries.iter().map(|entry| (user.clone(), entry.name.clone(), None)).collect();
        hub.set_records::<Tagged>(Table::TAGGED_CONVERSATIONS, removed).await?;
    }
    Ok(())
}

/// Gives a tag to conversations, each with its pin within the tag: `Some(true)` pins it, `Some(false)`
/// releases it, and `None` leaves the pin as it is.
///
/// # Errors
/// If there is no such tag, it would have too many conversations, or the store fails.
pub async fn add(
    hub: &Hub,
    user: &UserKey,
    tag: Arc<str>,
    conversations: Vec<(Conversation, Option<bool>)>,
) -> Result<(), Error> {
    let owner = user.clone();
    let id = tag.clone();
    let current = hub.read(move |view| contents(view, &owner, &id)).await?.ok_or(Error::UnknownTag)?;
    let pins: BTreeMap<_, _> =
        current.tagged.into_iter().map(|entry| (entry.value.conversation, entry.value.pinned)).collect();

    let new: BTreeSet<_> = conversations
        .iter()
        .map(|(conversation, _)| conversation)
        .filter(|conversation| !pins.contains_key(conversation))
        .collect();
    if pins.len() + new.len() > MAX_TAGGED {
        return Err(Error::TooManyConversations);
    }

    let record = |(conversation, pinned): (Conversation, Option<bool>)| {
        let pinned = pinned.or_else(|| pins.get(&conversation).copied()).unwrap_or(false);
        (user.clone(), entry(&tag, &conversation), Some(Tagged { conversation, of: current.created, pinned }))
    };
    let records = conversations.into_iter().map(record).collect();
    Ok(hub.set_records(Table::TAGGED_CONVERSATIONS, records).await?)
}

/// Removes a tag from conversations.
pub async fn remove(
    hub: &Hub,
    user: &UserKey,
    tag: &str,
    conversations: &[Conversation],
) -> Result<(), Error> {
    let records =
        conversations.iter().map(|conversation| (user.clone(), entry(tag, conversation), None)).collect();
    Ok(hub.set_records::<Tagged>(Table::TAGGED_CONVERSATIONS, records).await?)
}
