//! Limits of a chatroom's attributes, for clients and back ends.

use crate::shares::SharedLimit;

/// Maximum number of attributes of a room, apart from the reserves of [`LIMIT`].
pub const MAX_ATTRIBUTES: usize = 100;
/// The limit on the number of a room's attributes, with its reserves. Each attribute counts for the user who
/// has set it last.
pub const LIMIT: SharedLimit =
    SharedLimit { max: MAX_ATTRIBUTES, few: 5, user_reserve: 20, back_end_reserve: 50 };
/// Longest key of an attribute, in bytes.
pub const MAX_KEY: usize = 128;
/// Longest value of an attribute, in characters.
pub const MAX_VALUE: usize = 4_096;
