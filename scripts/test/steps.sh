# shellcheck shell=bash
# The checks and tests. The function of a step is step_NAME. Sourced by scripts/test.sh.

# Whether a Rust test is skipped is decided when it is compiled, see tools/test-needs. A change of these values compiles the tests again.
look_for_tools() {
    TEST_TOOLS=$(id -u; PATH=$PATH:/usr/sbin type -P ip pgbouncer patroni etcd promtool systemd-analyze sox openssl; ls -d /usr/lib/postgresql/* 2>/dev/null || true)
    export TEST_TOOLS
    # As root, everything could be installed, so these tests fail instead of being skipped.
    if [ "$(id -u)" -eq 0 ]; then
        export TEST_NEED_NAMESPACES=${TEST_NEED_NAMESPACES:-1} TEST_NEED_POSTGRES=${TEST_NEED_POSTGRES:-1}
    fi
}

# require PROGRAM: skips the step without it. In CI, the step fails instead.
require() {
    command -v "$1" >/dev/null && return
    echo "$1 is not installed"
    [ -z "${CI:-}" ] || exit 1
    exit "$SKIPPED"
}

# rust_tests ARGUMENTS OF CARGO TEST...
rust_tests() {
    look_for_tools
    if cargo nextest --version >/dev/null 2>&1; then
        cargo nextest run --workspace --no-fail-fast "$@"
    else
        cargo test --workspace --no-fail-fast "$@"
    fi
}

# A test target selects the features of a test build, so that nothing is compiled twice. This one needs no installed tool.
step_program() {
    cargo build --workspace --bins --test mesh_links --quiet
}

step_compile() {
    look_for_tools
    cargo build --workspace --tests --quiet
}

step_format() {
    npm_packages scripts/lint
    scripts/format.sh --check
}

step_eslint() {
    npm_packages scripts/lint
    scripts/lint.sh
}

step_types() {
    local project status=0
    npm_packages sdk/js scripts/compare
    for project in sdk/js web/test scripts/compare scripts/bench/rush-hour; do
        sdk/js/node_modules/.bin/tsc --noEmit -p "$project" || status=1
    done
    return "$status"
}

step_workflows() {
    require actionlint
    actionlint .github/workflows/*.yml
}

step_dependencies() {
    require cargo-deny
    cargo deny --workspace --locked check licenses sources
}

step_clippy() {
    cargo clippy --workspace --all-targets --keep-going --quiet -- -D warnings
}

# The documentation has no examples to run.
step_rustdoc() {
    RUSTDOCFLAGS="-D warnings" cargo doc --workspace --no-deps --keep-going --quiet
}

step_unit() {
    rust_tests --lib --bins -- --skip sim::
}

step_simulator() {
    SIM_RUNS=${SIM_RUNS:-500} rust_tests --lib -- sim::
}

step_rust() {
    # Lists the tests that lack a tool.
    NEXTEST_FINAL_STATUS_LEVEL=skip rust_tests --test '*'
}

step_page() {
    node --test --test-reporter=spec web/test/*.test.js
}

step_sdk() {
    npm_packages sdk/js
    cd sdk/js
    npm test --silent
}

step_vendor() {
    npm_packages tests/vendor
    cd tests/vendor
    npm run --silent python-packages
    npm test --silent
}

step_services() {
    npm_packages tests/services scripts/compare
    [ -n "${TEST_WEED:-}" ] || conda_program weed seaweedfs || echo "SeaweedFS is missing, so the tests of buckets are SKIPPED." >&2
    cd tests/services
    TEST_WEED=${TEST_WEED:-$(command -v weed || true)} npm test --silent
}

step_generated() {
    npm_packages tests/services
    node --test --test-reporter=spec tests/generated/generated.test.js
}

step_packages() {
    cargo package --workspace --no-verify --allow-dirty --quiet
    require dpkg-deb
    PACKAGE_BINARY=$TEST_HONGYAN PACKAGE_MAX_MB=1000 scripts/test-packages.sh tarball debian guide
}

step_browser() {
    npm_packages sdk/js tests/browser
    cd tests/browser
    npm test --silent
}
