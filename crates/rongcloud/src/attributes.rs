//! Attributes of chatrooms. The first pull in a room gets all of them, and later pulls get the changes.
//!
//! A *notice* tells a client to pull. An [`Entry`] is the vendor's form of an attribute.

use super::{
    frame::Call,
    link::{Link, Reply, conversation},
    notice::Notice,
    rooms,
    schema::{
        Entries, EntriesChanged, EntriesQuery, Entry, EntryChange, EntryChanges, KeyError, KeyVersion, Up,
    },
    sending,
    status::Failure,
};
use hongyan_core::{attributes::MAX_ATTRIBUTES, model::Kind, read::Attribute};
use hongyan_edge::protocol::{ClientRequest, Response, RoomRequest};

// Flags of `Entry::status`.
const AUTO_DELETE: i32 = 1;
const OVERWRITE: i32 = 2;
const REMOVED: i32 = 4;

/// The attributes of a room that a client has not pulled yet.
#[derive(Debug, Default)]
pub struct Changes {
    pub notice: Notice,
    /// The attributes that have changed. `None` if the client needs all: before its first pull, and after too
    /// many changes.
    changed: Option<Vec<Attribute>>,
}

impl Changes {
    pub fn add(&mut self, attribute: &Attribute) {
        if let Some(changed) = &mut self.changed {
            changed.retain(|old| old.key != attribute.key);
            changed.push(attribute.clone());
        }
        self.changed.take_if(|changed| changed.len() > MAX_ATTRIBUTES);
        self.notice.raise();
    }
}

fn entry(attribute: &Attribute) -> Entry {
    let flag = |on: bool, flag: i32| if on { flag } else { 0 };
    let time = attribute.at.millis() as i64;
    Entry {
        key: attribute.key.to_string(),
        value: attribute.value.as_deref().unwrap_or_default().to_owned(),
        // Without `OVERWRITE`, clients keep a value that another user has set.
        status: OVERWRITE
            | flag(attribute.auto_delete, AUTO_DELETE)
            | flag(attribute.value.is_none(), REMOVED),
        timestamp: time,
        uid: attribute.by.to_string(),
        version: time,
    }
}

/// Answers a pull with the attributes that have changed, or with all of them.
pub async fn pull(link: &Link, call: &Call) -> Reply {
    let EntriesQuery { timestamp } = link.dialect.decode(&call.payload)?;
    let changed = {
        let mut state = link.tap.lock();
        let changes = &mut state.rooms.get(&call.target).ok_or(Failure::NOT_IN_ROOM)?.attributes;
        // With the time 0, an application reads all attributes, which it can do at any time. That does not
        // replace the pull that a notice asks for, so the collected changes stay.
        if timestamp == 0 && changes.changed.is_some() {
            None
        } else {
            changes.notice = Notice::Quiet;
            changes.changed.replace(Vec::new())
        }
    };

    let b_full_update = changed.is_none();
    let attributes = match changed {
        Some(changed) => changed,
        None => {
            let info = RoomRequest::Info { room: call.target.as_str().into(), limit: Some(0), newest: false };
            let Response::RoomInfo { attributes, .. } = rooms::request(link, info).await? else {
                return Err(Failure::INTERNAL);
            };
            attributes
        }
    };
    let entries = attributes.iter().map(entry).collect();
    Ok(link.dialect.encode(&Entries { entries, b_full_update, sync_time: link.now().max(timestamp) }))
}

async fn set(link: &Link, call: &Call, entry: &Entry) -> Result<(), Failure> {
    let request = RoomRequest::SetAttribute {
        room: call.target.as_str().into(),
        key: entry.key.as_str().into(),
        value: call.topic.starts_with("set").then(|| entry.value.as_str().into()),
        force: entry.status & OVERWRITE != 0,
        auto_delete: entry.status & AUTO_DELETE != 0,
    };
    link.call(ClientRequest::Rooms(request)).await.map(drop).map_err(|error| Failure::of_attribute(&error))
}

/// Sends the message that announces a change. The change stays if the user may not send it.
async fn announce(link: &Link, call: &Call, message: Option<Up>, random: u64) {
    let Some(up) = message else { return };
    let Ok(room) = conversation(Kind::Chatroom.number().into(), &call.target) else { return };

    let draft = sending::Draft { to: room, up, is_status: false };
    if let Ok(pending) = sending::start(link, draft, random).await {
        let _ = sending::finish(pending, Kind::Chatroom).await;
    }
}

/// Sets or removes an attribute.
pub async fn change(link: &Link, call: &Call, random: u64) -> Reply {
    let EntryChange { entry, notification } = link.dialect.decode(&call.payload)?;
    set(link, call, &entry.ok_or(Failure::INVALID)?).await?;
    announce(link, call, notification, random).await;
    Ok(rooms::result(link))
}

/// Sets or removes several attributes. Returns the status, and the payload that names those that have failed.
pub async fn change_many(link: &Link, call: &Call, random: u64) -> Result<(u16, Vec<u8>), Failure> {
    let EntryChanges { entry: entries, notification } = link.dialect.decode(&call.payload)?;
    if entries.len() > MAX_ATTRIBUTES {
        return Err(Failure::TOO_MANY_CHANGES);
    }
    let mut result = EntriesChanged::default();
    for entry in entries {
        let changed = set(link, call, &entry).await;
        match changed {
            Ok(()) => result.keys_version.push(KeyVersion { version: link.now(), key: entry.key }),
            Err(Failure::NOT_IN_ROOM) => return Err(Failure::NOT_IN_ROOM),
            Err(Failure(code)) => {
                result.error_keys.push(KeyError { key: entry.key, error_code: code.into() });
            }
        }
    }

    if !result.keys_version.is_empty() {
        announce(link, call, notification, random).await;
    }
    let status = if result.error_keys.is_empty() { 0 } else { Failure::SOME_ATTRIBUTES_FAILED.0 };
    Ok((status, link.dialect.encode(&result)))
}
