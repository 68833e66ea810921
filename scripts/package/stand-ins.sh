# shellcheck shell=bash
# What docs/install.md uses of a real machine, for follow-guide.js: there is no systemd, no mirror and no certificate authority.

sudo() {
    if [ "$1" = -u ]; then
        setpriv --reuid "$2" --regid "$2" --clear-groups "${@:3}"
    else
        "$@"
    fi
}

apt() {
    [[ $2 != ./* ]] || dpkg --install "$2"
}

# The example already has the host name.
editor() {
    test -w "$1"
}

certbot() {
    install -D -m 600 -t /etc/letsencrypt/live/chat.example.com fullchain.pem privkey.pem
}

# Like systemd for a simple service, it does not wait until the node listens.
systemctl() {
    local command
    case $* in
    'enable --now hongyan' | 'start hongyan')
        read -ra command < <(sed -n 's/^ExecStart=//p' /usr/lib/systemd/system/hongyan.service)
        (cd / && exec setpriv --reuid hongyan --regid hongyan --clear-groups "${command[@]}") >>hongyan.log 2>&1 &
        echo $! >hongyan.pid
        ;;
    'stop hongyan')
        kill "$(cat hongyan.pid)"
        while [ -e "/proc/$(cat hongyan.pid)/exe" ]; do sleep 0.1; done
        ;;
    'reload nginx') nginx >>nginx.log 2>&1 ;;
    *) return 1 ;;
    esac
}
