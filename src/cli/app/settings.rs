//! `hongyan app show` and `hongyan app set`: single settings of an app.

use crate::cli::{
    key_value, operator,
    shown::{Form, text, warn_of_unconfirmed},
};
use clap::Args;
use hongyan_admin::answers::{AppSettings, Setting};
use hongyan_config::{Config, policy::Preset};
use serde_json::{Map, Value, json};
use std::path::PathBuf;

/// Options of `hongyan app show`.
#[derive(Debug, Args)]
pub(in crate::cli) struct Show {
    /// App key. Optional if there is only one app
    key: Option<String>,
    /// Print the secrets
    #[arg(long)]
    show_secret: bool,
    #[command(flatten)]
    form: Form,
}

/// Options of `hongyan app set`.
#[derive(Debug, Args)]
pub(in crate::cli) struct Set {
    /// App key
    key: String,
    /// Settings such as webhooks.messages=https://example.com/hook. `app show` lists their names
    #[arg(
        value_name = "NAME=VALUE",
        value_parser = key_value,
        required_unless_present_any = ["reset", "from_file"]
    )]
    settings: Vec<(String, String)>,
    /// Read a value from a file, which keeps a secret out of the shell's history. Can be repeated
    #[arg(long, value_name = "NAME=FILE", value_parser = key_value)]
    from_file: Vec<(String, String)>,
    /// Give a setting its default. Can be repeated
    #[arg(long, value_name = "NAME")]
    reset: Vec<String>,
    #[command(flatten)]
    form: Form,
}

fn line(setting: &Setting) -> String {
    let value =
        if setting.is_hidden { "(hidden, see --show-secret)".into() } else { setting.value.to_string() };
    format!("{} = {}", text(&setting.name), text(&value))
}

fn print_warnings(app: &AppSettings) {
    for warning in &app.warnings {
        eprintln!("Warning: {}.", text(warning));
    }
    warn_of_unconfirmed(&app.unreachable);
}

/// An app for scripts, with its settings by name. Hidden values are `null`.
fn summary(app: &AppSettings) -> Value {
    let values: Map<_, _> =
        app.settings.iter().map(|setting| (text(&setting.name), setting.value.clone())).collect();
    let mut summary = json!({ "key": app.key, "isStored": app.is_stored, "settings": values });
    if let Some(secret) = &app.secret {
        summary["secret"] = json!(secret);
    }
    summary
}

/// An app for people, with a line for each setting. Values are written as in JSON.
fn describe(app: &AppSettings) -> String {
    let source = if app.is_stored { "Stored in the cluster" } else { "From the configuration of this node" };
    let mut lines = vec![format!("# {source}"), format!("key = {}", json!(app.key))];
    if let Some(secret) = &app.secret {
        lines.push(format!("secret = {}", json!(secret)));
    }
    lines.extend(app.settings.iter().map(line));
    lines.join("\n")
}

pub(super) fn show(Show { key, show_secret, form }: &Show, config: &Config) -> anyhow::Result<()> {
    let operation = if *show_secret { "apps.secrets" } else { "apps.show" };
    let app: AppSettings = operator::run(config, operation, &json!({ "app": key }))?;
    print_warnings(&app);
    form.one(&summary(&app), || describe(&app))
}

pub(super) fn set(
    Set { key, settings, from_file, reset, form }: &Set,
    config: &Config,
) -> anyhow::Result<()> {
    let mut values: Map<_, _> = reset.iter().map(|name| (name.clone(), Value::Null)).collect();
    values.extend(settings.iter().map(|(name, value)| (name.clone(), json!(value))));
    for (name, file) in from_file {
        values.insert(name.clone(), super::read_secret(&PathBuf::from(file))?.into());
    }
    let app: AppSettings = operator::run(config, "apps.set", &json!({ "app": key, "settings": values }))?;
    print_warnings(&app);

    let named = app.settings.iter().filter(|setting| values.contains_key(&setting.name));
    form.one(&summary(&app), || named.map(line).collect::<Vec<_>>().join("\n"))
}

/// The settings that the running node has for an app.
pub(super) fn current(config: &Config, key: &str) -> anyhow::Result<AppSettings> {
    operator::run(config, "apps.show", &json!({ "app": key }))
}

pub(super) fn policy(app: &AppSettings) -> Preset {
    let is_public = app.settings.iter().any(|setting| setting.name == "policy" && setting.value == "public");
    if is_public { Preset::Public } else { Preset::Trusted }
}

/// The names of an app's settings that do not have their defaults.
pub(super) fn non_default(app: &AppSettings) -> Vec<String> {
    let changed = app.settings.iter().filter(|setting| setting.value != setting.default);
    changed.map(|setting| text(&setting.name)).collect()
}
