"""A cluster that has grown with `hongyan node`."""

import pathlib
import subprocess

from .clients import Backend, text
from .processes import Clock, Node, until

# The data keeps these ports, so they are outside the range that tests use.
PORTS = {"east": 17441, "west": 17442}


def link(node: Node) -> list[str]:
    return ["--host", "127.0.0.1", "--port", str(PORTS[node.name])]


def write(program: pathlib.Path, work: pathlib.Path, clock: Clock) -> list[Node]:
    """Returns the stopped nodes. East has the authority, has removed north, and has a message that west lacks."""
    with Node(program, work / "east", "east", clock, more="[replication]\nacks = 0\n") as east, \
            Node(program, work / "west", "west", clock) as west:
        def say(node: Node, words: str) -> None:
            Backend(node)("message/private/publish", fromUserId="ann", toUserId="bo", **text(words))

        east.start()
        for user in ("ann", "bo"):
            Backend(east)("user/getToken", userId=user, name=user)
        say(east, "alone")
        invitation = east.run("node", "invite", "--node", "west", *link(east))
        joining = west.spawn("node", "join", *link(west), stdin=subprocess.PIPE)
        joining.communicate(invitation)
        assert joining.returncode == 0
        west.start()
        until("the nodes are linked", lambda: not west.status()["problems"])
        say(west, "together")
        east.run("node", "invite", "--node", "north")
        east.run("node", "remove", "north")
        west.stop()
        say(east, "while west is away")
        east.stop()
    return [east, west]
