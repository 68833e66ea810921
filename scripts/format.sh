#!/usr/bin/env bash
# Formats the Rust code, and the JavaScript that is not in scripts/lint/exempt.txt. `--check` only reports what differs.
set -euo pipefail
cd "$(dirname "$0")/.."

[ -d scripts/lint/node_modules/prettier ] || (cd scripts/lint && npm ci --silent)
status=0
cargo fmt --all "$@" || status=1
git ls-files --cached --others --exclude-standard '*.js' '*.cjs' '*.mjs' '*.jsx' | grep -vxFf scripts/lint/exempt.txt |
    xargs scripts/lint/node_modules/.bin/prettier --no-error-on-unmatched-pattern --log-level warn "${1:---write}" || status=1
exit "$status"
