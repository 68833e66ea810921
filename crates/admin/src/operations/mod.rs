//! The *operations*: everything that an administrator can do through the console or a command, such as
//! `users.ban`.
//!
//! [`table`] says who may use each operation and whether it is audited. The other modules have their
//! functions. This one runs an operation, and has what the functions share.

mod access;
mod apps;
mod calls;
mod cluster;
mod commands;
mod groups;
mod hosted;
mod invitations;
mod messages;
mod nodes;
mod penalties;
mod reports;
mod rooms;
mod routes;
mod table;
mod target;
mod usage;
mod users;
mod webhooks;

pub use cluster::REPORT;
pub(crate) use cluster::answer_peers;
pub use nodes::{Invite, Nodes, Remove};

use crate::{
    Action, Actor, Audit, Console,
    error::{Code, Error, Result},
    logins::Login,
};
use futures_util::future::BoxFuture;
use hongyan_config::{self as config, BaseUrl, console::Role};
use hongyan_core::model::{Timestamp, UserKey};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::Value;
use std::{
    ops::{Deref, RangeInclusive},
    sync::Arc,
    time::Duration,
};
use table::{Audited, Operation, Scope, Work};
use target::{Limit, Target};

/// Rows in a page by default.
const PAGE: usize = 50;
/// Rows in a page at most.
const MAX_PAGE: usize = 1_000;
/// Longest text of a search, id or position, in bytes.
const MAX_KEY_BYTES: usize = 2_048;

const UNKNOWN_APP: &str = "unknown app. List all apps with: hongyan app list";

/// Who runs an operation.
pub(crate) struct Administrator {
    pub actor: Actor,
    pub role: Role,
    /// The login and its id. A command has none.
    pub login: Option<(String, Login)>,
    /// The public address of the node, if the request has arrived there.
    pub base: Option<BaseUrl>,
}

/// One run of an operation: who runs it for which app, and what its function can use.
struct Call {
    console: Arc<Console>,
    by: Administrator,
    /// The key of the app that the operation concerns. Always there in [`Scope::App`].
    app: Option<String>,
}

/// The arguments of an operation that has none.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Nothing {}

/// Decodes the arguments of an operation.
pub(crate) fn arguments<T: DeserializeOwned>(value: Value) -> Result<T> {
    serde_json::from_value(value).map_err(|error| Code::Invalid.because(error))
}

/// Removes the argument `app`, which every operation can have, and returns it.
fn take_app(arguments: &mut Value) -> Result<Option<String>> {
    let app = arguments.as_object_mut().and_then(|all| all.remove("app")).unwrap_or_default();
    serde_json::from_value(app).map_err(|_| Error::field("app", "must be a text"))
}

/// Checks the length of the arguments that can become keys of the store.
fn check_keys(operation: &Operation, arguments: &Value) -> Result<()> {
    // The `text` of a change is a message, and that of a read is a search.
    let names: &[&str] =
        if operation.is_change() { &["after", "id", "device"] } else { &["after", "id", "device", "text"] };
    for name in names {
        if arguments[name].as_str().is_some_and(|text| text.len() > MAX_KEY_BYTES) {
            return Err(Error::field(name, format_args!("exceeds {MAX_KEY_BYTES} bytes")));
        }
    }
    Ok(())
}

fn page_size(limit: Option<usize>) -> Result<usize> {
    let size = limit.unwrap_or(PAGE);
    if !(1..=MAX_PAGE).contains(&size) {
        return Err(Error::field("limit", format_args!("must be 1 to {MAX_PAGE}")));
    }
    Ok(size)
}

/// The error for an argument `after` that cannot be decoded.
fn invalid_position() -> Error {
    Error::field("after", "is not the `next` of an earlier page")
}

fn shutting_down() -> Error {
    Code::Busy.because("the node is shutting down")
}

fn check_length<T>(name: &str, list: &[T], max: usize) -> Result<()> {
    if (1..=max).contains(&list.len()) {
        Ok(())
    } else {
        Err(Error::field(name, format_args!("must have 1 to {max} elements")))
    }
}

/// A period from optional times in milliseconds. It includes both.
fn period(since: Option<u64>, until: Option<u64>) -> RangeInclusive<Timestamp> {
    // The times are capped, so that the end still fits when the rest of its millisecond is added.
    let time = |millis: u64| Timestamp::from_millis(millis.min(Timestamp::MAX.millis() - 1));
    let rest_of_millisecond = Duration::from_micros(999);
    since.map_or(Timestamp::ZERO, time)..=time(until.unwrap_or(u64::MAX)).plus(rest_of_millisecond)
}

impl Deref for Call {
    type Target = Console;

    fn deref(&self) -> &Console {
        &self.console
    }
}

impl Call {
    /// The key of the app.
    fn key(&self) -> &str {
        self.app.as_deref().unwrap_or_default()
    }

    /// The settings of the app. Fails if it does not exist.
    fn settings(&self) -> Result<config::App> {
        let (app, _is_stored) = self.app_settings(self.key())?;
        Ok(app)
    }

    /// The user or group whose id is in the argument `name`.
    fn id(&self, name: &str, id: &str) -> Result<UserKey> {
        UserKey::new(self.key(), id).map_err(|why| Error::field(name, why))
    }

    /// The end of a ban or mute that begins now. Without `seconds`, it has no end.
    fn end_after(&self, seconds: Option<u64>) -> Result<Timestamp> {
        match seconds {
            Some(0) => Err(Error::field("the duration", "must be at least 1 second")),
            Some(seconds) => Ok(self.hub.now().plus(Duration::from_secs(seconds)).min(Timestamp::MAX)),
            None => Ok(Timestamp::MAX),
        }
    }

    /// The address of the chat page, as far as this node knows it.
    fn address(&self) -> BaseUrl {
        let config = &self.parts.config;
        let listen = hongyan_http_client::local::connect_address(self.parts.listen);
        let scheme = if config.tls_files().is_some() { "https" } else { "http" };
        let known = BaseUrl::configured(config).or_else(|| self.by.base.clone());
        known.or_else(|| BaseUrl::parse(&format!("{scheme}://{listen}"))).unwrap_or_else(BaseUrl::localhost)
    }

    /// The names of the nodes that have not confirmed the change that this call has made.
    async fn unconfirmed(&self) -> Vec<String> {
        let nodes = self.hub.unconfirmed().await.unwrap_or_default();
        nodes.into_iter().map(|node| self.parts.node_name(node)).collect()
    }

    /// Fails while the node serves nobody. Its store may then lack users and messages.
    fn check_ready(&self) -> Result<()> {
        match self.hub.why_not_ready() {
            Some(why) => Err(Code::Busy.because(why)),
            None => Ok(()),
        }
    }
}

/// Checks the arguments and the app of an operation.
fn prepare(operation: &Operation, call: Call, arguments: Value) -> Result<Work> {
    check_keys(operation, &arguments)?;
    if operation.scope == Scope::App {
        call.check_ready()?;
        call.settings()?;
    }
    (operation.prepare)(call, arguments)
}

/// Runs the work of an operation, and records it as the table says. One that is refused here is always
/// recorded.
async fn carry_out(
    audit: Arc<Audit>,
    audited: Audited,
    actor: Actor,
    action: Action,
    prepared: Result<Work>,
) -> Result<Value> {
    match (prepared, audited) {
        (Ok(work), Audited::No | Audited::Itself) => work.await,
        (Ok(work), Audited::Read | Audited::Change) => audit.record(&actor, action, work).await,
        (Err(error), _) => audit.record(&actor, action, async { Err(error) }).await,
    }
}

/// Whether the administrator of one app has named another one.
fn is_foreign_app(role: &Role, app: Option<&str>) -> bool {
    matches!((role, app), (Role::App(own), Some(app)) if own != app)
}

impl Console {
    /// Runs an operation for a command, which may do everything.
    pub fn command<'a>(
        self: &'a Arc<Self>,
        actor: Actor,
        name: &'a str,
        arguments: Value,
    ) -> BoxFuture<'a, Result<Value>> {
        Box::pin(self.run(Administrator { actor, role: Role::All, login: None, base: None }, name, arguments))
    }

    /// Checks the role, writes the audit log, and runs an operation. It is completed even if the caller gives
    /// up.
    pub(crate) async fn run(
        self: &Arc<Self>,
        by: Administrator,
        name: &str,
        mut arguments: Value,
    ) -> Result<Value> {
        let operation =
            table::find(name).ok_or_else(|| Code::NotFound.because("there is no such operation"))?;
        let app = self.app_of(&by.role, operation.scope, take_app(&mut arguments)?)?;
        let is_foreign = is_foreign_app(&by.role, app.as_deref());

        let actor = by.actor.clone();

        // Describe the action for the audit log. If it is refused, a short target is enough. An attempt on a
        // foreign app is not filed under that app.
        let target = Target::of(&arguments);
        let mut action = Action {
            action: name.into(),
            app: if is_foreign { None } else { app.clone() },
            target: target.short(),
            is_change: operation.is_change(),
        };

        // A refusal does not return here. It is passed on, so that the audit log records it.
        let prepared = if is_foreign || !operation.admits(&by) {
            Err(Code::Forbidden.because("the role of this login does not allow this"))
        } else {
            prepare(operation, Call { console: self.clone(), by, app }, arguments)
        };
        // An operation that runs is recorded with all its ids.
        let prepared = prepared.and_then(|work| {
            action.target = target.whole(Limit::of(operation))?;
            Ok(work)
        });

        // A task of its own completes the operation even if this future is dropped.
        let task = tokio::spawn(carry_out(self.audit.clone(), operation.audited, actor, action, prepared));
        match task.await {
            Ok(Err(error)) if error.code == Code::Busy => Err(self.with_cause(error).await),
            Ok(result) => result,
            Err(_) => Err(Code::Failed.because("the operation has failed, see the log of the node")),
        }
    }

    /// An app, and whether the cluster stores it.
    fn app_settings(&self, key: &str) -> Result<(config::App, bool)> {
        let found = self.parts.apps.all().into_iter().find(|(app, _)| app.key == key);
        found.ok_or_else(|| Code::UnknownApp.because(UNKNOWN_APP))
    }

    /// Adds why the store refuses writes, if it does.
    async fn with_cause(&self, error: Error) -> Error {
        match self.hub.status().await.and_then(|status| status.store) {
            Some(cause) => error.code.because(format_args!("{error}. The store refuses writes: {cause}")),
            None => error,
        }
    }

    /// The app that an operation concerns. It need not be named if the role or the node has only one.
    fn app_of(&self, role: &Role, scope: Scope, named: Option<String>) -> Result<Option<String>> {
        if named.as_deref().is_some_and(|key| !config::is_name(key)) {
            return Err(Code::UnknownApp.because(UNKNOWN_APP));
        }
        Ok(match (scope, named, role) {
            (Scope::Node, ..) => None,
            (_, Some(key), _) => Some(key),
            (_, None, Role::App(own)) => Some(own.clone()),
            (Scope::AnyApp, None, _) => None,
            (Scope::App, None, _) => match &self.parts.apps.all()[..] {
                [(only, _)] => Some(only.key.clone()),
                [] => {
                    return Err(
                        Code::UnknownApp.because("no apps found. Create one with: hongyan app create")
                    );
                }
                _ => return Err(Code::Invalid.because("there are several apps. Select one with --app KEY")),
            },
        })
    }
}
