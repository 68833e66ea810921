//! Reads RongCloud's hourly logs of messages: one JSON object per line, as text or in a zip or gzip file.
//!
//! Each line becomes an *entry* for the `sink`: a row, or the reason why there is none. Its *place* is its
//! file and line. The *rank* of a message orders those of one conversation and millisecond.

use super::{
    Entry, Options, Place, Sink, Stopped, encoding,
    lines::Lines,
    ranks::Ranks,
    rejected,
    table::{self, Cell, Column},
    time,
};
use crate::batch::{Outcome, Reason, Sent};
use encoding_rs::{Encoding, UTF_8};
use flate2::read::MultiGzDecoder;
use hongyan_core::model::Kind;
use serde::Deserialize;
use serde_json::value::RawValue;
use std::{
    fs::File,
    io::{self, BufRead, BufReader, Read},
    path::Path,
};
use zip::ZipArchive;

/// Maximum number of files in a zip file.
const MAX_FILES: usize = 10_000;
/// Maximum size of what a zip or gzip file contains, in bytes.
const MAX_UNPACKED: u64 = 64 << 30;

/// How zip, gzip, 7z, xz, bzip2, zstd and RAR files begin.
const ARCHIVES: [&[u8]; 7] =
    [b"PK\x03\x04", b"\x1f\x8b", b"7z\xbc\xaf", b"\xfd7zX", b"BZh", b"\x28\xb5\x2f\xfd", b"Rar!"];
/// So many bytes tell the kind of a file.
const MAGIC_BYTES: u64 = 32;

/// The zone of `dateTime` depends on RongCloud's data centre, which a log does not name.
const NO_ZONE: &str = "dateTime has no zone. Add --timezone +8 for RongCloud's service in China, \
                       and --timezone UTC for its others";

/// What all logs of an import have in common.
#[derive(Clone, Debug)]
pub struct Logs {
    /// The app's key in the other service.
    pub key: String,
    /// The encoding, and the time zone of `dateTime`.
    pub options: Options,
}

/// A field of a line, not parsed yet. Logs write the same field as a string or as a number.
type Field<'a> = Option<&'a RawValue>;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", bound(deserialize = "'de: 'a"))]
struct Line<'a> {
    app_id: Field<'a>,
    from_user_id: Field<'a>,
    target_id: Field<'a>,
    target_type: Field<'a>,
    #[serde(rename = "GroupId")]
    group_id: Field<'a>,
    bus_channel: Field<'a>,
    classname: Field<'a>,
    content: Field<'a>,
    date_time: Field<'a>,
    timestamp: Field<'a>,
    #[serde(rename = "msgUID")]
    msg_uid: Field<'a>,
    group_user_ids: Field<'a>,
    source: Field<'a>,
    is_discard: Field<'a>,
    is_sensitive_word: Field<'a>,
    is_forbidden: Field<'a>,
    is_not_forward: Field<'a>,
}

/// A string or a number as text. Empty if it is missing.
pub(super) fn text(name: &str, field: Field<'_>) -> Result<String, String> {
    let cell = field.map_or_else(|| Some(Cell::default()), Cell::of_json);
    Ok(cell.ok_or_else(|| format!("{name} must be a string or a number"))?.text)
}

/// A string or a number as text. It must not be missing or empty.
pub(super) fn required(name: &str, field: Field<'_>) -> Result<String, String> {
    Some(text(name, field)?).filter(|text| !text.is_empty()).ok_or_else(|| format!("{name} is missing"))
}

/// A content is an object, or its JSON as a string.
pub(super) fn content(field: Field<'_>) -> Result<String, String> {
    match field.ok_or("content is missing")?.get() {
        json if json.starts_with('"') => text("content", field),
        json => Ok(json.into()),
    }
}

/// The receivers of a directed message: a list, or its JSON as a string. A list that cannot be read must not
/// become "all members".
pub(super) fn receivers(name: &str, field: Field<'_>) -> Result<Vec<String>, String> {
    let list = if field.is_some() { content(field)? } else { String::new() };
    if list.is_empty() {
        return Ok(Vec::new());
    }
    let ids: Vec<&RawValue> = serde_json::from_str(&list).map_err(|_| format!("{name} must be a list"))?;
    ids.into_iter().map(|id| required(name, Some(id))).collect()
}

impl Line<'_> {
    /// The row for this line. `zone` is the time zone of `dateTime`.
    fn message(&self, zone: Option<i32>) -> Result<Sent, Outcome> {
        if self.is_undelivered() {
            return Err(Outcome::LeftOut(Reason::Undelivered));
        }
        let kind = self.kind()?;
        let to = self.target(kind)?;
        let (time_field, time_text) = self.time_field()?;
        if zone.is_none() && time::lacks_zone(&time_text) {
            return Err(Outcome::Failed(NO_ZONE.into()));
        }

        Ok(Sent {
            id: required("msgUID", self.msg_uid)?,
            kind,
            from: required("fromUserId", self.from_user_id)?,
            to,
            only: receivers("groupUserIds", self.group_user_ids)?,
            at: time::parse(&time_text, zone.unwrap_or_default())
                .map_err(|why| format!("{time_field} {why}"))?,
            rank: 0,
            class: required("classname", self.classname)?,
            content: content(self.content)?,
            is_from_server: text("source", self.source)?.eq_ignore_ascii_case("server"),
        })
    }

    fn is_undelivered(&self) -> bool {
        let flags = [self.is_discard, self.is_sensitive_word, self.is_forbidden, self.is_not_forward];
        flags.iter().flatten().any(|flag| matches!(flag.get().trim_matches('"'), "true" | "True" | "1"))
    }

    /// The kind of the conversation, if it can be imported.
    fn kind(&self) -> Result<Kind, Outcome> {
        let number: u64 = required("targetType", self.target_type)?
            .parse()
            .map_err(|_| "targetType must be a number".to_owned())?;
        let kind = match Kind::from_number(number) {
            Some(kind @ (Kind::Private | Kind::Group | Kind::Chatroom | Kind::System)) => kind,
            Some(Kind::Discussion | Kind::CustomerService) | None => {
                return Err(Outcome::LeftOut(Reason::OtherKind));
            }
        };

        let is_in_channel = !text("busChannel", self.bus_channel)?.is_empty();
        if is_in_channel {
            return Err(Outcome::LeftOut(Reason::OtherKind));
        }
        Ok(kind)
    }

    /// The user, group or chatroom to which the message was sent.
    fn target(&self, kind: Kind) -> Result<String, Outcome> {
        let target = text("targetId", self.target_id)?;
        let group = text("GroupId", self.group_id)?;
        let to = if kind.is_between_two() || group.is_empty() { target } else { group };
        if to.is_empty() && matches!(kind, Kind::System | Kind::Chatroom) {
            return Err(Outcome::LeftOut(Reason::Broadcast));
        }
        Ok(to)
    }

    /// The name and the text of the field that has the time of the message.
    fn time_field(&self) -> Result<(&'static str, String), String> {
        let timestamp = text("timestamp", self.timestamp)?;
        if timestamp.is_empty() {
            return Ok(("dateTime", required("dateTime", self.date_time)?));
        }
        Ok(("timestamp", timestamp))
    }
}

fn open_zip<R: Read + io::Seek>(file: R) -> Result<ZipArchive<R>, String> {
    let archive = ZipArchive::new(file).map_err(|error| format!("{error}. Download it again"))?;
    if archive.len() > MAX_FILES {
        return Err(format!("it contains more than {MAX_FILES} files"));
    }
    Ok(archive)
}

/// Whether an entry of a zip file is a folder, or a hidden file such as macOS adds.
fn is_folder_or_hidden(name: &str) -> bool {
    name.ends_with('/') || name.rsplit('/').next().is_some_and(|name| name.starts_with('.'))
}

/// Fails after a number of bytes.
struct Limited<'a, R> {
    reader: R,
    remaining: &'a mut u64,
}

impl<R: Read> Read for Limited<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.reader.read(buffer)?;
        let too_large =
            || io::Error::other(format!("it exceeds {} GiB when it is unpacked", MAX_UNPACKED >> 30));
        *self.remaining = self.remaining.checked_sub(count as u64).ok_or_else(too_large)?;
        Ok(count)
    }
}

impl Logs {
    /// Reads a log, or all logs in a zip file.
    ///
    /// # Errors
    /// If `sink` has stopped, or a time needs a zone that the options do not name.
    pub fn read_file(&self, path: &Path, sink: Sink<'_, Sent>) -> Result<(), Stopped> {
        let place = Place::of_file(path.display());
        let open = || {
            let mut file = BufReader::new(File::open(path)?);
            let start = file.fill_buf()?.first_chunk().copied();
            io::Result::Ok((file, start))
        };
        let mut remaining = MAX_UNPACKED;
        match open() {
            Ok((file, Some([b'P', b'K']))) if !file.get_ref().metadata().is_ok_and(|meta| meta.is_file()) => {
                sink(place, Entry::failed("a zip file cannot be read from a pipe"))
            }
            Ok((file, None)) if file.buffer().is_empty() => sink(place, Entry::failed("the file is empty")),
            Ok((file, Some([b'P', b'K']))) => self.read_zip(file, &place, sink),
            Ok((file, Some([0x1f, 0x8b]))) => self.read(
                Limited { reader: MultiGzDecoder::new(file), remaining: &mut remaining },
                &place,
                sink,
            ),
            Ok((file, _)) => self.read(file, &place, sink),
            Err(error) => sink(place, Entry::failed(error)),
        }
    }

    pub(super) fn read_zip(
        &self,
        file: impl Read + io::Seek,
        place: &Place,
        sink: Sink<'_, Sent>,
    ) -> Result<(), Stopped> {
        let mut archive = match open_zip(file) {
            Ok(archive) => archive,
            Err(why) => return sink(place.clone(), Entry::failed(why)),
        };

        let mut remaining = MAX_UNPACKED;
        for index in 0..archive.len() {
            let name = archive.name_for_index(index).and_then(Result::ok).unwrap_or("?".into());
            if is_folder_or_hidden(&name) {
                continue;
            }
            let place = Place::of_file(format_args!("{place}/{}", name.escape_debug()));
            match archive.by_index(index) {
                Ok(reader) => self.read(Limited { reader, remaining: &mut remaining }, &place, sink)?,
                Err(error) => sink(place, Entry::failed(error))?,
            }
        }
        Ok(())
    }

    /// Reads an unpacked log, or a file with the lines that an earlier import has rejected.
    pub(super) fn read(
        &self,
        mut log: impl Read,
        place: &Place,
        sink: Sink<'_, Sent>,
    ) -> Result<(), Stopped> {
        let mut start = Vec::new();
        if let Err(error) = log.by_ref().take(MAGIC_BYTES).read_to_end(&mut start) {
            return sink(place.clone(), Entry::failed(error));
        }
        if ARCHIVES.iter().any(|magic| start.starts_with(magic)) {
            let why = "it is an archive within another one, or neither zip nor gzip. Unpack it first";
            return sink(place.clone(), Entry::failed(why));
        }

        let has_header_of_rejected = String::from_utf8_lossy(&start).contains(rejected::ERROR);
        if let Some(named) = self.options.encoding.filter(|named| *named != UTF_8)
            && Encoding::for_bom(&start).is_none()
            && let Err(why) = encoding::read_checked(&mut start, &mut log, named)
        {
            return sink(place.clone(), Entry::failed(why));
        }

        let text = encoding::decode(start.as_slice().chain(log), self.options.encoding);
        if has_header_of_rejected {
            self.read_rejected(text, place, sink)
        } else {
            self.read_lines(text, place, sink)
        }
    }

    fn read_lines(&self, log: impl BufRead, place: &Place, sink: Sink<'_, Sent>) -> Result<(), Stopped> {
        let mut ranks = Ranks::default();
        for line in Lines::new(log).filter(|line| !line.is_blank()) {
            let entry = match line.checked() {
                Ok(text) => self.entry(text, &mut ranks),
                Err(why) => Entry::failed(why),
            };
            let lacks_zone = matches!(&entry, Entry::Decided(Outcome::Failed(why)) if why == NO_ZONE);
            sink(self.with_original(place.at(line.number), line.text), entry)?;
            // All further lines would fail in the same way.
            if lacks_zone {
                return Err(Stopped);
            }
        }
        Ok(())
    }

    /// Reads a file of rejected rows: a table that has the lines of a log in one column.
    fn read_rejected(&self, file: impl BufRead, place: &Place, sink: Sink<'_, Sent>) -> Result<(), Stopped> {
        let columns = [Column { names: &[rejected::LINE], is_required: true }];
        let mut ranks = Ranks::default();
        table::read(file, place, &columns, &self.options, &mut |place, row| match row.into_row() {
            Ok(cells) => {
                let text = &cells[0].text;
                sink(self.with_original(place, text.clone()), self.entry(text, &mut ranks))
            }
            Err(entry) => sink(place, entry),
        })
    }

    /// Adds the text of a line to its place, if rejected rows are written to a file.
    fn with_original(&self, place: Place, text: String) -> Place {
        let original = if self.options.keeps_originals { vec![text] } else { Vec::new() };
        Place { original, ..place }
    }

    fn entry(&self, text: &str, ranks: &mut Ranks) -> Entry<Sent> {
        Entry::from(self.line(text).map(|message| ranks.rank(message)))
    }

    fn line(&self, text: &str) -> Result<Sent, Outcome> {
        // In old logs, a time precedes the object.
        let json = &text[text.find('{').unwrap_or(0)..];
        let line: Line<'_> = serde_json::from_str(json)
            .map_err(|error| format!("the line is not a JSON object of a log (column {})", error.column()))?;
        let key = self::text("appId", line.app_id)?;
        if !key.is_empty() && key != self.key {
            let key = key.chars().take(64).collect::<String>();
            return Err(format!(
                "the message is of the app {key:?}. If that is your old key, name it with --from-key"
            )
            .into());
        }
        line.message(self.options.zone)
    }
}
