//! Splits a stream into numbered lines. They end with LF, CR LF or CR.

use std::io::{self, BufRead};

/// Longest line, in bytes. It has room for the largest content, written as a JSON string.
pub(super) const MAX_LINE: usize = 4 << 20;

/// The number of a line, and its text or the reason why it cannot be read.
pub(super) type Line = (u64, Result<String, String>);

pub(super) struct Lines<R> {
    reader: R,
    number: u64,
    /// Whether the last line has ended with CR, so that an LF belongs to it.
    is_after_cr: bool,
    has_failed: bool,
}

impl<R: BufRead> Lines<R> {
    pub const fn new(reader: R) -> Self {
        Self { reader, number: 0, is_after_cr: false, has_failed: false }
    }

    /// The next line, of which at most one byte more than [`MAX_LINE`] is kept. `None` at the end.
    fn read(&mut self) -> io::Result<Option<Vec<u8>>> {
        let mut line = Vec::new();
        loop {
            let buffer = self.reader.fill_buf()?;
            if buffer.is_empty() {
                return Ok((!line.is_empty()).then_some(line));
            }
            if std::mem::take(&mut self.is_after_cr) && buffer[0] == b'\n' {
                self.reader.consume(1);
                continue;
            }
            let end = buffer.iter().position(|byte| matches!(byte, b'\n' | b'\r'));
            let length = end.unwrap_or(buffer.len());
            line.extend_from_slice(&buffer[..length.min(MAX_LINE + 1 - line.len())]);
            self.is_after_cr = buffer.get(length) == Some(&b'\r');
            self.reader.consume(length + usize::from(end.is_some()));
            if end.is_some() {
                return Ok(Some(line));
            }
        }
    }
}

impl<R: BufRead> Iterator for Lines<R> {
    type Item = Line;

    fn next(&mut self) -> Option<Line> {
        if self.has_failed {
            return None;
        }
        self.number += 1;
        let text = match self.read() {
            Ok(None) => return None,
            Ok(Some(line)) if line.len() > MAX_LINE => {
                Err(format!("the line exceeds {} MiB", MAX_LINE >> 20))
            }
            Ok(Some(line)) => String::from_utf8(line).map_err(|_| "the line is not valid UTF-8".into()),
            Err(error) => {
                self.has_failed = true;
                Err(format!("the rest of the file cannot be read: {error}"))
            }
        };
        Some((self.number, text))
    }
}
