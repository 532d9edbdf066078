"""The requests of a scene as a conversation. Random values are numbered in the order in which they appear.

Requests for metadata and keys are left out, and the pages of one login become one step.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from urllib.parse import urlsplit

from dslab.services.oauth.client import challenge_for
from dslab.services.web import Exchange
from dslab.sim.conversation import Check, Conversation, Field, Lane, Note, Send, Step

from .findings import finding, issuing
from .http_text import reply_text, request_text
from .stage import LOGIN, MALLORYS, NEIGHBOUR, PHOTOS, QUIZ, SHOP, Outcome, Stage, query_of

LANES = (Lane("Ann", "client"), Lane("Mallory", "attacker"), Lane(SHOP, short="Pr"), Lane(LOGIN, short="L"),
         Lane(PHOTOS, short="Ph"))
_HONEST = ("Ann", SHOP, LOGIN, PHOTOS)
FIELDS = (Field("Ann's password", secret_of=("Ann", LOGIN)), Field("Ann's code"), Field("Ann's token"),
          Field("Ann's photos", secret_of=_HONEST, known_to=("Ann", PHOTOS)))


def conversation(stage: Stage, outcome: Outcome, claim: str) -> Conversation:
    """What has happened on a stage; `claim` is what holds unless there was harm."""
    steps = list(_Recording(stage).steps()) or [Note("Ann", "no reply")]
    decisive = [one.headline for one in steps if isinstance(one, Check) and (one.result == "missing") == outcome.harm]
    steps[-1] = replace(steps[-1], headline=outcome.headline, reason=" ".join(f"{one}." for one in decisive[:2]))
    sends = [step for step in steps if isinstance(step, Send)]
    attacked = stage.notes or any(one.source == "Mallory" for one in sends)
    fields = [field for field in FIELDS if any(field.name in one.fields for one in sends)]
    return Conversation([lane for lane in LANES if attacked or lane.name in _HONEST], steps, fields=fields,
                        writing=False, chips=[(claim, not outcome.harm)])


def _lane(name: str) -> str:
    return "Mallory" if name in (MALLORYS, NEIGHBOUR, QUIZ) else name


class _Recording:
    def __init__(self, stage: Stage) -> None:
        self._stage, self._all = stage, stage.web.exchanges
        self._numbers: dict[str, dict[str, int]] = {}
        self._owners: dict[str, str] = {}  # of tokens
        for one in stage.requests(LOGIN, "/token"):
            if issued := issuing(one.form.get("code"), self._all):
                self._owners |= {value: issued.sender for name, value in one.json.items() if name.endswith("_token")}

    def steps(self) -> Iterator[Step]:
        notes = {self._all[after].sent: note for after, note in self._stage.notes}
        lanes = {lane.name for lane in LANES}
        events = {at: one for one in self._all for at in (one.sent, one.replied) if _lane(one.receiver) in lanes}
        for at, one in sorted(events.items()):
            if at in notes:
                yield notes[at]
            source, target = _lane(one.sender), _lane(one.receiver)
            if at == one.replied:
                if text := self._reply(one):
                    onward = one.location and f"{one.receiver} sends {source} to {urlsplit(one.location).hostname}"
                    yield Send(target, source, text, fields=self._fields(f"{one.location} {one.text}"), headline=onward,
                               evidence=reply_text(one))
            elif text := self._request(one):
                fields = self._fields(f"{one.url} {one.form} {one.headers.get('authorization')}")
                yield Send(source, target, text, fields=fields, evidence=request_text(one))
                if check := finding(one, self._all):
                    yield replace(check, evidence=request_text(one))

    def _request(self, one: Exchange) -> str:
        if one.path == "/authorize":
            if one.method == "POST":
                return "password, then Allow" if "password" in one.form else ""
            again = any(other.sent < one.sent and (other.sender, other.receiver) == (one.sender, one.receiver)
                        for other in self._all)
            return "" if again else self._values(one.query)
        if one.path in ("/callback", "/token"):
            secret = "authorization" in one.headers or "client_secret" in one.form
            return self._values(one.query | one.form) + (", secret" if secret else "")
        if one.receiver == PHOTOS:
            token = self._token(one.headers.get("authorization", "").partition(" ")[2])
            return f"{'delete' if one.method == 'DELETE' else 'read'}, {token}"
        if one.path == "/enter":
            return "Ann's ID token" if "id_token" in one.form else self._token(one.form["access_token"])
        return {"/logout": "log out", "/revoke": "revoke"}.get(one.path, "")

    def _reply(self, one: Exchange) -> str:
        if one.status >= 400:
            return "refused" if one.status < 500 else "error"
        if one.location:
            stays = one.location.startswith(f"https://{one.receiver}/")
            return "" if stays else self._values(query_of(one.location))
        if "access_token" in one.json:
            return self._token(one.json["access_token"]) + ("s" if "id_token" in one.json else "")
        if one.receiver == PHOTOS:
            return "deleted" if one.method == "DELETE" else f"{one.json.get('owner')}'s photos"
        said = re.search(r"logged in as \w+|not logged in|Your photos", one.text) if one.receiver == SHOP else None
        return said[0].replace("Your", "your") if said else ""

    def _values(self, values: Mapping[str, str]) -> str:
        """A verifier has the number of the challenge that it fits."""
        words = []
        if issued := issuing(values.get("code"), self._all):
            words.append(f"{issued.sender}'s code")
        if "state" in values:
            words.append(f"state {self._number('state', values['state'])}")
        if "code_challenge" in values:
            words.append(f"challenge {self._number('challenge', values['code_challenge'])}")
        if "code_verifier" in values:
            words.append(f"verifier {self._number('challenge', challenge_for(values['code_verifier']))}")
        return ", ".join(words) or (f"ask for {values['scope']}" if "scope" in values else "no code")

    def _number(self, kind: str, value: str) -> int:
        seen = self._numbers.setdefault(kind, {})
        return seen.setdefault(value, len(seen) + 1)

    def _token(self, token: str) -> str:
        return f"{self._owners[token]}'s token" if token in self._owners else "no token"

    def _fields(self, content: str) -> list[str]:
        values = {"Ann's password": [self._stage.passwords["Ann"]],
                  "Ann's code": [query_of(one.location).get("code", "") for one in self._all if one.sender == "Ann"],
                  "Ann's token": [token for token, owner in self._owners.items() if owner == "Ann"],
                  "Ann's photos": self._stage.albums["Ann"]}
        return [name for name, texts in values.items() if any(text and text in content for text in texts)]
