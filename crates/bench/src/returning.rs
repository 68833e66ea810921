//! Measures how long a device needs to catch up after it has been away while its groups were active.
//!
//! Each return uses a different user. One user who returns again and again would use up `limits.read_time`,
//! and the result would be the wait for this quota.

use super::{
    large_group::call,
    listener::{self, Received},
    load::{self, Sessions, Target},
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
/// Number of users who return.
const READERS: usize = 20;
const WRITER: &str = "writer";

/// The results.
#[derive(Clone, Debug)]
pub(super) struct Outcome {
    groups: usize,
    /// Times from connecting until the device is live, in milliseconds.
    times: Vec<f64>,
    /// Messages that each device has received.
    received: u64,
}

/// Measures users with `groups` groups.
pub(super) async fn run(groups: usize, target: &Target, server: &Server) -> anyhow::Result<Outcome> {
    let readers: Vec<_> = (0..READERS).map(|number| format!("reader{number}")).collect();
    create_groups(groups, &readers, target, server).await?;

    let received = Rc::new(Received::default());
    // Each reader connects once for a cursor, which stands for what its device has. It returns with that
    // cursor after the messages were sent.
    let mut cursors = Vec::new();
    for reader in &readers {
        visit(target, reader, "", &received).await?;
        let cursor = received.cursor.take();
        ensure!(!cursor.is_empty(), "the device has received no cursor");
        cursors.push(cursor);
    }

    send_missed_messages(groups, target, server).await?;
    // The search index for these messages would compete with the returns for the core.
    load::wait_until_idle(&mut Sessions::new()?, std::slice::from_ref(server)).await?;

    let mut times = Vec::new();
    received.messages.set(0);
    for (reader, cursor) in readers.iter().zip(&cursors) {
        times.push(visit(target, reader, cursor, &received).await?.as_secs_f64() * 1_000.0);
    }
    Ok(Outcome { groups, times, received: received.messages.get() / READERS as u64 })
}

fn group(number: usize) -> String {
    format!("g{number}")
}

/// Creates `groups` groups, each with the writer and all readers.
async fn create_groups(
    groups: usize,
    readers: &[String],
    target: &Target,
    server: &Server,
) -> anyhow::Result<()> {
    for number in 0..groups {
        let mut form =
            vec![("groupId", group(number)), ("groupName", group(number)), ("userId", WRITER.to_owned())];
        form.extend(readers.iter().map(|reader| ("userId", reader.clone())));
        call(server, target, "/group/create.json", form).await?;
    }
    Ok(())
}

/// Sends [`MISSED`] messages to each group.
async fn send_missed_messages(groups: usize, target: &Target, server: &Server) -> anyhow::Result<()> {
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
    Ok(())
}

/// Connects a user with this cursor until the device is live. Returns how long that takes.
async fn visit(
    target: &Target,
    user: &str,
    cursor: &str,
    received: &Rc<Received>,
) -> anyhow::Result<Duration> {
    let mut sessions = Sessions::new()?;
    let start = Instant::now();
    let shared = sessions.shared.clone();
    listener::start(&mut sessions, target, user, cursor, received)?;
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
