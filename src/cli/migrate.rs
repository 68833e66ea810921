//! `hongyan migrate`: its options. `crates/features/migrate` reads the input, and the running node imports it.

use super::{UsageError, app, http, operator, output, token};
use crate::admin::access;
use anyhow::{Context as _, bail};
use clap::{Args, Subcommand};
use hongyan_config::{App, BaseUrl, Config};
use hongyan_migrate::{
    batch::{Copying, Outcome, Reason, Settings},
    command::{Admin, Import, Report},
    input::{
        Entry,
        logs::Logs,
        query::{Query, Source},
        rows, time,
    },
};
use std::{num::NonZeroU32, path::PathBuf};

/// How far the history query reaches back, in microseconds: six months.
const QUERY_PERIOD: u64 = 184 * 86_400 * 1_000_000;

/// Commands of `hongyan migrate`.
#[derive(Debug, Subcommand)]
pub(super) enum Command {
    /// Import users and their tokens: CSV or JSON lines with userId, and optionally name, portraitUri and token
    Users(Input),
    /// Import the members of groups: CSV or JSON lines with groupId and userId, and optionally groupName, joinTime and nickname
    Groups {
        #[command(flatten)]
        input: Input,
        #[command(flatten)]
        zone: Zone,
    },
    /// Import profiles: CSV or JSON lines with userId, and optionally userProfile and userExtProfile
    Profiles(Input),
    /// Import friends: CSV or JSON lines with userId and targetId, and optionally remarkName, friendExtProfile and time
    Friends {
        #[command(flatten)]
        input: Input,
        #[command(flatten)]
        zone: Zone,
    },
    /// Import the owners of groups, after their members: CSV or JSON lines with groupId and owner, and optionally managers, groupProfile,
    /// groupExtProfile, permissions and createTime
    Owners {
        #[command(flatten)]
        input: Input,
        #[command(flatten)]
        zone: Zone,
    },
    /// Import messages: from hourly logs, zipped or not, or with --from through the history query
    Messages(Box<Messages>),
}

/// Options of all imports.
#[derive(Debug, Args)]
pub(super) struct Input {
    /// App key. Optional if there is only one app
    #[arg(long, value_name = "KEY")]
    app: Option<String>,
    /// Check the input and count what would be imported, but change nothing
    #[arg(long)]
    dry_run: bool,
    /// Import at most this many rows per second, so that chat is delayed less
    #[arg(long, value_name = "NUMBER")]
    limit_rate: Option<NonZeroU32>,
    /// The files to read
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
}

/// The option for times without a zone.
#[derive(Debug, Args)]
pub(super) struct Zone {
    /// Time zone of times that name none, such as +8 or -03:30 [default: the value of api.timezone]
    #[arg(long, value_name = "OFFSET", allow_hyphen_values = true, value_parser = zone)]
    timezone: Option<i32>,
}

fn zone(text: &str) -> Result<i32, &'static str> {
    time::parse_zone(text).ok_or("must be hours east of UTC, such as +8 or -03:30")
}

impl Zone {
    /// In minutes east of UTC.
    fn minutes(&self, config: &Config) -> i32 {
        self.timezone.unwrap_or(i32::from(config.api.timezone) * 60)
    }
}

/// Options of `hongyan migrate messages`.
#[derive(Debug, Args)]
pub(super) struct Messages {
    #[command(flatten)]
    input: Input,
    #[command(flatten)]
    zone: Zone,
    /// Leave out the messages of this class, such as the commands of your application. Can be repeated
    #[arg(long, value_name = "CLASS")]
    skip_class: Vec<String>,
    /// Query this server API. Each FILE is then a table with conversationType, userId and targetId
    #[arg(long, value_name = "URL")]
    from: Option<String>,
    /// The app's key in the other service [default: the same as here]
    #[arg(long, value_name = "KEY")]
    from_key: Option<String>,
    /// A file with the app's secret in the other service [default: the same secret as here]
    #[arg(long, value_name = "FILE", requires = "from")]
    from_secret_file: Option<PathBuf>,
    /// Query the messages from this time on, such as 2026-01-31 [default: six months ago]
    #[arg(long, value_name = "TIME", requires = "from")]
    since: Option<String>,
    /// Queries per second, with --from
    #[arg(long, value_name = "NUMBER", requires = "from", default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    rate: u32,
    /// Copy the files that messages link to on this host, such as files.example.com or *.example.com. Can be repeated
    #[arg(long, value_name = "HOST", value_parser = host)]
    files_from: Vec<String>,
    /// The same for a host that has a private address or no HTTPS. Can be repeated
    #[arg(long, value_name = "HOST", value_parser = private_host)]
    private_files_from: Vec<String>,
    /// Public address of this service, for the links to copied files [default: files.public_url or mesh.public_url]
    #[arg(long, value_name = "URL")]
    url: Option<String>,
}

fn host(text: &str) -> Result<String, &'static str> {
    let name = text.strip_prefix("*.").unwrap_or(text);
    let is_host = !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || "-._:[]".contains(c));
    is_host
        .then(|| text.to_lowercase())
        .ok_or("must be a host without scheme and path, such as files.example.com")
}

fn private_host(text: &str) -> Result<String, &'static str> {
    if text.starts_with('*') { Err("must be a single host") } else { host(text) }
}

impl Messages {
    fn copying(&self, config: &Config) -> anyhow::Result<Copying> {
        let hosts = [&self.files_from[..], &self.private_files_from].concat();
        let invalid = || UsageError("--url must be a URL such as https://im.example.com".into());
        let given = self.url.as_deref().map(|url| BaseUrl::parse(url).ok_or_else(invalid)).transpose()?;
        let base = given.or_else(|| BaseUrl::configured(config)).map(|base| base.to_string());
        if base.is_none() && config.files.public_url.is_empty() && !hosts.is_empty() {
            bail!(UsageError(
                "the links to copied files need the public address of this service. Name it with --url"
                    .into()
            ));
        }
        Ok(Copying { hosts, private_hosts: self.private_files_from.clone(), base: base.unwrap_or_default() })
    }

    fn source(&self, url: &str, key: &str, app: &App, zone: i32) -> anyhow::Result<Source> {
        let url = BaseUrl::parse(url)
            .ok_or_else(|| UsageError("--from must be a URL such as https://api.example.com".into()))?;
        let secret = match &self.from_secret_file {
            Some(path) => {
                hongyan_pem::read_text(path).with_context(|| format!("cannot read {}", path.display()))?
            }
            None => app.secret.clone(),
        };
        let until = hongyan_hub::now();
        let since = self.since.as_deref().map(|since| time::parse(since, zone)).transpose();
        let since =
            since.map_err(|why| UsageError(format!("--since {why}")))?.unwrap_or(until.minus(QUERY_PERIOD));
        Ok(Source {
            url: url.to_string(),
            key: key.into(),
            secret: secret.trim().into(),
            rate: self.rate,
            since,
            until,
        })
    }

    fn run(&self, mut import: Import<'_>, app: &App, config: &Config) -> anyhow::Result<Report> {
        import.settings.copying = self.copying(config)?;
        let logs = Logs {
            key: self.from_key.clone().unwrap_or_else(|| app.key.clone()),
            zone: self.zone.minutes(config),
        };
        let source =
            self.from.as_deref().map(|url| self.source(url, &logs.key, app, logs.zone)).transpose()?;
        let mut query = source.map(|source| Query::new(source, import.runtime.clone()));
        Ok(import.run(|sink| {
            let mut sink = |place, entry: Entry<hongyan_migrate::batch::Sent>| match entry {
                Entry::Row(sent) if self.skip_class.contains(&sent.class) => {
                    sink(place, Entry::Decided(Outcome::LeftOut(Reason::SkippedClass)))
                }
                entry => sink(place, entry),
            };
            self.input.files.iter().try_for_each(|path| match &mut query {
                Some(query) => query.read_file(path, &mut sink),
                None => logs.read_file(path, &mut sink),
            })
        }))
    }
}

pub(super) fn run(command: &Command, config: &Config) -> anyhow::Result<()> {
    let (table, input) = match command {
        Command::Users(input) => ("users", input),
        Command::Profiles(input) => ("profiles", input),
        Command::Groups { input, .. } => ("groups", input),
        Command::Friends { input, .. } => ("friends", input),
        Command::Owners { input, .. } => ("owners", input),
        Command::Messages(messages) => ("messages", &messages.input),
    };
    operator::access(config)?;
    let apps = app::all(config)?;
    let app = token::select_app(&apps, input.app.as_deref())?;
    if !input.dry_run {
        operator::note(config, "migrate", Some(&app.key), &format!("table={table}"), true);
    }
    let admin = || {
        let found = operator::access(config).map_err(|error| format!("{error:#}"))?;
        Ok(Admin { address: http::connect_address(found.address), header: (access::HEADER, found.token) })
    };
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build()?;
    let settings = Settings { app: app.key.clone(), dry_run: input.dry_run, copying: Copying::default() };
    let import =
        Import { settings, admin: &admin, limit: input.limit_rate, runtime: runtime.handle().clone() };
    let mut files = input.files.iter();
    let report = match command {
        Command::Users(_) => import.run(|sink| files.try_for_each(|path| rows::users(path, sink))),
        Command::Groups { zone, .. } => {
            import.run(|sink| files.try_for_each(|path| rows::members(path, zone.minutes(config), sink)))
        }
        Command::Profiles(_) => import.run(|sink| files.try_for_each(|path| rows::profiles(path, sink))),
        Command::Friends { zone, .. } => {
            import.run(|sink| files.try_for_each(|path| rows::friends(path, zone.minutes(config), sink)))
        }
        Command::Owners { zone, .. } => {
            import.run(|sink| files.try_for_each(|path| rows::owners(path, zone.minutes(config), sink)))
        }
        Command::Messages(messages) => messages.run(import, app, config)?,
    };
    output::line(&report.to_string())?;
    report.problem().map_or(Ok(()), |problem| bail!(problem))
}
