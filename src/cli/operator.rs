//! `hongyan why`, `hongyan user` and `hongyan purge`. The running node that uses the data directory carries them out.

use super::{UsageError, http, output};
use crate::admin::access::{self, Access};
use anyhow::{Context as _, bail};
use clap::{Args, Subcommand};
use hongyan_config::Config;

/// Options of `hongyan why`.
#[derive(Debug, Args)]
pub(super) struct Why {
    /// The id of a message (messageUID)
    #[arg(value_name = "MESSAGE_ID", required_unless_present = "user")]
    message: Option<String>,
    /// A user. With a message: the member of its group whom to look at
    #[arg(long, value_name = "ID")]
    user: Option<String>,
    /// App key of the user. Optional if there is only one app
    #[arg(long, value_name = "KEY")]
    app: Option<String>,
}

/// A user.
#[derive(Debug, Args)]
pub(super) struct Which {
    /// User ID
    #[arg(long, value_name = "ID")]
    user: String,
    /// App key. Optional if there is only one app
    #[arg(long, value_name = "KEY")]
    app: Option<String>,
}

/// Commands of `hongyan user`.
#[derive(Debug, Subcommand)]
pub(super) enum User {
    /// Print the user's account, links to uploaded files, and messages, as one JSON object per line
    Export(Which),
    /// Erase the user's messages, files and account in the whole cluster
    Erase {
        #[command(flatten)]
        which: Which,
        /// Confirm that this cannot be undone
        #[arg(long)]
        yes: bool,
    },
}

fn no_node(config: &Config) -> String {
    let data = config.data.display();
    format!(
        "no node with admin_listen is running in the data directory {data}. Start it, or name its directory with --data or --config"
    )
}

/// How to reach the node that uses the data directory.
pub(super) fn access(config: &Config) -> anyhow::Result<Access> {
    let read = Access::read(&config.data)
        .with_context(|| format!("cannot read admin.json in {}", config.data.display()));
    read?.with_context(|| no_node(config))
}

fn request(config: &Config, command: &str, form: &[(&str, Option<&str>)]) -> anyhow::Result<String> {
    let (access, absent) = (access(config)?, || no_node(config));
    let form: Vec<_> = form.iter().filter_map(|(name, value)| Some((*name, (*value)?))).collect();
    let (address, path) = (http::connect_address(access.address), format!("/commands/{command}"));
    let response = http::post_within(None, address, &path, &[(access::HEADER, &access.token)], &form)
        .with_context(absent)?;
    match response.status {
        200 => Ok(response.body),
        409 => bail!("{}", response.body),
        _ => bail!(absent()),
    }
}

pub(super) fn why(arguments: &Why, config: &Config) -> anyhow::Result<()> {
    let Why { message, user, app } = arguments;
    let form = [("message", message.as_deref()), ("user", user.as_deref()), ("app", app.as_deref())];
    Ok(output::line(&request(config, "why", &form)?)?)
}

pub(super) fn purge(config: &Config) -> anyhow::Result<()> {
    Ok(output::line(&request(config, "purge", &[])?)?)
}

pub(super) fn user(command: &User, config: &Config) -> anyhow::Result<()> {
    let (User::Export(Which { user, app }) | User::Erase { which: Which { user, app }, .. }) = command;
    let (user, app) = (("user", Some(user.as_str())), ("app", app.as_deref()));
    match command {
        User::Erase { yes: false, .. } => {
            bail!(UsageError("an erasure cannot be undone. Confirm it with --yes".into()))
        }
        User::Erase { .. } => {
            request(config, "erase", &[user, app])?;
            Ok(output::line(
                "The user is erased. To remove the content from the files of all nodes now, run: hongyan purge",
            )?)
        }
        User::Export(_) => {
            let mut page = String::new();
            loop {
                let response = request(config, "export", &[user, app, ("page", Some(&page))])?;
                let mut lines = response.split('\n');
                page = lines.next().unwrap_or_default().to_owned();
                lines.try_for_each(output::line)?;
                if page.is_empty() {
                    return Ok(());
                }
            }
        }
    }
}
