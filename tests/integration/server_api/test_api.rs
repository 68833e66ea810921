//! The server API with a hub whose store is in memory, and devices without a transport.

use crate::common::in_time;
use axum::{
    Router,
    body::Body,
    http::{Request, header::CONTENT_TYPE, request::Builder},
};
use hongyan_api_framework::{Options, auth};
use hongyan_core::{
    log::{ConversationSetting, Item, Vector},
    model::{Conversation, Message, MessageId, NodeId, Timestamp, UserKey},
    read::{Attribute, CatchUp, Entry, GroupLimits, all_unread},
    replica::{self, Answer, Kick, Open, Refused, RoomEnd, Welcome},
    store::MemoryStore,
};
use hongyan_hub::{
    Encoded, Hub, HubOptions, Port,
    apps::{App, Apps, SharedApps},
    metrics::Metrics,
};
use http_body_util::BodyExt as _;
use serde_json::Value;
use std::sync::{Arc, Mutex};
use tokio::sync::{OnceCell, mpsc};
use tokio_util::task::TaskTracker;
use tower::ServiceExt as _;

pub const KEY: &str = "app1";
pub const SECRET: &str = "s3cr3t-example";
pub const FORM: &str = "application/x-www-form-urlencoded";

/// A server API without a socket.
pub struct TestApi {
    pub hub: Hub,
    pub apps: SharedApps,
    pub router: Router,
}

/// The HTTP status and the JSON body of a response.
#[derive(Debug)]
pub struct Response {
    pub status: u16,
    pub body: Value,
}

impl Response {
    pub fn code(&self) -> u64 {
        self.body["code"].as_u64().expect("a number")
    }
}

impl TestApi {
    pub async fn new() -> Self {
        Self::with(Options::default()).await
    }

    pub async fn with(options: Options) -> Self {
        let replica = replica::Options::alone(NodeId(1));
        let hub_options = HubOptions { replica, links: None, queue: 64, authoritative: false };
        let (hub, _end) = Hub::start(
            Arc::new(MemoryStore::default()),
            hub_options,
            Arc::new(Metrics::default()),
            &TaskTracker::new(),
        )
        .await
        .unwrap();
        let locked = App { disabled: true, ..App::new("locked", SECRET) };
        let apps = SharedApps::new(Apps::new([App::new(KEY, SECRET), locked]).unwrap());
        let router = api(&hub, &apps, options);
        Self { hub, apps, router }
    }

    /// Another server API with the same store, like that of another node or after a restart.
    pub fn twin(&self, options: Options) -> Self {
        let (hub, apps) = (self.hub.clone(), self.apps.clone());
        Self { router: api(&hub, &apps, options), hub, apps }
    }

    /// A request with a valid signature.
    pub fn request(path: &str, media: &str) -> Builder {
        let signature = signature("14314", "1700000000");
        Request::post(path)
            .header(CONTENT_TYPE, media)
            .header("App-Key", KEY)
            .header("Nonce", "14314")
            .header("Timestamp", "1700000000")
            .header("Signature", signature)
    }

    /// Sends a request. Returns the status and the body.
    pub async fn send(&self, request: Request<Body>) -> (u16, String) {
        let response = self.router.clone().oneshot(request).await.unwrap();
        let status = response.status().as_u16();
        let body = response.into_body().collect().await.unwrap().to_bytes();
        (status, String::from_utf8(body.to_vec()).unwrap())
    }

    /// Sends a request that returns JSON.
    pub async fn send_json(&self, request: Request<Body>) -> Response {
        let (status, body) = self.send(request).await;
        Response { status, body: serde_json::from_str(&body).unwrap() }
    }

    /// Sends a signed form.
    pub async fn post(&self, path: &str, form: impl Into<Body>) -> Response {
        self.send_json(Self::request(path, FORM).body(form.into()).unwrap()).await
    }

    /// Sends a signed form to an endpoint such as `user/info`. Panics unless it succeeds. Returns the body.
    pub async fn ok(&self, path: &str, form: impl Into<Body>) -> Value {
        let path = format!("/{path}.json");
        let response = self.post(&path, form).await;
        assert_eq!((response.status, response.code()), (200, 200), "{path}: {response:?}");
        let reference = reference().await;
        let documented =
            &reference["paths"][&path]["post"]["responses"]["200"]["content"]["application/json"];
        assert_documented(&path, &response.body, &documented["example"]);
        response.body
    }

    /// Sends a signed form that has to fail. Returns the HTTP status and the error code.
    pub async fn error(&self, path: &str, form: impl Into<Body>) -> (u16, u64) {
        let response = self.post(path, form).await;
        assert!(response.body["errorMessage"].is_string(), "{response:?}");
        assert_eq!(response.body["url"], path);
        (response.status, response.code())
    }

    /// Sends a signed form that has to fail with the status 400. Returns the error message.
    pub async fn refused(&self, path: &str, form: impl Into<Body>) -> String {
        let response = self.post(&format!("/{path}.json"), form).await;
        assert_eq!(response.status, 400, "{path}: {response:?}");
        response.body["errorMessage"].as_str().unwrap().to_owned()
    }

    /// The contents of the messages that a new device of a user receives.
    pub async fn contents(&self, id: &str) -> Vec<String> {
        self.inbox(id).await.iter().filter_map(|item| Some(item.message()?.content.text())).collect()
    }

    /// All items in the inbox of a user.
    pub async fn inbox(&self, id: &str) -> Vec<Arc<Item>> {
        let (user, now) = (user(id), self.hub.now());
        let page = self.hub.read(move |view| {
            let from = Some(Vector::new());
            let (mut catch_up, _) = CatchUp::begin(view, &user, from, now, GroupLimits::default())?;
            catch_up.next(view, 10_000, usize::MAX)
        });
        let entries = page.await.unwrap().entries.into_iter();
        entries
            .map(|entry| match entry {
                Entry::Item(item) => item,
                Entry::Gap(gap) => panic!("{gap:?}"),
            })
            .collect()
    }

    /// The number of unread messages of a user.
    pub async fn unread(&self, id: &str) -> usize {
        let user = user(id);
        self.hub.read(move |view| all_unread(view, &user)).await.unwrap().count
    }

    /// Connects a device of a user and waits until it is live. Returns the reason if the hub refuses it.
    pub async fn connect(&self, id: &str, token_issued: Timestamp) -> Result<Device, Kick> {
        let session = self.hub.next_session();
        let (events, mut received) = mpsc::unbounded_channel();
        let open = Open {
            groups: hongyan_core::read::NeededGroups::All,
            rights: Arc::default(),
            amendments: false,
            session,
            user: user(id),
            device: "phone".into(),
            token_issued,
            cursor: None,
            window: 100,
        };
        self.hub.open(open, Arc::new(EventPort(Mutex::new(events)))).await.unwrap();
        loop {
            match received.recv().await.unwrap() {
                Event::Welcome => {}
                Event::Kicked(why) => return Err(why),
                Event::Live => return Ok(Device(received)),
                other => panic!("{other:?}"),
            }
        }
    }
}

/// The OpenAPI document.
async fn reference() -> &'static Value {
    static DOCUMENT: OnceCell<Value> = OnceCell::const_new();
    DOCUMENT.get_or_init(async || serde_json::from_str(&document("/docs/openapi.json").await).unwrap()).await
}

/// A document of the reference.
pub async fn document(path: &str) -> String {
    let request = Request::get(path).body(Body::empty()).unwrap();
    let response = TestApi::new().await.router.oneshot(request).await.unwrap();
    String::from_utf8(response.into_body().collect().await.unwrap().to_bytes().into()).unwrap()
}

/// Checks that the documented example contains all fields of the response, with the same types.
fn assert_documented(place: &str, value: &Value, example: &Value) {
    match (value, example) {
        (Value::Object(fields), Value::Object(known)) => {
            for (name, value) in fields {
                let place = format!("{place}: {name}");
                let example = known.get(name).unwrap_or_else(|| panic!("{place} is not documented"));
                assert_documented(&place, value, example);
            }
        }
        (Value::Array(items), Value::Array(known)) => {
            items.iter().for_each(|item| assert_documented(place, item, &known[0]));
        }
        (Value::String(_), Value::String(_))
        | (Value::Number(_), Value::Number(_))
        | (Value::Bool(_), Value::Bool(_)) => {}
        _ => panic!("{place} is {value}, the documented example is {example}"),
    }
}

pub fn user(id: &str) -> UserKey {
    UserKey::new(KEY, id).unwrap()
}

/// The signature of a request in hexadecimal digits.
pub fn signature(nonce: &str, timestamp: &str) -> String {
    hex::encode(auth::signature(SECRET, nonce, timestamp))
}

/// What a device receives.
#[derive(Debug)]
pub enum Event {
    Welcome,
    Live,
    Entry(Arc<Item>),
    Status(Message),
    Kicked(Kick),
}

/// A connected device.
pub struct Device(mpsc::UnboundedReceiver<Event>);

impl Device {
    pub async fn next(&mut self) -> Event {
        in_time("an event", self.0.recv()).await.unwrap()
    }

    /// Whether the device has received no further event.
    pub fn is_idle(&mut self) -> bool {
        self.0.try_recv().is_err()
    }
}

/// Sends everything that a device receives to a channel.
struct EventPort(Mutex<mpsc::UnboundedSender<Event>>);

impl EventPort {
    fn send(&self, event: Event) {
        let _ = self.0.lock().unwrap().send(event);
    }
}

impl Port for EventPort {
    fn flush(&self) {}
    fn welcome(&self, _welcome: &Welcome) {
        self.send(Event::Welcome);
    }
    fn entry(&self, entry: &Entry, _encoded: &Encoded) {
        match entry {
            Entry::Item(item) => self.send(Event::Entry(item.clone())),
            Entry::Gap(gap) => panic!("{gap:?}"),
        }
    }
    fn cursor(&self, _n: u64, _cursor: &Vector) {}
    fn live(&self) {
        self.send(Event::Live);
    }
    fn status(&self, message: &Message) {
        self.send(Event::Status(message.clone()));
    }
    fn room_item(&self, _item: &Item, _encoded: &Encoded) {}
    fn room_attribute(&self, _room: &str, _changed: &Attribute) {}
    fn room_ended(&self, _room: &str, _why: RoomEnd) {}
    fn setting(&self, _conversation: &Conversation, _setting: ConversationSetting, _on: bool) {}
    fn delivered(&self, _conversation: &Conversation, _id: MessageId) {}
    fn presence(&self, _user: &str, _online: bool) {}
    fn kick(&self, why: Kick) {
        self.send(Event::Kicked(why));
    }
    fn reply(&self, _r: u64, _answer: &Result<Answer, Refused>) {}
}

fn api(hub: &Hub, apps: &SharedApps, options: Options) -> axum::Router {
    hongyan::server_api(&hongyan_config::Config::default(), hub, apps, options).unwrap()
}
