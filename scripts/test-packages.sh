#!/usr/bin/env bash
# Installs Hongyan outside the checkout in each supported way, and exchanges a message.
#
#     scripts/test-packages.sh [tarball] [debian] [guide] [crates] [git]
#
# Default: all. `crates` and `git` compile the last commit. PACKAGE_BINARY names a built program for the others.
# `guide` follows docs/install.md, cluster.md and https.md, and needs nginx and pebble. With the absolute path of an earlier release's program in
# PACKAGE_PREVIOUS, its first node begins with that. It and `debian` need root. They install into overlays of the system's directories,
# so the machine does not change.
set -euo pipefail
binary=${PACKAGE_BINARY:+$(realpath "$PACKAGE_BINARY")}
cd "$(dirname "$0")/.."

source scripts/test/install.sh
npm_packages tests/support

root=$PWD
# The default, xz, takes long.
export DPKG_DEB_COMPRESSOR_TYPE=gzip DPKG_DEB_COMPRESSOR_LEVEL=1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

exchange() {
    (cd "$work" && node "$root/scripts/package/exchange.js" "$@")
}

build_packages() {
    [ -d "$work/packages" ] || PACKAGE_DIR=$work/packages scripts/package.sh ${binary:+"$binary"} >/dev/null
}

# check_notices PREFIX: the notices name the linked crates, and have the licences of their C code.
check_notices() {
    local notices=$1/share/doc/hongyan/licenses/crates.txt expected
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
    check_notices "$work/local"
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
    check_notices "$work/extracted/usr"
    isolated install_debian
}

test_guide() {
    if PATH=$PATH:/usr/sbin command -v nginx >/dev/null && command -v pebble >/dev/null; then
        isolated follow_guide --net --pid --fork --kill-child --mount-proc
    else
        result="skipped, because nginx or pebble is not installed"
    fi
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

[ $# -gt 0 ] || set -- tarball debian guide crates git
for kind in "$@"; do
    declare -F "test_$kind" >/dev/null || { echo "$kind: must be tarball, debian, guide, crates or git" >&2; exit 2; }
    result=passed
    "test_$kind"
    echo "$kind: $result"
    # CI skips nothing.
    [ "$result" = passed ] || [ -z "${CI:-}" ]
done
