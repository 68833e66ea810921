//! Output of commands on standard output.

use std::io::{self, ErrorKind, IsTerminal as _, Write as _};

/// Writes a text and a newline. Ignores a closed pipe, for example after `| head`.
///
/// # Errors
/// If writing fails for another reason.
pub fn line(text: &str) -> io::Result<()> {
    write(&format!("{text}\n")).map(|_| ())
}

/// Writes a [`line()`] that can name a command, see [`hints`](crate::hints).
pub fn advice(text: &str) -> io::Result<()> {
    line(&crate::hints::adapt(text))
}

/// Writes a text without a newline. Returns `false` if the pipe is closed.
pub fn write(text: &str) -> io::Result<bool> {
    let mut out = io::stdout().lock();
    match out.write_all(text.as_bytes()).and_then(|()| out.flush()) {
        Err(e) if e.kind() == ErrorKind::BrokenPipe => Ok(false),
        result => result.map(|()| true),
    }
}

/// Bold text, if standard output is a terminal and `NO_COLOR` is not set.
pub fn bold(text: &str) -> String {
    styled("1", text)
}

/// Cyan text, see [`bold`].
pub fn cyan(text: &str) -> String {
    styled("36", text)
}

/// Red text, see [`bold`].
pub fn red(text: &str) -> String {
    styled("31", text)
}

fn styled(code: &str, text: &str) -> String {
    let allowed = std::env::var_os("NO_COLOR").is_none_or(|v| v.is_empty());
    if allowed && io::stdout().is_terminal() { format!("\x1b[{code}m{text}\x1b[0m") } else { text.to_owned() }
}
