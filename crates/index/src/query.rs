//! Finds the candidates of a query in a part.

use crate::{
    Part, Result,
    lists::{self, Bitmap, DocumentId},
    segment::{List, Reader},
    terms,
};
use std::ops::RangeInclusive;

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
        let at = &self.header.layout.at;
        let overlaps = |scope: &&Scope| scope.at.start() <= at.end() && at.start() <= scope.at.end();
        let scopes: Vec<_> = query.scopes.iter().filter(overlaps).collect();
        if scopes.is_empty() {
            return Ok(Vec::new());
        }
        let mut reader = self.reader()?;
        let conditions = conditions(&mut reader, query)?;
        let documents = match matching_without_scopes(&mut reader, &conditions, scopes.len())? {
            Some(few) => few.into_iter().map(|id| (id, at)).collect(),
            None => matching(&mut reader, &conditions, &scopes)?,
        };
        let mut found = Vec::new();
        for (id, period) in documents {
            let row = reader.row(id)?;
            if period.contains(&row.at) {
                found.push(Candidate { time: row.time, seq: row.seq });
            }
        }
        found.dedup();
        Ok(found)
    }
}

/// A candidate is in one of these lists.
type Condition = Vec<List>;

/// The conditions of the words and keys, the most selective one first.
fn conditions(reader: &mut Reader<'_>, query: &Query) -> Result<Vec<Condition>> {
    let mut lists = Vec::new();
    for term in query.words.iter().flat_map(|word| terms::of_word(word)) {
        let Some(list) = reader.find(term)? else { return Ok(vec![Condition::new()]) };
        lists.push(list);
    }
    lists.sort_by_key(|list| (list.len(), list.start));
    lists.dedup();
    let mut conditions: Vec<_> = lists.into_iter().take(MAX_TERMS).map(|list| vec![list]).collect();
    for keys in &query.keys {
        let lists = keys.iter().filter_map(|key| reader.find(terms::of_key(*key)).transpose());
        conditions.push(lists.collect::<Result<_>>()?);
    }
    conditions.sort_by_key(|lists| lists.iter().map(List::len).sum::<usize>());
    Ok(conditions)
}

fn meeting(reader: &mut Reader<'_>, condition: &Condition) -> Result<Bitmap> {
    let documents = reader.layout.documents;
    let mut found = Bitmap::empty(documents);
    for list in condition {
        found.add(reader.list(list.clone())?, documents);
    }
    Ok(found)
}

/// The documents that meet the conditions, if checking them is cheaper than looking up this number of scopes.
fn matching_without_scopes(
    reader: &mut Reader<'_>,
    conditions: &[Condition],
    scopes: usize,
) -> Result<Option<Vec<DocumentId>>> {
    match conditions {
        [first, ..] if first.is_empty() => Ok(Some(Vec::new())),
        [first, others @ ..] if scopes >= MANY_SCOPES => {
            let mut found = meeting(reader, first)?;
            for condition in others {
                found.intersect(&meeting(reader, condition)?);
            }
            Ok(Some(found.ids()).filter(|ids| ids.len() < scopes / SCOPES_PER_CANDIDATE))
        }
        _ => Ok(None),
    }
}

/// The documents that have the key of a scope and meet the conditions, in ascending order. Each comes with the period of its scope.
fn matching<'a>(
    reader: &mut Reader<'_>,
    conditions: &[Condition],
    scopes: &[&'a Scope],
) -> Result<Vec<(DocumentId, &'a RangeInclusive<u64>)>> {
    let documents = reader.layout.documents;
    let mut found = Vec::new();
    for scope in scopes {
        if let Some(list) = reader.find(terms::of_key(scope.key))? {
            lists::decode(reader.list(list)?, documents, |id| found.push((id, &scope.at)));
        }
    }
    for condition in conditions {
        if !found.is_empty() {
            let meeting = meeting(reader, condition)?;
            found.retain(|(id, _)| meeting.contains(*id));
        }
    }
    found.sort_by_key(|(id, _)| *id);
    Ok(found)
}
