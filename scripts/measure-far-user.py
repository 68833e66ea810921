#!/usr/bin/env python3
"""Measures how long a far user needs to upload and download a file, compared with a plain HTTP server. Aim: at most 1.3 times as long.

    scripts/measure-far-user.py --program target/release/hongyan [--mib 8] [--round-trip 160] [--mbit 100] [--rounds 3]

The servers and curl run in two new network namespaces. This script carries the packets between them, so TCP sees the real delay. The line has a
queue of one round trip. Each transfer uses a new connection. HTTP/2 is compared with HTTP/1.1 over TLS.
Needs root, /dev/net/tun, ip, unshare, nsenter, curl and openssl.
"""

import argparse
import collections
import contextlib
import fcntl
import hashlib
import http.server
import json
import multiprocessing
import os
import select
import socket
import ssl
import statistics
import struct
import subprocess
import sys
import tempfile
import threading
import time
import urllib.parse

SERVER, USER = "192.0.2.1", "192.0.2.2"
PORTS = {("node", "http"): 8080, ("node", "https"): 8443, ("plain", "http"): 9080, ("plain", "https"): 9443}
PROTOCOLS = {"HTTP/1.1": ("http", "--http1.1"), "HTTP/1.1, TLS": ("https", "--http1.1"), "HTTP/2, TLS": ("https", "--http2")}
KEY, SECRET = "bench", "a-secret-for-the-benchmark"
# From linux/if_tun.h.
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x0001, 0x1000


def run(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def start(stack, command, **options):
    process = stack.enter_context(subprocess.Popen(command, **options))
    stack.callback(process.kill)
    return process


def open_device(name):
    device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TUN | IFF_NO_PI))
    return device


def carry(devices, round_trip, bytes_per_second):
    """Passes the packets of each device to the other one, for ever."""
    other = dict(zip(devices, reversed(devices)))
    in_flight = {device: collections.deque() for device in devices}
    free_at = dict.fromkeys(devices, 0.0)
    while True:
        readable = select.select(devices, [], [], 0.001)[0]
        now = time.monotonic()
        for device in readable:
            packet = os.read(device, 2048)
            if free_at[device] - now <= round_trip:
                free_at[device] = max(free_at[device], now) + len(packet) / bytes_per_second
                in_flight[device].append((free_at[device] + round_trip / 2, packet))
        for device, packets in in_flight.items():
            while packets and packets[0][0] <= now:
                os.write(other[device], packets.popleft()[1])


def connect_user(stack, options):
    """Creates the namespace of the user and the line to it. Returns the prefix of commands that run there."""
    holder = start(stack, ["unshare", "--net", "sh", "-c", "echo; exec cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    holder.stdout.readline()
    far = ["nsenter", "--net", "--target", str(holder.pid)]
    devices = [open_device("near"), open_device("far")]
    run("ip", "link", "set", "lo", "up")
    run("ip", "link", "set", "far", "netns", str(holder.pid))
    for prefix, name, address in [([], "near", SERVER), (far, "far", USER)]:
        run(*prefix, "ip", "address", "add", f"{address}/24", "dev", name)
        run(*prefix, "ip", "link", "set", name, "up", "txqueuelen", "20000")
        # Otherwise, each connection would begin with what the previous one has learnt.
        run(*prefix, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/tcp_no_metrics_save")
    line = (devices, options.round_trip / 1e3, options.mbit * 1e6 / 8)
    multiprocessing.get_context("fork").Process(target=carry, args=line, daemon=True).start()
    return far


def start_plain(scheme, content):
    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def do_GET(self, body=content):
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def do_POST(self):
            self.rfile.read(int(self.headers["Content-Length"]))
            self.do_GET(b'{"url": "/file"}')

        def log_message(self, *_):
            pass

    server = http.server.ThreadingHTTPServer((SERVER, PORTS["plain", scheme]), Handler)
    if scheme == "https":
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain("cert.pem", "key.pem")
        server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()


def start_node(stack, program, scheme):
    port = PORTS["node", scheme]
    settings = {"LISTEN": f"{SERVER}:{port}", "ADMIN_LISTEN": f"127.0.0.1:{port}", "DATA": scheme, "APPS": f"{KEY}:{SECRET}"}
    settings |= {"FILES_RESERVE": "16", "STORE_RESERVE": "16", "LOG_FILTER": "error"}
    if scheme == "https":
        settings |= {"TLS_CERTIFICATE": "cert.pem", "TLS_KEY": "key.pem"}
    node = start(stack, [program, "serve"], env={f"HONGYAN_{name}": value for name, value in settings.items()})
    while node.poll() is None:
        time.sleep(0.2)
        with contextlib.suppress(ConnectionRefusedError), socket.create_connection((SERVER, port)):
            return
    sys.exit("the node has not started")


def transfer(far, server, scheme, version):
    """Uploads the file and downloads it again. Returns the seconds of both."""
    base = f"{scheme}://{SERVER}:{PORTS[server, scheme]}"
    curl = [*far, "curl", "-sS", "--fail", "--noproxy", "*", "--max-time", "120", "--cacert", "cert.pem", version, "-o", "response", "-w", "%{time_total}"]
    now = str(int(time.time()))
    nonce = os.urandom(8).hex()
    signature = hashlib.sha1((SECRET + nonce + now).encode()).hexdigest()
    headers = [f"App-Key: {KEY}", f"Nonce: {nonce}", f"Timestamp: {now}", f"Signature: {signature}", "Content-Type: application/octet-stream", "Expect:"]
    up = run(*curl, *(f"-H{header}" for header in headers), "--data-binary", "@file", f"{base}/file/upload.json")
    with open("response") as response:
        path = urllib.parse.urlsplit(json.load(response)["url"]).path
    down = run(*curl, base + path)
    run("cmp", "file", "response")
    return float(up), float(down)


def spread(values):
    return " / ".join(f"{value:.2f}" for value in (min(values), statistics.median(values), max(values)))


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--program", default="target/release/hongyan", type=os.path.abspath)
    parser.add_argument("--mib", default=8, type=int)
    parser.add_argument("--round-trip", default=160, type=float, help="in ms")
    parser.add_argument("--mbit", default=100, type=float)
    parser.add_argument("--rounds", default=3, type=int)
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if not options.isolated:
        os.environ["PATH"] += ":/usr/sbin"
        os.execvp("unshare", ["unshare", "--net", sys.executable, *sys.argv, "--isolated"])

    with contextlib.ExitStack() as stack:
        os.chdir(stack.enter_context(tempfile.TemporaryDirectory()))
        far = connect_user(stack, options)
        content = os.urandom(options.mib << 20)
        with open("file", "wb") as file:
            file.write(content)
        run("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=bench", "-addext", f"subjectAltName=IP:{SERVER}", "-keyout", "key.pem", "-out", "cert.pem")
        for scheme in ("http", "https"):
            start_plain(scheme, content)
            start_node(stack, options.program, scheme)
        print("| | | node, s | plain server, s | ratio |\n| --- | --- | --- | --- | --- |")
        for name, protocol in PROTOCOLS.items():
            rounds = [(transfer(far, "node", *protocol), transfer(far, "plain", *protocol)) for _ in range(options.rounds)]
            for index, direction in enumerate(("up", "down")):
                node = [times[index] for times, _ in rounds]
                plain = [times[index] for _, times in rounds]
                ratios = [ours / theirs for ours, theirs in zip(node, plain)]
                print(f"| {name} | {direction} | {spread(node)} | {spread(plain)} | {spread(ratios)} |", flush=True)


if __name__ == "__main__":
    main()
