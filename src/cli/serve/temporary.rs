//! `hongyan serve --temporary`: a node for the tests of a site.
//!
//! The node gets a new directory with a configuration file of its own. It is therefore not in local mode, and
//! has the defaults of a real installation.
//!
//! Invariants: only the command line configures it. Its first line on standard output is a JSON object, with
//! either its address or an `error`.

use super::Arguments;
use crate::cli::{Settings, output, subprocess::TempDir};
use anyhow::{Context as _, ensure};
use hongyan_config::{
    self as config, App, Config, Setting, Sources,
    app_settings::{self, AppSetting, Type},
    apps_file,
};
use hongyan_hub::Hub;
use hongyan_support::UsageError;
use serde_json::json;
use std::{fmt::Write as _, net::SocketAddr};

const APP_KEY: &str = "test";

/// Where a temporary node differs from others. The command line overrides these settings.
const DEFAULTS: &str = r#"
listen = "127.0.0.1:0"
admin_listen = "127.0.0.1:0"
log.filter = "warn"
# No other node can take over its clients.
sessions.drain_timeout = 0
# The file system for temporary files can be small.
store.reserve = 16
files.reserve = 0
"#;

/// The keys that would put the store outside the temporary directory.
const STORE_KEYS: [&str; 2] = ["data", "store.url"];

/// Runs the node, and then deletes its directory.
pub(in crate::cli) fn run(arguments: &Arguments, settings: Settings) -> anyhow::Result<()> {
    run_in_new_directory(arguments, settings).inspect_err(|error| {
        // The error is also printed to standard error.
        let _ = output::line(&json!({ "error": format!("{error:#}") }).to_string());
    })
}

fn run_in_new_directory(arguments: &Arguments, settings: Settings) -> anyhow::Result<()> {
    let refusal = |flag: &str| UsageError(format!("a temporary node has files of its own. Remove {flag}"));
    ensure!(settings.config.is_none(), refusal("--config"));
    let mut flags = settings.sources().flags;
    if let Some(setting) = flags.iter().find(|setting| STORE_KEYS.contains(&setting.key.as_str())) {
        return Err(refusal(&setting.flag).into());
    }
    let app = new_app(&arguments.set_app)?;

    let directory = TempDir::new_in(&std::env::temp_dir(), "temporary")?;
    let file = directory.path().join("hongyan.toml");
    hongyan_support::disk::replace_private(&file, configuration(&app).as_bytes())
        .with_context(|| format!("cannot write {}", file.display()))?;

    let data = directory.path().join("data").display().to_string();
    flags.push(Setting { flag: "--temporary".into(), key: "data".into(), value: data });
    let sources = Sources { file: Some(file), environment: Vec::new(), flags };
    super::run(arguments, config::load(&sources)?, sources)
}

/// An app with a random secret and these settings.
fn new_app(settings: &[(String, String)]) -> anyhow::Result<App> {
    let mut app = App { key: APP_KEY.into(), secret: apps_file::random_secret()?, ..App::default() };
    for (name, text) in settings {
        let setting = AppSetting::find(name).map_err(UsageError)?;
        setting.set(&mut app, Some(parse(setting, text))).map_err(UsageError)?;
    }

    let problems: Vec<_> = app.problems().iter().map(|(name, why)| format!("{name} {why}")).collect();
    ensure!(problems.is_empty(), UsageError(problems.join(". ")));
    Ok(app)
}

/// A value as `hongyan app set` takes it. Lists and tables can also be JSON, which every language can write.
/// TOML has other tables and escapes.
fn parse(setting: &AppSetting, text: &str) -> toml::Value {
    let is_collection = matches!(setting.kind, Type::List | Type::Table);
    match serde_json::from_str(text) {
        Ok(value @ (toml::Value::Array(_) | toml::Value::Table(_))) if is_collection => value,
        _ => text.into(),
    }
}

/// The text of the configuration file.
fn configuration(app: &App) -> String {
    let credentials = [("key", toml::Value::from(app.key.as_str())), ("secret", app.secret.as_str().into())];
    let mut text = format!("{DEFAULTS}\n[[apps]]\n");
    for (name, value) in credentials.into_iter().chain(app_settings::non_default(app)) {
        let _ = writeln!(text, "{name} = {value}");
    }
    text
}

/// Waits until the node serves, and prints what a test needs to use it.
pub(super) async fn announce(config: &Config, address: SocketAddr, hub: &Hub) -> anyhow::Result<()> {
    hongyan_hub::follow::ready(hub).await;

    let app = config.apps.first().context("the temporary node has no app")?;
    let scheme = if config.tls_files().is_some() { "https" } else { "http" };
    let url = format!("{scheme}://{address}");
    let line = json!({ "url": url, "key": app.key, "secret": app.secret, "data": config.data });

    // The parent can have ended before the node began to watch it.
    ensure!(output::write(&format!("{line}\n"))?, "standard output is closed, so nobody can use the node");
    Ok(())
}
