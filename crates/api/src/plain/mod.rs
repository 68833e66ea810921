//! The plain calls. They use the same actions as RongCloud's calls in the other modules.

pub(crate) mod conversations;
mod lookup;
pub(crate) mod messages;
pub(crate) mod rooms;
pub(crate) mod usage;
pub(crate) mod users;
