//! Splits a stream into numbered lines. They end with LF, CR LF or CR.

use std::io::{self, BufRead};

/// Longest line, in bytes. It has room for the largest content, written as a JSON string.
pub(super) const MAX_LINE: usize = 4 << 20;
pub(super) const MISFIT: &str = "the line is not valid UTF-8, or does not fit --encoding. Correct it if it is \
                                 damaged. Name another encoding only if the whole file was saved in it";

/// A line, without its end.
#[derive(Clone)]
pub(super) struct Line {
    pub number: u64,
    /// As much as can be read.
    pub text: String,
    /// Why that is not all of it.
    pub error: Option<String>,
}

impl Line {
    pub fn is_blank(&self) -> bool {
        self.error.is_none() && self.text.trim().is_empty()
    }

    pub fn checked(&self) -> Result<&str, String> {
        match &self.error {
            Some(why) => Err(why.clone()),
            None => Ok(&self.text),
        }
    }
}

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
        let (bytes, mut error) = match self.read().transpose()? {
            Ok(line) if line.len() > MAX_LINE => {
                (line, Some(format!("the line exceeds {} MiB", MAX_LINE >> 20)))
            }
            Ok(line) => (line, None),
            Err(error) => {
                self.has_failed = true;
                (Vec::new(), Some(format!("the rest of the file cannot be read: {error}")))
            }
        };
        let text = String::from_utf8(bytes).unwrap_or_else(|invalid| {
            error.get_or_insert_with(|| MISFIT.into());
            String::from_utf8_lossy(invalid.as_bytes()).into_owned()
        });
        Some(Line { number: self.number, text, error })
    }
}
