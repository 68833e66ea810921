//! `hongyan app`: create, list and change apps.
//!
//! An app is *configured* if it is in the files of one node, and *stored* if the cluster has it. A stored app
//! replaces a configured one with the same key, and receives its later changes.

mod node;
mod settings;

use super::{
    UsageError,
    operator::{self, Audited},
    output,
};
use anyhow::Context as _;
use clap::{Args, Subcommand};
use hongyan_admin::answers::AppListing;
use hongyan_config::{App, Config, Origin, apps_file, former::FormerKey, policy::Preset};
use hongyan_hub::apps::{cluster::Change, fingerprint};
use hongyan_support::note;
use std::path::{Path, PathBuf};

/// Subcommands of `hongyan app`.
#[derive(Debug, Subcommand)]
pub(super) enum Command {
    /// Create an app. A running node loads it within seconds, and so does its cluster
    Create(CreateArguments),
    /// List the apps of this node and of its cluster
    List(ListArguments),
    /// Show all settings of an app
    Show(settings::Show),
    /// Change some settings of an app on all nodes, and keep the others
    Set(settings::Set),
    /// Change the name of an app on all nodes, or replace all its settings
    Update(UpdateArguments),
    /// Refuse the users and back ends of an app on all nodes. Its data is kept
    Disable(Key),
    /// Accept the users and back ends of a disabled app again
    Enable(Key),
    /// Give an app a new secret on all nodes. The old one stays valid for a while
    Rotate(RotateArguments),
    /// Store a configured app of this node in the cluster. It replaces the configured ones of all nodes
    Share(Key),
    /// Remove an app from the cluster. Nodes that have it in their configuration use that again
    Unshare(Key),
}

/// The app that a command changes.
#[derive(Debug, Args)]
pub(super) struct Key {
    /// App key
    key: String,
}

/// Options of `hongyan app create`.
#[derive(Debug, Args)]
pub(super) struct CreateArguments {
    /// Display name
    #[arg(long, default_value = "")]
    name: String,
    /// App key [default: random]
    #[arg(long)]
    key: Option<String>,
    /// File with the secret [default: a random secret]
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// Has no effect
    #[arg(long, hide = true)]
    api_edition: Option<u8>,
    /// Who the users are: "public" limits what strangers can do to each other [default: trusted]
    #[arg(long, value_name = "POLICY", value_parser = ["trusted", "public"])]
    policy: Option<String>,
    /// Print the generated secret
    #[arg(long)]
    show_secret: bool,
    /// Create it on this node only
    #[arg(long)]
    local: bool,
}

/// Options of `hongyan app list`.
#[derive(Debug, Args)]
pub(super) struct ListArguments {
    /// Print the secrets
    #[arg(long)]
    show_secret: bool,
}

/// Options of `hongyan app update`.
#[derive(Debug, Args)]
pub(super) struct UpdateArguments {
    /// App key
    key: String,
    /// Display name
    #[arg(long, required_unless_present = "file")]
    name: Option<String>,
    /// TOML file with the app's table. It replaces all settings, but enables no app and changes no secret.
    /// The policy stays unless the file names one
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
}

/// Options of `hongyan app rotate`.
#[derive(Debug, Args)]
pub(super) struct RotateArguments {
    /// App key
    key: String,
    /// How long earlier secrets and their tokens stay valid, such as 90s, 30m, 12h or 7d. 0 ends them at once
    #[arg(long, value_name = "TIME", default_value = "7d", value_parser = seconds)]
    overlap: u64,
    /// File with the new secret [default: a random secret]
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// Print the new secret
    #[arg(long)]
    show_secret: bool,
}

/// Parses a duration. A number without a unit counts seconds.
pub(super) fn seconds(text: &str) -> Result<u64, &'static str> {
    let units = [('s', 1), ('m', 60), ('h', 3_600), ('d', 86_400)];
    let with_unit = units.into_iter().find_map(|(unit, seconds)| Some((text.strip_suffix(unit)?, seconds)));
    let (number, unit) = with_unit.unwrap_or((text, 1));
    let number: u32 = number.parse().map_err(|_| "must be a whole number with the unit s, m, h or d")?;
    Ok(u64::from(number) * unit)
}

pub(super) fn run(command: Command, config: &Config) -> anyhow::Result<()> {
    match command {
        Command::Create(arguments) => create(&arguments, config),
        Command::List(arguments) => list(arguments.show_secret, config),
        Command::Rotate(arguments) => rotate(&arguments, config),
        Command::Show(arguments) => settings::show(&arguments, config),
        Command::Set(arguments) => settings::set(&arguments, config),
        Command::Update(arguments) => update(arguments, config),
        Command::Disable(Key { key }) => store(&key, Storing::Disabled, config),
        Command::Enable(Key { key }) => store(&key, Storing::Enabled, config),
        Command::Share(Key { key }) => store(&key, Storing::Unchanged, config),
        Command::Unshare(Key { key }) => unshare(&key, config),
    }
}

/// The state in which [`store`] puts an app into the cluster.
enum Storing {
    Disabled,
    Enabled,
    Unchanged,
}

fn store(key: &str, state: Storing, config: &Config) -> anyhow::Result<()> {
    let (disabled, done) = match state {
        Storing::Disabled => (Some(true), "is disabled"),
        Storing::Enabled => (Some(false), "is enabled"),
        Storing::Unchanged => (None, "is stored in the cluster"),
    };
    node::change(config, key, &Change::Update { name: None, disabled, settings: None })?;
    Ok(output::line(&format!("The app {key} {done}."))?)
}

/// Removes an app from the cluster.
fn unshare(key: &str, config: &Config) -> anyhow::Result<()> {
    let is_configured = config.all_apps()?.iter().any(|app| app.key == key);
    node::change(config, key, &Change::Unshare)?;
    output::line(&format!("The app {key} is removed from the cluster."))?;

    if is_configured {
        note!(
            "This node now uses the app from its own files. \
             Settings that only the cluster had, such as webhooks and rules, are gone."
        );
    }
    Ok(())
}

/// Changes the name of an app, or replaces its settings. Afterwards, names the settings that had other values
/// than their defaults and have lost them.
fn update(UpdateArguments { key, name, file }: UpdateArguments, config: &Config) -> anyhow::Result<()> {
    let Some(file) = file else {
        node::change(config, &key, &Change::Update { name, disabled: None, settings: None })?;
        return Ok(output::line(&format!("The app {key} is changed."))?);
    };

    let before = settings::current(config, &key)?;
    let app = apps_file::settings(&file, &key, settings::policy(&before))?;
    let disabled = app.disabled.then_some(true);
    node::change(config, &key, &Change::Update { name, disabled, settings: Some(Box::new(app)) })?;
    output::line(&format!("The app {key} is changed."))?;

    let kept = settings::non_default(&settings::current(config, &key)?);
    if kept.iter().any(|name| name == "disabled") {
        note!("The app is disabled. To enable it, run: hongyan app enable {key}");
    }

    let mut dropped = settings::non_default(&before);
    dropped.retain(|name| !kept.contains(name));
    if !dropped.is_empty() {
        note!(
            "These settings now have their defaults, because the file replaces all settings: {}.\n\
             To change single ones, use: hongyan app set",
            dropped.join(", ")
        );
    }
    Ok(())
}

/// The configured apps, and those of the cluster if a node is running.
pub(super) fn all(config: &Config) -> anyhow::Result<Vec<App>> {
    Ok(combined(config.all_apps()?, &listing(config).stored))
}

/// The values of apps that have no effect on the running node. Empty if that node has not loaded these
/// `configured` apps, because they can be the correction.
pub(super) fn problems(config: &Config, configured: &[App]) -> Vec<String> {
    let listing = node::listing(config).ok().flatten().unwrap_or_default();
    if listing.files == fingerprint(configured) { listing.problems } else { Vec::new() }
}

/// The apps that the running node knows. Empty if it cannot be asked.
fn listing(config: &Config) -> AppListing {
    let listing = node::listing(config);
    listing
        .inspect_err(|error| note!("The apps of the cluster are not known: {error:#}"))
        .ok()
        .flatten()
        .unwrap_or_default()
}

/// The configured `apps` together with the `stored` ones, which replace those with the same key.
fn combined(mut apps: Vec<App>, stored: &[App]) -> Vec<App> {
    for app in stored {
        match apps.iter_mut().find(|configured| configured.key == app.key) {
            Some(configured) => configured.clone_from(app),
            None => apps.push(app.clone()),
        }
    }
    apps
}

fn read_secret(file: &Path) -> anyhow::Result<String> {
    let text = hongyan_pem::read_text(file).with_context(|| format!("cannot read {}", file.display()))?;
    Ok(text.trim().to_owned())
}

impl CreateArguments {
    /// The new app without its key and its secret.
    fn settings(&self) -> App {
        let is_public = self.policy.as_deref() == Some("public");
        App {
            name: self.name.clone(),
            policy: if is_public { Preset::Public } else { Preset::Trusted },
            ..App::default()
        }
    }

    /// Whether another app has this key. The configured apps of other nodes do not matter for a local app.
    fn is_taken(&self, key: &str, known: &AppListing, config: &Config) -> bool {
        let is_used_here = config.apps.iter().chain(&known.stored).any(|app| app.key == key);
        let is_used_by_peer = known.is_cluster && known.taken.contains(key);
        is_used_here || (is_used_by_peer && !self.local)
    }
}

/// Adds an app to `apps.toml`, and stores it in the cluster if there is one.
fn create(arguments: &CreateArguments, config: &Config) -> anyhow::Result<()> {
    if let Some(edition) = arguments.api_edition {
        let former = FormerKey::new("api_edition", &edition.into(), Origin::Flag("--api-edition".into()));
        if let Some(why) = former.refusal() {
            anyhow::bail!(UsageError(why.into()));
        }
        note!("Warning: {former}.");
    }

    let known = listing(config);
    if let Some(key) = &arguments.key
        && arguments.is_taken(key, &known, config)
    {
        return Err(apps_file::AppsFileError::Exists(key.clone()).into());
    }

    let secret = arguments.secret_file.as_deref().map(read_secret).transpose()?;
    if hongyan_upkeep::has_lost_apps(config) {
        note!(
            "Warning: apps.toml had other apps, and was missing or empty. \
             Copy them from a backup if you need them."
        );
    }
    let app = apps_file::create_with(
        &config.data,
        arguments.key.as_deref(),
        secret.as_deref(),
        arguments.settings(),
    )?;
    print_created(&app, arguments, config)?;

    if !arguments.local && (known.is_cluster || config.is_cluster()) {
        share_created(app, config);
    } else {
        node::await_app(config, &app.key);
        operator::note(config, "apps.create", Some(&app.key), &format!("key={}", app.key), Audited::Change);
    }
    Ok(())
}

/// Prints the key and the secret, and explains the policy if the operator has not chosen one.
fn print_created(app: &App, arguments: &CreateArguments, config: &Config) -> anyhow::Result<()> {
    let key = &app.key;
    let secret = if arguments.show_secret {
        app.secret.clone()
    } else {
        format!("in {}", apps_file::path(&config.data).display())
    };
    output::line(&format!("App key     {key}\nApp secret  {secret}"))?;

    if arguments.policy.is_none() {
        note!(
            "The app trusts its users like colleagues. \
             If anybody can sign up, run: hongyan app set {key} policy=public"
        );
    }
    Ok(())
}

/// Stores a new app in the cluster. A failure is only printed, because this node has the app already.
fn share_created(app: App, config: &Config) {
    let key = app.key.clone();
    if let Err(error) = node::change(config, &key, &Change::Create(Box::new(app))) {
        note!("Only this node has the app: {error:#}.\nGive it to the others with: hongyan app share {key}");
    }
}

fn rotate(arguments: &RotateArguments, config: &Config) -> anyhow::Result<()> {
    let secret = match &arguments.secret_file {
        Some(file) => read_secret(file)?,
        None => apps_file::random_secret()?,
    };
    node::change(
        config,
        &arguments.key,
        &Change::Rotate { secret: secret.clone(), overlap: arguments.overlap },
    )?;

    let secret = if arguments.show_secret { &secret } else { "see: hongyan app list --show-secret" };
    let old = match arguments.overlap {
        0 => "invalid, and so are its tokens".to_owned(),
        seconds => format!("valid for {seconds} s, and so are its tokens"),
    };
    Ok(output::line(&format!("App key     {}\nApp secret  {secret}\nOld secret  {old}", arguments.key))?)
}

fn list(show_secrets: bool, config: &Config) -> anyhow::Result<()> {
    let configured = config.all_apps()?;
    let stored = listing(config).stored;
    let apps = combined(configured, &stored);
    if apps.is_empty() {
        note!("No apps found. Create one with: hongyan app create");
        return Ok(());
    }
    if show_secrets {
        operator::note(config, "apps.secrets", None, "", Audited::Read);
    }

    output::line(&table(&apps, show_secrets))?;
    if !stored.is_empty() {
        let keys: Vec<_> = stored.iter().map(|app| app.key.as_str()).collect();
        note!("Stored in the cluster: {}", keys.join(", "));
    }
    Ok(())
}

fn table(apps: &[App], show_secrets: bool) -> String {
    let key_width = apps.iter().map(|app| app.key.len()).max().unwrap_or_default().max("KEY".len());
    let row = |key: &str, state: &str, secret: &str, name: &str| {
        let secret = if show_secrets { format!("  {secret:<32}") } else { String::new() };
        format!("{key:<key_width$}  {state:<8}{secret}  {name}").trim_end().to_owned()
    };

    let mut rows = vec![row("KEY", "STATE", "SECRET", "NAME")];
    for app in apps {
        let state = if app.disabled { "disabled" } else { "enabled" };
        rows.push(row(&app.key, state, &app.secret, &app.name));
    }
    rows.join("\n")
}
