//! A group and a discussion that are used at nodes of both versions. All nodes have to give the same answers.

use crate::{
    cluster::{CLIENT_ADDRESS, Cluster, NAMES, NODES, Node},
    common::{self, BEGINNING, Backend, Connection, cid, hello, http_over, in_time, token},
};
use serde_json::{Value, json};
use std::collections::BTreeSet;

const DISCUSSION: u8 = 2;
const GROUP: u8 = 3;

/// Calls the server API. The values of `form` need no escaping.
async fn call(node: &Node, path: &str, form: &str) -> Value {
    let stream = node.namespace.connect(CLIENT_ADDRESS).await.expect("a connection");
    let (request, headers) = (format!("POST /{path}.json"), Backend::signed_headers());
    let answer =
        http_over(stream, CLIENT_ADDRESS, &request, &headers, form).await.expect("a response").json();
    assert_eq!(answer["code"], 200, "{path}?{form} at {}: {answer}", NAMES[node.number]);
    answer
}

/// A device that keeps its cursor between sessions.
struct Device {
    user: String,
    cursor: String,
    connection: Option<Connection>,
    /// Ids of the messages that it has received or sent, and of the recalls that it has received.
    messages: BTreeSet<String>,
    recalls: BTreeSet<String>,
}

fn text(value: &Value) -> String {
    value.as_str().unwrap_or_else(|| panic!("not a text: {value}")).to_owned()
}

impl Device {
    fn new(user: String) -> Self {
        Self {
            user,
            cursor: BEGINNING.into(),
            connection: None,
            messages: BTreeSet::new(),
            recalls: BTreeSet::new(),
        }
    }

    async fn connect(&mut self, node: &Node) {
        let stream = node.namespace.connect(CLIENT_ADDRESS).await.expect("a connection");
        self.connection = Some(Connection::ws_over(stream, CLIENT_ADDRESS).await.expect("a WebSocket"));
        self.send(&hello(&token(&self.user), "phone", Some(&self.cursor), &Value::Null)).await;
        let welcome = self.next().await;
        assert_eq!(welcome["resumed"], true, "{welcome}");
        while self.next().await["t"] != "live" {}
    }

    async fn send(&mut self, frame: &Value) {
        self.connection.as_mut().expect("it is connected").send(frame).await.expect("the connection is open");
    }

    async fn next(&mut self) -> Value {
        let connection = self.connection.as_mut().expect("it is connected");
        let frame = in_time(&format!("a frame for {}", self.user), connection.next())
            .await
            .expect("the session continues");
        match frame["t"].as_str() {
            Some("msg") => drop(self.messages.insert(text(&frame["m"]["id"]))),
            Some("recall") => drop(self.recalls.insert(text(&frame["id"]))),
            Some("cursor") => {
                self.cursor = text(&frame["cursor"]);
                self.send(&json!({ "t": "ack", "n": frame["n"] })).await;
            }
            _ => {}
        }
        frame
    }

    async fn request(&mut self, mut request: Value) -> Value {
        request["r"] = json!(1);
        self.send(&request).await;
        loop {
            let frame = self.next().await;
            if frame["r"] == 1 {
                assert_eq!(frame["t"], "ok", "{request}: {frame}");
                return frame;
            }
        }
    }

    /// Sends a text. Returns its id.
    async fn say(&mut self, kind: u8, target: &str) -> String {
        let send = json!({ "t": "send", "id": cid(), "kind": kind, "target": target, "type": "RC:TxtMsg", "content": { "content": "hi" } });
        let id = text(&self.request(send).await["id"]);
        self.messages.insert(id.clone());
        id
    }

    /// Ids of the text messages in the history, and whether they are recalled.
    async fn history(&mut self, kind: u8, target: &str) -> Vec<(String, bool)> {
        let (mut found, mut after) = (Vec::new(), json!("0".repeat(26)));
        loop {
            let page =
                self.request(json!({ "t": "history", "kind": kind, "target": target, "after": after })).await;
            let texts =
                page["messages"].as_array().expect("messages").iter().filter(|of| of["type"] == "RC:TxtMsg");
            found.extend(texts.map(|message| (text(&message["id"]), message["recalled"] == true)));
            if page["more"] == false {
                return found;
            }
            after = page["next"].clone();
        }
    }

    async fn members(&mut self, kind: u8, target: &str) -> BTreeSet<String> {
        let page = self.request(json!({ "t": "members", "kind": kind, "target": target })).await;
        page["users"].as_array().expect("users").iter().map(text).collect()
    }
}

/// The group `club` and a discussion with the same members.
pub struct Groups {
    discussion: String,
    /// One writer per node, and a last member who connects only after the others have written.
    devices: Vec<Device>,
    members: BTreeSet<String>,
    /// Kind of the conversation and id of all messages.
    sent: BTreeSet<(u8, String)>,
    recalled: BTreeSet<String>,
    rounds: usize,
}

impl Groups {
    pub async fn create(cluster: &Cluster) -> Self {
        let members: BTreeSet<_> = (0..=NODES).map(|number| format!("member-{number}")).collect();
        let users: Vec<_> = members.iter().map(|user| format!("userId={user}")).collect();
        call(&cluster.nodes[0], "group/create", &format!("groupId=club&groupName=Club&{}", users.join("&")))
            .await;
        let mut devices: Vec<_> = members.iter().cloned().map(Device::new).collect();
        devices[0].connect(&cluster.nodes[0]).await;
        let others: Vec<_> = members.iter().skip(1).collect();
        let created =
            devices[0].request(json!({ "t": "group_create", "name": "Trip", "users": others })).await;
        let discussion = text(&created["target"]);
        let mut this = Self {
            discussion,
            devices,
            members,
            sent: BTreeSet::new(),
            recalled: BTreeSet::new(),
            rounds: 0,
        };
        this.verify(cluster, &Vec::from_iter(0..NODES)).await;
        this
    }

    /// Uses the groups at each of these nodes, and checks the result at all of them.
    pub async fn round(&mut self, cluster: &Cluster, running: &[usize]) {
        self.rounds += 1;
        let node = |device: usize| &cluster.nodes[running[(device + self.rounds) % running.len()]];
        let nodes: Vec<_> = (0..=NODES).map(node).collect();
        for (device, node) in self.devices.iter_mut().zip(&nodes).take(NODES) {
            device.connect(node).await;
        }
        for (device, node) in nodes.iter().enumerate().take(NODES) {
            self.write(device, node).await;
        }
        self.devices[NODES].connect(nodes[NODES]).await;
        for device in &mut self.devices {
            while !self.sent.iter().all(|(_, id)| device.messages.contains(id))
                || device.recalls != self.recalled
            {
                device.next().await;
            }
        }
        self.verify(cluster, running).await;
    }

    /// Does what existed in the old version, including what the new one stores differently.
    async fn write(&mut self, number: usize, node: &Node) {
        let device = &mut self.devices[number];
        self.sent.insert((GROUP, device.say(GROUP, "club").await));
        self.sent.insert((DISCUSSION, device.say(DISCUSSION, &self.discussion).await));

        let message = "fromUserId=shop&toGroupId=club&objectName=RC:TxtMsg&content={}";
        let sent = &call(node, "message/group/publish", message).await["messageUIDs"][0];
        let (id, time) = (text(&sent["messageUID"]), &sent["sentTime"]);
        let recall = format!(
            "fromUserId=shop&targetId=club&conversationType=3&messageUID={id}&sentTime={time}&isAdmin=1"
        );
        call(node, "message/recall", &recall).await;
        self.sent.insert((GROUP, id.clone()));
        self.recalled.insert(id);

        let guest = format!("guest-{}-{number}", self.rounds);
        call(node, "group/join", &format!("groupId=club&userId={guest}")).await;
        device
            .request(
                json!({ "t": "group_add", "kind": DISCUSSION, "target": self.discussion, "users": [guest] }),
            )
            .await;
        call(node, "group/create", &format!("groupId={guest}&groupName=Brief&userId=member-0")).await;
        call(node, "group/dismiss", &format!("groupId={guest}&userId=member-0")).await;
        self.members.insert(guest);
    }

    /// Waits until each node shows the expected histories, members and groups.
    async fn verify(&mut self, cluster: &Cluster, running: &[usize]) {
        let device = &mut self.devices[0];
        for number in running {
            device.connect(&cluster.nodes[*number]).await;
            let at = |what| format!("{} shows the expected {what} in round {}", NAMES[*number], self.rounds);
            for (kind, target) in [(GROUP, "club"), (DISCUSSION, &*self.discussion)] {
                common::until(&at("members"), async || {
                    let groups = device.request(json!({ "t": "groups" })).await;
                    groups["groups"].as_array().expect("groups").len() == 2
                        && device.members(kind, target).await == self.members
                })
                .await;
                let sent = self.sent.iter().filter(|(of, _)| *of == kind);
                let expected: Vec<_> = sent.map(|(_, id)| (id.clone(), self.recalled.contains(id))).collect();
                common::until(&at("history"), async || device.history(kind, target).await == expected).await;
            }
        }
        self.devices.iter_mut().for_each(|device| device.connection = None);
    }
}
