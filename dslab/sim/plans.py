"""Plans: actions that wait on a link for a message, which they name by its type and rank instead of its number.

Messages are numbered in the order in which the whole system sends them, so one extra message renumbers all later ones.
"The second Vote from n2 to n1" means the same in every implementation of a protocol.
"""

from __future__ import annotations

import difflib
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .message import Message
from .schedule import Action, to_us
from .trace import Trace
from .user_warnings import is_called_by_user, warn_user
from .verbs import VERB_TABLE

PLANS = tuple(name for name, verb in VERB_TABLE.items() if verb.waits and "rank" in verb.arguments)


@dataclass(eq=False)
class Plan:
    """An action that is waiting on its link, and how many messages of its type it has seen there."""

    action: Action
    seen: int = 0


def match_plans(waiting: Sequence[Plan], message_type: str) -> tuple[list[Plan], tuple[Plan, ...]]:
    """Counts a message that is being sent. Returns the plans that apply to it, and those that keep waiting.

    A message can be copied many times but has only one fate. If several plans would drop or delay it, the oldest
    applies and the others wait for the next message of their type.
    """
    due = []
    for plan in waiting:
        if plan.action.get("type") in (None, message_type):
            plan.seen += 1
            if plan.seen >= plan.action.get("rank", 1):
                due.append(plan)
    copies = [plan for plan in due if plan.action["do"] == "duplicate_next"]
    applied = [plan for plan in due if plan not in copies][:1] + copies
    return applied, tuple(plan for plan in waiting if plan not in applied)


def plan_hits(schedule: Sequence[Action], trace: Trace) -> dict[int, int]:
    """Maps the position of each plan that has met a message in the schedule's trace to that message's number."""
    positions = {Plan(action): position for position, action in enumerate(schedule) if action["do"] in PLANS}
    waiting: dict[tuple[str, str], list[Plan]] = {}
    for plan in sorted(positions, key=lambda plan: plan.action["at"]):
        waiting.setdefault((plan.action["source"], plan.action["target"]), []).append(plan)
    hits: dict[int, int] = {}
    for number, record in enumerate(trace._messages):
        if len(hits) == len(positions):
            break
        # Only a message on a link with plans is worth decoding.
        if (plans := waiting.get((record[0], record[1]))) and (message := trace.messages[number]).copy_of is None:
            begun = [plan for plan in plans if to_us(plan.action["at"]) <= message.sent_us]
            for plan in match_plans(begun, message.type)[0]:
                hits[positions[plan]] = number
                plans.remove(plan)
    return hits


def message_phrase(action: Mapping[str, Any]) -> str:
    """Returns what a plan waits for, such as "the next message" or "the 2nd Vote"."""
    rank = action.get("rank", 1)
    suffix = "th" if rank % 100 in (11, 12, 13) else {1: "st", 2: "nd", 3: "rd"}.get(rank % 10, "th")
    return f"the {'next' if rank == 1 else f'{rank}{suffix}'} {action.get('type') or 'message'}"


def spelling_hint(message_type: str, known: Collection[str]) -> str:
    """Returns a question that suggests the known type with the most similar name, or "" if none is close."""
    near = difflib.get_close_matches(message_type, sorted(known), n=1)
    return f' Did you mean "{near[0]}"?' if near else ""


def warn_of_types(schedule: Sequence[Action]) -> None:
    """Warns a user of each plan whose type is not the name of any message class.

    This is not an error, because a case may name a message that only some answers to an exercise define.
    """
    named = [action for action in schedule if action.get("type")]
    if not named or not is_called_by_user(or_by_command=True):
        return
    known = set(class_names(Message))
    for action in named:
        if (name := action["type"]) not in known:
            hint = spelling_hint(name, known)
            warn_user(f'{action["do"]} will have no effect, because no message class is called "{name}".{hint}')


def class_names(base: type[Message]) -> Iterator[str]:
    """Yields the names of all classes that derive from `base`, directly or not."""
    for subclass in base.__subclasses__():
        yield subclass.__name__
        yield from class_names(subclass)
