#!/usr/bin/env bash
# Runs ESLint on all JavaScript files, or on those in the arguments. Their paths begin at the root of the repository.
set -euo pipefail
cd "$(dirname "$0")/.."

[ -d scripts/lint/node_modules ] || (cd scripts/lint && npm ci --silent)
exec scripts/lint/node_modules/.bin/eslint --config scripts/lint/eslint.config.js --max-warnings 0 --no-warn-ignored "${@:-.}"
