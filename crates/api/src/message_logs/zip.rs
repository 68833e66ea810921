//! Writes a zip archive with one file, whose size is not known in advance.
//!
//! Source: PKWARE's APPNOTE 6.3.10, sections 4.3 and 4.5.3. Sizes and checksum follow the data. From 4 GiB
//! on, they have the zip64 form.
//!
//! `ZipWriter::new_stream` of the `zip` crate (9.10) has to choose the form before the first byte. Without
//! `large_file`, it fails at 4 GiB, also with `set_auto_large_file`. With it, Java 17's `ZipInputStream`
//! rejects a small file.

use flate2::{Compression, Crc, write::DeflateEncoder};
use std::io::Write as _;

/// A field of 32 bits with this value says that the real one is in a zip64 field.
const ZIP64_MARKER: u64 = 0xffff_ffff;
/// The flag which says that the sizes and the checksum follow the data.
const FLAGS: u64 = 8;
/// The number of the compression method.
const DEFLATE: u64 = 8;
/// 1980-01-01, the first date of the format.
const DATE: u64 = 0x21;

pub(super) struct Zip {
    name: String,
    /// Compresses the file. Its buffer has the bytes of the archive that were not returned yet.
    encoder: DeflateEncoder<Vec<u8>>,
    crc: Crc,
    /// Bytes of the file before compression.
    size: u64,
    /// Bytes of the header.
    header: u64,
    /// Bytes that were returned.
    written: u64,
}

/// Appends little-endian numbers. Each pair is a number and its size in bytes.
fn put(out: &mut Vec<u8>, numbers: &[(u64, usize)]) {
    for (number, size) in numbers {
        out.extend_from_slice(&number.to_le_bytes()[..*size]);
    }
}

impl Zip {
    /// An archive whose file has this name, in ASCII.
    pub fn new(name: String) -> Self {
        let mut header = Vec::new();

        // The local file header: signature, version needed (2.0), flags, method, time and date.
        put(&mut header, &[(0x0403_4b50, 4), (20, 2), (FLAGS, 2), (DEFLATE, 2), (0, 2), (DATE, 2)]);

        // The checksum and both sizes, which are not known yet, and the lengths of the name and of the extra
        // field.
        put(&mut header, &[(0, 4), (0, 4), (0, 4), (name.len() as u64, 2), (0, 2)]);
        header.extend_from_slice(name.as_bytes());
        let length = header.len() as u64;
        let encoder = DeflateEncoder::new(header, Compression::fast());
        Self { name, encoder, crc: Crc::new(), size: 0, header: length, written: 0 }
    }

    /// Appends to the file. Returns the next bytes of the archive, if there are any yet.
    pub fn write(&mut self, data: &[u8]) -> Vec<u8> {
        self.crc.update(data);
        self.size += data.len() as u64;
        let written = self.encoder.write_all(data);
        debug_assert!(written.is_ok(), "writing to a vector cannot fail");
        self.take()
    }

    fn take(&mut self) -> Vec<u8> {
        let bytes = std::mem::take(self.encoder.get_mut());
        self.written += bytes.len() as u64;
        bytes
    }

    /// The rest of the archive: the last compressed bytes, the data descriptor, the central directory and the
    /// end records.
    pub fn finish(&mut self) -> Vec<u8> {
        let finished = self.encoder.try_finish();
        debug_assert!(finished.is_ok(), "writing to a vector cannot fail");
        let mut out = self.take();
        let data_len = out.len();

        let crc = u64::from(self.crc.sum());
        let size = self.size;
        let compressed = self.written - self.header;
        let is_large = size >= ZIP64_MARKER || compressed >= ZIP64_MARKER;

        // The version of the format that a reader needs (4.5 or 2.0), and the bytes of a size in the data
        // descriptor.
        let (version, width) = if is_large { (45, 8) } else { (20, 4) };
        let or_marker = |number: u64| if is_large { ZIP64_MARKER } else { number };

        // The position in the whole archive at which `out` ends.
        let offset = |out: &[u8]| self.written + (out.len() - data_len) as u64;

        // The data descriptor.
        put(&mut out, &[(0x0807_4b50, 4), (crc, 4), (compressed, width), (size, width)]);

        // The central directory, with one entry: signature, version made by, version needed, flags, method,
        // time and date.
        let directory = offset(&out);
        put(
            &mut out,
            &[(0x0201_4b50, 4), (version, 2), (version, 2), (FLAGS, 2), (DEFLATE, 2), (0, 2), (DATE, 2)],
        );
        put(
            &mut out,
            &[(crc, 4), (or_marker(compressed), 4), (or_marker(size), 4), (self.name.len() as u64, 2)],
        );

        // The lengths of the extra field and of the comment, the disk, two fields of attributes, and the
        // offset of the local file header.
        put(&mut out, &[(if is_large { 20 } else { 0 }, 2), (0, 2), (0, 2), (0, 2), (0, 4), (0, 4)]);
        out.extend_from_slice(self.name.as_bytes());
        if is_large {
            // The zip64 extra field: its id, its length, and the real sizes.
            put(&mut out, &[(1, 2), (16, 2), (size, 8), (compressed, 8)]);
        }

        // The zip64 end record, and then its locator, which begins with the signature `0x0706_4b50`.
        let end = offset(&out);
        if is_large {
            put(
                &mut out,
                &[(0x0606_4b50, 4), (44, 8), (version, 2), (version, 2), (0, 4), (0, 4), (1, 8), (1, 8)],
            );
            put(
                &mut out,
                &[(end - directory, 8), (directory, 8), (0x0706_4b50, 4), (0, 4), (end, 8), (1, 4)],
            );
        }

        // The end record: one disk with one entry, the size and the offset of the directory, and no comment.
        put(&mut out, &[(0x0605_4b50, 4), (0, 2), (0, 2), (1, 2), (1, 2)]);
        put(&mut out, &[(end - directory, 4), (or_marker(directory), 4), (0, 2)]);
        out
    }
}
