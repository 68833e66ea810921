//! Makes a backup every `backup.every`, verifies the earlier ones, and deletes old ones. The backups themselves are its only record.

use super::{
    PAUSE_FACTOR,
    backups::{Backups, explain},
    blocking,
    metrics::Metrics,
    now,
};
use crate::status::BackupStatus;
use hongyan_backup::{Member, Series, State};
use hongyan_config::{Config, apps_file};
use hongyan_support::{calendar, disk, pace::Pace};
use parking_lot::Mutex;
use std::{
    collections::BTreeSet, fs, os::unix::fs::MetadataExt as _, path::PathBuf, sync::Arc, time::Duration,
};
use tokio::time::sleep;

const LOG: &str = "hongyan::node::upkeep::schedule";
const TICK: Duration = Duration::from_secs(1);
/// How often the backups are listed.
const LIST_EVERY: Duration = Duration::from_secs(60);
/// The first and the longest time until a failed backup is repeated.
const RETRY: [Duration; 2] = [Duration::from_secs(60), Duration::from_secs(3_600)];
/// A backup is late after half of `backup.every`, but not before this many seconds.
const MIN_GRACE: u64 = 60;

#[derive(Default)]
struct Known {
    /// Newest first.
    members: Vec<Member>,
    /// Those that rotation leaves, because `apps.toml` may have lost an app by accident.
    with_lost_apps: Vec<PathBuf>,
    /// Why the last attempt has failed.
    failure: Option<String>,
}

/// The scheduled backups of a node.
pub struct Schedule {
    config: Config,
    backups: Arc<Backups>,
    metrics: Arc<Metrics>,
    started: u64,
    known: Mutex<Known>,
}

impl Known {
    /// The newest backup that can be restored.
    fn newest(&self) -> Option<&Member> {
        self.members.iter().find(|member| member.is_usable())
    }

    /// Times are in seconds. `started`: when the node has started.
    fn problems(&self, node: &str, every: u64, started: u64, now: u64) -> Vec<String> {
        let mut problems =
            Vec::from_iter(self.failure.iter().map(|why| format!("the backup of {node} has failed: {why}")));
        let due = self.newest().map_or(started, |newest| newest.at + every);
        if now > due + MIN_GRACE.max(every / 2) {
            problems.push(format!(
                "the backup of {node} is late. It was due at {} UTC",
                calendar::format(due.cast_signed())
            ));
        }
        if let Some(Member { path, state: State::Lacking(what), .. }) = self.newest() {
            problems.push(format!("{} is not complete: {what}", path.display()));
        }
        problems.extend(self.with_lost_apps.iter().map(|path| {
            format!("the backup {} is kept, because its apps.toml has an app that {node} no longer has. Copy that app back, or delete the backup", path.display())
        }));
        for Member { path, state, .. } in &self.members {
            if let State::Damaged(what) = state {
                problems.push(format!(
                    "the backup {} is damaged: {what}. Check its disk, and delete it",
                    path.display()
                ));
            }
        }
        problems
    }
}

impl Schedule {
    pub(super) fn new(config: &Config, backups: &Arc<Backups>, metrics: &Arc<Metrics>) -> Arc<Self> {
        Arc::new(Self {
            config: config.clone(),
            backups: backups.clone(),
            metrics: metrics.clone(),
            started: now(),
            known: Mutex::default(),
        })
    }

    /// `backup.every`, but at least the resolution of the names.
    fn every(&self) -> Duration {
        self.config.backup.every.max(TICK)
    }

    /// The newest complete backup.
    pub fn status(&self) -> BackupStatus {
        let known = self.known.lock();
        let last = known.members.iter().find(|member| member.state == State::Complete);
        BackupStatus {
            at: last.map(|last| last.at),
            directory: last.map(|last| last.path.display().to_string()),
        }
    }

    pub(super) fn problems(&self) -> Vec<String> {
        self.known.lock().problems(&self.config.node, self.every().as_secs(), self.started, now())
    }

    /// Never returns.
    pub async fn run(self: Arc<Self>) {
        // Beside the backups, so that the metrics also show one that hangs.
        let publish = async {
            loop {
                self.metrics.backed_up.set(self.status().at.unwrap_or_default() as usize);
                self.metrics.backup_problems.set(self.problems().len());
                sleep(TICK).await;
            }
        };
        tokio::join!(publish, self.back_up_when_due());
    }

    async fn back_up_when_due(self: &Arc<Self>) {
        let job = self.backups.hub().jobs().register("backup");
        let mut pause = Duration::ZERO;
        let mut retry = RETRY[0];
        loop {
            let run = job.due(pause).await;
            pause =
                if self.backups.has_started() { LIST_EVERY.min(self.every() / 4).max(TICK) } else { TICK };

            let result = self.attempt(run.is_requested()).await;
            let failure = result.as_ref().err().map(|error| format!("{error:#}"));
            self.known.lock().failure.clone_from(&failure);
            run.finish(&result);

            if let Some(error) = failure {
                tracing::error!(target: LOG, error, "a scheduled backup has failed. The node tries again");
                pause = retry.min(self.every());
                retry = RETRY[1].min(2 * retry);
            } else {
                retry = RETRY[0];
            }
        }
    }

    /// Lists the backups, and writes one if that is due or requested.
    async fn attempt(self: &Arc<Self>, is_requested: bool) -> anyhow::Result<()> {
        self.backups.store()?;
        let series = blocking(self, |this| this.series()).await?;
        let state = (self.clone(), series.clone());
        let members = blocking(&state, |(this, series)| this.list(&series)).await?;
        let is_due = self
            .known
            .lock()
            .newest()
            .is_none_or(|newest| newest.at.abs_diff(now()) >= self.every().as_secs());
        if !(is_due || is_requested) || !self.backups.has_started() {
            return Ok(());
        }
        // Deletes only unfinished backups. Old ones are deleted after a new backup has succeeded.
        blocking(&members, |members| Series::rotate(&members, usize::MAX).map_err(explain)).await?;
        let (path, chain, sharing) = series.next(&members, now());
        let lacks = self.backups.write(path.clone(), sharing, chain).await?;
        tracing::info!(target: LOG, directory = %path.display(), lacks, "a scheduled backup was written");
        let (pace, _stop) = Pace::guarded(PAUSE_FACTOR);
        blocking(&state, move |(this, series)| {
            Series::verify(&members, &pace).map_err(explain)?;
            let mut members = this.list(&series)?;
            members.retain(|member| !this.known.lock().with_lost_apps.contains(&member.path));
            Series::rotate(&members, this.config.backup.keep).map_err(explain)?;
            this.list(&series).map(drop)
        })
        .await
    }

    /// Blocks.
    fn series(&self) -> anyhow::Result<Series> {
        let file = self.config.data_directory().store().backup_id();
        let stored = match fs::read(&file) {
            Err(error) if disk::is_passing(&error) => return Err(error.into()),
            read => read.ok().and_then(|id| u32::from_str_radix(std::str::from_utf8(&id).ok()?, 16).ok()),
        };
        let id = format!("{:08x}", stored.map_or_else(getrandom::u32, Ok)?);
        if stored.is_none() {
            disk::replace(&file, id.as_bytes())?;
        }
        Ok(Series {
            directory: std::path::absolute(&self.config.backup.to)?,
            id: format!("{}-{id}", self.config.node),
        })
    }

    /// Lists the backups, also for the status. Blocks.
    fn list(&self, series: &Series) -> anyhow::Result<Vec<Member>> {
        let members = series.list(now()).map_err(explain)?;
        self.require_mounted(series)?;
        let with_lost_apps = self.with_lost_apps(&members);
        let mut known = self.known.lock();
        (known.members, known.with_lost_apps) = (members.clone(), with_lost_apps);
        Ok(members)
    }

    /// Without its disk, a mount point is an empty directory on another one. Blocks.
    fn require_mounted(&self, series: &Series) -> anyhow::Result<()> {
        let (file, target) =
            (self.config.data_directory().store().backup_mount(), series.directory.canonicalize()?);
        let device = target.metadata()?.dev();
        let is_on_it = |path: &&std::path::Path| path.metadata().is_ok_and(|found| found.dev() == device);
        let mount = target.ancestors().take_while(is_on_it).last().unwrap_or(&target);
        let known = PathBuf::from(fs::read_to_string(&file).unwrap_or_default());
        anyhow::ensure!(
            known == mount || !(target.starts_with(&known) && known.starts_with(mount)),
            "the disk at {} is no longer mounted. If that is intended, delete {}",
            known.display(),
            file.display()
        );
        if known != mount {
            disk::replace(&file, mount.as_os_str().as_encoded_bytes())?;
        }
        Ok(())
    }

    /// The backups beyond `backup.keep` that have the last copy of an app. Blocks.
    fn with_lost_apps(&self, members: &[Member]) -> Vec<PathBuf> {
        let mut keys: BTreeSet<_> = self.config.all_apps().into_iter().flatten().map(|app| app.key).collect();
        let mut found = Vec::new();
        for (place, member) in members.iter().filter(|member| member.is_usable()).enumerate() {
            let before = keys.len();
            keys.extend(apps_file::load(&member.path).into_iter().flatten().map(|app| app.key));
            if keys.len() > before && place >= self.config.backup.keep {
                found.push(member.path.clone());
            }
        }
        found
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_is_late_after_half_a_period() {
        let problems = |now| Known::default().problems("east", 86_400, 60, now);
        assert_eq!(problems(60 + 43_200), [""; 0]);
        assert_eq!(
            problems(61 + 43_200),
            ["the backup of east is late. It was due at 1970-01-01 00:01:00 UTC"]
        );
    }
}
