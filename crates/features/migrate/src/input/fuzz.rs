//! The fuzz target of the parsers.

use super::{Entry, Options, Place, encoding, logs::Logs, rows, table, time};
use std::io::Cursor;

/// Reads `bytes` as a table, a log, a zip file and a time.
///
/// # Panics
/// If a parser panics, or gives a line two outcomes.
pub fn input(bytes: &[u8]) {
    let place = Place::of_file("fuzz");
    let mut last = 0;
    let _ = table::read(
        encoding::decode(bytes, None),
        &place,
        rows::USERS.columns,
        &Options::default(),
        &mut |place, entry| {
            if !matches!(entry, Entry::Remark(_) | Entry::Doubt(..) | Entry::Columns(_)) {
                assert!(place.line == 0 || place.line > last);
                last = place.line;
            }
            Ok(())
        },
    );
    let logs = Logs { key: "app".into(), options: Options::default() };
    let _ = logs.read(bytes, &place, &mut |_, _| Ok(()));
    let _ = logs.read_zip(Cursor::new(bytes), &place, &mut |_, _| Ok(()));
    let _ = time::parse(&String::from_utf8_lossy(bytes), 480);
}
