#!/usr/bin/env bash
# Prints the path of the program of a commit. Builds it if it is not in target/upgrade yet.
#
#     scripts/build-commit.sh COMMIT
set -euo pipefail
cd "$(dirname "$0")/.."

commit=$(git rev-parse --verify --quiet "${1:?Usage: scripts/build-commit.sh COMMIT}^{commit}") || {
    echo "$1 is not a commit" >&2
    exit 2
}
target=${CARGO_TARGET_DIR:-target}
[[ $target == /* ]] || target=$PWD/$target
program=$target/upgrade/hongyan-${commit:0:12}

if [ ! -x "$program" ]; then
    source=$(mktemp -d)
    trap 'rm -rf "$source"' EXIT
    # With the current time on all files, because cargo would take older ones as built already.
    git archive "$commit" | tar -x -m -C "$source"
    # In its own directory, because cargo would confuse the build scripts of both versions.
    (cd "$source" && cargo build --target-dir "$target/upgrade/build" --bin hongyan >&2)
    cp "$target/upgrade/build/debug/hongyan" "$program"
fi
echo "$program"
