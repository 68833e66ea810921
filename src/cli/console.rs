//! `hongyan console`: print a link to the console, and list and revoke its logins.

use super::{
    UsageError, app, http, operator, output,
    shown::{Form, Table, WithJson, text, time, warn_of_unconfirmed},
};
use clap::{Args, Subcommand};
use hongyan_admin::answers::{CreatedLink, Login, LoginList, RevokedLogins};
use hongyan_config::{BaseUrl, Config};
use serde_json::{Value, json};
use std::time::{Duration, Instant};

/// How long the link that is printed at a start is valid, in seconds.
const START_LINK_SECONDS: u64 = 3_600;
/// How long a start waits for the node to create that link.
const START_LINK_TIMEOUT: Duration = Duration::from_secs(5);

/// Options of `hongyan console`.
#[derive(Debug, Args)]
pub(super) struct Arguments {
    #[command(subcommand)]
    command: Option<Command>,
    /// What the administrator may do: everything, read without contents and secrets, or manage the app
    /// of --app [default: all]
    #[arg(long, value_parser = ["all", "read", "app"])]
    role: Option<String>,
    /// Key of the only app that the administrator may manage
    #[arg(long, value_name = "KEY", required_if_eq("role", "app"))]
    app: Option<String>,
    /// The administrator's name in the audit log [default: your account]
    #[arg(long)]
    name: Option<String>,
    /// Time until the link expires, such as 30m or 12h. At most 7d
    #[arg(long, value_name = "TIME", default_value = "15m", value_parser = app::seconds)]
    expires: u64,
    /// The address at which the browser reaches the node [default: the admin address, or with console.public
    /// the public one]
    #[arg(long, value_name = "URL")]
    url: Option<String>,
    #[command(flatten)]
    form: Form,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// List the logins, and the links that have not been used
    List(Form),
    /// End a login or a link on all nodes
    Revoke {
        /// Its id, which `console list` shows
        #[arg(required_unless_present = "all")]
        id: Option<String>,
        /// End all logins and links
        #[arg(long, conflicts_with = "id")]
        all: bool,
    },
}

pub(super) fn run(arguments: &Arguments, config: &Config) -> anyhow::Result<()> {
    match &arguments.command {
        None => print_link(arguments, config),
        Some(Command::List(form)) => list(*form, config),
        Some(Command::Revoke { id, .. }) => revoke(id.as_deref(), config),
    }
}

/// Creates a link. Returns its URL and its record.
fn link(
    config: &Config,
    arguments: &Value,
    base: Option<BaseUrl>,
) -> anyhow::Result<(String, WithJson<Login>)> {
    let created: CreatedLink<WithJson<Login>> = operator::run(config, "logins.link", arguments)?;
    let page = match (base, created.console_address) {
        (Some(base), _) => base.join("/console/"),
        (None, Some(public)) => public,
        (None, None) => {
            format!("http://{}/console/", http::connect_address(operator::access(config)?.address))
        }
    };
    // Browsers do not send the fragment, so it is in no access log.
    Ok((format!("{page}#link={}", text(&created.link)), created.login))
}

/// The line about the console for the start of a node or a demo. It has a link only for a terminal, because
/// other output ends up in logs.
///
/// * `command`: the command that prints a link.
pub(super) fn announcement(config: &Config, command: &str) -> String {
    let arguments = json!({ "name": operator::name(), "role": "all", "expires": START_LINK_SECONDS });
    let began = Instant::now();
    while std::io::IsTerminal::is_terminal(&std::io::stdout()) && began.elapsed() < START_LINK_TIMEOUT {
        match link(config, &arguments, None) {
            Ok((url, _)) => {
                return format!(
                    "  Console     {}\n              The link works once. For another one: {command}",
                    output::cyan(&url)
                );
            }
            Err(_) => std::thread::sleep(START_LINK_TIMEOUT / 100),
        }
    }
    format!("  Console     for a link, run: {command}")
}

fn print_link(
    Arguments { role, app, name, expires, url, form, .. }: &Arguments,
    config: &Config,
) -> anyhow::Result<()> {
    let invalid = || UsageError("--url must be a URL such as https://example.com/chat".into());
    let parse = |url: &str| {
        BaseUrl::parse(url.trim_end_matches('/').trim_end_matches("/console")).ok_or_else(invalid)
    };
    let base = url.as_deref().map(parse).transpose()?;

    let role = role.as_deref().unwrap_or(if app.is_some() { "app" } else { "all" });
    let name = name.clone().unwrap_or_else(operator::name);
    let (url, login) =
        link(config, &json!({ "name": name, "role": role, "app": app, "expires": expires }), base)?;

    if !form.json {
        eprintln!("This link works once, until {}:", time(login.typed.expires));
    }
    form.one(&json!({ "url": url, "login": login.json }), || url.clone())
}

fn list(form: Form, config: &Config) -> anyhow::Result<()> {
    let list: LoginList<WithJson<Login>> = operator::run(config, "logins.list", &json!({}))?;
    let mut table = Table::new(form, ["ID", "KIND", "ROLE", "EXPIRES", "CREATED BY", "NAME"], cells);
    table.print(&list.logins)?;
    table.finish("Nobody is signed in.");
    Ok(())
}

fn cells(login: &Login) -> [String; 6] {
    let kind = if login.is_link { "unused link".into() } else { format!("login by {}", text(&login.via)) };
    let role = match &login.app {
        Some(app) => format!("{} {}", text(&login.role), text(app)),
        None => text(&login.role),
    };
    let creator = login.by.as_deref().unwrap_or_default();
    [text(&login.id), kind, role, time(login.expires), text(creator), text(&login.name)]
}

/// Without an id, revokes all.
fn revoke(id: Option<&str>, config: &Config) -> anyhow::Result<()> {
    let revoked: RevokedLogins = match id {
        // Release 0.6 answers without a count.
        Some(id) => {
            RevokedLogins { count: 1, ..operator::run(config, "logins.revoke", &json!({ "id": id }))? }
        }
        None => operator::run(config, "logins.revoke-all", &json!({}))?,
    };
    warn_of_unconfirmed(&revoked.unreachable);
    Ok(output::line(&format!("Revoked: {}.", revoked.count))?)
}
