//! `hongyan audit`: print the audit log.

use super::{
    operator,
    shown::{Form, Table, parse_time, rows, text, time},
};
use clap::Args;
use hongyan_config::Config;
use serde_json::{Value, json};

/// Options of `hongyan audit`.
#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// Only entries with this text in the administrator's name, the action or the target
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,
    /// Only entries of this app
    #[arg(long, value_name = "KEY")]
    app: Option<String>,
    /// Only changes
    #[arg(long)]
    changes: bool,
    /// From this time on, such as "2026-01-31 08:00+8". Without a zone, in UTC
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    since: Option<u64>,
    /// Up to this time
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    until: Option<u64>,
    #[command(flatten)]
    form: Form,
}

pub(super) fn run(
    Arguments { search, app, changes, since, until, form }: &Arguments,
    config: &Config,
) -> anyhow::Result<()> {
    let cells = |entry: &Value| {
        let failed = entry["failed"].as_str().map(|code| format!(" (failed: {code})")).unwrap_or_default();
        let [who, via, app, action, target] =
            ["who", "via", "app", "action", "target"].map(|field| text(&entry[field]));
        [time(&entry["at"]), who, via, app, action + &failed, target]
    };
    let mut table = Table::new(*form, ["TIME", "WHO", "VIA", "APP", "ACTION", "TARGET"], cells);
    let arguments =
        json!({ "app": app, "text": search, "changesOnly": changes, "since": since, "until": until });
    operator::pages(config, "audit.list", arguments, |page| table.print(rows(&page["entries"])))?;
    table.finish("No entries found.");
    Ok(())
}
