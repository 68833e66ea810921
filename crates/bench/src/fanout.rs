//! Measures a chatroom or a group in which some members send messages to all others.
//!
//! Rounds alternate with rounds of the echo server. A delivery costs less than an echo, because a message is
//! encoded once for all members and several messages are written together.
//!
//! Each member connects, enters the room or is added to the group, and then counts what it receives. Two
//! windows limit the load: [`WINDOW`] for the entries that a member has not acknowledged, and `--window` for
//! the messages of a sender that the server has not answered.

use super::{
    client::{NEVER, Protocol},
    device::{Device, Lifetime},
    echo,
    load::{self, Ledger, Load, Sessions, Target},
    scan::{self, Frame, Mark},
    server::Server,
    stats::{Phase, Shared, Times},
    websocket::{self, WebSocketSession},
};
use anyhow::{Context as _, bail, ensure};
use hongyan_core::model::MessageId;
use serde_json::{Value, json};
use std::{
    cell::{Cell, RefCell},
    rc::Rc,
    time::Duration,
};

/// Time for all members to enter the room or the group.
const ENTER_TIMEOUT: Duration = Duration::from_secs(30);
/// Time for the last messages to arrive.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(30);
/// An acknowledgement is sent after this number of entries, or after [`ACK_WITHIN`] nanoseconds.
const ACK_EVERY: u64 = 64;
const ACK_WITHIN: u64 = 50_000_000;
/// Entries that the server may send to a member before the first of them is acknowledged.
const WINDOW: u32 = 1_024;
/// Senders pause for [`PAUSE`] nanoseconds while the average member lacks this many messages. A member that
/// is a whole [`WINDOW`] behind would get a `gap` frame instead of the messages, which fails the run.
const MAX_BEHIND: u64 = WINDOW as u64 / 8;
const PAUSE: u64 = 2_000_000;
/// The number of the request that enters the room or creates the group. Messages have higher numbers.
const ENTER: u64 = 0;
/// How often a member checks whether it can send the request [`ENTER`], in nanoseconds.
const ENTER_INTERVAL: u64 = 20_000_000;

/// What is measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// A chatroom.
    Room,
    /// A discussion.
    Group,
}

impl Kind {
    /// The number of this kind of conversation in the client protocol.
    const fn number(self) -> u8 {
        match self {
            Self::Room => 4,
            Self::Group => 2,
        }
    }
}

/// When senders pause, apart from their windows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pacing {
    /// While the average member lacks [`MAX_BEHIND`] messages.
    Backlog,
    /// Until every member has all messages. A server then cannot write more than one window of each sender to
    /// a member at once, even if it acknowledges messages early.
    Bursts,
}

/// The measured room or group.
pub(super) struct Group {
    kind: Kind,
    pacing: Pacing,
    members: usize,
    /// The id of the room or group. Empty until a group has been created.
    target: RefCell<String>,
    /// Members who have entered.
    entered: Cell<usize>,
    /// Messages that were accepted.
    accepted: Cell<u64>,
    /// Messages without a response.
    open: Cell<u64>,
    /// Messages that members have received in all rounds.
    received: Cell<u64>,
    /// Received messages that were not the next message of their sender.
    misplaced: Cell<u64>,
}

impl Group {
    fn new(kind: Kind, members: usize, pacing: Pacing) -> Self {
        // The server chooses the id of a group.
        let target = if kind == Kind::Room { "bench".to_owned() } else { String::new() };
        Self {
            kind,
            pacing,
            members,
            target: RefCell::new(target),
            entered: Cell::new(0),
            accepted: Cell::new(0),
            open: Cell::new(0),
            received: Cell::new(0),
            misplaced: Cell::new(0),
        }
    }

    /// Whether every member has received the messages of all others.
    fn is_settled(&self) -> bool {
        self.open.get() == 0 && self.missing() == 0
    }

    /// Whether senders pause.
    fn is_behind(&self) -> bool {
        match self.pacing {
            Pacing::Backlog => self.missing() > MAX_BEHIND * self.members as u64,
            Pacing::Bursts => !self.is_settled(),
        }
    }

    /// Deliveries of accepted messages that have not arrived. Each message goes to all members but its
    /// sender.
    fn missing(&self) -> u64 {
        (self.accepted.get() * (self.members as u64 - 1)).saturating_sub(self.received.get())
    }
}

impl Ledger for Group {
    fn outstanding(&self) -> u64 {
        let sent = self.accepted.get() + self.open.get();
        (sent * (self.members as u64 - 1)).saturating_sub(self.received.get())
    }

    fn verify(&self) -> anyhow::Result<()> {
        let missing = self.outstanding();
        let misplaced = self.misplaced.get();
        ensure!(
            self.is_settled() && misplaced == 0,
            "{missing} deliveries are missing, {misplaced} were repeated or out of order"
        );
        Ok(())
    }
}

/// A connected member.
struct Member {
    shared: Rc<Shared>,
    group: Rc<Group>,
    device: Device,
    number: u64,
    /// Unanswered messages that the member may have. 0: it sends nothing.
    window: u64,
    size: usize,
    greeted: bool,
    live: bool,
    /// Whether the request [`ENTER`] was sent.
    asked: bool,
    sent: u64,
    answered: u64,
    /// The number of the last message of each sender.
    latest: Vec<u64>,
    entries: u64,
    acked: u64,
    ack_due: Option<u64>,
}

impl Member {
    /// The member with this number. The first `load.pairs` members send.
    fn new(number: usize, token: String, load: &Load, shared: Rc<Shared>, group: Rc<Group>) -> Self {
        Self {
            shared,
            group,
            device: Device::new(token, 0, Lifetime::OneSession),
            number: number as u64,
            window: if number < load.pairs { load.window as u64 } else { 0 },
            size: load.size,
            greeted: false,
            live: false,
            asked: false,
            sent: 0,
            answered: 0,
            latest: vec![0; load.pairs],
            entries: 0,
            acked: 0,
            ack_due: None,
        }
    }

    fn handle(&mut self, frame: &Frame<'_>, now: u64) -> anyhow::Result<()> {
        let group = &self.group;
        match frame.t {
            b"welcome" => self.device.set_time(frame.time.unwrap_or_default(), now),
            b"live" if !self.live => {
                self.live = true;
                self.shared.live.set(self.shared.live.get() + 1);
            }
            b"ok" if frame.r == Some(ENTER) => group.entered.set(group.entered.get() + 1),
            b"ok" => {
                self.answered += 1;
                group.open.set(group.open.get() - 1);
                group.accepted.set(group.accepted.get() + 1);
            }
            b"msg" => self.handle_message(frame, now),
            b"cursor" => self.entries = frame.n.unwrap_or(self.entries),
            b"gap" => bail!(
                "a member is more than {WINDOW} messages behind, so the server has sent it a gap. \
                 Use a smaller --window"
            ),
            b"err" | b"kick" => bail!(
                "the server has refused a request: {}: {}",
                String::from_utf8_lossy(frame.code),
                String::from_utf8_lossy(frame.msg)
            ),
            _ => {}
        }
        Ok(())
    }

    fn handle_message(&mut self, frame: &Frame<'_>, now: u64) {
        let group = &self.group;
        // The messages of a chatroom are not acknowledged.
        if group.kind == Kind::Group {
            self.entries += 1;
            self.ack_due.get_or_insert(now + ACK_WITHIN);
        }

        let Some(mark) = frame.mark else { return };
        group.received.set(group.received.get() + 1);
        self.shared.deliver(mark.sent, now);

        let previous =
            self.latest.get_mut(mark.pair as usize).map(|latest| std::mem::replace(latest, mark.seq));
        let is_in_order = previous.is_some_and(|previous| previous + 1 == mark.seq);
        if !is_in_order {
            group.misplaced.set(group.misplaced.get() + 1);
        }
    }

    fn is_ack_due(&self, now: u64) -> bool {
        let unacked = self.entries - self.acked;
        unacked >= ACK_EVERY || (unacked > 0 && self.ack_due.is_some_and(|due| due <= now))
    }

    /// Writes a `send` frame with the next message, and a comma.
    fn write_send(&mut self, now: u64, out: &mut Vec<u8>) {
        self.sent += 1;
        self.group.open.set(self.group.open.get() + 1);

        let id = u128::from(self.device.next_time(now)) << 80 | self.device.tail(self.number, self.sent);
        let head = format!(
            "{{\"t\":\"send\",\"r\":{},\"id\":\"{}\",\"kind\":{},\"target\":\"{}\",\
             \"type\":\"RC:TxtMsg\",\"content\":{{\"content\":\"",
            self.sent,
            MessageId(id),
            self.group.kind.number(),
            self.group.target.borrow()
        );
        out.extend_from_slice(head.as_bytes());
        Mark { pair: self.number, seq: self.sent, sent: now }.write(out, self.size);
        out.extend_from_slice(b"\"}},");
    }

    /// The request that enters the room, or creates the group if this is the first member and all others are
    /// connected.
    fn enter(&mut self) -> Option<Value> {
        let group = &self.group;
        let request = match group.kind {
            Kind::Room => {
                json!({ "t": "room_join", "r": ENTER, "target": &*group.target.borrow(), "count": 0 })
            }
            Kind::Group if self.number == 0 && self.shared.live.get() == group.members => {
                let users: Vec<String> = (1..group.members).map(user).collect();
                json!({ "t": "group_create", "r": ENTER, "name": "bench", "users": users })
            }
            Kind::Group => return None,
        };
        self.asked = true;
        Some(request)
    }

    fn sendable(&self) -> u64 {
        let ready = self.live && self.shared.phase().is_load();
        if ready { self.window.saturating_sub(self.sent - self.answered) } else { 0 }
    }
}

fn user(number: usize) -> String {
    format!("m{number}")
}

impl Protocol for Member {
    fn receive(&mut self, message: &[u8], now: u64) -> anyhow::Result<()> {
        if self.group.kind == Kind::Group && self.number == 0 && self.group.target.borrow().is_empty() {
            // The creator needs the id of the new group. The fast scanner skips that field, so frames are
            // parsed as JSON until the id is known.
            let frames: Value = serde_json::from_slice(message)?;
            let created = frames.as_array().into_iter().flatten().find_map(|frame| frame["target"].as_str());
            if self.asked
                && let Some(target) = created
            {
                target.clone_into(&mut self.group.target.borrow_mut());
            }
        }
        let mut outcome = Ok(());
        scan::frames(message, |frame| {
            if outcome.is_ok() {
                outcome = self.handle(&frame, now);
            }
        })?;
        if self.group.pacing == Pacing::Bursts && self.group.is_settled() {
            self.shared.wake();
        }
        outcome
    }

    fn send(&mut self, now: u64, out: &mut Vec<u8>) -> bool {
        if !std::mem::replace(&mut self.greeted, true) {
            out.extend_from_slice(self.device.hello(WINDOW).as_bytes());
            return true;
        }
        if self.live
            && !self.asked
            && let Some(request) = self.enter()
        {
            out.extend_from_slice(request.to_string().as_bytes());
            return true;
        }

        let ack_is_due = self.is_ack_due(now);
        let new_messages = if self.group.is_behind() { 0 } else { self.sendable() };
        if !ack_is_due && new_messages == 0 {
            return false;
        }

        out.push(b'[');
        if ack_is_due {
            out.extend_from_slice(format!("{{\"t\":\"ack\",\"n\":{}}},", self.entries).as_bytes());
            self.acked = self.entries;
            self.ack_due = None;
        }
        for _ in 0..new_messages {
            self.write_send(now, out);
        }
        out.pop(); // the last comma
        out.push(b']');
        true
    }

    fn deadline(&self) -> u64 {
        if self.live && !self.asked && (self.group.kind == Kind::Room || self.number == 0) {
            return self.shared.now() + ENTER_INTERVAL;
        }
        // A sender that has room in its window is only pausing for the members, and checks again soon.
        let resumes = if self.sendable() > 0 { self.shared.now() + PAUSE } else { NEVER };
        self.ack_due.unwrap_or(NEVER).min(resumes)
    }

    fn is_live(&self) -> bool {
        self.live
    }

    fn waits(&self) -> bool {
        self.window > 0 && (self.group.pacing == Pacing::Bursts || !self.shared.phase().is_load())
    }
}

/// The result of a round.
#[derive(Clone, Copy, Debug)]
struct Round {
    /// Deliveries per second.
    per_second: f64,
    /// CPU time of the server per delivery, in microseconds.
    cost: f64,
    /// CPU time of the echo server per message, in microseconds.
    echo: f64,
}

/// The results.
#[derive(Clone, Debug)]
pub(super) struct Outcome {
    kind: Kind,
    members: usize,
    rounds: Vec<Round>,
    latency: Times,
    missing: u64,
}

/// Connects `members` members, of which `load.pairs` send, and waits until all are in the room or the group.
pub(super) async fn open(
    kind: Kind,
    members: usize,
    pacing: Pacing,
    load: &Load,
    target: &Target,
) -> anyhow::Result<(Sessions, Rc<Group>)> {
    let group = Rc::new(Group::new(kind, members, pacing));
    let mut sessions = Sessions::new()?;
    let endpoint = target.endpoint(0)?;

    for number in 0..members {
        let shared = sessions.shared.clone();
        let endpoint = endpoint.clone();
        let member = Member::new(number, target.token(&user(number))?, load, shared.clone(), group.clone());
        sessions.start(async move {
            let stream = websocket::connect(endpoint.address, number).await?;
            let stream = websocket::upgrade(stream, &endpoint.host, "/v1/ws").await?;
            WebSocketSession::new(stream, &shared, member).run().await
        });
    }
    sessions.all_live(members).await?;

    // Only the creator of a group sends the request `ENTER`.
    let expected = if kind == Kind::Room { members } else { 1 };
    if !sessions.until(ENTER_TIMEOUT, || group.entered.get() == expected).await? {
        bail!("only {} of {expected} members have entered the room", group.entered.get());
    }
    Ok((sessions, group))
}

/// Measures `rounds` rounds with `members` members, of which `load.pairs` send.
pub(super) async fn run(
    kind: Kind,
    members: usize,
    rounds: u8,
    load: &Load,
    target: &Target,
    server: &Server,
    echo: &Server,
) -> anyhow::Result<Outcome> {
    let (mut sessions, group) = open(kind, members, Pacing::Backlog, load, target).await?;
    let mut measured = Vec::new();
    for _ in 0..rounds {
        measured.push(measure_round(&mut sessions, &group, load, server, echo).await?);
    }

    let latency = Times::of(&sessions.shared.end_to_end.borrow());
    Ok(Outcome { kind, members, rounds: measured, latency, missing: group.missing() })
}

/// Measures the server, and then the echo server.
async fn measure_round(
    sessions: &mut Sessions,
    group: &Group,
    load: &Load,
    server: &Server,
    echo: &Server,
) -> anyhow::Result<Round> {
    let shared = sessions.shared.clone();
    let servers = std::slice::from_ref(server);
    let received_before = group.received.get();
    let cpu_before = load::cpu(servers)?.unwrap_or_default();

    shared.enter(Phase::Warming);
    sessions.watch(load.warmup).await?;
    let delivered_before = shared.delivered.get();
    let used = load::measure(sessions, load.measure, servers).await?;
    let per_second = (shared.delivered.get() - delivered_before) as f64 / used.seconds;

    // The cost covers the whole round, with the warm-up and the background work after the load.
    sessions.until(SETTLE_TIMEOUT, || group.is_settled()).await?;
    load::wait_until_idle(sessions, servers).await?;
    let cpu = load::cpu(servers)?.unwrap_or_default() - cpu_before;
    let cost = cpu * 1e6 / (group.received.get() - received_before).max(1) as f64;

    let echoes = echo::run(load, echo).await.context("echo server")?;
    let echo_cost = echoes.used.server_cpu.unwrap_or_default() * 1e6 / echoes.returned.max(1) as f64;
    Ok(Round { per_second, cost, echo: echo_cost })
}

/// Minimum, median and maximum.
pub(super) fn spread(mut values: Vec<f64>) -> [f64; 3] {
    values.sort_by(f64::total_cmp);
    [values[0], values[values.len() / 2], values[values.len() - 1]]
}

impl Outcome {
    /// Whether every member has received every message. Chatrooms may omit messages for members who do not
    /// read fast enough.
    pub(super) const fn passed(&self) -> bool {
        self.missing == 0 || matches!(self.kind, Kind::Room)
    }

    fn rows(&self) -> [(&'static str, &'static str, [f64; 3]); 4] {
        let spread_of = |value: fn(&Round) -> f64| spread(self.rounds.iter().map(value).collect());
        [
            ("deliveries_per_second", "deliveries per second", spread_of(|round| round.per_second)),
            ("cpu_per_delivery_us", "server CPU per delivery, µs", spread_of(|round| round.cost)),
            ("cpu_per_echo_us", "echo server: CPU per message, µs", spread_of(|round| round.echo)),
            ("ratio", "ratio of the two", spread_of(|round| round.cost / round.echo)),
        ]
    }

    /// For people.
    pub(super) fn table(&self) -> String {
        let what = if self.kind == Kind::Room { "Chatroom" } else { "Group" };
        let mut lines = vec![format!("{what} with {} members (minimum, median, maximum)", self.members)];
        let row = |(_, name, [min, median, max]): (_, &str, [f64; 3])| {
            let digits = if max < 100.0 { 2 } else { 0 };
            format!("  {name:<34} {min:>10.digits$} {median:>10.digits$} {max:>10.digits$}")
        };
        lines.extend(self.rows().into_iter().map(row));
        let Times { p50, p99, max, .. } = self.latency;
        let times = [p50, p99, max].map(|micros| format!("{:.0}", micros / 1_000.0)).join(" / ");
        lines.push(format!("  {:<34} {times}", "delay in ms: p50 / p99 / max"));
        lines.push(format!("  {:<34} {}", "missing", self.missing));
        lines.join("\n")
    }

    /// For programs.
    pub(super) fn json(&self) -> Value {
        let mut out = json!({ "members": self.members, "missing": self.missing });
        for (key, _, values) in self.rows() {
            out[key] = json!(values);
        }
        out
    }
}
