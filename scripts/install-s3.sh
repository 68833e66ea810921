#!/usr/bin/env bash
# Prints the path of SeaweedFS, the S3 server for the tests of files. If it is missing, installs it from conda-forge into the directory
# given as the argument. Prints nothing if that is not possible; the tests of buckets are then skipped.
set -euo pipefail
directory=${1:?usage: install-s3.sh DIRECTORY}

for weed in "${TEST_WEED:-}" "$(command -v weed || true)" "$directory/bin/weed"; do
    if [ -x "$weed" ]; then
        echo "$weed"
        exit
    fi
done
conda=$(command -v micromamba || command -v mamba || command -v conda || true)
if [ -n "$conda" ] && "$conda" create --yes --quiet --prefix "$directory" --override-channels --channel conda-forge seaweedfs >&2; then
    echo "$directory/bin/weed"
else
    echo "SeaweedFS is missing, so the tests of buckets are SKIPPED. Install micromamba, or set TEST_WEED to the program weed" \
        "(https://github.com/seaweedfs/seaweedfs/releases)." >&2
fi
