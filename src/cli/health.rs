//! `hongyan health`: a liveness check, for example for containers.

use super::{http, output, status};
use anyhow::{Context as _, bail};
use hongyan_config::Config;

pub(super) fn run(config: &Config) -> anyhow::Result<()> {
    let address = status::admin_address(config)?;
    let response = http::get(address, "/healthz").with_context(|| format!("no healthy node at {address}"))?;
    if response.status != 200 {
        bail!("the node at {address} is unhealthy: {} {}", response.status, response.body.trim());
    }
    output::line(response.body.trim())?;
    Ok(())
}
