//! `hongyan bench`: measure the performance on this machine and check that every message arrives once and in
//! order.
//!
//! The server is a child process with an empty data directory. One thread of this process generates the load.
//! The disk and a WebSocket echo server are measured as well, so results of different machines can be
//! compared. With several nodes, senders and receivers connect to different ones, and the run alternates
//! between the cluster and a single node. With emulated links or a baseline, see `links`.
//!
//! Exit codes: 0 no message was lost, duplicated or out of order; 1 otherwise.

mod arguments;
mod background;
pub mod client;
mod cluster;
mod configuration;
mod device;
mod drain;
mod echo;
mod fanout;
mod framing;
mod idle;
mod large_group;
mod links;
mod listener;
pub mod load;
mod many_groups;
pub mod network;
mod order;
pub mod pace;
mod pair;
pub mod poll;
mod probe;
mod report;
mod returning;
mod roaming;
mod rounds;
pub mod scan;
mod server;
pub mod stats;
mod text;
pub mod turn;
pub mod websocket;

pub use arguments::Arguments;
pub use configuration::{App, Configuration};
pub use echo::serve as serve_echo;

use anyhow::{Context as _, bail, ensure};
use cluster::Cluster;
use hongyan_http_client::local as http;
use hongyan_support::{
    UsageError, files, output,
    subprocess::{self, TempDir},
};
use load::{Endpoint, Load, Target};
use rounds::Measurement;
use server::{LOAD_CORE, Server, ServerOptions};
use std::{
    net::ToSocketAddrs as _,
    path::Path,
    process::{self, Command, Stdio},
    time::Duration,
};
use tokio::signal::unix::{SignalKind, signal};

/// Open files that a process needs in addition to its sessions.
const OTHER_FILES: u64 = 512;

const DELIVERY_FAILED: &str = "the results contain delivery errors, or no message was delivered";
const FANOUT_FAILED: &str = "members have not received all messages";

/// Runs the measurement and prints its report.
///
/// # Errors
/// If it cannot run, or messages were lost, duplicated or out of order.
pub fn run(arguments: &Arguments, config: &dyn Configuration) -> anyhow::Result<()> {
    generate(arguments, config.max_content(), async |load, pinned| {
        measure(arguments, load, pinned, config).await
    })
}

/// Prepares this process for a load, and runs `measure` with the load and with whether the process is pinned
/// to a core.
pub fn generate(
    arguments: &Arguments,
    max_content: usize,
    measure: impl AsyncFnOnce(&Load, bool) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let load = arguments.load(max_content)?;
    if let Some(file) = &arguments.text {
        text::use_file(file)?;
    }
    raise_file_limit(arguments.connections(&load) as u64 + OTHER_FILES)?;
    let pinned = arguments.pin && pin()?;

    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.context("cannot start the runtime")?;
    let local = tokio::task::LocalSet::new();
    local.block_on(&runtime, async {
        // The default handlers of these signals would leave the child processes running and their data on the
        // disk.
        let mut terminate = signal(SignalKind::terminate())?;
        let mut interrupt = signal(SignalKind::interrupt())?;
        tokio::select! {
            result = measure(&load, pinned) => result,
            _ = terminate.recv() => bail!("ended by SIGTERM"),
            _ = interrupt.recv() => bail!("ended by SIGINT"),
        }
    })
}

/// Moves this process to [`LOAD_CORE`]. Returns `false` if `taskset` is missing.
fn pin() -> anyhow::Result<bool> {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    if cores < 2 {
        return Err(
            UsageError(format!("--pin needs two cores, but this process can only use {cores}")).into()
        );
    }
    let pid = process::id().to_string();
    let status = Command::new("taskset")
        .args(["-a", "-c", "-p", &LOAD_CORE.to_string(), &pid])
        .stdout(Stdio::null())
        .status();
    match status {
        Ok(status) if status.success() => Ok(true),
        Ok(status) => bail!("taskset has failed: {status}"),
        Err(error) => {
            eprintln!("hongyan: --pin has no effect, because taskset cannot be started: {error}");
            Ok(false)
        }
    }
}

/// Raises the limit of open files of this process and its children.
fn raise_file_limit(required: u64) -> anyhow::Result<()> {
    let allowed = files::raise_limit(required);
    ensure!(
        allowed >= required,
        "this load needs {required} open files, but the system allows {allowed}. Raise the limit with \
         `ulimit -Hn` or LimitNOFILE"
    );
    Ok(())
}

/// What all measurements of a run share.
struct Bench<'a> {
    arguments: &'a Arguments,
    load: &'a Load,
    /// Contains the data of the nodes.
    directory: &'a Path,
    options: ServerOptions<'a>,
    /// A random text that distinguishes the users of this run from those of others.
    run: String,
}

/// Runs the measurement that the arguments select.
async fn measure(
    arguments: &Arguments,
    load: &Load,
    pinned: bool,
    config: &dyn Configuration,
) -> anyhow::Result<()> {
    let run = subprocess::random_hex()?;
    if let Some(url) = &arguments.url {
        let App { key: app, secret } = config.select_app(arguments.app.as_deref())?;
        let target = Target { endpoints: vec![parse_url(url)?], app, secret, run };
        let mut measurement = Measurement::open(load, arguments.transport, &target, &[]).await?;
        measurement.round(load).await?;
        let service = measurement.finish();
        return finish(arguments, load, pinned, Results { disk: None, single_node: None, service }).await;
    }

    let directory = TempDir::new_in(&config.parent_directory(), "bench")?;
    warn_if_in_memory(directory.path());

    let connections = arguments.connections(load);
    let options = ServerOptions { config, connections, pin: pinned, program: arguments.program.as_deref() };
    if let Some(turn) = &arguments.turn {
        let result = turn::run(turn, arguments, load, directory.path(), options, run).await?;
        return Ok(output::line(&pretty(&result)?)?);
    }

    let disk = probe::disk(directory.path())?;
    let bench = Bench { arguments, load, directory: directory.path(), options, run };
    if arguments.conditions().is_some() || arguments.baseline.is_some() {
        bench.links().await
    } else if arguments.drain {
        bench.drain().await
    } else {
        bench.single_node(disk).await
    }
}

fn warn_if_in_memory(directory: &Path) {
    if let Some(kind) = probe::file_system(directory).filter(|kind| kind == "tmpfs" || kind == "ramfs") {
        eprintln!(
            "hongyan: {} is in memory ({kind}), so results exclude disk latency. Choose a disk with --data",
            directory.display()
        );
    }
}

impl Bench<'_> {
    /// Measures a cluster over emulated links, or against another program.
    async fn links(&self) -> anyhow::Result<()> {
        let Self { arguments, load, .. } = *self;
        let plan = links::Plan {
            load,
            transport: arguments.transport,
            nodes: arguments.nodes.into(),
            conditions: arguments.conditions(),
            cut: arguments.cut.map(|seconds| Duration::from_secs(seconds.into())),
            new_delay: arguments.new_delay.map(|ms| Duration::from_millis(ms.into())),
            rounds: arguments.rounds,
            baseline: arguments.baseline.as_deref(),
        };

        let outcome = links::run(self.directory, &plan, self.options, &self.run).await?;
        self.print(&outcome.json(), &outcome.table())?;
        ensure!(outcome.passed(), DELIVERY_FAILED);
        Ok(())
    }

    /// Measures a cluster while one of its nodes is drained.
    async fn drain(&self) -> anyhow::Result<()> {
        let (target, nodes) = self.start_cluster().await?;

        let outcome = drain::run(self.load, &target, nodes).await?;
        self.print(&outcome.json(), &outcome.table())?;
        ensure!(outcome.passed(), DELIVERY_FAILED);
        Ok(())
    }

    /// Starts a single node, and runs one of the measurements that need it.
    async fn single_node(&self, disk: probe::Spread) -> anyhow::Result<()> {
        let Self { arguments, load, .. } = *self;
        let (target, server) = self.start_node().await?;

        if let Some(count) = arguments.idle {
            let outcome = idle::run(count as usize, &target, &server).await?;
            self.print(&report::idle_json(&outcome), &report::idle_table(&outcome))
        } else if let Some((kind, members)) = arguments.fanout() {
            let echo = server::start_echo(self.options.pin).await?;
            let outcome = fanout::run(kind, members, arguments.rounds, load, &target, &server, &echo).await?;
            self.print(&outcome.json(), &outcome.table())?;
            ensure!(outcome.passed(), FANOUT_FAILED);
            Ok(())
        } else if let Some(members) = arguments.large_group {
            let outcome =
                large_group::run(members as usize, arguments.rounds, load, &target, &server).await?;
            self.print(&outcome.json(), &outcome.table())?;
            ensure!(outcome.passed(), FANOUT_FAILED);
            Ok(())
        } else if let Some(groups) = arguments.returning {
            let outcome = returning::run(groups as usize, &target, &server).await?;
            self.print(&outcome.json(), &outcome.table())
        } else if let Some(groups) = arguments.groups {
            let left = arguments.left.unwrap_or(0) as usize;
            let outcome = many_groups::run(groups as usize, left, arguments.rounds, &target, &server).await?;
            self.print(&outcome.json(), &outcome.table())
        } else {
            self.private_messages(&target, server, disk).await
        }
    }

    /// Measures private messages on a single node. With several nodes, a cluster and the single node take
    /// turns.
    async fn private_messages(
        &self,
        target: &Target,
        server: Server,
        disk: probe::Spread,
    ) -> anyhow::Result<()> {
        let Self { arguments, load, .. } = *self;
        let pinned = self.options.pin;

        let servers = [server];
        let mut single_node = Measurement::open(load, arguments.transport, target, &servers).await?;
        if arguments.nodes < 2 {
            single_node.round(load).await?;
            let results = Results { disk: Some(disk), single_node: None, service: single_node.finish() };
            return finish(arguments, load, pinned, results).await;
        }

        let (target, nodes) = self.start_cluster().await?;
        let mut cluster = Measurement::open(load, arguments.transport, &target, &nodes).await?;
        for _ in 0..arguments.rounds {
            single_node.round(load).await?;
            cluster.round(load).await?;
        }

        let results =
            Results { disk: Some(disk), single_node: Some(single_node.finish()), service: cluster.finish() };
        drop((servers, nodes));
        finish(arguments, load, pinned, results).await
    }

    async fn start_node(&self) -> anyhow::Result<(Target, Server)> {
        let data = self.directory.join("single-node");
        let app = self.options.config.create_app(&data, None)?;

        let mut settings = vec![
            ("groups.room_rate", "100000".to_owned()),
            ("groups.max_members", "100000".to_owned()),
            ("groups.client_join", "true".to_owned()),
        ];
        if self.arguments.groups.is_some() {
            // The quota would measure itself, because the users list their groups without a pause.
            settings.push(("limits.read_time", "0".to_owned()));
        }

        let server = server::start_node(&data, self.options, &settings).await?;
        Ok((self.target(app, std::slice::from_ref(&server)), server))
    }

    async fn start_cluster(&self) -> anyhow::Result<(Target, Vec<Server>)> {
        let count = self.arguments.nodes.into();
        let Cluster { nodes, app, .. } = cluster::start(self.directory, count, self.options, None).await?;
        Ok((self.target(app, &nodes), nodes))
    }

    fn target(&self, app: App, nodes: &[Server]) -> Target {
        let endpoints = nodes.iter().map(Endpoint::of).collect();
        Target { endpoints, app: app.key, secret: app.secret, run: self.run.clone() }
    }

    /// Prints a result in the form that the arguments ask for.
    fn print(&self, json: &serde_json::Value, table: &str) -> anyhow::Result<()> {
        let text = if self.arguments.json { &pretty(json)? } else { table };
        Ok(output::line(text)?)
    }
}

/// The results, without those of the echo server.
struct Results {
    disk: Option<probe::Spread>,
    /// The results of a single node, if `service` is a cluster.
    single_node: Option<load::Outcome>,
    service: load::Outcome,
}

/// Measures the echo server and prints the report.
async fn finish(arguments: &Arguments, load: &Load, pinned: bool, results: Results) -> anyhow::Result<()> {
    let echo = if arguments.no_echo {
        None
    } else {
        let server = server::start_echo(pinned).await?;
        Some(echo::run(load, &server).await.context("echo server")?)
    };

    let Results { disk, single_node, service } = results;
    let nodes = arguments.nodes;
    let transport = arguments.transport;
    let report = report::Report { load: *load, transport, nodes, pinned, disk, service, single_node, echo };

    output::line(&if arguments.json { pretty(&report.json())? } else { report.table() })?;
    ensure!(report.passed(), DELIVERY_FAILED);
    Ok(())
}

fn pretty(value: &serde_json::Value) -> anyhow::Result<String> {
    Ok(serde_json::to_string_pretty(value)?)
}

/// Resolves the value of `--url`.
fn parse_url(url: &str) -> anyhow::Result<Endpoint> {
    let Some(rest) = url.strip_prefix("http://").or_else(|| url.strip_prefix("ws://")) else {
        return Err(UsageError(format!("--url {url}: must begin with http://. TLS is not supported")).into());
    };
    let host = rest.split('/').next().unwrap_or_default();
    let with_port = if host.rsplit(':').next().is_some_and(|port| port.parse::<u16>().is_ok()) {
        host.to_owned()
    } else {
        format!("{host}:80")
    };
    let address = with_port.to_socket_addrs().ok().and_then(|mut all| all.next());
    let address = address.ok_or_else(|| UsageError(format!("--url {url}: cannot resolve the host")))?;
    Ok(Endpoint { address, host: host.to_owned() })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_are_split_into_host_and_port() {
        let endpoint = parse_url("http://127.0.0.1:8080/").unwrap();
        assert_eq!((endpoint.host.as_str(), endpoint.address.port()), ("127.0.0.1:8080", 8080));
        assert_eq!(parse_url("ws://127.0.0.1").unwrap().address.port(), 80);
        assert!(parse_url("https://127.0.0.1").unwrap_err().is::<UsageError>());
    }
}
