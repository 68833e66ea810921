//! The processes that tests start.

pub use rustix::process::Signal;

use crate::wait::until_blocking;
use rustix::process::{Pid, kill_process};
use std::process::{Child, Command, ExitStatus};

/// Sends a signal to a process.
pub fn signal(pid: u32, signal: Signal) {
    let pid = i32::try_from(pid).ok().and_then(Pid::from_raw).expect("the id of a process");
    kill_process(pid, signal).expect("the process exists");
}

/// Waits until a child process has ended.
pub fn wait_for_exit(child: &mut Child) -> ExitStatus {
    until_blocking("the process has ended", || child.try_wait().unwrap())
}

/// Whether a process is running. The test has to be marked with `needs(ps)`.
pub fn is_running(pid: u32) -> bool {
    running().iter().any(|process| process.pid == pid)
}

/// The running children of a process. The test has to be marked with `needs(ps)`.
pub fn children(parent: u32) -> Vec<u32> {
    running().iter().filter(|process| process.parent == parent).map(|process| process.pid).collect()
}

struct Process {
    pid: u32,
    parent: u32,
}

/// All processes except zombies. macOS has no `/proc`.
fn running() -> Vec<Process> {
    let output = Command::new("ps").args(["-A", "-o", "pid=", "-o", "ppid=", "-o", "stat="]).output();
    let output = output.expect("ps is installed");
    assert!(output.status.success(), "{output:?}");

    let process = |line: &str| {
        let mut fields = line.split_whitespace();
        let process = Process { pid: fields.next()?.parse().ok()?, parent: fields.next()?.parse().ok()? };
        (!fields.next()?.starts_with(['Z', 'X'])).then_some(process)
    };
    String::from_utf8_lossy(&output.stdout).lines().filter_map(process).collect()
}
