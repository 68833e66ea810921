//! Requests of `hongyan app` to the running node that uses the data directory.

use crate::{
    admin::access::Access,
    cli::{http, operator, shown::warn_of_unconfirmed},
};
use anyhow::{Context as _, bail};
use hongyan_admin::answers::AppListing;
use hongyan_config::Config;
use hongyan_hub::apps::cluster::Change;
use std::{
    io, thread,
    time::{Duration, Instant},
};

/// The node responds after a write to its store.
const TIMEOUT: Duration = Duration::from_secs(30);
/// How long to wait for a node to load a new app. It looks for changes of `apps.toml` more often than this.
const LOAD_TIMEOUT: Duration = Duration::from_secs(5);

/// The apps that the node knows. `None` if no node is running.
pub(super) fn listing(config: &Config) -> anyhow::Result<Option<AppListing>> {
    request(config, &[])
}

/// Waits until a running node has loaded a new app from `apps.toml`, so that the next command can change it.
pub(super) fn await_app(config: &Config, key: &str) {
    let deadline = Instant::now() + LOAD_TIMEOUT;
    let is_missing = || listing(config).ok().flatten().is_some_and(|apps| !apps.taken.contains(key));
    while is_missing() && Instant::now() < deadline {
        thread::sleep(LOAD_TIMEOUT / 50);
    }
}

/// Changes an app in the whole cluster, and warns of the nodes that have not confirmed it.
pub(super) fn change(config: &Config, key: &str, change: &Change) -> anyhow::Result<()> {
    let change = serde_json::to_string(change)?;
    let changed = request(config, &[("key", key), ("change", &change)]);
    let apps = changed.with_context(|| format!("cannot change the app {key}"))?;
    warn_of_unconfirmed(&apps.with_context(|| operator::no_node(config))?.unreachable);
    Ok(())
}

/// Sends a form to `/apps`, and returns the apps in the answer. `None` if no node is running.
fn request(config: &Config, form: &[(&str, &str)]) -> anyhow::Result<Option<AppListing>> {
    let access = Access::read(&config.data);
    let access = access.with_context(|| format!("cannot read admin.json in {}", config.data.display()))?;
    let Some(access) = access else { return Ok(None) };
    let address = http::connect_address(access.address);
    let response = match operator::post(&access, Some(TIMEOUT), "/apps", form) {
        Err(error) if error.kind() == io::ErrorKind::ConnectionRefused => return Ok(None),
        response => response.with_context(|| format!("cannot reach the node at {address}"))?,
    };
    match response.status {
        200 => Ok(Some(serde_json::from_str(&response.body).ok().context(operator::INVALID_RESPONSE)?)),
        // The node has crashed, and another program has its address.
        403 | 404 => Ok(None),
        _ => bail!("{}", response.body.trim()),
    }
}
