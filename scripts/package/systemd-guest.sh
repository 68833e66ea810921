#!/usr/bin/env bash
# Runs within the machine of scripts/test-systemd.sh. STAGE names the function for this boot.
set -Eeuo pipefail
trap 'echo "FAILED: $BASH_COMMAND"; journalctl --no-pager -u hongyan -n 40' ERR
cd /test
export CURL_CA_BUNDLE=/test/roots.pem DEBIAN_FRONTEND=noninteractive
URL=https://chat.example.com

# follow PAGE HEADING: runs the first block of commands below the heading.
follow() {
    local block
    block=$(sed -n "/^#* $2\$/,\$p" "/test/$1" | sed -n '/^```sh/,/^```$/{/^```$/q;/^```/!p}')
    echo "== $1: $2" >&2
    # The guides say to repeat `status` while the node requests its certificate.
    bash -ec "${block:?}" </dev/null || { [[ $block == *' status' ]] && eventually hongyanctl status; }
}

eventually() {
    for _ in $(seq 60); do
        if "$@" >/dev/null 2>&1; then break; fi
        sleep 1
    done
    "$@"
}

# Stands in for Let's Encrypt. It has a new root after each boot, so clients trust all that it has had.
start_authority() {
    if [ ! -e authority.pem ]; then
        echo "127.0.0.1 localhost $HOSTNAME chat.example.com" >/etc/hosts
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=guide -addext subjectAltName=IP:127.0.0.1 \
            -keyout authority.key -out authority.pem 2>/dev/null
        mkdir /etc/systemd/system/hongyan.service.d
        printf '[Service]\nEnvironment=HONGYAN_TLS_ACME_URL=https://127.0.0.1:14000/dir SSL_CERT_FILE=/test/authority.pem\n' \
            >/etc/systemd/system/hongyan.service.d/authority.conf
        echo '{"pebble": {"listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000",
            "certificate": "authority.pem", "privateKey": "authority.key", "httpPort": 80}}' >pebble.json
    fi
    PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 pebble -config pebble.json >pebble.log 2>&1 &
    curl --silent --retry 60 --retry-delay 1 --retry-connrefused --cacert authority.pem https://127.0.0.1:15000/roots/0 >>roots.pem
}

# ask TOKEN FRAME END: sends a frame in a new polling session, and prints the answer that contains END.
ask() {
    local response sid seq=1
    response=$(curl -sSf "$URL/v1/poll" -d "{\"t\":\"hello\",\"v\":1,\"token\":\"$1\",\"device\":\"$RANDOM\"}")
    [[ $response =~ \"sid\":\"([^\"]+) ]] && sid=${BASH_REMATCH[1]}
    curl -sSf "$URL/v1/poll/$sid" -d "$2" >/dev/null
    for _ in $(seq 10); do
        response=$(curl -sSf -X POST "$URL/v1/poll/$sid/next?wait=5&seq=$seq")
        if [[ $response == *"$3"* ]]; then echo "$response" && return; fi
        [[ ! $response =~ \"seq\":([0-9]+) ]] || seq=${BASH_REMATCH[1]}
    done
    return 1
}

# send WORD: Ann writes to Bo.
send() {
    local digits=0123456789ABCDEFGHJKMNPQRSTVWXYZ time id=0000000000000001
    time=$(date +%s%3N)
    for _ in $(seq 10); do id=${digits:time % 32:1}$id time=$((time / 32)); done
    ask "$(sed -n 1p /test/tokens)" \
        "{\"t\":\"send\",\"r\":1,\"id\":\"$id\",\"kind\":1,\"target\":\"bo\",\"type\":\"RC:TxtMsg\",\"content\":{\"content\":\"$1\"}}" '"t":"ok"' >/dev/null
}

# has_history WORD...: in alphabetical order.
has_history() {
    local texts
    texts=$(ask "$(sed -n 2p /test/tokens)" '{"t":"history","r":1,"kind":1,"target":"ann"}' '"messages"' | grep -oP '"content":"\K\w+' | sort -u | xargs)
    echo "The history has: $texts"
    [ "$texts" = "$*" ]
}

upgrade() {
    local old='runuser -u hongyan -- hongyan --config /etc/hongyan/hongyan.toml' edited
    apt install --yes ./old/hongyan_*.deb >/dev/null
    $old app create --name Chat >/dev/null
    follow install.md '2. Turn on HTTPS'
    systemctl enable --now hongyan
    eventually hongyan status
    { $old token --user ann && $old token --user bo; } >tokens
    send old

    edited=$(sha256sum /etc/hongyan/hongyan.toml)
    (cd new && follow upgrade.md 'One node')
    [ "$(sha256sum /etc/hongyan/hongyan.toml)" = "$edited" ]
    hongyanctl check
    send upgraded
    has_history old upgraded

    apt purge --yes hongyan >/dev/null
    test ! -e /etc/hongyan
    rm -r /var/lib/hongyan /var/lib/hongyan-backup
}

install_and_restore() {
    (cd new && follow install.md '1. Install the package' >/dev/null)
    follow install.md '2. Turn on HTTPS'
    hongyanctl check
    follow install.md '3. Start the node'
    follow install.md '4. Chat' >tokens
    send first
    follow install.md '5. Back up'
    send lost
    follow install.md '6. Restore'
    has_history first
}

first_boot() {
    upgrade
    install_and_restore

    echo 'LABEL=backups /var/lib/hongyan-backup ext4 nofail 0 2' >>/etc/fstab
    sed -i 's#^to = .*#to = "/var/lib/hongyan-backup/daily"#' /etc/hongyan/hongyan.toml
    systemctl daemon-reload
    mount /var/lib/hongyan-backup
    install -d -o hongyan /var/lib/hongyan-backup/daily
    follow backups.md 'Scheduled backups'
    eventually sh -c 'ls /var/lib/hongyan-backup/daily/*/backup.manifest'
}

boot_without_backup_disk() {
    systemctl is-active hongyan
    eventually has_history first
    eventually sh -c 'hongyanctl status | grep "the backup of local has failed"'

    # A member of a cluster that has lost its store waits for nodes that never come.
    hongyanctl node invite --node us-1 >/dev/null
    systemctl stop hongyan
    rm -r /var/lib/hongyan/db
    systemctl start hongyan
    eventually sh -c 'hongyanctl status | grep "sudo hongyanctl rescue"'
    follow operations.md 'The node does not accept clients'
    eventually send rescued
    has_history rescued
    [ -z "$(find /var/lib/hongyan ! -user hongyan)" ]
}

start_authority
"$STAGE"
echo "$STAGE: passed"
