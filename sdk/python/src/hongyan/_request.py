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
UNAUTHORIZED = 401
MAX_PROOF_LIFETIME_SECONDS = 300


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
    """Sends a request. Returns the status, and the body if it is a JSON object."""
    status, answer = post_once(app, request)
    node_time = (answer or {}).get("nodeTime")
    if status != UNAUTHORIZED or not isinstance(node_time, int):
        return status, answer

    # The node has refused the time of the proof, so the request has had no effect.
    app.clock_offset = node_time - int(time.time() * 1000)
    return post_once(app, request)


def make_headers(app: App, request: Request) -> dict[str, str]:
    """The proof expires with the timeout, so a call that was given up cannot begin later."""
    now = int(time.time() * 1000)
    start = now + app.clock_offset
    until = start + int(min(app.timeout, MAX_PROOF_LIFETIME_SECONDS) * 1000)
    proof = prove(app, request.route, request.query, request.body, start, until, secrets.token_hex(16))
    # `user/token/expire` converts its `time` by `Timestamp`, so that header is not corrected.
    return {"App-Key": app.key, "Hongyan-Proof": proof, "Timestamp": str(now), "Content-Type": request.content_type}


def post_once(app: App, request: Request) -> tuple[int, dict[str, Any] | None]:
    """Sends a request with a new proof.

    Unlike `urllib`, it follows no redirect, which would pass the request to another host.
    """
    url = urlsplit(app.url)
    connect = HTTPSConnection if url.scheme == "https" else HTTPConnection
    target = url.path + request.route + (f"?{request.query}" if request.query else "")
    headers = make_headers(app, request)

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
