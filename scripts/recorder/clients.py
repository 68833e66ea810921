"""A back end and a device, which use the server API and the client protocol."""

import hashlib
import hmac
import http.client
import json
import secrets
import socket
import struct
import urllib.parse

# The app of the tests, see tests/integration/common/node.rs.
KEY, SECRET = "app1", "s3cr3t-example"
# The cursor of a device that has received nothing.
BEGINNING = "A" * 30
PRIVATE, DISCUSSION, GROUP, ROOM, SYSTEM = 1, 2, 3, 4, 6


def fetch(port, method, path, body=None, headers=None):
    """Returns the status and the body of the response."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    try:
        connection.request(method, path, body, headers or {})
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()


def text(words, **more):
    """The parameters of a text message in the server API."""
    return {"objectName": "RC:TxtMsg", "content": json.dumps({"content": words}, ensure_ascii=False), **more}


class Backend:
    def __init__(self, node, key=KEY, secret=SECRET):
        self.node, self.key, self.secret = node, key, secret
        signature = hashlib.sha1(f"{secret}143141700000000".encode()).hexdigest()
        self.headers = {"App-Key": key, "Nonce": "14314", "Timestamp": "1700000000", "Signature": signature,
                        "Content-Type": "application/x-www-form-urlencoded"}

    def exchange(self, path, form):
        """Returns the path, the body, the status and the answer of a call."""
        path, body = f"/{path}" if path.endswith(".xml") else f"/{path}.json", urllib.parse.urlencode(form, doseq=True)
        status, answer = fetch(self.node.port, "POST", path, body, self.headers)
        return {"post": path, "form": body, "status": status, "answer": answer if path.endswith(".xml") else json.loads(answer)}

    def __call__(self, path, **form):
        """Makes a call that has to succeed."""
        exchange = self.exchange(path, form)
        assert exchange["status"] == 200, exchange
        return exchange["answer"]

    def plain(self, name, **fields):
        """Makes a plain call that has to succeed. Its proof expires, so it cannot be a recorded exchange."""
        route, body, now = f"/api/{name}", json.dumps(fields).encode(), self.node.clock.millis()
        claims = [str(now), str(now + 60_000), secrets.token_hex(16), hashlib.sha256(body).hexdigest()]
        proof_key = hmac.digest(self.secret.encode(), b"hongyan call proof", "sha256")
        mac = hmac.digest(proof_key, "\n".join(["POST", route, "", self.key, *claims]).encode(), "sha256").hex()

        headers = {"App-Key": self.key, "Hongyan-Proof": ".".join([*claims, mac]), "Content-Type": "application/json"}
        status, answer = fetch(self.node.port, "POST", route, body, headers)
        assert status == 200, (name, answer)
        return json.loads(answer)


class Device:
    """A session over WebSocket. `frames` is what it has received up to `live`, or up to the close code."""

    def __init__(self, node, token, name="phone", cursor=BEGINNING):
        self.clock, self.cursor, self.waiting, self.requests = node.clock, cursor, [], 0
        self.socket = socket.create_connection(("127.0.0.1", node.port), timeout=60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.sendall(b"GET /v1/ws HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                            b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n")
        self.input = self.socket.makefile("rb")
        while self.input.readline().strip():
            pass
        self.hello = {"t": "hello", "v": 1, "token": token, "device": name, "cursor": cursor}
        self.write(self.hello)
        self.frames = [self.next()]
        while self.frames[-1]["t"] not in ("live", "close code"):
            self.frames.append(self.next())

    def write(self, frame):
        payload = json.dumps(frame, ensure_ascii=False).encode()
        length = bytes([128 | len(payload)]) if len(payload) < 126 else struct.pack(">BH", 128 | 126, len(payload))
        # A mask of zeros leaves the payload as it is.
        self.socket.sendall(b"\x81" + length + bytes(4) + payload)

    def next(self):
        """The next frame that is not a cursor."""
        while True:
            while self.waiting:
                frame = self.waiting.pop(0)
                if frame["t"] != "cursor":
                    return frame
                self.cursor = frame["cursor"]
                self.write({"t": "ack", "n": frame["n"]})
            kind, length = self.input.read(2)
            if length >= 126:
                length = int.from_bytes(self.input.read(2 if length == 126 else 8), "big")
            payload = self.input.read(length)
            if kind == 0x88:
                return {"t": "close code", "code": int.from_bytes(payload[:2], "big")}
            if kind == 0x81:
                message = json.loads(payload)
                self.waiting = message if isinstance(message, list) else [message]

    def wait_for(self, condition):
        while not condition(frame := self.next()):
            pass
        return frame

    def ask(self, request):
        """Sends a request and returns the answer."""
        self.write(request)
        return self.wait_for(lambda frame: frame.get("r") == request["r"])

    def __call__(self, t, **fields):
        """Makes a request that has to succeed."""
        self.requests += 1
        answer = self.ask({"t": t, "r": self.requests, **fields})
        assert answer["t"] == "ok", (t, fields, answer)
        return answer

    def say(self, kind, target, words, **more):
        """Sends a text. Returns the answer, and the id that the client has chosen as `cid`."""
        fields = {"id": self.clock.cid(), "type": "RC:TxtMsg", "content": {"content": words}, **more}
        return {"cid": fields["id"], **self("send", kind=kind, target=target, **fields)}

    def close(self):
        self.input.close()
        self.socket.close()
