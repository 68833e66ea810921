//! Test helpers: nodes, clients and an app's back end.

#![allow(dead_code, unused_imports, reason = "`mesh_faults` includes this module and uses a part of it")]

mod backend;
mod cids;
mod connection;
mod device;
mod node;
mod process;

pub use backend::Backend;
pub use cids::{Cids, cid, time_of};
pub use connection::{Closed, Connection, hello};
pub use device::{BEGINNING, Device, Hello, Seen, text_message, texts};
pub use hongyan_test_support::http::{Response, http, http_over};
pub use node::{KEY, SECRET, TestNode, token, user};
pub use process::NodeProcess;

use std::time::Duration;

/// How long a test waits for an event before it fails.
pub const TIMEOUT: Duration = Duration::from_secs(20);

/// Waits until `condition` is true. Panics after [`TIMEOUT`].
pub async fn until(what: &str, mut condition: impl AsyncFnMut() -> bool) {
    let start = tokio::time::Instant::now();
    while !condition().await {
        assert!(start.elapsed() < TIMEOUT, "timeout while waiting until {what}");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}

/// Waits for the result of `work`. Panics after [`TIMEOUT`].
pub async fn in_time<T>(what: &str, work: impl Future<Output = T>) -> T {
    match tokio::time::timeout(TIMEOUT, work).await {
        Ok(result) => result,
        Err(_) => panic!("timeout while waiting for {what}"),
    }
}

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
