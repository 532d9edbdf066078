"""Decides whether the actions of a schedule stay within the faults that an exercise allows."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from typing import Any

from dslab.sim import System
from dslab.sim.schedule import Action, call, literal
from dslab.sim.verbs import VERB_TABLE
from dslab.sim.wording import listed

FAULTS = {
    "crash": "server crashes",
    "restart": "restarts that keep the disk",
    "client_crash": "client crashes",
    "pause": "pauses",
    "loss": "lost messages (including partitions)",
    "delay": "late or early messages",
    "reorder": "reordered messages",
    "duplicate": "duplicated messages",
    "timeout": "early timeouts",
    "skew": "wrong clocks",
    "load_dice": "fixed random draws",
    "join": "joining servers",
    "lose_disk": "erased disks",
    "lie": "nodes that lie",
}
# An asynchronous system with fixed members, whose nodes follow their code and keep what they have saved.
CRASH_RECOVERY = frozenset(FAULTS) - {"join", "lose_disk", "lie"}


def allowed_faults(allowed: str | Iterable[str]) -> frozenset[str]:
    """Returns the kinds of fault in a model, or raises ValueError if the exercise's author has misspelt one."""
    if allowed == "crash-recovery":
        return CRASH_RECOVERY
    if isinstance(allowed, str) or not (faults := frozenset(allowed)) <= set(FAULTS):
        raise ValueError(f'allowed must be "crash-recovery" or a list from {", ".join(FAULTS)}, not {allowed!r}')
    return faults


def faults_of(action: Action, earlier: Sequence[Action], system: System) -> set[str]:
    """Returns the kinds of fault that a checked action causes after the earlier ones."""
    verb, node, behaviour = action["do"], action.get("node"), action.get("behaviour")
    counts_as = VERB_TABLE[verb].counts_as
    faults = {verb} if counts_as is None else set(counts_as)
    if "crash" in faults and node in system.clients:
        return {"client_crash"}
    rejoins = verb == "join" and any(other["do"] == "leave" and other["node"] == node for other in earlier)
    by_option = {
        "lose_disk": action.get("disk") is False or rejoins,
        "loss": action.get("loss") or behaviour == "silent",
        "delay": "latency" in action or action.get("in_flight") == "held" or behaviour == "delay",
        "reorder": action.get("fifo") is False or action.get("hold"),
        "duplicate": action.get("duplicate"),
        "lie": behaviour not in (None, "silent", "delay"),
    }
    return faults | {fault for fault, applies in by_option.items() if applies}


def first_breach(
    actions: Sequence[Action],
    given: Sequence[Action],
    system: System,
    allowed: Collection[str] | None,
    commands: Collection[Any] | None,
) -> str:
    """Returns a message about the first action that is not allowed, or "" if there is none. None allows anything."""
    for position, action in enumerate(actions):
        refusal = f"`{call(action)}` is not allowed, because this task"
        faults = faults_of(action, [*given, *actions[:position]], system)
        if allowed is not None and (forbidden := faults.difference(allowed)):
            return f"{refusal} rules out {_in_words(forbidden)}. It allows {_in_words(allowed) or 'no faults'}."
        if commands is not None and action["do"] == "request" and action["command"] not in list(commands):
            return f"{refusal} lets you send {'only ' + listed(map(literal, commands)) if commands else 'no requests'}."
    return ""


def _in_words(faults: Collection[str]) -> str:
    return listed(phrase for fault, phrase in FAULTS.items() if fault in faults)
