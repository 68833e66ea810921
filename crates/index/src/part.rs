//! A part of the index. Its segment is verified and opened when it is first needed.

use crate::{
    Error, Result,
    builder::COLUMNS,
    file::{Files, Header},
};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::{ops::RangeInclusive, path::PathBuf, sync::Arc};
use tantivy::{SegmentReader, fastfield::Column};

/// A range of the log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    /// It begins after this position.
    pub after: u64,
    /// Its last position.
    pub upto: u64,
    /// The position and a hash of the id of its last item, which tell whether the log is still the same. `None` if it has no item.
    pub last: Option<(u64, u64)>,
}

pub(crate) struct Segment {
    pub segment: tantivy::Segment,
    pub reader: SegmentReader,
    pub seq: Column<u64>,
    pub time: Column<u64>,
    pub at: Column<u64>,
}

impl Segment {
    pub fn open(files: Files) -> Result<Self> {
        let segment = tantivy::Index::open(files)?.searchable_segments()?.pop().ok_or(Error::Damaged)?;
        let reader = SegmentReader::open(&segment)?;
        let [seq, time, at] = COLUMNS.map(|name| reader.fast_fields().u64(name));
        Ok(Self { segment, reader, seq: seq?, time: time?, at: at? })
    }
}

/// Where the segment of a part is.
pub(crate) enum Place {
    File(PathBuf),
    Memory(Files),
}

/// The documents of a range of the log.
pub struct Part {
    pub(crate) header: Header,
    pub(crate) place: Place,
    opened: Mutex<Option<Arc<Segment>>>,
}

impl Part {
    pub(crate) fn new(header: Header, place: Place) -> Arc<Self> {
        Arc::new(Self { header, place, opened: Mutex::new(None) })
    }

    /// The range that it covers.
    #[must_use]
    pub const fn span(&self) -> Span {
        self.header.span
    }

    /// The number of its documents.
    #[must_use]
    pub const fn documents(&self) -> usize {
        self.header.documents as usize
    }

    /// Its size in bytes.
    #[must_use]
    pub fn size(&self) -> u64 {
        self.header.size()
    }

    /// The range of its documents' [`time`](crate::Document::time).
    #[must_use]
    pub const fn times(&self) -> &RangeInclusive<u64> {
        &self.header.time
    }

    /// `None` if it has no documents.
    pub(crate) fn segment(&self) -> Result<Option<Arc<Segment>>> {
        let mut opened = self.opened.lock();
        if opened.is_none() && self.documents() > 0 {
            let files = match &self.place {
                Place::File(path) => self.header.map(path)?,
                Place::Memory(files) => files.clone(),
            };
            *opened = Some(Arc::new(Segment::open(files)?));
        }
        Ok(opened.clone())
    }
}
