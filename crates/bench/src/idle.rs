//! `hongyan bench --idle`: measures the memory of idle sessions.

use super::{
    client::Role,
    device::Lifetime,
    load::{Opener, SessionSpec, Sessions, Target, Transport},
    probe,
    server::Server,
};
use std::time::Duration;

/// Sessions that are opened before the first measurement. Memory that the server allocates only once is then
/// not counted as that of the measured sessions.
const BASELINE: usize = 32;
/// Time for the memory to become stable.
const STABLE_TIMEOUT: Duration = Duration::from_secs(30);
const INTERVAL: Duration = Duration::from_secs(1);

/// The result.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Outcome {
    /// Number of sessions.
    pub(super) sessions: usize,
    /// Resident memory of the server without them, in KiB.
    pub(super) before: u64,
    /// Resident memory of the server with them, in KiB.
    pub(super) after: u64,
    /// Resident memory of this process, in KiB.
    pub(super) own: u64,
    /// Time to open them, in seconds.
    pub(super) seconds: f64,
}

impl Outcome {
    /// Memory per session in KiB.
    pub(super) fn each(&self) -> f64 {
        (self.after as f64 - self.before as f64) / self.sessions.max(1) as f64
    }
}

/// Opens `count` sessions and measures the server's memory before and after.
pub(super) async fn run(count: usize, target: &Target, server: &Server) -> anyhow::Result<Outcome> {
    let opener = Opener::new(target, Lifetime::OneSession);
    let start = |sessions: &mut Sessions, number: usize| {
        let spec = SessionSpec { prefix: "i", number, index: number, endpoint: 0 };
        let shared = sessions.shared.clone();
        sessions.start(opener.clone().session(shared, Role::Idle, Transport::Ws, spec));
    };
    measure(count, server.pid(), start).await
}

/// Like [`run`], for any server with the process `pid`.
///
/// * `start`: starts the session with a number.
pub(super) async fn measure(
    count: usize,
    pid: u32,
    start: impl Fn(&mut Sessions, usize),
) -> anyhow::Result<Outcome> {
    let mut sessions = Sessions::new()?;
    (0..BASELINE).for_each(|number| start(&mut sessions, number));
    sessions.all_live(BASELINE).await?;
    let before = stable_memory(&mut sessions, pid).await?;

    let began = std::time::Instant::now();
    (BASELINE..BASELINE + count).for_each(|number| start(&mut sessions, number));
    sessions.all_live(BASELINE + count).await?;
    let seconds = began.elapsed().as_secs_f64();

    let after = stable_memory(&mut sessions, pid).await?;
    let own = probe::resident_kib(std::process::id())?;
    Ok(Outcome { sessions: count, before, after, own, seconds })
}

/// Resident memory in KiB, as soon as it has changed by at most 0.2 % for three seconds, or after
/// [`STABLE_TIMEOUT`].
async fn stable_memory(sessions: &mut Sessions, pid: u32) -> anyhow::Result<u64> {
    let mut last = probe::resident_kib(pid)?;
    let mut stable = 0;
    for _ in 0..STABLE_TIMEOUT.as_secs() / INTERVAL.as_secs() {
        sessions.watch(INTERVAL).await?;
        let now = probe::resident_kib(pid)?;
        stable = if now.abs_diff(last) <= last / 500 { stable + 1 } else { 0 };
        last = now;
        if stable == 3 {
            break;
        }
    }
    Ok(last)
}
