"""One request to a node, and the failures that all calls have in common."""

import json
import secrets
import time
from collections.abc import Mapping
from contextlib import closing, suppress
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from ssl import SSLEOFError
from typing import Any
from urllib.parse import urlencode, urlsplit

from ._app import App
from ._call_error import CallError
from ._proof import prove

NO_ANSWER = 0


@dataclass(frozen=True)
class Request:
    path: str
    """The name of the call in errors."""
    route: str
    query: str
    content_type: str
    body: bytes


def json_request(path: str, route: str, fields: Mapping[str, Any]) -> Request:
    text = json.dumps(fields, ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=as_dictionary)
    return Request(path, route, "", "application/json", text.encode())


def as_dictionary(value: object) -> dict[Any, Any]:
    """Of all mappings, `json` knows only `dict`."""
    if isinstance(value, Mapping):
        return dict(value)
    raise TypeError(f"A value of the type {type(value).__name__} cannot be sent. Convert it, for example with str().")


def file_request(path: str, route: str, fields: Mapping[str, Any], file: bytes) -> Request:
    """With a file, the fields are in the query."""
    query = urlencode({name: value for name, value in fields.items() if value is not None})
    return Request(path, route, query, "application/octet-stream", file)


def post(app: App, request: Request) -> tuple[int, dict[str, Any] | None]:
    """Sends a request with a new proof. Returns the status, and the body if it is a JSON object.

    Unlike `urllib`, it follows no redirect, which would pass the request to another host.
    """
    url = urlsplit(app.url)
    connect = HTTPSConnection if url.scheme == "https" else HTTPConnection
    target = url.path + request.route + (f"?{request.query}" if request.query else "")
    proof = prove(app, request.route, request.query, request.body, int(time.time() * 1000), secrets.token_hex(16))
    headers = {"App-Key": app.key, "Hongyan-Proof": proof, "Content-Type": request.content_type}

    try:
        with closing(connect(url.netloc, timeout=app.timeout)) as connection:
            connection.connect()
            # A node that refuses an upload answers at once, and closes the connection.
            with suppress(BrokenPipeError, ConnectionResetError, SSLEOFError):
                connection.request("POST", target, request.body, headers)
            response = connection.getresponse()
            return response.status, parse_object(response.read())
    except (OSError, HTTPException) as error:
        raise CallError(request.path, NO_ANSWER, f"no answer: {error}", "no_answer") from error


def parse_object(text: bytes) -> dict[str, Any] | None:
    try:
        answer = json.loads(text)
    except ValueError:
        return None
    return answer if isinstance(answer, dict) else None


def not_from_node(path: str, status: int) -> CallError:
    return CallError(path, NO_ANSWER, f"the answer with status {status} is not from a node", "no_answer")


def old_node(path: str, code: int) -> CallError:
    return CallError(path, code, "the node is older than this package. Upgrade all nodes to 0.7 or later.", "old_node")
