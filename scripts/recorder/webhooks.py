"""An app with the webhook `contacts`, and its receiver."""

import http.server
import json
import threading

from .clients import SECRET

# The app is only in the configuration, so a fixture contains no URL. See tests/integration/released/webhooks.rs.
WEBHOOK_APP = "hooked"


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        is_down = self.server.is_down
        if not is_down:
            self.server.events.append({"webhook-id": self.headers["webhook-id"], "body": body})
        self.send_response(503 if is_down else 200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


class Receiver(http.server.ThreadingHTTPServer):
    """Keeps the events that it accepts in `events`. It accepts none while `is_down` is set."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.events = []
        self.is_down = False

    def __enter__(self):
        threading.Thread(target=self.serve_forever).start()
        return self

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def has(self, name):
        return any(event["body"][0]["event"] == name for event in self.events)

    def configure(self, node):
        """Gives a node the app, from its next start."""
        with open(node.directory / "hongyan.toml", "a") as file:
            file.write(f'[[apps]]\nkey = "{WEBHOOK_APP}"\nsecret = "{SECRET}"\ncontacts.enabled = true\n'
                       f'webhooks.contacts = "http://127.0.0.1:{self.server_port}/"\n')
