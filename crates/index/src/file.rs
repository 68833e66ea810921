//! The file of a part: [`MAGIC`], the length and the checksum of the header, the header, and the files of the segment.

use crate::{Error, Result, Span, builder::Built, part::Segment};
use serde::{Deserialize, Serialize};
use std::{
    fs::File,
    io::{self, Read, Seek as _, SeekFrom},
    ops::RangeInclusive,
    path::{Path, PathBuf},
    sync::Arc,
};
use tantivy::{
    Directory,
    directory::{
        FileHandle, MmapDirectory, OwnedBytes, WatchCallback, WatchHandle, WritePtr,
        error::{DeleteError, OpenReadError, OpenWriteError},
    },
};

/// Ends with the version. Raise it when documents or their terms change: files of other versions are built again.
const MAGIC: &[u8; 8] = b"hysrch\0\x02";
const MAX_HEADER: u64 = 1 << 16;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Header {
    pub span: Span,
    pub documents: u32,
    /// The ranges of the documents' `time` and `at`.
    pub time: RangeInclusive<u64>,
    pub at: RangeInclusive<u64>,
    /// Name and size of each file of the segment.
    files: Vec<(PathBuf, u64)>,
    /// Of all these files.
    checksum: u32,
}

impl Header {
    /// The size of the segment, in bytes.
    pub fn size(&self) -> u64 {
        self.files.iter().map(|(_, size)| size).sum()
    }

    /// Also checks the length of the file.
    pub fn read(path: &Path) -> Result<Self> {
        let mut file = File::open(path)?;
        let (mut magic, mut length, mut checksum, mut bytes) = ([0; 8], [0; 4], [0; 4], Vec::new());
        file.read_exact(&mut magic)?;
        file.read_exact(&mut length)?;
        file.read_exact(&mut checksum)?;
        (&mut file).take(MAX_HEADER.min(u32::from_le_bytes(length).into())).read_to_end(&mut bytes)?;
        if magic != *MAGIC || crc32fast::hash(&bytes) != u32::from_le_bytes(checksum) {
            return Err(Error::Damaged);
        }
        let header: Self = postcard::from_bytes(&bytes).map_err(|_| Error::Damaged)?;
        let is_whole = file.stream_position()? + header.size() == file.metadata()?.len();
        if is_whole { Ok(header) } else { Err(Error::Damaged) }
    }

    /// What precedes the segment in the file.
    pub fn encode(&self) -> Result<Vec<u8>> {
        let bytes = postcard::to_stdvec(self).map_err(io::Error::other)?;
        let (length, checksum) = ((bytes.len() as u32).to_le_bytes(), crc32fast::hash(&bytes).to_le_bytes());
        Ok([&MAGIC[..], &length[..], &checksum[..], &bytes[..]].concat())
    }

    /// Verifies the segment in a file, and maps it into memory.
    pub fn map(&self, path: &Path) -> Result<Files> {
        // Not through the mapping, which would make the whole file resident.
        let (mut file, mut hasher, mut buffer) =
            (File::open(path)?, crc32fast::Hasher::new(), vec![0; 1 << 16]);
        let start = file.metadata()?.len().checked_sub(self.size()).ok_or(Error::Damaged)?;
        file.seek(SeekFrom::Start(start))?;
        while let count @ 1.. = file.read(&mut buffer)? {
            hasher.update(&buffer[..count]);
        }
        let (Some(directory), Some(name)) = (path.parent(), path.file_name()) else {
            return Err(Error::Damaged);
        };
        let directory = MmapDirectory::open(directory).map_err(io::Error::other)?;
        let bytes = directory.open_read(Path::new(name)).map_err(io::Error::other)?.read_bytes()?;
        if hasher.finalize() != self.checksum || bytes.len() as u64 != start + self.size() {
            return Err(Error::Damaged);
        }
        let mut at = start as usize;
        let next = |(name, size): &(PathBuf, u64)| {
            let from = at;
            at += *size as usize;
            (name.clone(), bytes.slice(from..at))
        };
        Ok(Files(self.files.iter().map(next).collect()))
    }
}

/// The files of a segment, as a directory that can only be read.
#[derive(Clone, Debug, Default)]
pub(crate) struct Files(pub Arc<[(PathBuf, OwnedBytes)]>);

/// The header and the files of a new part.
pub(crate) fn pack(span: Span, built: Option<Built>) -> Result<(Header, Files)> {
    let mut header = Header { span, documents: 0, time: 0..=0, at: 0..=0, files: Vec::new(), checksum: 0 };
    let Some(Built { index, directory }) = built else { return Ok((header, Files::default())) };
    let (mut files, mut hasher) = (Vec::new(), crc32fast::Hasher::new());
    for name in index.directory().list_managed_files() {
        // The list includes temporary files that no longer exist.
        let Ok(file) = directory.open_read(&name) else { continue };
        let bytes = file.read_bytes()?;
        hasher.update(bytes.as_slice());
        header.files.push((name.clone(), bytes.len() as u64));
        files.push((name, bytes));
    }
    let files = Files(files.into());
    let Segment { reader, time, at, .. } = Segment::open(files.clone())?;
    header.documents = reader.max_doc();
    (header.time, header.at) = (time.min_value()..=time.max_value(), at.min_value()..=at.max_value());
    header.checksum = hasher.finalize();
    Ok((header, files))
}

impl Files {
    fn get(&self, path: &Path) -> std::result::Result<OwnedBytes, OpenReadError> {
        let found = self.0.iter().find(|(name, _)| name == path);
        found.map(|(_, bytes)| bytes.clone()).ok_or_else(|| OpenReadError::FileDoesNotExist(path.into()))
    }
}

fn read_only() -> io::Error {
    io::ErrorKind::ReadOnlyFilesystem.into()
}

impl Directory for Files {
    fn get_file_handle(&self, path: &Path) -> std::result::Result<Arc<dyn FileHandle>, OpenReadError> {
        Ok(Arc::new(self.get(path)?))
    }

    fn exists(&self, path: &Path) -> std::result::Result<bool, OpenReadError> {
        Ok(self.get(path).is_ok())
    }

    fn atomic_read(&self, path: &Path) -> std::result::Result<Vec<u8>, OpenReadError> {
        Ok(self.get(path)?.as_slice().to_vec())
    }

    fn delete(&self, path: &Path) -> std::result::Result<(), DeleteError> {
        Err(DeleteError::IoError { io_error: Arc::new(read_only()), filepath: path.into() })
    }

    fn open_write(&self, path: &Path) -> std::result::Result<WritePtr, OpenWriteError> {
        Err(OpenWriteError::wrap_io_error(read_only(), path.into()))
    }

    fn atomic_write(&self, _: &Path, _: &[u8]) -> io::Result<()> {
        Err(read_only())
    }

    fn sync_directory(&self) -> io::Result<()> {
        Ok(())
    }

    fn watch(&self, _: WatchCallback) -> tantivy::Result<WatchHandle> {
        Ok(WatchHandle::empty())
    }
}
