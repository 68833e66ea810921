//! A session of the client protocol (`docs/protocol.md`), without its transport.
//!
//! A transport passes received messages to [`Protocol::receive`]. Afterwards, and at [`Protocol::deadline`],
//! it calls [`Protocol::send`] to get the next message.
//!
//! A device that *roams* continues at another node when its session ends.

use super::{
    device::Device,
    pair::{Open, Pair},
    scan::{self, Frame},
    stats::{Phase, Shared},
};
use anyhow::bail;
use hongyan_core::model::MessageId;
use std::{cell::RefCell, collections::VecDeque, rc::Rc, time::Duration};

/// An acknowledgement is sent after this number of entries, or after [`ACK_WITHIN`].
const ACK_EVERY: u64 = 64;
/// Longest delay of an acknowledgement in nanoseconds.
const ACK_WITHIN: u64 = 50_000_000;
/// A transport message ends after this size in bytes. The server accepts 256 KiB.
const BATCH_BYTES: usize = 128 << 10;
/// Frames per transport message.
const BATCH_FRAMES: usize = 512;
/// Entries that the server may send before the first of them is acknowledged.
const WINDOW: u32 = 1_024;
/// Time between two pings, unless the server names another one.
const DEFAULT_PING_SECONDS: u64 = 25;

/// The [`Protocol::deadline`] of a session that has none: a year in nanoseconds.
pub const NEVER: u64 = 86_400_000_000_000 * 365;

/// A protocol that is independent of its transport. Times are in nanoseconds since the run began.
pub trait Protocol {
    /// Processes a transport message.
    fn receive(&mut self, message: &[u8], now: u64) -> anyhow::Result<()>;
    /// Writes the next transport message to `out`. Returns `false` if there is none.
    fn send(&mut self, now: u64, out: &mut Vec<u8>) -> bool;
    /// Makes the next [`Protocol::send`] acknowledge what was received, because that costs nothing now.
    fn acknowledge(&mut self) {}
    /// When to call [`Protocol::send`], even if nothing is received.
    fn deadline(&self) -> u64;
    /// Whether the session can send and receive messages.
    fn is_live(&self) -> bool;
    /// Whether the session waits for the next phase of the run, or for [`Shared::wake`].
    fn waits(&self) -> bool;
}

/// The role of a session.
#[derive(Clone)]
pub(super) enum Role {
    /// Sends messages.
    Sender {
        /// The pair of the sender.
        pair: Rc<RefCell<Pair>>,
        /// Largest number of unacknowledged messages.
        window: usize,
        /// Size of the text in bytes.
        size: usize,
    },
    /// Receives the messages of this pair.
    Receiver(Rc<RefCell<Pair>>),
    /// Sends and receives no messages.
    Idle,
}

/// The request of a draining node to connect to another one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Move {
    /// Delay before the client connects to another node.
    pub(super) after: Duration,
    /// URL of that node. Empty: any node.
    pub(super) url: String,
}

/// A session.
pub(super) struct Client {
    shared: Rc<Shared>,
    role: Role,
    device: Rc<RefCell<Device>>,
    /// Whether `hello` was sent.
    greeted: bool,
    /// Whether the server has answered `hello`.
    welcomed: bool,
    live: bool,
    moves: Option<Move>,
    /// Messages to send again: refused ones, and those without a response in an earlier session.
    resend: VecDeque<Open>,
    /// Entries received.
    entries: u64,
    /// Entries acknowledged.
    acked: u64,
    /// When the next acknowledgement has to be sent. `None` if no entry waits for one.
    ack_due: Option<u64>,
    /// After a refusal, no messages are sent before this time.
    paused_until: u64,
    ping_interval: u64,
    last_sent: u64,
}

impl Client {
    /// A session that has not begun.
    pub(super) fn new(shared: &Rc<Shared>, role: Role, device: Rc<RefCell<Device>>) -> Self {
        Self {
            shared: shared.clone(),
            role,
            device,
            greeted: false,
            welcomed: false,
            live: false,
            moves: None,
            resend: VecDeque::new(),
            entries: 0,
            acked: 0,
            ack_due: None,
            paused_until: 0,
            ping_interval: DEFAULT_PING_SECONDS * 1_000_000_000,
            last_sent: 0,
        }
    }

    /// Whether the session has begun.
    pub(super) const fn is_welcomed(&self) -> bool {
        self.welcomed
    }

    /// The request to connect to another node, if there is one.
    pub(super) const fn moves(&self) -> Option<&Move> {
        self.moves.as_ref()
    }

    fn handle_frame(&mut self, frame: &Frame<'_>, now: u64) -> anyhow::Result<()> {
        match frame.t {
            b"ok" => self.accepted(frame, now),
            b"msg" => {
                self.count_entry(now);
                self.message(frame, now)?;
            }
            b"read" | b"receipt" | b"recall" | b"gap" => self.count_entry(now),
            b"cursor" => self.cursor(frame),
            b"welcome" => self.welcome(frame, now),
            b"live" => self.become_live(),
            b"err" => self.refused(frame, now)?,
            b"kick" => bail!("the session was ended: {}: {}", lossy(frame.code), lossy(frame.msg)),
            b"move" => {
                let after = Duration::from_millis(frame.after.unwrap_or_default());
                self.moves = Some(Move { after, url: lossy(frame.url).into_owned() });
            }
            _ => {}
        }
        Ok(())
    }

    fn accepted(&self, frame: &Frame<'_>, now: u64) {
        if let (Role::Sender { pair, .. }, Some(seq)) = (&self.role, frame.r)
            && let Some(sent) = pair.borrow_mut().answered(seq)
        {
            self.shared.acknowledge(sent, now);
        }
    }

    fn become_live(&mut self) {
        if !self.live {
            self.live = true;
            self.shared.live.set(self.shared.live.get() + 1);
        }
    }

    fn welcome(&mut self, frame: &Frame<'_>, now: u64) {
        let mut device = self.device.borrow_mut();
        self.welcomed = true;
        self.ping_interval = frame.ping.unwrap_or(DEFAULT_PING_SECONDS).max(1) * 1_000_000_000;
        device.set_time(frame.time.unwrap_or_default(), now);
        // From its second session on, a device records how long it had none.
        if std::mem::replace(&mut device.visited, true) {
            self.shared.moved(device.away.take().unwrap_or(now), now);
        }
        if let Role::Sender { pair, .. } = &self.role {
            self.resend = pair.borrow().open_sends().collect();
        }
    }

    fn message(&self, frame: &Frame<'_>, now: u64) -> anyhow::Result<()> {
        if let (Role::Receiver(pair), Some(mark)) = (&self.role, frame.mark)
            && self.device.borrow_mut().record_message(frame.id)
        {
            if !pair.borrow_mut().received(&mark, now) {
                bail!("message {} of pair {} was never sent to this user", mark.seq, mark.pair);
            }
            self.shared.deliver(mark.sent, now);
        }
        Ok(())
    }

    /// Counts an entry: a frame that the client has to acknowledge.
    fn count_entry(&mut self, now: u64) {
        self.entries += 1;
        self.ack_due.get_or_insert(now + ACK_WITHIN);
    }

    /// Stores a cursor. Its number of entries has to match the count of the client, or an error is recorded.
    fn cursor(&mut self, frame: &Frame<'_>) {
        if frame.n != Some(self.entries) {
            match &self.role {
                Role::Sender { pair, .. } | Role::Receiver(pair) => pair.borrow_mut().wrong_cursor(),
                Role::Idle => {}
            }
            self.entries = frame.n.unwrap_or(self.entries);
        }
        self.device.borrow_mut().store(frame.cursor);
    }

    /// Handles the refusal of a message, and pauses the sender. The refusal of anything else ends the
    /// session.
    fn refused(&mut self, frame: &Frame<'_>, now: u64) -> anyhow::Result<()> {
        let (Role::Sender { pair, .. }, Some(seq)) = (&self.role, frame.r) else {
            bail!("{}: {}", lossy(frame.code), lossy(frame.msg));
        };
        // A device that roams sends the message again, unless its time is wrong: it would be refused again.
        if self.device.borrow().roams && frame.code != b"bad_time" {
            self.resend.extend(pair.borrow().open_send(seq));
        } else {
            pair.borrow_mut().refused(seq);
        }
        self.shared.refuse(frame.code);
        self.paused_until = now + frame.retry_after.unwrap_or(10).max(1) * 1_000_000;
        Ok(())
    }

    /// The number of new messages that can be sent now.
    fn sendable(&self, now: u64) -> usize {
        match &self.role {
            Role::Sender { pair, window, .. }
                if now >= self.paused_until && self.shared.phase().is_load() =>
            {
                let pair = pair.borrow();
                window.saturating_sub(pair.unanswered()).min(pair.pace.due(now))
            }
            _ => 0,
        }
    }

    fn is_ack_due(&self, now: u64) -> bool {
        let unacked = self.entries - self.acked;
        unacked >= ACK_EVERY || (unacked > 0 && self.ack_due.is_some_and(|due| due <= now))
    }

    /// Writes an `ack` frame for all entries, and a comma.
    fn write_ack(&mut self, out: &mut Vec<u8>) {
        let mut digits = itoa::Buffer::new();
        out.extend_from_slice(b"{\"t\":\"ack\",\"n\":");
        out.extend_from_slice(digits.format(self.entries).as_bytes());
        out.extend_from_slice(b"},");
        self.acked = self.entries;
        self.ack_due = None;
    }

    /// Writes the messages that have to be sent again, and then `count` new ones, as far as they fit.
    fn write_sends(&mut self, count: usize, now: u64, out: &mut Vec<u8>) {
        let Role::Sender { pair, size, .. } = &self.role else { return };
        let mut pair = pair.borrow_mut();
        let mut device = self.device.borrow_mut();
        for number in 0..self.resend.len() + count {
            let (open, again) = match self.resend.pop_front() {
                Some(open) => (open, true),
                None => (pair.send(now, device.next_time(now)), false),
            };
            // A ULID: 48 bits of time, and 80 bits that are unique in the run.
            let id = u128::from(open.time) << 80 | device.tail(open.mark.pair, open.mark.seq);
            write_send(&open, MessageId(id), again, pair.to(), *size, out);
            if out.len() > BATCH_BYTES || number + 1 >= BATCH_FRAMES {
                break;
            }
        }
    }
}

impl Drop for Client {
    fn drop(&mut self) {
        if self.live {
            self.shared.live.set(self.shared.live.get() - 1);
        }
    }
}

/// Writes a `send` frame and a comma.
fn write_send(open: &Open, id: MessageId, again: bool, to: &str, size: usize, out: &mut Vec<u8>) {
    let mut digits = itoa::Buffer::new();
    out.extend_from_slice(b"{\"t\":\"send\",\"r\":");
    out.extend_from_slice(digits.format(open.mark.seq).as_bytes());
    out.extend_from_slice(b",\"id\":\"");
    id.write(out);
    out.extend_from_slice(b"\",\"kind\":1,\"target\":\"");
    out.extend_from_slice(to.as_bytes());
    if again {
        out.extend_from_slice(b"\",\"again\":true,\"type\":\"RC:TxtMsg\",\"content\":{\"content\":\"");
    } else {
        out.extend_from_slice(b"\",\"type\":\"RC:TxtMsg\",\"content\":{\"content\":\"");
    }
    open.mark.write(out, size);
    out.extend_from_slice(b"\"}},");
}

impl Protocol for Client {
    fn receive(&mut self, message: &[u8], now: u64) -> anyhow::Result<()> {
        if matches!(self.role, Role::Receiver(_)) && self.shared.phase() == Phase::Measuring {
            self.shared.batches.set(self.shared.batches.get() + 1);
        }
        let mut outcome = Ok(());
        scan::frames(message, |frame| {
            if outcome.is_ok() {
                outcome = self.handle_frame(&frame, now);
            }
        })?;
        outcome
    }

    fn send(&mut self, now: u64, out: &mut Vec<u8>) -> bool {
        if !std::mem::replace(&mut self.greeted, true) {
            out.extend_from_slice(self.device.borrow().hello(WINDOW).as_bytes());
            self.last_sent = now;
            return true;
        }
        if let Role::Sender { pair, .. } = &self.role
            && self.shared.phase() != Phase::Opening
        {
            pair.borrow_mut().pace.start(now);
        }

        let ack_is_due = self.is_ack_due(now);
        let ping_is_due = now >= self.last_sent + self.ping_interval;
        let new_messages = if self.live { self.sendable(now).min(BATCH_FRAMES) } else { 0 };
        let can_resend = self.live && now >= self.paused_until && !self.resend.is_empty();
        let has_messages = new_messages > 0 || can_resend;
        if !ack_is_due && !ping_is_due && !has_messages {
            return false;
        }

        self.last_sent = now;
        out.push(b'[');
        if ack_is_due {
            self.write_ack(out);
        }
        if ping_is_due {
            out.extend_from_slice(b"{\"t\":\"ping\"},");
        }
        if has_messages {
            self.write_sends(new_messages, now, out);
        }
        if let Some(last) = out.last_mut() {
            *last = b']'; // replaces the last comma
        }
        true
    }

    fn acknowledge(&mut self) {
        // The time 0 has passed, so a pending acknowledgement is due at once.
        self.ack_due = self.ack_due.map(|_| 0);
    }

    fn deadline(&self) -> u64 {
        // The earliest of three times: the next ping, the next acknowledgement, and the next message. A
        // message waits for the pause after a refusal and, if it is new, for its schedule. `next` is 0 if
        // neither applies, and no timer is needed for it then.
        let mut next = self.paused_until;
        if let Role::Sender { pair, .. } = &self.role
            && self.resend.is_empty()
        {
            next = next.max(pair.borrow().pace.next().unwrap_or_default());
        }
        let has_timed_message = self.live && next > 0 && (self.sendable(next) > 0 || !self.resend.is_empty());
        let next_message = if has_timed_message { next } else { u64::MAX };
        (self.last_sent + self.ping_interval).min(self.ack_due.unwrap_or(u64::MAX)).min(next_message)
    }

    fn is_live(&self) -> bool {
        self.live
    }

    fn waits(&self) -> bool {
        matches!(self.role, Role::Sender { .. }) && !self.shared.phase().is_load()
    }
}

fn lossy(text: &[u8]) -> std::borrow::Cow<'_, str> {
    String::from_utf8_lossy(text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::device::Lifetime;
    use crate::pace::Pace;

    fn pair(pace: Pace) -> (Rc<Shared>, Rc<RefCell<Pair>>) {
        let pair = Pair::new(3, "bo".into(), pace);
        (Rc::new(Shared::new().unwrap()), Rc::new(RefCell::new(pair)))
    }

    fn sender(pair: &Rc<RefCell<Pair>>, window: usize) -> Role {
        Role::Sender { pair: pair.clone(), window, size: 40 }
    }

    fn device(lifetime: Lifetime) -> Rc<RefCell<Device>> {
        Rc::new(RefCell::new(Device::new("t".into(), 1, lifetime)))
    }

    const WELCOME: &str =
        r#"[{"t":"welcome","time":1000,"ping":25},{"t":"cursor","n":0,"cursor":"AA"},{"t":"live"}]"#;

    fn live(shared: &Rc<Shared>, role: Role, device: Rc<RefCell<Device>>) -> Client {
        let mut client = Client::new(shared, role, device);
        assert!(sent(&mut client, 0).unwrap().starts_with("{\"t\":\"hello\",\"v\":1,\"token\":\"t\""));
        client.receive(WELCOME.as_bytes(), 0).unwrap();
        client
    }

    fn sent(client: &mut Client, now: u64) -> Option<String> {
        let mut out = Vec::new();
        client.send(now, &mut out).then(|| String::from_utf8(out).unwrap())
    }

    /// The ids of the messages in a transport message.
    fn ids(message: &str) -> Vec<String> {
        let frames: Vec<serde_json::Value> = serde_json::from_str(message).unwrap();
        frames.iter().filter_map(|frame| Some(frame["id"].as_str()?.to_owned())).collect()
    }

    #[test]
    fn a_sender_fills_its_window_during_the_load() {
        let (shared, pair) = pair(Pace::default());
        let mut client = live(&shared, sender(&pair, 2), device(Lifetime::OneSession));
        assert_eq!((sent(&mut client, 1), client.waits()), (None, true));
        shared.enter(Phase::Measuring);
        let first = sent(&mut client, 7).unwrap();
        assert!(
            first.contains(r#""kind":1,"target":"bo","type":"RC:TxtMsg","content":{"content":"hb:3:1:7:"#)
        );
        let ids = ids(&first);
        let times: Vec<_> = ids.iter().map(|id| id.parse::<MessageId>().unwrap().time().millis()).collect();
        assert_eq!(times, [1_000, 1_001]);
        assert_eq!(sent(&mut client, 8), None);
        client
            .receive(br#"[{"t":"ok","r":1,"id":"x","at":6},{"t":"cursor","n":0,"cursor":"AB"}]"#, 9)
            .unwrap();
        assert_eq!(sent(&mut client, 9).unwrap().matches("\"send\"").count(), 1);
        assert_eq!(shared.ack.borrow().len(), 1);
        shared.enter(Phase::Settling);
        client.receive(br#"[{"t":"ok","r":0,"at":7},{"t":"ok","r":2,"at":8}]"#, 10).unwrap();
        assert_eq!(sent(&mut client, 11), None);
        assert!(!pair.borrow().is_settled());
        assert_eq!(pair.borrow().verdict().lost, 3);
    }

    #[test]
    fn a_refused_message_is_dropped_and_the_next_one_is_delayed() {
        let (shared, pair) = pair(Pace::default());
        let mut client = live(&shared, sender(&pair, 1), device(Lifetime::OneSession));
        shared.enter(Phase::Warming);
        sent(&mut client, 1).unwrap();
        client.receive(br#"{"t":"err","r":0,"code":"busy","retry_after":3}"#, 100).unwrap();
        assert_eq!((sent(&mut client, 200), client.deadline()), (None, 3_000_100));
        assert!(pair.borrow().is_settled() && pair.borrow().verdict().passed());
        assert!(sent(&mut client, 3_000_100).unwrap().contains("hb:3:1:"));
        assert_eq!(pair.borrow().unanswered(), 1);
        assert!(pair.borrow().verdict().passed(), "a message that was not acknowledged is not lost");
    }

    #[test]
    fn a_receiver_acknowledges_in_time_and_checks_the_number_of_entries() {
        let (shared, pair) = pair(Pace::default());
        let mut client = live(&shared, Role::Receiver(pair.clone()), device(Lifetime::OneSession));
        for now in 0..100 {
            pair.borrow_mut().send(now, now);
        }
        let entry = |seq: u64, n: u64| {
            let message =
                format!(r#"{{"t":"msg","m":{{"id":"x","content":{{"content":"hb:3:{seq}:1:"}}}}}}"#);
            format!(r#"[{message},{{"t":"cursor","n":{n},"cursor":"A"}}]"#)
        };
        client.receive(entry(0, 1).as_bytes(), 10).unwrap();
        assert_eq!((sent(&mut client, 11), client.deadline()), (None, 10 + ACK_WITHIN));
        assert_eq!(sent(&mut client, 10 + ACK_WITHIN).unwrap(), r#"[{"t":"ack","n":1}]"#);
        for seq in 1..=64 {
            client.receive(entry(seq, 1 + seq).as_bytes(), ACK_WITHIN).unwrap();
        }
        assert_eq!(sent(&mut client, ACK_WITHIN).unwrap(), r#"[{"t":"ack","n":65}]"#);
        assert!(pair.borrow().verdict().wrong_cursors == 0);
        client.receive(entry(65, 67).as_bytes(), ACK_WITHIN).unwrap();
        assert_eq!(pair.borrow().verdict().wrong_cursors, 1);
        assert!(client.receive(entry(100, 68).as_bytes(), 0).is_err(), "never sent");
    }

    #[test]
    fn a_sender_with_fixed_times_catches_up_after_a_pause() {
        let (shared, pair) = pair(Pace::new(Duration::from_nanos(100), 1, 2));
        let mut client = live(&shared, sender(&pair, 9), device(Lifetime::OneSession));
        shared.enter(Phase::Measuring);
        assert_eq!((sent(&mut client, 1_000), client.deadline()), (None, 1_050));
        assert_eq!(sent(&mut client, 1_050).unwrap().matches("\"send\"").count(), 1);
        assert_eq!(client.deadline(), 1_150);
        let late = sent(&mut client, 1_390).unwrap();
        assert!(late.contains("hb:3:1:1150:") && late.contains("hb:3:3:1350:"), "{late}");
        assert_eq!((pair.borrow().unanswered(), client.deadline()), (4, 1_450));
    }

    #[test]
    fn the_next_session_of_a_device_continues_from_its_cursor_and_sends_unanswered_messages_again() {
        let (shared, pair) = pair(Pace::default());
        let device = device(Lifetime::Roaming);
        let mut old = live(&shared, sender(&pair, 3), device.clone());
        shared.enter(Phase::Measuring);
        let first = ids(&sent(&mut old, 7).unwrap());
        old.receive(br#"[{"t":"ok","r":1,"at":6},{"t":"cursor","n":0,"cursor":"AB"}]"#, 8).unwrap();
        old.receive(br#"{"t":"move","after":5,"url":"http://b"}"#, 9).unwrap();
        assert_eq!(old.moves(), Some(&Move { after: Duration::from_millis(5), url: "http://b".into() }));
        let mut new = Client::new(&shared, sender(&pair, 3), device);
        assert!(sent(&mut new, 10).unwrap().contains(r#""cursor":"AB""#));
        assert_eq!(sent(&mut new, 11), None, "nothing is sent before it is live");
        new.receive(WELCOME.as_bytes(), 12).unwrap();
        assert_eq!((shared.live.get(), shared.away.borrow().len()), (2, 1));
        drop(old);
        assert_eq!(shared.live.get(), 1);
        let second = sent(&mut new, 13).unwrap();
        assert_eq!(ids(&second)[..2], [first[0].clone(), first[2].clone()]);
        assert_eq!((second.matches("\"again\":true").count(), ids(&second).len()), (2, 3));
    }

    #[test]
    fn a_silent_session_pings_and_an_ended_one_is_an_error() {
        let (shared, _) = pair(Pace::default());
        let mut client = live(&shared, Role::Idle, device(Lifetime::OneSession));
        assert_eq!((sent(&mut client, 1), client.deadline()), (None, 25_000_000_000));
        assert_eq!(sent(&mut client, 25_000_000_000).unwrap(), r#"[{"t":"ping"}]"#);
        assert!(client.receive(br#"[{"t":"kick","code":"replaced","msg":"x"}]"#, 1).is_err());
        assert!(client.receive(br#"{"t":"err","code":"bad_token"}"#, 1).is_err());
        assert!(client.receive(b"<html>", 1).is_err());
    }
}
