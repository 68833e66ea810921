//! `hongyan user`: list, ban, remove, export and erase users.

use super::{
    UsageError, app, operator, output,
    shown::{Form, Table, rows, text, time, until},
};
use anyhow::bail;
use clap::{Args, Subcommand};
use hongyan_config::Config;
use hongyan_support::hints;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// A user.
#[derive(Debug, Args)]
pub(super) struct Which {
    /// User ID
    #[arg(long, value_name = "ID")]
    user: String,
    /// App key. Optional if there is only one app
    #[arg(long, value_name = "KEY")]
    app: Option<String>,
    #[command(flatten)]
    form: Form,
}

/// Options of `hongyan user list`.
#[derive(Debug, Args)]
pub(super) struct List {
    /// Only users whose ID or name contains this text
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,
    /// Only users with this state
    #[arg(long, value_parser = ["banned", "removed"])]
    state: Option<String>,
    /// App key. Optional if there is only one app
    #[arg(long, value_name = "KEY")]
    app: Option<String>,
    #[command(flatten)]
    form: Form,
}

/// Commands of `hongyan user`.
#[derive(Debug, Subcommand)]
pub(super) enum Command {
    /// List the users of an app
    List(List),
    /// Show the user's account, devices, sessions and groups
    Show(Which),
    /// End the user's sessions and refuse new ones for a while. Tokens work again afterwards
    Ban {
        #[command(flatten)]
        which: Which,
        /// How long, such as 30m, 12h or 7d [default: until unban]
        #[arg(long = "for", value_name = "TIME", value_parser = with_unit)]
        seconds: Option<u64>,
    },
    /// End the user's ban
    Unban(Which),
    /// End the user's sessions, tokens, invitations and push registrations. The user can sign in again
    SignOut {
        #[command(flatten)]
        which: Which,
        /// Only the device with this ID, which `user show` lists
        #[arg(long, value_name = "ID")]
        device: Option<String>,
    },
    /// End the user's access for good, and keep what the user has written. `user restore` undoes it
    Remove {
        #[command(flatten)]
        which: Which,
        /// Accept an unknown user, for example one who has never signed in
        #[arg(long)]
        force: bool,
    },
    /// Let a removed user sign in again. Earlier tokens and invitations stay invalid
    Restore(Which),
    /// Print the user's account, links to uploaded files, and messages, as one JSON object per line
    Export {
        #[command(flatten)]
        which: Which,
        /// Accept an unknown user
        #[arg(long)]
        force: bool,
    },
    /// Erase the user's messages, files and account in the whole cluster
    Erase {
        #[command(flatten)]
        which: Which,
        /// Confirm that this cannot be undone
        #[arg(long)]
        yes: bool,
        /// Accept an unknown user
        #[arg(long)]
        force: bool,
    },
}

/// Parses a duration. A bare number could mean days as well as seconds.
fn with_unit(text: &str) -> Result<u64, &'static str> {
    if text.ends_with(|c: char| c.is_ascii_digit()) {
        Err("needs the unit s, m, h or d")
    } else {
        app::seconds(text)
    }
}

fn state(user: &Value) -> String {
    let flag = |field: &str, word: &str| (user[field] == true).then(|| word.to_owned());
    let all = [
        flag("isDeactivated", "deactivated"),
        flag("isRemoved", "removed"),
        until("banned", &user["bannedUntil"]),
    ];
    let all: Vec<_> = all.into_iter().flatten().collect();
    if all.is_empty() { "active".into() } else { all.join(", ") }
}

pub(super) fn run(command: &Command, config: &Config) -> anyhow::Result<()> {
    let (which, name, mut arguments, note) = match command {
        Command::List(arguments) => return list(arguments, config),
        Command::Export { which, force } => return export(which, *force, config),
        Command::Erase { yes: false, .. } => {
            bail!(UsageError("an erasure cannot be undone. Confirm it with --yes".into()))
        }
        Command::Erase { which, force, .. } => return erase(which, *force, config),
        Command::Show(which) => (which, "users.show", json!({}), None),
        Command::Ban { which, seconds } => (which, "users.ban", json!({ "seconds": seconds }), Some("")),
        Command::Unban(which) => (which, "users.unban", json!({}), Some("")),
        Command::SignOut { which, device } => {
            let done =
                if device.is_some() { " The device is signed out." } else { " All devices are signed out." };
            (which, "users.sign-out", json!({ "device": device }), Some(done))
        }
        Command::Remove { which, force } => (
            which,
            "users.remove",
            json!({ "force": force }),
            Some(" The messages are kept. The command `user restore` undoes this."),
        ),
        Command::Restore(which) => {
            (which, "users.restore", json!({}), Some(" Earlier tokens and invitations stay invalid."))
        }
    };
    (arguments["app"], arguments["user"]) = (json!(which.app), json!(which.user));
    let result = operator::run(config, name, &arguments)?;
    if note.is_some() {
        warn_of_absent(&absent(&result), "these nodes get the change only when they are linked again");
    }
    which.form.one(&result, || match note {
        Some(note) => {
            format!("The user {} is {}.{note}", text(&result["user"]["id"]), state(&result["user"]))
        }
        None => describe(&result),
    })
}

fn list(List { search, state: wanted, app, form }: &List, config: &Config) -> anyhow::Result<()> {
    let cells =
        |user: &Value| [text(&user["id"]), state(user), time(&user["registered"]), text(&user["name"])];
    let mut table = Table::new(*form, ["ID", "STATE", "REGISTERED", "NAME"], cells);
    let arguments = json!({ "app": app, "text": search, "state": wanted });
    operator::pages(config, "users.list", arguments, |page| table.print(rows(&page["users"])))?;
    table.finish("No users found.");
    Ok(())
}

fn describe(shown: &Value) -> String {
    let user = &shown["user"];
    let mut lines = vec![("User", text(&user["id"])), ("Name", text(&user["name"])), ("State", state(user))];
    lines.extend(
        [
            ("Registered", &user["registered"]),
            ("Signed out", &shown["tokensFrom"]),
            ("Erased", &shown["erased"]),
        ]
        .map(|(label, at)| (label, time(at))),
    );
    let mut add = |label, field: &str, line: fn(&Value) -> String| {
        lines.extend(rows(&shown[field]).iter().map(|row| (label, line(row))));
    };
    add("Device", "devices", |of| {
        format!(
            "{}  {} ({}, {})",
            text(&of["id"]),
            text(&of["label"]),
            text(&of["via"]),
            time(&of["created"])
        )
    });
    add("Session", "sessions", |of| format!("{} on {}", text(&of["text"]), text(&of["node"])));
    add("Push", "push", text);
    add("Group", "groups", |of| format!("{}  {}", text(&of["id"]), text(&of["name"])));
    add("Refused", "refusals", |of| {
        format!("{}, {}×: {}", time(&of["at"]), of["count"], text(&of["reason"]))
    });
    add("No answer", "unreachable", text);
    if shown["moreGroups"] == true {
        lines.push(("More groups", hints::adapt("hongyan group list --user ID").into()));
    }
    let lines = lines
        .iter()
        .filter(|(_, value)| !value.is_empty())
        .map(|(label, value)| format!("{label:12}{value}"));
    lines.collect::<Vec<_>>().join("\n")
}

/// Prints a warning with the names of the nodes that are not linked, if there are any.
fn warn_of_absent(nodes: &BTreeSet<String>, warning: &str) {
    if !nodes.is_empty() {
        eprintln!("Warning: {warning}: {}", Vec::from_iter(nodes.iter().map(String::as_str)).join(", "));
    }
}

fn absent(result: &Value) -> BTreeSet<String> {
    rows(&result["unreachable"]).iter().map(text).collect()
}

fn erase(which: &Which, force: bool, config: &Config) -> anyhow::Result<()> {
    let arguments = json!({ "app": which.app, "user": which.user, "force": force });
    let result = operator::run(config, "users.erase", &arguments)?;
    warn_of_absent(&absent(&result), "erase the user again when these nodes are linked again");

    let done =
        "The user is erased. To remove the content from the files of all nodes now, run: hongyan purge";
    which.form.one(&json!({ "erased": which.user }), || hints::adapt(done).into())
}

fn export(which: &Which, force: bool, config: &Config) -> anyhow::Result<()> {
    let mut arguments = json!({ "app": which.app, "user": which.user, "force": force, "lines": true });
    let mut away = BTreeSet::new();
    loop {
        let mut page = operator::run(config, "users.export", &arguments)?;
        rows(&page["items"]).iter().filter_map(Value::as_str).try_for_each(output::line)?;
        away.extend(absent(&page));
        if page["next"].is_null() {
            break;
        }
        arguments["after"] = page["next"].take();
    }

    warn_of_absent(&away, "the export can lack data of these nodes, which are not linked");
    Ok(())
}
