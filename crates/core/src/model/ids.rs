//! Ids of users, devices and messages.

use super::Timestamp;
use serde::{
    Deserialize, Deserializer, Serialize, Serializer,
    de::{Error, Visitor},
};
use sha2::{Digest, Sha256};
use std::{fmt, str::FromStr, sync::Arc};

/// Longest id of a user, group or device, in bytes.
pub const MAX_ID: usize = 64;

/// Why a text is not an id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum BadId {
    /// It is empty.
    #[error("is empty")]
    Empty,
    /// It exceeds [`MAX_ID`] bytes.
    #[error("is {0} bytes long, the limit is 64")]
    TooLong(usize),
    /// It contains a control character.
    #[error("contains a control character")]
    Control,
    /// It is not a ULID.
    #[error("is not a ULID (26 characters: digits and letters without I, L, O and U)")]
    NotUlid,
}

/// Checks an untrusted id: 1 to 64 bytes of UTF-8 without control characters.
///
/// # Errors
/// The first rule that it breaks.
pub fn check_id(id: &str) -> Result<(), BadId> {
    match id.len() {
        0 => Err(BadId::Empty),
        n if n > MAX_ID => Err(BadId::TooLong(n)),
        _ if id.bytes().any(|b| b < 0x20 || b == 0x7f) => Err(BadId::Control),
        // The remaining control characters are not ASCII.
        _ if !id.is_ascii() && id.chars().any(char::is_control) => Err(BadId::Control),
        _ => Ok(()),
    }
}

/// A user of an app: app key and user id, separated by NUL. Cloning it does not allocate.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct UserKey(Arc<str>);

impl UserKey {
    /// The user `id` of `app`.
    ///
    /// # Errors
    /// If `app` or `id` is not an id, see [`check_id`].
    pub fn new(app: &str, id: &str) -> Result<Self, BadId> {
        check_id(app)?;
        check_id(id)?;
        let mut text = [0_u8; 2 * MAX_ID + 1];
        let start = app.len() + 1;
        let end = start + id.len();
        // Assembled on the stack to save an allocation, because this runs for every message.
        text[..app.len()].copy_from_slice(app.as_bytes());
        text[start..end].copy_from_slice(id.as_bytes());
        Ok(Self(String::from_utf8_lossy(&text[..end]).into()))
    }

    /// The start of a scan over all users of `app`. Sorts before them and is not a valid user.
    #[must_use]
    pub fn before_all(app: &str) -> Self {
        Self(format!("{app}\0").into())
    }

    /// The owner of records that belong to `app` itself. A table holds either such records or those of users.
    #[must_use]
    pub fn of_app(app: &str) -> Self {
        Self::new(app, "*").unwrap_or_else(|_| Self::of_cluster())
    }

    /// The owner of records that belong to no app.
    #[must_use]
    pub fn of_cluster() -> Self {
        Self("*\0*".into())
    }

    /// Parses the result of [`Self::as_str`].
    ///
    /// # Errors
    /// If it is not an app key, NUL and a user id.
    pub fn parse(text: &str) -> Result<Self, BadId> {
        let (app, id) = text.split_once('\0').ok_or(BadId::Empty)?;
        check_id(app)?;
        check_id(id)?;
        Ok(Self(text.into()))
    }

    /// Another user of the same app.
    pub fn sibling(&self, id: &str) -> Result<Self, BadId> {
        Self::new(self.app(), id)
    }

    fn separator(&self) -> usize {
        self.0.bytes().position(|b| b == 0).unwrap_or(0)
    }

    /// The app key.
    #[must_use]
    pub fn app(&self) -> &str {
        &self.0[..self.separator()]
    }

    /// The user id within the app.
    #[must_use]
    pub fn id(&self) -> &str {
        &self.0[self.separator() + 1..]
    }

    /// App key, NUL, user id.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for UserKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.app(), self.id())
    }
}

impl Serialize for UserKey {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for UserKey {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Key;
        impl Visitor<'_> for Key {
            type Value = UserKey;
            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("an app key, NUL and a user id")
            }
            fn visit_str<E: Error>(self, text: &str) -> Result<UserKey, E> {
                UserKey::parse(text).map_err(E::custom)
            }
        }
        deserializer.deserialize_str(Key)
    }
}

/// Identifies a user in tables: 16 bytes of the SHA-256 of the [`UserKey`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct UserId(pub u128);

impl UserId {
    /// The id of `user`.
    #[must_use]
    pub fn of(user: &UserKey) -> Self {
        Self(first_16(Sha256::new().chain_update(user.as_str())))
    }

    /// The id of the user `id` of `app`.
    #[must_use]
    pub fn in_app(app: &str, id: &str) -> Self {
        Self(first_16(Sha256::new().chain_update(app).chain_update([0]).chain_update(id)))
    }

    /// Half of the id, for rows that only have to tell users apart.
    #[must_use]
    pub const fn short(self) -> u64 {
        (self.0 >> 64) as u64
    }

    /// The id under which a store lists what the user has written outside the inbox. It is part of the stored
    /// format, and has the same [`Self::short`].
    #[must_use]
    pub const fn authored(self) -> Self {
        Self(self.0 ^ 1)
    }
}

fn first_16(hash: Sha256) -> u128 {
    let mut bytes = [0_u8; 16];
    bytes.copy_from_slice(&hash.finalize()[..16]);
    u128::from_be_bytes(bytes)
}

/// A device of a user. The client chooses it and keeps it over restarts.
pub type DeviceId = Arc<str>;

/// A ULID: 48 bits of time in milliseconds and 80 other bits. Written as 26 characters that sort like the
/// number.
///
/// Clients choose one for each message that they send, the `cid`. The id of the message consists of the
/// `cid`'s time and a hash of sender and `cid`. Sending a message again therefore results in the same id on
/// every node, and nobody can reuse the id of another user's message.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct MessageId(pub u128);

const ALPHABET: &[u8; 32] = b"0123456789ABCDEFGHJKMNPQRSTVWXYZ";
/// The value of each character of [`ALPHABET`] in both cases. Other bytes have [`u8::MAX`].
const DIGITS: [u8; 256] = {
    let mut digits = [u8::MAX; 256];
    let mut value = 0;
    while value < ALPHABET.len() {
        digits[ALPHABET[value] as usize] = value as u8;
        digits[ALPHABET[value].to_ascii_lowercase() as usize] = value as u8;
        value += 1;
    }
    digits
};
/// The bits of a [`MessageId`] below its time, and their mask.
const TAIL_BITS: u32 = 80;
const TAIL: u128 = (1 << TAIL_BITS) - 1;

impl MessageId {
    /// The largest id.
    pub const MAX: Self = Self(u128::MAX);

    /// The id of the message that `sender` sends as `cid`.
    #[must_use]
    pub fn of(sender: &UserKey, cid: Self) -> Self {
        let hash =
            Sha256::new().chain_update(sender.as_str()).chain_update([0]).chain_update(cid.0.to_be_bytes());
        Self((cid.0 & !TAIL) | (first_16(hash) & TAIL))
    }

    /// The first id of this time.
    #[must_use]
    pub const fn at(time: Timestamp) -> Self {
        Self((time.millis() as u128) << TAIL_BITS)
    }

    /// The last id of this time.
    #[must_use]
    pub const fn last_at(time: Timestamp) -> Self {
        Self(Self::at(time).0 | TAIL)
    }

    /// The id with another time.
    #[must_use]
    pub const fn with_time(self, time: Timestamp) -> Self {
        Self(Self::at(time).0 | (self.0 & TAIL))
    }

    /// The time of the id, in whole milliseconds.
    #[must_use]
    pub const fn time(self) -> Timestamp {
        Timestamp::from_millis((self.0 >> TAIL_BITS) as u64)
    }

    fn digits(self) -> [u8; 26] {
        let mut digits = [0; 26];
        let mut rest = self.0;
        for digit in digits.iter_mut().rev() {
            *digit = ALPHABET[rest as usize & 31];
            rest >>= 5;
        }
        digits
    }

    /// Appends the 26 characters to `out`.
    pub fn write(self, out: &mut Vec<u8>) {
        out.extend_from_slice(&self.digits());
    }
}

impl fmt::Display for MessageId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(std::str::from_utf8(&self.digits()).unwrap_or_default())
    }
}

impl fmt::Debug for MessageId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl FromStr for MessageId {
    type Err = BadId;

    fn from_str(text: &str) -> Result<Self, BadId> {
        if text.len() != 26 {
            return Err(BadId::NotUlid);
        }
        let mut value = 0_u128;
        for (i, byte) in text.bytes().enumerate() {
            let digit = DIGITS[usize::from(byte)];
            // 26 digits have 130 bits, so the first one has only 3.
            if digit == u8::MAX || i == 0 && digit > 7 {
                return Err(BadId::NotUlid);
            }
            value = value << 5 | u128::from(digit);
        }
        Ok(Self(value))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_have_a_length_limit_and_no_control_characters() {
        assert_eq!(check_id(""), Err(BadId::Empty));
        assert_eq!(check_id(&"x".repeat(64)), Ok(()));
        assert_eq!(check_id(&"x".repeat(65)), Err(BadId::TooLong(65)));
        assert_eq!(check_id(&"鸿".repeat(22)), Err(BadId::TooLong(66)));
        assert_eq!(check_id("a\0b"), Err(BadId::Control));
        assert_eq!(check_id("a\u{85}b"), Err(BadId::Control));
        assert_eq!(check_id("Ann+o=n-_|雁"), Ok(()));
    }

    #[test]
    fn a_message_id_has_the_time_of_the_cid_and_depends_on_the_sender() {
        let user = |id| UserKey::new("app", id).unwrap();
        let cid: MessageId = "01ARZ3NDEKTSV4RRFFQ69G5FAV".parse().unwrap();
        let id = MessageId::of(&user("ann"), cid);
        assert_eq!(id.to_string()[..10], cid.to_string()[..10]);
        assert_eq!(id.to_string().parse(), Ok(id));
        assert_eq!(id, MessageId::of(&user("ann"), cid));
        assert_ne!(id, MessageId::of(&user("bo"), cid));
        assert_eq!(id.with_time(Timestamp::from_millis(7)).time(), Timestamp::from_millis(7));
    }

    #[test]
    fn only_ulids_are_message_ids() {
        for bad in [
            "",
            "c1",
            "81ARZ3NDEKTSV4RRFFQ69G5FAV",
            "01ARZ3NDEKTSV4RRFFQ69G5FAU",
            "01ARZ3NDEKTSV4RRFFQ69G5FA雁",
        ] {
            assert_eq!(bad.parse::<MessageId>(), Err(BadId::NotUlid), "{bad}");
        }
    }

    #[test]
    fn user_keys_are_checked_when_they_are_decoded() {
        let ann = UserKey::new("app", "ann").unwrap();
        assert_eq!((ann.app(), ann.id()), ("app", "ann"));
        assert_eq!(UserId::of(&ann), UserId::in_app("app", "ann"));
        let bytes = postcard::to_vec(&ann).unwrap();
        assert_eq!(postcard::from_bytes::<UserKey>(&bytes).unwrap(), ann);
        assert!(postcard::from_bytes::<UserKey>(&postcard::to_vec("no-nul").unwrap()).is_err());
    }
}
