#!/usr/bin/env bash
# Tests a rolling upgrade, with files and with a shared PostgreSQL database. Starts a cluster with the program of an older commit, and
# replaces one node after the other by this version, while clients exchange messages. Needs root on Linux, for network namespaces.
#
#     scripts/test-upgrade.sh COMMIT
set -euo pipefail
cd "$(dirname "$0")/.."

TEST_UPGRADE_FROM=$(scripts/build-commit.sh "${1:?Usage: scripts/test-upgrade.sh COMMIT}")
export TEST_UPGRADE_FROM
# The release e1cd786 has feature level 2, and stores files without checksums.
if git merge-base --is-ancestor e1cd786 "$1"; then
    export TEST_UPGRADE_HAS_LEVEL_2=1
    if git merge-base --is-ancestor "$1" e1cd786; then export TEST_WITHOUT_CHECKSUMS=$TEST_UPGRADE_FROM; fi
fi
# The release 441222e is the last one below feature level 4.
if git merge-base --is-ancestor e1cd786 "$1" && git merge-base --is-ancestor "$1" 441222e; then export TEST_BELOW_LEVEL_4=$TEST_UPGRADE_FROM; fi
if git merge-base --is-ancestor 441222e "$1"; then export TEST_SINCE_LEVEL_3=$TEST_UPGRADE_FROM; fi
# The release 560cfffc is the only one with feature level 4.
if git merge-base --is-ancestor 560cfffc "$1" && git merge-base --is-ancestor "$1" 560cfffc; then export TEST_WITHOUT_POLICIES=$TEST_UPGRADE_FROM; fi
# The release 4a8c6ec1 is the only one with feature level 5.
if git merge-base --is-ancestor 4a8c6ec1 "$1" && git merge-base --is-ancestor "$1" 4a8c6ec1; then export TEST_AT_LEVEL_5=$TEST_UPGRADE_FROM; fi
# The release b4b95d84 is the only one with feature level 6.
if git merge-base --is-ancestor b4b95d84 "$1" && git merge-base --is-ancestor "$1" b4b95d84; then export TEST_AT_LEVEL_6=$TEST_UPGRADE_FROM; fi
cargo test --workspace --test mesh_faults -- --ignored --nocapture --test-threads 1 upgrade::
# That run has built the program.
source scripts/test/install.sh
npm_packages tests/support tests/services
(cd tests/services && node --test upgrade/*.test.js)
