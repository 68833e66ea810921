//! Deletes old items.

use super::{Postgres, rows::Rows, session::Purpose, tail};
use crate::codec::{self, CHECKPOINTS};
use hongyan_core::{
    log::Body,
    model::Timestamp,
    store::{Result, State, Store as _},
};

/// Maximum size of the items that one call reads, in bytes.
const MAX_BYTES: usize = 16 << 20;
/// Maximum number of checkpoints that one call reads.
const MAX_CHECKPOINTS: usize = 256;

impl Postgres {
    pub(super) fn trim_log(&self, before: Timestamp, limit: usize) -> Result<bool> {
        let kept = self.trimmer.lock().take().filter(|session| !session.client.is_closed());
        let mut session = kept.map_or_else(|| self.run(self.connector.connect(Purpose::Append)), Ok)?;
        // Others wait while this reads. Readers use other connections, which see the same, because nobody can write.
        let end = self.run(tail::lock(&mut session))?.end;
        let after = end.trimmed + 1;
        let mut checkpoints = self.range(
            CHECKPOINTS,
            (&after.to_be_bytes(), &[u8::MAX; 8]),
            false,
            MAX_CHECKPOINTS,
            codec::read_checkpoint,
        )?;
        checkpoints.retain(|checkpoint| checkpoint.at < before);
        let Some(upto) = checkpoints.last().map(|last| last.seq) else { return Ok(false) };
        let old = self.log(end.trimmed, upto, limit, MAX_BYTES)?;
        let bytes: usize = old.iter().map(|(_, item)| item.bytes().len()).sum();
        let more = old.len() == limit || bytes > MAX_BYTES;
        let mut previous = self.checkpoint(end.trimmed)?;
        let mut next = checkpoints.iter().peekable();
        let (mut rows, mut buffers) = (Rows::default(), Default::default());
        for (seq, item) in &old {
            while let Some(checkpoint) = next.next_if(|checkpoint| checkpoint.seq < *seq) {
                previous = checkpoint.clone();
            }
            let is_valid = match &item.body {
                Body::Fact(key, fact) => self.fact(key)?.is_none_or(|valid| valid <= *fact),
                Body::Membership(_) => true,
                _ => false,
            };
            if !is_valid {
                for change in self.indexer.deletion(*seq, item, &previous) {
                    rows.change(&change, &mut buffers)?;
                }
            }
        }
        let trimmed = old.last().map(|(seq, _)| *seq).filter(|_| more).unwrap_or(upto);
        let state = State { trimmed, ..end };
        self.run(rows.commit(&mut session, state.seq, &state))?;
        self.state.write().trimmed = trimmed;
        let more = more || checkpoints.len() == MAX_CHECKPOINTS;
        *self.trimmer.lock() = more.then_some(session);
        Ok(more)
    }
}
