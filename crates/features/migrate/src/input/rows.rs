//! The tables of users, members, profiles, friends, owners and conversations.

use super::{
    Entry, Sink, Stopped,
    table::{self, Cell, Column},
    time,
};
use crate::batch::{Friend, Member, Owner, Profile, User};
use hongyan_core::model::{Kind, Timestamp, check_id};
use std::path::Path;

const fn required(names: &'static [&'static str]) -> Column {
    Column { names, is_required: true }
}

const fn optional(names: &'static [&'static str]) -> Column {
    Column { names, is_required: false }
}

pub(super) const USERS: [Column; 4] = [
    required(&["userId"]),
    optional(&["name", "userName"]),
    optional(&["portraitUri", "portraitUrl", "portrait"]),
    optional(&["token"]),
];
const MEMBERS: [Column; 5] = [
    required(&["groupId"]),
    required(&["userId"]),
    optional(&["groupName"]),
    optional(&["joinTime", "joinedAt", "joined"]),
    optional(&["nickname"]),
];
const PROFILES: [Column; 3] =
    [required(&["userId"]), optional(&["userProfile"]), optional(&["userExtProfile"])];
const FRIENDS: [Column; 5] = [
    required(&["userId"]),
    required(&["targetId", "friendId"]),
    optional(&["remarkName", "remark"]),
    optional(&["friendExtProfile"]),
    optional(&["time"]),
];
const OWNERS: [Column; 7] = [
    required(&["groupId"]),
    required(&["owner"]),
    optional(&["managers"]),
    optional(&["groupProfile"]),
    optional(&["groupExtProfile"]),
    optional(&["permissions"]),
    optional(&["createTime"]),
];
const CONVERSATIONS: [Column; 3] =
    [required(&["conversationType", "type"]), required(&["userId"]), required(&["targetId"])];

/// A conversation whose history is queried.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Conversation {
    pub kind: Kind,
    /// The user as whom it is read.
    pub user: String,
    /// The other user, the group or the chatroom.
    pub target: String,
}

/// Whether a spreadsheet has formatted an id as a number: `1.38E+10`, `1001.0` or `1,001`. Only the first form is unmistakable.
fn is_formatted(cell: &Cell) -> bool {
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    if let Some((mantissa, exponent)) = cell.text.split_once(['E', 'e']) {
        let exponent = exponent.strip_prefix('+').or((!is_digits(mantissa)).then_some(exponent));
        return mantissa.splitn(2, ['.', ',']).all(is_digits) && exponent.is_some_and(is_digits);
    }
    let Some((first, rest)) = cell.text.split_once(['.', ',']).filter(|_| !cell.is_string) else {
        return false;
    };
    let is_grouped =
        cell.text.contains(',') && rest.split(',').all(|group| group.len() == 3 && is_digits(group));
    is_digits(first) && (is_grouped || matches!(rest, "0" | "00"))
}

pub(super) fn id(name: &str, cell: Cell) -> Result<String, String> {
    check_id(&cell.text).map_err(|bad| format!("{name} {bad}"))?;
    if is_formatted(&cell) {
        let advice = "Export the table again, with this column as text";
        return Err(format!(
            "{name} is {}: a spreadsheet has turned the id into a number. {advice}",
            cell.text
        ));
    }
    if !cell.is_string && cell.text.contains(r"\\") {
        return Err(format!("{name} has two backslashes, as MySQL writes one. Export JSON lines instead"));
    }
    Ok(cell.text)
}

fn read<const N: usize, T>(
    path: &Path,
    columns: &[Column; N],
    sink: Sink<'_, T>,
    row: impl Fn([Cell; N]) -> Result<T, String>,
) -> Result<(), Stopped> {
    table::read_file(path, columns, &mut |place, entry| {
        let entry = match entry {
            Entry::Row(cells) => row(cells).into(),
            Entry::Decided(outcome) => Entry::Decided(outcome),
            Entry::Remark(text) => Entry::Remark(text),
        };
        sink(place, entry)
    })
}

/// Reads a table of users.
///
/// # Errors
/// If `sink` has stopped.
pub fn users(path: &Path, sink: Sink<'_, User>) -> Result<(), Stopped> {
    read(path, &USERS, sink, |[user, name, portrait, token]| {
        Ok(User { id: id("userId", user)?, name: name.text, portrait: portrait.text, token: token.text })
    })
}

/// Reads a table of members. `zone` is that of times without one, in minutes east of UTC.
///
/// # Errors
/// If `sink` has stopped.
pub fn members(path: &Path, zone: i32, sink: Sink<'_, Member>) -> Result<(), Stopped> {
    read(path, &MEMBERS, sink, |[group, user, name, joined, nickname]| {
        let (group, user, joined) =
            (id("groupId", group)?, id("userId", user)?, optional_time("joinTime", &joined, zone)?);
        Ok(Member { group, user, name: name.text, joined, nickname: nickname.text })
    })
}

fn optional_time(name: &str, cell: &Cell, zone: i32) -> Result<Option<Timestamp>, String> {
    let is_missing = matches!(&*cell.text, "" | "0")
        || ["0000-00-00", "1970-01-01"].iter().any(|zero| cell.text.starts_with(zero));
    (!is_missing).then(|| time::parse(&cell.text, zone)).transpose().map_err(|why| format!("{name} {why}"))
}

/// Reads a table of profiles.
///
/// # Errors
/// If `sink` has stopped.
pub fn profiles(path: &Path, sink: Sink<'_, Profile>) -> Result<(), Stopped> {
    read(path, &PROFILES, sink, |[user, profile, attributes]| {
        Ok(Profile { user: id("userId", user)?, profile: profile.text, attributes: attributes.text })
    })
}

/// Reads a table of friends. `zone` is as for [`members`].
///
/// # Errors
/// If `sink` has stopped.
pub fn friends(path: &Path, zone: i32, sink: Sink<'_, Friend>) -> Result<(), Stopped> {
    read(path, &FRIENDS, sink, |[user, other, remark, attributes, since]| {
        let (user, other, since) =
            (id("userId", user)?, id("targetId", other)?, optional_time("time", &since, zone)?);
        Ok(Friend { user, other, remark: remark.text, attributes: attributes.text, since })
    })
}

/// Reads a table of hosted groups. `zone` is as for [`members`].
///
/// # Errors
/// If `sink` has stopped.
pub fn owners(path: &Path, zone: i32, sink: Sink<'_, Owner>) -> Result<(), Stopped> {
    read(path, &OWNERS, sink, |[group, owner, managers, profile, attributes, permissions, created]| {
        let split = |_| {
            managers.text.split(',').map(str::trim).filter(|id| !id.is_empty()).map(String::from).collect()
        };
        Ok(Owner {
            group: id("groupId", group)?,
            owner: id("owner", owner)?,
            managers: serde_json::from_str(&managers.text).unwrap_or_else(split),
            profile: profile.text,
            attributes: attributes.text,
            permissions: permissions.text,
            created: optional_time("createTime", &created, zone)?,
        })
    })
}

pub(super) fn conversations(path: &Path, sink: Sink<'_, Conversation>) -> Result<(), Stopped> {
    read(path, &CONVERSATIONS, sink, |[kind, user, target]| {
        let kind = match &*kind.text.to_lowercase() {
            "1" | "private" => Kind::Private,
            "3" | "group" => Kind::Group,
            "4" | "chatroom" => Kind::Chatroom,
            _ => return Err("conversationType must be 1 (private), 3 (group) or 4 (chatroom)".into()),
        };
        Ok(Conversation { kind, user: id("userId", user)?, target: id("targetId", target)? })
    })
}
