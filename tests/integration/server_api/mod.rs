//! The server API: what its requests store, and what devices receive.

mod announcements;
mod forms;
mod groups;
mod limits;
mod messages;
mod repeats;
mod rooms;
mod test_api;
mod transport;
mod users;
