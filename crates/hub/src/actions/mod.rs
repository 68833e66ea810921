//! One function for each action on users, groups and members (`docs/decisions/actions.md`).
//!
//! Entry points parse, authenticate and call these functions. They write no facts themselves. Actions that
//! only exist for friends and hosted groups are methods of [`Plan`](hongyan_core::contacts::Plan), and those
//! on messages are requests of the state machine.

#![expect(clippy::missing_errors_doc, reason = "every action fails if a rule refuses it, or the store fails")]

mod deletions;
mod dismissals;
mod groups;
mod joins;
mod late_deletions;
mod members;
mod moderation;
mod pins;
mod reports;
mod subjects;
mod tokens;
mod users;

pub use deletions::{Deleted, Deleter};
pub(crate) use joins::Joins;
pub use moderation::{MAX_SLOW_MODE, RoomSettings};
pub use subjects::{Intent, Preparation, Prepared, SubjectChange};
