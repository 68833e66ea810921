//! Measures CPU time, memory and disk latency, and parses metrics.

use anyhow::{Context as _, anyhow};
use std::{
    collections::BTreeMap,
    fs::{self, File, OpenOptions},
    io::Write as _,
    path::Path,
    time::{Duration, Instant},
};

/// Clock ticks per second in `/proc`. Always 100 on Linux.
const TICKS: f64 = 100.0;
/// Why a process cannot be measured.
const NO_PROCESS: &str = if cfg!(target_os = "linux") {
    "the server has ended"
} else {
    "this benchmark needs Linux, because it reads /proc"
};
/// Number of appends per disk measurement.
const APPENDS: usize = 100;
/// Size of an append in bytes.
const APPEND_BYTES: usize = 4_096;

/// CPU seconds that all threads of a process have used.
pub(super) fn cpu_seconds(pid: u32) -> anyhow::Result<f64> {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).context(NO_PROCESS)?;
    cpu_of(&stat).ok_or_else(|| anyhow!("/proc/{pid}/stat has an unknown format"))
}

/// Name and CPU seconds of each thread of the processes, by the id of the thread.
pub(super) fn threads(pids: &[u32]) -> anyhow::Result<BTreeMap<u32, (String, f64)>> {
    let thread = |entry: fs::DirEntry| {
        // This fails if the thread has just ended.
        let stat = fs::read_to_string(entry.path().join("stat")).ok()?;
        let (id, rest) = stat.split_once(" (")?;
        Some((id.parse::<u32>().ok()?, (rest.rsplit_once(')')?.0.to_owned(), cpu_of(&stat)?)))
    };
    let mut threads = BTreeMap::new();
    for pid in pids {
        let entries = fs::read_dir(format!("/proc/{pid}/task")).context(NO_PROCESS)?;
        threads.extend(entries.flatten().filter_map(thread));
    }
    Ok(threads)
}

/// User and system time: fields 14 and 15, see proc(5).
fn cpu_of(stat: &str) -> Option<f64> {
    // Field 2 is the name in parentheses, which can contain any characters. Field 3 follows it, so 11 fields
    // are skipped.
    let mut fields = stat.rsplit_once(')')?.1.split_whitespace().skip(11);
    let (user, system): (u64, u64) = (fields.next()?.parse().ok()?, fields.next()?.parse().ok()?);
    Some((user + system) as f64 / TICKS)
}

/// Resident memory of a process in KiB.
pub(super) fn resident_kib(pid: u32) -> anyhow::Result<u64> {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).context(NO_PROCESS)?;
    number_after(&status, "VmRSS:").ok_or_else(|| anyhow!("/proc/{pid}/status has no VmRSS"))
}

fn number_after(text: &str, field: &str) -> Option<u64> {
    let line = text.lines().find_map(|line| line.strip_prefix(field))?;
    line.split_whitespace().next()?.parse().ok()
}

/// The type of the file system that contains `path`, from `/proc/mounts`.
pub(super) fn file_system(path: &Path) -> Option<String> {
    let path = fs::canonicalize(path).ok()?;
    let mounts = fs::read_to_string("/proc/mounts").ok()?;
    let mount = |line: &str| {
        let mut words = line.split(' ').skip(1);
        let at = words.next()?.to_owned();
        let kind = words.next()?.to_owned();
        path.starts_with(&at).then_some((at.len(), kind))
    };
    mounts.lines().filter_map(mount).max_by_key(|(len, _)| *len).map(|(_, kind)| kind)
}

/// Minimum, median and maximum of several measurements.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Spread {
    /// Minimum.
    pub(super) min: f64,
    /// Median.
    pub(super) median: f64,
    /// Maximum.
    pub(super) max: f64,
}

impl Spread {
    /// Computes the spread of `values`. All fields are 0 if there are none.
    pub(super) fn of(mut values: Vec<f64>) -> Self {
        values.sort_by(f64::total_cmp);
        let at = |index: usize| values.get(index).copied().unwrap_or_default();
        Self { min: at(0), median: at(values.len() / 2), max: at(values.len().saturating_sub(1)) }
    }
}

/// Measures how long it takes to append 4 KiB to a file in `directory` with fdatasync, in microseconds.
pub(super) fn disk(directory: &Path) -> anyhow::Result<Spread> {
    disk_with_pauses(directory, APPENDS, Duration::ZERO)
}

/// Like [`disk`], with `count` appends and a pause before each of them.
pub(super) fn disk_with_pauses(directory: &Path, count: usize, pause: Duration) -> anyhow::Result<Spread> {
    let path = directory.join("disk-probe");
    let probe = || -> std::io::Result<Vec<f64>> {
        let mut file: File = OpenOptions::new().create_new(true).append(true).open(&path)?;
        let block = [0x5A; APPEND_BYTES];
        let mut append = |_| {
            std::thread::sleep(pause);
            let start = Instant::now();
            file.write_all(&block)?;
            file.sync_data()?;
            Ok(start.elapsed().as_secs_f64() * 1e6)
        };
        (0..count).map(&mut append).collect()
    };
    let times = probe();
    // An error does not matter, because the directory is deleted at the end of the run.
    let _ = fs::remove_file(&path);
    Ok(Spread::of(times.with_context(|| format!("cannot measure the disk of {}", directory.display()))?))
}

/// Samples in the Prometheus text format, by name with labels.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Samples(BTreeMap<String, f64>);

impl Samples {
    /// Parses a text. Invalid lines are ignored.
    pub(super) fn parse(text: &str) -> Self {
        let sample = |line: &str| {
            let (name, value) = line.rsplit_once(' ')?;
            Some((name.to_owned(), value.parse().ok()?))
        };
        Self(text.lines().filter(|line| !line.starts_with('#')).filter_map(sample).collect())
    }

    /// The changes since `before`.
    pub(super) fn since(&self, before: &Self) -> Self {
        let grown = |(name, value): (&String, &f64)| {
            (name.clone(), value - before.0.get(name).copied().unwrap_or_default())
        };
        Self(self.0.iter().map(grown).collect())
    }

    /// Adds the samples of another server or round.
    pub(super) fn add(&mut self, other: &Self) {
        for (name, value) in &other.0 {
            *self.0.entry(name.clone()).or_default() += value;
        }
    }

    /// A sample, or 0 if it is missing.
    pub(super) fn get(&self, name: &str) -> f64 {
        self.0.get(name).copied().unwrap_or_default()
    }

    /// The sum of the samples of a metric with labels.
    pub(super) fn sum(&self, name: &str) -> f64 {
        self.0
            .iter()
            .filter(|(sample, _)| sample.split('{').next() == Some(name))
            .map(|(_, value)| value)
            .sum()
    }

    /// A quantile of a histogram, interpolated within its bucket. `None` if the histogram is empty.
    pub(super) fn quantile(&self, name: &str, quantile: f64) -> Option<f64> {
        let rank = self.get(&format!("{name}_count")) * quantile;
        let begin = format!("{name}_bucket{{le=\"");
        let bucket = |(key, count): (&String, &f64)| {
            let bound = key.strip_prefix(&begin)?.strip_suffix("\"}")?.parse::<f64>().ok()?;
            Some((bound, *count))
        };
        let mut buckets: Vec<_> = self.0.iter().filter_map(bucket).collect();
        buckets.sort_by(|a, b| a.0.total_cmp(&b.0));
        // The counts are cumulative. The quantile is in the first bucket whose count reaches `rank`.
        let mut lower_bound = 0.0;
        let mut lower_count = 0.0;
        for (bound, count) in buckets {
            if rank > 0.0 && count >= rank {
                if !bound.is_finite() {
                    return Some(lower_bound);
                }
                return Some(
                    lower_bound + (bound - lower_bound) * (rank - lower_count) / (count - lower_count),
                );
            }
            lower_bound = bound;
            lower_count = count;
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cpu_time_is_parsed() {
        assert_eq!(cpu_of("42 (a) b) S 1 2 3 4 5 6 7 8 9 10 150 50 0 0 20"), Some(2.0));
        assert_eq!(cpu_of("garbage"), None);
    }

    #[hongyan_test_needs::needs(linux)]
    #[test]
    fn this_process_and_its_file_system_are_found() {
        assert!(file_system(&std::env::temp_dir()).is_some());
        assert!(resident_kib(std::process::id()).unwrap() > 0);
        assert!(cpu_seconds(std::process::id()).is_ok());
    }

    #[test]
    fn the_disk_is_measured_without_leaving_a_file() {
        let directory = tempfile::tempdir().unwrap();
        let disk = disk(directory.path()).unwrap();
        assert!(disk.min > 0.0 && disk.min <= disk.median && disk.median <= disk.max);
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 0);
        let of = Spread::of(vec![3.0, 1.0, 9.0, 2.0, 4.0]);
        assert_eq!((of.min, of.median, of.max), (1.0, 3.0, 9.0));
    }

    #[test]
    fn metrics_are_read_and_compared() {
        let text = |a: u32, b: u32, c: u32| {
            Samples::parse(&format!(
                "# HELP x_seconds X.\nx_seconds_bucket{{le=\"0.001\"}} {a}\nx_seconds_bucket{{le=\"0.002\"}} {b}\n\
                 x_seconds_bucket{{le=\"+Inf\"}} {c}\nx_seconds_count {c}\ny_total{{a=\"b c\"}} {c}\n"
            ))
        };
        let grown = text(10, 30, 30).since(&text(10, 10, 10));
        assert_eq!(grown.get("y_total{a=\"b c\"}"), 20.0);
        assert!((grown.quantile("x_seconds", 0.5).unwrap() - 0.0015).abs() < 1e-9);
        assert_eq!(text(0, 0, 4).quantile("x_seconds", 0.5), Some(0.002));
        assert_eq!(text(0, 0, 0).quantile("x_seconds", 0.5), None);
        assert_eq!(text(1, 1, 1).quantile("other", 0.5), None);
        let mut sum = text(1, 2, 3);
        sum.add(&text(10, 20, 30));
        assert_eq!(sum, text(11, 22, 33));
    }
}
