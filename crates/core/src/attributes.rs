//! Limits of a chatroom's attributes, for clients and back ends.

/// Maximum number of attributes of a room.
pub const MAX_ATTRIBUTES: usize = 100;
/// Longest key of an attribute, in bytes.
pub const MAX_KEY: usize = 128;
/// Longest value of an attribute, in characters.
pub const MAX_VALUE: usize = 4_096;
