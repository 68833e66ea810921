//! The processes of the nodes.
//!
//! Invariant: a node ends with the demo, even if the demo is killed. Its standard input is a pipe from the
//! demo, and the node shuts down when the pipe is closed (`serve --with-parent`).

use super::plan::{Addresses, Layout};
use crate::{
    cli::{operator, status, subprocess},
    node::status::{Link, State, Status},
};
use anyhow::{Context as _, bail};
use std::{
    fs::{self, OpenOptions},
    net::SocketAddr,
    os::unix::process::ExitStatusExt as _,
    path::PathBuf,
    process::{ExitStatus, Stdio},
    time::Duration,
};
use tokio::process::{Child, Command};

/// How often a process or its status is checked.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// How long a node may take to shut down without a drain.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(15);
/// Lines of the log that are printed if a node does not start.
const LOG_LINES: usize = 5;
const SIGKILL: i32 = 9;

/// The command that starts a node.
#[derive(Clone, Debug)]
pub(super) struct NodeCommand {
    /// Name and addresses of the node.
    pub(super) addresses: Addresses,
    arguments: Vec<String>,
    log: PathBuf,
}

impl NodeCommand {
    /// The command for the node with these addresses.
    ///
    /// * `proxy`: the address of this node's proxy.
    /// * `others`: the addresses of the other nodes' proxies.
    ///
    /// # Errors
    /// If the path of its configuration is not UTF-8.
    pub(super) fn new(
        addresses: &Addresses,
        layout: &Layout<'_>,
        proxy: SocketAddr,
        others: Vec<SocketAddr>,
    ) -> anyhow::Result<Self> {
        let config = layout.config(&addresses.name);
        let config = config.to_str().context("the directory's path is not UTF-8")?.to_owned();
        let mut arguments = vec!["--config".to_owned(), config];

        let others: Vec<_> = others.iter().map(ToString::to_string).collect();
        let set = [format!("mesh.advertise={proxy}"), format!("mesh.seeds={}", others.join(","))];
        arguments.extend(set.into_iter().flat_map(|setting| ["--set".to_owned(), setting]));
        arguments.extend(["serve".to_owned(), "--with-parent".to_owned()]);
        Ok(Self { addresses: addresses.clone(), arguments, log: layout.log(&addresses.name) })
    }

    /// Starts the node.
    pub(super) fn start(&self) -> anyhow::Result<NodeProcess> {
        let log = OpenOptions::new().create(true).append(true).open(&self.log);
        let log = log.with_context(|| format!("cannot write {}", self.log.display()))?;

        let mut command = Command::new(subprocess::executable()?);
        for name in subprocess::hongyan_variables() {
            command.env_remove(name);
        }
        command.args(&self.arguments).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(log);
        // Ctrl-C must only reach the demo, which then shuts its nodes down.
        command.process_group(0).kill_on_drop(true);

        let Addresses { name, admin, .. } = &self.addresses;
        let process = command.spawn().with_context(|| format!("cannot start {name}"))?;
        Ok(NodeProcess { process, name: name.clone(), admin: *admin })
    }

    /// The last lines of the node's log.
    pub(super) fn end_of_log(&self) -> String {
        let log = fs::read_to_string(&self.log).unwrap_or_default();
        let lines: Vec<_> = log.lines().collect();
        lines[lines.len().saturating_sub(LOG_LINES)..].join("\n")
    }
}

/// A running node.
pub(super) struct NodeProcess {
    process: Child,
    name: String,
    admin: SocketAddr,
}

impl NodeProcess {
    /// Its process ID.
    pub(super) fn pid(&self) -> u32 {
        self.process.id().unwrap_or_default()
    }

    /// Waits until the process has ended. Cancel safe.
    pub(super) async fn wait(&mut self) -> anyhow::Result<ExitStatus> {
        // Tokio's `wait` would close standard input, which ends the node.
        loop {
            if let Some(status) = self.process.try_wait()? {
                return Ok(status);
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Waits until the node accepts clients and has at least `links` links.
    ///
    /// # Errors
    /// If the process ends.
    pub(super) async fn wait_until_ready(&mut self, links: usize) -> anyhow::Result<()> {
        loop {
            if let Some(status) = self.process.try_wait()? {
                bail!("{} has ended during its start ({})", self.name, describe_exit(status));
            }
            let linked = |status: &Status| {
                status.nodes.iter().filter(|peer| peer.member && peer.link == Link::Up).count()
            };
            if let Ok(status) = self.status().await
                && status.summary.state == State::Ready
                && linked(&status) >= links
            {
                return Ok(());
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    async fn status(&self) -> anyhow::Result<Status> {
        let admin = self.admin;
        tokio::task::spawn_blocking(move || status::fetch(admin)).await?
    }

    /// Shuts the node down. Skips the drain, because the other nodes end as well.
    ///
    /// # Errors
    /// If it had to be killed.
    pub(super) async fn shut_down(&mut self) -> anyhow::Result<()> {
        let admin = self.admin;
        let drain = move || {
            // This fails if the node does not listen yet. It then ends when its standard input is closed.
            let Some(access) = operator::access_of_node(admin) else { return };
            let _ = operator::post(&access, Some(SHUTDOWN_TIMEOUT), "/drain?timeout=0", &[]);
            // After the drain, the node continues until its result is read, for at most two seconds.
            while status::fetch(admin).is_ok_and(|status| !status.drain.is_some_and(|drain| drain.done)) {
                std::thread::sleep(POLL_INTERVAL / 4);
            }
        };

        let end = async {
            tokio::task::spawn_blocking(drain).await?;
            self.process.wait().await?;
            anyhow::Ok(())
        };

        if let Ok(result) = tokio::time::timeout(SHUTDOWN_TIMEOUT, end).await {
            return result;
        }
        self.process.kill().await?;
        bail!("{} did not shut down within {} s and was killed", self.name, SHUTDOWN_TIMEOUT.as_secs())
    }

    /// Kills the process.
    pub(super) async fn kill(&mut self) {
        // This only fails if the process has already ended.
        let _ = self.process.kill().await;
    }
}

/// Describes how a process has ended.
pub(super) fn describe_exit(status: ExitStatus) -> String {
    match (status.code(), status.signal()) {
        (Some(0), _) => "shut down".into(),
        (Some(code), _) => format!("exit code {code}"),
        (None, Some(SIGKILL)) => "killed".into(),
        (None, Some(signal)) => format!("signal {signal}"),
        (None, None) => status.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exits_are_described() {
        let texts = [0, 1 << 8, 9, 15].map(|raw| describe_exit(ExitStatus::from_raw(raw)));
        assert_eq!(texts, ["shut down", "exit code 1", "killed", "signal 15"]);
    }
}
