"""A typed method for each plain call. All of them raise `CallError` if the call fails.

An omitted field keeps its value, and `None` removes it. `after` takes the `next` of the previous page.
"""

from collections.abc import Mapping, Sequence
from typing import Any, cast

from ._plain_api import OMITTED, Omitted, PlainApi
from .types import (
    AnsweredCard,
    Card,
    Conversation,
    ConversationPage,
    Id,
    Members,
    Message,
    MessagePage,
    NewPoll,
    PinnedMessages,
    Poll,
    PutConversation,
    Role,
    Room,
    UnreadPage,
    UploadedFile,
    User,
)


class Methods:
    def __init__(self, api: PlainApi) -> None:
        self._api = api


class Users(Methods):
    """Registers, bans and erases users."""

    def put(self, id: Id, *, name: str | None | Omitted = OMITTED, picture: str | None | Omitted = OMITTED) -> User:
        """Registers a user, or changes the name and the URL of the picture."""
        return cast(User, self._api.send("users/put", {"id": id, "name": name, "picture": picture}))

    def ban(self, id: Id, *, until: int | None | Omitted = OMITTED) -> User:
        """Bans a user until a time in milliseconds since 1970, or else for good."""
        return cast(User, self._api.send("users/ban", {"id": id, "until": until}))

    def unban(self, id: Id) -> User:
        """Lifts a ban."""
        return cast(User, self._api.send("users/unban", {"id": id}))

    def sign_out(self, id: Id) -> None:
        """Ends all sessions and earlier tokens of a user."""
        self._api.revoke("users/signOut", id)

    def erase(self, id: Id) -> None:
        """Erases a user and the user's data."""
        self._api.revoke("users/erase", id)

    def unread(self, id: Id, *, after: str | None | Omitted = OMITTED) -> UnreadPage:
        """Counts a user's unread messages."""
        return cast(UnreadPage, self._api.send("users/unread", {"id": id, "after": after}))


class Conversations(Methods):
    """Conversations, and the roles of their members."""

    def put(
        self,
        id: Id,
        *,
        members: Members[Role],
        title: str | None | Omitted = OMITTED,
        text: str | None | Omitted = OMITTED,
        picture: str | None | Omitted = OMITTED,
        link: str | None | Omitted = OMITTED,
        read_only: bool | None | Omitted = OMITTED,
    ) -> PutConversation:
        """Creates a conversation, or sets the given fields.

        Other members stay. Former members are not added again: the result lists them in `left`.
        """
        fields = {
            "id": id,
            "members": members,
            "title": title,
            "text": text,
            "picture": picture,
            "link": link,
            "readOnly": read_only,
        }
        return cast(PutConversation, self._api.send("conversations/put", fields))

    def update(
        self,
        id: Id,
        *,
        members: Members[Role | None] | Omitted = OMITTED,
        title: str | None | Omitted = OMITTED,
        text: str | None | Omitted = OMITTED,
        picture: str | None | Omitted = OMITTED,
        link: str | None | Omitted = OMITTED,
        read_only: bool | None | Omitted = OMITTED,
        unmute: Sequence[Id] | Omitted = OMITTED,
    ) -> Conversation:
        """Changes an existing conversation. It also adds former members, and the role `None` removes a member.

        `unmute` ends the mutes of these users.
        """
        fields = {
            "id": id,
            "members": members,
            "title": title,
            "text": text,
            "picture": picture,
            "link": link,
            "readOnly": read_only,
            "unmute": unmute,
        }
        return cast(Conversation, self._api.send("conversations/update", fields))

    def get(self, id: Id, *, after: str | None | Omitted = OMITTED) -> Conversation:
        """Returns a conversation, with a page of its members."""
        return cast(Conversation, self._api.send("conversations/get", {"id": id, "after": after}))

    def list(
        self, *, user: Id | Omitted = OMITTED, after: str | None | Omitted = OMITTED, limit: int | Omitted = OMITTED
    ) -> ConversationPage:
        """Lists the conversations of the app, or those of one user."""
        return cast(
            ConversationPage, self._api.send("conversations/list", {"user": user, "after": after, "limit": limit})
        )

    def remove(self, id: Id) -> None:
        """Removes a conversation. Its members lose it, with its history."""
        self._api.send("conversations/remove", {"id": id})


class Messages(Methods):
    """Messages. Each method needs one of `conversation`, `room` and `to`. With `to`, it also needs `from_`."""

    def send(
        self,
        *,
        from_: Id,
        conversation: Id | Omitted = OMITTED,
        room: Id | Omitted = OMITTED,
        to: Id | Omitted = OMITTED,
        text: str | None | Omitted = OMITTED,
        file: str | None | Omitted = OMITTED,
        markdown: bool | None | Omitted = OMITTED,
        notice: bool | None | Omitted = OMITTED,
        poll: NewPoll | None | Omitted = OMITTED,
        card: Card | None | Omitted = OMITTED,
        reply_to: str | None | Omitted = OMITTED,
        type: str | None | Omitted = OMITTED,
        content: Mapping[str, Any] | None | Omitted = OMITTED,
        key: str | None | Omitted = OMITTED,
    ) -> Message:
        """Sends a message. Only a call with a `key` is repeated after a temporary failure.

        Args:
            text: The text, or the caption of a file.
            file: The `id` of an uploaded file.
            notice: Whether it is a grey line in the middle of the chat.
            poll: A poll, instead of a text or a file.
            card: A picture, buttons, quick replies or a form for the text.
            reply_to: The id of a message.
            type: A message class of your own.
            content: The content for `type`.
            key: A further call with this key in the same place returns the first message.
        """
        fields = {
            "from": from_,
            "conversation": conversation,
            "room": room,
            "to": to,
            "text": text,
            "file": file,
            "markdown": markdown,
            "notice": notice,
            "poll": poll,
            "card": card,
            "replyTo": reply_to,
            "type": type,
            "content": content,
            "key": key,
        }
        return cast(Message, self._api.send("messages/send", fields, is_repeatable=key not in (OMITTED, None, "")))

    def list(
        self,
        *,
        conversation: Id | Omitted = OMITTED,
        room: Id | Omitted = OMITTED,
        to: Id | Omitted = OMITTED,
        from_: Id | Omitted = OMITTED,
        after: str | None | Omitted = OMITTED,
        limit: int | Omitted = OMITTED,
        replies_to: str | None | Omitted = OMITTED,
    ) -> MessagePage:
        """Lists messages, newest first. With `replies_to`, only the replies to the message with this id."""
        fields = {
            "conversation": conversation,
            "room": room,
            "to": to,
            "from": from_,
            "after": after,
            "limit": limit,
            "repliesTo": replies_to,
        }
        return cast(MessagePage, self._api.send("messages/list", fields))

    def edit(
        self,
        *,
        id: str,
        text: str | Omitted = OMITTED,
        card: Card | Omitted = OMITTED,
        conversation: Id | Omitted = OMITTED,
        room: Id | Omitted = OMITTED,
        to: Id | Omitted = OMITTED,
        from_: Id | Omitted = OMITTED,
    ) -> Message:
        """Replaces the text of a message, its card, or both."""
        place = {"conversation": conversation, "room": room, "to": to, "from": from_}
        return cast(Message, self._api.send("messages/edit", {**place, "id": id, "text": text, "card": card}))

    def delete(
        self,
        *,
        id: str,
        conversation: Id | Omitted = OMITTED,
        room: Id | Omitted = OMITTED,
        to: Id | Omitted = OMITTED,
        from_: Id | Omitted = OMITTED,
    ) -> None:
        """Deletes a message for everybody."""
        fields = {"id": id, "conversation": conversation, "room": room, "to": to, "from": from_}
        self._api.send("messages/delete", fields)


class Pins(Methods):
    """Pinned messages. Each method takes one of `conversation`, `room`, and `to` with `from_`."""

    def add(
        self,
        *,
        id: str,
        conversation: Id | Omitted = OMITTED,
        room: Id | Omitted = OMITTED,
        to: Id | Omitted = OMITTED,
        from_: Id | Omitted = OMITTED,
    ) -> None:
        """Pins a message for everybody who sees it."""
        fields = {"id": id, "conversation": conversation, "room": room, "to": to, "from": from_}
        self._api.send("pins/add", fields)

    def remove(
        self,
        *,
        id: str,
        conversation: Id | Omitted = OMITTED,
        room: Id | Omitted = OMITTED,
        to: Id | Omitted = OMITTED,
        from_: Id | Omitted = OMITTED,
    ) -> None:
        """Removes the pin of a message, if it has one."""
        fields = {"id": id, "conversation": conversation, "room": room, "to": to, "from": from_}
        self._api.send("pins/remove", fields)

    def list(
        self,
        *,
        conversation: Id | Omitted = OMITTED,
        room: Id | Omitted = OMITTED,
        to: Id | Omitted = OMITTED,
        from_: Id | Omitted = OMITTED,
    ) -> PinnedMessages:
        """Lists the pinned messages, newest pin first."""
        fields = {"conversation": conversation, "room": room, "to": to, "from": from_}
        return cast(PinnedMessages, self._api.send("pins/list", fields))


class Polls(Methods):
    """Polls. `messages.send` starts one."""

    def get(
        self,
        *,
        id: str,
        conversation: Id | Omitted = OMITTED,
        room: Id | Omitted = OMITTED,
        to: Id | Omitted = OMITTED,
        from_: Id | Omitted = OMITTED,
    ) -> Poll:
        """Returns a poll with its votes. It needs one of `conversation`, `room` and `to`, and `from_` with `to`."""
        fields = {"id": id, "conversation": conversation, "room": room, "to": to, "from": from_}
        return cast(Poll, self._api.send("polls/get", fields))


class Cards(Methods):
    """Cards. `messages.send` sends one, and `messages.edit` changes it."""

    def close(
        self,
        card: AnsweredCard | None = None,
        /,
        *,
        id: str | Omitted = OMITTED,
        conversation: Id | Omitted = OMITTED,
        room: Id | Omitted = OMITTED,
        to: Id | Omitted = OMITTED,
        from_: Id | Omitted = OMITTED,
        note: str | None | Omitted = OMITTED,
    ) -> Message:
        """Closes a card for everybody, so that it takes no more answers.

        Args:
            card: The `card` of an event. It replaces `id` and the place.
            note: What the card shows below its text.
        """
        fields = {"id": id, "conversation": conversation, "room": room, "to": to, "from": from_, "note": note}
        return cast(Message, self._api.send("cards/close", {**fields, **(card or {})}))


class Files(Methods):
    """Files for messages."""

    def upload(self, data: bytes, *, from_: Id, name: str) -> UploadedFile:
        """Stores a file. To send it, pass its `id` as the `file` of a message."""
        return cast(UploadedFile, self._api.upload("files/upload", {"from": from_, "name": name}, data))


class Rooms(Methods):
    """Chatrooms."""

    def put(
        self, id: Id, *, slow_mode: int | None | Omitted = OMITTED, read_only: bool | None | Omitted = OMITTED
    ) -> Room:
        """Creates a chatroom, or sets the given fields. `slow_mode` is in seconds."""
        fields = {"id": id, "slowMode": slow_mode, "readOnly": read_only}
        return cast(Room, self._api.send("rooms/put", fields))

    def remove(self, id: Id) -> None:
        """Removes a chatroom."""
        self._api.send("rooms/remove", {"id": id})
