"""Says in a child branch what made it: the first thing that differs, and the first leader after it."""

from __future__ import annotations

import re

from dslab.sim.plans import PLANS, message_phrase
from dslab.sim.schedule import Action
from dslab.sim.verbs import VERB_TABLE

from .gloss import short_name
from .scene import Reading
from .words import REASON, Said, fit, payload, say


def announce(
    says: dict[int, Said],
    reading: Reading,
    branch: str,
    parent: str,
    first: int,
    cause: Action,
    stations: list[int],
) -> dict[int, Said]:
    """The narration of a child branch.

    Args:
        says: the narration of its run.
        reading: its run.
        branch, parent: their ids.
        first: the first event that is its own.
        cause: the action that made it.
        stations: ids of the events that elected a leader.
    """
    words = {name: str(cause.get(name)).replace("*", "each node") for name in ("node", "source", "target")}
    words["command"] = payload(cause.get("command"))
    number = cause.get("message")
    known = isinstance(number, int) and 0 <= number < len(reading.messages)
    words["message"] = short_name(reading.messages[number]) if known else "a message"  # type: ignore[index]
    if cause["do"] in PLANS:
        words["message"] = message_phrase(cause)
    did = f"You {VERB_TABLE[cause['do']].did.format(**words)}."
    reason = fit(
        REASON,
        f"{did} Branch {parent} keeps the original run.",
        f"{did} {parent} keeps the original run.",
        f"Branch {parent} keeps the original run.",
    )
    own = [event for event in says if event >= first]
    elected = [event for event in stations if event > (own[0] if own else first) and event in says]
    told = dict(says)
    for event in {*own[:1], *elected[:1]}:
        headline = says[event][0]
        lowered = headline if headline[1:2].isdigit() else headline[0].lower() + headline[1:]
        named = f"In branch {branch}, {lowered}"
        without_term = re.sub(r"(, the \w+) in [^,]+,", r"\1,", named)
        told[event] = say((named, without_term, headline), reason, says[event].kind)
    return told
