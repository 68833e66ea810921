"""Runs one request of suite.js from each line of the input, with the package for Python."""

import json
import keyword
import re
import sys
import time

from hongyan import Backend, CallError, WebhookError, message_text
from hongyan._app import App
from hongyan._proof import prove

real_time = time.time

# The seconds that the package wanted to wait during this request.
pauses = []
time.sleep = pauses.append


def python_name(name):
    return name + "_" if keyword.iskeyword(name) else re.sub("[A-Z]", lambda capital: "_" + capital[0].lower(), name)


def keywords(fields):
    return {python_name(name): value for name, value in fields.items()}


def run_method(backend, request):
    method = backend
    for name in request["method"].split("."):
        method = getattr(method, python_name(name))

    first = bytes.fromhex(request["file"]) if "file" in request else request.get("id")
    return method(*([] if first is None else [first]), **keywords(request.get("fields", {})))


def run(backend, request):
    match request["job"]:
        case "url":
            return backend.url
        case "token":
            return backend.token(request["userId"], **keywords(request.get("options", {})))
        case "call":
            file = bytes.fromhex(request["file"]) if "file" in request else None
            return backend.call(request["path"], request.get("fields"), file)
        case "method":
            return run_method(backend, request)
        case "tokenAfter":
            run_method(backend, request)
            return backend.token(request["id"])
        case "proof":
            app = App(url="", timeout=1, **request["signer"])
            body = request["body"].encode()
            times = request["time"], request["until"]
            return prove(app, request["route"], request["query"], body, *times, request["nonce"])
        case "webhook":
            return backend.verify_webhook(request["body"], request["headers"])
        case "text":
            return message_text(request["message"])


def answer(request):
    time.time = lambda: request.get("now") or real_time()
    try:
        return {"value": run(Backend(**{"timeout": 600, **request["app"]}), request)}
    except CallError as error:
        return {"error": "call", "message": str(error), "code": error.code, "kind": error.kind, "reason": error.reason}
    except WebhookError as error:
        return {"error": "webhook", "message": str(error)}
    except (TypeError, ValueError) as error:
        return {"error": "argument", "message": str(error)}


for line in sys.stdin.buffer:
    pauses.clear()
    print(json.dumps({**answer(json.loads(line)), "pauses": pauses}), flush=True)
