//! Requests about conversations.

pub(super) mod permission;
pub(super) mod reads;
pub(super) mod search;
pub(super) mod settings;
