//! The index for searching messages.
