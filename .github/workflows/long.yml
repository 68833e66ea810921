# Untried: checked with actionlint, but never run on GitHub.
name: Long tests

on:
  schedule:
    - cron: "43 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        command:
          - scripts/test.sh long
          - scripts/test.sh debian tools && TEST_BENCHMARK=1 cargo test --workspace --test mesh_faults --test mesh_links -- --test-threads 1
          - scripts/test.sh debian npm tools && scripts/test-containers.sh
          # The commit of the last release.
          - scripts/test.sh debian npm tools && scripts/test-upgrade.sh
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    # The tests install Debian's packages, and create network and mount namespaces.
    container:
      image: rust:1.100-bookworm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
      - run: rustup component add clippy rustfmt
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: ${{ matrix.command }}
