//! The tables of users, members, profiles, friends, owners and conversations: which columns each has, and how
//! its cells become a row for the node.

use super::{
    Entry, Options, Sink, Source, Stopped,
    doubts::{Cause, Doubt},
    table::{self, Cell, Column},
    time,
};
use crate::batch::{Friend, Member, Owner, Profile, User};
use hongyan_core::model::{Kind, Timestamp, check_id};
use serde_json::value::RawValue;

const fn required(names: &'static [&'static str]) -> Column {
    Column { names, is_required: true }
}

const fn optional(names: &'static [&'static str]) -> Column {
    Column { names, is_required: false }
}

/// A kind of table, with rows of the type `T`.
pub struct Table<T> {
    pub(super) columns: &'static [Column],
    row: fn(&mut Cells) -> Result<T, String>,
}

/// A conversation whose history is queried.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Conversation {
    /// Its kind.
    pub kind: Kind,
    /// The user as whom it is read.
    pub user: String,
    /// The other user, the group or the chatroom.
    pub target: String,
}

/// Whether a spreadsheet has formatted an id as a number: `1.38E+10`, `1001.0` or `1,001`. Only the first
/// form is unmistakable, so the others do not count in a JSON string.
fn is_formatted(cell: &Cell) -> bool {
    let is_digits = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    if let Some((mantissa, exponent)) = cell.text.split_once(['E', 'e']) {
        let exponent = exponent.strip_prefix('+').or((!is_digits(mantissa)).then_some(exponent));
        return mantissa.splitn(2, ['.', ',']).all(is_digits) && exponent.is_some_and(is_digits);
    }
    if cell.is_string {
        return false;
    }

    let Some((first, rest)) = cell.text.split_once(['.', ',']) else { return false };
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
    if !cell.is_string && cell.text.contains(char::REPLACEMENT_CHARACTER) {
        return Err(format!("{name} has characters that cannot be read. See --encoding"));
    }
    if !cell.is_string && cell.text.contains(r"\\") {
        return Err(format!("{name} has two backslashes, as MySQL writes one. Export JSON lines instead"));
    }
    Ok(cell.text)
}

impl<T> Table<T> {
    /// The names of its columns.
    pub fn names(&self) -> impl Iterator<Item = &'static str> {
        self.columns.iter().map(|column| column.names[0])
    }

    /// Checks the names in [`Options::columns`].
    ///
    /// # Errors
    /// If it has no such column.
    pub fn check(&self, options: &Options) -> Result<(), String> {
        let is_known = |name: &str| self.names().any(|known| table::letters(known) == table::letters(name));
        match options.columns.iter().find(|(name, _)| !is_known(name)) {
            Some((name, _)) => Err(format!(
                "--column {name}: the name before = must be one of {}",
                self.names().collect::<Vec<_>>().join(", ")
            )),
            None => Ok(()),
        }
    }

    pub(crate) fn read(
        &self,
        source: &mut Source,
        options: &Options,
        sink: Sink<'_, T>,
    ) -> Result<(), Stopped> {
        table::read_source(source, self.columns, options, &mut |place, entry| {
            let cells = match entry.into_row() {
                Ok(cells) => cells,
                Err(entry) => return sink(place, entry),
            };
            let mut cells =
                Cells { rest: self.columns.iter().zip(cells), zone: options.zone, without_zone: None };
            let row = (self.row)(&mut cells);
            if let Some((column, time)) = cells.without_zone {
                sink(place.at(place.line), Entry::Doubt(Doubt(Cause::NoZone, column.into()), time))?;
            }
            sink(place, Entry::from(row))
        })
    }

    /// Reads only the doubts, failures and remarks, for the examination of a table whose rows are not imported.
    pub(crate) fn read_without_rows<U>(
        &self,
        source: &mut Source,
        options: &Options,
        sink: Sink<'_, U>,
    ) -> Result<(), Stopped> {
        self.read(source, options, &mut |place, entry| match entry.into_row() {
            Ok(_) => Ok(()),
            Err(entry) => sink(place, entry),
        })
    }
}

/// The cells of a row. Each method takes the next one.
struct Cells {
    rest: std::iter::Zip<std::slice::Iter<'static, Column>, std::vec::IntoIter<Cell>>,
    zone: Option<i32>,
    /// The column and the text of a time whose zone is not known.
    without_zone: Option<(&'static str, String)>,
}

impl Cells {
    fn take(&mut self) -> (&'static str, Cell) {
        self.rest.next().map_or_default(|(column, cell)| (column.names[0], cell))
    }

    fn text(&mut self) -> String {
        self.take().1.text
    }

    fn id(&mut self) -> Result<String, String> {
        let (name, cell) = self.take();
        id(name, cell)
    }

    fn time(&mut self) -> Result<Option<Timestamp>, String> {
        let (name, Cell { text, .. }) = self.take();
        let is_missing = matches!(&*text, "" | "0")
            || ["0000-00-00", "1970-01-01"].iter().any(|zero| text.starts_with(zero));
        if is_missing {
            return Ok(None);
        }
        if self.zone.is_none() && time::lacks_zone(&text) {
            self.without_zone = Some((name, text.clone()));
        }
        time::parse(&text, self.zone.unwrap_or_default()).map(Some).map_err(|why| format!("{name} {why}"))
    }

    /// A JSON list, an array of PostgreSQL, or ids with commas.
    fn ids(&mut self) -> Result<Vec<String>, String> {
        let (name, Cell { text, .. }) = self.take();
        let mut ids: Vec<_> = if let Ok(list) = serde_json::from_str::<Vec<&RawValue>>(&text) {
            let ids = list.into_iter().map(|id| Some(Cell::of_extended_json(id)?.text));
            ids.collect::<Option<_>>().ok_or_else(|| format!("{name} must be a list of ids"))?
        } else if let Some(array) = text.strip_prefix('{').and_then(|text| text.strip_suffix('}')) {
            array_items(array).ok_or_else(|| format!("{name} is not an array of ids"))?
        } else {
            text.split(',').map(|id| id.trim().into()).collect()
        };
        ids.retain(|id| !id.is_empty());
        Ok(ids)
    }
}

/// PostgreSQL quotes the items of an array like JSON, but only where that is needed.
fn array_items(mut rest: &str) -> Option<Vec<String>> {
    let mut items = Vec::new();
    while !rest.is_empty() {
        let mut end = rest.find(',').unwrap_or(rest.len());
        if rest.starts_with('"') {
            let quoted: &RawValue =
                serde::Deserialize::deserialize(&mut serde_json::Deserializer::from_str(rest)).ok()?;
            items.push(Cell::of_json(quoted)?.text);
            end = quoted.get().len();
        } else {
            items.push(Cell::of_csv(&rest[..end]).text);
        }
        rest = rest[end..].trim_start_matches(',');
    }
    Some(items)
}

/// Users and their tokens.
pub const USERS: Table<User> = Table {
    columns: &[
        required(&["userId"]),
        optional(&["name", "userName"]),
        optional(&["portraitUri", "portraitUrl", "portrait"]),
        optional(&["token"]),
    ],
    row: |cells| {
        Ok(User { id: cells.id()?, name: cells.text(), portrait: cells.text(), token: cells.text() })
    },
};

/// Members of groups.
pub const MEMBERS: Table<Member> = Table {
    columns: &[
        required(&["groupId"]),
        required(&["userId"]),
        optional(&["groupName"]),
        optional(&["joinTime", "joinedAt", "joined"]),
        optional(&["nickname"]),
    ],
    row: |cells| {
        Ok(Member {
            group: cells.id()?,
            user: cells.id()?,
            name: cells.text(),
            joined: cells.time()?,
            nickname: cells.text(),
        })
    },
};

/// Profiles.
pub const PROFILES: Table<Profile> = Table {
    columns: &[required(&["userId"]), optional(&["userProfile"]), optional(&["userExtProfile"])],
    row: |cells| Ok(Profile { user: cells.id()?, profile: cells.text(), attributes: cells.text() }),
};

/// Friendships.
pub const FRIENDS: Table<Friend> = Table {
    columns: &[
        required(&["userId"]),
        required(&["targetId", "friendId"]),
        optional(&["remarkName", "remark"]),
        optional(&["friendExtProfile"]),
        optional(&["time"]),
    ],
    row: |cells| {
        Ok(Friend {
            user: cells.id()?,
            other: cells.id()?,
            remark: cells.text(),
            attributes: cells.text(),
            since: cells.time()?,
        })
    },
};

/// Hosted groups.
pub const OWNERS: Table<Owner> = Table {
    columns: &[
        required(&["groupId"]),
        required(&["owner"]),
        optional(&["managers"]),
        optional(&["groupProfile"]),
        optional(&["groupExtProfile"]),
        optional(&["permissions"]),
        optional(&["createTime"]),
    ],
    row: |cells| {
        Ok(Owner {
            group: cells.id()?,
            owner: cells.id()?,
            managers: cells.ids()?,
            profile: cells.text(),
            attributes: cells.text(),
            permissions: cells.text(),
            created: cells.time()?,
        })
    },
};

/// Conversations whose histories are queried.
pub const CONVERSATIONS: Table<Conversation> = Table {
    columns: &[required(&["conversationType", "type"]), required(&["userId"]), required(&["targetId"])],
    row: |cells| {
        let kind = match &*cells.text().to_lowercase() {
            "1" | "private" => Kind::Private,
            "3" | "group" => Kind::Group,
            "4" | "chatroom" => Kind::Chatroom,
            _ => return Err("conversationType must be 1 (private), 3 (group) or 4 (chatroom)".into()),
        };
        Ok(Conversation { kind, user: cells.id()?, target: cells.id()? })
    },
};
