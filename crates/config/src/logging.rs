//! The log on standard error, as text or JSON.
//!
//! Invariant: the log never contains message contents, tokens or secrets.

use crate::{LogConfig, LogFormat};
use std::io::{IsTerminal as _, stderr};
use tracing::subscriber::set_global_default;
use tracing_log::{LogTracer, log};
use tracing_subscriber::{EnvFilter, filter::ParseError, fmt};

/// Starts the log of this process and logs panics as errors. Further calls have no effect.
pub fn start(config: &LogConfig) -> Result<(), ParseError> {
    // Reporting a failed write would panic, for example after the terminal was closed.
    let builder = fmt()
        .with_env_filter(EnvFilter::try_new(&config.filter)?)
        .with_writer(|| hongyan_support::hints::Stderr)
        .log_internal_errors(false);
    let started = match config.format {
        LogFormat::Text => {
            let colours = stderr().is_terminal() && std::env::var_os("NO_COLOR").is_none_or(|v| v.is_empty());
            set_global_default(builder.with_ansi(colours).finish()).is_ok()
        }
        LogFormat::Json => set_global_default(builder.json().flatten_event(true).finish()).is_ok(),
    };

    if started {
        let _ = log::set_boxed_logger(Box::new(LibraryLog(LogTracer::new())));
        log::set_max_level(log::LevelFilter::Warn);
        std::panic::set_hook(Box::new(|panic| {
            let backtrace = std::backtrace::Backtrace::capture();
            tracing::error!(%backtrace, "{panic}");
        }));
    }
    Ok(())
}

/// Forwards records from the `log` crate to `tracing`. The storage engine uses `log` to report failed
/// background writes.
struct LibraryLog(LogTracer);

impl log::Log for LibraryLog {
    fn enabled(&self, metadata: &log::Metadata<'_>) -> bool {
        self.0.enabled(metadata)
    }

    fn log(&self, record: &log::Record<'_>) {
        // lsm-tree advises a larger cache if it has less than 1 MB per shard. With more than four cores, the
        // fixed cache of the startup check triggers this advice, so an operator could not act on it. This also
        // drops the same advice for `store.cache_size`, which `docs/performance.md` gives instead.
        let is_misleading =
            record.args().as_str().is_some_and(|text| text.starts_with("Cache shard capacity"));
        if !is_misleading {
            self.0.log(record);
        }
    }

    fn flush(&self) {}
}
