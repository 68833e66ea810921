//! Finds the newest unread message that mentions a user. An edit can add, move or remove a mention.
//!
//! Rows tell neither whom a message mentions nor which amendments are edits. Only the sender edits, so a
//! message is loaded if it was sent with a mention or its sender has amended it.

use super::{
    View,
    amendments::{Amendments, apply_stored},
};
use crate::{
    access::Reader,
    model::{Flags, MessageId},
    store::{Result, Row, Seq},
};

/// Messages that are loaded at a time.
const MESSAGES: usize = crate::small_in_tests(16, 2);
/// Limits of what is read of the amendments: rows, and bytes of amended messages. Older messages then count
/// as they were sent.
const MAX_ROWS: usize = 50_000;
const MAX_BYTES: usize = 16 << 20;

/// A message that may mention somebody.
struct Candidate {
    /// The position of the message in the log.
    seq: Seq,
    /// Positions of the amendments that its sender has made.
    amendments: Vec<Seq>,
}

/// The newest of the `unread` messages that mentions the reader. `unread` is ordered newest first.
pub(super) fn newest(
    view: View<'_>,
    reader: Reader<'_>,
    amendments: &mut Amendments,
    unread: &[Row],
) -> Result<Option<MessageId>> {
    let mut bytes = 0;
    for candidates in candidates(view, amendments, unread)?.chunks(MESSAGES) {
        let seqs: Vec<_> = candidates.iter().map(|candidate| candidate.seq).collect();
        for (candidate, item) in candidates.iter().zip(view.store.items(&seqs)?) {
            let Some(mut item) = item else { continue };
            if !candidate.amendments.is_empty() && bytes < MAX_BYTES {
                let (edited, bytes_read) = apply_stored(view, reader, item, &candidate.amendments)?;
                item = edited;
                bytes += bytes_read;
            }
            if item.message().is_some_and(|message| message.mentions(reader.user().id())) {
                return Ok(Some(item.concerned().message));
            }
        }
    }
    Ok(None)
}

/// Those of the `unread` messages that were sent with a mention, or that their senders have amended.
fn candidates(view: View<'_>, amendments: &mut Amendments, unread: &[Row]) -> Result<Vec<Candidate>> {
    let mut candidates = Vec::new();
    let mut rows_read = 0;
    for message in unread {
        let rows = if rows_read < MAX_ROWS { amendments.rows(view, message.message)? } else { Vec::new() };
        rows_read += rows.len();
        let by_sender: Vec<_> =
            rows.iter().filter(|row| row.sender == message.sender).map(|row| row.seq).collect();
        if message.flags.has(Flags::MENTIONED) || !by_sender.is_empty() {
            candidates.push(Candidate { seq: message.seq, amendments: by_sender });
        }
    }
    Ok(candidates)
}
