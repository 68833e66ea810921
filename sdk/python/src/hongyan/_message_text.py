"""The plain text of a message. The sender chooses the content, so it can have any form."""

import json
import re
from collections.abc import Mapping
from typing import Any

# By class: the members of the content that a notification shows. The first that is not blank counts.
TEXT_MEMBERS = {
    "RC:TxtMsg": ["content"],
    "RC:ReferenceMsg": ["content"],
    "RC:StreamMsg": ["content"],
    "RC:ImgTextMsg": ["title"],
    "RC:ImgMsg": ["caption"],
    "RC:GIFMsg": ["caption"],
    "RC:SightMsg": ["caption"],
    "RC:FileMsg": ["caption", "name"],
    "RC:LBSMsg": ["poi"],
}


def message_text(message: Mapping[str, Any]) -> str:
    """Returns the text of a message from a webhook or the server API, or `""` if it has none.

    A user has written it, so escape it in HTML.
    """
    if isinstance(message, list):
        raise TypeError("Pass one message or event, not a list.")
    if isinstance(inner := message.get("message"), Mapping):
        return message_text(inner)
    # The node adds this to a message in Markdown.
    if isinstance(plain := message.get("plainText"), str):
        return plain
    # A message of the plain calls.
    if isinstance(given := message.get("text"), str) and not message.get("objectName"):
        return given

    class_name = message.get("objectName") or message.get("msgType") or message.get("classname") or ""
    content = members(message.get("content"))
    if not isinstance(content, Mapping):
        return ""

    texts = (as_text(content.get(name)) for name in TEXT_MEMBERS.get(class_name, []))
    return next((text for text in texts if text.strip()), "")


def members(content: object) -> object:
    """A content is an object, its JSON, or a bare text. Some clients encode it twice."""
    if not isinstance(content, str):
        return content

    parsed = parse(content)
    if isinstance(parsed, str):
        inner = parse(parsed)
        return inner if isinstance(inner, dict) and inner.get("content") is not None else {"content": parsed}
    return parsed if isinstance(parsed, dict | list) else {"content": content}


def parse(text: str) -> object:
    """Returns `None` if it is not JSON. Numbers stay texts, because `int` refuses very long ones."""
    try:
        return json.loads(text, parse_int=str, parse_float=str)
    except (ValueError, RecursionError):
        return None


def as_text(value: object) -> str:
    """Chats show a number like a text. Half of a surrogate pair is replaced, because it cannot be encoded."""
    if not isinstance(value, str | int | float) or isinstance(value, bool):
        return ""
    return re.sub("[\ud800-\udfff]", "\ufffd", str(value))
