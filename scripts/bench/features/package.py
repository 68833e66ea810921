"""Calls the Python package for each line of the input. packages.js describes the lines."""

import json
import re
import sys
from operator import attrgetter
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "sdk/python/src"))

from hongyan import Backend, CallError


def python_name(name: str) -> str:
    return "from_" if name == "from" else re.sub("([A-Z])", r"_\1", name).lower()


backend = Backend(timeout=120)

for line in sys.stdin:
    method, positional, named = json.loads(line)
    if method == "files.upload":
        positional = [positional[0].encode()]

    function = attrgetter(python_name(method))(backend)
    try:
        result = {"answer": function(*positional, **{python_name(name): value for name, value in named.items()})}
    except (CallError, TypeError, ValueError) as error:
        result = {"error": str(error)}
    print(json.dumps(result), flush=True)
