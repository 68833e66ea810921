#!/usr/bin/env bash
# Builds the image and runs it: health check, a message, another user, a configuration file, a stop, and a restored backup.
# Containers have no network.
#
#     scripts/test-image.sh [--binary FILE] [--bootstrap]
#
#     --binary FILE  use this program instead of compiling one
#     --bootstrap    make the base image with mmdebstrap, instead of pulling it
#     BASE           another base image, with ca-certificates
#     ENGINE         the command for Docker or Podman, with its options. Default: the first that works
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd)

binary='' bootstrap=''
while [ $# -gt 0 ]; do
    case $1 in
        --binary) binary=$2; shift 2 ;;
        --bootstrap) bootstrap=1; shift ;;
        *) sed -n '5,10s/^#//p' "$0" >&2; exit 2 ;;
    esac
done
if [ -z "${ENGINE:-}" ]; then
    if docker info >/dev/null 2>&1; then ENGINE=docker; else ENGINE=podman; fi
fi
read -ra command <<<"$ENGINE"
engine() { "${command[@]}" "$@"; }
engine info >/dev/null || { echo "$ENGINE does not work. Install Docker or Podman" >&2; exit 1; }

# By default, Podman asks for higher limits than a machine may allow.
run=(run --network none --ulimit nofile=4096:4096 --ulimit nproc=4096:4096)

name=hongyan-test-$$
image=localhost/$name
work=$(mktemp -d)
clean() {
    engine rm --force --volumes "$name" || true
    engine volume rm "$name-data" "$name-restored" || true
    engine rmi "$image" || true
    engine rmi "$image-base" || true
    rm -rf "$work"
} >/dev/null 2>&1
trap clean EXIT

fail() {
    echo "FAILED: $1" >&2
    engine logs "$name" >&2 || true
    exit 1
}

build() {
    local context=$root options=(--tag "$image" --file "$root/Dockerfile")
    [[ $ENGINE != *podman* ]] || options+=(--format docker)
    if [ -n "$bootstrap" ]; then
        mmdebstrap --quiet --variant=apt --include=ca-certificates,passwd bookworm "$work/base.tar" http://deb.debian.org/debian
        engine import "$work/base.tar" "$image-base" >/dev/null
        BASE=$image-base
    fi
    [ -z "${BASE:-}" ] || options+=(--build-arg "BASE=$BASE")
    if [ -n "$binary" ]; then
        context=$work/context
        mkdir "$context"
        strip -o "$context/hongyan" "$binary"
        (umask 022 && "$root/scripts/package/notices.sh" "$context/licenses")
        options+=(--build-arg PROGRAM=prebuilt)
        [ -z "${BASE:-}" ] || options+=(--network none)
    fi
    engine build "${options[@]}" "$context"
}

# start OPTIONS...: replaces the container, and waits until it is healthy.
start() {
    engine rm --force --volumes "$name" >/dev/null 2>&1 || true
    engine "${run[@]}" --detach --name "$name" --env HONGYAN_STORE_RESERVE=16 "$@" "$image" >/dev/null
    for _ in $(seq 100); do
        if inside hongyan health >/dev/null 2>&1; then return; fi
        sleep 0.3
    done
    fail "the node has not started"
}

inside() { engine exec "$name" "$@"; }

# post PATH BODY: prints the response of the node. The image has no HTTP client.
post() {
    # shellcheck disable=SC2016
    inside bash -c 'exec 3<>/dev/tcp/127.0.0.1/8080; printf "POST %s HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s" "$0" "${#1}" "$1" >&3; cat <&3' "$1" "$2"
}

# ask TOKEN FRAME EXPECTED: sends a frame in a new polling session, and waits for a text in the answers.
ask() {
    local response sid seq=1
    response=$(post /v1/poll "{\"t\":\"hello\",\"v\":1,\"token\":\"$1\",\"device\":\"test\"}")
    [[ $response =~ \"sid\":\"([^\"]+) ]] || fail "no session: $response"
    sid=${BASH_REMATCH[1]}
    post "/v1/poll/$sid" "$2" >/dev/null
    for _ in $(seq 10); do
        response=$(post "/v1/poll/$sid/next?wait=2&seq=$seq" '')
        if [[ $response == *"$3"* ]]; then
            post "/v1/poll/$sid" '{"t":"bye"}' >/dev/null
            return
        fi
        [[ ! $response =~ \"seq\":([0-9]+) ]] || seq=${BASH_REMATCH[1]}
    done
    fail "no $3 in: $response"
}

# A ULID of this moment.
message_id() {
    local digits=0123456789ABCDEFGHJKMNPQRSTVWXYZ time=$(($(date +%s) * 1000)) id=0000000000000001
    for _ in $(seq 10); do id=${digits:time % 32:1}$id time=$((time / 32)); done
    echo "$id"
}

build

echo "== a message"
start --volume "$name-data:/data"
[[ $(engine inspect "$image") == *'"health"'* ]] || fail "the image has no health check"
inside test -s /etc/ssl/certs/ca-certificates.crt || fail "the image has no certificate authorities"
inside grep -q '^=== aws-lc-sys ' /usr/share/doc/hongyan/licenses/crates.txt || fail "the image has no notices of licences"
ann=$(inside hongyan token --user ann)
bo=$(inside hongyan token --user bo)
ask "$ann" "{\"t\":\"send\",\"r\":1,\"id\":\"$(message_id)\",\"kind\":1,\"target\":\"bo\",\"type\":\"RC:TxtMsg\",\"content\":{\"content\":\"kept\"}}" '"t":"ok"'

echo "== a backup, and a stop"
inside hongyan backup /data/backup
engine cp "$name:/data/backup" "$work/backup"
engine stop "$name" >/dev/null
[ "$(engine inspect --format '{{.State.ExitCode}}' "$name")" = 0 ] || fail "the node has not drained"

echo "== the restored backup"
tar -C "$work/backup" -c . | engine "${run[@]}" --rm -i --volume "$name-restored:/data" --entrypoint tar "$image" -C /data -x --no-overwrite-dir
start --volume "$name-restored:/data"
ask "$bo" '{"t":"history","r":1,"kind":1,"target":"ann"}' kept

echo "== an arbitrary user"
start --user 1000660000:0
inside hongyan check >/dev/null

echo "== a configuration file"
echo 'listen = "127.0.0.1:8000"' >"$work/hongyan.toml"
chmod 644 "$work/hongyan.toml"
start --volume "$work/hongyan.toml:/etc/hongyan.toml:ro" --env HONGYAN_CONFIG=/etc/hongyan.toml
[[ $(engine logs "$name" 2>&1) == *"HONGYAN_LISTEN overrides listen"* ]] || fail "the log does not name the variable"

echo "The image works."
