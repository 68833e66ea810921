"""The part of the story that writes the data of feature level 7."""

from .clients import GROUP, Backend
from .level_5 import PUBLIC_APP, jwt


def write(story):
    """A removal that deletes a member's messages, one of which another member has quoted."""
    kept = story.kept
    api = Backend(story.east, PUBLIC_APP, kept.public_secret)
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
