//! The plain dialect: calls whose path begins with `api/`.
//!
//! A plain call is declared like any other. It takes one JSON object and returns one, is authenticated by a
//! [`proof`](crate::proof), and fails with an HTTP status and a [`Kind`](crate::error::Kind). Its request is
//! compared with the declaration before it is read, so the lenient [`Params`](crate::params::Params) sees
//! only known fields of the right type.

mod strict;
mod values;

pub use strict::{read_body, read_query};
pub use values::{ById, Change, JsonObject, LongText};
