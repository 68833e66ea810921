"""Writes the data of a fixture: every kind of item and fact, by two nodes and in several epochs.

When a release adds a kind of item or fact, use it here and read it in `exchanges.py`.
"""

import json
import socket
import types

from . import level_4, level_5, level_6, level_7
from .clients import DISCUSSION, GROUP, KEY, PRIVATE, ROOM, SYSTEM, Backend, Device, fetch, text
from .processes import Node, free_port, until
from .webhooks import Receiver

USERS = ["ann", "bo", "cy", "di", "小明", "busy", "banned", "revoked"]
# Items between two checkpoints, and rows of an inbox after which its summaries are stored.
CHECKPOINT, SUMMARIES = 4096, 256


def administer(api, prefix=""):
    """Changes every setting that the server API has. `prefix` begins the ids of groups, rooms and classes."""
    club, quiet, archive, gone, live, timed, closed = (
        prefix + name for name in ("club", "quiet", "archive", "gone", "live", "timed", "closed"))
    api("user/refresh", userId="bo", name=f"{prefix}Bo B.", portraitUri="https://example.com/bo.png")
    api("user/block", userId="banned", minute=43200)
    api("user/block", userId="di", minute=10)
    api("user/unblock", userId="di")
    api("user/blacklist/add", userId="ann", blackUserId=["di", "cy"])
    api("user/blacklist/remove", userId="ann", blackUserId="cy")

    for group in club, quiet, archive, gone:
        api("group/create", userId=["ann", "bo", "cy"], groupId=group, groupName=group.title())
        api("message/group/publish", fromUserId="ann", toGroupId=group, **text(f"first in {group}", isIncludeSender=1))
    api("group/refresh", groupId=club, groupName="俱乐部 🎾")
    api("group/join", userId=["di", "小明"], groupId=club)
    api("group/history/set", groupId=archive, open=1)
    api("group/join", userId="di", groupId=archive)
    api("group/quit", userId="cy", groupId=archive)
    api("group/dismiss", userId="ann", groupId=gone)
    api("group/sync", userId="busy", **{f"group[{prefix}synced]": "Synced"})
    api("group/user/gag/add", userId=["cy", "bo"], groupId=club, minute=0)
    api("group/user/gag/rollback", userId="bo", groupId=club)
    api("group/user/gag/add", userId="小明", minute=0)
    api("group/ban/add", groupId=[quiet, club])
    api("group/ban/rollback", groupId=club)
    api("group/user/ban/whitelist/add", userId=["ann", "bo"], groupId=quiet)
    api("group/user/ban/whitelist/rollback", userId="bo", groupId=quiet)
    api("group/remarks/set", userId="ann", groupId=club, remark="Tennis")
    api("group/remarks/set", userId="bo", groupId=club, remark="Removed")
    api("group/remarks/del", userId="bo", groupId=club)
    api("conversation/notification/set", conversationType=GROUP, requestId="ann", targetId=quiet, isMuted=1)
    api("conversation/top/set", userId="ann", conversationType=GROUP, targetId=club, setTop="true")

    api("chatroom/create", **{f"chatroom[{live}]": "Live", f"chatroom[{closed}]": "Closed"})
    api("chatroom/create_new", chatroomId=timed, destroyType=1, destroyTime=600, isBan="true", whiteUserIds="ann")
    api("chatroom/destroy/set", chatroomId=live, destroyType=0, destroyTime=120)
    # Otherwise, the rooms would close at some moment of a replay.
    for room in live, timed, closed:
        api("chatroom/keepalive/add", chatroomId=room)
    api("chatroom/keepalive/remove", chatroomId=closed)
    api("chatroom/destroy", chatroomId=closed)
    api("chatroom/entry/set", chatroomId=live, userId="ann", key="topic", value="罗马")
    api("chatroom/entry/batch/set", chatroomId=live, entryOwnerId="host", entryInfo='{"mic":"1","old":"2"}', autoDelete=1)
    api("chatroom/entry/remove", chatroomId=live, userId="host", key="old")
    for call, user, minutes in ("gag", "cy", 100), ("block", "di", 200):
        api(f"chatroom/user/{call}/add", userId=[user, "bo"], chatroomId=live, minute=minutes)
        api(f"chatroom/user/{call}/rollback", userId="bo", chatroomId=live)
    for call, undo in ("ban/whitelist", "rollback"), ("whitelist", "remove"):
        api(f"chatroom/user/{call}/add", userId=["ann", "bo"], chatroomId=live)
        api(f"chatroom/user/{call}/{undo}", userId="bo", chatroomId=live)
    api("chatroom/user/ban/add", userId=["小明", "bo"], minute=300)
    api("chatroom/user/ban/remove", userId="bo")
    api("chatroom/ban/add", chatroomId=live)
    api("chatroom/ban/rollback", chatroomId=live)
    for room in live, timed:
        api("chatroom/message/stopDistribution", chatroomId=room)
    api("chatroom/message/resumeDistribution", chatroomId=live)
    api("chatroom/message/priority/add", objectName=[f"App:{prefix}Like", "App:Other"])
    api("chatroom/message/priority/remove", objectName="App:Other")
    api("chatroom/whitelist/add", objectnames=[f"App:{prefix}Gift", "App:Other"])
    api("chatroom/whitelist/delete", objectnames="App:Other")

    api("message/private/publish", fromUserId="ann", toUserId=["bo", "cy"], **text("no copy for the sender"))
    api("message/private/publish", fromUserId="ann", toUserId="bo",
        **text("with a copy", isIncludeSender=1, pushContent="Ann wrote", pushData="{}"))
    api("message/private/publish", fromUserId="cy", toUserId="bo", objectName="App:Plain", content="not JSON")
    api("message/system/publish", fromUserId="shop", toUserId=["ann", "bo"], **text("on its way"))
    api("message/group/publish", fromUserId="ann", toGroupId=club, toUserId="bo", **text("for bo, by the back end"))
    api("message/chatroom/publish", fromUserId="host", toChatroomId=live, **text("welcome"))
    api("statusmessage/private/publish", fromUserId="ann", toUserId="bo", objectName="RC:TypSts", content="{}")
    api("statusmessage/group/publish", fromUserId="ann", toGroupId=club, objectName="RC:TypSts", content="{}")


def recall(api, kind, sender, target, message, **more):
    api("message/recall", fromUserId=sender, targetId=target, conversationType=kind,
        messageUID=message["messageUID"], sentTime=message["sentTime"], **more)


class Story:
    def __init__(self, east, west):
        self.east, self.west, self.api = east, west, Backend(east)
        # What clients and back ends keep.
        self.kept = types.SimpleNamespace(tokens={}, cursors={}, messages={})

    def device(self, user, node=None):
        return Device(node or self.east, self.kept.tokens[user])

    def settle(self):
        """Waits until each node has the items of the other."""
        def is_settled(node):
            status = node.status()
            return status["replicated"] and [peer["link"] for peer in status["nodes"]] == ["up"]

        for sender, receiver in (self.east, self.west), (self.west, self.east):
            sent = Backend(sender)("message/system/publish", fromUserId="shop", toUserId="revoked", **text("mark"))
            id = sent["messageUIDs"][0]["messageUID"]
            device = Device(receiver, self.kept.tokens["renewed"])
            if not any(frame.get("m", {}).get("id") == id for frame in device.frames):
                device.wait_for(lambda frame: frame.get("m", {}).get("id") == id)
            device.close()
        until("the nodes are linked", lambda: is_settled(self.east) and is_settled(self.west))

    def keep_cursors(self, name):
        for user in "ann", "bo", "di":
            device = self.device(user)
            self.kept.cursors[user, name] = device.cursor
            device.close()

    def read(self, user, kind, target, request="read", **more):
        device = self.device(user)
        device(request, kind=kind, target=target, upto=device.cursor, **more)
        device.close()

    def register(self):
        tokens, api = self.kept.tokens, self.api
        for user in USERS:
            tokens[user] = api("user/getToken", userId=user, name=user.title(), portraitUri="https://example.com/p.png")["token"]
        tokens["expired"] = self.east.run("token", "--app", "app1", "--user", "ann", "--days", "1")
        tokens["century"] = self.east.run("token", "--app", "app1", "--user", "ann", "--days", "36500")
        api("user/token/expire", userId="revoked", time=self.east.clock.millis())
        tokens["renewed"] = self.east.run("token", "--app", "app1", "--user", "revoked")

    def second_app(self, secret):
        """An app in `apps.toml`, with the ids of the first one."""
        api = Backend(self.east, "app2", secret)
        self.kept.tokens["other app"] = api("user/getToken", userId="ann", name="Another Ann")["token"]
        api("group/history/set", open=1)
        api("group/create", userId="bo", groupId="club", groupName="Another club")
        api("message/group/publish", fromUserId="bo", toGroupId="club", **text("before ann has joined"))
        api("group/join", userId="ann", groupId="club")

    def chat(self):
        ann, bo, api, messages = self.device("ann"), self.device("bo", self.west), self.api, self.kept.messages
        messages["read"] = ann.say(PRIVATE, "bo", '你好 "Bo" \\ 😀', push={"text": "Hi", "data": "1"})
        bo.say(PRIVATE, "ann", "hello")
        ann.say(PRIVATE, "ann", "a note")
        ann.say(PRIVATE, "小明", "removed from the list")
        ann.say(PRIVATE, "bo", "", type="RC:InfoNtf", content={"message": "not counted"})
        ann.say(PRIVATE, "bo", "", type="RC:CmdMsg", content=["not stored", 1.5, None])
        ann("recall", kind=PRIVATE, target="bo", cid=ann.say(PRIVATE, "bo", "recalled")["cid"], extra="a mistake")
        messages["club"] = ann.say(GROUP, "club", "read by bo")
        ann.say(GROUP, "club", "only for bo", to=["bo"])
        ann("recall", kind=GROUP, target="club", cid=ann.say(GROUP, "club", "recalled", to=["di"])["cid"])
        bo.say(GROUP, "club", "", mentioned=True, content={"content": "@Ann", "mentionedInfo": {"type": 2, "userIdList": ["ann"]}})
        sent = api("message/group/publish", fromUserId="bo", toGroupId="club", **text("recalled by the back end"))
        recall(api, GROUP, "bo", "club", sent["messageUIDs"][0], extra="spam")

        trip = self.kept.discussion = ann("group_create", name="Trip", users=["bo", "cy"])["target"]
        ann.say(DISCUSSION, trip, "Rome?")
        ann("group_add", kind=DISCUSSION, target=trip, users=["di"])
        ann("group_remove", kind=DISCUSSION, target=trip, users=["cy"])
        ann("group_set", kind=DISCUSSION, target=trip, name="Rome", open=False)
        api("message/discussion/publish", fromUserId="bo", toDiscussionId=trip, **text("yes"))

        ann("room_join", target="live")
        ann.say(ROOM, "live", "in the room")
        ann("recall", kind=ROOM, target="live", cid=ann.say(ROOM, "live", "recalled")["cid"])
        ann("room_leave", target="live")
        bo("setting", kind=PRIVATE, target="ann", dnd=True, pinned=True)
        bo("block", user="小明")
        ann.close()
        bo.close()
        self.settle()
        self.read("bo", PRIVATE, "ann", id=messages["read"]["id"])
        self.read("bo", GROUP, "club", id=messages["club"]["id"])
        self.read("bo", SYSTEM, "shop")
        self.read("ann", PRIVATE, "小明", "remove")

    def fill(self):
        """Writes enough for stored summaries and a checkpoint."""
        for number in range(SUMMARIES + 10):
            self.api("message/private/publish", fromUserId=f"fan-{number % 3}", toUserId="busy", **text(str(number)))
            if number == 100:
                self.read("busy", PRIVATE, "fan-0")
        busy = self.device("busy")
        busy("conversations")
        busy.close()
        for _ in range(CHECKPOINT // 1000):
            self.api("user/unblock", userId=[str(number) for number in range(1000)])

    def apart(self):
        """Each node runs while the other is down. It begins a new epoch and accepts the same message."""
        clock = self.east.clock
        twice, overtaken = clock.cid(), clock.cid()
        self.west.stop()
        self.east.stop()
        for node in self.west, self.east:
            node.start()
            ann = self.device("ann", node)
            ann.say(PRIVATE, "bo", "sent through both nodes", id=twice, again=True)
            ann.say(PRIVATE, "bo", f"late at {node.name}", id=clock.cid(age=600), again=True)
            ann.say(GROUP, "club", f"late at {node.name}", id=clock.cid(age=600), again=True)
            ann.say(PRIVATE, "bo", "a copy arrives after the recall", id=overtaken, again=True)
            if node is self.east:
                ann("recall", kind=PRIVATE, target="bo", cid=overtaken)
            ann.close()
            if node is self.west:
                node.stop()
        self.west.start()
        self.settle()

    def level_1(self):
        """Marks of recalls, and a group that is created again. Discussions and dismissals have written the other new facts."""
        api = self.api
        sent = api("message/group/publish", fromUserId="ann", toGroupId="club", **text("deleted by an administrator"))
        recall(api, GROUP, "ann", "club", sent["messageUIDs"][0], isAdmin=1, isDelete=1)
        api("group/create", userId=["ann", "bo"], groupId="again", groupName="First")
        api("message/group/publish", fromUserId="ann", toGroupId="again", **text("in the first group"))
        api("group/ban/add", groupId="again")
        api("group/dismiss", userId="ann", groupId="again")
        api("group/create", userId=["ann", "di"], groupId="again", groupName="Second")
        api("group/history/set", groupId="again", open=1)
        api("message/group/publish", fromUserId="ann", toGroupId="again", **text("in the second group"))
        api("message/private/publish", fromUserId="cy", toUserId="di", **text("long " * 300))

    def level_2(self):
        """Amendments of all kinds, records, an uploaded file, and an erased user."""
        api, kept = self.api, self.kept
        for user in "gus", "hal", "ida":
            kept.tokens[user] = api("user/getToken", userId=user, name=user.title())["token"]
        api("group/create", userId=["gus", "hal", "ida"], groupId="team", groupName="Team")
        gus, hal, ida = (self.device(user) for user in ("gus", "hal", "ida"))
        for kind, target, other in (PRIVATE, "hal", "gus"), (GROUP, "team", "team"):
            cleared, edited, hidden, recalled = (gus.say(kind, target, word) for word in ("cleared", "first", "hidden", "recalled"))
            for message in edited, recalled:
                gus("edit", kind=kind, target=target, id=message["id"], content={"content": "second"})
            hal("react", kind=kind, target=other, id=edited["id"], emoji="👍")
            hal("expand", kind=kind, target=other, id=edited["id"], expansion={"state": "paid", "gone": None})
            hal("hide", kind=kind, target=other, id=hidden["id"])
            hal("clear", kind=kind, target=other, id=cleared["id"])
            gus("recall", kind=kind, target=target, cid=recalled["cid"])
        kept.messages["amended"] = edited
        gus.say(PRIVATE, "hal", "without a notification", push={"disabled": True, "title": "Gus"})
        ida.say(GROUP, "team", "erased")
        gus("push_key")
        for device in gus, hal, ida:
            device.close()
        api("user/erase", userId="ida")
        api("sensitiveword/add", word="darn", replaceWord="**")
        api("user/whitelist/add", userId="gus", whiteUserId="hal")
        api("user/blockPushPeriod/set", userId="gus", startTime="22:00:00", period=480)
        status, answer = fetch(self.east.port, "POST", "/file/upload.json?name=a.txt&userId=gus", "a file", {**api.headers, "Content-Type": "text/plain"})
        assert status == 200, answer

    def level_3(self):
        """Imported users, tokens, members, messages and recalls."""
        def migrate(kind, rows):
            (self.east.directory / "input").write_text("\n".join(map(json.dumps, rows)))
            self.east.run("migrate", kind, "--app", KEY, "input")

        def line(number, words, **fields):
            return {"fromUserId": "jo", "targetId": "kim", "targetType": PRIVATE, "classname": "RC:TxtMsg", "content": {"content": words},
                    "dateTime": f"2019-06-01 08:00:0{number}+08:00", "msgUID": f"OLD-{number}", **fields}

        self.kept.tokens.update({user: f"an+old/token+of+{user}=@nav.example.com" for user in ("jo", "kim")})
        migrate("users", [{"userId": user, "name": user.title(), "token": self.kept.tokens[user]} for user in ("jo", "kim")])
        migrate("groups", [{"groupId": "moved", "userId": "jo", "groupName": "Moved"},
                           {"groupId": "moved", "userId": "kim", "joinTime": "2019-06-01 08:00:04+08:00"}])
        group = {"targetType": GROUP, "targetId": "moved"}
        self.api("message/recall", fromUserId="jo", targetId="kim", conversationType=PRIVATE, messageUID="OLD-0", sentTime=1)
        migrate("messages", [line(0, "recalled before its import"), line(1, "old"), line(2, "recalled"), line(3, "before kim", **group), line(5, "with kim", **group)])
        migrate("messages", [line(6, "", classname="RC:RcCmd", content={"messageUId": "OLD-2"})])
        self.api("message/expansion/set", msgUID="OLD-1", userId="jo", conversationType=PRIVATE, targetId="kim", extraKeyVal='{"state":"paid"}')
        self.api("message/private/publish", fromUserId="jo", toUserId="kim", **text("new"))

    def console(self):
        """A removed user, one who was restored, a login of the console, and the audit log."""
        for user in ("lee", "max"):
            self.kept.tokens[user] = self.api("user/getToken", userId=user, name=user.title())["token"]
            self.east.run("user", "remove", "--app", KEY, "--user", user)
        self.east.run("user", "restore", "--app", KEY, "--user", "max")
        self.kept.tokens["max again"] = self.api("user/getToken", userId="max", name="Max")["token"]
        link = self.east.run("console", "--app", KEY, "--name", "Ann").partition("#link=")[2]
        status, answer = fetch(self.east.admin, "POST", "/console/api/sign-in.link", json.dumps({"link": link}), {})
        assert status == 200, answer

    def contacts(self, secret):
        """Profiles, friends, requests and a hosted group, in the second app."""
        self.east.run("app", "set", "app2", "contacts.enabled=true", "contacts.profile_keys=mood", "contacts.friend_keys=met", "contacts.group_keys=floor")
        api, kept = Backend(self.east, "app2", secret), self.kept
        for user, name in ("nan", "张楠"), ("oz", "Oz"), ("pat", "Pat"), ("quin", "Quin"):
            kept.tokens[user] = api("user/getToken", userId=user, name=name)["token"]
        api("user/profile/set", userId="nan", userProfile='{"uniqueId":"Nan1","gender":2,"email":"nan@example.com"}', userExtProfile='{"mood":"calm"}')
        api("entrust/group/create", groupId="team", name="Team", owner="pat", userIds="nan,oz", groupExtProfile='{"floor":"3"}',
            groupProfile='{"introduction":"About us"}', permissions='{"joinPerm":2,"profilePerm":1}')
        api("entrust/group/transfer/owner", groupId="team", newOwner="nan")
        nan, oz, quin = map(self.device, ("nan", "oz", "quin"))
        nan("card_set", set={"visibility": "friends", "adding": "consent"})
        oz("friend_add", user="nan", text="It is Oz")
        nan("request_answer", request=nan("requests")["requests"][0]["id"], accept=True)
        oz("friend_set", user="nan", set={"remark": "楠楠", "attributes": {"met": "Rome"}})
        nan("hosted_managers", target="team", users=["oz"], on=True)
        oz("hosted_set", target="team", set={"announcement": "Friday"})
        oz("hosted_member_set", target="team", set={"nickname": "Ozzy"})
        oz("hosted_follow", target="team", users=["nan"], on=True)
        oz("hosted_pin", target="team", id=nan.say(GROUP, "team", "pinned")["id"], on=True)
        oz("hosted_remark", target="team", text="Work")
        nan("hosted_link", target="team")
        quin("hosted_join", target="team", text="May I?")
        kept.request = oz("requests")["requests"][0]["id"]
        oz("request_answer", request=kept.request, accept=False)
        for device in nan, oz, quin:
            device.close()

    def end(self):
        for number in range(25):
            self.api("message/group/publish", fromUserId="bo", toGroupId="archive", **text(f"causes a gap {number}"))
        self.api("message/private/publish", fromUserId="fan-1", toUserId="busy", **text("after the summaries"))
        sent = self.api("message/private/publish", fromUserId="bo", toUserId="ann", **text("the last one"))
        self.kept.messages["last"] = sent["messageUIDs"][0]
        self.settle()
        self.keep_cursors("end")
        busy = self.device("busy")
        self.kept.cursors["busy", "end"] = busy.cursor
        busy.close()


def write(program, directory, clock, url):
    """Returns the node east, which has stopped, and what clients keep. With `url`, east uses this database."""
    ports = {name: free_port(socket.SOCK_DGRAM) for name in ("east", "west")}

    def node(name, other, url):
        mesh = f'[mesh]\nlisten = "127.0.0.1:{ports[name]}"\nseeds = ["127.0.0.1:{ports[other]}"]\ncerts = "../certs"\n'
        return Node(program, directory / name, name, clock, url, mesh)

    with Receiver() as receiver, node("east", "west", url) as east, node("west", "east", None) as west:
        east.run("certs", "init")
        for name in ports:
            east.run("certs", "issue", "--node", name)
        secret = east.run("app", "create", "--key", "app2", "--show-secret").split()[-1]
        west.start(wait=False)
        east.start()
        until("west is ready", west.is_ready)
        story = Story(east, west)
        story.register()
        story.settle()
        until("the feature level has risen", lambda: not east.status().get("outdated") and east.status().get("level") != 0)
        level = story.kept.level = east.status().get("level", 0)
        story.second_app(secret)
        administer(story.api)
        story.settle()
        story.keep_cursors("early")
        story.chat()
        story.fill()
        story.settle()
        story.keep_cursors("after the checkpoint")
        story.apart()
        if level >= 1:
            story.level_1()
        if level >= 2:
            story.level_2()
        if level >= 3:
            story.level_3()
        if level >= 4:
            level_4.write(story, receiver)
        if level >= 5:
            level_5.write(story)
        if level >= 6:
            level_6.write(story)
        if level >= 7:
            level_7.write(story)
        if "\n  console " in east.run("--help"):
            story.console()
        if "\n  friends " in east.run("migrate", "--help"):
            story.contacts(secret)
        story.end()
        west.stop()
        if level >= 1:
            until("west is gone", lambda: all(peer["link"] != "up" for peer in east.status()["nodes"]))
            east.run("forget", "west")
        east.stop()
    return east, story.kept
