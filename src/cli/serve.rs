//! `hongyan serve`: run a node.

use super::{
    console, files,
    output::{self, bold, cyan},
    reload::Reloader,
    secrets,
};
use crate::node::{Node, Restart};
use anyhow::Context as _;
use clap::Args;
use futures_util::FutureExt as _;
use hongyan_config::{self as config, App, Config, Loaded, Sources, apps_file, logging};
use hongyan_upkeep as upkeep;
use std::{
    io::{self, IsTerminal as _},
    net::{SocketAddr, TcpListener},
    os::unix::process::CommandExt as _,
    process::Command,
    thread,
    time::Duration,
};
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio_util::sync::CancellationToken;
use tracing::{error, info, warn};

/// Files of the store, which keeps up to 900 open, and of links and the admin server.
const OTHER_FILES: usize = 1_200;
/// How long the process waits for blocking work before it exits. Work that waits for a failed store never ends.
const EXIT_TIMEOUT: Duration = Duration::from_secs(10);

/// Options of `hongyan serve`.
#[derive(Debug, Default, Args)]
pub(super) struct Arguments {
    /// Start with the data of this node even if it may be incomplete. The other nodes copy it. Only use this if no node with
    /// complete data can start any more
    #[arg(long)]
    authoritative: bool,
    /// For development: serve the page, the console and the SDK from this checkout of Hongyan, so that edits need no compilation
    #[arg(long, value_name = "DIRECTORY")]
    assets: Option<std::path::PathBuf>,
    /// Shut down when standard input is closed, which happens when the parent process ends
    #[arg(long, hide = true)]
    with_parent: bool,
}

pub(super) fn run(arguments: &Arguments, loaded: Loaded, sources: Sources) -> anyhow::Result<()> {
    let mut config = Config {
        authoritative: arguments.authoritative,
        assets: arguments.assets.clone(),
        ..loaded.config.clone()
    };
    logging::start(&config.log)?;
    upkeep::prepare(&config)?;
    let apps = load_apps(&config)?;
    if apps.is_empty() && !config.managed {
        warn!(
            "no apps found in the configuration. Unless the cluster has one, create one with: hongyan app create"
        );
    }
    for problem in
        config::mistakes(&config, &apps).into_iter().chain(hongyan_http_client::environment_problems())
    {
        error!(problem, "the configuration has a mistake");
        // The mistake can be the filter of the log.
        if !tracing::enabled!(tracing::Level::ERROR) {
            eprintln!("hongyan: {problem}");
        }
    }
    for setting in config::overridden(&sources) {
        warn!(setting, "a variable overrides the configuration file");
    }
    if config.local && !loaded.origins.contains_key("admin_listen") {
        config.admin_listen = config.admin_listen.map(or_free_port);
    }
    for file in secrets::exposed(&config, sources.file.as_deref()) {
        warn!(file = %file.display(), "all users of this machine can read a file with secrets. Change its mode to 600");
    }
    let files = files::raise_limit((config.limits.connections + OTHER_FILES) as u64);
    if let Some(connections) = lowered(config.limits.connections, files) {
        config.limits.connections = connections;
        // Few clients are expected on a loopback address.
        if !config.listen.ip().is_loopback() {
            warn!(
                max_files = files,
                limits.connections = connections,
                "limits.connections is lowered, because the system allows too few open files. Raise `ulimit -Hn` or LimitNOFILE"
            );
        }
    }
    let reloader = Reloader::new(sources, loaded.config);
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let runtime = runtime.context("cannot start the runtime")?;
    let result = runtime.block_on(serve(config.clone(), &apps, &reloader, arguments.with_parent));
    runtime.shutdown_timeout(EXIT_TIMEOUT);
    let Some(restart) = result.as_ref().err().and_then(|error| error.downcast_ref::<Restart>()) else {
        return result;
    };
    if let Err(error) = restart.prepare(&config) {
        error!(%error, "cannot move the damaged store aside");
    }
    Err(start_again()).context("cannot start the node again")
}

/// Replaces this process with a new node. Returns only if that fails.
fn start_again() -> io::Error {
    // With this flag, the node would serve from its empty store.
    let mut arguments = std::env::args_os().filter(|argument| argument != "--authoritative");
    Command::new(arguments.next().unwrap_or_default()).args(arguments).exec()
}

/// The default admin address, or another port if a program such as Prometheus uses it.
fn or_free_port(address: SocketAddr) -> SocketAddr {
    if !TcpListener::bind(address).is_err_and(|error| error.kind() == io::ErrorKind::AddrInUse) {
        return address;
    }
    warn!(%address, "the default admin address is in use, so the node takes a free port. Commands such as status need --admin-listen");
    SocketAddr::new(address.ip(), 0)
}

/// Loads the apps. In local mode, creates one if there are none.
fn load_apps(config: &Config) -> anyhow::Result<Vec<App>> {
    let apps = config.all_apps()?;
    if config.local && !config.managed && apps.is_empty() && !upkeep::has_lost_apps(config) {
        apps_file::create(&config.data, None, None, "Created at the first start")?;
        return Ok(config.all_apps()?);
    }
    Ok(apps)
}

/// Runs the node. The first SIGTERM or SIGINT drains it, the second one ends the process immediately. SIGHUP reloads the configuration.
async fn serve(config: Config, apps: &[App], reloader: &Reloader, with_parent: bool) -> anyhow::Result<()> {
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut hangup = signal(SignalKind::hangup())?;
    let had_terminal = io::stderr().is_terminal();
    let stop = CancellationToken::new();
    let mut is_stopping = false;
    if with_parent {
        stop_with_parent(stop.clone())?;
    }
    let work = async {
        let mut node = Node::bind(config.clone()).await?;
        node.sources = Some(reloader.origin());
        let (address, admin) = (node.address(), node.admin_address());
        info!(
            %address,
            admin = admin.map_or_else(|| "off".to_owned(), |a| a.to_string()),
            node = config.node,
            data = %config.data.display(),
            apps = apps.len(),
            dev_login = config.dev_login_on(),
            version = env!("CARGO_PKG_VERSION"),
            "serving"
        );
        let mut announced = std::pin::pin!(announce(&config, apps, address, admin).fuse());
        let reloaded = node.reloaded();
        let mut running = std::pin::pin!(node.run(stop.clone()));
        loop {
            tokio::select! {
                result = &mut running => break result?,
                result = &mut announced => result?,
                // A terminal that is closed sends this signal, too.
                _ = hangup.recv() => if had_terminal && !io::stderr().is_terminal() {
                    stop.cancel();
                } else {
                    reloader.reload(&reloaded);
                },
            }
        }
        info!("stopped");
        anyhow::Ok(())
    };
    tokio::pin!(work);
    loop {
        tokio::select! {
            result = &mut work => return match result {
                Err(error) if is_stopping && error.is::<Restart>() => Ok(()),
                result => result,
            },
            signal = next_signal(&mut terminate, &mut interrupt) => {
                if is_stopping {
                    eprintln!("hongyan: received a second signal ({signal}), stopping immediately");
                    // All acknowledged messages are on disk.
                    std::process::exit(1);
                }
                info!(signal, "shutting down. Send the signal again to stop immediately");
                // `cancel` has no effect if `hongyan drain` has already begun a drain.
                is_stopping = true;
                stop.cancel();
            }
        }
    }
}

/// Shuts down when standard input is closed. This happens when the parent process ends, even if it is killed.
fn stop_with_parent(stop: CancellationToken) -> io::Result<()> {
    let wait = move || {
        // An error also means that the parent process has ended.
        let _ = io::copy(&mut io::stdin().lock(), &mut io::sink());
        stop.cancel();
    };
    thread::Builder::new().name("parent".into()).spawn(wait).map(|_| ())
}

async fn next_signal(terminate: &mut Signal, interrupt: &mut Signal) -> &'static str {
    tokio::select! {
        _ = terminate.recv() => "SIGTERM",
        _ = interrupt.recv() => "SIGINT",
    }
}

/// In local mode, prints where the node is. The link to the console needs the running node.
async fn announce(
    config: &Config,
    apps: &[App],
    address: SocketAddr,
    admin: Option<SocketAddr>,
) -> anyhow::Result<()> {
    if !config.local {
        return Ok(());
    }
    let mut console = None;
    if admin.is_some() {
        let command = match config.data == Config::default().data {
            true => "hongyan console".to_owned(),
            false => format!("hongyan console --data {}", config.data.display()),
        };
        let config = config.clone();
        console = Some(tokio::task::spawn_blocking(move || console::announcement(&config, &command)).await?);
    }
    Ok(output::line(&banner(config, apps, address, admin, console))?)
}

/// The text that is printed at the start in local mode. `console` is the line about the console.
fn banner(
    config: &Config,
    apps: &[App],
    address: SocketAddr,
    admin: Option<SocketAddr>,
    console: Option<String>,
) -> String {
    let scheme = if config.tls_files().is_some() { "https" } else { "http" };
    let host = if address.ip().is_unspecified() { "localhost".to_owned() } else { url_host(address) };
    let key = apps.first().map_or("none", |app| app.key.as_str());
    let secrets = apps_file::path(&config.data);
    let login = if config.dev_login_on() {
        "Open it and log in with any name"
    } else {
        "Log in with a token: hongyan token --user NAME"
    };
    let mut lines = vec![
        String::new(),
        format!("  {} {} is ready.", bold("Hongyan"), env!("CARGO_PKG_VERSION")),
        String::new(),
        format!("  Chat page   {}", cyan(&format!("{scheme}://{host}:{}/", address.port()))),
        format!("              {login}"),
        format!("  Server API  {scheme}://{host}:{}/docs", address.port()),
        format!("  App key     {key}"),
        format!("  App secret  in {}", secrets.display()),
    ];
    lines.extend(console);
    if let Some(admin) = admin {
        lines.push(format!("  Metrics     http://{admin}/metrics"));
    }
    lines.extend([String::new(), "  Press Ctrl-C to stop.".to_owned(), String::new()]);
    lines.join("\n")
}

fn url_host(address: SocketAddr) -> String {
    match address {
        SocketAddr::V4(v4) => v4.ip().to_string(),
        SocketAddr::V6(v6) => format!("[{}]", v6.ip()),
    }
}

/// The number of connections for which `files` open files are enough. `None` if that is not less than `connections`. Otherwise, clients
/// could use up the files that the store needs.
fn lowered(connections: usize, files: u64) -> Option<usize> {
    let files = usize::try_from(files).unwrap_or(usize::MAX);
    let enough = files.saturating_sub(OTHER_FILES).max(files / 2);
    (enough < connections).then_some(enough)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_start_in_local_mode_creates_an_app() {
        let directory = tempfile::tempdir().unwrap();
        let local = Config { data: directory.path().join("data"), local: true, ..Config::default() };
        let apps = load_apps(&local).unwrap();
        assert_eq!(apps.len(), 1);
        assert_eq!(load_apps(&local).unwrap(), apps);
        let configured = Config { data: directory.path().join("other"), local: false, ..local };
        assert_eq!(load_apps(&configured).unwrap(), []);
        assert!(!configured.data.exists());
    }

    #[test]
    fn connections_leave_enough_files_for_the_store() {
        for (files, connections) in
            [(1_000_000, None), (21_200, None), (21_199, Some(19_999)), (1_024, Some(512))]
        {
            assert_eq!(lowered(20_000, files), connections, "{files}");
        }
    }

    #[test]
    fn the_banner_contains_the_address_but_not_the_secret() {
        let app = App { key: "k1".into(), secret: "s3cr3t-example".into(), ..App::default() };
        let config = Config { local: true, ..Config::default() };
        let text = banner(&config, std::slice::from_ref(&app), "127.0.0.1:8080".parse().unwrap(), None, None);
        assert!(
            text.contains("http://127.0.0.1:8080/") && text.contains("k1") && text.contains("with any name")
        );
        assert!(!text.contains("s3cr3t-example"));
        let open = Config { listen: "[::]:8080".parse().unwrap(), ..config };
        let text = banner(&open, &[app], open.listen, open.admin_listen, None);
        assert!(
            text.contains("http://localhost:8080/")
                && text.contains("hongyan token")
                && text.contains(":9090/metrics")
        );
    }
}
