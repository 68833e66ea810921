//! Measures how a large group affects private chats on the same node.
//!
//! One in [`MEMBERS_PER_LISTENER`] members is connected. Rounds in which the group carries ten messages a
//! second alternate with rounds without them.

use super::{
    listener::{self, Received},
    load::{self, Load, Pairs, Placement, Sessions, Target, Transport},
    server::Server,
    stats::{Phase, Times},
};
use crate::http;
use anyhow::{Context as _, bail};
use serde_json::{Value, json};
use std::{
    rc::Rc,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    thread::JoinHandle,
    time::{Duration, Instant},
};
use tokio::task::LocalSet;

/// For each connected member, the group has this number of members.
pub(crate) const MEMBERS_PER_LISTENER: usize = 20;
/// Time between two messages of the group.
const EVERY: Duration = Duration::from_millis(100);
/// Members that are added with one request.
const PER_REQUEST: usize = 1_000;
/// Time for the last messages to arrive.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(30);
const GROUP: &str = "bench";

fn member(number: usize) -> String {
    format!("m{number}")
}

/// Calls the server API.
pub(super) async fn call(
    server: &Server,
    target: &Target,
    path: &'static str,
    form: Vec<(&'static str, String)>,
) -> anyhow::Result<()> {
    let address = server.address;
    let app = target.app.clone();
    let secret = target.secret.clone();
    let response = tokio::task::spawn_blocking(move || {
        let form: Vec<_> = form.iter().map(|(name, value)| (*name, value.as_str())).collect();
        http::call(address, (&app, &secret), path, &form)
    });
    let response = response.await?.with_context(|| format!("cannot call {path}"))?;
    if response.status != 200 {
        bail!("{path}: {} {}", response.status, response.body.trim());
    }
    Ok(())
}

/// Connected members who only receive. They have a thread with a low priority, so that they do not delay the
/// measured sessions.
struct Listeners {
    shared: Arc<Progress>,
    thread: JoinHandle<anyhow::Result<()>>,
}

/// What the thread of the listeners shares with the measurement.
#[derive(Default)]
struct Progress {
    live: AtomicBool,
    stop: AtomicBool,
    messages: AtomicU64,
}

impl Listeners {
    fn start(count: usize, target: Target) -> Self {
        let shared = Arc::new(Progress::default());
        let theirs = shared.clone();
        Self { shared, thread: std::thread::spawn(move || listen(count, &target, &theirs)) }
    }

    /// Waits until `done`. Returns `false` if that takes longer than [`SETTLE_TIMEOUT`].
    async fn until(&self, done: impl Fn(&Progress) -> bool) -> anyhow::Result<bool> {
        let started = Instant::now();
        while !done(&self.shared) {
            if self.thread.is_finished() {
                bail!("a member has been disconnected");
            }
            if started.elapsed() > SETTLE_TIMEOUT {
                return Ok(false);
            }
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        Ok(true)
    }
}

impl Drop for Listeners {
    fn drop(&mut self) {
        self.shared.stop.store(true, Ordering::Relaxed);
    }
}

/// Runs the sessions of `count` members until they are stopped.
fn listen(count: usize, target: &Target, shared: &Progress) -> anyhow::Result<()> {
    // On Linux, this concerns only this thread. On other systems, it would concern the measurement, too.
    #[cfg(target_os = "linux")]
    rustix::process::setpriority_process(None, 19)?; // the lowest priority

    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    LocalSet::new().block_on(&runtime, async {
        let mut sessions = Sessions::new()?;
        let received = Rc::new(Received::default());
        for number in 0..count {
            listener::start(&mut sessions, target, &member(number * MEMBERS_PER_LISTENER), "", &received)?;
        }
        sessions.all_live(count).await?;
        shared.live.store(true, Ordering::Relaxed);
        while !shared.stop.load(Ordering::Relaxed) {
            sessions.watch(Duration::from_millis(10)).await?;
            shared.messages.store(received.messages.get(), Ordering::Relaxed);
        }
        Ok(())
    })
}

/// The results.
#[derive(Clone, Debug)]
pub(super) struct Outcome {
    members: usize,
    online: usize,
    rounds: Vec<Round>,
    /// Messages of the group that connected members have received.
    received: u64,
    /// How many that should be.
    expected: u64,
}

/// The times from sending a private message until it is received.
#[derive(Clone, Copy, Debug)]
struct Round {
    /// While the group is silent.
    alone: Times,
    /// While the group carries messages.
    with_group: Times,
}

/// Measures a group with `members` members.
pub(super) async fn run(
    members: usize,
    rounds: u8,
    load: &Load,
    target: &Target,
    server: &Server,
) -> anyhow::Result<Outcome> {
    create_group(members, target, server).await?;
    let online = (members / MEMBERS_PER_LISTENER).max(1);
    let listeners = Listeners::start(online, target.clone());
    if !listeners.until(|shared| shared.live.load(Ordering::Relaxed)).await? {
        bail!("not all members are connected after {} s", SETTLE_TIMEOUT.as_secs());
    }

    let (mut sessions, pairs) = load::open(load, Transport::Ws, target, Placement::Spread).await?;
    let mut sent = 0;
    let mut measured = Vec::new();
    for _ in 0..rounds {
        let stay_silent = async || Ok(());
        let send_to_group = async || {
            sent += 1;
            publish(load.size, target, server).await
        };
        measured.push(Round {
            alone: measure_private_chats(&mut sessions, &pairs, load, server, stay_silent).await?,
            with_group: measure_private_chats(&mut sessions, &pairs, load, server, send_to_group).await?,
        });
    }

    let expected = sent * online as u64;
    let received = |shared: &Progress| shared.messages.load(Ordering::Relaxed);
    listeners.until(|shared| received(shared) >= expected).await?;
    Ok(Outcome { members, online, rounds: measured, received: received(&listeners.shared), expected })
}

async fn create_group(members: usize, target: &Target, server: &Server) -> anyhow::Result<()> {
    for first in (0..members).step_by(PER_REQUEST) {
        let mut form = vec![("groupId", GROUP.to_owned()), ("groupName", GROUP.to_owned())];
        form.extend((first..members.min(first + PER_REQUEST)).map(|number| ("userId", member(number))));
        let path = if first == 0 { "/group/create.json" } else { "/group/join.json" };
        call(server, target, path, form).await?;
    }
    Ok(())
}

/// Sends a text of `size` bytes to the group.
async fn publish(size: usize, target: &Target, server: &Server) -> anyhow::Result<()> {
    let message = vec![
        ("fromUserId", member(1)),
        ("toGroupId", GROUP.to_owned()),
        ("objectName", "RC:TxtMsg".to_owned()),
        ("content", json!({ "content": "x".repeat(size) }).to_string()),
    ];
    call(server, target, "/message/group/publish.json", message).await
}

/// Runs the private chats, and calls `tick` once in each interval of [`EVERY`]. Returns the times from
/// sending a message until it is received.
async fn measure_private_chats(
    sessions: &mut Sessions,
    pairs: &Pairs,
    load: &Load,
    server: &Server,
    mut tick: impl AsyncFnMut() -> anyhow::Result<()>,
) -> anyhow::Result<Times> {
    load::wait_until_idle(sessions, std::slice::from_ref(server)).await?;

    sessions.shared.enter(Phase::Warming);
    let start = Instant::now();
    while start.elapsed() < load.warmup + load.measure {
        if sessions.shared.phase() == Phase::Warming && start.elapsed() >= load.warmup {
            sessions.shared.enter(Phase::Measuring);
        }
        let next = Instant::now() + EVERY;
        tick().await?;
        sessions.watch(next.saturating_duration_since(Instant::now())).await?;
    }

    sessions.shared.enter(Phase::Settling);
    load::settle(sessions, pairs).await?;
    let (_, end_to_end) = sessions.shared.take_times();
    Ok(end_to_end)
}

impl Outcome {
    /// Whether every connected member has received every message once.
    pub(super) const fn passed(&self) -> bool {
        self.received == self.expected
    }

    /// Minimum, median and maximum of the rounds' p99 in milliseconds.
    fn p99(&self, times: fn(&Round) -> Times) -> [f64; 3] {
        super::fanout::spread(self.rounds.iter().map(|round| times(round).p99 / 1_000.0).collect())
    }

    /// For people.
    pub(super) fn table(&self) -> String {
        let row = |name, [min, median, max]: [f64; 3]| {
            format!("  {name:<34} {min:>10.2} {median:>10.2} {max:>10.2}")
        };
        [
            format!(
                "Group with {} members, {} of them connected (minimum, median, maximum)",
                self.members, self.online
            ),
            row("private chats, p99 in ms", self.p99(|round| round.alone)),
            row("with 10 group messages a second", self.p99(|round| round.with_group)),
            format!("  {:<34} {} of {}", "group messages received", self.received, self.expected),
        ]
        .join("\n")
    }

    /// For programs.
    pub(super) fn json(&self) -> Value {
        json!({
            "members": self.members,
            "online": self.online,
            "p99_ms": self.p99(|round| round.alone),
            "p99_with_group_ms": self.p99(|round| round.with_group),
            "received": self.received,
            "expected": self.expected,
        })
    }
}
