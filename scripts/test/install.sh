# shellcheck shell=bash
# Installs what the tests need: with TEST_ONLY_MAIN, only for the main part. Sourced by scripts/test.sh.

NODE_VERSION=26
# Homebrew does not put its programs on PATH.
BREW_POSTGRES=postgresql@17
if command -v brew >/dev/null; then PATH=$PATH:$(brew --prefix)/opt/$BREW_POSTGRES/bin; fi

# Whether any of these programs is installed.
has() {
    local program
    for program in "$@"; do
        if type -P "$program" >/dev/null; then return; fi
    done
    return 1
}

has_postgres() {
    has "$1" || ls /usr/lib/postgresql/*/bin/"$1" >/dev/null 2>&1
}

has_chromium() {
    has "${CHROMIUM:-chromium}" chromium-browser google-chrome /snap/bin/chromium \
        '/Applications/Chromium.app/Contents/MacOS/Chromium' '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome'
}

# is_new_node VERSION
is_new_node() {
    [[ $1 =~ ([0-9]+)\.[0-9]+ ]] && ((BASH_REMATCH[1] >= NODE_VERSION))
}

apt_has_new_node() {
    is_new_node "$(LC_ALL=C apt-cache policy nodejs 2>/dev/null | grep Candidate:)"
}

require_node() {
    local found
    found=$(node --version 2>/dev/null || echo none)
    is_new_node "$found" && return
    echo "The tests need Node.js $NODE_VERSION or newer, and this machine has $found. Install it from https://nodejs.org." >&2
    exit 1
}

# Ends the run before anything is built, unless the step `debian` can install it.
require_node_or_its_package() {
    if has node || ! apt_has_new_node; then require_node; fi
}

# Prints the Debian packages that the main part lacks.
missing_for_main() {
    local fonts
    { has cc && has make; } || echo build-essential
    has node || ! apt_has_new_node || echo nodejs npm
    has_chromium || echo chromium
    # It makes the browser tests faster. Ubuntu has no such package.
    has chromium-headless-shell || ! grep -qsx ID=debian /etc/os-release || echo chromium-headless-shell
    # The tests start servers of their own.
    has_postgres initdb || echo postgresql
    has_postgres psql || echo postgresql-client
    has kill || echo procps
    has curl || echo curl
    has openssl || echo openssl
    has faketime || echo faketime

    # The browser tests render Chinese text and emoji.
    fonts=$(fc-list 2>/dev/null || true)
    grep -qi 'noto.*cjk' <<<"$fonts" || echo fonts-noto-cjk
    grep -qi 'noto.*emoji' <<<"$fonts" || echo fonts-noto-color-emoji
}

missing_for_extended() {
    has "${FIREFOX:-firefox-esr}" firefox || echo firefox-esr
    # The tests in WebKit. Only the system's own Python has the bindings.
    has WebKitWebDriver || echo webkit2gtk-driver
    /usr/bin/python3 -c 'import gi; gi.require_version("WebKit2", "4.1")' 2>/dev/null || echo python3-gi gir1.2-webkit2-4.1
    has Xvfb || echo xvfb
    # tests/mesh_faults and tests/calls run in network namespaces.
    has ip || echo iproute2
    has nft || echo nftables
    has mount || echo mount
    { has unshare && has setpriv; } || echo util-linux
    has turnserver || echo coturn
    has pgbouncer || echo pgbouncer
    has pebble || echo pebble
    has nginx || echo nginx-light
    has restic || echo restic
    has systemd-analyze || echo systemd
    has objdump || echo binutils
    # The examples, and tests/vendor.
    php -r 'exit(extension_loaded("curl") ? 0 : 1);' >/dev/null 2>&1 || echo php-cli php-curl
    python3 -m pip --version >/dev/null 2>&1 || echo python3-pip
    has phpcs || echo php-codesniffer
    has phpunit || echo phpunit
    has composer || echo composer
    # It makes and decodes the voice messages of the browser tests.
    has sox || echo sox libsox-fmt-base
    # The failover test runs only as root.
    if [ "$(id -u)" -eq 0 ]; then
        has patroni || echo patroni
        has etcd || echo etcd-server
    fi
}

as_root() {
    if [ "$(id -u)" -eq 0 ]; then env "$@"; else sudo "$@"; fi
}

# stop_service PACKAGE: Debian starts the server of a package, and again at each boot. The tests start their own.
stop_service() {
    local service=${1%%-*}
    among "$1" postgresql pgbouncer nginx-light patroni etcd-server coturn || return 0
    if has systemctl; then as_root systemctl --quiet disable "$service" 2>/dev/null || true; fi
    if has service; then as_root service "$service" stop >/dev/null; fi
}

# apt_install PACKAGE...: installs as many of them as this system has, and prints the others.
apt_install() {
    local install=(as_root DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends) package
    as_root apt-get update -qq >&2 || true

    # One unknown name, such as firefox-esr on Ubuntu, fails the whole call.
    if "${install[@]}" "$@" >/dev/null; then
        for package in "$@"; do stop_service "$package"; done
        return
    fi
    for package in "$@"; do
        if "${install[@]}" "$package" >/dev/null; then stop_service "$package"; else echo "$package"; fi
    done
}

# Prints what is still missing afterwards.
install_with_apt() {
    local missing
    missing=$(missing_for_main && if [ -z "${TEST_ONLY_MAIN:-}" ]; then missing_for_extended; fi)
    # shellcheck disable=SC2086
    [ -z "$missing" ] || apt_install $missing

    [ -z "${TEST_ONLY_MAIN:-}" ] || return 0
    has promtool || unpack_promtool >&2 || echo promtool
    scripts/compare/install.sh nats-server mosquitto >&2 || echo nats-server mosquitto
}

# Installing the package would start a Prometheus server on the admin port of nodes. Debian 13 has promtool in a package of its own.
unpack_promtool() (
    mkdir -p "$tools" && cd "$tools" &&
        { apt-get download -qq promtool || apt-get download -qq prometheus; } 2>/dev/null &&
        dpkg-deb --fsys-tarfile ./prom*.deb | tar -x --strip-components=3 ./usr/bin/promtool && rm ./prom*.deb
)

# Only for the main part. Prints what is still missing afterwards.
install_without_apt() {
    has_postgres initdb || { has brew && brew install --quiet "$BREW_POSTGRES" >&2; } || echo PostgreSQL
    has_chromium || { has brew && brew install --quiet --cask google-chrome >&2; } || echo Chromium
}

step_debian() {
    local missing
    if has apt-get; then missing=$(install_with_apt); else missing=$(install_without_apt); fi
    # shellcheck disable=SC2086
    [ -z "$missing" ] || skip "cannot install:" $missing
}

# npm_packages DIRECTORY...: installs those that are missing, or older than their lock file.
npm_packages() {
    local directory
    require_node
    for directory in "$@"; do
        if ! [ "$directory/node_modules/.package-lock.json" -nt "$directory/package-lock.json" ]; then
            (cd "$directory" && npm ci --no-audit --no-fund --silent)
        fi
    done
}

step_npm() {
    npm_packages tests/support sdk/js web/test tests/browser tests/vendor tests/services
    [ -n "${TEST_ONLY_MAIN:-}" ] || npm_packages examples scripts/compare scripts/lint
}

# python_tools REQUIREMENTS DIRECTORY: installs them unless they are there in the required versions.
python_tools() {
    local wanted=$1 directory=$2
    cmp -s "$wanted" "$directory/requirements.txt" && return
    rm -rf "$directory"
    python3 -m pip install --quiet --disable-pip-version-check --no-compile --target "$directory" -r "$wanted" &&
        cp "$wanted" "$directory/requirements.txt"
}

# conda_program PROGRAM PACKAGE: installs it from conda-forge if it is missing. Fails if that is not possible.
conda_program() {
    local conda prefix=$target/conda/$2
    has "$1" && return
    conda=$(type -P micromamba || type -P mamba || type -P conda) &&
        "$conda" create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "$2" &&
        mkdir -p "$tools" && ln -sf "$prefix/bin/$1" "$tools/$1"
}

# Debian 12 does not have these.
step_tools() {
    local tool missing=''
    conda_program cargo-nextest cargo-nextest || echo "Without nextest, the Rust tests take longer. See https://nexte.st."

    [ -z "${TEST_ONLY_MAIN:-}" ] || return 0
    for tool in cargo-deny actionlint helm:kubernetes-helm "${TEST_WEED:-weed}:seaweedfs"; do
        conda_program "${tool%:*}" "${tool#*:}" || missing+=" ${tool#*:}"
    done
    [ -z "$missing" ] || skip "cannot install:$missing. Install them yourself, or install micromamba"
}
