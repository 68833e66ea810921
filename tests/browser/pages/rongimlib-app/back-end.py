"""Creates users and their group with RongCloud's Python SDK (PyPI: rc-server-sdk), and prints the tokens as JSON."""

import json
import sys

from rongcloud.rongcloud import RongCloud

url, key, secret, group, *users = sys.argv[1:]
service = RongCloud(key, secret, url)  # `url` replaces all built-in hosts
tokens = [service.get_user().register(user, user, url + "/portrait.png")["token"] for user in users]
result = service.get_group().create(users, group, "Chat")
assert result["code"] == 200, result
print(json.dumps(tokens))
