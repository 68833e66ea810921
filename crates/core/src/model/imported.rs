//! The ids of messages that were imported from another service. See `docs/decisions/migration.md`.
//!
//! A message id has 128 bits, and begins with 48 bits of time in milliseconds. In the id of an imported
//! message, these fields follow. They are part of the stored format.
//!
//! | bits | content |
//! | --- | --- |
//! | 16 | its place: 15 bits of the conversation's id, plus its rank in this conversation and millisecond |
//! | 56 | the [`OldId`] |
//! | 8 | [`SUFFIX`] |
//!
//! A message stores a `cid`, normally the id that its client has chosen. That of an imported message is its
//! id with the highest bit set. No other message has such a `cid`: with that bit, the time in a client's id
//! would be thousands of years ahead, and the message would be refused.

use super::{ConversationId, Message, MessageId, Timestamp, UserKey};
use sha2::{Digest as _, Sha256};

/// Readers look for an imported message only if an id ends with this byte.
const SUFFIX: u8 = 0xa5;
const CID_BIT: u128 = 1 << 127;
const OLD_ID_MASK: u64 = (1 << 56) - 1;
const MAX_RANK: u16 = 0x7fff;

/// The hash of the id that a message had in the other service, and of its app.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct OldId(u64);

impl OldId {
    /// The hash of the id `text` in `app`.
    #[must_use]
    pub fn of(app: &str, text: &str) -> Self {
        let digest = Sha256::new().chain_update(app).chain_update([0]).chain_update(text).finalize();
        Self(u64::from_be_bytes(std::array::from_fn(|i| digest[i])) & OLD_ID_MASK)
    }

    /// Its bytes, for keys.
    #[must_use]
    pub const fn to_bytes(self) -> [u8; 8] {
        self.0.to_be_bytes()
    }

    /// The `cid` of the message. `rank` orders the messages of one conversation and millisecond.
    #[must_use]
    pub fn cid(self, conversation: ConversationId, sent: Timestamp, rank: u16) -> MessageId {
        // One old id can be in several conversations. The list of conversations pages by the id of the last
        // message, so the bits of the conversation keep these ids apart.
        let place = (conversation.0 as u16 & MAX_RANK) + rank.min(MAX_RANK);
        let tail = u128::from(place) << 64 | u128::from(self.0) << 8 | u128::from(SUFFIX);
        MessageId(CID_BIT | MessageId::at(sent).0 | tail)
    }
}

impl MessageId {
    /// The id of a message that is stored: like [`Self::of`], but `cid` can be that of an imported message.
    #[must_use]
    pub fn of_stored(sender: &UserKey, cid: Self) -> Self {
        if cid.is_imported_cid() { Self(cid.0 & !CID_BIT) } else { Self::of(sender, cid) }
    }

    /// Whether it is the `cid` of an imported message. The id of any other message is derived from a hash of
    /// its sender and its `cid`. That of an imported message is not, so it proves nothing about the sender.
    #[must_use]
    pub const fn is_imported_cid(self) -> bool {
        self.0 & CID_BIT != 0
    }

    /// The low 64 bits, which all copies of an imported message have in common: old id and suffix. A message
    /// can be imported more than once with different ids, because the inputs can disagree on its time and
    /// rank.
    #[must_use]
    pub const fn of_all_copies(self) -> Self {
        Self(self.0 as u64 as u128)
    }

    /// The old id, if this can be the id of an imported message. One in 256 other ids has this form, too.
    #[must_use]
    pub const fn old_id(self) -> Option<OldId> {
        if self.0 as u8 == SUFFIX { Some(OldId((self.0 >> 8) as u64 & OLD_ID_MASK)) } else { None }
    }
}

impl Message {
    /// Whether it was sent through another service.
    #[must_use]
    pub const fn is_imported(&self) -> bool {
        self.cid.is_imported_cid()
    }
}

impl ConversationId {
    /// A second id for this conversation, under which the history index keeps its imported messages. Unread
    /// counts and the catch-up of devices do not read them. The constant is part of the stored format.
    #[must_use]
    pub const fn imported(self) -> Self {
        Self(self.0 ^ 5)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_id_has_the_time_the_place_and_the_old_id() {
        let (ann, old) = (UserKey::new("app", "ann").unwrap(), OldId::of("app", "5GSB-RPM1-KP8H-9JHF"));
        let sent = Timestamp::from_millis(1_461_071_448_000);
        let of = ConversationId(u128::MAX);
        let id = MessageId::of_stored(&ann, old.cid(of, sent, 7));
        assert_eq!((id.time(), id.old_id()), (sent, Some(old)));
        assert!(id < MessageId::of_stored(&ann, OldId::of("app", "other").cid(of, sent, 8)));
        let elsewhere = MessageId::of_stored(&ann, old.cid(ConversationId(1), sent, 7));
        assert!(id != elsewhere && id.of_all_copies() == elsewhere.of_all_copies());
        assert_ne!(old, OldId::of("other", "5GSB-RPM1-KP8H-9JHF"));
    }

    #[test]
    fn the_cid_survives_as_text_and_is_too_late_for_a_new_message() {
        let cid = OldId::of("app", "x").cid(ConversationId(1), Timestamp::ZERO, 0);
        assert_eq!(cid.to_string().parse(), Ok(cid));
        assert!(cid.time() > Timestamp::MAX);
    }
}
