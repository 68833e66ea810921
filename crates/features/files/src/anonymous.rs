//! Bounds the bytes that are stored before a token has arrived. RongCloud's clients send it after the file.
//!
//! They ask for an upload token first, so the address of a real upload is *known*: nodes tell each other to which addresses they have
//! given tokens. Other addresses get a small budget of their own, and cannot use up that of the known ones.

use super::{Code, FileError, Files, MIB, Result};
use futures_util::future::join_all;
use hongyan_hub::peer_calls::Service;
use hongyan_server::connections::network;
use parking_lot::Mutex;
use std::{
    collections::HashMap,
    net::IpAddr,
    sync::Arc,
    time::{Duration, Instant},
};

/// Makes an address known.
const EXPECT: Service = Service(44);
/// A token waits this long for the other nodes.
const TIMEOUT: Duration = Duration::from_secs(2);
/// Shortest time between two calls for the same address.
const REPEAT: Duration = Duration::from_secs(5);
/// An address is known as long as its token is valid, unless this many others have followed it.
const KNOWN_FOR: Duration = Duration::from_secs(86_400);
const ADDRESSES: usize = 50_000;
/// Limits in MiB for known addresses: of a form, and of all.
const KNOWN: u64 = 512;
const ALL_KNOWN: u64 = 2_048;
/// The same for other addresses: of all forms of one address, and of all.
const UNKNOWN: u64 = 8;
const ALL_UNKNOWN: u64 = 64;

#[derive(Default)]
struct State {
    /// When addresses got their last token. If the first map is full, it replaces the second.
    addresses: [HashMap<IpAddr, Instant>; 2],
    /// The bytes of forms from known addresses, and from each other address.
    known: u64,
    unknown: HashMap<IpAddr, u64>,
    all_unknown: u64,
}

impl State {
    fn age(&self, address: IpAddr) -> Option<Duration> {
        self.addresses.iter().find_map(|of| of.get(&address)).map(Instant::elapsed)
    }
}

/// Counts the bytes of forms whose token has not arrived.
#[derive(Default)]
pub(super) struct Budget(Mutex<State>);

impl Budget {
    /// Makes an address known. Returns `false` if that has just happened.
    fn expect(&self, address: IpAddr) -> bool {
        let mut state = self.0.lock();
        if state.age(address).is_some_and(|age| age < REPEAT) {
            return false;
        }
        if state.addresses[0].len() >= ADDRESSES {
            state.addresses = [HashMap::new(), std::mem::take(&mut state.addresses[0])];
        }
        state.addresses[0].insert(address, Instant::now());
        true
    }

    /// The share of a form from this address.
    pub fn share(&self, address: IpAddr) -> Share<'_> {
        let address = network(address);
        let is_known = self.0.lock().age(address).is_some_and(|age| age < KNOWN_FOR);
        Share { budget: self, unknown: (!is_known).then_some(address), bytes: 0 }
    }
}

/// One form's share of the [`Budget`], until it is dropped.
pub(super) struct Share<'a> {
    budget: &'a Budget,
    /// Its address, unless that is known.
    unknown: Option<IpAddr>,
    bytes: u64,
}

impl Share<'_> {
    /// Fails if the form may not have a file of this size.
    pub fn check(&self, size: u64) -> Result<()> {
        let (max, hint) = match self.unknown {
            Some(_) => (UNKNOWN, ", or come from the address that has asked for the token"),
            None => (KNOWN, ""),
        };
        let why = || format!("a form with more than {max} MiB must have its token before the file{hint}");
        if size > max * MIB { Err(FileError::new(Code::TooLarge, why())) } else { Ok(()) }
    }

    /// Counts a file that grows to this size.
    pub fn grow(&mut self, size: u64) -> Result<()> {
        self.check(size)?;
        let (more, mut state) = (size - self.bytes, self.budget.0.lock());
        let is_full = match self.unknown {
            Some(address) => {
                state.unknown.get(&address).copied().unwrap_or(0) + more > UNKNOWN * MIB
                    || state.all_unknown + more > ALL_UNKNOWN * MIB
            }
            None => state.known + more > ALL_KNOWN * MIB,
        };
        if is_full {
            return Err(FileError::new(Code::Busy, "too many forms are arriving. Try again later"));
        }
        match self.unknown {
            Some(address) => {
                *state.unknown.entry(address).or_default() += more;
                state.all_unknown += more;
            }
            None => state.known += more,
        }
        self.bytes = size;
        Ok(())
    }
}

impl Drop for Share<'_> {
    fn drop(&mut self) {
        let mut state = self.budget.0.lock();
        let Some(address) = self.unknown else {
            state.known -= self.bytes;
            return;
        };
        state.all_unknown -= self.bytes;
        if let Some(rest) =
            state.unknown.remove(&address).map(|bytes| bytes - self.bytes).filter(|rest| *rest > 0)
        {
            state.unknown.insert(address, rest);
        }
    }
}

impl Files {
    /// A user at this address has got an upload token, and can send a form to any node.
    pub(super) async fn expect_form(&self, address: IpAddr) {
        let address = network(address);
        if self.anonymous.expect(address) {
            let tell = |node| self.calls.call::<_, bool>(node, EXPECT, &address, TIMEOUT);
            let calls: Vec<_> = self.calls.linked().into_iter().map(tell).collect();
            // A node that does not answer accepts only small forms.
            join_all(calls).await;
        }
    }

    pub(super) fn answer_expectations(self: &Arc<Self>) {
        let files = self.clone();
        self.calls
            .answer(EXPECT, move |_, address: IpAddr| std::future::ready(files.anonymous.expect(address)));
    }
}
