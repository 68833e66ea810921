#!/usr/bin/env bash
# Runs the checks and tests. A failed step does not stop the others. Needs Rust. `--help` lists the steps.
set -euo pipefail
cd "$(dirname "$0")/.."

# NAME:LANE:WHAT IT DOES. The steps of a lane run one after the other. run_lanes says which lanes run together.
STEPS=(
    "debian:install:installs missing Debian packages, with sudo unless this is root"
    "npm:install:installs the npm packages of the tests"
    "tools:install:installs nextest, cargo-deny, actionlint and SeaweedFS with micromamba"
    "program:program:builds the program"
    "compile:compile:compiles the Rust tests"
    "page:early:the logic of the chat page"
    "vendor:early:RongCloud's server SDKs"
    "generated:early:the generated test of the whole product"
    "packages:early:the crates, the tarball, the Debian package and the installation guide"
    "format:computing:rustfmt and Prettier"
    "eslint:computing:ESLint"
    "types:computing:the types of SDK and page"
    "workflows:computing:actionlint"
    "dependencies:computing:the licences and sources of the crates"
    "clippy:computing:clippy"
    "rustdoc:computing:the documentation of the crates"
    "simulator:computing:simulated clusters"
    "rust:waiting:the Rust tests with real nodes, stores and networks, and short fuzzing"
    "sdk:waiting:the browser SDK"
    "services:waiting:push, webhooks, files, sign-in and deployment"
    "browser:waiting:the page, the SDKs and the examples in Chromium and Firefox"
    "unit:waiting:the unit tests of all crates"
)
QUICK=(format eslint types clippy unit page)
NEED_PROGRAM=(sdk vendor services generated packages browser)
# The exit status of a step that lacks a tool.
SKIPPED=77

target=${CARGO_TARGET_DIR:-target}
[[ $target == /* ]] || target=$PWD/$target
tools=$target/tools
logs=$target/test-logs
export PATH=$PATH:$tools TEST_HONGYAN=$target/debug/hongyan CARGO_TERM_COLOR=${CARGO_TERM_COLOR:-never}

source scripts/test/install.sh
source scripts/test/steps.sh

# among WORD LIST...
among() {
    [[ " ${*:2} " == *" $1 "* ]]
}

usage() {
    local step
    printf '%s\n' "scripts/test.sh                  all steps" \
        "scripts/test.sh quick            ${QUICK[*]}. They need neither root nor a server" \
        "scripts/test.sh STEP...          these steps" \
        "scripts/test.sh long [STEP...]   with more and new seeds, longer fuzzing and all versions of RongCloud's SDKs" "" "Steps:"
    for step in "${STEPS[@]}"; do
        printf '  %-13s %s\n' "${step%%:*}" "${step#*:*:}"
    done
}

# Prints `passed`, `skipped` or `FAILED`. A step without a result has failed.
result_of() {
    case $(cat "$logs/$1.status" 2>/dev/null) in
    0) echo passed ;;
    "$SKIPPED") echo skipped ;;
    *) echo FAILED ;;
    esac
}

# run_step NAME NICENESS. A process of its own, because bash ignores `set -e` in a function whose status is tested.
run_step() {
    local status=0 TIMEFORMAT='%0R %0U %0S'
    echo "== $1: started after $SECONDS s. Its output goes to ${logs#"$PWD"/}/$1.log"
    if among "$1" "${NEED_PROGRAM[@]}" && [ "$(result_of program)" != passed ]; then
        echo "== $1: FAILED, because the program was not built"
        return
    fi
    { time nice -n "$2" scripts/test.sh --step "$1" >"$logs/$1.log" 2>&1 </dev/null; } 2>"$logs/$1.time" || status=$?
    echo "$status" >"$logs/$1.status"
    echo "== $1: $(result_of "$1")" | cat "$logs/$1.log" -
}

# run_lane LANE [NICENESS]
run_lane() {
    local step name lane
    for step in "${STEPS[@]}"; do
        IFS=: read -r name lane _ <<<"$step"
        if [ "$lane" = "$1" ] && among "$name" "${names[@]}"; then run_step "$name" "${2:-0}"; fi
    done
}

# together 'LANE [NICENESS]' LANE: a pipeline, because Ctrl-C does not reach the background jobs of a script.
together() {
    # shellcheck disable=SC2086
    { run_lane $1 >&3 | run_lane "$2"; } 3>&1
}

run_lanes() {
    if command -v cc >/dev/null && command -v make >/dev/null; then
        together program install
    else
        run_lane install
        run_lane program
    fi
    # Both of the last two lanes use these packages, and must not install them at the same time.
    if among types "${names[@]}"; then scripts/test.sh --step shared_packages || true; fi
    # Tests with real nodes often wait, and have deadlines. The other steps get the time that they leave.
    together 'compile 19' early
    together 'computing 19' waiting
}

# The ends of these logs say what has failed. Other steps may have printed much since.
repeat_failures() {
    local name
    for name in "${STEPS[@]%%:*}"; do
        if among "$name" "${names[@]}" && [ "$(result_of "$name")" = FAILED ] && [ -f "$logs/$name.log" ]; then
            echo "== $name has FAILED. The end of its output:"
            tail -n 60 "$logs/$name.log"
        fi
    done
}

# Fails if a step has failed.
summarise() {
    local name result seconds user system passed=0 failed=0 skipped=0 left_out=''
    printf '\n%-13s %-8s %7s %11s\n' step result seconds 'CPU seconds'
    for name in "${STEPS[@]%%:*}"; do
        among "$name" "${names[@]}" || { left_out+=" $name" && continue; }
        result=$(result_of "$name")
        read -r seconds user system < <(tail -n 1 "$logs/$name.time" 2>/dev/null || echo 0 0 0)
        printf '%-13s %-8s %7d %11d\n' "$name" "$result" "$seconds" "$((user + system))"
        case $result in
        passed) passed=$((passed + 1)) ;;
        skipped) skipped=$((skipped + 1)) ;;
        *) failed=$((failed + 1)) ;;
        esac
    done
    printf '\nTogether: %d s.%s\n%d passed, %d failed, %d skipped\n' "$SECONDS" "${left_out:+ Left out:$left_out}" "$passed" "$failed" "$skipped"
    [ "$failed" -eq 0 ]
}

if [ "${1:-}" = --step ]; then
    "step_$2"
    exit
fi

names=()
for name in "$@"; do
    case $name in
    -h | --help) usage && exit ;;
    quick) names+=("${QUICK[@]}") ;;
    long) export TEST_LONG=1 SIM_RUNS=${SIM_RUNS:-2000} SIM_FIRST=${SIM_FIRST:-$((RANDOM * 32768 + RANDOM))} FUZZ_SECONDS=${FUZZ_SECONDS:-5} ;;
    *)
        among "$name" "${STEPS[@]%%:*}" || { echo "There is no step \"$name\"." >&2 && usage >&2 && exit 2; }
        names+=("$name")
        if among "$name" "${NEED_PROGRAM[@]}"; then names+=(program); fi
        ;;
    esac
done
[ ${#names[@]} -gt 0 ] || names=("${STEPS[@]%%:*}")

mkdir -p "$logs"
for name in "${names[@]}"; do rm -f "$logs/$name".{status,time,log}; done
run_lanes
repeat_failures
summarise
