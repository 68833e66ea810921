#!/usr/bin/env bash
# Builds the program that users install, and prints its path.
#
#     scripts/build-dist.sh
#
# The program is compiled twice with the profile `dist`. The first one counts which code runs during several loads of `hongyan bench`.
# The compiler optimises the second one with these counts (profile-guided optimisation).
#
# Needs the llvm-profdata of the compiler's LLVM: `rustup component add llvm-tools`, or set LLVM_PROFDATA to its path.
set -euo pipefail
cd "$(dirname "$0")/.."

target=${CARGO_TARGET_DIR:-target}
[[ $target == /* ]] || target=$PWD/$target
host=$(rustc -vV | sed -n 's/^host: //p')
profdata=${LLVM_PROFDATA:-$(rustc --print sysroot)/lib/rustlib/$host/bin/llvm-profdata}
if ! command -v "$profdata" >/dev/null; then
    echo "$profdata is missing. Run \`rustup component add llvm-tools\`, or set LLVM_PROFDATA." >&2
    exit 1
fi

program=$target/$host/dist/hongyan
training=$target/training
export AWS_LC_SYS_NO_JITTER_ENTROPY=0

# build FLAG. With --target, the flag does not apply to build scripts and macros.
build() {
    RUSTFLAGS="${RUSTFLAGS:-} $1" cargo build --profile dist --locked --bin hongyan --target "$host" >&2
}

# train OPTION...
train() {
    LLVM_PROFILE_FILE=$training/%m.profraw "$program" --config /dev/null bench --no-echo --warmup 0 --seconds 4 --rounds 1 "$@" >&2
}

build -Cprofile-generate
rm -rf "$training"
mkdir -p "$training"

chinese=README.zh-CN.md
train --window 1
train --window 8
train --window 4 --text "$chinese" --size 100
train --window 8 --nodes 2 --text "$chinese"
train --window 1 --nodes 3
train --window 1 --transport poll
train --group 500
train --room 500
train --returning 50
train --groups 1000

# Without --sparse, all code that the loads have not run would count as rare, and be optimised for size.
"$profdata" merge --sparse --output "$training/merged" "$training"/*.profraw
build "-Cprofile-use=$training/merged"
echo "$program"
