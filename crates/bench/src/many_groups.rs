//! Measures how the time to connect and to list conversations and groups grows with the number of a user's
//! groups.
//!
//! One user is in ten times as many groups as another one, and may have left many more. Each group has an
//! unread message. The two users are measured in turns, and each list has to be complete.

use super::{
    client::{NEVER, Protocol},
    device::{Device, Lifetime},
    fanout::spread,
    large_group::call,
    load::Target,
    server::Server,
    stats::Shared,
    websocket::{self, WebSocketSession},
};
use anyhow::{Context as _, bail, ensure};
use serde::{Deserialize, de::IgnoredAny};
use serde_json::{Value, json};
use std::{
    collections::VecDeque,
    rc::Rc,
    time::{Duration, Instant},
};

/// How many times more groups the second user has.
const FACTOR: usize = 10;
/// How many requests are sent together while groups are joined and left. A server would refuse a much larger
/// number.
const PIPELINE: usize = 8;
/// The server API accepts this number of groups per message.
const PER_CALL: usize = 3;
/// Concurrent calls of the server API.
const CALLS: usize = 32;
/// The number of the kind of conversation "group" in the client protocol.
const GROUP_KIND: u8 = 3;
/// Longest wait for a session or for responses.
const TIMEOUT: Duration = Duration::from_secs(120);
/// The measured steps: their names in JSON and in the table.
const STEPS: [(&str, &str); 5] = [
    ("connect", "connect a new device"),
    ("reconnect", "connect again"),
    ("conversations", "list conversations"),
    ("groups", "list groups"),
    ("total", "all of these"),
];

/// Milliseconds for each of [`STEPS`].
type Times = [f64; STEPS.len()];

/// The fields of a frame that matter here.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Frame {
    t: String,
    msg: String,
    n: u64,
    cursor: String,
    conversations: Vec<IgnoredAny>,
    groups: Vec<IgnoredAny>,
    more: bool,
    next: Value,
}

/// A client that sends requests and collects the responses.
#[derive(Default)]
struct Requester {
    outgoing: VecDeque<String>,
    requests: u64,
    responses: Vec<Frame>,
    live: bool,
    cursor: String,
}

impl Protocol for Requester {
    fn receive(&mut self, message: &[u8], _: u64) -> anyhow::Result<()> {
        let frames: Vec<Frame> = if message.starts_with(b"[") {
            serde_json::from_slice(message)?
        } else {
            vec![serde_json::from_slice(message)?]
        };
        for frame in frames {
            match frame.t.as_str() {
                "live" => self.live = true,
                "cursor" => {
                    self.outgoing.push_back(json!({ "t": "ack", "n": frame.n }).to_string());
                    self.cursor = frame.cursor;
                }
                "ok" => self.responses.push(frame),
                "err" | "kick" => bail!("the server has refused a request: {}", frame.msg),
                _ => {}
            }
        }
        Ok(())
    }

    fn send(&mut self, _: u64, out: &mut Vec<u8>) -> bool {
        let Some(frame) = self.outgoing.pop_front() else { return false };
        out.extend_from_slice(frame.as_bytes());
        true
    }

    fn deadline(&self) -> u64 {
        NEVER
    }

    fn is_live(&self) -> bool {
        self.live
    }

    fn waits(&self) -> bool {
        false
    }
}

/// A live session.
struct Session(WebSocketSession<Requester>);

impl Session {
    async fn open(target: &Target, shared: &Rc<Shared>, user: &str, cursor: &str) -> anyhow::Result<Self> {
        let mut device = Device::new(target.token(user)?, 0, Lifetime::Roaming);
        device.store(cursor.as_bytes());
        let requester = Requester { outgoing: [device.hello(256)].into(), ..Requester::default() };
        let endpoint = target.endpoint(0)?;
        let stream = websocket::connect(endpoint.address, 0).await?;
        let stream = websocket::upgrade(stream, &endpoint.host, "/v1/ws").await?;
        let mut session = Self(WebSocketSession::new(stream, shared, requester));
        session.until(Requester::is_live).await?;
        Ok(session)
    }

    async fn until(&mut self, done: impl Fn(&Requester) -> bool) -> anyhow::Result<()> {
        tokio::time::timeout(TIMEOUT, self.0.until(done)).await.context("the server does not respond")?
    }

    /// Sends the requests together and waits for their responses.
    async fn request(&mut self, requests: Vec<Value>) -> anyhow::Result<Vec<Frame>> {
        let count = requests.len();
        let requester = self.0.protocol_mut();
        for mut request in requests {
            requester.requests += 1;
            request["r"] = requester.requests.into();
            requester.outgoing.push_back(request.to_string());
        }
        self.until(|requester| requester.responses.len() >= count).await?;
        Ok(std::mem::take(&mut self.0.protocol_mut().responses))
    }

    /// Reads all pages of a list and returns its length. `from`: the field that selects a page.
    async fn count(&mut self, list: &str, limit: usize, from: &str) -> anyhow::Result<usize> {
        let mut request = json!({ "t": list, "limit": limit });
        let mut count = 0;
        loop {
            let page = self.request(vec![request.clone()]).await?.pop().context("no response")?;
            count += page.conversations.len() + page.groups.len();
            if !page.more {
                return Ok(count);
            }
            ensure!(!page.next.is_null(), "the server does not say where the list of {list} continues");
            request[from] = page.next;
        }
    }
}

/// Sends a message to groups through the server API.
async fn publish(groups: &[String], target: &Target, server: &Server) -> anyhow::Result<()> {
    let mut form = vec![
        ("fromUserId", "writer".to_owned()),
        ("objectName", "RC:TxtMsg".to_owned()),
        ("content", json!({ "content": "hello" }).to_string()),
    ];
    form.extend(groups.iter().map(|group| ("toGroupId", group.clone())));
    call(server, target, "/message/group/publish.json", form).await
}

/// A measured user.
struct User {
    id: &'static str,
    groups: usize,
    left: usize,
}

impl User {
    /// Joins and leaves the groups, and sends a message to each group that remains.
    async fn prepare(&self, target: &Target, server: &Server, shared: &Rc<Shared>) -> anyhow::Result<()> {
        let names = |kind, count| (0..count).map(move |number| format!("{}-{kind}-{number}", self.id));
        let left: Vec<_> = names("former", self.left).collect();
        let kept: Vec<_> = names("group", self.groups).collect();

        let mut session = Session::open(target, shared, self.id, "").await?;
        for groups in left.chunks(PIPELINE) {
            session.request(self.membership_requests("group_add", groups)).await?;
            session.request(self.membership_requests("group_remove", groups)).await?;
        }
        for groups in kept.chunks(PIPELINE) {
            session.request(self.membership_requests("group_add", groups)).await?;
        }
        drop(session);

        for groups in kept.chunks(CALLS * PER_CALL) {
            let calls = groups.chunks(PER_CALL).map(|groups| publish(groups, target, server));
            futures_util::future::try_join_all(calls).await?;
        }
        Ok(())
    }

    /// For each group, a request of this type that adds or removes the user.
    fn membership_requests(&self, frame_type: &str, groups: &[String]) -> Vec<Value> {
        let request =
            |group| json!({ "t": frame_type, "kind": GROUP_KIND, "target": group, "users": [self.id] });
        groups.iter().map(request).collect()
    }

    /// Connects twice and reads both lists. Returns how long each step takes.
    async fn visit(&self, target: &Target, shared: &Rc<Shared>) -> anyhow::Result<Times> {
        let start = Instant::now();
        let elapsed = || start.elapsed().as_secs_f64() * 1_000.0;
        let cursor = Session::open(target, shared, self.id, "").await?.0.protocol().cursor.clone();
        let connected = elapsed();
        let mut session = Session::open(target, shared, self.id, &cursor).await?;
        let reconnected = elapsed();
        let conversations = session.count("conversations", 500, "before").await?;
        let listed = elapsed();
        let groups = session.count("groups", 1_000, "after").await?;
        let total = elapsed();
        ensure!(
            [conversations, groups] == [self.groups; 2],
            "a user has {} groups, but the server lists {groups} groups and {conversations} conversations",
            self.groups
        );
        Ok([connected, reconnected - connected, listed - reconnected, total - listed, total])
    }
}

/// The results.
#[derive(Clone, Debug)]
pub(super) struct Outcome {
    /// The numbers of groups of the two users.
    groups: [usize; 2],
    /// Groups that the second user has left.
    left: usize,
    rounds: Vec<[Times; 2]>,
}

/// Compares a user who is in `groups` groups and has left `left` others with one who is in a tenth of them.
pub(super) async fn run(
    groups: usize,
    left: usize,
    rounds: u8,
    target: &Target,
    server: &Server,
) -> anyhow::Result<Outcome> {
    let shared = Rc::new(Shared::new()?);
    let users = [User { id: "few", groups: groups / FACTOR, left: 0 }, User { id: "many", groups, left }];
    for user in &users {
        user.prepare(target, server, &shared).await?;
    }
    let mut measured = Vec::new();
    for _ in 0..=rounds {
        measured.push([users[0].visit(target, &shared).await?, users[1].visit(target, &shared).await?]);
    }
    // The first round is the warm-up.
    Ok(Outcome { groups: users.map(|user| user.groups), left, rounds: measured.split_off(1) })
}

impl Outcome {
    /// Minimum, median and maximum of a step: for each of the users, and of their ratio.
    fn spreads(&self, step: usize) -> [[f64; 3]; 3] {
        let values: [fn(f64, f64) -> f64; 3] = [|few, _| few, |_, many| many, |few, many| many / few];
        values.map(|of| spread(self.rounds.iter().map(|[few, many]| of(few[step], many[step])).collect()))
    }

    /// For people.
    pub(super) fn table(&self) -> String {
        let [few, many] = self.groups;
        let titles = [
            format!("{few} groups, ms (minimum, median, maximum)"),
            format!("{many} groups and {} former ones, ms", self.left),
            "ratio".to_owned(),
        ];
        let mut rows = Vec::new();
        for (index, title) in titles.into_iter().enumerate() {
            rows.push(title);
            for (step, (_, label)) in STEPS.iter().enumerate() {
                let [min, median, max] = self.spreads(step)[index];
                rows.push(format!("  {label:<22} {min:>10.1} {median:>10.1} {max:>10.1}"));
            }
        }
        rows.join("\n")
    }

    /// For programs.
    pub(super) fn json(&self) -> Value {
        let step = |(step, (key, _)): (usize, &(&'static str, _))| {
            let [few, many, ratio] = self.spreads(step);
            (*key, json!({ "few_ms": few, "many_ms": many, "ratio": ratio }))
        };
        let steps: Value = STEPS.iter().enumerate().map(step).collect();
        json!({ "groups": self.groups, "left": self.left, "steps": steps })
    }
}
