//! The decisions about the certificate. They do no I/O and read no clock. Times are in seconds since 1970.

pub mod problems;
pub mod redirect;
pub mod schedule;
