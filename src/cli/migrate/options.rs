//! The options that the kinds of imports share.

use clap::{Args, ValueEnum};
use hongyan_config::Config;
use hongyan_migrate::input::{self, Encoding, Filter, Options, Source, time};
use std::{num::NonZeroU32, path::PathBuf};

/// Options of all imports.
#[derive(Debug, Args)]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub(in crate::cli) struct Input {
    /// App key. Optional if there is only one app
    #[arg(long, value_name = "KEY")]
    pub app: Option<String>,
    /// Check the input, show its first rows, propose options and count what would be imported, but change
    /// nothing
    #[arg(long)]
    pub dry_run: bool,
    /// Compare the input with what users get, and change nothing. The exit code is 1 if they differ
    #[arg(long, conflicts_with_all = ["dry_run", "rejected"])]
    pub verify: bool,
    /// Print the result of --verify as JSON
    #[arg(long, requires = "verify", conflicts_with_all = ["dry_run", "rejected"])]
    pub json: bool,
    /// The encoding of the input, such as gbk, big5, euc-kr or windows-1252 [default: UTF-8, or what a byte
    /// order mark says]
    #[arg(long, value_name = "NAME", value_parser = encoding)]
    encoding: Option<&'static Encoding>,
    /// Read a column of a table under another name, such as userId=member_id. Can be repeated
    #[arg(long, value_name = "OURS=YOURS", value_parser = pair)]
    column: Vec<(String, String)>,
    /// Read only the rows of a table with this value, such as status=1, or with != those with another one.
    /// Can be repeated
    #[arg(long = "where", value_name = "COLUMN=VALUE", value_parser = filter)]
    filters: Vec<Filter>,
    /// Confirm that this column of a table does not matter, and do not read it. Can be repeated
    #[arg(long, value_name = "COLUMN")]
    ignore: Vec<String>,
    /// Has no effect
    #[arg(long = "strict", hide = true)]
    _strict: bool,
    /// Import a table in spite of this doubt. Can be repeated
    #[arg(long, value_name = "DOUBT", value_parser = input::allowable_doubts())]
    pub allow: Vec<String>,
    /// What to do with rows that a column such as isDeleted marks [default: refuse the table]
    #[arg(long, value_name = "ACTION")]
    deleted: Option<Deleted>,
    /// Accept ids that look rounded and have several names
    #[arg(long)]
    pub trust_ids: bool,
    /// Write the rows that fail to this new CSV file, which can be corrected and imported
    #[arg(long, value_name = "FILE")]
    pub rejected: Option<PathBuf>,
    /// Do not slow down while users chat
    #[arg(long)]
    pub full_speed: bool,
    /// Import at most this many rows per second
    #[arg(long, value_name = "NUMBER")]
    pub limit_rate: Option<NonZeroU32>,
    /// The files to read
    #[arg(value_name = "FILE", required = true)]
    pub files: Vec<PathBuf>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Deleted {
    Skip,
    Import,
}

fn encoding(name: &str) -> Result<&'static Encoding, &'static str> {
    Options::encoding_named(name)
        .ok_or("must be an encoding such as utf-8, gbk, big5, euc-kr, shift_jis or windows-1252")
}

fn pair(text: &str) -> Result<(String, String), &'static str> {
    let (name, value) = text.split_once('=').ok_or("must be a name, = and a value")?;
    Ok((name.trim().into(), value.trim().into()))
}

fn filter(text: &str) -> Result<Filter, &'static str> {
    let (name, value) = pair(text)?;
    if name.ends_with(['<', '>']) || value.starts_with('=') {
        return Err("can only compare with = and !=");
    }
    let value = if value.eq_ignore_ascii_case("null") { String::new() } else { value };
    Ok(Filter { column: name.trim_end_matches('!').trim().into(), is_equal: !name.ends_with('!'), value })
}

impl Input {
    /// `zone`: in minutes east of UTC.
    pub fn options(&self, zone: Option<i32>) -> Options {
        Options {
            encoding: self.encoding,
            columns: self.column.clone(),
            filters: self.filters.clone(),
            ignored: self.ignore.clone(),
            proposes: self.dry_run,
            deleted: self.deleted.map(|action| match action {
                Deleted::Skip => input::Deleted::Skip,
                Deleted::Import => input::Deleted::Import,
            }),
            zone,
            keeps_originals: self.rejected.is_some(),
        }
    }

    pub fn sources(&self, config: &Config) -> Vec<Source> {
        // A container can lack a writable /tmp.
        let is_writable = |path: &PathBuf| rustix::fs::access(path, rustix::fs::Access::WRITE_OK).is_ok();
        let scratch = Some(std::env::temp_dir()).filter(is_writable).unwrap_or_else(|| config.data.clone());
        self.files.iter().map(|path| Source::new(path, &scratch)).collect()
    }
}

/// Options of the tables of members, friends and owners.
#[derive(Debug, Args)]
pub(in crate::cli) struct Relations {
    #[command(flatten)]
    pub input: Input,
    #[command(flatten)]
    pub zone: Zone,
    /// The table is complete for the whole app: withdraw what only earlier imports have made, and what it
    /// lacks
    #[arg(long, conflicts_with_all = ["verify", "json"])]
    pub complete: bool,
    /// Withdraw without asking
    #[arg(long, requires = "complete")]
    pub yes: bool,
}

/// The option for times without a zone.
#[derive(Debug, Args)]
pub(in crate::cli) struct Zone {
    /// Time zone of times that name none, such as +8 or -03:30 [default: refuse such times]
    #[arg(long, value_name = "OFFSET", allow_hyphen_values = true, value_parser = zone)]
    pub timezone: Option<i32>,
}

fn zone(text: &str) -> Result<i32, &'static str> {
    time::parse_zone(text).ok_or("must be hours east of UTC, such as +8 or -03:30")
}
