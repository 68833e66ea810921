//! A user who is connected and only receives.

use super::{
    client::Protocol,
    device::{Device, Lifetime},
    load::{Endpoint, Sessions, Target},
    scan::{self, Frame},
    stats::Shared,
    websocket::{self, WebSocketSession},
};
use anyhow::bail;
use std::{
    cell::{Cell, RefCell},
    rc::Rc,
};

/// Entries that the server may send before the first of them is acknowledged.
const WINDOW: u32 = 256;
/// Messages that a listener acknowledges together.
const ACK_EVERY: u64 = 64;

/// What listeners have received.
#[derive(Debug, Default)]
pub(super) struct Received {
    /// Number of messages.
    pub(super) messages: Cell<u64>,
    /// The latest cursor.
    pub(super) cursor: RefCell<String>,
}

struct Listener {
    shared: Rc<Shared>,
    received: Rc<Received>,
    hello: String,
    greeted: bool,
    live: bool,
    entries: u64,
    /// The next acknowledgement is due after this many entries.
    ack_at: u64,
}

/// Connects a user.
///
/// * `cursor`: what the device already has, or an empty text for a new device.
pub(super) fn start(
    sessions: &mut Sessions,
    target: &Target,
    user: &str,
    cursor: &str,
    received: &Rc<Received>,
) -> anyhow::Result<()> {
    let mut device = Device::new(target.token(user)?, 0, Lifetime::Roaming);
    device.store(cursor.as_bytes());

    // Each listener sends its first acknowledgement after a different number of entries. Otherwise, all
    // members of a group would acknowledge at the same time.
    let ack_at = 1 + sessions.started as u64 % ACK_EVERY;
    let shared = sessions.shared.clone();
    let listener = Listener {
        shared: shared.clone(),
        received: received.clone(),
        hello: device.hello(WINDOW),
        greeted: false,
        live: false,
        entries: 0,
        ack_at,
    };

    let Endpoint { address, host } = target.endpoint(0)?.clone();
    sessions.start(async move {
        let stream = websocket::connect(address, 0).await?;
        let stream = websocket::upgrade(stream, &host, "/v1/ws").await?;
        WebSocketSession::new(stream, &shared, listener).run().await
    });
    Ok(())
}

impl Listener {
    fn handle(&mut self, frame: &Frame<'_>) -> anyhow::Result<()> {
        let Received { messages, cursor } = &*self.received;
        match frame.t {
            b"live" if !self.live => {
                self.live = true;
                self.shared.live.set(self.shared.live.get() + 1);
            }
            b"msg" => {
                self.entries += 1;
                messages.set(messages.get() + 1);
            }
            b"cursor" => {
                self.entries = frame.n.unwrap_or(self.entries);
                let mut cursor = cursor.borrow_mut();
                cursor.clear();
                cursor.push_str(&String::from_utf8_lossy(frame.cursor));
            }
            b"err" | b"kick" => {
                bail!("the server has refused a user: {}", String::from_utf8_lossy(frame.msg))
            }
            _ => {}
        }
        Ok(())
    }
}

impl Protocol for Listener {
    fn receive(&mut self, message: &[u8], _: u64) -> anyhow::Result<()> {
        let mut outcome = Ok(());
        scan::frames(message, |frame| {
            if outcome.is_ok() {
                outcome = self.handle(&frame);
            }
        })?;
        outcome
    }

    fn send(&mut self, _: u64, out: &mut Vec<u8>) -> bool {
        if !std::mem::replace(&mut self.greeted, true) {
            out.extend_from_slice(self.hello.as_bytes());
            return true;
        }
        if self.entries < self.ack_at {
            return false;
        }
        self.ack_at = self.entries + ACK_EVERY;
        out.extend_from_slice(format!("{{\"t\":\"ack\",\"n\":{}}}", self.entries).as_bytes());
        true
    }

    fn deadline(&self) -> u64 {
        super::client::NEVER
    }

    fn is_live(&self) -> bool {
        self.live
    }

    fn waits(&self) -> bool {
        false
    }
}
