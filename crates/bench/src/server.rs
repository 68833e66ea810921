//! Starts the measured servers as child processes. A process is killed when its [`Server`] is dropped.

use crate::Configuration;
use anyhow::{Context as _, bail};
use hongyan_support::subprocess;
use rustix::process::{Pid, Signal, kill_process};
use std::{
    io::{BufRead, BufReader, Read},
    net::SocketAddr,
    path::Path,
    process::{self, Command, Stdio},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};
use tokio::sync::oneshot;

/// How long a server may take to start.
const START_TIMEOUT: Duration = Duration::from_secs(60);
/// The servers run on this core with `--pin`.
pub(super) const SERVER_CORE: usize = 0;
/// The load runs on this core with `--pin`.
pub(super) const LOAD_CORE: usize = 1;
/// Connections that a node accepts besides those of the load.
const SPARE_CONNECTIONS: usize = 1_000;
/// What a node logs when it declares another one dead.
const DECLARED_DEAD: &str = "node is down or cannot be reached";

/// A running server.
#[derive(Debug)]
pub(super) struct Server {
    process: process::Child,
    /// Address for clients.
    pub(super) address: SocketAddr,
    /// Admin address, if there is one.
    pub(super) admin: Option<SocketAddr>,
    declared_dead: Arc<AtomicU64>,
}

impl Server {
    /// Its process id.
    pub(super) fn pid(&self) -> u32 {
        self.process.id()
    }

    /// How often it has declared another node dead.
    pub(super) fn declared_dead(&self) -> u64 {
        self.declared_dead.load(Relaxed)
    }

    /// Sends it SIGTERM. A node then drains, and shuts down.
    pub(super) fn terminate(&self) -> std::io::Result<()> {
        Ok(kill_process(Pid::from_child(&self.process), Signal::TERM)?)
    }

    /// How it has ended. `None` while it runs.
    pub(super) fn exit_status(&mut self) -> Option<process::ExitStatus> {
        self.process.try_wait().ok().flatten()
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // `scripts/build-dist.sh` needs the node's profile, which is written only at a normal exit.
        if self.admin.is_some()
            && std::env::var_os("LLVM_PROFILE_FILE").is_some()
            && self.exit_status().is_none()
        {
            let _ = self.terminate();
            let _ = self.process.wait();
        }
        kill(&mut self.process);
    }
}

fn kill(process: &mut process::Child) {
    // Both only fail if the process has already ended.
    let _ = process.kill();
    let _ = process.wait();
}

/// A process that is starting. Dropping this kills it.
struct Starting(Option<process::Child>);

impl Drop for Starting {
    fn drop(&mut self) {
        self.0.iter_mut().for_each(kill);
    }
}

/// A command that runs `program`, or this one, with `arguments`. With `pin`, it runs on [`SERVER_CORE`].
fn command(program: Option<&Path>, pin: bool, arguments: &[String]) -> anyhow::Result<Command> {
    let program = program.map_or_else(subprocess::executable, |path| Ok(path.to_owned()))?;
    let mut command = if pin {
        let mut command = Command::new("taskset");
        command.args(["-c", &SERVER_CORE.to_string()]).arg(program);
        command
    } else {
        Command::new(program)
    };
    for name in subprocess::hongyan_variables() {
        command.env_remove(name);
    }
    command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
    Ok(command)
}

/// Options of the servers.
#[derive(Clone, Copy)]
pub(super) struct ServerOptions<'a> {
    /// The configuration. Addresses and limits are overridden.
    pub(super) config: &'a dyn Configuration,
    /// Number of clients.
    pub(super) connections: usize,
    /// Whether the servers run on [`SERVER_CORE`].
    pub(super) pin: bool,
    /// The program of the nodes. `None`: this one.
    pub(super) program: Option<&'a Path>,
}

/// Starts a node with the data directory `data`.
///
/// * `settings`: additional settings. They take precedence.
pub(super) async fn start_node(
    data: &Path,
    options: ServerOptions<'_>,
    settings: &[(&'static str, String)],
) -> anyhow::Result<Server> {
    let ServerOptions { config, connections, pin, program } = options;
    let data = data.to_str().context("the directory's path is not UTF-8")?;
    let max_connections = config.max_connections().max(connections + SPARE_CONNECTIONS);

    let mut overrides = default_settings(data, max_connections);
    overrides.retain(|(default, _)| settings.iter().all(|(key, _)| key != default));
    overrides.extend_from_slice(settings);
    let mut arguments = vec!["serve".to_owned()];
    arguments.extend(config.setting_arguments(&overrides));

    let mut process = command(program, pin, &arguments)?
        .stderr(Stdio::piped())
        .spawn()
        .context("cannot start the server")?;
    let stderr = process.stderr.take().context("no standard error")?;

    let declared_dead = Arc::new(AtomicU64::new(0));
    let count = declared_dead.clone();
    let parse = move |line: &str| {
        count.fetch_add(line.contains(DECLARED_DEAD).into(), Relaxed);
        parse_addresses(line)
    };
    let (process, (address, admin)) = wait_for_line(Starting(Some(process)), stderr, parse).await?;
    Ok(Server { process, address, admin, declared_dead })
}

/// The settings of a node that is measured: free ports, no cluster, and no rate limits.
fn default_settings(data: &str, max_connections: usize) -> Vec<(&'static str, String)> {
    vec![
        ("listen", "127.0.0.1:0".to_owned()),
        ("admin_listen", "127.0.0.1:0".to_owned()),
        ("data", data.to_owned()),
        // The run must not connect to the configured cluster.
        ("mesh.listen", "off".to_owned()),
        ("log.format", "json".to_owned()),
        ("log.filter", "info".to_owned()),
        ("limits.sends_per_second", "0".to_owned()),
        ("limits.bytes_per_second", "0".to_owned()),
        ("limits.frames_per_second", "0".to_owned()),
        ("limits.sessions_per_address", "0".to_owned()),
        ("limits.connections_per_address", "0".to_owned()),
        ("limits.connections", max_connections.to_string()),
    ]
}

pub(super) async fn start_echo(pin: bool) -> anyhow::Result<Server> {
    let mut process = command(None, pin, &["bench-echo".to_owned()])?
        .stdout(Stdio::piped())
        .spawn()
        .context("cannot start the echo server")?;
    let stdout = process.stdout.take().context("no standard output")?;
    let address = |line: &str| line.trim().parse().ok();
    let (process, address) = wait_for_line(Starting(Some(process)), stdout, address).await?;
    Ok(Server { process, address, admin: None, declared_dead: Arc::default() })
}

/// Waits for a line of `output` that `parse` accepts. A thread keeps reading until the process ends: it
/// passes each line to `parse`, and prints warnings and errors.
async fn wait_for_line<T: Send + 'static>(
    mut starting: Starting,
    output: impl Read + Send + 'static,
    parse: impl Fn(&str) -> Option<T> + Send + 'static,
) -> anyhow::Result<(process::Child, T)> {
    let (sender, parsed) = oneshot::channel();
    let mut sender = Some(sender);
    std::thread::Builder::new().name("child-output".into()).spawn(move || {
        for line in BufReader::new(output).lines().map_while(Result::ok) {
            if let Some(value) = parse(&line) {
                // This fails if the run has ended.
                let _ = sender.take().map(|sender| sender.send(value));
            } else if is_important(&line) {
                eprintln!("server: {line}");
            }
        }
    })?;
    match tokio::time::timeout(START_TIMEOUT, parsed).await {
        Ok(Ok(value)) => Ok((starting.0.take().context("the server has ended")?, value)),
        Ok(Err(_)) => bail!("the server has ended, see its output above"),
        Err(_) => bail!("the server has not started within {} s", START_TIMEOUT.as_secs()),
    }
}

/// Parses the addresses in the log line that a node writes when it has started.
fn parse_addresses(line: &str) -> Option<(SocketAddr, Option<SocketAddr>)> {
    let line: serde_json::Value = serde_json::from_str(line).ok()?;
    if line.get("message")?.as_str()? != "serving" {
        return None;
    }
    let address = |key: &str| line.get(key)?.as_str()?.parse().ok();
    Some((address("address")?, address("admin")))
}

/// Whether a line is a warning, an error, or not a log entry.
fn is_important(line: &str) -> bool {
    let Ok(line) = serde_json::from_str::<serde_json::Value>(line) else { return true };
    !matches!(line["level"].as_str(), Some("INFO" | "DEBUG" | "TRACE"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_are_parsed_from_the_log() {
        let line =
            r#"{"level":"INFO","message":"serving","address":"127.0.0.1:4000","admin":"127.0.0.1:4001"}"#;
        let (address, admin) = parse_addresses(line).unwrap();
        assert_eq!((address.port(), admin.unwrap().port()), (4000, 4001));
        let without = r#"{"message":"serving","address":"127.0.0.1:4000","admin":"off"}"#;
        assert_eq!(parse_addresses(without).unwrap().1, None);
        assert_eq!(parse_addresses(r#"{"message":"draining"}"#), None);
        assert!(is_important("hongyan: no") && is_important(r#"{"level":"ERROR"}"#) && !is_important(line));
    }
}
