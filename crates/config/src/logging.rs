//! The log on standard error, as text or JSON.
//!
//! Invariant: the log never contains message contents, tokens or secrets.

use crate::{LogConfig, LogFormat};
use std::io::{IsTerminal as _, stderr};
use tracing::subscriber::set_global_default;
use tracing_log::{LogTracer, log::LevelFilter};
use tracing_subscriber::{EnvFilter, filter::ParseError, fmt};

/// Parses the value of `log.filter`. `hongyan::mesh` stands for the crate of the mesh.
///
/// # Errors
/// If a directive is invalid.
pub fn filter(directives: &str) -> Result<EnvFilter, ParseError> {
    EnvFilter::try_new(directives.replace("hongyan::mesh", "hongyan_mesh"))
}

/// Starts the log of this process and logs panics as errors. Further calls have no effect.
///
/// # Errors
/// If `log.filter` is invalid.
pub fn start(config: &LogConfig) -> Result<(), ParseError> {
    // Reporting a failed write would panic, for example after the terminal was closed.
    let builder =
        fmt().with_env_filter(filter(&config.filter)?).with_writer(stderr).log_internal_errors(false);
    let started = match config.format {
        LogFormat::Text => {
            let colours = stderr().is_terminal() && std::env::var_os("NO_COLOR").is_none_or(|v| v.is_empty());
            set_global_default(builder.with_ansi(colours).finish()).is_ok()
        }
        LogFormat::Json => set_global_default(builder.json().flatten_event(true).finish()).is_ok(),
    };
    if started {
        // The storage engine reports failed background writes only in this way.
        let _ = LogTracer::builder().with_max_level(LevelFilter::Warn).init();
        std::panic::set_hook(Box::new(|panic| {
            let backtrace = std::backtrace::Backtrace::capture();
            tracing::error!(%backtrace, "{panic}");
        }));
    }
    Ok(())
}
