"""The chart of a token. An edit changes the real token, which then goes to the receiver again."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from dslab.lessons.tokens.figure import EDITS, Entry, Inspection, Part, draw_token
from dslab.services.tokens import TokenRefused, changed, read
from dslab.widgets.charts.chart import Chart
from dslab.widgets.charts.controls import ChartError, Choice, Control, Switch, Texts
from dslab.widgets.predict import Prediction

from .receiver import Receiver, findings
from .verdict import OF_SIGNATURE, capital, verdict

SWITCHES = ("signature", "iss", "aud", "exp", "nbf", "jti")
REMARKS = {"header/kid": "names the key for check 2", "header/jwk": "a key chosen by the sender",
           "claims/sub": "the user's name", "claims/jti": "the id of this token"}
READABLE = "anyone with the token can read this"


def show_token(tokens: str | Mapping[str, str], receivers: Receiver | Mapping[str, Receiver], *,
               switch: str | None = None, predict: Prediction | None = None) -> Chart:
    """Returns a chart of a token's contents and of a server's decision about it. You can edit every value.

    Args:
        tokens: a token in compact serialization, or several to choose from, each under a label.
        receivers: the `Receiver` that checks the token, or a dict of several to choose from, each under a label.
        switch: a check that can be switched off, such as "aud" or "signature".
        predict: a question to answer first.
    """
    texts = {str(label): one for label, one in tokens.items()} if isinstance(tokens, Mapping) else {"": tokens}
    servers = {str(name): one for name, one in receivers.items()} if isinstance(receivers, Mapping) else {"": receivers}
    if not texts or not servers or not all(isinstance(one, Receiver) for one in servers.values()):
        raise ChartError("show_token needs a token and a receiver, such as bank.BANK or bank.BANK.using(check_token)")
    if switch not in (None, *SWITCHES):
        raise ChartError(f"switch must be one of {', '.join(map(repr, SWITCHES))}, not {switch!r:.60}")
    labels, names = list(texts), list(servers)
    controls: list[Control] = [Texts(EDITS)]
    controls += [Choice("token", "Token", labels[0], labels)] if len(labels) > 1 else []
    controls += [Choice("receiver", "Send it to", names[0], names)] if len(names) > 1 else []
    controls += [Switch("check", f"Check {switch}", True)] if switch else []

    def run(edits: dict[str, str], token: str = labels[0], receiver: str = names[0], check: bool = True) -> Inspection:
        try:
            return _inspection(token, texts[token], edits, servers[receiver], None if check else switch)
        except TokenRefused as unreadable:
            raise ChartError(capital(f"{unreadable}.")) from None

    return Chart(run, draw_token, controls, predict=predict)


def _inspection(label: str, token: str, edits: dict[str, str], receiver: Receiver, left_out: str | None) -> Inspection:
    """The key of an edit is "LABEL/claims/sub", so each token keeps its own."""
    def entries(part: str, values: dict[str, Any], checked: list[str]) -> list[Entry]:
        firsts = {name: _text(values[name]) if name in values else "" for name in [*values, *checked]}
        return [Entry(name, edits.get(f"{label}/{part}/{name}", first), first, f"{label}/{part}/{name}",
                      remark=REMARKS.get(f"{part}/{name}", READABLE if part == "claims" else ""))
                for name, first in firsts.items()]

    of_claims = [one.entry for one in findings(token, receiver) if one.entry not in OF_SIGNATURE]
    header, claims = read(token)
    rows = [entries("header", header, ["alg"]), entries("claims", claims, of_claims)]
    sent = changed(token, *({one.name: _value(one.value) for one in part if one.value != one.first} for part in rows))
    checks, caption = verdict(sent, receiver, left_out)
    parts = [Part(text, [one._replace(check=checks.get(one.name)) if one.name in checked else one for one in part])
             for text, part, checked in zip(sent.split("."), [*rows, [Entry("signature")]],
                                            [["alg", "kid"], of_claims, ["signature"]], strict=True)]
    title = f"what {receiver.name} does with it" if receiver.decide is None else "what a careful check would find"
    return Inspection(parts, capital(f"{receiver.name} receives this token"), title, caption)


def _value(text: str) -> Any:
    """What a student means by a text: JSON if it is that, and else a name."""
    try:
        return json.loads(text)
    except (ValueError, RecursionError):
        return text


def _text(value: Any) -> str:
    """The text that `_value` turns into this value."""
    if isinstance(value, str) and value and value.isprintable() and _value(value) == value:
        return value
    text = json.dumps(value, ensure_ascii=False)
    return text if text.isprintable() else json.dumps(value)
