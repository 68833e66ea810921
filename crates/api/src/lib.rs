//! The calls of the server API for users, groups, chatrooms and messages, and the background work that they
//! start.
//!
//! `hongyan-api-framework` has the macros that declare calls, and serves them. [`subjects`] lists those of
//! this crate. Features have their own.

mod broadcasts;
mod context;
mod conversations;
mod deletion;
mod groups;
mod hosted;
mod ignored;
pub mod message_logs;
mod messages;
mod plain;
mod rooms;
mod settings;
mod shapes;
pub mod subjects;
pub mod tags;
mod times;
pub mod users;

pub use context::Services;
pub use ignored::IGNORED;
pub use rooms::notices::DOC as NOTICES;
