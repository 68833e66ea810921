//! `hongyan push test`: send a notification to a user's devices, and print what their services answer.

use super::{UsageError, http, operator, output, status, token};
use anyhow::{Context as _, bail, ensure};
use clap::{Args, Subcommand};
use hongyan_config::Config;
use hongyan_core::model::check_id;
use hongyan_push::Tested;
use std::time::Duration;

/// How long the node may take. A push service has ten seconds for a request, and FCM needs two requests.
const TIMEOUT: Duration = Duration::from_secs(40);

/// Commands for push notifications.
#[derive(Debug, Subcommand)]
pub(super) enum Command {
    /// Send a notification to all devices of a user, and print what the push services answer
    Test(Test),
}

/// Options of `hongyan push test`.
#[derive(Debug, Args)]
pub(super) struct Test {
    /// Key of the app. Optional if there is only one
    #[arg(long, value_name = "KEY")]
    app: Option<String>,
    /// Id of the user
    #[arg(long, value_name = "ID")]
    user: String,
}

pub(super) fn run(command: &Command, config: &Config) -> anyhow::Result<()> {
    let Command::Test(Test { app, user }) = command;
    check_id(user).map_err(|error| UsageError(format!("--user {error}")))?;
    let app = match app {
        Some(key) => key.clone(),
        None => token::select_app(&super::app::all(config)?, None)?.key.clone(),
    };

    let address = status::admin_address(config)?;
    let path = format!("/push/test?app={}&user={}", http::percent_encode(&app), http::percent_encode(user));
    let response = operator::post_to(config, address, Some(TIMEOUT), &path)?;
    let tested: Vec<Tested> = match response.status {
        200 => serde_json::from_str(&response.body).context(operator::INVALID_RESPONSE)?,
        _ => bail!("cannot send the notification: {}", response.body.trim()),
    };

    ensure!(!tested.is_empty(), "{user} has no push registration in the app {app}");
    for Tested { service, device, gone, answer, .. } in &tested {
        let removed = if *gone { " (the registration was removed)" } else { "" };
        output::line(&format!("{} on {device}: {answer}{removed}", service.word()))?;
    }

    let refused = tested.iter().filter(|notification| !notification.accepted).count();
    ensure!(refused == 0, "{refused} of {} notifications were not accepted", tested.len());
    Ok(())
}
