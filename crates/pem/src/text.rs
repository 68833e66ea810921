//! Text files and the errors of opening them.

use crate::Error;
use std::{io, path::Path};

/// Reads a text file in UTF-8, or in UTF-16 with a byte order mark, as PowerShell writes it. The mark is
/// removed.
pub fn read_text(path: &Path) -> Result<String, Error> {
    let bytes = std::fs::read(path).map_err(Error::Io)?;
    let (text, _, is_malformed) = encoding_rs::UTF_8.decode(&bytes);
    if is_malformed {
        let valid_lines = text.lines().take_while(|line| !line.contains(char::REPLACEMENT_CHARACTER));
        return Err(Error::Encoding(valid_lines.count() + 1));
    }
    Ok(text.into_owned())
}

/// The text of an error of a file. If a permission is missing, it names the user and group of this process,
/// which are often not the expected ones in containers and services.
#[must_use]
pub fn describe_io(error: &io::Error) -> String {
    if error.kind() != io::ErrorKind::PermissionDenied {
        return error.to_string();
    }
    let user = rustix::process::geteuid().as_raw();
    let group = rustix::process::getegid().as_raw();
    format!("{error} for uid {user}, gid {group}")
}
