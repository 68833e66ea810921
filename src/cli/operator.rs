//! Requests of commands to the running node that uses the data directory.
//!
//! The node writes its admin address and a token to `admin.json` in that directory. Whoever can read the file
//! may run every operation of `hongyan_admin`.

use super::{UsageError, http};
use crate::admin::access::{self, Access};
use anyhow::{Context as _, bail};
use hongyan_admin::{Code, Error, answers::Done};
use hongyan_config::{Config, Loaded};
use hongyan_core::model::UserKey;
use hongyan_support::data_directory::DataDirectory;
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::{Value, json};
use std::{
    io,
    net::SocketAddr,
    path::{Component, Path, PathBuf},
    time::Duration,
};

/// Rows that a command requests at a time. Even this many of the largest rows fit into a response.
const PAGE: usize = 200;
/// How long a command waits for an entry of the audit log that it can do without.
const AUDIT_TIMEOUT: Duration = Duration::from_secs(5);

/// The error if the answer of a node cannot be parsed.
pub(super) const INVALID_RESPONSE: &str = "the node's response is invalid";

/// The error if nothing responds at the admin address.
pub(super) fn unreachable(address: SocketAddr) -> String {
    format!(
        "cannot reach a node at {address} (is it running? Set its address with --admin-listen or --config)"
    )
}

/// The error if no node uses the data directory.
pub(super) fn no_node(config: &Config) -> String {
    let data = config.data.display();
    format!(
        "no node with admin_listen is running in the data directory {data}. \
         Start it, or name its directory with --data or --config"
    )
}

/// How to reach the node that uses the data directory.
pub(super) fn access(config: &Config) -> anyhow::Result<Access> {
    let read = Access::read(&config.data)
        .with_context(|| format!("cannot read admin.json in {}", config.data.display()));
    read?.with_context(|| no_node(config))
}

/// The access to the node that uses the data directory, if that node has this admin address.
fn access_at(config: &Config, address: SocketAddr) -> Option<Access> {
    access(config).ok().filter(|access| http::connect_address(access.address) == address)
}

/// Whether the data directory has an embedded store that no node uses.
pub(super) fn is_stopped(config: &Config) -> bool {
    let store = config.store_directory();
    config.store.url.is_empty() && hongyan_store::exists(&store) && !hongyan_store::is_open(&store)
}

/// If `data` is set but `admin_listen` is not, takes the admin address from `admin.json`. The default address
/// could belong to another node.
///
/// `is_flag`: whether `--data` names the directory. Only then is a missing `admin.json` an error, because a
/// configuration file is also used where its data directory is not visible.
pub(super) fn select_node(Loaded { config, origins, .. }: &mut Loaded, is_flag: bool) -> anyhow::Result<()> {
    if origins.contains_key("data") && !origins.contains_key("admin_listen") {
        match Access::read(&config.data) {
            Ok(_) if is_stopped(config) => bail!(no_node(config)),
            Ok(Some(access)) => config.admin_listen = Some(access.address),
            Ok(None) if is_flag => bail!(no_node(config)),
            Ok(None) | Err(_) => {}
        }
    }
    Ok(())
}

/// Fails if the node at the admin address has another name or data directory than the configuration. Two
/// configurations can have one address.
pub(super) fn check_identity(Loaded { config, origins, .. }: &Loaded) -> anyhow::Result<()> {
    let Some(address) = config.admin_listen.map(http::connect_address) else { return Ok(()) };
    // The node that has written `admin.json` uses the directory, even if a container has another path for it.
    let uses_directory = access_at(config, address).is_some() && !is_stopped(config);

    // Only what the operator has set is compared, not the defaults.
    let name = origins.contains_key("node").then_some(&*config.node);
    let data = (origins.contains_key("data") && !uses_directory).then_some(&*config.data);
    if name.is_none() && data.is_none() {
        return Ok(());
    }

    let status = http::get(address, "/status").with_context(|| unreachable(address))?;
    // The command itself reports a server that is not a node.
    let Ok(identity) = serde_json::from_str::<Identity>(&status.body) else { return Ok(()) };
    if identity.matches(name, data) {
        return Ok(());
    }

    bail!(
        "the node at {address} is not that of this configuration: it is {}, with the data directory {}. \
         To use it, add --admin-listen {address}",
        identity.node,
        identity.data.display()
    )
}

/// What the status of a node says about which node it is.
#[derive(Deserialize)]
struct Identity {
    node: String,
    data: PathBuf,
}

impl Identity {
    fn matches(&self, name: Option<&str>, data: Option<&Path>) -> bool {
        name.is_none_or(|name| name == self.node) && data.is_none_or(|data| self.may_use(data))
    }

    /// Whether this node may be the one that uses the data directory `data`.
    fn may_use(&self, data: &Path) -> bool {
        let store = DataDirectory::new(data).store();
        let own = &self.data;
        // `data` can be relative to the node's working directory. If it leads to no store from here, it is
        // enough that the node's path ends with it.
        let end =
            data.components().skip_while(|part| matches!(part, Component::CurDir | Component::ParentDir));
        own.canonicalize().is_ok_and(|own| data.canonicalize().is_ok_and(|data| own == data))
            || own == data
            || store.try_exists().is_ok_and(|exists| !exists) && own.ends_with(end.collect::<PathBuf>())
    }
}

/// The account that runs the command, for the audit log.
pub(super) fn name() -> String {
    let variable = |name| std::env::var(name).ok().filter(|value| !value.is_empty());
    let name = ["SUDO_USER", "USER", "LOGNAME"].into_iter().find_map(variable);
    name.unwrap_or_else(|| format!("uid {}", rustix::process::getuid().as_raw()))
}

/// Sends a request with the token.
pub(super) fn post(
    access: &Access,
    timeout: Option<Duration>,
    path: &str,
    form: &[(&str, &str)],
) -> io::Result<http::Response> {
    let headers =
        [(access::HEADER, access.token.as_str()), (access::OPERATOR, &http::percent_encode(&name()))];
    http::post_within(timeout, http::connect_address(access.address), path, &headers, form)
}

/// The access to the node at an admin address, from the data directory that its status names. `None` if this
/// user cannot read it there. A file with another address is ignored, so a token goes only to its own node.
pub(super) fn access_of_node(address: SocketAddr) -> Option<Access> {
    let identity: Identity = serde_json::from_str(&http::get(address, "/status").ok()?.body).ok()?;
    let access = Access::read(&identity.data).ok()??;
    (http::connect_address(access.address) == address).then_some(access)
}

/// Sends a request with the token to the node at an admin address.
pub(super) fn post_to(
    config: &Config,
    address: SocketAddr,
    timeout: Option<Duration>,
    path: &str,
) -> anyhow::Result<http::Response> {
    if let Some(access) = access_at(config, address) {
        return post(&access, timeout, path, &[]).with_context(|| unreachable(address));
    }

    let response = match access_of_node(address) {
        Some(access) => post(&access, timeout, path, &[]),
        // The node's refusal says what is missing.
        None => http::post_within(timeout, address, path, &[], &[]),
    };
    let response = response.with_context(|| unreachable(address))?;
    if hongyan_store::exists(&config.store_directory()) {
        let data = config.data.display();
        eprintln!("Warning: the node at {address} is not that of the data directory {data}.");
    }
    Ok(response)
}

/// Sends a request to the node of the data directory.
fn ask(
    config: &Config,
    timeout: Option<Duration>,
    path: &str,
    form: &[(&str, &str)],
) -> anyhow::Result<http::Response> {
    post(&access(config)?, timeout, path, form).map_err(|error| {
        let why = if http::was_connected(&error) {
            "the command is incomplete, because the node has not answered. Check that it runs, and try again"
                .into()
        } else {
            no_node(config)
        };
        anyhow::Error::new(error).context(why)
    })
}

/// Runs one of the commands that return text.
pub(super) fn command(config: &Config, name: &str, form: &[(&str, Option<&str>)]) -> anyhow::Result<String> {
    let form: Vec<_> = form.iter().filter_map(|(name, value)| Some((*name, (*value)?))).collect();
    let response = ask(config, None, &format!("/commands/{name}"), &form)?;
    match response.status {
        200 => Ok(response.body),
        409 => bail!("{}", response.body),
        _ => bail!(no_node(config)),
    }
}

/// Runs an operation. `T` is its answer, from [`hongyan_admin::answers`].
pub(super) fn run<T: DeserializeOwned>(config: &Config, name: &str, arguments: &Value) -> anyhow::Result<T> {
    run_within(config, None, name, arguments)
}

fn run_within<T: DeserializeOwned>(
    config: &Config,
    timeout: Option<Duration>,
    name: &str,
    arguments: &Value,
) -> anyhow::Result<T> {
    let path = format!("/operations/{name}");
    let response = ask(config, timeout, &path, &[("arguments", &arguments.to_string())])?;
    if response.status == 200 {
        return serde_json::from_str(&response.body).context(INVALID_RESPONSE);
    }
    match serde_json::from_str::<Error>(&response.body) {
        Ok(error) if error.code == Code::Invalid => bail!(UsageError(error.message)),
        Ok(error) => bail!(error),
        Err(_) => bail!(no_node(config)),
    }
}

/// Passes each page of an operation to `each`, until `each` returns `false`.
///
/// This function takes the field `next` out of each page, so `page.next` is always `None` in `each`.
pub(super) fn pages<T: DeserializeOwned>(
    config: &Config,
    name: &str,
    mut arguments: Value,
    mut each: impl FnMut(T) -> anyhow::Result<bool>,
) -> anyhow::Result<()> {
    /// What the pages of all operations have in common.
    #[derive(Deserialize)]
    struct Paged<T> {
        next: Option<String>,
        #[serde(flatten)]
        page: T,
    }

    arguments["limit"] = PAGE.into();
    loop {
        let Paged { next, page } = run(config, name, &arguments)?;
        let wants_more = each(page)?;
        match next {
            Some(next) if wants_more => arguments["after"] = next.into(),
            _ => return Ok(()),
        }
    }
}

/// Whether a command changes something.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Audited {
    Read,
    Change,
}

/// Records in the audit log what a command does without an operation of the node. Nothing is recorded if no
/// node runs.
pub(super) fn note(config: &Config, action: &str, app: Option<&str>, target: &str, audited: Audited) {
    let is_change = audited == Audited::Change;
    let note = json!({ "action": action, "app": app, "target": target, "isChange": is_change });
    // These commands also work without a node.
    let _ = run_within::<Done>(config, Some(AUDIT_TIMEOUT), "audit.note", &note);
}

/// Records that a command gives a user access. Fails only if a running node says that the user is removed.
pub(super) fn note_access(config: &Config, action: &str, user: &UserKey) -> anyhow::Result<()> {
    let target = format!("user={}", user.id());
    let note = json!({
        "action": action,
        "app": user.app(),
        "target": target,
        "isChange": true,
        "admits": user.id(),
    });
    match run_within::<Done>(config, Some(AUDIT_TIMEOUT), "audit.note", &note) {
        Err(error) if error.downcast_ref::<Error>().is_some_and(|error| error.code == Code::Conflict) => {
            Err(error)
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_has_to_have_the_name_and_the_directory_of_the_configuration() {
        let found = Identity { node: "eu".into(), data: "/srv/eu/data".into() };
        for (name, data, matches) in [
            (Some("eu"), None, true),
            (Some("us"), None, false),
            (None, Some("/srv/eu/data/"), true),
            (None, Some("../eu/data"), true),
            (Some("eu"), Some("/data"), false),
            (None, Some("us/data"), false),
        ] {
            assert_eq!(found.matches(name, data.map(Path::new)), matches, "{name:?} {data:?}");
        }
    }
}
