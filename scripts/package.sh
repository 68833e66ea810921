#!/usr/bin/env bash
# Builds a tarball and a Debian package for this machine's architecture, and prints their paths.
#
#     scripts/package.sh [BINARY]
#
# BINARY: a program that is already built from this checkout. Default: the one that scripts/build-dist.sh builds.
# Needs Cargo, dpkg-deb and binutils. PACKAGE_DIR sets the output directory, and PACKAGE_MAX_MB the largest size of the program.
set -euo pipefail
binary=${1:+$(realpath "$1")}
output=${PACKAGE_DIR:+$(realpath -m "$PACKAGE_DIR")}
cd "$(dirname "$0")/.."

target=${CARGO_TARGET_DIR:-$PWD/target}
output=${output:-$target/packages}
binary=${binary:-$(scripts/build-dist.sh)}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022
# Archives of the same commit and program are identical.
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}

strip -o "$work/hongyan" "$binary"
size=$(stat -c %s "$work/hongyan")
max=${PACKAGE_MAX_MB:-60}
if [ "$size" -ge $((max * 1000000)) ]; then
    echo "The program has $size bytes, but must be smaller than $max MB." >&2
    exit 1
fi
version=$("$work/hongyan" --version | cut -d ' ' -f 2)
scripts/package/notices.sh "$work/licenses"

# completion PROGRAM SHELL FILE
completion() {
    mkdir -p "$(dirname "$3")"
    env -i "$1" --config /dev/null completions "$2" >"$3"
}

# The files that both packages have. Arguments: the prefix, and the directory for zsh within it.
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
    tar -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" -czf "$output/$name.tar.gz" "$name"
    echo "$output/$name.tar.gz"
}

debian() {
    local root=$work/debian architecture glibc
    architecture=$(dpkg --print-architecture)
    glibc=$(objdump -p "$work/hongyan" | sed -n 's/.*GLIBC_\([0-9.]*\)$/\1/p' | sort -V | tail -1)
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

mkdir -p "$output"
tarball
debian
