//! `hongyan migrate`: imports the users, groups and messages of another service into the running local node.
//!
//! This module turns the options into an [`Import`]. `crates/features/migrate` reads the input, and sends it
//! to the node's admin address.

mod messages;
mod options;

use super::{
    UsageError, app, http,
    operator::{self, Audited},
    output, token,
};
use crate::admin::access;
use anyhow::bail;
use clap::Subcommand;
use hongyan_config::Config;
use hongyan_migrate::{
    batch::{Mode, Row, Settings},
    command::{Admin, Ending, Import},
    input::rows::{self, Table},
};
use messages::Messages;
use options::{Input, Relations};
use std::{fs, path::Path};

/// Commands of `hongyan migrate`.
#[derive(Debug, Subcommand)]
pub(super) enum Command {
    /// Import users and their tokens: CSV or JSON lines with userId, and optionally name, portraitUri and
    /// token
    Users {
        #[command(flatten)]
        input: Input,
        /// Take tokens from the users who have them, for example from those of a trial app
        #[arg(long, conflicts_with_all = ["verify", "json"])]
        move_tokens: bool,
    },
    /// Import the members of groups: CSV or JSON lines with groupId and userId, and optionally groupName,
    /// joinTime and nickname
    Groups(Relations),
    /// Import profiles: CSV or JSON lines with userId, and optionally userProfile and userExtProfile
    Profiles(Input),
    /// Import friends: CSV or JSON lines with userId and targetId, and optionally remarkName,
    /// friendExtProfile and time
    Friends(Relations),
    /// Import the owners of groups, after their members: CSV or JSON lines with groupId and owner, and
    /// optionally managers, groupProfile, groupExtProfile, permissions and createTime
    Owners(Relations),
    /// Import messages: from hourly logs, zipped or not, or with --from through the history query
    Messages(Box<Messages>),
}

impl Command {
    fn name(&self) -> &'static str {
        match self {
            Self::Users { .. } => "users",
            Self::Groups(_) => "groups",
            Self::Profiles(_) => "profiles",
            Self::Friends(_) => "friends",
            Self::Owners(_) => "owners",
            Self::Messages(_) => "messages",
        }
    }

    fn input(&self) -> &Input {
        match self {
            Self::Users { input, .. } | Self::Profiles(input) => input,
            Self::Groups(relations) | Self::Friends(relations) | Self::Owners(relations) => &relations.input,
            Self::Messages(messages) => &messages.input,
        }
    }

    fn relations(&self) -> Option<&Relations> {
        match self {
            Self::Groups(relations) | Self::Friends(relations) | Self::Owners(relations) => Some(relations),
            Self::Users { .. } | Self::Profiles(_) | Self::Messages(_) => None,
        }
    }

    fn mode(&self) -> Mode {
        let input = self.input();
        match (input.verify, input.dry_run) {
            (true, _) => Mode::Verify,
            (false, true) => Mode::DryRun,
            (false, false) => Mode::Import,
        }
    }

    pub fn writes(&self) -> bool {
        self.mode() == Mode::Import
    }

    /// What the node has to know about this import into the app with this key.
    fn settings(&self, app: &str) -> Settings {
        Settings {
            app: app.to_owned(),
            mode: self.mode(),
            is_complete: self.relations().is_some_and(|relations| relations.complete),
            moves_tokens: matches!(self, Self::Users { move_tokens: true, .. }),
            ..Settings::default()
        }
    }
}

pub(super) fn run(command: &Command, config: &Config) -> anyhow::Result<()> {
    let input = command.input();
    if let Some(rejected) = &input.rejected {
        check_new(rejected)?;
    }
    // Fails if no node runs.
    operator::access(config)?;

    let apps = app::all(config)?;
    let app = token::select_app(&apps, input.app.as_deref())?;
    let settings = command.settings(&app.key);
    if command.writes() {
        operator::note(
            config,
            "migrate",
            Some(&app.key),
            &audit_details(command, &settings),
            Audited::Change,
        );
    }

    let admin = || find_admin(config);
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
    let import = Import {
        settings,
        admin: &admin,
        limit: input.limit_rate,
        yields: !input.full_speed,
        trusts_ids: input.trust_ids,
        allowed: &input.allow,
        is_confirmed: command.relations().is_some_and(|relations| relations.yes),
        is_json: input.json,
        rejected: input.rejected.as_deref(),
        runtime: runtime.handle().clone(),
    };

    let zone = command.relations().and_then(|relations| relations.zone.timezone);
    let Ending { summary, problem } = match command {
        Command::Users { .. } => table(&import, &rows::USERS, input, zone, config)?,
        Command::Groups(_) => table(&import, &rows::MEMBERS, input, zone, config)?,
        Command::Profiles(_) => table(&import, &rows::PROFILES, input, zone, config)?,
        Command::Friends(_) => table(&import, &rows::FRIENDS, input, zone, config)?,
        Command::Owners(_) => table(&import, &rows::OWNERS, input, zone, config)?,
        Command::Messages(messages) => messages.run(import, app, config)?,
    };

    if let Some(summary) = summary {
        output::line(&summary)?;
    }
    match problem {
        Some(problem) => bail!(problem),
        None => Ok(()),
    }
}

/// What the audit log records about an import.
fn audit_details(command: &Command, settings: &Settings) -> String {
    let mut details = format!("table={}", command.name());
    if settings.is_complete {
        details.push_str(" complete");
    }
    if settings.moves_tokens {
        details.push_str(" move-tokens");
    }
    details
}

/// The current admin address and token of the local node.
fn find_admin(config: &Config) -> Result<Admin, String> {
    let node = operator::access(config).map_err(|error| format!("{error:#}"))?;
    Ok(Admin { address: http::connect_address(node.address), header: (access::HEADER, node.token) })
}

/// Imports the input as rows of `table`. `zone` is in minutes east of UTC.
fn table<T: Row>(
    import: &Import<'_>,
    table: &Table<T>,
    input: &Input,
    zone: Option<i32>,
    config: &Config,
) -> Result<Ending, UsageError> {
    let options = input.options(zone);
    table.check(&options).map_err(UsageError)?;
    Ok(import.table(table, &mut input.sources(config), &options))
}

/// Fails before the import if the file for rejected rows cannot be created.
fn check_new(path: &Path) -> Result<(), UsageError> {
    let tried = fs::File::create_new(path).and_then(|_| fs::remove_file(path));
    tried.map_err(|error| {
        UsageError(format!(
            "--rejected must name a new file: {}: {}",
            path.display(),
            hongyan_pem::describe_io(&error)
        ))
    })
}
