//! Messages, read marks and sessions, tested with a complete node and its clients.

mod access;
mod backend;
mod cursors;
mod discussions;
mod groups;
mod limits;
mod lists;
mod messages;
mod resume;
mod retries;
mod rooms;
