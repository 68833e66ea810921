//! The ids of imported messages: those that were sent through another service, see `docs/decisions/migration.md`.
//!
//! After its time, the id of an imported message has these fields. They are part of the format.
//!
//! | bits | content |
//! | --- | --- |
//! | 16 | its place among the messages of one millisecond |
//! | 56 | the [`OldId`] |
//! | 8 | [`SUFFIX`] |
//!
//! Its `cid` is the id with the highest bit set. No other message has such a `cid`, because its time is thousands of years ahead.

use super::{ConversationId, Message, MessageId, Timestamp, UserKey};
use sha2::{Digest as _, Sha256};

/// Readers look for an imported message only if an id ends with this byte.
const SUFFIX: u8 = 0xa5;
const CID_BIT: u128 = 1 << 127;
const OLD_ID_MASK: u64 = (1 << 56) - 1;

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

    /// The `cid` of the message. `place` orders the messages of one millisecond.
    #[must_use]
    pub const fn cid(self, sent: Timestamp, place: u16) -> MessageId {
        let tail = (place as u128) << 64 | (self.0 as u128) << 8 | SUFFIX as u128;
        MessageId(CID_BIT | MessageId::at(sent).0 | tail)
    }
}

impl MessageId {
    /// The id of a message that is stored: like [`Self::of`], but `cid` can be that of an imported message.
    #[must_use]
    pub fn of_stored(sender: &UserKey, cid: Self) -> Self {
        if cid.0 & CID_BIT == 0 { Self::of(sender, cid) } else { Self(cid.0 & !CID_BIT) }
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
        self.cid.0 & CID_BIT != 0
    }
}

impl ConversationId {
    /// Holds the rows of the imported messages. Unread counts and catch-up do not read them.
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
        let id = MessageId::of_stored(&ann, old.cid(sent, 7));
        assert_eq!((id.time(), id.old_id()), (sent, Some(old)));
        assert!(id < MessageId::of_stored(&ann, OldId::of("app", "other").cid(sent, 8)));
        assert_ne!(old, OldId::of("other", "5GSB-RPM1-KP8H-9JHF"));
    }

    #[test]
    fn the_cid_survives_as_text_and_is_too_late_for_a_new_message() {
        let cid = OldId::of("app", "x").cid(Timestamp::ZERO, 0);
        assert_eq!(cid.to_string().parse(), Ok(cid));
        assert!(cid.time() > Timestamp::MAX);
    }
}
