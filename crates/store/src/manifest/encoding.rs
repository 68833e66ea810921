//! The bytes of the engine's manifests.
//!
//! Each keyspace has a directory with `current` (number of the manifest u64, its XXH3 u128, type of the
//! checksum), the manifest `v<number>` (an sfa archive; its section `tables` lists levels, runs, and the id
//! and XXH3 of each table) and `tables/<id>` (lsm-tree 3.1, `version/persist.rs`).

use super::Table;
use std::path::Path;
use xxhash_rust::xxh3::xxh3_128;

/// Size of the file `current` in bytes.
const POINTER_LEN: usize = 25;
/// The type of checksum that stands for XXH3.
const CHECKSUM_TYPE: u8 = 0;

/// The number and the checksum of the manifest, from the content of `current`.
pub(super) fn parse_pointer(mut bytes: &[u8]) -> Option<(u64, u128)> {
    if bytes.len() != POINTER_LEN {
        return None;
    }
    let number = u64::from_le_bytes(take(&mut bytes)?);
    let sum = u128::from_le_bytes(take(&mut bytes)?);
    Some((number, sum))
}

/// The content of `current` for the manifest with this number and content.
pub(super) fn encode_pointer(number: u64, manifest: &[u8]) -> Vec<u8> {
    let mut pointer = number.to_le_bytes().to_vec();
    pointer.extend_from_slice(&xxh3_128(manifest).to_le_bytes());
    pointer.push(CHECKSUM_TYPE);
    pointer
}

/// The name and the content of each section of a manifest.
type Sections = Vec<(Vec<u8>, Vec<u8>)>;

pub(super) fn sections(path: &Path, bytes: &[u8]) -> Option<Sections> {
    let reader = sfa::Reader::new(path).ok()?;
    let section = |entry: &sfa::TocEntry| {
        let start = usize::try_from(entry.pos()).ok()?;
        let end = start.checked_add(usize::try_from(entry.len()).ok()?)?;
        Some((entry.name().to_vec(), bytes.get(start..end)?.to_vec()))
    };
    reader.toc().iter().map(section).collect()
}

/// Removes the first `N` bytes, and returns them.
fn take<const N: usize>(bytes: &mut &[u8]) -> Option<[u8; N]> {
    let (head, rest) = bytes.split_first_chunk()?;
    *bytes = rest;
    Some(*head)
}

/// Decodes the section `tables`. `directory` contains the files of the tables.
pub(super) fn parse_levels(directory: &Path, mut bytes: &[u8]) -> Option<Vec<Vec<Vec<Table>>>> {
    let [level_count] = take(&mut bytes)?;
    let mut levels = Vec::new();
    for _ in 0..level_count {
        let [run_count] = take(&mut bytes)?;
        let runs = (0..run_count).map(|_| parse_run(directory, &mut bytes));
        levels.push(runs.collect::<Option<_>>()?);
    }
    bytes.is_empty().then_some(levels)
}

fn parse_run(directory: &Path, bytes: &mut &[u8]) -> Option<Vec<Table>> {
    let table_count = u32::from_le_bytes(take(bytes)?);
    let mut run = Vec::new();
    for _ in 0..table_count {
        let id = u64::from_le_bytes(take(bytes)?);
        let [_checksum_type] = take(bytes)?;
        let sum = u128::from_le_bytes(take(bytes)?);
        let global_seqno = u64::from_le_bytes(take(bytes)?);
        run.push(Table { id, path: directory.join(id.to_string()), sum, global_seqno });
    }
    Some(run)
}

/// Encodes the section `tables`. The table `id` gets the checksum `sum`, or is left out if that is `None`.
pub(super) fn encode_levels(levels: &[Vec<Vec<Table>>], id: u64, sum: Option<u128>) -> Vec<u8> {
    let mut out = vec![levels.len() as u8];
    for level in levels {
        let runs: Vec<Vec<&Table>> = level
            .iter()
            .map(|run| run.iter().filter(|table| table.id != id || sum.is_some()).collect())
            .filter(|run: &Vec<_>| !run.is_empty())
            .collect();

        out.push(runs.len() as u8);
        for run in runs {
            out.extend_from_slice(&(run.len() as u32).to_le_bytes());
            for table in run {
                let table_sum = match sum {
                    Some(sum) if table.id == id => sum,
                    _ => table.sum,
                };
                out.extend_from_slice(&table.id.to_le_bytes());
                out.push(CHECKSUM_TYPE);
                out.extend_from_slice(&table_sum.to_le_bytes());
                out.extend_from_slice(&table.global_seqno.to_le_bytes());
            }
        }
    }
    out
}
