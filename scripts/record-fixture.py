#!/usr/bin/env python3
"""Records what the program of a commit stores and answers, in tests/fixtures/COMMIT.

    scripts/record-fixture.py COMMIT [--program FILE] [--output DIRECTORY]

Needs PostgreSQL and libfaketime (apt-get install postgresql faketime). See tests/fixtures/README.md.
"""

import argparse
import gzip
import json
import pathlib
import shutil
import subprocess
import tarfile
import tempfile

from recorder import cluster, exchanges, story
from recorder.processes import Clock, Database, Node
from recorder.webhooks import Receiver

ROOT = pathlib.Path(__file__).resolve().parent.parent
# The data is old from the beginning, so that nothing in it expires later.
WRITTEN = 2020
# The answers are recorded in both years and have to be the same.
ASKED = (2022, 2060)


def output(*command):
    return subprocess.run(command, cwd=ROOT, check=True, stdout=subprocess.PIPE, text=True).stdout


def pack(directory, archive):
    def anonymous(entry):
        entry.uid = entry.gid = entry.mtime = 0
        entry.uname = entry.gname = ""
        return entry

    with gzip.GzipFile(archive, "wb", mtime=0) as file, tarfile.open(fileobj=file, mode="w") as tar:
        tar.add(directory, "data", filter=anonymous)


def write_json(path, lists):
    """Writes one element of each list per line."""
    def lines(values):
        return ",\n".join(json.dumps(value, ensure_ascii=False, separators=(",", ":")) for value in values)

    path.write_text("{\n" + ",\n".join(f'"{key}": [\n{lines(values)}\n]' for key, values in lists.items()) + "\n}\n")


def record(program, work, target, database):
    """Records the data and the exchanges of a node with files, or with a database."""
    target.mkdir()
    east, kept = story.write(program, work / "story", Clock(WRITTEN), database and database.create("story"))
    pack(east.data, target / "data.tar.gz")
    if database:
        dump = database.dump("story")
        (target / "database.sql.gz").write_bytes(gzip.compress(dump.encode(), mtime=0))
    runs = []
    for year in ASKED:
        url = database and database.create(f"asked{year}", dump)
        shutil.copytree(east.data, work / str(year) / "data")
        with Receiver() as receiver, Node(program, work / str(year), east.name, Clock(year), url=url) as node:
            if kept.level >= 4:
                receiver.configure(node)
            node.start()
            runs.append(exchanges.record(node, kept, receiver))
    write_json(target / "exchanges.json", exchanges.merge(*runs))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit")
    parser.add_argument("--program", type=pathlib.Path, metavar="FILE", help="the program of this commit, if it is built already")
    parser.add_argument("--output", type=pathlib.Path, metavar="DIRECTORY", help="a new directory instead of tests/fixtures/COMMIT")
    arguments = parser.parse_args()
    commit = output("git", "rev-parse", "--short=7", arguments.commit).strip()
    target = arguments.output or ROOT / "tests/fixtures" / commit
    if target.exists():
        parser.error(f"{target} exists. A fixture is recorded only once")
    program = arguments.program.resolve() if arguments.program else output(ROOT / "scripts/build-commit.sh", commit).strip()
    with tempfile.TemporaryDirectory() as directory, Database() as database:
        work = pathlib.Path(directory)
        result = work / "result"
        result.mkdir()
        record(program, work / "files", result / "files", None)
        record(program, work / "database", result / "database", database)
        if "\n  node " in output(program, "--help"):
            (result / "cluster").mkdir()
            for member in cluster.write(program, work / "cluster", Clock(WRITTEN)):
                pack(member.data, result / "cluster" / f"{member.name}.tar.gz")
        shutil.copytree(result, target)
    print(f"Recorded {target}")


if __name__ == "__main__":
    main()
