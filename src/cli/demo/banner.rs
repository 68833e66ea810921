//! What the demo prints when its nodes are linked: their addresses, and commands to try.

use super::{
    Arguments,
    node::{NodeCommand, NodeProcess},
    plan::{Addresses, Layout},
};
use crate::cli::{
    console,
    output::{self, bold, cyan},
    status::aligned,
};
use hongyan_config::Config;
use std::path::Path;

struct RunningNode<'a> {
    addresses: &'a Addresses,
    pid: u32,
}

/// Prints the banner. `commands` and `processes` have the nodes in the same order.
pub(super) async fn announce(
    arguments: &Arguments,
    commands: &[NodeCommand],
    processes: &[NodeProcess],
    app_key: &str,
    directory: &Path,
) -> anyhow::Result<()> {
    let data = Layout::new(directory).data(&commands[0].addresses.name);
    let config = Config { data, ..Config::default() };
    let command = format!("hongyan console --data {}", config.data.display());
    let console_line = tokio::task::spawn_blocking(move || console::announcement(&config, &command)).await?;

    let nodes: Vec<_> = std::iter::zip(commands, processes)
        .map(|(command, process)| RunningNode { addresses: &command.addresses, pid: process.pid() })
        .collect();
    Ok(output::line(&banner(arguments, &nodes, app_key, directory, console_line))?)
}

fn banner(
    arguments: &Arguments,
    nodes: &[RunningNode<'_>],
    app_key: &str,
    directory: &Path,
    console_line: String,
) -> String {
    let delay =
        if arguments.delay == 0 { String::new() } else { format!(" with a delay of {} ms", arguments.delay) };
    let layout = Layout::new(directory);

    // There are at least two nodes.
    let first = nodes[0].addresses;
    let RunningNode { addresses: last, pid: last_pid } = nodes[nodes.len() - 1];

    let mut lines = vec![
        String::new(),
        format!(
            "  {} {}: {} linked nodes in different regions{delay}.",
            bold("Hongyan"),
            env!("CARGO_PKG_VERSION"),
            nodes.len()
        ),
        String::new(),
    ];
    lines.extend(node_table(nodes).into_iter().map(|line| format!("  {line}")));
    lines.extend([
        String::new(),
        "  Open the chat pages of several regions and log in with different names. All of you are in the"
            .to_owned(),
        "  sample group.".to_owned(),
        console_line,
        format!("  App key     {app_key}"),
        format!(
            "  App secret  run: hongyan app list --show-secret --data {}",
            layout.data(&first.name).display()
        ),
        format!("  Logs        {}", layout.log("*").display()),
        String::new(),
        "  Commands to try in another terminal:".to_owned(),
    ]);
    lines.extend(example_commands(first, last, last_pid));

    lines.extend([
        format!("  A node that has ended is restarted after {} s.", arguments.restart_after),
        String::new(),
        "  Commands to type here:".to_owned(),
        format!("    {}   cut the region off: both sides continue", cyan(&format!("cut {}", last.region))),
        format!(
            "    {}  connect it again: all get what they have missed",
            cyan(&format!("join {}", last.region))
        ),
        String::new(),
        "  Press Ctrl-C to stop.".to_owned(),
        String::new(),
    ]);
    lines.join("\n")
}

/// The lines of a table with a row for each node.
fn node_table(nodes: &[RunningNode<'_>]) -> Vec<String> {
    let mut rows = vec![["REGION", "NODE", "CHAT PAGE", "ADMIN ADDRESS", "PROCESS"].map(str::to_owned)];
    for RunningNode { addresses: node, pid } in nodes {
        let page = format!("http://{}/", node.clients);
        rows.push([node.region.to_owned(), node.name.clone(), page, node.admin.to_string(), pid.to_string()]);
    }
    aligned(&rows)
}

/// A line for each command that the user can try in another terminal.
fn example_commands(first: &Addresses, last: &Addresses, last_pid: u32) -> Vec<String> {
    // Commands find a node at the default port without `--admin-listen`.
    let has_default_port =
        Config::default().admin_listen.is_some_and(|admin| admin.port() == first.admin.port());
    let admin_listen =
        if has_default_port { String::new() } else { format!(" --admin-listen {}", first.admin) };
    let examples = [
        (format!("hongyan status --watch{admin_listen}"), "show all nodes".to_owned()),
        (
            format!("hongyan drain --admin-listen {}", last.admin),
            format!("move the users of {} to other nodes and shut it down", last.name),
        ),
        (format!("kill -9 {last_pid}"), format!("simulate a crash of {}", last.name)),
    ];

    let width = examples.iter().map(|(command, _)| command.len()).max().unwrap_or_default();
    let mut lines = Vec::new();
    for (command, description) in &examples {
        let padding = " ".repeat(width - command.len());
        lines.push(format!("    {}{padding}  {description}", cyan(command)));
    }
    lines
}
