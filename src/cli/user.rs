//! `hongyan user`: list, ban, remove, export and erase users.

use super::{
    UsageError, app, operator, output,
    shown::{Form, Table, WithJson, refusal, text, time, until, warn_of_absent, warn_of_unconfirmed},
};
use anyhow::bail;
use clap::{Args, Subcommand};
use hongyan_admin::answers::{Erasure, ExportPage, User, UserChange, UserDetails, UserPage};
use hongyan_config::Config;
use hongyan_support::hints;
use serde_json::{Value, json};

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
    /// Remove the user's name and picture, and delete the picture's file
    ResetProfile(Which),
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

impl Which {
    /// The arguments of an operation: `further` ones, and those that name the user.
    fn arguments(&self, mut further: Value) -> Value {
        further["app"] = json!(self.app);
        further["user"] = json!(self.user);
        further
    }
}

pub(super) fn run(command: &Command, config: &Config) -> anyhow::Result<()> {
    match command {
        Command::List(arguments) => list(arguments, config),
        Command::Show(which) => show(which, config),
        Command::Ban { which, seconds } => {
            change(which, "users.ban", json!({ "seconds": seconds }), "", config)
        }
        Command::Unban(which) => change(which, "users.unban", json!({}), "", config),
        Command::SignOut { which, device } => {
            let note =
                if device.is_some() { " The device is signed out." } else { " All devices are signed out." };
            change(which, "users.sign-out", json!({ "device": device }), note, config)
        }
        Command::ResetProfile(which) => {
            change(which, "users.reset-profile", json!({}), " The name and the picture are removed.", config)
        }
        Command::Remove { which, force } => {
            let note = " The messages are kept. The command `user restore` undoes this.";
            change(which, "users.remove", json!({ "force": force }), note, config)
        }
        Command::Restore(which) => {
            let note = " Earlier tokens and invitations stay invalid.";
            change(which, "users.restore", json!({}), note, config)
        }
        Command::Export { which, force } => export(which, *force, config),
        Command::Erase { yes: false, .. } => {
            bail!(UsageError("an erasure cannot be undone. Confirm it with --yes".into()))
        }
        Command::Erase { which, force, .. } => erase(which, *force, config),
    }
}

fn state(user: &User) -> String {
    let mut states = Vec::new();
    if user.is_deactivated {
        states.push("deactivated".to_owned());
    }
    if user.is_removed {
        states.push("removed".to_owned());
    }
    if let Some(end) = user.banned_until {
        states.push(until("banned", end));
    }
    if states.is_empty() { "active".into() } else { states.join(", ") }
}

fn list(List { search, state: wanted, app, form }: &List, config: &Config) -> anyhow::Result<()> {
    let cells = |user: &User| {
        let registered = user.registered.map_or_default(time);
        [text(&user.id), state(user), registered, text(&user.name)]
    };
    let mut table = Table::new(*form, ["ID", "STATE", "REGISTERED", "NAME"], cells);

    let arguments = json!({ "app": app, "text": search, "state": wanted });
    operator::pages(config, "users.list", arguments, |page: UserPage<WithJson<User>>| {
        table.print(&page.users)
    })?;
    table.finish("No users found.");
    Ok(())
}

fn show(which: &Which, config: &Config) -> anyhow::Result<()> {
    let details: WithJson<UserDetails> = operator::run(config, "users.show", &which.arguments(json!({})))?;
    which.form.one(&details.json, || describe(&details.typed))
}

fn describe(details: &UserDetails) -> String {
    let mut lines = Vec::new();
    for (label, value) in [account_fields(details), list_fields(details)].concat() {
        if !value.is_empty() {
            lines.push(format!("{label:12}{value}"));
        }
    }
    lines.join("\n")
}

/// The labels and values that a user has once.
fn account_fields(
    UserDetails { user, tokens_from, erased, .. }: &UserDetails,
) -> Vec<(&'static str, String)> {
    vec![
        ("User", text(&user.id)),
        ("Name", text(&user.name)),
        ("State", state(user)),
        ("Registered", user.registered.map_or_default(time)),
        ("Signed out", tokens_from.map_or_default(time)),
        ("Erased", erased.map_or_default(time)),
    ]
}

/// A label and a value for each element of the user's lists.
fn list_fields(details: &UserDetails) -> Vec<(&'static str, String)> {
    let mut fields = Vec::new();
    for device in &details.devices {
        let origin = format!("{}, {}", text(&device.via), time(device.created));
        fields.push(("Device", format!("{}  {} ({origin})", text(&device.id), text(&device.label))));
    }
    for session in &details.sessions {
        fields.push(("Session", format!("{} on {}", text(&session.text), text(&session.node))));
    }
    fields.extend(details.push.iter().map(|service| ("Push", text(service))));
    for group in &details.groups {
        fields.push(("Group", format!("{}  {}", text(&group.id), text(&group.name))));
    }
    fields.extend(details.refusals.iter().map(|refused| ("Refused", refusal(refused))));
    fields.extend(details.unreachable.iter().map(|node| ("No answer", text(node))));

    if details.more_groups {
        fields.push(("More groups", hints::adapt("hongyan group list --user ID").into()));
    }
    fields
}

/// Runs an operation that changes the user's access. Prints the new state, followed by `note`.
fn change(
    which: &Which,
    operation: &str,
    arguments: Value,
    note: &str,
    config: &Config,
) -> anyhow::Result<()> {
    let answer: WithJson<UserChange> = operator::run(config, operation, &which.arguments(arguments))?;
    let UserChange { user, unreachable } = &answer.typed;
    warn_of_unconfirmed(unreachable);
    which.form.one(&answer.json, || format!("The user {} is {}.{note}", text(&user.id), state(user)))
}

fn erase(which: &Which, force: bool, config: &Config) -> anyhow::Result<()> {
    let erasure: Erasure = operator::run(config, "users.erase", &which.arguments(json!({ "force": force })))?;
    warn_of_absent(&erasure.unreachable, "erase the user again when these nodes are linked again");

    let done =
        "The user is erased. To remove the content from the files of all nodes now, run: hongyan purge";
    which.form.one(&json!({ "erased": which.user }), || hints::adapt(done).into())
}

fn export(which: &Which, force: bool, config: &Config) -> anyhow::Result<()> {
    let mut arguments = which.arguments(json!({ "force": force, "lines": true }));
    let mut unreachable = Vec::new();
    loop {
        let page: ExportPage = operator::run(config, "users.export", &arguments)?;
        page.items.iter().filter_map(Value::as_str).try_for_each(output::line)?;
        unreachable.extend(page.unreachable);
        let Some(next) = page.next else { break };
        arguments["after"] = next.into();
    }

    warn_of_absent(&unreachable, "the export can lack data of these nodes, which are not linked");
    Ok(())
}
