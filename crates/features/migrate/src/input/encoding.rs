//! Converts the input to UTF-8, from the encoding that its byte order mark or `--encoding` names.

use super::lines::{Lines, MISFIT};
use encoding_rs::{Decoder, DecoderResult, Encoding, UTF_8};
use std::io::{self, BufRead, BufReader, Read};

const BUFFER: usize = 1 << 16;
/// A byte that UTF-8 never contains.
const INVALID: u8 = 0xff;
/// Maximum size of a text that is checked in memory, in bytes.
const MAX_CHECKED: usize = 1 << 30;

/// The text in UTF-8, without a byte order mark. Bytes that do not fit the encoding become invalid UTF-8.
pub(super) fn decode(reader: impl Read, encoding: Option<&'static Encoding>) -> impl BufRead {
    let decoder = Some(encoding.unwrap_or(UTF_8).new_decoder());
    BufReader::with_capacity(BUFFER, Decoded { reader: BufReader::with_capacity(BUFFER, reader), decoder })
}

struct Decoded<R> {
    reader: R,
    /// `None` after the end.
    decoder: Option<Decoder>,
}

impl<R: BufRead> Read for Decoded<R> {
    /// `output` has at least [`BUFFER`] bytes.
    fn read(&mut self, output: &mut [u8]) -> io::Result<usize> {
        let room = output.len() - 1;
        while let Some(decoder) = &mut self.decoder {
            let input = self.reader.fill_buf()?;
            let is_last = input.is_empty();
            let (result, consumed, written) =
                decoder.decode_to_utf8_without_replacement(input, &mut output[..room], is_last);
            self.reader.consume(consumed);
            match result {
                DecoderResult::Malformed(..) => {
                    output[written] = INVALID;
                    return Ok(written + 1);
                }
                DecoderResult::InputEmpty if is_last => self.decoder = None,
                DecoderResult::InputEmpty | DecoderResult::OutputFull => {}
            }
            if written > 0 {
                return Ok(written);
            }
        }
        Ok(0)
    }
}

/// Like [`decode`], but fails if the first [`MAX_CHECKED`] bytes are plainly not in the encoding.
pub(super) fn decode_checked(
    mut reader: impl Read,
    encoding: Option<&'static Encoding>,
) -> Result<impl BufRead, String> {
    let mut start = Vec::new();
    if let Some(named) = encoding.filter(|named| *named != UTF_8) {
        reader
            .by_ref()
            .take(MAX_CHECKED as u64)
            .read_to_end(&mut start)
            .map_err(|error| error.to_string())?;
        if Encoding::for_bom(&start).is_none() {
            refuse_utf8(&start, named)?;
        }
    }
    Ok(decode(io::Cursor::new(start).chain(reader), encoding))
}

/// Fails for UTF-8, which often also fits the `named` encoding.
fn refuse_utf8(bytes: &[u8], named: &'static Encoding) -> Result<(), String> {
    // Other encodings can look like the characters of two bytes in UTF-8, but hardly like the longer ones.
    let lines = || bytes.split(|byte| *byte == b'\n').map(str::from_utf8);
    let in_utf8 = lines().flatten().filter(|line| line.chars().any(|c| c.len_utf8() > 2)).count();
    if in_utf8 > 0 && in_utf8 >= lines().filter(Result::is_err).count() {
        let name = named.name();
        return Err(format!("it is in UTF-8 and not in {name}, so it is not read. Leave out --encoding"));
    }
    Ok(())
}

/// Appends the `rest` of a text to `bytes`, and checks that all of it is in the `named` encoding. Many lines
/// also fit a wrong encoding, so none can be used before that.
pub(super) fn read_checked(
    bytes: &mut Vec<u8>,
    rest: impl Read,
    named: &'static Encoding,
) -> Result<(), String> {
    let name = named.name();
    rest.take(MAX_CHECKED as u64).read_to_end(bytes).map_err(|error| error.to_string())?;
    if bytes.len() >= MAX_CHECKED {
        return Err(format!(
            "it exceeds {} GiB in {name}. Convert it to UTF-8 with iconv",
            MAX_CHECKED >> 30
        ));
    }

    refuse_utf8(bytes, named)?;

    let mut decoded = Lines::new(decode(bytes.as_slice(), Some(named)));
    decoded.find(|line| line.error.as_deref() == Some(MISFIT)).map_or(Ok(()), |line| {
        Err(format!(
            "line {} is not valid {name}, so no line is read. Correct it, or --encoding",
            line.number
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use encoding_rs::GBK;

    #[test]
    fn a_table_in_utf8_is_not_read_as_gbk() {
        let table = "userId,name\nu1,张三\nu2,李四\n";
        let read =
            |bytes: &[u8]| decode_checked(bytes, Some(GBK)).map(|text| io::read_to_string(text).unwrap());

        assert!(read(table.as_bytes()).unwrap_err().contains("Leave out --encoding"));
        let late = "u0,Ann\n".repeat(BUFFER) + table;
        assert!(read(late.as_bytes()).is_err_and(|error| error.contains("Leave out --encoding")));
        assert_eq!(read(&GBK.encode(table).0).unwrap(), table);
        assert_eq!(read(format!("\u{feff}{table}").as_bytes()).unwrap(), table);
    }
}
