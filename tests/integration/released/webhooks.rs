//! Receives the events of `contacts` that wait in a fixture.

use super::replay::differences;
use crate::common::{SECRET, until};
use axum::{Json, Router, http::HeaderMap, routing::post};
use hongyan_config::{App, contacts::Switch};
use parking_lot::Mutex;
use serde_json::{Value, json};
use std::{net::SocketAddr, sync::Arc};
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;

/// A back end that accepts all events.
pub struct Receiver {
    address: SocketAddr,
    events: Arc<Mutex<Vec<Value>>>,
    _server: AbortOnDropHandle<()>,
}

impl Receiver {
    pub async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let events = Arc::new(Mutex::new(Vec::<Value>::new()));
        let accepted = events.clone();
        let accept = move |headers: HeaderMap, Json(body): Json<Value>| {
            let id = headers["webhook-id"].to_str().unwrap();
            accepted.lock().push(json!({ "webhook-id": id, "body": body }));
            std::future::ready(())
        };
        let router: Router = Router::new().route("/", post(accept));
        let server = tokio::spawn(async move { axum::serve(listener, router).await.unwrap() });
        Self { address, events, _server: AbortOnDropHandle::new(server) }
    }

    /// The app of `scripts/recorder/webhooks.py`, with the URL of this receiver.
    pub fn app(&self) -> App {
        let mut app = App { key: "hooked".into(), secret: SECRET.into(), ..App::default() };
        app.contacts.enabled = Switch::On;
        app.webhooks.contacts = format!("http://{}/", self.address);
        app
    }

    /// Waits for the recorded events, and compares them.
    pub async fn check(&self, recorded: &Value) {
        let count = recorded.as_array().unwrap().len();
        until("the waiting events have arrived", async || self.events.lock().len() >= count).await;
        let actual = Value::Array(self.events.lock().clone());
        let problems = differences("events", recorded, &actual);
        assert!(problems.is_empty(), "{problems:#?}");
    }
}
