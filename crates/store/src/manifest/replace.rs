//! Changes a table in a manifest, for a repair.

use super::{
    encoding::{encode_levels, encode_pointer, sections},
    parsed,
};
use hongyan_support::disk::replace;
use std::{
    io::{self, Write as _},
    path::Path,
};

/// Gives the table `id` of the keyspace in `directory` the checksum `sum`, or removes the table if that is
/// `None`. Writes a new manifest and updates `current`.
pub(crate) fn replace_table(directory: &Path, id: u64, sum: Option<u128>) -> io::Result<()> {
    let bad = || io::Error::other("the manifest has an unknown or invalid format");
    let manifest = parsed(directory).map_err(|bad| io::Error::other(bad.what))?;
    let bytes = std::fs::read(&manifest.path)?;

    let mut writer = sfa::Writer::from_writer(io::Cursor::new(Vec::new()));
    for (name, mut section) in sections(&manifest.path, &bytes).ok_or_else(bad)? {
        if name == b"tables" {
            section = encode_levels(&manifest.levels, id, sum);
        }
        writer.start(name)?;
        writer.write_all(&section)?;
    }
    let new_manifest = writer.into_inner().map_err(io::Error::other)?.into_inner();

    // The name is `v` and the number.
    let name = manifest.path.file_name().and_then(|name| name.to_str()).ok_or_else(bad)?;
    let number = name[1..].parse::<u64>().map_err(io::Error::other)? + 1;

    replace(&directory.join(format!("v{number}")), &new_manifest)?;
    replace(&directory.join("current"), &encode_pointer(number, &new_manifest))
}
