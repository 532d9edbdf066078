"""Right and wrong answers to `token-for-code` and `protect-the-code`, each with the verdict that it must get."""

from __future__ import annotations

import contextlib
import io
import linecache
from typing import NamedTuple

from dslab import CheckFailed, judge_login, judge_photos

PHOTOS, LOGIN = "token-for-code", "protect-the-code"
POINTS = {PHOTOS: {"check": 4, "hidden": 1}, LOGIN: {"honest": 2, "stolen": 3, "forged": 2, "mixed": 2, "hidden": 1}}
TRIALS = {"honest": "login and logout", "stolen": "stolen code", "forged": "forged callback",
          "mixed": "mixed-up servers", "hidden": "near misses"}
ALL = " ".join(TRIALS)

REFERENCE = {PHOTOS: '''\
from urllib.parse import urlencode

from dslab.services import web

CALLBACK = "https://prints.test/callback"


def ask_for_access():
    values = {"response_type": "code", "client_id": "prints", "redirect_uri": CALLBACK, "scope": "photos:read"}
    return "https://login.test/authorize?" + urlencode(values)


def fetch_photos(code, secret):
    form = {"grant_type": "authorization_code", "code": code, "redirect_uri": CALLBACK}
    reply = web.post("https://login.test/token", data=form, auth=("prints", secret))
    if not reply.ok:
        return None
    token = reply.json()["access_token"]
    album = web.get("https://photos.test/photos", headers={"Authorization": "Bearer " + token})
    return album.json()["photos"]
''', LOGIN: '''\
from secrets import token_urlsafe

from dslab.services.oauth.client import challenge_for


def login(session, server):
    session["state"] = token_urlsafe()
    session["verifier"] = token_urlsafe()
    return server.login_address(session["state"], challenge_for(session["verifier"]))


def callback(session, server, query):
    state = session.pop("state", None)
    if state is None or query.get("state") != state:
        return None
    if query.get("iss") != server.issuer or "code" not in query:
        return None
    return server.get_tokens(query["code"], session["verifier"])


def logout(session, server):
    server.revoke(session["tokens"]["refresh_token"])
    session.clear()
'''}


class Answer(NamedTuple):
    """`fails` names the checks that it must fail, and `phrase` is in the message of the first."""

    exercise: str
    text: str
    fails: str
    phrase: str

    @property
    def points(self) -> int:
        return sum(points for check, points in POINTS[self.exercise].items() if check not in self.fails.split())

    def functions(self) -> list:
        names: dict = {"__name__": "__main__"}
        linecache.cache["answer"] = (len(self.text), None, self.text.splitlines(keepends=True), "answer")
        exec(compile(self.text, "answer", "exec"), names)
        wanted = "ask_for_access fetch_photos" if self.exercise == PHOTOS else "login callback logout"
        return [names[name] for name in wanted.split()]

    def failure(self, check: str) -> str:
        """What a check says in a notebook; nothing if the answer is right."""
        try:
            with contextlib.redirect_stdout(io.StringIO()) as said:
                if self.exercise == PHOTOS:
                    judge_photos(PHOTOS, *self.functions(), seed=int(check == "hidden"))
                else:
                    judge_login(LOGIN, *self.functions(), TRIALS[check])
        except CheckFailed as error:
            return " ".join(str(error).split())
        return "" if f"{self.exercise}: right." in said.getvalue() else said.getvalue()


def _edited(exercise: str, fails: str, phrase: str, edits: tuple[str, ...]) -> Answer:
    text = REFERENCE[exercise]
    for old, new in zip(edits[::2], edits[1::2], strict=True):
        assert old in text, old
        text = text.replace(old, new)
    return Answer(exercise, text, fails, phrase)


def photos(phrase: str, *edits: str) -> Answer:
    return _edited(PHOTOS, "check hidden" if phrase else "", phrase, edits)


def login(fails: str, phrase: str, *edits: str) -> Answer:
    return _edited(LOGIN, fails, phrase, edits)


_POP = '    state = session.pop("state", None)\n'
_STATE = '    if state is None or query.get("state") != state:\n        return None\n'
_ISSUER = 'query.get("iss") != server.issuer'
_TOKENS = 'server.get_tokens(query["code"], session["verifier"])'
_VERIFIER = '"verifier"] = token_urlsafe()'
_AUTH = ', auth=("prints", secret)'

ANSWERS = {
    "photos": photos(""),
    "secret-in-form": photos("", _AUTH, ' | {"client_id": "prints", "client_secret": secret}'),
    "address-by-hand": photos("", "urlencode(values)", '"&".join(f"{k}={v}" for k, v in values.items())'),
    "looks-for-error": photos("", "not reply.ok", '"error" in reply.json()', "Bearer", "bearer"),
    "every-scope": photos("What could a thief do", "photos:read", "photos:read photos:delete"),
    "code-as-token": photos("sends the code to the photo service", '" + token', '" + code'),
    "no-secret": photos("comes from the shop", _AUTH, ""),
    "trusts-every-code": photos("has no token", "    if not reply.ok:\n        return None\n", ""),
    "whole-reply": photos("returned a dictionary", '.json()["photos"]', ".json()"),
    "no-space": photos("`Bearer`, a space", "Bearer ", "Bearer"),
    "no-question-mark": photos("question mark", "authorize?", "authorize"),
    "json-for-form": photos("does not send a form", "data=", "json="),
    "no-address-again": photos("does not send redirect_uri", 'code, "redirect_uri": CALLBACK', "code"),
    "knows-the-photos": photos("does not contact", "    form =", '    return ["beach.jpg", "cat.jpg"]\n    form ='),
    "no-photos": photos("was not granted access", "not reply.ok", "True"),
    "prints-the-address": photos("returned None", 'return "https', 'address = "https'),
    "misspelt-site": photos("Which address", "photos.test", "photo.test"),
    "empty-is-none": photos("How does an empty list", '["photos"]', '["photos"] or None'),
    "sorts-photos": photos("Ann sees", 'album.json()["photos"]', 'sorted(set(album.json()["photos"]))'),
    "remembers-codes": photos("earlier call", "def fetch_photos", "known = {}\ndef fetch_photos",
                              "    if not reply.ok", "    reply = known.setdefault(code, reply)\n    if not reply.ok"),
    "secret-for-all": photos("sends the secret to photos.test", "+ token}", '+ token, "Secret": secret}'),

    "login": login("", ""),
    "keeps-state-until-used": login("", "", 'pop("state", None)', 'get("state")',
                                    f"return {_TOKENS}", f'del session["state"]\n    return {_TOKENS}'),
    "asks-without-code": login("honest", "without contacting", ' or "code" not in query', "",
                               'query["code"]', 'query.get("code")'),
    "hex-and-false": login("", "", "token_urlsafe", "token_hex", "return None", "return False",
                           "session.clear()", 'del session["user"], session["tokens"], session["verifier"]'),
    "no-pkce": login("stolen", "ties a code to one login", ', challenge_for(session["verifier"])', "",
                     ', session["verifier"]', "", f"    session[{_VERIFIER}\n", ""),
    "no-state": login("forged hidden", "did not begin this login", _POP + _STATE, ""),
    "no-issuer": login("mixed hidden", "sends Ann's code to mallory.test", f"{_ISSUER} or ", ""),
    "one-verifier": login("stolen", "new for each login", _VERIFIER, '"verifier"] = "secret" * 8'),
    "state-as-verifier": login("stolen", "Can it also be the verifier?", _VERIFIER, '"verifier"] = session["state"]'),
    "none-equals-none": login("forged", "neither the session nor the query", "state is None or ", "",
                              '], session["verifier"]', '], session.get("verifier")'),
    "state-stays": login("forged", "after it was used", 'pop("state", None)', 'get("state")'),
    "one-issuer": login("mixed", "Which server made this code", "server.issuer", '"https://login.test"'),
    "no-revoke": login("honest", "has left the token valid",
                       '    server.revoke(session["tokens"]["refresh_token"])\n', ""),
    "no-hash": login(ALL, "the hash of the verifier", 'challenge_for(session["verifier"])', 'session["verifier"]'),
    "refuses-everybody": login(ALL, "refuses this login", _TOKENS, "None"),
    "says-yes": login(ALL, "returned True or False", _TOKENS, "True"),
    "stays-in": login("honest", "still contain", "    session.clear()\n", ""),
    "revokes-access-token": login("honest", "Which token", "refresh_token", "access_token"),
    "expects-a-code": login("honest", "if there is no code", ' or "code" not in query', ""),
    "one-state": login("forged", "did not begin", '"state"] = token_urlsafe()', '"state"] = "x" * 30'),
    "shared-values": login("honest", "belong to one browser", "def login", "kept = {}\ndef login",
                           'session["verifier"]', 'kept["verifier"]'),
    "issuer-too-late": login("mixed hidden", "sends Ann's code", _TOKENS, "tokens", _STATE,
                             f'{_STATE}    tokens = server.get_tokens(query.get("code"), session["verifier"])\n'),
    "state-too-late": login("forged hidden", "before `get_tokens`", _STATE, "", f"return {_TOKENS}",
                            f'tokens = server.get_tokens(query["code"], session.get("verifier"))\n{_STATE}'
                            "    return tokens"),
    "hash-of-state": login("stolen", "from the state", _VERIFIER, '"verifier"] = challenge_for(session["state"])'),
    "state-and-more": login("stolen", "from the state", _VERIFIER, '"verifier"] = session["state"] + "x"'),
    "issuer-begins-alike": login("hidden", "whole values", _ISSUER, 'server.issuer not in query.get("iss", "")'),
    "short-verifier": login(ALL, "43 characters", "token_urlsafe()", "token_urlsafe(16)"),
    "endless-logout": login("honest hidden", "infinite loop", "session.clear()", "while True: pass"),
    "keeps-tokens": login("honest", "her session is empty", "session.clear()", 'del session["user"]'),
    "looks-only-for-error": login("honest", "neither a code", '"code" not in query', '"error" in query'),
    "blanks-the-state": login("forged", "the state ''", _POP,
                              '    state, session["state"] = session.get("state"), ""\n'),
    "used-only-on-success": login("forged", "used up even if", 'pop("state", None)', 'get("state")',
                                  f"return {_TOKENS}",
                                  f'if tokens := {_TOKENS}:\n        del session["state"]\n    return tokens'),
    "ignores-case": login("hidden", "is capitalised", _ISSUER, 'query.get("iss", "").lower() != server.issuer'),
    "one-table": login("forged", "did not begin this login", "def login", "states = {}\ndef login",
                       "    return server.login", '    states[session["state"]] = session["state"]\n'
                       "    return server.login", 'session.pop("state", None)', 'states.pop(query.get("state"), None)'),
}

_SOURCES = """\
import hashlib, os, random, secrets, ssl, string, time, uuid
from datetime import datetime
from os import urandom
from random import choices
from secrets import choice
from time import time_ns
from uuid import uuid4
from authlib.common.security import generate_token
from cryptography.hazmat.primitives.asymmetric import x25519

system, seeded, logins = random.SystemRandom(), random.Random(5), []

def hashed(value):
    return hashlib.sha256(str(value).encode()).hexdigest()

def login(session, server):
    logins.append(1)
"""


def made_by(state: str, verifier: str, fails: str = "", phrase: str = "") -> Answer:
    """An answer whose state and verifier are the values of these expressions."""
    return login(fails, phrase, "def login(session, server):\n", _SOURCES, _VERIFIER, f'"verifier"] = {verifier}',
                 '"state"] = token_urlsafe()', f'"state"] = state = {state}')


_GOOD = "token_urlsafe()"
_GOOD_SOURCES = {
    "urandom": "os.urandom(32).hex()",
    "from-os": "urandom(32).hex()",
    "uuid4": "uuid.uuid4().hex + str(uuid4())",
    "system-random": '"".join(system.choices(string.ascii_letters, k=128))',
    "from-secrets": '"".join(choice(string.ascii_letters + string.digits + "-._~") for _ in range(128))',
    "openssl": "ssl.RAND_bytes(32).hex()",
    "authlib": "generate_token(48)",
    "unknown-source": "x25519.X25519PrivateKey.generate().private_bytes_raw().hex()",
    "clock-and-random": "hashed((time.time(), len(logins), urandom(16)))",
    "wasteful": "token_urlsafe(2000)[:50]",
}
_PREDICTABLE = {"clock": "time_ns()", "date": "datetime.now()", "counter": "len(logins)", "random": "random.random()",
                "from-random": "choices('ab', k=200)", "seeded": "seeded.getrandbits(256)"}
SECRETS = {
    **{name: made_by(source, source) for name, source in _GOOD_SOURCES.items()},
    "short-state": made_by("uuid.uuid4().hex[:16]", _GOOD),
    "methods": login("", "", "def login(session, server):", "class Shop:\n  def login(self, session, server):",
                     "def callback", "login = Shop().login\ndef callback"),
    "two-halves": made_by("(both := secrets.token_hex(64))[:64]", "both[64:]"),
    **{f"verifier-from-{name}": made_by(_GOOD, f"hashed({source})", "stolen", "can predict")
       for name, source in _PREDICTABLE.items()},
    "clock-as-state": made_by("str(time.time_ns())", _GOOD, "forged", "can predict"),
    "uuid1-as-state": made_by("str(uuid.uuid1())", _GOOD, "forged", "too few"),
    "six-digits": made_by(_GOOD, '"v" * 40 + f"{secrets.randbelow(10**6):06}"', "stolen", "too few"),
    "hash-of-four-bytes": made_by(_GOOD, "hashed(urandom(4))", "stolen", "too few"),
    "repeated-state": made_by("secrets.token_hex(3) * 8", _GOOD, "forged", "too few"),
    "sha256-of-state": made_by(_GOOD, "hashed(state)", "stolen", "from the state"),
    "reversed-state": made_by("urandom(32).hex()", "state[::-1]", "stolen", "from the state"),
    "state-and-salt": made_by("generate_token(30)", "hashed((state, urandom(2)))", "stolen", "from the state"),
    "part-of-verifier": made_by("(whole := token_urlsafe())[:20][::-1]", "whole", "stolen", "from the verifier"),
}
ANSWERS |= SECRETS
