//! Values of `log`, `history` and `inbox`, and the end of the log.
//!
//! A row of `history` or `inbox` describes an item of the log, so that most reads need not load it. The id of
//! an item consists of its author, an epoch, and a number.
//!
//! A row of `history` takes about 24 bytes, one of `inbox` about 48 or 56. The last three fields have a
//! variable length:
//!
//! | bytes | content |
//! | --- | --- |
//! | 1 | bits 0 to 2: [`What`]; 3: the item is a fact; 4: the inbox's user is the sender; 5: the key has another time |
//! | 1 | flags |
//! | 32 | `inbox` only: conversation and message id |
//! | 6 | only with bit 5: time of the message id |
//! | 4 | node of the item |
//! | 8 | sender, unless bit 4 is set |
//! | 4 | time of acceptance, as difference to the time of the message id |
//! | 6 | number of the item, as difference to the time of acceptance |
//! | 1 | epoch of the item, as difference to its number in seconds |

use super::{Decoded, Malformed, Reader, put_difference, put_varint, read_history_key, read_inbox_key};
use bytes::Bytes;
use hongyan_core::{
    log::{Fact, Item, ItemId, Series, Vector},
    model::{ConversationId, Flags, MessageId, NodeId, Timestamp},
    store::{Checkpoint, HistoryRow, Row, Seq, State, What},
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, sync::Arc};

/// Size of a [`history_key`](super::history_key).
pub(crate) const HISTORY_KEY_LEN: usize = 40;

/// The bits of the first byte.
const WHAT_MASK: u8 = 0b111;
const IS_FACT: u8 = 1 << 3;
/// The user of the inbox is the sender, so the row omits the sender.
const OWN: u8 = 1 << 4;
/// The id in the key has another time than the message id, so the row contains the time of the latter.
const OTHER_TIME: u8 = 1 << 5;
const UNUSED_MASK: u8 = 0b11 << 6;

/// A message id begins with its time. The tail is the rest.
const TIME_BYTES: usize = 6;
const TAIL_BITS: u32 = 80;
const TAIL: u128 = (1 << TAIL_BITS) - 1;

/// The number of an item is close to its time in microseconds, and its epoch is a time in seconds.
const MICROS_PER_SECOND: u64 = 1_000_000;

/// The first two bytes of a row.
struct Header {
    bits: u8,
    what: What,
    flags: Flags,
}

fn put_header(out: &mut Vec<u8>, row: &Row, bits: u8) {
    let what = match row.what {
        What::Message => 0,
        What::Late => 1,
        What::Recall => 2,
        What::Read => 3,
        What::Receipt => 4,
        What::Amendment => 5,
        What::Imported => 6,
    };
    out.clear();
    out.push(what | if row.item.series.facts { IS_FACT } else { 0 } | bits);
    out.push(row.flags.0);
}

/// Appends the fields from the node on. `sender` is `None` if the key implies it.
fn put_rest(out: &mut Vec<u8>, row: &Row, sender: Option<u64>) {
    out.extend_from_slice(&row.item.series.node.0.to_be_bytes());
    if let Some(sender) = sender {
        out.extend_from_slice(&sender.to_be_bytes());
    }
    put_difference(out, row.message.time().0, row.at.0);
    put_difference(out, row.at.0, row.item.number);
    put_difference(out, row.item.number / MICROS_PER_SECOND, row.item.series.epoch.into());
}

fn read_header(reader: &mut Reader<'_>) -> Decoded<Header> {
    let bits = reader.byte()?;
    let what = match bits & WHAT_MASK {
        0 => What::Message,
        1 => What::Late,
        2 => What::Recall,
        3 => What::Read,
        4 => What::Receipt,
        5 => What::Amendment,
        6 => What::Imported,
        _ => return Err(Malformed("a row of an unknown kind")),
    };
    if bits & UNUSED_MASK != 0 {
        return Err(Malformed("a row of a newer format"));
    }
    Ok(Header { bits, what, flags: Flags(reader.byte()?) })
}

/// Writes the value of a row of `history` to `out`. `id` is the id in its key: the message id or, in a row
/// that is sorted by its time of storage, the same id with that time.
pub(crate) fn history_value(out: &mut Vec<u8>, id: MessageId, row: &Row) {
    let other_time = id != row.message;
    put_header(out, row, if other_time { OTHER_TIME } else { 0 });
    if other_time {
        out.extend_from_slice(&row.message.0.to_be_bytes()[..TIME_BYTES]);
    }
    put_rest(out, row, Some(row.sender));
}

pub(crate) fn read_history(key: &[u8], value: &[u8]) -> Decoded<HistoryRow> {
    let (conversation, id, seq) = read_history_key(key)?;
    let mut reader = Reader(value);
    let header = read_header(&mut reader)?;

    let mut message = id;
    if header.bits & OTHER_TIME != 0 {
        let time = reader.array::<TIME_BYTES>()?.iter().fold(0, |time, byte| time << 8 | u128::from(*byte));
        message = MessageId(time << TAIL_BITS | id.0 & TAIL);
    }

    let row = read_rest(reader, header, seq, conversation, message, None)?;
    Ok((id, row))
}

/// Writes the value of a row of the inbox of `user`, see [`UserId::short`], to `out`.
///
/// [`UserId::short`]: hongyan_core::model::UserId::short
pub(crate) fn inbox_value(out: &mut Vec<u8>, user: u64, row: &Row) {
    let own = row.sender == user;
    put_header(out, row, if own { OWN } else { 0 });
    out.extend_from_slice(&row.conversation.0.to_be_bytes());
    out.extend_from_slice(&row.message.0.to_be_bytes());
    put_rest(out, row, if own { None } else { Some(row.sender) });
}

pub(crate) fn read_inbox(key: &[u8], value: &[u8]) -> Decoded<Row> {
    let (user, seq) = read_inbox_key(key)?;
    let mut reader = Reader(value);
    let header = read_header(&mut reader)?;
    let conversation = ConversationId(reader.u128()?);
    let message = MessageId(reader.u128()?);
    let sender = (header.bits & OWN != 0).then_some(user.short());
    read_rest(reader, header, seq, conversation, message, sender)
}

/// Reads the fields from the node on. `sender` is `Some` if the key implies it.
fn read_rest(
    mut reader: Reader<'_>,
    Header { bits, what, flags }: Header,
    seq: Seq,
    conversation: ConversationId,
    message: MessageId,
    sender: Option<u64>,
) -> Decoded<Row> {
    let node = NodeId(reader.array().map(u32::from_be_bytes)?);
    let sender = match sender {
        Some(sender) => sender,
        None => reader.u64()?,
    };
    let at = reader.difference(message.time().0)?;
    let number = reader.difference(at)?;
    let epoch = reader.difference(number / MICROS_PER_SECOND)?;
    let epoch = u32::try_from(epoch).map_err(|_| Malformed("an epoch is too large"))?;
    reader.end()?;

    let item = ItemId { series: Series { node, epoch, facts: bits & IS_FACT != 0 }, number };
    Ok(Row { seq, item, conversation, message, what, flags, sender, at: Timestamp(at) })
}

/// Writes the value of an item to `out`.
pub(crate) fn log_value(out: &mut Vec<u8>, batch: u64, item: &Item) {
    out.clear();
    put_varint(out, batch);
    out.extend_from_slice(item.bytes());
}

/// The number of the batch that wrote an item, and the bytes of the item.
pub(crate) fn split_log(value: &[u8]) -> Decoded<(u64, &[u8])> {
    let mut reader = Reader(value);
    Ok((reader.varint()?, reader.0))
}

/// A value with the batch of `value`, and the item of `other`.
pub(crate) fn with_item_of(value: &[u8], other: &[u8]) -> Decoded<Vec<u8>> {
    let mut out = Vec::with_capacity(other.len());
    put_varint(&mut out, split_log(value)?.0);
    out.extend_from_slice(split_log(other)?.1);
    Ok(out)
}

/// The id of the item in a value, without decoding the rest.
pub(crate) fn read_item_id(value: &[u8]) -> Decoded<ItemId> {
    Ok(postcard::take_from_bytes(split_log(value)?.1)?.0)
}

pub(crate) fn read_log(value: &[u8]) -> Decoded<Arc<Item>> {
    let (_, item) = split_log(value)?;
    Item::decode(Bytes::copy_from_slice(item)).map_err(|_| Malformed("an item is invalid"))
}

/// A value that this version does not know counts as removed.
pub(crate) fn read_fact(value: &[u8]) -> Decoded<Fact> {
    let (at, rest) = postcard::take_from_bytes(value)?;
    Ok(Fact { at, value: postcard::from_bytes(rest).unwrap_or_default() })
}

pub(crate) fn checkpoint_value(checkpoint: &Checkpoint) -> Decoded<Vec<u8>> {
    Ok(postcard::to_vec(&(&checkpoint.vector, checkpoint.at))?)
}

pub(crate) fn read_checkpoint(key: &[u8], value: &[u8]) -> Decoded<Checkpoint> {
    let (vector, at) = postcard::from_bytes(value)?;
    Ok(Checkpoint { seq: super::read_seq(key)?, vector, at })
}

/// [`State`] without the checkpoint, which has a row of its own, and without the nodes, which are encoded
/// after this struct.
#[derive(Serialize, Deserialize)]
struct End<V> {
    seq: Seq,
    vector: V,
    latest: Timestamp,
    complete: bool,
    trimmed: Seq,
}

pub(crate) fn state_value(state: &State) -> Decoded<Vec<u8>> {
    let State { seq, ref vector, latest, complete, trimmed, checkpoint: _, ref nodes } = *state;
    Ok(postcard::to_vec(&(End { seq, vector, latest, complete, trimmed }, nodes))?)
}

/// The end of the log without the checkpoint.
pub(crate) fn read_state(value: &[u8]) -> Decoded<State> {
    let (End { seq, vector, latest, complete, trimmed }, rest) =
        postcard::take_from_bytes::<End<Vector>>(value)?;
    // Early builds did not write the nodes.
    let nodes = if rest.is_empty() { BTreeSet::new() } else { postcard::from_bytes(rest)? };
    Ok(State { seq, vector, latest, complete, trimmed, checkpoint: Checkpoint::default(), nodes })
}
