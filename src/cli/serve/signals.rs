//! What asks a running node from outside to stop or to reload: signals, its terminal, and its parent process.

use std::{
    io::{self, IsTerminal as _},
    os::unix::process::parent_id,
    thread,
    time::Duration,
};
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio_util::sync::CancellationToken;

/// How often a node checks whether its parent process has ended.
const PARENT_INTERVAL: Duration = Duration::from_millis(100);

/// SIGTERM and SIGINT.
pub(super) struct StopSignals {
    terminate: Signal,
    interrupt: Signal,
}

impl StopSignals {
    /// From now on, these signals no longer end the process.
    pub fn listen() -> io::Result<Self> {
        Ok(Self { terminate: signal(SignalKind::terminate())?, interrupt: signal(SignalKind::interrupt())? })
    }

    /// Waits for a signal, and returns its name.
    pub async fn next(&mut self) -> &'static str {
        tokio::select! {
            _ = self.terminate.recv() => "SIGTERM",
            _ = self.interrupt.recv() => "SIGINT",
        }
    }
}

/// What a SIGHUP means.
pub(super) enum Hangup {
    Reload,
    TerminalClosed,
}

/// SIGHUP.
pub(super) struct Hangups {
    signal: Signal,
    had_terminal: bool,
}

impl Hangups {
    /// From now on, this signal no longer ends the process.
    pub fn listen() -> io::Result<Self> {
        Ok(Self { signal: signal(SignalKind::hangup())?, had_terminal: io::stderr().is_terminal() })
    }

    /// Waits for a SIGHUP. The system also sends one when the terminal closes, which shows in standard error
    /// no longer being a terminal.
    pub async fn next(&mut self) -> Hangup {
        self.signal.recv().await;
        if self.had_terminal && !io::stderr().is_terminal() { Hangup::TerminalClosed } else { Hangup::Reload }
    }
}

/// Shuts down when the parent process ends, even if it is killed. The system then assigns another parent.
pub(super) fn stop_with_parent(stop: CancellationToken) -> io::Result<()> {
    let parent = parent_id();
    let wait = move || {
        while parent_id() == parent {
            thread::sleep(PARENT_INTERVAL);
        }
        stop.cancel();
    };
    thread::Builder::new().name("parent".into()).spawn(wait).map(|_| ())
}

/// Shuts down when standard input is closed. A pipe closes when the process at its other end ends, even if
/// that is not the direct parent.
pub(super) fn stop_with_input(stop: CancellationToken) -> io::Result<()> {
    let wait = move || {
        // An error also means that the other process has ended.
        let _ = io::copy(&mut io::stdin().lock(), &mut io::sink());
        stop.cancel();
    };
    thread::Builder::new().name("input".into()).spawn(wait).map(|_| ())
}
