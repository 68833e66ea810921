"""Tokens of users: JSON Web Tokens with the claims of docs/public-site.md."""

import base64
import hmac
import json
import secrets
import time
from collections.abc import Collection, Iterable, Mapping
from typing import Literal, TypedDict

from ._app import App

MIN_SECRET_BYTES = 32


class Scope(TypedDict, total=False):
    """What a token allows. All else is refused."""

    rooms: Mapping[str, Literal["read", "write", "moderate"]]
    private: bool | Collection[str | int]
    groups: bool
    contacts: bool
    profile: bool
    uploads: bool
    push: bool
    all: bool
    calls: bool
    bot: bool
    guest: bool


def remember_revocation(app: App, user_id: str | int, tokens_from: int) -> None:
    """Notes that the user's next tokens need an `iat` from `tokens_from` on, which is in milliseconds.

    Forgets the times that have passed.
    """
    now = node_seconds(app)
    for other, iat in app.earliest_iat.copy().items():
        if iat <= now:
            app.earliest_iat.pop(other, None)
    app.earliest_iat[str(user_id)] = max(tokens_from / 1000, app.earliest_iat.get(str(user_id), 0))


def sign_token(
    app: App,
    user_id: str | int,
    name: str | None,
    picture: str | None,
    scope: Scope | None,
    expires_in: int,
    push_expires_in: int | None,
) -> str:
    if not isinstance(scope, Mapping | None):
        raise TypeError("The scope of a token must be a dictionary.")
    if not is_whole_number(expires_in) or expires_in <= 0:
        raise ValueError("The lifetime of a token must be a whole number of seconds, more than 0.")
    if push_expires_in is not None and (not is_whole_number(push_expires_in) or push_expires_in <= 0):
        raise ValueError("The lifetime of push must be a whole number of seconds, more than 0.")
    if len(app.secret.encode()) < MIN_SECRET_BYTES:
        raise ValueError(f"To sign tokens, the app's secret needs {MIN_SECRET_BYTES} characters or more.")

    iat = max(node_seconds(app), app.earliest_iat.get(id_text(user_id), 0))
    now = int(iat)
    claims = {
        "iss": app.key,
        "aud": "hongyan",
        "sub": id_text(user_id),
        "iat": iat,
        "exp": now + expires_in,
        "push_exp": None if push_expires_in is None else now + push_expires_in,
        "jti": secrets.token_hex(16),
        "name": name,
        "picture": picture,
        "scope": None if scope is None else scope_claim(scope),
    }
    given = {claim: value for claim, value in claims.items() if value is not None}

    signed = encode({"alg": "HS256", "typ": "JWT"}) + "." + encode(given)
    return signed + "." + base64url(hmac.digest(app.secret.encode(), signed.encode(), "sha256"))


def node_seconds(app: App) -> int:
    """The node's time in whole seconds, as far as a call has shown it."""
    return int(time.time() + app.clock_offset / 1000)


def is_whole_number(value: object) -> bool:
    return isinstance(value, int) and not isinstance(value, bool)


def scope_claim(scope: Scope) -> Mapping[str, object]:
    """The node takes ids only as texts. It also names a `private` of a wrong type, so that stays as it is."""
    private = scope.get("private")
    if isinstance(private, str) or not isinstance(private, Iterable):
        return scope
    return {**scope, "private": [id_text(user_id) for user_id in private]}


def id_text(user_id: object) -> str:
    if isinstance(user_id, str | int) and not isinstance(user_id, bool) and user_id != "":
        return str(user_id)
    raise ValueError("A user id must be a whole number, or a text that is not empty.")


def encode(value: object) -> str:
    return base64url(json.dumps(value, ensure_ascii=False, separators=(",", ":")).encode())


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")
