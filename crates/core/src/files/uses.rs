//! Records the *uses* of each uploaded file. A use is a message, or the subject of a group, that has or had
//! the file's download link. Uses need records, because a recall erases the content of a message, and the link
//! with it.
//!
//! The use in a message belongs to its sender, so a node can record it before it knows the file.
//!
//! | name of the record in [`Table::FILE_USES`] | value |
//! | --- | --- |
//! | `file/FILE/MESSAGE`, `file/FILE/subject` | [`Use`] |
//! | `message/MESSAGE/FILE` | `true`. It lets a recall find the file |
//!
//! Every node that stores a message writes these records, unless it has them already. Each write is
//! a *revision*: its timestamp follows from the message and not from the clock, so a node that is behind
//! cannot undo what another one has recorded later. Readers of the log skip imported messages, so the import
//! writes [their records](of_imported).

use super::{
    Cause, Id, Standing, Status, Use, copiers, deletions, fate, has_links, linked, links_in, named_by,
    removals,
};
use crate::{
    interactive::card::Card,
    log::{Amend, Amended, Body, Concerned, FactKey, FactValue, GroupSetting, Item, Table},
    model::{ConversationId, Flags, Kind, Message, MessageId, Timestamp, UserId, UserKey},
    read::{
        self, Subject, View,
        records::{self, Record},
    },
    store::{self, Result},
};
use serde::Serialize;
use std::{fmt, sync::Arc};

/// Where a file is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Place {
    /// In a message.
    Message(ConversationId, MessageId),
    /// In the subject of any group.
    Subject,
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Message(conversation, id) => write!(f, "{:032x}-{:032x}", conversation.0, id.0),
            Self::Subject => f.write_str("subject"),
        }
    }
}

impl Place {
    fn parse(text: &str) -> Option<Self> {
        let Some((conversation, id)) = text.split_once('-') else { return Some(Self::Subject) };
        Some(Self::Message(ConversationId(hexadecimal(conversation)?), MessageId(hexadecimal(id)?)))
    }
}

fn hexadecimal(text: &str) -> Option<u128> {
    u128::from_str_radix(text, 16).ok()
}

/// Identifies a use.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct UseKey {
    /// The sender of the message. For a subject, the uploader.
    pub owner: UserKey,
    /// The file.
    pub file: Id,
    /// Where it is used.
    pub place: Place,
}

/// A link in an item.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// The sender of the message, or the group that has the subject.
    pub by: UserKey,
    /// The file that it names.
    pub file: Id,
    /// The link as it is written.
    pub url: String,
    place: Place,
    value: Use,
}

/// A new value of a record, which takes effect just after the time `replaces`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Revision {
    /// The record.
    pub key: FactKey,
    /// Its value.
    pub value: FactValue,
    /// The time of the fact that it replaces, or of the item with the link if that is later or there is no
    /// fact.
    pub replaces: Timestamp,
}

impl Revision {
    /// The erasure of `user` covers the record.
    pub(super) fn new(key: FactKey, user: &UserKey, value: &impl Serialize, replaces: Timestamp) -> Self {
        // Encoding these types cannot fail.
        let value = serde_json::to_string(value).unwrap_or_default().into();
        let value = FactValue::Attribute { value, by: user.id().into(), auto_delete: false };
        Self { key, value, replaces }
    }
}

/// Whether an item can begin or end a use. It parses only the contents of cards, so it is cheap enough for
/// every message.
#[must_use]
pub fn is_relevant(item: &Item) -> bool {
    match &item.body {
        Body::Message(message) if message.is_imported() => message.flags.has(Flags::RECALLED),
        Body::Message(message) => has_links(&message.class) || has_picture_card(message),
        Body::Amendment(amendment) => matches!(amendment.change, Amend::Edit(_) | Amend::Erased),
        Body::Recall(_) => true,
        Body::Fact(key, _) => matches!(key, FactKey::Group(GroupSetting::Subject, _)),
        Body::Read(_) | Body::Membership(_) | Body::Event(_) | Body::Unreadable => false,
    }
}

fn has_picture_card(message: &Message) -> bool {
    Card::of(message).is_some_and(|(card, _)| card.picture.is_some())
}

/// The sender of the message that an item is, edits or recalls. For a subject, its group.
#[must_use]
pub fn sender(item: &Item) -> Option<UserKey> {
    match &item.body {
        Body::Message(message) => Some(message.from.clone()),
        Body::Amendment(amendment) => amendment.by.sibling(&amendment.sender).ok(),
        Body::Recall(recall) => Some(recall.from.clone()),
        Body::Fact(key, _) => Some(key.user().clone()),
        Body::Read(_) | Body::Membership(_) | Body::Event(_) | Body::Unreadable => None,
    }
}

fn place(item: &Item) -> Place {
    if item.body.is_fact() {
        return Place::Subject;
    }
    Place::Message(item.concerned().conversation, item.concerned().message)
}

/// The message at a place, if `from` has sent it and this node has it.
fn message(view: View<'_>, from: &UserKey, place: Place) -> Result<Option<Arc<Item>>> {
    let Place::Message(conversation, id) = place else { return Ok(None) };
    let from = UserId::of(from);
    read::message(view, conversation, id, |item| item.concerned().user == from)
}

/// The receiver of the `message` in this item, if it is a system message.
fn system_receiver(item: &Item, message: &Message) -> Option<UserId> {
    if message.kind == Kind::System { item.concerned().other } else { None }
}

/// The links in a message, an edit or a subject.
pub fn links(view: View<'_>, item: &Item) -> Result<Vec<Link>> {
    let Some(by) = sender(item) else { return Ok(Vec::new()) };
    let place = place(item);
    let at = item.at();
    let mut value = Use { status: Status::Shown, has_expired: false, sent: at, named: at, receiver: None };

    let urls = match &item.body {
        Body::Message(message) => {
            value.receiver = system_receiver(item, message);
            links_in(&message.class, &message.content.text())
        }
        Body::Amendment(amendment) => {
            // Only the original has the class. If it is missing here, the node that has accepted the edit
            // records the use.
            let original = message(view, &by, place)?;
            let (Amend::Edit(content), Some(original)) = (&amendment.change, original) else {
                return Ok(Vec::new());
            };
            let Some(message) = original.message() else { return Ok(Vec::new()) };
            value.sent = message.at;
            value.receiver = system_receiver(&original, message);
            links_in(&message.class, &content.text())
        }
        Body::Fact(_, fact) => {
            value.status = Status::Subject;
            let Some(Subject { picture, link, .. }) = records::value(fact) else { return Ok(Vec::new()) };
            picture.iter().chain(&link).map(ToString::to_string).collect()
        }
        Body::Recall(_) | Body::Read(_) | Body::Membership(_) | Body::Event(_) | Body::Unreadable => {
            Vec::new()
        }
    };
    let link = |url: String| Some(Link { by: by.clone(), file: named_by(&url)?, url, place, value });
    let mut links: Vec<_> = urls.into_iter().filter_map(link).collect();
    links.dedup_by_key(|link| link.file);
    Ok(links)
}

/// The records for the use of a file in an imported message. They are written after the message, because a use
/// without its message can count as expired.
#[must_use]
pub fn of_imported(message: &Message, file: Id) -> Vec<Revision> {
    let Message { from, kind, to, at, .. } = message;
    let about = Concerned::messages(from, *kind, to);
    let place = Place::Message(about.conversation, MessageId::of_stored(from, message.cid));
    let receiver = about.other.filter(|_| *kind == Kind::System);
    let value = Use { status: Status::Shown, has_expired: false, sent: *at, named: *at, receiver };
    UseKey { owner: from.clone(), file, place }.first_revisions(&value)
}

impl Link {
    /// The records for this link. Empty if they are up to date.
    ///
    /// * `uploader`: `None` if this node does not know the file yet.
    /// * `with_copies`: whether the message of another user than the uploader can keep the file.
    pub fn revisions(
        &self,
        view: View<'_>,
        uploader: Option<&UserKey>,
        with_copies: bool,
    ) -> Result<Vec<Revision>> {
        // A back end has an empty id, and its files stay.
        if uploader.is_some_and(|uploader| uploader.app() != self.by.app() || uploader.id().is_empty()) {
            return Ok(Vec::new());
        }

        match (self.place, uploader) {
            (Place::Subject, Some(uploader)) => self.revisions_of(view, uploader),
            (Place::Message(..), Some(uploader)) if *uploader == self.by => self.revisions_of(view, uploader),
            (Place::Message(..), _) if with_copies => {
                let copier = copiers::revision(view, self.file, &self.by, self.value.named)?;
                Ok(copier.into_iter().chain(self.revisions_of(view, &self.by)?).collect())
            }
            (Place::Message(..), None) => self.revisions_of(view, &self.by),
            // No recall erases a subject, so the node with the file will see this one.
            (Place::Subject, None) | (Place::Message(..), Some(_)) => Ok(Vec::new()),
        }
    }

    fn revisions_of(&self, view: View<'_>, owner: &UserKey) -> Result<Vec<Revision>> {
        let use_key = UseKey { owner: owner.clone(), file: self.file, place: self.place };
        let named = self.value.named;
        Ok(match use_key.read(view)? {
            None => use_key.first_revisions(&self.value),
            // A later edit has the link, so the use is shown again. Moderation is final.
            Some((known, at)) if known.named < named && known.status != Status::Moderated => {
                vec![use_key.revision(use_key.key_by_file(), &self.value, at.max(named))]
            }
            Some(_) => Vec::new(),
        })
    }
}

impl UseKey {
    /// The use whose `file/…` record has this owner and name. `None` for other names.
    #[must_use]
    pub fn parse(owner: &UserKey, name: &str) -> Option<Self> {
        let (file, place) = name.strip_prefix("file/")?.split_once('/')?;
        Some(Self { owner: owner.clone(), file: hexadecimal(file)?, place: Place::parse(place)? })
    }

    fn record(&self, name: String) -> FactKey {
        FactKey::Record(Table::FILE_USES, self.owner.clone(), name.into())
    }

    /// The key of the record that has the [`Use`].
    fn key_by_file(&self) -> FactKey {
        self.record(format!("file/{:032x}/{}", self.file, self.place))
    }

    /// The key of the record by which a recall finds the file.
    fn key_by_message(&self) -> FactKey {
        self.record(format!("message/{}/{:032x}", self.place, self.file))
    }

    fn revision(&self, key: FactKey, value: &impl Serialize, replaces: Timestamp) -> Revision {
        Revision::new(key, &self.owner, value, replaces)
    }

    /// The records of a new use.
    fn first_revisions(&self, value: &Use) -> Vec<Revision> {
        vec![
            self.revision(self.key_by_message(), &true, value.named),
            self.revision(self.key_by_file(), value, value.named),
        ]
    }

    /// The keys of its records that exist, for their removal when the file is gone. The one that a scan of the
    /// uses finds comes last, so that an interrupted removal is repeated.
    pub fn records(&self, view: View<'_>) -> Result<Vec<FactKey>> {
        let keys = [self.key_by_message(), copiers::key(self.file, &self.owner), self.key_by_file()];
        let facts = view.store.facts_of(&keys)?;
        Ok(keys.into_iter().zip(facts).filter_map(|(key, fact)| fact?.value.map(|_| key)).collect())
    }

    /// The recorded use, and the time of its fact.
    fn read(&self, view: View<'_>) -> Result<Option<(Use, Timestamp)>> {
        let fact = view.store.fact(&self.key_by_file())?;
        Ok(fact.and_then(|fact| Some((records::value(&fact)?, fact.at))))
    }

    /// Compares the record with its message. Returns the use as it is now, and the revision if the record is
    /// outdated. `None` if the use has no record.
    pub fn check(&self, view: View<'_>) -> Result<Option<(Use, Option<Revision>)>> {
        let Some((known, at)) = self.read(view)? else { return Ok(None) };
        let seen = self.observe(view, known)?;
        // Here the state only moves on: from shown to expired, to recalled, to moderated. The node that has
        // written the record may have seen more than this one. Only a later edit with the link moves it back.
        let moves_on = match (known.status, seen.status) {
            (Status::Shown, _) | (Status::Ended, Status::Moderated) => true,
            (Status::Ended, Status::Ended) => !seen.has_expired,
            (Status::Ended | Status::Moderated | Status::Subject, _) => false,
        };

        let current = if moves_on { seen } else { known };
        let revision = (current != known).then(|| self.revision(self.key_by_file(), &current, at));
        Ok(Some((current, revision)))
    }

    /// The revision for a recall that comes after the expiry of its message, which [`Self::check`] cannot see.
    pub fn recall_expired(&self, view: View<'_>) -> Result<Option<Revision>> {
        let expired = self.read(view)?.filter(|(known, _)| known.has_expired);
        Ok(expired
            .map(|(known, at)| self.revision(self.key_by_file(), &Use { has_expired: false, ..known }, at)))
    }

    /// The use as this node sees its message. One that has not arrived yet counts as shown.
    fn observe(&self, view: View<'_>, known: Use) -> Result<Use> {
        let with = |status| Use { status, has_expired: false, ..known };
        if let Some(receiver) = known.receiver
            && view.store.erasure(receiver)? >= Some(known.sent)
        {
            return Ok(with(Status::Ended));
        }

        let Some(item) = message(view, &self.owner, self.place)? else {
            let has_expired = known.sent <= expired_until(view)?;
            return Ok(if has_expired {
                Use { has_expired, ..with(Status::Ended) }
            } else {
                with(Status::Shown)
            });
        };
        if deletions::is_deleted_by_site(view, &item)? {
            return Ok(with(Status::Moderated));
        }
        // A message is blank if its content was removed, as by a recall.
        let has_ended =
            item.is_blank() || removals::covers(view, &item)? || self.is_edited_out(view, &item, &known)?;
        Ok(with(if has_ended { Status::Ended } else { Status::Shown }))
    }

    /// Whether the current content is a later edit without the link.
    fn is_edited_out(&self, view: View<'_>, item: &Item, known: &Use) -> Result<bool> {
        let Some(message) = item.message() else { return Ok(false) };
        let mut amendments = read::amendments(view, item.concerned().conversation, item.concerned().message)?;
        // Different senders can use one id. Keep the amendments of this sender's message: `erased_by`
        // identifies a message by id, conversation and sender.
        amendments.retain(|amendment| amendment.erased_by() == item.erased_by());

        let edit = Amended::of(&amendments, message.marks.locked).and_then(|amended| amended.edit);
        // An imported message uses the links in all its fields.
        let has_link = |content: &str| {
            linked(&message.class, content).contains(&self.file)
                || message.is_imported() && content.contains(&format!("{:032x}", self.file))
        };
        Ok(edit.is_some_and(|(content, at)| at > known.named && !has_link(&content.text())))
    }
}

/// The time up to which retention has deleted messages at this node.
pub fn expired_until(view: View<'_>) -> Result<Timestamp> {
    Ok(read::expired_until(view)?.max(store::expired_before(view.store)?))
}

/// The uses in the message that an item is, edits or recalls.
pub fn of_message(view: View<'_>, item: &Item) -> Result<Vec<UseKey>> {
    let (Some(owner), place @ Place::Message(..)) = (sender(item), place(item)) else {
        return Ok(Vec::new());
    };
    at_places(view, &owner, &place.to_string())
}

/// The uses that a change of the record with this owner and name concerns.
pub fn of_record(view: View<'_>, owner: &UserKey, name: &str) -> Result<Vec<UseKey>> {
    match name.strip_prefix(deletions::PREFIX) {
        Some(places) => at_places(view, owner, places),
        None => Ok(UseKey::parse(owner, name).into_iter().collect()),
    }
}

/// The uses of `owner` whose places begin with `prefix`.
fn at_places(view: View<'_>, owner: &UserKey, prefix: &str) -> Result<Vec<UseKey>> {
    let parse = |name: &str| {
        let (place, file) = name.strip_prefix("message/")?.split_once('/')?;
        Some(UseKey { owner: owner.clone(), file: hexadecimal(file)?, place: Place::parse(place)? })
    };
    let entries = records::below::<bool>(view, Table::FILE_USES, owner, &format!("message/{prefix}"))?;
    Ok(entries.iter().filter_map(|record| parse(&record.name)).collect())
}

/// One user's recorded uses of a file.
fn of_user(view: View<'_>, owner: &UserKey, file: Id) -> Result<Vec<Record<Use>>> {
    records::below(view, Table::FILE_USES, owner, &format!("file/{file:032x}/"))
}

/// All recorded uses of a file: those of its uploader, and the copies of other users.
pub fn of_file(view: View<'_>, uploader: &UserKey, file: Id) -> Result<Vec<UseKey>> {
    let mut uses = Vec::new();
    for owner in copiers::of(view, uploader, file)?.iter().chain([uploader]) {
        let records = of_user(view, owner, file)?;
        uses.extend(records.iter().filter_map(|record| UseKey::parse(owner, &record.name)));
    }
    Ok(uses)
}

/// The [`fate()`] of a file by its recorded uses. Any number of users can have copies, so these are read only
/// if they can keep the file, and only until one does.
pub fn fate_of(view: View<'_>, standing: Standing, uploader: &UserKey, file: Id) -> Result<Option<Cause>> {
    let uses_of = |user: &UserKey| -> Result<Vec<Use>> {
        Ok(of_user(view, user, file)?.into_iter().map(|record| record.value).collect())
    };
    let own = uses_of(uploader)?;
    let without_copies = fate(standing, &own, &[]);

    if without_copies == Some(Cause::Unused) && own.iter().any(|one| one.has_expired) {
        for copier in copiers::of(view, uploader, file)? {
            if fate(standing, &own, &uses_of(&copier)?).is_none() {
                return Ok(None);
            }
        }
    }
    Ok(without_copies)
}

#[cfg(test)]
mod tests;
