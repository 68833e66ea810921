//! `hongyan rescue`: lets the next start of a node continue the cluster with its data.
//!
//! A service or a container cannot be started once with a flag, so the request is a file in the data
//! directory.

use super::{UsageError, installation, output, owner};
use anyhow::{Context as _, bail, ensure};
use clap::Args;
use hongyan_config::Config;
use hongyan_support::disk;
use std::{io, time::Duration};

/// How long a request is valid. A forgotten one must not take effect at some later start.
const LIFETIME: Duration = hongyan_core::time::HOUR;

/// Options of `hongyan rescue`.
#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// Confirm that no node with complete data can start any more
    #[arg(long)]
    yes: bool,
}

pub(super) fn run(arguments: &Arguments, config: &Config) -> anyhow::Result<()> {
    let node = &config.node;
    ensure!(
        !config.store.url.is_empty() || hongyan_store::exists(&config.store_directory()),
        "{} has no store. Run this on the node with the most recent data",
        config.data.display()
    );
    if !arguments.yes {
        bail!(UsageError(format!(
            "the cluster would continue with the data of {node}, even if that lacks messages and bans. \
             If no node with complete data can start any more, confirm it with --yes"
        )));
    }

    let request = config.data_directory().rescue();
    // If only the database is left, this machine has no data directory yet.
    if installation::is_control() {
        installation::create_data_directory(config)?;
    } else if !config.data.exists() {
        // Root would create a directory that the node cannot use.
        owner::adopt(config.data.parent().unwrap_or(&config.data));
        disk::create_directory(&config.data)
            .with_context(|| format!("cannot create {}", config.data.display()))?;
    }
    disk::replace(&request, &[]).with_context(|| format!("cannot write {}", request.display()))?;
    if !installation::is_control() {
        return Ok(output::line(&format!(
            "Restart {node} within an hour. It then serves with the data that it has."
        ))?);
    }

    let restarted = installation::restart_service();
    disk::remove(&request)?;
    restarted?;
    Ok(output::advice(&format!("{node} has started with the data that it has. See: hongyan status"))?)
}

/// Whether this start is a rescue. Deletes the request.
pub(super) fn take_request(config: &Config) -> io::Result<bool> {
    let request = config.data_directory().rescue();
    let Ok(written) = request.metadata().and_then(|file| file.modified()) else { return Ok(false) };

    disk::remove(&request)?;
    disk::sync(&config.data)?;
    // A time in the future, after a change of the clock, counts by its distance from now.
    Ok(written.elapsed().unwrap_or_else(|ahead| ahead.duration()) < LIFETIME)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{fs::File, time::SystemTime};

    #[test]
    fn a_request_counts_for_one_start_within_an_hour() {
        let directory = tempfile::tempdir().unwrap();
        let config = Config { data: directory.path().into(), ..Config::default() };
        let request =
            |age| File::create(config.data_directory().rescue())?.set_modified(SystemTime::now() - age);

        request(LIFETIME / 2).unwrap();
        assert!(take_request(&config).unwrap());
        assert!(!take_request(&config).unwrap());

        request(2 * LIFETIME).unwrap();
        assert!(!take_request(&config).unwrap());
    }
}
