"""Records exchanges with a node that has the data of `story.py`. tests/fixtures/README.md describes the steps."""

from .clients import BEGINNING, DISCUSSION, GROUP, PRIVATE, ROOM, SYSTEM, Backend, Device, text
from .level_4 import EDITION_APP, LAST_EVENT
from .level_5 import PUBLIC_APP
from .level_7 import ROLES, card_answer
from .processes import until
from .story import administer

# Fields that may differ between two recordings.
VARYING = {"session", "time", "at", "id", "cid", "token", "target", "messageUID", "sentTime", "first_unread"}
# Explanations for people, which may be reworded.
PROSE = {"msg", "errorMessage"}
NEW_CID = "<new cid>"


def header_lines(backend):
    return [f"{name}: {value}" for name, value in backend.headers.items()]


class Recorder(Backend):
    """A back end with devices. It keeps all exchanges in `steps`."""

    def __init__(self, node, kept):
        super().__init__(node)
        self.kept, self.steps, self.devices = kept, [], {}

    def exchange(self, path, form):
        self.steps.append(super().exchange(path, form))
        return self.steps[-1]

    def exchange_as(self, backend, path, form):
        """A call by the back end of another app."""
        self.steps.append({**backend.exchange(path, form), "headers": header_lines(backend)})
        return self.steps[-1]

    def connect(self, session, cursor):
        """`session` is the name of a token."""
        if session in self.devices:
            self.devices[session].close()
        # With one device name, a session would replace the previous one, or not, depending on the timing.
        device = Device(self.node, self.kept.tokens[session], f"device-{len(self.steps) % 1000}", cursor)
        self.devices[session] = device
        self.steps.append({"session": session, "hello": device.hello, "frames": device.frames})

    def ask(self, session, t, **fields):
        request = {"t": t, "r": len(self.steps), **fields}
        sent = {**request, "id": self.node.clock.cid()} if request.get("id") == NEW_CID else request
        answer = self.devices[session].ask(sent)
        self.steps.append({"session": session, "request": request, "answer": answer})
        return answer

    def say(self, session, kind, target, words):
        self.ask(session, "send", id=NEW_CID, kind=kind, target=target, type="RC:TxtMsg", content={"content": words})

    def receive(self, session, t):
        self.steps.append({"session": session, "receive": self.devices[session].wait_for(lambda frame: frame["t"] == t)})

    def take(self):
        for device in self.devices.values():
            device.close()
        steps, self.steps, self.devices = self.steps, [], {}
        return steps


def client_reads(to, kept):
    end = kept.cursors["ann", "end"]
    for token in "expired", "century", "revoked", "renewed", "banned":
        to.connect(token, end)
    for (user, _), cursor in kept.cursors.items():
        to.connect(user, cursor)
    for user in "bo", "cy", "小明", "other app":
        to.connect(user, BEGINNING)
    for user in "ann", "bo", "cy", "di", "小明", "busy", "other app":
        for request in "conversations", "unread", "groups", "blocks":
            to.ask(user, request)
        to.ask(user, "history", kind=GROUP, target="club", limit=100)
    for user, kind, target in [
        ("ann", PRIVATE, "bo"), ("bo", PRIVATE, "ann"), ("ann", PRIVATE, "ann"), ("bo", PRIVATE, "cy"), ("ann", SYSTEM, "shop"),
        ("ann", DISCUSSION, kept.discussion), ("di", DISCUSSION, kept.discussion), ("cy", DISCUSSION, kept.discussion),
        ("cy", GROUP, "archive"), ("bo", GROUP, "gone"), ("ann", PRIVATE, "小明"),
    ]:
        to.ask(user, "history", kind=kind, target=target, limit=100)
        to.ask(user, "conversation", kind=kind, target=target)
    to.ask("di", "history", kind=GROUP, target="archive", after="0" * 26, limit=2)
    page = to.ask("busy", "history", kind=PRIVATE, target="fan-1", limit=3)
    to.ask("busy", "history", kind=PRIVATE, target="fan-1", limit=3, before=page["next"])
    page = to.ask("busy", "conversations", limit=1)
    to.ask("busy", "conversations", limit=1, before=page["conversations"][0]["last"]["id"])
    to.ask("ann", "members", kind=GROUP, target="club")
    to.ask("ann", "members", kind=GROUP, target="club", after="bo", limit=1)
    to.ask("ann", "members", kind=DISCUSSION, target=kept.discussion)
    to.ask("ann", "readers", kind=GROUP, target="club", id=kept.messages["club"]["id"])
    to.ask("ann", "users", ids=["bo", "小明", "nobody"])
    to.ask("ann", "blocked", user="di")
    to.ask("ann", "watch", users=["bo", "nobody"])
    to.ask("ann", "ping")
    to.ask("ann", "find", text="bo")
    to.ask("ann", "unknown")

    # Stored facts refuse these.
    to.say("di", PRIVATE, "ann", "blocked")
    to.say("cy", GROUP, "club", "muted")
    to.say("小明", GROUP, "club", "muted in all groups")
    to.say("bo", GROUP, "quiet", "the group is muted")
    to.say("bo", GROUP, "gone", "dismissed")
    to.ask("bo", "group_add", kind=DISCUSSION, target=kept.discussion, users=["cy"])
    to.ask("ann", "room_join", target="closed", create=False)


def level_1_reads(to):
    for user in "ann", "bo", "di":
        to.ask(user, "history", kind=GROUP, target="again")
    page = to.ask("ann", "groups", limit=2)
    to.ask("ann", "groups", limit=2, after=page["next"])
    to.ask("di", "conversations", preview=True)
    to.exchange("group/ban/query", {"groupId": "again"})


def level_2_reads(to, kept):
    to.connect("ida", BEGINNING)
    for user, other in ("gus", "hal"), ("hal", "gus"):
        to.connect(user, BEGINNING)
        to.ask(user, "conversations")
        to.ask(user, "history", kind=PRIVATE, target=other)
        to.ask(user, "history", kind=GROUP, target="team")
    to.ask("gus", "push_key")
    to.exchange("message/expansion/query", {"msgUID": kept.messages["amended"]["id"]})
    to.exchange("sensitiveword/list", {})
    for path in "user/whitelist/query", "user/blockPushPeriod/get":
        to.exchange(path, {"userId": "gus"})


def level_3_reads(to):
    for user, other in ("jo", "kim"), ("kim", "jo"):
        to.connect(user, BEGINNING)
        to.ask(user, "conversations")
        to.ask(user, "history", kind=PRIVATE, target=other)
        to.ask(user, "history", kind=GROUP, target="moved")
    to.exchange("message/expansion/query", {"msgUID": "OLD-1"})


def level_4_reads(to, kept):
    for user in "rae", "sam", "tim", "uma":
        to.connect(user, BEGINNING)
        to.ask(user, "groups")
        to.ask(user, "history", kind=GROUP, target="reused")
    to.say("tim", GROUP, "reused", "a member of the first group")
    for user in "stays", "returns", "withdrawn":
        if user in kept.tokens:
            to.connect(user, BEGINNING)
            to.ask(user, "groups")
            to.ask(user, "history", kind=GROUP, target="trial")
    backend = Backend(to.node, EDITION_APP, kept.edition_secret)
    to.exchange_as(backend, "group/user/query", {"groupId": "reused"})
    # Only edition 2 refuses a time in seconds.
    refused = to.exchange_as(backend, "user/token/expire", {"userId": "rae", "time": 1_500_000_000})
    assert refused["status"] == 400, refused


def level_5_reads(to, kept):
    for user in "xia", "yan", "zed":
        to.connect(user, BEGINNING)
        to.ask(user, "history", kind=GROUP, target="fans")
        for room in "slow", "closed", "unknown":
            to.ask(user, "room_join", target=room)
            to.ask(user, "room_leave", target=room)
    to.ask("xia", "penalties", kind=GROUP, target="fans")
    to.ask("xia", "penalties", kind=ROOM, target="slow")
    to.ask("zed", "hosted_join", target="fans")
    backend = Backend(to.node, PUBLIC_APP, kept.public_secret)
    for room in "slow", "closed":
        to.exchange_as(backend, "chatroom/get", {"chatroomId": room})


def level_6_reads(to, kept):
    for user in "una", "vic":
        to.connect(user, BEGINNING)
        for request in "conversations", "groups":
            to.ask(user, request)
        for group in "pair", "removed":
            to.ask(user, "history", kind=GROUP, target=group)
            to.ask(user, "permission", kind=GROUP, target=group)
    to.ask("una", "history", kind=PRIVATE, target="vic")


def level_7_reads(to, kept):
    to.connect("wen", BEGINNING)
    to.ask("wen", "history", kind=GROUP, target="cleaned")
    to.ask("wen", "history", kind=GROUP, target="choir", group_calls=True)
    for user in "wen", "una":
        to.ask(user, "conversation", kind=GROUP, target="choir")

    for user in ROLES:
        to.connect(user, BEGINNING)
        to.ask(user, "groups")
        for request in "permission", "members", "history":
            to.ask(user, request, kind=GROUP, target="lesson")
    # A role and a mask refuse these.
    to.say("reader", GROUP, "lesson", "only reads")
    to.say("writer", GROUP, "lesson", "ann@example.com")

    workshop, ids = {"kind": GROUP, "target": "workshop"}, kept.workshop
    to.ask("writer", "history", **workshop, replies=True)
    to.ask("writer", "replies", **workshop, id=ids["question"])
    to.ask("writer", "pinned_messages", **workshop)
    # The card is closed.
    to.ask("writer", "send", **workshop, id=NEW_CID, type="RC:TxtMsg", content=card_answer(ids["closed card"]))


def api_reads(to):
    calls = [(path, {"userId": user}) for user in ("ann", "bo", "小明", "nobody") for path in (
        "user/info", "user/checkOnline", "user/blacklist/query", "user/group/query")]
    calls += [(path, {"groupId": group}) for group in ("club", "quiet", "gone") for path in (
        "group/user/query", "group/user/gag/list", "group/ban/query", "group/user/ban/whitelist/query")]
    calls += [(f"chatroom/{path}", {"chatroomId": room}) for room in ("live", "timed") for path in (
        "query", "get", "user/query", "entry/query", "user/gag/list", "user/block/list", "ban/check",
        "user/ban/whitelist/query", "user/whitelist/query")]
    calls += [(path, {}) for path in (
        "user/block/query", "group/user/gag/list", "group/ban/query", "chatroom/user/ban/query", "chatroom/ban/query",
        "chatroom/keepalive/query", "chatroom/message/priority/query", "chatroom/whitelist/query", "user/info", "no/such/call")]
    calls += [("group/remarks/get", {"userId": user, "groupId": "club"}) for user in ("ann", "bo")]
    calls += [
        ("conversation/notification/get", {"conversationType": GROUP, "requestId": "ann", "targetId": "quiet"}),
        ("chatroom/users/exist", {"chatroomId": "live", "userId": ["bo", "cy"]}),
        ("chatroom/user/exist", {"chatroomId": "live", "userId": "bo"}),
        ("chatroom/query", {"chatroomId": "closed"}),
        ("user/checkOnline.xml", {"userId": "ann"}),
    ]
    for path, form in calls:
        to.exchange(path, form)


def writes(to, kept):
    """New items on top of the stored ones."""
    for user in "ann", "bo":
        to.connect(user, kept.cursors[user, "end"])
    to.ask("bo", "read", kind=PRIVATE, target="ann", upto=kept.cursors["bo", "end"], id=kept.messages["read"]["id"])
    to.receive("ann", "receipt")
    for kind, target in (PRIVATE, "bo"), (GROUP, "club"), (GROUP, "quiet"), (DISCUSSION, kept.discussion):
        to.say("ann", kind, target, "years later")
        to.receive("bo", "msg")
    to.ask("bo", "conversation", kind=PRIVATE, target="ann")
    to.ask("ann", "remove", kind=SYSTEM, target="shop", upto=kept.cursors["ann", "end"])
    to.ask("ann", "conversation", kind=SYSTEM, target="shop")
    to("message/recall", fromUserId="bo", targetId="ann", conversationType=PRIVATE,
       messageUID=kept.messages["last"]["messageUID"], sentTime=kept.messages["last"]["sentTime"])
    to.receive("ann", "recall")
    to.ask("ann", "history", kind=PRIVATE, target="bo", limit=2)
    to.ask("ann", "setting", kind=GROUP, target="club", pinned=False)
    to.ask("ann", "unblock", user="di")
    to.ask("ann", "block", user="cy")
    to.ask("ann", "blocks")
    to.ask("ann", "group_create", name="New", users=["busy"])
    to.ask("ann", "group_set", kind=DISCUSSION, target=kept.discussion, open=True)
    to.ask("ann", "group_remove", kind=DISCUSSION, target=kept.discussion, users=["di"])
    to.ask("ann", "members", kind=DISCUSSION, target=kept.discussion)

    to.connect("cy", kept.cursors["ann", "end"])
    to.ask("cy", "room_join", target="live")
    to.ask("ann", "room_join", target="timed")
    to.say("ann", ROOM, "timed", "discarded")
    to.ask("ann", "room_join", target="live")
    to.ask("ann", "room_info", target="live")
    to.say("ann", ROOM, "live", "still open")
    to.receive("cy", "msg")
    to.ask("ann", "room_set", target="live", key="mic", value="ann")
    to.ask("ann", "room_set", target="live", key="topic", value="Paris")
    to.receive("cy", "room")
    to.ask("ann", "room_leave", target="live")

    to("user/getToken", userId="ed", name="Ed")
    to("user/token/expire", userId="ed", time=1)
    to("chatroom/join", userId="ed", chatroomId="live")
    to("message/chatroom/broadcast", fromUserId="host", **text("to all rooms"))
    to("message/discussion/publish", fromUserId="bo", toDiscussionId=kept.discussion, **text("again"))
    administer(to, "new-")
    to.connect("banned", BEGINNING)
    to.ask("cy", "room_join", target="new-live")
    to.say("cy", ROOM, "new-live", "muted")


def contact_reads(to, kept):
    for session in "nan", "oz", "quin":
        to.connect(session, BEGINNING)
        to.ask(session, "card", handle="nan1")
        to.ask(session, "contacts")
        for request in "hosted", "hosted_members", "hosted_pins":
            to.ask(session, request, target="team")
    # The request is too old to be listed. The same answer changes nothing, and the other one is refused.
    for accept in False, True:
        to.ask("oz", "request_answer", request=kept.request, accept=accept)


def record(node, kept, receiver):
    to = Recorder(node, kept)
    api_reads(to)
    client_reads(to, kept)
    if kept.level >= 1:
        level_1_reads(to)
    if kept.level >= 2:
        level_2_reads(to, kept)
    if kept.level >= 3:
        level_3_reads(to)
    if kept.level >= 4:
        level_4_reads(to, kept)
    if kept.level >= 5:
        level_5_reads(to, kept)
    if kept.level >= 6:
        level_6_reads(to, kept)
    if kept.level >= 7:
        level_7_reads(to, kept)
    for session in ("lee", "max", "max again"):
        if session in kept.tokens:
            to.connect(session, BEGINNING)
    if "nan" in kept.tokens:
        contact_reads(to, kept)
    reads = to.take()
    writes(to, kept)
    parts = {"headers": header_lines(to), "reads": reads, "writes": to.take()}
    if kept.level >= 4:
        until("the waiting events have arrived", lambda: receiver.has(LAST_EVENT))
        assert not receiver.has("group.created"), "a delivered event was sent again"
        parts["events"] = receiver.events
    return parts


def merge(one, other, path=()):
    """Replaces the values that differ between two recordings by their type."""
    if isinstance(one, dict) and isinstance(other, dict) and one.keys() == other.keys():
        return {key: merge(one[key], other[key], (*path, key)) for key in one}
    if isinstance(one, list) and isinstance(other, list) and len(one) == len(other):
        return [merge(*pair, path) for pair in zip(one, other)]
    if one == other and path[-1] not in PROSE:
        return one
    assert path[-1] in VARYING | PROSE and type(one) is type(other), f"{path} depends on the time: {one}, {other}"
    return {str: "<text>", int: "<number>"}[type(one)]
