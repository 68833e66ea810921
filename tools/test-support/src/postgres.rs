//! A PostgreSQL server for one test.

use crate::ports::free_address;
use std::{
    fs,
    os::unix::{fs::chown, process::CommandExt},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

/// `nobody`. The server refuses to run as root.
const USER: u32 = 65_534;

/// A running server. It ends when it is dropped.
pub struct Server {
    directory: tempfile::TempDir,
    process: Child,
    /// Its port on `127.0.0.1`.
    pub port: u16,
}

/// A program of the server. Debian does not add its directory to `PATH`.
pub fn program(name: &str) -> Option<PathBuf> {
    let in_path =
        std::env::var_os("PATH").into_iter().flat_map(|all| std::env::split_paths(&all).collect::<Vec<_>>());
    let versions = fs::read_dir("/usr/lib/postgresql").into_iter().flatten().flatten();
    let mut found =
        in_path.chain(versions.map(|version| version.path().join("bin"))).map(|path| path.join(name));
    found.find(|path| path.is_file())
}

/// Runs a program as a user other than root.
pub fn command(program: &Path) -> Command {
    let mut command = Command::new(program);
    if rustix::process::geteuid().is_root() {
        command.uid(USER).gid(USER);
    }
    command.current_dir("/").stdin(Stdio::null()).env("LC_ALL", "C");
    command
}

impl Server {
    /// Starts a server. The test has to be marked with `needs(postgres)`.
    pub fn start() -> Self {
        let [initdb, postgres] =
            ["initdb", "postgres"].map(|name| program(name).expect("PostgreSQL is installed"));
        let directory = tempfile::tempdir().unwrap();
        if rustix::process::geteuid().is_root() {
            chown(directory.path(), Some(USER), Some(USER)).unwrap();
        }
        let data = directory.path().join("data");
        let created = command(&initdb)
            .args(["--no-sync", "--auth=trust", "--username=hongyan", "--encoding=UTF8", "--wal-segsize=1"])
            .arg("--pgdata")
            .arg(&data)
            .output()
            .unwrap();
        assert!(created.status.success(), "{}", String::from_utf8_lossy(&created.stderr));
        fs::write(data.join("pg_hba.conf"), "host all hongyan all trust\nhost all all all scram-sha-256\n")
            .unwrap();
        let port = free_address().port();
        let process = Self::spawn(&postgres, directory.path(), port);
        let server = Self { directory, process, port };
        server.wait();
        server
    }

    /// The value of `store.url`, for a superuser.
    pub fn url(&self) -> String {
        format!("postgres://hongyan@127.0.0.1:{}/postgres", self.port)
    }

    fn spawn(postgres: &Path, directory: &Path, port: u16) -> Child {
        let log = fs::OpenOptions::new().create(true).append(true).open(directory.join("log")).unwrap();
        command(postgres)
            .arg("-D")
            .arg(directory.join("data"))
            .args(["-c", "fsync=off", "-c", "shared_buffers=32MB", "-c", "listen_addresses=127.0.0.1"])
            .args(["-c", &format!("port={port}"), "-c", "unix_socket_directories="])
            .stdout(Stdio::null())
            .stderr(log)
            .spawn()
            .unwrap()
    }

    /// Waits until the server accepts connections.
    fn wait(&self) {
        let started = Instant::now();
        let status = self.directory.path().join("data/postmaster.pid");
        while !fs::read_to_string(&status).is_ok_and(|text| text.contains("ready")) {
            assert!(started.elapsed() < Duration::from_secs(30), "{}", self.log());
            std::thread::sleep(Duration::from_millis(20));
        }
    }

    fn log(&self) -> String {
        fs::read_to_string(self.directory.path().join("log")).unwrap_or_default()
    }

    /// Kills all processes of the server, as if the machine had lost its power, and starts it again after a pause.
    pub fn crash(&mut self, pause: Duration) {
        self.kill();
        std::thread::sleep(pause);
        let pid = self.directory.path().join("data/postmaster.pid");
        let _ = fs::remove_file(pid);
        self.process = Self::spawn(&program("postgres").unwrap(), self.directory.path(), self.port);
        self.wait();
    }

    fn kill(&mut self) {
        // The other processes of the server notice this and end immediately.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.kill();
    }
}
