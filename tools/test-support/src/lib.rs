//! What the Rust tests share. `tests/support` has the same for the JavaScript tests.
//!
//! All functions panic if they fail, which fails the test.

pub mod admin;
pub mod benchmark;
pub mod http;
pub mod ports;
pub mod postgres;
pub mod process;
pub mod wait;
