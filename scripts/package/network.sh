#!/usr/bin/env bash
# Creates the machines of the guides as network namespaces, and a certificate authority. Writes what clients trust to roots.pem.
# scripts/test-packages.sh runs it within namespaces of its own.
set -euo pipefail

ip link set lo up
ip link add hub type bridge
ip address add 10.0.0.254/24 dev hub
ip link set hub up
echo '127.0.0.1 localhost' >/etc/hosts
number=0
for machine in chat us ap; do
    number=$((number + 1))
    ip netns add "$machine"
    ip link add "$machine" type veth peer name eth0 netns "$machine"
    ip link set "$machine" master hub up
    ip -n "$machine" address add "10.0.0.$number/24" dev eth0
    ip -n "$machine" link set eth0 up
    ip -n "$machine" link set lo up
    echo "10.0.0.$number $machine.example.com" >>/etc/hosts
done

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=guide -addext subjectAltName=DNS:chat.example.com,IP:10.0.0.254 \
    -keyout privkey.pem -out fullchain.pem 2>/dev/null
install -m 644 fullchain.pem privkey.pem /run/
cat >pebble.json <<END
{"pebble": {"listenAddress": "10.0.0.254:14000", "managementListenAddress": "10.0.0.254:15000",
  "certificate": "fullchain.pem", "privateKey": "privkey.pem", "httpPort": 80}}
END
env -i PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 "$(command -v pebble)" -config pebble.json >pebble.log 2>&1 &
curl --silent --noproxy '*' --retry 30 --retry-delay 1 --retry-connrefused --cacert fullchain.pem https://10.0.0.254:15000/roots/0 | cat - fullchain.pem >roots.pem
