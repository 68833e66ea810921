"""The part of the story that writes the data of feature level 7."""

from .clients import GROUP, Backend
from .level_5 import PUBLIC_APP, jwt
from .processes import until

# The members of the conversation `lesson`. The role of `writer` is changed back to `write`.
ROLES = {"reader": "read", "tutor": "moderate", "writer": "read"}


def write(story):
    """The node saves its figures of usage by itself, when it stops."""
    api = Backend(story.east, PUBLIC_APP, story.kept.public_secret)
    removal(story, api)
    lesson(story, api)


def lesson(story, api):
    """Roles, a plain message with a key, and masks."""
    kept = story.kept
    for user in ROLES:
        kept.tokens[user] = jwt(kept.public_secret, user)
    api.plain("conversations/put", id="lesson", title="Fractions", members=ROLES)
    api.plain("conversations/update", id="lesson", members={"writer": "write"})
    api.plain("messages/send", conversation="lesson", text="has a key", key="offer", **{"from": "tutor"})

    story.east.run("app", "set", PUBLIC_APP, "masks=phone,email:refuse")
    writer = story.device("writer")
    until("the app has its masks", lambda: "masked" in writer.say(GROUP, "lesson", "call +44 7700 900123"))
    writer.close()


def removal(story, api):
    """A removal that deletes a member's messages, one of which another member has quoted."""
    kept = story.kept
    for user in "wen", "spammer":
        kept.tokens[user] = jwt(kept.public_secret, user)
    wen, spammer = devices = [story.device(user) for user in ("wen", "spammer")]

    api("group/create", groupId="cleaned", groupName="Cleaned", userId=["wen", "spammer"])
    spam = spammer.say(GROUP, "cleaned", "is deleted")["id"]
    quote = {"objName": "RC:TxtMsg", "referMsg": {"content": "is deleted"}, "referMsgUid": spam, "referMsgUserId": "spammer"}
    wen.say(GROUP, "cleaned", "", type="RC:ReferenceMsg", content={"content": "stays", **quote})
    api("group/quit", groupId="cleaned", userId="spammer", deleteMessages=1)
    for device in devices:
        device.close()
