#!/usr/bin/env bash
# Tests a rolling upgrade, with files and with a shared PostgreSQL database. Starts a cluster with the program of an older commit, and
# replaces one node after the other by this version, while clients exchange messages. Needs root on Linux, for network namespaces.
#
#     scripts/test-upgrade.sh COMMIT
set -euo pipefail
cd "$(dirname "$0")/.."

TEST_UPGRADE_FROM=$(scripts/build-commit.sh "${1:?Usage: scripts/test-upgrade.sh COMMIT}")
export TEST_UPGRADE_FROM
cargo test --workspace --test mesh_faults -- --ignored --nocapture --test-threads 1 upgrade::
# That run has built the program.
(cd tests/services && npm ci --silent && node --test upgrade-features.test.js)
