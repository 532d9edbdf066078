"""The check of `choose-a-key`. Equal keys share a partition and others need not, so it needs no Kafka."""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Callable
from typing import Any

from dslab.check.exercises.advice import with_advice
from dslab.check.exercises.answers import not_answered
from dslab.check.exercises.calls import judged_result
from dslab.check.exercises.feedback import wrong_answer
from dslab.check.exercises.outcome import CheckOutcome, right_answer
from dslab.check.exercises.printed import held_back
from dslab.check.exercises.repeats import repeatable
from dslab.check.exercises.situations import Situation
from dslab.sim import DslabError
from dslab.sim.feedback import Condition
from dslab.widgets.checks.report import reporting

Event = dict[str, Any]
LARGEST_SHARE = 0.1
RULES = ("order", "customer", "spread")
_NAMES = "ann bob eve ida jan kim lea max ned ola pia raj sue tom uma val".split()  # noqa: SIM905
_A_KEY = Condition(lambda key: isinstance(key, str) and key != "", "a non-empty string")
_A_NUMBER = "The order is an int. How do you convert it to a string?"
_NO_KEY = {None: "A message without a key may go to any partition. What else do this order's events have in common?"}


def events(orders: int = 40, seed: int = 0) -> list[Event]:
    """A day of a shop. Half of the orders are by guests, and the others by customers, who sometimes move."""
    rng, stories = random.Random(seed), []
    names = rng.sample(_NAMES, max(2, orders // 4))
    for number in range(orders):
        customer = None if number % 2 else names[number // 2 % len(names)]
        shop = "north" if number // 2 // len(names) % 2 else "south"
        story = [{"step": step, "order": 100 * (seed + 1) + number, "customer": customer, "shop": shop}
                 for step in ("placed", rng.choice(["paid", "cancelled"]))]
        if number % 8 == 0:
            story.insert(1, {"step": "moved", "order": None, "customer": customer, "shop": shop})
        stories.append(story)
    day = []
    while stories:
        story = rng.choice(stories[:3])
        day.append(story.pop(0))
        stories = [one for one in stories if one]
    return day


def _with_awkward_values(day: list[Event]) -> list[Event]:
    """The same day, but half of the names begin and end alike, and a guest's order has the number 0."""
    names = sorted({event["customer"] for event in day} - {None})
    renamed = {name: f"Zoë {name.title()} Lee" for name in names[::2]}
    zero = min(event["order"] for event in day if event["customer"] is None)
    return [event | {"customer": renamed.get(event["customer"], event["customer"]),
                     "order": 0 if event["order"] == zero else event["order"]} for event in day]


@reporting
@repeatable
def judge_key(name: str, key_of: Callable[[Event], str], *rules: str, seed: int = 0, minutes: int = 10) -> CheckOutcome:
    """Checks the Kafka keys that `key_of(event)` returns for a day of shop events, and shows the verdict.

    Run the cell as it is to see whether your answer passes. The exercise's author has chosen the arguments.

    Args:
        name, minutes: the exercise's id, and how many minutes the exercise is expected to take.
        key_of: your function, which takes an event as a dict and returns its key.
        rules: what to check, by default everything. "order" and "customer" require one key for all events of an order
            or a customer, and "spread" limits how many events share a key. A constant key always fails.
        seed: chooses the events.

    Raises:
        CheckFailed: a rule is broken. During grading, a missing answer fails too.
        DslabError: there is no such rule.
    """
    for unknown in [one for one in rules if one not in RULES]:
        raise DslabError(f"{name}: there is no rule {unknown!r}; choose from {', '.join(RULES)}")
    try:
        with held_back() as printed:
            keyed = []
            for event in _with_awkward_values(events(seed=seed)):
                printed.begin()
                questions = {event["order"]: _A_NUMBER, **_NO_KEY}
                case = Situation("The shop sends an event.", (event,), _A_KEY, questions)
                keyed.append((event, judged_result(name, key_of, case)))
    except NotImplementedError:
        return not_answered(name, minutes)
    if len({key for _, key in keyed}) == 1:  # a constant keeps every order without looking at any event
        rules = ("spread",)
    said = [_spread(name, keyed) if rule == "spread" else _together(name, keyed, rule) for rule in rules or RULES]
    verdict = right_answer(name, " ".join(said))
    if "customer" in (rules or RULES):
        verdict = with_advice(verdict, lambda: _expect_no_hash(name, key_of))
    return verdict


def _expect_no_hash(name: str, key_of: Callable[[Event], str]) -> None:
    """Raises CheckFailed for keys that may differ in another process. The task speaks of no other."""
    if "hash" in getattr(getattr(key_of, "__code__", None), "co_names", ()):
        raise wrong_answer(name, "Your function uses `hash`. For a string, its result differs from one Python process "
                                 "to the next.",
                           question="Does a customer keep her key when the producer restarts?")


def _together(name: str, keyed: list[tuple[Event, str]], field: str) -> str:
    first: dict[Any, tuple[Event, str]] = {}
    for event, key in keyed:
        earlier, its_key = first.setdefault(event[field], (event, key))
        if event[field] is not None and key != its_key:
            raise wrong_answer(
                name, f"Two events belong to the same {field}.", ("First", str(earlier)), ("Then", str(event)),
                ("Expected", "the same key for both"), ("Found", f"{its_key!r:.40} and {key!r:.40}"),
                observed=f"Two events for the same {field} get different keys, {its_key!r:.40} and {key!r:.40}.",
                question="Different keys may go to different partitions, and a consumer may then receive the second "
                         f"event first. What stays the same for one {field} from event to event?")
    return f"All events for the same {field} had the same key."


def _spread(name: str, keyed: list[tuple[Event, str]]) -> str:
    ((key, most),) = Counter(key for _, key in keyed).most_common(1)
    if most > LARGEST_SHARE * len(keyed):
        only_guests = all(event["customer"] is None for event, own in keyed if own == key)
        raise wrong_answer(
            name, f"The shop sends {len(keyed)} events.",
            ("Expected", f"at most {int(LARGEST_SHARE * len(keyed))} of them with the same key"),
            ("Found", f"{most} with the key {key!r:.40}"),
            observed=f"Your function gives {most} of {len(keyed)} events the same key, {key!r:.40}.",
            question="These are all guests. Do orders from different guests have to stay in sequence?" if only_guests
            else "All events with the same key go to the same partition, however many partitions are added. Which of "
                 "these events need not stay in order?")
    return "No key was used for more than a tenth of the events."
