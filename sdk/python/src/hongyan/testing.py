"""Starts a temporary node for the tests of a site."""

import atexit
import json
import os
import shutil
import subprocess
import sysconfig
from collections.abc import Mapping
from dataclasses import dataclass, field

from ._backend import Backend

__all__ = ["TemporaryNode", "start_node"]


@dataclass(frozen=True, eq=False)
class TemporaryNode:
    """A running node. It ends with this process, or at the end of its `with` statement.

    Attributes:
        backend: Acts for the node's app.
        env: `HY_URL`, `HY_KEY` and `HY_SECRET`, the variables for the site under test.
        data: The data directory.
    """

    backend: Backend
    env: dict[str, str] = field(repr=False)
    data: str
    _process: "subprocess.Popen[bytes]" = field(repr=False)

    def stop(self) -> None:
        """Ends the node now, and deletes its data."""
        atexit.unregister(self.stop)
        _end(self._process)

    def __enter__(self) -> "TemporaryNode":
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()


def start_node(*, app: Mapping[str, object] | None = None, node: Mapping[str, object] | None = None) -> TemporaryNode:
    """Starts an empty node on a free port. Raises `RuntimeError` if the program is missing, or the node does not start.

    Args:
        app: Settings of the app, such as `{"policy": "public"}`.
        node: Settings of the node, such as `{"limits.content": 4096}`.
    """
    program = _find_program()
    # `--set` takes a list with commas.
    node = {name: ",".join(value) if isinstance(value, list | tuple) else value for name, value in (node or {}).items()}
    settings = [*_flags("--set-app", app or {}), *_flags("--set", node)]
    command = [program, "serve", "--temporary", "--with-parent", *settings]
    # In a session of its own, the node can delete its directory even if the process group of the tests is killed.
    process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True)

    assert process.stdout is not None
    with process.stdout:
        answer = json.loads(process.stdout.readline() or "{}")
    if "url" not in answer:
        _end(process)
        reason = answer.get("error", f"{program} has ended without an answer. It must be Hongyan 0.7 or later.")
        raise RuntimeError(f"The node did not start: {reason}")

    backend = Backend(url=answer["url"], key=answer["key"], secret=answer["secret"])
    env = {"HY_URL": answer["url"], "HY_KEY": answer["key"], "HY_SECRET": answer["secret"]}
    started = TemporaryNode(backend, env, answer["data"], process)
    # This also keeps the node running if a test holds only its back end.
    atexit.register(started.stop)
    return started


def _find_program() -> str:
    program = os.environ.get("HY_PROGRAM") or "hongyan"
    path = shutil.which(program, path=os.pathsep.join([sysconfig.get_path("scripts"), *os.get_exec_path()]))
    if path is None:
        raise RuntimeError(
            f'Cannot run the program {program}. Install its package with "pip install ./hongyan_server-*.whl", '
            'or set HY_PROGRAM to its path. See "Test your site" in the manual.'
        )
    return path


def _flags(flag: str, settings: Mapping[str, object]) -> list[str]:
    texts = {name: value if isinstance(value, str) else json.dumps(value) for name, value in settings.items()}
    return [f"{flag}={name}={text}" for name, text in texts.items()]


def _end(process: "subprocess.Popen[bytes]") -> None:
    assert process.stdin is not None
    process.stdin.close()
    # A forked process can keep the pipe open.
    process.terminate()
    process.wait()
