//! The tables of users, members and conversations.

use super::{
    Entry, Sink, Stopped,
    table::{self, Cell, Column},
    time,
};
use crate::batch::{Member, User};
use hongyan_core::model::{Kind, check_id};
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
const MEMBERS: [Column; 4] = [
    required(&["groupId"]),
    required(&["userId"]),
    optional(&["groupName"]),
    optional(&["joinTime", "joinedAt", "joined"]),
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
    read(path, &MEMBERS, sink, |[group, user, name, joined]| {
        let is_missing = matches!(&*joined.text, "" | "0")
            || ["0000-00-00", "1970-01-01"].iter().any(|zero| joined.text.starts_with(zero));
        let joined = (!is_missing).then(|| time::parse(&joined.text, zone));
        let joined = joined.transpose().map_err(|why| format!("joinTime {why}"))?;
        Ok(Member { group: id("groupId", group)?, user: id("userId", user)?, name: name.text, joined })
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
