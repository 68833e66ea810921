//! Requests about users.

pub(super) mod others;
pub(crate) mod profile;
