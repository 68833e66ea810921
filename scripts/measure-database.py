#!/usr/bin/env python3
"""Measures the CPU time per message of nodes and of the PostgreSQL database that they share.

Measures a node with files of its own, one node with the database, and four linked nodes with the database, in turns.

    cargo build --release
    scripts/measure-database.py                     # as many messages as possible
    scripts/measure-database.py --every 20          # 100 users send one message each every 20 ms
    scripts/measure-database.py OLD NEW             # compares two builds
"""

import argparse
import collections
import contextlib
import json
import os
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request

PAIRS = 100
NODES = 4
DATABASE_PORT = 5499
FIRST_PORT = 8300
CONFIG = """
[limits]
sends_per_second = 0
bytes_per_second = 0
frames_per_second = 0
read_time = 0
sessions_per_address = 0
connections_per_address = 0
[[apps]]
key = "bench"
secret = "only-for-this-measurement"
"""

release = pathlib.Path(__file__).resolve().parent.parent / "target/release/hongyan"
parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
parser.add_argument("binaries", nargs="*", type=pathlib.Path, default=[release], help="builds of hongyan")
parser.add_argument("--rounds", type=int, default=5)
parser.add_argument("--seconds", type=int, default=5, help="duration of each measurement")
parser.add_argument("--every", metavar="MS", help="time between two messages of a sender")
parser.add_argument("--window", metavar="N", default="16", help="unacknowledged messages per sender")
options = parser.parse_args()

installed = sorted(pathlib.Path("/usr/lib/postgresql").glob("*/bin/postgres"))
postgres = shutil.which("postgres") or (installed and installed[-1])
if not all(binary.exists() for binary in options.binaries) or not postgres:
    sys.exit("This needs PostgreSQL, and: cargo build --release")
initdb = pathlib.Path(postgres).with_name("initdb")


def unprivileged():
    """PostgreSQL refuses to run as root."""
    if os.geteuid() == 0:
        os.setgid(65534)
        os.setuid(65534)


def cpu(process, with_ended_children=False):
    """CPU time of a process and of its children, in seconds."""
    try:
        fields = pathlib.Path(f"/proc/{process}/stat").read_text().rsplit(")", 1)[1].split()
        children = pathlib.Path(f"/proc/{process}/task/{process}/children").read_text().split()
    except OSError:
        return 0
    ticks = sum(map(int, fields[11 : 15 if with_ended_children else 13]))
    return ticks / os.sysconf("SC_CLK_TCK") + sum(map(cpu, children))


def wait_until(what, condition):
    for _ in range(300):
        with contextlib.suppress(OSError):
            if condition():
                return
        time.sleep(0.1)
    sys.exit(f"timeout while waiting until {what}")


def quietly(command, **arguments):
    return subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, **arguments)


class Node:
    def __init__(self, hongyan, port, settings):
        self.port = port
        settings = [f"listen=127.0.0.1:{port}", f"admin_listen=127.0.0.1:{port + 1}", *settings]
        self.command = [*hongyan, *(f"--set={setting}" for setting in settings)]
        self.process = quietly(self.command)

    def get(self, path):
        return urllib.request.urlopen(f"http://127.0.0.1:{self.port + 1}{path}").read().decode()

    def is_ready(self):
        return self.get("/readyz") and quietly([*self.command, "status"]).wait() == 0

    def metric(self, name):
        return float(re.search(rf"^hongyan_{name} (\S+)", self.get("/metrics"), re.M).group(1))

    def stop(self):
        self.process.kill()
        self.process.wait()


class Database:
    def __init__(self, directory):
        context = {"preexec_fn": unprivileged, "cwd": "/", "env": {"LC_ALL": "C"}}
        self.data = directory / "database"
        create = [initdb, "-D", self.data, "--auth=trust", "--username=hongyan", "--encoding=UTF8"]
        subprocess.run(create, check=True, stdout=subprocess.DEVNULL, **context)
        settings = [f"port={DATABASE_PORT}", "listen_addresses=127.0.0.1", "unix_socket_directories="]
        settings += ["shared_buffers=512MB", "max_wal_size=4GB"]
        self.process = quietly([postgres, "-D", self.data, *(f"--{setting}" for setting in settings)], **context)

    def is_ready(self):
        return "ready" in (self.data / "postmaster.pid").read_text()

    def stop(self):
        self.process.terminate()
        self.process.wait()


def measure(hongyan, nodes, database):
    def state():
        return (
            sum(node.metric("messages_accepted_total") for node in nodes),
            sum(node.metric("store_commit_duration_seconds_count") for node in nodes),
            sum(cpu(node.process.pid) for node in nodes),
            cpu(database.process.pid, with_ended_children=True) if database else 0,
        )

    before = state()
    load = ["--pairs", str(PAIRS // len(nodes)), "--window", options.window, "--seconds", str(options.seconds)]
    load += ["--every", options.every] if options.every else []
    command = [*hongyan, "bench", *load, "--warmup", "1", "--no-echo", "--json", "--url"]
    clients = [subprocess.Popen([*command, f"http://127.0.0.1:{node.port}"], stdout=subprocess.PIPE) for node in nodes]
    reports = [client.communicate()[0] for client in clients]
    if any(client.returncode for client in clients):
        sys.exit("the load generator has failed")
    reports = [json.loads(report) for report in reports]
    messages, commits, node_cpu, database_cpu = (new - old for new, old in zip(state(), before))
    return {
        "messages/s": sum(report["messages_per_second"] for report in reports),
        "messages/commit": messages / commits,
        "ms until ok": max(report["ack_us"]["p50"] for report in reports) / 1000,
        "µs of nodes": node_cpu / messages * 1e6,
        "µs of database": database_cpu / messages * 1e6,
    }


def run(binary, count, with_database):
    """Measures new nodes with a new database, because a larger one needs more CPU per message."""
    with contextlib.ExitStack() as cleanup:
        directory = pathlib.Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        directory.chmod(0o777)
        (directory / "config.toml").write_text(CONFIG)
        (directory / "config.toml").chmod(0o600)
        hongyan = [binary.resolve(), "--config", directory / "config.toml", f"--set=mesh.certs={directory}/certs"]
        database, nodes, common = None, [], []
        if with_database:
            database = Database(directory)
            cleanup.callback(database.stop)
            wait_until("the database is ready", database.is_ready)
            common.append(f"store.url=postgres://hongyan@127.0.0.1:{DATABASE_PORT}/postgres")
        ports = range(FIRST_PORT, FIRST_PORT + 2 * count, 2)
        seeds = ",".join(f"127.0.0.1:{port}" for port in ports)
        quietly([*hongyan, "certs", "init"]).wait()
        for port in ports:
            name = f"node-{port}"
            quietly([*hongyan, "certs", "issue", "--node", name]).wait()
            mesh = [f"mesh.listen=127.0.0.1:{port}", f"mesh.seeds={seeds}"] if count > 1 else []
            nodes.append(Node(hongyan, port, [f"node={name}", f"data={directory / name}", *common, *mesh]))
            cleanup.callback(nodes[-1].stop)
        wait_until("the nodes are ready", lambda: all(node.is_ready() for node in nodes))
        return measure(hongyan, nodes, database)


results = {binary: collections.defaultdict(list) for binary in options.binaries}
for number in range(options.rounds):
    print(f"round {number + 1} of {options.rounds}", file=sys.stderr)
    for binary, result in results.items():
        files, one, several = run(binary, 1, False), run(binary, 1, True), run(binary, NODES, True)
        for setup, figures in [("files", files), ("database, 1 node", one), (f"database, {NODES} nodes", several)]:
            for name, value in figures.items():
                result[f"{setup}: {name}"].append(value)
        result["CPU of node and database to files"].append((one["µs of nodes"] + one["µs of database"]) / files["µs of nodes"])
        result[f"CPU of the database, {NODES} nodes to 1"].append(several["µs of database"] / one["µs of database"])

for binary, result in results.items():
    print(f"\n{binary}: minimum / median / maximum. CPU time is per message.")
    for name, values in result.items():
        if any(values):
            print(f"{name:38}", " / ".join(f"{of(values):.2f}" for of in (min, statistics.median, max)))
