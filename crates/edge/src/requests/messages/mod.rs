//! Requests that send or change messages.

pub(super) mod amending;
