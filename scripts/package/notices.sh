#!/usr/bin/env bash
# Writes the licences of the code that is linked into the program, for this machine's architecture.
#
#     scripts/package/notices.sh DIRECTORY
#
# crates.txt has each crate's licence files, also those of the C code in it. rust.html is the notice of Rust's standard library.
# The build stage of the image runs this too, and has neither Python nor jq.
set -euo pipefail
export LC_ALL=C
mkdir -p "${1:?usage: $0 DIRECTORY}"
output=$(realpath "$1")
cd "$(dirname "$0")/../.."

rust_docs=$(rustc --print sysroot)/share/doc/rust
host=$(rustc -vV | sed -n 's/^host: //p')
# Lines of `name vVERSION|licence|repository`. Macros and build scripts are not linked, and this project's crates have a path.
crates=$(cargo tree --quiet --locked --package hongyan --edges normal,no-proc-macro --prefix none --format '{p}|{l}|{r}' |
    sed 's/ (\*)$//' | grep -v '^[^|]* (/' | sort -u)
manifests=$(cargo metadata --quiet --locked --format-version 1 --filter-platform "$host" | grep -o '"manifest_path":"[^"]*"' | cut -d '"' -f 4)

# The source directories, by their last component: NAME-VERSION, or NAME after `cargo vendor`.
declare -A sources
while read -r manifest; do
    directory=${manifest%/*}
    sources[${directory##*/}]=$directory
done <<<"$manifests"

# For each text, the title under which it was printed.
declare -A printed

# print_text FILE TITLE
print_text() {
    local text
    text=$(<"$1")$'\n'
    printf '\n--- %s\n\n' "$2"
    if [ -n "${printed[$text]:-}" ]; then
        echo "The same text as ${printed[$text]} above."
    else
        printed[$text]=$2
        printf %s "$text"
    fi
}

# For a crate without a licence file. Arguments: its directory and its licence expression.
print_standard_texts() {
    local id
    printf '\nThis crate has no licence file. Its authors:\n'
    sed -n '/^authors = /,${p; /\]$/q}' "$1/Cargo.toml" | grep -o '"[^"]*"' || echo "see its repository"
    for id in ${2//[\/()]/ }; do
        [ ! -f "$rust_docs/licenses/$id.txt" ] || print_text "$rust_docs/licenses/$id.txt" "the standard text of $id"
    done
}

# print_crate NAME VERSION LICENCE REPOSITORY
print_crate() {
    local directory=${sources[$1-$2]:-${sources[$1]:?the source of $1 is missing}} files file
    files=$(find "$directory" -type f -regextype posix-extended \
        -iregex '.*/(((un|[^/]*[-_])?licen[cs]e|copying|copyright|notice)([-_.][^/]*)?|licen[cs]es/[^/]*)' \
        ! -regex '.*\.(rs|c|h|go|py|sh|toml|json)' -printf '%P\n' | sort)
    if [ -z "$3$files" ]; then
        echo "$1 $2 names no licence, and has no licence file." >&2
        exit 1
    fi
    printf '\n\n=== %s %s\n\nLicence: %s\nSource: https://crates.io/crates/%s/%s\n' "$1" "$2" "${3:-see below}" "$1" "$2"
    [ -z "$4" ] || echo "Repository: $4"
    if [ -z "$files" ]; then
        print_standard_texts "$directory" "$3"
        return
    fi
    while read -r file; do
        print_text "$directory/$file" "$1-$2/$file"
    done <<<"$files"
}

{
    echo "Hongyan contains the following crates. These are their licences, not that of Hongyan."
    while IFS='|' read -r crate licence repository; do
        read -r name version _ <<<"$crate"
        print_crate "$name" "${version#v}" "$licence" "$repository"
    done <<<"$crates"
} >"$output/crates.txt"

if [ -f "$rust_docs/COPYRIGHT-library.html" ]; then
    install -m 644 "$rust_docs/COPYRIGHT-library.html" "$output/rust.html"
else
    echo "This Rust toolchain has no COPYRIGHT-library.html, so the notice of the standard library is missing. Those of rustup have it." >&2
fi
