#!/usr/bin/env bash
# Builds a tarball, a Debian package, an npm package and a wheel of the program for this machine, and prints their paths.
#
#     scripts/package.sh [BINARY]
#
# BINARY: a program that is already built from this checkout. Default: the one that scripts/build-dist.sh builds.
# Needs Cargo, dpkg-deb and binutils, and pip for the wheel. PACKAGE_DIR sets the output directory, and PACKAGE_MAX_MB the largest size
# of the program. PACKAGE_QUICK=1 compresses little, for tests.
set -euo pipefail
binary=${1:+$(realpath "$1")}
output=${PACKAGE_DIR:+$(realpath -m "$PACKAGE_DIR")}
cd "$(dirname "$0")/.."
source scripts/test/install.sh

target=${CARGO_TARGET_DIR:-$PWD/target}
output=${output:-$target/packages}
binary=${binary:-$(scripts/build-dist.sh)}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022
# Archives of the same commit and program are identical.
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
gzip_level=9
if [ -n "${PACKAGE_QUICK:-}" ]; then
    gzip_level=1
    export DPKG_DEB_COMPRESSOR_TYPE=gzip DPKG_DEB_COMPRESSOR_LEVEL=1
fi

strip -o "$work/hongyan" "$binary"
chmod 755 "$work/hongyan"
size=$(stat -c %s "$work/hongyan")
max=${PACKAGE_MAX_MB:-60}
if [ "$size" -ge $((max * 1000000)) ]; then
    echo "The program has $size bytes, but must be smaller than $max MB." >&2
    exit 1
fi
version=$("$work/hongyan" --version | cut -d ' ' -f 2)
# The oldest version that the program runs with. Empty if it does not use glibc.
glibc=$(objdump -p "$work/hongyan" | sed -n 's/.*GLIBC_\([0-9.]*\)$/\1/p' | sort -V | tail -1)
scripts/package/notices.sh "$work/licenses"

# archive DIRECTORY FILE: packs this directory of $work, and prints the path of the archive.
archive() {
    tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" -c "$1" | gzip -n "-$gzip_level" >"$output/$2"
    echo "$output/$2"
}

# completion PROGRAM SHELL FILE
completion() {
    mkdir -p "$(dirname "$3")"
    env -i "$1" --config /dev/null completions "$2" >"$3"
}

# The files that the tarball and the Debian package have. Arguments: the prefix, and the directory for zsh within it.
common_files() {
    local doc=$1/share/doc/hongyan name
    install -D -m 755 "$work/hongyan" "$1/bin/hongyan"
    ln -s hongyan "$1/bin/hongyanctl"
    for name in hongyan hongyanctl; do
        completion "$1/bin/$name" bash "$1/share/bash-completion/completions/$name"
        completion "$1/bin/$name" zsh "$1/share/zsh/$2/_$name"
        completion "$1/bin/$name" fish "$1/share/fish/vendor_completions.d/$name.fish"
    done
    install -D -m 644 -t "$doc" ./*.md
    install -D -m 644 -t "$doc/examples" config/*.{toml,conf,yml,json}
    cp -r docs "$doc/docs"
    cp -r "$work/licenses" "$doc/licenses"
    chmod -R u=rwX,go=rX "$1"
}

tarball() {
    local name
    name=hongyan-$version-linux-$(uname -m)
    common_files "$work/$name" site-functions
    install -D -m 644 -t "$work/$name/lib/systemd/system" config/hongyan.service
    archive "$name" "$name.tar.gz"
}

debian() {
    local root=$work/debian architecture
    architecture=$(dpkg --print-architecture)
    common_files "$root/usr" vendor-completions
    # postinst copies it to /etc. If the package had it there, dpkg would ask about an edited file in each upgrade.
    install -D -m 644 -t "$root/usr/share/hongyan" config/hongyan.toml
    mkdir -p "$root/etc/hongyan"
    echo tcp_bbr | install -D -m 644 /dev/stdin "$root/usr/lib/modules-load.d/hongyan.conf"
    mkdir -p "$root/usr/lib/systemd/system"
    sed 's#/usr/local/bin/hongyan#/usr/bin/hongyan#; 1s#Copy it to [^ ]* ##' config/hongyan.service >"$root/usr/lib/systemd/system/hongyan.service"
    install -D -m 755 -t "$root/DEBIAN" scripts/package/debian/*
    (cd "$root" && find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
    cat >"$root/DEBIAN/control" <<END
Package: hongyan
Version: ${version/-/\~}
Architecture: $architecture
Maintainer: ${PACKAGE_MAINTAINER:-Hongyan <root@localhost>}
Installed-Size: $(du -sk --apparent-size "$root" | cut -f 1)
Depends: adduser, ca-certificates${glibc:+, libc6 (>= $glibc), libgcc-s1}
Suggests: nginx
Section: net
Priority: optional
Description: self-hosted instant-messaging server
 Private chats, groups and chatrooms for applications, with a server API,
 a browser SDK and a chat page, in one program.
END
    dpkg-deb --root-owner-group --build "$root" "$output/hongyan_${version}_$architecture.deb" >/dev/null
    echo "$output/hongyan_${version}_$architecture.deb"
}

npm_package() {
    local root=$work/package cpu
    cpu=$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
    install -D -m 755 -t "$root/bin" "$work/hongyan" scripts/package/npm/hongyan.js
    install -D -m 644 -t "$root/licenses" "$work"/licenses/*
    install -m 644 -t "$root" scripts/package/README.md
    cat >"$root/package.json" <<END
{
  "name": "hongyan-server",
  "version": "$version",
  "description": "The program of Hongyan, a self-hosted instant-messaging server",
  "type": "module",
  "bin": { "hongyan": "bin/hongyan.js" },
  "engines": { "node": ">=$NODE_VERSION" },
  "os": ["linux"],
  "cpu": ["$cpu"],
  "libc": ["$([ -n "$glibc" ] && echo glibc || echo musl)"],
  "preferUnplugged": true
}
END
    archive package "hongyan-server-$version-linux-$cpu.tgz"
}

wheel() {
    local platform=linux library=$target/python-wheel
    if ! python3 -m pip --version >/dev/null 2>&1; then
        echo "The wheel is not built, because python3 with pip is missing." >&2
        return
    fi

    # The program needs only glibc and libgcc_s, which PEP 600 allows.
    [ -z "$glibc" ] || platform=manylinux_$(cut -d . -f 1,2 <<<"$glibc" | tr . _)
    python_tools scripts/package/requirements.txt "$library" >&2
    PYTHONPATH=$library python3 scripts/package/build-wheel.py "$work/hongyan" "$work/licenses" "$version" "${platform}_$(uname -m)" "$output"
}

mkdir -p "$output"
tarball
debian
npm_package
wheel
