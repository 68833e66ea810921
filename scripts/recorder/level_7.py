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
    workshop(story, api)
    group_call(story, api)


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


def workshop(story, api):
    """Pins, a poll with a vote, an open and a closed card with an answer, and a chain of replies."""
    place, ids = {"conversation": "workshop"}, {}
    api.plain("conversations/put", id="workshop", title="Decimals", members={"tutor": "moderate", "writer": "write"})

    def send(name, **fields):
        ids[name] = api.plain("messages/send", **place, **fields, **{"from": "tutor"})["id"]

    send("question", text="is pinned, and has replies")
    send("reply", text="replies", replyTo=ids["question"])
    send("second reply", text="replies to a reply", replyTo=ids["reply"])
    send("recalled reply", text="is not counted", replyTo=ids["question"])
    api.plain("messages/delete", **place, id=ids["recalled reply"])

    send("poll", poll={"question": "When?", "options": ["Monday", "Friday"]})
    for name in "open card", "closed card":
        send(name, text="Monday at five?", card={"buttons": [{"id": "yes", "label": "Accept"}], "data": name})

    writer = story.device("writer")
    writer("react", kind=GROUP, target="workshop", id=ids["poll"], emoji="2\ufe0f\u20e3", on=True)
    writer.say(GROUP, "workshop", "", content=card_answer(ids["closed card"]))
    writer.close()
    api.plain("cards/close", **place, id=ids["closed card"], note="Booked")

    for name in "question", "reply", "poll":
        api.plain("pins/add", **place, id=ids[name])
    api.plain("pins/remove", **place, id=ids["reply"])
    story.kept.workshop = ids


def group_call(story, api):
    """A call that one member joins and is removed from, and one declines. Another is rung into it, and misses it."""
    members = {"tutor": "moderate", "writer": "write", "wen": "write", "una": "write"}
    api.plain("conversations/put", id="choir", title="Choir", members=members)
    tutor, writer, wen = devices = [story.device(user) for user in ("tutor", "writer", "wen")]

    place = {"kind": GROUP, "target": "choir"}
    record = tutor("call", **place, id=tutor.clock.cid(), video=True, ring=["writer", "wen"])["message"]
    call = {**place, "id": record["id"]}
    seat = writer("call_join", **call, seat=writer.clock.cid())["seat"]
    wen("call_refuse", **call, reason="declined")
    writer("call_ring", **call, seat=seat, ring=["una"])
    tutor("call_remove", **call, seat=seat)
    tutor("call_end", **call, seat=record["id"], reason="hangup")
    for device in devices:
        device.close()


def card_answer(card):
    """The content that presses the button of a card of `workshop`."""
    return {"content": "Accept", "hy:answer": {"card": card, "button": "yes"}}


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
