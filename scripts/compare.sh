#!/usr/bin/env bash
# Compares Hongyan with an echo server, NATS, mosquitto and Socket.IO on this machine. `--help` lists the options.
set -euo pipefail
directory=$(dirname "$0")/compare

command -v node >/dev/null || "$directory/install.sh" node
exec node "$directory/main.js" "$@"
