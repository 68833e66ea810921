//! Measures how long a device needs to catch up that has been away while its groups were active.

use super::{
    large_group::call,
    listener::{self, Received},
    load::{Sessions, Target},
    server::Server,
};
use anyhow::ensure;
use serde_json::{Value, json};
use std::{
    rc::Rc,
    time::{Duration, Instant},
};

/// Messages that the device has missed in each group.
const MISSED: usize = 500;
/// The server API accepts this number of groups per message.
const PER_CALL: usize = 3;
/// Number of returns that are measured.
const RETURNS: usize = 20;
const READER: &str = "reader";
const WRITER: &str = "writer";

/// The results.
#[derive(Clone, Debug)]
pub(super) struct Outcome {
    groups: usize,
    /// Times from connecting until the device is live, in milliseconds.
    times: Vec<f64>,
    /// Messages that the device has received each time.
    received: u64,
}

/// Measures a user with `groups` groups.
///
/// # Errors
/// If a session or a call fails.
pub(super) async fn run(groups: usize, target: &Target, server: &Server) -> anyhow::Result<Outcome> {
    let group = |number| format!("g{number}");
    for number in 0..groups {
        let users = [("userId", READER.to_owned()), ("userId", WRITER.to_owned())];
        let names = [("groupId", group(number)), ("groupName", group(number))];
        call(server, target, "/group/create.json", [users, names].concat()).await?;
    }
    let received = Rc::new(Received::default());
    visit(target, "", &received).await?;
    let cursor = received.cursor.borrow().clone();
    ensure!(!cursor.is_empty(), "the device has received no cursor");
    for number in 0..MISSED {
        let content = json!({ "content": format!("message {number}") }).to_string();
        let calls = (0..groups).step_by(PER_CALL).map(|first| {
            let mut message = vec![
                ("fromUserId", WRITER.to_owned()),
                ("objectName", "RC:TxtMsg".to_owned()),
                ("content", content.clone()),
            ];
            message.extend((first..groups.min(first + PER_CALL)).map(|number| ("toGroupId", group(number))));
            call(server, target, "/message/group/publish.json", message)
        });
        futures_util::future::try_join_all(calls).await?;
    }
    let mut times = Vec::new();
    received.messages.set(0);
    for _ in 0..RETURNS {
        times.push(visit(target, &cursor, &received).await?.as_secs_f64() * 1_000.0);
    }
    Ok(Outcome { groups, times, received: received.messages.get() / RETURNS as u64 })
}

/// Connects with this cursor until the device is live. Returns how long that takes.
async fn visit(target: &Target, cursor: &str, received: &Rc<Received>) -> anyhow::Result<Duration> {
    let (mut sessions, start) = (Sessions::new()?, Instant::now());
    let shared = sessions.shared.clone();
    listener::start(&mut sessions, target, READER, cursor, received)?;
    while shared.live.get() == 0 {
        ensure!(start.elapsed() < Duration::from_secs(60), "the device is not live after 60 s");
        sessions.watch(Duration::from_millis(1)).await?;
    }
    Ok(start.elapsed())
}

impl Outcome {
    /// For people.
    pub(super) fn table(&self) -> String {
        let [min, median, max] = super::fanout::spread(self.times.clone());
        format!(
            "Return of a device that has missed {MISSED} messages in each of {} groups (minimum, median, maximum)\n\
             \x20 time until it is live, ms {min:>10.1} {median:>10.1} {max:>10.1}\n\
             \x20 messages received         {:>10}",
            self.groups, self.received
        )
    }

    /// For programs.
    pub(super) fn json(&self) -> Value {
        let times = super::fanout::spread(self.times.clone());
        json!({ "groups": self.groups, "missed_per_group": MISSED, "live_ms": times, "received": self.received })
    }
}
