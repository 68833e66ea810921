"""What a back end in Python needs of Hongyan: tokens for its users, calls of the server API, and webhooks."""

from ._backend import Backend
from ._call_error import CallError
from ._message_text import message_text
from ._plain_api import OMITTED
from ._token import Scope
from ._webhook import WebhookError

__all__ = ["OMITTED", "Backend", "CallError", "Scope", "WebhookError", "message_text"]
