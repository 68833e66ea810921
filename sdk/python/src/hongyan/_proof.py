"""The proof that a request is from the app's back end. It is valid for one request, and until a time."""

import hashlib
import hmac

from ._app import App


def prove(app: App, route: str, query: str, body: bytes, time: int, until: int, nonce: str) -> str:
    """Returns the value of the `Hongyan-Proof` header of a `POST`.

    Args:
        route: Without the prefix of a proxy.
        time: Like `until` in milliseconds, by the clock of the node.
    """
    body_hash = hashlib.sha256(body).hexdigest()
    # A key of its own keeps a proof from being valid as a token, or as the signature of a webhook.
    proof_key = hmac.digest(app.secret.encode(), b"hongyan call proof", "sha256")

    text = "\n".join(["POST", route, query, app.key, str(time), str(until), nonce, body_hash])
    mac = hmac.digest(proof_key, text.encode(), "sha256").hex()
    return f"{time}.{until}.{nonce}.{body_hash}.{mac}"
