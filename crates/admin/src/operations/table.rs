//! The table of operations: everything that an administrator can do, who may do it, and how the audit log
//! records it.
//!
//! An administrator has a login to the console, or runs a command on the machine of a node. A login has one
//! of the roles `all`, `read` (no changes, contents or secrets) and `app` (manages one app).

use super::{
    Administrator, Call, access, apps, arguments, calls, cluster, commands, groups, hosted, invitations,
    messages, nodes, penalties, reports, rooms, usage, users, webhooks,
};
use crate::{answers::to_json, error::Result};
use futures_util::{FutureExt as _, future::BoxFuture};
use hongyan_config::console::Role;
use serde_json::Value;

/// Who may use an operation. Commands may use all.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Who {
    /// Every role.
    Anybody,
    /// The roles `all` and `read`.
    Observer,
    /// The roles `all` and `app`.
    Manager,
    /// The role `all`.
    Owner,
    /// Only commands, and no login to the console.
    Command,
}

/// What an operation concerns. The role `app` can only name its own app.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    /// No app.
    Node,
    /// An app or none.
    AnyApp,
    /// One app, which has to exist.
    App,
}

/// How the audit log records an operation. It records every refused attempt.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Audited {
    /// It is not recorded. It shows nothing about users or apps, or only what a command can read in the data
    /// directory.
    No,
    /// It is recorded as a read.
    Read,
    /// It is recorded as a change.
    Change,
    /// Its function writes the entry, because the arguments do not say what it concerns.
    Itself,
}

/// Carries an operation out, and returns the JSON of its answer.
pub(super) type Work = BoxFuture<'static, Result<Value>>;

pub(super) struct Operation {
    pub name: &'static str,
    who: Who,
    pub scope: Scope,
    pub audited: Audited,
    /// Decodes the arguments.
    pub prepare: fn(Call, Value) -> Result<Work>,
}

impl Operation {
    pub const fn is_change(&self) -> bool {
        matches!(self.audited, Audited::Change | Audited::Itself)
    }

    pub fn admits(&self, by: &Administrator) -> bool {
        match self.who {
            Who::Anybody => true,
            Who::Observer => matches!(by.role, Role::All | Role::Read),
            Who::Manager => matches!(by.role, Role::All | Role::App(_)),
            Who::Owner => by.role == Role::All,
            Who::Command => by.login.is_none(),
        }
    }
}

macro_rules! operations {
    ($($name:literal: $who:ident, $scope:ident, $audited:ident, $function:path;)*) => {
        pub(super) static OPERATIONS: &[Operation] = &[$(Operation {
            name: $name,
            who: Who::$who,
            scope: Scope::$scope,
            audited: Audited::$audited,
            prepare: |call, given| {
                let given = arguments(given)?;
                Ok(async move { $function(&call, given).await.and_then(to_json) }.boxed())
            },
        }),*];
    };
}

// The name, then `Who`, `Scope`, `Audited` and the function.
operations! {
    "session": Anybody, Node, No, access::session;
    "sign-out": Anybody, Node, Change, access::sign_out;
    "logins.list": Owner, Node, Read, access::logins;
    "logins.link": Owner, AnyApp, Change, access::link;
    "logins.revoke": Owner, Node, Change, access::revoke;
    "logins.revoke-all": Command, Node, Change, access::revoke_all;
    "audit.list": Anybody, AnyApp, Read, access::audit;
    "audit.note": Command, AnyApp, Itself, access::note;
    "overview": Observer, Node, No, cluster::overview;
    "history": Observer, Node, No, cluster::history;
    "users.list": Anybody, App, Read, users::list;
    "users.show": Anybody, App, Read, users::show;
    "users.friends": Anybody, App, Read, hosted::friends;
    "users.penalties": Anybody, App, Read, penalties::show;
    "users.invite": Manager, App, Change, invitations::invite;
    "users.ban": Manager, App, Change, users::ban;
    "users.unban": Manager, App, Change, users::unban;
    "users.sign-out": Manager, App, Change, users::sign_out;
    "users.reset-profile": Manager, App, Change, users::reset_profile;
    "users.remove": Manager, App, Change, users::remove;
    "users.restore": Manager, App, Change, users::restore;
    "users.erase": Manager, App, Change, users::erase;
    "users.export": Manager, App, Read, users::export;
    "push.test": Manager, App, Change, users::test_push;
    "groups.list": Anybody, App, Read, groups::list;
    "groups.show": Anybody, App, Read, groups::show;
    "groups.add": Manager, App, Change, groups::add;
    "groups.remove": Manager, App, Change, groups::remove;
    "groups.mute": Manager, App, Change, groups::mute;
    "groups.unmute": Manager, App, Change, groups::unmute;
    "groups.transfer": Manager, App, Change, hosted::transfer;
    "groups.managers": Manager, App, Change, hosted::managers;
    "groups.dismiss": Manager, App, Change, hosted::dismiss;
    "groups.clear-texts": Manager, App, Change, hosted::clear_texts;
    "rooms.list": Anybody, App, Read, rooms::list;
    "rooms.show": Anybody, App, Read, rooms::show;
    "rooms.messages": Anybody, App, Read, rooms::list_messages;
    "rooms.set": Manager, App, Change, rooms::set;
    "rooms.mute": Manager, App, Change, rooms::mute;
    "rooms.unmute": Manager, App, Change, rooms::unmute;
    "rooms.ban": Manager, App, Change, rooms::ban;
    "rooms.unban": Manager, App, Change, rooms::unban;
    "rooms.remove-attribute": Manager, App, Change, rooms::remove_attribute;
    "rooms.close": Manager, App, Change, rooms::close;
    "reports.list": Manager, App, Read, reports::list;
    "reports.people": Manager, App, Read, reports::people::list;
    "reports.context": Manager, App, Read, reports::context::show;
    "reports.file": Manager, App, Read, reports::files::open;
    "reports.close": Manager, App, Itself, reports::close;
    "messages.find": Anybody, App, Read, messages::find;
    "messages.why": Anybody, App, Read, messages::why;
    "messages.content": Manager, App, Read, messages::content;
    "messages.recall": Manager, App, Change, messages::recall;
    "messages.remove-reaction": Manager, App, Change, messages::remove_reaction;
    "messages.send": Manager, App, Change, messages::send;
    "messages.broadcast": Manager, App, Change, messages::broadcast;
    "usage.get": Anybody, App, Read, usage::get;
    "apps.show": Anybody, App, Read, apps::show;
    "apps.secrets": Manager, App, Read, apps::secrets;
    "apps.create": Owner, Node, Itself, apps::create;
    "apps.set": Manager, App, Change, apps::set;
    "apps.rotate": Manager, App, Change, apps::rotate;
    "words.list": Anybody, App, Read, calls::words;
    "words.add": Manager, App, Change, calls::add_words;
    "words.remove": Manager, App, Change, calls::remove_words;
    "webhooks.test": Manager, App, Change, webhooks::test;
    "events.list": Anybody, App, Read, webhooks::events;
    "events.retry": Manager, App, Change, webhooks::retry;
    "events.discard": Manager, App, Change, webhooks::discard;
    "api.list": Manager, Node, No, calls::list;
    "api.call": Manager, App, Itself, calls::call;
    "apps.list": Command, Node, No, commands::list_apps;
    "apps.change": Command, Node, Itself, commands::change_app;
    "nodes.found": Command, Node, Change, nodes::found;
    "nodes.invite": Command, Node, Change, nodes::invite;
    "nodes.remove": Command, Node, Change, nodes::remove;
    "purge": Command, Node, Change, commands::purge;
    "verify": Command, Node, No, commands::verify;
    "why": Command, AnyApp, Itself, commands::why;
}

pub(super) fn find(name: &str) -> Option<&'static Operation> {
    OPERATIONS.iter().find(|operation| operation.name == name)
}

/// The action under which the audit log records one of the [routes](super::routes). Each is a change.
///
/// Other crates serve these paths. `tests/services/console-audit.test.js` checks that each is recorded.
pub(super) fn action_of_route(path: &str) -> Option<&'static str> {
    match path {
        "/backup" => Some("backup"),
        "/forget" => Some("forget"),
        "/webhooks/retry" => Some("events.retry"),
        "/webhooks/discard" => Some("events.discard"),
        "/push/test" => Some("push.test"),
        // `/drain` is not recorded. A drain waits until other nodes have all data of this one, and an entry
        // in the audit log would be new data.
        _ => None,
    }
}
