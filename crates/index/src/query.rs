//! Finds the candidates of a query in a part.

use crate::{
    Part, Result,
    builder::{KEYS, TEXT},
    grams,
    part::Segment,
};
use std::ops::RangeInclusive;
use tantivy::{
    BitSet, DocId, DocSet, TERMINATED, Term, postings::SegmentPostings, query::BitSetDocSet,
    schema::IndexRecordOption::Basic,
};

/// Only this many terms of the words are looked up in each document: the rarest ones.
const MAX_TERMS: usize = 16;
/// With this many scopes, they are ignored if few documents meet the other conditions.
const MANY_SCOPES: usize = 64;
/// Looking up this many scopes takes as long as the caller needs to check a candidate.
const SCOPES_PER_CANDIDATE: usize = 8;

/// The documents that have a key, and whose [`at`](crate::Document::at) is in a range.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scope {
    /// The key.
    pub key: u64,
    /// The range.
    pub at: RangeInclusive<u64>,
}

/// What is searched. There is no syntax.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Query {
    /// A document contains all of them. They have no white space.
    pub words: Vec<String>,
    /// It is in one of them.
    pub scopes: Vec<Scope>,
    /// It has one key of each of these lists.
    pub keys: Vec<Vec<u64>>,
}

/// A document that may match: it has the pairs of characters of the words, but perhaps in other places. It can also be outside the
/// scopes. Ordered by time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Candidate {
    /// See [`Document::time`](crate::Document::time).
    pub time: u64,
    /// Its position in the log.
    pub seq: u64,
}

impl Part {
    /// The candidates, in no particular order. They include all documents that match.
    ///
    /// # Errors
    /// If the part cannot be read. [Discard](crate::Index::discard) it then.
    pub fn candidates(&self, query: &Query) -> Result<Vec<Candidate>> {
        let at = &self.header.at;
        let overlaps = |scope: &&Scope| scope.at.start() <= at.end() && at.start() <= scope.at.end();
        let scopes: Vec<_> = query.scopes.iter().filter(overlaps).collect();
        let segment = if scopes.is_empty() { None } else { self.segment()? };
        let Some(segment) = segment else { return Ok(Vec::new()) };
        let Some(conditions) = conditions(&segment, query)? else { return Ok(Vec::new()) };
        if scopes.len() >= MANY_SCOPES
            && let Some([rarest]) = conditions.first().map(Vec::as_slice)
        {
            let few = scopes.len() / SCOPES_PER_CANDIDATE;
            let found = matching(&segment, rarest.clone(), conditions.clone(), few);
            if found.len() < few {
                return Ok(found);
            }
        }
        let documents = BitSetDocSet::from(in_scopes(&segment, &scopes, at)?);
        Ok(matching(&segment, documents, conditions, usize::MAX))
    }
}

/// The first `limit` documents that meet the conditions.
fn matching(
    segment: &Segment,
    mut documents: impl DocSet,
    mut conditions: Vec<Vec<SegmentPostings>>,
    limit: usize,
) -> Vec<Candidate> {
    let mut found = Vec::new();
    while documents.doc() != TERMINATED && found.len() < limit {
        let document = documents.doc();
        if conditions.iter_mut().all(|any| any.iter_mut().any(|postings| has(postings, document)))
            && let (Some(time), Some(seq)) = (segment.time.first(document), segment.seq.first(document))
        {
            found.push(Candidate { time, seq });
        }
        documents.advance();
    }
    found
}

/// Documents have to be asked for in ascending order.
fn has(postings: &mut SegmentPostings, document: DocId) -> bool {
    postings.doc() <= document && postings.seek(document) == document
}

/// A candidate is in one of the postings of each condition. `None` if no document can be one.
fn conditions(segment: &Segment, query: &Query) -> Result<Option<Vec<Vec<SegmentPostings>>>> {
    let (text, keys) = (segment.reader.inverted_index(TEXT)?, segment.reader.inverted_index(KEYS)?);
    let (mut terms, mut conditions) = (Vec::new(), Vec::new());
    for gram in query.words.iter().flat_map(|word| grams::of_word(word)) {
        let Some(term) = text.get_term_info(&Term::from_field_text(TEXT, gram))? else { return Ok(None) };
        terms.push(term);
    }
    terms.sort_by_key(|term| (term.doc_freq, term.postings_range.start));
    terms.dedup();
    for term in terms.iter().take(MAX_TERMS) {
        conditions.push(vec![text.read_postings_from_terminfo(term, Basic)?]);
    }
    for list in &query.keys {
        let mut any = Vec::new();
        for key in list {
            any.extend(keys.read_postings(&Term::from_field_u64(KEYS, *key), Basic)?);
        }
        if any.is_empty() {
            return Ok(None);
        }
        conditions.push(any);
    }
    Ok(Some(conditions))
}

/// `all`: the range of `at` in the segment.
fn in_scopes(segment: &Segment, scopes: &[&Scope], all: &RangeInclusive<u64>) -> Result<BitSet> {
    let keys = segment.reader.inverted_index(KEYS)?;
    let mut documents = BitSet::with_max_value(segment.reader.max_doc());
    for Scope { key, at } in scopes.iter().copied() {
        let Some(mut postings) = keys.read_postings(&Term::from_field_u64(KEYS, *key), Basic)? else {
            continue;
        };
        let is_whole = at.contains(all.start()) && at.contains(all.end());
        while postings.doc() != TERMINATED {
            if is_whole || segment.at.first(postings.doc()).is_some_and(|time| at.contains(&time)) {
                documents.insert(postings.doc());
            }
            postings.advance();
        }
    }
    Ok(documents)
}
