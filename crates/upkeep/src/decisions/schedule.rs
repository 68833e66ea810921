//! When a scheduled backup is due or late, when a failed one is repeated, and which old ones must stay. Times
//! are in seconds since 1970. `every` is the setting `backup.every`, the interval between backups.

use hongyan_backup::{Member, State};
use hongyan_core::{model::Timestamp, time};
use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
    time::Duration,
};

const MIN_PAUSE: Duration = Duration::from_secs(1);
/// How often the backups are listed.
const LIST_EVERY: Duration = Duration::from_secs(60);
/// The first and the longest time until a failed backup is repeated.
const FIRST_RETRY: Duration = Duration::from_secs(60);
const LONGEST_RETRY: Duration = Duration::from_secs(3_600);
/// A backup is late once it is overdue by half of `backup.every`, or by this time if that is longer.
const MIN_GRACE: Duration = Duration::from_secs(60);

/// What a node knows about its backups.
#[derive(Default)]
pub struct Known {
    /// The scheduled backups, newest first. A `Member` is one backup.
    pub members: Vec<Member>,
    /// The old backups that are not deleted, because they have the last copy of an app. The node's
    /// `apps.toml` may have lost that app by accident.
    pub with_lost_apps: Vec<PathBuf>,
}

impl Known {
    /// The newest backup that can be restored.
    fn newest(&self) -> Option<&Member> {
        self.members.iter().find(|member| member.is_usable())
    }

    pub fn is_due(&self, every: Duration, now: u64) -> bool {
        let last = self.newest().map(|newest| Timestamp::from_seconds(newest.at));
        time::is_due(last, every, Timestamp::from_seconds(now))
    }

    /// When the next backup is due, and how long after that it counts as late. Without a usable backup, it is
    /// due at `started`, when the node started.
    pub fn deadline(&self, every: Duration, started: u64) -> (u64, Duration) {
        let due = self.newest().map_or(started, |newest| newest.at + every.as_secs());
        (due, MIN_GRACE.max(every / 2))
    }

    /// One sentence for each problem of the existing backups.
    pub fn problems(&self, node: &str) -> Vec<String> {
        let mut problems = Vec::new();
        if let Some(Member { path, state: State::Lacking(what), .. }) = self.newest() {
            let complete = self.members.iter().find(|member| member.state == State::Complete);
            let kept =
                complete.map(|last| format!(". The last complete backup stays: {}", last.path.display()));
            problems.push(format!("{} is not complete: {what}{}", path.display(), kept.unwrap_or_default()));
        }
        for path in &self.with_lost_apps {
            problems.push(format!(
                "the backup {} is kept, because its apps.toml has an app that {node} no longer has. Copy \
                 that app back, or delete the backup",
                path.display()
            ));
        }
        for Member { path, state, .. } in &self.members {
            if let State::Damaged(what) = state {
                let path = path.display();
                problems.push(format!("the backup {path} is damaged: {what}. Check its disk, and delete it"));
            }
        }
        problems
    }
}

/// The time until the next look at the backups. A node that is starting makes none, and looks again soon.
pub fn pause(every: Duration, has_started: bool) -> Duration {
    if has_started { LIST_EVERY.min(every / 4).max(MIN_PAUSE) } else { MIN_PAUSE }
}

/// The time until the next attempt, after this number of failures in a row. It doubles with each.
pub fn retry_pause(every: Duration, failures: u32) -> Duration {
    let factor = 2_u32.saturating_pow(failures.saturating_sub(1));
    FIRST_RETRY.saturating_mul(factor).min(LONGEST_RETRY).min(every)
}

/// Whether the disk that was mounted at `known` is gone. A mount point without its disk is an empty directory
/// on the parent disk, so the backups would then be on a disk that is mounted above `known`.
///
/// * `target`: the directory of the backups, such as `/mnt/disk/backups` with `known` = `/mnt/disk`.
/// * `mount`: the mount point of the disk that has `target` now, such as `/` if the disk is gone.
pub fn is_unmounted(known: &Path, target: &Path, mount: &Path) -> bool {
    known != mount && target.starts_with(known) && known.starts_with(mount)
}

/// The backups beyond the newest `keep` that have the last copy of an app.
///
/// * `present`: the keys of the node's apps.
/// * `backups`: those that can be restored, newest first, each with the keys of its apps.
pub fn with_lost_apps(
    mut present: BTreeSet<String>,
    backups: impl IntoIterator<Item = (PathBuf, Vec<String>)>,
    keep: usize,
) -> Vec<PathBuf> {
    let mut kept = Vec::new();
    for (place, (path, keys)) in backups.into_iter().enumerate() {
        let has_last_copy = keys.iter().any(|key| !present.contains(key));
        if has_last_copy && place >= keep {
            kept.push(path);
        }
        // Older backups do not have the last copy of these apps.
        present.extend(keys);
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_core::time::DAY;

    fn known(backups: impl IntoIterator<Item = (u64, State)>) -> Known {
        let member =
            |(at, state): (u64, State)| Member { path: format!("/b/{at}").into(), state, at, chain: 0 };
        Known { members: backups.into_iter().map(member).collect(), ..Known::default() }
    }

    #[test]
    fn a_backup_is_late_after_half_a_period() {
        assert_eq!(Known::default().deadline(DAY, 60), (60, DAY / 2));
        assert_eq!(known([(100, State::Complete)]).deadline(DAY, 60), (86_500, DAY / 2));
        assert_eq!(Known::default().deadline(MIN_PAUSE, 60), (60, MIN_GRACE));
    }

    #[test]
    fn the_last_complete_backup_is_named() {
        let backups = known([(20, State::Lacking("2 files".into())), (10, State::Complete)]);
        assert_eq!(
            backups.problems("east"),
            ["/b/20 is not complete: 2 files. The last complete backup stays: /b/10"]
        );
    }

    #[test]
    fn only_a_backup_that_can_be_restored_delays_the_next_one() {
        assert!(Known::default().is_due(DAY, 100_000));

        let backups = known([(186_000, State::Damaged("bad".into())), (100_000, State::Complete)]);
        assert!(!backups.is_due(DAY, 186_399));
        assert!(backups.is_due(DAY, 186_400));
        assert!(backups.is_due(DAY, 0), "the clock was set back");
    }

    #[test]
    fn every_damaged_backup_is_reported_but_only_the_newest_incomplete_one() {
        let lacking = || State::Lacking("2 files".into());
        let backups = known([(30, lacking()), (20, lacking()), (10, State::Damaged("bad".into()))]);
        let expected = [
            "/b/30 is not complete: 2 files",
            "the backup /b/10 is damaged: bad. Check its disk, and delete it",
        ];
        assert_eq!(backups.problems("east"), expected);
    }

    #[test]
    fn retries_back_off_up_to_an_hour_or_the_period() {
        let seconds = |failures| retry_pause(DAY, failures).as_secs();
        assert_eq!([1, 2, 6, 7, u32::MAX].map(seconds), [60, 120, 1_920, 3_600, 3_600]);
        assert_eq!(retry_pause(Duration::from_secs(5), 1), Duration::from_secs(5));
    }

    #[test]
    fn a_missing_disk_differs_from_a_new_disk_and_from_a_new_target() {
        let is_gone = |known: &str, target: &str, mount: &str| {
            is_unmounted(Path::new(known), Path::new(target), Path::new(mount))
        };
        assert!(is_gone("/mnt/usb", "/mnt/usb/chat", "/"));
        assert!(!is_gone("/mnt/usb", "/mnt/usb/chat", "/mnt/usb"));
        assert!(!is_gone("/", "/mnt/usb/chat", "/mnt/usb"), "a disk was added");
        assert!(!is_gone("/mnt/usb", "/var/backups", "/"), "backup.to was changed");
        assert!(!is_gone("", "/mnt/usb/chat", "/"), "the first backup");
    }

    #[test]
    fn rotation_leaves_the_newest_copy_of_a_lost_app() {
        let backup = |path: &str, key: &str| (PathBuf::from(path), vec![key.to_owned()]);
        let backups = [backup("wed", "shop"), backup("tue", "forum"), backup("mon", "forum")];
        let kept = |keep| with_lost_apps(BTreeSet::from(["shop".to_owned()]), backups.clone(), keep);

        assert_eq!(kept(1), [PathBuf::from("tue")]);
        assert!(kept(2).is_empty(), "the backup of Tuesday stays anyway");
    }
}
