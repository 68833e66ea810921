//! Translates a time into the id at which a page of a conversation's history begins.
//!
//! A message has two times. Its id contains the time of the sender's clock, and the history is sorted by id.
//! Its *acceptance time* comes from the node, and is what callers page by.

use super::{Direction, View, rows::Rows};
use crate::{
    access::{MAX_ID_AGE, MAX_ID_AHEAD},
    model::{ConversationId, MessageId, Timestamp},
    store::{Result, ScanOrder},
};
use std::time::Duration;

/// Maximum number of rows that are searched on each side of the time. A message that is further away is not
/// found.
const MAX_ROWS: usize = 4_096;

/// Where the page before `time` begins, or with `before == false` the page after it.
///
/// If a message was accepted at exactly `time`, the page begins next to its id, so that paging by acceptance
/// times neither skips nor repeats a message. If none is found, the page begins at the ids that contain
/// `time`.
pub fn direction_at(
    view: View<'_>,
    conversation: ConversationId,
    time: Timestamp,
    before: bool,
) -> Result<Direction> {
    let direction = if before { Direction::Before } else { Direction::After };

    // Search outwards from `time`, through all ids that such a message can have. The limits are doubled,
    // because a message can wait between the check of its id and its acceptance.
    let middle = MessageId::at(time.plus(Duration::from_millis(1)));
    let earlier = MessageId::at(time.minus(2 * MAX_ID_AGE))..=middle;
    let later = middle..=MessageId::at(time.plus(2 * MAX_ID_AHEAD));

    for (ids, order) in [(earlier, ScanOrder::Descending), (later, ScanOrder::Ascending)] {
        let mut rows = Rows::new(view, conversation, ids, order).with_imported();
        let mut rows_read = 0;
        while rows_read < MAX_ROWS
            && let Some(page) = rows.next()?
        {
            if let Some((id, _)) = page.iter().find(|(_, row)| row.at == time) {
                return Ok(direction(*id));
            }
            rows_read += page.len();
        }
    }

    // Ids have whole milliseconds, so the end of a page before the time is rounded up.
    let bound = if before { time.plus(Duration::from_micros(999)) } else { time };
    Ok(direction(MessageId::at(bound)))
}
