#!/usr/bin/env bash
# Installs what the comparison needs. Debian's servers are only unpacked, into target/compare/debian, so no service is started.
#
#     scripts/compare/install.sh [node] [nats-server] [mosquitto] [socket.io]
set -euo pipefail
cd "$(dirname "$0")/../.."
root=$(realpath -m "${CARGO_TARGET_DIR:-target}")/compare/debian
as_root=(env)
[ "$(id -u)" -eq 0 ] || as_root=(sudo)

# The names of a package and of its missing dependencies.
packages() {
    apt-get install --simulate --no-install-recommends "$1" | awk '$1 == "Inst" { print $2 }'
}

unpack() {
    PATH=$PATH:/usr/sbin:$root/usr/sbin command -v "$1" >/dev/null && return
    local names download file
    download=$(mktemp --directory)
    trap "rm -rf '$download'" EXIT
    # As root, apt downloads as this user.
    chown _apt "$download" 2>/dev/null || true
    # The first attempt fails if the lists of packages are missing or outdated.
    if ! { names=$(packages "$1") && (cd "$download" && apt-get download -qq $names); } 2>/dev/null; then
        "${as_root[@]}" apt-get update -qq
        names=$(packages "$1")
        (cd "$download" && apt-get download -qq $names)
    fi
    mkdir -p "$root"
    for file in "$download"/*.deb; do
        dpkg-deb --extract "$file" "$root"
    done
    rm -rf "$download"
}

for name in "$@"; do
    case $name in
    node) "${as_root[@]}" apt-get update -qq && "${as_root[@]}" apt-get install -y -qq nodejs npm >&2 ;;
    nats-server | mosquitto) unpack "$name" ;;
    socket.io) [ -d scripts/compare/node_modules/socket.io ] || (cd scripts/compare && npm ci --no-audit --no-fund --silent) ;;
    *) echo "unknown name: $name" >&2 && exit 2 ;;
    esac
done
