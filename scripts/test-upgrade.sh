#!/usr/bin/env bash
# Tests a rolling upgrade from the last release, with files and with a shared PostgreSQL database. Replaces one node after the other by
# this version, while clients exchange messages. Needs root on Linux, for network namespaces.
#
# Builds the release, unless TEST_UPGRADE_FROM names its program.
set -euo pipefail
cd "$(dirname "$0")/.."

last_release=b4b95d84
TEST_UPGRADE_FROM=${TEST_UPGRADE_FROM:-$(scripts/build-commit.sh "$last_release")}
export TEST_UPGRADE_FROM
cargo test --workspace --test mesh_faults -- --ignored --nocapture --test-threads 1 upgrade::
# That run has built the program.
source scripts/test/install.sh
npm_packages tests/support tests/services
(cd tests/services && node --test upgrade/*.test.js)
