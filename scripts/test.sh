#!/usr/bin/env bash
# Runs the checks and tests, and stops at the first step that fails. Needs Rust. `--help` lists the steps.
set -euo pipefail
cd "$(dirname "$0")/.."

# NAME:WHAT IT DOES, in the order of a full run. The function of a step is step_NAME.
STEPS=(
    "debian:installs missing Debian packages, with sudo unless this is root"
    "npm:installs the npm packages of the tests"
    "format:rustfmt"
    "eslint:ESLint"
    "types:the types of SDK and page"
    "clippy:clippy"
    "rustdoc:the documentation of the crates"
    "unit:the unit tests of all crates"
    "simulator:thousands of simulated clusters"
    "rust:the Rust tests with real nodes, stores and networks, and short fuzzing"
    "page:the logic of the chat page"
    "sdk:the browser SDK"
    "vendor:RongCloud's server SDKs"
    "services:push, webhooks, files, sign-in and deployment"
    "generated:the generated test of the whole product"
    "packages:the crates, the tarball, the Debian package and the installation guide"
    "browser:the page, the SDKs and the examples in Chromium and Firefox"
)
QUICK=(format eslint types clippy unit page)

target=${CARGO_TARGET_DIR:-$PWD/target}
binary=$target/debug/hongyan
tools=$target/tools
export PATH=$PATH:$tools
export CARGO_TERM_COLOR=${CARGO_TERM_COLOR:-never}

step_debian() {
    local missing=() fonts
    fonts=$(fc-list 2>/dev/null || true)
    command -v chromium >/dev/null || missing+=(chromium chromium-driver)
    command -v firefox-esr >/dev/null || missing+=(firefox-esr)
    command -v node >/dev/null || missing+=(nodejs npm)
    { command -v cc && command -v make; } >/dev/null || missing+=(build-essential)
    # tests/mesh_faults runs nodes in network namespaces.
    command -v ip >/dev/null || missing+=(iproute2)
    command -v nft >/dev/null || [ -x /usr/sbin/nft ] || missing+=(nftables)
    command -v mount >/dev/null || missing+=(mount)
    type -P kill >/dev/null || missing+=(procps)
    command -v unshare >/dev/null || missing+=(util-linux)
    # The tests start servers of their own.
    { command -v initdb || ls /usr/lib/postgresql/*/bin/initdb; } >/dev/null 2>&1 || missing+=(postgresql)
    { command -v psql || ls /usr/lib/postgresql/*/bin/psql; } >/dev/null 2>&1 || missing+=(postgresql-client)
    command -v pgbouncer >/dev/null || [ -x /usr/sbin/pgbouncer ] || missing+=(pgbouncer)
    command -v nginx >/dev/null || [ -x /usr/sbin/nginx ] || missing+=(nginx-light)
    command -v faketime >/dev/null || missing+=(faketime)
    command -v objdump >/dev/null || missing+=(binutils)
    # The examples of the tutorial, and tests/vendor.
    php -r 'exit(extension_loaded("curl") ? 0 : 1);' >/dev/null 2>&1 || missing+=(php-cli php-curl)
    python3 -m pip --version >/dev/null 2>&1 || missing+=(python3-pip)
    command -v curl >/dev/null || missing+=(curl)
    command -v openssl >/dev/null || missing+=(openssl)
    # The failover test runs only as root.
    if [ "$(id -u)" -eq 0 ]; then
        command -v patroni >/dev/null || missing+=(patroni)
        command -v etcd >/dev/null || missing+=(etcd-server)
    fi
    # It makes and decodes the voice messages of the browser tests.
    command -v sox >/dev/null || missing+=(sox libsox-fmt-base)
    # The browser tests render Chinese text and emoji.
    grep -qi 'noto.*cjk' <<<"$fonts" || missing+=(fonts-noto-cjk)
    grep -qi 'noto.*emoji' <<<"$fonts" || missing+=(fonts-noto-color-emoji)
    if [ ${#missing[@]} -gt 0 ] && ! apt_install "${missing[@]}"; then
        echo "Cannot install ${missing[*]}. Tests that need them are skipped or fail." >&2
    fi
    command -v promtool >/dev/null || unpack_promtool || echo "Cannot install promtool. Its test is skipped." >&2
    scripts/compare/install.sh nats-server mosquitto || echo "Cannot install nats-server or mosquitto. Their tests are skipped." >&2
}

apt_install() {
    local as_root=(env)
    [ "$(id -u)" -eq 0 ] || as_root=(sudo)
    command -v apt-get >/dev/null && "${as_root[@]}" apt-get update -qq &&
        "${as_root[@]}" DEBIAN_FRONTEND=noninteractive apt-get install -y -qq "$@" >/dev/null
}

# Installing the package would start a Prometheus server on the admin port of nodes. Debian 13 has promtool in a package of its own.
unpack_promtool() (
    command -v apt-get >/dev/null && mkdir -p "$tools" && cd "$tools" &&
        { apt-get download -qq promtool || apt-get download -qq prometheus; } 2>/dev/null &&
        dpkg-deb --fsys-tarfile ./prom*.deb | tar -x --strip-components=3 ./usr/bin/promtool && rm ./prom*.deb
)

# npm_packages DIRECTORY...: installs those that are missing, or older than their lock file.
npm_packages() {
    local directory
    node -e 'const [major, minor] = process.versions.node.split(".").map(Number);
        if (major * 1000 + minor < 20019) { console.error(`Node.js 20.19 or later is required, found ${process.version}`); process.exit(1); }'
    for directory in "$@"; do
        if ! [ "$directory/node_modules/.package-lock.json" -nt "$directory/package-lock.json" ]; then
            (cd "$directory" && npm ci --no-audit --no-fund --silent)
        fi
    done
}

# With the features of a test build, so that nothing is compiled twice.
build_program() {
    cargo test --workspace --test integration --no-run --quiet
}

# rust_tests ARGUMENTS OF CARGO TEST...
rust_tests() {
    if cargo nextest --version >/dev/null 2>&1; then
        cargo nextest run --workspace --no-fail-fast --final-status-level skip "$@"
    else
        cargo test --workspace --no-fail-fast "$@"
    fi
}

step_npm() {
    npm_packages sdk/js tests/browser tests/vendor tests/services scripts/compare scripts/lint
}

step_format() {
    cargo fmt --all --check
}

step_eslint() {
    npm_packages scripts/lint
    scripts/lint.sh
}

step_types() {
    npm_packages sdk/js scripts/compare
    (cd sdk/js && npx --no-install tsc --noEmit -p .)
    sdk/js/node_modules/.bin/tsc --noEmit -p web/test/tsconfig.json
    sdk/js/node_modules/.bin/tsc --noEmit -p scripts/compare
    sdk/js/node_modules/.bin/tsc --noEmit -p scripts/bench/rush-hour
}

step_clippy() {
    cargo clippy --workspace --all-targets --quiet -- -D warnings
}

# The documentation has no examples to run.
step_rustdoc() {
    RUSTDOCFLAGS="-D warnings" cargo doc --workspace --no-deps --quiet
}

step_unit() {
    rust_tests --lib -- --skip sim::
}

step_simulator() {
    rust_tests --lib -- sim::
}

step_rust() {
    FUZZ_SECONDS=${FUZZ_SECONDS:-5} rust_tests --test '*'
}

step_page() {
    node --test web/test/*.test.js
}

step_sdk() {
    npm_packages sdk/js
    build_program
    (cd sdk/js && TEST_HONGYAN="$binary" npm test --silent)
}

step_vendor() {
    npm_packages tests/vendor
    build_program
    (cd tests/vendor && npm run --silent python-packages && HONGYAN_BIN="$binary" npm test --silent)
}

step_services() {
    npm_packages tests/services scripts/compare
    build_program
    TEST_WEED=$(scripts/install-s3.sh "$target/seaweedfs")
    export TEST_WEED
    (cd tests/services && TEST_HONGYAN="$binary" npm test --silent)
}

step_generated() {
    npm_packages tests/services
    build_program
    TEST_HONGYAN="$binary" node --test --test-reporter=spec tests/generated/generated.test.js
}

step_packages() {
    build_program
    cargo package --workspace --no-verify --allow-dirty --quiet
    if command -v dpkg-deb >/dev/null; then
        PACKAGE_BINARY=$binary PACKAGE_MAX_MB=1000 scripts/test-packages.sh tarball debian guide
    else
        echo "tarball, debian, guide: skipped, because dpkg-deb is not installed"
    fi
}

step_browser() {
    npm_packages sdk/js tests/browser
    build_program
    (cd tests/browser && HONGYAN_BIN="$binary" npm test --silent)
}

# Whether a Rust test is skipped is decided when it is compiled, see crates/needs. A change of these values compiles the tests again.
look_for_tools() {
    TEST_TOOLS=$(id -u; PATH=$PATH:/usr/sbin type -P ip pgbouncer patroni etcd promtool systemd-analyze sox openssl; ls -d /usr/lib/postgresql/* 2>/dev/null || true)
    export TEST_TOOLS
    # As root, everything could be installed, so these tests fail instead of being skipped.
    if [ "$(id -u)" -eq 0 ]; then
        export TEST_NEED_NAMESPACES=${TEST_NEED_NAMESPACES:-1} TEST_NEED_POSTGRES=${TEST_NEED_POSTGRES:-1}
    fi
}

# list_steps [EXCEPT...]
list_steps() {
    local step
    for step in "${STEPS[@]}"; do
        [[ " $* " == *" ${step%%:*} "* ]] || printf '  %-10s %s\n' "${step%%:*}" "${step#*:}"
    done
}

usage() {
    printf '%s\n' "scripts/test.sh           all steps" \
        "scripts/test.sh quick     ${QUICK[*]}. They need neither root nor a server" \
        "scripts/test.sh STEP...   these steps" "" "Steps:"
    list_steps
}

names=()
for name in "$@"; do
    if [ "$name" = quick ]; then
        names+=("${QUICK[@]}")
    elif declare -F "step_$name" >/dev/null; then
        names+=("$name")
    elif [[ $name =~ ^(-h|--help)$ ]]; then
        usage && exit
    else
        echo "There is no step \"$name\"." >&2 && usage >&2 && exit 2
    fi
done
[ $# -gt 0 ] || names=("${STEPS[@]%%:*}")

passed=0
trap '[ $? -eq 0 ] || printf "\nFAILED in step: %s (after %d s, %d steps passed)\n" "$name" "$SECONDS" "$passed" >&2' EXIT
for name in "${names[@]}"; do
    began=$SECONDS
    printf '\n== %s\n' "$name"
    look_for_tools
    "step_$name"
    passed=$((passed + 1))
    printf '== %s: passed in %d s (%d s so far)\n' "$name" "$((SECONDS - began))" "$SECONDS"
done

left_out=$(list_steps "${names[@]}")
if [ -z "$left_out" ]; then
    printf '\nAll steps passed in %d s.\n' "$SECONDS"
else
    printf '\nThese steps passed in %d s: %s\nLeft out:\n%s\n' "$SECONDS" "${names[*]}" "$left_out"
fi
printf '%d passed, 0 failed\n' "$passed"
