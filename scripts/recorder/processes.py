"""Nodes whose clock is set to another year, and a PostgreSQL server."""

import datetime
import glob
import json
import os
import pathlib
import secrets
import shutil
import socket
import subprocess
import tempfile
import time

from .clients import KEY, SECRET, fetch

# `nobody`. PostgreSQL refuses to run as root.
DATABASE_USER = 65534


def until(what, condition):
    deadline = time.monotonic() + 120
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waiting until {what}")
        time.sleep(0.05)


def free_port(kind=socket.SOCK_STREAM):
    with socket.socket(type=kind) as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


class Clock:
    """A clock that runs from the beginning of a year."""

    def __init__(self, year):
        self.offset = int(datetime.datetime(year, 1, 1, tzinfo=datetime.timezone.utc).timestamp() - time.time())
        self.newest = 0

    def millis(self):
        return int((time.time() + self.offset) * 1000)

    def cid(self, age=0):
        """The id of a message that was written `age` seconds ago."""
        self.newest = max(self.millis(), self.newest + 1)
        number = (self.newest - age * 1000) << 80 | secrets.randbits(80)
        return "".join("0123456789ABCDEFGHJKMNPQRSTVWXYZ"[number >> shift & 31] for shift in range(125, -1, -5))

    def environment(self):
        libraries = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")
        if not libraries:
            raise SystemExit("libfaketime is missing: apt-get install faketime")
        return {"LD_PRELOAD": libraries[0], "FAKETIME": f"{self.offset:+}", "FAKETIME_DONT_FAKE_MONOTONIC": "1",
                "FAKETIME_FORCE_MONOTONIC_FIX": "0"}


class Node:
    """A node on loopback. `url` is that of its database, `more` contains further tables of its configuration."""

    def __init__(self, program, directory, name, clock, url=None, more=""):
        self.program, self.directory, self.name, self.clock = program, directory, name, clock
        self.data = directory / "data"
        self.port, self.admin = free_port(), free_port()
        self.process = None
        directory.mkdir(parents=True, exist_ok=True)
        (directory / "hongyan.toml").touch(0o600)
        (directory / "hongyan.toml").write_text(
            f'listen = "127.0.0.1:{self.port}"\nadmin_listen = "127.0.0.1:{self.admin}"\nnode = "{name}"\n'
            f'[[apps]]\nkey = "{KEY}"\nsecret = "{SECRET}"\n[store]\nurl = "{url or ""}"\n[sessions]\ndrain_timeout = 2\n{more}')

    def __enter__(self):
        return self

    def __exit__(self, *_):
        if self.process:
            self.process.kill()
            self.process.wait()

    def spawn(self, *arguments, **options):
        return subprocess.Popen([self.program, "--config", "hongyan.toml", *arguments], cwd=self.directory,
                                env=self.clock.environment(), text=True, **options)

    def run(self, *arguments):
        """Runs a command and returns its output."""
        process = self.spawn(*arguments, stdout=subprocess.PIPE)
        output = process.communicate()[0]
        assert process.returncode == 0, arguments
        return output.strip()

    def start(self, wait=True):
        with open(self.directory / "log", "a") as log:
            self.process = self.spawn("serve", stdout=log, stderr=log)
        if wait:
            until(f"{self.name} is ready", self.is_ready)

    def is_ready(self):
        assert self.process.poll() is None, (self.directory / "log").read_text()
        try:
            return fetch(self.admin, "GET", "/readyz")[0] == 200
        except OSError:
            return False

    def status(self):
        return json.loads(fetch(self.admin, "GET", "/status")[1])

    def stop(self):
        self.process.terminate()
        self.process.wait(60)
        self.process = None


class Database:
    """A PostgreSQL server in a temporary directory."""

    def __enter__(self):
        self.directory, self.port = tempfile.mkdtemp(), free_port()
        self.user = DATABASE_USER if os.geteuid() == 0 else None
        if self.user:
            os.chown(self.directory, self.user, self.user)
        found = glob.glob("/usr/lib/postgresql/*/bin/initdb") or [shutil.which("initdb")]
        self.programs = pathlib.Path(found[-1]).parent
        self.run("initdb", "--no-sync", "--auth=trust", "--username=hongyan", "--encoding=UTF8", "--locale=C", "data")
        self.run("pg_ctl", "start", "-D", "data", "-l", "log", "-o", f"-p {self.port} -h 127.0.0.1 -k '' -F")
        return self

    def __exit__(self, *_):
        self.run("pg_ctl", "stop", "-D", "data", "-m", "immediate")
        shutil.rmtree(self.directory)

    def run(self, program, *arguments, text=""):
        return subprocess.run([self.programs / program, *arguments], cwd=self.directory, user=self.user, input=text,
                              stdout=subprocess.PIPE, text=True, check=True).stdout

    def url(self, name):
        return f"postgres://hongyan@127.0.0.1:{self.port}/{name}"

    def create(self, name, dump=""):
        """Creates a database and returns its URL."""
        self.run("psql", "-X", self.url("postgres"), "-c", f"create database {name}")
        self.run("psql", "-X", "-v", "ON_ERROR_STOP=1", self.url(name), text=dump)
        return self.url(name)

    def dump(self, name):
        """The tables as SQL, without the lines that depend on the version of PostgreSQL."""
        lines = self.run("pg_dump", "--no-owner", "--no-privileges", self.url(name)).splitlines(keepends=True)
        return "".join(line for line in lines if not line.startswith(("--", "SET ", "\\restrict", "\\unrestrict")))
