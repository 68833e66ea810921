//! The core of Hongyan: a replicated log, and everything that a node decides about it.
//!
//! Every node stores every message and serves every user. `ARCHITECTURE.md` explains how.
//!
//! | module | content |
//! | --- | --- |
//! | [`model`] | users, conversations, messages, time |
//! | [`log`] | items, version vectors, facts |
//! | [`account`] | who is admitted |
//! | [`access`] | who sees which message |
//! | [`notification`] | which messages cause push notifications |
//! | [`text`] | the forms in which searches and sensitive words compare texts |
//! | [`store`] | the storage interface, and a store in memory |
//! | [`read`] | history, unread counts, conversation lists, and what a returning device lacks |
//! | [`contacts`] | profiles, friends, and groups with owners |
//! | [`calls`] | voice and video calls for two |
//! | [`interactive`] | cards and their answers, polls, and previews of links |
//! | [`discussion`] | what members can change in a discussion |
//! | [`files`] | where the copies of uploaded files go, and when they are repaired and deleted |
//! | [`follow`] | durable readers of the log, for webhooks and push |
//! | [`replica`] | the state machine of a node |
//! | [`rights`], [`reports`] | what a session may do; the reports of users |
//! | [`signature`], [`token`] | signatures with an app's secret; user tokens |
//! | `agreement` | whether two nodes have the same data |
//! | `amendments`, `attributes`, `shares` | the limits of edits, reactions and chatroom attributes, and how users share them |
//! | `reminders` | whom the webhook `unread` reports |
//! | `code`, `encoding`, `hash`, `time` | error codes; helpers for postcard; hash maps with a fixed order; units of time |
//!
//! This crate does no I/O and uses neither a clock nor random numbers. The simulator in `sim` runs whole
//! clusters of it and replays any run from its seed.

pub mod access;
pub mod account;
pub mod agreement;
pub mod amendments;
pub mod attributes;
pub mod calls;
pub mod code;
pub mod contacts;
pub mod discussion;
pub mod encoding;
mod fault;
pub mod files;
pub mod follow;
pub mod hash;
pub mod interactive;
pub mod log;
pub mod model;
pub mod notification;
pub mod read;
mod refused;
pub mod reminders;
pub mod replica;
pub mod reports;
pub mod rights;
pub mod shares;
pub mod signature;
pub mod store;
pub mod text;
pub mod time;
pub mod token;
mod why;

#[cfg(test)]
mod sim;

/// Returns `limit`, or a small one in tests, so that short simulations reach it.
const fn small_in_tests(limit: usize, in_tests: usize) -> usize {
    if cfg!(test) { in_tests } else { limit }
}
