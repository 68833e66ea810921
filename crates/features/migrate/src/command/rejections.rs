//! Writes the rows that have failed to a file.

use crate::input::{Place, rejected};
use std::{
    fs::File,
    io::{self, Write as _},
    iter::repeat,
    os::unix::fs::OpenOptionsExt as _,
    path::Path,
};

pub(super) struct Rejections<'a> {
    pub path: &'a Path,
    header: Vec<&'static str>,
    /// It is created with the first row.
    file: Option<File>,
    pub count: u64,
}

impl<'a> Rejections<'a> {
    pub fn new(path: &'a Path, columns: &[&'static str]) -> Self {
        Self {
            path,
            header: [&[rejected::ERROR, rejected::PLACE, rejected::LINE], columns].concat(),
            file: None,
            count: 0,
        }
    }

    /// Ignores the failure of a whole file.
    pub fn add(&mut self, place: &Place, why: &str) -> io::Result<()> {
        if place.original.is_empty() {
            return Ok(());
        }
        let file = match &mut self.file {
            Some(file) => file,
            none => {
                let file =
                    none.insert(File::options().write(true).create_new(true).mode(0o600).open(self.path)?);
                // Without the byte order mark, Excel does not read UTF-8.
                write!(file, "\u{feff}{}", rejected::line(self.header.iter().copied()))?;
                file
            }
        };
        let name = place.to_string();
        let values =
            [why, &name].into_iter().chain(place.original.iter().map(String::as_str)).chain(repeat(""));
        file.write_all(rejected::line(values.take(self.header.len())).as_bytes())?;
        self.count += 1;
        Ok(())
    }
}
