//! Encodes and decodes keys and values.
//!
//! | keyspace | key | value |
//! | --- | --- | --- |
//! | `log` | seq (8) | number of the batch, item |
//! | `fact_log` | seq (8) | the same for facts, and for replacements of items in `log` |
//! | `history` | conversation (16), id (16), seq (8) | [`Row`] without what the key contains |
//! | | conversation (16), 24 times 0xff, id (16), seq (8) | the same for second rows |
//! | `inbox` | user (16), seq (8) | [`Row`] without what the key contains |
//! | `facts` | tag (1), user, and for some facts NUL and another id | fact |
//! | `groups` | user, NUL, kind (1), group, NUL, time (8), joined or left (1) | |
//! | | a byte from 1 to 4, and more: see `lists` | |
//! | `members` | conversation (16), id of the user, NUL, time (8), joined or left (1) | |
//! | `recalls` | message id (16), conversation (16), sender (16) | |
//! | `checkpoints` | seq (8) | vector and time |
//! | `summaries` | user (16) | position up to which the summaries are complete |
//! | | user (16), conversation (16) | summary |
//! | `meta` | `batch` | [`BatchHeader`] of the last batch |
//! | | `state` | end of the log |
//! | | `redo`, number of a batch (8) | its changes of `history` and `inbox`, until these are in tables |
//! | | `deleted …`, `purged …`, `single versions` | a number (8), see [`crate::deleted`] |
//! | | `padding` | zeros, with which a purge fills a journal |
//! | all but `log` and `meta` | one zero byte | the last batch that wrote to this keyspace |
//!
//! The numbers in parentheses are sizes in bytes, and `seq` is a position in the log. Facts have a log of
//! their own because they outlive all other items. A *replacement* is a new version of a stored item, such as
//! a recalled message. [`hongyan_core::store`] explains the other terms.
//!
//! Integers in keys are big-endian, so that keys sort like the values that they consist of. `facts` sort like
//! [`FactKey`]. A user is app key, NUL and user id. NUL occurs in no id, so no range of keys contains those
//! of another user.
//!
//! Decoders accept any bytes. They return [`Malformed`] instead of panicking.
//!
//! [`FactKey`]: hongyan_core::log::FactKey
//! [`Row`]: hongyan_core::store::Row

mod batch;
mod changes;
mod keys;
mod lists;
mod pending;
mod rows;
#[cfg(test)]
mod tests;

use hongyan_core::encoding::{DecodeError, EncodeError};

pub(crate) use batch::*;
pub(crate) use changes::{Buffers, rows};
pub(crate) use keys::*;
pub(crate) use lists::*;
pub(crate) use pending::*;
pub(crate) use rows::*;

/// Bytes that cannot be decoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub(crate) struct Malformed(pub(crate) &'static str);

impl From<EncodeError> for Malformed {
    fn from(_: EncodeError) -> Self {
        Self("a value cannot be encoded")
    }
}

impl From<DecodeError> for Malformed {
    fn from(_: DecodeError) -> Self {
        Self("a value is invalid")
    }
}

pub(crate) type Decoded<T> = Result<T, Malformed>;

/// The part of a key or value that is still to be decoded.
pub(crate) struct Reader<'a>(pub(crate) &'a [u8]);

impl<'a> Reader<'a> {
    pub(crate) fn array<const N: usize>(&mut self) -> Decoded<[u8; N]> {
        let (head, rest) = self.0.split_first_chunk().ok_or(Malformed("a key or value is too short"))?;
        self.0 = rest;
        Ok(*head)
    }

    pub(crate) fn bytes(&mut self, len: usize) -> Decoded<&'a [u8]> {
        let (head, rest) = self.0.split_at_checked(len).ok_or(Malformed("a key or value is too short"))?;
        self.0 = rest;
        Ok(head)
    }

    pub(crate) fn byte(&mut self) -> Decoded<u8> {
        Ok(self.array::<1>()?[0])
    }

    pub(crate) fn u64(&mut self) -> Decoded<u64> {
        self.array().map(u64::from_be_bytes)
    }

    pub(crate) fn u128(&mut self) -> Decoded<u128> {
        self.array().map(u128::from_be_bytes)
    }

    /// A number of up to ten bytes, see [`put_varint`].
    pub(crate) fn varint(&mut self) -> Decoded<u64> {
        let mut value = 0_u64;
        for shift in (0..64).step_by(7) {
            let byte = self.byte()?;
            value |= u64::from(byte & 0x7f) << shift;
            if byte & 0x80 == 0 {
                return Ok(value);
            }
        }
        Err(Malformed("a number is too long"))
    }

    /// A number that [`put_difference`] wrote.
    pub(crate) fn difference(&mut self, from: u64) -> Decoded<u64> {
        let value = self.varint()?;
        let difference = (value >> 1) as i64 ^ -((value & 1) as i64);
        Ok(from.wrapping_add(difference as u64))
    }

    pub(crate) fn end(self) -> Decoded<()> {
        if self.0.is_empty() { Ok(()) } else { Err(Malformed("a key or value is too long")) }
    }
}

pub(crate) fn utf8(bytes: &[u8]) -> Decoded<&str> {
    std::str::from_utf8(bytes).map_err(|_| Malformed("a text is not UTF-8"))
}

/// Appends a number in groups of seven bits, the lowest first.
pub(crate) fn put_varint(out: &mut Vec<u8>, mut value: u64) {
    while value >= 0x80 {
        out.push(value as u8 | 0x80);
        value >>= 7;
    }
    out.push(value as u8);
}

/// Appends `value` as its difference to `from`, which is short if they are close to each other.
pub(crate) fn put_difference(out: &mut Vec<u8>, from: u64, value: u64) {
    let difference = value.wrapping_sub(from) as i64;
    // Zigzag encoding: the sign goes to the lowest bit, so that small negative numbers are short, too.
    put_varint(out, (difference << 1 ^ difference >> 63) as u64);
}
