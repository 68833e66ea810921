//! Local mode: the login by name, and the sample group with its guide.

pub mod guide;
pub(crate) mod login;
