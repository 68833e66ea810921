//! Exports the data of a user, page by page: the account, the uploaded files, then all that the user has
//! written or received in private.
//!
//! The last part is in the order of the node's log. Positions in the log differ between nodes, so one node
//! has to serve all pages.

use hongyan_core::{
    access::Reader,
    contacts,
    log::{Amend, Amendment, Body, GroupKey, Item, MemberSetting, Table},
    model::{Content, Conversation, Flags, Message, Timestamp, UserId, UserKey, json as plain},
    read::{self, Shown, View, records},
    reports,
    store::{Result as StoreResult, Seq, StoreError, UserPage, has_complete_lists, items_of},
};
use hongyan_hub::Hub;
use hongyan_interfaces::files::{FileId, FileStore};
use serde_json::{
    Map, Value, json,
    value::{RawValue, to_raw_value},
};

/// Files on a page.
const FILES_PER_PAGE: usize = 1_000;
/// A page of messages ends after this many of them, or after this many bytes.
const MAX_PAGE_ITEMS: usize = 1_000;
const MAX_PAGE_BYTES: usize = 2 << 20;
/// A page also ends after this many reads of candidates. It is empty if none of them is exported, such as
/// read marks.
const MAX_READS: usize = 50;
/// Positions of the log that one read covers while the user's lists are incomplete.
const SCANNED_PER_READ: Seq = 4_000;

/// Where a page begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// At the beginning.
    Account,
    /// After this file. `None`: at the first file.
    Files(Option<FileId>),
    /// After this position in the log of the node with this id.
    Log(u64, Seq),
}

impl Place {
    /// Parses the result of [`Self::token`].
    #[must_use]
    pub fn parse(token: &str) -> Option<Self> {
        match token.split_once('-')? {
            ("f", "") => Some(Self::Files(None)),
            ("f", id) => Some(Self::Files(Some(id.parse().ok()?))),
            (node, seq) => Some(Self::Log(node.parse().ok()?, seq.parse().ok()?)),
        }
    }

    /// As a text.
    #[must_use]
    pub fn token(self) -> String {
        match self {
            Self::Account => String::new(),
            Self::Files(after) => format!("f-{}", after.map_or_default(|id| id.to_string())),
            Self::Log(node, seq) => format!("{node}-{seq}"),
        }
    }
}

/// Why a page cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum NotExported {
    /// Positions in the log differ between nodes.
    #[error("belongs to another node. Request all pages from the same node")]
    OtherNode,
    /// The store has failed.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// A page of JSON objects, each with a `type`, and where the next one begins. `base` is the node's public
/// address.
///
/// # Errors
/// If the store cannot be read, or `place` comes from another node.
pub async fn page(
    hub: &Hub,
    files: &dyn FileStore,
    user: &UserKey,
    place: Place,
    base: &str,
) -> Result<(Vec<Box<RawValue>>, Option<Place>), NotExported> {
    let key = user.clone();
    let node = u64::from(hub.node().0);

    match place {
        Place::Account => {
            let account = hub.read(move |view| account(view, &key)).await?;
            Ok((vec![object(&account, None)], Some(Place::Files(None))))
        }
        Place::Files(after) => {
            let (items, last) = uploaded(files, user, after, base).await?;
            let next = if last.is_some() { Place::Files(last) } else { Place::Log(node, 0) };
            Ok((items, Some(next)))
        }
        Place::Log(token_node, _) if token_node != node => Err(NotExported::OtherNode),
        Place::Log(_, after) => {
            let reading = hub.clone();
            let (items, next) = hub.read(move |view| written(&reading, view, &key, after)).await?;
            Ok((items, next.map(|seq| Place::Log(node, seq))))
        }
    }
}

/// A page of the user's files, and the file after which the next one begins.
async fn uploaded(
    files: &dyn FileStore,
    user: &UserKey,
    after: Option<FileId>,
    base: &str,
) -> StoreResult<(Vec<Box<RawValue>>, Option<FileId>)> {
    let page = files
        .of_user(user, after, FILES_PER_PAGE)
        .await
        .map_err(|error| StoreError::Failed(error.to_string()))?;

    let mut items = Vec::new();
    for file in &page.files {
        let fields = json!({
            "type": "file",
            "name": file.name,
            "size": file.size,
            "mediaType": file.media_type,
            "time": file.at,
            "url": files.link(file.id, base),
        });
        items.push(object(&fields, None));
    }
    Ok((items, page.next))
}

fn named(conversation: &Conversation) -> Value {
    json!({"conversationType": conversation.kind.number(), "targetId": conversation.target})
}

/// The profile, the memberships and the settings of a user.
fn account(view: View<'_>, user: &UserKey) -> StoreResult<Value> {
    let profile = read::profile(view, user)?;
    let settings = read::settings(view, user)?;
    let groups = groups(view, user)?;
    let records = personal_records(view, user)?;
    let group_texts = group_texts(view, user)?;
    let room_attributes = room_attributes(view, user)?;
    let reported_messages = reported_messages(view, user)?;

    Ok(json!({
        "type": "account",
        "userId": user.id(),
        "name": profile.name,
        "portraitUri": profile.portrait,
        "registered": profile.registered.map(Timestamp::millis),
        "groups": groups,
        "groupTexts": group_texts,
        "chatroomAttributes": room_attributes,
        "blocked": read::blocks(view, user)?,
        "reports": reported_messages,
        "reportedUsers": reported_users(view, user)?,
        "markedUnread": settings.marked_unread.iter().map(named).collect::<Vec<_>>(),
        "pinned": settings.pinned.iter().map(named).collect::<Vec<_>>(),
        "doNotDisturb": settings.do_not_disturb.iter().map(named).collect::<Vec<_>>(),
        "settings": records,
    }))
}

/// The user's groups, with the user's roles and own names for them.
fn groups(view: View<'_>, user: &UserKey) -> StoreResult<Vec<Value>> {
    let mut groups = Vec::new();
    for (group, name) in read::groups(view, user)? {
        let mut fields =
            json!({"conversationType": group.kind.number(), "targetId": group.target, "name": name});
        if let Ok(id) = user.sibling(&group.target) {
            let key = GroupKey::new(group.kind, id);
            if let Some(remark) = read::member_setting(view, &key, MemberSetting::Remark, user.id())? {
                fields["remark"] = json!(remark.text());
            }
            if read::subject(view, &key)?.is_some() {
                fields["role"] = json!(read::roles::of(view, &key, user.id())?.word());
            }
        }
        groups.push(fields);
    }
    Ok(groups)
}

/// The user's records, by the names of their tables. Empty tables are omitted.
fn personal_records(view: View<'_>, user: &UserKey) -> StoreResult<Map<String, Value>> {
    let mut tables = Map::new();
    // The lists of friend and group requests are left out, because they are only an index of other records.
    for (table, name) in Table::personal().filter(|(table, _)| *table != Table::REQUEST_LISTS) {
        let values: Map<_, _> = records::of::<plain::Plain>(view, table, user)?
            .into_iter()
            .map(|record| (record.name.to_string(), record.value.0))
            .collect();
        if !values.is_empty() {
            tables.insert(name.to_owned(), values.into());
        }
    }
    Ok(tables)
}

/// The texts of groups that the user has written, such as announcements.
fn group_texts(view: View<'_>, user: &UserKey) -> StoreResult<Vec<Value>> {
    let texts = contacts::groups::texts_by(view, user)?.into_iter().map(|(group, name, text)| {
        json!({"groupId": group, "name": name, "text": text.text, "time": text.at.millis()})
    });
    Ok(texts.collect())
}

fn room_attributes(view: View<'_>, user: &UserKey) -> StoreResult<Vec<Value>> {
    let attributes = read::attributes_by(view, user)?.into_iter().map(|(room, attribute)| {
        json!({
            "chatroomId": room,
            "key": attribute.key,
            "value": attribute.value,
            "time": attribute.at.millis(),
        })
    });
    Ok(attributes.collect())
}

fn reported_messages(view: View<'_>, user: &UserKey) -> StoreResult<Vec<Value>> {
    let reports = reports::made_by(view, user)?.into_iter().map(|(report, evidence)| {
        json!({"messageUID": evidence.id.to_string(), "reason": report.reason, "time": report.at.millis()})
    });
    Ok(reports.collect())
}

fn reported_users(view: View<'_>, user: &UserKey) -> StoreResult<Vec<Value>> {
    let reports = reports::people::made_by(view, user)?.into_iter().map(|made| {
        json!({"userId": made.copy.user, "reason": made.report.reason, "time": made.report.at.millis()})
    });
    Ok(reports.collect())
}

/// A page of the user's items after the log position `after`, and the position after which the next one
/// begins.
fn written(
    hub: &Hub,
    view: View<'_>,
    user: &UserKey,
    mut after: Seq,
) -> StoreResult<(Vec<Box<RawValue>>, Option<Seq>)> {
    let reader = view.reader(user)?;
    let read = if has_complete_lists(view.store)? { listed } else { scanned };

    // The log up to `trimmed` has expired.
    after = after.max(view.store.state()?.trimmed);

    let mut objects = Vec::new();
    let mut bytes = 0;
    for _ in 0..MAX_READS {
        if after >= view.end.seq {
            break;
        }
        let candidates = hub.give_way(|| read(view, user, after))?;

        let mut shown = Shown::new(view);
        for (seq, item) in candidates.items {
            if !belongs_to(reader, &item, &mut shown)? || is_duplicate_import(view, &item)? {
                continue;
            }
            let item = read::quotes::without_recalled_quote(view, item)?;
            let Some(object) = exported(&item) else { continue };

            objects.push(object);
            bytes += item.weight();
            if objects.len() >= MAX_PAGE_ITEMS || bytes >= MAX_PAGE_BYTES {
                return Ok((objects, Some(seq)));
            }
        }
        after = candidates.end;
    }
    Ok((objects, (after < view.end.seq).then_some(after)))
}

/// The next candidates after a position, from the user's lists.
fn listed(view: View<'_>, user: &UserKey, after: Seq) -> StoreResult<UserPage> {
    items_of(view.store, UserId::of(user), after, view.end.seq)
}

/// The next candidates after a position, from a scan of the log. An item that concerns a user contains the
/// user's id, so a search for these bytes finds all of them.
fn scanned(view: View<'_>, user: &UserKey, after: Seq) -> StoreResult<UserPage> {
    let upto = view.end.seq.min(after.saturating_add(SCANNED_PER_READ));
    let items =
        view.store.log_containing(user.id().as_bytes(), after, upto, MAX_PAGE_ITEMS, MAX_PAGE_BYTES)?;
    Ok(UserPage { end: items.last().map_or(upto, |(seq, _)| *seq), items })
}

/// Whether the exported user, `reader`, has written an item, or has received it in private and still sees it.
fn belongs_to(reader: Reader<'_>, item: &Item, shown: &mut Shown<'_>) -> StoreResult<bool> {
    let about = item.concerned();

    // Others still see what the user has written, so that is exported even if the user has deleted it. The
    // exception is a change of a message that has expired.
    if about.user == reader.id() && !shown.amends_expired(item)? {
        return Ok(true);
    }
    Ok(about.other == Some(reader.id()) && reader.sees(item) && !shown.is_deleted(reader, item)?)
}

/// Two nodes can have imported the same message. Only the copy that the history shows is exported.
fn is_duplicate_import(view: View<'_>, item: &Item) -> StoreResult<bool> {
    if !item.is_imported() {
        return Ok(false);
    }
    let about = item.concerned();
    let chosen = read::message(view, about.conversation, about.message, |_| true)?;
    Ok(chosen.is_none_or(|chosen| chosen.id != item.id))
}

/// An object with these fields. Its content keeps long numbers as they were written.
fn object(fields: &Value, content: Option<&Content>) -> Box<RawValue> {
    #[derive(serde::Serialize)]
    struct Object<'a> {
        #[serde(skip_serializing_if = "Option::is_none")]
        content: Option<Box<RawValue>>,
        #[serde(flatten)]
        fields: &'a Value,
    }

    let content = content.map(|content| String::from_utf8_lossy(content.json())).map(|text| {
        match plain::parse(&*text) {
            Ok(_) => RawValue::from_string(plain::compact(&text, usize::MAX)),
            // A content with a number such as 1e999 is exported as its text.
            Err(_) => to_raw_value(&text),
        }
    });
    content
        .transpose()
        .and_then(|content| to_raw_value(&Object { content, fields }))
        .expect("an object can be serialised")
}

/// An item as a JSON object. `None` for the kinds that are not exported.
fn exported(item: &Item) -> Option<Box<RawValue>> {
    let (mut fields, content) = match &item.body {
        Body::Message(message) => (message_fields(message), Some(&message.content)),
        Body::Recall(recall) => {
            (json!({"type": "recall", "userId": recall.from.id(), "extra": recall.extra}), None)
        }
        Body::Amendment(amendment) => amendment_fields(amendment)?,
        _ => return None,
    };

    fields["messageUID"] = item.concerned().message.to_string().into();
    fields["time"] = item.at().millis().into();
    Some(object(&fields, content))
}

fn message_fields(message: &Message) -> Value {
    let mut fields = json!({
        "type": "message",
        "conversationType": message.kind.number(),
        "fromUserId": message.from.id(),
        "targetId": message.to,
        "objectName": message.class,
    });

    for (name, text) in message.push_texts() {
        fields[name] = text.into();
    }
    if let Some(push) = message.push.as_ref().filter(|push| !push.data.is_empty()) {
        fields["pushData"] = json!(push.data);
    }
    if message.flags.has(Flags::DIRECTED) {
        fields["toUserIds"] = json!(message.only);
    }
    fields
}

/// The fields of a change of a message, and the new content if it is an edit. `None` for deletions.
fn amendment_fields(amendment: &Amendment) -> Option<(Value, Option<&Content>)> {
    let by = amendment.by.id();
    match &amendment.change {
        Amend::Edit(content) => Some((json!({"type": "edit", "userId": by}), Some(content))),
        Amend::Reaction(emoji, on) => {
            Some((json!({"type": "reaction", "userId": by, "content": {"emoji": emoji, "on": on}}), None))
        }
        Amend::Expansion(keys) => {
            let keys: Value = keys.iter().map(|(key, value)| (key.to_string(), json!(value))).collect();
            Some((json!({"type": "expansion", "userId": by, "content": keys}), None))
        }
        Amend::Hide | Amend::Clear | Amend::Erased => None,
    }
}
