#!/usr/bin/env bash
# Runs an example site with a node of its own. Ctrl+C ends both, and deletes their data.
#
#     examples/run.sh marketplace | help-desk | live-room
#
# PORT        the port of the site. Default: 8000
# HY_PORT     the port of the node. Default: 8001
# HY_PROGRAM  the program `hongyan`. Default: Cargo builds it
set -euo pipefail

examples=$(cd "$(dirname "$0")" && pwd)
export PORT=${PORT:-8000}
export SITE_URL=http://127.0.0.1:$PORT
HY_PORT=${HY_PORT:-8001}

fail() {
    echo "$@" >&2
    exit 1
}

is_listening() {
    (: <"/dev/tcp/127.0.0.1/$1") 2>/dev/null
}

webhooks='{}'
case ${1:-} in
marketplace)
    site=(php -q -S "127.0.0.1:$PORT" -t "$examples/marketplace/public" "$examples/marketplace/index.php")
    webhooks="{ cards = '$SITE_URL/chat/answered', unread = '$SITE_URL/chat/unread', unread_delay = ${MAIL_DELAY:-10} }"
    ;;
help-desk | live-room)
    site=(node "$examples/$1/site.js")
    ;;
*)
    fail "Usage: $0 marketplace | help-desk | live-room"
    ;;
esac

command -v "${site[0]}" >/dev/null || fail "This example needs the program ${site[0]}. Install it first."
if is_listening "$PORT"; then fail "Port $PORT is in use. Choose another one with the variable PORT."; fi
if is_listening "$HY_PORT"; then fail "Port $HY_PORT is in use. Choose another one with the variable HY_PORT."; fi

if [ "${site[0]}" = node ] && ! [ "$examples/node_modules/.package-lock.json" -nt "$examples/package-lock.json" ]; then
    (cd "$examples" && npm ci --no-audit --no-fund)
fi
if [ -z "${HY_PROGRAM:-}" ]; then
    (cd "$examples/.." && cargo build)
    HY_PROGRAM=${CARGO_TARGET_DIR:-$examples/../target}/debug/hongyan
fi

stop() {
    # shellcheck disable=SC2046
    kill $(jobs -p) 2>/dev/null || true
    wait
    rm -rf "$SITE_DATA"
}

SITE_DATA=$(mktemp -d)
trap stop EXIT
trap exit INT TERM

HY_SECRET=$(od -An -N24 -tx1 /dev/urandom | tr -d ' \n')
export SITE_DATA HY_SECRET HY_KEY=$1 HY_URL=http://127.0.0.1:$HY_PORT

config=$SITE_DATA/hongyan.toml
(umask 077 && cat >"$config") <<TOML
listen = "127.0.0.1:$HY_PORT"
admin_listen = "127.0.0.1:0"
data = "$SITE_DATA/node"
sessions = { drain_timeout = 0 }

[[apps]]
key = "$HY_KEY"
secret = "$HY_SECRET"
policy = "public"
webhooks = $webhooks
TOML

log=$SITE_DATA/node.log
"$HY_PROGRAM" serve --config "$config" >"$log" 2>&1 &
until console=$("$HY_PROGRAM" console --config "$config" 2>/dev/null); do
    kill -0 $! 2>/dev/null || fail "The node has not started: $(cat "$log")"
    sleep 0.1
done

"${site[@]}" &
until is_listening "$PORT"; do
    kill -0 $! 2>/dev/null || fail "The site has not started."
    sleep 0.1
done

echo "The node's log:     $log"
echo "The node's console: $console"
echo "Open $SITE_URL/"
wait $!
