//! `hongyan group`: list groups and discussions, and change their members and owners.

use super::{
    operator, output,
    shown::{Form, Table, rows, text, time, until},
};
use clap::{Args, Subcommand};
use hongyan_config::Config;
use serde_json::{Value, json};

/// A group or discussion.
#[derive(Debug, Args)]
pub(super) struct Which {
    /// Group ID
    #[arg(long, value_name = "ID")]
    group: String,
    /// App key. Optional if there is only one app
    #[arg(long, value_name = "KEY")]
    app: Option<String>,
    #[command(flatten)]
    form: Form,
}

/// Some members of a group.
#[derive(Debug, Args)]
pub(super) struct Members {
    #[command(flatten)]
    which: Which,
    /// User ID. Can be repeated
    #[arg(long = "user", value_name = "ID", required = true)]
    users: Vec<String>,
}

/// Options of `hongyan group list`.
#[derive(Debug, Args)]
pub(super) struct List {
    /// Only groups whose ID or name contains this text
    #[arg(long, value_name = "TEXT")]
    search: Option<String>,
    /// Only the groups of this user
    #[arg(long, value_name = "ID")]
    user: Option<String>,
    /// App key. Optional if there is only one app
    #[arg(long, value_name = "KEY")]
    app: Option<String>,
    #[command(flatten)]
    form: Form,
}

/// Commands of `hongyan group`.
#[derive(Debug, Subcommand)]
pub(super) enum Command {
    /// List the groups of an app, and the discussions that its users have created
    List(List),
    /// Show a group and its members
    Show(Which),
    /// Add members to a group
    Add {
        #[command(flatten)]
        members: Members,
        /// Create the group with this name if it does not exist
        #[arg(long)]
        name: Option<String>,
    },
    /// Remove members from a group. They keep the history of their membership
    Remove(Members),
    /// Make a member the owner of a group. A group without an owner becomes a hosted group
    Transfer {
        #[command(flatten)]
        which: Which,
        /// User ID of the new owner
        #[arg(long, value_name = "ID")]
        user: String,
    },
    /// Dismiss a group. Its members keep their history
    Dismiss(Which),
}

pub(super) fn run(command: &Command, config: &Config) -> anyhow::Result<()> {
    let (Members { which, users }, operation, name, done) = match command {
        Command::List(arguments) => return list(arguments, config),
        Command::Show(which) => return show(which, config),
        Command::Transfer { which: Which { group, app, form }, user } => {
            operator::run(config, "groups.transfer", &json!({ "app": app, "group": group, "user": user }))?;
            return form.one(&json!({ "group": group, "owner": user }), || {
                format!("The owner of {group} is {user}")
            });
        }
        Command::Dismiss(Which { group, app, form }) => {
            operator::run(config, "groups.dismiss", &json!({ "app": app, "group": group }))?;
            return form.one(&json!({ "group": group }), || format!("Dismissed {group}"));
        }
        Command::Add { members, name } => (members, "groups.add", name.as_ref(), "Added to"),
        Command::Remove(members) => (members, "groups.remove", None, "Removed from"),
    };
    operator::run(
        config,
        operation,
        &json!({ "app": which.app, "group": which.group, "users": users, "name": name }),
    )?;
    which.form.one(&json!({ "group": which.group, "users": users }), || {
        format!("{done} {}: {}", which.group, users.join(", "))
    })
}

fn list(List { search, user, app, form }: &List, config: &Config) -> anyhow::Result<()> {
    let mut table = Table::new(*form, ["ID", "KIND", "NAME"], |group| {
        ["id", "kind", "name"].map(|field| text(&group[field]))
    });
    let arguments = json!({ "app": app, "text": search, "user": user });
    operator::pages(config, "groups.list", arguments, |page| table.print(rows(&page["groups"])))?;
    table.finish("No groups found.");
    Ok(())
}

fn show(Which { group, app, form }: &Which, config: &Config) -> anyhow::Result<()> {
    let (mut shown, mut members) = (Value::Null, Vec::new());
    operator::pages(config, "groups.show", json!({ "app": app, "group": group }), |page| {
        members.extend_from_slice(rows(&page["members"]));
        shown = json!({ "group": page["group"], "isMuted": page["isMuted"], "hosted": page["hosted"] });
        Ok(true)
    })?;
    if form.json {
        shown["members"] = members.into();
        return Ok(output::line(&shown.to_string())?);
    }
    let [id, kind, name] = ["id", "kind", "name"].map(|field| text(&shown["group"][field]));
    let muted = if shown["isMuted"] == true { ", all muted" } else { "" };
    let owner =
        shown["hosted"].get("owner").map(|owner| format!("Owner    {}\n", text(owner))).unwrap_or_default();
    output::line(&format!(
        "Group    {id} ({kind})\nName     {name}\n{owner}Members  {}{muted}\n",
        members.len()
    ))?;
    if shown["hosted"].is_object() {
        let cells = |member: &Value| {
            let [id, state, joined, name] = cells(member);
            [id, text(&member["role"]), state, joined, name]
        };
        return Table::new(*form, ["ID", "ROLE", "STATE", "JOINED", "NAME"], cells).print(&members).map(drop);
    }
    Table::new(*form, ["ID", "STATE", "JOINED", "NAME"], cells).print(&members).map(drop)
}

fn cells(member: &Value) -> [String; 4] {
    let removed = (member["isRemoved"] == true).then(|| "removed".to_owned());
    let state = removed.or_else(|| until("muted", &member["mutedUntil"])).unwrap_or_else(|| "active".into());
    [text(&member["id"]), state, time(&member["joined"]), text(&member["name"])]
}
