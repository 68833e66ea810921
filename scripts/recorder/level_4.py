"""The part of the story that writes the data of feature level 4."""

import json

from .clients import GROUP, Backend, text
from .processes import until
from .webhooks import WEBHOOK_APP

# An app of the cluster with edition 2 of the server API.
EDITION_APP = "app3"
# The last of the events that wait. They concern one group, so they arrive in order.
LAST_EVENT = "group.dismissed"


def write(story, receiver):
    for node in story.east, story.west:
        receiver.configure(node)
    edition_2(story)
    # This restarts both nodes, which then have the webhook.
    final_dismissals(story)
    waiting_events(story, receiver)
    revocations(story.east)
    if "--complete" in story.east.run("migrate", "groups", "--help"):
        withdrawals(story)


def edition_2(story):
    east, kept = story.east, story.kept
    created = east.run("app", "create", "--key", EDITION_APP, "--show-secret")
    kept.edition_secret = created.split()[-1]
    # Only the record of the cluster has the edition, and `apps.toml` does not.
    east.run("app", "set", EDITION_APP, "api_edition=2")
    api = Backend(east, EDITION_APP, kept.edition_secret)
    for user in "rae", "sam", "tim", "uma":
        kept.tokens[user] = api("user/getToken", userId=user, name=user.title())["token"]
    # The dismissal of this room says that the ban stays.
    api("chatroom/create_new", chatroomId="destroyed")
    api("chatroom/user/block/add", chatroomId="destroyed", userId="tim", minute=60)
    api("chatroom/destroy", chatroomId="destroyed")


def final_dismissals(story):
    """Three groups with one id. East dismisses the first one without knowing that west has added tim."""
    east, west = story.east, story.west
    api = Backend(east, EDITION_APP, story.kept.edition_secret)

    def create(name, users):
        api("group/create", userId=users, groupId="reused", groupName=name)
        api("group/history/set", groupId="reused", open=1)
        api("message/group/publish", fromUserId="rae", toGroupId="reused", **text(f"in the {name} group", isIncludeSender=1))

    create("first", ["rae", "sam"])
    story.settle()
    east.stop()
    Backend(west, EDITION_APP, story.kept.edition_secret)("group/join", userId="tim", groupId="reused")
    west.stop()
    east.start()
    for name in "second", "third":
        api("group/dismiss", userId="rae", groupId="reused")
        create(name, ["rae", "uma"])
    # Release 0.4 overlooks a dismissal that arrives in the first seconds after its start. Alone, west is ready only after those.
    east.stop()
    west.start()
    east.start()
    story.settle()
    until("tim is removed", lambda: [user["id"] for user in api("group/user/query", groupId="reused")["users"]] == ["rae", "uma"])


def waiting_events(story, receiver):
    """An event of `contacts` that is delivered, and others that still wait at the end of the story."""
    api = Backend(story.east, WEBHOOK_APP)
    for user in "val", "wen":
        story.kept.tokens[user] = api("user/getToken", userId=user, name=user.title())["token"]
    api("entrust/group/create", groupId="team", name="Team", owner="val")
    until("the first event is delivered", lambda: receiver.has("group.created"))
    receiver.is_down = True
    api("entrust/group/join", groupId="team", userIds="wen")
    val = story.device("val")
    val("hosted_managers", target="team", users=["wen"], on=True)
    val.close()
    api("entrust/group/dismiss", groupId="team")


def revocations(node):
    """Revokes one link of the console, and then all links and logins."""
    node.run("console", "--name", "Revoked alone")
    node.run("console", "revoke", json.loads(node.run("console", "list", "--json"))["id"])
    node.run("console", "--name", "Revoked with all")
    node.run("console", "revoke", "--all")


def withdrawals(story):
    """An import withdraws two members. The next one brings one of them back."""
    def migrate(kind, rows, *flags):
        (story.east.directory / "input").write_text("\n".join(map(json.dumps, rows)))
        story.east.run("migrate", kind, "--app", EDITION_APP, "input", *flags)

    def members(*users):
        migrate("groups", [{"groupId": "trial", "userId": user} for user in users], "--complete", "--yes")

    users = "stays", "returns", "withdrawn"
    api = Backend(story.east, EDITION_APP, story.kept.edition_secret)
    for user in users:
        story.kept.tokens[user] = api("user/getToken", userId=user, name=user.title())["token"]
    members(*users)
    migrate("messages", [{"fromUserId": "stays", "targetId": "trial", "targetType": GROUP, "classname": "RC:TxtMsg",
                          "content": {"content": "imported"}, "dateTime": "2019-06-01 08:00:00+08:00", "msgUID": "TRIAL-1"}])
    members("stays")
    members("stays", "returns")
