"""The part of the story that writes the data of feature level 5."""

import base64
import hashlib
import hmac
import json

from .clients import GROUP, ROOM, Backend
from .processes import until

# An app of the cluster with the policy `public`.
PUBLIC_APP = "app4"
# The tokens were signed in 2019, and expire in 2100.
SIGNED, EXPIRES = 1_570_000_000, 4_102_444_800


def jwt(secret, user, **claims):
    def part(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=").decode()

    claims = {"iss": PUBLIC_APP, "aud": "hongyan", "sub": user, "name": user.title(), "iat": SIGNED, "exp": EXPIRES, **claims}
    signed = ".".join(part(json.dumps(value).encode()) for value in ({"alg": "HS256"}, claims))
    return f"{signed}.{part(hmac.digest(secret.encode(), signed.encode(), hashlib.sha256))}"


def write(story):
    east, kept = story.east, story.kept
    secret = east.run("app", "create", "--key", PUBLIC_APP, "--policy", "public", "--show-secret").split()[-1]
    east.run("app", "set", PUBLIC_APP, "contacts.enabled=true", "rules.allow=discussions", "rules.recall_time=60")
    kept.public_secret = secret
    kept.tokens["xia"] = jwt(secret, "xia", scope={"all": True, "rooms": {"slow": "moderate", "closed": "read"}})
    for user in "yan", "zed":
        kept.tokens[user] = jwt(secret, user)

    api = Backend(east, PUBLIC_APP, secret)
    until("the app has its settings", lambda: api.exchange("entrust/group/query", {})["status"] == 200)
    xia, yan, zed = devices = [story.device(user) for user in ("xia", "yan", "zed")]
    rooms(api, xia, zed)
    hosted_group(api, xia, yan, zed)
    for device in devices:
        device.close()


def rooms(api, moderator, zed):
    api("chatroom/create_new", chatroomId="slow")
    api("chatroom/settings/set", chatroomId="closed", needsToken="true")
    for device in moderator, zed:
        device("room_join", target="slow")
    moderator("slow_mode", kind=ROOM, target="slow", seconds=30)
    moderator("mute", kind=ROOM, target="slow", user="zed")


def hosted_group(api, owner, yan, zed):
    """A report, the deletion of its message, and the ban of the sender."""
    api("entrust/group/create", groupId="fans", name="Fans", owner="xia", permissions='{"joinPerm":1}')
    for device in yan, zed:
        device("hosted_join", target="fans")
    yan.say(GROUP, "fans", "stays")
    message = {"kind": GROUP, "target": "fans", "id": zed.say(GROUP, "fans", "is reported")["id"]}
    yan("report", **message, reason="spam")
    owner("delete", **message)
    owner("ban", kind=GROUP, target="fans", user="zed")
