//! Writes the documents of several parts as one segment.

use crate::{
    Part, Result,
    lists::{self, DocumentId},
    segment::{List, Reader, Writer},
    terms::Term,
};
use std::sync::Arc;

/// A part that is being merged.
struct Source<'a> {
    reader: Reader<'a>,
    /// The new id of each document that is kept.
    ids: Vec<Option<DocumentId>>,
    next_bucket: u32,
    /// The remaining terms of the current bucket. The smallest is last.
    terms: Vec<(Term, List)>,
}

impl Source<'_> {
    fn next_term(&mut self) -> Result<Option<Term>> {
        while self.terms.is_empty() && self.next_bucket < self.reader.layout.buckets {
            self.terms = self.reader.bucket(self.next_bucket)?;
            self.terms.reverse();
            self.next_bucket += 1;
        }
        Ok(self.terms.last().map(|(term, _)| *term))
    }

    /// If `term` is the next one, appends the new ids of its documents.
    fn take(&mut self, term: Term, ids: &mut Vec<DocumentId>) -> Result<()> {
        let Some((_, list)) = self.terms.pop_if(|(next, _)| *next == term) else { return Ok(()) };
        let documents = self.reader.layout.documents;
        lists::decode(self.reader.list(list)?, documents, |old| {
            if let Some(Some(new)) = self.ids.get(old as usize) {
                ids.push(*new);
            }
        });
        Ok(())
    }
}

/// The segment with the documents whose position in the log `is_kept`, and their number.
pub(crate) fn merge(parts: &[Arc<Part>], is_kept: impl Fn(u64) -> bool) -> Result<(Writer, usize)> {
    let mut sources = Vec::new();
    let mut rows = Vec::new();
    for part in parts {
        let mut reader = part.reader()?;
        let mut ids = Vec::new();
        for old in 0..reader.layout.documents {
            let row = Some(reader.row(old)?).filter(|row| is_kept(row.seq));
            ids.push(row.map(|_| rows.len() as DocumentId));
            rows.extend(row);
        }
        sources.push(Source { reader, ids, next_bucket: 0, terms: Vec::new() });
    }
    let mut writer = Writer::new(&rows);
    let documents = rows.len();
    drop(rows);
    let mut ids = Vec::new();
    loop {
        let mut smallest = None;
        for source in &mut sources {
            smallest = source.next_term()?.into_iter().chain(smallest).min();
        }
        let Some(term) = smallest else { return Ok((writer, documents)) };
        ids.clear();
        sources.iter_mut().try_for_each(|source| source.take(term, &mut ids))?;
        writer.add(term, &ids);
    }
}
