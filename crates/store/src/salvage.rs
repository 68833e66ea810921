//! Keeps the intact blocks of damaged tables.
//!
//! A table begins with its data blocks. Each has a header with a magic number and checksums, so it can be
//! found without the table's index (lsm-tree 3.1, `table/block`).

use crate::{
    check::date,
    codec::{self, FACT_LOG, LOG, NOT_DERIVED},
    keyspaces, manifest,
    pending::BUFFERED,
};
use hongyan_core::store::Seq;
use hongyan_support::disk;
use lsm_tree::{
    AbstractTree as _, CompressionType, InternalValue, SeqNo, SequenceNumberCounter,
    coding::Decode as _,
    config::CompressionPolicy,
    file::MAGIC_BYTES,
    table::{
        Block, DataBlock, Writer,
        block::{BlockType, Header, decoder::ParsedItem as _},
    },
};
use std::{
    fs::{self, File},
    io,
    os::unix::fs::FileExt as _,
    path::Path,
};

/// Bytes that are lost if the disk cannot read one of them.
const SECTOR: usize = 4_096;
/// Size of new tables in bytes.
const TABLE_BYTES: u64 = 64 << 20;
/// Ranges of lost items that are described one by one.
const MAX_RANGES: usize = 5;

/// Rows that are lost, between two that are not. A neighbour is `None` at the start or the end of the table.
pub(crate) struct Hole {
    after: Option<InternalValue>,
    before: Option<InternalValue>,
}

/// The bytes of a file, with zeros for what the disk cannot read. A missing file has none.
fn readable_bytes(path: &Path) -> io::Result<Vec<u8>> {
    let file = match File::open(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        file => file?,
    };
    let mut bytes = vec![0; file.metadata()?.len() as usize];
    for (number, sector) in bytes.chunks_mut(SECTOR).enumerate() {
        // The checksum of the block shows a failure.
        let _ = file.read_exact_at(sector, (number * SECTOR) as u64);
    }
    Ok(bytes)
}

/// The rows of the data block at the start of `bytes`, unless it is damaged.
fn rows_of(bytes: &[u8], header: &Header) -> Option<Vec<InternalValue>> {
    let read = |compression| Block::from_reader(&mut &*bytes, compression).ok();
    // The header does not name the compression. The first byte of a plain block is no valid start for LZ4.
    let may_be_plain = header.data_length == header.uncompressed_length;
    let block = match read(CompressionType::Lz4) {
        Some(block) => block,
        None if may_be_plain => read(CompressionType::None)?,
        None => return None,
    };

    let block = DataBlock::new(block);
    Some(block.iter().map(|row| row.materialize(block.as_slice())).collect())
}

/// Passes the readable rows of a table to `each`, in order. Returns where rows are lost.
///
/// Searches the whole file for block headers. An intact data block that does not begin where the previous
/// intact one ends has a hole before it.
pub(crate) fn read_table(
    path: &Path,
    mut each: impl FnMut(InternalValue) -> io::Result<()>,
) -> io::Result<Vec<Hole>> {
    let bytes = readable_bytes(path)?;
    let mut holes = Vec::new();
    let mut last_row: Option<InternalValue> = None;
    // Where the next block begins if none is lost.
    let mut expected = 0;
    // Where the last block with a valid header ends.
    let mut block_end = 0;

    for at in memchr::memmem::find_iter(&bytes, &MAGIC_BYTES) {
        let Ok(header) = Header::decode_from(&mut &bytes[at..]) else { continue };
        if at < block_end {
            // The content of a block only looks like a header.
            continue;
        }
        block_end = at + Header::serialized_len() + header.data_length as usize;

        if header.block_type != BlockType::Data {
            if at == expected {
                // The data blocks end here, so nothing is lost after the last row.
                return Ok(holes);
            }
            continue;
        }

        let Some(rows) = rows_of(&bytes[at..], &header) else { continue };
        let is_in_order = rows.first().map(|row| &row.key) > last_row.as_ref().map(|row| &row.key);
        if !is_in_order {
            continue;
        }

        if at != expected {
            holes.push(Hole { after: last_row, before: rows.first().cloned() });
        }
        expected = block_end;
        last_row = rows.last().cloned();
        rows.into_iter().try_for_each(&mut each)?;
    }

    holes.push(Hole { after: last_row, before: None });
    Ok(holes)
}

/// Whether a repair derives all rows of the keyspace in `directory` from the log again.
fn is_derived(directory: &Path) -> bool {
    keyspaces::index_of(directory).is_some_and(|index| !NOT_DERIVED.contains(&index))
}

/// Whether this is a table or a manifest whose rows a repair derives from the log again.
#[must_use]
pub fn is_derived_file(file: &Path) -> bool {
    let mut directories = file.ancestors().skip(1).take(2);
    directories.any(|directory| {
        is_derived(directory) && directory.parent().is_some_and(|all| all.ends_with("keyspaces"))
    })
}

/// What is lost with a damaged table of the keyspace in `directory`, and before which position of the log.
/// The position is `Seq::MAX` if it is unknown, and 0 if the table has no items. `None`: nothing is lost.
pub(crate) fn loss_of_table(directory: &Path, table: &Path) -> io::Result<Option<(String, Seq)>> {
    let holes = read_table(table, |_| Ok(()))?;
    if holes.is_empty() || is_derived(directory) {
        return Ok(None);
    }
    let kind = match keyspaces::index_of(directory) {
        Some(LOG) => "messages, recalls or read marks",
        Some(FACT_LOG) => "settings or memberships",
        _ => {
            return Ok(Some(("no message, but devices can get some twice or only in the history".into(), 0)));
        }
    };

    let mut ranges: Vec<_> = holes.iter().take(MAX_RANGES).map(|hole| hole.describe(kind)).collect();
    if holes.len() > MAX_RANGES {
        ranges.push(format!("and {} more ranges", holes.len() - MAX_RANGES));
    }

    let end = holes.last().and_then(|hole| codec::read_seq(&hole.before.as_ref()?.key.user_key).ok());
    Ok(Some((ranges.join(", "), end.unwrap_or(Seq::MAX))))
}

/// What is lost with the manifest of the keyspace in `directory`. `None`: nothing.
pub(crate) fn loss_of_keyspace(directory: &Path) -> Option<String> {
    if is_derived(directory) {
        return None;
    }
    Some("nothing, unless tables of this directory are damaged or missing, too".into())
}

impl Hole {
    /// How many items of the log are lost, and from which period. `kind` says what they are.
    fn describe(&self, kind: &str) -> String {
        let position_and_time = |row: &Option<InternalValue>| {
            let row = row.as_ref()?;
            Some((codec::read_seq(&row.key.user_key).ok()?, codec::read_log(&row.value).ok()?.at()))
        };
        let after = position_and_time(&self.after);
        let before = position_and_time(&self.before);

        let mut text = match (after, before) {
            (Some((first, _)), Some((last, _))) => {
                format!("up to {} {kind}", (last - first).saturating_sub(1))
            }
            _ => format!("an unknown number of {kind}"),
        };
        for (word, neighbour) in [("from", after), ("until", before)] {
            // An item that was erased has no time.
            if let Some((_, at)) = neighbour
                && at.0 > 0
            {
                text += &format!(" {word} {}", date(at));
            }
        }
        text
    }
}

/// Replaces the table `id` of the keyspace in `directory` with its readable rows. The damaged file gets the
/// path `original`.
pub(crate) fn table(directory: &Path, id: u64, original: &Path) -> io::Result<()> {
    let path = directory.join("tables").join(id.to_string());
    let new = original.with_extension("new");
    let writer = Writer::new(new.clone(), id, 0).map_err(io::Error::other)?;
    let mut writer = writer.use_data_block_compression(CompressionType::Lz4);
    read_table(&path, |row| writer.write(row).map_err(io::Error::other))?;
    let sum = writer.finish().map_err(io::Error::other)?.map(|(_, sum)| sum.into_u128());
    disk::absent_is_ok(fs::hard_link(&path, original))?;

    // After a crash from here on, the next repair finds this table damaged again.
    if sum.is_some() {
        fs::rename(&new, &path)?;
    } else {
        // No row was readable.
        disk::remove(&path)?;
    }
    disk::sync_parent(&path)?;
    manifest::replace_table(directory, id, sum)
}

/// Replaces the keyspace in `directory`, whose manifest is lost, with the readable rows of all its tables.
/// The damaged directory gets the path `original`.
///
/// * `new`: where the replacement is prepared. It has to be the same after a crash.
pub(crate) fn keyspace(directory: &Path, new: &Path, original: &Path) -> io::Result<()> {
    // Skip this only if a crash came between the two renames: the replacement is then complete.
    if directory.exists() || !new.join("current").exists() {
        disk::remove(new)?;
        merge_tables(directory, new).map_err(io::Error::other)?;
        disk::absent_is_ok(fs::rename(directory, original))?;
    }
    // Without a keyspace in its place, the engine would also ignore its rows in the journals.
    fs::rename(new, directory)?;
    disk::sync_parent(directory)
}

fn merge_tables(directory: &Path, new: &Path) -> lsm_tree::Result<()> {
    let counter = SequenceNumberCounter::default;
    let config = lsm_tree::Config::new(new, counter(), counter());
    let tree = config.data_block_compression_policy(CompressionPolicy::all(CompressionType::Lz4)).open()?;
    let tables = directory.join("tables");
    // The tables of the buffered keyspaces cannot be merged, because only the manifest knew their order. The
    // keyspace stays empty, and the repair derives its rows again.
    if !tables.exists() || keyspaces::index_of(directory).is_some_and(|index| BUFFERED.contains(&index)) {
        return Ok(());
    }
    for table in fs::read_dir(tables)? {
        read_table(&table?.path(), |row| {
            if row.is_tombstone() {
                tree.remove(row.key.user_key, row.key.seqno);
            } else {
                tree.insert(row.key.user_key, row.value, row.key.seqno);
            }
            Ok(())
        })?;
        tree.flush_active_memtable(SeqNo::MAX)?;
    }
    // The merge keeps the newest version of each row.
    if tree.table_count() == 0 { Ok(()) } else { tree.major_compact(TABLE_BYTES, SeqNo::MAX) }
}
