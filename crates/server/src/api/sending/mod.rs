//! What all calls that send messages have in common.

pub mod batch;
pub mod message_parameters;
pub mod repeats;
