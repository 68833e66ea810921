//! `hongyan forget`: remove lost nodes from the whole cluster.

use super::{http, operator, output, status};
use anyhow::bail;
use clap::Args;
use hongyan_config::Config;
use std::time::Duration;

/// The node responds after a write to its store.
const TIMEOUT: Duration = Duration::from_secs(30);

/// Options of `hongyan forget`.
#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// Name of the node, or the id that `hongyan status` shows
    #[arg(value_name = "NODE", required = true)]
    nodes: Vec<String>,
}

pub(super) fn run(arguments: &Arguments, config: &Config) -> anyhow::Result<()> {
    let address = status::admin_address(config)?;
    let path = format!("/forget?nodes={}", http::percent_encode(&arguments.nodes.join(",")));
    let response = operator::post_to(config, address, Some(TIMEOUT), &path)?;

    let nodes = arguments.nodes.join(", ");
    match response.status {
        200 => {}
        _ => bail!("cannot forget {nodes}: {}", response.body.trim()),
    }

    output::advice(&format!(
        "The cluster has forgotten {nodes}. A forgotten node that returns joins again."
    ))?;
    if let Ok(status) = status::fetch(address) {
        status::notes::forgotten_seeds(&status).try_for_each(|note| output::advice(&note))?;
    }
    Ok(())
}
