//! `hongyan webhooks`: show the webhooks of the local node, and send events again that were set aside.
//!
//! A node *sets an event aside* when it has given up delivering it.

use super::{UsageError, http, operator, output, status};
use anyhow::{Context as _, bail, ensure};
use clap::{Args, Subcommand};
use hongyan_config::Config;
use hongyan_webhooks::{Listed, Listing};
use std::{net::SocketAddr, time::Duration};

/// The node responds after a request to the receiver and a write to its store.
const TIMEOUT: Duration = Duration::from_secs(30);

/// Options of `hongyan webhooks`.
#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// Only the webhooks of this app
    #[arg(long, value_name = "KEY", global = true)]
    app: Option<String>,
    #[command(subcommand)]
    command: Option<Command>,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Show the webhooks, and the events that were set aside (default)
    List,
    /// Send events again that were set aside
    Retry {
        /// Id of an event [default: all]
        #[arg(value_name = "ID")]
        ids: Vec<String>,
    },
    /// Remove events that were set aside, without sending them
    Discard {
        /// Id of an event
        #[arg(value_name = "ID", required_unless_present = "all", conflicts_with = "all")]
        ids: Vec<String>,
        /// Remove all events
        #[arg(long)]
        all: bool,
    },
}

impl Arguments {
    pub const fn writes(&self) -> bool {
        matches!(self.command, Some(Command::Retry { .. } | Command::Discard { .. }))
    }
}

pub(super) fn run(arguments: &Arguments, config: &Config) -> anyhow::Result<()> {
    let address = status::admin_address(config)?;
    let mut listing = fetch(address)?;
    if let Some(app) = &arguments.app {
        listing.webhooks.retain(|webhook| webhook.app == *app);
        listing.set_aside.retain(|event| event.app == *app);
    }
    match &arguments.command {
        None | Some(Command::List) => Ok(output::advice(&table(&listing))?),
        Some(Command::Retry { ids }) => change(config, address, "retry", &select(listing.set_aside, ids)?),
        Some(Command::Discard { ids, .. }) => {
            change(config, address, "discard", &select(listing.set_aside, ids)?)
        }
    }
}

/// Reads all pages.
fn fetch(address: SocketAddr) -> anyhow::Result<Listing> {
    let mut query = String::new();
    let mut events = Vec::new();
    loop {
        let response = http::get(address, &format!("/webhooks{query}"))
            .with_context(|| super::operator::unreachable(address))?;
        match response.status {
            200 => {}
            _ => bail!("cannot list the webhooks: {}", response.body.trim()),
        }

        let mut page: Listing = serde_json::from_str(&response.body).context(operator::INVALID_RESPONSE)?;
        events.append(&mut page.set_aside);
        match events.last() {
            // The next page begins after this event.
            Some(last) if page.more => query = event_query(last),
            _ => return Ok(Listing { set_aside: events, ..page }),
        }
    }
}

/// The query that names an event.
fn event_query(event: &Listed) -> String {
    format!("?app={}&id={}", http::percent_encode(&event.app), http::percent_encode(&event.id))
}

fn table(listing: &Listing) -> String {
    let mut lines: Vec<_> = listing.webhooks.iter().map(ToString::to_string).collect();
    if lines.is_empty() {
        lines.push("No webhook is configured.".into());
    }
    if listing.set_aside.is_empty() {
        lines.push("No event is set aside.".into());
        return lines.join("\n");
    }

    let width = listing.set_aside.iter().map(|event| event.app.len()).fold("APP".len(), usize::max);
    let row = |[id, app, webhook, age, reason]: [&str; 5]| {
        format!("{id:<26}  {app:<width$}  {webhook:<8}  {age:<12}  {reason}")
    };
    lines.push(format!("\n{}", row(["ID", "APP", "WEBHOOK", "SET ASIDE", "REASON"])));
    for Listed { app, id, webhook, age, reason } in &listing.set_aside {
        let age = format!("{} ago", status::duration(*age));
        lines.push(row([id.as_str(), app.as_str(), webhook.name(), age.as_str(), reason.as_str()]));
    }
    lines.push("\nSend them again with: hongyan webhooks retry".into());
    lines.join("\n")
}

/// The events with these ids, or all.
fn select(mut events: Vec<Listed>, ids: &[String]) -> Result<Vec<Listed>, UsageError> {
    let ids: Vec<_> = ids.iter().map(|id| listed_id(&events, id)).collect();
    if let Some(unknown) = ids.iter().find(|id| !events.iter().any(|event| event.id == **id)) {
        return Err(UsageError(format!(
            "no event with the id {unknown:?} is set aside. List them with: hongyan webhooks"
        )));
    }
    events.retain(|event| ids.is_empty() || ids.contains(&event.id));
    Ok(events)
}

/// An id as the list has it. `given` can also be the value of the header `webhook-id`, which has a prefix and
/// can have suffixes, all separated by `_`. For `prefix_A_B_C`, the result is `A_B` if that is listed, and
/// else `A`.
fn listed_id(events: &[Listed], given: &str) -> String {
    let has_prefix = given.starts_with(|first: char| first.is_ascii_lowercase()) && given.contains('_');
    // A listed id has one part or two.
    let parts: Vec<_> = given.split('_').skip(usize::from(has_prefix)).take(2).collect();
    let long = parts.join("_");
    if !has_prefix || events.iter().any(|event| event.id == long) { long } else { parts[0].to_owned() }
}

/// Asks the node to `retry` or to `discard` each event, and prints its answers.
fn change(config: &Config, address: SocketAddr, action: &str, events: &[Listed]) -> anyhow::Result<()> {
    if events.is_empty() {
        output::line("No event is set aside.")?;
    }

    let mut failed = 0;
    for event in events {
        let path = format!("/webhooks/{action}{}", event_query(event));
        let response = operator::post_to(config, address, Some(TIMEOUT), &path)?;
        // 404: it was delivered in the meantime.
        failed += usize::from(!matches!(response.status, 200 | 404));
        output::line(&format!("{}  {}", event.id, response.body.trim()))?;
    }
    ensure!(failed == 0, "{failed} of {} events are still set aside", events.len());
    Ok(())
}
