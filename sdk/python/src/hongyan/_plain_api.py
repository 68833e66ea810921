"""The transport of the typed methods. It passes their fields on unchanged, because the node validates them."""

import random
import time
from collections.abc import Mapping
from enum import Enum
from typing import Any, Final

from ._app import App
from ._call_error import CallError
from ._request import NO_ANSWER, Request, file_request, json_request, not_from_node, post
from ._token import remember_revocation

SUCCESS = 200
# The node has refused the call for now.
BUSY_CODES = (429, 503)
TEMPORARY_CODES = (NO_ANSWER, *BUSY_CODES)
# The shortest pause before each repeat. A random part of up to half as much spreads the repeats of many callers.
PAUSES_SECONDS = (0.5, 1.0)


class Omitted(Enum):
    """The default of an optional argument. Such a field is not sent, whereas `None` removes its value."""

    VALUE = "omitted"


OMITTED: Final = Omitted.VALUE


class PlainApi:
    def __init__(self, app: App) -> None:
        self._app = app

    def send(self, path: str, fields: Mapping[str, object], *, is_repeatable: bool = True) -> Any:
        """Returns the answer. The calling method declares its type."""
        given = {name: value for name, value in fields.items() if value is not OMITTED}
        request = json_request(path, f"/api/{path}", given)
        return self._attempt_with_repeats(request, TEMPORARY_CODES) if is_repeatable else self._attempt(request)

    def revoke(self, path: str, user_id: str | int) -> None:
        """Makes a call that revokes the tokens of a user, and keeps the next token from being refused too."""
        remember_revocation(self._app, user_id, self.send(path, {"id": user_id})["tokensFrom"])

    def upload(self, path: str, fields: Mapping[str, object], data: bytes) -> Any:
        if not isinstance(data, bytes):
            raise TypeError(f"{path} needs the bytes of a file.")
        # An upload without an answer may have stored the file.
        return self._attempt_with_repeats(file_request(path, f"/api/{path}", fields, data), BUSY_CODES)

    def _attempt_with_repeats(self, request: Request, codes: tuple[int, ...]) -> dict[str, Any]:
        for pause in PAUSES_SECONDS:
            try:
                return self._attempt(request)
            except CallError as error:
                if error.code not in codes:
                    raise
            time.sleep(pause * random.uniform(1, 1.5))
        return self._attempt(request)

    def _attempt(self, request: Request) -> dict[str, Any]:
        status, answer = post(self._app, request)

        match answer:
            case dict() if status == SUCCESS:
                return answer
            case {"error": str(kind), "message": str(reason)}:
                raise CallError(request.path, status, reason, kind)
            # A node before 0.7 answers in RongCloud's format that it has no such call.
            case {"code": 404, "errorMessage": str()}:
                reason = "the node is older than this package. Upgrade all nodes to 0.7 or later."
                raise CallError(request.path, status, reason, "old_node")
            case _:
                raise not_from_node(request.path, status)
