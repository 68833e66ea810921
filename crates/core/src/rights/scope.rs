//! The claim `scope` of a client's token (a JWT), which lists what the token may do. What it does not name is
//! refused.
//!
//! With `"all": true`, it starts from the rights of a token without a scope, and the other keys override
//! these. For example, `{"all": true, "uploads": false}` takes away only uploads. `all` does not
//! include `calls`, because tokens that were issued before there were calls must not gain a right.

use crate::model::check_id;
use serde::Serialize;
use serde_json::{Map, Value};
use std::collections::{BTreeMap, BTreeSet};

/// Stands for all chatrooms that the scope does not name. It does not open *restricted* rooms. The code that
/// serves clients checks this, because only the store knows which rooms are restricted.
const ANY_ROOM: &str = "*";
const KEYS: &str = "all, private, groups, rooms, contacts, profile, uploads, push, calls, bot and guest";
/// Characters of a key that an error quotes.
const MAX_QUOTED: usize = 40;

/// What a token may do in a chatroom. Each right includes the earlier ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum RoomRight {
    /// Enter and read it.
    Read,
    /// Send messages.
    Write,
    /// Delete messages, mute and ban users, and set the slow mode.
    Moderate,
}

/// To whom a token may send private messages.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Partners {
    /// To nobody. Unlike an empty list, this gives no [mailbox](Scope::has_mailbox).
    #[default]
    Nobody,
    /// To the users with these ids.
    Only(BTreeSet<String>),
    /// To every user.
    Anybody,
}

impl Partners {
    /// Whether this user is among them.
    #[must_use]
    pub fn includes(&self, id: &str) -> bool {
        match self {
            Self::Nobody => false,
            Self::Only(ids) => ids.contains(id),
            Self::Anybody => true,
        }
    }

    pub(super) fn includes_somebody(&self) -> bool {
        match self {
            Self::Nobody => false,
            Self::Only(ids) => !ids.is_empty(),
            Self::Anybody => true,
        }
    }

    fn parse(value: &Value) -> Option<Self> {
        let id = |value| text_or_integer(value).filter(|id| check_id(id).is_ok());
        match value {
            Value::Bool(true) => Some(Self::Anybody),
            Value::Bool(false) => Some(Self::Nobody),
            Value::Array(ids) => ids.iter().map(id).collect::<Option<_>>().map(Self::Only),
            Value::Null | Value::Number(_) | Value::String(_) | Value::Object(_) => None,
        }
    }
}

impl Serialize for Partners {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Only(ids) => ids.serialize(serializer),
            Self::Nobody | Self::Anybody => serializer.serialize_bool(*self == Self::Anybody),
        }
    }
}

/// What a token may do. The default allows nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[expect(clippy::struct_excessive_bools, reason = "each is a key of the claim")]
pub struct Scope {
    /// Write private messages.
    pub private: Partners,
    /// Write and act in the groups of which the user is a member.
    pub groups: bool,
    /// The right in each chatroom, by its id or `*`.
    pub rooms: BTreeMap<String, RoomRight>,
    /// Find users, make friends, and create or join groups.
    pub contacts: bool,
    /// Change the user's name, picture and profile.
    pub profile: bool,
    /// Upload files.
    pub uploads: bool,
    /// Register for push notifications.
    pub push: bool,
    /// Make and take calls.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub calls: bool,
    /// Lifts the rate and the daily limits, and allows streams: messages that are sent in pieces.
    pub bot: bool,
    /// Not a right: it says that anybody can get such a token. Guests at one address share limits.
    pub guest: bool,
}

impl Scope {
    /// Reads the claim.
    ///
    /// # Errors
    /// A sentence that names the key that is wrong.
    pub fn parse(claim: &Value) -> Result<Self, String> {
        let keys = object(claim).ok_or("scope must be an object, such as {\"rooms\":{\"show\":\"read\"}}")?;
        let flag =
            |key: &str, value: &Value| value.as_bool().ok_or(format!("scope.{key} must be true or false"));

        let is_all = keys.get("all").map_or(Ok(false), |value| flag("all", value))?;
        let mut scope = if is_all { Self::all() } else { Self::default() };
        for (key, value) in &keys {
            match key.as_str() {
                "all" => {}
                "private" => {
                    let why = "scope.private must be true, false or a list of user ids";
                    scope.private = Partners::parse(value).ok_or(why)?;
                }
                "rooms" => scope.rooms.extend(rooms(value)?),
                "groups" => scope.groups = flag(key, value)?,
                "contacts" => scope.contacts = flag(key, value)?,
                "profile" => scope.profile = flag(key, value)?,
                "uploads" => scope.uploads = flag(key, value)?,
                "push" => scope.push = flag(key, value)?,
                "calls" => scope.calls = flag(key, value)?,
                "bot" => scope.bot = flag(key, value)?,
                "guest" => scope.guest = flag(key, value)?,
                _ => {
                    let quoted: String = key.chars().take(MAX_QUOTED).collect();
                    return Err(format!("scope has the unknown key {quoted:?}. Its keys are {KEYS}"));
                }
            }
        }

        if scope.bot && scope.guest {
            return Err("scope.bot and scope.guest exclude each other".into());
        }

        // `all` reads the mailbox, even if the other keys take away all writing.
        if is_all && !scope.has_mailbox() {
            scope.private = Partners::Only(BTreeSet::new());
        }
        // Notifications and calls show what arrives in the mailbox.
        if !scope.has_mailbox() {
            scope.push = false;
            scope.calls = false;
        }
        Ok(scope)
    }

    /// Whether the token reads the user's private chats, groups and system messages.
    #[must_use]
    pub fn has_mailbox(&self) -> bool {
        self.groups || self.private != Partners::Nobody
    }

    /// What a token without a scope may do, except calls.
    fn all() -> Self {
        Self {
            private: Partners::Anybody,
            groups: true,
            rooms: [(ANY_ROOM.into(), RoomRight::Write)].into(),
            contacts: true,
            profile: true,
            uploads: true,
            push: true,
            calls: false,
            bot: false,
            guest: false,
        }
    }

    /// The right in a chatroom. Its own entry takes precedence over `*`.
    #[must_use]
    pub fn room(&self, id: &str) -> Option<RoomRight> {
        self.rooms.get(id).or_else(|| self.rooms.get(ANY_ROOM)).copied()
    }
}

/// The members of an object. PHP writes an empty one as `[]`.
fn object(value: &Value) -> Option<Map<String, Value>> {
    let is_empty_list = value.as_array().is_some_and(Vec::is_empty);
    if is_empty_list { Some(Map::new()) } else { value.as_object().cloned() }
}

fn rooms(value: &Value) -> Result<BTreeMap<String, RoomRight>, String> {
    let listed = object(value).ok_or("scope.rooms must be an object, such as {\"show\":\"read\"}")?;
    let room = |(id, right): (String, Value)| {
        check_id(&id).map_err(|why| format!("an id in scope.rooms {why}"))?;
        let right = match right.as_str() {
            Some("read") => RoomRight::Read,
            Some("write") => RoomRight::Write,
            Some("moderate") => RoomRight::Moderate,
            _ => return Err(format!("scope.rooms[{id:?}] must be \"read\", \"write\" or \"moderate\"")),
        };
        Ok((id, right))
    };
    listed.into_iter().map(room).collect()
}

/// An id. Back ends with numbers as ids often do not quote them.
pub(crate) fn text_or_integer(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Number(number) if !number.is_f64() => Some(number.to_string()),
        _ => None,
    }
}
