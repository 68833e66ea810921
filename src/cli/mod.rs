//! The command line: parses the arguments, loads the configuration, and runs a command.
//!
//! Exit codes: 0 success; 1 failure; 2 invalid arguments or configuration, and nothing was changed; 3 the
//! node was removed from its cluster.
//!
//! The *service* is the node that the system package installs. Called as `hongyanctl` (*control*), the
//! program uses the configuration of that service.

mod app;
mod audit;
mod backup;
mod bench;
mod certs;
mod check;
mod completions;
mod console;
mod demo;
mod drain;
mod forget;
mod group;
mod health;
mod help;
mod import;
mod installation;
mod invite;
mod keys;
mod local_node;
mod migrate;
mod node;
mod operator;
mod owner;
mod progress;
mod push;
mod reload;
mod repair;
mod rescue;
mod restore;
mod secrets;
mod serve;
mod shown;
mod status;
mod target;
mod token;
mod user;
mod verify;
mod webhooks;
mod why;

use anyhow::{bail, ensure};
use clap::{Args, CommandFactory as _, FromArgMatches as _, Parser, Subcommand};
use hongyan_config::{self as config, Loaded, Problems, Setting, Sources, apps_file::AppsFileError};
use hongyan_http_client::local as http;
use hongyan_support::{UsageError, files, note, output, subprocess};
use std::{path::PathBuf, process::ExitCode};
use target::Target;

const EXIT_FAILURE: u8 = 1;
const EXIT_INVALID_INPUT: u8 = 2;
const EXIT_REMOVED: u8 = 3;

/// Self-hosted instant messaging server.
///
/// Without a command, hongyan runs a node. By default, only this machine can connect to it.
/// Called as hongyanctl, it runs a command for the service of the package.
#[derive(Debug, Parser)]
#[command(name = "hongyan", version)]
struct Arguments {
    #[command(flatten)]
    settings: Settings,
    #[command(subcommand)]
    command: Option<Command>,
}

/// All commands.
#[derive(Debug, Subcommand)]
enum Command {
    /// Run a node (default)
    Serve(serve::Arguments),
    /// Run a cluster of several nodes on this machine, to try it out
    Demo(demo::Arguments),
    /// Print a link that opens the console for administrators once
    Console(console::Arguments),
    /// Create, list and change apps
    #[command(subcommand)]
    App(app::Command),
    /// Print a link with which a user signs in to the chat page once
    Invite(invite::Arguments),
    /// Create a user token for tests
    Token(token::Arguments),
    /// Add nodes to the cluster, and remove them
    #[command(subcommand)]
    Node(node::Command),
    /// Create certificates for links by hand, for example for Kubernetes. Otherwise, use `node invite`
    #[command(subcommand)]
    Certs(certs::Command),
    /// Check that a node can start with this configuration, and print all non-default settings
    Check,
    /// Check whether the local node is alive, for the probe of a container
    Health,
    /// Show the nodes of the cluster, and their problems
    Status(status::Arguments),
    /// Explain what has happened to a message or a user
    Why(why::Arguments),
    /// List, ban, remove, export and erase users
    #[command(subcommand)]
    User(user::Command),
    /// List groups, and change their members
    #[command(subcommand)]
    Group(group::Command),
    /// Show who has changed or read what, newest first
    Audit(audit::Arguments),
    /// Remove erased, recalled and expired content from the files of all nodes now
    Purge,
    /// Drain the local node: move its users to other nodes, then shut down
    Drain(drain::Arguments),
    /// Stop waiting for a node, but let it return. To shut it out, use `node remove`
    Forget(forget::Arguments),
    /// Show the webhooks of the local node, and send failed events again
    Webhooks(webhooks::Arguments),
    /// Test push notifications
    #[command(subcommand)]
    Push(push::Command),
    /// Write a copy of the local node's data to a new directory, while the node runs
    Backup(backup::Arguments),
    /// Verify a backup, and copy it into an empty data directory
    Restore(restore::Arguments),
    /// Read all data of the local node, and name the damaged files. The exit code is 1 if there are any
    Verify,
    /// Copy the messages of another store, for example from files to a database
    Import(import::Arguments),
    /// Import the users, groups and messages of RongCloud into the running local node
    #[command(subcommand)]
    Migrate(migrate::Command),
    /// Repair a damaged store, or replace it with a copy from other nodes
    Repair(repair::Arguments),
    /// Continue the cluster with the data of this node, if no node with complete data can start any more
    Rescue(rescue::Arguments),
    /// Measure the performance on this machine
    Bench(Box<bench::Arguments>),
    /// Print the completion script for a shell
    Completions(completions::Arguments),
    /// Run the echo server that `bench` uses for comparison
    #[command(hide = true)]
    BenchEcho,
    /// Print all configuration keys as JSON, for the manual
    #[command(hide = true)]
    Keys,
}

/// Settings of all commands. They override environment variables and the configuration file.
#[derive(Debug, Args)]
#[command(next_help_heading = "Settings")]
struct Settings {
    /// Configuration file (TOML) [env: HONGYAN_CONFIG]
    #[arg(long, value_name = "FILE", global = true)]
    config: Option<PathBuf>,
    /// Address for clients [default: 127.0.0.1:8080]
    #[arg(long, value_name = "IP:PORT", global = true)]
    listen: Option<String>,
    /// Address for health checks, metrics and administration, or off [default: 127.0.0.1:9090]
    #[arg(long, value_name = "IP:PORT", global = true)]
    admin_listen: Option<String>,
    /// Data directory [default: ./data]
    #[arg(long, value_name = "DIRECTORY", global = true)]
    data: Option<String>,
    /// Allow logins without a token on a loopback address: true, false or auto [default: auto]
    #[arg(long, value_name = "MODE", global = true)]
    #[arg(num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    dev_login: Option<String>,
    /// Set any configuration key, such as limits.content=65536. Can be repeated
    #[arg(long, value_name = "KEY=VALUE", value_parser = key_value, global = true)]
    set: Vec<(String, String)>,
}

fn key_value(text: &str) -> Result<(String, String), &'static str> {
    let (key, value) = text.split_once('=').ok_or("must be KEY=VALUE, such as limits.content=65536")?;
    Ok((key.trim().to_owned(), value.to_owned()))
}

impl Settings {
    /// The configuration file.
    fn file(&self) -> Option<PathBuf> {
        let variable = || std::env::var_os("HONGYAN_CONFIG").filter(|path| !path.is_empty());
        let of_service = || installation::is_control().then(|| installation::CONFIG.into());
        self.config.clone().or_else(|| variable().map(PathBuf::from)).or_else(of_service)
    }

    /// The sources of the configuration.
    fn sources(self) -> Sources {
        let environment: Vec<_> = std::env::vars_os().collect();
        let file = self.file();
        let shorthands = [
            ("--listen", "listen", self.listen),
            ("--admin-listen", "admin_listen", self.admin_listen),
            ("--data", "data", self.data),
            ("--dev-login", "dev_login", self.dev_login),
        ];

        let mut flags = Vec::new();
        for (key, value) in self.set {
            flags.push(Setting { flag: format!("--set {key}"), key, value });
        }
        for (flag, key, value) in shorthands {
            if let Some(value) = value {
                flags.push(Setting { flag: flag.to_owned(), key: key.to_owned(), value });
            }
        }
        Sources { file, environment, flags }
    }
}

/// Runs the program.
pub fn main() -> ExitCode {
    let lists_all = std::env::args_os().nth(1).is_some_and(|word| word == "help");
    let program = if lists_all { Arguments::command() } else { help::by_task(Arguments::command()) };
    let parsed = program.try_get_matches().and_then(|matches| Arguments::from_arg_matches(&matches));
    let arguments = match parsed {
        Ok(arguments) => arguments,
        Err(e) => {
            // clap returns --help and --version as errors, but prints them to standard output.
            let _ = e.print();
            return ExitCode::from(if e.use_stderr() { EXIT_INVALID_INPUT } else { 0 });
        }
    };

    match run(arguments) {
        Ok(()) => ExitCode::SUCCESS,
        Err(e) => {
            note!("hongyan: {e:#}");
            ExitCode::from(exit_code(&e))
        }
    }
}

impl Command {
    const fn uses_admin_listen(&self) -> bool {
        use Command::{Backup, Drain, Forget, Health, Push, Status, Webhooks};
        matches!(self, Backup(_) | Drain(_) | Forget(_) | Health | Push(_) | Status(_) | Webhooks(_))
    }
}

/// Loads the configuration, finds the installation, and runs the command.
fn run(Arguments { settings, command }: Arguments) -> anyhow::Result<()> {
    if let Some(Command::Serve(arguments)) = &command
        && arguments.temporary
        && !installation::is_control()
    {
        return serve::temporary::run(arguments, settings);
    }

    let names_data = settings.data.is_some();
    let names_address = settings.admin_listen.is_some();
    let sources = settings.sources();
    installation::adapt_hints(sources.file.as_deref());

    let command = match command {
        None if installation::is_control() => {
            return Ok(help::by_task(Arguments::command()).name(installation::CONTROL).print_help()?);
        }
        None => Command::Serve(serve::Arguments::default()),
        Some(command) => command,
    };
    if installation::is_control() {
        check_control(&command, &sources)?;
    }

    let mut loaded = config::load(&sources)?;
    if matches!(command, Command::Serve(_) | Command::Check) {
        let mut warnings: Vec<_> = loaded.former_keys().iter().map(ToString::to_string).collect();
        warnings.extend(config::ignored_variables(&sources));
        for warning in warnings.into_iter().chain(config::unusual_https_port(&loaded)) {
            eprintln!("hongyan: warning: {warning}");
        }
    }
    // Makes sure that the command reaches the intended node.
    if command.uses_admin_listen() {
        operator::select_node(&mut loaded, names_data)?;
    }
    if matches!(command, Command::Backup(_) | Command::Drain(_)) && !names_address {
        operator::check_identity(&loaded)?;
    }

    let misses_service = installation::misses_service(&loaded, &sources);
    let writes_directory = command.target() == Target::Directory;
    announce_target(&command, &loaded);
    if misses_service && writes_directory {
        warn_of_missed_service(&command)?;
    }
    prepare_data_directory(&command, &loaded)?;

    dispatch(command, loaded, sources).inspect_err(|_| {
        if misses_service && !writes_directory {
            eprintln!("{}", installation::advice());
        }
    })
}

/// The first step of `hongyanctl`: fails if the configuration is not readable, refuses `serve`, and runs
/// `check` as the user of the service instead of root.
fn check_control(command: &Command, sources: &Sources) -> anyhow::Result<()> {
    let is_root = rustix::process::geteuid().is_root();
    let is_closed = |file: &PathBuf| {
        std::fs::File::open(file).is_err_and(|error| error.kind() == std::io::ErrorKind::PermissionDenied)
    };
    ensure!(!sources.file.as_ref().is_some_and(is_closed), UsageError("run this command with sudo".into()));

    match command {
        Command::Serve(_) => bail!(UsageError("start the service with: sudo systemctl start hongyan".into())),
        Command::Check if is_root => installation::continue_as_service(),
        _ => Ok(()),
    }
}

/// Prints what the command is about to change.
fn announce_target(command: &Command, Loaded { config, .. }: &Loaded) {
    let is_node = matches!(command, Command::Serve(_));
    if !is_node && let Some(line) = command.target().describe(config) {
        eprintln!("{line}");
    }
}

/// Warns that the command writes to `./data`, although the machine has a service. Refuses a join, which would
/// use up its invitation.
fn warn_of_missed_service(command: &Command) -> anyhow::Result<()> {
    if matches!(command, Command::Node(_)) {
        bail!(UsageError(format!("{}. To join with ./data, add --data ./data", installation::advice())));
    }
    eprintln!("Warning: {}", installation::advice());
    Ok(())
}

/// Arranges that the files which root creates belong to the owner of the data directory.
fn prepare_data_directory(command: &Command, Loaded { config, .. }: &Loaded) -> anyhow::Result<()> {
    // A rescue stays root, because it runs systemctl. The node can delete the file of the rescue, whoever
    // owns it.
    if command.target() == Target::Directory && !matches!(command, Command::Rescue(_)) {
        if installation::is_control() {
            installation::create_data_directory(config)?;
        }
        owner::adopt(&config.data);
    } else if matches!(command, Command::Verify | Command::Repair(_)) {
        // Even a check can create directories in a store that was just restored.
        owner::adopt(&config.data);
    }
    Ok(())
}

fn dispatch(command: Command, loaded: Loaded, sources: Sources) -> anyhow::Result<()> {
    match command {
        Command::Serve(arguments) => serve::run(&arguments, loaded, sources),
        Command::Demo(arguments) => demo::run(&arguments, &loaded.config),
        Command::App(command) => app::run(command, &loaded.config),
        Command::Invite(arguments) => invite::run(&arguments, &loaded.config),
        Command::Token(arguments) => token::run(&arguments, &loaded.config),
        Command::Certs(command) => certs::run(&command, &loaded.config),
        Command::Node(command) => node::run(&command, &loaded.config, &sources),
        Command::Check => check::run(&loaded, &sources),
        Command::Health => health::run(&loaded.config),
        Command::Status(arguments) => status::run(&arguments, &loaded.config),
        Command::Why(arguments) => why::run(&arguments, &loaded.config),
        Command::User(command) => user::run(&command, &loaded.config),
        Command::Group(command) => group::run(&command, &loaded.config),
        Command::Audit(arguments) => audit::run(&arguments, &loaded.config),
        Command::Console(arguments) => console::run(&arguments, &loaded.config),
        Command::Purge => Ok(output::advice(&operator::command(&loaded.config, "purge", &[])?)?),
        Command::Drain(arguments) => drain::run(&arguments, &loaded.config),
        Command::Forget(arguments) => forget::run(&arguments, &loaded.config),
        Command::Webhooks(arguments) => webhooks::run(&arguments, &loaded.config),
        Command::Push(command) => push::run(&command, &loaded.config),
        Command::Backup(arguments) => backup::run(&arguments, &loaded.config),
        Command::Restore(arguments) => restore::run(&arguments, &loaded.config),
        Command::Verify => verify::run(&loaded.config),
        Command::Import(arguments) => import::run(&arguments, &loaded.config),
        Command::Migrate(command) => migrate::run(&command, &loaded.config),
        Command::Repair(arguments) => repair::run(&arguments, &loaded.config),
        Command::Rescue(arguments) => rescue::run(&arguments, &loaded.config),
        Command::Bench(arguments) => bench::run(&arguments, &loaded),
        Command::Completions(arguments) => completions::run(&arguments),
        Command::BenchEcho => bench::serve_echo(),
        Command::Keys => keys::run(),
    }
}

fn exit_code(error: &anyhow::Error) -> u8 {
    if error.is::<hongyan_upkeep::cluster_files::Removed>() {
        return EXIT_REMOVED;
    }
    let is_invalid_input = |e: &(dyn std::error::Error + 'static)| {
        e.is::<Problems>()
            || e.is::<UsageError>()
            || matches!(
                e.downcast_ref(),
                Some(AppsFileError::Invalid(_) | AppsFileError::InvalidField { .. })
            )
    };
    if error.chain().any(is_invalid_input) { EXIT_INVALID_INPUT } else { EXIT_FAILURE }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_valid() {
        Arguments::command().debug_assert();
    }

    #[test]
    fn settings_can_precede_and_follow_a_command() {
        let arguments =
            Arguments::try_parse_from(["hongyan", "--data", "a", "serve", "--dev-login", "--set", "node=x"]);
        let settings = arguments.unwrap().settings;
        assert_eq!(settings.data.as_deref(), Some("a"));
        assert_eq!(settings.dev_login.as_deref(), Some("true"));
        assert_eq!(settings.set, [("node".to_owned(), "x".to_owned())]);
        assert!(Arguments::try_parse_from(["hongyan", "--set", "node"]).is_err());
    }

    #[test]
    fn an_invalid_configuration_and_a_failure_have_different_exit_codes() {
        assert_eq!(exit_code(&Problems(Vec::new()).into()), 2);
        assert_eq!(exit_code(&AppsFileError::Invalid(Problems(Vec::new())).into()), 2);
        assert_eq!(exit_code(&anyhow::Error::new(UsageError("x".into())).context("y")), 2);
        assert_eq!(exit_code(&anyhow::anyhow!("disk full")), 1);
    }
}
