import os
import re
from collections.abc import Mapping
from typing import Any, cast

from ._app import App
from ._call import call_api
from ._methods import Cards, Conversations, Files, Messages, Pins, Polls, Rooms, Users
from ._plain_api import OMITTED, Omitted, PlainApi
from ._token import Scope, sign_token
from ._webhook import Headers, verify_webhook
from .events import WebhookEvent
from .types import Usage

MAX_TIMEOUT_SECONDS = 24 * 86_400


class Backend:
    """Acts for one app: makes tokens, calls the server API and verifies webhooks. Threads can share it.

    Args:
        url: The address of a node. Default: the variable `HY_URL`, or `http://127.0.0.1:8080`.
        key: The app's key. Default: the variable `HY_KEY`.
        secret: The app's secret. Default: the variable `HY_SECRET`.
        timeout: How long each attempt of a call waits for the node, in seconds.
    """

    def __init__(
        self, *, url: str | None = None, key: str | None = None, secret: str | None = None, timeout: float = 10
    ) -> None:
        if url is None:
            url = os.environ.get("HY_URL") or "http://127.0.0.1:8080"
        if key is None:
            key = os.environ.get("HY_KEY")
        if secret is None:
            secret = os.environ.get("HY_SECRET")

        if not key:
            raise ValueError("The app's key is missing. Pass it, or set HY_KEY.")
        if not secret:
            raise ValueError("The app's secret is missing. Pass it, or set HY_SECRET.")
        if not re.match("https?://[^/]", url):
            raise ValueError("The url must begin with http:// or https://.")
        if not 0 < timeout <= MAX_TIMEOUT_SECONDS:
            raise ValueError("The timeout must be more than 0, and at most 24 days.")

        self._app = App(url.rstrip("/"), key, secret, timeout)
        self._api = PlainApi(self._app)

        self.users = Users(self._api)
        self.conversations = Conversations(self._api)
        self.messages = Messages(self._api)
        self.cards = Cards(self._api)
        self.pins = Pins(self._api)
        self.files = Files(self._api)
        self.polls = Polls(self._api)
        self.rooms = Rooms(self._api)

    @property
    def url(self) -> str:
        """The address of the node, without a slash at its end."""
        return self._app.url

    def token(
        self,
        user_id: str | int,
        *,
        name: str | None = None,
        picture: str | None = None,
        scope: Scope | None = None,
        expires_in: int = 3600,
        push_expires_in: int | None = None,
    ) -> str:
        """Makes a token for a user. It needs no call to a node.

        Args:
            picture: The URL of the user's picture.
            scope: What the token allows. Without it, the token has all rights of a user.
            expires_in: In seconds.
            push_expires_in: How long a push registration with this token lasts, in seconds from now.
                Only for a token with a scope. Default: 30 days.
        """
        return sign_token(self._app, user_id, name, picture, scope, expires_in, push_expires_in)

    def usage(
        self, *, month: str | Omitted = OMITTED, from_: str | Omitted = OMITTED, to: str | Omitted = OMITTED
    ) -> Usage:
        """Returns the app's usage by day, and its total. Days are in UTC.

        Args:
            month: Such as `2027-01`.
            from_: Instead of a month: the first day, such as `2027-01-01`.
            to: The last day.
        """
        return cast(Usage, self._api.send("usage/get", {"month": month, "from": from_, "to": to}))

    def call(self, path: str, fields: Mapping[str, Any] | None = None, file: bytes | None = None) -> dict[str, Any]:
        """Makes one of RongCloud's calls once, and returns its response. Raises `CallError` if the call fails.

        Args:
            path: Such as `group/join`.
            fields: Its parameters, with lists, booleans and dictionaries as they are.
            file: Only for `file/upload`.
        """
        return call_api(self._app, path, fields or {}, file)

    def verify_webhook(self, body: bytes | str, headers: Headers) -> list[WebhookEvent]:
        """Returns the events of a webhook's request.

        Raises `WebhookError` unless a node has signed the request in the last five minutes.

        Args:
            body: Exactly as it has arrived.
        """
        return cast(list[WebhookEvent], verify_webhook(self._app.secret, body, headers))
