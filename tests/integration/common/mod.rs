//! Test helpers: nodes, clients and an app's back end.

#![allow(dead_code, unused_imports, reason = "`mesh_faults` includes this module and uses a part of it")]

mod backend;
mod cids;
mod connection;
mod device;
mod node;
mod process;

pub use backend::Backend;
pub use cids::{Cids, cid};
pub use connection::{Closed, Connection, hello};
pub use device::{BEGINNING, Device, Hello, Seen, text_message, texts};
pub use hongyan_test_support::{
    admin::settled,
    http::{Response, http, http_over},
    wait::{in_time, until, until_blocking},
};
pub use node::{KEY, SECRET, TestNode, token, user};
pub use process::NodeProcess;

/// Random numbers that depend only on the seed. SplitMix64: <https://prng.di.unimi.it/splitmix64.c>
pub struct Choices(u64);

impl Choices {
    pub const fn new(seed: u64) -> Self {
        Self(seed)
    }

    pub const fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        z ^ (z >> 31)
    }

    /// A number in `range`.
    pub fn of(&mut self, range: std::ops::Range<u64>) -> u64 {
        range.start + self.next() % (range.end - range.start)
    }
}

/// Milliseconds since 1970.
pub fn now_ms() -> u64 {
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap();
    now.as_millis() as u64
}
