"""Signs tokens with PyJWT, and prints them as JSON. The arguments are the key and the secret of an app."""

import json
import sys
import time
import uuid
from datetime import datetime, timedelta, timezone

import jwt

key, secret = sys.argv[1:]


def sign(user, algorithm="HS256", **claims):
    now = datetime.now(timezone.utc)
    usual = {"iss": key, "aud": "hongyan", "sub": user, "iat": now, "exp": now + timedelta(hours=1), "jti": str(uuid.uuid4())}
    return jwt.encode({**usual, **claims}, None if algorithm == "none" else secret, algorithm=algorithm)


print(json.dumps({
    "full": sign("ann", name="安 Smith", picture="https://example.com/ann.png", iat=time.time()),
    "viewer": sign(42, scope={"rooms": {7: "read"}}),
    "empty": sign("cy", scope={}),
    "mistakes": [
        [sign("ann", exp=int(time.time() * 1000)), "exp must be a number of seconds"],
        [sign("ann", scope="rooms:read"), "scope must be an object"],
        [sign("ann", algorithm="none"), "alg must be HS256"],
    ],
}))
