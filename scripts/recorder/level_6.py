"""The part of the story that writes the data of feature level 6."""

import json

from .clients import GROUP, PRIVATE, Backend, Device, fetch
from .level_5 import PUBLIC_APP, jwt
from .processes import until

# A picture of one pixel.
GIF = b"GIF89a\x01\x00\x01\x00\x00\x00\x00;"


def write(story):
    east, kept = story.east, story.kept
    east.run("app", "set", PUBLIC_APP, "files_end_with_messages=true", "calls.enabled=true", "calls.direct=true")
    api = Backend(east, PUBLIC_APP, kept.public_secret)
    for user in "una", "vic":
        kept.tokens[user] = jwt(kept.public_secret, user)
    una, vic = devices = [story.device(user) for user in ("una", "vic")]

    for group in "pair", "removed":
        api("group/prepare", groupId=group, userId=["una", "vic"])
        una.say(GROUP, group, "hello")
    api("group/dismiss", groupId="removed", userId="una", removeConversation="true")

    una.say(PRIVATE, "vic", "is marked as unread")
    vic("mark_unread", kind=PRIVATE, target="una")
    vic("report_user", user="una", reason="fake profile")
    record = una("call", kind=PRIVATE, target="vic", id=una.clock.cid(), video=True)["message"]
    una("call_end", kind=PRIVATE, target="vic", id=record["id"], reason="cancelled")
    answered_call(story, una)
    ended_file(east, api)
    for device in devices:
        device.close()


def answered_call(story, una):
    """A voice call that Vic answers on a second device, and ends."""
    laptop = Device(story.east, story.kept.tokens["vic"], "laptop")
    record = una("call", kind=PRIVATE, target="vic", id=una.clock.cid())["message"]
    laptop("call_answer", kind=PRIVATE, target="una", id=record["id"])
    una("call_select", kind=PRIVATE, target="vic", id=record["id"], device="laptop")
    laptop("call_end", kind=PRIVATE, target="una", id=record["id"], reason="hangup")
    laptop.close()


def ended_file(east, api):
    """A file that has ended with its only message."""
    status, answer = fetch(east.port, "POST", "/file/upload.json?name=a.gif&userId=una", GIF, {**api.headers, "Content-Type": "image/gif"})
    assert status == 200, answer
    url = json.loads(answer)["url"]
    message = {"fromUserId": "una", "toUserId": "vic", "objectName": "RC:GIFMsg", "content": json.dumps({"remoteUrl": url})}
    sent = api("message/private/publish", **message)["messageUIDs"][0]
    api("message/recall", fromUserId="una", targetId="vic", conversationType=PRIVATE, messageUID=sent["messageUID"], sentTime=1)

    path = "/" + url.split("/", 3)[3]
    until("the link has ended", lambda: fetch(east.port, "GET", path)[0] == 410)
