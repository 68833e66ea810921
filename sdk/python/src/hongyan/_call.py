"""RongCloud's calls. Such a call is never repeated, because a failed one may have had an effect."""

import re
from collections.abc import Mapping
from typing import Any

from ._app import App
from ._call_error import CallError
from ._request import file_request, json_request, not_from_node, post

SUCCESS = 200


def call_api(app: App, path: str, fields: Mapping[str, Any], file: bytes | None) -> dict[str, Any]:
    if not re.fullmatch(r"\w+(/\w+)*", path, re.ASCII):
        raise ValueError("The path of a call must look like group/join.")
    if (path == "file/upload") != isinstance(file, bytes):
        raise ValueError("file/upload needs the bytes of a file, and other calls take none.")

    route = f"/{path}.json"
    request = json_request(path, route, dict(fields)) if file is None else file_request(path, route, fields, file)
    status, answer = post(app, request)

    if answer is None or not isinstance(answer.get("code"), int):
        raise not_from_node(path, status)
    if answer["code"] == SUCCESS:
        return answer
    raise CallError(path, answer["code"], str(answer.get("errorMessage", "")))
