//! `hongyan migrate messages`: imports the messages of another service, from its log files or, with `--from`,
//! through the history query of its server API.

use super::options::{Input, Zone};
use anyhow::{Context as _, bail};
use clap::Args;
use hongyan_config::{App, BaseUrl, Config};
use hongyan_core::time::DAY;
use hongyan_migrate::{
    batch::{Copying, Field, Outcome, Reason, Sent},
    command::{Ending, Import},
    input::{
        self, Entry, Options, Sink,
        logs::Logs,
        query::{Query, Source},
        rows, time,
    },
};
use hongyan_support::UsageError;
use std::{path::PathBuf, time::Duration};

/// How far the history query reaches back: six months.
const QUERY_PERIOD: Duration = DAY.saturating_mul(184);

/// Options of `hongyan migrate messages`.
#[derive(Debug, Args)]
pub(in crate::cli) struct Messages {
    #[command(flatten)]
    pub input: Input,
    #[command(flatten)]
    zone: Zone,
    /// Leave out the messages of this class, such as the commands of your application. Can be repeated
    #[arg(long, value_name = "CLASS")]
    skip_class: Vec<String>,
    /// Query this server API. Each FILE is then a table with conversationType, userId and targetId
    #[arg(long, value_name = "URL", conflicts_with = "rejected")]
    from: Option<String>,
    /// The app's key in the other service [default: the same as here]
    #[arg(long, value_name = "KEY")]
    from_key: Option<String>,
    /// A file with the app's secret in the other service [default: the same secret as here]
    #[arg(long, value_name = "FILE", requires = "from")]
    from_secret_file: Option<PathBuf>,
    /// Query the messages from this time on, such as 2026-01-31, in the zone of --timezone or
    /// api.timezone [default: six months ago]
    #[arg(long, value_name = "TIME", requires = "from")]
    since: Option<String>,
    /// Queries per second, with --from
    #[arg(long, value_name = "NUMBER", requires = "from", default_value_t = 10)]
    #[arg(value_parser = clap::value_parser!(u32).range(1..=10_000))]
    rate: u32,
    /// Copy the files that messages link to on this host, such as files.example.com or *.example.com. Can be
    /// repeated
    #[arg(long, value_name = "HOST", value_parser = host)]
    files_from: Vec<String>,
    /// The same for a host that has a private address or no HTTPS. Can be repeated
    #[arg(long, value_name = "HOST", value_parser = private_host)]
    private_files_from: Vec<String>,
    /// Public address of this service, for the links to copied files [default: files.public_url or
    /// mesh.public_url]
    #[arg(long, value_name = "URL")]
    url: Option<String>,
}

fn host(text: &str) -> Result<String, &'static str> {
    let name = text.strip_prefix("*.").unwrap_or(text);
    let is_host = !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || "-._:[]".contains(c));
    if !is_host {
        return Err("must be a host without scheme and path, such as files.example.com");
    }
    Ok(text.to_lowercase())
}

fn private_host(text: &str) -> Result<String, &'static str> {
    if text.starts_with('*') { Err("must be a single host") } else { host(text) }
}

impl Messages {
    /// Which linked files are copied, and the address in the links to the copies.
    fn copying(&self, config: &Config) -> anyhow::Result<Copying> {
        let hosts = [&self.files_from[..], &self.private_files_from].concat();
        let invalid = || UsageError("--url must be a URL such as https://im.example.com".into());
        let given = self.url.as_deref().map(|url| BaseUrl::parse(url).ok_or_else(invalid)).transpose()?;
        let base = given.or_else(|| BaseUrl::configured(config)).map(|base| base.to_string());

        let has_address = base.is_some() || !config.files.public_url.is_empty();
        let copies_files = !hosts.is_empty() && !self.input.verify;
        if copies_files && !has_address {
            bail!(UsageError(
                "the links to copied files need the public address of this service. Name it with --url"
                    .into()
            ));
        }
        Ok(Copying { hosts, private_hosts: self.private_files_from.clone(), base: base.unwrap_or_default() })
    }

    /// The server API at `url`, and the period to query. `zone` is in minutes east of UTC.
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
        let since = match &self.since {
            Some(text) => time::parse(text, zone).map_err(|why| UsageError(format!("--since {why}")))?,
            None => {
                let since = until.minus(QUERY_PERIOD);
                eprintln!(
                    "The query covers the time since {}. If your plan keeps older messages, add --since.",
                    Field::Time(Some(since))
                );
                since
            }
        };

        Ok(Source {
            url: url.to_string(),
            key: key.into(),
            secret: secret.trim().into(),
            rate: self.rate,
            since,
            until,
        })
    }

    /// Fails if an option does not apply to this input.
    fn check_options(&self, options: &Options) -> anyhow::Result<()> {
        let has_table_options =
            !options.columns.is_empty() || !options.filters.is_empty() || options.deleted.is_some();
        if has_table_options && self.from.is_none() {
            bail!(UsageError("--column, --where and --deleted apply to tables, not to logs".into()));
        }
        Ok(rows::CONVERSATIONS.check(options).map_err(UsageError)?)
    }

    /// Leaves a message out if `--skip-class` names its class.
    fn apply_skip_class(&self, entry: Entry<Sent>) -> Entry<Sent> {
        match entry {
            Entry::Row(sent) if self.skip_class.contains(&sent.class) => {
                Entry::Decided(Outcome::LeftOut(Reason::SkippedClass))
            }
            entry => entry,
        }
    }

    /// Imports the messages of the log files or, with `--from`, those that the history query returns for the
    /// conversations in the tables.
    pub fn run(&self, mut import: Import<'_>, app: &App, config: &Config) -> anyhow::Result<Ending> {
        import.settings.copying = self.copying(config)?;
        let options = self.input.options(self.zone.timezone);
        self.check_options(&options)?;

        let logs = Logs { key: self.from_key.clone().unwrap_or_else(|| app.key.clone()), options };
        let mut query = None;
        let mut tables = Vec::new();
        if let Some(url) = &self.from {
            let zone = self.zone.timezone.unwrap_or(i32::from(config.api.timezone) * 60);
            let source = self.source(url, &logs.key, app, zone)?;
            tables = self.input.sources(config);
            query = Some(Query::new(source, import.runtime.clone()));
        }

        let read_input = |tables: &mut [input::Source], sink: Sink<'_, Sent>| {
            let mut filtered = |place, entry| sink(place, self.apply_skip_class(entry));
            let Some(query) = &mut query else {
                return self.input.files.iter().try_for_each(|path| logs.read_file(path, &mut filtered));
            };
            tables.iter_mut().try_for_each(|table| query.read_table(table, &logs.options, &mut filtered))
        };

        // `files.public_url` takes precedence in the links.
        let base = if config.files.public_url.is_empty() {
            &import.settings.copying.base
        } else {
            &config.files.public_url
        };
        Ok(import.messages(&mut tables, &logs.options, read_input, self.url.is_some().then_some(base)))
    }
}
