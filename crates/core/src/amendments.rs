//! Bounds of amendments, which clients and back ends share. The rules are in
//! `crates/core/src/replica/messages/amending.rs`.

use crate::log::Keys;

/// Longest reaction, in bytes. An emoji of a family has 25.
pub(crate) const MAX_EMOJI: usize = 64;
/// Maximum number of keys in one change of an expansion.
pub const MAX_KEYS: usize = 100;
/// Longest key of an expansion, in characters.
pub const MAX_KEY: usize = 32;
/// Longest value of an expansion, in characters.
pub const MAX_VALUE: usize = 4_096;

/// Checks a reaction. The error continues a sentence that begins with the name of the field.
///
/// # Errors
/// If it is empty, too long or has a control character.
pub fn check_emoji(emoji: &str) -> Result<(), String> {
    if emoji.trim().is_empty() || emoji.len() > MAX_EMOJI || emoji.chars().any(char::is_control) {
        return Err(format!("must be 1 to {MAX_EMOJI} bytes without control characters"));
    }
    Ok(())
}

/// Whether a reaction is one emoji, rather than a text.
#[must_use]
pub fn is_emoji(reaction: &str) -> bool {
    emojis::get(reaction).is_some()
}

/// Checks a change of an expansion.
///
/// # Errors
/// If there are no or too many keys, or a key or value is too long.
pub fn check_keys(keys: &Keys) -> Result<(), String> {
    if !(1..=MAX_KEYS).contains(&keys.len()) {
        return Err(format!("must have 1 to {MAX_KEYS} keys"));
    }
    if keys.iter().any(|(key, _)| !(1..=MAX_KEY).contains(&key.chars().count())) {
        return Err(format!("must have keys of 1 to {MAX_KEY} characters"));
    }
    if keys.iter().filter_map(|(_, value)| value.as_ref()).any(|value| value.chars().count() > MAX_VALUE) {
        return Err(format!("must have values of at most {MAX_VALUE} characters"));
    }
    Ok(())
}
