//! Replays recorded exchanges. Answers may have additional fields; everything else has to be the same.

use crate::common::{Connection, cid, http, in_time};
use serde_json::{Value, json};
use std::{collections::HashMap, net::SocketAddr, path::Path};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transport {
    WebSocket,
    Polling,
}

/// The exchanges of a recording.
pub struct Replay<'a> {
    pub recording: &'a Path,
    pub exchanges: &'a Value,
}

impl Replay<'_> {
    /// Replays the steps of one part. Panics with all differences.
    pub async fn run(&self, part: &str, address: SocketAddr, transport: Transport) {
        let headers: Vec<String> = serde_json::from_value(self.exchanges["headers"].clone()).unwrap();
        let mut clients = Clients { address, transport, headers, sessions: HashMap::new() };
        let steps = self.exchanges[part].as_array().unwrap();
        assert!(steps.len() > 50, "only {} steps", steps.len());
        let mut problems = Vec::new();
        for step in steps {
            let mut summary = step.clone();
            summary.as_object_mut().unwrap().retain(|key, _| !["answer", "frames"].contains(&key.as_str()));
            let what = format!("{summary}, after these differences: {problems:#?}");
            let (recorded, actual) = in_time(&what, clients.take(step)).await;
            problems.extend(
                differences("", &recorded, &actual).iter().map(|line| format!("{summary}\n    {line}")),
            );
        }
        assert!(
            problems.is_empty(),
            "{}, {part}, {transport:?}:\n{}",
            self.recording.display(),
            problems.join("\n")
        );
    }
}

/// A back end, and the sessions that the steps have opened.
struct Clients {
    address: SocketAddr,
    transport: Transport,
    headers: Vec<String>,
    sessions: HashMap<String, Connection>,
}

impl Clients {
    /// Takes a step. Returns its recorded result and the actual one.
    async fn take(&mut self, step: &Value) -> (Value, Value) {
        if let Some(path) = step["post"].as_str() {
            let (request, form) = (format!("POST {path}"), step["form"].as_str().unwrap());
            let own: Option<Vec<String>> = serde_json::from_value(step["headers"].clone()).unwrap();
            let headers = own.as_ref().unwrap_or(&self.headers);
            let response = http(self.address, &request, headers, form).await.unwrap();
            let answer = if step["answer"].is_string() { response.text().into() } else { response.json() };
            let recorded = json!({ "status": step["status"], "answer": step["answer"] });
            return (recorded, json!({ "status": response.status, "answer": answer }));
        }
        let name = step["session"].as_str().unwrap();
        if step["hello"].is_object() {
            return (step["frames"].clone(), self.connect(name, step).await);
        }
        let session = self.sessions.get_mut(name).unwrap();
        if step["receive"].is_object() {
            return (
                step["receive"].clone(),
                next(session, |frame| frame["t"] == step["receive"]["t"]).await,
            );
        }
        let mut request = step["request"].clone();
        if request["id"] == "<new cid>" {
            request["id"] = cid().into();
        }
        session.send(&request).await.unwrap();
        (step["answer"].clone(), next(session, |frame| frame["r"] == request["r"]).await)
    }

    /// Replaces a session. Returns its frames up to `live`, or up to the close code.
    async fn connect(&mut self, name: &str, step: &Value) -> Value {
        if let Some(mut previous) = self.sessions.remove(name) {
            // A session that was refused has ended already.
            let _ = previous.send(&json!({ "t": "bye" })).await;
        }
        // Polling refuses with an HTTP status instead of a frame.
        let mut session = if self.transport == Transport::Polling && step["frames"][0]["t"] == "welcome" {
            Connection::poll(self.address, &step["hello"]).await.unwrap().unwrap()
        } else {
            let mut session = Connection::ws(self.address).await.unwrap();
            session.send(&step["hello"]).await.unwrap();
            session
        };
        let mut frames: Vec<Value> = Vec::new();
        while frames.last().is_none_or(|frame| frame["t"] != "live" && frame["t"] != "close code") {
            frames.push(next(&mut session, |frame| frame["t"] != "cursor").await);
        }
        self.sessions.insert(name.into(), session);
        frames.into()
    }
}

/// The next frame for which `is_wanted` is true. Acknowledges entries.
async fn next(session: &mut Connection, is_wanted: impl Fn(&Value) -> bool) -> Value {
    loop {
        let frame = session.next().await;
        let frame = frame.unwrap_or_else(|closed| json!({ "t": "close code", "code": closed.code() }));
        if frame["t"] == "cursor" {
            session.send(&json!({ "t": "ack", "n": frame["n"] })).await.unwrap();
        }
        if is_wanted(&frame) || frame["t"] == "close code" {
            return frame;
        }
    }
}

/// Where `actual` differs from `recorded`, apart from additional fields.
pub fn differences(path: &str, recorded: &Value, actual: &Value) -> Vec<String> {
    match (recorded, actual) {
        (Value::Object(recorded), Value::Object(actual)) => {
            let field = |(key, value)| match actual.get(key) {
                // A message's content belongs to its sender. Nothing may be added to it.
                Some(found) if key == "content" && found != value => {
                    vec![format!("{path}/{key}: recorded {value}, found {found}")]
                }
                Some(found) => differences(&format!("{path}/{key}"), value, found),
                None => vec![format!("{path}/{key}: recorded {value}, but it is missing")],
            };
            recorded.iter().flat_map(field).collect()
        }
        (Value::Array(recorded), Value::Array(actual)) if recorded.len() == actual.len() => {
            let element = |(index, (value, found))| differences(&format!("{path}/{index}"), value, found);
            recorded.iter().zip(actual).enumerate().flat_map(element).collect()
        }
        (Value::String(kind), Value::String(_)) if kind == "<text>" => Vec::new(),
        (Value::String(kind), Value::Number(_)) if kind == "<number>" => Vec::new(),
        _ if recorded == actual => Vec::new(),
        _ => vec![format!("{path}: recorded {recorded}, found {actual}")],
    }
}

#[test]
fn only_additional_fields_are_tolerated() {
    let recorded = json!({ "list": [{ "at": "<number>", "content": { "a": 1 } }], "last": null });
    let count = |actual| differences("", &recorded, &actual).len();
    let element = json!({ "at": 5, "content": { "a": 1 }, "new": true });
    assert_eq!(count(json!({ "list": [element], "last": null, "more": false })), 0);
    assert_eq!(count(json!({ "list": [element] })), 1);
    assert_eq!(count(json!({ "list": [element, element], "last": null })), 1);
    assert_eq!(count(json!({ "list": [{ "at": "5", "content": { "a": 1, "b": 2 } }], "last": 0 })), 3);
}
