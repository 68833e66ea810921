#!/usr/bin/env bash
# Installs Hongyan outside the checkout in each supported way, and exchanges a message.
#
#     scripts/test-packages.sh [tarball] [debian] [guide] [npm] [wheel] [node] [php] [python] [crates] [git]
#
# Default: all. `crates` and `git` compile the last commit. PACKAGE_BINARY names a built program for the others.
# `guide` follows docs/install.md, cluster.md and https.md, and needs nginx and pebble. With the absolute path of an earlier release's program in
# PACKAGE_PREVIOUS, its first node begins with that. It and `debian` need root. They install into overlays of the system's directories,
# so the machine does not change.
# `npm` and `wheel` start the program with npx and uvx, and print the time from the packed file to a delivered message. To measure it with the
# compression of a release, set PACKAGE_QUICK to an empty value.
# `node`, `php` and `python` install a package for back ends, and run the examples of docs/testing.md.
set -euo pipefail
binary=${PACKAGE_BINARY:+$(realpath "$PACKAGE_BINARY")}
cd "$(dirname "$0")/.."

source scripts/test/install.sh
npm_packages tests/support

root=$PWD
target=${CARGO_TARGET_DIR:-$root/target}
export PACKAGE_QUICK=${PACKAGE_QUICK-1} DPKG_DEB_COMPRESSOR_TYPE=gzip DPKG_DEB_COMPRESSOR_LEVEL=1
# The packages for back ends have to find the installed program.
unset HY_PROGRAM
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

exchange() {
    (cd "$work" && node "$root/scripts/package/exchange.js" "$@")
}

build_packages() {
    [ -d "$work/packages" ] || PACKAGE_DIR=$work/packages scripts/package.sh ${binary:+"$binary"} >/dev/null
}

# check_notices DIRECTORY: the notices name the linked crates, and have the licences of their C code.
check_notices() {
    local notices=$1/licenses/crates.txt expected
    for expected in '^=== tokio ' '^=== fjall ' '^--- aws-lc-sys-.*/aws-lc/LICENSE$' '^--- tikv-jemalloc-sys-.*/jemalloc/COPYING$' 'Jason Evans'; do
        grep -q -e "$expected" "$notices" || { echo "$notices lacks $expected" >&2; return 1; }
    done
    if grep -E '^=== (hongyan[a-z-]*|proptest|serde_derive|cc) ' "$notices" >&2; then
        echo "$notices names these, which are not linked dependencies" >&2
        return 1
    fi
}

test_tarball() {
    build_packages
    mkdir "$work/local"
    tar -C "$work/local" --strip-components=1 -xzf "$work"/packages/*.tar.gz
    test -s "$work/local/lib/systemd/system/hongyan.service"
    check_notices "$work/local/share/doc/hongyan"
    bash -ec 'source "$1"; complete -p hongyan' - "$work/local/share/bash-completion/completions/hongyan" >/dev/null
    bash -ec 'source "$1"; complete -p hongyanctl' - "$work/local/share/bash-completion/completions/hongyanctl" >/dev/null
    exchange "$work/local/bin/hongyan" --config "$work/local/share/doc/hongyan/examples/hongyan.toml" --data "$work/local/data" --set backup.to=
}

# Runs in a mount namespace of its own.
overlay_system() {
    local directory
    mkdir -p "$work/overlay"
    mount -t tmpfs tmpfs "$work/overlay"
    for directory in etc usr var; do
        mkdir -p "$work/overlay/$directory"/{upper,work}
        mount -t overlay overlay -o "lowerdir=/$directory,upperdir=$work/overlay/$directory/upper,workdir=$work/overlay/$directory/work" "/$directory"
    done
    # Hides the machine's systemd from the package's scripts.
    mount -t tmpfs tmpfs /run
}

install_debian() {
    local command
    overlay_system
    dpkg --install "$work"/packages/*.deb >/dev/null
    [ "$(stat -c '%a %U %G' /etc/hongyan/hongyan.toml)" = '640 root hongyan' ]
    grep -qx tcp_bbr /usr/lib/modules-load.d/hongyan.conf
    read -ra command < <(sed -n 's/^ExecStart=//p' /usr/lib/systemd/system/hongyan.service)
    exchange setpriv --reuid hongyan --regid hongyan --clear-groups "${command[@]}"

    dpkg --purge hongyan >/dev/null
    test ! -e /etc/hongyan

    # Like the packages up to 0.4, this one has a configuration that dpkg looks after. An upgrade has to ask nothing.
    mkdir -p "$work"/old/{DEBIAN,etc/hongyan}
    printf 'Package: hongyan\nVersion: 0.1\nArchitecture: all\nMaintainer: none\nDescription: none\n' >"$work/old/DEBIAN/control"
    echo /etc/hongyan/hongyan.toml >"$work/old/DEBIAN/conffiles"
    echo '# old' >"$work/old/etc/hongyan/hongyan.toml"
    dpkg-deb --build "$work/old" "$work/old.deb" >/dev/null
    dpkg --install "$work/old.deb" >/dev/null
    echo '# edited' >>/etc/hongyan/hongyan.toml
    dpkg --no-force-confold,confdef --install "$work"/packages/*.deb </dev/null >/dev/null
    grep -q '# edited' /etc/hongyan/hongyan.toml
    dpkg --purge hongyan >/dev/null
    test ! -e /usr/bin/hongyan
    test ! -e /etc/hongyan
    test -d /var/lib/hongyan/db
}

# Has only networks of its own. Its processes end with it.
follow_guide() {
    overlay_system
    cd "$work/packages"
    bash "$root/scripts/package/network.sh"
    env -i PATH="/usr/sbin:$PATH" PACKAGE_PREVIOUS="${PACKAGE_PREVIOUS:-}" CURL_CA_BUNDLE="$PWD/roots.pem" NODE_EXTRA_CA_CERTS="$PWD/roots.pem" \
        node --no-warnings "$root/scripts/package/follow-guide.js" || { tail -n 40 ./*.log >&2; return 1; }
}

# isolated FUNCTION [OPTIONS OF UNSHARE]
isolated() {
    if ! unshare --mount "${@:2}" true 2>/dev/null; then
        result="skipped, because it needs root"
    elif [ -e /etc/hongyan ] || [ -e /var/lib/hongyan ]; then
        result="skipped, because Hongyan is installed on this machine"
    else
        build_packages
        root=$root work=$work unshare --mount "${@:2}" bash -euc "$(declare -f exchange overlay_system "$1"); $1"
    fi
}

test_debian() {
    build_packages
    # dpkg can be configured not to install documentation, so this looks into the package.
    dpkg-deb --extract "$work"/packages/*.deb "$work/extracted"
    check_notices "$work/extracted/usr/share/doc/hongyan"
    isolated install_debian
}

test_guide() {
    if PATH=$PATH:/usr/sbin command -v nginx >/dev/null && command -v pebble >/dev/null; then
        isolated follow_guide --net --pid --fork --kill-child --mount-proc
    else
        result="skipped, because nginx or pebble is not installed"
    fi
}

# timed_exchange COMMAND...: the command installs the program, and runs it.
timed_exchange() {
    local began=${EPOCHREALTIME/[.,]/}
    exchange "$@"
    echo "$kind: $(((${EPOCHREALTIME/[.,]/} - began) / 1000)) ms to install the package, start a node, deliver a message and stop"
}

# Nothing here looks for Hongyan's own packages in a registry.
test_npm() {
    local installed status=0
    build_packages
    # npx passes a signal only to its shell. Unlike dash, bash replaces itself with the command.
    timed_exchange env HOME="$work" npm_config_update_notifier=false npm_config_script_shell=bash \
        npx --yes --offline --cache "$work/npx" --package "$(echo "$work"/packages/*.tgz)" hongyan --data "$work/npx-data"

    installed=$(echo "$work"/npx/_npx/*/node_modules)
    check_notices "$installed/hongyan-server"
    "$installed/.bin/hongyan" --no-such-option 2>/dev/null || status=$?
    [ "$status" = 2 ]
}

test_wheel() {
    build_packages
    python_tools scripts/package/test-requirements.txt "$target/python-uv"
    timed_exchange env HOME="$work" "$target/python-uv/bin/uvx" --quiet --offline --no-index --python "$(python3 -c 'import sys; print(sys.executable)')" \
        --from "$(echo "$work"/packages/*.whl)" hongyan --data "$work/uvx-data"
}

# in_site COMMAND...: runs it in the directory of a site that is tested.
in_site() {
    mkdir -p "$work/site"
    (cd "$work/site" && "$@")
}

npm_install() {
    in_site npm install --prefix . --silent --prefer-offline --no-audit --no-fund "$@"
}

install_program_with_npm() {
    build_packages
    [ -e "$work/site/node_modules/.bin/hongyan" ] || npm_install --cache "$work/npx" --save-dev "$work"/packages/*.tgz
}

test_node() {
    install_program_with_npm
    # The scripts build only types, and files for browsers. tests/browser covers those.
    (cd sdk/js && npm pack --silent --ignore-scripts --pack-destination "$work" >/dev/null)
    npm_install "$work"/hongyan-*.tgz
    in_site node "$root/scripts/package/examples.js" Node.js
}

test_php() {
    if ! has composer || ! has phpunit; then
        result="skipped, because Composer or PHPUnit is not installed"
        return
    fi

    local -x COMPOSER_HOME=$work/composer COMPOSER_ALLOW_SUPERUSER=1
    install_program_with_npm
    echo '{"repositories": {"packagist.org": false}}' >"$work/site/composer.json"
    in_site composer config repositories.hongyan '{"type": "path", "url": "'"$root"'/sdk/php", "options": {"symlink": false}}'
    in_site composer require --quiet --no-interaction --no-audit hongyan/hongyan
    in_site node "$root/scripts/package/examples.js" PHP
}

test_python() {
    local environment=$work/venv
    build_packages
    python3 -m venv --without-pip "$environment"
    python3 -m pip --python "$environment/bin/python" install --quiet --disable-pip-version-check --no-compile \
        "$root/sdk/python" "$work"/packages/*.whl pytest==9.2.0
    check_notices "$(echo "$environment"/lib/*/site-packages/hongyan_server-*.dist-info)"
    PATH=$environment/bin:$PATH in_site node "$root/scripts/package/examples.js" Python
}

test_crates() {
    local crate name patches=()
    git clone --quiet . "$work/clone"
    # The installation below compiles the packages.
    (cd "$work/clone" && cargo package --workspace --locked --no-verify --quiet --target-dir "$work/packaged")
    for crate in "$work"/packaged/package/*.crate; do
        name=$(basename "${crate%-*}")
        mkdir -p "$work/crates/$name"
        tar -C "$work/crates/$name" --strip-components=1 -xzf "$crate"
        [ "$name" = hongyan ] || patches+=(--config "patch.crates-io.$name.path='$work/crates/$name'")
    done
    cargo install --quiet --path "$work/crates/hongyan" "${patches[@]}" --root "$work/from-crates" --target-dir "$work/target"
    exchange "$work/from-crates/bin/hongyan" --data "$work/from-crates/data"
}

test_git() {
    cargo install --quiet --locked --git "file://$root" --rev "$(git rev-parse HEAD)" hongyan --root "$work/from-git" --target-dir "$work/target"
    exchange "$work/from-git/bin/hongyan" --data "$work/from-git/data"
}

[ $# -gt 0 ] || set -- tarball debian guide npm wheel node php python crates git
for kind in "$@"; do
    declare -F "test_$kind" >/dev/null || { echo "$kind: must be tarball, debian, guide, npm, wheel, node, php, python, crates or git" >&2; exit 2; }
    result=passed
    "test_$kind"
    echo "$kind: $result"
    # CI skips nothing.
    [ "$result" = passed ] || [ -z "${CI:-}" ]
done
