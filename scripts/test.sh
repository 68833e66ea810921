#!/usr/bin/env bash
# Installs missing Debian packages, then runs all checks and tests. Needs Rust. Stops at the first failure.
set -euo pipefail
cd "$(dirname "$0")/.."

step_name="starting"
steps=0
started=$SECONDS
target=${CARGO_TARGET_DIR:-$PWD/target}
binary=$target/debug/hongyan
tools=$target/tools
export PATH=$PATH:$tools
export CARGO_TERM_COLOR=${CARGO_TERM_COLOR:-never}
trap 'code=$?; if [ $code -ne 0 ]; then printf "\nFAILED in step: %s (after %d s, %d steps passed)\n" "$step_name" "$((SECONDS - started))" "$steps" >&2; fi' EXIT

step() {
    local began=$SECONDS
    step_name=$1
    shift
    printf '\n== %s\n' "$step_name"
    "$@"
    steps=$((steps + 1))
    printf '== %s: passed in %d s (%d s so far)\n' "$step_name" "$((SECONDS - began))" "$((SECONDS - started))"
}

install_packages() {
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

node_packages() {
    local directory
    node -e 'const [major, minor] = process.versions.node.split(".").map(Number);
        if (major * 1000 + minor < 20019) { console.error(`Node.js 20.19 or later is required, found ${process.version}`); process.exit(1); }'
    for directory in sdk/js tests/browser tests/vendor tests/services scripts/compare scripts/lint; do
        (cd "$directory" && npm ci --no-audit --no-fund --silent)
    done
}

# This also builds the binary for the steps below. The documentation has no examples to run.
rust_tests() {
    export FUZZ_SECONDS=${FUZZ_SECONDS:-5}
    # As root, everything could be installed, so these tests fail instead of being skipped.
    if [ "$(id -u)" -eq 0 ]; then
        export TEST_NEED_NAMESPACES=${TEST_NEED_NAMESPACES:-1} TEST_NEED_POSTGRES=${TEST_NEED_POSTGRES:-1}
    fi
    if cargo nextest --version >/dev/null 2>&1; then
        cargo nextest run --workspace --no-fail-fast --final-status-level skip
    else
        cargo test --workspace --lib --bins --tests --no-fail-fast
    fi
}

docs() {
    RUSTDOCFLAGS="-D warnings" cargo doc --workspace --no-deps --quiet
}

types() {
    (cd sdk/js && npx --no-install tsc --noEmit -p .)
    sdk/js/node_modules/.bin/tsc --noEmit -p web/test/tsconfig.json
    sdk/js/node_modules/.bin/tsc --noEmit -p scripts/compare
}

page_tests() {
    (cd sdk/js && TEST_HONGYAN="$binary" npm test --silent)
    node --test web/test/
}

vendor_tests() {
    (cd tests/vendor && npm run --silent python-packages && HONGYAN_BIN="$binary" npm test --silent)
}

service_tests() {
    TEST_WEED=$(scripts/install-s3.sh "$target/seaweedfs")
    export TEST_WEED
    (cd tests/services && TEST_HONGYAN="$binary" npm test --silent)
}

generated_tests() {
    TEST_HONGYAN="$binary" node --test --test-reporter=spec tests/generated/generated.test.js
}

browser_tests() {
    (cd tests/browser && HONGYAN_BIN="$binary" npm test --silent)
}

package_tests() {
    cargo package --workspace --no-verify --allow-dirty --quiet
    if command -v dpkg-deb >/dev/null; then
        PACKAGE_BINARY=$binary PACKAGE_MAX_MB=1000 scripts/test-packages.sh tarball debian guide
    else
        echo "tarball, debian, guide: skipped, because dpkg-deb is not installed"
    fi
}

step "packages" install_packages
# Whether a Rust test is skipped is decided when it is compiled, see crates/needs. A change of this value compiles the tests again.
TEST_TOOLS=$(id -u; PATH=$PATH:/usr/sbin type -P ip pgbouncer patroni etcd promtool systemd-analyze; ls -d /usr/lib/postgresql/* 2>/dev/null || true)
export TEST_TOOLS
step "node packages" node_packages
step "format" cargo fmt --all --check
step "ESLint" scripts/lint.sh
step "clippy" cargo clippy --workspace --all-targets --quiet -- -D warnings
step "tests, simulation, short fuzzing" rust_tests
step "documentation" docs
step "types of SDK and page" types
step "SDK and page" page_tests
step "RongCloud's server SDKs" vendor_tests
step "push, webhooks, files, deployment" service_tests
step "generated test of the whole product" generated_tests
step "tarball and Debian package" package_tests
step "browser" browser_tests

printf '\nAll steps passed in %d s.\n%d passed, 0 failed\n' "$((SECONDS - started))" "$steps"
