"""Builds a wheel that installs the program as a script, and prints its path. scripts/package.sh runs this.

    build-wheel.py PROGRAM LICENSES VERSION PLATFORM OUTPUT
"""

import os
import sys
from pathlib import Path
from zipfile import ZIP_DEFLATED, ZIP_STORED

from packaging.version import Version
from wheel.wheelfile import WheelFile

program, licenses, version, platform, output = sys.argv[1:]
version = Version(version)
name = f"hongyan_server-{version}"
tag = f"py3-none-{platform}"
notices = sorted(Path(licenses).iterdir())

metadata = [
    "Metadata-Version: 2.4",
    "Name: hongyan-server",
    f"Version: {version}",
    "Summary: The program of Hongyan, a self-hosted instant-messaging server",
    "Description-Content-Type: text/markdown",
    *(f"License-File: {notice.name}" for notice in notices),
    "",
    Path(__file__).with_name("README.md").read_text(encoding="utf-8"),
]
layout = ["Wheel-Version: 1.0", "Generator: hongyan", "Root-Is-Purelib: false", f"Tag: {tag}", ""]

path = Path(output, f"{name}-{tag}.whl")
with WheelFile(path, "w", ZIP_STORED if os.environ.get("PACKAGE_QUICK") else ZIP_DEFLATED) as wheel:
    wheel.write(program, f"{name}.data/scripts/hongyan")
    for notice in notices:
        wheel.write(str(notice), f"{name}.dist-info/licenses/{notice.name}")
    wheel.writestr(f"{name}.dist-info/METADATA", "\n".join(metadata))
    wheel.writestr(f"{name}.dist-info/WHEEL", "\n".join(layout))
print(path)
