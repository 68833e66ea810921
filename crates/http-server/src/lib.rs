//! The HTTP framework of a node: who calls (`public`), the limits of connections (`connections`), and how calls of the server
//! API are declared, authenticated and documented (`api`).

pub mod api;
pub mod connections;
pub mod public;
