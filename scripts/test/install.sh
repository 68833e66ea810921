# shellcheck shell=bash
# Installs what the tests need. Sourced by scripts/test.sh.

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
    command -v pebble >/dev/null || missing+=(pebble)
    command -v nginx >/dev/null || [ -x /usr/sbin/nginx ] || missing+=(nginx-light)
    command -v restic >/dev/null || missing+=(restic)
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

step_npm() {
    npm_packages sdk/js tests/browser tests/vendor tests/services scripts/compare scripts/lint
}

step_shared_packages() {
    npm_packages sdk/js scripts/compare
}

# conda_program PROGRAM PACKAGE: installs it from conda-forge if it is missing. Fails if that is not possible.
conda_program() {
    local conda prefix=$target/conda/$2
    command -v "$1" >/dev/null && return
    conda=$(command -v micromamba || command -v mamba || command -v conda) &&
        "$conda" create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "$2" &&
        mkdir -p "$tools" && ln -sf "$prefix/bin/$1" "$tools/$1"
}

# Debian 12 does not have these.
step_tools() {
    local tool
    for tool in cargo-nextest cargo-deny actionlint weed:seaweedfs; do
        conda_program "${tool%:*}" "${tool#*:}" || echo "Cannot install ${tool#*:}. Install it yourself, or install micromamba." >&2
    done
    for tool in cargo-nextest cargo-deny actionlint "${TEST_WEED:-weed}"; do require "$tool"; done
}
